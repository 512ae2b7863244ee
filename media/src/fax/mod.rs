//! Fax calls: the node answers or dials as a fax machine. The sockets are here, and the modem is in
//! a worker process. Unlike a telephone call, a fax goes straight over one SIP leg, not through the
//! relay, and does not outlive the node.

mod call;
mod stream;
mod worker;

use std::time::Duration;

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
pub use weir_media_rules::fax::{
    DOCUMENT_FILE, FAX_DOCUMENT_MAX_BYTES, FAX_FRAME_MAX_BYTES, FAX_PAGES_MAX, FaxJob, FaxJobError,
    FaxPages, FaxProgress,
};
use weir_media_rules::leg::{Dial, LegEvent};
use weir_sip::ReinvitePolicy;

pub use worker::FaxWorker;

use crate::leg::{DialOrder, Dialler, Leg, Telephones, random_call_id};
use crate::rtp::Ports;
use call::FaxCall;
use stream::FaxStream;
use weir_model::both;

/// Machines that share a line with a telephone answer late.
const RING_TIMEOUT: Duration = Duration::from_secs(60);
const NO_PORTS: &str = both!("线路已满，请稍后再拨", "all lines are taken; try again later");

/// A call to a fax number, not yet answered. Dropped, it is refused.
#[derive(Debug)]
pub struct IncomingFax {
    /// The fax number.
    pub number: String,
    /// Who calls; through a line, as the network behind it says.
    pub from: String,
    /// The telephone or the line that the call comes from.
    pub device: String,
    pub(crate) offer: String,
    pub(crate) leg: Leg,
}

impl IncomingFax {
    pub async fn refuse(self, code: u16, reason: &str) {
        self.leg.refuse(code, reason).await;
    }
}

/// A call to one fax machine.
#[derive(Debug, Clone)]
pub struct FaxDialOrder {
    pub dial: Dial,
    /// The number shown, and its name.
    pub from: String,
    pub from_name: String,
    pub allows_t38: bool,
}

/// How a fax call went.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FaxCallEnd {
    /// Nothing was sent: no line, no port, or nobody registered.
    NotPlaced,
    Refused {
        code: u16,
    },
    NoAnswer,
    Answered {
        is_t38: bool,
        progress: FaxProgress,
    },
}

/// What fax calls are made with; clones are the same.
#[derive(Debug, Clone)]
pub struct FaxCalls {
    pub dialler: Dialler,
    pub ports: Ports,
    pub tasks: TaskTracker,
}

impl FaxCalls {
    /// Returns when the call is over; `stop` ends it. The worker's job is to receive.
    pub async fn receive(
        &self,
        incoming: IncomingFax,
        worker: &mut FaxWorker,
        allows_t38: bool,
        stop: &CancellationToken,
    ) -> FaxCallEnd {
        let IncomingFax { offer, leg, .. } = incoming;
        let Some((stream, mut session)) = FaxStream::open(&self.ports, allows_t38) else {
            leg.refuse(503, NO_PORTS).await;
            return FaxCallEnd::NotPlaced;
        };
        let answer = match offer.is_empty() {
            true => Ok(session.offer_audio()),
            false => session.answer(&offer, false),
        };
        match answer {
            Ok(answer) => leg.answer(answer).await,
            Err(error) => {
                leg.refuse_media(error).await;
                return FaxCallEnd::Refused { code: error.code() };
            }
        }
        FaxCall::new(leg, stream, session, worker, false).run(stop, &self.tasks).await
    }

    /// Returns when the call is over; `stop` ends it. The worker's job is to send.
    pub async fn send(
        &self,
        order: FaxDialOrder,
        worker: &mut FaxWorker,
        stop: &CancellationToken,
    ) -> FaxCallEnd {
        let Some((stream, mut session)) = FaxStream::open(&self.ports, order.allows_t38) else {
            return FaxCallEnd::NotPlaced;
        };
        let id = random_call_id();
        let order = DialOrder {
            id,
            conversation: id.into(),
            dial: order.dial,
            from: order.from,
            from_name: order.from_name,
            came_through: String::new(),
            // For a machine that knows only T.38.
            fallback_offer: session.clone().offer_t38(),
            offer: session.offer_audio(),
            answer_within: RING_TIMEOUT,
            max_forwards: 70,
            reinvites: ReinvitePolicy::Ask,
            emergency: false,
            is_intercom: false,
            is_ordered: false,
            diversion: None,
        };
        let Ok(mut rung) = Telephones::ring(&self.dialler, order, &self.tasks).await else {
            return FaxCallEnd::NotPlaced;
        };
        let answer = loop {
            match stop.run_until_cancelled(rung.next()).await {
                Some(LegEvent::Answered { sdp }) => break sdp,
                Some(LegEvent::Refused { code }) => return FaxCallEnd::Refused { code },
                Some(LegEvent::Lost) => return FaxCallEnd::NotPlaced,
                Some(event) if !event.is_last() => {}
                Some(_) | None => return FaxCallEnd::NoAnswer,
            }
        };
        let Some(leg) = rung.into_answered() else { return FaxCallEnd::NoAnswer };
        if let Err(error) = session.take_answer(&answer) {
            tracing::info!(%error, "a fax call was answered with no media that carry a fax");
            return FaxCallEnd::Answered { is_t38: false, progress: FaxProgress::default() };
        }
        FaxCall::new(leg, stream, session, worker, true).run(stop, &self.tasks).await
    }
}
