//! A browser's offer and our answer. A viewer (WHEP, draft-ietf-wish-whep §4) gets one line of
//! video, which must have H.264 and may have H.265, and one of sound if it offers Opus. A publisher
//! (WHIP, RFC 9725) sends the same, or else VP8. A telephone has one line of Opus both ways. A seat
//! of a meeting receives on several lines of VP8 and H.264, and sends one in layers, VP8 if it can.
//! Everything else in an offer is turned down in the answer; an offer without that
//! one line is refused in words. Candidates in offers are not looked at: we only
//! answer who proves by STUN that it is there, so that nobody else is ever sent to.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use str0m::change::SdpOffer;
use str0m::config::{CryptoProvider, DtlsCert};
use str0m::format::{Codec, CodecConfig, CodecSpec, FormatParams, PayloadParams};
use str0m::media::{Direction, Frequency, MediaKind, Mid, Pt};
use str0m::rtp::{Extension, ExtensionMap};
use str0m::{Candidate, Rtc};
use weir_media_rules::video::UnitCodec;

use super::bandwidth::SAMPLE_INTERVAL;
pub use super::offer_error::OfferError;
use crate::rendition::{SoundAbility, ViewerAbilities};

/// Longest offer; a browser's with every codec there is has some 10 kB.
pub const OFFER_MAX: usize = 64 << 10;
/// Lines `m=` in an offer.
const MEDIA_MAX: usize = 16;
/// Constrained baseline, level 3.1: what every browser decodes. Browsers look at
/// the stream itself for its level.
const PROFILE_LEVEL: u32 = 0x0042_e01f;
/// Payload types that we would choose; the offer's are taken.
const PT_H264: u8 = 102;
const PT_RTX: u8 = 103;
const PT_H265: u8 = 104;
const PT_H265_RTX: u8 = 105;
const PT_OPUS: u8 = 111;
/// For the header extension by which streams are told apart (RFC 8843 §15); the
/// offer's number is taken.
const MID_EXTENSION: u8 = 4;
/// Sent packets that are kept for being asked for again: all of the longest key frame.
const RESEND_PACKETS_MAX: usize = 2_048;
const _: () = assert!(RESEND_PACKETS_MAX >= super::pack::PACKETS_MAX);

/// Between two looks at how the way is.
const STATS_INTERVAL: Duration = Duration::from_secs(2);

/// What a browser is to offer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OfferedMedia {
    /// It looks.
    Pictures,
    /// It listens and speaks.
    Voice,
    /// It sends pictures.
    Push,
    /// It looks at several pictures, each on a line of its own.
    Slots,
    /// It sends one picture in up to two layers, without sound.
    Layers,
}

/// What every answer says of us.
#[derive(Clone)]
pub struct AnswerTerms {
    pub crypto: Arc<CryptoProvider>,
    pub certificate: DtlsCert,
    /// Where viewers reach us.
    pub candidates: Vec<SocketAddr>,
}

/// A codec that both sides have, and what it is called on which line.
#[derive(Debug, Clone, Copy)]
pub struct AgreedFormat {
    pub codec: UnitCodec,
    pub mid: Mid,
    pub pt: Pt,
}

/// An offer that was answered.
pub struct Opened {
    pub rtc: Rtc,
    /// The line that is required, and its first codec.
    pub mid: Mid,
    pub pt: Pt,
    pub formats: Vec<AgreedFormat>,
    /// Ours: by it the viewer's first datagrams are known.
    pub ufrag: String,
    pub answer: String,
}

impl Opened {
    pub fn abilities(&self) -> ViewerAbilities {
        let has = |codec| self.formats.iter().any(|format| format.codec == codec);
        let sound = match (has(UnitCodec::Opus), has(UnitCodec::Alaw) && has(UnitCodec::Mulaw)) {
            (false, _) => SoundAbility::Muted,
            (true, false) => SoundAbility::Opus,
            (true, true) => SoundAbility::OpusAndG711,
        };
        let (plays_h265, plays_vp8) = (has(UnitCodec::H265), has(UnitCodec::Vp8));
        ViewerAbilities { is_small: false, plays_h265, plays_vp8, sound }
    }

    /// The formats of each line that was taken.
    pub(super) fn lines(&self) -> impl Iterator<Item = &[AgreedFormat]> {
        self.formats.chunk_by(|one, next| one.mid == next.mid)
    }
}

impl OfferedMedia {
    /// How often it is told how the way is: of a call somebody wants to know.
    fn measures(self) -> Option<Duration> {
        match self {
            Self::Pictures | Self::Push | Self::Layers => None,
            Self::Slots => Some(SAMPLE_INTERVAL),
            Self::Voice => Some(STATS_INTERVAL),
        }
    }

    fn kind(self) -> MediaKind {
        if self == Self::Voice { MediaKind::Audio } else { MediaKind::Video }
    }

    fn is_watching(self) -> bool {
        matches!(self, Self::Pictures | Self::Slots)
    }

    fn is_pushing(self) -> bool {
        matches!(self, Self::Push | Self::Layers)
    }

    /// Whether a line with this codec is of use.
    fn is_enough(self, codec: UnitCodec) -> bool {
        self != Self::Pictures || matches!(codec, UnitCodec::H264 | UnitCodec::Opus)
    }

    fn codecs(self) -> CodecConfig {
        let mut codecs = match self {
            Self::Voice => return CodecConfig::new_from_payload_params(vec![opus()]),
            Self::Pictures => {
                let mut codecs = h264();
                // Main profile and tier, level 6.
                let (pt, rtx) = (Pt::new_with_value(PT_H265), Pt::new_with_value(PT_H265_RTX));
                codecs.add_h265(pt, Some(rtx), 1, 0, 180);
                CodecConfig::new_from_payload_params([watched(&codecs), vec![opus()]].concat())
            }
            Self::Slots => {
                let mut codecs = h264();
                codecs.enable_vp8(true);
                return CodecConfig::new_from_payload_params(watched(&codecs));
            }
            // Every browser plays VP8, so nothing needs converting.
            Self::Layers => {
                let mut codecs = CodecConfig::empty();
                codecs.enable_vp8(true);
                return codecs;
            }
            // With estimates of bandwidth, by which a browser sets its encoder.
            Self::Push => {
                let mut codecs = CodecConfig::empty();
                codecs.enable_h264(true);
                codecs.enable_h265(true);
                codecs.enable_opus(true, false);
                codecs
            }
        };
        codecs.enable_pcma(true, false);
        codecs.enable_pcmu(true, false);
        codecs
    }

    fn fits(self, direction: Direction) -> bool {
        match self {
            Self::Pictures | Self::Slots => direction.is_sending(),
            Self::Push | Self::Layers => direction.is_receiving(),
            Self::Voice => direction == Direction::SendRecv,
        }
    }

    /// Why not: `wished` for it, but in no codec of ours.
    fn missing(self, requested: bool) -> OfferError {
        match (self, requested) {
            (Self::Pictures, true) => OfferError::NoH264,
            (Self::Slots, true) => OfferError::NoSlotCodec,
            (Self::Pictures | Self::Slots, false) => OfferError::NoVideo,
            (Self::Push | Self::Layers, _) => OfferError::NothingPushed,
            (Self::Voice, true) => OfferError::NoOpus,
            (Self::Voice, false) => OfferError::NoAudio,
        }
    }
}

fn opus() -> PayloadParams {
    let format = FormatParams {
        min_p_time: Some(10),
        use_inband_fec: Some(true),
        ..FormatParams::default()
    };
    let (codec, clock_rate) = (Codec::Opus, Frequency::FORTY_EIGHT_KHZ);
    let spec = CodecSpec { codec, clock_rate, channels: Some(2), format };
    let mut params = PayloadParams::new(Pt::new_with_value(PT_OPUS), None, spec);
    params.set_fb_transport_cc(false);
    params
}

fn h264() -> CodecConfig {
    let format = FormatParams {
        level_asymmetry_allowed: Some(true),
        packetization_mode: Some(1),
        profile_level_id: Some(PROFILE_LEVEL),
        ..FormatParams::default()
    };
    let (codec, clock_rate) = (Codec::H264, Frequency::NINETY_KHZ);
    let spec = CodecSpec { codec, clock_rate, channels: None, format };
    let (pt, rtx) = (Pt::new_with_value(PT_H264), Pt::new_with_value(PT_RTX));
    CodecConfig::new_from_payload_params(vec![PayloadParams::new(pt, Some(rtx), spec)])
}

/// With the feedback that is taken from a viewer.
fn watched(codecs: &CodecConfig) -> Vec<PayloadParams> {
    let mut all = codecs.params().to_vec();
    for params in &mut all {
        params.set_fb_nack(true);
        params.set_fb_pli(true);
        params.set_fb_fir(true);
        // Nobody here would read estimates of bandwidth.
        params.set_fb_transport_cc(false);
        params.set_fb_remb(false);
    }
    all
}

/// The offer without what is not looked at; of who looks, nothing is taken.
fn tidied(offer: &str, what: OfferedMedia) -> String {
    let mut tidy = String::with_capacity(offer.len());
    for line in offer.lines() {
        let line = match line.trim_end() {
            // No such line has a form that matters here.
            line if line.starts_with("a=candidate:") => continue,
            "a=sendrecv" if what.is_watching() => "a=recvonly",
            "a=sendrecv" if what.is_pushing() => "a=sendonly",
            line => line,
        };
        tidy.push_str(line);
        tidy.push_str("\r\n");
    }
    tidy
}

/// Turns down every line but those of `mids`, which alone get the candidates.
fn only(answer: &str, mids: &[&str]) -> Option<String> {
    let mut sections = vec![Vec::new()];
    for line in answer.lines() {
        if line.starts_with("m=") {
            sections.push(Vec::new());
        }
        sections.last_mut()?.push(line);
    }
    let candidates: BTreeSet<&str> =
        answer.lines().filter(|line| line.starts_with("a=candidate:")).collect();
    let (session, media) = sections.split_first()?;
    let mut lines: Vec<String> = Vec::new();
    for line in session {
        let bundled = line.starts_with("a=group:BUNDLE");
        lines.push(if bundled {
            format!("a=group:BUNDLE {}", mids.join(" "))
        } else {
            (*line).into()
        });
    }
    for section in media {
        let of = section.iter().find_map(|line| line.strip_prefix("a=mid:"))?;
        if mids.contains(&of) {
            let plain = section.iter().filter(|line| !line.starts_with("a=candidate:"));
            lines.extend(plain.map(|line| (*line).to_owned()));
            lines.extend(candidates.iter().map(|line| (*line).to_owned()));
            // There will be no others (RFC 8838 §14).
            lines.push("a=end-of-candidates".into());
        } else {
            // Zero for its port says no (RFC 3264 §6).
            let mut head = section.first()?.trim_start_matches("m=").split(' ');
            let (kind, _, protocol) = (head.next()?, head.next()?, head.next()?);
            let format = if kind == "application" { "webrtc-datachannel" } else { "0" };
            lines.push(format!("m={kind} 0 {protocol} {format}"));
            lines.push("c=IN IP4 0.0.0.0".into());
            lines.push(format!("a=mid:{of}"));
            lines.push("a=inactive".into());
        }
    }
    lines.push(String::new());
    Some(lines.join("\r\n"))
}

fn mids(answer: &str) -> impl Iterator<Item = &str> {
    answer.lines().filter_map(|line| line.strip_prefix("a=mid:"))
}

fn unit_codec(codec: Codec) -> Option<UnitCodec> {
    match codec {
        Codec::H264 => Some(UnitCodec::H264),
        Codec::H265 => Some(UnitCodec::H265),
        Codec::Vp8 => Some(UnitCodec::Vp8),
        Codec::Opus => Some(UnitCodec::Opus),
        Codec::PCMA => Some(UnitCodec::Alaw),
        Codec::PCMU => Some(UnitCodec::Mulaw),
        _ => None,
    }
}

/// The codecs of the first line of that kind that fits; for slots, of every such line.
fn chosen(
    rtc: &mut Rtc,
    answer: &str,
    what: OfferedMedia,
    kind: MediaKind,
) -> Result<Vec<AgreedFormat>, OfferError> {
    let (mut requested, mut taken) = (false, Vec::new());
    for mid in mids(answer).map(Mid::from) {
        let Some(media) = rtc.media(mid) else { continue };
        if media.kind() != kind || !what.fits(media.direction()) {
            continue;
        }
        requested = true;
        let offered = media.remote_pts().to_vec();
        let agreed = |params: &PayloadParams| {
            let (codec, pt) = (params.spec().codec, params.pt());
            let fits = offered.contains(&pt) && codec.is_audio() == (kind == MediaKind::Audio);
            Some(AgreedFormat { codec: unit_codec(codec).filter(|_| fits)?, mid, pt })
        };
        let formats: Vec<_> = rtc.codec_config().params().iter().filter_map(agreed).collect();
        // A line that wants several layers has no plain stream.
        let plain = what.is_pushing() || rtc.direct_api().stream_tx_by_mid(mid, None).is_some();
        if plain && formats.iter().any(|format| what.is_enough(format.codec)) {
            taken.extend(formats);
            if what != OfferedMedia::Slots {
                break;
            }
        }
    }
    if taken.is_empty() { Err(what.missing(requested)) } else { Ok(taken) }
}

/// A browser sends the first codec of the answer, so our second choice is named only where nothing
/// else is left.
pub fn answer(
    terms: &AnswerTerms,
    what: OfferedMedia,
    offer: &str,
    now: Instant,
) -> Result<Opened, OfferError> {
    match answer_with(terms, what, what.codecs(), offer, now) {
        Err(OfferError::NothingPushed) => {
            let mut codecs = what.codecs();
            codecs.enable_h264(true);
            codecs.enable_vp8(true);
            answer_with(terms, what, codecs, offer, now)
        }
        answered => answered,
    }
}

fn answer_with(
    terms: &AnswerTerms,
    what: OfferedMedia,
    codecs: CodecConfig,
    offer: &str,
    now: Instant,
) -> Result<Opened, OfferError> {
    if offer.len() > OFFER_MAX {
        return Err(OfferError::TooLong);
    }
    if offer.lines().filter(|line| line.starts_with("m=")).count() > MEDIA_MAX {
        return Err(OfferError::Broken(format!("more than {MEDIA_MAX} media")));
    }
    let broken = |error: &dyn std::fmt::Display| OfferError::Broken(error.to_string());
    let offer = SdpOffer::from_sdp_string(&tidied(offer, what)).map_err(|error| broken(&error))?;
    let mut config = Rtc::builder()
        .set_crypto_provider(terms.crypto.clone())
        .set_ice_lite(true)
        .set_rtp_mode(true)
        .set_dtls_cert(terms.certificate.clone())
        .set_fingerprint_verification(true)
        .set_send_buffer_video(RESEND_PACKETS_MAX)
        .set_stats_interval(what.measures())
        .clear_extension_map();
    if what.is_pushing() {
        // Without the extension for orientation, a mobile turns its picture upright by itself.
        let usual = ExtensionMap::standard();
        for (id, extension) in usual.iter().filter(|one| *one.1 != Extension::VideoOrientation) {
            config = config.set_extension(id, extension.clone());
        }
    }
    if what == OfferedMedia::Voice {
        config = config.set_extension(MID_EXTENSION, Extension::RtpMid);
    }
    *config.codec_config() = codecs;
    let mut rtc = config.build(now);
    for candidate in &terms.candidates {
        let host = Candidate::host(*candidate, "udp").map_err(|error| broken(&error))?;
        rtc.add_local_candidate(host);
    }
    let answer = rtc.sdp_api().accept_offer(offer).map_err(|error| broken(&error))?;
    let answer = answer.to_sdp_string();
    let mut formats = chosen(&mut rtc, &answer, what, what.kind())?;
    let AgreedFormat { mid, pt, .. } = *formats.first().ok_or_else(|| what.missing(true))?;
    if matches!(what, OfferedMedia::Pictures | OfferedMedia::Push) {
        formats.extend(chosen(&mut rtc, &answer, what, MediaKind::Audio).unwrap_or_default());
    }
    let is_taken = |mid: &&str| formats.iter().any(|format| format.mid == Mid::from(*mid));
    let answer = only(&answer, &mids(&answer).filter(is_taken).collect::<Vec<_>>());
    let answer = answer.ok_or_else(|| broken(&"lines without a=mid"))?;
    let ufrag = rtc.direct_api().local_ice_credentials().ufrag;
    Ok(Opened { rtc, mid, pt, formats, ufrag, answer })
}
