//! A camera that is only recorded is read now and then.

use super::*;

async fn pictures(tap: &mut SourceTap, count: usize) -> Vec<Arc<Unit>> {
    let mut units = Vec::new();
    while units.len() < count {
        units.push(within(tap.next()).await.unwrap());
        units.retain(|unit| unit.kind != UnitKind::Sound);
    }
    units
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recording_misses_no_frame_while_a_viewer_comes_and_goes() {
    let fake = FakeCamera::start(0, &[]);
    let node = Node::new();
    let address = node.config(fake.port).address;
    let (mut tap, open) = (node.sources.tap(&address), node.sources.open(&address, PATIENCE));
    let mut recorded = pictures(&mut tap, 10).await;
    assert!(!open.source.is_viewed());
    let camera = node.camera(fake.port);
    until(|| open.source.is_viewed()).await;
    recorded.extend(pictures(&mut tap, 5).await);
    drop(camera);
    until(|| !open.source.is_viewed()).await;
    recorded.extend(pictures(&mut tap, 10).await);
    let counters = seen(&recorded).counters();
    let drawn: Vec<u64> = fake.drew(&counters).await.iter().map(|(number, _)| *number).collect();
    assert_eq!(counters, drawn);
    drop(fake);
    until(|| open.source.state() != CameraState::Playing).await;
    node.close().await;
}

#[test]
fn one_of_many_cameras_keeps_its_pictures_only_for_viewers_or_while_key_frames_are_rare() {
    let source = source::Source::new(CameraState::Connecting).keeping_group(false);
    let mut recorder = source.stage.subscribe();
    let mut kept_after = |second: u64| {
        for kind in [UnitKind::Key, UnitKind::Delta] {
            let at_ns = second * 1_000_000_000;
            source.publish(Unit::original(kind, UnitCodec::H264, at_ns, vec![0].into()));
            assert_eq!(recorder.try_next().unwrap().kind, kind);
        }
        source.stage.subscribe().take_past().len()
    };
    assert_eq!([60, 62, 72, 74].map(&mut kept_after), [2, 0, 2, 0]);
    let _view = source.status.subscribe();
    assert_eq!(kept_after(76), 2);
}
