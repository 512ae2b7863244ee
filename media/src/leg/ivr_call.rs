//! A call to the node itself: the leg that the exchange holds, and the end that an IVR answers.

use tokio::sync::mpsc;
use tokio::time::{Duration, Instant, sleep, timeout_at};
use weir_media_rules::intersite::{RemoteLegCommand, RemoteLegEvent};
use weir_media_rules::leg::NotPlaced;
use weir_model::id::CallId;

use super::dial::DialOrder;
use super::saved::PORT_POLL_INTERVAL;
use super::{IvrSlot, Leg, SavedIvrCall, random_call_id};
use crate::intersite::RemoteCall;
use crate::rtp::{MediaPort, Ports};

/// Commands and events of one call that were not looked at yet.
const QUEUE_MAX: usize = 16;
const ADOPT_TIMEOUT: Duration = Duration::from_secs(1);

/// Where calls go that the node answers.
#[derive(Debug, Clone)]
pub struct IvrDialler {
    pub ports: Ports,
    pub calls: mpsc::Sender<IvrCall>,
}

impl IvrDialler {
    pub(crate) fn dial(&self, order: DialOrder) -> Result<Leg, NotPlaced> {
        let DialOrder { id, dial, from, from_name, offer, fallback_offer, .. } = order;
        let offers = [Some(offer), fallback_offer].into_iter().flatten().collect();
        let (leg, call) = self.ends(id, dial.number, from);
        self.calls.try_send(IvrCall { from_name, offers, ..call }).map_err(|_| NotPlaced::Full)?;
        Ok(leg)
    }

    /// The host may take until `deadline` to close the port of a process that was killed.
    pub(crate) async fn adopt(
        &self,
        saved: SavedIvrCall,
        deadline: Instant,
    ) -> Result<Leg, String> {
        let port = loop {
            match self.ports.reopen(saved.port) {
                Err(_) if Instant::now() < deadline => sleep(PORT_POLL_INTERVAL).await,
                opened => break opened.map_err(|error| error.to_string())?,
            }
        };
        let (leg, call) = self.ends(saved.call, saved.to.clone(), saved.from.clone());
        // Its call may be saved again before anybody holds it.
        call.slot.change(|slot| *slot = Some(saved.clone()));
        let sent = self.calls.send(IvrCall { resumed: Some(Box::new((saved, port))), ..call });
        match timeout_at(Instant::now() + ADOPT_TIMEOUT, sent).await {
            Ok(Ok(())) => Ok(leg),
            _ => Err("nobody takes calls that the node has answered".into()),
        }
    }

    fn ends(&self, call: CallId, to: String, from: String) -> (Leg, IvrCall) {
        let ((events, told), (orders, commands)) =
            (mpsc::channel(QUEUE_MAX), mpsc::channel(QUEUE_MAX));
        let ((status, _), slot) = (mpsc::channel(1), IvrSlot::default());
        let leg = RemoteCall::new(random_session_id(), self.ports.address(), told, orders, status);
        let (from_name, offers, resumed) = Default::default();
        let (leg, ports) = (Leg::Ivr(leg, slot.clone()), self.ports.clone());
        (leg, IvrCall { call, to, from, from_name, offers, ports, events, commands, slot, resumed })
    }
}

pub(crate) fn random_session_id() -> u64 {
    let [a, b, c, d, ..] = random_call_id().0;
    u64::from(u32::from_be_bytes([a, b, c, d]) >> 1)
}

/// A call that rings. Dropped, it is refused.
#[derive(Debug)]
pub struct IvrCall {
    /// The call in which the node is the callee.
    pub call: CallId,
    pub to: String,
    pub from: String,
    pub from_name: String,
    /// SDP, the better one first.
    pub(crate) offers: Vec<String>,
    pub(crate) ports: Ports,
    pub(crate) events: mpsc::Sender<RemoteLegEvent>,
    pub(crate) commands: mpsc::Receiver<RemoteLegCommand>,
    pub(crate) slot: IvrSlot,
    /// Set if the call was answered before a restart or a failover.
    pub(crate) resumed: Option<Box<(SavedIvrCall, MediaPort)>>,
}
