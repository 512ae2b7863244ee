//! The way to the node: frames on standard output, from whichever thread has made one.

use std::io::{self, Write};

use gstreamer as gst;
use gstreamer_app::{AppSink, AppSinkCallbacks};
use weir_media_rules::camera::pipe::{PipeHead, PipeKind};
use weir_media_rules::video::{UNIT_MAX, UnitCodec, UnitKind};

pub(crate) fn send(head: PipeHead, body: &[u8]) -> io::Result<()> {
    let mut output = io::stdout().lock();
    output.write_all(&head.with(body)).and_then(|()| output.flush())
}

pub(crate) fn bytes_of(sample: &gst::Sample) -> Option<Vec<u8>> {
    Some(sample.buffer()?.map_readable().ok()?.to_vec())
}

/// Sends what `make` makes of each sample that reaches the sink.
pub(super) fn hand_over(
    sink: &AppSink,
    id: u32,
    codec: UnitCodec,
    mut make: impl FnMut(&gst::Sample) -> Option<(UnitKind, Vec<u8>)> + Send + 'static,
) {
    let callbacks = AppSinkCallbacks::builder().new_sample(move |sink| {
        let sample = sink.pull_sample().map_err(|_| gst::FlowError::Eos)?;
        let made = make(&sample).filter(|(_, bytes)| bytes.len() <= UNIT_MAX);
        if let (Some(at_ns), Some((kind, bytes))) = (running_ns(&sample), made) {
            let kind = PipeKind::Unit { kind, codec, is_reordered: false };
            send(PipeHead { kind, id, at_ns }, &bytes).map_err(|_| gst::FlowError::Error)?;
        }
        Ok(gst::FlowSuccess::Ok)
    });
    sink.set_callbacks(callbacks.build());
}

/// The time that a sample went in with. Encoders shift their own times, and say so in the segment.
fn running_ns(sample: &gst::Sample) -> Option<u64> {
    let segment = sample.segment()?.downcast_ref::<gst::ClockTime>()?;
    Some(segment.to_running_time(sample.buffer()?.pts())?.nseconds())
}
