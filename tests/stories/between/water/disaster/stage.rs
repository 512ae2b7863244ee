//! The sites, machines and files around the site that a disaster strikes, and what the manual says
//! to do about a lost disk. It judges nothing.

use std::net::Ipv4Addr;
use std::path::PathBuf;

use anyhow::Result;
use serde_json::Value;
use tempfile::TempDir;
use tokio::net::UdpSocket;
use weir_tests::camera::{Camera, CameraOptions};
use weir_tests::phones::{Answers, Baresip, Codec};
use weir_tests::sms::{Gateway, Sms};
use weir_tests::station::{beijing, now_s};
use weir_tests::wait::eventually_every;

use super::super::super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, R5, RC, Site};
use super::super::Basin;
use super::super::messages::gateway;
use crate::fax::Machine;

pub(super) struct Stage {
    pub(super) basin: Basin,
    /// Where everything happens.
    pub(super) site: Site,
    /// Another site, which is sent all of it.
    pub(super) witness: Site,
    pub(super) sms: Sms,
    /// Where the site's outside line leads.
    pub(super) carrier: UdpSocket,
    /// The file with the camera's password, outside the data folder, and its text.
    pub(super) secrets: (PathBuf, String),
    _camera: Camera,
    _folder: TempDir,
}

fn officer(site: &Site) -> &'static str {
    match site.id {
        "R3" => "li",
        "R5" => "wu",
        _ => "chief",
    }
}

fn directory(site: &Site, carrier: &UdpSocket, camera: &Camera) -> Result<String> {
    // No shift ends during a story, whatever the time of day.
    let starts = &beijing(now_s() + 12 * 3_600)[11..16];
    let (id, prefix) = (site.id, site.prefix);
    let telephone = |nth| {
        format!("[[extension]]\nnumber = \"{prefix}{nth}\"\nsite = {id:?}\nkind = \"desk_phone\"\n")
    };
    let scene = include_str!("scene.toml")
        .replace("$SITE", id)
        .replace("$STARTS", starts)
        .replace("$OFFICER", officer(site))
        .replace("$CARRIER", &carrier.local_addr()?.to_string())
        .replace("$CAMERA", &camera.url())
        .replace("$P", &prefix.to_string());
    Ok(scene + &(120..130).map(telephone).collect::<String>())
}

impl Stage {
    /// `at_hq`: further tables for the node of headquarters.
    pub(super) async fn open(sites: &[Site], site: Site, at_hq: &str) -> Result<Self> {
        let (sms, sms_table, folder) = gateway(Gateway::new("token")).await?;
        let small =
            CameraOptions { width: 320, height: 180, fps: 5, key_every: 5, ..Default::default() };
        let camera = Camera::start(small).await?;
        let CameraOptions { user, password, .. } = camera.options();
        let file = folder.path().join("cameras.toml");
        let secrets = (file, format!("[gates]\nuser = {user:?}\npassword = {password:?}\n"));
        std::fs::write(&secrets.0, &secrets.1)?;
        // Another address than the extensions', which the node would take for the line's.
        let carrier = UdpSocket::bind((Ipv4Addr::new(127, 0, 0, 2), 0)).await?;
        let own = format!("{sms_table}[cameras]\nsecrets = {:?}\n", secrets.0);
        let more = |one: &Site| {
            let tables = [(site.id, own.as_str()), (HQ.id, at_hq)].into_iter();
            tables.filter(|(id, _)| *id == one.id).map(|(_, table)| table).collect::<String>()
        };
        // The patrol's mobile needs HTTPS.
        let serving = |one: &Site| if one.id == site.id { one.with_console() } else { *one };
        let sites = &Vec::from_iter(sites.iter().map(serving));
        let basin = Basin::open(sites, &directory(&site, &carrier, &camera)?, more).await?;
        let witness = if site.id == HQ.id { sites[1] } else { HQ };
        let mut stage =
            Self { basin, site, witness, sms, carrier, secrets, _camera: camera, _folder: folder };
        if site.id == R5.id {
            stage.edit(&[("nodes = [\"r5\"]", "nodes = [\"r5\"]\ncopy_mb_per_day = 10")]).await?;
        }
        Ok(stage)
    }

    /// Changes texts of the directory.
    pub(super) async fn edit(&mut self, changes: &[(&str, &str)]) -> Result<()> {
        let sites = &mut self.basin.sites;
        let file = sites.folder("directory.toml");
        let mut text = std::fs::read_to_string(&file)?;
        for (from, to) in changes {
            anyhow::ensure!(text.contains(from), "the directory has no {from}");
            text = text.replace(from, to);
        }
        std::fs::write(&file, text)?;
        sites.json(HQ.node, &["apply", "-f", &file.to_string_lossy()]).await?;
        sites.cluster.directory_everywhere().await
    }

    /// The site's number that ends in these three digits.
    pub(super) fn number(&self, digits: u16) -> &'static str {
        format!("{}{digits}", self.site.prefix).leak()
    }

    /// Where gate orders are carried out, and by whom.
    pub(super) fn gates(&self) -> (Site, &'static str) {
        let site = if self.site.id == HQ.id { R3 } else { self.site };
        (site, officer(&site))
    }

    /// By the commander, at the site.
    pub(super) async fn run(&mut self, line: &str) -> Result<Value> {
        self.basin.run(&self.site, COMMANDER, line).await
    }

    /// By the administrator, at the site.
    pub(super) async fn show(&mut self, line: &str) -> Result<Value> {
        self.basin.sites.json(self.site.node, &Vec::from_iter(line.split(' '))).await
    }

    pub(super) async fn until(
        &mut self,
        line: &str,
        fits: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        self.basin.until(&self.site, &Vec::from_iter(line.split(' ')), fits).await
    }

    /// What a command writes into the file that is its last word.
    pub(super) async fn saved(&mut self, line: &str, name: &str) -> Result<Vec<u8>> {
        let file = self.basin.sites.folder(name);
        let path = file.to_string_lossy();
        let words: Vec<&str> = line.split(' ').chain([&*path]).collect();
        self.basin.sites.cluster.ask(self.site.node, &words).await?.ended_with(0)?;
        let bytes = std::fs::read(&file)?;
        std::fs::remove_file(&file)?;
        Ok(bytes)
    }

    pub(super) async fn telephone(&mut self, digits: u16) -> Result<Baresip> {
        let number = self.number(digits);
        let (account, folder) =
            (self.basin.sites.account(number)?, self.basin.sites.folder(number));
        let mut telephone = Baresip::start(&folder, &account, Answers::ByHand, Codec::Pcma).await?;
        telephone.registered(PATIENCE).await?;
        Ok(telephone)
    }

    pub(super) fn fax_machine(&mut self, digits: u16, words: &[&str]) -> Result<Machine> {
        let number = self.number(digits);
        let account = self.basin.sites.account(number)?;
        let node = account.registrar.to_string();
        let own = ["--node", &node, "--number", number, "--password", &account.password];
        Machine::start(
            &[&own[..], words].concat(),
            self.basin.sites.folder(&format!("{number}.jsonl")),
        )
    }

    /// The machine is gone, with all that lay on its disk.
    pub(super) fn destroy(&mut self, site: &Site) -> Result<()> {
        let node = self.basin.sites.cluster.node(site.node)?;
        node.kill()?;
        std::fs::remove_dir_all(node.data())?;
        if site.id == self.site.id {
            std::fs::remove_file(&self.secrets.0)?;
        }
        Ok(())
    }

    /// A destroyed node joins with a token that `asked` makes at a node that is well.
    pub(super) async fn join(&mut self, site: &Site, asked: &[&str]) -> Result<()> {
        let cluster = &mut self.basin.sites.cluster;
        let well = if site.id == HQ.id { RC } else { HQ };
        let made = eventually_every(LOOK, "a token is made", PATIENCE * 2, async || {
            cluster.ask(well.node, asked).await?.ended_with(0)
        });
        let (token, role) = (made.await?.out, if site.id == R5.id { "learner" } else { "voter" });
        let node = cluster.node(site.node)?;
        node.command(&["join", "--role", role, "--token", token.trim()]).await?;
        node.start().await.map(drop)
    }

    /// Waits until the site's new node says that it has its records, and returns what it says.
    pub(super) async fn is_back(&mut self) -> Result<Value> {
        let is_back = |shown: &Value| shown["is_restoring"] == false && !shown["lost"].is_null();
        self.until("recovery show", is_back).await
    }

    pub(super) async fn replace_disk(&mut self) -> Result<Value> {
        let site = self.site;
        self.destroy(&site)?;
        self.join(&site, &["node", "replace", site.node]).await?;
        self.let_the_water_rise_on().await?;
        self.is_back().await
    }
}
