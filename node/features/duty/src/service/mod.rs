//! What a site does for its duty room by itself: it notes who has the shift, watches for lost
//! sites, and takes part in roll calls.

pub(crate) mod lost_sites;
pub(crate) mod roll_calls;

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::password::Passwords;
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_exchange::setup::ExchangeServices;
use weir_exchange::telephony::number_settings::NumberSettingsTable;
use weir_media::callout::CalloutOutcome;
use weir_model::directory::Directory;
use weir_model::journal::EffectResult;
use weir_model::record::RecordState;
use weir_plans::effects::people::People;
use weir_rules::shift::{Shift, ShiftChange};

use crate::store::change_shift;

const LOOK_INTERVAL: Duration = Duration::from_millis(500);
/// How long each telephone rings.
const RING_TIMEOUT: Duration = Duration::from_secs(30);
/// How long to wait before ringing a busy or unreachable telephone again.
const RETRY_DELAY: Duration = Duration::from_secs(30);

fn is_busy(ended: &EffectResult) -> bool {
    matches!(ended, EffectResult::Failed { why } if *why == CalloutOutcome::Busy.code())
}

/// Roll calls of this site's duty room.
#[derive(Debug, Default)]
pub struct RollCallCounters {
    pub answered: AtomicU64,
    pub missed: AtomicU64,
}

/// Clones share the same state.
#[derive(Clone)]
pub struct Duty {
    pub records: Records,
    pub sites: Sites,
    pub people: People,
    /// Absent where the node's file has no `[sip]`.
    pub numbers: Option<NumberSettingsTable>,
    pub passwords: Passwords,
    pub counters: Arc<RollCallCounters>,
}

impl Duty {
    pub fn new(people: &People, exchange: &ExchangeServices, passwords: &Passwords) -> Self {
        Self {
            records: people.messages.records.clone(),
            sites: people.messages.sites.clone(),
            people: people.clone(),
            numbers: exchange.telephony.as_ref().map(|one| one.numbers.clone()),
            passwords: passwords.clone(),
            counters: Arc::default(),
        }
    }

    pub fn start(&self, tasks: &TaskTracker, stop: &CancellationToken) {
        let (duty, stop) = (self.clone(), stop.clone());
        tasks.spawn(async move {
            let all = async {
                let roll_calls = duty.follow_roll_calls(&stop);
                tokio::join!(duty.follow_shifts(), duty.watch_other_sites(), roll_calls)
            };
            stop.run_until_cancelled(all).await;
        });
    }

    fn directory(&self) -> Arc<Directory> {
        self.sites.agreed.borrow().state.directory.clone()
    }

    /// How often records of a kind have changed.
    fn changes_of(&self, kind: &str) -> Option<u64> {
        self.records.table().ok()?.changes().borrow().get(kind).copied()
    }

    async fn follow_shifts(&self) {
        let mut seen = None;
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL);
        loop {
            let directory = self.directory();
            if let Some(schedule) = directory.duty_schedule(&self.sites.own) {
                let planned = schedule.shift_at(clock_and_random::wall());
                wakeup.when_clock_leaves(planned.starts..planned.ends);
                let changes = (self.changes_of(Shift::KIND), directory.version);
                let now = Some((planned, changes, self.sites.has_devices()));
                if now != seen {
                    self.records.load_shifts(&directory).await;
                    if let Err(error) = self.note_team(&directory).await {
                        tracing::warn!(%error, "当班人员未能记录 / the shift's team was not recorded");
                    }
                    seen = now;
                }
            }
            wakeup.wait().await;
        }
    }

    async fn note_team(&self, directory: &Directory) -> Result<(), RecordError> {
        let shift =
            self.records.shift(directory, &self.sites.own, clock_and_random::wall()).await?;
        let (ends, team) = (shift.planned.ends, shift.planned.team.clone());
        let noted = shift.record.staffed.as_ref();
        let is_noted =
            noted.map_or(team.officers.is_empty(), |one| (one.1, &one.2) == (ends, &team));
        // A clock that was set back would note it for ever.
        let is_newer = noted.is_none_or(|(at, ..)| *at < clock_and_random::wall());
        if is_noted || !is_newer || !self.sites.has_devices() {
            return Ok(());
        }
        let staffed = ShiftChange::Staffed { ends, team };
        change_shift(&self.records, directory, &shift, None, staffed, Vec::new()).await
    }
}
