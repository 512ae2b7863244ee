//! Frames and requests that others have published, and arbitrary bytes. The samples are from the
//! tests of Traccar, of yezhihao's jt808-server, of SmallChi's JT808 and of hylexus's xtream-codec.

use proptest::collection::vec;
use proptest::prelude::*;
use weir_model::geo::Point;
use weir_model::id::WallMs;

use super::{bytes, frame, position};
use crate::tracks::jt808::{
    GeneralResult, PlatformAnswer, TerminalDecoder, TerminalHeader, TerminalMessage,
};
use crate::tracks::osmand;
use crate::tracks::report::{Fix, FixTime, PositionReport};

const REGISTER_2011: &str = "7e01000021013345678906000f002c012f373031313142534a2d4d374220\
    3030303030303001d4c1423838383838b47e";
const REGISTER_2013: &str = "7e0100002d0141305678720024002c012f373031313142534a2d41362d42\
    4400000000000000000000003035363738373201d4c14238383838386d7e";
const REGISTER_2019: &str = "7e010040550112345678901234567890ffff001f0073797a680000000000\
    0000007777772e6a74743830382e636e00000000000000000000000000000000003039383736353433323130\
    3938373635343332310000000000000000000001b2e241383838383838227e";
const CODE_2013: &str = "7e0102000e013511221122000661757468656e7469636174696f6e3f7e";
const CODE_2019: &str = "7e010240500100000000017299841738ffff2c706d59477a47756b4f384b\
    345a356c70494f5467386471623365707259614842625853504c7464627947383d3132333435363738393031\
    32333435332e372e31350000000000000000000000000000347e";
const HEARTBEAT: &str = "7e0002000004304832546500b7ca7e";
const POSITION: &str = "7e0200001f01207646327900400000000000006002015c7ab706d2046900\
    3b0000000025040216362606013e6b7e";
const BATCH_2019: &str = "7e0704402d0100000866496077582164881d000100002800000000000000\
    0701a00192091f2a4700160000000226050916422701040000258230010031010e507e";
const SAVED_BATCH: &str = "7e070400db07904116875014480003010046000000000000000b020057d4\
    0072fb9c0064017200f220090215230301040000092930011f31010ceb1c000c00b28921200272401241734f\
    00060089ffffffef000400ce1d460046000000000000000b0200570c0072fdb2005f013600ee200902152308\
    01040000092a30011f31010ceb1c000c00b28921200272401241734f00060089ffffffef000400ce1e800046\
    000000000000000b020056ac0072fe9b005a00d200ec20090215231301040000092a30011b31010ceb1c000c\
    00b28921200272401241734f00060089ffffffef000400ce1e35d77e";

fn read(frame: &[u8]) -> (TerminalHeader, TerminalMessage) {
    TerminalDecoder::default().feed(frame).pop().unwrap()
}

fn reports(frame: &[u8]) -> Vec<PositionReport> {
    let TerminalMessage::Positions(all) = read(frame).1 else { panic!("no positions") };
    all
}

#[test]
fn terminals_of_each_edition_register_and_authenticate() {
    for (hex, number, id) in [
        (REGISTER_2011, "13345678906", "0000000"),
        (REGISTER_2013, "14130567872", "0567872"),
        (REGISTER_2019, "12345678901234567890", "09876543210987654321"),
    ] {
        let (header, TerminalMessage::Register(device)) = read(&bytes(hex)) else { panic!() };
        assert_eq!(header.number(), number);
        assert!(String::from_utf8(device).unwrap().trim_end_matches('\0').ends_with(id));
    }
    let long = "pmYGzGukO8K4Z5lpIOTg8dqb3eprYaHBbXSPLtdbyG8=";
    for (hex, code) in [(CODE_2013, "authentication"), (CODE_2019, long)] {
        assert_eq!(read(&bytes(hex)).1, TerminalMessage::Authenticate(code.into()));
    }
    assert_eq!(read(&bytes(HEARTBEAT)).1, TerminalMessage::Notice);
}

#[test]
fn answers_equal_those_of_other_platforms() {
    let old = read(&bytes("7e020000000123456789000064ef7e")).0;
    let registered = |code: &str| PlatformAnswer::Registered { code: code.into() };
    for (answer, hex) in [
        (
            PlatformAnswer::General(GeneralResult::Success),
            "7E80010005012345678900000A0064020000617E",
        ),
        (registered("123456"), "7E81000009012345678900000A006400313233343536687E"),
        (PlatformAnswer::TerminalUnknown, "7E81000003012345678900000A006404617E"),
    ] {
        assert_eq!(old.answer(10, &answer), bytes(hex));
    }
    let new = read(&bytes("7e010040000100000000017299841738970c9a7e")).0;
    let hex = "7e8100401e0100000000017299841738ffff970c00\
        6368774430534531666368774430534531666368774430534531664d7e";
    assert_eq!(new.answer(0xffff, &registered(&"chwD0SE1f".repeat(3))), bytes(hex));
    assert_eq!(old.answer(0x7e7d, &PlatformAnswer::VehicleTaken)[11..15], bytes("7d027d01"));
}

#[test]
fn a_terminal_that_asks_for_the_time_is_told_it_in_utc() {
    let (header, asked) = read(&bytes("7e0004400001000000000139123443290000317e"));
    assert_eq!(asked, TerminalMessage::TimeQuery);
    let told = header.answer(0, &PlatformAnswer::Time(WallMs(1_727_970_666_000)));
    assert_eq!(told, bytes("7e8004400601000000000139123443290000241003155106c27e"));
}

#[test]
fn positions_are_read_in_every_hemisphere_and_in_beijing_time() {
    for (hex, lon, lat, time) in [
        (POSITION, 114.426985, 22.837943, FixTime::At(WallMs(1_743_582_986_000))),
        (BATCH_2019, 153.037383, -27.263378, FixTime::At(WallMs(1_778_316_147_000))),
        (SAVED_BATCH, -7.536283, 33.57662, FixTime::Saved(WallMs(1_599_031_393_000))),
    ] {
        assert_eq!(
            reports(&bytes(hex)),
            [PositionReport { fix: Fix::new(lon, lat, None), time, is_sos: false }]
        );
    }
}

#[test]
fn a_terminal_without_a_fix_gives_no_place_and_an_offset_one_is_converted() {
    let one = |status, at, time| reports(&frame(0x0200, None, &position(status, at, time)))[0];
    let (offset, time) = ([114_305_430, 30_497_550], "260719213005");
    assert_eq!(one(0, offset, time).fix, None);
    assert_eq!(one(2, [0, 0], time).fix, None);
    assert_eq!(one(2, [114_000_000, 91_000_000], time).fix, None);
    assert_eq!(one(2, offset, "000000000000").time, FixTime::Unreadable);
    let fix = one(0x22, offset, time).fix.unwrap();
    assert!(fix.is_approximate && fix.at.metres_to(Point::new(114.3, 30.5).unwrap()) < 3.0);
}

#[test]
fn a_batch_in_parts_and_out_of_order_gives_its_newest_fix() {
    let mut body = bytes("000301");
    for (status, minute) in [(2, 20), (0, 30), (2, 10)] {
        body.extend([0, 28]);
        body.extend(position(status, [minute * 1_000_000; 2], &format!("26071921{minute}00")));
    }
    let parts = body.chunks(40).zip(1..).map(|(part, at)| frame(0x0704, Some((3, at)), part));
    let all = reports(&parts.flatten().collect::<Vec<_>>());
    assert_eq!(Vec::from_iter(all.iter().map(|one| one.fix)), [Fix::new(20.0, 20.0, None), None]);
    assert_eq!(read(&frame(0x0704, None, &body[..80])).1, TerminalMessage::Malformed);
}

#[test]
fn apps_are_read_from_a_query_a_form_and_json() {
    let (fix, time) = (Fix::new(30.0, 60.0, None), FixTime::At(WallMs(1_377_177_267_000)));
    for form in [
        "id=7&timestamp=1377177267&lat=60.0&lon=30.0&speed=0.0&bearing=0.0&altitude=0&hdop=0.0",
        "deviceid=7&timestamp=1377177267000&location=60.0,30.0",
        "id=7&lat=60&lon=30&timestamp=2013-08-22T13%3A14%3A27Z",
        "id=7&lat=60&lon=30&timestamp=2013-08-22T21:14:27+08:00",
        "id=7&lat=60&lon=30&timestamp=2013-08-22+21%3A14%3A27",
    ] {
        for read in [osmand::read(form, b""), osmand::read("", form.as_bytes())] {
            assert_eq!(
                read,
                Some(("7".into(), PositionReport { fix, time, is_sos: false })),
                "{form}"
            );
        }
    }
    for rest in ["cell=257,02,16,2224", "lat=0&lon=0", "lat=NaN&lon=3", "lat=6&lon=3&valid=false"] {
        assert_eq!(osmand::read(&format!("id=7&{rest}"), b"").unwrap().1.fix, None, "{rest}");
    }
    assert_eq!(osmand::read("timestamp=1377177267&lat=60.0&lon=30.0", b""), None);
    let json = br#"{"location":{"timestamp":"2025-06-15T13:45:12.862Z","coords":{
        "latitude":37.4219983,"longitude":-122.084,"accuracy":5,"speed":0,"heading":-1,
        "altitude":5},"is_moving":false,"extras":{}},"device_id":"48241179"}"#;
    let fix = Fix::new(-122.084, 37.421_998_3, Some(5.0));
    let report =
        PositionReport { fix, time: FixTime::At(WallMs(1_749_995_112_862)), is_sos: false };
    assert_eq!(osmand::read("", json), Some(("48241179".into(), report)));
}

#[test]
fn an_sos_is_read_in_every_form_and_from_the_middle_of_a_batch() {
    let is_sos = |query, body: &str| osmand::read(query, body.as_bytes()).unwrap().1.is_sos;
    assert!(is_sos("id=7&alarm=sos", "") && is_sos("", "id=7&lat=6&lon=3&alarm=SOS"));
    assert!(!is_sos("id=7&alarm=lowBattery", ""));
    for location in [r#"{"extras":{"alarm":"sos"}}"#, r#"{"alarm":"sos"}"#] {
        assert!(is_sos("", &format!(r#"{{"device_id":"7","location":{location}}}"#)));
    }
    let mut body = bytes("000301");
    for (flags, minute) in [(0, 10), (1, 20), (2, 30)] {
        let mut one = position(2, [minute * 1_000_000; 2], &format!("26071921{minute}00"));
        one[3] = flags;
        body.extend([0, 28].into_iter().chain(one));
    }
    let all = reports(&frame(0x0704, None, &body));
    assert_eq!(Vec::from_iter(all.iter().map(|one| one.is_sos)), [true, false]);
    assert_eq!(all[0].fix, Fix::new(20.0, 20.0, None));
}

proptest! {
    #[test]
    fn a_frame_is_found_after_any_bytes_however_they_are_cut(
        junk in vec(any::<u8>(), 0..64),
        at in [1..90_000_000_u32, 1..90_000_000],
        size in 1..50_usize,
    ) {
        let stream = [junk, frame(0x0200, None, &position(2, at, "260719213005"))].concat();
        let mut decoder = TerminalDecoder::default();
        let mut found: Vec<_> = stream.chunks(size).flat_map(|one| decoder.feed(one)).collect();
        let Some((_, TerminalMessage::Positions(all))) = found.pop() else { panic!() };
        prop_assert_eq!(all[0].fix.unwrap().at.e7(), at.map(|one| one as i32 * 10));
    }

    #[test]
    fn any_body_is_answered_and_a_damaged_frame_is_not(
        message in prop::sample::select(vec![0x0100_u16, 0x0102, 0x0200, 0x0704, 0x0900]),
        part in prop::option::of((0..3_u16, 0..3_u16)),
        body in vec(prop_oneof![Just(0_u8), Just(1), any::<u8>()], 0..90),
    ) {
        let mut frame = frame(message, part, &body);
        prop_assert_eq!(TerminalDecoder::default().feed(&frame).len(), 1);
        frame[1] ^= 0x10;
        prop_assert!(TerminalDecoder::default().feed(&frame).is_empty());
    }

    #[test]
    fn any_fields_leave_the_device_known(
        rest in "(&(lat|lon|location|timestamp|accuracy)=[-+0-9eTZ:.,%]{0,22}){0,6}",
    ) {
        let (id, _) = osmand::read(&["id=7", &rest].concat(), b"").unwrap();
        prop_assert_eq!(id, "7");
    }
}
