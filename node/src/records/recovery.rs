//! What the site's recovery from a lost disk means for those who act on records: which ones they
//! must leave alone, and for how long.

use weir_consensus::site::RecordError;
use weir_dispatch::alarm::Alarm;
use weir_dispatch::emergency_mode::EmergencyMode;
use weir_dispatch::gate_order::GateOrder;
use weir_dispatch::incident::Incident;
use weir_dispatch::public_warning::PublicWarning;
use weir_dispatch::recovery::{RecoveryEvent, SiteRecovery};
use weir_dispatch::response::EmergencyResponse;
use weir_dispatch::talk::TalkCall;
use weir_model::directory::Directory;
use weir_model::id::{NodeId, PersonId, RecordId, WallMs};
use weir_model::record::RecordState;

use super::{RecordChange, Records};
use crate::clock_and_random;

/// The kind of the alarm that stands until all that was open is confirmed.
pub(crate) const DISK_REPLACED: &str = "disk_replaced";
/// What the record table calls runs of plans.
pub(crate) const RUN_KIND: &str = "run";

#[derive(Debug, Clone, Default)]
pub(crate) struct RecoveryStatus {
    /// While earlier journals are fetched: when this node's own journal began.
    pub(crate) restoring: Option<WallMs>,
    pub(crate) record: SiteRecovery,
}

impl RecoveryStatus {
    /// Whether what happened at `at` was an earlier node's to act on.
    pub(crate) fn is_earlier(&self, at: WallMs) -> bool {
        self.restoring.or(self.record.loss.map(|loss| loss.began)).is_some_and(|began| at < began)
    }

    /// The node whose name the numbers of gate orders carry, so that none is given twice.
    pub(crate) fn number_suffix(&self, me: NodeId) -> Option<NodeId> {
        self.restoring.map(|_| me).or(self.record.number_suffix())
    }

    /// An earlier alarm is hidden while its end may still come. Afterwards it rings on, but starts
    /// no plan: the lost node may have started it.
    pub(super) fn filter(&self, alarms: &mut Vec<(RecordId, Alarm)>, me: NodeId) {
        alarms.retain_mut(|(_, alarm)| match &mut alarm.raised {
            Some(raised) if raised.node != me && self.is_earlier(raised.at) => {
                raised.cause.is_stale = true;
                self.restoring.is_none()
            }
            _ => true,
        });
    }
}

impl Records {
    pub(crate) fn recovery(&self) -> RecoveryStatus {
        self.recovery.borrow().clone()
    }

    pub(crate) fn is_restoring(&self) -> bool {
        self.recovery.borrow().restoring.is_some()
    }

    /// Returns whether that is a change.
    pub(crate) fn set_restoring(&self, began: Option<WallMs>) -> bool {
        self.recovery.send_if_modified(|all| std::mem::replace(&mut all.restoring, began) != began)
    }

    /// Shows what was held back.
    pub(crate) async fn read_again(&self) {
        self.show_alarms().await;
        if let Ok(table) = self.table() {
            table.touch();
        }
    }

    /// What cannot be read stays as it was shown.
    pub(super) async fn show_recovery(&self) {
        let _alone = self.showing.lock().await;
        if let Ok(record) = self.get(SiteRecovery::id(&self.own)).await {
            self.recovery.send_modify(|all| all.record = record);
        }
    }

    pub(crate) async fn change_recovery(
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
    pub(crate) async fn open_to_act_on<R: RecordState>(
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
    pub(crate) async fn is_unknown<R: RecordState>(
        &self,
        id: RecordId,
    ) -> Result<bool, RecordError> {
        let RecoveryStatus { restoring, record } = self.recovery();
        match restoring.filter(|_| record.doubted_by(id).is_none()) {
            Some(began) => self.table()?.is_inherited((R::KIND, id), began).await,
            None => Ok(record.is_unknown(id)),
        }
    }

    /// What is still open and not confirmed, each with its kind.
    pub(crate) async fn unknown(&self) -> Result<Vec<(RecordId, String)>, RecordError> {
        let (record, now, mut all) = (self.recovery().record, clock_and_random::wall(), Vec::new());
        let doubted: Vec<_> = record.unknown().map(|(id, kind)| (id, kind.to_owned())).collect();
        for (id, kind) in doubted {
            let is_open = match kind.as_str() {
                GateOrder::KIND => self.get::<GateOrder>(id).await?.is_open(),
                EmergencyResponse::KIND => self.get::<EmergencyResponse>(id).await?.is_open(),
                EmergencyMode::KIND => self.get::<EmergencyMode>(id).await?.is_open(),
                Incident::KIND => self.get::<Incident>(id).await?.is_open(),
                TalkCall::KIND => self.get::<TalkCall>(id).await?.running(now).is_some(),
                PublicWarning::KIND => self.get::<PublicWarning>(id).await?.is_in_force(now),
                _ => true,
            };
            all.extend(is_open.then_some((id, kind)));
        }
        Ok(all)
    }
}
