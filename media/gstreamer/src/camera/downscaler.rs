//! Less than what the camera sends: decoded, thinned out, scaled down, and made
//! H.264 or JPEG again, in a pipeline of its own that lives as long as the rung.
//! It refuses to enlarge, and to queue up what a slow processor cannot follow.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use gstreamer as gst;
use gstreamer::prelude::*;
use gstreamer_app::{AppSink, AppSrc};
use weir_media_rules::camera::pipe::ConversionTarget;
use weir_media_rules::camera::{ConversionBacklog, FrameFate};
use weir_media_rules::video::{UnitCodec, UnitKind};

use super::outlet;
use super::still::Jpeg;
use crate::failure::RenderFailure;
use crate::pipeline::{Running, linked, made};

/// Between key frames that nobody asked for.
const KEY_FRAME_INTERVAL_S: u32 = 5;
/// How unevenly bits may be spent, in milliseconds of the bit rate: a key frame
/// longer than this would wait in every queue of a thin link.
const BUFFER_MS: u32 = 500;

/// Well above what a mobile records, so that little is lost a second time.
const TURNED: ConversionTarget = ConversionTarget::Video { height: 1_920, kbit_s: 1_500, fps: 30 };

/// Cameras are not punctual.
const EARLY_FRAME_MAX_NS: u64 = 40_000_000;

/// With `Drop`, GStreamer 1.22 complains of each buffer, which the bindings have freed already.
const LEFT_OUT: gst::PadProbeReturn = gst::PadProbeReturn::Handled;

#[derive(Clone, Copy)]
pub(super) struct DownscalerStart {
    pub(super) target: ConversionTarget,
    /// What is made carries this number.
    pub(super) id: u32,
    /// Earlier pictures are only decoded.
    pub(super) from_ns: u64,
    /// So many units come at once.
    pub(super) backlog: u32,
    /// None of them is too late.
    pub(super) is_batch: bool,
}

pub(super) struct Downscaler {
    pub(super) pipeline: Running,
    pub(super) source: AppSrc,
    encoder: Option<gst::Element>,
    gate: Arc<FrameRateGate>,
    waiting: Arc<Mutex<ConversionBacklog>>,
}

/// Which decoded pictures go on, by time.
struct FrameRateGate {
    step_ns: u64,
    next_ns: AtomicU64,
    /// The next one goes on whatever its time.
    now: AtomicBool,
    /// The decoder works on frames that are too late to be shown.
    is_late: AtomicBool,
}

impl FrameRateGate {
    fn opens(&self, at_ns: u64) -> bool {
        if self.is_late.load(Ordering::Relaxed) {
            return false;
        }
        let next_ns = self.next_ns.load(Ordering::Relaxed);
        let now = self.now.swap(false, Ordering::Relaxed);
        if !now && at_ns + (self.step_ns / 2).min(EARLY_FRAME_MAX_NS) < next_ns {
            return false;
        }
        let following = if at_ns > next_ns + self.step_ns || now { at_ns } else { next_ns };
        self.next_ns.store(following + self.step_ns, Ordering::Relaxed);
        true
    }
}

impl Downscaler {
    pub(super) fn start(codec: UnitCodec, start: DownscalerStart) -> Result<Self, RenderFailure> {
        let DownscalerStart { target, id, from_ns, backlog, is_batch } = start;
        let (target, flip) = match target {
            ConversionTarget::Turned { quarters } => (TURNED, Some(flip(quarters)?)),
            other => (other, None),
        };
        let (height, step_ns) = match target {
            ConversionTarget::Opus | ConversionTarget::Turned { .. } => {
                return Err(RenderFailure::Request("no picture".into()));
            }
            ConversionTarget::Video { height, fps, .. } => {
                (height, 1_000_000_000 / u64::from(fps.max(1)))
            }
            ConversionTarget::Still { height, every_ms, .. } => {
                (height, u64::from(every_ms) * 1_000_000)
            }
        };
        let next_ns = AtomicU64::new(from_ns);
        let (now, is_late) = Default::default();
        let gate = Arc::new(FrameRateGate { step_ns, next_ns, now, is_late });
        let waiting = Arc::new(Mutex::new(ConversionBacklog::new(backlog)));
        let (mut caps, decoder) = decoder(codec)?;
        if let ConversionTarget::Video { fps, .. } = target {
            // The decoder passes this rate on for the encoder to count with, and the gate holds it.
            caps.make_mut().set("framerate", gst::Fraction::new(i32::from(fps), 1));
        }
        let pipeline = Running::new();
        let source = AppSrc::builder().caps(&caps).format(gst::Format::Time).build();
        source.set_max_bytes(0);
        let (convert, scale) = (made("videoconvert")?, made("videoscale")?);
        let (tail, encoder) = tail(target)?;
        let sink = AppSink::builder().caps(&picture_caps(target, height)).sync(false).build();
        sink.set_max_buffers(8);
        let mut all = vec![source.upcast_ref(), &decoder, &convert];
        all.extend(&flip);
        all.push(&scale);
        all.extend(&tail);
        all.push(sink.upcast_ref());
        pipeline.add(all.iter().copied())?;
        linked(gst::Element::link_many(all))?;
        if !is_batch {
            keep_up(&decoder, waiting.clone(), gate.clone())?;
        }
        thin_out(&decoder, gate.clone())?;
        hand_over(&sink, target, id)?;
        pipeline.play()?;
        Ok(Self { pipeline, source, encoder, gate, waiting })
    }

    pub(super) fn feed(&self, buffer: gst::Buffer) -> Result<(), gst::FlowError> {
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        let is_admitted = waiting.admit(!is_delta(&buffer), time_ns(&buffer));
        drop(waiting);
        if is_admitted { self.source.push_buffer(buffer).map(drop) } else { Ok(()) }
    }

    pub(super) fn set_bit_rate(&self, kbit_s: u32) {
        self.encoder.iter().for_each(|encoder| encoder.set_property("bitrate", kbit_s));
    }

    pub(super) fn ask_key(&self) {
        match self.encoder.as_ref().and_then(|encoder| encoder.static_pad("src")) {
            Some(pad) => {
                let asks = gst::Structure::builder("GstForceKeyUnit").field("all-headers", true);
                pad.send_event(gst::event::CustomUpstream::new(asks.build()));
            }
            None => self.gate.now.store(true, Ordering::Relaxed),
        }
    }
}

fn flip(quarters: u8) -> Result<gst::Element, RenderFailure> {
    let direction = match quarters {
        1 => "90r",
        2 => "180",
        _ => "90l",
    };
    let flip = made("videoflip")?;
    // In GStreamer 1.22.0 the older property `method` turns nothing.
    flip.set_property_from_str("video-direction", direction);
    Ok(flip)
}

fn is_delta(buffer: &gst::BufferRef) -> bool {
    buffer.flags().contains(gst::BufferFlags::DELTA_UNIT)
}

fn time_ns(buffer: &gst::BufferRef) -> u64 {
    buffer.pts().map_or(0, gst::ClockTime::nseconds)
}

/// A decoder, and the caps of what it takes.
pub(super) fn decoder(codec: UnitCodec) -> Result<(gst::Caps, gst::Element), RenderFailure> {
    let annex_b = |name: &str| {
        let caps = gst::Caps::builder(name).field("stream-format", "byte-stream");
        caps.field("alignment", "au").build()
    };
    let (caps, name) = match codec {
        UnitCodec::H265 => (annex_b("video/x-h265"), "avdec_h265"),
        UnitCodec::Vp8 => (gst::Caps::builder("video/x-vp8").build(), "avdec_vp8"),
        _ => (annex_b("video/x-h264"), "avdec_h264"),
    };
    let decoder = made(name)?;
    // One thread a core would hold back as many pictures.
    decoder.set_property("max-threads", 1_i32);
    Ok((caps, decoder))
}

/// No larger than that, even numbers, square pixels.
fn raw_caps(height: u16) -> gst::Caps {
    let height = i32::from(height) & !1;
    gst::Caps::builder("video/x-raw")
        .field("format", "I420")
        .field("height", gst::IntRange::with_step(16, height, 2))
        .field("width", gst::IntRange::with_step(16, height * 4, 2))
        .field("pixel-aspect-ratio", gst::Fraction::new(1, 1))
        .build()
}

fn picture_caps(target: ConversionTarget, height: u16) -> gst::Caps {
    match target {
        ConversionTarget::Video { .. } => gst::Caps::builder("video/x-h264")
            .field("stream-format", "byte-stream")
            .field("alignment", "au")
            .field("profile", "constrained-baseline")
            .build(),
        _ => raw_caps(height),
    }
}

fn tail(
    target: ConversionTarget,
) -> Result<(Vec<gst::Element>, Option<gst::Element>), RenderFailure> {
    let ConversionTarget::Video { height, kbit_s, fps } = target else {
        return Ok((Vec::new(), None));
    };
    let filter = made("capsfilter")?;
    filter.set_property("caps", raw_caps(height));
    let encoder = made("x264enc")?;
    encoder.set_property_from_str("tune", "zerolatency");
    encoder.set_property_from_str("speed-preset", "veryfast");
    encoder.set_property("bitrate", kbit_s);
    encoder.set_property("vbv-buf-capacity", BUFFER_MS);
    encoder.set_property("key-int-max", u32::from(fps) * KEY_FRAME_INTERVAL_S);
    encoder.set_property("bframes", 0_u32);
    encoder.set_property("threads", 1_u32);
    encoder.set_property("aud", false);
    // Key frames come by the clock and when asked for, not with every lightning.
    encoder.set_property("option-string", "scenecut=0");
    Ok((vec![filter, encoder.clone()], Some(encoder)))
}

/// Lateness is judged before the decoder, which may itself hold back seconds of a slow camera.
fn keep_up(
    decoder: &gst::Element,
    waiting: Arc<Mutex<ConversionBacklog>>,
    gate: Arc<FrameRateGate>,
) -> Result<(), RenderFailure> {
    let pad = decoder.static_pad("sink").ok_or(RenderFailure::Missing("avdec_h264"))?;
    pad.add_probe(gst::PadProbeType::BUFFER, move |_, info| {
        let Some(buffer) = info.buffer() else { return gst::PadProbeReturn::Ok };
        let mut waiting = waiting.lock().unwrap_or_else(PoisonError::into_inner);
        let fate = waiting.take(!is_delta(buffer), time_ns(buffer));
        gate.is_late.store(fate != FrameFate::Shown, Ordering::Relaxed);
        match fate {
            FrameFate::Shown | FrameFate::OnlyDecoded => gst::PadProbeReturn::Ok,
            FrameFate::Skipped => LEFT_OUT,
        }
    });
    Ok(())
}

fn thin_out(decoder: &gst::Element, gate: Arc<FrameRateGate>) -> Result<(), RenderFailure> {
    let pad = decoder.static_pad("src").ok_or(RenderFailure::Missing("avdec_h264"))?;
    pad.add_probe(gst::PadProbeType::BUFFER, move |_, info| {
        let at = info.buffer().and_then(|buffer| buffer.pts());
        match at.is_some_and(|at| gate.opens(at.nseconds())) {
            true => gst::PadProbeReturn::Ok,
            false => LEFT_OUT,
        }
    });
    Ok(())
}

fn hand_over(sink: &AppSink, target: ConversionTarget, id: u32) -> Result<(), RenderFailure> {
    if let ConversionTarget::Still { most_bytes, .. } = target {
        let mut jpeg = Jpeg::start(most_bytes as usize)?;
        let still = move |sample: &gst::Sample| Some((UnitKind::Still, jpeg.of(sample)?));
        outlet::hand_over(sink, id, UnitCodec::Jpeg, still);
    } else {
        outlet::hand_over(sink, id, UnitCodec::H264, |sample| {
            let kind = if is_delta(sample.buffer()?) { UnitKind::Delta } else { UnitKind::Key };
            Some((kind, outlet::bytes_of(sample)?))
        });
    }
    Ok(())
}
