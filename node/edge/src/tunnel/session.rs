//! The WebRTC sessions that a node has registered with an edge.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;
use weir_model::text;

use super::control::ControlSender;
use crate::lock;
use crate::rules::stun;
use crate::rules::wire::{FlowId, NodeMessage, Packet, SESSIONS_MAX};

const REGISTER_TIMEOUT: Duration = Duration::from_secs(3);
/// Holds a key frame; further packets are dropped.
const QUEUE_PACKETS: usize = 512;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RegisterError {
    #[error("{}", text!("经边缘网关的视频会话已满；请稍后再试", "the edge is full; try again later"))]
    Full,
    #[error("{}", text!("边缘网关拒绝了该会话；请重试", "the edge refused the session; try again"))]
    Refused,
    #[error("{}", text!("边缘网关没有应答；请重试", "the edge does not answer; try again"))]
    Lost,
}

#[derive(Debug)]
struct Registration {
    packets: mpsc::Sender<(FlowId, Bytes)>,
    verdict: Option<oneshot::Sender<bool>>,
}

#[derive(Debug, Default)]
struct Registrations {
    last: u32,
    by_number: HashMap<u32, Registration>,
    has_ended: bool,
}

#[derive(Debug)]
pub(super) struct SessionRegistry {
    sender: Arc<ControlSender>,
    held: Mutex<Registrations>,
}

impl SessionRegistry {
    pub(super) fn new(sender: Arc<ControlSender>) -> Arc<Self> {
        Arc::new(Self { sender, held: Mutex::default() })
    }

    pub(super) async fn register(
        self: &Arc<Self>,
        ufrag: &str,
    ) -> Result<IceSession, RegisterError> {
        if !stun::is_ufrag(ufrag) {
            return Err(RegisterError::Refused);
        }
        let (packets, queue) = mpsc::channel(QUEUE_PACKETS);
        let (verdict, answer) = oneshot::channel();
        let number = self.insert(Registration { packets, verdict: Some(verdict) })?;
        let session = IceSession { registry: self.clone(), number, queue: queue.into() };
        self.sender.send_message(&NodeMessage::Register { session: number, ufrag: ufrag.into() });
        match timeout(REGISTER_TIMEOUT, answer).await {
            Ok(Ok(true)) => Ok(session),
            Ok(Ok(false)) => Err(RegisterError::Refused),
            _ => Err(RegisterError::Lost),
        }
    }

    fn insert(&self, registration: Registration) -> Result<u32, RegisterError> {
        let mut held = lock(&self.held);
        if held.has_ended {
            return Err(RegisterError::Lost);
        }
        let number = held.last.wrapping_add(1);
        held.last = number;
        if held.by_number.len() >= SESSIONS_MAX || held.by_number.contains_key(&number) {
            return Err(RegisterError::Full);
        }
        held.by_number.insert(number, registration);
        Ok(number)
    }

    pub(super) fn answered(&self, session: u32, is_accepted: bool) {
        let mut held = lock(&self.held);
        if let Some(verdict) = held.by_number.get_mut(&session).and_then(|one| one.verdict.take()) {
            // The caller may have given up.
            let _ = verdict.send(is_accepted);
        }
    }

    pub(super) fn deliver(&self, packet: &Packet) {
        if let Some(session) = lock(&self.held).by_number.get(&packet.session)
            && let Ok(place) = session.packets.try_reserve()
        {
            // A copy, so that a queued packet does not hold on to a whole receive buffer.
            place.send((packet.flow, Bytes::copy_from_slice(&packet.payload)));
        }
    }

    pub(super) fn end(&self) {
        *lock(&self.held) = Registrations { has_ended: true, ..Registrations::default() };
    }
}

/// The packets of one WebRTC session. Dropping it makes the edge forget the session.
#[derive(Debug)]
pub struct IceSession {
    registry: Arc<SessionRegistry>,
    number: u32,
    queue: tokio::sync::Mutex<mpsc::Receiver<(FlowId, Bytes)>>,
}

impl IceSession {
    /// The next packet of a guest, or `None` once the tunnel is lost. It is safe to cancel.
    pub async fn recv(&self) -> Option<(FlowId, Bytes)> {
        self.queue.lock().await.recv().await
    }

    /// Never waits: a packet for which there is no room is lost.
    pub fn send(&self, flow: FlowId, packet: &[u8]) {
        self.registry.sender.send_packet(self.number, flow, packet);
    }
}

impl Drop for IceSession {
    fn drop(&mut self) {
        lock(&self.registry.held).by_number.remove(&self.number);
        self.registry.sender.send_message(&NodeMessage::Unregister { session: self.number });
    }
}
