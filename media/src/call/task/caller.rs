//! The caller that a call's task begins with, or hands back to be refused.

use std::net::IpAddr;

use weir_media_rules::call::Route;
use weir_model::id::{CallId, ConversationId, SiteId};
use weir_model::text;

use super::rejoin::Rejoin;
use crate::call::registry::Outside;
use crate::leg::Leg;
use crate::refusal::Declined;

/// A caller who is led to telephones.
#[derive(Debug)]
pub(in crate::call) struct Caller {
    pub(in crate::call) leg: Leg,
    /// As it is shown, and can be called.
    pub(in crate::call) from: String,
    /// The number that the site answers for, where that is another one: a line's.
    pub(in crate::call) trunk_number: Option<String>,
    pub(in crate::call) from_name: String,
    pub(in crate::call) dialled: String,
    pub(in crate::call) offer: String,
    pub(in crate::call) emergency: bool,
    pub(in crate::call) max_forwards: u8,
    /// As its person knows it; `None`: it is given one.
    pub(in crate::call) id: Option<CallId>,
    /// Where its signalling comes from; of another site and a console, our own
    /// ports.
    pub(in crate::call) address: IpAddr,
    pub(in crate::call) route: Route,
    /// The other site.
    pub(in crate::call) at: Option<SiteId>,
    /// So many calls outside may this caller have at once, of which this is one.
    pub(in crate::call) outside_max: Option<usize>,
    /// Whose call outside it is, where another one wanted it.
    pub(in crate::call) charged_to: Option<String>,
    /// It is on the line already, and part of that conversation.
    pub(in crate::call) rejoin: Option<(Box<Rejoin>, ConversationId)>,
}

/// Not to be put through; the line is to be refused.
#[derive(Debug)]
pub(in crate::call) struct DeclinedCaller {
    pub(in crate::call) leg: Leg,
    /// SDP, if he is to hear why.
    pub(in crate::call) offer: String,
    pub(in crate::call) declined: Declined,
    /// It has as many calls outside as it may have.
    pub(in crate::call) at_limit: bool,
}

impl DeclinedCaller {
    pub(in crate::call) fn of_leg(leg: Leg, code: u16, reason: &str) -> Box<Self> {
        let declined = Declined { code, reason: reason.into() };
        Box::new(Self { leg, offer: String::new(), declined, at_limit: false })
    }

    pub(in crate::call) fn full(leg: Leg, reason: &str) -> Box<Self> {
        Self::of_leg(leg, 503, reason)
    }

    pub(in crate::call) fn at_limit(leg: Leg, most: Option<usize>) -> Box<Self> {
        let most = most.unwrap_or_default();
        let reason = text!(
            "本机同时拨打外线已达上限（{most} 路），请先挂断一路",
            "this telephone has as many calls outside as it may have ({most}); hang one up first"
        )
        .to_string();
        let declined = Declined { code: 403, reason };
        Box::new(Self { leg, offer: String::new(), declined, at_limit: true })
    }
}

impl Caller {
    /// For the caller and the other party: the last RTP sequence number sent to each, and the
    /// local port that each sends to.
    pub(in crate::call) fn take_media(
        &mut self,
    ) -> ([Option<u16>; 2], [Option<crate::rtp::MediaPort>; 2]) {
        let rejoin = self.rejoin.as_mut().map(|(rejoin, _)| rejoin);
        rejoin.map(|one| (one.heard, std::mem::take(&mut one.ports))).unwrap_or_default()
    }

    /// By which a telephone of this site can be told why it is refused; else empty.
    pub(in crate::call) fn refusal_offer(&self) -> String {
        let is_telephone = matches!(self.leg, Leg::Sip(_)) && self.trunk_number.is_none();
        if is_telephone && !self.emergency { self.offer.clone() } else { String::new() }
    }

    /// What counts towards the calls that this device may have.
    pub(in crate::call) fn own_call_outside(&self) -> Option<Outside> {
        let from = self.charged_to.as_ref().or(self.trunk_number.as_ref()).unwrap_or(&self.from);
        let from = from.clone();
        self.outside_max.map(|max| Outside { from, max })
    }
}
