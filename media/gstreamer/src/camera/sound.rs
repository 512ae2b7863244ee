//! A camera's sound as Opus: from AAC, which WebRTC lacks, and from G.711, which MP4 lacks.

use gstreamer as gst;
use gstreamer::prelude::*;
use gstreamer_app::{AppSink, AppSrc};
use weir_media_rules::camera::CONVERSION_DELAY_MAX_NS;
use weir_media_rules::video::{UnitCodec, UnitKind};

use super::downscaler::DownscalerStart;
use super::outlet;
use crate::failure::RenderFailure;
use crate::pipeline::{Running, linked, made};

/// Packets that may wait for the decoder.
const PACKETS_WAITING_MAX: u64 = 100;
const OPUS_BPS: i32 = 32_000;

pub(super) struct SoundConverter {
    pub(super) pipeline: Running,
    pub(super) source: AppSrc,
    is_batch: bool,
}

impl SoundConverter {
    pub(super) fn start(codec: UnitCodec, start: DownscalerStart) -> Result<Self, RenderFailure> {
        let DownscalerStart { id, is_batch, .. } = start;
        let mono = |name: &str, rate: i32| {
            gst::Caps::builder(name).field("rate", rate).field("channels", 1_i32).build()
        };
        let (caps, mut steps) = match codec {
            UnitCodec::Alaw => (mono("audio/x-alaw", 8_000), vec![made("alawdec")?]),
            UnitCodec::Mulaw => (mono("audio/x-mulaw", 8_000), vec![made("mulawdec")?]),
            _ => {
                let caps = gst::Caps::builder("audio/mpeg").field("mpegversion", 4_i32);
                let caps = caps.field("stream-format", "adts").build();
                (caps, vec![made("aacparse")?, made("avdec_aac")?])
            }
        };
        let (filter, encoder) = (made("capsfilter")?, made("opusenc")?);
        filter.set_property("caps", mono("audio/x-raw", 48_000));
        encoder.set_property("bitrate", OPUS_BPS);
        steps.extend([made("audioconvert")?, made("audioresample")?, filter, encoder]);
        let source = AppSrc::builder().caps(&caps).format(gst::Format::Time).build();
        let sink = AppSink::builder().sync(false).max_buffers(8).build();
        let mut all = vec![source.upcast_ref::<gst::Element>()];
        all.extend(&steps);
        all.push(sink.upcast_ref());
        let pipeline = Running::new();
        pipeline.add(all.iter().copied())?;
        linked(gst::Element::link_many(all))?;
        outlet::hand_over(&sink, id, UnitCodec::Opus, |sample| {
            let is_header = sample.buffer()?.flags().contains(gst::BufferFlags::HEADER);
            Some((UnitKind::Sound, outlet::bytes_of(sample).filter(|_| !is_header)?))
        });
        pipeline.play()?;
        Ok(Self { pipeline, source, is_batch })
    }

    pub(super) fn feed(&self, buffer: gst::Buffer) -> Result<(), gst::FlowError> {
        let waiting = self.source.current_level_buffers();
        let span_ns = self.source.property::<u64>("current-level-time");
        let is_late = waiting > 0 && span_ns > CONVERSION_DELAY_MAX_NS;
        if !self.is_batch && (waiting >= PACKETS_WAITING_MAX || is_late) {
            return Ok(());
        }
        self.source.push_buffer(buffer).map(drop)
    }
}
