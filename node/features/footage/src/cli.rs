//! `weir footage`: what cameras have recorded, taking it away, and holding it against the journal.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use clap::{Args, Subcommand};
use tokio::time::sleep;
use weir_core::clock_and_random;
use weir_core::local_time::{from_ms, shown, until_ms};
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{localized, show, show_saved};
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::text;

use crate::api::FootageWhen;
use crate::api::index::{FootageOverview, FootageStretch, FootageTimes, FootageVerdict};
use crate::api::pins::FootagePins;
use crate::api::requests::{FootageByHand, FootageClip, FootageRequestChange};

const FETCH_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// A day of one camera is some 20 GB.
const READ_TIMEOUT: Duration = Duration::from_secs(1_800);

#[derive(Debug, Args)]
pub struct FootageArgs {
    #[command(flatten)]
    target: Target,
    /// The camera's id / 摄像机编号
    camera: String,
    /// Such as "2026-07-31 08:00", in this machine's time / 起始时间，本机时区
    #[arg(long, value_parser = from_ms)]
    from: Option<u64>,
    /// A day or a minute counts to its end; now if absent / 截止时间，含所写的那一天或那一分钟，不填为现在
    #[arg(long, value_parser = until_ms)]
    until: Option<u64>,
    /// Where a time has footage twice, the second / 同一时间有两份录像时，取另一份
    #[arg(long)]
    other: bool,
    /// Where it was recorded, if the camera has moved since / 摄像机迁走前所在的站点
    #[arg(long)]
    site: Option<String>,
}

#[derive(Debug, Subcommand)]
pub enum FootageCommand {
    /// How each camera is recorded / 各摄像机的录像方式
    List {
        #[command(flatten)]
        target: Target,
    },
    /// A camera's footage and its gaps; the last 24 hours unless told / 录像时段与缺口，默认近 24 小时
    Show(FootageArgs),
    /// Write up to an hour to an MP4 file / 导出为 MP4 文件，最长一小时
    Export {
        #[command(flatten)]
        footage: FootageArgs,
        /// The file to write / 写入的文件
        file: PathBuf,
        /// Fetch it even over a satellite / 即使要经卫星也调取
        #[arg(long)]
        fetch: bool,
    },
    /// Hold its files against the journal; exit code 1 if one differs / 按日志校验，不符时退出码为 1
    Verify(FootageArgs),
    /// Record a camera now that is set to events / 手动录像
    Record {
        #[command(flatten)]
        target: Target,
        /// The camera's id / 摄像机编号
        camera: String,
        /// For so long; 0 stops it / 录多少分钟，0 为停止
        #[arg(long, default_value = "30")]
        minutes: u32,
    },
    /// Let the footage of a closed incident go by age and quota / 解除已结束事件对录像的锁定
    Release {
        #[command(flatten)]
        target: Target,
        /// The incident's id / 事件编号
        incident: String,
        /// Pin what is left of it again / 重新锁定尚存的录像
        #[arg(long)]
        undo: bool,
    },
}

impl FootageArgs {
    fn client(&self) -> Client<'_> {
        Client::patient(&self.target.socket, &self.target.asking, READ_TIMEOUT)
    }

    fn path(&self, rest: &str) -> String {
        let from = self.from.map(|ms| format!("&from_ms={ms}")).unwrap_or_default();
        let until = self.until.map(|ms| format!("&until_ms={ms}")).unwrap_or_default();
        let site =
            self.site.as_deref().map(|id| format!("&site={}", escaped(id))).unwrap_or_default();
        format!(
            "/api/v1/footage/{}{rest}?other={}{from}{until}{site}",
            escaped(&self.camera),
            self.other
        )
    }
}

pub async fn run(command: FootageCommand) -> Result<()> {
    match command {
        FootageCommand::List { target } => {
            let all = Client::new(&target.socket, &target.asking).get("/api/v1/footage").await?;
            show(target.asking.output, &all, overview)
        }
        FootageCommand::Show(args) => {
            show(args.target.asking.output, &args.client().get(&args.path("")).await?, times)
        }
        FootageCommand::Export { mut footage, file, fetch } => {
            footage.until.get_or_insert_with(|| clock_and_random::wall().0);
            fetch_clip(&footage, fetch).await?;
            footage.client().download(&footage.path("/export"), &file).await?;
            show_saved(footage.target.asking.output, &file);
            Ok(())
        }
        FootageCommand::Verify(args) => verify(&args).await,
        FootageCommand::Release { target, incident, undo } => {
            release(&target, &incident, FootagePins { is_pinned: undo }).await
        }
        FootageCommand::Record { target, camera, minutes } => {
            let (client, change) =
                (Client::new(&target.socket, &target.asking), FootageRequestChange { minutes });
            let path = format!("/api/v1/footage/{}/request", escaped(&camera));
            let now: FootageByHand = client.put_json(&path, &change).await?;
            show(target.asking.output, &now, |now| match now.until_ms.map(shown) {
                Some(until) => tr!("录像至 {until}", "it is recorded until {until}"),
                None => tr!("手动录像已停止", "it is no longer recorded by hand"),
            })
        }
    }
}

async fn release(target: &Target, incident: &str, change: FootagePins) -> Result<()> {
    let path = format!("/api/v1/footage-pins/{}", escaped(incident));
    let now: FootagePins =
        Client::new(&target.socket, &target.asking).put_json(&path, &change).await?;
    show(target.asking.output, &now, |now| match now.is_pinned {
        true => tr!("录像已重新锁定", "its footage is pinned again"),
        false => tr!(
            "已解除锁定；录像将按天数和配额删除，已到期的在一小时内删除",
            "its footage now goes by age and quota; what is overdue goes within an hour"
        ),
    })
}

fn overview(all: &FootageOverview) -> String {
    let lines = all.cameras.iter().map(|camera| {
        let days = camera.days;
        let when = match camera.when {
            FootageWhen::Continuous => {
                tr!("连续录像，存 {days} 天", "continuously, kept {days} days")
            }
            FootageWhen::Events => tr!("事件录像，存 {days} 天", "on events, kept {days} days"),
            FootageWhen::Sending => {
                tr!("推流时录像，存 {days} 天", "while it sends, kept {days} days")
            }
            FootageWhen::Never => tr!("不录像", "not recorded"),
        };
        format!("{:<20} {:<6} {}  {when}\n", camera.id.as_str(), camera.site.as_str(), camera.name)
    });
    let [used, quota] = [all.used_bytes, all.quota_bytes].map(|bytes| bytes as f64 / 1e9);
    lines.collect::<String>()
        + &tr!(
            "本节点已用 {used:.1} GB，配额 {quota:.1} GB",
            "this node uses {used:.1} of {quota:.1} GB"
        )
}

fn stretch(one: &FootageStretch) -> String {
    let what = one
        .gap
        .map_or_else(|| tr!("有录像", "footage"), |gap| format!("-- {}", localized(gap.text())));
    let remarks = [
        one.is_late.then(|| tr!("事后补传", "delivered later")),
        one.is_pinned.then(|| tr!("事件锁定", "pinned")),
        one.needs_clip.then(|| tr!("须经卫星调取", "behind a satellite")),
    ];
    let remarks: String = remarks.into_iter().flatten().map(|one| format!(" [{one}]")).collect();
    format!("{}  {}  {what}{remarks}\n", shown(one.from_ms), shown(one.until_ms))
}

fn times(all: &FootageTimes) -> String {
    let notes = [
        all.has_other.then(|| {
            tr!("部分时间另有一份录像，见 --other", "some time has footage twice; see --other")
        }),
        (!all.is_current).then(|| {
            tr!(
                "站点联系不上，以上为其日志所记",
                "the site is out of reach; this is what its journal says"
            )
        }),
    ];
    all.stretches
        .iter()
        .map(stretch)
        .chain(notes.into_iter().flatten().map(|note| note + "\n"))
        .collect()
}

/// Waits for as long as the clip comes; each piece has its own time-out at the node.
async fn fetch_clip(args: &FootageArgs, may_fetch: bool) -> Result<()> {
    let (client, path) = (args.client(), args.path("/clip"));
    let mut clip: FootageClip = client.get(&path).await?;
    if clip.missing_bytes == 0 {
        return Ok(());
    }
    let (megabytes, minutes) = (clip.missing_bytes as f64 / 1e6, clip.seconds.div_ceil(60));
    ensure!(
        may_fetch,
        text!(
            "须经卫星传输 {megabytes:.1} MB，约 {minutes} 分钟；确需调取请加 --fetch",
            "{megabytes:.1} MB must cross a satellite, in about {minutes} min; add --fetch to do so"
        )
    );
    // Its last second may be recorded only after it was first asked for.
    for _ in 0..2 {
        clip = client.post(&path, &()).await?;
        while clip.is_fetching {
            sleep(FETCH_POLL_INTERVAL).await;
            clip = client.get(&path).await?;
        }
    }
    match clip.failure {
        Some(why) => bail!("{why}"),
        None => Ok(()),
    }
}

async fn verify(args: &FootageArgs) -> Result<()> {
    let verdict: FootageVerdict = args.client().get(&args.path("/verify")).await?;
    let faults = verdict.parts.iter().filter_map(|part| part.fault.as_ref()).count();
    show(args.target.asking.output, &verdict, |verdict| {
        let lines = verdict.parts.iter().map(|part| {
            let said = part.fault.as_ref().map_or_else(|| part.sha256.clone(), localized);
            format!("{}  {}  {said}\n", shown(part.from_ms), shown(part.until_ms))
        });
        let intact = verdict.parts.len() - faults;
        lines.collect::<String>()
            + &tr!("{intact} 段完好，与日志一致", "intact, and as the journal says: {intact}")
    })?;
    ensure!(faults == 0, text!("{faults} 段录像未通过校验", "parts that did not pass: {faults}"));
    Ok(())
}
