//! The site's watch over its patrols: it judges rounds, rings leaders and ends alarms.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::task::JoinSet;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random::wall;
use weir_core::records::RecordChange;
use weir_model::directory::Person;
use weir_model::id::{RecordId, WallMs};
use weir_model::record::RecordState;

use crate::alarms::{DANGER, MISSED, missed_round};
use crate::records::patrol::{PatrolEvent, PatrolRecord, PatrolTerms};
use crate::state::{OPEN_PATROLS_MAX, Patrols, listed};

const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// A patrol ends with its links, and so within a week after it was set.
const SET_AGE_MAX_MS: u64 = 8 * 86_400_000;

/// One of this site's patrols, as a look has read it.
struct Watched<'a> {
    id: RecordId,
    record: &'a PatrolRecord,
    terms: &'a PatrolTerms,
}

impl Watched<'_> {
    fn change(&self, event: PatrolEvent) -> RecordChange<PatrolRecord> {
        let change = RecordChange::new(self.id, event).to(self.terms.told.clone());
        RecordChange { texts: vec![self.record.section().to_owned()], ..change }
    }
}

pub(crate) async fn run(patrols: Arc<Patrols>) {
    let mut wakeup = patrols.records.wakeup(&patrols.sites, LOOK_INTERVAL);
    let mut watcher =
        Watcher { patrols, calls: JoinSet::new(), rung: BTreeSet::new(), last_look: None };
    loop {
        wakeup.wait().await;
        while watcher.calls.try_join_next().is_some() {}
        if !watcher.patrols.sites.has_devices() {
            watcher.patrols.counters.running.store(0, Ordering::Relaxed);
            continue;
        }
        let now = wall();
        match watcher.look(now).await {
            Ok(None) => {}
            Ok(Some(next)) => wakeup.when_clock_leaves(now..next),
            Err(error) => {
                tracing::debug!(%error, "the site's patrols could not be judged");
                wakeup.again();
            }
        }
    }
}

struct Watcher {
    patrols: Arc<Patrols>,
    /// A call ends before its patrol's next round does, so there is at most one for each.
    calls: JoinSet<()>,
    /// The rounds for which this node has rung, in case the disk did not take that.
    rung: BTreeSet<(RecordId, u64)>,
    /// With the table's count of changes to patrols.
    last_look: Option<(WallMs, Option<u64>)>,
}

impl Watcher {
    /// Returns when the next round is to be judged.
    async fn look(&mut self, now: WallMs) -> Result<Option<WallMs>, RecordError> {
        let (patrols, mut outcome) = (self.patrols.clone(), self.resume(now).await);
        let open = patrols.records.open_to_act_on::<PatrolRecord>(OPEN_PATROLS_MAX).await?;
        let (mut next, mut running) = (Vec::new(), 0);
        for (id, record) in &open {
            let Some(terms) = record.terms().filter(|one| one.site == patrols.sites.own) else {
                continue;
            };
            outcome = outcome.and(self.judge(&Watched { id: *id, record, terms }, now).await);
            let timetable = terms.timetable;
            next.push(timetable.judged_at(timetable.judged(now) + 1));
            running += u64::from(timetable.from <= now);
        }
        self.rung.retain(|(id, round)| {
            open.iter().any(|(other, record)| other == id && !record.missed.contains_key(round))
        });
        patrols.counters.running.store(running, Ordering::Relaxed);
        outcome.and(self.end_alarms().await).map(|()| next.into_iter().min())
    }

    /// Opens the patrols again that a clock has closed while it was ahead.
    async fn resume(&mut self, now: WallMs) -> Result<(), RecordError> {
        let (records, own) = (&self.patrols.records, &self.patrols.sites.own);
        let changes = records.table()?.changes().borrow().get(PatrolRecord::KIND).copied();
        if self.last_look.is_none_or(|(at, seen)| now < at || seen != changes) {
            let span = (WallMs(now.0.saturating_sub(SET_AGE_MAX_MS)), WallMs(u64::MAX));
            for (_, id) in listed::<PatrolRecord>(records, span, OPEN_PATROLS_MAX).await? {
                let record: PatrolRecord = records.get(id).await?;
                let Some(terms) = record.terms().filter(|one| one.site == *own) else { continue };
                if !record.is_open()
                    && record.ended.is_none()
                    && now < terms.timetable.span(terms.timetable.count()).end
                {
                    let patrol = Watched { id, record: &record, terms };
                    records.write(patrol.change(PatrolEvent::Resumed)).await?;
                }
            }
        }
        self.last_look = Some((now, changes));
        Ok(())
    }

    async fn judge(&mut self, patrol: &Watched<'_>, now: WallMs) -> Result<(), RecordError> {
        let (patrols, timetable) = (self.patrols.clone(), patrol.terms.timetable);
        let judged = timetable.judged(now);
        let reports =
            patrols.heard_since(timetable.span(judged).start, &patrol.terms.links).await?;
        if let Some(round) = timetable.to_raise(patrol.record.last_missed(judged), &reports, now) {
            // The alarm and the call do not wait for a disk that fails.
            let section = patrol.record.section();
            let raised = patrols.raise_missed(patrol.id, patrol.terms, section, round).await;
            let missed = patrol.change(PatrolEvent::Missed { round });
            let written = patrols.records.try_write_for_site(missed, &patrols.sites).await;
            if patrols.sites.has_devices() && self.rung.insert((patrol.id, round)) {
                patrols.counters.missed.fetch_add(1, Ordering::Relaxed);
                self.ring(patrol, round);
            }
            raised.and(written)?;
        }
        if judged == timetable.count() {
            patrols.records.write(patrol.change(PatrolEvent::Closed)).await?;
        }
        Ok(())
    }

    fn ring(&mut self, patrol: &Watched<'_>, round: u64) {
        let (patrols, section) = (self.patrols.clone(), patrol.record.section());
        let leader = patrols.directory().people.get(&patrol.terms.leader).map(Person::callable);
        let text = format!("巡堤查险提醒。{section}，上一轮巡查没有报告，请立即核实。确认请按1。");
        let mut change = patrol.change(PatrolEvent::Missed { round });
        self.calls.spawn(async move {
            let numbers = leader.unwrap_or_default();
            let call = patrols.telephone.call(&numbers, text, &patrols.sites.stop).await;
            change.event = PatrolEvent::Rung { round, call };
            patrols.records.write_or_log(change).await;
        });
    }

    /// A danger's alarm lasts until somebody has acknowledged it.
    async fn end_alarms(&self) -> Result<(), RecordError> {
        let Patrols { links, .. } = &*self.patrols;
        for (id, alarm) in links.records.alarms().iter() {
            let Some(raised) = alarm.active().filter(|one| one.site == links.sites.own) else {
                continue;
            };
            let is_seen = alarm.acknowledged.is_some();
            let is_over = match raised.cause.key.split_once('/') {
                Some((DANGER, _)) => is_seen,
                Some((MISSED, patrol)) => match patrol.parse() {
                    Ok(patrol) => self.is_mended(patrol, *id, is_seen).await?,
                    Err(_) => is_seen,
                },
                _ => false,
            };
            if is_over {
                links.records.clear(*id).await;
            }
        }
        Ok(())
    }

    /// Whether the alarm for a missed round is over. That of a later round takes its place.
    async fn is_mended(
        &self,
        id: RecordId,
        alarm: RecordId,
        is_seen: bool,
    ) -> Result<bool, RecordError> {
        let records = &self.patrols.records;
        let record: PatrolRecord = records.get(id).await?;
        let Some(terms) = record.terms() else { return Ok(is_seen) };
        let (round, timetable) = (missed_round(alarm, terms), terms.timetable);
        let judged = timetable.judged(wall());
        let is_replaced = record.last_missed(judged) > round
            || self.rung.iter().any(|(patrol, rung)| *patrol == id && *rung > round);
        // A round that lies ahead was raised by a clock that has since been set back.
        if record.ended.is_some() || is_replaced || (is_seen && round > judged) {
            return Ok(true);
        }
        let span = timetable.span(round);
        let reports = self.patrols.heard_since(span.start, &terms.links).await?;
        let is_heard = timetable.is_heard_since(round, &reports);
        if is_heard && record.heard < round {
            let was_in_time = reports.iter().any(|one| span.contains(&one.made));
            let patrol = Watched { id, record: &record, terms };
            records.write_or_log(patrol.change(PatrolEvent::Heard { round, was_in_time })).await;
        }
        Ok(is_heard || (is_seen && !record.is_open()))
    }
}
