//! The requests of one session in their order, and what follows from the answers. Time is an
//! argument, in milliseconds since whenever.

use std::collections::VecDeque;

use super::failure::RtspFailure;
use super::message::{Answer, RtspItem, Splitter};
use super::report::{self, Arrivals};
use super::track::{self, Track};
use super::uri::{self, appended, without_login};
use crate::camera::RtpTrack;
use crate::sip::digest::{Algorithm, AuthScheme, Login, LoginChallenge};

/// The session timeout if the camera names none (RFC 2326 §12.37).
const SESSION_TIMEOUT_MS: u64 = 60_000;
/// Between two reports of what came.
const REPORT_INTERVAL_MS: u64 = 5_000;

/// One request is repeated so often, for other nonces.
const REPEATS_MAX: u8 = 2;

/// What is to be done next, in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RtspOutput {
    Send(Vec<u8>),
    /// Packets of these tracks follow. The first is the picture.
    Begin(Vec<RtpTrack>),
    /// With the index of its track.
    Packet(u8, Vec<u8>),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    Options,
    Describe,
    Setup,
    SetupSound,
    Play,
    Playing,
}

/// What waits for its answer.
#[derive(Debug, Clone)]
struct PendingRequest {
    number: u32,
    method: &'static str,
    uri: String,
    more: String,
    /// With which nonce the password was shown; none: not at all.
    shown: Option<String>,
    /// How often this was asked before.
    repeats: u8,
}

/// The state machine of one RTSP session with a camera.
#[derive(Debug)]
pub struct RtspClient {
    url: String,
    login: Option<Login>,
    random: u64,
    splitter: Splitter,
    step: Step,
    outputs: VecDeque<RtspOutput>,
    pending: PendingRequest,
    challenge: Option<LoginChallenge>,
    /// How often the nonce was answered.
    answered: u32,
    /// The password was right.
    is_authenticated: bool,
    /// What it said before it was asked for its picture.
    warned: Option<RtspFailure>,
    track: Option<Track>,
    wants_sound: bool,
    sound: Option<Track>,
    sound_channel: Option<u8>,
    unknown_sound: Option<String>,
    base: String,
    /// Other ways to name the picture, for cameras that do not know the first.
    controls: Vec<String>,
    session: Option<String>,
    alive_ms: u64,
    /// It knows GET_PARAMETER, which says "still here" and nothing else.
    pings: bool,
    channels: (u8, u8),
    arrivals: Arrivals,
    ping_ms: u64,
    report_ms: u64,
}

impl RtspClient {
    /// `url`: without a name and a password. `random`: not to be guessed.
    pub fn new(url: &str, login: Option<Login>, random: u64) -> Self {
        let pending = PendingRequest {
            number: 0,
            method: "OPTIONS",
            uri: url.to_owned(),
            more: String::new(),
            shown: None,
            repeats: 0,
        };
        let mut client = Self {
            url: url.to_owned(),
            login,
            random,
            splitter: Splitter::default(),
            step: Step::Options,
            outputs: VecDeque::new(),
            pending,
            challenge: None,
            answered: 0,
            is_authenticated: false,
            warned: None,
            track: None,
            wants_sound: true,
            sound: None,
            sound_channel: None,
            unknown_sound: None,
            base: url.to_owned(),
            controls: Vec::new(),
            session: None,
            alive_ms: SESSION_TIMEOUT_MS,
            pings: false,
            channels: (0, 1),
            arrivals: Arrivals::default(),
            ping_ms: 0,
            report_ms: 0,
        };
        client.send_request("OPTIONS", url.to_owned(), String::new());
        client
    }

    /// Asks for the picture alone.
    pub fn without_sound(self) -> Self {
        Self { wants_sound: false, ..self }
    }

    /// Whether the camera was asked for its sound too.
    pub fn has_asked_for_sound(&self) -> bool {
        self.sound.is_some() && !matches!(self.step, Step::Setup)
    }

    /// The codec of a sound that the camera has described, and that cannot be unpacked.
    pub fn unknown_sound(&self) -> Option<&str> {
        self.unknown_sound.as_deref()
    }

    pub fn poll(&mut self) -> Option<RtspOutput> {
        self.outputs.pop_front()
    }

    /// Whether the camera was asked to play, and let us in.
    pub fn plays(&self) -> bool {
        self.step == Step::Playing
    }

    /// Why the camera closed the connection, where it said so.
    pub fn closed(&mut self) -> RtspFailure {
        self.warned.take().unwrap_or(RtspFailure::Ended)
    }

    /// Bytes from the camera.
    ///
    /// # Errors
    /// When there will be no picture, or no more of it.
    pub fn take(&mut self, now_ms: u64, bytes: &[u8]) -> Result<(), RtspFailure> {
        self.splitter.push(bytes);
        while let Some(item) = self.splitter.next()? {
            match item {
                // Some cameras send their reports on the same channel.
                RtspItem::Packet(channel, packet)
                    if channel == self.channels.0 && !report::is_report(&packet) =>
                {
                    self.arrivals.see(&packet);
                    self.outputs.push_back(RtspOutput::Packet(0, packet));
                }
                RtspItem::Packet(channel, packet)
                    if Some(channel) == self.sound_channel && !report::is_report(&packet) =>
                {
                    self.outputs.push_back(RtspOutput::Packet(1, packet));
                }
                RtspItem::Packet(..) => {}
                RtspItem::Request { method, number } => self.reply(&method, &number),
                RtspItem::Answer(answer) => {
                    let number = answer.header("CSeq").and_then(|number| number.parse().ok());
                    // What was asked before is of no interest any more. Some cameras (Foscam)
                    // number every answer 0.
                    let old = number.is_some_and(|n: u32| (1..self.pending.number).contains(&n));
                    // "Continue" is followed by the answer (RFC 2326 §11).
                    if !old && answer.status >= 200 {
                        self.answer(now_ms, &answer)?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Cameras may ask whether we are still there (RFC 2326 §10.1, §10.8).
    fn reply(&mut self, method: &str, number: &str) {
        let status = match method {
            "OPTIONS" | "GET_PARAMETER" => "200 OK",
            _ => "501 Not Implemented",
        };
        let mut text = format!("RTSP/1.0 {status}\r\nCSeq: {number}\r\n");
        if let Some(session) = &self.session {
            text += &format!("Session: {session}\r\n");
        }
        text += "\r\n";
        self.outputs.push_back(RtspOutput::Send(text.into_bytes()));
    }

    /// When [`Self::tick`] is wanted; `None`: not before something came.
    pub fn due_ms(&self) -> Option<u64> {
        self.plays().then(|| self.ping_ms.min(self.report_ms))
    }

    pub fn tick(&mut self, now_ms: u64) {
        if !self.plays() {
            return;
        }
        if now_ms >= self.report_ms {
            self.report_ms = now_ms + REPORT_INTERVAL_MS;
            self.report(false);
        }
        if now_ms >= self.ping_ms {
            self.ping(now_ms);
        }
    }

    /// Cameras that say that they can make a key frame do so.
    pub fn ask_for_key(&mut self) {
        if self.plays() && self.track.as_ref().is_some_and(|track| track.makes_keys) {
            self.report(true);
        }
    }

    /// The last words of a session.
    pub fn farewell(&mut self) -> Option<Vec<u8>> {
        self.session.as_ref()?;
        self.outputs.clear();
        self.send_request("TEARDOWN", self.aggregate(), String::new());
        match self.outputs.pop_back() {
            Some(RtspOutput::Send(bytes)) => Some(bytes),
            _ => None,
        }
    }

    fn report(&mut self, wants_key: bool) {
        let own = self.random.to_be_bytes();
        let own = u32::from_be_bytes([own[4], own[5], own[6], own[7]]);
        let Some(report) = self.arrivals.report(own, wants_key) else { return };
        let mut frame = vec![b'$', self.channels.1, 0, u8::try_from(report.len()).unwrap_or(0)];
        frame.extend(report);
        self.outputs.push_back(RtspOutput::Send(frame));
    }

    /// Half of the time after which a camera ends a silent session.
    fn ping(&mut self, now_ms: u64) {
        self.ping_ms = now_ms + self.alive_ms / 2;
        let method = if self.pings { "GET_PARAMETER" } else { "OPTIONS" };
        self.send_request(method, self.aggregate(), String::new());
    }

    fn send_request(&mut self, method: &'static str, uri: String, more: String) {
        let number = self.pending.number + 1;
        let mut text = format!("{method} {uri} RTSP/1.0\r\nCSeq: {number}\r\nUser-Agent: Weir\r\n");
        if let Some(session) = &self.session {
            text += &format!("Session: {session}\r\n");
        }
        let mut shown = None;
        if let (Some(challenge), Some(login)) = (&self.challenge, &self.login) {
            self.answered += 1;
            let random = self.random.wrapping_add(u64::from(self.answered));
            let proof = challenge.answer(login, method, &uri, self.answered, random);
            text += &format!("Authorization: {proof}\r\n");
            shown = Some(challenge.nonce.clone());
        }
        text += &format!("{more}\r\n");
        self.pending = PendingRequest { number, method, uri, more, shown, repeats: 0 };
        self.outputs.push_back(RtspOutput::Send(text.into_bytes()));
    }

    /// Where the session as a whole is played.
    fn aggregate(&self) -> String {
        let named = self.track.as_ref().and_then(|track| track.aggregate.as_deref());
        named.map_or_else(|| self.base.clone(), |control| appended(&self.base, control))
    }

    fn answer(&mut self, now_ms: u64, answer: &Answer) -> Result<(), RtspFailure> {
        if answer.status == 401 {
            return self.prove(answer);
        }
        self.is_authenticated |= self.pending.shown.is_some();
        self.warned = None;
        let good = (200..300).contains(&answer.status);
        match self.step {
            // A camera that does not know the question may know the next one.
            Step::Options => {
                let mut known = answer.all("Public").chain(answer.all("Allow"));
                self.pings = good && known.any(|methods| methods.contains("GET_PARAMETER"));
                self.warned = (!good).then(|| failure(answer));
                self.step = Step::Describe;
                self.send_request(
                    "DESCRIBE",
                    self.url.clone(),
                    "Accept: application/sdp\r\n".into(),
                );
            }
            Step::Describe if good => self.described(answer)?,
            Step::Setup if good => self.set_up(answer)?,
            Step::Setup if matches!(answer.status, 400 | 404) && self.controls.len() > 1 => {
                self.controls.remove(0);
                self.choose();
            }
            // A camera that keeps its sound to itself still shows its picture.
            Step::SetupSound => {
                let channel = channels(answer).ok().map(|named| named.map_or(2, |both| both.0));
                self.sound_channel = channel.filter(|channel| good && *channel != self.channels.0);
                self.begin();
            }
            Step::Play if good => {
                self.step = Step::Playing;
                self.ping_ms = now_ms + self.alive_ms / 2;
                self.report_ms = now_ms + REPORT_INTERVAL_MS;
            }
            // Some play only what was set up, by its own name (RFC 2326 §11.3.10).
            Step::Play if matches!(answer.status, 400 | 404 | 405 | 459) && self.plays_whole() => {
                let control = self.controls.first().cloned();
                if let Some(track) = &mut self.track {
                    track.aggregate = control;
                }
                self.play();
            }
            Step::Playing if answer.status == 454 => return Err(RtspFailure::Ended),
            Step::Playing if !good && std::mem::take(&mut self.pings) => self.ping(now_ms),
            Step::Playing => {}
            Step::Describe | Step::Setup | Step::Play => return Err(failure(answer)),
        }
        Ok(())
    }

    /// Shows the password, once; again only where it was right before.
    fn prove(&mut self, answer: &Answer) -> Result<(), RtspFailure> {
        let asks = LoginChallenge::choose(answer.all("WWW-Authenticate"));
        if self.login.is_none() {
            return Err(RtspFailure::NoLogin);
        }
        let challenge = asks.map_err(RtspFailure::UnknownProof)?;
        let repeats = self.pending.repeats;
        let again = match &self.pending.shown {
            None => true,
            Some(nonce) => (self.is_authenticated || challenge.stale) && *nonce != challenge.nonce,
        };
        if !again || repeats >= REPEATS_MAX {
            // A sign of life that it does not like is one all the same.
            if self.plays() {
                return Ok(());
            }
            let sha = challenge.scheme == AuthScheme::Digest(Algorithm::Sha256);
            return Err(RtspFailure::Refused { way: sha.then_some("SHA-256") });
        }
        (self.challenge, self.answered) = (Some(challenge), 0);
        let PendingRequest { method, uri, more, .. } = self.pending.clone();
        self.send_request(method, uri, more);
        self.pending.repeats = repeats + 1;
        Ok(())
    }

    fn described(&mut self, answer: &Answer) -> Result<(), RtspFailure> {
        let base = answer.header("Content-Base").or(answer.header("Content-Location"));
        if let Some(base) = base.filter(|base| base.starts_with("rtsp://")) {
            uri::once(base).clone_into(&mut self.base);
        }
        let (track, sound) = track::find(&answer.body).map_err(RtspFailure::Unsupported)?;
        self.unknown_sound = track::unknown_sound(&answer.body);
        self.sound = sound.filter(|_| self.wants_sound);
        self.controls = uri::controls(&self.base, &track);
        self.track = Some(track);
        self.step = Step::Setup;
        self.choose();
        Ok(())
    }

    fn choose(&mut self) {
        let control = self.controls.first().cloned().unwrap_or_else(|| self.base.clone());
        let way = "Transport: RTP/AVP/TCP;unicast;interleaved=0-1\r\n";
        self.send_request("SETUP", control, way.into());
    }

    fn set_up(&mut self, answer: &Answer) -> Result<(), RtspFailure> {
        self.channels = channels(answer)?.unwrap_or(self.channels);
        let mut session = answer.header("Session").unwrap_or_default().split(';').map(str::trim);
        self.session = session.next().filter(|id| !id.is_empty()).map(str::to_owned);
        let alive_s = session.find_map(|one| {
            let (name, seconds) = one.split_once('=')?;
            name.trim().eq_ignore_ascii_case("timeout").then(|| seconds.trim().parse().ok())?
        });
        let alive_s = alive_s.filter(|seconds: &u32| *seconds > 0);
        self.alive_ms = alive_s.map_or(SESSION_TIMEOUT_MS, |seconds| u64::from(seconds) * 1_000);
        match self.sound_control() {
            Some(control) => {
                self.step = Step::SetupSound;
                let way = "Transport: RTP/AVP/TCP;unicast;interleaved=2-3\r\n";
                self.send_request("SETUP", control, way.into());
            }
            None => self.begin(),
        }
        Ok(())
    }

    /// The sound is named in the way that worked for the picture.
    fn sound_control(&self) -> Option<String> {
        let tried = uri::controls(&self.base, self.track.as_ref()?).len() - self.controls.len();
        let controls = uri::controls(&self.base, self.sound.as_ref()?);
        controls.get(tried).or(controls.last()).cloned()
    }

    fn begin(&mut self) {
        self.step = Step::Play;
        // Its first packets may come before its answer.
        let sound = self.sound.iter().filter(|_| self.sound_channel.is_some());
        let tracks = self.track.iter().chain(sound).map(|track| track.stream.clone());
        self.outputs.push_back(RtspOutput::Begin(tracks.collect()));
        self.play();
    }

    fn play(&mut self) {
        self.send_request("PLAY", self.aggregate(), "Range: npt=0.000-\r\n".into());
    }

    /// Whether it was asked to play the session as a whole.
    fn plays_whole(&self) -> bool {
        self.controls.first().is_some_and(|control| *control != self.pending.uri)
    }
}

/// The channels of RTP and RTCP, where the answer to SETUP names them.
fn channels(answer: &Answer) -> Result<Option<(u8, u8)>, RtspFailure> {
    let way = answer.header("Transport").unwrap_or_default();
    let mut settings = way.split(';').map(str::trim);
    let Some(channels) = settings.find_map(|one| one.strip_prefix("interleaved=")) else {
        let is_tcp = way.is_empty() || way.to_uppercase().contains("TCP");
        return if is_tcp { Ok(None) } else { Err(RtspFailure::NoTcp) };
    };
    let (first, second) = channels.split_once('-').unwrap_or((channels, ""));
    let first: u8 = first.trim().parse().map_err(|_| RtspFailure::Garbled)?;
    Ok(Some((first, second.trim().parse().unwrap_or(first.wrapping_add(1)))))
}

fn failure(answer: &Answer) -> RtspFailure {
    let said = format!("{} {}", answer.status, answer.reason).trim().to_owned();
    match answer.status {
        300..400 => RtspFailure::NoStream { moved: answer.header("Location").map(without_login) },
        403 => RtspFailure::Forbidden,
        404 | 410 => RtspFailure::NoStream { moved: None },
        453 | 503 => RtspFailure::Busy(said),
        461 => RtspFailure::NoTcp,
        _ => RtspFailure::Answer(said),
    }
}
