//! Readings that are taken back.

use proptest::collection::vec;
use proptest::prelude::*;
use weir_model::directory::{Amount, Element};
use weir_model::id::WallMs;

use super::{Reading, ReadingBlock, ReadingSource, Series};

fn level(millimetres: i64, source: ReadingSource) -> Reading {
    let value = Amount::from_thousandths(millimetres);
    Reading::new(Element::Level, WallMs(1_784_462_400_000), value, source)
}

fn counted(series: &Series) -> Option<i64> {
    series.latest(Element::Level).map(|one| one.value.thousandths())
}

#[test]
fn what_a_withdrawn_reading_replaced_counts_again_and_it_can_be_entered_anew() {
    let mut series = Series::default();
    series.add(level(72_000, ReadingSource::Station));
    let first = series.add(level(73_000, ReadingSource::File)).unwrap();
    let second = series.add(level(79_000, ReadingSource::File)).unwrap();
    series.merge(second.withdrawn());
    assert_eq!(counted(&series), Some(73_000));
    assert_eq!(series.add(level(73_000, ReadingSource::File)), None);
    series.merge(first.withdrawn());
    assert_eq!(series.merge(first.clone()), None, "a copy that comes late");
    assert_eq!((counted(&series), series.of(Element::Level).len()), (Some(72_000), 1));
    series.add(level(73_000, ReadingSource::File));
    assert_eq!(series.merge(first.withdrawn()), None);
    assert_eq!(counted(&series), Some(73_000));
}

proptest! {
    #[test]
    fn withdrawals_merge_in_any_order(
        steps in vec((0..2_usize, 0..3_i64, any::<bool>(), any::<u8>()), 1..30),
    ) {
        let (mut nodes, mut sent) = ([Series::default(), Series::default()], Vec::new());
        for (node, value, withdraws, turn) in steps {
            let (series, reading) = (&mut nodes[node], level(value, ReadingSource::Database));
            let stored = series.of(Element::Level).iter().find(|one| one.value == reading.value);
            let change = match stored.filter(|_| withdraws).map(Reading::withdrawn) {
                Some(withdrawn) => series.merge(withdrawn),
                None => series.add(reading),
            };
            sent.extend(change.map(|change| (turn, change)));
        }
        sent.sort();
        let mut centre = Series::default();
        sent.into_iter().for_each(|(_, change)| drop(centre.merge(change)));
        let [mut one, other] = nodes;
        ReadingBlock::new(other.all()).readings().for_each(|change| drop(one.merge(change)));
        prop_assert_eq!(&one, &centre);
        prop_assert_eq!(ReadingBlock::new(one.all()).readings().collect::<Series>(), centre);
    }
}
