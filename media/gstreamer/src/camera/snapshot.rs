//! A key frame, and perhaps frames that follow it, come on standard input. Their last picture goes
//! to standard output as a JPEG.

use std::io::{self, Write};

use gstreamer as gst;
use gstreamer::prelude::*;
use gstreamer_app::{AppSink, AppSrc};
use weir_media_rules::camera::pipe::{PipeHead, PipeKind};
use weir_media_rules::video::UnitCodec;

use super::downscaler::decoder;
use super::still::Jpeg;
use crate::failure::RenderFailure;
use crate::pipeline::{Running, linked, made};

/// The first line of input that asks for this.
pub(crate) const OPENING: &[u8] = b"snapshot\n";
const JPEG_MAX_BYTES: usize = 1 << 20;
const DECODE_TIMEOUT: gst::ClockTime = gst::ClockTime::from_seconds(10);

fn jpeg(codec: UnitCodec, frames: Vec<Vec<u8>>) -> Result<Option<Vec<u8>>, RenderFailure> {
    let ((coded, decoder), convert) = (decoder(codec)?, made("videoconvert")?);
    let raw = gst::Caps::builder("video/x-raw").field("format", "I420").build();
    let pipeline = Running::new();
    let source = AppSrc::builder().caps(&coded).format(gst::Format::Time).build();
    let sink = AppSink::builder().caps(&raw).sync(false).max_buffers(2).build();
    let all = [source.upcast_ref(), &decoder, &convert, sink.upcast_ref()];
    pipeline.add(all)?;
    linked(gst::Element::link_many(all))?;
    pipeline.play()?;
    let failed = |error: gst::FlowError| RenderFailure::Pipeline(error.to_string());
    for (nth, frame) in (0..).zip(frames) {
        let mut buffer = gst::Buffer::from_slice(frame);
        if let Some(buffer) = buffer.get_mut() {
            buffer.set_pts(gst::ClockTime::from_seconds(nth));
        }
        source.push_buffer(buffer).map_err(failed)?;
    }
    source.end_of_stream().map_err(failed)?;
    let mut encoder = Jpeg::start(JPEG_MAX_BYTES)?;
    let last = std::iter::from_fn(|| sink.try_pull_sample(DECODE_TIMEOUT)).last();
    Ok(last.and_then(|picture| encoder.of(&picture)))
}

/// It writes nothing where the frames are no picture.
pub(crate) fn run() -> io::Result<()> {
    let (mut frames, mut codec) = (Vec::new(), None);
    while let Some((head, frame)) = PipeHead::read(&mut io::stdin())? {
        if let PipeKind::Unit { codec: its, .. } = head.kind {
            codec = Some(its);
            frames.push(frame);
        }
    }
    let Some(codec) = codec else { return Ok(()) };
    let jpeg = jpeg(codec, frames).map_err(|wrong| io::Error::other(wrong.message().en))?;
    let mut output = io::stdout();
    output.write_all(&jpeg.unwrap_or_default()).and_then(|()| output.flush())
}
