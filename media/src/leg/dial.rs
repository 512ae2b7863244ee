//! Whom this node can call: telephones and consoles of its site, and other sites.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::time::timeout;
use weir_media_rules::leg::{Dial, NotPlaced};
use weir_model::directory::AutoAnswer;
use weir_model::id::{CallId, ConversationId, SiteId};
use weir_sip::{CallError, Diversion, OutgoingCall, ReinvitePolicy, Sip};

use super::ivr_call::IvrDialler;
use super::{Leg, RadioDialler};
use crate::intersite::{IntersiteCalls, OutgoingRemoteCall, RemoteCallError};
use crate::softphone::{Ring, Softphones};

/// How long SIP may take to say whether a call is on its way.
const PLACE_TIMEOUT: Duration = Duration::from_secs(5);

/// Where somebody has signed in, away from the own telephone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HotDesk {
    /// The number of a telephone at this site.
    Telephone(String),
    /// A console of that site.
    Site(SiteId),
}

type DesksOf = dyn Fn(&str) -> Vec<HotDesk> + Send + Sync;

/// Where somebody has signed in who has this number.
#[derive(Clone)]
pub struct HotDeskOf(pub Arc<DesksOf>);

impl fmt::Debug for HotDeskOf {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("HotDeskOf(…)")
    }
}

impl Default for HotDeskOf {
    /// Everybody is at his own telephone.
    fn default() -> Self {
        Self(Arc::new(|_| Vec::new()))
    }
}

/// A call that is about to take an outside line.
#[derive(Debug, Clone)]
pub struct LineRequest {
    pub line: String,
    pub from: String,
    /// It is for help, or a plan or a conference makes it.
    pub is_urgent: bool,
}

/// Says whether a call gets its line, and may make room for it first.
pub trait LineAdmission: fmt::Debug + Send + Sync {
    /// What it gives is held until the call has its channel.
    fn admit(&self, request: LineRequest) -> BoxFuture<'_, Option<Box<dyn Send>>>;
}

/// Places calls to telephones, consoles, radios and other sites. Clones share their state.
#[derive(Debug, Clone)]
pub struct Dialler {
    pub sip: Sip,
    /// Consoles that are telephones. `None`: this node serves none.
    pub phones: Option<Softphones>,
    /// `None`: this node makes no calls to other sites.
    pub intersite: Option<IntersiteCalls>,
    /// Calls that the node itself answers. `None`: it answers none.
    pub ivr: Option<IvrDialler>,
    /// `None`: a radio gateway is called like any telephone.
    pub radios: Option<RadioDialler>,
    /// Telephones that ring beside a number's own.
    pub hot_desks: HotDeskOf,
    /// `None`: whoever comes first gets a line.
    pub lines: Option<Arc<dyn LineAdmission>>,
}

/// A call to one number.
#[derive(Debug, Clone)]
pub(crate) struct DialOrder {
    /// As the person at a console knows it.
    pub(crate) id: CallId,
    pub(crate) conversation: ConversationId,
    pub(crate) dial: Dial,
    /// The number shown, and its name.
    pub(crate) from: String,
    pub(crate) from_name: String,
    /// The line that the caller came in by; empty: none.
    pub(crate) came_through: String,
    /// SDP.
    pub(crate) offer: String,
    /// What a telephone is offered that refuses `offer` for its codecs.
    pub(crate) fallback_offer: Option<String>,
    pub(crate) answer_within: Duration,
    pub(crate) max_forwards: u8,
    pub(crate) reinvites: ReinvitePolicy,
    pub(crate) emergency: bool,
    /// Telephones are asked to answer by themselves.
    pub(crate) is_intercom: bool,
    /// A plan or a conference makes it.
    pub(crate) is_ordered: bool,
    /// `from` called through a line, and is led on.
    pub(crate) diversion: Option<Diversion>,
}

impl From<Sip> for Dialler {
    /// Telephones alone.
    fn from(sip: Sip) -> Self {
        let hot_desks = HotDeskOf::default();
        Self { sip, phones: None, intersite: None, ivr: None, radios: None, hot_desks, lines: None }
    }
}

impl Dialler {
    /// Rings all that has this number, each with a leg of its own; at least one.
    pub(crate) async fn dial(&self, call: DialOrder) -> Result<Vec<Leg>, NotPlaced> {
        if let Some(site) = call.dial.at.clone() {
            return self.dial_remote(site, call);
        }
        let is_radio = |radios: &&RadioDialler| {
            call.dial.dial.is_none() && (radios.is_radio)(&call.dial.number)
        };
        if let Some(radios) = self.radios.as_ref().filter(is_radio) {
            return Ok(vec![radios.dial(call)?]);
        }
        let _admitted = match self.lines.as_ref().filter(|_| call.dial.dial.is_some()) {
            Some(lines) => {
                let (line, from) = (call.dial.number.clone(), call.from.clone());
                let is_urgent = call.emergency || call.is_ordered;
                Some(
                    lines
                        .admit(LineRequest { line, from, is_urgent })
                        .await
                        .ok_or(NotPlaced::Full)?,
                )
            }
            None => None,
        };
        let mut others = self.dial_consoles(&call);
        let is_inside = call.dial.dial.is_none();
        for desk in (self.hot_desks.0)(&call.dial.number).into_iter().filter(|_| is_inside) {
            let there = match desk {
                HotDesk::Telephone(number) => {
                    let dial = Dial { number, ..call.dial.clone() };
                    self.dial_telephones(DialOrder { dial, ..call.clone() }).await
                }
                HotDesk::Site(site) => self.dial_remote(site, call.clone()),
            };
            others.extend(there.into_iter().flatten());
        }
        match self.dial_telephones(call).await {
            Err(_) if !others.is_empty() => Ok(others),
            Ok(telephones) => Ok(telephones.into_iter().chain(others).collect()),
            Err(why) => Err(why),
        }
    }

    /// Those of these numbers for which nothing would ring.
    pub fn unregistered<'a>(&self, mut numbers: BTreeSet<&'a str>) -> BTreeSet<&'a str> {
        let has_console = |number| self.phones.as_ref().is_some_and(|all| all.is_ready(number));
        let rings = |desk: &HotDesk| match desk {
            HotDesk::Telephone(number) => self.sip.is_registered(number),
            HotDesk::Site(_) => true,
        };
        let has_desk = |number| (self.hot_desks.0)(number).iter().any(rings);
        numbers.retain(|number| {
            !(has_console(number) || has_desk(number) || self.sip.is_registered(number))
        });
        numbers
    }

    /// The node itself is called.
    pub(crate) fn dial_ivr(&self, call: DialOrder) -> Result<Vec<Leg>, NotPlaced> {
        let ivr = self.ivr.as_ref().ok_or(NotPlaced::Unreachable)?;
        Ok(vec![ivr.dial(call)?])
    }

    /// Consoles ring beside the telephones of their number.
    fn dial_consoles(&self, call: &DialOrder) -> Vec<Leg> {
        let Some(phones) = self.phones.as_ref().filter(|_| call.dial.dial.is_none()) else {
            return Vec::new();
        };
        let ring = Ring {
            id: call.id,
            to: call.dial.number.clone(),
            from: call.from.clone(),
            from_name: call.from_name.clone(),
            emergency: call.emergency,
            is_ordered: call.is_ordered,
            offer: call.offer.clone(),
        };
        phones.ring(&ring).into_iter().map(Leg::Console).collect()
    }

    async fn dial_telephones(&self, call: DialOrder) -> Result<Vec<Leg>, NotPlaced> {
        let outgoing = OutgoingCall {
            to: call.dial.number,
            dial: call.dial.dial,
            from: call.from,
            from_name: call.from_name,
            auto_answer: AutoAnswer::Device,
            offer: call.offer,
            fallback_offer: call.fallback_offer,
            answer_within: call.answer_within,
            came_through: call.came_through,
            max_forwards: call.max_forwards,
            reinvites: call.reinvites,
            emergency: call.emergency,
            is_intercom: call.is_intercom,
            diversion: call.diversion,
        };
        let placed = async {
            match outgoing.dial {
                // Behind a line is one telephone, however often the line is registered.
                Some(_) => Ok(vec![self.sip.call(outgoing).await?]),
                None => self.sip.call_all(outgoing).await,
            }
        };
        match timeout(PLACE_TIMEOUT, placed).await {
            Ok(Ok(calls)) => Ok(calls.into_iter().map(Leg::Sip).collect()),
            Ok(Err(CallError::NotRegistered(_))) => Err(NotPlaced::NotRegistered),
            Ok(Err(CallError::Unreachable(_))) => Err(NotPlaced::Unreachable),
            Ok(Err(CallError::TooMany(_) | CallError::TooLarge | CallError::Stopped)) | Err(_) => {
                Err(NotPlaced::Full)
            }
        }
    }

    fn dial_remote(&self, site: SiteId, call: DialOrder) -> Result<Vec<Leg>, NotPlaced> {
        let between = self.intersite.as_ref().ok_or(NotPlaced::Unreachable)?;
        // With a number outside, it is that site's line that is dialled through.
        let to = call.dial.dial.unwrap_or(call.dial.number);
        let outgoing = OutgoingRemoteCall {
            site,
            to: to.clone(),
            from: call.from,
            from_name: call.from_name,
            emergency: call.emergency,
            offer: call.offer,
            answer_within: call.answer_within,
            max_forwards: call.max_forwards,
            conversation: call.conversation,
        };
        match between.call(outgoing) {
            Ok(call) => Ok(vec![Leg::Remote(call)]),
            Err(error) => {
                tracing::info!(to, %error, "no call to another site");
                Err(match error {
                    RemoteCallError::NoPeer(_) => NotPlaced::Unreachable,
                    RemoteCallError::TooMany
                    | RemoteCallError::AudioLink(_)
                    | RemoteCallError::Silent
                    | RemoteCallError::Random(_)
                    | RemoteCallError::Stopped => NotPlaced::Full,
                })
            }
        }
    }
}
