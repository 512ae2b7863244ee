//! A browser in a meeting: one WebRTC session, a slot on each of its lines, and what the way to
//! it carries. What breaks in here ends this viewer and no other.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Instant;

use str0m::media::Mid;
use str0m::rtp::{RtpWrite, SeqNo};
use str0m::stats::MediaEgressStats;
use str0m::{Input, Rtc};
use weir_media_host::random::random_u32;

use super::bandwidth::{DeliverySample, ViewerBandwidth};
use super::offer::{AgreedFormat, Opened};
use super::picture::PictureShared;
use super::session::{SessionEvents, WebrtcSession, WebrtcSocket};
use super::slot::Slot;

/// Packets of one slot that leave together: a mobile's radio link queues no more.
const BURST_PACKETS_MAX: usize = 24;
/// A report counts lost packets in 24 bits with a sign (RFC 3550 §6.4.1).
const LOST_MODULUS: u64 = 1 << 24;

/// A slot with its picture, and its line in the session.
pub(super) struct SlotLine {
    pub(super) slot: Slot,
    pub(super) picture: Option<Arc<PictureShared>>,
    pub(super) mid: Mid,
    formats: Vec<AgreedFormat>,
    seq: u64,
    /// As of the sample before.
    counted: Option<MediaEgressStats>,
}

impl SlotLine {
    fn new(formats: &[AgreedFormat], now: Instant) -> Option<Self> {
        let codecs = formats.iter().map(|format| format.codec).collect();
        Some(Self {
            slot: Slot::new(codecs, random_u32(), now),
            picture: None,
            mid: formats.first()?.mid,
            formats: formats.to_vec(),
            // Small enough that its first wrap is one that a receiver sees.
            seq: u64::from(random_u32() >> 17),
            counted: None,
        })
    }

    pub(super) fn picture_id(&self) -> Option<u64> {
        self.picture.as_ref().map(|picture| picture.id)
    }

    fn write(&mut self, now: Instant, rtc: &mut Rtc) {
        let mut api = rtc.direct_api();
        let Some(stream) = api.stream_tx_by_mid(self.mid, None) else { return self.slot.clear() };
        for packet in std::iter::from_fn(|| self.slot.next_packet()).take(BURST_PACKETS_MAX) {
            let format = self.formats.iter().find(|format| format.codec == packet.codec);
            let Some(&AgreedFormat { pt, .. }) = format else { continue };
            let write = RtpWrite::new(pt, SeqNo::from(self.seq), packet.ticks, now, packet.payload);
            stream.write_rtp(write.marker(packet.marker).nackable(true));
            self.seq += 1;
        }
    }

    /// Adds what has happened on this line since it was last counted.
    fn count(&mut self, stats: &MediaEgressStats, sample: &mut DeliverySample) {
        let Some(before) = self.counted.replace(stats.clone()) else { return };
        sample.sent_bytes += stats.bytes.saturating_sub(before.bytes);
        sample.sent_packets += stats.packets.saturating_sub(before.packets);
        let (Some(before), Some(report)) = (&before.remote, &stats.remote) else { return };
        let reported = (*report.maximum_sequence_number)
            .min(self.seq)
            .saturating_sub(*before.maximum_sequence_number);
        // The last report on a line that rests says nothing about the present.
        if reported > 0 {
            let lost = report.packets_lost.wrapping_sub(before.packets_lost) % LOST_MODULUS;
            sample.reported_packets += reported;
            sample.lost_packets += if lost < LOST_MODULUS / 2 { lost.min(reported) } else { 0 };
            sample.round_trip = sample.round_trip.into_iter().chain(stats.rtt).min();
        }
    }
}

pub(crate) struct SlotViewer {
    pub(super) session: WebrtcSession,
    pub(super) lines: Vec<SlotLine>,
    pub(super) bandwidth: ViewerBandwidth,
    /// When the packets that its slots have collected are sent.
    pub(super) send_at: Option<Instant>,
    /// The limit of `bandwidth` for other threads; 0 for none.
    kbit_s: Arc<AtomicU32>,
}

impl SlotViewer {
    pub(super) fn new(opened: Opened, kbit_s: Arc<AtomicU32>, now: Instant) -> Self {
        let lines = opened.lines().filter_map(|formats| SlotLine::new(formats, now)).collect();
        let session = WebrtcSession::new(opened.rtc, opened.ufrag, now);
        Self { session, lines, bandwidth: ViewerBandwidth::default(), send_at: None, kbit_s }
    }

    pub(super) fn has_packets(&self) -> bool {
        self.lines.iter().any(|line| line.slot.has_packets())
    }

    /// The next packets of all its slots, in one turn of the session.
    pub(super) fn send(&mut self, now: Instant, wire: &WebrtcSocket) -> SessionEvents {
        let lines = self.lines.iter_mut().filter(|line| line.slot.has_packets());
        self.session.run(now, wire, |rtc| {
            lines.for_each(|line| line.write(now, rtc));
            rtc.handle_input(Input::Timeout(now))
        })
    }

    /// The session tells of all its lines at once, at each interval between samples.
    pub(super) fn measure(&mut self, now: Instant, sent: &[MediaEgressStats]) {
        if sent.is_empty() {
            return;
        }
        let mut sample = DeliverySample::default();
        for stats in sent {
            let line = self.lines.iter_mut().find(|line| line.mid == stats.mid);
            line.into_iter().for_each(|line| line.count(stats, &mut sample));
        }
        self.bandwidth.sample(now, sample);
        self.kbit_s.store(self.bandwidth.kbit_s().unwrap_or(0), Ordering::Relaxed);
    }
}
