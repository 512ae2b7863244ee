//! VP8 as libvpx codes it and GStreamer packs it, through the real workers.

use std::sync::atomic::AtomicBool;

use tokio::sync::mpsc;
use weir_media_rules::camera::{RtpCodec, RtpTrack, SourceFormat};

use super::*;

/// One second of a picture of one colour, in packets of RTP.
pub(crate) fn coded(
    pattern: &str,
    width: u16,
    mtu: u16,
    first_number: usize,
    first_ticks: u32,
) -> Vec<Vec<u8>> {
    let height = width / 16 * 9;
    let line = format!(
        "videotestsrc num-buffers=10 pattern={pattern} ! \
         video/x-raw,width={width},height={height},framerate=10/1 ! vp8enc deadline=1 ! \
         rtpvp8pay mtu={mtu} picture-id-mode=15-bit seqnum-offset={first_number} \
         timestamp-offset={first_ticks} ! rtpstreampay ! fdsink"
    );
    let made = Command::new("gst-launch-1.0").arg("-q").args(line.split_whitespace()).output();
    let made = made.unwrap();
    assert!(made.status.success(), "{line}: {}", String::from_utf8_lossy(&made.stderr));
    // Each packet follows its length (RFC 4571).
    let mut rest = made.stdout.as_slice();
    let next = || {
        let length = u16::from_be_bytes(rest.split_off(..2)?.try_into().ok()?);
        rest.split_off(..usize::from(length)).map(<[u8]>::to_vec)
    };
    std::iter::from_fn(next).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pushed_vp8_is_kept_as_it_is_and_converted_to_the_same_picture() {
    let (node, id) = (Node::new(), "mobile".parse::<weir_model::id::CameraId>().unwrap());
    *node.key.lock().unwrap() = Some("key".into());
    let address = CameraAddress::Push(id.clone());
    let [own, small] = [CameraRung::ORIGINAL, CameraRung::p360(300)]
        .map(|rung| node.start(&CameraConfig { address: address.clone(), rung, silent: PATIENCE }));
    let (mut originals, mut converted) = (own.subscribe(), small.subscribe());
    let (pusher, (into, pushed)) = (node.sources.admit("mobile", "key").unwrap(), mpsc::channel(1));
    let tracks = vec![RtpTrack { codec: RtpCodec::Vp8, clock: 90_000, config: None }];
    let format = SourceFormat::Rtp { tracks, is_ordered: false };
    node.tasks.spawn(async move { pusher.run(format, pushed, &AtomicBool::new(false)).await });
    let mut all = coded("white", 320, 60, 0, 0);
    all.extend(coded("black", 320, 60, all.len(), 90_000));
    let mut frames = tokio::time::interval(Duration::from_millis(100));
    for packet in all {
        let ends_frame = packet[1] & 0x80 != 0;
        into.send((0, packet)).await.unwrap();
        if ends_frame {
            frames.tick().await;
        }
    }
    let originals = units(&mut originals, 1, 20).await;
    assert!(originals.iter().all(|unit| unit.codec == UnitCodec::Vp8));
    assert!(node.sources.is_pushing(&id));
    let mut made = units(&mut converted, 1, 1).await;
    while made.last().unwrap().taken_ns < originals[12].taken_ns {
        made.push(within(converted.next()).await.unwrap());
    }
    let Seen { width, frames } = seen(&made);
    assert_eq!((made[0].codec, width), (UnitCodec::H264, 320));
    assert!(frames.last().unwrap().iter().all(|grey| *grey < 30));
    assert!(made[0].taken_ns >= originals[10].taken_ns || frames[0].iter().all(|grey| *grey > 220));
    node.close().await;
}
