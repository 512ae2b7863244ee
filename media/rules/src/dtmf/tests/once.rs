//! However many ways a key is told, the person pressed it once.

use proptest::prelude::*;

use super::super::*;

/// What is counted of (when, key, way) in this order.
fn counted(told: &[(u64, char, DtmfMethod)]) -> String {
    let mut collector = Collector::default();
    told.iter().filter_map(|(at, digit, way)| collector.record(*at, *digit, *way, 0)).collect()
}

#[test]
fn a_key_told_in_three_ways_counts_once() {
    let told =
        [(0, '5', DtmfMethod::Event), (80, '5', DtmfMethod::Tone), (900, '5', DtmfMethod::Info)];
    assert_eq!(counted(&told), "5");
}

#[test]
fn the_same_key_pressed_twice_counts_twice_in_whatever_ways() {
    assert_eq!(counted(&[(0, '5', DtmfMethod::Event), (300, '5', DtmfMethod::Event)]), "55");
    let crossed = [
        (0, '5', DtmfMethod::Event),
        (300, '5', DtmfMethod::Event),
        (310, '5', DtmfMethod::Info),
        (600, '5', DtmfMethod::Info),
    ];
    assert_eq!(counted(&crossed), "55");
    assert_eq!(counted(&[(0, '5', DtmfMethod::Event), (2_001, '5', DtmfMethod::Info)]), "55");
}

#[test]
fn a_late_way_tells_nothing_new_of_several_keys() {
    let told = [
        (0, '1', DtmfMethod::Event),
        (200, '2', DtmfMethod::Event),
        (400, '1', DtmfMethod::Event),
        (700, '1', DtmfMethod::Info),
        (800, '2', DtmfMethod::Info),
        (900, '1', DtmfMethod::Info),
    ];
    assert_eq!(counted(&told), "121");
}

#[test]
fn an_end_that_is_repeated_with_later_time_stamps_is_no_new_key() {
    let (mut reader, mut keys) = (event::DtmfReader::default(), String::new());
    for down in [0, 1_600] {
        keys.extend(reader.handle_payload(1, down, &[5, 0x0a, 0, 160]));
        for later in [0, 160, 320] {
            keys.extend(reader.handle_payload(1, down + later, &[5, 0x8a, 3, 32]));
        }
    }
    assert_eq!(keys, "55");
}

/// An event is told when the key goes down, INFO when it is let go.
#[test]
fn a_key_held_for_three_seconds_counts_once() {
    let mut collector = Collector::default();
    assert_eq!(collector.record(1_000, '#', DtmfMethod::Event, 0), Some('#'));
    assert_eq!(collector.record(4_100, '#', DtmfMethod::Info, 3_000), None);
    assert_eq!(collector.record(4_200, '#', DtmfMethod::Event, 0), Some('#'));
}

proptest! {
    /// One way alone is believed as it is; a second that repeats it adds nothing.
    #[test]
    fn a_second_way_never_adds_a_key(
        keys in prop::collection::vec((50..900_u64, 0..16_u8), 0..60),
        late in 0..1_900_u64,
    ) {
        let mut at = 0;
        let mut told = Vec::new();
        for (gap, code) in &keys {
            at += gap;
            let digit = key(*code).unwrap();
            told.push((at, digit, DtmfMethod::Event));
            told.push((at + late, digit, DtmfMethod::Info));
        }
        told.sort_by_key(|(at, ..)| *at);
        prop_assert_eq!(counted(&told).len(), keys.len());
    }

    #[test]
    fn no_order_of_time_panics(told in prop::collection::vec((any::<u64>(), any::<u64>()), 0..50)) {
        let mut collector = Collector::default();
        for (now, held) in told {
            let _ = collector.record(now, '1', DtmfMethod::Info, held);
        }
    }
}
