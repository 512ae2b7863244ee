//! How much of a satellite link a site uses that was cut off and catches up from the log.
//! It refuses to count what a snapshot would have carried, and to measure where others
//! send.

use std::fs::File;
use std::io::Read;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};
use weir_tests::api::Api;
use weir_tests::wait::eventually_every;

use crate::client::{Connection, Door};
use crate::report::{Figure, Report};
use crate::satellite::{ASK, alone, float, loopback, satellite_site};
use crate::settings::number;

const LINK_KBPS: u32 = 512;
const SATELLITE: &str = "[satellite]\nup_kbps = 512\n[emulate]\nrtt_ms = 600\nup_kbps = 512\n\
                         down_kbps = 512\nloss_ppm = 15000\n";
/// The hub sends a dish no more than the directory says.
const DIRECTORY: &str = r#"
[[site]]
id = "HQ"
name_zh = "HQ"
name_en = "HQ"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]

[[site]]
id = "R5"
name_zh = "R5"
name_en = "R5"
prefix = "7"
class = "reservoir"
nodes = ["r5"]
links = [{ to = "HQ", kind = "geo", rtt_ms = 600, up_kbps = 512, down_kbps = 512 }]
"#;
/// The size of an entry's text, a little less than a line of the board may have.
const TEXT_BYTES: usize = 1_000;
const CLIENTS: u32 = 16;
const WRITE: Duration = Duration::from_secs(120);
const LOOK: Duration = Duration::from_millis(100);
/// No snapshot is taken before so many entries: whoever is behind gets the log.
const SNAPSHOT_AT: u64 = 20_000;

const NOTES: &str = "\
catchup: r5 behind 600 ms, 512/512 kbit/s, 1.5 % loss each way, is cut off while the board is
  written: 1,000 random characters an entry, which nothing makes shorter. Clocked from the order
  to heal the link until r5 has applied the last entry, reconnecting included. Useful are the
  texts alone; carried is every IP packet on loopback, both ways, what the emulator drops of the
  hub's included. No link layer.";

async fn write(door: Door, client: u32, entries: u32) -> Result<()> {
    let mut connection = Connection::open(&door).await?;
    let (mut chance, mut bytes) = (File::open("/dev/urandom")?, [0; TEXT_BYTES]);
    for _ in 0..entries {
        chance.read_exact(&mut bytes)?;
        let text: String = bytes.iter().map(|byte| char::from(b'0' + byte % 64)).collect();
        let body = json!({ "key": format!("client-{client}"), "text": text }).to_string();
        let (status, said) = connection.post("/api/v1/board", body).await?;
        ensure!(status.is_success(), "{status}: {}", String::from_utf8_lossy(&said));
    }
    Ok(())
}

async fn write_all(door: Door, each: u32) -> Result<()> {
    let mut clients = JoinSet::new();
    for client in 0..CLIENTS {
        clients.spawn(write(door.clone(), client, each));
    }
    let all = async {
        while let Some(ended) = clients.join_next().await {
            ended??;
        }
        anyhow::Ok(())
    };
    timeout(WRITE, all).await.context("the entries were not written in time")?
}

/// Waits until `site` has applied `last`; when the first new entry came.
async fn caught_up(site: &mut Api, last: u64, patience: Duration) -> Result<Instant> {
    let (mut before, mut first) = (None, None);
    eventually_every(LOOK, "r5 catches up", patience, async || {
        let applied = site.status().await?.applied;
        if applied > *before.get_or_insert(applied) {
            first.get_or_insert_with(Instant::now);
        }
        ensure!(applied >= last, "r5 has {applied} of {last}");
        first.context("r5 had everything before it was looked at")
    })
    .await
}

pub(crate) async fn run(report: &Report) -> Result<()> {
    let megabytes = number("BENCH_CATCHUP_MB", 4, 15)?;
    alone()?;
    eprintln!("{NOTES}");
    let mut cluster = satellite_site(SATELLITE).await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, DIRECTORY)?;
    cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    cluster.directory_everywhere().await?;
    let socket = cluster.node("hq1")?.socket();
    let (mut hub, mut site) = (Api::new(&socket, ASK), Api::new(cluster.node("r5")?.socket(), ASK));

    cluster.ask("r5", &["link", "cut"]).await?.ended_with(0)?;
    let each = megabytes * 1_000_000 / (CLIENTS * u32::try_from(TEXT_BYTES)?);
    let (cut_at, began) = (site.status().await?.applied, Instant::now());
    write_all(Door::Unix(socket), each).await?;
    let last = hub.status().await?.applied;
    eprintln!("  {} entries written in {:.1?}", each * CLIENTS, began.elapsed());
    ensure!(site.status().await?.applied == cut_at, "the cut let entries through");
    ensure!(last < SNAPSHOT_AT, "entry {last} made a snapshot: not all comes from the log");

    let useful = f64::from(each * CLIENTS) * float(u64::try_from(TEXT_BYTES)?);
    let link_bytes = f64::from(LINK_KBPS) * 125.0;
    let patience = Duration::from_secs_f64(60.0 + 5.0 * useful / link_bytes);
    let (before, began) = (loopback()?.0, Instant::now());
    cluster.ask("r5", &["link", "heal"]).await?.ended_with(0)?;
    let first = caught_up(&mut site, last, patience).await?;
    let (lasted, carried) = (began.elapsed(), float(loopback()?.0 - before));
    let share = |bytes: f64, time: Duration| bytes / time.as_secs_f64() / link_bytes;
    eprintln!(
        "  {useful} B useful in {lasted:.1?}, the first entry after {:.1?}, {:.2} of the link \
         from then on; {carried} B carried",
        first - began,
        share(useful, first.elapsed())
    );
    let name = "consensus.satellite.catchup";
    let unit = "useful bits of 512 kbit/s";
    report.figure(&Figure::alone(name, share(useful, lasted), unit)).await?;
    let name = "consensus.satellite.catchup.carried";
    report.figure(&Figure::alone(name, carried / useful, "IP B a useful B")).await?;
    cluster.end()
}
