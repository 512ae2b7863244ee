//! A gate order after it is issued: signing for it, beginning, and reporting.

use weir_model::id::WallMs;

use super::{
    GateOrder, GateOrderEvent, OrderChannel, OrderFigures, OrderRefusal, OrderStep, OrderTerms,
};

/// People downstream count on the time that an order names.
const EARLY_MAX_MS: u64 = 600_000;

impl OrderChannel {
    /// Checks how an order was taken. `is_there`: that is written at the site that carries it out.
    pub fn check_receipt(
        self,
        is_there: bool,
        receiver: &str,
        is_read_back: bool,
    ) -> Result<(), OrderRefusal> {
        if self == Self::Telephone && !is_read_back {
            return Err(OrderRefusal::NotReadBack);
        }
        // Or whoever sends an order could sign for it, and nobody at the gate would know of it.
        if !is_there && (self == Self::Console || receiver.is_empty()) {
            return Err(OrderRefusal::NoReceiver);
        }
        Ok(())
    }
}

impl GateOrder {
    pub fn needs_reason(&self, step: OrderStep) -> bool {
        step == OrderStep::Close || (step == OrderStep::Withdraw && self.issued().is_some())
    }

    /// Nobody signs for a withdrawal in the belief that it is the order, or the reverse.
    pub fn check_signed_for(&self, of_withdrawal: bool) -> Result<(), OrderRefusal> {
        match (self.awaits_withdrawal(), of_withdrawal) {
            (true, false) => Err(OrderRefusal::WithdrawnMeanwhile),
            (false, true) => Err(OrderRefusal::NotWithdrawn),
            _ => Ok(()),
        }
    }

    /// Work starts before the warning downstream, or before its time, only for a stated reason.
    pub fn check_start(
        &self,
        terms: &OrderTerms,
        reason: &str,
        now: WallMs,
    ) -> Result<(), OrderRefusal> {
        if self.begun().is_some() || !reason.is_empty() {
            return Ok(());
        }
        if terms.needs_warning && self.warned().is_none() {
            return Err(OrderRefusal::NotWarned);
        }
        (terms.execute_at.since(now) <= EARLY_MAX_MS).then_some(()).ok_or(OrderRefusal::TooEarly)
    }

    /// The report that the order was carried out at `done_at`, or else now.
    pub fn report(
        &self,
        figures: OrderFigures,
        note: &str,
        done_at: Option<WallMs>,
        now: WallMs,
    ) -> Result<GateOrderEvent, OrderRefusal> {
        let done_at = done_at.unwrap_or(now).min(now);
        if figures == OrderFigures::default() && note.is_empty() {
            return Err(OrderRefusal::NothingReported);
        }
        // Times are typed in whole minutes, and a spoken order may be written down afterwards.
        let signed = self.signed().filter(|_| self.spoken().is_none());
        if signed.is_some_and(|one| done_at.plus_ms(60_000) < one.at.min(now)) {
            return Err(OrderRefusal::DoneBeforeSigned);
        }
        Ok(GateOrderEvent::Reported { done_at, figures })
    }

    /// Whether this very report is on record.
    pub fn has_report(&self, sent: OrderFigures, note: &str) -> bool {
        self.reported().is_some_and(|one| {
            matches!(one.event, GateOrderEvent::Reported { figures, .. } if figures == sent)
                && one.texts.get(1).is_none_or(|known| known == note)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::gate_order::tests::{drafted, signed, spoken, terms};
    use crate::testing::add;

    #[test]
    fn the_sender_signs_for_an_order_only_by_naming_who_took_it_and_how() {
        use OrderChannel::{Console, Fax, Telephone};
        assert_eq!(Console.check_receipt(true, "", false), Ok(()));
        assert_eq!(Console.check_receipt(false, "李", false), Err(OrderRefusal::NoReceiver));
        assert_eq!(Fax.check_receipt(false, "", false), Err(OrderRefusal::NoReceiver));
        assert_eq!(Telephone.check_receipt(false, "李", false), Err(OrderRefusal::NotReadBack));
        assert_eq!(Telephone.check_receipt(false, "李", true), Ok(()));
    }

    #[test]
    fn a_withdrawal_has_a_reason_and_is_signed_for_knowingly() {
        let mut order = signed("1");
        assert!(order.needs_reason(OrderStep::Withdraw));
        assert!(!drafted("1").needs_reason(OrderStep::Withdraw));
        assert_eq!(order.check_signed_for(true), Err(OrderRefusal::NotWithdrawn));
        add(&mut order, GateOrderEvent::Withdrawn { replaced_by: None }, &[]);
        assert_eq!(order.check_signed_for(false), Err(OrderRefusal::WithdrawnMeanwhile));
        assert_eq!(order.check_signed_for(true), Ok(()));
    }

    #[test]
    fn an_unwarned_or_early_start_takes_a_reason() {
        let (mut order, terms) = (signed("1"), OrderTerms { needs_warning: true, ..terms(1) });
        assert_eq!(order.check_start(&terms, "", WallMs(0)), Err(OrderRefusal::NotWarned));
        assert_eq!(order.check_start(&terms, "险情", WallMs(0)), Ok(()));
        add(&mut order, GateOrderEvent::Warned, &[]);
        assert_eq!(order.check_start(&terms, "", WallMs(399_999)), Err(OrderRefusal::TooEarly));
        assert_eq!(order.check_start(&terms, "", WallMs(400_000)), Ok(()));
    }

    #[test]
    fn a_report_says_something_and_follows_the_signature() {
        let (mut order, figures) = (signed("1"), OrderFigures::default());
        let report = |order: &GateOrder, note, at| {
            order.report(figures, note, Some(WallMs(at)), WallMs(200_000))
        };
        assert_eq!(report(&order, "", 0), Err(OrderRefusal::NothingReported));
        assert_eq!(report(&order, "done", 39_999), Err(OrderRefusal::DoneBeforeSigned));
        assert!(report(&spoken("1"), "done", 0).is_ok());
        let event = report(&order, "done", 40_000).unwrap();
        add(&mut order, event, &["1", "done"]);
        assert!(order.has_report(figures, "done") && !order.has_report(figures, "not done"));
    }
}
