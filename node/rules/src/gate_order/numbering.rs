//! The numbers (文号) of gate orders: giving each once, and finding an order by its number.

use weir_model::directory::{Directory, narrow};
use weir_model::id::{NodeId, RecordId, SiteId};

use super::{GateOrder, OrderRefusal};

/// The numbers that one site gives in one year.
#[derive(Debug, Clone)]
pub struct NumberSeries {
    pub prefix: String,
    pub year: String,
    /// The last serial that a person has confirmed after the site lost a disk, or 0.
    pub confirmed_serial: u32,
    /// Keeps numbers apart from those on a lost disk, until the last serial is confirmed.
    pub suffix: Option<NodeId>,
}

/// A number without its brackets and blanks, which people type in many ways.
fn bare(number: &str) -> Vec<String> {
    let number = narrow(number).to_lowercase().replace(['第', '号'], " ");
    let runs = number.chars().collect::<Vec<_>>();
    let runs = runs.chunk_by(|one, next| {
        (one.is_ascii_digit(), one.is_alphanumeric())
            == (next.is_ascii_digit(), next.is_alphanumeric())
    });
    let words = runs.filter(|run| run.iter().all(|one| one.is_alphanumeric()));
    words.map(|run| run.iter().skip_while(|one| **one == '0').collect()).collect()
}

/// The first order with this number. One that is issued comes before any draft.
pub fn find_by_number(
    orders: Vec<(RecordId, GateOrder)>,
    number: &str,
) -> Option<(RecordId, GateOrder)> {
    let wanted = Some(bare(number)).filter(|words| !words.is_empty())?;
    let found =
        orders.into_iter().filter(|(_, order)| order.bare_number().as_ref() == Some(&wanted));
    found.min_by_key(|(_, order)| order.issued().is_none())
}

impl NumberSeries {
    /// The prefix in the site's policy, or else one made of the site's name.
    pub fn prefix_of(directory: &Directory, site: &SiteId) -> String {
        let name = directory.sites.get(site).map_or(site.as_str(), |site| &site.name_zh);
        directory.order_policy(site).prefix.unwrap_or_else(|| format!("{name}调"))
    }

    /// The number that `order` gets when it is signed: its own, or else the year's next.
    pub fn number(
        &self,
        order: &GateOrder,
        recent: &[(RecordId, GateOrder)],
    ) -> Result<String, OrderRefusal> {
        let signed = recent.iter().filter(|(_, order)| order.signed().is_some());
        let used: Vec<_> = signed.filter_map(|(_, order)| order.bare_number()).collect();
        match order.number() {
            asked if asked.is_empty() => Ok(self.after(&used)),
            asked if !used.contains(&bare(&asked)) => Ok(asked),
            // A spoken order cannot be changed, and may have been given a number that is taken.
            _ if order.spoken().is_some() => Ok(self.after(&used)),
            asked => Err(OrderRefusal::NumberTaken { asked }),
        }
    }

    fn after(&self, used: &[Vec<String>]) -> String {
        let head = format!("{}〔{}〕", self.prefix, self.year);
        let words = bare(&head);
        let serials = used.iter().filter_map(|number| {
            number.strip_prefix(words.as_slice())?.first()?.parse::<u32>().ok()
        });
        let last = serials.fold(self.confirmed_serial, u32::max);
        let suffix = self.suffix.map(|suffix| format!("-{suffix}"));
        format!("{head}{}号{}", u64::from(last) + 1, suffix.unwrap_or_default())
    }
}

impl GateOrder {
    pub(super) fn number(&self) -> String {
        self.wording().map(|one| one.texts.number).unwrap_or_default()
    }

    fn bare_number(&self) -> Option<Vec<String>> {
        self.wording().map(|one| bare(&one.texts.number))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::gate_order::tests::{drafted, signed, spoken};
    use crate::testing::{directory, id};

    fn series() -> NumberSeries {
        let prefix = NumberSeries::prefix_of(&directory(), &id("HQ"));
        NumberSeries { prefix, year: "2026".into(), confirmed_serial: 0, suffix: None }
    }

    fn recent() -> Vec<(RecordId, GateOrder)> {
        let drafts = ["", "总部调2026-7", "总部调2026-9"].map(drafted);
        let issued = ["总部调〔2026〕7号", "总部调〔2025〕80号"].map(signed);
        (0..9).map(|nth| RecordId([nth; 16])).zip(drafts.into_iter().chain(issued)).collect()
    }

    #[test]
    fn a_number_is_found_however_its_brackets_are_typed() {
        for typed in ["青水调[2026]12号", "青水调（２０２６）第 12 号", "青水调2026-012"]
        {
            assert_eq!(bare(typed), bare("青水调〔2026〕12号"), "{typed}");
        }
        assert_ne!(bare("青水调〔2026〕1号"), bare("青水调〔202〕61号"));
    }

    #[test]
    fn an_issued_order_is_found_before_a_draft_with_its_number() {
        let found = |number| find_by_number(recent(), number).map(|(id, _)| id.0[0]);
        assert_eq!(["总部调2026-7", "总部调2026-9", "号"].map(found), [Some(3), Some(2), None]);
    }

    #[test]
    fn the_next_number_follows_the_last_that_was_signed_this_year() {
        assert_eq!(series().number(&drafted(""), &recent()).unwrap(), "总部调〔2026〕8号");
    }

    #[test]
    fn no_number_of_a_lost_disk_is_given_again() {
        let next = |series: NumberSeries| series.number(&drafted(""), &recent()).unwrap();
        assert_eq!(next(NumberSeries { confirmed_serial: 20, ..series() }), "总部调〔2026〕21号");
        let unconfirmed = NumberSeries { suffix: Some(NodeId(4)), ..series() };
        assert_eq!(next(unconfirmed), format!("总部调〔2026〕8号-{}", NodeId(4)));
    }

    #[test]
    fn a_taken_number_is_refused_in_a_draft_and_changed_in_a_spoken_order() {
        let (number, taken) = (|order| series().number(&order, &recent()), "总部调2026-7");
        assert_eq!(number(drafted("总部调2026-9")).unwrap(), "总部调2026-9");
        assert_eq!(number(drafted(taken)), Err(OrderRefusal::NumberTaken { asked: taken.into() }));
        assert_eq!(number(spoken(taken)).unwrap(), "总部调〔2026〕8号");
    }
}
