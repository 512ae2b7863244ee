//! The connection to a camera, read in one of two ways. For a viewer each packet is read as it
//! comes. Without one it is read ten times a second, and the kernel wakes nobody in between: a
//! wake-up costs more than all that is done with a packet.

use std::cell::RefCell;
use std::io::{self, Read, Write};
use std::time::Duration;

use tokio::io::{AsyncWriteExt, Interest};
use tokio::net::TcpStream;
use tokio::task::coop::consume_budget;
use tokio::time::{Instant, sleep_until};

use super::source::now_ns;

/// The most that an unwatched camera's packets wait.
pub const UNWATCHED_READ_INTERVAL: Duration = Duration::from_millis(100);
/// Cameras are read in so many groups by turns, so that a watched one never waits behind all.
const READ_GROUPS: u32 = 5;
/// Also about the smallest receive window.
const READ_BYTES_MAX: usize = 64 << 10;

thread_local! {
    static BUFFER: RefCell<Vec<u8>> = RefCell::new(vec![0; READ_BYTES_MAX]);
}

enum SocketMode {
    Prompt(TcpStream),
    /// The runtime does not know it. It is read at that time.
    Timed(std::net::TcpStream, Instant),
    /// A change between the two has failed.
    Closed,
}

pub(super) struct CameraSocket {
    mode: SocketMode,
    group: u32,
    /// After a full read the camera may be waiting for room, so reads are prompt until then.
    burst_until: Instant,
}

impl CameraSocket {
    pub(super) fn new(stream: TcpStream, random: u8) -> Self {
        let group = u32::from(random) % READ_GROUPS;
        Self { mode: SocketMode::Prompt(stream), group, burst_until: Instant::now() }
    }

    fn next_turn(&self) -> Instant {
        let shift = UNWATCHED_READ_INTERVAL / READ_GROUPS * self.group;
        let clock = Duration::from_nanos(now_ns()) + shift;
        let passed_ns = clock.as_nanos() % UNWATCHED_READ_INTERVAL.as_nanos();
        let passed = Duration::from_nanos(u64::try_from(passed_ns).unwrap_or(0));
        Instant::now() + UNWATCHED_READ_INTERVAL.saturating_sub(passed)
    }

    fn set_timed(&mut self, is_timed: bool) -> io::Result<()> {
        self.mode = match (std::mem::replace(&mut self.mode, SocketMode::Closed), is_timed) {
            (SocketMode::Prompt(stream), true) => {
                SocketMode::Timed(stream.into_std()?, self.next_turn())
            }
            (SocketMode::Timed(stream, _), false) => {
                SocketMode::Prompt(TcpStream::from_std(stream)?)
            }
            (same, _) => same,
        };
        Ok(())
    }

    /// Hands what has come to `take`: nothing when the camera has closed the connection. It may be
    /// cancelled and called again.
    pub(super) async fn read<T>(
        &mut self,
        may_wait: bool,
        mut take: impl FnMut(&[u8]) -> T,
    ) -> io::Result<T> {
        loop {
            consume_budget().await;
            self.set_timed(may_wait && Instant::now() >= self.burst_until)?;
            match &self.mode {
                SocketMode::Prompt(stream) => stream.readable().await?,
                SocketMode::Timed(_, turn) => sleep_until(*turn).await,
                SocketMode::Closed => {}
            }
            let taken = BUFFER.with_borrow_mut(|buffer| {
                let length = self.read_now(buffer)?;
                if length == buffer.len() {
                    self.burst_until = Instant::now() + UNWATCHED_READ_INTERVAL;
                }
                Ok::<_, io::Error>(take(buffer.get(..length).unwrap_or_default()))
            });
            if !taken.as_ref().is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock) {
                return taken;
            }
        }
    }

    fn read_now(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let next_turn = self.next_turn();
        match &mut self.mode {
            SocketMode::Prompt(stream) => read_ready(stream, buffer),
            SocketMode::Timed(stream, turn) => {
                *turn = next_turn;
                stream.read(buffer)
            }
            SocketMode::Closed => Ok(0),
        }
    }

    pub(super) async fn write_all(&mut self, mut bytes: &[u8]) -> io::Result<()> {
        if let SocketMode::Timed(stream, _) = &mut self.mode {
            // An error that lasts is met again below.
            bytes = bytes.get(stream.write(bytes).unwrap_or(0)..).unwrap_or_default();
        }
        if bytes.is_empty() {
            return Ok(());
        }
        self.set_timed(false)?;
        match &mut self.mode {
            SocketMode::Prompt(stream) => stream.write_all(bytes).await,
            SocketMode::Timed(..) | SocketMode::Closed => Err(io::ErrorKind::NotConnected.into()),
        }
    }
}

/// A short read has emptied the socket. The runtime is told so, which saves a read that finds
/// nothing; it keeps any readiness that has come since the read began.
fn read_ready(stream: &TcpStream, buffer: &mut [u8]) -> io::Result<usize> {
    let mut short = None;
    let read = stream.try_io(Interest::READABLE, || {
        let length = (&*socket2::SockRef::from(stream)).read(buffer)?;
        short = Some(length).filter(|length| *length < buffer.len());
        if short.is_some() { Err(io::ErrorKind::WouldBlock.into()) } else { Ok(length) }
    });
    short.map_or(read, Ok)
}
