//! Somebody is not called, or does not take the call, and others ring in his place: because he
//! has set that for his number, or his telephone says so. They ring by his rights. It refuses
//! circles, and to take emergency calls away from where they ring.

use std::collections::BTreeSet;

use weir_media_rules::call::{
    CallInput, CallSide, DialId, GroupKind, LegEvent, LegId, NotPlaced, RedirectedFrom, Route,
};

use tokio::time::Instant;
use weir_model::directory::StarCode;
use weir_sip::{Diversion, DiversionCause};

use super::CallTask;
use crate::call::registry::Outside;
use crate::call::routing::{CallerAuthentication, Origin, RoutingDecision};
use crate::leg::Leg;

/// Forwardings of one call.
const FORWARDED_MAX: usize = 5;

/// What people have set of the numbers that a call rings.
#[derive(Debug, Default)]
pub(super) struct Redirects {
    /// Those that are forwarded.
    pub(super) forwarded: BTreeSet<String>,
    /// Those that ring for their person, and are given up after a while.
    pub(super) people: BTreeSet<String>,
    pub(super) timers: Vec<NoAnswerTimer>,
    /// Who has led the call on last, and why.
    pub(super) last: Option<Diversion>,
}

/// A number that rings for its person, and is given up then.
#[derive(Debug)]
pub(super) struct NoAnswerTimer {
    pub(super) number: String,
    pub(super) until: Instant,
    to: String,
    /// The number is not given up: this is its person's mobile.
    is_mobile: bool,
}

impl CallTask {
    /// What a line is told of a caller who came through a line himself. Unless a person has
    /// forwarded him, whoever transferred him leads him on, or the number that he dialled.
    pub(super) fn diversion(&self) -> Option<Diversion> {
        self.trunk_number.as_ref()?;
        let transfer = self.rejoin.as_ref().and_then(|rejoin| rejoin.transfer.as_ref());
        let by = transfer.and_then(|one| one.sender()).unwrap_or(&self.dialled).to_owned();
        let cause = DiversionCause::Unconditional;
        Some(self.redirects.last.clone().unwrap_or(Diversion { by, cause }))
    }

    /// Notes why the call is led on, if it is.
    fn diverted(
        &mut self,
        by: &str,
        cause: DiversionCause,
        input: Option<CallInput>,
    ) -> Option<CallInput> {
        if input.is_some() {
            self.redirects.last = Some(Diversion { by: by.to_owned(), cause });
        }
        input
    }

    /// Its telephone names another one in its place.
    pub(super) fn redirect(&mut self, leg: CallSide, to: &str) -> CallInput {
        let number = self.legs.number_of(leg).map(str::to_owned);
        // It has said its last.
        let is_remote = matches!(self.legs.remove(leg), Some(Leg::Remote(_)));
        // Nobody takes the calls of a group, or for help, with him.
        let is_own = |number: &String| is_remote || self.redirects.people.contains(number.as_str());
        let refused = |leg| CallInput::Leg { leg, event: LegEvent::Refused { code: 480 } };
        match (leg, number.filter(is_own)) {
            (CallSide::Callee(id), Some(number)) => {
                self.forward(&number, to, RedirectedFrom::Leg(id)).unwrap_or_else(|| refused(leg))
            }
            (leg, _) => refused(leg),
        }
    }

    /// A person is called: what he wants instead, if he has set anything.
    pub(super) fn call_person(&mut self, dial: DialId, number: &str) -> Option<CallInput> {
        if self.emergency {
            return None;
        }
        let settings = (self.parts.settings)(number);
        let from = || RedirectedFrom::Dial(dial);
        let always = settings.always.as_ref().and_then(|to| self.forward(number, to, from()));
        if always.is_some() {
            return always;
        }
        if settings.do_not_disturb {
            let busy = settings.busy.as_ref().and_then(|to| self.forward(number, to, from()));
            let why = NotPlaced::DoNotDisturb;
            return busy.or(Some(CallInput::NotPlaced { dial, why }));
        }
        self.wait_for_person(number);
        None
    }

    pub(super) fn wait_for_person(&mut self, number: &str) {
        self.redirects.people.insert(number.to_owned());
        let settings = (self.parts.settings)(number);
        let mut until = Instant::now();
        // The mobile has its time before the mailbox answers.
        for (next, is_mobile) in [(settings.mobile, true), (settings.no_answer, false)] {
            let Some((to, after)) = next else { continue };
            until += after;
            let number = number.to_owned();
            self.redirects.timers.push(NoAnswerTimer { number, until, to, is_mobile });
        }
    }

    /// No telephone of a person can be reached.
    pub(super) fn person_not_placed(&mut self, number: &str, input: CallInput) -> CallInput {
        let CallInput::NotPlaced { dial, why } = &input else { return input };
        if !matches!(why, NotPlaced::NotRegistered | NotPlaced::Unreachable) || self.emergency {
            return input;
        }
        let (from, settings) = (RedirectedFrom::Dial(*dial), (self.parts.settings)(number));
        let mobile =
            settings.mobile.and_then(|(to, _)| self.ring_mobile(number, &to, from.clone()));
        mobile.or_else(|| self.forward(number, &settings.no_answer?.0, from)).unwrap_or(input)
    }

    /// The last telephone of a person is busy, or refuses.
    pub(super) fn person_is_busy(&mut self, leg: LegId, code: u16) -> Option<CallInput> {
        let number = self.legs.number_of(CallSide::Callee(leg))?.to_owned();
        let others = self.legs.callees().values().filter(|(_, other)| *other == number).count();
        if others > 1 || !self.redirects.people.contains(&number) {
            return None;
        }
        let settings = (self.parts.settings)(&number);
        let to = match code {
            486 | 600 | 603 => settings.busy,
            // What many telephones say that want no calls.
            480 => settings.no_answer.map(|(to, _)| to).or(settings.busy),
            _ => None,
        };
        let input = self.forward(&number, &to?, RedirectedFrom::Leg(leg));
        self.diverted(&number, DiversionCause::Busy, input)
    }

    /// When the next one has rung in vain.
    pub(super) fn no_answer_at(&self) -> Option<Instant> {
        self.redirects.timers.iter().map(|one| one.until).min()
    }

    pub(super) fn give_person_up(&mut self) -> Option<CallInput> {
        let now = Instant::now();
        let at = self.redirects.timers.iter().position(|one| one.until <= now)?;
        let NoAnswerTimer { number, to, is_mobile, .. } = self.redirects.timers.remove(at);
        let rings = self.bridge.by().is_none()
            && self.legs.callees().values().any(|(_, other)| *other == number);
        if !rings {
            return None;
        }
        let input = match is_mobile {
            true => self.ring_mobile(&number, &to, RedirectedFrom::Beside(number.clone())),
            false => self.forward(&number, &to, RedirectedFrom::Number(number.clone())),
        };
        self.diverted(&number, DiversionCause::NoAnswer, input)
    }

    fn ring_mobile(&mut self, number: &str, to: &str, from: RedirectedFrom) -> Option<CallInput> {
        if self.from.ends_with(to) {
            return None;
        }
        let mut groups = self.route_by_rights_of(number, to)?.groups;
        if matches!(self.legs.caller(), Some(Leg::Remote(_))) {
            // Another site's caller is not led through the line of a third.
            groups.retain(|group| group.numbers.iter().all(|dial| dial.at.is_none()));
        }
        let input = (!groups.is_empty()).then_some(CallInput::Redirected { from, groups });
        self.diverted(number, DiversionCause::Unconditional, input)
    }

    fn forward(&mut self, number: &str, to: &str, from: RedirectedFrom) -> Option<CallInput> {
        let route = self.forwarded_to(number, to)?;
        let first = route.groups.first();
        let is_elsewhere = first.is_some_and(|group| {
            group.kind == GroupKind::Hotline || group.numbers.iter().all(|dial| dial.at.is_some())
        });
        // Whoever calls from another site is told where to call, so that no call is led through
        // this one. One who talks already has nobody there who would.
        if matches!(self.legs.caller(), Some(Leg::Remote(_)))
            && is_elsewhere
            && self.rejoin.is_none()
        {
            let caller = self.legs.remove(CallSide::Caller)?;
            let to = to.to_owned();
            self.parts.tasks.spawn(async move { caller.refuse(302, &to).await });
            return Some(CallInput::Leg { leg: CallSide::Caller, event: LegEvent::Ended });
        }
        let input = CallInput::Redirected { from, groups: route.groups };
        self.diverted(number, DiversionCause::Unconditional, Some(input))
    }

    fn forwarded_to(&mut self, number: &str, to: &str) -> Option<Route> {
        let is_new = self.redirects.forwarded.len() < FORWARDED_MAX
            && self.redirects.forwarded.insert(number.to_owned());
        // Whoever takes somebody's calls can still reach him, and put others through.
        let transfer = self.rejoin.as_ref().and_then(|rejoin| rejoin.transfer.as_ref());
        let is_deputy = to == self.from || transfer.and_then(|one| one.sender()) == Some(to);
        if self.emergency || !is_new || is_deputy {
            return None;
        }
        self.route_by_rights_of(number, to)
    }

    fn route_by_rights_of(&self, number: &str, to: &str) -> Option<Route> {
        let proof = CallerAuthentication::Password;
        let origin = Origin::Here { number, proof, caller_id: None };
        let to = &*StarCode::sent_on(to, number);
        let (route, outside_max) = match (self.parts.router)(origin, to) {
            Ok(RoutingDecision::Call { route, outside_max, .. }) if !route.needs_rights() => {
                (route, outside_max)
            }
            Ok(_) => return None,
            Err(declined) => {
                let why = declined.reason;
                tracing::info!(number, to, why, "a number is forwarded to where it may not call");
                return None;
            }
        };
        let mut dials = route.groups.iter().flat_map(|group| &group.numbers);
        if dials.any(|dial| self.redirects.forwarded.contains(&dial.number)) {
            tracing::info!(number, to, "numbers are forwarded in a circle");
            return None;
        }
        let charge = outside_max.map(|max| Outside { from: number.to_owned(), max });
        if charge.is_some_and(|charge| !self.parts.registry.charge(self.id, charge)) {
            tracing::info!(number, to, "a number has as many calls outside as it may have");
            return None;
        }
        (!route.emergency).then_some(route)
    }
}
