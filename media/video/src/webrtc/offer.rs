//! A browser's offer and our answer (WHEP, draft-ietf-wish-whep §4): one line,
//! either video from us to it, H.264 of constrained baseline in packetization mode
//! 1, or sound both ways, Opus.
//! Everything else in an offer is turned down in the answer; an offer without that
//! one line is refused in words. Candidates in offers are not looked at: we only
//! answer who proves by STUN that it is there, so that nobody else is ever sent to.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use str0m::change::SdpOffer;
use str0m::config::{CryptoProvider, DtlsCert};
use str0m::format::{Codec, CodecConfig, CodecSpec, FormatParams, PayloadParams};
use str0m::media::{Direction, Frequency, MediaKind, Mid, Pt};
use str0m::rtp::Extension;
use str0m::{Candidate, Rtc};
use weir_model::text;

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
const PT_OPUS: u8 = 111;
/// For the header extension by which streams are told apart (RFC 8843 §15); the
/// offer's number is taken.
const MID_EXTENSION: u8 = 4;
/// Sent packets that are kept for being asked for again.
const RESEND_PACKETS_MAX: usize = 512;

/// Between two looks at how the way is.
const STATS_INTERVAL: Duration = Duration::from_secs(2);

/// What a browser is to offer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OfferedMedia {
    /// It looks.
    Pictures,
    /// It listens and speaks.
    Voice,
}

/// What every answer says of us.
#[derive(Clone)]
pub struct AnswerTerms {
    pub crypto: Arc<CryptoProvider>,
    pub certificate: DtlsCert,
    /// Where viewers reach us.
    pub candidates: Vec<SocketAddr>,
}

/// An offer that was answered.
pub struct Opened {
    pub rtc: Rtc,
    pub mid: Mid,
    pub pt: Pt,
    /// Ours: by it the viewer's first datagrams are known.
    pub ufrag: String,
    pub answer: String,
}

impl OfferedMedia {
    /// How often it is told how the way is: of a call somebody wants to know.
    fn measures(self) -> Option<Duration> {
        match self {
            Self::Pictures => None,
            Self::Voice => Some(STATS_INTERVAL),
        }
    }

    fn kind(self) -> MediaKind {
        match self {
            Self::Pictures => MediaKind::Video,
            Self::Voice => MediaKind::Audio,
        }
    }

    fn codec(self) -> Codec {
        match self {
            Self::Pictures => Codec::H264,
            Self::Voice => Codec::Opus,
        }
    }

    fn codecs(self) -> CodecConfig {
        match self {
            Self::Pictures => h264(),
            Self::Voice => opus(),
        }
    }

    fn fits(self, direction: Direction) -> bool {
        match self {
            Self::Pictures => direction.is_sending(),
            Self::Voice => direction == Direction::SendRecv,
        }
    }

    /// Why not: `wished` for it, but in no codec of ours.
    fn missing(self, requested: bool) -> OfferError {
        match (self, requested) {
            (Self::Pictures, true) => OfferError::NoH264,
            (Self::Pictures, false) => OfferError::NoVideo,
            (Self::Voice, true) => OfferError::NoOpus,
            (Self::Voice, false) => OfferError::NoAudio,
        }
    }
}

fn opus() -> CodecConfig {
    let format = FormatParams {
        min_p_time: Some(10),
        use_inband_fec: Some(true),
        ..FormatParams::default()
    };
    let (codec, clock_rate) = (Codec::Opus, Frequency::FORTY_EIGHT_KHZ);
    let spec = CodecSpec { codec, clock_rate, channels: Some(2), format };
    let mut params = PayloadParams::new(Pt::new_with_value(PT_OPUS), None, spec);
    params.set_fb_transport_cc(false);
    CodecConfig::new_from_payload_params(vec![params])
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
    let mut params = PayloadParams::new(pt, Some(rtx), spec);
    params.set_fb_nack(true);
    params.set_fb_pli(true);
    params.set_fb_fir(true);
    // Nobody here would read estimates of bandwidth.
    params.set_fb_transport_cc(false);
    params.set_fb_remb(false);
    CodecConfig::new_from_payload_params(vec![params])
}

/// The offer without what is not looked at; of who looks, nothing is taken.
fn tidied(offer: &str, what: OfferedMedia) -> String {
    let mut tidy = String::with_capacity(offer.len());
    for line in offer.lines() {
        let line = match line.trim_end() {
            // No such line has a form that matters here.
            line if line.starts_with("a=candidate:") => continue,
            "a=sendrecv" if what == OfferedMedia::Pictures => "a=recvonly",
            line => line,
        };
        tidy.push_str(line);
        tidy.push_str("\r\n");
    }
    tidy
}

/// Turns down every line but that of `mid`, which alone gets the candidates.
fn only(answer: &str, mid: &str) -> Option<String> {
    let mut sections = vec![Vec::new()];
    for line in answer.lines() {
        if line.starts_with("m=") {
            sections.push(Vec::new());
        }
        sections.last_mut()?.push(line);
    }
    let candidates: Vec<&str> =
        answer.lines().filter(|line| line.starts_with("a=candidate:")).collect();
    let (session, media) = sections.split_first()?;
    let mut lines: Vec<String> = Vec::new();
    for line in session {
        let bundled = line.starts_with("a=group:BUNDLE");
        lines.push(if bundled { format!("a=group:BUNDLE {mid}") } else { (*line).into() });
    }
    for section in media {
        let of = section.iter().find_map(|line| line.strip_prefix("a=mid:"))?;
        if of == mid {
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

/// The line that fits, and what its codec is called there.
fn chosen(rtc: &mut Rtc, answer: &str, what: OfferedMedia) -> Result<(Mid, Pt), OfferError> {
    let mut requested = false;
    for mid in answer.lines().filter_map(|line| line.strip_prefix("a=mid:")) {
        let mid = Mid::from(mid);
        let Some(media) = rtc.media(mid) else { continue };
        if media.kind() != what.kind() || !what.fits(media.direction()) {
            continue;
        }
        requested = true;
        let offered = media.remote_pts().to_vec();
        let ours = |params: &&PayloadParams| {
            params.spec().codec == what.codec() && offered.contains(&params.pt())
        };
        let pt = rtc.codec_config().params().iter().find(ours).map(PayloadParams::pt);
        // A line that wants several layers has no plain stream.
        let plain = rtc.direct_api().stream_tx_by_mid(mid, None).is_some();
        if let (Some(pt), true) = (pt, plain) {
            return Ok((mid, pt));
        }
    }
    Err(what.missing(requested))
}

pub fn answer(
    terms: &AnswerTerms,
    what: OfferedMedia,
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
        .clear_extension_map()
        .set_send_buffer_video(RESEND_PACKETS_MAX)
        .set_stats_interval(what.measures());
    if what == OfferedMedia::Voice {
        config = config.set_extension(MID_EXTENSION, Extension::RtpMid);
    }
    *config.codec_config() = what.codecs();
    let mut rtc = config.build(now);
    for candidate in &terms.candidates {
        let host = Candidate::host(*candidate, "udp").map_err(|error| broken(&error))?;
        rtc.add_local_candidate(host);
    }
    let answer = rtc.sdp_api().accept_offer(offer).map_err(|error| broken(&error))?;
    let answer = answer.to_sdp_string();
    let (mid, pt) = chosen(&mut rtc, &answer, what)?;
    let answer = only(&answer, &mid.to_string());
    let answer = answer.ok_or_else(|| broken(&"lines without a=mid"))?;
    let ufrag = rtc.direct_api().local_ice_credentials().ufrag;
    Ok(Opened { rtc, mid, pt, ufrag, answer })
}

#[derive(Debug, thiserror::Error)]
pub enum OfferError {
    #[error("{}", text!(
        "没有画面 {what}，请刷新页面",
        "there is no picture {what}; load the page again",
        what = .0
    ))]
    NoPicture(String),
    #[error("{}", text!(
        "会话描述过长，请换用其他浏览器",
        "the offer is longer than 64 kB; use another browser"
    ))]
    TooLong,
    #[error("{}", text!(
        [
            (
                "无法读懂浏览器的会话描述，请刷新页面",
                "the browser's offer cannot be read; load the page again"
            ),
            ": {what}"
        ],
        what = .0
    ))]
    Broken(String),
    #[error("{}", text!(
        "会话描述不接收视频，请刷新页面",
        "the offer does not ask for video (a=recvonly); load the page again"
    ))]
    NoVideo,
    #[error("{}", text!(
        "此浏览器没有 H.264，无法显示画面；Firefox 须先从互联网下载它，内网请用 Chrome 或 Edge",
        "this browser has no H.264 (42e01f, packetization-mode=1) to show pictures; Firefox must \
         first download it from the internet: without that use Chrome, Edge or Safari"
    ))]
    NoH264,
    #[error("{}", text!(
        "会话描述不含双向语音，请允许使用麦克风后刷新页面",
        "the offer has no sound both ways (a=sendrecv); allow the microphone, then load the page \
         again"
    ))]
    NoAudio,
    #[error("{}", text!(
        "浏览器不支持 Opus 语音，请换用 Chrome、Edge、Firefox 或 Safari",
        "the browser offers no Opus; use Chrome, Edge, Firefox or Safari"
    ))]
    NoOpus,
    #[error("{}", text!(
        "观看人数已达上限（{number}），请稍后再试",
        "as many viewers as this node serves ({number}) are watching; try again later",
        number = .0
    ))]
    Full(usize),
    #[error("{}", text!(
        "节点正忙，请稍后再试",
        "too many are beginning to watch; try again in a moment"
    ))]
    Busy,
    #[error("{}", text!(
        "视频服务已停止，请检查节点是否正在关闭",
        "viewers are not served any more; see whether the node is shutting down"
    ))]
    Stopped,
}
