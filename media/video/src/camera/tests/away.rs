//! Things that go away: the worker, the camera, the node's wish for it.

use weir_media_rules::camera::{FLV_VIDEO, SourceFormat, flv_packet};

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn the_worker_dies_and_who_watches_sees_the_picture_go_on() {
    let fake = FakeCamera::start(0, &[]);
    let node = Node::new();
    let camera = node.camera(fake.port);
    let mut viewer = camera.subscribe();
    let before = units(&mut viewer, 1, 10).await;
    let pid = camera.status().pid.unwrap();
    let killed = Instant::now();
    kill(pid, "-KILL");
    until(|| node.sources.stats().worker_deaths == 1).await;
    // What the dead one had sent may come first.
    let mut after = units_that_follow(&mut viewer, 1).await;
    while after[0].kind != UnitKind::Key {
        after = units_that_follow(&mut viewer, 1).await;
    }
    timing::at_most("without a picture", killed.elapsed(), PICTURE);
    after.extend(units_that_follow(&mut viewer, 10).await);
    let counters: Vec<u64> = [seen(&before).counters(), seen(&after).counters()].concat();
    assert!(rises(&counters), "{counters:?}");
    assert_ne!(status(&camera, |status| status.pid != Some(pid)).await.pid, None);
    node.close().await;
}

/// More comes meanwhile than may wait for it.
#[tokio::test(flavor = "multi_thread")]
async fn a_worker_that_is_held_up_is_kept_and_its_sources_go_on_at_a_key_frame() {
    let (node, source) = (Node::new(), Arc::new(source::Source::new(CameraState::Connecting)));
    let mut viewer = source.stage.subscribe();
    let session = node.sources.unpack(SourceFormat::Flv, &source).unwrap();
    let send = |tag: &[u8]| session.packet(FLV_VIDEO, &flv_packet(0, tag));
    let frame = |header: u8, length: u32| {
        let slice = vec![0x88; length as usize - 1];
        send(&[&[0x27, 1, 0, 0, 0][..], &length.to_be_bytes(), &[header], &slice].concat());
    };
    send(&[0x17, 0, 0, 0, 0, 1, 66, 0, 30, 0xff, 0xe1, 0, 2, 0x67, 1, 1, 0, 2, 0x68, 1]);
    frame(0x65, 9);
    within(viewer.next()).await.unwrap();
    let pid = source.status.borrow().pid.unwrap();
    kill(pid, "-STOP");
    (0..80).for_each(|_| frame(0x41, 1 << 20));
    kill(pid, "-CONT");
    let goes_on = until(|| {
        frame(0x41, 9);
        frame(0x65, 9);
        false
    });
    let first_small = async {
        loop {
            let unit = viewer.next().await.unwrap();
            if unit.bytes.len() < 100 {
                return unit.kind;
            }
        }
    };
    tokio::select! {
        kind = first_small => assert_eq!(kind, UnitKind::Key),
        () = goes_on => unreachable!(),
    }
    assert_eq!(node.sources.stats().worker_deaths, 0);
    node.close().await;
}

async fn units_that_follow(viewer: &mut CameraSubscriber, count: usize) -> Vec<Arc<Unit>> {
    let mut units = Vec::new();
    while units.len() < count {
        units.push(within(viewer.next()).await.unwrap());
    }
    units
}

#[tokio::test(flavor = "multi_thread")]
async fn a_camera_without_power_is_lost_and_comes_back_by_itself() {
    let fake = FakeCamera::start(0, &[]);
    let port = fake.port;
    let node = Node::new();
    let camera = node.camera(port);
    let mut viewer = camera.subscribe();
    let before = units(&mut viewer, 1, 5).await;
    drop(fake);
    let lost = status(&camera, |status| status.state == CameraState::Lost).await;
    assert!(lost.message().en.contains("power"));
    let fake = FakeCamera::start(port, &[]);
    let returned = Instant::now();
    playing(&camera).await;
    let mut unit = within(viewer.next()).await.unwrap();
    while unit.kind != UnitKind::Key {
        unit = within(viewer.next()).await.unwrap();
    }
    timing::at_most("a picture after the camera", returned.elapsed(), Duration::from_secs(15));
    assert!(unit.taken_ns > before[4].taken_ns);
    assert_eq!(node.sources.stats().worker_deaths, 0);
    drop(fake);
    node.close().await;
}

/// Its plug is in, its network up, and nothing comes.
#[tokio::test(flavor = "multi_thread")]
async fn a_camera_that_hangs_is_lost_within_its_patience() {
    let fake = FakeCamera::start(0, &[]);
    let node = Node::new();
    let mut config = node.config(fake.port);
    (config.rung, config.silent) = (CameraRung::p180(60), Duration::from_secs(1));
    let camera = node.start(&config);
    let mut viewer = camera.subscribe();
    units(&mut viewer, 1, 3).await;
    fake.signal("-STOP");
    let hung = Instant::now();
    status(&camera, |status| status.state == CameraState::Lost).await;
    timing::at_most("until it is lost", hung.elapsed(), Duration::from_secs(3));
    fake.signal("-CONT");
    playing(&camera).await;
    let unit = within(viewer.next()).await.unwrap();
    assert_eq!(unit.rung, CameraRung::p180(60));
    node.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn who_stops_leaves_no_process_and_bids_the_camera_farewell() {
    let fake = FakeCamera::start(0, &[]);
    let node = Node::new();
    let camera = node.camera(fake.port);
    let mut viewer = camera.subscribe();
    units(&mut viewer, 1, 1).await;
    let pid = camera.status().pid.unwrap();
    let began = Instant::now();
    drop(camera);
    while within(viewer.next()).await.is_some() {}
    until(|| !Path::new(&format!("/proc/{pid}")).exists()).await;
    timing::at_most("until it has stopped", began.elapsed(), Duration::from_secs(2));
    until(|| !fake.said("gone").is_empty()).await;
    node.close().await;
}

/// What is not a worker of ours is ended, not believed and not waited for.
#[tokio::test(flavor = "multi_thread")]
async fn a_worker_that_talks_nonsense_or_nothing_is_ended() {
    let node = Node::new();
    for (program, args, why) in
        [("yes", &[][..], "no frame"), ("sleep", &["60"], "says nothing"), ("/none", &[], "ended")]
    {
        let program = WorkerProgram {
            program: program.into(),
            args: args.iter().map(Into::into).collect(),
            answers_within: Duration::from_secs(2),
            ..workers(node.folder.path()).unpacker
        };
        let mut worker = process::Worker::start(&program, &[], &node.tasks, &node.stop).unwrap();
        let error = within(worker.next()).await.unwrap_err().to_string();
        assert!(error.contains(why), "{error}");
        assert!(!Path::new(&format!("/proc/{}", worker.pid.unwrap())).exists());
    }
    node.close().await;
}
