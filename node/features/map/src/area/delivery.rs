//! Takes a warning's parts to their sites through the outbox, and records what became of them. The
//! outbox is in memory, so after a restart the record says what is still to be sent or stopped.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};
use weir_consensus::site::{Delivery, Order, SendOptions};
use weir_core::clock_and_random::wall;
use weir_core::consensus::Runtime;
use weir_core::records::RecordChange;
use weir_core::state::Core;
use weir_http::intents::{aborts, sign};
use weir_http::problem::Problem;
use weir_model::id::{PersonId, RecordId};
use weir_model::intent::{Intent, IntentBody, IntentRefusal, IntentStatus, Priority, Withdrawal};
use weir_model::journal::ERASED;
use weir_model::record::{RecordEntry, RecordState};

use super::record::{AreaEvent, AreaPartState, AreaRecord, part_id};
use super::state::Areas;

const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// How long a request waits for the sites. Tries go on after that.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
const ANSWER_POLL_INTERVAL: Duration = Duration::from_millis(25);
/// A disk that hangs delays a warning, or its stop, by no more than this.
const WRITE_TIMEOUT: Duration = Duration::from_secs(3);
pub(super) const OPEN_MAX: usize = 256;

/// A warning's record while a request or the background task works on it.
pub(super) struct Warning<'a> {
    areas: &'a Areas,
    pub(super) core: &'a Core,
    pub(super) id: RecordId,
    pub(super) record: AreaRecord,
    /// The disk has taken everything so far. If not, the warning goes on all the same.
    pub(super) is_recorded: bool,
    is_disk_hanging: bool,
}

impl<'a> Warning<'a> {
    /// `record` is what the disk has.
    pub(super) fn new(areas: &'a Areas, id: RecordId, mut record: AreaRecord) -> Self {
        let is_recorded = !areas.unrecorded.add_to(id, &mut record);
        Self { areas, core: &areas.core, id, record, is_recorded, is_disk_hanging: false }
    }

    pub(super) async fn read(areas: &'a Areas, id: RecordId) -> Result<Self, Problem> {
        let record = match areas.core.records.get(id).await {
            Err(_) if areas.unrecorded.ids().contains(&id) => AreaRecord::default(),
            stored => stored?,
        };
        Ok(Self::new(areas, id, record))
    }

    /// Those that are being sent or stopped, or wait for a person.
    pub(super) async fn open(areas: &'a Areas) -> Result<Vec<Self>, Problem> {
        let stored = areas.core.records.table()?.open::<AreaRecord>(None, OPEN_MAX).await?;
        let mut all: Vec<_> =
            stored.into_iter().map(|(id, record)| Self::new(areas, id, record)).collect();
        for id in areas.unrecorded.ids() {
            if all.iter().all(|one| one.id != id) {
                all.push(Self::read(areas, id).await?);
            }
        }
        all.retain(|one| one.record.is_open());
        Ok(all)
    }

    /// The fact goes to the site that gave the warning and to the centres above it.
    pub(super) async fn write(
        &mut self,
        event: AreaEvent,
        who: Option<&PersonId>,
        texts: Vec<String>,
    ) {
        let (core, at, who) = (self.core, wall(), who.cloned());
        let (node, site) = (core.membership.node(), core.config.site.clone());
        let origin = self.record.ordered.as_ref().map_or(&site, |ordered| &ordered.site);
        let told = core.directory().chain_of_command(origin);
        let mut change =
            RecordChange::<AreaRecord>::new(self.id, event.clone()).by(who.clone()).to(told);
        change.header.listed = matches!(event, AreaEvent::Ordered { .. }).then_some(at);
        change.texts.clone_from(&texts);
        let entry = RecordEntry { node, site, at, who, event, texts };
        self.record.fold(entry.clone());
        // Without any patience the fact is still queued for the journal.
        let patience = if self.is_disk_hanging { Duration::ZERO } else { WRITE_TIMEOUT };
        let written = timeout(patience, core.records.write_or_log(change)).await;
        self.is_disk_hanging |= written.is_err();
        if !written.unwrap_or(false) {
            self.is_recorded = false;
            self.areas.unrecorded.keep(self.id, entry);
        }
    }

    /// Every node makes the same intents of a record but for its own name, so each is taken once.
    pub(super) fn intents(&self) -> Vec<(u16, Intent)> {
        let Some(ordered) = &self.record.ordered else { return Vec::new() };
        let intents = self.record.parts.iter().map(|(index, part)| {
            let intent = Intent {
                id: part_id(self.id, *index),
                home: part.targets.site.clone(),
                body: IntentBody::Area(part.body(ordered.terms, &ordered.text)),
                who: ordered.who.clone(),
                via: self.core.membership.node(),
                priority: Priority::of(ordered.terms.level),
                mode: ordered.terms.mode,
                issued: ordered.at,
                not_after: ordered.not_after,
                attempt: 1,
            };
            (*index, intent)
        });
        intents.collect()
    }

    fn in_turn(&self, index: u16) -> SendOptions {
        let after = self.record.part_before(index).map(|before| part_id(self.id, before));
        SendOptions { after, ..SendOptions::default() }
    }

    /// For a new warning. Parts for which the outbox has no room are left to [`Self::resume`].
    pub(super) fn send(&self) -> Result<(), Problem> {
        for (index, intent) in self.intents() {
            let signed = sign(self.core, &intent)?;
            if self.core.outbox.start::<Runtime>(intent, signed, self.in_turn(index)).is_err() {
                break;
            }
        }
        Ok(())
    }

    /// Hands the outbox the parts that are still to be sent, and that it does not know.
    pub(super) fn resume(&self) -> Result<(), Problem> {
        let (outbox, now) = (&self.core.outbox, wall());
        let has_text = self.record.ordered.as_ref().is_some_and(|one| one.text != ERASED);
        for (index, intent) in self.intents() {
            let is_due = self.record.state(index, now) == AreaPartState::Sending;
            if is_due && has_text && now <= intent.not_after && outbox.order(&intent.id).is_none() {
                let signed = sign(self.core, &intent)?;
                let options = SendOptions { is_resumed: true, ..self.in_turn(index) };
                outbox.start::<Runtime>(intent, signed, options).map_err(Problem::busy)?;
            }
        }
        Ok(())
    }

    /// Takes back the parts of a stopped warning. `again`: also those for which that has failed.
    pub(super) async fn withdraw(&self, again: bool) -> Result<(), Problem> {
        let (Some((_, who)), outbox) = (&self.record.stopped, &self.core.outbox) else {
            return Ok(());
        };
        // The last goes first, because a part that is halted releases those that wait for it.
        for (index, intent) in self.intents().into_iter().rev() {
            let (id, state) = (intent.id, self.record.state(index, wall()));
            let is_asked = outbox.order(&id).is_some_and(|order| order.withdrawal.is_some());
            let is_due = if again { state.may_run() } else { state.is_pending() && !is_asked };
            if is_due {
                let signed = sign(self.core, &intent)?;
                let options = SendOptions { is_resumed: true, is_halted: true, after: None };
                outbox.start::<Runtime>(intent, signed, options).map_err(Problem::busy)?;
                let Some(order) = outbox.order(&id) else { continue };
                outbox
                    .withdraw::<Runtime>(&id, aborts(self.core, &order, who)?, Duration::ZERO)
                    .await;
            }
        }
        Ok(())
    }

    /// Whether this node's outbox is still at work on a part.
    fn is_under_way(&self) -> bool {
        let order = |index: &u16| self.core.outbox.order(&part_id(self.id, *index));
        self.record.parts.keys().filter_map(order).any(|order| outcome(&order).0.is_pending())
    }

    /// What the outbox knows and the record does not.
    fn news(&self) -> Vec<(AreaEvent, Vec<String>)> {
        let is_ours =
            self.record.ordered.as_ref().is_some_and(|one| one.site == self.core.config.site);
        let news = self.record.parts.iter().filter_map(|(&index, part)| {
            let known = self.record.answered(index);
            let (state, texts) = match self.core.outbox.order(&part_id(self.id, index)) {
                Some(order) => outcome(&order),
                // The node that sent it was down, or lost its disk, until the deadline had passed.
                None if is_ours => (self.record.state(index, wall()), Vec::new()),
                None => return None,
            };
            let state = match (known, state) {
                // A site forgets a run after a day, and then answers as if it had never had it.
                (AreaPartState::Started, AreaPartState::TakenBack) => AreaPartState::Finished,
                _ => state,
            };
            let event = AreaEvent::Answered { index, site: part.targets.site.clone(), state };
            (state > known && !state.is_pending()).then_some((event, texts))
        });
        news.collect()
    }

    /// Waits a moment for the sites, and records their answers.
    pub(super) async fn await_answers(&mut self) {
        let began = Instant::now();
        while self.is_under_way() && began.elapsed() < ANSWER_TIMEOUT {
            sleep(ANSWER_POLL_INTERVAL).await;
        }
        self.record_news().await;
    }

    async fn record_news(&mut self) {
        if self.news().is_empty() {
            return;
        }
        let areas = self.areas;
        let _alone = areas.answering.lock().await;
        if self.is_recorded
            && let Ok(newer) = self.core.records.get(self.id).await
        {
            self.record = newer;
        }
        self.is_recorded &= !areas.unrecorded.add_to(self.id, &mut self.record);
        for (event, texts) in self.news() {
            self.write(event, None, texts).await;
        }
    }
}

fn outcome(order: &Order) -> (AreaPartState, Vec<String>) {
    let because = |state, status: &IntentStatus| {
        let reason = status.message();
        (state, vec![reason.zh, reason.en])
    };
    let state = match (&order.withdrawal, &order.delivery) {
        (Some(Withdrawal::Asked), _) | (None, Delivery::Halted { .. }) => AreaPartState::Stopping,
        (Some(Withdrawal::TakenBack), _) => AreaPartState::TakenBack,
        (Some(Withdrawal::Stopped { .. }), _) => AreaPartState::Stopped,
        (Some(Withdrawal::Unknown), _) => AreaPartState::StopUnknown,
        (Some(Withdrawal::Stands(status)), _) => match status {
            IntentStatus::Refused(IntentRefusal::ActivationOver { .. })
            | IntentStatus::Started { .. } => AreaPartState::Finished,
            _ => return because(AreaPartState::Stands, status),
        },
        (None, Delivery::Trying { .. }) => AreaPartState::Sending,
        (None, Delivery::NotDelivered { .. }) => AreaPartState::NotDelivered,
        (None, Delivery::Unknown) => AreaPartState::Unknown,
        (None, Delivery::Judged(status)) => match status {
            IntentStatus::Started { .. } => AreaPartState::Started,
            // Another node has sent or stopped this part, and reports how that went.
            IntentStatus::Refused(IntentRefusal::IdReused) => AreaPartState::Unknown,
            _ => return because(AreaPartState::Refused, status),
        },
    };
    (state, Vec::new())
}

/// Runs for as long as the node does.
pub(super) async fn follow(areas: Arc<Areas>) {
    let mut wakeup = areas.core.records.wakeup(&areas.core.sites, LOOK_INTERVAL);
    loop {
        wakeup.wait().await;
        // What has failed is tried again when the loop next wakes by itself.
        wakeup.again_if(look(&areas).await.unwrap_or(false));
    }
}

/// Returns whether the outbox is still at work.
async fn look(areas: &Areas) -> Result<bool, Problem> {
    let (core, mut is_busy) = (&*areas.core, false);
    for mut warning in Warning::open(areas).await? {
        let Some(ordered) = warning.record.ordered.clone() else { continue };
        if ordered.node == core.membership.node() {
            let _alone = areas.ordering.lock().await;
            is_busy |= warning.resume().is_err();
        }
        if ordered.site == core.config.site || warning.is_under_way() {
            is_busy |= warning.withdraw(false).await.is_err();
        }
        is_busy |= warning.is_under_way();
        warning.record_news().await;
    }
    Ok(is_busy)
}
