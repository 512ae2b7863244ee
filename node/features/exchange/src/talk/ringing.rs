//! Rings whoever is wanted on the line and is not on it. One who could not be rung is pulled in as
//! soon as he can be; one who has declined or hung up is left alone until he is called anew.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use weir_media::call::Dial;
use weir_media::talk::{MemberEnd, RingFailure, TalkDial};
use weir_model::directory::{Dialled, Directory, RadioKind};

use super::Talk;
use super::members::MemberState;
use super::roster::{ConnectedMember, MemberOrigin, RingAttempt, TalkRoster};
use super::view::TalkView;

/// A satellite telephone takes half a minute to ring at all.
pub(crate) const RING_TIMEOUT: Duration = Duration::from_secs(60);
/// Calls that begin at one look, so that an all call is no burst.
const DIALS_AT_ONCE_MAX: usize = 64;
/// Trying a number that is not registered sends nothing.
const REGISTRATION_RETRY_DELAY: Duration = Duration::from_secs(1);
const RETRY_DELAY: Duration = Duration::from_secs(10);
/// For calls through a public network.
const OUTSIDE_RETRY_DELAY: Duration = Duration::from_secs(60);

pub(crate) fn is_permanent(view: &TalkView, number: &str) -> bool {
    view.has_radio(number) && view.groups.permanent(&view.directory, number).next().is_some()
}

impl TalkRoster {
    pub(crate) fn note_left(&mut self, view: &TalkView, gone: &ConnectedMember, end: MemberEnd) {
        // A gateway that hangs up at once is not called every second.
        let delay = match gone.since.elapsed() < RETRY_DELAY && end != MemberEnd::Released {
            true => RETRY_DELAY / 2,
            false => Duration::ZERO,
        };
        let comes_back = end != MemberEnd::HungUp || is_permanent(view, &gone.number);
        let attempt = RingAttempt {
            causes: view.groups.causes(&gone.number).to_vec(),
            state: MemberState::Left,
            retry_at: comes_back.then(|| Instant::now() + delay),
            _ringing: None,
        };
        self.attempts.insert(gone.number.clone(), attempt);
    }

    fn is_due(&self, view: &TalkView, number: &str) -> bool {
        self.attempts.get(number).is_none_or(|last| {
            let is_new = view.groups.causes(number).iter().any(|one| !last.causes.contains(one));
            let is_retry = last.retry_at.is_some_and(|at| at <= Instant::now());
            last.state != MemberState::Ringing && (is_new || is_retry)
        })
    }
}

impl Talk {
    pub(crate) fn reconcile(self: &Arc<Self>) {
        let (mut roster, view) = (self.roster(), self.view());
        self.place(&mut roster, &view);
        if roster.resuming > 0 {
            return;
        }
        let permanent = view.radios.iter().filter(|radio| is_permanent(&view, radio));
        let called = view.groups.called_at(&self.sites.own).chain(roster.callers.keys());
        let mut wanted: BTreeSet<String> = permanent.chain(called).cloned().collect();
        roster.attempts.retain(|number, _| wanted.contains(number));
        for one in roster.connected.values().filter(|one| !one.is_caller()) {
            wanted.remove(&one.number);
        }
        wanted.retain(|number| roster.is_due(&view, number));
        // Those who were never tried come first.
        let mut due: Vec<String> = wanted.into_iter().collect();
        due.sort_by_key(|number| roster.attempts.get(number).map(|last| last.retry_at));
        for number in due.into_iter().take(DIALS_AT_ONCE_MAX) {
            let (order, ringing) = (self.dial_member(&view, &number), self.stop.child_token());
            let attempt = RingAttempt {
                causes: view.groups.causes(&number).to_vec(),
                state: MemberState::Ringing,
                retry_at: None,
                _ringing: Some(ringing.clone().drop_guard()),
            };
            roster.attempts.insert(number.clone(), attempt);
            let talk = self.clone();
            self.tasks.spawn(async move {
                match ringing.run_until_cancelled(talk.thread.ring(&order)).await {
                    Some(Ok(member)) => talk.serve(member, number, MemberOrigin::Rung).await,
                    Some(Err(failure)) => talk.note_failure(&number, failure),
                    None => {}
                }
            });
        }
    }

    fn note_failure(&self, number: &str, failure: RingFailure) {
        let (mut roster, view) = (self.roster(), self.view());
        let is_inside =
            view.directory.extensions.contains_key(number) || is_permanent(&view, number);
        let retry_delay = if is_inside { RETRY_DELAY } else { OUTSIDE_RETRY_DELAY };
        let (state, delay) = match failure {
            RingFailure::NotRegistered => {
                (MemberState::NotRegistered, Some(REGISTRATION_RETRY_DELAY))
            }
            RingFailure::Unreachable => (MemberState::Unreachable, Some(retry_delay)),
            RingFailure::Busy => (MemberState::Busy, Some(retry_delay)),
            RingFailure::NoAnswer => (MemberState::NoAnswer, None),
            RingFailure::Refused => (MemberState::Refused, None),
        };
        let delay = delay.or(is_permanent(&view, number).then_some(RETRY_DELAY));
        if let Some(attempt) = roster.attempts.get_mut(number) {
            (attempt.state, attempt.retry_at) = (state, delay.map(|delay| Instant::now() + delay));
        }
        self.changes.notify_waiters();
    }

    /// How a telephone, a radio or a number outside is reached from here, the best way first.
    pub fn dials(&self, directory: &Directory, number: &str) -> Vec<Dial> {
        let dial = |number: &str, dial, at| Dial { number: number.to_owned(), dial, at };
        match directory.route(&self.numbering, &self.sites.own, number) {
            Dialled::Local(number) => vec![dial(number.as_str(), None, None)],
            Dialled::Elsewhere { site, number } => vec![dial(number.as_str(), None, Some(site))],
            Dialled::Outside { number, trunks } => {
                trunks.iter().map(|line| dial(line.as_str(), Some(number.clone()), None)).collect()
            }
            _ => Vec::new(),
        }
    }

    fn dial_member(&self, view: &TalkView, number: &str) -> TalkDial {
        let (directory, radio) = (&view.directory, view.directory.radio(number));
        let dials = match radio.as_ref().and_then(|one| one.through.as_ref().zip(one.dial.clone()))
        {
            Some((through, dial)) => {
                vec![Dial { number: through.to_string(), dial: Some(dial), at: None }]
            }
            None => self.dials(directory, number),
        };
        let caused = view.groups.causes(number).last().map(|cause| &cause.group);
        let from = caused.or(view.groups.groups_of(number).next()).map_or(number, String::as_str);
        let name = view.groups.groups.get(from).map(|group| group.settings.name.clone());
        TalkDial {
            dials,
            from: from.to_owned(),
            from_name: name.unwrap_or_default(),
            ring_timeout: RING_TIMEOUT,
            is_intercom: radio.is_none_or(|radio| radio.kind != RadioKind::Satellite),
        }
    }
}
