//! The node as its site's fax machine. What is sent or received is a record with a PDF; the node
//! that has the site's lines makes the calls.

pub(crate) mod documents;
pub mod error;
pub(crate) mod metrics;
pub(crate) mod receiving;
pub(crate) mod route;
pub(crate) mod sending;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use tokio::sync::{OnceCell, mpsc, watch};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::config::Config;
use weir_core::files::site_files::SiteFiles;
use weir_core::ports::FaxTerminal;
use weir_core::records::{RecordChange, Records};
use weir_core::sites::Sites;
use weir_media::fax::{FaxCalls, FaxJob, FaxJobError, FaxWorker, IncomingFax};
use weir_media::leg::{Dialler, HotDeskOf};
use weir_media::rtp::Ports;
use weir_model::directory::{Directory, FaxNumber, Numbering};
use weir_model::id::{Hash, PersonId, RecordId, WallMs};
use weir_model::record::RecordState;
use weir_rules::fax::{FAX_LIFETIME_MAX_MS, Fax, FaxDocument, FaxEvent, FaxState};

use self::error::FaxError;
use self::metrics::FaxMetrics;

/// Most faxes that may wait at one site.
const WAITING_MAX: usize = 1_000;
/// Most open faxes that are read, across all sites.
const OPEN_MAX: usize = 20_000;
pub(crate) const SUBJECT_CHARS_MAX: usize = 200;
/// Calls that have come in and were not looked at yet.
const ARRIVALS_MAX: usize = 8;
const LOOK_INTERVAL: Duration = Duration::from_millis(500);
/// For what has failed: a missing package, pages that could not be stored.
const REPAIR_INTERVAL: Duration = Duration::from_secs(15);

/// A PDF, a TIFF, a PNG or a JPEG, and where it goes.
pub struct OutgoingFax {
    pub to: String,
    pub subject: String,
    pub who: Option<PersonId>,
    pub expires: WallMs,
    pub document: Vec<u8>,
}

/// A call of this node, from before it is made or answered until its end is written down.
struct ActiveFax {
    is_incoming: bool,
    /// The far side's.
    number: String,
    /// The line or the telephone that it goes over at the moment.
    device: String,
    stop: CancellationToken,
    is_preempted: bool,
}

#[derive(Default)]
struct FaxCounters {
    sent: AtomicU64,
    unsent: AtomicU64,
    received: AtomicU64,
    incomplete: AtomicU64,
}

type OpenFaxes = Arc<Vec<(RecordId, Fax)>>;

pub struct FaxMachine {
    records: Records,
    sites: Sites,
    numbering: Numbering,
    folder: PathBuf,
    files: Arc<SiteFiles>,
    /// Made empty at its first use.
    work_folder: OnceCell<PathBuf>,
    /// Where the node's file has `[sip]`.
    calls: OnceLock<FaxCalls>,
    /// What the last probe found. `None`: there was none yet.
    probed: Mutex<Option<Result<(), FaxJobError>>>,
    /// One document at a time. The last is remembered, as a mailing sends the same many times.
    converted: tokio::sync::Mutex<Option<(Hash, FaxDocument)>>,
    /// Held from reading a record to writing what follows from it.
    deciding: tokio::sync::Mutex<()>,
    active: Mutex<BTreeMap<RecordId, ActiveFax>>,
    /// This site's, as they were last read.
    open: watch::Sender<OpenFaxes>,
    counters: FaxCounters,
}

/// Clones share the same state.
#[derive(Clone)]
pub struct Faxes(Arc<FaxMachine>);

impl Deref for Faxes {
    type Target = FaxMachine;

    fn deref(&self) -> &FaxMachine {
        &self.0
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Faxes {
    pub fn new(config: &Config, records: &Records, files: &Arc<SiteFiles>) -> Self {
        let folder = config.data.join("faxes");
        let (work_folder, calls, probed, converted, deciding, active, open, counters) =
            Default::default();
        Self(Arc::new(FaxMachine {
            records: records.clone(),
            sites: files.sites.clone(),
            numbering: config.numbering(),
            files: files.clone(),
            folder,
            work_folder,
            calls,
            probed,
            converted,
            deciding,
            active,
            open,
            counters,
        }))
    }

    /// Once the records are open.
    pub fn start(&self) {
        let faxes = self.clone();
        self.sites.tasks.spawn(self.sites.stop.clone().run_until_cancelled_owned(async move {
            let Ok(table) = faxes.records.table() else { return };
            // Else an attempt that was written just before a power cut would be made again.
            table.caught_up().await;
            tokio::join!(faxes.follow_records(), faxes.maintain());
        }));
    }

    fn directory(&self) -> Arc<Directory> {
        self.sites.agreed.borrow().state.directory.clone()
    }

    /// The number from which it sends.
    ///
    /// # Errors
    /// When this node is no fax machine, as far as is known.
    pub(crate) fn own_number(&self) -> Result<(String, FaxNumber), FaxError> {
        let own = self.directory().fax_number_of(&self.sites.own).ok_or(FaxError::NoFaxNumber)?;
        self.calls.get().ok_or(FaxError::NoSip)?;
        lock(&self.probed).clone().transpose()?;
        Ok(own)
    }

    pub(crate) fn is_available(&self) -> bool {
        self.own_number().is_ok()
    }

    /// Why a site that has a fax number cannot use it at this node.
    pub fn fault(&self) -> Option<String> {
        match self.own_number() {
            Err(FaxError::NoSip) if !self.sites.has_devices() => None,
            Ok(_) | Err(FaxError::NoFaxNumber) => None,
            Err(error) => Some(error.to_string()),
        }
    }

    /// Returns once the fax is durable; it is then tried until it expires, for a week at most. The
    /// same id again changes nothing.
    ///
    /// # Errors
    /// When the number or the document cannot be used, or this node is no fax machine.
    pub async fn send(&self, id: RecordId, fax: OutgoingFax) -> Result<(), FaxError> {
        if self.records.get::<Fax>(id).await?.heading.is_some() {
            return Ok(());
        }
        let OutgoingFax { to, subject, who, expires, document } = fax;
        let to = self.check_destination(&to)?;
        let document = self.convert(document).await?;
        let queued = FaxEvent::Queued { document, expires: capped(expires), repeats: None };
        self.queue(id, queued, who, [to, subject]).await
    }

    /// Sends the pages of the fax `of` as the new fax `id`.
    ///
    /// # Errors
    /// As [`Self::send`], and when its pages cannot be had.
    pub(crate) async fn send_again(
        &self,
        id: RecordId,
        of: RecordId,
        document: FaxDocument,
        who: Option<PersonId>,
        expires: WallMs,
        [to, subject]: [String; 2],
    ) -> Result<(), FaxError> {
        let to = self.check_destination(&to)?;
        self.pdf(document).await?;
        let document = FaxDocument { holder: self.sites.me, ..document };
        let queued = FaxEvent::Queued { document, expires: capped(expires), repeats: Some(of) };
        self.queue(id, queued, who, [to, subject]).await
    }

    async fn queue(
        &self,
        id: RecordId,
        queued: FaxEvent,
        who: Option<PersonId>,
        [to, subject]: [String; 2],
    ) -> Result<(), FaxError> {
        let _alone = self.deciding.lock().await;
        if self.records.get::<Fax>(id).await?.heading.is_none() {
            let texts = vec![to, subject.chars().take(SUBJECT_CHARS_MAX).collect()];
            self.write_first(id, clock_and_random::wall(), queued, who, texts).await?;
        }
        Ok(())
    }

    /// One that waits is not sent, and a call that is under way is hung up. What has ended stays.
    pub async fn cancel(&self, id: RecordId, who: Option<PersonId>) {
        let is_open =
            |fax: &Fax| matches!(fax.state(), Some(FaxState::Waiting | FaxState::Sending));
        let applies = |fax: &Fax| is_open(fax) && fax.cancelled.is_none();
        if let Err(error) = self.change(id, applies, FaxEvent::Cancelled, who, Vec::new()).await {
            tracing::warn!(%id, %error, "传真未能取消 / a fax was not cancelled");
        }
    }

    /// Writes an event if it `applies` to the fax as it is now, and says whether it did. The site
    /// of the fax and the centres above it are told.
    ///
    /// # Errors
    /// When the journal takes no facts.
    pub async fn change(
        &self,
        id: RecordId,
        applies: impl FnOnce(&Fax) -> bool,
        event: FaxEvent,
        who: Option<PersonId>,
        texts: Vec<String>,
    ) -> Result<bool, RecordError> {
        let _alone = self.deciding.lock().await;
        let fax: Fax = self.records.get(id).await?;
        let Some(heading) = fax.heading.as_ref().filter(|_| applies(&fax)) else {
            return Ok(false);
        };
        let told = self.directory().chain_of_command(&heading.site);
        let mut change = RecordChange::<Fax>::new(id, event).by(who).to(told);
        change.texts = [heading.number.clone()].into_iter().chain(texts).collect();
        self.records.write(change).await.map(|()| true)
    }

    async fn write_first(
        &self,
        id: RecordId,
        at: WallMs,
        event: FaxEvent,
        who: Option<PersonId>,
        texts: Vec<String>,
    ) -> Result<(), RecordError> {
        let told = self.directory().chain_of_command(&self.sites.own);
        let mut change = RecordChange::<Fax>::new(id, event).by(who).to(told);
        (change.header.listed, change.texts) = (Some(at), texts);
        self.records.write(change).await
    }

    /// Open faxes of all sites that are known here.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn read_open(&self) -> Result<Vec<(RecordId, Fax)>, RecordError> {
        self.records.table()?.open(None, OPEN_MAX).await
    }

    async fn follow_records(&self) {
        let mut seen = None;
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL);
        loop {
            let table = self.records.table().ok();
            let changes =
                Some(table.and_then(|one| one.changes().borrow().get(Fax::KIND).copied()));
            if changes != seen
                && let Ok(mut open) = self.records.open_to_act_on::<Fax>(OPEN_MAX).await
            {
                let site = Some(&self.sites.own);
                open.retain(|(_, fax)| fax.heading.as_ref().map(|one| &one.site) == site);
                open.sort_by_key(|(_, fax)| fax.heading.as_ref().map(|one| one.at));
                self.open.send_replace(Arc::new(open));
                seen = changes;
            }
            if let Err(error) = self.send_due().await {
                tracing::warn!(%error, "传真暂停发送 / no fax is sent for now");
                sleep(REPAIR_INTERVAL).await;
            }
            // An open fax waits for its time and for a free line.
            wakeup.again_if(changes != seen || !self.open.borrow().is_empty());
            wakeup.wait().await;
        }
    }

    async fn maintain(&self) {
        let mut repair_at = Instant::now();
        let mut wakeup = self.sites.wakeup(LOOK_INTERVAL);
        loop {
            let is_due = repair_at <= Instant::now();
            let needs_probe =
                lock(&self.probed).as_ref().is_none_or(|last| last.is_err() && is_due);
            let has_number = || self.directory().fax_number_of(&self.sites.own).is_some();
            if needs_probe && self.calls.get().is_some() && has_number() {
                let probed = FaxWorker::start("/".as_ref(), &FaxJob::Probe).await.map(drop);
                *lock(&self.probed) = Some(probed);
            }
            if is_due {
                self.store_left_over().await;
                repair_at = Instant::now() + REPAIR_INTERVAL;
            }
            wakeup.at(repair_at);
            wakeup.wait().await;
        }
    }

    /// Calls that are bringing a fax.
    pub(crate) fn receiving(&self) -> usize {
        lock(&self.active).values().filter(|one| one.is_incoming).count()
    }

    fn count_open(&self, states: &[FaxState]) -> usize {
        let has_state = |fax: &Fax| fax.state().is_some_and(|state| states.contains(&state));
        self.open.borrow().iter().filter(|(_, fax)| has_state(fax)).count()
    }

    pub(crate) fn metrics(&self) -> FaxMetrics {
        let load = |counter: &AtomicU64| counter.load(std::sync::atomic::Ordering::Relaxed);
        let FaxCounters { sent, unsent, received, incomplete } = &self.counters;
        FaxMetrics {
            is_available: self.is_available(),
            waiting: self.count_open(&[FaxState::Waiting, FaxState::Sending]) as u64,
            unhandled: self.count_open(&[FaxState::Received]) as u64,
            calls: vec![
                ("sent", load(sent)),
                ("unsent", load(unsent)),
                ("received", load(received)),
                ("incomplete", load(incomplete)),
            ],
        }
    }
}

fn capped(expires: WallMs) -> WallMs {
    expires.min(clock_and_random::wall().plus_ms(FAX_LIFETIME_MAX_MS))
}

/// What other machines show as ours.
fn station_id((number, fax): &(String, FaxNumber)) -> String {
    fax.station_id.clone().unwrap_or_else(|| number.clone())
}

/// The far side chooses these bytes; they end up in journals and on screens.
fn printable(text: &str) -> String {
    let kept = text.chars().filter(|letter| letter.is_ascii_graphic() || *letter == ' ');
    kept.take(64).collect::<String>().trim().to_owned()
}

impl FaxTerminal for Faxes {
    fn connect(&self, dialler: &Dialler, ports: Ports) -> mpsc::Sender<IncomingFax> {
        // Only the machine itself rings, not its owner's console or hot desk.
        let dialler = Dialler { phones: None, hot_desks: HotDeskOf::default(), ..dialler.clone() };
        let (Sites { tasks, stop, .. }, (arrived, arrivals)) =
            (&self.sites, mpsc::channel(ARRIVALS_MAX));
        let calls = self.calls.get_or_init(|| FaxCalls { dialler, ports, tasks: tasks.clone() });
        let answering = self.clone().answer_calls(calls.clone(), arrivals);
        tasks.spawn(stop.clone().run_until_cancelled_owned(answering));
        arrived
    }

    fn preempt(&self, line: &str) -> bool {
        let mut active = lock(&self.active);
        let on_line =
            active.values_mut().filter(|one| one.device == line && !one.stop.is_cancelled());
        let Some(fax) = on_line.min_by_key(|one| one.is_incoming) else { return false };
        fax.is_preempted = true;
        fax.stop.cancel();
        true
    }
}
