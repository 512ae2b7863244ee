//! Whose telephone a seat may have rung. The lines themselves are heard in `weir-media`.

use weir_rig::Rig;

use super::*;

const PEOPLE: &str = r#"
[[extension]]
number = "1871"
site = "HQ"
kind = "trunk"

[[extension]]
number = "5872"
site = "R3"
kind = "desk_phone"

[[person]]
id = "dam.keeper"
name = "守坝员"
contacts = { extension = "5872", mobile = "13900000001" }

[[person]]
id = "no.number"
name = "无号码"
"#;

fn seat(rig: &Rig, who: &str, phone: Option<&str>) -> MeetingLine {
    MeetingLines::new(&ExchangeApi::without_telephones(&rig.core)).open(LineParty {
        conference: ConferenceId(7),
        root: "HQ".parse().unwrap(),
        who: who.into(),
        name: who.into(),
        phone: phone.map(str::to_owned),
    })
}

#[test]
fn a_person_is_rung_at_his_site_and_on_his_mobile_while_that_is_cut_off() {
    let rig = Rig::start(&[], PEOPLE);
    let rung = |who, phone, cut: &str| {
        let way = seat(&rig, who, phone).telephones(|site| site.as_str() != cut)?;
        let first = way.dials[0].clone();
        Some(format!("{} {} {}", way.who, way.site, first.dial.unwrap_or(first.number)))
    };
    assert_eq!(rung("dam.keeper", None, "").unwrap(), "dam.keeper R3 5872");
    let mobile = rung("dam.keeper", None, "R3").unwrap();
    assert!(mobile.starts_with("dam.keeper HQ ") && mobile.ends_with("13900000001"), "{mobile}");
    assert_eq!(rung("专家", Some("13900000002"), "").unwrap(), "专家 HQ 13900000002");
    assert_eq!((rung("专家", None, ""), rung("no.number", None, "")), (None, None));
}

#[test]
fn a_node_without_telephones_says_what_it_lacks() {
    let rig = Rig::start(&[], PEOPLE);
    let line = seat(&rig, "dam.keeper", None);
    assert!(!line.can_call_telephone());
    assert!(
        rig.block_on(line.offer("v=0".into())).unwrap_err().detail.to_string().contains("[sip]")
    );
    assert_eq!(*line.state().borrow(), LineState::None);
}
