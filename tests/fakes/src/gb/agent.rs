//! One SIP party: it repeats its requests over UDP, and answers a copy as it answered the first.

use std::collections::{HashMap, VecDeque};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::{Context, Result, bail};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{sleep, timeout};
use tokio_util::task::TaskTracker;

use super::locked;
use super::message::Sip;
use crate::ledger::Ledger;
use crate::sip::dice::Dice;
use crate::sip::message::address;
use crate::sip::wire::{Heard, Link, Stream};

const QUEUE_MAX: usize = 256;
const RESEND_INTERVAL: Duration = Duration::from_millis(500);
const SENDS_MAX: u32 = 12;
const DIAL_INTERVAL: Duration = Duration::from_secs(1);

pub type Requests = mpsc::Receiver<(Sip, SocketAddr)>;
type Outgoing = mpsc::Receiver<(Vec<u8>, SocketAddr)>;

pub struct Agent {
    pub id: String,
    pub is_tcp: bool,
    /// Changes with every new connection.
    pub local: watch::Sender<SocketAddr>,
    pub tasks: TaskTracker,
    ledger: Ledger,
    out: mpsc::Sender<(Vec<u8>, SocketAddr)>,
    waiting: Mutex<HashMap<String, oneshot::Sender<Sip>>>,
    answered: Mutex<VecDeque<(String, Vec<u8>)>>,
    dice: Mutex<Dice>,
}

/// What the requests of one dialog share.
#[derive(Debug, Clone)]
pub struct Dialog {
    pub uri: String,
    pub from: String,
    pub to: String,
    pub call_id: String,
    pub sequence: u32,
}

impl Dialog {
    /// The dialog that our `response` to `request` begins.
    pub fn accepted(request: &Sip, response: &Sip) -> Self {
        Self {
            uri: address(request.get("Contact")).to_owned(),
            from: response.get("To").to_owned(),
            to: request.get("From").to_owned(),
            call_id: request.get("Call-ID").to_owned(),
            sequence: 0,
        }
    }
}

impl Agent {
    /// With a `listener`, TCP connections are accepted; otherwise they are made.
    pub fn start(
        id: String,
        link: Link,
        listener: Option<TcpListener>,
        ledger: Ledger,
    ) -> Result<(Arc<Self>, Requests)> {
        let ((out, outgoing), (incoming, requests)) =
            (mpsc::channel(QUEUE_MAX), mpsc::channel(QUEUE_MAX));
        let local = listener.as_ref().map_or_else(|| link.local(), TcpListener::local_addr)?;
        let agent = Arc::new(Self {
            dice: Mutex::new(Dice::new(0, &id)),
            id,
            is_tcp: matches!(link, Link::Tcp { .. }),
            local: watch::Sender::new(local),
            tasks: TaskTracker::new(),
            ledger,
            out,
            waiting: Mutex::default(),
            answered: Mutex::default(),
        });
        agent.note("ready", json!({ "address": local }));
        agent.tasks.spawn(agent.clone().carry(link, listener, outgoing, incoming));
        Ok((agent, requests))
    }

    async fn carry(
        self: Arc<Self>,
        mut link: Link,
        listener: Option<TcpListener>,
        mut outgoing: Outgoing,
        incoming: mpsc::Sender<(Sip, SocketAddr)>,
    ) {
        loop {
            if let (Some(listener), false) = (&listener, link.stands()) {
                let Ok((stream, registrar)) = listener.accept().await else { continue };
                let (local, stream) = (self.address(), Stream::Up { stream, buffer: Vec::new() });
                link = Link::Tcp { seat: local, local, registrar, stream };
            }
            link.dial();
            let stands = link.stands();
            tokio::select! {
                Some((bytes, to)) = outgoing.recv(), if stands => link.send(&bytes, to).await,
                heard = link.next() => match heard {
                    Heard::Message(bytes, from) => {
                        if let Some(request) = self.take(&bytes, from) {
                            let _lost_like_a_datagram = incoming.try_send((request, from));
                        }
                    }
                    Heard::Connected => {
                        self.local.send_replace(link.local().unwrap_or(self.address()));
                    }
                    Heard::Lost => sleep(DIAL_INTERVAL).await,
                },
            }
        }
    }

    /// Returns a request that is new.
    fn take(&self, bytes: &[u8], from: SocketAddr) -> Option<Sip> {
        let Some(message) = Sip::read(bytes) else {
            if !bytes.trim_ascii().is_empty() {
                self.object(&format!("no SIP: {}", String::from_utf8_lossy(bytes)));
            }
            return None;
        };
        let key = message.key();
        match message.code() {
            Some(..200) => {}
            Some(_) => drop(locked(&self.waiting).remove(&key)?.send(message)),
            None => match locked(&self.answered).iter().find(|(known, _)| *known == key) {
                Some((_, response)) => drop(self.out.try_send((response.clone(), from))),
                None => return Some(message),
            },
        }
        None
    }

    pub fn note(&self, event: &str, more: Value) {
        self.ledger.note(&self.id, event, None, more);
    }

    /// Writes down what a real peer would not have taken.
    pub fn object(&self, why: &str) {
        self.note("objection", json!({ "why": why }));
    }

    pub fn address(&self) -> SocketAddr {
        *self.local.borrow()
    }

    pub fn domain(&self) -> &str {
        self.id.get(..10).unwrap_or_default()
    }

    pub fn contact(&self) -> String {
        format!("<sip:{}@{}>", self.id, self.address())
    }

    pub fn token(&self) -> String {
        locked(&self.dice).number().to_string()
    }

    pub fn dialog(&self, user: &str, host: &str) -> Dialog {
        Dialog {
            uri: format!("sip:{user}@{host}"),
            from: format!("<sip:{}@{}>;tag={}", self.id, self.domain(), self.token()),
            to: format!("<sip:{user}@{host}>"),
            call_id: self.token(),
            sequence: 0,
        }
    }

    pub fn request(&self, dialog: &mut Dialog, method: &str) -> Sip {
        dialog.sequence += u32::from(method != "ACK");
        let (transport, local) = (if self.is_tcp { "TCP" } else { "UDP" }, self.address());
        Sip::new(format!("{method} {} SIP/2.0", dialog.uri))
            .with(
                "Via",
                format!("SIP/2.0/{transport} {local};rport;branch=z9hG4bK{}", self.token()),
            )
            .with("From", &dialog.from)
            .with("To", &dialog.to)
            .with("Call-ID", &dialog.call_id)
            .with("CSeq", format!("{} {method}", dialog.sequence))
            .with("Max-Forwards", 70)
            .with("User-Agent", "weir-fakes")
    }

    pub fn send(&self, message: &Sip, to: SocketAddr) {
        let _lost_like_a_datagram = self.out.try_send((message.bytes(), to));
    }

    pub fn respond(&self, response: &Sip, to: SocketAddr) {
        let mut answered = locked(&self.answered);
        answered.truncate(QUEUE_MAX);
        answered.push_front((response.key(), response.bytes()));
        self.send(response, to);
    }

    /// The final response.
    pub async fn ask(&self, request: &Sip, to: SocketAddr) -> Result<Sip> {
        let (sender, mut response) = oneshot::channel();
        locked(&self.waiting).insert(request.key(), sender);
        for nth in 0..SENDS_MAX {
            if nth == 0 || !self.is_tcp {
                self.send(request, to);
            }
            if let Ok(response) = timeout(RESEND_INTERVAL, &mut response).await {
                return response.context("the request was sent twice");
            }
        }
        locked(&self.waiting).remove(&request.key());
        bail!("no answer to {}", request.start)
    }

    /// Runs beside the rest, and writes down why it failed.
    pub fn begin(self: &Arc<Self>, work: impl Future<Output = Result<()>> + Send + 'static) {
        let agent = self.clone();
        self.tasks.spawn(async move {
            if let Err(error) = work.await {
                agent.note("failed", json!({ "why": format!("{error:#}") }));
            }
        });
    }
}
