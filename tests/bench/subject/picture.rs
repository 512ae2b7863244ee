//! Both ends of a picture's way over a dish, with real clocks and sockets around the
//! rules that ship. Frames come and go framed: time in milliseconds, whether it is a
//! key frame, length, bytes; numbers big-endian.

use std::io::{Read, Write};
use std::net::{SocketAddr, UdpSocket};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use anyhow::Result;
use weir_media_rules::video::{
    Receiver, ReceiverConfig, Sender, SenderConfig, UnitKind, VideoDatagram, VideoUnit, read,
};

const STREAM: u16 = 7;
const STEP: Duration = Duration::from_millis(10);
const HEAD: usize = 9;
const WAITING: usize = 64;

fn ms(began: Instant) -> u64 {
    u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX)
}

/// Units from standard input, until it ends.
fn units() -> mpsc::Receiver<VideoUnit> {
    let (tell, units) = mpsc::sync_channel(WAITING);
    // Ends with standard input, which ends with whoever measures.
    std::thread::spawn(move || {
        let mut from = std::io::stdin().lock();
        let mut head = [0; HEAD];
        while from.read_exact(&mut head).is_ok() {
            let [t0, t1, t2, t3, key, l0, l1, l2, l3] = head;
            let length = u32::from_be_bytes([l0, l1, l2, l3]);
            let mut bytes = vec![0; usize::try_from(length).unwrap_or(0)];
            let kind = if key == 1 { UnitKind::Key } else { UnitKind::Delta };
            let at_ms = u32::from_be_bytes([t0, t1, t2, t3]);
            if from.read_exact(&mut bytes).is_err()
                || tell.send(VideoUnit::picture(kind, at_ms, bytes)).is_err()
            {
                break;
            }
        }
    });
    units
}

/// The camera's side.
pub(crate) fn send(to: SocketAddr, rate_bps: u64) -> Result<()> {
    let socket = UdpSocket::bind("127.0.0.1:0")?;
    socket.connect(to)?;
    socket.set_nonblocking(true)?;
    let (units, began) = (units(), Instant::now());
    let mut sender = Sender::new(STREAM, SenderConfig::at(rate_bps), 0);
    let mut datagram = [0; 2_048];
    loop {
        // A unit is taken in when it comes, all else every step.
        match units.recv_timeout(STEP) {
            Ok(unit) => sender.unit(ms(began), &unit),
            Err(mpsc::RecvTimeoutError::Timeout) => {}
            Err(mpsc::RecvTimeoutError::Disconnected) => break,
        }
        while let Ok(length) = socket.recv(&mut datagram) {
            if let Ok(VideoDatagram::Report(report)) = read(&datagram[..length]) {
                sender.handle_report(&report);
            }
        }
        for datagram in sender.poll(ms(began)) {
            // Nobody there yet: lost, as on any road.
            let _ = socket.send(&datagram);
        }
    }
    eprintln!("  sender: {:?}, loss seen {} ppm", sender.counters(), sender.loss_ppm());
    Ok(())
}

/// The viewer's side; ends when nobody reads.
pub(crate) fn receive(at: SocketAddr) -> Result<()> {
    let socket = UdpSocket::bind(at)?;
    socket.set_read_timeout(Some(STEP))?;
    let began = Instant::now();
    let mut receiver = Receiver::new(STREAM, ReceiverConfig::default());
    let (mut datagram, mut from, mut out) = ([0; 2_048], None, std::io::stdout().lock());
    loop {
        if let Ok((length, source)) = socket.recv_from(&mut datagram) {
            from = Some(source);
            // What is no piece is counted by the receiver.
            let _ = receiver.take(ms(began), &datagram[..length]);
        }
        for unit in receiver.poll(ms(began)) {
            let length = u32::try_from(unit.bytes.len())?;
            out.write_all(&unit.at_ms.to_be_bytes())?;
            out.write_all(&[u8::from(unit.kind == UnitKind::Key)])?;
            out.write_all(&length.to_be_bytes())?;
            out.write_all(&unit.bytes)?;
            out.flush()?;
        }
        if let (Some(report), Some(from)) = (receiver.report(ms(began)), from) {
            socket.send_to(&report.write(), from)?;
        }
    }
}
