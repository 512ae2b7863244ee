//! How many there may be, and that nothing stays behind.

use super::*;
use crate::rtp::local_participant::LocalParticipant;

fn line() -> LocalParticipant {
    let (to_room, _) = mpsc::channel(1);
    let (_, from_room) = mpsc::channel(1);
    LocalParticipant { to_room, from_room }
}

fn open_files() -> usize {
    std::fs::read_dir("/proc/self/fd").unwrap().count()
}

#[tokio::test]
async fn a_thousand_calls_leave_nothing_behind() {
    let sites = Sites::with_threads();
    let [one, _] = &sites.audio_links;
    drop(one.open(NODES[1]).unwrap());
    until("closed", || one.stats().audio_links == 0).await;
    let files = open_files();
    let mut channels = std::collections::BTreeSet::new();
    for round in 0..20 {
        let open: Vec<AudioChannel> = (0..50).map(|_| one.open(NODES[1]).unwrap()).collect();
        for audio_link in &open {
            assert!(channels.insert(audio_link.channel()), "channels rest for a while");
            let towards = SocketAddr::new(host(), 9);
            audio_link.join(7, PCMA, (round % 2 == 0).then_some(towards));
        }
        drop(open);
        until("closed", || one.stats().audio_links == 0).await;
    }
    assert_eq!(channels.len(), 1_000);
    assert_eq!(open_files(), files);
    assert_eq!(one.stats().peers, 1, "it is remembered for a minute");
    sites.end().await;
}

#[tokio::test]
async fn too_many_are_refused() {
    let sites = Sites::with_threads();
    let [one, _] = &sites.audio_links;
    let open = |peer: NodeId| one.open_line(peer, line());
    let mut kept: Vec<AudioChannel> = (0..256).map(|_| open(NodeId(2)).unwrap()).collect();
    assert!(matches!(open(NodeId(2)), Err(AudioChannelError::PeerFull(256))));
    kept.extend((0..256).map(|_| open(NodeId(3)).unwrap()));
    assert!(matches!(open(NodeId(4)), Err(AudioChannelError::Full(512))));
    assert_eq!(one.stats().audio_links, 512);
    kept.truncate(511);
    until("one is free", || one.stats().audio_links == 511).await;
    kept.push(open(NodeId(4)).unwrap());
    drop(kept);
    sites.end().await;
}

/// No port is left: what was taken for the audio link is given back.
#[tokio::test]
async fn without_ports_nothing_is_kept() {
    let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
    let ports = Ports::new(host(), &(50_002..=50_005)).unwrap();
    let one =
        IntersiteAudioThread::start(ports, Arc::new(|_, _| true), &tasks, stop.clone()).unwrap();
    let kept = [one.open(NODES[1]).unwrap(), one.open(NODES[1]).unwrap()];
    assert!(matches!(one.open(NODES[1]), Err(AudioChannelError::Ports(_))));
    assert_eq!(one.stats().audio_links, 2);
    drop(kept);
    until("closed", || one.stats().audio_links == 0).await;
    drop(one.open(NODES[1]).unwrap());
    stop.cancel();
    tasks.close();
    tasks.wait().await;
}

#[tokio::test]
async fn after_the_stop_nothing_is_opened_and_nothing_breaks() {
    let sites = Sites::with_threads();
    let call = sites.call([PCMA, PCMA]);
    let one = sites.audio_links[0].clone();
    sites.end().await;
    assert!(matches!(one.open(NODES[1]), Err(AudioChannelError::Stopped)));
    one.received(NODES[1], Bytes::from_static(b"late"));
    one.set_path(NODES[1], SATELLITE);
    call.join(0, PCMA, true);
    assert_eq!(one.stats().audio_links, 0);
}
