//! Joining goes wrong where addresses, cables and clocks do: what a person is told then, and
//! that what was mended works.

use std::net::{Ipv4Addr, UdpSocket};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::time::timeout;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::program::{weir, weir_binary};
use weir_tests::wait::eventually;
use weir_transport::Token;

const PATIENCE: Duration = Duration::from_secs(30);
const R3: Place<'static> = Place { name: "r3", site: "R3" };

/// Its first address leads to nobody, so that the others never find it. It finds them.
#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_joined_with_a_wrong_address_gets_in_once_it_was_mended() -> Result<()> {
    let nobody = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
    for role in ["voter", "learner"] {
        let mut cluster = Cluster::found("lan").await?;
        let token = cluster.token("hq1", role, None).await?;
        let mut node = Node::new(cluster.folder(), R3)?;
        let right = std::fs::read_to_string(node.config())?;
        node.configure(&format!("advertise = [\"{}\"]", nobody.local_addr()?))?;
        node.command(&["join", "--token", &token, "--role", role]).await?;
        std::fs::write(node.config(), right)?;
        let listen = node.ports.listen.to_string();
        node.spawn()?;
        node.answers().await?;
        cluster.adopt(node);
        cluster.has_voters(1 + usize::from(role == "voter"));
        cluster.settled().await?;
        eventually("hq1 knows where r3 is", PATIENCE, async || {
            let members = cluster.ask("hq1", &["member", "list"]).await?.ended_with(0)?.out;
            let r3 = members.lines().find(|line| line.starts_with("r3")).context("it is gone")?;
            ensure!(r3.ends_with(&listen), "{r3}");
            Ok(())
        })
        .await?;
        cluster.end()?;
    }
    Ok(())
}

/// 192.0.2.7 is kept for documentation (RFC 5737): no machine has it.
#[tokio::test(flavor = "multi_thread")]
async fn an_address_of_another_machine_is_refused_before_anything_is_spent() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let token = cluster.token("hq1", "learner", None).await?;
    let node = Node::new(cluster.folder(), R3)?;
    let right = std::fs::read_to_string(node.config())?;
    let listen = node.ports.listen.to_string();
    std::fs::write(node.config(), right.replace(&listen, "192.0.2.7:7100"))?;
    let config = node.config().to_string_lossy().into_owned();
    let join = ["join", "-c", &config, "--token", &token];
    let refused = weir(join).await?.ended_with(3)?;
    refused.said(&["192.0.2.7", "listen = \"127.0.0.1:7100\"", "advertise", "未加入"])?;
    let checked = weir(["config", "check", "-c", &config]).await?.ended_with(1)?;
    ensure!(checked.out.contains("192.0.2.7 不是本机地址"), "{checked:?}");
    // Which leads each of the others to itself.
    std::fs::write(node.config(), right.replace(&listen, "0.0.0.0:7100"))?;
    let refused = weir(join).await?.ended_with(3)?;
    refused.said(&["0.0.0.0", "listen = \"127.0.0.1:7100\"", "advertise", "未加入"])?;

    std::fs::write(node.config(), format!("{right}\n[sip]\nlisten = '127.0.0.1:5062'\n"))?;
    weir(join).await?.ended_with(0)?.said(&["SIP", "127.0.0.1:5062"])?;
    cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_joins_is_told_whom_it_waits_for() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let token: Token = cluster.token("hq1", "learner", None).await?.parse()?;
    let silent = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
    let nobody = silent.local_addr()?;
    let astray = Token { addresses: vec![nobody], ..token }.to_string();
    let node = Node::new(cluster.folder(), R3)?;
    let mut joining = tokio::process::Command::new(weir_binary()?)
        .args(["join", "--token", &astray, "-c"])
        .arg(node.config())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()?;
    let mut said = BufReader::new(joining.stderr.take().context("no stderr")?).lines();
    let first = timeout(PATIENCE, said.next_line()).await??.context("it said nothing")?;
    ensure!(first.contains(&format!("正在联系 {nobody}")), "{first}");
    ensure!(first.contains(&format!("asking {nobody}")), "{first}");
    joining.kill().await?;
    cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_port_that_another_program_has_is_named_in_both_languages() -> Result<()> {
    let cluster = Cluster::empty()?;
    let mut node = Node::new(cluster.folder(), R3)?;
    node.command(&["init"]).await?;
    let _held = UdpSocket::bind(node.ports.listen)?;
    node.spawn()?;
    node.ended(PATIENCE).await?;
    let (log, listen) = (node.log()?, node.ports.listen);
    for words in [format!("{listen} 已被其他程序占用"), format!("another program has {listen}")]
    {
        ensure!(log.contains(&words), "{words} in {log}");
    }
    cluster.end()
}
