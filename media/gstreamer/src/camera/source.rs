//! The camera's packets made pictures, each with the time at which it was taken. It opens no
//! connection; who talks to the camera hands it what came, over TCP and so in order.

use std::sync::mpsc::SyncSender;

use gstreamer as gst;
use gstreamer::prelude::*;
use gstreamer_app::{AppSink, AppSinkCallbacks, AppSrc};

use super::event::Event;
use super::units::UNIT_MAX;
use crate::failure::RenderFailure;
use crate::pipeline::{Running, linked, made};

const SECOND_NS: i64 = 1_000_000_000;
/// A camera's clock that is so far off was set anew.
const CLOCK_JUMP_MIN_NS: u64 = 5_000_000_000;
/// What is counted from is taken anew so often: RTP's clock goes round within hours.
const CLOCK_REBASE_INTERVAL_NS: i64 = 60 * SECOND_NS;
/// A packet's lateness, divided by this, is attributed to a slow camera clock.
const SLOW_PART: u64 = 8_192;

/// Tells by our clock when a picture was taken: packets come late, never early, so the quickest
/// knows best. Pictures that come out of their order get their own time as well, which GStreamer's
/// jitter buffer does not give them.
struct Clock {
    rate: u32,
    /// A camera's time and ours.
    base: Option<(u32, u64)>,
}

impl Clock {
    fn taken_ns(&mut self, ticks: u32, now_ns: u64) -> u64 {
        let (first, first_ns) = self.base.unwrap_or((ticks, now_ns));
        let passed = i64::from(ticks.wrapping_sub(first).cast_signed());
        let passed_ns = passed * SECOND_NS / i64::from(self.rate.max(1));
        let at_ns = first_ns.saturating_add_signed(passed_ns);
        if at_ns.abs_diff(now_ns) > CLOCK_JUMP_MIN_NS {
            self.base = Some((ticks, now_ns));
            return now_ns;
        }
        let early_ns = at_ns.saturating_sub(now_ns);
        let slow_ns = now_ns.saturating_sub(at_ns) / SLOW_PART;
        let at_ns = at_ns - early_ns;
        self.base = Some(if passed_ns > CLOCK_REBASE_INTERVAL_NS {
            (ticks, at_ns)
        } else {
            (first, first_ns.saturating_sub(early_ns) + slow_ns)
        });
        at_ns
    }
}

pub(super) struct Source {
    pipeline: Running,
    input: AppSrc,
    clock: Clock,
}

impl Source {
    pub(super) fn start(
        payload: u8,
        clock: u32,
        sets: Option<&str>,
        events: SyncSender<Event>,
    ) -> Result<Self, RenderFailure> {
        let pipeline = Running::new();
        let packets = gst::Caps::builder("application/x-rtp")
            .field("media", "video")
            .field("encoding-name", "H264")
            .field("payload", i32::from(payload))
            .field("clock-rate", i32::try_from(clock).unwrap_or(90_000))
            .field_if_some("sprop-parameter-sets", sets)
            .build();
        let input =
            AppSrc::builder().caps(&packets).format(gst::Format::Time).is_live(true).build();
        input.set_max_bytes(0);
        let depay = made("rtph264depay")?;
        let caps = gst::Caps::builder("video/x-h264")
            .field("stream-format", "byte-stream")
            .field("alignment", "au")
            .build();
        let sink = AppSink::builder().caps(&caps).sync(false).max_buffers(8).build();
        let all = [input.upcast_ref(), &depay, sink.upcast_ref()];
        pipeline.add(all)?;
        linked(gst::Element::link_many(all))?;
        hand_over(&sink, &pipeline, events);
        pipeline.play()?;
        Ok(Self { pipeline, input, clock: Clock { rate: clock, base: None } })
    }

    pub(super) fn packet(&mut self, packet: Vec<u8>) {
        // RFC 3550 §5.1.
        let [_, _, _, _, a, b, c, d, ..] = packet[..] else { return };
        let Some(base) = self.pipeline.0.base_time() else { return };
        let now_ns = gst::SystemClock::obtain().time().nseconds();
        let taken_ns = self.clock.taken_ns(u32::from_be_bytes([a, b, c, d]), now_ns);
        let mut buffer = gst::Buffer::from_slice(packet);
        if let Some(buffer) = buffer.get_mut() {
            let running_ns = taken_ns.saturating_sub(base.nseconds());
            buffer.set_pts(gst::ClockTime::from_nseconds(running_ns));
        }
        // What is wrong with it is asked for.
        let _ = self.input.push_buffer(buffer);
    }

    /// Why no more can be expected of it.
    pub(super) fn trouble(&self) -> Option<String> {
        let message = self.pipeline.0.bus()?.pop_filtered(&[gst::MessageType::Error])?;
        let gst::MessageView::Error(error) = message.view() else { return None };
        Some(error.error().message().to_owned())
    }
}

pub(super) fn key_unit() -> gst::Event {
    let asks = gst::Structure::builder("GstForceKeyUnit").field("all-headers", true).build();
    gst::event::CustomUpstream::new(asks)
}

fn hand_over(sink: &AppSink, pipeline: &Running, events: SyncSender<Event>) {
    let mut after_loss = false;
    let base = pipeline.0.downgrade();
    let callbacks = AppSinkCallbacks::builder().new_sample(move |sink| {
        let sample = sink.pull_sample().map_err(|_| gst::FlowError::Eos)?;
        let base = base.upgrade().and_then(|pipeline| pipeline.base_time());
        let (Some(buffer), Some(base)) = (sample.buffer(), base) else {
            return Ok(gst::FlowSuccess::Ok);
        };
        let bytes = buffer.map_readable().map_err(|_| gst::FlowError::Error)?;
        let sent = running_ns(&sample).filter(|_| bytes.len() <= UNIT_MAX).is_some_and(|running| {
            let (at_ns, bytes) = (base.nseconds() + running, bytes.to_vec());
            events.try_send(Event::Camera { at_ns, bytes, after_loss }).is_ok()
        });
        after_loss = !sent;
        Ok(gst::FlowSuccess::Ok)
    });
    sink.set_callbacks(callbacks.build());
}

/// When a sample was taken, from the pipeline's beginning.
pub(super) fn running_ns(sample: &gst::Sample) -> Option<u64> {
    let segment = sample.segment()?.downcast_ref::<gst::ClockTime>()?;
    Some(segment.to_running_time(sample.buffer()?.pts())?.nseconds())
}
