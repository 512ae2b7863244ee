//! Consoles as telephones, as their browsers and as the exchange would see them:
//! another WebRTC session over real sockets on loopback, and a bridge that is a
//! test. The legs' rules by themselves.

pub(crate) mod browser;
mod exchange;
mod lines;
mod rules;
mod speaker_line;
mod talking;
mod telephone;

use std::f64::consts::TAU;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use tokio::runtime::{Builder, Runtime};

use super::*;
use crate::intersite::CallEvent;
use browser::{Browser, Offering};
use telephone::Telephone;

pub(crate) const HERE: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Only ends a hang.
const PATIENCE: Duration = Duration::from_secs(60);

/// The last 300 ms of what was heard.
#[derive(Debug, Default)]
pub(crate) struct Ear {
    heard: Vec<i16>,
    rate_hz: f64,
}

impl Ear {
    pub(crate) fn hear(&mut self, sound: &[i16], rate_hz: f64) {
        if self.rate_hz != rate_hz {
            (self.rate_hz, self.heard) = (rate_hz, Vec::new());
        }
        self.heard.extend(sound);
        let old = self.heard.len().saturating_sub((rate_hz * 0.3) as usize);
        self.heard.drain(..old);
    }

    /// The level at one frequency (Goertzel), or zero until enough was heard.
    pub(crate) fn level(&self, hz: f64) -> f64 {
        if self.rate_hz == 0.0 || self.heard.len() < (self.rate_hz * 0.29) as usize {
            return 0.0;
        }
        let step = 2.0 * (TAU * hz / self.rate_hz).cos();
        let (mut last, mut before) = (0.0, 0.0);
        for sample in &self.heard {
            (last, before) = (f64::from(*sample) + step * last - before, last);
        }
        let power = last * last + before * before - step * last * before;
        2.0 * power.max(0.0).sqrt() / self.heard.len() as f64
    }
}

/// A service of its own.
pub(crate) struct Bench {
    pub(crate) runtime: Runtime,
    pub(crate) phones: Softphones,
    pub(crate) arrivals: mpsc::Receiver<ConsoleIncoming>,
    tasks: TaskTracker,
    stop: CancellationToken,
}

impl Bench {
    pub(crate) fn new() -> Self {
        Self::with(SoftphoneLimits::default())
    }

    pub(crate) fn with(limits: SoftphoneLimits) -> Self {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
        let (calls, arrivals) = mpsc::channel(8);
        let phones = {
            let _inside = runtime.enter();
            let parts = PhoneParts {
                listen: SocketAddr::new(HERE, 0),
                advertise: Vec::new(),
                ports: Ports::new(HERE, &(20_000..=60_000)).unwrap(),
                arrivals: calls,
                limits,
            };
            Softphones::start(parts, &tasks, stop.clone()).unwrap()
        };
        Self { runtime, phones, arrivals, tasks, stop }
    }

    pub(crate) fn offer(&self, person: &str, sdp: &str) -> Result<LineAnswer, LineError> {
        self.runtime.block_on(self.phones.offer(person, "5101", sdp.to_owned()))
    }

    /// A console that is connected, and says this tone.
    pub(crate) fn console(&self, person: &str, hz: f64) -> (Browser, LineId) {
        let offering = Offering::new();
        let answer = self.offer(person, &offering.offer).unwrap();
        let browser = offering.accept(&answer.sdp, hz);
        until("it is connected", || {
            let view = self.view(person);
            view.connected && view.line == Some(answer.id)
        });
        (browser, answer.id)
    }

    pub(crate) fn view(&self, person: &str) -> ConsoleView {
        self.phones.watch(person).borrow().clone()
    }

    pub(crate) fn state(&self, person: &str, call: CallId) -> Option<ConsoleCallState> {
        let view = self.view(person);
        view.calls.iter().find(|one| one.id == call).map(|one| one.state)
    }

    pub(crate) fn act(&self, person: &str, line: LineId, act: Act) -> Result<CallId, ActError> {
        self.runtime.block_on(self.phones.act(person, line, act))
    }

    /// Somebody calls the number.
    pub(crate) fn ring(&self, n: u8, offer: &str) -> Vec<RemoteCall> {
        self.phones.ring(&Ring {
            is_ordered: false,
            id: CallId([n; 16]),
            to: "5101".into(),
            from: "5103".into(),
            from_name: "Wang".into(),
            emergency: n == 9,
            offer: offer.into(),
        })
    }

    /// What the bridge hears of a call next.
    pub(crate) fn next(&self, call: &mut RemoteCall) -> CallEvent {
        let next = async { timeout(PATIENCE, call.next()).await };
        self.runtime.block_on(next).unwrap().unwrap()
    }

    pub(crate) fn is_over(&self, call: &mut RemoteCall) -> bool {
        let next = async { timeout(PATIENCE, call.next()).await };
        self.runtime.block_on(next).unwrap().is_none()
    }

    pub(crate) fn incoming(&mut self) -> ConsoleIncoming {
        let (runtime, arrivals) = (&self.runtime, &mut self.arrivals);
        let next = async { timeout(PATIENCE, arrivals.recv()).await };
        runtime.block_on(next).unwrap().unwrap()
    }

    /// A call that rings and is answered.
    pub(crate) fn answered(
        &self,
        person: &str,
        line: LineId,
        n: u8,
        telephone: &Telephone,
        formats: &str,
    ) -> RemoteCall {
        let mut call = self.ring(n, &telephone.sdp(formats, "sendrecv")).pop().unwrap();
        assert!(matches!(self.next(&mut call), CallEvent::Ringing { code: 180, .. }));
        self.act(person, line, Act::Answer(CallId([n; 16]))).unwrap();
        let CallEvent::Answered { sdp } = self.next(&mut call) else { panic!("no answer") };
        telephone.aim(&sdp);
        call
    }
}

impl Drop for Bench {
    fn drop(&mut self) {
        self.stop.cancel();
        self.tasks.close();
        let waited = PATIENCE;
        self.runtime.block_on(async { timeout(waited, self.tasks.wait()).await }).unwrap();
    }
}

/// Waits for what other threads do.
pub(crate) fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let deadline = Instant::now() + PATIENCE;
    while !holds() {
        assert!(Instant::now() < deadline, "{what}: it never came to that");
        std::thread::yield_now();
    }
}
