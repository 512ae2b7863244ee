//! Any bytes from a station: as a stream, and as the body of a frame in either coding.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_gauges::civil_time::CivilTime;
use weir_gauges::sl651::{Address, Assembly, Coding, Found, Frame, Function, Report, find};

fuzz_target!(|bytes: &[u8]| {
    if let Found::Frame(frame, place) = find(bytes, false) {
        assert!(place.end <= bytes.len());
        Assembly::default().take(&frame);
        frame.answer(1, CivilTime(0));
    }
    let [function, body @ ..] = bytes else { return };
    for coding in [Coding::Binary, Coding::Ascii] {
        let (station, function, packet) = (Address([0; 5]), Function(*function), None);
        let frame = Frame {
            coding,
            centre: 1,
            station,
            password: 0,
            function,
            packet,
            body: Vec::new(),
            is_last: true,
        };
        Report::read(&frame, body);
    }
});
