//! What a disk or another node may give as footage: blocks, their frames, and the MP4 made of them.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_footage::rules::format::{Frame, FrameReader};
use weir_footage::rules::seek::select;
use weir_media_rules::camera::Mp4File;
use weir_media_rules::video::VideoUnit;

// A window, then blocks, each after its time and its length.
fuzz_target!(|bytes: &[u8]| {
    let Some((&[from, until], mut rest)) = bytes.split_first_chunk() else { return };
    let (mut places, mut payloads) = (Vec::new(), Vec::new());
    while let Some((&[time, length], after)) = rest.split_first_chunk() {
        let (start, payload) = ((bytes.len() - rest.len()) as u64, after.get(..length.into()));
        let payload = payload.unwrap_or(after);
        rest = &after[payload.len()..];
        places.push((u32::from(time), start..(bytes.len() - rest.len()) as u64));
        payloads.push(payload);
    }
    let Some(chosen) = select(&places, from.into()..until.into()) else { return };
    let (mut reader, mut file) = (FrameReader::default(), Mp4File::default());
    for payload in &payloads[chosen.blocks] {
        let unit = |Frame { kind, codec, at_ms, is_reordered, bytes, .. }| {
            let at_ms = u32::try_from(at_ms).ok()?;
            Some(VideoUnit { kind, codec, at_ms, is_reordered, bytes: bytes.into() })
        };
        let frames = reader.read(payload.to_vec().into());
        file.append(&frames.into_iter().filter_map(unit).collect::<Vec<_>>());
    }
    file.finish();
});
