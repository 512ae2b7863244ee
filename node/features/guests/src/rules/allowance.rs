//! A token bucket that holds one second's worth.

#[derive(Debug)]
pub(crate) struct Allowance {
    per_s: u64,
    /// In thousandths, so that each millisecond adds a whole number.
    spent: u64,
    at_ms: u64,
}

impl Allowance {
    pub(crate) fn new(per_s: u64) -> Self {
        Self { per_s, spent: 0, at_ms: 0 }
    }

    /// Takes `amount` if it is there.
    pub(crate) fn take(&mut self, now_ms: u64, amount: u64) -> bool {
        let earned = now_ms.saturating_sub(self.at_ms).saturating_mul(self.per_s);
        (self.spent, self.at_ms) = (self.spent.saturating_sub(earned), self.at_ms.max(now_ms));
        let spent = self.spent.saturating_add(amount.saturating_mul(1_000));
        let is_there = spent <= self.per_s.saturating_mul(1_000);
        if is_there {
            self.spent = spent;
        }
        is_there
    }
}
