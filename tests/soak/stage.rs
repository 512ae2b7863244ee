//! The cluster that is worked with: a node each at three sites, voters all, with the
//! directory, every sound and every password in place. It starts and asks; it judges
//! nothing.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::camera::Camera;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place, Secret};
use weir_tests::program::{run, weir, weir_binary};
use weir_tests::wait::eventually_every;

use crate::directory::{CAMERA, PASSWORD, PERSON, SITES, Site, directory};

pub(crate) const PATIENCE: Duration = Duration::from_secs(60);
/// Between two questions to a node, each of which is a process.
pub(crate) const LOOK: Duration = Duration::from_millis(250);

/// What everybody who works with a node knows of it.
#[derive(Debug, Clone)]
pub(crate) struct Door {
    pub(crate) name: String,
    pub(crate) pid: u32,
    pub(crate) data: PathBuf,
    pub(crate) metrics: SocketAddr,
    pub(crate) sip: SocketAddr,
    pub(crate) https: SocketAddr,
    socket: PathBuf,
}

impl Door {
    /// What `weir` says with these words.
    pub(crate) async fn json(&self, words: &[&str]) -> Result<Value> {
        let socket = self.socket.to_string_lossy().into_owned();
        let words = [words, &["-o", "json", "-s", &socket]].concat();
        let said = weir(words).await?.ended_with(0)?;
        serde_json::from_str(&said.out).with_context(|| format!("not JSON: {}", said.out))
    }

    pub(crate) fn certificate(&self) -> PathBuf {
        self.data.join("https/cert.pem")
    }
}

/// The cluster under load: three sites with one voter each.
pub(crate) struct Stage {
    cluster: Cluster,
    pub(crate) doors: Vec<Door>,
    passwords: BTreeMap<String, String>,
}

fn prepared(cluster: &Cluster, site: &Site, camera: &Camera) -> Result<Node> {
    let node = Node::new(cluster.folder(), Place { name: site.node, site: site.id })?;
    node.serves_https()?;
    node.speaks_sip()?;
    node.configure("digest = [\"MD5\"]")?;
    node.shows_pictures()?;
    if site.id == "HQ" {
        let options = camera.options();
        let (user, password) = (&options.user, &options.password);
        node.knows_cameras(&[Secret { camera: CAMERA, user, password }])?;
    }
    Ok(node)
}

impl Stage {
    pub(crate) async fn set(camera: &Camera) -> Result<Self> {
        let mut cluster = Cluster::empty()?;
        for (nth, site) in SITES.iter().enumerate() {
            let node = prepared(&cluster, site, camera)?;
            if nth > 0 {
                cluster.admit(node, "voter").await?;
                continue;
            }
            node.command(&["init", "--profile", "lan"]).await?;
            cluster.adopt(node);
            cluster.node(site.node)?.start().await?;
            cluster.leader(&[]).await?;
        }
        let mut stage = Self { cluster, doors: Vec::new(), passwords: BTreeMap::new() };
        for node in stage.cluster.nodes() {
            stage.doors.push(Door {
                name: node.name.clone(),
                pid: node.pid()?,
                data: node.data(),
                metrics: node.metrics(),
                sip: node.ports.sip,
                https: node.ports.https,
                socket: node.socket(),
            });
        }
        stage.furnish(&directory(&camera.url())?).await?;
        Ok(stage)
    }

    async fn furnish(&mut self, directory: &str) -> Result<()> {
        let file = self.folder().join("directory.toml");
        std::fs::write(&file, directory)?;
        let file = file.to_string_lossy().into_owned();
        self.cluster.ask("hq1", &["apply", "-f", &file]).await?.ended_with(0)?;
        self.cluster.settled().await?;
        self.cluster.directory_everywhere().await?;
        for site in SITES {
            let door = self.door(site.node)?;
            let made = door.json(&["secret", "make", "--site", site.id]).await?;
            let text = |one: &Value, name: &str| one[name].as_str().unwrap_or_default().to_owned();
            let made = made.as_array().context("no secrets")?.clone();
            let made = made.iter().map(|one| (text(one, "number"), text(one, "password")));
            self.passwords.extend(made);
        }
        self.every_sound_is_there().await?;
        let program = weir_binary()?.to_string_lossy().into_owned();
        let socket = self.door("hq1")?.socket.to_string_lossy().into_owned();
        let line = r#"printf '%s\n' "$0" | "$1" person passwd "$2" -s "$3""#;
        run("sh", ["-c", line, PASSWORD, &program, PERSON, &socket]).await?.ended_with(0)?;
        Ok(())
    }

    async fn every_sound_is_there(&self) -> Result<()> {
        let door = self.door("hq1")?;
        eventually_every(LOOK, "every node holds every sound", PATIENCE, async || {
            let said = door.json(&["sound", "list"]).await?;
            for site in SITES {
                let one = &said["nodes"][site.node];
                ensure!(one["have"] == one["of"] && !one["of"].is_null(), "{said}");
            }
            Ok(())
        })
        .await
    }

    pub(crate) fn folder(&self) -> &Path {
        self.cluster.folder()
    }

    pub(crate) fn door(&self, node: &str) -> Result<&Door> {
        let door = self.doors.iter().find(|door| door.name == node);
        door.with_context(|| format!("no {node}"))
    }

    pub(crate) fn password(&self, number: &str) -> Result<String> {
        let password = self.passwords.get(number);
        Ok(password.with_context(|| format!("{number} has no password"))?.clone())
    }

    /// Every process must have come through, without a panic.
    pub(crate) fn end(self) -> Result<()> {
        for door in &self.doors {
            let there = Path::new("/proc").join(door.pid.to_string()).exists();
            ensure!(there, "{} is gone", door.name);
        }
        self.cluster.end()
    }
}
