//! Two sites on the ground and one behind a satellite, with cameras, one node each. It
//! starts them and asks them; it judges nothing.

use std::path::PathBuf;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::Value;
use weir_tests::camera::Camera;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place, Secret};
use weir_tests::program::{run, weir_binary};
use weir_tests::wait::eventually_every;

use super::plan::PLAN;
use crate::metrics::scrape;

pub(super) const PATIENCE: Duration = Duration::from_secs(60);
pub(super) const LOOK: Duration = Duration::from_millis(50);
pub(super) const PERSON: &str = "lin.guodong";
pub(super) const PASSWORD: &str = "qinglan-2026-night";
/// At headquarters, where it is watched, and behind the satellite.
pub(super) const NEAR: &str = "HQ-gate";
pub(super) const FAR: &str = "R5-spillway";
/// The same device as `NEAR`, at RC, whose node has another password for it.
pub(super) const WRONG: &str = "RC-yard";
/// What the satellite carries away from R5.
pub(super) const UP_KBPS: u32 = 512;
/// Half of the time one way.
const SATELLITE: &str = "[satellite]\nup_kbps = 512\n[emulate]\nrtt_ms = 600\nup_kbps = 512\n\
                         down_kbps = 256\nloss_ppm = 15000";

const DIRECTORY: &str = r#"
[[person]]
id = "lin.guodong"
name = "林国栋"
roles = [{ role = "commander", sites = "all" }]

[[site]]
id = "HQ"
name_zh = "流域防汛指挥中心"
name_en = "Basin flood command"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]
links = [{ to = "RC", kind = "fibre", rtt_ms = 4, up_kbps = 1_000_000, down_kbps = 1_000_000 }]

[[site]]
id = "RC"
name_zh = "云石市区域指挥中心"
name_en = "Yunshi regional command"
prefix = "2"
class = "regional"
nodes = ["rc1"]

[[site]]
id = "R5"
name_zh = "云岭水库"
name_en = "Yunling reservoir"
prefix = "7"
class = "reservoir"
nodes = ["r5"]

[[site.links]]
to = "RC"
kind = "geo"
rtt_ms = 600
up_kbps = 512
down_kbps = 256
loss_ppm = 15_000
metered = true

[[site.links]]
to = "HQ"
kind = "geo"
rtt_ms = 600
up_kbps = 512
down_kbps = 256
loss_ppm = 15_000
metered = true
"#;

/// What a node says of a camera.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Shown {
    pub(super) state: String,
    pub(super) said: Option<Said>,
    pub(super) every_ms: Option<u64>,
    pub(super) age_ms: Option<u64>,
    pub(super) still: bool,
    pub(super) viewers: u64,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct Said {
    pub(super) zh: String,
    pub(super) en: String,
}

/// Three sites with cameras and one node each; one is behind a satellite.
pub(super) struct Basin {
    pub(super) cluster: Cluster,
}

pub(super) fn now_ms() -> Result<u64> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).context("before 1970")?;
    Ok(u64::try_from(now.as_millis())?)
}

fn directory(near: &Camera, far: &Camera) -> String {
    let cameras = [(NEAR, "HQ", near), (FAR, "R5", far), (WRONG, "RC", near)];
    let camera = |(id, site, camera): (&str, &str, &Camera)| {
        let url = camera.url();
        format!("\n[[camera]]\nid = {id:?}\nsite = {site:?}\nname = {id:?}\nurl = {url:?}\n")
    };
    DIRECTORY.to_owned() + &cameras.map(camera).concat() + PLAN
}

fn secret<'a>(camera: &'a str, device: &'a Camera, password: Option<&'a str>) -> Secret<'a> {
    let options = device.options();
    let password = password.unwrap_or(&options.password);
    Secret { camera, user: &options.user, password }
}

impl Basin {
    pub(super) async fn open(mut cluster: Cluster, near: &Camera, far: &Camera) -> Result<Self> {
        let secrets = [
            ("hq1", "HQ", secret(NEAR, near, None)),
            ("rc1", "RC", secret(WRONG, near, Some("not-the-password"))),
            ("r5", "R5", secret(FAR, far, None)),
        ];
        for (name, site, secret) in secrets {
            let node = Node::new(cluster.folder(), Place { name, site })?;
            node.serves_https()?;
            node.shows_pictures()?;
            node.knows_cameras(&[secret])?;
            if name == "hq1" {
                node.command(&["init", "--profile", "lan"]).await?;
                cluster.adopt(node);
                cluster.node(name)?.start().await?;
                cluster.leader(&[]).await?;
                continue;
            }
            let role = if name == "r5" { "learner" } else { "voter" };
            if name == "r5" {
                node.configure(SATELLITE)?;
            }
            cluster.admit(node, role).await?;
        }
        let mut basin = Self { cluster };
        basin.furnish(&directory(near, far)).await?;
        Ok(basin)
    }

    async fn furnish(&mut self, directory: &str) -> Result<()> {
        let file = self.folder("directory.toml");
        std::fs::write(&file, directory)?;
        let file = file.to_string_lossy().into_owned();
        self.cluster.ask("hq1", &["apply", "-f", &file]).await?.ended_with(0)?;
        self.cluster.directory_everywhere().await?;
        let weir = weir_binary()?.to_string_lossy().into_owned();
        let socket = self.cluster.node("hq1")?.socket().to_string_lossy().into_owned();
        let line = r#"printf '%s\n' "$0" | "$1" person passwd "$2" -s "$3""#;
        run("sh", ["-c", line, PASSWORD, &weir, PERSON, &socket]).await?.ended_with(0)?;
        Ok(())
    }

    pub(super) fn folder(&self, name: &str) -> PathBuf {
        self.cluster.folder().join(name)
    }

    fn node(&self, name: &str) -> Result<&Node> {
        let node = self.cluster.nodes().iter().find(|node| node.name == name);
        node.with_context(|| format!("no {name}"))
    }

    pub(super) fn console(&self, node: &str) -> Result<String> {
        Ok(format!("https://{}/", self.node(node)?.ports.https))
    }

    pub(super) fn pid(&self, node: &str) -> Result<u32> {
        self.node(node)?.pid()
    }

    /// First and last port that it speaks with other nodes from.
    pub(super) fn link(&self, node: &str) -> Result<(u16, u16)> {
        let first = self.node(node)?.ports.listen.port();
        Ok((first, first + 3))
    }

    /// How it stands with a camera, as a node says it.
    pub(super) async fn shown(&self, node: &str, camera: &str) -> Result<Shown> {
        let (status, text) = self.node(node)?.api().plain("/api/v1/cameras").await?;
        ensure!(status.is_success(), "{status}: {text}");
        let said: Value = serde_json::from_str(&text)?;
        let all = said["cameras"].as_array().with_context(|| format!("no cameras in {said}"))?;
        let one = all.iter().find(|one| one["id"] == camera);
        let one = one.with_context(|| format!("no {camera} in {said}"))?;
        serde_json::from_value(one.clone()).with_context(|| format!("{one}"))
    }

    /// Waits until a node says that of a camera.
    pub(super) async fn becomes(
        &self,
        node: &str,
        camera: &str,
        states: &[&str],
        patience: Duration,
    ) -> Result<Shown> {
        eventually_every(LOOK, &format!("{camera} is {states:?}"), patience, async || {
            let shown = self.shown(node, camera).await?;
            ensure!(states.contains(&shown.state.as_str()), "{node} says {shown:?}");
            Ok(shown)
        })
        .await
    }

    /// The satellite carries so much away from R5 from now on.
    pub(super) async fn satellite_carries(&self, up_kbps: u32) -> Result<()> {
        let shape = serde_json::json!({ "cut": false, "up_kbps": up_kbps });
        self.node("r5")?.api().shape_link(&shape).await?;
        Ok(())
    }

    /// The sum of all series of that name that hold those words, at a node.
    pub(super) async fn metric(&self, node: &str, name: &str, words: &[&str]) -> Result<u64> {
        let text = scrape(self.node(node)?.metrics(), "/metrics").await?;
        let ours = |line: &&str| {
            let series = line.split([' ', '{']).next().unwrap_or_default();
            series == name && words.iter().all(|word| line.contains(word))
        };
        let mut sum = None;
        for line in text.lines().filter(ours) {
            let value = line.rsplit(' ').next().context("no value")?.parse::<u64>()?;
            sum = Some(sum.unwrap_or(0) + value);
        }
        sum.with_context(|| format!("{node} has no {name} of {words:?}"))
    }

    /// Processes of a node that unpack its cameras' streams.
    pub(super) fn workers(&self, node: &str) -> Result<Vec<u32>> {
        let parent = self.pid(node)?.to_string();
        let mut found = Vec::new();
        for one in std::fs::read_dir("/proc")? {
            let name = one?.file_name().to_string_lossy().into_owned();
            let Ok(pid) = name.parse::<u32>() else { continue };
            let read = |what: &str| std::fs::read(format!("/proc/{pid}/{what}"));
            // It may have ended meanwhile.
            let (Ok(stat), Ok(line)) = (read("stat"), read("cmdline")) else { continue };
            let stat = String::from_utf8_lossy(&stat).into_owned();
            // State and parent follow the name, which is in parentheses.
            let mut words = stat.rsplit(')').next().unwrap_or_default().split_whitespace();
            let (state, its) = (words.next(), words.next());
            let works = line.split(|byte| *byte == 0).any(|word| word == b"unpack-worker");
            if its == Some(parent.as_str()) && works && state != Some("Z") {
                found.push(pid);
            }
        }
        Ok(found)
    }
}
