//! Those who come by themselves: whoever dials a group or a radio, a console's talk line, and the
//! members of the life before.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::timeout;
use weir_core::config::sip::SipConfig;
use weir_media::call::{CallerAuthentication, Declined, Origin, RoomCall, RoutingDecision};
use weir_media::leg::RadioDialler;
use weir_media::rtp::Ports;
use weir_media::talk::{OutgoingRadioCall, SavedTalkMember};
use weir_model::both;
use weir_model::directory::{Keying, Numbering, RadioKind};
use weir_rules::talk::TALK_CODE;

use super::members::MemberState;
use super::ringing::RING_TIMEOUT;
use super::roster::MemberOrigin;
use super::view::{SharedTalkView, TalkView};
use super::{Talk, TalkSetup};

const WAITING_CALLS_MAX: usize = 256;
/// A little longer than the radio is rung.
const RADIO_TIMEOUT: Duration = RING_TIMEOUT.saturating_add(Duration::from_secs(2));
const NO_MEMBER: &str = both!(
    "本机不是该通话组的成员，请联系调度员",
    "this telephone is not a member of that talk group; ask a dispatcher"
);
const ENDED: &str = both!("该临时组或桥接已结束", "that temporary group or bridge has ended");
const RADIO_OFFLINE: &str = both!(
    "电台网关未连接，请检查其电源和注册",
    "the radio's gateway is not connected; check its power and registration"
);

fn declined(code: u16, reason: &str) -> Declined {
    Declined { code, reason: reason.into() }
}

/// The calls that the exchange hands over.
pub(crate) struct TalkArrivals {
    calls: mpsc::Receiver<RoomCall>,
    outgoing: mpsc::Receiver<OutgoingRadioCall>,
}

/// The other end of a [`RadioDialler`].
pub struct TalkWiring {
    pub ports: Ports,
    pub(crate) arrivals: TalkArrivals,
    pub view: SharedTalkView,
}

/// How the exchange reaches radios, and they the exchange.
pub(crate) fn radios(
    given: &TalkSetup<'_>,
    ours: &SipConfig,
    ports: Ports,
    view: SharedTalkView,
) -> (RadioDialler, TalkWiring) {
    let ((to_calls, calls), (to_outgoing, outgoing)) =
        (mpsc::channel(WAITING_CALLS_MAX), mpsc::channel(WAITING_CALLS_MAX));
    let (numbering, known) = (given.config.numbering(), view.clone());
    let keyed_radio = move |device: &str, caller_id: Option<&str>| {
        let directory = known.current().directory.clone();
        let number = directory.radio_behind(&numbering, device, caller_id)?;
        (directory.radio(&number)?.kind != RadioKind::Satellite).then_some(number)
    };
    let arrivals = TalkArrivals { calls, outgoing };
    let wiring = TalkWiring { ports: ports.clone(), arrivals, view: view.clone() };
    let dialler = RadioDialler {
        is_radio: Arc::new(move |number| {
            let view = view.current();
            // Only a conference calls a talk group.
            view.has_radio(number) || view.directory.talk_group(number).is_some()
        }),
        keyed_radio: Arc::new(keyed_radio),
        calls: to_calls,
        outgoing: to_outgoing,
        ports,
        address: ours.listen.ip(),
        tasks: given.tasks.clone(),
    };
    (dialler, wiring)
}

/// Where a telephone of this site is led that dials a talk group. `None`: it dials something else.
pub(crate) fn route(
    view: &TalkView,
    numbering: &Numbering,
    origin: Origin<'_>,
    dialled: &str,
) -> Result<Option<RoutingDecision>, Declined> {
    let Origin::Here { number: device, proof, caller_id } = origin else { return Ok(None) };
    let typed = numbering.read(dialled).map_or(dialled.to_owned(), |number| number.digits);
    let number = typed.trim_end_matches('#').to_owned();
    if number == TALK_CODE && proof == CallerAuthentication::SignedIn {
        return Ok(Some(RoutingDecision::TalkGroup { number, from: None }));
    }
    let Some(group) = view.groups.groups.get(&number) else {
        return if number.starts_with(TALK_CODE) { Err(declined(404, ENDED)) } else { Ok(None) };
    };
    let from = view.directory.radio_behind(numbering, device, caller_id);
    let member = from.as_deref().unwrap_or(device);
    if !group.admits(&view.directory, member) || view.groups.is_removed(member, &number) {
        return Err(declined(403, NO_MEMBER));
    }
    Ok(Some(RoutingDecision::TalkGroup { number, from }))
}

/// While it lives, the radio is wanted on the line.
struct RadioCaller<'a>(&'a Talk, String);

impl<'a> RadioCaller<'a> {
    fn new(talk: &'a Talk, radio: &str) -> Self {
        let mut roster = talk.roster();
        *roster.callers.entry(radio.to_owned()).or_default() += 1;
        roster
            .attempts
            .retain(|number, last| number != radio || last.state == MemberState::Ringing);
        roster.place_again(radio);
        talk.changes.notify_waiters();
        Self(talk, radio.to_owned())
    }

    async fn connected(&self) -> Result<(), Declined> {
        let Self(talk, radio) = self;
        loop {
            let changed = talk.changes.notified();
            let state = talk.roster().line_state(radio);
            match state {
                MemberState::Listening => return Ok(()),
                MemberState::Idle | MemberState::Ringing => changed.await,
                MemberState::Busy => return Err(declined(486, "")),
                MemberState::NotRegistered => return Err(declined(480, RADIO_OFFLINE)),
                _ => return Err(declined(480, "")),
            }
        }
    }
}

impl Drop for RadioCaller<'_> {
    fn drop(&mut self) {
        let (Self(talk, radio), mut roster) = (&*self, self.0.roster());
        roster.callers.get_mut(radio).into_iter().for_each(|callers| *callers -= 1);
        roster.callers.retain(|_, callers| *callers > 0);
        roster.place_again(radio);
        talk.changes.notify_waiters();
    }
}

impl Talk {
    /// Ports bound how many there are.
    pub(crate) async fn answer_all(self: Arc<Self>, mut arrivals: TalkArrivals) {
        loop {
            tokio::select! {
                Some(call) = arrivals.calls.recv() => self.tasks.spawn(self.clone().answer(call)),
                Some(out) = arrivals.outgoing.recv() => self.tasks.spawn(self.clone().connect(out)),
                else => return,
            };
        }
    }

    async fn connect(self: Arc<Self>, call: OutgoingRadioCall) {
        let (radio, dialled) = (call.radio.from.clone(), call.radio.number.clone());
        let connected = self.stop.run_until_cancelled(self.thread.connect(call)).await;
        let Some([gateway, called]) = connected.flatten() else { return };
        let (wanted, origin) =
            (RadioCaller::new(&self, &radio), MemberOrigin::Caller(radio.clone()));
        let called = async {
            self.serve(called, dialled, origin).await;
            drop(wanted);
        };
        tokio::join!(biased; self.serve(gateway, radio, MemberOrigin::Rung), called);
    }

    async fn answer(self: Arc<Self>, call: RoomCall) {
        let (from, number) = (call.from.clone(), call.number.clone());
        let caller = self.view().has_radio(&number).then(|| RadioCaller::new(&self, &number));
        let is_conference = self.view().directory.room_at(&from).is_some();
        let origin = match caller {
            Some(_) => MemberOrigin::Caller(number),
            None if number == TALK_CODE => MemberOrigin::Console,
            None if is_conference => MemberOrigin::Conference(number),
            None => MemberOrigin::Dialled(number),
        };
        let ready = async {
            let Some(caller) = &caller else { return Ok(()) };
            let connected =
                self.stop.run_until_cancelled(timeout(RADIO_TIMEOUT, caller.connected()));
            connected.await.and_then(Result::ok).unwrap_or_else(|| Err(declined(480, "")))
        };
        if let Some(member) = self.thread.answer(call, ready).await {
            self.serve(member, from, origin).await;
        }
    }

    /// Goes on with the members of the life before, or of the site's other node. Nobody is rung
    /// until they are back.
    pub(crate) fn inherit(self: &Arc<Self>, members: Vec<SavedTalkMember>) {
        self.roster().resuming += members.len();
        for saved in members {
            let (talk, number) = (self.clone(), saved.talk_member.clone());
            let origin = saved.dialled.clone().map_or(MemberOrigin::Rung, MemberOrigin::Dialled);
            self.tasks.spawn(async move {
                // Only a new call is sure to find such a transmitter off.
                let is_keyed_by_dtmf = talk
                    .view()
                    .directory
                    .radio(&number)
                    .is_some_and(|one| one.keying == Keying::Dtmf);
                let member = match talk.thread.resume(saved).await {
                    Some(member) if is_keyed_by_dtmf => {
                        member.hang_up();
                        None
                    }
                    member => member,
                };
                let served = async {
                    if let Some(member) = member {
                        talk.serve(member, number, origin).await;
                    }
                };
                // The first has put it on the roster by the time that the second runs.
                tokio::join!(biased; served, async { talk.roster().resuming -= 1 });
            });
        }
    }
}
