//! Records at this node: the table, what of it screens show all the time, and the one way to write
//! an event.

pub mod alarms;
pub mod catalogue;
pub mod delivery;
pub mod kind;
pub(crate) mod own_kinds;
pub mod recovery;
pub mod runs;
pub mod searched;
pub mod shifts;
pub(crate) mod unrecorded;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{FutureExt, StreamExt};
use tokio::sync::{SetOnce, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::{InboxFull, JournalError, RecordError, RecordTable, Site};
use weir_dispatch::alarm::Alarm;
use weir_dispatch::recovery::SiteRecovery;
use weir_model::codec::DecodeError;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::journal::{About, FACT_MAX_BYTES, RecordEvent, TEXTS_MAX_BYTES};
use weir_model::record::{RecordHeader, RecordState};
use weir_rules::emergency_mode::{EmergencyMode, EmergencyModeEvent};
use weir_rules::shift::Shift;

use self::catalogue::{Catalogue, DeclarationError};
use self::kind::RecordKind;
use crate::clock_and_random;
use crate::sites::Sites;
use crate::wakeup::{self, Wakeup};

/// Open alarms that screens show.
const ALARMS_MAX: usize = 500;
/// More than there are sites.
const MODES_MAX: usize = 4_096;
/// An event with its header, as JSON. The rest of a fact is its place in the journal and its seal.
pub const EVENT_MAX_BYTES: usize = FACT_MAX_BYTES - 400;
/// Their salt and their count.
const TEXTS_OVERHEAD_BYTES: usize = 18;

pub type OpenAlarms = Arc<Vec<(RecordId, Alarm)>>;
/// The sites at which it is on.
pub type EmergencyModes = Arc<BTreeMap<SiteId, EmergencyMode>>;

/// An event with all that goes into its fact.
pub struct RecordChange<R: RecordState> {
    pub record: RecordId,
    pub event: R::Event,
    pub header: RecordHeader,
    pub texts: Vec<String>,
    pub about: Option<About>,
}

impl<R: RecordState> RecordChange<R> {
    pub fn new(record: RecordId, event: R::Event) -> Self {
        Self { record, event, header: RecordHeader::default(), texts: Vec::new(), about: None }
    }

    pub fn by(mut self, who: Option<PersonId>) -> Self {
        self.header.who = who;
        self
    }

    pub fn to(mut self, sites: impl IntoIterator<Item = SiteId>) -> Self {
        self.header.to.extend(sites);
        self
    }
}

/// The journal takes a fact that it cannot hold for a failed disk, and then records nothing more.
fn check_length(event: &RecordEvent) -> Result<(), JournalError> {
    let stored = |text: &String| text.len() + if text.len() < 128 { 1 } else { 2 };
    let texts = TEXTS_OVERHEAD_BYTES + event.texts.iter().map(stored).sum::<usize>();
    let lengths = [
        ("event", event.body.len() + event.texts.len(), EVENT_MAX_BYTES),
        ("texts of a fact", texts, TEXTS_MAX_BYTES),
    ];
    match lengths.into_iter().find(|(_, len, max)| len > max) {
        Some((what, len, max)) => {
            Err(JournalError::Chain(DecodeError::TooLong { what, len, max }.into()))
        }
        None => Ok(()),
    }
}

/// Reads and writes this node's records; clones share them. Telephones come up before the journal,
/// so it has no table at first.
#[derive(Clone)]
pub struct Records {
    own: SiteId,
    pub(crate) catalogue: Catalogue,
    table: Arc<SetOnce<RecordTable<RocksDisk>>>,
    alarms: Arc<watch::Sender<OpenAlarms>>,
    /// Acknowledged and cleared, but still shelved. A restart forgets them.
    closed_shelved: Arc<watch::Sender<OpenAlarms>>,
    unrecorded: Arc<std::sync::Mutex<unrecorded::UnrecordedAlarms>>,
    /// So that an older list of alarms never replaces a newer one.
    showing: Arc<tokio::sync::Mutex<()>>,
    modes: Arc<watch::Sender<EmergencyModes>>,
    /// The site's current shift and the next, by their starts: calls cannot wait for the disk.
    shifts: Arc<watch::Sender<BTreeMap<WallMs, Shift>>>,
    recovery: Arc<watch::Sender<recovery::RecoveryStatus>>,
}

impl Records {
    /// Takes the `RECORDS` of each feature. No other kind can be written.
    pub fn new(own: SiteId, features: &[&[RecordKind]]) -> Result<Self, DeclarationError> {
        let catalogue = Catalogue::new(&[own_kinds::RECORDS, &features.concat()].concat())?;
        let (table, alarms, showing, modes, shifts, recovery) = Default::default();
        let (unrecorded, closed_shelved) = Default::default();
        Ok(Self {
            own,
            catalogue,
            table,
            alarms,
            closed_shelved,
            unrecorded,
            showing,
            modes,
            shifts,
            recovery,
        })
    }

    pub async fn start(
        &self,
        site: &Site<RocksDisk>,
        sites: &Sites,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) {
        let kinds: Vec<_> =
            self.catalogue.all().iter().filter_map(|kind| kind.open_test()).collect();
        let table = RecordTable::new(sites.me, site.clone(), sites.agreed.clone(), &kinds);
        let search = site.reader().replacement(sites.me).await.ok().flatten();
        self.recovery.send_modify(|all| all.started = clock_and_random::wall());
        self.set_restoring(search.filter(|one| !one.is_intact).map(|one| one.began));
        // There is one for the node's life.
        let _ = self.table.set(table.clone());
        self.recall_unrecorded(&site.reader().unrecorded().await).await;
        self.show_recovery().await;
        self.show_modes().await;
        let directory = sites.agreed.borrow().state.directory.clone();
        self.show_alarms().await;
        self.load_shifts(&directory).await;
        tasks.spawn(table.clone().follow(stop.clone()));
        tasks.spawn(delivery::deliver(table.clone(), sites.clone(), stop.clone()));
        tasks.spawn(stop.clone().run_until_cancelled_owned(self.clone().record_late()));
        tasks.spawn(self.clone().show(table, stop.clone()));
    }

    pub fn table(&self) -> Result<&RecordTable<RocksDisk>, RecordError> {
        self.table.get().ok_or(RecordError::Busy(InboxFull))
    }

    /// Wakes as [`Sites::wakeup`] does, when the table opens, and when a record, the list of open
    /// alarms or the site's recovery changes.
    pub fn wakeup(&self, sites: &Sites, interval: Duration) -> Wakeup {
        let table = self.table.clone();
        let written = async move {
            let mut changes = table.wait().await.changes();
            changes.mark_changed();
            wakeup::changes(changes)
        };
        let shown = sites.wakeup(interval).on(self.alarm_changes()).on(self.recovery_changes());
        shown.on_each(written.flatten_stream().boxed())
    }

    pub async fn get<R: RecordState>(&self, record: RecordId) -> Result<R, RecordError> {
        self.table()?.get(record).await
    }

    /// Synced on return. The site's own nodes get it with the journal.
    pub async fn write<R: RecordState>(
        &self,
        mut change: RecordChange<R>,
    ) -> Result<(), RecordError> {
        change.header.to.retain(|site| *site != self.own);
        self.write_as_addressed(change).await
    }

    pub async fn write_as_addressed<R: RecordState>(
        &self,
        change: RecordChange<R>,
    ) -> Result<(), RecordError> {
        self.append(change, false).await
    }

    async fn append<R: RecordState>(
        &self,
        change: RecordChange<R>,
        has_happened: bool,
    ) -> Result<(), RecordError> {
        let RecordChange { record, event, mut header, texts, about } = change;
        self.catalogue.require(R::KIND)?;
        self.table()?.require_level(R::level(&event))?;
        header.to.sort();
        header.to.dedup();
        let event = RecordEvent::new::<R>(record, header, &event, texts);
        check_length(&event)?;
        self.table()?.write(event, about, has_happened).await
    }

    /// For what goes on whether or not it is written down.
    pub async fn write_or_log<R: RecordState>(&self, mut change: RecordChange<R>) -> bool {
        change.header.to.retain(|site| *site != self.own);
        let written = self.append(change, true).await;
        if let Err(error) = &written {
            tracing::warn!(kind = R::KIND, %error, "一条记录未能写入 / a record was not written");
        }
        written.is_ok()
    }

    async fn show(self, table: RecordTable<RocksDisk>, stop: CancellationToken) {
        let (mut changes, mut shown) = (table.changes(), [None; 3]);
        loop {
            let count = |kind| Some(changes.borrow().get(kind).copied());
            let now = [Alarm::KIND, EmergencyMode::KIND, SiteRecovery::KIND].map(count);
            let [alarms, modes, recovery] = now;
            let [alarms_shown, modes_shown, recovery_shown] = std::mem::replace(&mut shown, now);
            if recovery != recovery_shown {
                self.show_recovery().await;
            }
            if alarms != alarms_shown {
                self.show_alarms().await;
            }
            if modes != modes_shown {
                self.show_modes().await;
            }
            if !matches!(stop.run_until_cancelled(changes.changed()).await, Some(Ok(()))) {
                return;
            }
        }
    }

    /// What cannot be read stays as it was shown.
    async fn show_alarms(&self) {
        let Ok(table) = self.table() else { return };
        let _alone = self.showing.lock().await;
        let stored = table.open(None, ALARMS_MAX).await;
        let mut open = stored.unwrap_or_else(|_| self.alarms().to_vec());
        self.add_unrecorded(&mut open);
        self.recovery().filter(&mut open, (table.node(), &self.own));
        self.keep_closed_shelved(&open).await;
        self.alarms.send_replace(Arc::new(open));
    }

    async fn show_modes(&self) {
        let Ok(table) = self.table() else { return };
        if let Ok(open) = table.open::<EmergencyMode>(None, MODES_MAX).await {
            let by_site = open.into_iter().filter_map(|(_, one)| Some((one.site.clone()?, one)));
            self.modes.send_replace(Arc::new(by_site.collect()));
        }
    }

    /// The newest first.
    pub fn alarms(&self) -> OpenAlarms {
        self.alarms.borrow().clone()
    }

    pub fn alarm_changes(&self) -> watch::Receiver<OpenAlarms> {
        self.alarms.subscribe()
    }

    pub fn recovery_changes(&self) -> watch::Receiver<recovery::RecoveryStatus> {
        self.recovery.subscribe()
    }

    pub fn emergency_modes(&self) -> watch::Receiver<EmergencyModes> {
        self.modes.subscribe()
    }

    /// Whether emergency mode is on at this node's site.
    pub fn is_emergency_mode(&self) -> bool {
        self.modes.borrow().contains_key(&self.own)
    }

    /// Another site does so as soon as it hears of it. All are told: any may switch it next.
    pub async fn set_emergency_mode(
        &self,
        site: &SiteId,
        directory: &Directory,
        on: bool,
        who: Option<PersonId>,
    ) -> Result<(), RecordError> {
        let id = EmergencyMode::id(site);
        let known: EmergencyMode = self.get(id).await?;
        // What is known of another site may be old.
        if known.mode.on != on || *site != self.own {
            let event =
                EmergencyModeEvent::Switched { site: site.clone(), mode: known.mode.set(on) };
            let change = RecordChange::<EmergencyMode>::new(id, event).by(who);
            self.write(change.to(directory.sites.keys().cloned())).await?;
            self.show_modes().await;
        }
        Ok(())
    }
}
