//! A camera on gb28181-rs. This file gives it a film, a position and an alarm, and prints what it
//! is asked; all that goes over the wire is the library's.
//!
//! `foreign-gb-device PLATFORM-PORT OWN-PORT ID CHANNEL PASSWORD FILM.h264`

use std::error::Error;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use gb28181_rs::manscdp::PtzCommand;
use gb28181_rs::mock::MockFrameHub;
use gb28181_rs::server::DeviceControlHandler;
use gb28181_rs::subscribe::{MobilePositionSource, PositionReport};
use gb28181_rs::{AccessUnit, Gb28181Config, Gb28181Server, Nalu};

const FRAME_INTERVAL: Duration = Duration::from_millis(100);
const DELIMITER: u8 = 9;

/// Beijing time, as GB/T 28181 writes it.
fn now() -> String {
    let said = Command::new("date").env("TZ", "CST-8").arg("+%FT%T").output();
    String::from_utf8_lossy(&said.map(|said| said.stdout).unwrap_or_default()).trim().to_owned()
}

struct Body;

impl DeviceControlHandler for Body {
    fn on_ptz(&self, command: &PtzCommand) {
        println!("steered {command:?}");
    }
}

impl MobilePositionSource for Body {
    fn current_position(&self) -> Option<PositionReport> {
        let [time, longitude, latitude, speed, direction, altitude] =
            [&now(), "114.31", "30.52", "0", "0", "20"].map(str::to_owned);
        Some(PositionReport { time, longitude, latitude, speed, direction, altitude })
    }
}

/// The film must have a delimiter before each frame.
fn frames(film: &[u8]) -> Vec<Vec<Nalu>> {
    let starts = (0..film.len()).filter(|at| film[*at..].starts_with(&[0, 0, 1]));
    let edges: Vec<usize> = starts.chain([film.len()]).collect();
    let mut frames: Vec<Vec<Nalu>> = Vec::new();
    for edge in edges.windows(2) {
        let unit = &film[edge[0] + 3..edge[1]];
        let data = unit.strip_suffix(&[0]).unwrap_or(unit).to_vec();
        match (data[0] & 0x1f, frames.last_mut()) {
            (DELIMITER, _) | (_, None) => frames.push(Vec::new()),
            (nalu_type, Some(frame)) => {
                let [is_idr, is_sps, is_pps] = [5, 7, 8].map(|kind| kind == nalu_type);
                frame.push(Nalu { nalu_type, data, is_idr, is_sps, is_pps, is_aud: false });
            }
        }
    }
    frames
}

#[tokio::main(worker_threads = 2)]
async fn main() -> Result<(), Box<dyn Error>> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let [platform, own, device_id, channel_id, password, film] =
        words.try_into().map_err(|_| "PLATFORM-PORT OWN-PORT ID CHANNEL PASSWORD FILM")?;
    let config = Gb28181Config {
        enabled: true,
        platform_sip_address: "127.0.0.1".to_owned(),
        platform_sip_port: platform.parse()?,
        local_sip_port: own.parse()?,
        sip_domain: "3402000000".to_owned(),
        device_id,
        channel_id,
        password,
        ..Gb28181Config::default()
    };
    let (hub, heard) = (Arc::new(MockFrameHub::new()), AtomicUsize::new(0));
    // Once a second, it prints a packet of what its loudspeaker plays.
    let loudspeaker = move |alaw: &[u8], _ssrc: u32| {
        if heard.fetch_add(1, Ordering::Relaxed) % 50 == 0 {
            println!("heard {alaw:?}");
        }
    };
    let server = Gb28181Server::new(config, hub.clone())
        .with_control_handler(Some(Arc::new(Body)))
        .with_position_source(Some(Arc::new(Body)))
        .with_audio_sink(Arc::new(loudspeaker));
    let notifier = server.notifier();
    let _running = server.spawn().await?;
    let (mut ticks, mut has_alarmed) = (tokio::time::interval(FRAME_INTERVAL), false);
    for nalus in frames(&std::fs::read(film)?).into_iter().cycle() {
        ticks.tick().await;
        let is_key_frame = nalus.iter().any(|unit| unit.is_idr);
        hub.write(AccessUnit { nalus, timestamp: Instant::now(), is_key_frame });
        has_alarmed = has_alarmed || notifier.send_alarm("2", "5", &now(), "2", "foreign motion");
    }
    Ok(())
}
