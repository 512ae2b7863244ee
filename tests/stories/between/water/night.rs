//! A flood night at six reservoirs, with the satellite cut in the middle: `make accept-water`. Its
//! ten hours and the fall after them are sent in a minute, as readings of the last fourteen hours.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tokio::time::{MissedTickBehavior, interval};
use weir_tests::database::Database;
use weir_tests::people::{Does, People, Way};
use weir_tests::receivers::Receivers;
use weir_tests::sms::{Gateway, Sms};
use weir_tests::station::{Channel, Report, beijing, now_s};
use weir_tests::wait::eventually_every;

use super::super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, R5, RC, Site};
use super::messages::{COUNTY, gateway, is_one_chain, outlet};
use super::{Basin, list, text};

/// A row for each reservoir every ten minutes.
const LEVELS: &str = include_str!("levels.csv");
const STEP_DURATION_S: u64 = 600;
const STEP_INTERVAL: Duration = Duration::from_millis(700);
const NIGHT_STEPS: usize = 61;
/// Afterwards all fall by this much a step.
const FALL: f64 = 0.4;
const STEPS: usize = NIGHT_STEPS + 22;
/// 01:20 and 03:20.
const CUT: std::ops::Range<usize> = 32..44;
/// 23:50.
const ORDER_STEP: usize = 23;
/// 01:10, 01:40 and 05:30, with the colour of the warning for R5's valley from then on.
const WARNINGS: [(usize, &str); 3] = [(31, "orange"), (34, "red"), (57, "yellow")];
const KINDS: [(&str, &str); 4] =
    [("flood_limit", "blue"), ("normal", "yellow"), ("flood_control", "orange"), ("design", "red")];
/// Each with its site, and its limits from blue to red.
const RESERVOIRS: [(&str, Site, [f64; 4]); 6] = [
    ("R1", RC, [136.5, 140.0, 142.8, 144.2]),
    ("R2", RC, [95.0, 97.5, 99.1, 100.3]),
    ("R3", R3, [72.5, 74.0, 74.8, 75.6]),
    ("R4", R3, [221.0, 223.0, 224.1, 224.9]),
    ("R5", R5, [338.2, 339.5, 340.55, 341.05]),
    ("R6", R5, [412.0, 412.5, 412.95, 413.45]),
];
const RESPONSE: &str = r#"
[[person]]
id = "county"
name = "县联络员"
contacts = { sms = "13900000009" }

[[roster]]
id = "county"
members = [{ person = "county" }]

[[recipient]]
id = "town"
name = "镇防办"
address = "13900000008"
topics = ["alarm"]
sites = ["R3"]
from_level = "orange"

[[recipient]]
id = "grid"
name = "电网调度"
channel = "mail"
address = "grid@example.org"
topics = ["order"]

[[plan]]
id = "P-30"
name_zh = "蓝色预警响应"
name_en = "Blue response"
level = "blue"
authority = ["dispatcher"]
step = [
    { id = "tell", kind = "message", roster = "county", text_zh = "{site}超汛限水位" },
    { id = "stay", kind = "delay", s = 600 },
]

[[escalation]]
site = "R3"
auto_start = ["blue"]
conference_from = "red"
conference = ["R3.talk", "HQ.talk"]

[[escalation]]
site = "RC"
centre_after_s = 10

[[duty]]
site = "R3"
alarm_after_s = 2

[[duty]]
site = "R5"
alarm_after_s = 2

[[person]]
id = "zhao"
name = "赵燕"
roles = [{ role = "site_duty", sites = ["HQ"] }]
contacts = { extension = "1111" }

[[extension]]
number = "1111"
site = "HQ"
kind = "desk_phone"
"#;

fn id(reservoir: &str) -> String {
    format!("006231010{}", &reservoir[1..])
}

/// R3 reports to headquarters as well.
fn directory() -> String {
    let station = |(name, site, limits): &(&str, Site, [f64; 4])| {
        let limit = |((kind, alarm), value): (&(&str, &str), &f64)| {
            let plan = if *alarm == "blue" { ", plan = \"P-30\"" } else { "" };
            format!("{{ kind = {kind:?}, value = {value}, alarm = {alarm:?}{plan} }}")
        };
        let limits: Vec<String> = KINDS.iter().zip(limits).map(limit).collect();
        let also_at = if *name == "R3" { "[\"HQ\"]" } else { "[]" };
        format!(
            "[[station]]\nid = {:?}\nname = {name:?}\nsite = {:?}\nalso_at = {also_at}\n\
             stale_after_s = 60000\n\
             silent_after_s = 0\nlimit = [{}]\n",
            id(name),
            site.id,
            limits.join(", ")
        )
    };
    let outlets = [
        ("robot", "dingtalk", "alarm"),
        ("webhook", "hook", "alarm"),
        ("cap", "platform", "warning"),
    ];
    let outlets = outlets.map(|(channel, name, topic)| outlet(channel, name, &[topic]));
    RESERVOIRS.iter().map(station).collect::<String>() + RESPONSE + &outlets.concat()
}

/// The reports of each reservoir, a step apart from `start_s`.
fn reports(start_s: u64) -> Result<BTreeMap<&'static str, Vec<Report>>> {
    let mut all: BTreeMap<&str, Vec<Report>> = BTreeMap::new();
    for row in LEVELS.lines().skip(1).map(|line| line.split(',').collect::<Vec<_>>()) {
        let (own, number) = (all.entry(row[1]).or_default(), |at: usize| row[at].parse::<f64>());
        let report = Report::new(row[2], start_s + own.len() as u64 * STEP_DURATION_S, number(3)?);
        own.push(Report {
            inflow: number(4)?,
            outflow: number(5)?,
            rain_total: number(7)?,
            ..report
        });
    }
    for own in all.values_mut() {
        while own.len() < STEPS {
            let last = own.last().context("no reports")?.clone();
            own.push(Report {
                observed_s: last.observed_s + STEP_DURATION_S,
                level: last.level - FALL,
                ..last
            });
        }
    }
    Ok(all)
}

/// The table has three reservoirs; R2, R4 and R6 follow R1, R3 and R5, each at its own height.
fn with_neighbours(
    mut all: BTreeMap<&'static str, Vec<Report>>,
) -> BTreeMap<&'static str, Vec<Report>> {
    for [(model, _, from), (name, _, to)] in RESERVOIRS.as_chunks::<2>().0 {
        let shifted = |one: &Report| {
            let level = ((one.level - from[0] + to[0]) * 1_000.0).round() / 1_000.0;
            Report { station: id(name), level, ..one.clone() }
        };
        let own = all[model].iter().map(shifted).collect();
        all.insert(name, own);
    }
    all
}

fn row(report: &Report) -> String {
    let Report { level, inflow, outflow, .. } = report;
    let (code, time) = (&report.station[2..], beijing(report.observed_s));
    format!(
        "INSERT INTO ST_RSVR_R (STCD, TM, RZ, INQ, OTQ) VALUES ('{code}', '{time}', {level:.3}, \
         {inflow}, {outflow})"
    )
}

/// Nothing crosses the satellite, and the site wakes its own officer.
async fn the_cut_site_alarms_by_itself(basin: &mut Basin, people: &People) -> Result<()> {
    let is_red = |one: &Value| one["station"] == id("R5") && one["level"] == "red";
    let by_officer = |shown: &Value| {
        list(&shown["alarms"]).iter().any(|one| is_red(one) && one["acknowledged"]["who"] == "wu")
    };
    basin.until(&R5, &["alarm", "list"], by_officer).await?;
    let afar = basin.sites.json(HQ.node, &["alarm", "list"]).await?;
    ensure!(
        !list(&afar["alarms"]).iter().any(is_red) && !people.calls_to("7111")?.is_empty(),
        "{afar}"
    );
    Ok(())
}

async fn every_alarm_was_raised_and_cleared_once(
    basin: &mut Basin,
    all: &BTreeMap<&str, Vec<Report>>,
) -> Result<()> {
    for (name, reports) in all {
        let has_all = |shown: &Value| list(&shown["readings"]).len() == STEPS;
        let shown = basin.until(&HQ, &["reading", "list", &id(name)], has_all).await?;
        let is_same = |(one, sent): (&Value, &Report)| {
            one["mark"] == "good"
                && one["value"].as_f64().is_some_and(|level| (level - sent.level).abs() < 0.001)
        };
        ensure!(list(&shown["readings"]).iter().zip(reports).all(is_same), "{shown}");
    }
    let is_over = |shown: &Value| {
        list(&shown["alarms"])
            .iter()
            .all(|one| one["station"].is_null() || one["cleared_ms"].is_u64())
    };
    basin.until(&HQ, &["alarm", "list"], is_over).await?;
    let mut history = Vec::new();
    for site in [HQ, RC, R3, R5] {
        history.extend(basin.history(&site).await?);
    }
    let mut expected = 0;
    for (name, _, limits) in RESERVOIRS {
        for limit in limits {
            let is_reached = all[name].iter().any(|report| report.level >= limit);
            let is_its =
                |text: &str| text.starts_with(name) && text.contains(&format!("of {limit} m"));
            let cleared: Vec<usize> =
                history.iter().filter(|(text, _)| is_its(text)).map(|one| one.1).collect();
            ensure!(
                cleared == [1][..is_reached.into()],
                "{name} at {limit} m: {cleared:?} of {history:#?}"
            );
            expected += usize::from(is_reached);
        }
    }
    eprintln!(
        "water: {} readings of levels; {expected} alarms, each raised and cleared once",
        6 * STEPS
    );
    Ok(())
}

async fn carry_out(
    basin: &mut Basin,
    site: &Site,
    officer: &str,
    order: &str,
    outflow: f64,
) -> Result<()> {
    basin.until_order(site, order, "issued").await?;
    for step in ["sign-for", "warn", "begin"] {
        basin.run(site, officer, &format!("order {step} {order}")).await?;
    }
    basin.run(site, officer, &format!("order report {order} --outflow {outflow}")).await?;
    basin.until_order(&HQ, order, "done").await.map(drop)
}

/// An order for R3, the cut, and an order for R5 that waits for its end.
async fn happen(basin: &mut Basin, people: &People, step: usize) -> Result<()> {
    if step == ORDER_STEP {
        let order = basin.issue("R3 --outflow 210 --warn").await?;
        carry_out(basin, &R3, "li", &order, 210.0).await?;
    } else if step == CUT.start {
        basin.link("cut").await?;
    } else if step == CUT.end {
        let order = basin.issue("R5 --outflow 90 --warn").await?;
        the_cut_site_alarms_by_itself(basin, people).await?;
        basin.link("heal").await?;
        carry_out(basin, &R5, "wu", &order, 90.0).await?;
    }
    Ok(())
}

/// R5 issues its warnings itself. The red one waits for the end of the cut, and so does one of two
/// messages; the other expires.
async fn warn(
    basin: &mut Basin,
    outside: &Receivers,
    step: usize,
    warning: &mut Option<String>,
) -> Result<()> {
    let Some(nth) = WARNINGS.iter().position(|(at, _)| *at == step) else { return Ok(()) };
    outside.took("cap", nth).await?;
    *warning = Some(basin.warn(&R5, WARNINGS[nth].1, warning.as_deref()).await?);
    if !CUT.contains(&step) {
        return outside.took("cap", nth + 1).await.map(drop);
    }
    basin.send(&R5, "send 立即转移 --to 13900000003").await?;
    let expiring = basin.send(&R5, "send 十分钟后泄洪 --to 13900000002 --expires-in 1").await?;
    basin
        .until(&R5, &["message", "show", &expiring], |shown| {
            shown["counts"].get("waiting").is_none()
        })
        .await
        .map(drop)
}

async fn every_message_left_once(basin: &mut Basin, sms: &Sms, outside: &Receivers) -> Result<()> {
    let all = basin.sites.json(HQ.node, &["message", "list"]).await?;
    let unsent: Vec<_> = list(&all["messages"])
        .iter()
        .filter(|one| one["counts"].as_object().is_none_or(|counts| counts.keys().ne(["sent"])))
        .collect();
    ensure!(unsent.len() == 1 && unsent[0]["counts"] == json!({ "expired": 1 }), "{unsent:#?}");
    let (cap, mails, hooks) =
        (outside.took("cap", 4).await?, outside.took("mail", 2).await?, outside.taken("webhook")?);
    ensure!(
        is_one_chain(&cap) && cap[1]["severity"] == "Extreme" && cap[3]["msgType"] == "Cancel",
        "{cap:#?}"
    );
    ensure!(mails.iter().all(|mail| mail["files"][0][1] == "%PDF-"), "{mails:#?}");
    let alarms: Vec<String> = hooks
        .iter()
        .flat_map(|one| list(&one["data"]["records"]))
        .map(text)
        .collect::<Result<_>>()?;
    let distinct: std::collections::BTreeSet<_> = alarms.iter().collect();
    ensure!(
        distinct.len() == alarms.len() && alarms.len() >= 20 && hooks.len() < alarms.len(),
        "{hooks:#?}"
    );
    let posts = outside.taken("dingtalk")?;
    let chat: String = posts.iter().map(|one| text(&one["text"])).collect::<Result<_>>()?;
    ensure!(
        hooks.iter().all(|one| one["text"].as_str().is_some_and(|text| chat.contains(text)))
            && !chat.contains("too fast"),
        "{chat}"
    );
    let told = sms.deliveries()?;
    let count = |to: &str| told.iter().filter(|one| one.to == to).count();
    // The county hears from the blue plan of R3, which both its reservoirs share.
    ensure!(
        [COUNTY, "13900000003", "13900000002"].map(count) == [1, 1, 0] && count("13900000008") > 0,
        "{told:#?}"
    );
    eprintln!(
        "water: {} SMS, 2 mails, 4 CAP messages; {} alarms in {} webhooks and {} posts; one \
         message expired unsent",
        told.len(),
        alarms.len(),
        hooks.len(),
        posts.len()
    );
    Ok(())
}

async fn people(basin: &mut Basin) -> Result<People> {
    let presses = vec![Does::presses("1", Way::Rfc4733); 30];
    let all =
        ["5111", "7111", "1111", "5101", "1101"].map(|number| basin.sites.person(number, &presses));
    basin.sites.gather("people", &all.into_iter().collect::<Result<Vec<_>>>()?, &[]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn every_alarm_of_a_flood_night_is_raised_once_and_cleared_once() -> Result<()> {
    let (postgresql, mysql) =
        (Database::start("postgresql").await?, Database::start("mysql").await?);
    let (outside, (sms, sms_table, _folder)) =
        (Receivers::start().await?, gateway(Gateway::new("night")).await?);
    let tables = BTreeMap::from([
        ("HQ", format!("{}\n{sms_table}{}", postgresql.node_table()?, outside.node_tables()?)),
        ("RC", mysql.node_table()?),
        ("R3", sms_table),
    ]);
    let more = |site: &Site| tables.get(site.id).cloned().unwrap_or_default();
    let mut basin = Basin::open(&[HQ, RC, R3, R5], &directory(), more).await?;
    let (people, start_s) =
        (people(&mut basin).await?, now_s() / 60 * 60 - STEPS as u64 * STEP_DURATION_S);
    let (all, at) = (with_neighbours(reports(start_s)?), basin.listens.clone());
    let mut channels = [
        ("R3", Channel::tcp(at["R3"]).await?),
        ("R3", Channel::udp(at["HQ"]).await?),
        ("R4", Channel::udp(at["R3"]).await?),
        ("R5", Channel::tcp(at["R5"]).await?),
        ("R6", Channel::udp(at["R5"]).await?),
    ];
    let (mut pace, mut warning) = (interval(STEP_INTERVAL), None);
    pace.set_missed_tick_behavior(MissedTickBehavior::Delay);
    for (step, first) in all["R1"].iter().enumerate() {
        happen(&mut basin, &people, step).await?;
        warn(&mut basin, &outside, step, &mut warning).await?;
        for (name, channel) in &mut channels {
            channel.report(&all[name][step]).await?;
        }
        postgresql.run(&row(first)).await?;
        mysql.run(&row(&all["R2"][step])).await?;
        pace.tick().await;
    }
    basin.run(&R5, "wu", &format!("warning lift {}", warning.context("no warning")?)).await?;
    every_alarm_was_raised_and_cleared_once(&mut basin, &all).await?;
    // Nobody is on duty at RC, so headquarters rings its own officer.
    for number in ["5111", "1111", "5101", "1101"] {
        people.pressed(number, 1, PATIENCE).await?;
    }
    // An empty queue is not the end: alarms are gathered for a while before they are announced.
    eventually_every(LOOK, "every message has left once", PATIENCE * 3, async || {
        every_message_left_once(&mut basin, &sms, &outside).await
    })
    .await?;
    let conference = basin.sites.json(R3.node, &["conference", "list", "--as", COMMANDER]).await?;
    ensure!(
        text(&conference[0]["number"])? == "5500" && list(&conference).len() == 1,
        "{conference}"
    );
    eprintln!("water: {} calls", people.calls()?.len());
    basin.sites.end()
}
