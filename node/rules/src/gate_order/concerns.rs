//! What is overdue about an order, and whether the water did as ordered. Each of the two sites runs
//! its own timers, so a cut link stops none.

use weir_dispatch::water::Series;
use weir_model::directory::{Amount, Element, OrderPolicy};
use weir_model::id::{SiteId, WallMs};

use super::{GateOrder, GateOrderEvent, GateReading, OrderFigures, OrderState};

/// What is left of a flow behind closed gates, in thousandths of m³/s.
const LEAK_MAX: i64 = 500;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OrderConcern {
    /// At the site that carries it out.
    Arrived,
    Withdrawn,
    NotReported,
    /// At the site that issued it.
    NotSignedFor,
    WithdrawalNotSignedFor,
    NotWritten,
    Deviates,
}

/// A level is a goal that takes hours, so it is not compared.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderComparison {
    pub readings: Vec<GateReading>,
    pub deviates: bool,
}

impl OrderFigures {
    fn compared(self) -> impl Iterator<Item = (Element, Amount)> {
        let gates = self.gates_open.map(|count| Amount::from_thousandths(i64::from(count) * 1_000));
        [(Element::Outflow, self.outflow), (Element::GatesOpen, gates)]
            .into_iter()
            .filter_map(|(element, value)| Some((element, value?)))
    }
}

fn seconds_after(at: WallMs, seconds: u32) -> WallMs {
    at.plus_ms(u64::from(seconds) * 1_000)
}

impl GateOrder {
    /// A site hands over the orders that it has drafted or issued, and those issued to it.
    pub fn is_handed_over_at(&self, site: &SiteId) -> bool {
        self.wording().is_some_and(|one| {
            one.terms.from == *site || (one.terms.to == *site && self.issued().is_some())
        })
    }

    /// What a site raises alarms for now, each with the time from which it is due.
    pub fn concerns(
        &self,
        site: &SiteId,
        policy: &OrderPolicy,
        now: WallMs,
    ) -> Vec<(OrderConcern, WallMs)> {
        let (Some(wording), Some(issued)) = (self.wording(), self.issued()) else {
            return Vec::new();
        };
        let (terms, state) = (&wording.terms, self.state());
        let withdrawn = self.withdrawn().filter(|_| self.awaits_withdrawal()).map(|one| one.at);
        let waiting = (state == OrderState::Issued).then_some(issued.at);
        let taken = self
            .signed_for()
            .filter(|_| matches!(state, OrderState::SignedFor | OrderState::UnderWay));
        let unreported =
            taken.map(|one| seconds_after(one.at.max(terms.execute_at), policy.report_within_s));
        let late = |at| seconds_after(at, policy.sign_for_within_s);
        let unwritten =
            self.awaits_writing().then(|| seconds_after(issued.at, policy.written_within_s));
        let deviating = self.compared().filter(|_| state == OrderState::Deviates).map(|one| one.at);
        // What has happened is due at once, whatever the other site's clock said.
        let all = [
            (OrderConcern::Arrived, &terms.to, waiting, true),
            (OrderConcern::Withdrawn, &terms.to, withdrawn, true),
            (OrderConcern::NotReported, &terms.to, unreported, false),
            (OrderConcern::NotSignedFor, &terms.from, waiting.map(late), false),
            (OrderConcern::WithdrawalNotSignedFor, &terms.from, withdrawn.map(late), false),
            (OrderConcern::NotWritten, &terms.from, unwritten, false),
            (OrderConcern::Deviates, &terms.from, deviating, true),
        ];
        let due = all.into_iter().filter_map(|(concern, at, since, has_happened)| {
            Some((concern, since.filter(|since| at == site && (has_happened || *since <= now))?))
        });
        due.collect()
    }

    /// `series`: of its station. `None`: it is not reported yet, or a reading may still come.
    pub fn comparison(
        &self,
        series: Option<&Series>,
        policy: &OrderPolicy,
        now: WallMs,
    ) -> Option<OrderComparison> {
        let (ordered, report) = (self.wording()?.terms.figures, self.reported()?);
        let GateOrderEvent::Reported { done_at, figures } = report.event else { return None };
        let reading = |(element, _)| {
            let one = series?.counted(element).find(|one| one.at >= done_at)?;
            Some(GateReading { element, value: one.value, at: one.at })
        };
        let readings: Vec<GateReading> = ordered.compared().filter_map(reading).collect();
        let is_off = |(element, value): (Element, Amount)| {
            ordered.compared().filter(|one| one.0 == element).any(|(_, wanted)| {
                let share = wanted.thousandths().abs() * i64::from(policy.tolerance_percent) / 100;
                let allowed = if element == Element::Outflow { share.max(LEAK_MAX) } else { 0 };
                (value - wanted).thousandths().abs() > allowed
            })
        };
        let measured = readings.iter().map(|one| (one.element, one.value));
        let deviates = figures.compared().chain(measured).any(is_off);
        let is_measured = |(element, _)| series.is_some_and(|all| all.latest(element).is_some());
        let may_come = readings.is_empty()
            && ordered.compared().any(is_measured)
            && now < seconds_after(report.at, policy.report_within_s);
        (deviates || !may_come).then_some(OrderComparison { readings, deviates })
    }
}
