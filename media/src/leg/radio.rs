//! A call to a radio. It does not go to the gateway, which a stream of RTP would keep on the air,
//! but to the talk groups, through two legs that are joined back to back. So calls, transfers,
//! conferences and plans all reach a radio as they reach a telephone. A call from a radio takes the
//! same way back.

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;

use tokio::sync::mpsc;
use tokio_util::task::TaskTracker;
use weir_media_rules::intersite::{CloseReason, RemoteLegCommand, RemoteLegEvent};
use weir_media_rules::leg::NotPlaced;

use super::room_call::RoomCall;
use super::talk_media::{TalkMedia, has_g711};
use super::{DialOrder, Leg};
use crate::intersite::RemoteCall;
use crate::rtp::{MediaPort, Ports};

/// Commands and events of one leg that were not looked at yet.
const QUEUE_MAX: usize = 16;

/// The radio with a transmitter that calls through a device, showing a caller ID.
type KeyedRadioOf = Arc<dyn Fn(&str, Option<&str>) -> Option<String> + Send + Sync>;

/// Leads calls to and from radios through the talk groups.
#[derive(Clone)]
pub struct RadioDialler {
    pub is_radio: Arc<dyn Fn(&str) -> bool + Send + Sync>,
    pub keyed_radio: KeyedRadioOf,
    pub calls: mpsc::Sender<RoomCall>,
    pub outgoing: mpsc::Sender<OutgoingRadioCall>,
    pub ports: Ports,
    /// The address of this node's RTP ports.
    pub address: IpAddr,
    pub tasks: TaskTracker,
}

impl fmt::Debug for RadioDialler {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RadioDialler(…)")
    }
}

type LegEnds = (mpsc::Receiver<RemoteLegCommand>, mpsc::Sender<RemoteLegEvent>);

impl RadioDialler {
    pub(super) fn dial(&self, order: DialOrder) -> Result<Leg, NotPlaced> {
        let DialOrder { dial, from, offer, fallback_offer, .. } = order;
        let offer = fallback_offer.filter(|_| !has_g711(&offer)).unwrap_or(offer);
        let ((caller, caller_ends), (leg, radio_ends)) = (self.leg(), self.leg());
        let (number, address) = (dial.number, self.address);
        let call = RoomCall { id: None, number, from, offer, address, leg };
        self.calls.try_send(call).map_err(|_| NotPlaced::Full)?;
        self.tasks.spawn(join(caller_ends, radio_ends));
        Ok(caller)
    }

    /// The leg, offer and address that stand for a calling radio. Without a port, a place in the
    /// queue or G.711 they are its own, and it is not keyed.
    pub(crate) fn stand_in(&self, radio: RoomCall) -> (Leg, String, IpAddr) {
        let place = self.outgoing.try_reserve().ok().filter(|_| has_g711(&radio.offer));
        let Some((place, port)) = place.zip(self.ports.pair().ok()) else {
            return (radio.leg, radio.offer, radio.address);
        };
        let ((caller, caller_ends), (called, called_ends)) = (self.leg(), self.leg());
        let (call, offer) = OutgoingRadioCall::new(radio, called, port);
        place.send(call);
        self.tasks.spawn(join(caller_ends, called_ends));
        (caller, offer, self.address)
    }

    fn leg(&self) -> (Leg, LegEnds) {
        let ((events, heard), (orders, commands)) =
            (mpsc::channel(QUEUE_MAX), mpsc::channel(QUEUE_MAX));
        let call = RemoteCall::new(0, self.address, heard, orders, mpsc::channel(1).0);
        (Leg::Radio(call), (commands, events))
    }
}

/// What one end is told to do, the other hears. It ends with either.
async fn join((mut of_caller, to_caller): LegEnds, (mut of_radio, to_radio): LegEnds) {
    let mut is_answered = false;
    loop {
        let (command, to) = tokio::select! {
            command = of_caller.recv() => (command, &to_radio),
            command = of_radio.recv() => (command, &to_caller),
        };
        let event = match command {
            Some(RemoteLegCommand::Ring { code, sdp }) => {
                RemoteLegEvent::Ringing { code, sdp: sdp.unwrap_or_default() }
            }
            Some(RemoteLegCommand::Answer { sdp }) => {
                is_answered = true;
                RemoteLegEvent::Answered { sdp }
            }
            Some(RemoteLegCommand::Refuse { code, .. }) if is_answered => {
                RemoteLegEvent::ReinviteRejected { code }
            }
            Some(RemoteLegCommand::Refuse { code, reason }) => {
                RemoteLegEvent::Refused { code, reason }
            }
            Some(RemoteLegCommand::Reinvite { sdp }) => RemoteLegEvent::Reinvite { sdp },
            Some(RemoteLegCommand::AcceptReinvite { sdp }) => {
                RemoteLegEvent::ReinviteAccepted { sdp }
            }
            Some(RemoteLegCommand::Info { content_type, body }) => {
                RemoteLegEvent::Info { content_type, body }
            }
            Some(RemoteLegCommand::HangUp { .. }) | None => {
                RemoteLegEvent::Ended { why: CloseReason::HungUp }
            }
        };
        let is_last =
            matches!(event, RemoteLegEvent::Ended { .. } | RemoteLegEvent::Refused { .. });
        // An end that does not listen has gone, and the closed queue says so to the other.
        if to.try_send(event).is_err() || is_last {
            return;
        }
    }
}

/// A call from a radio, which the talk groups connect with the called party.
pub struct OutgoingRadioCall {
    /// From the radio, to what it has dialled.
    pub radio: RoomCall,
    pub(crate) called: Leg,
    pub(crate) media: TalkMedia,
    pub(crate) port: MediaPort,
}

impl OutgoingRadioCall {
    /// `called` leads to the exchange, which is to be given the offer that is returned.
    fn new(radio: RoomCall, called: Leg, port: MediaPort) -> (Self, String) {
        let mut media = TalkMedia::new(port.address());
        let offer = media.offer();
        (Self { radio, called, media, port }, offer)
    }
}
