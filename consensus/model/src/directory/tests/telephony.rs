//! Queues, menus, and who may record and supervise, as they are written in a file.

use crate::directory::{
    AgentOrder, Dialled, Directory, Keyword, MenuTarget, Numbering, SupervisionVerb, read,
};

fn with(more: &str) -> Result<Directory, Vec<String>> {
    let mut text = String::new();
    for (id, prefix, class) in [("HQ", 1, "headquarters"), ("R3", 5, "reservoir")] {
        text += &format!(
            "[[site]]\nid = '{id}'\nname_zh = '{id}'\nprefix = '{prefix}'\nclass = '{class}'\n\
             nodes = ['n{prefix}']\n"
        );
    }
    for (number, role) in [(5001, "commander"), (5002, "dispatcher"), (5003, "site_duty")] {
        text += &format!(
            "[[person]]\nid = 'p{number}'\nname = 'p'\ncontacts = {{ extension = '{number}' }}\n\
             roles = [{{ role = '{role}', sites = ['R3'] }}]\n"
        );
    }
    for (number, kind) in (5001..=5005).map(|one| (one, "desk_phone")).chain([(5190, "gateway")]) {
        text += &format!("[[extension]]\nnumber = '{number}'\nsite = 'R3'\nkind = '{kind}'\n");
    }
    read(&(text + more)).map_err(|all| all.into_iter().map(|one| one.to_string()).collect())
}

fn is_refused(more: &str, fault: &str) {
    let faults = with(more).err().unwrap_or_default();
    assert!(faults.iter().any(|one| one.contains(fault)), "{more}: {faults:?}");
}

const QUEUE: &str = "[[queue]]\nnumber = '1800'\nsite = 'HQ'\n";
const MENU: &str = "[[menu]]\nnumber = '1801'\nsite = 'HQ'\n[[menu.step]]\n";

#[test]
fn a_queue_and_its_menu_are_answered_wherever_they_are_dialled() {
    let directory = with(&format!(
        "{QUEUE}agents = ['５００４', '50-05']\norder = 'in_turn'\nmenu = '１８０１'\n\
         skills = {{ english = ['5005'] }}\n\
         {MENU}id = 'top'\nsay = '请选择'\nkeys = {{ '１' = '18 00', '＊' = 'top', 2 = 'hang_up' }}\n\
         [[menu.step]]\nskill = 'english'\n"
    ))
    .unwrap();
    let (queue, menu) = (directory.queue("1800").unwrap(), directory.menu("1801").unwrap());
    assert_eq!((queue.agents[1].as_str(), queue.order), ("5005", AgentOrder::InTurn));
    let by_key = |key: &str| menu.follow(0, menu.steps[0].keys.get(key).map(String::as_str));
    assert_eq!(
        ["1", "*", "2", "9"].map(by_key),
        [MenuTarget::Number("1800"), MenuTarget::Step(0), MenuTarget::HangUp, MenuTarget::Step(1)]
    );
    assert_eq!(menu.follow(1, None), MenuTarget::HangUp);
    for (site, number) in [("HQ", "1800"), ("R3", "1800"), ("R3", "1801")] {
        let dialled = directory.route(&Numbering::default(), &site.parse().unwrap(), number);
        assert_eq!(dialled, Dialled::Hotline(number.parse().unwrap()));
    }
}

#[test]
fn what_would_lose_a_caller_is_named() {
    for (keys, fault) in [
        ("agents = []", "nothing is listed"),
        ("agents = ['5099']", "no extension 5099"),
        ("agents = ['5190']", "no telephone"),
        ("agents = ['5004', '5004']", "named twice"),
        ("agents = ['5004']\nskills = { english = ['5005'] }", "no agent of this queue"),
        ("agents = ['5004']\nthen = '1800'", "cannot follow"),
        ("agents = ['5004']\nthen = '5001'\nvoicemail = '5002'", "one place only"),
        ("agents = ['5004']\nmenu = '1809'", "no menu 1809"),
        ("agents = ['5004']\nclosed = '5001'", "without `calendar`"),
        ("agents = ['5004']\nannounce_s = 2", "out of range"),
        (
            "agents = ['5004']\n[[menu]]\nnumber = '1800'\nsite = 'HQ'\nstep = [{}]",
            "already belongs",
        ),
    ] {
        is_refused(&format!("{QUEUE}{keys}"), fault);
    }
    for (keys, fault) in [
        ("keys = { 12 = '5001' }", "no key \"12\""),
        ("keys = { 1 = 'tpo' }", "neither a step nor a number"),
        ("keys = { 1 = '5001' }\ncollect = 4", "both offer keys and collect"),
        ("id = '5001'", "cannot be called"),
        ("id = 'a'\n[[menu.step]]\nid = 'a'", "named twice"),
        ("play = 'aud-none'", "aud-none"),
        ("skill = 'french'", "no queue has the skill"),
        ("calendar = 'office'\nclosed = '5001'", "no calendar office"),
    ] {
        is_refused(&format!("{MENU}{keys}"), fault);
    }
}

#[test]
fn the_table_says_who_does_what_to_whom() {
    let rows = "[[supervision]]\nid = 'a'\nrole = 'dispatcher'\nverbs = ['listen', 'barge_in']\n\
                targets = ['site_duty', 'others']\nannounce = ['barge_in']\n\
                [[supervision]]\nid = 'b'\nrole = 'site_duty'\nverbs = ['release']\n\
                targets = ['others']\n";
    let directory = with(rows).unwrap();
    let mut allowed = Vec::new();
    for (site, by, of) in ["R3", "HQ"].into_iter().flat_map(|site| {
        (5001..=5004).flat_map(move |by| (5001..=5004).map(move |of| (site, by, of)))
    }) {
        for verb in SupervisionVerb::ALL {
            let (person, parties) = (
                directory.person_at(&by.to_string()),
                [&*of.to_string(), "5005"].map(str::to_owned),
            );
            let may = directory.may_supervise(
                person,
                *verb,
                &site.parse().unwrap(),
                &[&parties[0], &parties[1]],
            );
            allowed
                .extend(may.map(|grant| format!("{site} {by} {verb} {of} {}", grant.is_announced)));
        }
    }
    assert_eq!(
        allowed,
        [
            "R3 5002 listen 5003 false",
            "R3 5002 barge_in 5003 true",
            "R3 5002 listen 5004 false",
            "R3 5002 barge_in 5004 true",
            "R3 5003 release 5004 false",
        ]
    );
    is_refused(&rows.replace("['others']", "['dispatcher']"), "is not below site_duty");
}

#[test]
fn dispatch_calls_are_recorded_as_the_cluster_does_unless_the_policy_says_otherwise() {
    let records = |keys: &str| {
        let directory = with(&format!("[[recording]]\nsite = 'R3'\n{keys}")).unwrap();
        let policy = directory.recording_policy(&"R3".parse().unwrap()).unwrap();
        [true, false].map(|by_default| policy.records_dispatch(by_default))
    };
    assert_eq!(records("copy_to = 'HQ'"), [true, false]);
    assert_eq!(records("dispatch = 'on'"), [true, true]);
    assert_eq!(records("dispatch = 'off'"), [false, false]);
    let directory = with("[[extension]]\nnumber = '5010'\nsite = 'R3'\nkind = 'console'").unwrap();
    let numbers = ["5001", "5003", "5010", "5004", "13900000001"];
    assert_eq!(
        numbers.map(|one| directory.is_dispatch_number(one)),
        [true, true, true, false, false]
    );
}

#[test]
fn a_recording_policy_names_what_exists() {
    assert!(with("[[recording]]\nsite = 'R3'\nnumbers = ['５００１']\ncopy_to = 'HQ'").is_ok());
    for (keys, fault) in [
        ("people = ['nobody.here']", "nobody.here"),
        ("copy_to = 'R9'", "no site R9"),
        ("disk_percent = 100", "out of range"),
    ] {
        is_refused(&format!("[[recording]]\nsite = 'R3'\n{keys}"), fault);
    }
}

#[test]
fn a_changed_line_is_shown_by_the_keys_that_differ() {
    let line =
        |more: &str| with(&format!("[[trunk]]\nnumber = '5290'\nsite = 'R3'\n{more}")).unwrap();
    let (before, after) = (line("calls_max = 2"), line("calls_max = 8\ncost = 3"));
    let changes = before.diff(&after);
    let shown: Vec<_> = changes.iter().map(|change| before.describe(change).to_string()).collect();
    assert!(
        shown.len() == 1 && shown[0].ends_with(": calls_max (2 → 8), cost (0 → 3)"),
        "{shown:?}"
    );
}
