//! SL 651 frames. Those written out whole come from published examples and from an independent
//! generator; the others are such frames with another body.

use proptest::prelude::*;
use weir_dispatch::water::Series;
use weir_gauges::civil_time::CivilTime;
use weir_gauges::sl651::{Assembled, Assembly, Found, Frame, FrameFault, LevelBase, Report, find};
use weir_model::directory::Station;
use weir_tests::station::{self, SAMPLE, bytes, sealed};

const TEST_REPORT: &str = "7E7E010012345678123430002B020003591011154947F1F1001234567848F0F0591011\
         154920\
                           190000052619000005392300000127381211150320FA";
const KEEP_ALIVE: &str = "7E7E01001234567812342F0008020003591011155111036BCA";
const GATE_CHANGE: &str = "7E7E0100623101031A2B330038020003260719213005F1F100623101034BF0F0260719\
         21303B23\
                           000736000B08010A1000010C100003091A000250312B00001800003812123003DC4E";
const FROST: &str = "7E7E0100623101031A2B320020020005260719213005F1F100623101034BF0F0260719213002\
         19FF\
                     005338121230034C7F";
const ASCII: &str = "\x010100623101031A2B320067\x020001260719213005ST 0062310103 K TT 2607192130 \
                     ZU 73.412 Q 312.500 QA 250.000 PJ 48.5 PT 186.0 VT 12.36 \x03215A";
/// Serial, time, station and class.
const OPENING: &str = "0001260719213005F1F1006231010348";

pub(super) fn frame(bytes: &[u8]) -> Frame {
    let Found::Frame(frame, _) = find(bytes, true) else { panic!("{:?}", find(bytes, true)) };
    frame
}

/// Each value with its day and time.
fn values(bytes: &[u8]) -> Vec<String> {
    let frame = frame(bytes);
    let report = Report::read(&frame, &frame.body);
    assert!(report.is_whole, "{report:?}");
    let unknown = (&Station::default(), &Series::default());
    let placed = LevelBase::default().place(unknown, &report.relative, &report.observations);
    let all = placed.levels.iter().chain(&report.observations);
    all.map(|one| format!("{} {} {}", &one.at.to_string()[8..16], one.element, one.value)).collect()
}

pub(super) fn wrapped(function: &str, opening: &str, body: &str, end: &str) -> Vec<u8> {
    sealed(bytes(&format!(
        "7E7E0100623101031A2B{function}{:04X}{opening}{body}{end}0000",
        body.len() / 2
    )))
}

pub(super) fn with_body(function: &str, body: &str) -> Vec<u8> {
    wrapped(function, "02", &format!("{OPENING}{body}"), "03")
}

/// The frames of a stream that comes in pieces of this size.
fn frames_of(stream: &[u8], piece: usize) -> Vec<Frame> {
    let (mut waiting, mut frames) = (Vec::new(), Vec::new());
    for bytes in stream.chunks(piece) {
        waiting.extend(bytes);
        loop {
            match find(&waiting, false) {
                Found::Frame(frame, place) => (frames.push(frame), waiting.drain(..place.end)).1,
                Found::Broken(.., place) => waiting.drain(..=place.start),
                Found::Nothing(length) => break drop(waiting.drain(..length)),
            };
        }
    }
    frames
}

#[test]
fn the_fake_station_writes_the_sample() {
    let at = 1_784_467_800;
    let report = station::Report {
        serial: 1,
        sent_s: at + 5,
        ..station::Report::new("0062310103", at, 73.412)
    };
    assert_eq!(report.frame(), bytes(SAMPLE));
}

#[test]
fn both_codings_say_the_same() {
    let said = [
        "level 73.412",
        "inflow 312.5",
        "outflow 250",
        "rain_today 48.5",
        "rain_total 186",
        "voltage 12.36",
    ];
    let said = said.map(|one| format!("19 21:30 {one}"));
    assert_eq!(values(ASCII.as_bytes()), said);
    assert_eq!(values(&bytes(SAMPLE)), [&said[..], &["19 21:30 status 132".into()]].concat());
    let published = ["rain_today 0.5", "rain_total 0.5", "level 0.127", "voltage 11.15"];
    assert_eq!(values(&bytes(TEST_REPORT)), published.map(|one| format!("11 15:49 {one}")));
    let gates = ["level 73.6", "gates_open 3", "gate_opening 2.5", "gate_flow 180", "voltage 12.3"];
    assert_eq!(values(&bytes(GATE_CHANGE)), gates.map(|one| format!("19 21:30 {one}")));
    assert_eq!(values(&bytes(FROST)), ["19 21:30 voltage 12.3"]);
}

#[test]
fn answers_are_those_of_the_examples() {
    let at = CivilTime::new(2026, [7, 19, 21, 30, 6]).unwrap();
    assert_eq!(
        frame(&bytes(SAMPLE)).answer(1, at),
        bytes("7E7E0062310103011A2B328008020001260719213006041DF3")
    );
    let ascii = frame(ASCII.as_bytes()).answer(1, at);
    let (head, checksum) = ascii.split_at(ascii.len() - 4);
    assert_eq!(head, b"\x010062310103011A2B328010\x020001260719213006\x04");
    assert_eq!(
        sealed([head, &[0, 0]].concat())[head.len()..],
        bytes(str::from_utf8(checksum).unwrap())
    );
}

#[test]
fn the_clock_is_set_as_in_a_recorded_exchange() {
    let report = sealed(bytes("7E7E05001122334403E832000802002517071810214903FFFF"));
    let at = CivilTime::new(2017, [7, 18, 10, 21, 49]).unwrap();
    let [answer, command] = frame(&report).answer_and_set_clock(0x25, at);
    assert_eq!(answer, sealed(bytes("7E7E00112233440503E83280080200251707181021491B0000")));
    assert_eq!(command, bytes("7E7E00112233440503E84A800802000017071810214905749E"));
}

#[test]
fn signs_missing_values_codes_and_foreign_elements() {
    let body = "F0F02607192130 392BFF00001250 2619FFFFFF FF0112ABCD 091A044400 272B0000007000";
    let said = ["level -1.25", "gate_opening 0", "flow 7"].map(|one| format!("19 21:30 {one}"));
    assert_eq!(values(&with_body("32", &body.replace(' ', ""))), said);
}

#[test]
fn an_hour_of_rain_and_even_steps_have_their_times() {
    let rain = format!("F46005{}0C", "FF".repeat(10));
    let said = ["19 20:35 rain 0.5", "19 21:30 rain 1.2"];
    for time in ["2607192035", "2607192130"] {
        assert_eq!(values(&with_body("34", &format!("F0F0{time}{rain}"))), said, "{time}");
    }
    let steps = with_body("31", "F0F0260719180004180001003923000721000007220000072350");
    assert_eq!(
        values(&steps),
        ["19 18:00 level 72.1", "19 19:00 level 72.2", "19 20:00 level 72.35"]
    );
}

#[test]
fn an_hour_of_levels_stands_on_the_base_that_the_level_beside_it_shows() {
    let hour = |first: &str, last: &str| format!("F55C{first}{}{last}", "FFFF".repeat(10));
    let report = |body: &str| values(&with_body("34", &body.replace(' ', "")));
    let (block, level) = (hour("0AE6", "0AEC"), "F0F02607192100 392300728964");
    for time in ["2607192005", "2607192100"] {
        let said = ["19 20:05 level 728.9", "19 21:00 level 728.964"];
        assert_eq!(report(&format!("F0F0{time} {block} {level}")), said, "{time}");
    }
    let alone = ["19 20:05 level 27.9", "19 21:00 level 27.96"];
    assert_eq!(report(&format!("F0F02607192005 {block}")), alone);
    let unknown_base = format!("F0F02607192005 {} {level}", hour("0AE6", "FFFF"));
    assert_eq!(report(&unknown_base), ["19 21:00 level 728.964"]);
    let begun = format!("F0F02607192130 F5C0 0AE6 0AEC {}", "0000".repeat(10));
    assert_eq!(report(&begun), ["19 21:25 level 27.9", "19 21:30 level 27.96"]);
}

#[test]
fn a_days_rain_counts_at_eight_and_an_open_gate_is_not_shown_as_closed() {
    let report = |body: &str| values(&with_body("32", &body.replace(' ', "")));
    assert_eq!(report("F0F02607190800 1F19000485"), ["19 08:00 rain 48.5"]);
    assert_eq!(report("F0F02607192130 1F19000485 091A044400 091A099900"), [""; 0]);
}

#[test]
fn a_typed_message_counts_only_if_it_is_elements_and_values() {
    let typed = |text: &str| {
        let hex: String = text.bytes().map(|byte| format!("{byte:02X}")).collect();
        wrapped("35", "02", &format!("0001260719213005F2F2{hex}"), "03")
    };
    assert_eq!(values(&typed("Q 1.234 ")), ["19 21:30 flow 1.234"]);
    let coded = frame(&typed("P 62310103 07192100 P6 1.4 NN"));
    let report = Report::read(&coded, &coded.body);
    assert_eq!((report.is_whole, report.observations), (false, Vec::new()));
}

#[test]
fn a_wrong_checksum_and_a_length_that_lies_cost_one_frame() {
    let flipped = bytes(&SAMPLE.replace("00073412", "00063412"));
    assert!(matches!(find(&flipped, true), Found::Broken(_, FrameFault::Checksum, _)));
    let (long, short) = (SAMPLE.replace("003F02", "0F3F02"), SAMPLE.replace("003F02", "001F02"));
    let stream =
        [flipped, bytes(&long), ASCII.into(), bytes(&short), bytes("7E7E7E"), bytes(KEEP_ALIVE)]
            .concat();
    for piece in [1, 7, 4_096] {
        assert_eq!(
            frames_of(&stream, piece),
            [frame(ASCII.as_bytes()), frame(&bytes(KEEP_ALIVE))],
            "{piece}"
        );
    }
}

#[test]
fn a_long_message_is_put_together_and_a_lost_packet_is_asked_for() {
    let body = frame(&bytes(SAMPLE)).body;
    let packets: Vec<Frame> = (1..)
        .zip(body.chunks(21))
        .map(|(nth, part)| {
            let hex: String = part.iter().map(|byte| format!("{byte:02X}")).collect();
            frame(&wrapped(
                "32",
                "16",
                &format!("003{nth:03}{hex}"),
                if nth == 3 { "03" } else { "17" },
            ))
        })
        .collect();
    let (mut assembly, at) =
        (Assembly::default(), CivilTime::new(2026, [7, 19, 21, 30, 6]).unwrap());
    assert_eq!(
        [assembly.take(&packets[0]), assembly.take(&packets[0])],
        [Assembled::Waiting, Assembled::Waiting]
    );
    assert!(matches!(assembly.take(&packets[2]), Assembled::Missing(2, _)));
    assert_eq!(
        packets[2].ask_again(1, at, 2),
        sealed(bytes("7E7E0062310103011A2B32800B160030020001260719213006150000"))
    );
    assert_eq!(assembly.take(&packets[1]), Assembled::Whole(body));
}

proptest! {
    #[test]
    fn a_frame_is_found_behind_any_junk_and_in_any_pieces(junk: Vec<u8>, piece in 1..200_usize) {
        let found = frames_of(&[junk, bytes(SAMPLE)].concat(), piece);
        prop_assert_eq!(found, [frame(&bytes(SAMPLE))]);
    }

    #[test]
    fn no_body_panics(
        at: usize,
        bytes_put in proptest::collection::vec(any::<u8>(), 1..6),
        function in 0x30..0x37_u8,
    ) {
        for mut frame in [frame(&bytes(SAMPLE)), frame(ASCII.as_bytes())] {
            let at = at % frame.body.len();
            frame.body.splice(at..=at, bytes_put.clone());
            frame.function.0 = function;
            Report::read(&frame, &frame.body);
        }
    }
}
