//! Several ways to one peer: fibre and a mobile network, say. While one carries everything,
//! a connection stands by on each of the others and costs little; when the first falls
//! silent and another answers, everything goes there at once, and back again once the
//! first has stood for a while. It refuses to judge by silence alone: a peer that answers
//! nowhere is left to the idle time-out.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use quinn::{Connection, VarInt};

use super::dial;
use super::hello::{Preface, StreamKind};
use super::inner::Inner;
use super::peer::Peer;
use super::pool::LiveConnection;
use crate::class::{Class, Urgency};

/// Closed because another way answers and this one does not.
const CLOSE_SILENT: VarInt = VarInt::from_u32(0x5734);
/// Between tries to reach a way that is down.
const PATH_RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// The node with the greater id leaves the first try to the other.
const PATH_RETRY_YIELD_DELAY: Duration = Duration::from_secs(10);
/// A question that finds no stream is none.
const PROBE_STREAM_TIMEOUT: Duration = Duration::from_secs(1);

fn counts(connection: &Connection) -> (u64, u64) {
    let stats = connection.stats();
    let (sent, heard) = (&stats.frame_tx, &stats.frame_rx);
    let asks = [sent.ping, sent.stream, sent.crypto, sent.datagram].into_iter().sum();
    let came = [heard.acks, heard.ping, heard.stream, heard.crypto, heard.datagram];
    (asks, came.into_iter().sum())
}

/// A stream that says nothing: its packet is acknowledged, whoever answers it.
async fn ask(live: Arc<LiveConnection>) {
    let asking = async {
        let (mut send, _recv) = live.connection.open_bi().await.ok()?;
        let preface = Preface { kind: StreamKind::Call, urgency: Urgency::Control };
        send.write_all(&preface.to_bytes()).await.ok()?;
        send.finish().ok()
    };
    // Whether it was answered shows in the counts.
    let _ = tokio::time::timeout(PROBE_STREAM_TIMEOUT, asking).await;
}

/// Looks at the ways to a peer that has several; often enough, or it notices late.
pub(crate) fn look(inner: &Arc<Inner>, peer: &Arc<Peer>, now: Instant) {
    let hosts = peer.hosts();
    let satellite = inner.config.satellite.is_some() || peer.route().satellite.is_some();
    if satellite || hosts.len().max(inner.config.hosts.len()) < 2 {
        return;
    }
    let all = peer.pool(Class::Control).open_connections();
    for live in &all {
        let (sent, received) = counts(&live.connection);
        live.watch(|watch| watch.note(now, sent, received));
    }
    for live in &all {
        let Some(since) = live.watch(|watch| watch.silent(now)) else { continue };
        let answers = |other: &&Arc<LiveConnection>| {
            other.way != live.way && other.watch(|watch| watch.heard) > Some(since)
        };
        if let Some(other) = all.iter().filter(answers).min_by_key(|other| other.way) {
            leave(peer, live.way, other.way);
            return;
        }
    }
    if all.iter().any(|live| live.watch(|watch| watch.is_due(now))) {
        for live in &all {
            live.watch(|watch| watch.asked = watch.asked.or(Some(now)));
            inner.tasks.spawn(ask(live.clone()));
        }
    }
    stand_by(inner, peer, &hosts, &all, now);
}

/// Everything that went one way goes another from now on.
fn leave(peer: &Peer, way: usize, to: usize) {
    tracing::warn!(
        peer = %peer.id, way, to,
        "一条链路无应答，已切换 / a way does not answer; another is used"
    );
    for class in Class::ALL {
        for live in peer.pool(class).open_connections() {
            if live.way == way {
                live.connection.close(CLOSE_SILENT, b"silent");
            }
        }
    }
    peer.prefer_way(to);
}

/// Sees to it that a connection stands on every way, and a busy one on some.
fn stand_by(
    inner: &Arc<Inner>,
    peer: &Arc<Peer>,
    hosts: &[IpAddr],
    all: &[Arc<LiveConnection>],
    now: Instant,
) {
    if all.is_empty() {
        // Whoever wants to talk dials.
        return;
    }
    let control = peer.pool(Class::Control);
    if all.iter().all(|live| live.stands_by) && control.takes_dial() {
        dial::begin(inner, peer, Class::Control);
    }
    if let Some(used) = control.preferred() {
        peer.prefer_way(used.way);
    }
    let first = if inner.config.identity.node() < peer.id {
        Duration::ZERO
    } else {
        PATH_RETRY_YIELD_DELAY
    };
    for (way, host) in hosts.iter().enumerate().filter(|_| hosts.len() > 1) {
        let there = all.iter().any(|live| live.way == way);
        if peer.is_missing(way, there, now, first, PATH_RETRY_INTERVAL) {
            dial::stand_by(inner, peer, *host, way);
        }
    }
}
