//! Free ports on the loopback address, below the range the system itself gives
//! out, so that nobody takes one between choosing and using it. A port of each run
//! is held for as long as the process lives: stories that are told at the same time
//! take none of each other's, also while the node of a run is down.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Result};

const FIRST: u16 = 15_000;
const LAST: u16 = 24_000;
/// For the sound of nodes that must find their ports again after they died: nobody else
/// takes them meanwhile. The first of each is held.
const SOUND_FIRST: u16 = 24_000;
const SOUND_LAST: u16 = 31_000;
/// Fifty calls, of two telephones each: few enough for all stories of a busy machine.
const SOUND: u16 = 202;
/// UDP for the link, one for each class of traffic.
const LINK: u16 = 4;
/// TCP.
const METRICS: u16 = LINK;
/// UDP and TCP.
const SIP: u16 = METRICS + 1;
/// TCP, for browsers.
const HTTPS: u16 = SIP + 1;
/// TCP, held by the test itself.
const CLAIM: u16 = HTTPS + 1;
/// UDP, for pictures in browsers; the next one is for their telephones.
const WEBRTC: u16 = CLAIM + 1;
const RUN: u16 = WEBRTC + 2;

static NEXT: AtomicU16 = AtomicU16::new(0);
static CLAIMS: Mutex<Vec<TcpListener>> = Mutex::new(Vec::new());

/// Where one node listens.
#[derive(Debug, Clone, Copy)]
pub struct Ports {
    /// UDP; the next three above it are the node's too.
    pub listen: SocketAddr,
    /// TCP.
    pub metrics: SocketAddr,
    /// UDP and TCP.
    pub sip: SocketAddr,
    /// TCP.
    pub https: SocketAddr,
    /// UDP; the next one above it is the node's too.
    pub webrtc: SocketAddr,
}

/// # Errors
/// When stories hold all of them.
pub fn sound() -> Result<(u16, u16)> {
    let runs = (SOUND_LAST - SOUND_FIRST) / SOUND;
    let start = u16::try_from(std::process::id() % u32::from(runs)).unwrap_or(0);
    for step in 0..runs {
        let base = SOUND_FIRST + ((start + step) % runs) * SOUND;
        if claim(base) {
            return Ok((base + 2, base + SOUND - 1));
        }
    }
    None.context("no free ports for sound between 24000 and 31000; what else runs here?")
}

/// # Errors
/// When this machine has no free run of ports left.
pub fn free() -> Result<Ports> {
    let runs = (LAST - FIRST) / RUN;
    // Processes of one test run begin at different places.
    let start = u16::try_from(std::process::id() % u32::from(runs)).unwrap_or(0);
    for _ in 0..runs {
        let step = NEXT.fetch_add(1, Ordering::Relaxed);
        let base = FIRST + ((start + step) % runs) * RUN;
        if claim(base + CLAIM) && is_free(base) {
            let at = |port| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
            return Ok(Ports {
                listen: at(base),
                metrics: at(base + METRICS),
                sip: at(base + SIP),
                https: at(base + HTTPS),
                webrtc: at(base + WEBRTC),
            });
        }
    }
    None.context("no free ports between 15000 and 24000; what else runs on this machine?")
}

/// Holds a TCP port until the process ends, as the sign that its run is taken. Returns false if
/// it is held already.
pub(crate) fn claim(port: u16) -> bool {
    let Ok(claim) = TcpListener::bind((Ipv4Addr::LOCALHOST, port)) else { return false };
    CLAIMS.lock().unwrap_or_else(PoisonError::into_inner).push(claim);
    true
}

fn is_free(base: u16) -> bool {
    let udp = |port| UdpSocket::bind((Ipv4Addr::LOCALHOST, port)).is_ok();
    let tcp = |port| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok();
    let link = (0..LINK).all(|more| udp(base + more));
    let browsers = (WEBRTC..RUN).all(|more| udp(base + more));
    link && browsers && udp(base + SIP) && (METRICS..CLAIM).all(|more| tcp(base + more))
}
