//! The handles on a room and on a seat in it. They tell their thread what to do
//! by commands and shared flags, and never wait for an answer.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Instant;

use weir_media_rules::sip::sdp::PayloadKind;

use super::commands::{InputIndex, MixerCommandQueue, RoomIndex};
use super::config::MixerError;
use super::event::ParticipantKind;
use super::network_participant::NetworkParticipant;
use super::participant::{Participant, ParticipantPort};
use super::prompt::Prompt;
use super::stats::{InputShared, InputStats};
use crate::packet::RandomStart;
use crate::recording::Tap;
use crate::rtp::local_participant;
use crate::rtp::local_participant::LocalParticipant;
use crate::rtp::media_port::MediaPort;
use crate::rtp::ports::{Ports, PortsError};
use crate::rtp::relay::peer::RelayPeer;

/// What is called silence: nothing that 16 bits can hold is quieter.
const SILENCE_DBFS: f32 = -96.0;

/// Shared by the room's handle and its seats; the last gives the place back.
#[derive(Debug)]
struct RoomLease {
    id: u64,
    index: RoomIndex,
    inputs: AtomicU32,
    queue: Arc<MixerCommandQueue>,
}

impl Drop for RoomLease {
    fn drop(&mut self) {
        self.queue.close_room(self.index);
    }
}

/// A room lasts as long as this handle or one of its seats.
#[derive(Debug)]
pub struct Room {
    lease: Arc<RoomLease>,
    ports: Ports,
    began: Instant,
    inputs_max: u32,
}

/// One participant. Dropping it closes its sockets; the others hear on.
#[derive(Debug)]
pub struct MixerInput {
    index: InputIndex,
    address: Option<SocketAddr>,
    shared: Arc<InputShared>,
    lease: Arc<RoomLease>,
    began: Instant,
}

/// Random beginnings (RFC 3550 §5.1).
pub(super) fn random_start() -> std::io::Result<RandomStart> {
    let mut random = [0; 10];
    getrandom::fill(&mut random).map_err(|error| std::io::Error::other(error.to_string()))?;
    let [s0, s1, s2, s3, q0, q1, t0, t1, t2, t3] = random;
    Ok(RandomStart {
        ssrc: u32::from_be_bytes([s0, s1, s2, s3]),
        seq: u16::from_be_bytes([q0, q1]),
        timestamp: u32::from_be_bytes([t0, t1, t2, t3]),
    })
}

impl Room {
    pub(super) fn open(
        id: u64,
        queue: &Arc<MixerCommandQueue>,
        ports: Ports,
        began: Instant,
        inputs_max: u32,
    ) -> Result<Self, MixerError> {
        let index = queue.open_room()?;
        let hold = RoomLease { id, index, inputs: AtomicU32::new(0), queue: queue.clone() };
        Ok(Self { lease: Arc::new(hold), ports, began, inputs_max })
    }

    pub fn id(&self) -> u64 {
        self.lease.id
    }

    /// How many are in it.
    pub fn participants(&self) -> u32 {
        self.lease.inputs.load(Ordering::Relaxed)
    }

    /// A participant on the network. Nothing is sent or believed before it is
    /// aimed. What is heard of it is told under `who`.
    ///
    /// # Errors
    /// When the room or the mixer is full, no port is free, or it has stopped.
    pub fn add(&self, id: u64, kind: ParticipantKind) -> Result<MixerInput, MixerError> {
        self.add_with_ports(id, kind, None, || self.ports.pair())
    }

    /// The same for a person who was sent packets up to the number `seq` in a call.
    ///
    /// # Errors
    /// As above.
    pub fn add_continued(&self, id: u64, seq: u16) -> Result<MixerInput, MixerError> {
        self.add_with_ports(id, ParticipantKind::Person, Some(seq), || self.ports.pair())
    }

    /// The same for one whom another life of this node has given this port: it goes on
    /// sending there, and hears a new SSRC.
    ///
    /// # Errors
    /// As above, and when the port is taken.
    pub fn add_at_port(
        &self,
        id: u64,
        kind: ParticipantKind,
        port: u16,
    ) -> Result<MixerInput, MixerError> {
        self.add_with_ports(id, kind, None, || self.ports.reopen(port))
    }

    fn add_with_ports(
        &self,
        id: u64,
        kind: ParticipantKind,
        seq: Option<u16>,
        pair: impl FnOnce() -> Result<MediaPort, PortsError>,
    ) -> Result<MixerInput, MixerError> {
        self.check_room()?;
        let pair = pair()?;
        let address = pair.address();
        let mut first = random_start()?;
        first.seq = seq.unwrap_or(first.seq);
        let wire = Box::new(NetworkParticipant::new(pair, first));
        self.open_input(id, kind, ParticipantPort::Network(wire), Some(address))
    }

    /// A participant inside this process. It is sent frames as it `wants` them:
    /// PCMA, PCMU, or samples.
    ///
    /// # Errors
    /// As for [`Self::add`].
    pub fn add_local(
        &self,
        id: u64,
        kind: ParticipantKind,
        wants: Option<PayloadKind>,
    ) -> Result<(MixerInput, LocalParticipant), MixerError> {
        self.check_room()?;
        let (line, inner) = local_participant::pair(wants);
        Ok((self.open_input(id, kind, ParticipantPort::Local(inner), None)?, line))
    }

    fn check_room(&self) -> Result<(), MixerError> {
        if self.participants() >= self.inputs_max {
            return Err(MixerError::RoomFull(self.inputs_max));
        }
        Ok(())
    }

    fn open_input(
        &self,
        id: u64,
        kind: ParticipantKind,
        port: ParticipantPort,
        address: Option<SocketAddr>,
    ) -> Result<MixerInput, MixerError> {
        let shared: Arc<InputShared> = Arc::default();
        let participant = Box::new(Participant::new(id, kind, port, shared.clone()));
        let lease = self.lease.clone();
        if lease.inputs.fetch_add(1, Ordering::Relaxed) >= self.inputs_max {
            lease.inputs.fetch_sub(1, Ordering::Relaxed);
            return Err(MixerError::RoomFull(self.inputs_max));
        }
        let index =
            lease.queue.open_input(lease.index, lease.id, participant).inspect_err(|_| {
                lease.inputs.fetch_sub(1, Ordering::Relaxed);
            })?;
        Ok(MixerInput { index, address, shared, lease, began: self.began })
    }
}

impl MixerInput {
    /// Our RTP address, RTCP on the next port; `None` for a [`Line`].
    pub fn address(&self) -> Option<SocketAddr> {
        self.address
    }

    /// Who is there from now on; `None`: nothing is sent and nobody believed.
    /// The first of G.711's two in its formats is what it is sent. Whoever does
    /// not want to hear is on hold and not heard either. A [`Line`] has no aim.
    pub fn set_target(&self, target: Option<RelayPeer>) {
        self.lease.queue.set_target(self.lease.index, self.index, target);
    }

    /// The others do not hear it.
    pub fn mute(&self, mute: bool) {
        self.shared.mute.store(mute, Ordering::Relaxed);
    }

    pub fn is_muted(&self) -> bool {
        self.shared.mute.load(Ordering::Relaxed)
    }

    /// Where copies of its packets go.
    pub fn tap(&self, tap: Option<Tap>) {
        self.shared.tap.set(tap);
    }

    /// It hears nobody.
    pub fn deafen(&self, deaf: bool) {
        self.shared.deaf.store(deaf, Ordering::Relaxed);
    }

    /// What it hears instead of silence while it is deaf, from the beginning. A key
    /// is heard as a tone, too, until there is none.
    pub fn prompt(&self, prompt: Option<Prompt>) {
        self.lease.queue.prompt(self.lease.index, self.index, prompt);
    }

    /// How loud it is, in dB below the loudest there can be; falls slowly. Also
    /// of who is muted.
    pub fn level_dbfs(&self) -> f32 {
        let mean_square = f64::from(self.shared.mean_square.load(Ordering::Relaxed));
        let full = f64::from(i16::MAX).powi(2);
        #[expect(clippy::cast_possible_truncation, reason = "a level has few digits")]
        let level = (10.0 * (mean_square / full).log10()) as f32;
        level.clamp(SILENCE_DBFS, 0.0)
    }

    /// Whether it speaks, and is heard.
    pub fn is_speaking(&self) -> bool {
        self.shared.is_speaking.load(Ordering::Relaxed)
    }

    pub fn stats(&self) -> InputStats {
        let now_ms = u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.shared.read(now_ms)
    }
}

impl Drop for MixerInput {
    fn drop(&mut self) {
        self.lease.queue.close_input(self.lease.index, self.index);
        self.lease.inputs.fetch_sub(1, Ordering::Relaxed);
    }
}
