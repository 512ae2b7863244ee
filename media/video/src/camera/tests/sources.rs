//! H.265, sound, devices that push, and the one worker that all of them share.

use super::*;

const KEY: &str = "k7pm2xq9w4td8hzc";

/// GStreamer's own RTMP client, with H.264 and AAC. It ends with the test.
fn drone(port: u16, key: &str) -> tokio::process::Child {
    let line = format!(
        "videotestsrc is-live=true pattern=ball ! video/x-raw,width=320,height=180,framerate=15/1 \
         ! x264enc tune=zerolatency key-int-max=15 ! flvmux name=mux streamable=true \
         ! rtmp2sink location=rtmp://127.0.0.1:{port}/drone/{key} \
         audiotestsrc is-live=true ! audioconvert ! avenc_aac ! mux."
    );
    let mut command = tokio::process::Command::new("gst-launch-1.0");
    command.arg("-q").args(line.split_whitespace()).stderr(Stdio::null());
    command.kill_on_drop(true).spawn().expect("gst-launch-1.0 is missing; run make setup")
}

async fn next_of(viewer: &mut CameraSubscriber, kind: UnitKind) -> Arc<Unit> {
    loop {
        let unit = within(viewer.next()).await.unwrap();
        if unit.kind == kind {
            return unit;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn h265_and_its_sound_pass_unchanged_and_a_thin_link_gets_h264_of_the_same_connection() {
    let fake = FakeCamera::start(0, &["--codec", "h265", "--sound", "aac", "--kbit-s", "400"]);
    let node = Node::new();
    let own = node.camera(fake.port);
    let mut viewer = own.subscribe();
    let pictures = units(&mut viewer, 1, 10).await;
    assert_eq!(pictures[0].codec, UnitCodec::H265);
    assert!(rises(&seen(&pictures).counters()));
    assert_eq!(next_of(&mut viewer, UnitKind::Sound).await.codec, UnitCodec::Aac);
    let thin = node.start(&CameraConfig { rung: CameraRung::p180(60), ..node.config(fake.port) });
    let smaller = units(&mut thin.subscribe(), 1, 3).await;
    assert_eq!((smaller[0].codec, seen(&smaller).width), (UnitCodec::H264, 320));
    thin.rung(CameraRung::p180(800));
    assert_eq!(next_of(&mut thin.subscribe(), UnitKind::Sound).await.codec, UnitCodec::Aac);
    assert_eq!(fake.said("playing").len(), 1);
    node.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drone_needs_its_key_shares_the_worker_and_keeps_its_connection_when_that_dies() {
    let (fake, node) = (FakeCamera::start(0, &["--kbit-s", "300"]), Node::new());
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    node.sources.serve_rtmp(listener);
    let address = CameraAddress::Push("drone".parse().unwrap());
    let pushed = node.start(&CameraConfig { address, ..node.config(0) });
    let mut viewer = pushed.subscribe();
    status(&pushed, |status| status.state == CameraState::NotPushed).await;
    *node.key.lock().unwrap() = Some(KEY.into());
    let _stranger = drone(port, "guessed");
    status(&pushed, |status| status.state == CameraState::WrongKey).await;

    let (_drone, pulled) = (drone(port, KEY), node.camera(fake.port));
    assert_eq!(seen(&units(&mut viewer, 1, 5).await).width, 320);
    assert_eq!(next_of(&mut viewer, UnitKind::Sound).await.codec, UnitCodec::Aac);
    playing(&pulled).await;
    let pid = pushed.status().pid;
    assert_eq!(pulled.status().pid, pid);

    kill(pid.unwrap(), "-KILL");
    status(&pushed, |status| status.pid != pid && status.state == CameraState::Playing).await;
    assert_eq!(seen(&units(&mut pushed.subscribe(), 1, 5).await).width, 320);
    // A key that is taken away ends the stream.
    *node.key.lock().unwrap() = None;
    status(&pushed, |status| status.state == CameraState::WrongKey).await;
    node.close().await;
}
