//! What the site's recovery from a lost disk means for those who act on records: which ones they
//! must leave alone, and for how long.

use std::collections::{BTreeMap, BTreeSet};

use weir_consensus::site::RecordError;
use weir_dispatch::alarm::{Alarm, RaisedAlarm};
use weir_dispatch::recovery::{DiskLoss, RecoveryEvent, SiteRecovery};
use weir_model::directory::Directory;
use weir_model::id::{NodeId, PersonId, RecordId, SiteId, WallMs};
use weir_model::record::RecordState;

use super::{RecordChange, Records};
use crate::clock_and_random;

/// The kind of the alarm that stands until all that was open is confirmed.
pub const DISK_REPLACED: &str = "disk_replaced";
/// How long something new waits for the earlier alarms that may stand for it already.
const RESTORING_DELAY_MS: u64 = 30_000;
/// What the record table calls runs of plans.
const RUN_KIND: &str = "run";

#[derive(Debug, Clone, Default)]
pub struct RecoveryStatus {
    /// While earlier journals are fetched: when this node's own journal began.
    pub restoring: Option<WallMs>,
    /// When this process started. A replacement looks for earlier journals at every start.
    pub started: WallMs,
    pub record: SiteRecovery,
    /// When each input, by its key, was first reported as off while earlier alarms were not back.
    pub(crate) inputs_off: BTreeMap<String, WallMs>,
}

impl RecoveryStatus {
    /// Whether what happened at `at` was an earlier node's to act on.
    pub fn is_earlier(&self, at: WallMs) -> bool {
        self.restoring.or(self.record.loss.map(|loss| loss.began)).is_some_and(|began| at < began)
    }

    /// Whether earlier alarms are still waited for.
    pub fn awaits_alarms(&self, now: WallMs) -> bool {
        self.restoring.is_some() && now.0.abs_diff(self.started.0) < RESTORING_DELAY_MS
    }

    /// Whether an alarm says again what one from before the disk was replaced still says.
    pub fn is_repeat(&self, new: &RaisedAlarm, open: &[(RecordId, Alarm)]) -> bool {
        let is_same = |old: &RaisedAlarm| {
            (&old.site, &old.cause.station, &old.cause.key)
                == (&new.site, &new.cause.station, &new.cause.key)
        };
        let mut active = open.iter().filter_map(|(_, alarm)| alarm.active());
        !new.cause.key.is_empty()
            && !self.is_earlier(new.at)
            && self.inputs_off.get(&new.cause.key).is_none_or(|off| new.at < *off)
            && active.any(|old| self.is_earlier(old.at) && is_same(old))
    }

    /// Whether the input of an earlier alarm was reported as off while the disk was filled.
    pub fn is_outdated(&self, input: &RaisedAlarm) -> bool {
        self.is_earlier(input.at) && self.inputs_off.contains_key(&input.cause.key)
    }

    /// The alarms that will remain when those of `kind` that repeat an earlier one, or are
    /// outdated, have been ended.
    pub fn lasting(&self, open: &[(RecordId, Alarm)], kind: &str) -> Vec<(RecordId, Alarm)> {
        let ends = |one: &RaisedAlarm| {
            one.cause.key.split_once('/').is_some_and(|(own, _)| own == kind)
                && (self.is_repeat(one, open) || self.is_outdated(one))
        };
        open.iter().filter(|(_, alarm)| !alarm.raised.as_ref().is_some_and(ends)).cloned().collect()
    }

    /// The node whose name the numbers of gate orders carry, so that none is given twice.
    pub fn number_suffix(&self, me: NodeId) -> Option<NodeId> {
        self.restoring.map(|_| me).or(self.record.number_suffix())
    }

    /// Whether an alarm is from before the site's disk was replaced. One that a lost node of the
    /// site raised is, whatever the clocks say.
    fn is_inherited(&self, raised: &RaisedAlarm, (me, own): (NodeId, &SiteId)) -> bool {
        let replacement = self.restoring.map(|_| me).or(self.record.loss.map(|loss| loss.node));
        let is_lost = raised.site == *own && replacement.is_some_and(|node| raised.node < node);
        raised.node != me && (is_lost || self.is_earlier(raised.at))
    }

    /// An earlier alarm is hidden while its end may still come. Afterwards it rings on, but starts
    /// no plan: the lost node may have started it. Nor does a new alarm with the same cause, so
    /// the plan of any new one waits until the earlier ones are known.
    pub fn filter(&self, alarms: &mut Vec<(RecordId, Alarm)>, here: (NodeId, &SiteId)) {
        let cause = |raised: &RaisedAlarm| (raised.cause.station.clone(), raised.cause.key.clone());
        let active = alarms.iter().filter_map(|(_, alarm)| alarm.active());
        let standing = active.filter(|one| one.site == *here.1 && self.is_inherited(one, here));
        let standing: BTreeSet<_> = standing.map(cause).filter(|one| !one.1.is_empty()).collect();
        alarms.retain_mut(|(_, alarm)| match &mut alarm.raised {
            Some(raised) if self.is_inherited(raised, here) => {
                raised.cause.is_stale = true;
                self.restoring.is_none()
            }
            Some(raised) => {
                raised.cause.is_stale |=
                    self.restoring.is_some() || standing.contains(&cause(raised));
                true
            }
            None => true,
        });
    }
}

impl Records {
    pub fn recovery(&self) -> RecoveryStatus {
        self.recovery.borrow().clone()
    }

    pub fn is_restoring(&self) -> bool {
        self.recovery.borrow().restoring.is_some()
    }

    /// The disks that a site has lost, as far as this node was told.
    pub async fn disk_losses(&self, site: &SiteId) -> Result<Vec<DiskLoss>, RecordError> {
        let record: SiteRecovery = self.get(SiteRecovery::id(site)).await?;
        Ok(record.losses().copied().collect())
    }

    /// Returns whether that is a change.
    pub fn set_restoring(&self, began: Option<WallMs>) -> bool {
        self.recovery.send_if_modified(|all| std::mem::replace(&mut all.restoring, began) != began)
    }

    pub fn note_input_off(&self, key: &str) {
        self.recovery.send_if_modified(|all| {
            let is_first = all.restoring.is_some() && !all.inputs_off.contains_key(key);
            all.inputs_off.extend(is_first.then(|| (key.into(), clock_and_random::wall())));
            is_first
        });
    }

    /// Shows what was held back.
    pub async fn read_again(&self) {
        self.show_alarms().await;
        if let Ok(table) = self.table() {
            table.touch();
        }
    }

    /// What cannot be read stays as it was shown.
    pub(crate) async fn show_recovery(&self) {
        let _alone = self.showing.lock().await;
        if let Ok(record) = self.get(SiteRecovery::id(&self.own)).await {
            self.recovery.send_modify(|all| all.record = record);
        }
    }

    pub async fn change_recovery(
        &self,
        event: RecoveryEvent,
        who: Option<PersonId>,
        directory: &Directory,
    ) -> Result<(), RecordError> {
        let change = RecordChange::<SiteRecovery>::new(SiteRecovery::id(&self.own), event).by(who);
        self.write(change.to(directory.chain_of_command(&self.own))).await?;
        self.show_recovery().await;
        Ok(())
    }

    /// The open records on which this node may act by itself: none that is unknown, and none from
    /// before its time while earlier journals are fetched.
    pub async fn open_to_act_on<R: RecordState>(
        &self,
        count: usize,
    ) -> Result<Vec<(RecordId, R)>, RecordError> {
        let (table, before) = (self.table()?, self.recovery.borrow().restoring);
        let (open, now, mut known) = (table.open::<R>(None, count).await?, self.recovery(), vec![]);
        for (id, record) in open {
            let is_held = match before.or(now.restoring) {
                Some(began) => table.is_inherited((R::KIND, id), began).await?,
                None => false,
            };
            if !is_held && !now.record.is_unknown(id) {
                known.push((id, record));
            }
        }
        Ok(known)
    }

    /// Whether a person has to confirm a record before anything more is done about it.
    pub async fn is_unknown<R: RecordState>(&self, id: RecordId) -> Result<bool, RecordError> {
        let RecoveryStatus { restoring, record, .. } = self.recovery();
        match restoring.filter(|_| record.doubted_by(id).is_none()) {
            Some(began) => self.table()?.is_inherited((R::KIND, id), began).await,
            None => Ok(record.is_unknown(id)),
        }
    }

    /// What is still open and not confirmed, each with its kind.
    pub async fn unknown(&self) -> Result<Vec<(RecordId, String)>, RecordError> {
        let (record, now, mut all) = (self.recovery().record, clock_and_random::wall(), Vec::new());
        let doubted: Vec<_> = record.unknown().map(|(id, kind)| (id, kind.to_owned())).collect();
        for (id, kind) in doubted {
            let has_lapsed = match self.catalogue.named(&kind) {
                Some(declared) => declared.has_lapsed(self.table()?, id, now).await?,
                None => false,
            };
            all.extend((!has_lapsed).then_some((id, kind)));
        }
        Ok(all)
    }

    /// The site's records and runs that only a person can say something about after a lost disk,
    /// each with its kind.
    pub async fn to_confirm(&self) -> Result<Vec<(&'static str, RecordId)>, RecordError> {
        let (table, now, mut all) = (self.table()?, clock_and_random::wall(), Vec::new());
        for kind in self.catalogue.all() {
            let ids = kind.to_confirm(table, &self.own, now).await?;
            all.extend(ids.into_iter().map(|id| (kind.name(), id)));
        }
        let runs = table.open_runs(&self.own).await?;
        all.extend(runs.into_iter().map(|run| (RUN_KIND, RecordId(run.0))));
        Ok(all)
    }
}

#[cfg(test)]
mod tests {
    use weir_dispatch::alarm::AlarmCause;
    use weir_dispatch::recovery::JournalEnd;
    use weir_model::cluster::refusal::BilingualText;
    use weir_model::id::Incarnation;
    use weir_model::journal::FactId;

    use super::*;

    const BEGAN: WallMs = WallMs(1_000);

    /// Each as its node, time and limit.
    fn alarms(raised: &[(u64, u64, &str)]) -> Vec<(RecordId, Alarm)> {
        let own: SiteId = "R3".parse().unwrap();
        let alarm = |&(node, at, key): &(u64, u64, &str)| {
            let station = Some("0062310103".parse().unwrap());
            let mut alarm = Alarm::default();
            alarm.raised = Some(RaisedAlarm {
                site: own.clone(),
                node: NodeId(node),
                at: WallMs(at),
                kind: "reading".into(),
                text: BilingualText { zh: String::new(), en: String::new() },
                cause: AlarmCause { key: key.into(), station, ..AlarmCause::default() },
            });
            (RecordId::default(), alarm)
        };
        raised.iter().map(alarm).collect()
    }

    #[test]
    fn what_an_input_reports_while_the_disk_is_filled_settles_its_earlier_alarm() {
        let mut status = RecoveryStatus { restoring: Some(BEGAN), ..RecoveryStatus::default() };
        let open = alarms(&[(3, 500, "input/a"), (4, 1_500, "input/a"), (4, 1_500, "input/b")]);
        let fates = |status: &RecoveryStatus| -> Vec<&str> {
            let fate =
                |one: &RaisedAlarm| match (status.is_repeat(one, &open), status.is_outdated(one)) {
                    (true, _) => "merged",
                    (_, true) => "cleared",
                    _ => "stays",
                };
            open.iter().map(|(_, one)| fate(one.active().unwrap())).collect()
        };
        assert_eq!(fates(&status), ["stays", "merged", "stays"], "it only said on once more");
        status.inputs_off.insert("input/a".into(), WallMs(1_200));
        assert_eq!(fates(&status), ["cleared", "stays", "stays"], "it was off in between");
        status.inputs_off.insert("input/a".into(), WallMs(1_800));
        assert_eq!(fates(&status), ["cleared", "merged", "stays"], "on once more, then off");
        assert_eq!(fates(&RecoveryStatus::default()), ["stays"; 3]);
    }

    #[test]
    fn a_duty_call_names_no_input_twice_while_its_alarms_are_settled() {
        let mut status = RecoveryStatus { restoring: Some(BEGAN), ..RecoveryStatus::default() };
        status.inputs_off.insert("input/sump".into(), WallMs(1_300));
        let open = alarms(&[
            (3, 400, "input/sump"),
            (3, 500, "input/door"),
            (4, 1_200, "input/sump"),
            (4, 1_400, "input/sump"),
            (4, 1_500, "input/door"),
        ]);
        let lasting = status.lasting(&open, "input");
        let times: Vec<u64> = lasting.iter().map(|(_, one)| one.active().unwrap().at.0).collect();
        assert_eq!(times, [500, 1_400]);
        assert_eq!(status.lasting(&open, "limit").len(), open.len());
    }

    /// Returns whether those that are shown may start a plan.
    fn may_start(status: &RecoveryStatus, raised: &[(u64, u64, &str)]) -> Vec<bool> {
        let (own, mut alarms): (SiteId, _) = ("R3".parse().unwrap(), alarms(raised));
        status.filter(&mut alarms, (NodeId(4), &own));
        alarms.iter().map(|(_, one)| !one.raised.as_ref().unwrap().cause.is_stale).collect()
    }

    #[test]
    fn an_input_starts_its_plan_only_once_it_is_known_to_be_new() {
        let alarms = [(4, 1_500, "input/sump"), (4, 1_500, "input/door"), (3, 500, "input/sump")];
        let mut status = RecoveryStatus { restoring: Some(BEGAN), ..RecoveryStatus::default() };
        assert_eq!(may_start(&status, &alarms[..2]), [false, false]);
        let id = FactId { node: NodeId(3), incarnation: Incarnation(1), seq: 9 };
        let end = JournalEnd { at: WallMs(900), id };
        status.record.loss = Some(DiskLoss { node: NodeId(4), began: BEGAN, end });
        status.restoring = None;
        assert_eq!(may_start(&status, &alarms), [false, true, false]);
    }

    #[test]
    fn readings_wait_for_earlier_alarms_at_every_start_of_a_replacement() {
        let started = BEGAN.plus_ms(86_400_000);
        let mut status = RecoveryStatus { started, ..RecoveryStatus::default() };
        assert!(!status.awaits_alarms(started));
        status.restoring = Some(BEGAN);
        assert!(status.awaits_alarms(started.plus_ms(2_000)));
        assert!(!status.awaits_alarms(started.plus_ms(RESTORING_DELAY_MS)));
    }

    #[test]
    fn water_that_was_high_before_a_disk_was_lost_starts_its_plan_no_second_time() {
        let alarms = [(3, 500, "orange"), (4, 1_500, "orange"), (4, 1_500, "red")];
        let mut status = RecoveryStatus { restoring: Some(BEGAN), ..RecoveryStatus::default() };
        assert_eq!(may_start(&status, &alarms).len(), 2, "the earlier one is shown too soon");
        let id = FactId { node: NodeId(3), incarnation: Incarnation(1), seq: 9 };
        let end = JournalEnd { at: WallMs(900), id };
        status.record.loss = Some(DiskLoss { node: NodeId(4), began: BEGAN, end });
        status.restoring = None;
        assert_eq!(may_start(&status, &alarms), [false, false, true]);
        assert_eq!(may_start(&status, &[(3, 9_000, "by a clock that was ahead")]), [false]);
        assert_eq!(may_start(&RecoveryStatus::default(), &alarms), [true; 3]);
    }
}
