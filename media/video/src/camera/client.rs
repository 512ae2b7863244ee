//! The RTSP connection to a camera: opens it, asks for the picture, and opens it again when it is
//! lost, with growing delays. Packets go to the worker as they come; the password goes to the
//! camera only.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, sleep_until, timeout, timeout_at};
use tokio_util::sync::CancellationToken;
use weir_media_rules::camera::SourceFormat;
use weir_media_rules::rtsp::{self, Login, RtspClient, RtspFailure, RtspOutput};

use super::config::RtspAddress;
use super::login_attempts::{LoginAttempt, LoginBlocked};
use super::socket::CameraSocket;
use super::source::Source;
use super::sources::Sources;
use super::state::CameraState;
use super::unpack::{SourceFault, UnpackSession};

/// For a camera to accept a connection, or the bytes of a request.
const ACCEPT_TIMEOUT: Duration = Duration::from_secs(5);
/// For each answer while a stream is opened. A busy camera may have to start an encoder first.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
/// How long its first packet may take after that.
const FIRST_PACKET_TIMEOUT: Duration = Duration::from_secs(10);
/// For sending TEARDOWN.
const TEARDOWN_TIMEOUT: Duration = Duration::from_millis(300);
/// Before a refused password is sent again.
const REFUSED_DELAY: Duration = Duration::from_secs(1);
/// Before it is checked again whether a password may be sent.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// A camera whose clock stands for so long is timed by when its packets are read.
const CLOCK_STANDSTILL_DURATION: Duration = Duration::from_secs(1);

/// How a connection ended.
enum ConnectionEnd {
    Stopped,
    Failed(CameraState, String),
}

type StepResult<T> = Result<T, ConnectionEnd>;

pub(super) struct CameraClient {
    pub(super) sources: Arc<Sources>,
    pub(super) source: Arc<Source>,
    pub(super) address: RtspAddress,
    /// A camera that sent nothing for so long is lost.
    pub(super) silent: Duration,
    pub(super) stop: CancellationToken,
}

/// Before the camera is asked again, after so many failures.
fn pause(state: CameraState, failures: u32) -> Duration {
    let doubled = |first_ms: u64, most_ms: u64| {
        Duration::from_millis((first_ms << failures.min(6)).min(most_ms))
    };
    match state {
        CameraState::Unauthorized => REFUSED_DELAY,
        CameraState::Locked | CameraState::Connecting | CameraState::NoAnswer => RETRY_DELAY,
        CameraState::Lost | CameraState::Unreachable | CameraState::Restarting => {
            doubled(250, 2_000)
        }
        _ => doubled(2_000, 15_000),
    }
}

impl CameraClient {
    /// Until the end is wanted.
    pub(super) async fn run(self) {
        let (mut failures, mut wants_sound) = (0, true);
        loop {
            let ended = match self.begin(wants_sound).await {
                Ok(mut connection) => {
                    let ended = connection.run(&self).await;
                    // Some cameras hang up when they are asked for sound.
                    wants_sound = connection.flows || !connection.client.has_asked_for_sound();
                    ended
                }
                Err(ended) => ended,
            };
            let ConnectionEnd::Failed(state, why) = ended else { return };
            let was_there = self.source.state() == CameraState::Playing;
            failures = if was_there { 0 } else { failures + 1 };
            let is_lost = was_there && state == CameraState::Unreachable;
            let state = if is_lost { CameraState::Lost } else { state };
            self.source.show(state, why);
            if self.stop.run_until_cancelled(sleep(pause(state, failures))).await.is_none() {
                return;
            }
        }
    }

    /// A camera that sends is not off line, however far away its first key frame is.
    fn note_reached(&self) {
        if matches!(self.source.state(), CameraState::Unreachable | CameraState::NoAnswer) {
            self.source.show(CameraState::Connecting, String::new());
        }
    }

    fn login(&self) -> Option<Login> {
        let user = self.address.user.clone()?;
        Some(Login { user, password: self.address.password.clone().unwrap_or_default() })
    }

    async fn begin(&self, wants_sound: bool) -> StepResult<Connection> {
        let login = self.login();
        let attempt = match &login {
            Some(login) => match self.sources.login_attempts.begin(&self.address.url, login) {
                Ok(attempt) => Some(attempt),
                Err(LoginBlocked::Refused) => return Err(locked()),
                Err(LoginBlocked::Waits) => {
                    return Err(ConnectionEnd::Failed(CameraState::Connecting, String::new()));
                }
            },
            None => None,
        };
        let stream = tokio::select! {
            connected = connect(&self.address.url) => connected?,
            () = self.stop.cancelled() => return Err(ConnectionEnd::Stopped),
        };
        let mut random = [0; 8];
        // A host without dice has no other secrets either.
        let _ = getrandom::fill(&mut random);
        let client = RtspClient::new(&self.address.url, login, u64::from_ne_bytes(random));
        let client = if wants_sound { client } else { client.without_sound() };
        let now = Instant::now();
        Ok(Connection {
            socket: CameraSocket::new(stream, random[0]),
            client,
            began: now,
            last_received: now,
            flows: false,
            ticks: None,
            clock_moved: None,
            session: None,
            attempt,
        })
    }

    fn failed(&self, failure: RtspFailure) -> ConnectionEnd {
        let (state, why) = match failure {
            RtspFailure::Refused { way } => {
                (CameraState::Unauthorized, way.unwrap_or_default().into())
            }
            RtspFailure::NoLogin => match &self.address.other_host {
                Some(host) => (CameraState::OtherHost, host.clone()),
                None => (CameraState::NoLogin, String::new()),
            },
            RtspFailure::UnknownProof(way) => (CameraState::UnknownProof, way),
            RtspFailure::Forbidden => (CameraState::Forbidden, String::new()),
            RtspFailure::NoStream { moved } => (CameraState::NoStream, moved.unwrap_or_default()),
            RtspFailure::Busy(said) => (CameraState::Busy, said),
            RtspFailure::NoTcp => (CameraState::NoTcp, String::new()),
            RtspFailure::Unsupported(others) => (CameraState::Unsupported, others),
            RtspFailure::Answer(said) => (CameraState::Refused, said),
            RtspFailure::Ended => (CameraState::Unreachable, "the camera ended the stream".into()),
            RtspFailure::Garbled => {
                (CameraState::Unreachable, "what answers there is no RTSP".into())
            }
        };
        ConnectionEnd::Failed(state, why)
    }
}

fn locked() -> ConnectionEnd {
    ConnectionEnd::Failed(CameraState::Locked, String::new())
}

async fn connect(url: &str) -> StepResult<TcpStream> {
    let failed = |why: String| ConnectionEnd::Failed(CameraState::Unreachable, why);
    let place = rtsp::host_and_port(url).ok_or_else(|| failed("no rtsp address".into()))?;
    match timeout(ACCEPT_TIMEOUT, TcpStream::connect(place)).await {
        Ok(Ok(stream)) => Ok(stream),
        Ok(Err(error)) => Err(failed(error.to_string())),
        Err(_) => Err(failed("no answer".into())),
    }
}

/// What is next.
enum NextEvent {
    /// With what the client has made of it.
    Read(io::Result<Result<(), RtspFailure>>),
    Silent,
    Due,
    Key,
    Unpacked(SourceFault),
    Stop,
}

/// One connection.
struct Connection {
    socket: CameraSocket,
    client: RtspClient,
    began: Instant,
    /// When an answer came last, or a packet.
    last_received: Instant,
    /// Packets come.
    flows: bool,
    /// The RTP time of the last picture, and when that last changed.
    ticks: Option<[u8; 4]>,
    clock_moved: Option<Instant>,
    session: Option<UnpackSession>,
    attempt: Option<LoginAttempt>,
}

impl Connection {
    async fn run(&mut self, camera: &CameraClient) -> ConnectionEnd {
        loop {
            if let Err(ended) = self.carry_out(camera).await {
                return ended;
            }
            let taken = match self.next(camera).await {
                NextEvent::Read(Ok(taken)) => taken,
                NextEvent::Read(Err(error)) => return unreachable(&error),
                NextEvent::Unpacked((state, why)) => return ConnectionEnd::Failed(state, why),
                NextEvent::Silent if !self.client.plays() => {
                    return ConnectionEnd::Failed(CameraState::NoAnswer, String::new());
                }
                NextEvent::Silent if !self.flows => {
                    return ConnectionEnd::Failed(CameraState::NoPackets, String::new());
                }
                NextEvent::Silent => return unreachable(&"nothing came"),
                NextEvent::Due => {
                    self.client.tick(elapsed_ms(self.began));
                    Ok(())
                }
                NextEvent::Key => {
                    self.client.ask_for_key();
                    Ok(())
                }
                NextEvent::Stop => {
                    let farewell = self.client.farewell().unwrap_or_default();
                    // It may have gone first.
                    let _ = timeout(TEARDOWN_TIMEOUT, self.socket.write_all(&farewell)).await;
                    return ConnectionEnd::Stopped;
                }
            };
            match taken {
                Ok(()) => {}
                Err(RtspFailure::Refused { .. })
                    if self.attempt.take().is_some_and(|attempt| attempt.ends(true)) =>
                {
                    return locked();
                }
                Err(failure) => return camera.failed(failure),
            }
        }
    }

    async fn next(&mut self, camera: &CameraClient) -> NextEvent {
        let limit = match self.flows {
            _ if !self.client.plays() => ANSWER_TIMEOUT,
            true => camera.silent,
            false => FIRST_PACKET_TIMEOUT,
        };
        let due = self.client.due_ms().map(|ms| self.began + Duration::from_millis(ms));
        let (began, deadline) = (self.began, self.last_received + limit);
        let has_clock = self.clock_moved.is_some_and(|at| at.elapsed() < CLOCK_STANDSTILL_DURATION);
        let take = |bytes: &[u8]| {
            if bytes.is_empty() {
                return Err(self.client.closed());
            }
            if !self.client.plays() {
                self.last_received = Instant::now();
            }
            self.client.take(elapsed_ms(began), bytes)
        };
        let read = self.socket.read(has_clock && !camera.source.is_viewed(), take);
        tokio::select! {
            read = timeout_at(deadline, read) => {
                read.map_or(NextEvent::Silent, NextEvent::Read)
            }
            () = sleep_until(due.unwrap_or(began)), if due.is_some() => NextEvent::Due,
            fault = UnpackSession::ended(self.session.as_ref()) => NextEvent::Unpacked(fault),
            () = camera.source.key.notified() => NextEvent::Key,
            () = camera.stop.cancelled() => NextEvent::Stop,
        }
    }

    fn note_picture(&mut self, now: Instant, packet: &[u8], camera: &CameraClient) {
        if !self.flows {
            camera.note_reached();
        }
        (self.last_received, self.flows) = (now, true);
        let ticks = packet.get(4..).and_then(<[u8]>::first_chunk).copied();
        if std::mem::replace(&mut self.ticks, ticks).is_some_and(|last| Some(last) != ticks) {
            self.clock_moved = Some(now);
        }
    }

    async fn carry_out(&mut self, camera: &CameraClient) -> StepResult<()> {
        let now = Instant::now();
        while let Some(output) = self.client.poll() {
            match output {
                RtspOutput::Send(bytes) => {
                    match timeout(ACCEPT_TIMEOUT, self.socket.write_all(&bytes)).await {
                        Ok(Ok(())) => {}
                        Ok(Err(error)) => return Err(unreachable(&error)),
                        Err(_) => return Err(unreachable(&"it takes nothing")),
                    }
                }
                RtspOutput::Begin(tracks) => {
                    let format = SourceFormat::Rtp { tracks, is_ordered: true };
                    let session = camera.sources.unpack(format, &camera.source);
                    let failed = |(state, why)| ConnectionEnd::Failed(state, why);
                    self.session = Some(session.map_err(failed)?);
                    camera.source.show_unknown_sound(self.client.unknown_sound());
                }
                RtspOutput::Packet(track, packet) => {
                    // Sound alone does not keep a camera from being lost.
                    if track == 0 {
                        self.note_picture(now, &packet, camera);
                    }
                    // The camera has accepted the login.
                    if let Some(attempt) = self.attempt.take() {
                        attempt.ends(false);
                    }
                    self.session.iter().for_each(|session| session.packet(track, &packet));
                }
            }
        }
        Ok(())
    }
}

fn elapsed_ms(began: Instant) -> u64 {
    u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX)
}

fn unreachable(why: &impl ToString) -> ConnectionEnd {
    ConnectionEnd::Failed(CameraState::Unreachable, why.to_string())
}
