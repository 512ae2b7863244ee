//! Orders are judged by what people may do and by when alarms fall due.

use weir_dispatch::water::{Reading, ReadingSource, Series};
use weir_model::directory::{Directory, OrderPolicy, read};
use weir_model::id::NodeId;

use super::*;
use crate::testing::{DIRECTORY, add, id};

const TABLE: &str = r#"
[[order_policy]]
site = "HQ"
signer = [{ role = "chief_dispatcher", outflow_max = 200 }, { person = "lin", kinds = ["release"] }]
"#;

fn amount(value: i64) -> Amount {
    Amount::from_thousandths(value * 1_000)
}

pub(super) fn terms(outflow: i64) -> OrderTerms {
    OrderTerms {
        from: "HQ".parse().unwrap(),
        to: "R3".parse().unwrap(),
        kind: GateOrderKind::Release,
        execute_at: WallMs(1_000_000),
        is_immediate: false,
        figures: OrderFigures { outflow: Some(amount(outflow)), ..OrderFigures::default() },
        station: None,
        needs_warning: false,
        replaces: None,
    }
}

fn write(order: &mut GateOrder, site: &str, who: &str, second: u64, event: GateOrderEvent) {
    let (site, who, at) = (site.parse().unwrap(), who.parse().ok(), WallMs(second * 1_000));
    order.fold(RecordEntry { node: NodeId(1), site, at, who, event, texts: Vec::new() });
}

fn signed_at(site: &str) -> GateOrder {
    let (mut order, drafted) = (GateOrder::default(), OrderStamp { at: WallMs(0), who: None });
    write(
        &mut order,
        site,
        "lin",
        10,
        GateOrderEvent::Signed { terms: terms(210), drafted, reviewed: None },
    );
    order
}

/// An order with a number, of which one fact is known.
fn numbered(number: &str, event: GateOrderEvent) -> GateOrder {
    let mut order = GateOrder::default();
    add(&mut order, event, &[number]);
    order
}

pub(super) fn drafted(number: &str) -> GateOrder {
    numbered(number, GateOrderEvent::Drafted { revision: 0, terms: terms(210) })
}

pub(super) fn signed(number: &str) -> GateOrder {
    let drafted = OrderStamp { at: WallMs(0), who: None };
    numbered(number, GateOrderEvent::Signed { terms: terms(210), drafted, reviewed: None })
}

pub(super) fn spoken(number: &str) -> GateOrder {
    let (terms, speaker) = (terms(210), id("lin"));
    numbered(number, GateOrderEvent::Spoken { terms, speaker, recording: None })
}

fn sign_for(order: &mut GateOrder, second: u64, of_withdrawal: bool) {
    let event = GateOrderEvent::SignedFor {
        channel: OrderChannel::Console,
        recording: None,
        of_withdrawal,
    };
    write(order, "R3", "li", second, event);
}

fn concerns(order: &GateOrder, site: &str, second: u64) -> Vec<OrderConcern> {
    let all =
        order.concerns(&site.parse().unwrap(), &OrderPolicy::default(), WallMs(second * 1_000));
    all.into_iter().map(|(concern, _)| concern).collect()
}

#[test]
fn what_was_done_before_the_withdrawal_came_is_still_reported() {
    let (mut order, directory) = (signed_at("HQ"), read(DIRECTORY).unwrap());
    sign_for(&mut order, 20, false);
    write(&mut order, "HQ", "lin", 30, GateOrderEvent::Withdrawn { replaced_by: None });
    let officer = (&"li".parse().unwrap(), &"R3".parse().unwrap());
    assert_eq!(order.check(OrderStep::Report, officer, &directory), Ok(()));
    assert_eq!(order.check(OrderStep::Begin, officer, &directory), Err(OrderRefusal::OutOfTurn));
}

#[test]
fn a_draft_is_reviewed_by_another_and_signed_by_whom_the_table_names() {
    let (usual, table) = (read(DIRECTORY).unwrap(), read(&format!("{DIRECTORY}{TABLE}")).unwrap());
    let check = |order: &GateOrder, step, who: &str, directory: &Directory| {
        order.check(step, (&who.parse().unwrap(), &"HQ".parse().unwrap()), directory).err()
    };
    let mut order = GateOrder::default();
    write(&mut order, "HQ", "chen", 1, GateOrderEvent::Drafted { revision: 0, terms: terms(210) });
    assert_eq!(check(&order, OrderStep::SignFor, "li", &usual), Some(OrderRefusal::OutOfTurn));
    assert_eq!(check(&order, OrderStep::Review, "chen", &usual), Some(OrderRefusal::OwnDraft));
    assert_eq!(check(&order, OrderStep::Sign, "lin", &usual), Some(OrderRefusal::Unreviewed));
    write(&mut order, "HQ", "zhao", 2, GateOrderEvent::Reviewed { revision: 0 });
    assert_eq!(check(&order, OrderStep::Sign, "chen", &usual), Some(OrderRefusal::NoSigner));
    assert_eq!(check(&order, OrderStep::Sign, "zhao", &usual), None);
    assert_eq!(check(&order, OrderStep::Sign, "zhao", &table), Some(OrderRefusal::NoSigner));
    assert_eq!(check(&order, OrderStep::Sign, "lin", &table), None);
    write(&mut order, "HQ", "chen", 3, GateOrderEvent::Drafted { revision: 1, terms: terms(150) });
    assert_eq!(check(&order, OrderStep::Sign, "zhao", &table), Some(OrderRefusal::Unreviewed));
    let speakers =
        |directory: &Directory| directory.order_signers(&terms(1).from, terms(1).scope(true));
    assert_eq!((speakers(&usual), speakers(&table)), (vec!["lin".parse().unwrap()], vec![]));
}

#[test]
fn no_other_site_signs_in_the_issuers_name() {
    assert!(signed_at("HQ").is_open());
    assert_eq!(signed_at("R3").wording(), None);
}

#[test]
fn each_side_has_its_own_timers() {
    let mut order = signed_at("HQ");
    assert_eq!(concerns(&order, "R3", 0), [OrderConcern::Arrived]);
    assert_eq!(concerns(&order, "HQ", 609), []);
    assert_eq!(concerns(&order, "HQ", 610), [OrderConcern::NotSignedFor]);
    sign_for(&mut order, 700, false);
    assert_eq!((concerns(&order, "HQ", 2_799), concerns(&order, "R3", 2_799)), (vec![], vec![]));
    assert_eq!(concerns(&order, "R3", 2_800), [OrderConcern::NotReported]);
    write(&mut order, "HQ", "lin", 3_000, GateOrderEvent::Withdrawn { replaced_by: None });
    assert_eq!(concerns(&order, "R3", 3_000), [OrderConcern::Withdrawn]);
    assert_eq!(concerns(&order, "HQ", 3_600), [OrderConcern::WithdrawalNotSignedFor]);
    sign_for(&mut order, 3_700, true);
    assert!(!order.is_open());
}

#[test]
fn a_report_is_compared_with_the_first_reading_after_it() {
    let compare = |reported: i64, readings: &[(u64, i64)], second: u64| {
        let (mut order, figures) = (signed_at("HQ"), terms(reported).figures);
        write(
            &mut order,
            "R3",
            "li",
            1_100,
            GateOrderEvent::Reported { done_at: WallMs(1_050_000), figures },
        );
        let reading = |(second, value): &(u64, i64)| {
            Reading::new(
                Element::Outflow,
                WallMs(second * 1_000),
                amount(*value),
                ReadingSource::Station,
            )
        };
        let series: Series = readings.iter().map(reading).collect();
        let found =
            order.comparison(Some(&series), &OrderPolicy::default(), WallMs(second * 1_000));
        found.map(|one| (one.readings.len(), one.deviates))
    };
    assert_eq!(compare(210, &[(900, 75)], 1_200), None);
    assert_eq!(compare(210, &[(900, 75)], 2_900), Some((0, false)));
    assert_eq!(compare(210, &[(900, 75), (1_200, 231)], 1_200), Some((1, false)));
    assert_eq!(compare(210, &[(900, 75), (1_200, 188)], 1_200), Some((1, true)));
    assert_eq!(compare(120, &[(900, 75)], 1_200), Some((0, true)));
}

#[test]
fn the_receiving_site_hands_an_order_over_only_once_it_is_issued() {
    let sites = |order: GateOrder| ["HQ", "R3", "R4"].map(|at| order.is_handed_over_at(&id(at)));
    assert_eq!(sites(drafted("1")), [true, false, false]);
    assert_eq!(sites(signed("1")), [true, true, false]);
}
