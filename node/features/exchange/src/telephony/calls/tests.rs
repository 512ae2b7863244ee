//! Where numbers lead, and who may call them.

use weir_model::directory::ExtensionRecord;

use super::*;

fn site(numbers: &[(&str, ExtensionKind)]) -> Directory {
    let record = |(number, kind): &(&str, ExtensionKind)| {
        let (number, site): (Extension, SiteId) = (number.parse().unwrap(), "R3".parse().unwrap());
        (number.clone(), ExtensionRecord { number, site, kind: *kind, owner: None })
    };
    Directory { extensions: numbers.iter().map(record).collect(), ..Directory::default() }
}

#[test]
fn who_dials_9_before_119_finds_help_with_a_line_and_without() {
    let phones = [("5101", ExtensionKind::DeskPhone), ("5102", ExtensionKind::DeskPhone)];
    let line = ("5290", ExtensionKind::Trunk);
    let rings = |numbers: &[(&str, ExtensionKind)], from: &str| {
        let plan = Plan {
            directory: &site(numbers),
            site: &"R3".parse().unwrap(),
            numbering: &Numbering::default(),
            activity: &TelephoneActivity::default(),
            now: WallMs(0),
        };
        let led = plan.lead(from, "9119").unwrap();
        assert!(led.emergency);
        led.groups.into_iter().flat_map(|group| group.numbers).collect::<Vec<Dial>>()
    };
    let [one, two] = ["5101", "5102"].map(|number| direct(&number.parse().unwrap()));
    let outside = Dial { number: "5290".into(), dial: Some("119".into()), at: None };
    assert_eq!(rings(&[phones[0], phones[1], line], "5101"), [outside.clone(), two.clone()]);
    assert_eq!(rings(&[phones[0], phones[1], line], "5290"), [one, two.clone()]);
    assert_eq!(rings(&phones, "5101"), [two]);
    assert_eq!(rings(&[phones[0], line], "5101"), [outside], "there is nobody else");
}

/// Whether `from` may call `dialled` with these settings; what it is told if not.
fn may(rights: &str, from: &str, dialled: &str) -> Result<Option<usize>, String> {
    let phones = [
        ("5101", ExtensionKind::DeskPhone),
        ("5102", ExtensionKind::Wireless),
        ("5209", ExtensionKind::Gateway),
        ("5290", ExtensionKind::Trunk),
    ];
    let plan = Plan {
        directory: &site(&phones),
        site: &"R3".parse().unwrap(),
        numbering: &Numbering::default(),
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    let rights: CallsConfig = toml::from_str(rights).unwrap();
    let route = plan.lead(from, dialled).unwrap();
    plan.own_call_outside(&rights, from, &route).map_err(|declined| {
        assert_eq!(declined.code, 403);
        declined.reason
    })
}

#[test]
fn a_site_says_who_calls_through_its_lines_and_of_nobody_else() {
    let directory = site(&[("5101", ExtensionKind::DeskPhone), ("5290", ExtensionKind::Trunk)]);
    let (here, numbering) = ("HQ".parse().unwrap(), Numbering::default());
    let plan = Plan {
        directory: &directory,
        site: &here,
        numbering: &numbering,
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    assert_eq!(plan.behind("5290", Some("13812345678")), Some("13812345678"));
    assert_eq!(plan.behind("5101", Some("1101")), None);
}

#[test]
fn a_good_number_is_not_called_unknown_where_there_is_no_line() {
    let directory = site(&[("5101", ExtensionKind::DeskPhone)]);
    let (here, numbering) = ("R3".parse().unwrap(), Numbering::default());
    let plan = Plan {
        directory: &directory,
        site: &here,
        numbering: &numbering,
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    let declined = plan.lead("5101", "13900000000").unwrap_err();
    assert_eq!(declined.code, 480);
    assert!(declined.reason.contains("没有外线") && declined.reason.contains("no line outside"));
    assert_eq!(plan.lead("5101", "5999").unwrap_err().code, 404);
}

#[test]
fn people_call_the_country_and_devices_nobody_outside_but_for_help() {
    // 5411 is a loudspeaker's.
    for from in ["5101", "5102", "5209", "5411"] {
        let is_device = ["5209", "5411"].contains(&from);
        for dialled in ["13900000000", "9 0716 8123456", "9 17951 13900000000"] {
            assert_eq!(may("", from, dialled).is_err(), is_device, "{from}: {dialled}");
        }
        for dialled in ["001 202 555 0100", "+852 2345 6789", "9 17951 00 44 20 7946 0958"] {
            let words = may("", from, dialled).unwrap_err();
            assert!(words.contains("管理员") && words.contains("administrator"), "{words}");
        }
        for dialled in ["112", "9119", "+86 110", "5101"] {
            if dialled != from {
                assert_eq!(may("", from, dialled), Ok(None), "{from}: {dialled}");
            }
        }
    }
}

#[test]
fn the_nodes_file_opens_calls_abroad_for_all_or_for_one() {
    let abroad = "+44 20 7946 0958";
    assert_eq!(may("people = 'international'", "5101", abroad), Ok(Some(4)));
    assert!(may("people = 'international'", "5411", abroad).is_err());
    let one = "[extensions.5209]\noutside = 'international'\noutside_max = 1";
    assert_eq!(may(one, "5209", abroad), Ok(Some(1)));
    assert!(may(one, "5101", abroad).is_err());
    assert!(may("people = 'none'", "5101", "13900000000").is_err());
    assert!(toml::from_str::<CallsConfig>("people = 'all'").is_err());
}

#[test]
fn without_a_password_only_the_sites_own_telephones_ring_for_help() {
    let phones = [("5101", ExtensionKind::DeskPhone), ("5290", ExtensionKind::Trunk)];
    let plan = Plan {
        directory: &site(&phones),
        site: &"R3".parse().unwrap(),
        numbering: &Numbering::default(),
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    for dialled in ["112", "9110", "+86 119", "911"] {
        let led = plan.for_help(dialled).unwrap();
        let rung: Vec<Dial> = led.groups.into_iter().flat_map(|one| one.numbers).collect();
        assert!(led.emergency);
        assert_eq!(rung, [direct(&"5101".parse().unwrap())], "{dialled}");
    }
    for dialled in ["5101", "13812345678", "5500", "5000", ""] {
        assert_eq!(plan.for_help(dialled).unwrap_err().code, 403, "{dialled}");
    }
    assert_eq!(plan.lead("5101", "5101").unwrap_err().code, 486, "nobody calls himself");
}

#[test]
fn a_room_of_another_site_is_entered_there_and_never_from_outside() {
    const DIRECTORY: &str = r#"
        [[site]]
        id = "HQ"
        name_zh = "总部"
        name_en = "Headquarters"
        prefix = "6"
        class = "headquarters"
        nodes = []
        [[site]]
        id = "R3"
        name_zh = "青峰"
        name_en = "Qingfeng"
        prefix = "5"
        class = "reservoir"
        nodes = []
        [[extension]]
        number = "5101"
        site = "R3"
        kind = "desk_phone"
        [[extension]]
        number = "5290"
        site = "R3"
        kind = "trunk"
    "#;
    let directory = weir_model::directory::read(DIRECTORY).unwrap();
    let (here, numbering) = ("R3".parse().unwrap(), Numbering::default());
    let plan = Plan {
        directory: &directory,
        site: &here,
        numbering: &numbering,
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    let headquarters: SiteId = "HQ".parse().unwrap();
    assert_eq!(plan.room("5101", "6500"), Ok(Some((headquarters.clone(), "6500".into()))));
    let led = plan.lead("5101", "6500").unwrap();
    let dial = Dial { number: "6500".into(), dial: None, at: Some(headquarters) };
    assert_eq!(led.groups[0].numbers, [dial]);
    for room in ["5500", "6500"] {
        assert_eq!(plan.room("5290", room).unwrap_err().code, 403, "{room}");
    }
    assert_eq!(plan.room("5101", "5101"), Ok(None));
}

const LINES: &str = r#"
    [[site]]
    id = "HQ"
    name_zh = "总部"
    name_en = "Headquarters"
    prefix = "6"
    class = "headquarters"
    nodes = []
    [[site]]
    id = "R3"
    name_zh = "青峰"
    name_en = "Qingfeng"
    prefix = "5"
    class = "reservoir"
    nodes = []
    [[extension]]
    number = "5101"
    site = "R3"
    kind = "desk_phone"
    [[trunk]]
    number = "5290"
    site = "R3"
    name = "移动 IMS"
    servers = ["ims.example.cn"]
    account = "051688123400"
    cost = 5
    blocked = ["00"]
    shared = true
    numbers = [{ outside = "051688123401", inside = "5101" }]
    [[trunk]]
    number = "5291"
    site = "R3"
    name = "旧交换机"
    servers = ["10.9.0.2"]
    extensions = ["5150-5199"]
    [[trunk]]
    number = "6290"
    site = "HQ"
    name = "总部外线"
    servers = ["10.9.9.2"]
    shared = true
"#;

/// Each number called, with the line of this site or the other site that it is called through.
fn ways(route: &Route) -> Vec<(&str, Option<&str>, Option<&str>)> {
    let dials = route.groups.iter().flat_map(|group| &group.numbers);
    dials
        .map(|dial| {
            (dial.number.as_str(), dial.dial.as_deref(), dial.at.as_ref().map(|at| at.as_str()))
        })
        .collect()
}

#[test]
fn the_cheapest_line_of_the_site_comes_first_and_another_sites_last() {
    let directory = weir_model::directory::read(LINES).unwrap();
    let (here, numbering) = ("R3".parse().unwrap(), Numbering::new("86", "0516").unwrap());
    let plan = Plan {
        directory: &directory,
        site: &here,
        numbering: &numbering,
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    let mobile = "13812345678";
    let led = plan.lead("5101", mobile).unwrap();
    assert_eq!(
        ways(&led),
        [
            ("5290", Some(mobile), None),
            ("5291", Some(mobile), None),
            (mobile, Some(mobile), Some("HQ"))
        ]
    );
    let led = plan.lead("5101", "0085223456789").unwrap();
    assert_eq!(ways(&led).len(), 2, "one line does not call abroad");
    // Another site's caller finds the line that is shared, and nobody's caller comes in to go out.
    let led = plan.lead_in("6101", mobile).unwrap();
    assert_eq!(ways(&led), [("5290", Some(mobile), None)]);
    assert_eq!(plan.lead_in("6290", mobile).unwrap_err().code, 403);
    assert_eq!(plan.lead("5290", mobile).unwrap_err().code, 403);
    // People at the old exchange may, as those here, but not back there.
    let led = plan.lead("5291", mobile).unwrap();
    assert_eq!(ways(&led)[0], ("5290", Some(mobile), None));
    let rights = CallsConfig::default();
    assert_eq!(plan.own_call_outside(&rights, "5291", &led), Ok(Some(30)));
}

#[test]
fn a_number_outside_leads_to_its_telephone_and_one_of_nobody_says_so() {
    let directory = weir_model::directory::read(LINES).unwrap();
    let (here, numbering) = ("R3".parse().unwrap(), Numbering::new("86", "0516").unwrap());
    let plan = Plan {
        directory: &directory,
        site: &here,
        numbering: &numbering,
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    for called in ["051688123401", "+8651688123401", "88123401"] {
        assert_eq!(plan.direct("5290", called), Ok(Some("5101".into())), "{called}");
    }
    let nobody = plan.direct("5290", "051688123499").unwrap_err();
    assert!(nobody.code == 404 && nobody.reason.contains("numbers"), "{}", nobody.reason);
    assert_eq!(plan.direct("5290", "5101"), Ok(None), "it may call within the site's plan");
    assert_eq!(plan.direct("5101", "051688123401"), Ok(None));
    // A number that is still at the old exchange is one of the site's.
    let led = plan.lead("5290", "5155").unwrap();
    assert_eq!(ways(&led), [("5155", None, None)]);
}

#[test]
fn a_stranger_outside_is_not_taken_for_a_colleague() {
    let directory = weir_model::directory::read(LINES).unwrap();
    let (here, numbering) = ("R3".parse().unwrap(), Numbering::default());
    let plan = Plan {
        directory: &directory,
        site: &here,
        numbering: &numbering,
        activity: &TelephoneActivity::default(),
        now: WallMs(0),
    };
    let proof = CallerAuthentication::Password;
    let claims =
        |number, shown| plan.claims_inside(Origin::Here { number, proof, caller_id: Some(shown) });
    assert!(claims("5290", "5101"));
    assert!(!claims("5290", "13812345678"));
    assert!(!claims("5291", "5101"), "that exchange has our own people behind it");
}
