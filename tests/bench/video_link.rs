//! A satellite link between two UDP sockets: a delay, a rate with a short queue, and
//! loss by dice with a seed, the same in both directions. It carries bytes, looks at
//! none, and refuses to hold more than its queue.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use anyhow::Result;

/// One way.
pub(crate) const DELAY: Duration = Duration::from_millis(300);
pub(crate) const RATE_BPS: u32 = 600_000;
pub(crate) const LOSS_PPM: u64 = 15_000;
const QUEUE: Duration = Duration::from_millis(500);
const STEP: Duration = Duration::from_micros(500);

/// What one direction did.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Carried {
    pub(crate) datagrams: u64,
    pub(crate) bytes: u64,
    /// By dice.
    pub(crate) lost: u64,
    /// For want of room.
    pub(crate) overflowed: u64,
}

/// An emulated satellite link between two UDP sockets, with delay, a rate and seeded loss.
pub(crate) struct Link {
    /// Where the sender's side is let in.
    pub(crate) at: SocketAddr,
    stop: Arc<AtomicBool>,
    carried: Arc<Mutex<Carried>>,
    thread: Option<JoinHandle<()>>,
}

struct Direction {
    free_at: Duration,
    under_way: VecDeque<(Duration, Vec<u8>)>,
    carried: Carried,
    dice: u64,
    around: usize,
}

impl Direction {
    fn new(seed: u64, around: usize) -> Self {
        let (free_at, carried) = (Duration::ZERO, Carried::default());
        Self { free_at, under_way: VecDeque::new(), carried, dice: seed, around }
    }

    fn is_lost(&mut self) -> bool {
        self.dice ^= self.dice << 13;
        self.dice ^= self.dice >> 7;
        self.dice ^= self.dice << 17;
        self.dice % 1_000_000 < LOSS_PPM
    }

    fn take(&mut self, now: Duration, datagram: &[u8]) {
        let begins = self.free_at.max(now);
        if begins > now + QUEUE {
            self.carried.overflowed += 1;
            return;
        }
        let bytes = u32::try_from(datagram.len() + self.around).unwrap_or(u32::MAX);
        let takes = f64::from(bytes) * 8.0 / f64::from(RATE_BPS);
        self.free_at = begins + Duration::from_secs_f64(takes);
        self.carried.datagrams += 1;
        self.carried.bytes += u64::from(bytes);
        if self.is_lost() {
            self.carried.lost += 1;
        } else {
            self.under_way.push_back((self.free_at + DELAY, datagram.to_vec()));
        }
    }

    fn due(&mut self, now: Duration) -> Option<Vec<u8>> {
        self.under_way.pop_front_if(|(due, _)| *due <= now).map(|(_, datagram)| datagram)
    }
}

impl Link {
    /// To `to`. Each datagram weighs `around` bytes more than it holds.
    pub(crate) fn start(to: SocketAddr, around: usize) -> Result<Self> {
        let (near, far) = (
            UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?,
            UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?,
        );
        near.set_nonblocking(true)?;
        far.set_nonblocking(true)?;
        let at = near.local_addr()?;
        let (stop, carried): (Arc<AtomicBool>, Arc<Mutex<Carried>>) = Default::default();
        let (ended, told) = (stop.clone(), carried.clone());
        let thread = std::thread::Builder::new().name("link".into()).spawn(move || {
            carry([&near, &far], to, around, &ended, &told);
        })?;
        Ok(Self { at, stop, carried, thread: Some(thread) })
    }

    /// From the sender's side so far.
    pub(crate) fn carried(&self) -> Carried {
        *self.carried.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn carry(
    [near, far]: [&UdpSocket; 2],
    to: SocketAddr,
    around: usize,
    stop: &AtomicBool,
    told: &Mutex<Carried>,
) {
    let (began, mut sender, mut buffer) = (Instant::now(), None, [0; 2_048]);
    let mut forth = Direction::new(0x9e37_79b9_7f4a_7c15, around);
    let mut back = Direction::new(0xd1b5_4a32_d192_ed03, around);
    while !stop.load(Ordering::Relaxed) {
        let now = began.elapsed();
        while let Ok((length, from)) = near.recv_from(&mut buffer) {
            sender = Some(from);
            forth.take(now, &buffer[..length]);
        }
        while let Ok(length) = far.recv(&mut buffer) {
            back.take(now, &buffer[..length]);
        }
        while let Some(datagram) = forth.due(now) {
            // Nobody there: lost.
            let _ = far.send_to(&datagram, to);
        }
        while let Some(datagram) = back.due(now) {
            if let Some(sender) = sender {
                let _ = near.send_to(&datagram, sender);
            }
        }
        *told.lock().unwrap_or_else(PoisonError::into_inner) = forth.carried;
        std::thread::park_timeout(STEP);
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            // It has nothing to say.
            let _ = thread.join();
        }
    }
}
