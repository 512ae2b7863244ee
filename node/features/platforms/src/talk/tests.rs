//! Talk-back from a dispatcher's request to the device's socket, on one node.

use std::net::{Ipv4Addr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_exchange::state::ExchangeApi;
use weir_gb28181::platform::TalkMedia;
use weir_gb28181::sdp::{GbPayload, GbTransport};
use weir_http::problem::Problem;
use weir_media::intersite::CallEvent;
use weir_media::paging::CameraSpeakers;
use weir_media::rtp::{Ports, g711};
use weir_media::softphone::{PhoneParts, Ring, SoftphoneLimits, Softphones};
use weir_model::codec::{decode, encode};
use weir_model::id::CallId;

use super::api::{CameraTalkReply, CameraTalkRequest};
use super::packer::TalkPacker;
use super::pages::PagedCameras;
use super::{CameraTalkFeature, Loudspeakers, line};
use crate::upper::tests::peer::{SipPeer, between, socket};
use crate::upper::tests::{Bench, DEVICE, OWN, register};

const TALK: &str = "/api/v1/cameras/tower/talk";
const SILENCE: u8 = 0xd5;

#[test]
fn messages_read_as_they_were_written() {
    record_samples::check("camera-talk-request", encode::<CameraTalkRequest>, decode);
    record_samples::check("camera-talk-reply", encode::<CameraTalkReply>, decode);
}

#[test]
fn sound_is_cut_to_the_devices_length_and_wrapped_as_it_asked() {
    let packer = |transport, format, packet_ms| {
        let to = (Ipv4Addr::LOCALHOST, 1).into();
        TalkPacker::new(&TalkMedia { to, transport, format, ssrc: None, packet_ms }, 9)
    };
    let mut bare = packer(GbTransport::TcpActive, (0, GbPayload::Mulaw), 30);
    let packets = [0; 3].map(|_| bare.pack(&[0; 160]).concat());
    assert_eq!(packets.each_ref().map(Vec::len), [0, 254, 254]);
    assert_eq!(packets[2][..15], [0, 252, 0x80, 0, 0, 1, 0, 0, 0, 240, 0, 0, 0, 9, 0xff]);

    let packets = packer(GbTransport::Udp, (96, GbPayload::Ps), 20).pack(&[0; 320]);
    assert_eq!(packets[1][4..16], [0, 0, 7, 8, 0, 0, 0, 9, 0, 0, 1, 0xba]);
    assert!(packets.iter().all(|packet| packet.ends_with(&[SILENCE; 160])));
}

fn start(has_telephones: bool) -> (Bench, Arc<Loudspeakers>) {
    let mut bench = Bench::start();
    let exchange = ExchangeApi::without_telephones(&bench.rig.core);
    let (mut speakers, here) =
        (Loudspeakers::new(&bench.platforms, &exchange), Ipv4Addr::LOCALHOST);
    let parts = PhoneParts {
        ports: Ports::new(here.into(), &(20_000..=60_000)).unwrap(),
        listen: (here, 0).into(),
        advertise: Vec::new(),
        arrivals: tokio::sync::mpsc::channel(1).0,
        limits: SoftphoneLimits::default(),
    };
    let tasks = &bench.rig.tasks;
    let phones = async { Softphones::start(parts, &tasks.tracker, tasks.stop.clone()) };
    speakers.phones = has_telephones.then(|| bench.rig.block_on(phones).unwrap());
    let speakers = Arc::new(speakers);
    bench.rig.serve::<CameraTalkFeature>(speakers.clone());
    (bench, speakers)
}

/// Opens the line as a device would have it. Returns its number, the answer to the device's
/// INVITE, and the socket at which the device listens.
fn open(
    bench: &Bench,
    all: &Arc<Loudspeakers>,
    device: &SipPeer<'_>,
) -> (String, String, UdpSocket) {
    let (speakers, camera) = (all.clone(), all.directory().cameras["tower"].clone());
    let mut opening = tokio::task::JoinSet::new();
    let open = async move { line::open(&speakers, camera).await.map_err(Problem::from) };
    bench.rig.block_on(async { opening.spawn(open) });
    device.accept(&["<CmdType>Broadcast<", &format!("<TargetID>{DEVICE}<")]);
    let (loudspeaker, at) = socket();
    let answer = device.invite(OWN, "127.0.0.1", &format!("audio {} RTP/AVP 8", at.port()));
    device.follow(&answer, "ACK");
    let opened = bench.rig.block_on(opening.join_next()).unwrap().unwrap().unwrap();
    (json!(opened)["dial"].as_str().unwrap().to_owned(), answer, loudspeaker)
}

#[test]
fn a_dispatcher_is_told_why_there_is_no_call() {
    for (has_telephones, words) in [(false, "[sip]"), (true, "offline")] {
        let (bench, _) = start(has_telephones);
        let talk = |who, path| bench.rig.person(who).post(path, Value::Null).unwrap_err();
        assert_eq!(talk("r3.officer", TALK).status, 403);
        assert_eq!(talk("hq.officer", "/api/v1/cameras/gates/talk").status, 404);
        // A failure leaves the loudspeaker free.
        for refused in [0; 2].map(|_| talk("hq.officer", TALK)) {
            assert!(refused.detail.contains(words), "{refused:?}");
        }
        let listed = bench.rig.person("r3.officer").get("/api/v1/camera-loudspeakers").unwrap();
        assert_eq!(listed["cameras"], json!([{ "id": "tower", "may_talk": false }]));
    }
}

#[test]
fn a_caller_is_heard_at_the_device_until_the_device_hangs_up() {
    let (bench, speakers) = start(true);
    let (rig, device) = (&bench.rig, register(&bench));
    let (number, answer, loudspeaker) = open(&bench, &speakers, &device);
    assert_eq!(rig.person("dispatcher").post(TALK, Value::Null).unwrap()["dial"], number);

    let (bridge, at) = socket();
    let offer = format!(
        "v=0\r\no=- 7 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
         m=audio {} RTP/AVP 8\r\n",
        at.port()
    );
    let (id, from, from_name) = (CallId([1; 16]), "1101".to_owned(), "梁坤".to_owned());
    let ring = Ring { id, to: number, from, from_name, emergency: false, is_ordered: false, offer };
    let mut call = speakers.phones.as_ref().unwrap().ring(&ring).pop().unwrap();
    let Some(CallEvent::Answered { sdp }) = rig.block_on(call.next()) else { panic!("no answer") };
    bridge.connect(format!("127.0.0.1:{}", between(&sdp, "m=audio ", " "))).unwrap();
    assert_eq!(rig.person("dispatcher").post(TALK, Value::Null).unwrap_err().status, 409);

    let (mut heard, mut frames) = ([0; 2_000], 0_u32..);
    rig.until("the voice is heard, 40 ms a packet", || {
        let time = (frames.next().unwrap() * 160).to_be_bytes();
        let packet = [&[0x80, 8, 0, 0][..], &time, &[0, 0, 0, 1], &[0x2a; 160]].concat();
        bridge.send(&packet).unwrap();
        std::iter::from_fn(|| loudspeaker.recv(&mut heard).ok().map(|end| heard[..end].to_vec()))
            .any(|packet| {
                packet[8..12] == 200_000_017_u32.to_be_bytes() && packet[12..] == [0x2a; 320]
            })
    });

    device.follow(&answer, "BYE");
    assert!(matches!(rig.block_on(call.next()), Some(CallEvent::Ended { .. })));
    rig.until("the loudspeaker is free", || speakers.lines().is_empty());
}

#[test]
fn a_line_that_nobody_dials_is_silent_and_ends_after_a_minute() {
    let (bench, speakers) = start(true);
    let device = register(&bench);
    let (number, _, loudspeaker) = open(&bench, &speakers, &device);
    let mut heard = [0; 2_000];
    bench.rig.until("a packet comes", || loudspeaker.recv(&mut heard).is_ok());
    assert_eq!(heard[12..332], [SILENCE; 320]);
    bench.rig.advance(Duration::from_secs(60));
    device.accept(&["BYE sip:"]);
    assert!(!speakers.phones.as_ref().unwrap().is_ready(&number));
}

#[test]
fn a_page_takes_the_loudspeaker_from_a_dispatcher_and_is_heard() {
    let (bench, speakers) = start(true);
    let (rig, cameras) = (&bench.rig, PagedCameras(bench.platforms.clone()));
    let is_online = |speaker: &str| cameras.is_online(&speaker.parse().unwrap());
    assert_eq!(["tower", "horn"].map(is_online), [Some(false), None]);
    let device = register(&bench);
    let _talk = open(&bench, &speakers, &device);
    assert_eq!(is_online("tower"), Some(true));

    let mut opening = tokio::task::JoinSet::new();
    rig.block_on(async { opening.spawn(cameras.open("tower".parse().unwrap())) });
    device.accept(&["BYE sip:"]);
    device.accept(&["<CmdType>Broadcast<"]);
    let (loudspeaker, at) = socket();
    let answer = device.invite(OWN, "127.0.0.1", &format!("audio {} RTP/AVP 8", at.port()));
    device.follow(&answer, "ACK");
    let frames = rig.block_on(opening.join_next()).unwrap().unwrap().unwrap();
    [0; 2].into_iter().for_each(|_| frames.try_send([g711::a_decode(0x2a); 160]).unwrap());
    let mut heard = [0; 2_000];
    rig.until("a packet comes", || loudspeaker.recv(&mut heard).is_ok());
    assert_eq!(heard[12..332], [0x2a; 320]);
    assert!(speakers.lines().is_empty());
    drop(frames);
    device.accept(&["BYE sip:"]);
}
