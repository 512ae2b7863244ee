//! A call's channel, or console, towards its own site: a pair of ports that looks
//! like a telephone to the relay, whose sound comes through memory. Only one address is believed
//! and sent to, and none while the call is on hold. RTCP is read by nobody, and ours is sent only
//! while somebody speaks: a call in which nobody does must look dead.

use std::io::ErrorKind;
use std::net::{SocketAddr, UdpSocket};

use weir_model::directory::Codec;

use super::reception::Reception;
use crate::packet;
use crate::packet::RtpPacket;
use crate::rtp::media_port::{MediaPort, PortKind, is_local, rtcp_address};
use crate::rtp::rtcp;

/// The longest that is taken: what an Ethernet carries. One more byte shows that
/// a datagram was longer.
pub(crate) const DATAGRAM_MAX: usize = 1_500;
const REPORT_INTERVAL_MS: u64 = 5_000;
/// RTCP of 5 s, and more.
const REPORTS_MAX: usize = 16;

/// A port pair through which a channel or a console appears to the relay as a telephone.
#[derive(Debug)]
pub(crate) struct AudioPort {
    port: MediaPort,
    towards: Option<SocketAddr>,
    /// `towards` is a port of this process: nobody else is believed, or looked at.
    is_local: bool,
    reception: Reception,
    report_ms: Option<u64>,
    /// Sound went either way since the last report.
    busy: bool,
}

/// What came.
#[derive(Debug)]
pub(crate) enum ArrivedPacket<'a> {
    Nothing,
    Stranger,
    /// No RTP, or it is on hold.
    Unusable,
    Rtp(RtpPacket<'a>),
}

impl AudioPort {
    pub(crate) fn new(port: MediaPort) -> Self {
        let reception = Reception::default();
        Self { port, towards: None, is_local: false, reception, report_ms: None, busy: false }
    }

    pub(crate) fn socket(&self) -> &UdpSocket {
        self.port.socket(PortKind::Rtp)
    }

    /// Something waits that its socket does not show.
    pub(crate) fn has_local(&self) -> bool {
        self.port.has_local(PortKind::Rtp)
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.port.address()
    }

    pub(crate) fn set_target(&mut self, towards: Option<SocketAddr>) {
        // Sound that waits was not meant for what comes now.
        self.towards = towards.filter(|to| *to != self.port.address() && to.port() != 0);
        self.is_local = self.towards.is_some_and(is_local);
    }

    pub(crate) fn receive<'a>(
        &mut self,
        now_ms: u64,
        codec: Option<Codec>,
        datagram: &'a mut [u8],
    ) -> ArrivedPacket<'a> {
        let received = match self.port.receive_local(PortKind::Rtp, datagram) {
            Some(received) => Ok(received),
            None if self.is_local => return ArrivedPacket::Nothing,
            None => self.port.receive_remote(PortKind::Rtp, datagram),
        };
        let (length, from) = match received {
            Ok(received) => received,
            Err(error) if error.kind() == ErrorKind::WouldBlock => return ArrivedPacket::Nothing,
            // An ICMP message of before, or a signal: the next read tells.
            Err(_) => return ArrivedPacket::Unusable,
        };
        if let Some(towards) = self.towards
            && (from.ip() != towards.ip() || from == self.port.address())
        {
            return ArrivedPacket::Stranger;
        }
        let datagram = datagram.get(..length).filter(|_| length <= DATAGRAM_MAX);
        let Some(packet) = datagram.and_then(packet::parse).filter(|_| self.towards.is_some())
        else {
            return ArrivedPacket::Unusable;
        };
        let khz = if codec == Some(Codec::Opus) { 48 } else { 8 };
        // Clocks wrap; what lies above counts for nothing.
        let clock = u32::try_from((now_ms * khz) & u64::from(u32::MAX)).unwrap_or(0);
        self.reception.handle_packet(clock, &packet);
        self.busy = true;
        ArrivedPacket::Rtp(packet)
    }

    /// `false`: it was to go somewhere, and the host did not take it.
    pub(crate) fn send(&mut self, packet: &[u8]) -> bool {
        let Some(towards) = self.towards else { return true };
        self.busy = true;
        self.port.send(PortKind::Rtp, packet, towards)
    }

    /// A receiver's report, if one is due. `from`: the SSRC that we send under.
    pub(crate) fn report(&mut self, now_ms: u64, from: u32, buffer: &mut Vec<u8>) {
        let due_ms = *self.report_ms.get_or_insert(now_ms + REPORT_INTERVAL_MS);
        if now_ms < due_ms {
            return;
        }
        self.report_ms = Some(now_ms + REPORT_INTERVAL_MS);
        let mut nothing = [0; 1];
        for _ in 0..REPORTS_MAX {
            if self.port.receive(PortKind::Rtcp, &mut nothing).is_err() {
                break;
            }
        }
        let busy = std::mem::take(&mut self.busy);
        let Some(towards) = self.towards.filter(|_| busy) else { return };
        let Some(block) = self.reception.report() else { return };
        rtcp::write_receiver_report(from, &block, buffer);
        // One that is lost is followed by another.
        self.port.send(PortKind::Rtcp, buffer, rtcp_address(towards));
    }
}
