//! A call that comes in, from a telephone or a console of this site or from another
//! site, until it is known where it leads. It refuses to lead another site's call to
//! a third one.

use tokio::sync::mpsc;
use weir_media_rules::call::Route;
use weir_model::both;
use weir_model::directory::unproven;
use weir_model::id::SiteId;

use super::order::CallOrder;
use super::parts::CallParts;
use super::routing::{CallerAuthentication, NODE_STOPPING, Origin, RoutingDecision};
use super::task::caller::{Caller, DeclinedCaller};
use crate::fax::IncomingFax;
use crate::intersite;
use crate::leg::{Leg, RoomCall};
use crate::refusal::Declined;
use crate::softphone;

/// What a call begins with (RFC 3261 §8.1.1.6).
const MAX_FORWARDS: u8 = 70;
/// Shortest number of another network.
const CALLER_ID_MIN: usize = 3;

/// Instead of its caller's name, a call through another site's line brings the number.
fn is_number(name: &str) -> bool {
    let digits = name.strip_prefix('+').unwrap_or(name);
    digits.len() >= CALLER_ID_MIN && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// An incoming call that is not routed yet.
#[derive(Debug)]
pub(super) enum CallArrival {
    Here(Box<weir_sip::IncomingCall>),
    Remote(intersite::IncomingRemoteCall),
    Console(softphone::ConsoleIncoming),
}

impl CallArrival {
    pub(super) fn from(&self) -> &str {
        match self {
            Self::Here(incoming) => &incoming.from,
            Self::Remote(incoming) => &incoming.from,
            Self::Console(incoming) => &incoming.from,
        }
    }

    pub(super) fn to(&self) -> &str {
        match self {
            Self::Here(incoming) => &incoming.to,
            Self::Remote(incoming) => &incoming.to,
            Self::Console(incoming) => &incoming.to,
        }
    }

    fn origin(&self) -> Origin<'_> {
        match self {
            Self::Here(incoming) => Origin::Here {
                number: &incoming.from,
                proof: if incoming.unauthenticated {
                    CallerAuthentication::Nothing
                } else {
                    CallerAuthentication::Password
                },
                caller_id: incoming.caller_id.as_deref(),
            },
            // Its person has signed in, and the number is that person's.
            Self::Console(incoming) => Origin::Here {
                number: &incoming.from,
                proof: CallerAuthentication::SignedIn,
                caller_id: None,
            },
            Self::Remote(incoming) => Origin::Site {
                node: incoming.node,
                number: &incoming.from,
                caller_id: Some(&*incoming.from_name).filter(|name| is_number(name)),
            },
        }
    }

    /// Whether a device of this site calls that has shown its password.
    pub(super) fn is_proven_telephone(&self) -> bool {
        matches!(self, Self::Here(incoming) if !incoming.unauthenticated)
    }

    fn turned(self, code: u16, reason: &str) -> Box<DeclinedCaller> {
        self.declined(Declined { code, reason: reason.into() })
    }

    fn declined(self, declined: Declined) -> Box<DeclinedCaller> {
        let (leg, offer) = match self {
            Self::Here(incoming) => (Leg::Sip(incoming.call), incoming.offer),
            Self::Remote(incoming) => (Leg::Remote(incoming.call), String::new()),
            Self::Console(incoming) => (Leg::Console(incoming.call), String::new()),
        };
        Box::new(DeclinedCaller { leg, offer, declined, at_limit: false })
    }

    /// Asks where it leads. `None`: to a room, which has it now.
    pub(super) fn resolve_route(
        self,
        parts: &CallParts,
    ) -> Result<Option<Caller>, Box<DeclinedCaller>> {
        let led = match (parts.router)(self.origin(), self.to()) {
            Ok(led) => led,
            Err(declined) => return Err(self.declined(declined)),
        };
        match led {
            RoutingDecision::Room { number } => {
                let absent = both!("本节点不承载会商", "this node holds no conferences");
                self.hand_over(&parts.rooms, number, absent).map(|()| None)
            }
            RoutingDecision::Service { code } => {
                self.hand_over(&parts.services, code, NODE_STOPPING).map(|()| None)
            }
            RoutingDecision::TalkGroup { number, from } => {
                let mut arrival = self;
                if let (Self::Here(incoming), Some(from)) = (&mut arrival, from) {
                    incoming.from = from;
                }
                arrival.hand_over(&parts.talk_groups, number, NODE_STOPPING).map(|()| None)
            }
            RoutingDecision::Fax { number } => self.hand_to_fax(parts, number).map(|()| None),
            RoutingDecision::PickUp { numbers } => {
                let words =
                    both!("没有可代接的来电", "no call rings there that could be picked up");
                self.pick_up(parts, &numbers, words).map(|()| None)
            }
            RoutingDecision::Park { place } => {
                let words = both!(
                    "该处没有停泊的通话，请拨 *7 加停泊者的号码",
                    "no call is parked there; dial *7 and the number that parked it"
                );
                self.pick_up(parts, &[place], words).map(|()| None)
            }
            RoutingDecision::Call { route, from_name, at, caller_id, outside_max } => {
                if let Some((code, reason)) = self.barred(parts, &route) {
                    return Err(self.turned(code, reason));
                }
                let radio = self.keyed_radio(parts);
                let mut caller = Caller { outside_max, ..self.caller(route, from_name, at) };
                if let Some((from, radios)) = radio.zip(parts.dialler.radios.as_ref()) {
                    let Caller { offer, address, leg, .. } = caller;
                    let radio = RoomCall {
                        id: None,
                        number: caller.dialled.clone(),
                        from,
                        offer,
                        address,
                        leg,
                    };
                    (caller.leg, caller.offer, caller.address) = radios.stand_in(radio);
                }
                Ok(Some(match caller_id {
                    Some(from) => Caller { trunk_number: Some(caller.from), from, ..caller },
                    None => caller,
                }))
            }
        }
    }

    fn keyed_radio(&self, parts: &CallParts) -> Option<String> {
        let Self::Here(incoming) = self else { return None };
        (parts.dialler.radios.as_ref()?.keyed_radio)(&incoming.from, incoming.caller_id.as_deref())
    }

    fn into_room_call(self, number: String) -> RoomCall {
        let id = match &self {
            Self::Console(incoming) => Some(incoming.id),
            Self::Here(_) | Self::Remote(_) => None,
        };
        let (from, offer, address, leg) = match self {
            Self::Here(incoming) => {
                (incoming.from, incoming.offer, incoming.source.ip(), Leg::Sip(incoming.call))
            }
            Self::Remote(incoming) => {
                let address = incoming.call.peer();
                (incoming.from, incoming.offer, address, Leg::Remote(incoming.call))
            }
            Self::Console(incoming) => {
                let address = incoming.call.peer();
                (incoming.from, incoming.offer, address, Leg::Console(incoming.call))
            }
        };
        RoomCall { id, number, from, offer, address, leg }
    }

    fn hand_over(
        self,
        to: &mpsc::Sender<RoomCall>,
        number: String,
        absent: &str,
    ) -> Result<(), Box<DeclinedCaller>> {
        to.try_send(self.into_room_call(number)).map_err(|error| {
            let (call, reason) = match error {
                mpsc::error::TrySendError::Full(call) => (
                    call,
                    both!(
                        "同时拨入的人过多，请稍后再拨",
                        "too many callers at once; try again later"
                    ),
                ),
                mpsc::error::TrySendError::Closed(call) => (call, absent),
            };
            DeclinedCaller::of_leg(call.leg, 480, reason)
        })
    }

    fn hand_to_fax(self, parts: &CallParts, number: String) -> Result<(), Box<DeclinedCaller>> {
        let Self::Here(incoming) = self else {
            let words = both!(
                "这是传真号码，请用传真机拨打",
                "this is a fax number; dial it from a fax machine"
            );
            return Err(self.turned(488, words));
        };
        let weir_sip::IncomingCall { from: device, caller_id, offer, call, .. } = *incoming;
        let from = caller_id.unwrap_or_else(|| device.clone());
        let fax = IncomingFax { number, from, device, offer, leg: Leg::Sip(call) };
        parts.faxes.try_send(fax).map_err(|refused| {
            let words = both!("传真占线，请稍后再发", "the fax is busy; try again later");
            DeclinedCaller::of_leg(refused.into_inner().leg, 486, words)
        })
    }

    /// Connects whoever calls with whoever rings one of these numbers.
    fn pick_up(
        self,
        parts: &CallParts,
        numbers: &[String],
        reason: &str,
    ) -> Result<(), Box<DeclinedCaller>> {
        let only = match &self {
            Self::Console(incoming) => incoming.parked,
            Self::Here(_) | Self::Remote(_) => None,
        };
        let call = self.into_room_call(String::new());
        let orders = parts.registry.ringing(numbers, only);
        match orders.as_ref().and_then(|orders| orders.try_reserve().ok()) {
            Some(permit) => {
                permit.send(CallOrder::PickUp(Box::new(call)));
                Ok(())
            }
            None => {
                let offer =
                    if matches!(call.leg, Leg::Sip(_)) { call.offer } else { String::new() };
                let declined = DeclinedCaller::of_leg(call.leg, 404, reason);
                Err(Box::new(DeclinedCaller { offer, ..*declined }))
            }
        }
    }

    /// Why it may not go where it is led.
    fn barred(&self, parts: &CallParts, route: &Route) -> Option<(u16, &'static str)> {
        let mut dials = route.groups.iter().flat_map(|group| &group.numbers);
        let (goes_on, stays) =
            (dials.clone().any(|dial| dial.at.is_some()), dials.any(|dial| dial.at.is_none()));
        match self {
            Self::Remote(_) if goes_on => Some((
                482,
                both!("跨站来话不能再转第三站", "a call between two sites is led to no third"),
            )),
            Self::Here(_) | Self::Console(_)
                if goes_on && !stays && parts.dialler.intersite.is_none() =>
            {
                Some((
                    480,
                    both!(
                        "本节点尚不能跨站通话，请改用电台或外线",
                        "this node does not call between sites; use the radio or an outside line"
                    ),
                ))
            }
            Self::Here(_) | Self::Remote(_) | Self::Console(_) => None,
        }
    }

    fn caller(self, route: Route, from_name: String, at: Option<SiteId>) -> Caller {
        match self {
            Self::Console(incoming) => Caller {
                id: Some(incoming.id),
                address: incoming.call.peer(),
                leg: Leg::Console(incoming.call),
                from: incoming.from,
                trunk_number: None,
                from_name,
                dialled: incoming.to,
                offer: incoming.offer,
                emergency: route.emergency,
                max_forwards: MAX_FORWARDS,
                route,
                at,
                outside_max: None,
                charged_to: None,
                rejoin: None,
            },
            Self::Here(incoming) => {
                let incoming = *incoming;
                Caller {
                    id: None,
                    leg: Leg::Sip(incoming.call),
                    from_name: match incoming.unauthenticated {
                        true => {
                            format!("未验证 unverified {}", incoming.source.ip().to_canonical())
                        }
                        false if from_name.is_empty() => incoming.caller_name,
                        false => from_name,
                    },
                    from: match incoming.unauthenticated {
                        true => unproven(&incoming.from, incoming.source.ip()),
                        false => incoming.caller_id.clone().unwrap_or(incoming.from.clone()),
                    },
                    trunk_number: incoming.caller_id.map(|_| incoming.from),
                    dialled: incoming.to,
                    offer: incoming.offer,
                    emergency: route.emergency,
                    max_forwards: incoming.max_forwards,
                    address: incoming.source.ip(),
                    route,
                    at,
                    outside_max: None,
                    charged_to: None,
                    rejoin: None,
                }
            }
            Self::Remote(incoming) => Caller {
                id: None,
                address: incoming.call.peer(),
                leg: Leg::Remote(incoming.call),
                from: incoming.from,
                trunk_number: None,
                // What our own directory calls it says more.
                from_name: if from_name.is_empty() { incoming.from_name } else { from_name },
                dialled: incoming.to,
                offer: incoming.offer,
                emergency: route.emergency || incoming.emergency,
                max_forwards: incoming.max_forwards,
                route,
                at,
                outside_max: None,
                charged_to: None,
                rejoin: None,
            },
        }
    }
}
