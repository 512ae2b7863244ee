//! The real threads, over roads in memory.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::video::{Rung, UnitKind, VideoUnit};

use super::super::camera_view::{CameraView, OpenCameraView, ViewSink};
use super::super::{CameraSource, VideoParts, Videos, WatchState};
use super::*;
use crate::camera::tests::{FakeCamera, address, workers};
use crate::camera::{CameraAddress, CameraWorkers};

pub(super) type Nodes = Arc<OnceLock<BTreeMap<NodeId, Videos>>>;

/// A camera that makes a frame every 40 ms.
struct Fake {
    _end: tokio_util::sync::DropGuard,
}

impl CameraView for Fake {
    fn rung(&self, _: Rung) {}

    fn key(&self) {}
}

fn fakes(tasks: TaskTracker, opened: Arc<Mutex<u32>>) -> OpenCameraView {
    Arc::new(move |_, _, mut sink: ViewSink| {
        *opened.lock().unwrap() += 1;
        let stop = CancellationToken::new();
        let ended = stop.clone();
        tasks.spawn(async move {
            let mut beat = tokio::time::interval(Duration::from_millis(40));
            for nth in 0_u32.. {
                tokio::select! {
                    _ = beat.tick() => {}
                    () = ended.cancelled() => break,
                }
                let kind = if nth.is_multiple_of(10) { UnitKind::Key } else { UnitKind::Delta };
                let bytes = vec![u8::try_from(nth % 251).unwrap(); 900];
                sink.unit(VideoUnit::picture(kind, nth * 40, bytes));
            }
        });
        Box::new(Fake { _end: stop.drop_guard() })
    })
}

pub(super) fn rtsp(port: u64) -> CameraSource {
    CameraSource {
        site: site("dam"),
        receiver: None,
        address: CameraAddress::Rtsp(address(port, "water-4711")),
    }
}

pub(super) fn parts(node: NodeId, nodes: &Nodes, workers: CameraWorkers, port: u64) -> VideoParts {
    let (sent, asked, source) = (nodes.clone(), nodes.clone(), rtsp(port));
    VideoParts {
        site: world::site_of(node),
        cameras: Arc::new(move |id| (id.camera == gates()).then(|| source.clone())),
        send: Arc::new(move |to, datagram| {
            let Some(there) = sent.get().and_then(|nodes| nodes.get(&to)) else { return false };
            there.received(node, datagram);
            true
        }),
        ask: Arc::new(move |to, question: Bytes| {
            let there = asked.get().and_then(|nodes| nodes.get(&to)).cloned();
            Box::pin(async move {
                let there = there.ok_or("nobody there")?;
                Ok(there.handle_request(node, &question).await)
            })
        }),
        peer_of: Arc::new(|of| (1..=4).map(NodeId).find(|n| world::site_of(*n) == *of)),
        budget: Arc::new(|_| 900_000),
        dish: Arc::new(move |to| [node, to].contains(&DAM).then(|| site("dam"))),
        spent: Arc::new(|| false),
        is_upgraded: Arc::new(|| true),
        push_key: Arc::new(|_| None),
        workers,
        transcodes_max: 1,
    }
}

pub(super) async fn within<T>(future: impl Future<Output = T>) -> T {
    timeout(Duration::from_secs(60), future).await.expect("it never came")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn frames_arrive_in_order_and_everything_ends_when_it_is_told_to() {
    let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
    let (nodes, opened) = (Nodes::default(), Arc::new(Mutex::new(0)));
    let start = |node: NodeId| {
        let parts = parts(node, &nodes, workers("/".as_ref()), 0);
        let open = fakes(tasks.clone(), opened.clone());
        (node, Videos::start_with(parts, |_| open, &tasks, stop.clone()).unwrap())
    };
    let all: BTreeMap<NodeId, Videos> = [DAM, CENTRE, OFFICE].map(start).into();
    assert!(nodes.set(all.clone()).is_ok());
    let watches = [CENTRE, OFFICE, OFFICE].map(|node| all[&node].watch(&gates()));
    for watch in &watches {
        let mut units = watch.units();
        let first = within(units.next()).await.unwrap();
        assert_eq!(first.kind, UnitKind::Key);
        for nth in 1..20 {
            let unit = within(units.next()).await.unwrap();
            assert_eq!(unit.at_ms, first.at_ms + nth * 40);
        }
        assert_eq!(watch.state(), WatchState::Moving);
        timing::at_most("ms since a frame was taken", watch.age_ms().unwrap(), 3_000);
    }
    assert_eq!(*opened.lock().unwrap(), 1);
    assert_eq!(all[&DAM].stats().streams_out, 1);
    assert_eq!(all[&DAM].peers().len(), 1);
    let mut units = watches[0].units();
    drop(watches);
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
    drop((all, nodes));
    while within(units.next()).await.is_some() {}
}

/// The worker process and the camera program, a node that drives it and one that
/// watches.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_real_camera_is_seen_at_another_node() {
    let camera = FakeCamera::start(0, &["--user", "site", "--password", "water-4711"]);
    let folder = tempfile::TempDir::new().unwrap();
    let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
    let nodes = Nodes::default();
    let start = |node: NodeId| {
        let parts = parts(node, &nodes, workers(folder.path()), camera.port);
        (node, Videos::start(parts, &tasks, stop.clone()).unwrap())
    };
    let all: BTreeMap<NodeId, Videos> = [DAM, CENTRE].map(start).into();
    assert!(nodes.set(all.clone()).is_ok());
    let watch = all[&CENTRE].watch(&gates());
    let mut units = watch.units();
    let first = within(units.next()).await.unwrap();
    assert_eq!(first.kind, UnitKind::Key);
    assert_eq!(first.bytes[..4], [0, 0, 0, 1], "Annex B");
    for _ in 0..30 {
        within(units.next()).await.unwrap();
    }
    while watch.state() != WatchState::Moving {
        within(units.next()).await.unwrap();
    }
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
}
