//! What a gate order must say, how its draft is changed, and who may give one by telephone.

use weir_model::directory::{Directory, GateOrderKind};
use weir_model::id::{PersonId, SiteId, StationId, WallMs};

use super::{
    GateOrder, GateOrderEvent, OrderFigures, OrderRefusal, OrderStep, OrderTerms, OrderTexts,
    OrderWording,
};

/// How far from now an order may be carried out.
const TIME_DISTANCE_MAX_MS: u64 = 366 * 86_400_000;
const REVISIONS_MAX: u64 = 100;

impl OrderTerms {
    /// Checks that these terms and texts make an order that can be carried out.
    pub fn check(
        &self,
        texts: &OrderTexts,
        directory: &Directory,
        now: WallMs,
    ) -> Result<(), OrderRefusal> {
        let is_elsewhere = |id: &StationId| {
            directory
                .station(id.as_str())
                .is_none_or(|one| !one.sites().any(|site| *site == self.to))
        };
        if self.figures == OrderFigures::default() && texts.instruction.is_empty() {
            Err(OrderRefusal::NothingOrdered)
        } else if self.kind == GateOrderKind::Diversion && texts.approval.is_empty() {
            Err(OrderRefusal::NoApproval)
        } else if self.execute_at.0.abs_diff(now.0) > TIME_DISTANCE_MAX_MS {
            Err(OrderRefusal::DistantTime)
        } else if self.station.as_ref().is_some_and(is_elsewhere) {
            Err(OrderRefusal::ForeignStation)
        } else {
            Ok(())
        }
    }

    /// Checks an order that was given by telephone and is written down at the site `here`.
    pub fn check_spoken(
        &self,
        directory: &Directory,
        here: &SiteId,
        speaker: &PersonId,
        is_read_back: bool,
    ) -> Result<(), OrderRefusal> {
        if ![&self.from, &self.to].contains(&here) {
            Err(OrderRefusal::ThirdSite)
        } else if !is_read_back {
            Err(OrderRefusal::NotReadBack)
        } else if !directory.order_signers(&self.from, self.scope(true)).contains(speaker) {
            Err(OrderRefusal::NoSpeaker(directory.name_of(speaker)))
        } else {
            Ok(())
        }
    }
}

impl OrderWording {
    /// The next draft, by somebody who has read the revision `seen`. `None`: nothing changes.
    pub fn revise(
        &self,
        mut terms: OrderTerms,
        texts: &OrderTexts,
        seen: u64,
    ) -> Result<Option<GateOrderEvent>, OrderRefusal> {
        // A client that sends a draft's time back has not changed it.
        if self.terms.is_immediate
            && (terms.is_immediate || terms.execute_at == self.terms.execute_at)
        {
            (terms.is_immediate, terms.execute_at) = (true, self.terms.execute_at);
        }
        if (&terms, texts) == (&self.terms, &self.texts) {
            Ok(None)
        } else if seen != self.revision {
            Err(OrderRefusal::ChangedMeanwhile)
        } else if self.revision >= REVISIONS_MAX {
            Err(OrderRefusal::TooManyRevisions)
        } else {
            Ok(Some(GateOrderEvent::Drafted { revision: self.revision + 1, terms }))
        }
    }
}

impl GateOrder {
    /// People review and sign only the revision of a draft that they have read.
    pub fn check_read(&self, step: OrderStep, seen: Option<u64>) -> Result<(), OrderRefusal> {
        let is_read =
            self.spoken().is_some() || self.wording().is_some_and(|one| seen == Some(one.revision));
        match step {
            OrderStep::Review | OrderStep::Sign if !is_read => Err(OrderRefusal::ChangedMeanwhile),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::gate_order::tests::{drafted, spoken, terms};
    use crate::testing::{directory, id};

    #[test]
    fn an_order_that_cannot_be_carried_out_is_refused() {
        let check =
            |terms: OrderTerms| terms.check(&OrderTexts::default(), &directory(), WallMs(0));
        assert_eq!(check(terms(1)), Ok(()));
        let (figures, kind) = (OrderFigures::default(), GateOrderKind::Diversion);
        let (execute_at, station) = (WallMs(u64::MAX), Some(id("0062310101")));
        assert_eq!(check(OrderTerms { figures, ..terms(1) }), Err(OrderRefusal::NothingOrdered));
        assert_eq!(check(OrderTerms { kind, ..terms(1) }), Err(OrderRefusal::NoApproval));
        assert_eq!(check(OrderTerms { execute_at, ..terms(1) }), Err(OrderRefusal::DistantTime));
        assert_eq!(check(OrderTerms { station, ..terms(1) }), Err(OrderRefusal::ForeignStation));
    }

    #[test]
    fn a_spoken_order_is_read_back_to_somebody_who_may_give_it() {
        let check = |here, speaker, is_read_back| {
            terms(1).check_spoken(&directory(), &id(here), &id(speaker), is_read_back)
        };
        assert_eq!(check("R9", "zhao", false), Err(OrderRefusal::ThirdSite));
        assert_eq!(check("R3", "zhao", false), Err(OrderRefusal::NotReadBack));
        assert_eq!(check("R3", "zhao", true), Err(OrderRefusal::NoSpeaker("赵".into())));
        assert_eq!(check("R3", "lin", true), Ok(()));
    }

    #[test]
    fn a_draft_is_changed_only_from_its_last_revision() {
        let (mut known, texts) = (drafted("").wording().unwrap(), OrderTexts::default());
        let next = GateOrderEvent::Drafted { revision: 1, terms: terms(1) };
        assert_eq!(known.revise(terms(1), &texts, 0), Ok(Some(next)));
        known.revision = REVISIONS_MAX;
        let revise = |seen| known.revise(terms(1), &texts, seen);
        assert_eq!(revise(0), Err(OrderRefusal::ChangedMeanwhile));
        assert_eq!(revise(REVISIONS_MAX), Err(OrderRefusal::TooManyRevisions));
    }

    #[test]
    fn an_immediate_draft_that_is_sent_back_with_its_time_is_unchanged() {
        let mut known = drafted("").wording().unwrap();
        known.terms.is_immediate = true;
        assert_eq!(known.revise(terms(210), &known.texts, 7), Ok(None));
    }

    #[test]
    fn nobody_signs_a_draft_unread() {
        let sign = |order: GateOrder, seen| order.check_read(OrderStep::Sign, seen);
        assert_eq!(sign(drafted(""), Some(0)), Ok(()));
        assert_eq!(sign(drafted(""), None), Err(OrderRefusal::ChangedMeanwhile));
        assert_eq!(sign(spoken(""), None), Ok(()));
    }
}
