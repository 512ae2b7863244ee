//! A reservoir's telemetry station. Its frames are a sample from an independent generator with
//! other digits put in, and its checksum is computed bit by bit: it shares no code with Weir's
//! reader.

use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::time::timeout;

/// A timed report (32H) of 0062310103 with the password 1A2B, of 2026-07-19 21:30: level 73.412 m,
/// inflow 312.5 and outflow 250 m³/s, rain 48.5 mm today and 186 mm in all, 12.36 V.
pub const SAMPLE: &str = "7E7E0100623101031A2B32003F020001260719213005F1F100623101034BF0F02607192\
         130\
                          3B2300073412272B0000312500302B000025000020190004852619001860381212364520\
                          00000084033863";
const ANSWER_BYTES: usize = 25;
const ANSWER_TIMEOUT: Duration = Duration::from_secs(20);

pub fn bytes(hex: &str) -> Vec<u8> {
    let pairs = hex.as_bytes().chunks(2).filter_map(|pair| str::from_utf8(pair).ok());
    pairs.filter_map(|pair| u8::from_str_radix(pair, 16).ok()).collect()
}

/// The frame with its last two bytes made right.
pub fn sealed(mut frame: Vec<u8>) -> Vec<u8> {
    frame.truncate(frame.len() - 2);
    let shift = |crc: u16, _| if crc & 1 == 1 { (crc >> 1) ^ 0xa001 } else { crc >> 1 };
    let crc = frame.iter().fold(0xffff, |crc, byte| (0..8).fold(crc ^ u16::from(*byte), shift));
    [frame, crc.to_be_bytes().into()].concat()
}

pub fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

/// As a clock in Beijing shows a Unix time: `2026-07-19 21:30:05`.
pub fn beijing(unix_s: u64) -> String {
    let (mut days, second) = ((unix_s + 8 * 3_600) / 86_400, (unix_s + 8 * 3_600) % 86_400);
    let (mut year, mut month) = (1970, 1);
    loop {
        let february = if year % 4 == 0 { 29 } else { 28 };
        let length = [31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1];
        if days < length {
            let (hour, minute) = (second / 3_600, second / 60 % 60);
            return format!(
                "{year}-{month:02}-{:02} {hour:02}:{minute:02}:{:02}",
                days + 1,
                second % 60
            );
        }
        (days, year, month) = (days - length, year + month / 12, month % 12 + 1);
    }
}

/// What a timed report says.
#[derive(Debug, Clone)]
pub struct Report {
    pub station: String,
    pub serial: u16,
    pub observed_s: u64,
    pub sent_s: u64,
    pub level: f64,
    pub inflow: f64,
    pub outflow: f64,
    pub rain_today: f64,
    pub rain_total: f64,
}

impl Report {
    /// Sent now.
    pub fn new(station: &str, observed_s: u64, level: f64) -> Self {
        let (station, serial, sent_s) =
            (station.to_owned(), (observed_s / 60 % 65_535 + 1) as u16, now_s());
        let (inflow, outflow, rain_today, rain_total) = (312.5, 250.0, 48.5, 186.0);
        Self { station, serial, observed_s, sent_s, level, inflow, outflow, rain_today, rain_total }
    }

    pub fn frame(&self) -> Vec<u8> {
        let time = |unix_s| beijing(unix_s)[2..].replace(['-', ' ', ':'], "");
        let digits = |value: f64, scale: f64, width: usize| format!("{:0width$.0}", value * scale);
        let mut hex = SAMPLE.to_owned();
        for (byte, text) in [
            (3, self.station.clone()),
            (14, format!("{:04X}", self.serial)),
            (16, time(self.sent_s)),
            (24, self.station.clone()),
            (32, time(self.observed_s)[..10].to_owned()),
            (39, digits(self.level, 1_000.0, 8)),
            (45, digits(self.inflow, 1_000.0, 10)),
            (52, digits(self.outflow, 1_000.0, 10)),
            (59, digits(self.rain_today, 10.0, 6)),
            (64, digits(self.rain_total, 10.0, 6)),
        ] {
            hex.replace_range(byte * 2..byte * 2 + text.len(), &text);
        }
        sealed(bytes(&hex))
    }
}

/// The way to a centre.
pub enum Channel {
    Tcp(TcpStream),
    Udp(UdpSocket),
}

impl Channel {
    /// # Errors
    /// When nobody listens.
    pub async fn tcp(to: SocketAddr) -> Result<Self> {
        let stream = TcpStream::connect(to).await?;
        stream.set_nodelay(true)?;
        Ok(Self::Tcp(stream))
    }

    /// # Errors
    /// When there is no socket.
    pub async fn udp(to: SocketAddr) -> Result<Self> {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        socket.connect(to).await?;
        Ok(Self::Udp(socket))
    }

    /// Without waiting for an answer.
    ///
    /// # Errors
    /// When the connection is gone.
    pub async fn send(&mut self, bytes: &[u8]) -> Result<()> {
        match self {
            Self::Tcp(stream) => stream.write_all(bytes).await?,
            Self::Udp(socket) => _ = socket.send(bytes).await?,
        }
        Ok(())
    }

    /// # Errors
    /// When the next answer does not confirm this frame as the standard asks.
    pub async fn confirms(&mut self, frame: &[u8]) -> Result<()> {
        let mut answer = [0; ANSWER_BYTES];
        let read = async {
            match self {
                Self::Tcp(stream) => stream.read_exact(&mut answer).await,
                Self::Udp(socket) => socket.recv(&mut answer).await,
            }
        };
        timeout(ANSWER_TIMEOUT, read).await.context("the station gets no answer")??;
        // Station before centre, the downlink's length, the same serial, a time, EOT.
        let head =
            [&frame[..2], &frame[3..8], &frame[2..3], &frame[8..11], &[0x80, 8, 2], &frame[14..16]];
        let expected = sealed([&head.concat(), &answer[16..22], &[4, 0, 0]].concat());
        ensure!(answer[..] == expected, "{frame:02X?} is answered with {answer:02X?}");
        Ok(())
    }

    /// # Errors
    /// As [`Self::confirms`].
    pub async fn report(&mut self, report: &Report) -> Result<()> {
        let frame = report.frame();
        self.send(&frame).await?;
        self.confirms(&frame).await
    }
}
