//! The sockets at which stations report: one port for TCP and UDP.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Instant, sleep, timeout, timeout_at};
use weir_core::config::address::unable;
use weir_core::config::gauges::GaugesConfig;
use weir_gauges::sl651::{self, Found, FrameFault};

use super::Water;
use super::frames::{AdmittedFrame, FrameReceiver};
use super::passwords::StationPasswords;
use super::remarks::FrameFate;

const USUAL_FRAMES_PER_MINUTE: u32 = 60;
const CONNECTIONS_MAX: usize = 8_192;
/// Datagrams whose readings are being stored; a station sends again what is beyond.
const DATAGRAMS_MAX: usize = 2_048;
const READ_BYTES: usize = 2_048;
const DATAGRAM_BYTES: usize = 16 << 10;
/// Until a connection has brought a station's frame, and between two of them. Some stations stay
/// connected without keep-alives, and report every hour.
const FIRST_FRAME_TIMEOUT: Duration = Duration::from_secs(600);
const IDLE_TIMEOUT: Duration = Duration::from_secs(2 * 3_600);
const WRITE_TIMEOUT: Duration = Duration::from_secs(10);
/// After a read that brought nothing but what was turned away.
const JUNK_DELAY: Duration = Duration::from_millis(50);
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(200);
const LISTEN_RETRY_DELAY: Duration = Duration::from_secs(10);
/// How often passwords are read again and remarks are saved.
const FILES_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) async fn run(water: Arc<Water>, address: SocketAddr, config: GaugesConfig) {
    if let Ok(Some(saved)) = water.store.remarks().await {
        water.state().remarks.restore(&saved);
    }
    let frames_per_minute =
        config.frames_per_minute.map_or(USUAL_FRAMES_PER_MINUTE, u32::from).into();
    let receiver = Arc::new(FrameReceiver { water, frames_per_minute, state: Default::default() });
    let mut problem = None;
    read_passwords(&receiver, config.passwords.as_deref(), &mut problem).await;
    let (tcp, udp) = bind(address).await;
    receiver.water.state().listens = Some(address);
    let files = async {
        loop {
            // Nothing announces that the file of passwords was edited.
            sleep(FILES_INTERVAL).await;
            read_passwords(&receiver, config.passwords.as_deref(), &mut problem).await;
            let unsaved = receiver.water.state().remarks.unsaved();
            if let Some(bytes) = unsaved {
                // A disk that fails says so elsewhere.
                let _failed = receiver.water.store.save_remarks(bytes).await;
            }
        }
    };
    tokio::join!(accept(&receiver, tcp), receive(&receiver, Arc::new(udp)), files);
}

/// A file that cannot be used leaves the passwords as they were; at the start, there are none.
async fn read_passwords(
    receiver: &FrameReceiver,
    file: Option<&Path>,
    problem: &mut Option<String>,
) {
    let Some(file) = file.map(Path::to_owned) else { return };
    receiver.state().passwords.get_or_insert_default();
    match spawn_blocking(move || StationPasswords::read(&file))
        .await
        .unwrap_or_else(|error| Err(error.into()))
    {
        Ok(passwords) => (receiver.state().passwords, *problem) = (Some(passwords), None),
        Err(error) => {
            let text = format!("{error:#}");
            if problem.replace(text.clone()).as_ref() != Some(&text) {
                tracing::error!("[gauges] passwords: {text}");
            }
        }
    }
}

/// Telephones and sirens do not wait for it.
async fn bind(address: SocketAddr) -> (TcpListener, UdpSocket) {
    let mut reported = None;
    loop {
        match tokio::try_join!(TcpListener::bind(address), UdpSocket::bind(address)) {
            Ok(sockets) => return sockets,
            Err(error) if reported.replace(error.kind()) != Some(error.kind()) => {
                tracing::error!("{}", unable("[gauges] listen", address, &error));
            }
            Err(_) => {}
        }
        sleep(LISTEN_RETRY_DELAY).await;
    }
}

/// Takes all that is whole out of `bytes`.
fn admit_all(
    receiver: &FrameReceiver,
    bytes: &mut Vec<u8>,
    from: SocketAddr,
    is_over: bool,
) -> Vec<AdmittedFrame> {
    // Up to where the bytes were part of something that was noted.
    let (mut admitted, mut at, mut noted) = (Vec::new(), 0, 0);
    loop {
        let rest = &bytes[at..];
        match sl651::find(rest, is_over) {
            Found::Frame(frame, place) => {
                admitted.extend(receiver.admit(frame, from, &rest[place.clone()]));
                at += place.end;
            }
            Found::Broken(station, fault, place) => {
                let fate = if fault == FrameFault::Checksum {
                    FrameFate::Checksum
                } else {
                    FrameFate::Length
                };
                receiver.note(fate, from, Some(&station.to_string()), &rest[place.clone()]);
                (at, noted) = (at + place.start + 1, at + place.end);
            }
            Found::Nothing(length) => {
                if length > 0 && at + length > noted {
                    receiver.note(FrameFate::Junk, from, None, &rest[..length]);
                }
                bytes.drain(..at + length);
                return admitted;
            }
        }
    }
}

async fn accept(receiver: &Arc<FrameReceiver>, listener: TcpListener) {
    let mut connections = JoinSet::new();
    loop {
        let accepted = listener.accept().await;
        while connections.try_join_next().is_some() {}
        match accepted {
            Ok((stream, from)) if connections.len() < CONNECTIONS_MAX => {
                connections.spawn(converse(receiver.clone(), stream, from));
            }
            _ => sleep(ACCEPT_RETRY_DELAY).await,
        }
    }
}

async fn converse(receiver: Arc<FrameReceiver>, mut stream: TcpStream, from: SocketAddr) {
    // Answers are only slower without it.
    let _ = stream.set_nodelay(true);
    let (mut bytes, mut until) = (Vec::new(), Instant::now() + FIRST_FRAME_TIMEOUT);
    loop {
        bytes.reserve(READ_BYTES);
        let read = timeout_at(until, stream.read_buf(&mut bytes)).await;
        let is_over = !matches!(read, Ok(Ok(1..)));
        let admitted = admit_all(&receiver, &mut bytes, from, is_over);
        match admitted.is_empty() {
            true => sleep(JUNK_DELAY).await,
            false => until = Instant::now() + IDLE_TIMEOUT,
        }
        let mut is_open = true;
        // A station that waits for no answer may have hung up already; its readings still count.
        for frame in admitted {
            let answer = receiver.take(frame).await.concat();
            if is_open && !answer.is_empty() {
                is_open =
                    matches!(timeout(WRITE_TIMEOUT, stream.write_all(&answer)).await, Ok(Ok(())));
            }
        }
        if is_over {
            return;
        }
    }
}

async fn receive(receiver: &Arc<FrameReceiver>, socket: Arc<UdpSocket>) {
    let (mut storing, mut datagram) = (JoinSet::new(), vec![0; DATAGRAM_BYTES]);
    loop {
        let Ok((length, from)) = socket.recv_from(&mut datagram).await else {
            sleep(JUNK_DELAY).await;
            continue;
        };
        while storing.try_join_next().is_some() {}
        let admitted = admit_all(receiver, &mut datagram[..length].to_vec(), from, true);
        if admitted.is_empty() || storing.len() >= DATAGRAMS_MAX {
            continue;
        }
        let (receiver, socket) = (receiver.clone(), socket.clone());
        storing.spawn(async move {
            for frame in admitted {
                let to = frame.from;
                for answer in receiver.take(frame).await {
                    // The station sends again if it is lost.
                    let _ = socket.send_to(&answer, to).await;
                }
            }
        });
    }
}
