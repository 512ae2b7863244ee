//! What devices and strangers see of a node's SIP, over real sockets.

mod answering;
mod any;
mod arriving;
mod calls;
mod carriers;
mod device;
mod help;
mod ims;
mod machine;
mod name_server;
mod property;
mod reasons;
mod referring;
mod registering;
mod reliable;
mod renewing;
mod stale;
mod strangers;
mod takeover;
mod telephones;
mod torture;
mod watching;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_model::directory::AutoAnswer;

use super::*;
use device::{Device, WITHIN, ha1};

const REALM: &str = "weir";

/// A node with some numbers, each with the password `secret-NUMBER`.
struct House {
    sip: Sip,
    accounts: watch::Sender<Arc<Accounts>>,
    /// Calls that telephones make.
    arrivals: mpsc::Receiver<IncomingCall>,
    tasks: TaskTracker,
    stop: CancellationToken,
}

fn accounts(numbers: &[&str]) -> Arc<Accounts> {
    let account = |number: &&str| {
        let password = format!("secret-{number}");
        let sums = ha1(number, REALM, &password);
        ((*number).to_owned(), Account { md5: sums.0, sha256: sums.1 })
    };
    Arc::new(Accounts {
        by_number: numbers.iter().map(account).collect::<BTreeMap<_, _>>(),
        ..Accounts::default()
    })
}

impl House {
    async fn with(numbers: &[&str], limits: SipLimits, saved: Vec<SavedBinding>) -> Self {
        let listen = "127.0.0.1:0".parse().unwrap();
        Self::at(listen, numbers, limits, saved).await
    }

    async fn advertising(advertise: Option<std::net::IpAddr>, numbers: &[&str]) -> Self {
        let config = Self::config("127.0.0.1:0".parse().unwrap(), SipLimits::default());
        Self::start(SipConfig { advertise, ..config }, numbers, Vec::new()).await
    }

    async fn at(
        listen: SocketAddr,
        numbers: &[&str],
        limits: SipLimits,
        saved: Vec<SavedBinding>,
    ) -> Self {
        Self::start(Self::config(listen, limits), numbers, saved).await
    }

    fn config(listen: SocketAddr, limits: SipLimits) -> SipConfig {
        SipConfig {
            listen,
            advertise: None,
            realm: REALM.into(),
            algorithms: Algorithm::ALL.to_vec(),
            emergency: Vec::new(),
            limits,
        }
    }

    async fn start(config: SipConfig, numbers: &[&str], saved: Vec<SavedBinding>) -> Self {
        let (reply, accounts) = watch::channel(accounts(numbers));
        let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
        let (arriving, arrivals) = mpsc::channel(512);
        let sip =
            Sip::start(config, accounts, saved, arriving, &tasks, stop.clone()).await.unwrap();
        Self { sip, accounts: reply, arrivals, tasks, stop }
    }

    async fn open(numbers: &[&str]) -> Self {
        Self::with(numbers, SipLimits::default(), Vec::new()).await
    }

    async fn udp(&self, number: &str) -> Device {
        Device::udp(self.sip.local(), number).await
    }

    async fn tcp(&self, number: &str) -> Device {
        Device::tcp(self.sip.local(), number).await
    }

    /// A registered loudspeaker over UDP.
    async fn speaker(&self, number: &str) -> Device {
        let mut device = self.udp(number).await;
        device.register_well().await;
        self.until_registered(number).await;
        device
    }

    async fn until_registered(&self, number: &str) {
        self.until("registered", || self.sip.is_registered(number)).await;
    }

    /// Waits for a condition that some task brings about.
    async fn until(&self, what: &str, done: impl Fn() -> bool) {
        let mut every = tokio::time::interval(Duration::from_millis(5));
        let waiting = async {
            while !done() {
                every.tick().await;
            }
        };
        let limit = tokio::time::timeout(WITHIN, waiting).await;
        assert!(limit.is_ok(), "not {what} in time: {:?}", self.sip.counters());
    }

    /// The next call that a telephone makes.
    async fn arrival(&mut self) -> IncomingCall {
        let origin = tokio::time::timeout(WITHIN, self.arrivals.recv()).await;
        origin.expect("nobody called in time").unwrap()
    }

    /// Still serves: a stranger's OPTIONS is answered.
    async fn still_serves(&self) {
        let mut stranger = self.udp("nobody").await;
        let answer = stranger.ask("OPTIONS", &[]).await;
        assert!(answer.starts_with("SIP/2.0 200"), "{answer}");
    }

    async fn close(self) {
        self.stop.cancel();
        self.tasks.close();
        let ended = tokio::time::timeout(WITHIN, self.tasks.wait()).await;
        assert!(ended.is_ok(), "a task outlived the node");
    }
}

fn page(to: &str) -> OutgoingCall {
    OutgoingCall {
        to: to.into(),
        from: "5400".into(),
        from_name: "调度台".into(),
        auto_answer: AutoAnswer::CallInfo,
        offer: "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nm=audio 4000 RTP/AVP 8\r\n".into(),
        fallback_offer: None,
        answer_within: WITHIN,
        dial: None,
        came_through: String::new(),
        max_forwards: 70,
        reinvites: ReinvitePolicy::Refuse,
        emergency: false,
        is_intercom: false,
        diversion: None,
    }
}

/// All clocks here go on by so much at once; what is due meanwhile happens now.
async fn later(by: Duration) {
    tokio::time::pause();
    tokio::time::advance(by).await;
    tokio::time::resume();
}

async fn next(call: &mut SipCall) -> Option<CallEvent> {
    tokio::time::timeout(WITHIN, call.next()).await.expect("no event in time")
}
