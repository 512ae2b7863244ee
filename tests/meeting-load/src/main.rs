//! The WebRTC sessions of many people in a meeting, the same for Weir and for its peer. They send
//! films that were encoded before, and count the whole frames that come. Whoever starts this
//! program carries their offers and answers, as one JSON object a line; each order is answered.
//!
//! `meeting-load OWN-ADDRESS`

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::{Value, json};
use str0m::change::{SdpAnswer, SdpOffer, SdpPendingOffer};
use str0m::media::{
    Direction, Frequency, MediaKind, MediaTime, Mid, Rid, Simulcast, SimulcastLayer,
};
use str0m::net::{Protocol, Receive};
use str0m::{Candidate, Event, Input, Output, Rtc};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UdpSocket;
use tokio::runtime::Builder;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout_at;

/// A browser makes no key frames more often than this, however often it is asked.
const KEY_FRAME_INTERVAL_MIN: Duration = Duration::from_millis(300);
/// Packets gather for so long. Waking for each would take the processor that the server needs, and
/// be charged to it too, as it never is with browsers on other machines.
const GATHER_DELAY: Duration = Duration::from_millis(3);

#[derive(Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
enum Order {
    /// Frames of these sizes, one after the other in the file. Only the first is a key frame.
    Load { film: String, path: PathBuf, sizes: Vec<usize>, per_s: u32 },
    /// Offers a session. It sends a film for each layer, or else receives `slots` pictures.
    Offer { id: String, is_sound: bool, layers: Vec<Layer>, slots: usize },
    /// Takes the answer to an offer.
    Accept { id: String, sdp: String },
    /// Answers the server's offer of a session that only receives.
    Answer { id: String, sdp: String },
    /// Tells the bytes of whole frames that have come, by session and line.
    Count {},
}

#[derive(Deserialize)]
struct Layer {
    rid: Option<String>,
    film: String,
}

struct Film {
    frames: Vec<Arc<[u8]>>,
    per_s: u32,
}

struct Sender {
    mid: Mid,
    rid: Option<Rid>,
    film: Arc<Film>,
    clock: Frequency,
    next_frame: usize,
    sent: u32,
    key_sent_at: Instant,
}

type Received = BTreeMap<String, usize>;

struct Session {
    rtc: Rtc,
    socket: UdpSocket,
    senders: Vec<Sender>,
    connected_at: Option<Instant>,
    received: watch::Sender<Received>,
}

impl Session {
    async fn new(address: IpAddr) -> Result<Self> {
        let socket = UdpSocket::bind((address, 0)).await?;
        let codecs = Rtc::builder().clear_codecs().enable_vp8(true).enable_opus(true, false);
        let mut rtc = codecs.build(Instant::now());
        rtc.add_local_candidate(Candidate::host(socket.local_addr()?, "udp")?);
        let received = watch::Sender::default();
        Ok(Self { rtc, socket, senders: Vec::new(), connected_at: None, received })
    }

    async fn run(mut self) -> Result<()> {
        let (destination, mut datagram) = (self.socket.local_addr()?, [0; 2_000]);
        loop {
            let due = self.drain().await?;
            let due = self.next_sender().map_or(due, |(at, _)| at.min(due));
            if let Ok(got) = timeout_at(due.into(), self.socket.recv_from(&mut datagram)).await {
                let (length, source) = got?;
                let receive =
                    Receive::new(Protocol::Udp, source, destination, &datagram[..length])?;
                self.rtc.handle_input(Input::Receive(Instant::now(), receive))?;
            } else {
                self.send_frame()?;
                self.rtc.handle_input(Input::Timeout(Instant::now()))?;
            }
        }
    }

    /// When the next frame is due, and whose it is.
    fn next_sender(&self) -> Option<(Instant, usize)> {
        let began = self.connected_at?;
        let due = |one: &Sender| began + Duration::from_secs(one.sent.into()) / one.film.per_s;
        self.senders.iter().map(due).zip(0..).min()
    }

    fn send_frame(&mut self) -> Result<()> {
        let now = Instant::now();
        let Some((at, nth)) = self.next_sender().filter(|(at, _)| *at <= now) else {
            return Ok(());
        };
        let sender = &mut self.senders[nth];
        let mut writer = self.rtc.writer(sender.mid).context("the line was refused")?;
        let format = writer.payload_params().next().context("no codec was agreed")?.pt();
        if let Some(rid) = sender.rid {
            writer = writer.rid(rid);
        }
        let ticks = u64::from(sender.sent) * u64::from(sender.clock.get() / sender.film.per_s);
        let frame = sender.film.frames[sender.next_frame].clone();
        writer.write(format, at, MediaTime::new(ticks, sender.clock), frame)?;
        sender.next_frame = (sender.next_frame + 1) % sender.film.frames.len();
        sender.sent += 1;
        Ok(())
    }

    /// Returns when the session is next to be woken.
    async fn drain(&mut self) -> Result<Instant> {
        loop {
            match self.rtc.poll_output()? {
                Output::Timeout(due) => return Ok(due),
                Output::Transmit(packet) => {
                    self.socket.send_to(&packet.contents, packet.destination).await?;
                }
                Output::Event(Event::Connected) => self.connected_at = Some(Instant::now()),
                Output::Event(Event::MediaData(frame)) => self.received.send_modify(|all| {
                    *all.entry(frame.mid.to_string()).or_default() += frame.data.len();
                }),
                Output::Event(Event::KeyframeRequest(asked)) => {
                    for sender in &mut self.senders {
                        let is_asked = asked.rid.is_none() || asked.rid == sender.rid;
                        if is_asked && sender.key_sent_at.elapsed() > KEY_FRAME_INTERVAL_MIN {
                            (sender.next_frame, sender.key_sent_at) = (0, Instant::now());
                        }
                    }
                }
                Output::Event(_) => {}
            }
        }
    }
}

#[derive(Default)]
struct Seats {
    films: BTreeMap<String, Arc<Film>>,
    offered: BTreeMap<String, (Session, SdpPendingOffer)>,
    received: BTreeMap<String, watch::Receiver<Received>>,
    running: JoinSet<Result<()>>,
}

impl Seats {
    async fn obey(&mut self, order: Order, address: IpAddr) -> Result<Value> {
        match order {
            Order::Load { film, path, sizes, per_s } => {
                let bytes = std::fs::read(path)?;
                let is_whole = !bytes.is_empty() && sizes.iter().sum::<usize>() == bytes.len();
                ensure!(is_whole && per_s > 0, "the film {film} is not as it is described");
                let mut rest = bytes.as_slice();
                let frames = sizes.iter().filter_map(|size| rest.split_off(..*size));
                let frames = frames.map(Arc::from).collect();
                self.films.insert(film, Arc::new(Film { frames, per_s }));
            }
            Order::Offer { id, is_sound, layers, slots } => {
                let mut session = Session::new(address).await?;
                let (offer, pending) = self.offer(&mut session, is_sound, &layers, slots)?;
                self.offered.insert(id, (session, pending));
                return Ok(offer.to_sdp_string().into());
            }
            Order::Accept { id, sdp } => {
                let (mut session, pending) = self.offered.remove(&id).context("no such offer")?;
                session.rtc.sdp_api().accept_answer(pending, SdpAnswer::from_sdp_string(&sdp)?)?;
                self.start(id, session);
            }
            Order::Answer { id, sdp } => {
                let mut session = Session::new(address).await?;
                let answer =
                    session.rtc.sdp_api().accept_offer(SdpOffer::from_sdp_string(&sdp)?)?;
                self.start(id, session);
                return Ok(answer.to_sdp_string().into());
            }
            Order::Count {} => {
                let counts =
                    self.received.iter().map(|(id, one)| (id.clone(), json!(*one.borrow())));
                return Ok(Value::Object(counts.collect()));
            }
        }
        Ok(Value::Null)
    }

    fn offer(
        &self,
        session: &mut Session,
        is_sound: bool,
        layers: &[Layer],
        slots: usize,
    ) -> Result<(SdpOffer, SdpPendingOffer)> {
        let (kind, direction, clock) = match is_sound {
            true => (MediaKind::Audio, Direction::SendRecv, Frequency::FORTY_EIGHT_KHZ),
            false => (MediaKind::Video, Direction::SendOnly, Frequency::NINETY_KHZ),
        };
        let (mut lines, mut simulcast) = (session.rtc.sdp_api(), None::<Simulcast>);
        for rid in layers.iter().filter_map(|layer| layer.rid.as_deref()) {
            simulcast.get_or_insert_with(Simulcast::new).add_send_layer(SimulcastLayer::new(rid));
        }
        if !layers.is_empty() {
            let mid = lines.add_media(kind, direction, None, None, simulcast);
            for Layer { rid, film } in layers {
                let film = self.films.get(film).context("no such film")?.clone();
                let (rid, key_sent_at) = (rid.as_deref().map(Rid::from), Instant::now());
                let sender = Sender { mid, rid, film, clock, next_frame: 0, sent: 0, key_sent_at };
                session.senders.push(sender);
            }
        }
        for _ in 0..slots {
            lines.add_media(kind, Direction::RecvOnly, None, None, None);
        }
        lines.apply().context("there is nothing to offer")
    }

    fn start(&mut self, id: String, session: Session) {
        self.received.insert(id, session.received.subscribe());
        self.running.spawn(session.run());
    }
}

fn main() -> Result<()> {
    let mut runtime = Builder::new_current_thread();
    runtime.enable_all().on_thread_park(|| std::thread::sleep(GATHER_DELAY));
    runtime.build()?.block_on(serve())
}

async fn serve() -> Result<()> {
    let address = std::env::args().nth(1).context("meeting-load OWN-ADDRESS")?.parse()?;
    let (mut seats, mut output) = (Seats::default(), tokio::io::stdout());
    let mut orders = BufReader::new(tokio::io::stdin()).lines();
    loop {
        tokio::select! {
            order = orders.next_line() => {
                let Some(order) = order? else { return Ok(()) };
                let answer = seats.obey(serde_json::from_str(&order)?, address).await?;
                output.write_all(format!("{answer}\n").as_bytes()).await?;
                output.flush().await?;
            }
            Some(ended) = seats.running.join_next() => ended?.context("a session has failed")?,
        }
    }
}
