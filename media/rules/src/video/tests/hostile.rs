//! Bytes that nobody meant well.
use proptest::prelude::*;

use super::super::{
    Receiver, ReceiverConfig, SYMBOL_BYTES_MAX, Sender, SenderConfig, Symbol, VideoDatagram,
    VideoReport, read,
};
use crate::video::unit::{UNIT_MAX, UnitKind, VideoUnit};

fn symbol() -> impl Strategy<Value = Symbol> {
    (any::<u16>(), any::<u16>(), 0_u32..40, 0_u16..2_048, 0_u16..513, 1_usize..136).prop_map(
        |(stream, seq, block, number, symbols, eighths)| Symbol {
            stream,
            seq,
            block,
            number: if symbols == 0 { number % 512 } else { number },
            symbols: (symbols != 0).then_some(symbols),
            symbol_bytes: (eighths * 8).min(SYMBOL_BYTES_MAX),
            bytes: vec![3; (eighths * 8).min(SYMBOL_BYTES_MAX)],
        },
    )
}

proptest! {
    #[test]
    fn what_was_written_is_read_again(symbol in symbol()) {
        prop_assert_eq!(read(&symbol.write()), Ok(VideoDatagram::Symbol(symbol)));
    }

    #[test]
    fn any_bytes_are_read_or_refused(bytes in proptest::collection::vec(any::<u8>(), 0..1_200)) {
        let _ = read(&bytes);
    }

    #[test]
    fn bytes_that_begin_well_are_read_or_refused(
        bytes in proptest::collection::vec(any::<u8>(), 0..1_200),
        sub in 0_u8..3,
    ) {
        let datagram: Vec<u8> = [81, 1, sub].into_iter().chain(bytes).collect();
        let _ = read(&datagram);
    }

    #[test]
    fn symbols_that_contradict_each_other_break_nothing(
        symbols in proptest::collection::vec(symbol(), 0..80),
    ) {
        let mut receiver = Receiver::new(1, ReceiverConfig::default());
        for (now_ms, mut symbol) in (0..).step_by(10).zip(symbols) {
            symbol.stream = 1;
            symbol.symbol_bytes = 16;
            symbol.bytes = vec![1; 16];
            let _ = receiver.take(now_ms, &symbol.write());
            let _ = receiver.poll(now_ms);
        }
    }
}

#[test]
fn a_report_is_read_again() {
    let report = VideoReport {
        stream: 3,
        newest: 9,
        received: 70_000,
        lost: 12,
        blocks_lost: 1,
        wants_key: true,
    };
    assert_eq!(read(&report.write()), Ok(VideoDatagram::Report(report)));
}

#[test]
fn a_unit_that_is_too_long_is_dropped_and_counted_with_what_builds_on_it() {
    let mut sender = Sender::new(1, SenderConfig::at(100_000), 0);
    sender.unit(0, &VideoUnit::picture(UnitKind::Key, 0, vec![0; 900]));
    sender.unit(40, &VideoUnit::picture(UnitKind::Delta, 40, vec![0; UNIT_MAX + 1]));
    sender.unit(80, &VideoUnit::picture(UnitKind::Delta, 80, vec![0; 900]));
    assert_eq!((sender.counters().units, sender.counters().units_dropped), (1, 2));
    assert!(sender.needs_key());
}
