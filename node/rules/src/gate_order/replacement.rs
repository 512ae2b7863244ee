//! One gate order takes the place of another, which is thereby withdrawn.

use weir_model::directory::Directory;
use weir_model::id::{PersonId, RecordId};

use super::{GateOrder, GateOrderEvent, OrderRefusal, OrderTerms};

impl OrderTerms {
    /// To replace an order is to withdraw it, so it takes somebody who may sign that order.
    pub fn check_replacer(
        &self,
        directory: &Directory,
        who: &PersonId,
    ) -> Result<(), OrderRefusal> {
        let may = directory.order_signers(&self.from, self.scope(false)).contains(who);
        may.then_some(()).ok_or(OrderRefusal::NoSigner)
    }
}

impl GateOrder {
    /// This order's number, if an order with the terms `later` can replace it.
    pub fn replaced_number(&self, later: &OrderTerms) -> Result<String, OrderRefusal> {
        let wording = self.wording().filter(|one| {
            self.issued().is_some() && (&one.terms.from, &one.terms.to) == (&later.from, &later.to)
        });
        wording.map(|one| one.texts.number).ok_or(OrderRefusal::NotReplaceable)
    }

    /// The event and texts that withdraw this order for `later`. What was carried out stays so.
    pub fn retirement(&self, by: RecordId, later: &Self) -> Option<(GateOrderEvent, Vec<String>)> {
        let event = GateOrderEvent::Withdrawn { replaced_by: Some(by) };
        let stands = self.withdrawn().or(self.reported()).is_none();
        stands.then(|| (event, vec![self.number(), later.number()]))
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::WallMs;

    use super::*;
    use crate::gate_order::OrderState;
    use crate::gate_order::tests::{drafted, signed, terms};
    use crate::testing::{add, directory, id};

    #[test]
    fn only_an_issued_order_between_the_same_sites_is_replaced() {
        let elsewhere = OrderTerms { to: id("HQ"), ..terms(1) };
        assert_eq!(signed("1").replaced_number(&terms(1)).unwrap(), "1");
        assert_eq!(signed("1").replaced_number(&elsewhere), Err(OrderRefusal::NotReplaceable));
        assert_eq!(drafted("1").replaced_number(&terms(1)), Err(OrderRefusal::NotReplaceable));
    }

    #[test]
    fn only_a_signer_replaces_an_order() {
        let check = |who| terms(1).check_replacer(&directory(), &id(who));
        assert_eq!(["zhao", "chen"].map(check), [Ok(()), Err(OrderRefusal::NoSigner)]);
    }

    #[test]
    fn an_order_is_retired_once_and_never_after_it_was_carried_out() {
        let retirement = |order: &GateOrder| order.retirement(RecordId([2; 16]), &signed("2"));
        let (mut replaced, mut done) = (signed("1"), signed("1"));
        let (event, numbers) = retirement(&replaced).unwrap();
        assert_eq!(numbers, ["1", "2"]);
        add(&mut replaced, event, &[]);
        assert_eq!((replaced.state(), retirement(&replaced)), (OrderState::Replaced, None));
        let report = GateOrderEvent::Reported { done_at: WallMs(0), figures: terms(1).figures };
        add(&mut done, report, &[]);
        assert_eq!(retirement(&done), None);
    }
}
