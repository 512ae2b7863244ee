//! What a site stores outside its journal has a copy elsewhere, and a new disk gets it back.

use std::net::Ipv4Addr;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::net::UdpSocket;
use tokio::time::timeout;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::people::Dials;
use weir_tests::phones::{Answers, Baresip, Codec};
use weir_tests::program::run;
use weir_tests::wait::eventually_every;

use super::basin::people as basin;
use super::broadcast::type_secret;
use super::recording::{ANSWERS, export, found, is_saved, parts, talk};
use super::sites::{HQ, LOOK, PATIENCE, R3, RC, Sites};

const DISPATCHER: super::Speaker = ("r3.desk", "5110", 1_000);
const CALLED: super::Speaker = ("r3.c", "5103", 1_550);
/// No `[[recording]]` names it: a new cluster records the calls of a console.
const CONSOLE: &str = "\n[[extension]]\nnumber = \"5110\"\nsite = \"R3\"\nkind = \"console\"\n";
pub(super) const LINE_PASSWORD: &str = "qing-feng-88";
const CAMERAS: &str = "[R3-gates]\nuser = 'weir'\npassword = 'yun-ling-77'\n";

async fn record_a_call(sites: &mut Sites) -> Result<()> {
    let cast = [
        sites.person(DISPATCHER.1, &[])?.speaking(DISPATCHER.2).dialling(Dials::to(CALLED.1)),
        sites.person(CALLED.1, ANSWERS)?.speaking(CALLED.2),
    ];
    let people = sites.gather("people", &cast, &[]).await?;
    talk(&people, &[DISPATCHER, CALLED], 1_500).await?;
    people.hang_up().await?;
    found(sites, &R3, DISPATCHER.1, "the call is saved", is_saved(1)).await.map(drop)
}

/// The id of the only message that a node lists, and its sound.
async fn message(sites: &mut Sites, node: &str) -> Result<(String, Vec<u8>)> {
    let file = sites.folder("message.wav");
    eventually_every(LOOK, &format!("{node} plays the message"), PATIENCE, async || {
        let list = sites.json(node, &["voicemail", "list"]).await?;
        let id = list["messages"][0]["id"].as_str().with_context(|| format!("{list}"))?;
        let save = ["voicemail", "save", id, &file.to_string_lossy()];
        let saved = sites.json(node, &save).await?;
        ensure!(saved["file"] == save[3], "{saved}");
        Ok((id.to_owned(), std::fs::read(&file)?))
    })
    .await
}

async fn leave_a_message(sites: &mut Sites) -> Result<(String, Vec<u8>)> {
    sites.json(R3.node, &["telephone", "set", "5102", "--voicemail", "on"]).await?;
    let (account, folder) = (sites.account("5101")?, sites.folder("5101"));
    let mut caller = Baresip::start(&folder, &account, Answers::ByHand, Codec::Pcma).await?;
    caller.registered(PATIENCE).await?;
    caller.dial("5102")?;
    caller.talks(PATIENCE).await?;
    caller.press('#')?;
    let drafts = sites.cluster.node(R3.node)?.data().join("voicemail/drafts");
    eventually_every(LOOK, "two seconds are spoken", PATIENCE, async || {
        let bytes: usize = contents(&drafts).iter().map(Vec::len).sum();
        ensure!(bytes >= 16_000, "{bytes} bytes");
        Ok(())
    })
    .await?;
    caller.hang_up()?;
    message(sites, R3.node).await
}

/// The contents of all files below a folder.
pub(super) fn contents(folder: &Path) -> Vec<Vec<u8>> {
    let paths = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|one| one.path());
    paths
        .flat_map(|path| std::fs::read(&path).map_or_else(|_| contents(&path), |one| vec![one]))
        .collect()
}

/// Waits until a node says that exactly these kinds have only one copy, and nothing is missing.
async fn single(sites: &mut Sites, node: &str, kinds: &[&str]) -> Result<()> {
    eventually_every(LOOK, &format!("{node} has one copy of {kinds:?}"), PATIENCE, async || {
        let list = sites.json(node, &["copy", "list"]).await?;
        let files = list["single"].as_array().context("no list")?;
        let found: Vec<_> = files.iter().filter_map(|one| one["kind"].as_str()).collect();
        ensure!(found == kinds && list["single_settings"] == 0, "{list}");
        ensure!(list["missing"].as_array().is_some_and(Vec::is_empty), "{list}");
        Ok(())
    })
    .await
}

async fn holds_the_recording(sites: &mut Sites, site: &super::Site) -> Result<Value> {
    let is_here = |one: &Value| is_saved(1)(one) && parts(one)[0]["here"] == true;
    found(sites, site, DISPATCHER.1, "the recording lies here", is_here).await
}

async fn md5(text: &str) -> Result<String> {
    let said = run("sh", ["-c", r#"printf %s "$0" | md5sum"#, text]).await?.ended_with(0)?;
    Ok(said.out.chars().take(32).collect())
}

/// Plays the carrier until the line answers a challenge with its password (RFC 3261, 22.4).
pub(super) async fn line_registers(carrier: &UdpSocket) -> Result<()> {
    let mut buffer = vec![0; 8_192];
    loop {
        let (length, from) = carrier.recv_from(&mut buffer).await?;
        let request = String::from_utf8_lossy(&buffer[..length]).into_owned();
        let Some(uri) = request.strip_prefix("REGISTER ").and_then(|rest| rest.split(' ').next())
        else {
            continue;
        };
        let secret = md5(&format!("8812:ims:{LINE_PASSWORD}")).await?;
        let asked = md5(&format!("REGISTER:{uri}")).await?;
        if request.contains(&md5(&format!("{secret}:new-disk:{asked}")).await?) {
            return Ok(());
        }
        let names = ["Via:", "From:", "To:", "Call-ID:", "CSeq:"];
        let echoed = request.lines().filter(|line| names.iter().any(|name| line.starts_with(name)));
        let challenge = format!(
            "SIP/2.0 401 Unauthorized\r\n{}\r\nWWW-Authenticate: Digest realm=\"ims\", \
             nonce=\"new-disk\"\r\nContent-Length: 0\r\n\r\n",
            echoed.collect::<Vec<_>>().join("\r\n")
        );
        carrier.send_to(challenge.as_bytes(), from).await?;
    }
}

pub(super) async fn replace_the_disk(sites: &mut Sites) -> Result<()> {
    let node = sites.cluster.node(R3.node)?;
    node.kill()?;
    std::fs::remove_dir_all(node.data())?;
    let said = sites.cluster.ask(HQ.node, &["outlet", "list", "--site", R3.id]).await?.err;
    ensure!(said.contains("cannot be reached now"), "{said}");
    let token = eventually_every(LOOK, "r3 is replaced", PATIENCE, async || {
        Ok(sites.cluster.ask(HQ.node, &["node", "replace", R3.node]).await?.ended_with(0)?.out)
    })
    .await?;
    let node = sites.cluster.node(R3.node)?;
    node.command(&["join", "--token", token.trim(), "--role", "voter"]).await?;
    node.start().await.map(drop)
}

/// Headquarters sets it up for R3. Returns R3's outlets. No recipient names it, so nothing is sent.
async fn set_up_a_robot(sites: &mut Sites) -> Result<Value> {
    let file = sites.cluster.folder().join("robot.toml");
    std::fs::write(&file, "kind = 'dingtalk'\nurl = 'http://robot.invalid/?key=yun-ling-78'")?;
    let words =
        ["outlet", "set", "robot:值班群", &file.to_string_lossy(), "--secret", "--site", R3.id];
    type_secret(sites, &HQ, "yun-ling-79", &words).await?;
    let all = sites.json(R3.node, &["outlet", "list"]).await?;
    ensure!(all["outlets"][0]["has_secret"] == true && !all.to_string().contains("yun-ling"));
    ensure!(sites.json(HQ.node, &["outlet", "list", "--site", R3.id]).await? == all);
    ensure!(sites.json(HQ.node, &["outlet", "list"]).await?["outlets"][0].is_null());
    let journal = sites.json(R3.node, &["journal", "tail", "--limit", "500"]).await?.to_string();
    ensure!(journal.contains("值班群") && !journal.contains("yun-ling"), "{journal}");
    Ok(all)
}

#[tokio::test(flavor = "multi_thread")]
async fn forwarding_passwords_voicemail_and_a_recording_come_back_to_a_new_disk() -> Result<()> {
    let (cluster, carrier) = (Cluster::empty()?, UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await?);
    let cameras = cluster.folder().join("cameras.toml");
    std::fs::write(&cameras, CAMERAS)?;
    let line = format!(
        "[[trunk]]\nnumber = '5290'\nsite = 'R3'\nname = 'IMS'\nservers = ['{}']\naccount = '8812'",
        carrier.local_addr()?
    );
    let more = |site: &super::Site| match site.id == R3.id {
        true => format!("[cameras]\nsecrets = {cameras:?}"),
        false => String::new(),
    };
    let mut sites =
        Sites::open_in(cluster, &[HQ, RC, R3], &(basin()? + CONSOLE + &line), more).await?;
    sites.json(R3.node, &["telephone", "set", "5101", "--busy", "5103"]).await?;
    type_secret(&mut sites, &HQ, LINE_PASSWORD, &["trunk", "password", "5290"]).await?;
    let lines = sites.json(HQ.node, &["trunk", "list", "--site", R3.id]).await?;
    ensure!(lines["trunks"][0]["number"] == "5290", "{lines}");
    let outlets = set_up_a_robot(&mut sites).await?;
    record_a_call(&mut sites).await?;
    let left = leave_a_message(&mut sites).await?;
    let telephones = sites.json(R3.node, &["telephone", "list"]).await?;
    holds_the_recording(&mut sites, &HQ).await?;
    let kept = sites.cluster.node(HQ.node)?.data().join("copies");
    let keeps_the_message = async |wanted: bool| {
        eventually_every(LOOK, &format!("HQ has the message: {wanted}"), PATIENCE, async || {
            ensure!(contents(&kept).contains(&left.1) == wanted);
            Ok(())
        })
        .await
    };
    keeps_the_message(true).await?;
    single(&mut sites, R3.node, &[]).await?;

    std::fs::remove_file(&cameras)?;
    replace_the_disk(&mut sites).await?;
    timeout(PATIENCE, line_registers(&carrier)).await.context("the line has no password")??;
    ensure!(message(&mut sites, R3.node).await? == left, "it is another message");
    let (now, busy) = (sites.json(R3.node, &["telephone", "list"]).await?, r#""busy":"5103""#);
    ensure!([&telephones, &now].iter().all(|list| list.to_string().contains(busy)), "{now}");
    ensure!(std::fs::read_to_string(&cameras)? == CAMERAS);
    eventually_every(LOOK, "the robot is back", PATIENCE, async || {
        ensure!(sites.json(R3.node, &["outlet", "list"]).await? == outlets);
        Ok(())
    })
    .await?;

    let mut elsewhere = contents(&kept);
    for node in sites.cluster.nodes() {
        elsewhere.push(node.log()?.into_bytes());
    }
    for text in elsewhere.iter().map(|bytes| String::from_utf8_lossy(bytes)) {
        ensure!(
            !text.contains(LINE_PASSWORD) && !text.contains("yun-ling"),
            "a secret is readable"
        );
    }
    sites.json(R3.node, &["voicemail", "remove", &left.0]).await?;
    keeps_the_message(false).await?;
    let recording = holds_the_recording(&mut sites, &R3).await?;
    let [heard, _] = export(&mut sites, &R3, &recording).await?.seconds_of(DISPATCHER.2);
    ensure!(heard >= 1.0, "{heard} s of the dispatcher are in it");
    sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn files_cross_lte_only_within_an_allowance_and_play_at_the_partner() -> Result<()> {
    let directory = (basin()? + CONSOLE).replace("kind = \"microwave\"", "kind = \"lte\"");
    let mut sites = Sites::open(&[HQ, R3], &directory).await?;
    record_a_call(&mut sites).await?;
    let left = leave_a_message(&mut sites).await?;
    single(&mut sites, R3.node, &["voicemail", "recording"]).await?;
    let said = sites.cluster.ask(R3.node, &["doctor"]).await?.out;
    ensure!(
        said.contains("only one copy of: voice messages") && said.contains("copy_mb_per_day"),
        "{said}"
    );
    let kept = sites.cluster.node(HQ.node)?.data();
    ensure!(!contents(&kept.join("copies")).contains(&left.1), "the message has crossed the link");
    ensure!(contents(&kept.join("recordings")).is_empty(), "the recording has crossed the link");

    let (file, nodes) = (sites.folder("allowed.toml"), "nodes = [\"r3\"]");
    std::fs::write(&file, directory.replace(nodes, &format!("{nodes}\ncopy_mb_per_day = 1")))?;
    sites.cluster.ask(HQ.node, &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    single(&mut sites, R3.node, &[]).await?;
    holds_the_recording(&mut sites, &HQ).await?;
    ensure!(contents(&kept.join("copies")).contains(&left.1), "HQ lacks the message");

    let outlets = set_up_a_robot(&mut sites).await?;
    let partner = Node::new(sites.cluster.folder(), Place { name: "r3b", site: R3.id })?;
    partner.speaks_sip_apart()?;
    let (data, mut at_partner) = (partner.data(), R3);
    at_partner.node = "r3b";
    sites.cluster.admit(partner, "learner").await?;
    let recording = holds_the_recording(&mut sites, &at_partner).await?;
    eventually_every(LOOK, "the partner has the message and the robot", PATIENCE, async || {
        ensure!(sites.json("r3b", &["outlet", "list"]).await? == outlets);
        ensure!(contents(&data.join("voicemail")).contains(&left.1));
        Ok(())
    })
    .await?;
    for node in [HQ.node, R3.node] {
        sites.cluster.node(node)?.kill()?;
    }
    ensure!(message(&mut sites, "r3b").await? == left, "it is another message");
    let [heard, _] = export(&mut sites, &at_partner, &recording).await?.seconds_of(DISPATCHER.2);
    ensure!(heard >= 1.0, "{heard} s of the dispatcher are in it");
    sites.end()
}
