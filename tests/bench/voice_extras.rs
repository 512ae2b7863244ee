//! What a call costs more when it is recorded, or converted between Opus and G.711. It refuses a
//! figure when sound was lost on the way, or was not recorded.

use anyhow::{Result, ensure};

use crate::report::{Figure, Report};
use crate::servers::{Site, Weir};
use crate::voice::{Much, heard, pass};
use crate::voice_relay::{LEAST, Load, SETTLES};
use crate::yard::{Meter, Yard};

pub(crate) const RECORDING: &str = "voice.recording.cpu";
pub(crate) const CONVERTED: &str = "voice.transcode.calls";
const NOTES: &str = "\
recording: the relay's calls, first without and then with a policy that records all; the difference
  between both, by calls. Threads of the kernel that write the disk are not in it.
transcode: callers speak Opus only, callees G.711; from the share of a core that each takes.";
const POLICY: &str = "[[recording]]\nsite = \"R3\"\nall = true\ndisk_percent = 90\n";
/// A node converts 32 at most.
const CONVERTED_CALLS: u32 = 24;
const ROUNDS: u32 = 3;

/// In percent of a core: what a call costs under each of these additions to the directory, one
/// after the other.
async fn costs_of_a_call<const N: usize>(
    much: Much,
    yard: &Yard,
    policies: [&str; N],
    is_opus: bool,
) -> Result<[f64; N]> {
    let (telephones, class) = (much.calls * 2, "reservoir");
    let site = Site { id: "R3", node: "r3", prefix: 5, class, telephones, tables: "", links: "" };
    let weir = Weir::start(yard, &[site]).await?;
    let users = weir.users()?;
    let load = Load::new(&users, is_opus).await?;
    let meter = Meter::begin(&yard.servers)?;
    pass(SETTLES).await;
    let idle = meter.cores()?;
    let (calls, mut costs) = (load.call(&users).await?, [0.0; N]);
    for (policy, cost) in policies.into_iter().zip(&mut costs) {
        weir.apply(policy).await?;
        pass(SETTLES).await;
        let (meter, before) = (Meter::begin(&yard.servers)?, load.sound.count());
        pass(much.lasting).await;
        let (busy, count) = (meter.cores()?, load.sound.count().since(before));
        heard(count.sent, count.heard, LEAST)?;
        let shown: Vec<serde_json::Value> =
            serde_json::from_str(&weir.ask(0, &["call", "list", "-o", "json"]).await?)?;
        let recorded = shown.iter().filter(|call| call["recorded"] == true).count();
        let wanted = if policy.is_empty() { 0 } else { calls.len() };
        ensure!(recorded == wanted, "{recorded} are recorded");
        *cost = (busy - idle) * 100.0 / f64::from(much.calls);
    }
    for call in calls {
        call.hang_up().await?;
    }
    weir.end().await?;
    Ok(costs)
}

pub(crate) async fn recording(much: Much, report: &Report) -> Result<()> {
    eprintln!("{NOTES}");
    let (yard, much) = (Yard::open(1).await?, Much { lasting: much.lasting / ROUNDS, ..much });
    let mut more = 0.0;
    for _ in 0..ROUNDS {
        let [plain, recorded] = costs_of_a_call(much, &yard, ["", POLICY], false).await?;
        eprintln!("  a call: {plain:.4} % of a core, recorded {recorded:.4} %");
        more += (recorded - plain) / f64::from(ROUNDS);
    }
    report.figure(&Figure::alone(RECORDING, more, "% of a core more a call")).await
}

pub(crate) async fn converted(much: Much, report: &Report) -> Result<()> {
    let (yard, much) = (Yard::open(1).await?, Much { calls: CONVERTED_CALLS, ..much });
    let [each] = costs_of_a_call(much, &yard, [""], true).await?;
    report.figure(&Figure::alone(CONVERTED, 100.0 / each, "calls a core")).await
}
