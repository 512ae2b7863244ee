//! Who watches: late, slow, or to the end. No process is needed.

use super::*;

fn unit(kind: UnitKind, at: u64, len: usize) -> Unit {
    Unit::original(kind, UnitCodec::H264, at, vec![0; len].into())
}

async fn taken(viewer: &mut CameraSubscriber, count: usize) -> Vec<u64> {
    let mut taken = Vec::new();
    for _ in 0..count {
        taken.push(within(viewer.next()).await.unwrap().taken_ns);
    }
    taken
}

#[tokio::test]
async fn who_comes_late_begins_with_the_last_key_frame() {
    let stage = CameraStage::new();
    stage.publish(unit(UnitKind::Delta, 1, 9));
    stage.publish(unit(UnitKind::Key, 2, 9));
    stage.publish(unit(UnitKind::Key, 3, 9));
    stage.publish(unit(UnitKind::Delta, 4, 9));
    let mut viewer = stage.subscribe();
    stage.publish(unit(UnitKind::Delta, 5, 9));
    assert_eq!(taken(&mut viewer, 3).await, [3, 4, 5]);
    stage.cut();
    let mut later = stage.subscribe();
    stage.publish(unit(UnitKind::Delta, 6, 9));
    stage.publish(unit(UnitKind::Key, 7, 9));
    assert_eq!(taken(&mut later, 1).await, [7]);
    stage.end();
    assert!(within(later.next()).await.is_none());
}

#[tokio::test]
async fn who_is_slow_loses_pictures_and_goes_on_at_a_key_frame() {
    let stage = CameraStage::new();
    let mut viewer = stage.subscribe();
    stage.publish(unit(UnitKind::Key, 1, 9));
    (2..650).for_each(|at| stage.publish(unit(UnitKind::Delta, at, 9)));
    stage.publish(unit(UnitKind::Key, 650, 9));
    stage.publish(unit(UnitKind::Delta, 651, 9));
    assert_eq!(taken(&mut viewer, 2).await, [650, 651]);
    assert_eq!(viewer.lost(), 649);
}

#[tokio::test]
async fn the_past_is_bounded() {
    let stage = CameraStage::new();
    stage.publish(unit(UnitKind::Key, 1, 2 << 20));
    let mut present = stage.subscribe();
    (2..14).for_each(|at| stage.publish(unit(UnitKind::Delta, at, 2 << 20)));
    let mut late = stage.subscribe();
    assert_eq!(taken(&mut present, 13).await.len(), 13);
    stage.publish(unit(UnitKind::Delta, 14, 9));
    stage.publish(unit(UnitKind::Key, 15, 9));
    assert_eq!(taken(&mut late, 1).await, [15]);
}
