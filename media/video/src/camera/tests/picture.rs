//! Getting at a picture, or being told why not.

use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _};
use weir_media_rules::camera::Mp4Muxer;

use super::*;

/// NAL unit types, by a reading of our own.
fn kinds(bytes: &[u8]) -> Vec<u8> {
    let starts = bytes.windows(4).enumerate().filter(|(_, four)| four[..3] == [0, 0, 1]);
    starts.map(|(at, _)| bytes[at + 3] & 0x1f).collect()
}

/// A camera that tells its parameter sets once, behind a digest, as most do.
#[tokio::test(flavor = "multi_thread")]
async fn the_camera_s_picture_arrives_whole_and_in_time() {
    let fake = FakeCamera::start(
        0,
        &["--user", "site", "--password", "water-4711", "--digest", "--sets-once"],
    );
    let node = Node::new();
    let camera = node.camera(fake.port);
    let units = units(&mut camera.subscribe(), 1, 30).await;
    playing(&camera).await;
    assert_eq!(kinds(&units[0].bytes)[..2], [7, 8]);
    for unit in &units {
        assert_eq!(unit.rung, CameraRung::ORIGINAL);
        assert_eq!(kinds(&unit.bytes).contains(&5), unit.kind == UnitKind::Key);
        assert_eq!(kinds(&unit.bytes).contains(&7), unit.kind == UnitKind::Key);
    }
    let seen = seen(&units);
    assert_eq!(seen.width, 640);
    let counters = seen.counters();
    let drawn = fake.drew(&counters).await;
    assert_eq!(counters, drawn.iter().map(|(number, _)| *number).collect::<Vec<_>>());
    let wall_ms = std::time::UNIX_EPOCH.elapsed().unwrap().as_millis() as i64;
    let wall_ms = wall_ms - (now_ns() / 1_000_000) as i64;
    let taken_ms = units.iter().map(|unit| wall_ms + (unit.taken_ns / 1_000_000) as i64);
    let late = drawn.iter().zip(taken_ms).map(|((_, at_ms), taken_ms)| taken_ms - at_ms);
    timing::at_most("ms between a frame and its time", late.clone().max().unwrap(), 250);
    timing::at_most("ms between a time and its frame", -late.min().unwrap(), 20);
    let age = camera.age_of_last_frame().unwrap();
    timing::at_most("the age of the last frame", age, Duration::from_secs(1));
    let status = status(&camera, |status| status.source_bps > 0).await;
    timing::at_most(
        "bits a second off two million",
        status.source_bps.abs_diff(2_000_000),
        1_000_000,
    );
    node.close().await;
}

/// The presentation times of an MP4's samples, as GStreamer reads them.
fn shown_at(mp4: &[u8]) -> Vec<String> {
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("live.mp4"), mp4).unwrap();
    let line = "-v filesrc location=live.mp4 ! qtdemux ! fakesink silent=false";
    let mut command = Command::new("gst-launch-1.0");
    let out = command.args(line.split(' ')).current_dir(folder.path()).output().unwrap();
    let said = String::from_utf8_lossy(&out.stdout);
    let times = said.lines().filter_map(|line| line.split_once(" pts: ")?.1.split(',').next());
    times.map(str::to_owned).collect()
}

/// Which comes first, which second, and so on.
fn ranks<T: Ord>(times: &[T]) -> Vec<usize> {
    times.iter().map(|time| times.iter().filter(|other| *other < time).count()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn b_frames_pass_unchanged_with_their_times_also_into_mp4_and_are_named() {
    let fake = FakeCamera::start(0, &["--b-frames", "2", "--key-every", "15", "--kbit-s", "300"]);
    let node = Node::new();
    let camera = node.camera(fake.port);
    let mut viewer = camera.subscribe();
    let remark = status(&camera, |status| status.is_reordered).await.remark().unwrap();
    assert!(remark.zh.contains("B 帧") && remark.en.contains("Baseline"), "{remark:?}");
    let mut units = units_of(&mut viewer, 1).await;
    while units[0].kind != UnitKind::Key || !units[0].is_reordered {
        units = units_of(&mut viewer, 1).await;
    }
    units.extend(units_of(&mut viewer, 20).await);
    let times: Vec<u64> = units.iter().map(|unit| unit.taken_ns).collect();
    assert!(!times.is_sorted(), "not in decoding order");
    assert!(rises(&seen(&units).counters()));
    assert_eq!(node.sources.transcodes(), 0);
    let mut muxer = Mp4Muxer::default();
    let pieces = units.iter().map(|unit| muxer.unit(&unit.to_video_unit(), false).unwrap());
    let mp4: Vec<u8> = pieces.flat_map(|piece| piece.bytes).collect();
    assert_eq!(ranks(&shown_at(&mp4)), ranks(&times));
    node.close().await;
}

/// Its key frames are 20 s apart, and somebody comes in between.
#[tokio::test(flavor = "multi_thread")]
async fn who_needs_a_key_frame_gets_one_whatever_the_camera_does_if_the_budget_allows() {
    let fake = FakeCamera::start(0, &["--key-every", "300"]);
    let node = Node::new();
    let camera = node.camera(fake.port);
    let mut viewer = camera.subscribe();
    let before = units(&mut viewer, 1, 30).await;
    // It begins with two, and makes none for a long time.
    assert!(before.iter().filter(|unit| unit.kind == UnitKind::Key).count() <= 2);
    let place = node.sources.transcode_place();
    camera.key();
    assert!(units_of(&mut viewer, 25).await.iter().all(|unit| unit.kind == UnitKind::Delta));
    drop(place);
    let asked = Instant::now();
    camera.key();
    let mut shown_ns = before[29].taken_ns;
    let mut first = within(viewer.next()).await.unwrap();
    while first.kind != UnitKind::Key {
        shown_ns = first.taken_ns;
        first = within(viewer.next()).await.unwrap();
    }
    assert!(first.taken_ns > shown_ns, "an older picture came after a newer one");
    timing::at_most("a key frame that was asked for", asked.elapsed(), PICTURE);
    assert_eq!(node.sources.transcodes(), 1);
    let mut units = vec![first];
    units.extend(units_of(&mut viewer, 20).await);
    assert!(units.iter().skip(1).all(|unit| unit.kind == UnitKind::Delta));
    let counters = seen(&units).counters();
    assert!(rises(&counters) && counters[0] > seen(&before).counters()[29], "{counters:?}");
    node.close().await;
}

async fn units_of(viewer: &mut CameraSubscriber, count: usize) -> Vec<Arc<Unit>> {
    let mut units = Vec::new();
    while units.len() < count {
        units.push(within(viewer.next()).await.unwrap());
    }
    units
}

/// It ends sessions that say nothing for two seconds.
#[tokio::test(flavor = "multi_thread")]
async fn a_camera_hears_that_somebody_still_watches_while_pictures_flow() {
    let fake = FakeCamera::start(0, &["--session-s", "2"]);
    let node = Node::new();
    let camera = node.camera(fake.port);
    let mut viewer = camera.subscribe();
    while fake.said("alive").len() < 3 {
        within(viewer.next()).await.unwrap();
    }
    assert_eq!(fake.said("playing").len(), 1);
    node.close().await;
}

/// What is refused is told in the camera's own words, with what to set.
#[tokio::test(flavor = "multi_thread")]
async fn a_camera_that_says_why_not_is_quoted() {
    let node = Node::new();
    for (answer, state, said) in [
        ("453 Not Enough Bandwidth", CameraState::Busy, ["453 Not Enough Bandwidth", "bit rate"]),
        ("503 Too many users", CameraState::Busy, ["503 Too many users", "close others"]),
        ("461 Unsupported transport", CameraState::NoTcp, ["TCP", "enable"]),
        ("500 Encoder fault", CameraState::Refused, ["500 Encoder fault", "settings"]),
    ] {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let camera = node.camera(listener.local_addr().unwrap().port().into());
        let answers = async {
            loop {
                let (stream, _) = listener.accept().await.unwrap();
                let (asks, mut answers) = stream.into_split();
                let mut lines = tokio::io::BufReader::new(asks).lines();
                while let Ok(Some(line)) = lines.next_line().await {
                    let Some(number) = line.strip_prefix("CSeq: ") else { continue };
                    let text = format!("RTSP/1.0 {answer}\r\nCSeq: {number}\r\n\r\n");
                    // It may have heard enough.
                    let _ = answers.write_all(text.as_bytes()).await;
                }
            }
        };
        let told = tokio::select! {
            told = status(&camera, |status| status.state == state) => told.message(),
            () = answers => unreachable!(),
        };
        assert!(said.iter().all(|words| told.en.contains(words)), "{told:?}");
        assert!(told.zh.contains("请"), "{told:?}");
    }
    node.close().await;
}

/// It reads what strangers send, beside the node's keys.
#[tokio::test(flavor = "multi_thread")]
async fn the_worker_may_call_nobody_and_gain_no_rights() {
    let fake = FakeCamera::start(0, &[]);
    let node = Node::new();
    let camera = node.camera(fake.port);
    units(&mut camera.subscribe(), 1, 1).await;
    let pid = camera.status().pid.unwrap();
    let about = std::fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    assert!(about.contains("NoNewPrivs:\t1") && about.contains("Seccomp:\t2"), "{about}");
    // Where the process list would show the password, it is not.
    for place in ["cmdline", "environ"] {
        let shown = std::fs::read(format!("/proc/{pid}/{place}")).unwrap();
        assert!(!String::from_utf8_lossy(&shown).contains("water-4711"), "{place}");
    }
    node.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_password_is_named_and_not_tried_over_and_over() {
    let fake = FakeCamera::start(0, &["--user", "site", "--password", "another"]);
    let node = Node::new();
    let camera = node.camera(fake.port);
    let shown = status(&camera, |status| status.state == CameraState::Unauthorized).await;
    assert!(shown.message().en.contains("name or password"), "{shown:?}");
    assert_eq!(camera.age_of_last_frame(), None);
    // Where the log would show it, it is not.
    assert!(!format!("{:?} {shown:?}", node.config(1)).contains("water-4711"));
    // A camera locks the account after a handful: whoever else comes to watch tries no more.
    let locked = status(&camera, |status| status.state == CameraState::Locked).await;
    assert!(
        locked.message().zh.contains("三次") && locked.message().en.contains("save"),
        "{locked:?}"
    );
    let tries = || fake.said("refused").len();
    // Each is asked without a password first.
    until(|| tries() >= 6).await;
    assert_eq!(tries(), 6);
    let mut gone = camera.subscribe();
    drop(camera);
    within(gone.next()).await;
    let another = node.camera(fake.port);
    status(&another, |status| status.state == CameraState::Locked).await;
    assert_eq!(tries(), 6);
    // A person has looked, or another password was saved.
    node.sources.login_attempts.forget();
    status(&another, |status| status.state == CameraState::Unauthorized).await;
    let address = CameraAddress::Rtsp(address(fake.port, "another"));
    playing(&node.start(&CameraConfig { address, ..node.config(0) })).await;
    node.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_path_and_an_empty_address_are_told_apart() {
    let fake = FakeCamera::start(0, &["--path", "/elsewhere"]);
    let node = Node::new();
    let (camera, nobody) = (node.camera(fake.port), node.camera(9));
    let found = status(&camera, |status| status.state == CameraState::NoStream).await;
    assert!(found.message().zh.contains("路径"));
    let gone = status(&nobody, |status| status.state == CameraState::Unreachable).await;
    assert_eq!(gone.message().zh, "摄像机离线；请检查其电源、地址和网络");
    let url = "rtsp://site:water@127.0.0.1/live".into();
    let address = CameraAddress::Rtsp(RtspAddress { url, ..RtspAddress::default() });
    let started = Camera::start(&CameraConfig { address, ..node.config(0) }, &node.sources);
    assert!(matches!(started, Err(CameraError::Url)));
    node.close().await;
}

#[tokio::test]
async fn a_camera_that_is_slow_to_answer_is_not_off_line() {
    let (node, listener) =
        (Node::new(), tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap());
    let camera = node.camera(listener.local_addr().unwrap().port().into());
    let (asked, _) = within(listener.accept()).await.unwrap();
    within(asked.readable()).await.unwrap();
    tokio::time::pause();
    let began = Instant::now();
    let told = status(&camera, |status| status.state != CameraState::Connecting).await;
    assert!(began.elapsed() > Duration::from_secs(12), "{:?}", began.elapsed());
    assert!(told.state == CameraState::NoAnswer && !told.message().zh.contains("离线"), "{told:?}");
    node.close().await;
}
