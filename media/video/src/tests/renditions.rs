//! What viewers of different abilities get of one real camera.

use std::time::Duration;

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::camera::pipe::ConversionTarget;
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};

use super::running::{Nodes, parts, rtsp, within};
use super::*;
use crate::ViewerCarrier::{Mp4, Webrtc};
use crate::camera::tests::{FakeCamera, workers};
use crate::{Rendition, RenditionWay, SoundAbility, VideoParts, Videos, ViewerAbilities};

async fn gets(rendition: &Rendition, kind: UnitKind) -> (UnitCodec, RenditionWay) {
    let mut units = rendition.units();
    loop {
        let unit = within(units.next()).await.unwrap();
        if unit.kind == kind {
            return (unit.codec, rendition.chosen().1);
        }
    }
}

async fn becomes(rendition: &Rendition, way: RenditionWay) {
    let mut ticks = tokio::time::interval(Duration::from_millis(20));
    while rendition.chosen().1 != way {
        ticks.tick().await;
    }
}

/// The cameras stand at another site, on the ground.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn h265_is_passed_on_replaced_by_the_second_stream_converted_once_or_left_to_stills() {
    let main = FakeCamera::start(0, &["--codec", "h265", "--sound", "aac", "--kbit-s", "300"]);
    let second = FakeCamera::start(0, &["--width", "320", "--height", "180", "--kbit-s", "100"]);
    let folder = tempfile::TempDir::new().unwrap();
    let (tasks, stop, nodes) = (TaskTracker::new(), CancellationToken::new(), Nodes::default());
    let ports = [main.port, second.port];
    let start = |node: NodeId| {
        let parts = VideoParts {
            cameras: std::sync::Arc::new(move |feed| {
                Some(rtsp(ports[usize::from(feed.is_second)]))
            }),
            dish: std::sync::Arc::new(|_| None),
            budget: std::sync::Arc::new(|_| 40_000_000),
            ..parts(node, &nodes, workers(folder.path()), 0)
        };
        (node, Videos::start(parts, &tasks, stop.clone()).unwrap())
    };
    let all = nodes.get_or_init(|| [DAM, CENTRE].map(start).into());
    let (centre, plain) = (&all[&CENTRE], ViewerAbilities::default());

    let able = centre.render(&gates(), ViewerAbilities { plays_h265: true, ..plain }, Webrtc, true);
    assert_eq!(gets(&able, UnitKind::Key).await, (UnitCodec::H265, RenditionWay::Direct));
    let other = centre.render(&gates(), plain, Webrtc, true);
    assert_eq!(gets(&other, UnitKind::Key).await, (UnitCodec::H264, RenditionWay::OtherStream));

    let listens = ViewerAbilities { sound: SoundAbility::OpusAndG711, ..plain };
    let converted =
        [plain, listens].map(|abilities| centre.render(&gates(), abilities, Webrtc, false));
    for one in &converted {
        assert_eq!(gets(one, UnitKind::Key).await, (UnitCodec::H264, RenditionWay::Transcoded));
    }
    assert_eq!(gets(&converted[1], UnitKind::Sound).await.0, UnitCodec::Opus);
    assert_eq!(centre.stats().transcodes, 1);

    // The budget is one.
    let late = centre.render(&CameraId::new("crest").unwrap(), plain, Webrtc, false);
    within(becomes(&late, RenditionWay::Stills)).await;
    let (jpeg, _) = within(centre.snapshot(&late.chosen().0)).await.unwrap();
    assert_eq!(jpeg[..2], [0xff, 0xd8]);
    drop(converted);
    within(becomes(&late, RenditionWay::Transcoded)).await;
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn b_frames_cross_a_link_unchanged_and_are_put_in_order_within_the_budget() {
    let camera = FakeCamera::start(0, &["--b-frames", "2", "--kbit-s", "300"]);
    let folder = tempfile::TempDir::new().unwrap();
    let (tasks, stop, nodes) = (TaskTracker::new(), CancellationToken::new(), Nodes::default());
    let start = |node: NodeId| {
        let parts = VideoParts {
            dish: std::sync::Arc::new(|_| None),
            budget: std::sync::Arc::new(|_| 40_000_000),
            ..parts(node, &nodes, workers(folder.path()), camera.port)
        };
        (node, Videos::start(parts, &tasks, stop.clone()).unwrap())
    };
    let all = nodes.get_or_init(|| [DAM, CENTRE].map(start).into());
    let (centre, plain) = (&all[&CENTRE], ViewerAbilities::default());
    let times = async |rendition: &Rendition| {
        let (mut units, mut times) = (rendition.units(), Vec::new());
        while times.len() < 12 {
            times.push(within(units.next()).await.unwrap().at_ms);
        }
        times
    };

    let able = centre.render(&gates(), plain, Mp4, false);
    assert!(!times(&able).await.is_sorted());
    assert_eq!((able.chosen().1, centre.stats().transcodes), (RenditionWay::Direct, 0));
    let place = centre.sources.transcode_place();
    let other = centre.render(&gates(), plain, Webrtc, false);
    within(becomes(&other, RenditionWay::Stills)).await;
    drop(place);
    within(becomes(&other, RenditionWay::Transcoded)).await;
    assert!(times(&other).await.is_sorted());
    assert_eq!([DAM, CENTRE].map(|node| all[&node].stats().transcodes), [0, 1]);
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn h264_without_idr_pictures_is_converted_for_browsers_and_gives_a_snapshot() {
    let camera = FakeCamera::start(0, &["--no-idr", "--key-every", "15", "--kbit-s", "300"]);
    let folder = tempfile::TempDir::new().unwrap();
    let (tasks, stop, nodes) = (TaskTracker::new(), CancellationToken::new(), Nodes::default());
    let parts = parts(DAM, &nodes, workers(folder.path()), camera.port);
    let dam = Videos::start(parts, &tasks, stop.clone()).unwrap();
    let rendition = dam.render(&gates(), ViewerAbilities::default(), Mp4, false);
    let first = within(rendition.units().next()).await.unwrap();
    assert!(first.bytes.windows(4).any(|four| four == [0, 0, 1, 0x65]), "no IDR picture");
    assert_eq!(rendition.chosen().1, RenditionWay::Transcoded);
    let (jpeg, _) = within(dam.snapshot(&rendition.chosen().0)).await.unwrap();
    assert_eq!(jpeg[..2], [0xff, 0xd8]);
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
}

/// A live conversion leaves out what lies seconds behind the newest unit.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_batch_waits_for_its_place_and_is_converted_whole_however_long_it_lasts() {
    let camera = FakeCamera::start(0, &["--codec", "h265", "--kbit-s", "300"]);
    let folder = tempfile::TempDir::new().unwrap();
    let (tasks, stop, nodes) = (TaskTracker::new(), CancellationToken::new(), Nodes::default());
    let parts = parts(DAM, &nodes, workers(folder.path()), camera.port);
    let dam = Videos::start(parts, &tasks, stop.clone()).unwrap();
    let able = ViewerAbilities { plays_h265: true, ..ViewerAbilities::default() };
    let rendition = dam.render(&gates(), able, Mp4, false);
    let (mut units, mut pictures) = (rendition.units(), Vec::new());
    let times: Vec<u32> = (1..=15).map(|second| second * 1_000).collect();
    for &at_ms in &times {
        let unit = within(units.next()).await.unwrap();
        let picture = VideoUnit::picture(unit.kind, at_ms, unit.bytes.clone());
        pictures.push(VideoUnit { codec: UnitCodec::H265, ..picture });
    }
    let target = ConversionTarget::Video { height: 180, kbit_s: 200, fps: 15 };
    // Somebody else has every place, and gives them up only after the batch has asked.
    let places: Vec<_> = std::iter::from_fn(|| dam.sources.transcode_place()).collect();
    let refused = dam.convert(target, &pictures, Duration::from_millis(1)).await;
    assert!(matches!(refused, Err(crate::BatchError::NoPlace)));
    let wait = Duration::from_secs(60);
    let (made, ()) =
        tokio::join!(biased; dam.convert(target, &pictures, wait), async { drop(places) });
    let made = made.unwrap();
    assert_eq!(made.iter().map(|unit| unit.at_ms).collect::<Vec<_>>(), times);

    let packet = |nth: u32| VideoUnit {
        codec: UnitCodec::Alaw,
        ..VideoUnit::picture(UnitKind::Sound, nth * 20, vec![0xd5; 160])
    };
    let sound: Vec<_> = (0..500).map(packet).collect();
    let made = within(dam.convert(ConversionTarget::Opus, &sound, wait)).await.unwrap();
    assert!((500..=502).contains(&made.len()), "{} packets of 20 ms", made.len());
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
}
