//! Two layers of real VP8, through the real workers and threads, to other nodes.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::camera::{RtpCodec, RtpTrack, SourceFormat};
use weir_media_rules::video::{UnitCodec, UnitKind};

use super::running::{Nodes, parts, within};
use super::*;
use crate::camera::CameraAddress;
use crate::camera::tests::{vp8::coded, workers};
use crate::{
    CameraSource, FeedId, PictureUnits, VideoParts, Videos, ViewerAbilities, ViewerCarrier,
};

const LARGE: u16 = 320;
const SMALL: u16 = 160;

/// A browser that makes a key frame only when it is asked. Its large layer takes 400 kbit/s.
async fn send(videos: Videos, sends_large: watch::Receiver<bool>) {
    let layers = [LARGE, SMALL].map(|width| coded("white", width, 1_200, 0, 0));
    let tracks = vec![RtpTrack { codec: RtpCodec::Vp8, clock: 90_000, config: None }];
    let format = SourceFormat::Rtp { tracks, is_ordered: false };
    let ((into, packets), wants_key) = (mpsc::channel(8), [true, true].map(AtomicBool::new));
    let frames = async {
        let (mut ticks, mut numbers) =
            (tokio::time::interval(Duration::from_millis(50)), [0_u16; 2]);
        for nth in 0_u32.. {
            ticks.tick().await;
            let first = usize::from(!*sends_large.borrow());
            for layer in first..2 {
                // Each frame is one packet, and only the first is a key frame.
                let is_key = wants_key[layer].swap(false, Ordering::Relaxed);
                let mut packet = layers[layer][usize::from(!is_key)].clone();
                packet[2..4].copy_from_slice(&numbers[layer].to_be_bytes());
                packet[4..8].copy_from_slice(&(nth * 4_500).to_be_bytes());
                if layer == 0 {
                    packet.resize(2_500, 0);
                }
                numbers[layer] += 1;
                into.send((layer == 1, (0, packet))).await.unwrap();
            }
        }
    };
    tokio::select! {
        () = videos.sources.layer_pusher(&gates()).run(format, packets, &wants_key) => {}
        () = frames => {}
    }
}

/// The width that the next key frame states (RFC 6386 §9.1).
async fn width(units: &mut PictureUnits) -> u16 {
    loop {
        let unit = within(units.next()).await.unwrap();
        if unit.kind == UnitKind::Key {
            assert_eq!(unit.codec, UnitCodec::Vp8, "it was converted");
            return u16::from_le_bytes([unit.bytes[6], unit.bytes[7]]);
        }
    }
}

/// The sender sits at the centre. The office is on the ground, and the dam behind a dish.
fn start(
    nodes: &Nodes,
    dish_bps: u64,
    folder: &std::path::Path,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) {
    let start = |node: NodeId| {
        let parts = VideoParts {
            cameras: Arc::new(|feed| {
                let address = CameraAddress::Layer { camera: gates(), is_small: feed.is_second };
                Some(CameraSource { site: site("centre"), receiver: None, address })
            }),
            budget: Arc::new(move |to| if to == DAM { dish_bps } else { 40_000_000 }),
            ..parts(node, nodes, workers(folder), 0)
        };
        (node, Videos::start(parts, tasks, stop.clone()).unwrap())
    };
    nodes.get_or_init(|| [DAM, CENTRE, OFFICE].map(start).into());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn layers_cross_unchanged_the_small_one_over_a_dish_and_in_place_of_a_paused_one() {
    let folder = tempfile::TempDir::new().unwrap();
    let (tasks, stop, nodes) = (TaskTracker::new(), CancellationToken::new(), Nodes::default());
    start(&nodes, 170_000, folder.path(), &tasks, &stop);
    let (all, (sends_large, large)) = (nodes.get().unwrap(), watch::channel(true));
    tasks.spawn(send(all[&CENTRE].clone(), large));
    let show = |is_small| {
        let abilities = ViewerAbilities { is_small, plays_vp8: true, ..ViewerAbilities::default() };
        all[&OFFICE].render(&gates(), abilities, ViewerCarrier::Webrtc, true)
    };
    let renditions = [false, false, true].map(show);
    let mut units = renditions.each_ref().map(crate::Rendition::units);
    for (units, expected) in units.iter_mut().zip([LARGE, LARGE, SMALL]) {
        assert_eq!(width(units).await, expected);
    }
    assert_eq!(all[&CENTRE].stats().streams_out, 2, "each layer crosses once");
    assert!(all[&CENTRE].sources.is_pushing(&gates()));

    let far = all[&DAM].watch_feed(FeedId::from(&gates()));
    assert_eq!(width(&mut far.units()).await, SMALL);

    sends_large.send_replace(false);
    while width(&mut units[0]).await != SMALL {}
    sends_large.send_replace(true);
    while width(&mut units[0]).await != LARGE {}
    assert!(all.values().all(|videos| videos.stats().transcodes == 0));
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dish_that_carries_no_layer_gets_stills() {
    let folder = tempfile::TempDir::new().unwrap();
    let (tasks, stop, nodes) = (TaskTracker::new(), CancellationToken::new(), Nodes::default());
    start(&nodes, 50_000, folder.path(), &tasks, &stop);
    let all = nodes.get().unwrap();
    tasks.spawn(send(all[&CENTRE].clone(), watch::channel(true).1));
    let far = all[&DAM].watch(&gates());
    let mut units = far.units();
    let still = within(units.next()).await.unwrap();
    assert_eq!((still.kind, &still.bytes[..2]), (UnitKind::Still, &[0xff, 0xd8][..]));
    stop.cancel();
    tasks.close();
    within(tasks.wait()).await;
}
