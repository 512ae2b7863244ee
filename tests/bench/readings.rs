//! Readings at one node, beside PostgreSQL with SL 323's table: reports that are made durable, the
//! room that they take, a year as a chart needs it, and the way from a frame to a console.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tokio::task::JoinSet;
use weir_consensus::disk::{Disk, Family, Limit, RocksDisk};
use weir_tests::browser::Browser;
use weir_tests::cluster::Cluster;
use weir_tests::database::{Database, postgresql_program};
use weir_tests::node::{Node, Place};
use weir_tests::station::{self, Channel, now_s};
use weir_tests::{ports, program};

use crate::report::{Both, Figure, Report, median};

const STATIONS: u64 = 200;
/// Reports from each station: two whole days, five minutes apart.
const REPORTS: u64 = 576;
/// Level, two flows, two rain counters, voltage and status.
const VALUES_A_REPORT: u64 = 7;
/// Each at a further station, whose rain counters and levels do not meet those of the reports.
const ALARMS: u64 = 40;
const HOURS_OF_YEAR: u64 = 8_760;
const PASSWORD: &str = "qinglan-2026-night";
const PEER: &str = "PostgreSQL";

fn id(nth: u64) -> String {
    format!("0062310{nth:03}")
}

fn directory() -> String {
    let station = |nth| {
        format!(
            "[[station]]\nid = {:?}\nname = \"gauge-{nth}-\"\nsite = \"HQ\"\nsilent_after_s = 0\n\
             limit = [{{ kind = \"flood_limit\", value = 80, alarm = \"blue\" }}, \
             {{ kind = \"evacuate\", value = 90, period_min = 60, alarm = \"red\" }}]\n",
            id(nth)
        )
    };
    let head = "[[site]]\nid = \"HQ\"\nname_zh = \"总部\"\nprefix = \"1\"\nclass \
             = \"headquarters\"\nnodes = [\"hq1\"]\n\
                [[person]]\nid = \"lin\"\nname = \"林\"\nroles = [{ role = \"commander\", sites \
                = \"all\" }]\n";
    head.to_owned() + &(0..STATIONS + ALARMS).map(station).collect::<String>()
}

async fn node(listen: SocketAddr) -> Result<Cluster> {
    let mut cluster = Cluster::empty()?;
    let node = Node::new(cluster.folder(), Place { name: "hq1", site: "HQ" })?;
    node.serves_https()?;
    node.configure(&format!("[gauges]\nlisten = \"{listen}\"\nframes_per_minute = 100000"))?;
    node.command(&["init", "--profile", "lan"]).await?;
    cluster.adopt(node);
    cluster.node("hq1")?.start().await?;
    cluster.leader(&[]).await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, directory())?;
    cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    let script = "echo \"$0\" | \"$1\" person passwd lin -s \"$2\"";
    let [weir, socket] = [program::weir_binary()?, cluster.node("hq1")?.socket()]
        .map(|path| path.display().to_string());
    program::run("sh", ["-c", script, PASSWORD, &weir, &socket]).await?.ended_with(0)?;
    Ok(cluster)
}

/// A wave of two metres with a gauge's noise; flows to a tenth, as stations send them.
fn report(nth: u64, step: u64, start_s: u64) -> station::Report {
    let wave = (step as f64 / 90.0 + nth as f64).sin();
    let noise = ((step * 7_919 + nth * 104_729) % 11) as f64;
    let tenths = |value: f64| (value * 10.0).round() / 10.0;
    station::Report {
        inflow: tenths(600.0 + 400.0 * wave + noise),
        outflow: tenths(500.0 + 300.0 * wave),
        rain_today: ((step - 1) % 288 / 3) as f64 * 0.5,
        rain_total: (step / 3) as f64 * 0.5,
        ..station::Report::new(&id(nth), start_s + step * 300, 72.0 + wave + noise / 1_000.0)
    }
}

/// Each station waits for its answer before it sends again. The days ended over a day ago, so they
/// are judged alike at every hour.
async fn frames_a_second(listen: SocketAddr) -> Result<f64> {
    let (start_s, began, mut stations) =
        ((now_s() / 86_400 - 3) * 86_400, Instant::now(), JoinSet::new());
    for nth in 0..STATIONS {
        stations.spawn(async move {
            let mut channel = Channel::tcp(listen).await?;
            for step in 1..=REPORTS {
                channel.report(&report(nth, step, start_s)).await?;
            }
            anyhow::Ok(())
        });
    }
    stations.join_all().await.into_iter().collect::<Result<()>>()?;
    Ok((STATIONS * REPORTS) as f64 / began.elapsed().as_secs_f64())
}

/// Keys and values of all rows of readings, before RocksDB compresses them. The node was killed.
async fn bytes_a_value(node: &mut Node) -> Result<f64> {
    let path =
        format!("/api/v1/stations/{}/readings?from_ms={}", id(7), (now_s() - 5 * 86_400) * 1_000);
    node.kill()?;
    let all = Limit { count: usize::MAX, bytes: usize::MAX };
    let rows = RocksDisk::open(&node.data().join("store"))?
        .scan(Family::Journal, b"w".into(), b"x".into(), all)
        .await?;
    node.start().await?;
    let kept: Value = serde_json::from_str(&node.api().plain(&path).await?.1)?;
    ensure!(
        kept["readings"].as_array().map(Vec::len) == Some(REPORTS as usize),
        "readings were lost"
    );
    Ok(rows.iter().map(|(key, value)| key.len() + value.len()).sum::<usize>() as f64
        / (STATIONS * REPORTS * VALUES_A_REPORT) as f64)
}

/// Until the console's stream of events has it; at the 95th percentile.
async fn frame_to_alarm_ms(node: &Node, listen: SocketAddr) -> Result<f64> {
    let mut browser = Browser::open(node.ports.https, &node.data().join("https/cert.pem"))?;
    browser.sign_in("lin", PASSWORD).await?;
    let (mut events, mut channel, mut times) =
        (browser.events().await?, Channel::tcp(listen).await?, Vec::new());
    events.until("alarms").await?;
    // Out of step with whatever the node does at intervals.
    let mut pace = tokio::time::interval(Duration::from_millis(737));
    for nth in STATIONS..STATIONS + ALARMS {
        channel.report(&station::Report::new(&id(nth), now_s() - 600, 79.9)).await?;
        pace.tick().await;
        let began = Instant::now();
        channel.report(&station::Report::new(&id(nth), now_s(), 80.1)).await?;
        events.until(&format!("\"text_en\":\"gauge-{nth}-: level 80.1")).await?;
        times.push(began.elapsed().as_secs_f64() * 1_000.0);
    }
    times.sort_by(f64::total_cmp);
    times.get(times.len() * 95 / 100).copied().context("nothing was measured")
}

/// The range of each day, from hourly levels.
async fn year_ms(node: &Node) -> Result<f64> {
    let (mut api, now) = (node.api(), now_s() / 3_600);
    for nth in 0..STATIONS {
        let level = |hour: u64| {
            let (at_ms, value) = ((now - hour) * 3_600_000, 72.0 + (hour as f64 / 50.0).sin());
            json!({ "station": id(nth), "element": "level", "at_ms": at_ms, "value": value })
        };
        for part in (96..HOURS_OF_YEAR).map(level).collect::<Vec<_>>().chunks(4_400) {
            api.add_readings(part).await?;
        }
    }
    let mut times = Vec::new();
    for _ in 0..5 {
        let began = Instant::now();
        let (_, answer) = api.plain("/api/v1/readings/days").await?;
        times.push(began.elapsed().as_secs_f64() * 1_000.0);
        ensure!(answer.matches("],[").count() as u64 > STATIONS * 360, "days are missing");
    }
    median(times)
}

/// Rows a second from 64 clients, each row its own commit; bytes a value; the same year.
async fn peer() -> Result<[f64; 3]> {
    let database = Database::start("postgresql").await?;
    let script = database.socket_folder().join("insert.sql");
    let insert = "INSERT INTO ST_RSVR_R VALUES (:client_id, clock_timestamp(), 72.123, 600.5, \
             12.5, 60.1, 500.5);";
    std::fs::write(&script, insert)?;
    let [at, script] = [database.socket_folder(), &script].map(|path| path.display().to_string());
    let words = [
        "-n",
        "-c64",
        "-T10",
        "-f",
        &script,
        "-h",
        &at,
        "-p",
        &database.port.to_string(),
        "-Uroot",
        "postgres",
    ];
    let said = program::run(postgresql_program("pgbench")?, words).await?.ended_with(0)?.out;
    let rate = said
        .split("tps = ")
        .nth(1)
        .and_then(|rest| rest.split(' ').next())
        .context("no rate")?
        .parse()?;
    let size = "SELECT pg_total_relation_size('ST_RSVR_R') / (5.0 * count(*)) FROM ST_RSVR_R";
    let bytes = database.run(size).await?.trim().parse()?;
    let fill = format!(
        "TRUNCATE ST_RSVR_R; INSERT INTO ST_RSVR_R (STCD, TM, RZ) SELECT s, now() - h * interval \
         '1 hour', 72 + sin(h / 50.0) \
         FROM generate_series(1, {STATIONS}) s, generate_series(1, {HOURS_OF_YEAR}) h; ANALYZE \
         ST_RSVR_R"
    );
    database.run(&fill).await?;
    let began = Instant::now();
    database.run("SELECT STCD, TM::date, min(RZ), max(RZ) FROM ST_RSVR_R GROUP BY 1, 2").await?;
    Ok([rate, bytes, began.elapsed().as_secs_f64() * 1_000.0])
}

pub(crate) async fn run(report: &Report) -> Result<()> {
    let ([their_rate, their_bytes, their_year], listen) = (peer().await?, ports::free()?.sip);
    let both = |ours, theirs| Both { peer: PEER.into(), ours, theirs };
    let mut cluster = node(listen).await?;
    let (rate, node) = (frames_a_second(listen).await?, cluster.node("hq1")?);
    report
        .figure(&Figure::more_is_better("readings_frames".into(), "1/s", both(rate, their_rate)))
        .await?;
    let bytes = both(bytes_a_value(node).await?, their_bytes);
    report.figure(&Figure::less_is_better("readings_bytes_a_value".into(), "B", bytes)).await?;
    report
        .figure(&Figure::alone(
            "readings_frame_to_alarm_p95",
            frame_to_alarm_ms(node, listen).await?,
            "ms",
        ))
        .await?;
    let year = both(year_ms(node).await?, their_year);
    report
        .figure(&Figure::less_is_better("readings_year_of_200_stations".into(), "ms", year))
        .await?;
    cluster.end()
}
