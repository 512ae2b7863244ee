//! Takes apart one file that a browser has recorded, Matroska (WebM) or fragmented MP4. The file
//! comes in packets and ends with a message. Its units go out, and then a message that says why
//! the file has ended early, or is empty. Nothing is decoded. A message before that, with a
//! number, says by how many quarters the pictures are to be turned clockwise.

use std::io;

use gstreamer as gst;
use gstreamer::prelude::*;
use gstreamer_app::{AppSink, AppSinkCallbacks, AppSrc};
use weir_media_rules::camera::nal::nals;
use weir_media_rules::camera::pipe::{PipeHead, PipeKind};
use weir_media_rules::camera::{
    FLV_SOUND, FLV_VIDEO, SourceFormat, SourceUnit, SourceUnpacker, Unpacked, flv_packet,
};
use weir_media_rules::video::{UNIT_MAX, UnitCodec, UnitKind};

use crate::camera::outlet;
use crate::failure::RenderFailure;
use crate::pipeline::{Running, linked, made};

const DEMUX_TIMEOUT: gst::ClockTime = gst::ClockTime::from_seconds(10);
const MATROSKA_MAGIC: [u8; 4] = [0x1a, 0x45, 0xdf, 0xa3];

/// A fault of this machine ends the process, so that it is not taken for one of the file.
pub(crate) fn run() -> io::Result<()> {
    let mut file = Vec::new();
    while let Some((head, body)) = PipeHead::read(&mut io::stdin())? {
        match head.kind {
            PipeKind::Ping => outlet::send(PipeHead::PING, &[])?,
            PipeKind::Packet { .. } => file.extend(body),
            PipeKind::Message => {
                let damage = demux(std::mem::take(&mut file))
                    .map_err(|wrong| io::Error::other(wrong.message().en))?;
                outlet::send(head, &serde_json::to_vec(&damage)?)?;
            }
            PipeKind::Unit { .. } => {}
        }
    }
    Ok(())
}

/// Returns what is wrong with the file, or nothing.
fn demux(file: Vec<u8>) -> Result<String, RenderFailure> {
    let demuxer = match file.as_slice() {
        [_, _, _, _, b'f', b't', b'y', b'p', ..] => made("qtdemux")?,
        other if other.starts_with(&MATROSKA_MAGIC) => made("matroskademux")?,
        _ => return Ok("neither WebM nor MP4".into()),
    };
    let (pipeline, source) = (Running::new(), AppSrc::builder().build());
    pipeline.add([source.upcast_ref(), &demuxer])?;
    linked(source.link(&demuxer))?;
    let bin = pipeline.0.downgrade();
    demuxer.connect_pad_added(move |_, pad| {
        let name = pad.name();
        if let Some(bin) = bin.upgrade().filter(|_| name == "video_0" || name == "audio_0") {
            // A track that cannot be linked ends the file with an error on the bus.
            let _ = drain(&bin, pad);
        }
    });
    pipeline.play()?;
    // So does a source that takes no more.
    let _ = source.push_buffer(gst::Buffer::from_slice(file)).and_then(|_| source.end_of_stream());
    let ends = [gst::MessageType::Eos, gst::MessageType::Error];
    let end = pipeline.0.bus().and_then(|bus| bus.timed_pop_filtered(DEMUX_TIMEOUT, &ends));
    match end.as_ref().map(|message| message.view()) {
        Some(gst::MessageView::Error(error)) => Ok(error.error().message().to_owned()),
        Some(_) => Ok(String::new()),
        None => Err(RenderFailure::Stalled(DEMUX_TIMEOUT.seconds())),
    }
}

fn drain(bin: &gst::Pipeline, pad: &gst::Pad) -> Option<()> {
    let sink = AppSink::builder().sync(false).build();
    // All tracks share one thread, so no sink may wait for another.
    sink.set_property("async", false);
    let mut track = RecordedTrack { unpacker: SourceUnpacker::new(&SourceFormat::Flv), caps: None };
    let callbacks = AppSinkCallbacks::builder().new_sample(move |sink| {
        let sample = sink.pull_sample().map_err(|_| gst::FlowError::Eos)?;
        for unit in track.units(&sample).unwrap_or_default() {
            let SourceUnit { kind, codec, at_ns, is_reordered, bytes } = unit;
            let head =
                PipeHead { kind: PipeKind::Unit { kind, codec, is_reordered }, id: 0, at_ns };
            outlet::send(head, &bytes).map_err(|_| gst::FlowError::Error)?;
        }
        Ok(gst::FlowSuccess::Ok)
    });
    sink.set_callbacks(callbacks.build());
    pad.add_probe(gst::PadProbeType::EVENT_DOWNSTREAM, |_, info| {
        if let Some(quarters) = info.event().and_then(|event| quarters_to_turn(event)) {
            let head = PipeHead { kind: PipeKind::Message, id: 0, at_ns: 0 };
            // A closed pipe ends the file at its next unit.
            let _ = outlet::send(head, quarters.to_string().as_bytes());
        }
        gst::PadProbeReturn::Ok
    });
    bin.add(&sink).ok()?;
    sink.sync_state_with_parent().ok()?;
    pad.link(&sink.static_pad("sink")?).ok().map(drop)
}

/// Safari records as the sensor lies, and notes in the track's header how the mobile was held.
fn quarters_to_turn(event: &gst::EventRef) -> Option<u8> {
    let gst::EventView::Tag(tags) = event.view() else { return None };
    match tags.tag().get::<gst::tags::ImageOrientation>()?.get() {
        "rotate-90" => Some(1),
        "rotate-180" => Some(2),
        "rotate-270" => Some(3),
        _ => None,
    }
}

/// FLV stores H.264 and AAC as these containers do, so its unpacker brings them into our form.
struct RecordedTrack {
    unpacker: SourceUnpacker,
    /// Those whose configuration the unpacker has.
    caps: Option<gst::Caps>,
}

impl RecordedTrack {
    fn units(&mut self, sample: &gst::Sample) -> Option<Vec<SourceUnit>> {
        let (buffer, caps) = (sample.buffer()?, sample.caps_owned()?);
        let (at_ns, format) = (buffer.pts()?.nseconds(), caps.structure(0)?);
        let mut bytes =
            outlet::bytes_of(sample).filter(|bytes| (1..=UNIT_MAX).contains(&bytes.len()))?;
        let whole = |kind, codec, bytes| {
            Some(vec![SourceUnit { kind, codec, at_ns, is_reordered: false, bytes }])
        };
        let (track, config_head, frame_head): (u8, &[u8], &[u8]) = match format.name().as_str() {
            "video/x-h264" => (FLV_VIDEO, &[0x17, 0, 0, 0, 0], &[0x27, 1, 0, 0, 0]),
            "audio/mpeg" if format.has_field("codec_data") => (FLV_SOUND, &[0xaf, 0], &[0xaf, 1]),
            "audio/x-opus" if !buffer.flags().contains(gst::BufferFlags::HEADER) => {
                return whole(UnitKind::Sound, UnitCodec::Opus, bytes);
            }
            "video/x-vp8" => {
                // RFC 6386 §9.1.
                let is_key = bytes.first()? & 1 == 0;
                let kind = if is_key { UnitKind::Key } else { UnitKind::Delta };
                return whole(kind, UnitCodec::Vp8, bytes);
            }
            _ => return None,
        };
        let mut take = |head: &[u8], body: &[u8]| {
            let tag = flv_packet((at_ns / 1_000_000) as u32, &[head, body].concat());
            self.unpacker.take(0, track, &tag)
        };
        match format.get::<gst::Buffer>("codec_data") {
            Ok(_) if self.caps.as_ref() == Some(&caps) => {}
            Ok(config) => drop(take(config_head, config.map_readable().ok()?.as_slice())),
            // Chromium writes Annex B into Matroska.
            Err(_) => bytes = with_lengths(&bytes),
        }
        let units = take(frame_head, &bytes).into_iter().filter_map(|unpacked| match unpacked {
            Unpacked::Unit(unit) => Some(SourceUnit { at_ns, ..unit }),
            Unpacked::Report(_) => None,
        });
        self.caps = Some(caps.clone());
        Some(units.collect())
    }
}

fn with_lengths(annex_b: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(annex_b.len());
    for nal in nals(annex_b) {
        bytes.extend((nal.len() as u32).to_be_bytes());
        bytes.extend_from_slice(nal);
    }
    bytes
}
