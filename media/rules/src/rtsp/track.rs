//! Which of the streams that a camera describes (RFC 4566) are its picture and its sound. Without
//! a picture that can be unpacked it says what there is instead.

use crate::camera::{RtpCodec, RtpTrack};

/// Parameters that hold parameter sets (RFC 6184 §8.1, RFC 7798 §7.1).
const SETS: [&str; 4] = ["sprop-parameter-sets", "sprop-vps", "sprop-sps", "sprop-pps"];
/// Payload types that need no `rtpmap` (RFC 3551 §6). Cameras still use 2, as RFC 1890 had it.
const FIXED_FORMATS: [(&str, &str, u32); 10] = [
    ("0", "PCMU", 8_000),
    ("2", "G726-32", 8_000),
    ("4", "G723", 8_000),
    ("8", "PCMA", 8_000),
    ("9", "G722", 8_000),
    ("10", "L16", 44_100),
    ("11", "L16", 44_100),
    ("14", "MPA", 90_000),
    ("18", "G729", 8_000),
    ("26", "JPEG", 90_000),
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Track {
    pub(super) stream: RtpTrack,
    /// Where it is set up; where all of it is played.
    pub(super) control: Option<String>,
    pub(super) aggregate: Option<String>,
    /// It makes key frames when it is told to (RFC 4585 §4.2).
    pub(super) makes_keys: bool,
}

#[derive(Default)]
struct Medium<'a> {
    kind: &'a str,
    payloads: Vec<&'a str>,
    /// Without `a=`.
    lines: Vec<&'a str>,
}

impl<'a> Medium<'a> {
    fn values(&self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.lines.iter().filter_map(move |line| line.strip_prefix(name)?.strip_prefix(':'))
    }

    /// The values that are about one payload type, without its number.
    fn about(&self, name: &'a str, payload: &'a str) -> impl Iterator<Item = &'a str> {
        let split = self.values(name).filter_map(|value| value.trim().split_once(' '));
        split.filter(move |(named, _)| [payload, "*"].contains(named)).map(|(_, rest)| rest.trim())
    }

    /// Payload type, name and clock of each format.
    fn formats(&self) -> impl Iterator<Item = (&'a str, &'a str, u32)> {
        let mapped = self.values("rtpmap").filter_map(|value| {
            let (payload, format) = value.trim().split_once(' ')?;
            let mut parts = format.trim().split('/');
            Some((payload, parts.next()?, parts.next()?.trim().parse().ok()?))
        });
        mapped.chain(FIXED_FORMATS.into_iter().filter(|(payload, ..)| {
            self.payloads.contains(payload) && self.about("rtpmap", payload).next().is_none()
        }))
    }

    fn parameter(&self, payload: &'a str, wanted: &str) -> Option<&'a str> {
        let all = self.about("fmtp", payload).flat_map(|settings| settings.split(';'));
        let mut all = all.filter_map(|one| one.trim().split_once('='));
        all.find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| value)
    }

    fn control(&self) -> Option<String> {
        let named = self.values("control").next().map(str::trim);
        named.filter(|control| !control.is_empty() && *control != "*").map(str::to_owned)
    }

    fn track(&self, session: &Self) -> Option<Track> {
        self.formats().find_map(|(payload, name, clock)| {
            let has_short_headers = self.parameter(payload, "sizelength") == Some("13");
            let codec = match (self.kind, name.to_ascii_uppercase().as_str(), clock) {
                ("video", "H264", _) => RtpCodec::H264,
                ("video", "H265" | "HEVC", _) => RtpCodec::H265,
                ("video", "MP2P" | "PS", _) => RtpCodec::Ps,
                ("audio", "OPUS", _) => RtpCodec::Opus,
                ("audio", "PCMA", 8_000) => RtpCodec::Alaw,
                ("audio", "PCMU", 8_000) => RtpCodec::Mulaw,
                ("audio", "MPEG4-GENERIC", _) if has_short_headers => RtpCodec::Aac,
                _ => return None,
            };
            let names: &[&str] = if codec == RtpCodec::Aac { &["config"] } else { &SETS };
            let found: Vec<&str> =
                names.iter().filter_map(|name| self.parameter(payload, name)).collect();
            let config = (!found.is_empty()).then(|| found.join(","));
            Some(Track {
                stream: RtpTrack { codec, clock, config },
                control: self.control(),
                aggregate: session.control(),
                makes_keys: self.about("rtcp-fb", payload).any(|value| value == "nack pli"),
            })
        })
    }
}

fn media(description: &str) -> (Medium<'_>, Vec<Medium<'_>>) {
    let (mut session, mut media) = (Medium::default(), Vec::new());
    for line in description.lines().map(str::trim) {
        if let Some(medium) = line.strip_prefix("m=") {
            let mut words = medium.split(' ');
            let named = words.next().unwrap_or_default();
            let kind = ["video", "audio"].into_iter().find(|one| one.eq_ignore_ascii_case(named));
            let (kind, payloads) = (kind.unwrap_or_default(), words.skip(2).collect());
            media.push(Medium { kind, payloads, lines: Vec::new() });
        } else if let Some(attribute) = line.strip_prefix("a=") {
            media.last_mut().unwrap_or(&mut session).lines.push(attribute);
        }
    }
    (session, media)
}

/// The first picture and the first sound that can be unpacked. The error: the pictures that there
/// are.
pub(super) fn find(description: &str) -> Result<(Track, Option<Track>), String> {
    let (session, media) = media(description);
    let of_kind = |kind: &'static str| media.iter().filter(move |medium| medium.kind == kind);
    let Some(picture) = of_kind("video").find_map(|medium| medium.track(&session)) else {
        let others = of_kind("video").flat_map(Medium::formats).map(|(_, name, _)| name);
        return Err(others.collect::<Vec<_>>().join(", "));
    };
    let mut sounds = microphones(&media).into_iter().filter_map(|medium| medium.track(&session));
    let sound = sounds.find(|sound| sound.control.is_some() && sound.control != picture.control);
    Ok((picture, sound))
}

fn microphones<'a, 'b>(media: &'b [Medium<'a>]) -> Vec<&'b Medium<'a>> {
    // ONVIF marks the way to the camera's loudspeaker as `sendonly`; some cameras mark all so.
    let is_marked = |medium: &Medium<'_>| medium.lines.contains(&"sendonly");
    let marks_all = media.iter().any(|medium| medium.kind == "video" && is_marked(medium));
    media.iter().filter(|one| one.kind == "audio" && (marks_all || !is_marked(one))).collect()
}

/// The name of a camera's sound, if none that it offers can be unpacked.
pub(super) fn unknown_sound(description: &str) -> Option<String> {
    let (session, media) = media(description);
    let microphones = microphones(&media);
    if microphones.iter().any(|medium| medium.track(&session).is_some()) {
        return None;
    }
    let (_, name, clock) = microphones.into_iter().flat_map(Medium::formats).next()?;
    Some(match name.to_ascii_uppercase().as_str() {
        "PCMA" | "PCMU" => format!("G.711 {} kHz", clock / 1_000),
        "MPA" | "MPA-ROBUST" => "MP2/MP3".to_owned(),
        "MP4A-LATM" => "AAC LATM".to_owned(),
        other => other.replacen("G7", "G.7", 1),
    })
}
