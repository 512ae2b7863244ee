//! A source whose device is invited, with the test as the platform, through the real worker.

use tokio::sync::mpsc;
use weir_media_rules::camera::{RtpCodec, RtpTrack, SourceFormat};

use super::*;

/// Half a second of white H.264 in packets of RTP.
fn packets() -> Vec<Vec<u8>> {
    let line = "videotestsrc num-buffers=5 pattern=white ! \
        video/x-raw,format=I420,width=320,height=180,framerate=10/1 ! x264enc tune=zerolatency ! \
        rtph264pay config-interval=-1 ! rtpstreampay ! fdsink";
    let made = Command::new("gst-launch-1.0").arg("-q").args(line.split_whitespace()).output();
    let made = made.unwrap().stdout;
    let mut rest = made.as_slice();
    let next = || {
        let length = u16::from_be_bytes(rest.split_off(..2)?.try_into().ok()?);
        rest.split_off(..usize::from(length)).map(<[u8]>::to_vec)
    };
    std::iter::from_fn(next).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_invited_source_says_each_step_and_is_invited_once_for_all_its_views() {
    let node = Node::new();
    let wanted = InvitedAddress { device: "1".into(), channel: "2".into(), is_second: false };
    let address = CameraAddress::Invited(wanted.clone());
    let config = CameraConfig { address, rung: CameraRung::ORIGINAL, silent: PATIENCE };
    let (camera, other) = (node.start(&config), node.start(&config));
    let off = status(&camera, |status| status.state == CameraState::DeviceOffline).await;
    assert!(off.message().en.contains("[gb28181]") && off.message().zh.contains("国标"));

    let (platform, mut invitations) = mpsc::channel(2);
    node.sources.invite_through(platform);
    let Invitation { address, events, mut key_requests } =
        within(invitations.recv()).await.unwrap();
    assert_eq!(address, wanted);
    let refusal = InvitedEvent::Failed(CameraState::DeviceRefuses, "拒绝 / refused".into());
    events.send(refusal).await.unwrap();
    let refused = status(&camera, |status| status.state == CameraState::DeviceRefuses).await;
    assert_eq!(refused.message().en, "refused");

    let mut viewer = camera.subscribe();
    let tracks = vec![RtpTrack { codec: RtpCodec::H264, clock: 90_000, config: None }];
    events.send(InvitedEvent::Begin(SourceFormat::Rtp { tracks, is_ordered: true })).await.unwrap();
    for packet in packets() {
        events.send(InvitedEvent::Packet(packet)).await.unwrap();
    }
    let pictures = seen(&units(&mut viewer, 1, 3).await);
    assert!(pictures.frames.iter().flatten().all(|grey| *grey > 220));
    node.sources.tap(&config.address).ask_for_key();
    assert_eq!(within(key_requests.recv()).await, Some(()));

    drop((camera, other, viewer));
    while within(key_requests.recv()).await.is_some() {}
    assert!(invitations.try_recv().is_err());
    node.close().await;
}
