//! The night's promises, a story a file. Each prints its lines as it knows them; one
//! that cannot go on says so as a failure and lets the next begin.

mod apart;
mod clicks;
mod drill;
mod fall;
mod narrow;
mod orange;
mod red;
mod restart;

use anyhow::Result;
use tokio::sync::oneshot;

use crate::basin::{HQ, R1, R3, R5, RC};
use crate::cast::Cast;
use crate::report::Report;
use crate::stage::Night;

use fall::Standing;

/// A story's own lines of the report.
pub(crate) struct Told<'a> {
    report: &'a Report,
    story: &'static str,
}

impl Told<'_> {
    /// Something that must hold, and what was seen.
    pub(crate) fn judge(&self, well: bool, name: &str, figure: impl Into<String>) {
        let name = format!("{}: {name}", self.story);
        self.report.line(well, &name, &figure.into());
    }

    /// As [`Self::judge`], of how soon something came about, or at what rate: a verdict only in
    /// runs that judge timing.
    pub(crate) fn timing(&self, in_time: bool, name: &str, figure: impl Into<String>) {
        let name = format!("{}: {name}", self.story);
        self.report.timing(in_time, &name, &figure.into());
    }

    /// As [`Self::judge`], of something that could not be looked at unless it is well.
    pub(crate) fn seen<T>(
        &self,
        told: Result<T>,
        name: &str,
        figure: impl FnOnce(&T) -> String,
    ) -> Option<T> {
        match told {
            Ok(value) => {
                self.judge(true, name, figure(&value));
                Some(value)
            }
            Err(error) => {
                self.judge(false, name, format!("{error:#}"));
                None
            }
        }
    }

    fn ended(&self, how: Result<()>) {
        if let Err(error) = how {
            self.judge(false, "not told to its end", format!("{error:#}"));
        }
    }
}

/// Which stories were asked for; empty: the whole night.
fn only() -> Vec<String> {
    let only = std::env::var("NIGHT_ONLY").unwrap_or_default();
    only.split(',').filter(|name| !name.is_empty()).map(str::to_owned).collect()
}

/// Whether the whole night is to be told in a short time.
pub(crate) fn is_short(quick: bool) -> bool {
    quick && only().is_empty()
}

/// All of them, or those asked for.
pub(crate) async fn play(night: &Night, cast: &Cast, report: &Report) {
    match is_short(night.quick) {
        true => short(night, cast, report).await,
        false => whole(night, cast, report, &only()).await,
    }
    if only().is_empty() {
        told(report, "links", async |told| marks(night, told)).await;
    }
}

/// Control, bulk, voice and video between nodes, as ports and DSCP marks.
const MARKS: [(u16, u8); 4] = [(7_000, 48), (7_001, 8), (7_002, 46), (7_003, 34)];

/// What routers on the way go by.
fn marks(night: &Night, told: &Told<'_>) -> Result<()> {
    let seen = night.wan.seen()?.marks;
    let of = |port| seen.get(&port).map(|marks| marks.iter().copied().collect::<Vec<u8>>());
    let well = MARKS.iter().all(|(port, mark)| of(*port) == Some(vec![*mark]));
    let said = MARKS.map(|(port, _)| format!("{port}: {:?}", of(port).unwrap_or_default()));
    told.judge(well, "every packet between nodes carries its class's mark", said.join(", "));
    Ok(())
}

async fn told<'a>(
    report: &'a Report,
    story: &'static str,
    how: impl AsyncFnOnce(&Told<'a>) -> Result<()>,
) {
    let told = Told { report, story };
    let ended = how(&told).await;
    told.ended(ended);
}

/// One after the other.
async fn whole(night: &Night, cast: &Cast, report: &Report, only: &[String]) {
    let wanted = |story: &str| only.is_empty() || only.iter().any(|name| name == story);
    if wanted("orange") {
        told(report, "orange", async |told| orange::tell(night, cast, told).await).await;
    }
    if wanted("red") && !night.quick {
        told(report, "red", async |told| red::tell(night, cast, told).await).await;
    }
    if wanted("click") {
        told(report, "click", async |told| clicks::tell(night, told).await).await;
    }
    if wanted("leader") {
        told(report, "leader", async |told| fall::leader_dies(night, cast, told).await).await;
    }
    if wanted("headquarters") {
        told(report, "headquarters", async |told| {
            let standing = Standing::begin(night).await?;
            fall::headquarters_lost(night, cast, told, standing, &[R1, R5]).await?;
            fall::bring_back(night, &[HQ]).await
        })
        .await;
    }
    if wanted("two-voters") {
        told(report, "two-voters", async |told| fall::two_voters_lost(night, told).await).await;
    }
    if wanted("cut") {
        told(report, "cut", async |told| apart::tell(night, cast, told, &[HQ, RC], &HQ).await)
            .await;
    }
    if wanted("narrow") {
        told(report, "narrow", async |told| narrow::tell(night, told, &HQ).await).await;
    }
    if wanted("drill") {
        told(report, "drill", async |told| drill::tell(night, cast, told, &HQ).await).await;
    }
    if wanted("restart") {
        told(report, "restart", async |told| restart::tell(night, told).await).await;
    }
}

/// The same promises in less time: R5 is cut off, and R1 its centre, while leaders fall; later
/// the link between R5 and the region is narrow while headquarters is lost and R3 drills. The
/// orange plan is played once, without headquarters.
async fn short(night: &Night, cast: &Cast, report: &Report) {
    told(report, "click", async |told| clicks::tell(night, told).await).await;
    let (fell, fallen) = oneshot::channel();
    let ground = async {
        told(report, "leader", async |told| fall::leader_dies(night, cast, told).await).await;
        report.note("leaders fell");
        // Only whoever waits for it may be gone.
        let _ = fell.send(());
        told(report, "headquarters", async |told| {
            let standing = Standing::begin(night).await?;
            fall::headquarters_lost(night, cast, told, standing, &[R1]).await
        })
        .await;
        report.note("headquarters was lost");
        told(report, "drill", async |told| drill::tell(night, cast, told, &R3).await).await;
        report.note("R3 drilled");
    };
    let dish = async {
        told(report, "cut", async |told| apart::tell(night, cast, told, &[R1], &RC).await).await;
        report.note("R5 was cut off");
        // The region falls no more.
        let _ = fallen.await;
        told(report, "narrow", async |told| narrow::tell(night, told, &RC).await).await;
        report.note("R5's link was narrow");
    };
    tokio::join!(ground, dish);
    told(report, "two-voters", async |told| {
        // What is left needs no dish, and over one all take longer to come back.
        let (up, down) = R1.ways();
        night.wan.set(R5.node, up, down)?;
        fall::two_voters_lost(night, told).await
    })
    .await;
    report.note("two voters were lost");
    told(report, "restart", async |told| restart::tell(night, told).await).await;
}
