//! After a site has lost its disk, an order may have been carried out without a trace.

use weir_model::record::RecordState;

use super::{GateOrder, OrderStep};

impl GateOrder {
    /// Whether a lost disk may hide that the order was carried out.
    pub fn can_be_in_doubt(&self) -> bool {
        self.is_open() && self.issued().is_some()
    }
}

impl OrderStep {
    /// An order in doubt can only be withdrawn, so that no gate is moved twice.
    pub fn is_allowed_in_doubt(self) -> bool {
        self == Self::Withdraw
    }
}

#[cfg(test)]
mod tests {
    use super::OrderStep::{Begin, Report, SignFor, Withdraw};
    use super::*;
    use crate::gate_order::tests::{drafted, signed, spoken};

    #[test]
    fn a_lost_disk_leaves_an_issued_order_only_its_withdrawal() {
        let orders = [drafted("1"), signed("1"), spoken("1")];
        assert_eq!(orders.map(|one| one.can_be_in_doubt()), [false, true, true]);
        let allowed = [SignFor, Begin, Report, Withdraw].map(OrderStep::is_allowed_in_doubt);
        assert_eq!(allowed, [false, false, false, true]);
    }
}
