//! Viewers in browsers: WHEP (draft-ietf-wish-whep) over WebRTC. One thread owns
//! every viewer's session and the one UDP port that all of them use; an access unit
//! is packetized once, however many watch. Sources come and go without a viewer
//! noticing more than a still picture. It decodes nothing, and hands on unread what
//! publishers push by WHIP. A seat of a meeting has one session with several slots,
//! whose pictures change. The HTTP routes are not here, nor who may watch.

mod bandwidth;
mod commands;
pub mod crypto;
pub mod demultiplexer;
pub mod offer;
mod offer_error;
mod pack;
mod picture;
mod publisher;
mod segments;
pub mod session;
mod slot;
mod slot_session;
mod slot_viewer;
mod slot_worker;
mod stage;
pub mod stats;
#[cfg(test)]
mod tests;
mod viewer;
mod worker;

use std::collections::BTreeMap;

use std::net::{IpAddr, SocketAddr};

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use tokio::sync::{Semaphore, mpsc};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_host::random::random_u64;
use weir_media_host::thread;

pub use picture::LivePicture;
pub use slot_session::SlotSession;
pub use stats::ViewerStats;

use commands::{NewViewer, ViewerCommandQueue};
use offer::{AnswerTerms, OfferedMedia, Opened};
use picture::PictureShared;
use publisher::{Publisher, PushedInto, WantsKey};
use session::WebrtcSocket;
use stats::add;
use worker::ViewerWorker;

pub use commands::NoViewerId;
use commands::{PICTURES_MAX, VIEWERS_MAX};
pub use commands::{ViewerId, ViewerLimits};
pub use offer::OfferError;
use weir_model::text;

use crate::camera::{LayerPusher, Pusher};

const NAME_MAX: usize = 128;
/// Offers that are answered at once, and how long one waits for its turn.
const OFFERS_MAX: usize = 4;
const OFFER_TIMEOUT: Duration = Duration::from_secs(5);
/// A publisher's packets that wait: the longest frame.
const PUSHED_PACKETS_MAX: usize = 2_048;
/// Anybody may begin a self-test, so only so many begin within the lifetime of one.
const PROBES_MAX: usize = 64;
const PROBE_LIFETIME: Duration = Duration::from_secs(20);
/// Assured forwarding 41 (RFC 4594 §4.3), as bits of the TOS byte.
const ASSURED_FORWARDING_TOS: u32 = 0x88;
/// Key frames leave in bursts; the host may grant less.
const BUFFER_BYTES: usize = 4 << 20;

#[derive(Debug, thiserror::Error)]
pub enum WebrtcStartError {
    #[error("{}", text!(
        "没有浏览器能连接的地址，请在节点文件中写明",
        "there is no address that browsers could reach; name one in the node's file"
    ))]
    NoAddress,
    #[error("{}", text!(
        "无法生成 WebRTC 证书，请检查系统的 OpenSSL",
        "no certificate could be made for WebRTC; look at the host's OpenSSL"
    ))]
    Certificate,
    #[error("{}", text!(
        [
            (
                "无法使用视频端口 {address}，请检查是否被占用",
                "the port for viewers, {address}, cannot be used; see whether another program has \
                 it"
            ),
            ": {error}"
        ],
        address = .0,
        error = .1
    ))]
    Host(SocketAddr, std::io::Error),
}

#[derive(Debug, thiserror::Error)]
pub enum PictureError {
    #[error(
        "画面名称无效（1 至 {NAME_MAX} 字节）/ \
         a picture's name has 1 to {NAME_MAX} bytes; give it another"
    )]
    Name,
    #[error("{}", text!(
        "画面数已达上限（{number}），请先关闭一些",
        "there are as many pictures as this node shows ({number}); close some first",
        number = .0
    ))]
    Full(usize),
}

/// What a viewer is told.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ViewerAnswer {
    pub id: ViewerId,
    pub sdp: String,
}

struct ViewersShared {
    queue: Arc<ViewerCommandQueue>,
    terms: AnswerTerms,
    feeds: Mutex<BTreeMap<String, Weak<PictureShared>>>,
    next_picture: AtomicU64,
    permits: Semaphore,
    /// When the last probes began.
    probes: Mutex<Vec<Instant>>,
    limits: ViewerLimits,
    tasks: TaskTracker,
}

/// Clones share it.
#[derive(Clone)]
pub struct Viewers {
    shared: Arc<ViewersShared>,
    local: SocketAddr,
}

impl Viewers {
    /// Serves on the UDP port of `listen`, which browsers are told to reach at
    /// `advertise`; where that is empty, at the address of `listen`. The thread
    /// ends with `stop`, and `tasks` waits for it.
    ///
    /// # Errors
    /// When the port is not to be had, or nobody could reach it.
    pub fn start(
        listen: SocketAddr,
        advertise: &[IpAddr],
        limits: ViewerLimits,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Result<Self, WebrtcStartError> {
        let failed = |error| WebrtcStartError::Host(listen, error);
        let limits = ViewerLimits {
            viewers: limits.viewers.min(VIEWERS_MAX),
            feeds: limits.feeds.min(PICTURES_MAX),
            ..limits
        };
        let crypto = crypto::provider();
        let certificate = crypto.dtls_provider.generate_certificate();
        let certificate = certificate.ok_or(WebrtcStartError::Certificate)?;
        let socket =
            demultiplexer::open(listen, ASSURED_FORWARDING_TOS, BUFFER_BYTES).map_err(failed)?;
        let local = socket.local_addr().map_err(failed)?;
        let candidates = demultiplexer::candidates(local, advertise);
        let here = *candidates.first().ok_or(WebrtcStartError::NoAddress)?;
        let queue = Arc::new(ViewerCommandQueue::new(limits.viewers).map_err(failed)?);
        let traffic = queue.counters.traffic.clone();
        let wire = WebrtcSocket { socket, six: local.is_ipv6(), here, traffic };
        let worker = ViewerWorker::new(queue.clone(), wire, limits, Instant::now());
        let lives = queue.clone();
        let thread = std::thread::Builder::new()
            .name("weir-viewers".into())
            .spawn(move || thread::run("viewers", &lives.restarts, worker))
            .map_err(failed)?;
        let stopping = queue.clone();
        tasks.spawn(async move {
            stop.cancelled().await;
            stopping.stop();
            let joined = tokio::task::spawn_blocking(move || thread.join());
            if !matches!(joined.await, Ok(Ok(()))) {
                tracing::error!("the viewers' thread has failed / 画面转发线程异常退出");
            }
        });
        let terms = AnswerTerms { crypto, certificate, candidates };
        let shared = ViewersShared {
            queue,
            terms,
            feeds: Mutex::default(),
            next_picture: AtomicU64::new(0),
            permits: Semaphore::new(OFFERS_MAX),
            probes: Mutex::default(),
            limits,
            tasks: tasks.clone(),
        };
        Ok(Self { shared: Arc::new(shared), local })
    }

    /// Where the port is.
    pub fn local(&self) -> SocketAddr {
        self.local
    }

    fn feeds(&self) -> MutexGuard<'_, BTreeMap<String, Weak<PictureShared>>> {
        // Nothing in here is ever half done.
        self.shared.feeds.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The picture of that name; a new one, if there is none. It is there as long
    /// as somebody holds it or watches it.
    ///
    /// # Errors
    /// When the name is none, or there are too many.
    pub fn picture(&self, name: &str) -> Result<LivePicture, PictureError> {
        if name.is_empty() || name.len() > NAME_MAX {
            return Err(PictureError::Name);
        }
        let mut feeds = self.feeds();
        if let Some(shared) = feeds.get(name).and_then(Weak::upgrade) {
            return Ok(LivePicture { shared });
        }
        feeds.retain(|_, shared| shared.strong_count() > 0);
        if feeds.len() >= self.shared.limits.feeds {
            return Err(PictureError::Full(self.shared.limits.feeds));
        }
        let id = self.shared.next_picture.fetch_add(1, Ordering::Relaxed);
        let shared = Arc::new(PictureShared::new(id, self.shared.queue.clone()));
        feeds.insert(name.to_owned(), Arc::downgrade(&shared));
        Ok(LivePicture { shared })
    }

    /// A picture that nobody else will ask for by name.
    ///
    /// # Errors
    /// When there are too many.
    pub fn new_picture(&self) -> Result<LivePicture, PictureError> {
        self.picture(&format!("{:016x}", random_u64()))
    }

    /// Answers a browser that wants to watch `picture`.
    ///
    /// # Errors
    /// What is wrong with the offer, or why nobody else can watch now.
    pub async fn offer(&self, picture: &str, sdp: String) -> Result<ViewerAnswer, OfferError> {
        let shared = self.feeds().get(picture).and_then(Weak::upgrade);
        let missing = || self.refused(OfferError::NoPicture(picture.to_owned()));
        let picture = LivePicture { shared: shared.ok_or_else(missing)? };
        self.admit(&picture, self.negotiate(sdp).await?)
    }

    /// The first half of [`Self::offer`], for a caller who chooses the picture by what the browser
    /// can play.
    ///
    /// # Errors
    /// What is wrong with the offer, or why nobody else can watch now.
    pub async fn negotiate(&self, sdp: String) -> Result<Opened, OfferError> {
        self.shared.queue.has_room().map_err(|error| self.refused(error))?;
        self.answer(OfferedMedia::Pictures, sdp).await.map_err(|error| self.refused(error))
    }

    /// The second half.
    ///
    /// # Errors
    /// When others have taken the last place meanwhile.
    pub fn admit(&self, picture: &LivePicture, opened: Opened) -> Result<ViewerAnswer, OfferError> {
        let (id, sdp) = (ViewerId(random_u64()), opened.answer.clone());
        let newcomer = NewViewer { id, picture: picture.shared.clone(), opened: Box::new(opened) };
        self.shared.queue.admit(newcomer).map_err(|error| self.refused(error))?;
        add(&self.shared.queue.counters.answered, 1);
        Ok(ViewerAnswer { id, sdp })
    }

    fn refused(&self, error: OfferError) -> OfferError {
        add(&self.shared.queue.counters.refused, 1);
        error
    }

    async fn answer(&self, what: OfferedMedia, sdp: String) -> Result<Opened, OfferError> {
        let turn = timeout(OFFER_TIMEOUT, self.shared.permits.acquire()).await;
        let Ok(Ok(_turn)) = turn else { return Err(OfferError::Busy) };
        let terms = self.shared.terms.clone();
        // A stranger's text is read where it holds nobody up and breaks nothing.
        let reading =
            tokio::task::spawn_blocking(move || offer::answer(&terms, what, &sdp, Instant::now()));
        reading.await.map_err(|error| OfferError::Broken(error.to_string()))?
    }

    /// Answers a device that pushes by WHIP.
    ///
    /// # Errors
    /// What is wrong with the offer.
    pub async fn publish(&self, pusher: Pusher, sdp: String) -> Result<ViewerAnswer, OfferError> {
        let (into, packets) = mpsc::channel(PUSHED_PACKETS_MAX);
        let (answer, wants_key) =
            self.open_publisher(OfferedMedia::Push, sdp, PushedInto::Stream(into)).await?;
        let (id, queue) = (answer.id, self.shared.queue.clone());
        self.shared.tasks.spawn(async move {
            pusher.run(publisher::source_format(), packets, &wants_key[0]).await;
            queue.end_publisher(id);
        });
        Ok(answer)
    }

    /// Answers a seat of a meeting that pushes its camera or its screen, in one layer or two.
    ///
    /// # Errors
    /// What is wrong with the offer.
    pub async fn publish_layers(
        &self,
        pusher: LayerPusher,
        sdp: String,
    ) -> Result<ViewerAnswer, OfferError> {
        let (into, packets) = mpsc::channel(PUSHED_PACKETS_MAX);
        let (answer, wants_key) =
            self.open_publisher(OfferedMedia::Layers, sdp, PushedInto::Layers(into)).await?;
        let (id, queue) = (answer.id, self.shared.queue.clone());
        self.shared.tasks.spawn(async move {
            pusher.run(publisher::source_format(), packets, &wants_key).await;
            queue.end_publisher(id);
        });
        Ok(answer)
    }

    async fn open_publisher(
        &self,
        what: OfferedMedia,
        sdp: String,
        into: PushedInto,
    ) -> Result<(ViewerAnswer, WantsKey), OfferError> {
        let opened = self.answer(what, sdp).await?;
        let (id, sdp) = (ViewerId(random_u64()), opened.answer.clone());
        let wants_key = WantsKey::default();
        self.shared.queue.publish(id, Publisher::new(opened, into, wants_key.clone()))?;
        Ok((ViewerAnswer { id, sdp }, wants_key))
    }

    /// Answers a seat of a meeting that wants a slot on each of its lines of video. They show
    /// nothing at first. Returns the session and the answer.
    ///
    /// # Errors
    /// What is wrong with the offer, or why nobody else can watch now.
    pub async fn open_slots(&self, sdp: String) -> Result<(SlotSession, String), OfferError> {
        let (queue, refused) = (&self.shared.queue, |error| self.refused(error));
        queue.has_room().map_err(refused)?;
        let opened = self.answer(OfferedMedia::Slots, sdp).await.map_err(refused)?;
        let answer = opened.answer.clone();
        let session = SlotSession::open(queue.clone(), opened).map_err(refused)?;
        add(&queue.counters.answered, 1);
        Ok((session, answer))
    }

    /// Answers a browser that only wants to learn whether it can connect. It offers sound both
    /// ways, is sent none, and takes no viewer's place.
    ///
    /// # Errors
    /// What is wrong with the offer, or that too many are trying.
    pub async fn probe(&self, sdp: String) -> Result<ViewerAnswer, OfferError> {
        self.count_probe()?;
        let (into, mut packets) = mpsc::channel(1);
        let (answer, _) =
            self.open_publisher(OfferedMedia::Voice, sdp, PushedInto::Stream(into)).await?;
        let (id, queue) = (answer.id, self.shared.queue.clone());
        self.shared.tasks.spawn(async move {
            let until_it_leaves = async { while packets.recv().await.is_some() {} };
            let _stayed = timeout(PROBE_LIFETIME, until_it_leaves).await;
            queue.end_publisher(id);
        });
        Ok(answer)
    }

    fn count_probe(&self) -> Result<(), OfferError> {
        let mut began = self.shared.probes.lock().unwrap_or_else(PoisonError::into_inner);
        began.retain(|at| at.elapsed() < PROBE_LIFETIME);
        if began.len() >= PROBES_MAX {
            return Err(OfferError::Busy);
        }
        began.push(Instant::now());
        Ok(())
    }

    /// `false`: there is no such publisher, or not any more.
    pub fn end_publisher(&self, id: ViewerId) -> bool {
        self.shared.queue.end_publisher(id)
    }

    /// Whether it is here, or on the way.
    pub fn has(&self, id: ViewerId) -> bool {
        self.shared.queue.has(id)
    }

    /// `false`: there is no such viewer, or not any more.
    pub fn end(&self, id: ViewerId) -> bool {
        self.shared.queue.end(id)
    }

    pub fn stats(&self) -> ViewerStats {
        let count = |number: usize| u64::try_from(number).unwrap_or(u64::MAX);
        let feeds = self.feeds().values().filter(|shared| shared.strong_count() > 0).count();
        ViewerStats {
            viewers: count(self.shared.queue.viewers()),
            feeds: count(feeds),
            deaths: self.shared.queue.restarts.deaths(),
            ..self.shared.queue.counters.read()
        }
    }
}
