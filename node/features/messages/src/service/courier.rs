//! Carries out what the rules say about the messages that this site holds. Each outlet has one
//! batch under way at a time, so a slow mail server holds up no SMS. A batch that only waits to
//! try the rest of a long SMS again is set aside, so one number's limit holds up no other.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::{Id, JoinSet};
use tokio::time::Instant;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::records::alarms::NewAlarm;
use weir_core::wakeup::Wakeup;
use weir_dispatch::alarm::{Alarm, AlarmCause};
use weir_model::id::{RecordId, SiteId, WallMs};
use weir_model::record::RecordState;
use weir_rules::message::{
    Addressee, Courier, CourierMove, DeliveryState, MessageEvent, OutgoingMessage, OutletCondition,
    retry_delay_ms,
};

use super::sending::{BatchEnd, Parcel};
use super::{MESSAGES_OPEN_MAX, Messages, is_reminder, wording};
use crate::outlets::open::{OutletName, Outlets, outlet_name};
use crate::outlets::site::SiteOutlets;

/// The kind of the alarm for a message that did not reach everybody.
pub const NOT_SENT: &str = "message_not_sent";
const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// Failures that come together make one alarm.
const GATHER_DELAY_MS: u64 = 15_000;
/// Batches in a row that were not taken, before another site is asked.
const FAILURES_MAX: u32 = 3;
/// A younger batch may not have reached its outlet yet.
const SET_ASIDE_DELAY: Duration = Duration::from_secs(2);
const SET_ASIDE_MAX: usize = 32;

struct RunningBatch {
    task: Id,
    began: Instant,
    addressees: Vec<(RecordId, usize)>,
}

#[derive(Default)]
struct OutletUse {
    batch: Option<RunningBatch>,
    set_aside: Vec<RunningBatch>,
    failures: u32,
    rests_until: Option<Instant>,
}

impl OutletUse {
    fn set_batch_aside(&mut self, now: Instant) {
        if self.set_aside.len() < SET_ASIDE_MAX {
            self.set_aside.extend(self.batch.take_if(|one| now >= one.began + SET_ASIDE_DELAY));
        }
    }

    fn is_busy_for(&self, addressee: (RecordId, usize)) -> bool {
        self.batch.is_some() || self.set_aside.iter().any(|one| one.addressees.contains(&addressee))
    }

    fn note_end(&mut self, task: Id, end: BatchEnd) {
        let aside = self.set_aside.extract_if(.., |one| one.task == task).next();
        if self.batch.take_if(|one| one.task == task).or(aside).is_none() {
            return;
        }
        self.failures = match end {
            BatchEnd::Taken | BatchEnd::Pending => 0,
            BatchEnd::NotTaken => self.failures.saturating_add(1),
        };
        // Never longer than a minute: the next message may be urgent.
        let rest = Duration::from_millis(retry_delay_ms(self.failures.min(6)));
        self.rests_until = Some(Instant::now() + rest);
    }
}

/// Notes the batches that end, until one has an outcome or it is time to look.
async fn wait_for_next_look(
    batches: &mut JoinSet<BatchEnd>,
    uses: &mut BTreeMap<OutletName, OutletUse>,
    wakeup: &mut Wakeup,
) {
    loop {
        let next = async {
            match batches.join_next_with_id().await {
                Some(ended) => ended.unwrap_or_else(|error| (error.id(), BatchEnd::NotTaken)),
                None => std::future::pending().await,
            }
        };
        let (task, end) = tokio::select! {
            biased;
            ended = next => ended,
            () = wakeup.wait() => return,
        };
        uses.values_mut().for_each(|one| one.note_end(task, end));
        // Looking at once would ask about a fax without pause for as long as it takes.
        if end != BatchEnd::Pending {
            return;
        }
    }
}

pub struct MessageCourier {
    messages: Messages,
    site_outlets: SiteOutlets,
    /// As they were when this look began.
    outlets: Arc<Outlets>,
    uses: BTreeMap<OutletName, OutletUse>,
    batches: JoinSet<BatchEnd>,
    /// The oldest first, as of this change of the table.
    open: (Option<u64>, Vec<(RecordId, Arc<OutgoingMessage>)>),
}

impl MessageCourier {
    pub fn new(messages: Messages, site_outlets: SiteOutlets) -> Self {
        let (uses, batches, open) = Default::default();
        Self { messages, outlets: site_outlets.usable(), site_outlets, uses, batches, open }
    }

    pub async fn run(mut self) {
        self.messages.caught_up().await;
        let wakeup = self.messages.records.wakeup(&self.messages.sites, LOOK_INTERVAL);
        let mut wakeup = wakeup.on(self.site_outlets.table.subscribe());
        loop {
            wait_for_next_look(&mut self.batches, &mut self.uses, &mut wakeup).await;
            self.update_outlets();
            if self.messages.sites.has_devices()
                && let Err(error) = self.look().await
            {
                tracing::debug!(%error, "the messages were not read");
                wakeup.again();
            }
            // An open message depends on the time, on its outlet and on which sites are heard.
            wakeup.again_if(!self.open.1.is_empty() || self.has_accounts());
        }
    }

    /// An outlet whose settings were corrected is tried at once.
    fn update_outlets(&mut self) {
        let before = std::mem::replace(&mut self.outlets, self.site_outlets.usable());
        for (name, one) in &mut self.uses {
            if before.get(name).map(Arc::as_ptr) != self.outlets.get(name).map(Arc::as_ptr) {
                (one.failures, one.rests_until) = (0, None);
            }
        }
    }

    /// Plans send through the same accounts, so one may be refused while no message is open.
    fn has_accounts(&self) -> bool {
        self.outlets
            .names()
            .any(|name| self.outlets.get(name).is_some_and(|one| one.health().is_some()))
    }

    fn free_idle_outlets(&mut self) {
        for (name, one) in &mut self.uses {
            if self.outlets.get(name).is_some_and(|outlet| outlet.is_idle()) {
                one.set_batch_aside(Instant::now());
            }
        }
    }

    fn condition(&self, name: &OutletName, addressee: (RecordId, usize)) -> OutletCondition {
        let rests = |one: &OutletUse| one.rests_until.is_some_and(|until| Instant::now() < until);
        let health = self.outlets.get(name).and_then(|outlet| outlet.health());
        match self.uses.get(name) {
            _ if self.outlets.get(name).is_none() => OutletCondition::Missing,
            Some(one) if one.is_busy_for(addressee) => OutletCondition::Busy,
            _ if health.is_some_and(|one| one.is_paused) => OutletCondition::Paused,
            Some(one) if rests(one) && one.failures >= FAILURES_MAX => OutletCondition::Down,
            Some(one) if rests(one) => OutletCondition::BackingOff,
            _ => OutletCondition::Ready,
        }
    }

    async fn read(&mut self) -> Result<(), RecordError> {
        let changes = self.messages.records.table()?.changes();
        let change = Some(changes.borrow().get(OutgoingMessage::KIND).copied().unwrap_or_default());
        if change != self.open.0 {
            let records = &self.messages.records;
            let mut open = records.open_to_act_on::<OutgoingMessage>(MESSAGES_OPEN_MAX).await?;
            open.sort_by_key(|(_, message)| message.composed().map(|one| one.at));
            self.open = (change, open.into_iter().map(|(id, one)| (id, Arc::new(one))).collect());
        }
        Ok(())
    }

    async fn show_health(&self) {
        let mut blocked = 0;
        for name in self.outlets.names() {
            if let Some(health) = self.outlets.get(name).and_then(|outlet| outlet.health()) {
                blocked += u64::from(health.blocked.is_some());
                self.messages.show_health(name.0, health).await;
            }
        }
        let channels: Vec<_> = self.outlets.names().map(|name| name.0).collect();
        self.messages.clear_removed_accounts(&channels).await;
        self.messages.counters.send_modify(|counters| counters.blocked_outlets = blocked);
    }

    async fn look(&mut self) -> Result<(), RecordError> {
        self.show_health().await;
        self.read().await?;
        self.free_idle_outlets();
        let (messages, now) = (self.messages.clone(), clock_and_random::wall());
        let is_reachable = |site: &SiteId| messages.sites.reaches(site);
        let courier = Courier { site: &messages.sites.own, now, is_reachable: &is_reachable };
        let (mut due, mut waiting) = (BTreeMap::<OutletName, Vec<Parcel>>::new(), 0);
        let mut oldest_ms = 0;
        for (id, message) in &self.open.1 {
            let (Some(composed), mut notes) = (message.composed(), Vec::new()) else { continue };
            for (nth, addressee, progress) in message.deliveries() {
                let (name, status) = (outlet_name(addressee), progress.status.clone());
                if !status.state.is_final() && status.holder == *courier.site {
                    (waiting, oldest_ms) = (waiting + 1, now.since(composed.at).max(oldest_ms));
                }
                let condition = self.condition(&name, (*id, nth));
                match courier.next(
                    &composed.terms,
                    message.is_cancelled,
                    addressee,
                    &progress,
                    condition,
                ) {
                    Some(CourierMove::RecordStatus(status, reason)) => {
                        notes.push((nth, status, reason))
                    }
                    Some(CourierMove::QueryOutcome) if self.outlets.get(&name).is_none() => {
                        notes.push((
                            nth,
                            status.next_revision(DeliveryState::Unknown),
                            String::new(),
                        ));
                    }
                    Some(CourierMove::Send | CourierMove::QueryOutcome) => {
                        let parcel = Parcel { id: *id, message: message.clone(), nth, status };
                        due.entry(name).or_default().push(parcel);
                    }
                    None => {}
                }
            }
            messages.progress(*id, message, notes).await?;
            if composed.site == *courier.site {
                self.raise_for_missed(*id, message, now).await?;
                if message.is_settled() {
                    messages.mark(*id, message, MessageEvent::Closed, None).await?;
                }
            }
        }
        messages
            .counters
            .send_modify(|all| (all.waiting, all.oldest_waiting_ms) = (waiting, oldest_ms));
        due.into_iter().for_each(|(name, parcels)| self.begin(name, parcels));
        Ok(())
    }

    /// What has been tried least goes first, so that one bad address holds up no other.
    fn begin(&mut self, name: OutletName, mut parcels: Vec<Parcel>) {
        let Some(outlet) = self.outlets.get(&name).cloned() else { return };
        parcels.sort_by_key(|one| (one.status.state == DeliveryState::Sending, one.status.tries));
        parcels.truncate(outlet.batch_size());
        let messages = self.messages.clone();
        let addressees = parcels.iter().map(|one| (one.id, one.nth)).collect();
        let task = self.batches.spawn(async move { messages.send(&outlet, parcels).await });
        let batch = RunningBatch { task: task.id(), began: Instant::now(), addressees };
        self.uses.entry(name).or_default().batch = Some(batch);
    }

    /// One alarm soon after the first failure, since others may be tried for half an hour, and one
    /// at the end for those that failed later.
    async fn raise_for_missed(
        &self,
        id: RecordId,
        message: &OutgoingMessage,
        now: WallMs,
    ) -> Result<(), RecordError> {
        let composed = message.composed().filter(|one| !one.terms.is_of_plan && !is_reminder(id));
        let Some(composed) = composed else {
            return Ok(());
        };
        // Whoever writes down a carrier's report raises the alarm for that.
        let unreported = missed(message).filter(|(nth, ..)| message.report(*nth).is_none());
        let mut missed: Vec<_> = unreported.map(|(_, addressee, at)| (addressee, at)).collect();
        let is_settled = message.is_settled();
        if !missed.iter().any(|(_, at)| is_settled || now.since(*at) >= GATHER_DELAY_MS) {
            return Ok(());
        }
        // Newer alarms sort first.
        let mut alarm = id;
        alarm.0[..8].copy_from_slice(&(!composed.at.0).to_be_bytes());
        if let Some(first) = self.messages.records.get::<Alarm>(alarm).await?.raised {
            missed.retain(|(_, at)| is_settled && *at > first.at);
            alarm.0[15] ^= 1;
        }
        let names: Vec<&str> = missed.iter().map(|(addressee, _)| addressee.label()).collect();
        let Some(text) = wording::not_sent(composed, &names) else { return Ok(()) };
        let cause = AlarmCause { key: not_sent_key(id), ..AlarmCause::default() };
        let new = NewAlarm { kind: NOT_SENT, text, cause };
        let is_raised =
            self.messages.records.raise_with(alarm, new, &self.messages.directory()).await;
        is_raised.then_some(()).ok_or(RecordError::Unrecorded)
    }
}

pub(crate) fn not_sent_key(message: RecordId) -> String {
    format!("{NOT_SENT}/{message}")
}

/// Whom a message may have missed and was not sent to again, and since when.
pub(crate) fn missed(
    message: &OutgoingMessage,
) -> impl Iterator<Item = (usize, &Addressee, WallMs)> {
    let open = message.deliveries().filter(|(nth, ..)| !message.resent_as.contains_key(nth));
    open.filter(|(.., one)| one.status.state.needs_attention())
        .map(|(nth, addressee, one)| (nth, addressee, one.at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_a_fax_that_waits_is_followed_by_a_pause() {
        for end in [BatchEnd::Pending, BatchEnd::Taken, BatchEnd::NotTaken] {
            let (mut batches, began) = (JoinSet::new(), Instant::now());
            batches.spawn(async move { end });
            let mut wakeup = Wakeup::new(LOOK_INTERVAL);
            wait_for_next_look(&mut batches, &mut BTreeMap::new(), &mut wakeup).await;
            assert_eq!(began.elapsed() >= LOOK_INTERVAL, end == BatchEnd::Pending, "{end:?}");
        }
    }

    #[tokio::test]
    async fn a_batch_that_waits_for_one_number_holds_up_no_other() {
        let [limited, other] = [0, 1].map(|nth| (RecordId::default(), nth));
        let (task, began) = (JoinSet::new().spawn(async {}).id(), Instant::now());
        let batch = Some(RunningBatch { task, began, addressees: vec![limited] });
        let mut outlet = OutletUse { batch, ..OutletUse::default() };
        outlet.set_batch_aside(began);
        assert!(outlet.is_busy_for(other));
        outlet.set_batch_aside(began + SET_ASIDE_DELAY);
        assert!(outlet.is_busy_for(limited) && !outlet.is_busy_for(other));
        outlet.note_end(task, BatchEnd::Taken);
        assert!(!outlet.is_busy_for(limited));
    }
}
