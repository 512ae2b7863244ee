//! Gate orders and responses, as the watch of their deadlines last counted them.

use weir_ops::{Metrics, Scrape};

#[derive(Debug, Clone, Copy, Default)]
pub struct OrderAndResponseMetrics {
    pub(super) orders_open: u64,
    /// Issued by or to this site, and not signed for.
    pub(super) orders_unsigned: u64,
    /// Past their time at this site, by the step that is missing.
    pub(super) overdue_sign_for: u64,
    pub(super) overdue_report: u64,
    pub(super) overdue_writing: u64,
    /// 0 without a response, 1 at level Ⅳ, 4 at level Ⅰ.
    pub(super) response_grade: u64,
}

impl Metrics for OrderAndResponseMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Gate orders that are drafted or not yet done.";
        scrape.gauge("weir_gate_orders_open", help, self.orders_open);
        let help = "Gate orders from or to this site that nobody has signed for.";
        scrape.gauge("weir_gate_orders_unsigned", help, self.orders_unsigned);
        let help = "Gate orders that are overdue at this site, by the step that is missing.";
        let overdue = [
            ("sign_for", self.overdue_sign_for),
            ("report", self.overdue_report),
            ("writing", self.overdue_writing),
        ];
        scrape.gauge_by("weir_gate_orders_overdue", help, "step", &overdue);
        let help = "The gravest emergency response: 0 none, 1 level IV, up to 4 level I.";
        scrape.gauge("weir_response_grade", help, self.response_grade);
    }
}
