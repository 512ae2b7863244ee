//! The wide-area network of the bad night as one process: every site's namespace has
//! a TUN device with its default route, and what goes into one comes out of another,
//! late, seldom or not at all. It is told what to do by JSON lines on standard input
//! and ends with it; its devices end with it too. It refuses to start half.
//!
//! First line: `{"places": […], "seed"}`; it answers `{"ready": true}`. Then
//! `{"do": "set", "site", "up"?, "down"?}`, `{"do": "part", "sites": [A, B], "apart"}` and
//! `{"do": "seen"}`, each answered.

mod router;
mod way;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Stdin};
use tokio::process::Command;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};
use tokio_tun::Tun;

pub(crate) use router::{Place, Seen};
pub(crate) use way::Way;

/// The MTU of the TUN devices, as on most uplinks.
const MTU: i32 = 1_500;
/// Read and not looked at yet; a reader waits when there are as many.
const WAITING: usize = 4_096;

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Opening {
    pub(crate) places: Vec<Place>,
    pub(crate) seed: u64,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) enum Order {
    Set { site: String, up: Option<Way>, down: Option<Way> },
    Part { sites: [String; 2], apart: bool },
    Seen {},
}

async fn ip(words: &[&str]) -> Result<()> {
    let said = Command::new("ip").args(words).output().await.context("ip (iproute2)")?;
    let err = String::from_utf8_lossy(&said.stderr);
    ensure!(said.status.success(), "ip {}: {}", words.join(" "), err.trim());
    Ok(())
}

/// A device in the site's namespace, up, with the default route.
async fn device(place: &Place, at: usize) -> Result<Tun> {
    let name = format!("weir{}-{at}", std::process::id());
    let tun = Tun::builder().name(&name).mtu(MTU).build().with_context(|| {
        "打不开 /dev/net/tun；请以 root 运行，容器须有该设备与 NET_ADMIN / cannot open \
         /dev/net/tun: run this as root, in a container with that device and NET_ADMIN"
    })?;
    let tun = tun.into_iter().next().context("no TUN device")?;
    let (netns, address) = (place.netns.as_str(), format!("{}/32", place.address));
    ip(&["link", "set", &name, "netns", netns, "name", "wan"]).await?;
    for words in [
        &["addr", "add", &address, "dev", "wan"][..],
        // A machine that stands still for a tenth of a second loses nothing by itself.
        &["link", "set", "wan", "txqueuelen", "5000", "up"],
        &["route", "add", "default", "dev", "wan"],
    ] {
        ip(&[&["-n", netns], words].concat()).await?;
    }
    Ok(tun)
}

/// A packet that left a site, and when it was seen.
type Left = (Instant, usize, Vec<u8>);

async fn read(tun: std::sync::Arc<Tun>, at: usize, left: mpsc::Sender<Left>) {
    let mut bytes = [0; 2_048];
    while let Ok(count) = tun.recv(&mut bytes).await {
        let packet = bytes[..count].to_vec();
        if left.send((Instant::now(), at, packet)).await.is_err() {
            return;
        }
    }
}

async fn say(value: &impl Serialize) -> Result<()> {
    let mut line = serde_json::to_vec(value)?;
    line.push(b'\n');
    let mut out = tokio::io::stdout();
    out.write_all(&line).await?;
    Ok(out.flush().await?)
}

async fn obey(router: &mut router::Router, line: &str) -> Result<()> {
    match serde_json::from_str(line).with_context(|| format!("not an order: {line}"))? {
        Order::Set { site, up, down } => {
            ensure!(router.set(&site, up, down), "there is no site {site}");
            say(&serde_json::json!({ "done": true })).await
        }
        Order::Part { sites: [a, b], apart } => {
            ensure!(router.part([&a, &b], apart), "there is no site {a} or {b}");
            say(&serde_json::json!({ "done": true })).await
        }
        Order::Seen {} => say(&router.seen()).await,
    }
}

/// Runs until standard input ends.
///
/// # Errors
/// When a device cannot be made or an order not be understood.
pub(crate) async fn run() -> Result<()> {
    let mut orders = BufReader::new(tokio::io::stdin()).lines();
    let opening = orders.next_line().await?.context("no opening")?;
    let Opening { places, seed } = serde_json::from_str(&opening).context("not an opening")?;
    let mut tuns = Vec::new();
    for (at, place) in places.iter().enumerate() {
        tuns.push(std::sync::Arc::new(device(place, at).await?));
    }
    let (sender, left) = mpsc::channel(WAITING);
    let mut readers = JoinSet::new();
    for (at, tun) in tuns.iter().enumerate() {
        readers.spawn(read(tun.clone(), at, sender.clone()));
    }
    say(&serde_json::json!({ "ready": true })).await?;
    let over = forward(&tuns, router::Router::new(&places, seed), left, &mut orders).await;
    // Whoever gave the orders is gone, perhaps killed: nothing of theirs stays.
    for place in &places {
        weir_tests::netns::remove(&place.netns);
    }
    over
}

/// Whatever has arrived by now comes out.
fn deliver(tuns: &[std::sync::Arc<Tun>], router: &mut router::Router, now: Duration) {
    while let Some((at, packet)) = router.arrives(now) {
        // A full or vanished device is a lost packet.
        let _ = tuns[at].try_send(&packet);
    }
}

async fn forward(
    tuns: &[std::sync::Arc<Tun>],
    mut router: router::Router,
    mut left: mpsc::Receiver<Left>,
    orders: &mut tokio::io::Lines<BufReader<Stdin>>,
) -> Result<()> {
    let began = Instant::now();
    loop {
        let now = began.elapsed();
        deliver(tuns, &mut router, now);
        let due = began + router.next().unwrap_or(now + Duration::from_secs(3_600));
        tokio::select! {
            biased;
            order = orders.next_line() => match order? {
                Some(line) => {
                    // An order changes and counts nothing that was due before it.
                    deliver(tuns, &mut router, began.elapsed());
                    obey(&mut router, &line).await?;
                }
                None => return Ok(()),
            },
            left_now = timeout_at(due, left.recv()) => {
                // Else the time has come for one that is under way.
                if let Ok(packet) = left_now {
                    let (at, from, packet) = packet.context("every device is gone")?;
                    router.leaves(at - began, from, packet);
                }
                while let Ok((at, from, packet)) = left.try_recv() {
                    router.leaves(at - began, from, packet);
                }
            }
        }
    }
}
