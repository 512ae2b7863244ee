//! Every value of a frame becomes an observation, or is counted with the reason why not.

use proptest::prelude::*;
use weir_gauges::sl651::{Coding, Omission, Report};

use super::frames::{frame, with_body};

const TIME: &str = "F0F02607192130";

fn binary(function: &str, body: &str) -> Report {
    let frame = frame(&with_body(function, &format!("{TIME}{}", body.replace(' ', ""))));
    Report::read(&frame, &frame.body)
}

fn ascii(function: &str, body: &str) -> Report {
    let mut frame = frame(&with_body(function, ""));
    frame.coding = Coding::Ascii;
    let body = format!("0001260719213005ST 0062310103 H TT 2607192130 {body}");
    Report::read(&frame, body.as_bytes())
}

fn kept(report: &Report) -> Vec<String> {
    report.observations.iter().map(|one| format!("{} {}", one.element, one.value)).collect()
}

fn remarks(report: &Report) -> String {
    report.omissions.remarks().map(|text| text.en).collect::<Vec<_>>().join("\n")
}

#[test]
fn the_flow_of_gates_and_the_rain_of_a_storm_are_kept() {
    let both = [
        binary("33", "312B0000095000 312B0000005000 2519000485"),
        ascii("33", "QZ 95.000 QZ 5 PR 48.5 "),
    ];
    for report in both {
        assert_eq!(kept(&report), ["gate_flow 100", "storm_rain 48.5"]);
        assert_eq!(remarks(&report), "");
    }
}

#[test]
fn unknown_elements_and_unreadable_values_are_named() {
    let report = binary("32", "371B000110 FF0112ABCD 39230007A050 38121230");
    assert_eq!(kept(&report), ["voltage 12.3"]);
    let said = remarks(&report);
    assert!(said.contains("37H, FF01H left out: Weir keeps no such element"), "{said}");
    assert!(said.contains("39H left out: it is no number"), "{said}");
}

#[test]
fn a_step_of_zero_keeps_the_first_value_and_is_named() {
    let both = [
        binary("31", "0418000000 3923 00072050 00072060 00072070"),
        ascii("31", "DRN00 Z 72.05 72.06 72.07 "),
    ];
    for report in both {
        assert_eq!(kept(&report), ["level 72.05"]);
        assert!(remarks(&report).starts_with("Z left out: the time step is zero"), "{report:?}");
    }
}

/// An element in both codings, how many values it has, and how many of them are only filling.
fn element() -> impl Strategy<Value = (String, String, usize, usize)> {
    let names = vec![
        ("09", "GH"),
        ("0C", "GT"),
        ("1F", "PD"),
        ("25", "PR"),
        ("31", "QZ"),
        ("39", "Z"),
        ("3B", "ZU"),
        ("37", "VJ"),
        ("FF21", "FF21"),
    ];
    let values = prop_oneof![
        (0..99_999_u32)
            .prop_map(|one| (format!("{one:06}"), format!("{}", f64::from(one) / 100.0))),
        Just(("099900".to_owned(), "999".to_owned())),
        Just(("055500".to_owned(), "555".to_owned())),
        Just(("00A0B0".to_owned(), "1..2".to_owned())),
        Just(("FFFFFF".to_owned(), "M".to_owned())),
    ];
    let single = (proptest::sample::select(names), values).prop_map(|((id, name), (hex, text))| {
        (format!("{id}1A{hex}"), format!("{name} {text} "), 1, usize::from(text == "M"))
    });
    let slots = proptest::collection::vec(prop_oneof![Just(0), Just(0xff), any::<u8>()], 12);
    let hour = (slots, any::<bool>()).prop_map(|(slots, is_level)| {
        let (id, name, width) = if is_level { ("F5C0", "DRZ1", 2) } else { ("F460", "DRP", 1) };
        let hex: String = slots.iter().map(|slot| format!("{slot:02X}").repeat(width)).collect();
        let filling = slots.iter().filter(|slot| [0, 0xff].contains(*slot)).count();
        (format!("{id}{hex}"), format!("{name} {hex} "), 12, filling)
    });
    prop_oneof![4 => single, 1 => hour]
}

proptest! {
    #[test]
    fn every_value_of_a_frame_is_kept_or_accounted_for(
        groups in proptest::collection::vec(
            (19..22_u8, 0..60_u8, proptest::collection::vec(element(), 1..6)),
            1..5,
        ),
    ) {
        let (mut hex, mut text, mut sent, mut filling) = (String::new(), String::new(), 0, 0);
        for (hour, minute, elements) in groups {
            hex += &format!("F0F0260719{hour}{minute:02}");
            text += &format!("TT 260719{hour}{minute:02} ");
            for one in elements {
                (hex, text) = (hex + &one.0, text + &one.1);
                (sent, filling) = (sent + one.2, filling + one.3);
            }
        }
        let both = [binary("34", &hex), ascii("34", &text)];
        for report in &both {
            let count = |is_it: fn(Omission) -> bool| -> usize {
                report.omissions.counts().filter(|(why, _)| is_it(*why)).map(|one| one.1).sum()
            };
            let kept = report.observations.len() + report.relative.len();
            prop_assert!(report.is_whole);
            prop_assert_eq!(kept + count(|_| true), sent);
            prop_assert!(count(|why| why == Omission::NotMeasured) <= filling);
            let lost = count(|why| ![Omission::NotMeasured, Omission::Joined].contains(&why));
            prop_assert_eq!(lost > 0, !remarks(report).is_empty());
        }
        prop_assert_eq!(&both[0].observations, &both[1].observations);
    }
}
