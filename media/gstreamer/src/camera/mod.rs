//! A converter: units of one camera come in on standard input, and H.264, JPEGs or Opus go out. It
//! opens no connection and no file, and keeps nothing of the past: the node sends what a new
//! pipeline needs.

mod downscaler;
pub(crate) mod outlet;
pub(crate) mod snapshot;
mod sound;
mod still;

use std::io;

use gstreamer as gst;
use gstreamer::prelude::*;
use weir_media_rules::camera::pipe::{ConversionTarget, ConvertOrder, PipeHead, PipeKind};
use weir_media_rules::video::{UnitCodec, UnitKind};

use crate::failure::RenderFailure;
use downscaler::{Downscaler, DownscalerStart};
use sound::SoundConverter;

/// For the last of the units that were fed at once to come out.
const END_TIMEOUT: gst::ClockTime = gst::ClockTime::from_seconds(120);

enum ConversionPipeline {
    Picture(Downscaler),
    Sound(SoundConverter),
}

/// What the last `Begin` asked for. Its pipeline starts with the first unit that tells the codec.
struct Conversion {
    start: DownscalerStart,
    running: Option<(UnitCodec, ConversionPipeline)>,
}

/// Serves until the node closes the pipe.
pub(crate) fn run() -> io::Result<()> {
    // Loading takes long on a slow disk, and the node is patient only until the first answer.
    for name in ["avdec_h264", "x264enc", "videoconvert", "videoscale"] {
        // What is missing is reported when it is needed.
        let _ = gst::ElementFactory::find(name).map(|factory| factory.load());
    }
    let mut input = io::stdin().lock();
    let mut conversion: Option<Conversion> = None;
    while let Some((head, body)) = PipeHead::read(&mut input)? {
        let outcome = match (head.kind, &mut conversion) {
            (PipeKind::Ping, conversion) => {
                outlet::send(PipeHead::PING, &[])?;
                conversion.as_ref().map_or(Ok(()), Conversion::check)
            }
            (PipeKind::Message, conversion) => {
                let order = serde_json::from_slice(&body)?;
                obey(conversion, head, order);
                let ending = conversion.as_ref().filter(|_| order == ConvertOrder::End);
                ending.map_or(Ok(()), Conversion::end)
            }
            (PipeKind::Unit { kind, codec, .. }, Some(conversion)) => {
                conversion.feed((kind, codec), head.at_ns, body)
            }
            (PipeKind::Unit { .. } | PipeKind::Packet { .. }, _) => Ok(()),
        };
        if let (Err(wrong), Some(failed)) = (&outcome, conversion.take_if(|_| outcome.is_err())) {
            let head = PipeHead { kind: PipeKind::Message, id: failed.start.id, at_ns: 0 };
            outlet::send(head, &serde_json::to_vec(&wrong.message().en)?)?;
        }
    }
    Ok(())
}

fn obey(conversion: &mut Option<Conversion>, head: PipeHead, order: ConvertOrder) {
    if let ConvertOrder::Begin { target, backlog, is_batch } = order {
        let start = DownscalerStart { target, id: head.id, from_ns: head.at_ns, backlog, is_batch };
        *conversion = Some(Conversion { start, running: None });
        return;
    }
    let Some(Conversion { start, running }) = conversion else { return };
    if let (ConvertOrder::BitRate { kbit_s: wanted }, ConversionTarget::Video { kbit_s, .. }) =
        (order, &mut start.target)
    {
        *kbit_s = wanted;
    }
    match (order, running) {
        (ConvertOrder::BitRate { kbit_s }, Some((_, ConversionPipeline::Picture(picture)))) => {
            picture.set_bit_rate(kbit_s);
        }
        (ConvertOrder::Key, Some((_, ConversionPipeline::Picture(picture)))) => picture.ask_key(),
        _ => {}
    }
}

impl Conversion {
    fn feed(
        &mut self,
        (kind, codec): (UnitKind, UnitCodec),
        at_ns: u64,
        bytes: Vec<u8>,
    ) -> Result<(), RenderFailure> {
        let is_other = self.running.as_ref().is_none_or(|(running, _)| *running != codec);
        if is_other && kind != UnitKind::Delta {
            self.running = None;
            let pipeline = match self.start.target {
                ConversionTarget::Opus => {
                    ConversionPipeline::Sound(SoundConverter::start(codec, self.start)?)
                }
                _ => ConversionPipeline::Picture(Downscaler::start(codec, self.start)?),
            };
            self.running = Some((codec, pipeline));
        }
        let mut buffer = gst::Buffer::from_slice(bytes);
        if let Some(buffer) = buffer.get_mut() {
            buffer.set_pts(gst::ClockTime::from_nseconds(at_ns));
            if kind == UnitKind::Delta {
                buffer.set_flags(gst::BufferFlags::DELTA_UNIT);
            }
        }
        let pushed = match &self.running {
            Some((_, ConversionPipeline::Picture(picture))) => picture.feed(buffer),
            Some((_, ConversionPipeline::Sound(sound))) => sound.feed(buffer),
            None => Ok(()),
        };
        pushed.map_err(|error| RenderFailure::Pipeline(error.to_string()))
    }

    /// Waits until all that was fed is made, and says so.
    fn end(&self) -> Result<(), RenderFailure> {
        let failed = |why: &dyn ToString| RenderFailure::Pipeline(why.to_string());
        if let Some((_, running)) = &self.running {
            let (pipeline, source) = match running {
                ConversionPipeline::Picture(picture) => (&picture.pipeline, &picture.source),
                ConversionPipeline::Sound(sound) => (&sound.pipeline, &sound.source),
            };
            source.end_of_stream().map_err(|error| failed(&error))?;
            let ends = [gst::MessageType::Eos, gst::MessageType::Error];
            let end = pipeline.0.bus().and_then(|bus| bus.timed_pop_filtered(END_TIMEOUT, &ends));
            match end.as_ref().map(|message| message.view()) {
                Some(gst::MessageView::Error(error)) => return Err(failed(&error.error())),
                Some(_) => {}
                None => return Err(failed(&"the conversion does not end")),
            }
        }
        let head = PipeHead { kind: PipeKind::Message, id: self.start.id, at_ns: 0 };
        outlet::send(head, b"\"\"").map_err(|error| failed(&error))
    }

    /// The first error of its pipeline.
    fn check(&self) -> Result<(), RenderFailure> {
        let pipeline = match &self.running {
            Some((_, ConversionPipeline::Picture(picture))) => &picture.pipeline,
            Some((_, ConversionPipeline::Sound(sound))) => &sound.pipeline,
            None => return Ok(()),
        };
        let message = pipeline.0.bus().and_then(|bus| bus.pop_filtered(&[gst::MessageType::Error]));
        match message.as_ref().map(|message| message.view()) {
            Some(gst::MessageView::Error(error)) => {
                Err(RenderFailure::Pipeline(error.error().message().to_owned()))
            }
            _ => Ok(()),
        }
    }
}
