//! Telephones, loudspeakers and sounds as Prometheus sees them.

use prometheus::{
    Gauge, GaugeVec, IntCounter, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry,
};

/// A word for a label, and how often.
pub type Counted = (&'static str, u64);

/// SIP and paging at this node; every number but `registrations`, `calls_under_way` and `lamps`
/// only grows.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct MediaReading {
    pub registrations: u64,
    pub calls_under_way: u64,
    /// Telephones that busy lamps show.
    pub lamps: u64,
    /// SIP requests, by method.
    pub requests: Vec<Counted>,
    /// SIP messages that were not served, by reason.
    pub refused: Vec<Counted>,
    /// Calls to devices, by outcome.
    pub calls: Vec<Counted>,
    /// Pages, by result.
    pub pages: Vec<Counted>,
    pub speakers_receiving: u64,
    pub packets_sent: u64,
    /// Left out because the node was held up.
    pub frames_late: u64,
    /// Voice of calls: datagrams, by what became of them.
    pub relay: Vec<Counted>,
    /// Lines to other networks that the node reaches itself.
    pub carriers: Vec<CarrierReading>,
    pub between: IntersiteReading,
    /// `None`: this node serves no consoles' telephones.
    pub consoles: Option<ConsolesReading>,
}

/// One line to another network.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CarrierReading {
    /// Its own number.
    pub line: String,
    pub up: bool,
    pub calls_now: u64,
    /// By what became of them.
    pub calls: Vec<Counted>,
}

/// Calls and conferences between sites; `calls`, `audio_links`, `conferences` and
/// `members` are of now.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct IntersiteReading {
    pub calls: u64,
    pub audio_links: u64,
    pub conferences: u64,
    /// Who is in them and heard here.
    pub members: u64,
    /// Frames of voice, by what became of them.
    pub frames: Vec<Counted>,
    /// In datagrams between sites, by direction.
    pub bytes: Vec<Counted>,
}

/// Consoles that are telephones; `lines` and `calls` are of now, and the last three
/// those of the line that has the worst of each.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ConsolesReading {
    pub lines: u64,
    pub calls: u64,
    /// Browsers' offers and lines, by what became of them.
    pub lines_ever: Vec<Counted>,
    /// Packets of sound, by direction.
    pub packets: Vec<Counted>,
    /// Datagrams at the port for browsers, by fate.
    pub datagrams: Vec<Counted>,
    pub rtt_seconds: f64,
    /// By direction.
    pub jitter_seconds: Vec<(&'static str, f64)>,
    pub loss_ratio: Vec<(&'static str, f64)>,
}

/// Pictures at this node; the first five are of now.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct VideoReading {
    /// Cameras that are watched here or sent on.
    pub feeds: u64,
    /// Views of the site's own cameras that are open.
    pub cameras: u64,
    pub streams_in: u64,
    pub streams_out: u64,
    /// In browsers.
    pub viewers: u64,
    /// Between nodes, by direction and fate.
    pub datagrams: Vec<Counted>,
    pub bytes: Vec<Counted>,
    /// Blocks of a picture that lacked datagrams, by what became of them.
    pub blocks: Vec<Counted>,
    pub rung_changes: u64,
    pub keys_asked: u64,
}

/// Sounds that the directory names, and how many lie here.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SoundsReading {
    pub have: u64,
    pub of: u64,
}

pub(crate) fn sounds(registry: &Registry, sounds: SoundsReading) -> Result<(), prometheus::Error> {
    gauge(registry, "weir_sounds", "Sounds that the directory names.", sounds.of)?;
    gauge(registry, "weir_sounds_staged", "Of them, those that lie at this node.", sounds.have)
}

pub(crate) fn media(registry: &Registry, media: &MediaReading) -> Result<(), prometheus::Error> {
    gauge(registry, "weir_sip_registrations", "Devices registered.", media.registrations)?;
    gauge(registry, "weir_sip_calls", "Calls under way.", media.calls_under_way)?;
    let help = "Telephones that busy lamps of other telephones show.";
    gauge(registry, "weir_sip_lamps", help, media.lamps)?;
    by_word(registry, "weir_sip_requests_total", "SIP requests.", "method", &media.requests)?;
    let help = "SIP messages not served.";
    by_word(registry, "weir_sip_refused_total", help, "reason", &media.refused)?;
    let help = "Calls to devices, by outcome.";
    by_word(registry, "weir_sip_calls_total", help, "outcome", &media.calls)?;
    by_word(registry, "weir_pages_total", "Pages, by result.", "result", &media.pages)?;
    let help = "Calls whose receiver reports proved that sound arrives.";
    count(registry, "weir_page_receiving_total", help, media.speakers_receiving)?;
    count(registry, "weir_rtp_packets_total", "RTP packets sent.", media.packets_sent)?;
    let help = "Frames of sound left out because the node was held up.";
    count(registry, "weir_rtp_late_frames_total", help, media.frames_late)?;
    let help = "Datagrams of calls' voice, passed on or dropped for what reason.";
    by_word(registry, "weir_relay_datagrams_total", help, "fate", &media.relay)?;
    carriers(registry, &media.carriers)?;
    between(registry, &media.between)?;
    media.consoles.as_ref().map_or(Ok(()), |consoles| self::consoles(registry, consoles))
}

fn carriers(registry: &Registry, lines: &[CarrierReading]) -> Result<(), prometheus::Error> {
    let of_line = |name: &str, help: &str| IntGaugeVec::new(Opts::new(name, help), &["line"]);
    let up = of_line("weir_carrier_up", "Whether a line to another network works.")?;
    let now = of_line("weir_carrier_calls", "Calls on it now.")?;
    let help = "Calls on it, in and out, and those for which it had no channel left.";
    let calls =
        IntCounterVec::new(Opts::new("weir_carrier_calls_total", help), &["line", "outcome"])?;
    for line in lines {
        let name = [line.line.as_str()];
        up.with_label_values(&name).set(i64::from(line.up));
        now.with_label_values(&name).set(i64::try_from(line.calls_now).unwrap_or(i64::MAX));
        for (outcome, count) in &line.calls {
            calls.with_label_values(&[line.line.as_str(), outcome]).inc_by(*count);
        }
    }
    registry.register(Box::new(up))?;
    registry.register(Box::new(now))?;
    registry.register(Box::new(calls))
}

fn consoles(registry: &Registry, consoles: &ConsolesReading) -> Result<(), prometheus::Error> {
    gauge(registry, "weir_console_phone_lines", "Consoles that are telephones.", consoles.lines)?;
    gauge(registry, "weir_console_phone_calls", "Their calls.", consoles.calls)?;
    let help = "Lines that browsers asked for, by what became of them.";
    by_word(registry, "weir_console_phone_lines_total", help, "outcome", &consoles.lines_ever)?;
    let help = "Packets of sound from and to browsers.";
    by_word(registry, "weir_console_phone_packets_total", help, "direction", &consoles.packets)?;
    let help = "Datagrams at the port for browsers' telephones.";
    by_word(registry, "weir_console_phone_datagrams_total", help, "fate", &consoles.datagrams)?;
    let help = "There and back to the browser that is furthest.";
    let rtt = Gauge::new("weir_console_phone_rtt_seconds", help)?;
    rtt.set(consoles.rtt_seconds);
    registry.register(Box::new(rtt))?;
    let help = "Jitter of the line that has most, as RTCP tells it.";
    levels(registry, "weir_console_phone_jitter_seconds", help, &consoles.jitter_seconds)?;
    let help = "Part of the packets lost on the line that loses most, as RTCP tells it.";
    levels(registry, "weir_console_phone_loss_ratio", help, &consoles.loss_ratio)
}

fn levels(
    registry: &Registry,
    name: &str,
    help: &str,
    levels: &[(&'static str, f64)],
) -> Result<(), prometheus::Error> {
    let gauge = GaugeVec::new(Opts::new(name, help), &["direction"])?;
    for (direction, level) in levels {
        gauge.with_label_values(&[direction]).set(*level);
    }
    registry.register(Box::new(gauge))
}

/// Threads of sound and pictures that failed, by what they did.
pub(crate) fn deaths(registry: &Registry, deaths: &[Counted]) -> Result<(), prometheus::Error> {
    let help = "Media threads that failed; all but trunk and video began anew.";
    by_word(registry, "weir_media_thread_deaths_total", help, "thread", deaths)
}

fn between(registry: &Registry, between: &IntersiteReading) -> Result<(), prometheus::Error> {
    gauge(registry, "weir_between_calls", "Calls to and from other sites.", between.calls)?;
    gauge(registry, "weir_trunks", "Ways of voice to other sites.", between.audio_links)?;
    gauge(registry, "weir_conferences", "Conferences of this site.", between.conferences)?;
    let help = "People in them who are heard here.";
    gauge(registry, "weir_conference_members", help, between.members)?;
    let help = "Frames of voice between sites.";
    by_word(registry, "weir_trunk_frames_total", help, "fate", &between.frames)?;
    let help = "Voice between sites, in bytes.";
    by_word(registry, "weir_trunk_bytes_total", help, "direction", &between.bytes)
}

pub(crate) fn video(registry: &Registry, video: &VideoReading) -> Result<(), prometheus::Error> {
    gauge(registry, "weir_pictures", "Cameras watched here or sent on.", video.feeds)?;
    let help = "Views of the site's own cameras that are open.";
    gauge(registry, "weir_camera_views", help, video.cameras)?;
    let help = "Pictures that come from other nodes.";
    gauge(registry, "weir_picture_streams_in", help, video.streams_in)?;
    let help = "Pictures that go to other nodes.";
    gauge(registry, "weir_picture_streams_out", help, video.streams_out)?;
    gauge(registry, "weir_picture_viewers", "Browsers that watch.", video.viewers)?;
    let help = "Datagrams of pictures between nodes.";
    by_word(registry, "weir_picture_datagrams_total", help, "fate", &video.datagrams)?;
    let help = "Pictures between nodes, in bytes.";
    by_word(registry, "weir_picture_bytes_total", help, "direction", &video.bytes)?;
    let help = "Blocks of pictures that arrived with gaps.";
    by_word(registry, "weir_picture_blocks_total", help, "fate", &video.blocks)?;
    let help = "How often a picture became larger or smaller.";
    count(registry, "weir_picture_rung_changes_total", help, video.rung_changes)?;
    let help = "Key frames asked of cameras.";
    count(registry, "weir_picture_keys_asked_total", help, video.keys_asked)
}

pub(crate) fn gauge(
    registry: &Registry,
    name: &str,
    help: &str,
    value: u64,
) -> Result<(), prometheus::Error> {
    let gauge = IntGauge::new(name, help)?;
    gauge.set(i64::try_from(value).unwrap_or(i64::MAX));
    registry.register(Box::new(gauge))
}

fn count(registry: &Registry, name: &str, help: &str, value: u64) -> Result<(), prometheus::Error> {
    let counter = IntCounter::new(name, help)?;
    counter.inc_by(value);
    registry.register(Box::new(counter))
}

pub(crate) fn by_word(
    registry: &Registry,
    name: &str,
    help: &str,
    label: &str,
    counted: &[Counted],
) -> Result<(), prometheus::Error> {
    let counter = IntCounterVec::new(Opts::new(name, help), &[label])?;
    for (word, value) in counted {
        counter.with_label_values(&[word]).inc_by(*value);
    }
    registry.register(Box::new(counter))
}
