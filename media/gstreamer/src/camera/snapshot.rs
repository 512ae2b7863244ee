//! One key frame of H.264 on standard input becomes a JPEG on standard output.

use std::io::{self, Read, Write};

use gstreamer as gst;
use gstreamer::prelude::*;
use gstreamer_app::{AppSink, AppSrc};

use super::still::Jpeg;
use crate::failure::RenderFailure;
use crate::pipeline::{Running, linked, made};

/// The first line of input that asks for this.
pub(crate) const OPENING: &[u8] = b"snapshot\n";
const FRAME_MAX_BYTES: u64 = 4 << 20;
const JPEG_MAX_BYTES: usize = 1 << 20;
const DECODE_TIMEOUT: gst::ClockTime = gst::ClockTime::from_seconds(10);

fn jpeg(frame: Vec<u8>) -> Result<Option<Vec<u8>>, RenderFailure> {
    let coded = gst::Caps::builder("video/x-h264").field("stream-format", "byte-stream");
    let coded = coded.field("alignment", "au").build();
    let raw = gst::Caps::builder("video/x-raw").field("format", "I420").build();
    let pipeline = Running::new();
    let source = AppSrc::builder().caps(&coded).format(gst::Format::Time).build();
    let (decoder, convert) = (made("avdec_h264")?, made("videoconvert")?);
    decoder.set_property("max-threads", 1_i32);
    let sink = AppSink::builder().caps(&raw).sync(false).build();
    let all = [source.upcast_ref(), &decoder, &convert, sink.upcast_ref()];
    pipeline.add(all)?;
    linked(gst::Element::link_many(all))?;
    pipeline.play()?;
    let mut buffer = gst::Buffer::from_slice(frame);
    if let Some(buffer) = buffer.get_mut() {
        buffer.set_pts(gst::ClockTime::ZERO);
    }
    let pushed = source.push_buffer(buffer).and_then(|_| source.end_of_stream());
    pushed.map_err(|error| RenderFailure::Pipeline(error.to_string()))?;
    let mut encoder = Jpeg::start(JPEG_MAX_BYTES)?;
    Ok(sink.try_pull_sample(DECODE_TIMEOUT).and_then(|picture| encoder.of(&picture)))
}

/// It writes nothing where the frame is no picture.
pub(crate) fn run() -> io::Result<()> {
    let mut frame = Vec::new();
    io::stdin().take(FRAME_MAX_BYTES).read_to_end(&mut frame)?;
    let jpeg = jpeg(frame).map_err(|wrong| io::Error::other(wrong.message().en))?;
    let mut output = io::stdout();
    output.write_all(&jpeg.unwrap_or_default()).and_then(|()| output.flush())
}
