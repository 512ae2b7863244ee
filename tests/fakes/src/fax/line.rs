//! The media of one fax call, at one port: G.711 in RTP, or T.38 in UDPTL.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::path::PathBuf;

use anyhow::{Context, Result};
use weir_fakes::sip::dice::Dice;
use weir_fakes::sip::g711;
use weir_fakes::sip::rtp::Packet;
use weir_fakes::sip::sdp::Codec;

use crate::Options;
use crate::modem::{Machinery, Wiring};

/// Without a packet for so many ticks, the machine hears silence.
const QUIET_TICKS: u32 = 50;

pub(crate) struct Line {
    socket: UdpSocket,
    options: Options,
    pub(crate) file: PathBuf,
    /// Where media go, whether they are T.38, and the machine.
    pub(crate) connected: Option<(SocketAddr, bool, Machinery)>,
    version: u32,
    dice: Dice,
    pub(crate) dropped: u32,
    /// The number of RTP or UDPTL packets sent.
    sent: u32,
    history: Vec<Vec<u8>>,
    expected: u16,
    quiet: u32,
}

/// The stream that a description has open: whether it is T.38, and where it is.
pub(crate) fn stream_of(sdp: &str) -> Option<(bool, SocketAddr)> {
    let host = sdp.lines().find_map(|line| line.strip_prefix("c=IN IP4 "))?.trim().parse().ok()?;
    sdp.lines().find_map(|line| {
        let mut words = line.strip_prefix("m=")?.split(' ');
        let (kind, port) = (words.next()?, words.next()?.parse().ok().filter(|port| *port > 0)?);
        Some((kind == "image", SocketAddr::new(host, port)))
    })
}

/// A length, and so many bytes.
fn field<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let (length, after) = match **rest {
        [high @ 0x80..=0xff, low, ..] => (usize::from(high - 0x80) * 256 + usize::from(low), 2),
        [short, ..] => (usize::from(short), 1),
        [] => return None,
    };
    let bytes = rest.get(after..after + length)?;
    *rest = &rest[after + length..];
    Some(bytes)
}

fn with_length(packet: &[u8]) -> Vec<u8> {
    match packet.len() as u16 {
        short @ ..0x80 => [&[short as u8], packet].concat(),
        long => [&(long + 0x8000).to_be_bytes(), packet].concat(),
    }
}

impl Line {
    pub(crate) fn open(host: IpAddr, options: &Options, file: PathBuf) -> Result<Self> {
        let socket = UdpSocket::bind((host, 0))?;
        socket.set_nonblocking(true)?;
        let (connected, version, dropped, sent, history, expected, quiet) = Default::default();
        let (options, dice) = (options.clone(), Dice::new(38, &options.number));
        Ok(Self {
            socket,
            options,
            file,
            connected,
            version,
            dice,
            dropped,
            sent,
            history,
            expected,
            quiet,
        })
    }

    fn law(&self) -> (u8, Codec) {
        if self.options.pcmu { (0, Codec::Pcmu) } else { (8, Codec::Pcma) }
    }

    pub(crate) fn describe(&mut self, is_t38: bool) -> Result<String> {
        let local = self.socket.local_addr()?;
        let (host, port, law) = (local.ip(), local.port(), self.law().0);
        self.version += 1;
        let media = match is_t38 {
            true => format!(
                "m=image {port} udptl t38\r\na=T38FaxVersion:0\r\na=T38MaxBitRate:14400\r\n\
                 a=T38FaxRateManagement:transferredTCF\r\na=T38FaxMaxDatagram:316\r\n\
                 a=T38FaxUdpEC:t38UDPRedundancy"
            ),
            false => format!("m=audio {port} RTP/AVP {law}"),
        };
        let origin = format!("o=fax {port} {} IN IP4 {host}", self.version);
        Ok(format!("v=0\r\n{origin}\r\ns=fax\r\nc=IN IP4 {host}\r\nt=0 0\r\n{media}\r\n"))
    }

    /// A change between audio and T.38 begins the fax anew, unless it is over.
    pub(crate) fn connect(&mut self, sdp: &str) -> Result<()> {
        let (is_t38, to) = stream_of(sdp).with_context(|| format!("no stream in {sdp}"))?;
        if let Some((known, was_t38, machine)) = &mut self.connected
            && (*was_t38 == is_t38 || machine.standing().pages > 0)
        {
            *known = to;
            return Ok(());
        }
        let Options { gateway, to: called, number, no_ecm, .. } = &self.options;
        let wiring = match (is_t38, gateway) {
            (false, _) => Wiring::Audio,
            (true, false) => Wiring::Terminal,
            (true, true) => Wiring::Gateway,
        };
        let machine = Machinery::new(wiring, &self.file, called.is_some(), number, !no_ecm)?;
        self.connected = Some((to, is_t38, machine));
        (self.sent, self.expected, self.history) = Default::default();
        Ok(())
    }

    fn loses(&mut self) -> bool {
        let is_lost = (self.dice.between(0..=9_999) as f64) < self.options.loss * 100.0;
        self.dropped += u32::from(is_lost);
        is_lost
    }

    pub(crate) fn tick(&mut self) {
        let Some((to, is_t38, mut machine)) = self.connected.take() else { return };
        let mut buffer = [0; 2_048];
        self.quiet += 1;
        while let Ok((length, from)) = self.socket.recv_from(&mut buffer) {
            if from == to && !self.loses() {
                self.quiet = 0;
                let _unreadable = match is_t38 {
                    true => self.read_udptl(&buffer[..length], &mut machine),
                    false => self.read_rtp(&buffer[..length], &mut machine),
                };
            }
        }
        if !is_t38 && self.quiet > QUIET_TICKS {
            machine.hear(&mut [0; 160]);
        }
        let (samples, packets) = machine.tick();
        let datagrams = match is_t38 {
            true => packets
                .into_iter()
                .flat_map(|(packet, count)| vec![self.udptl(packet); count as usize])
                .collect(),
            false => vec![self.rtp(&samples)],
        };
        for datagram in datagrams {
            if !self.loses() {
                let _gone = self.socket.send_to(&datagram, to);
            }
        }
        self.connected = Some((to, is_t38, machine));
    }

    fn read_rtp(&self, datagram: &[u8], machine: &mut Machinery) -> Option<()> {
        let (number, codec) = self.law();
        let packet = Packet::read(datagram).filter(|packet| packet.payload_type == number)?;
        machine.hear(&mut g711::decode(codec, packet.payload)?);
        Some(())
    }

    fn rtp(&mut self, samples: &[i16]) -> Vec<u8> {
        self.sent += 1;
        let ((number, codec), sequence) = (self.law(), (self.sent as u16).to_be_bytes());
        let payload = g711::encode(codec, samples).unwrap_or_default();
        [&[0x80, number], &sequence[..], &(self.sent * 160).to_be_bytes(), b"fax!", &payload]
            .concat()
    }

    fn read_udptl(&mut self, datagram: &[u8], machine: &mut Machinery) -> Option<()> {
        let (number, mut rest) = datagram.split_first_chunk()?;
        let (number, mut packets) = (u16::from_be_bytes(*number), vec![field(&mut rest)?]);
        let [0, count, ref earlier @ ..] = *rest else { return None };
        rest = earlier;
        for _ in 0..count {
            packets.push(field(&mut rest)?);
        }
        for (back, packet) in packets.iter().enumerate().rev() {
            if let Some(own) = number.checked_sub(back as u16).filter(|own| *own >= self.expected) {
                machine.take_packet(own, packet);
                self.expected = own + 1;
            }
        }
        Some(())
    }

    fn udptl(&mut self, packet: Vec<u8>) -> Vec<u8> {
        let (number, primary) = ((self.sent as u16).to_be_bytes(), with_length(&packet));
        let datagram =
            [&number, &primary[..], &[0, self.history.len() as u8], &self.history.concat()]
                .concat();
        self.history.insert(0, primary);
        self.history.truncate(3);
        self.sent += 1;
        datagram
    }
}
