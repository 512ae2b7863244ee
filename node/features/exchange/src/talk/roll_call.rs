//! A roll call in a talk group. Each site reports its own members: those who answer at once, and
//! the others when time is up. The calling site asks the question, and closes it when all are
//! there.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, interval_at};
use tokio_util::sync::DropGuard;
use weir_media::talk::Membership;
use weir_model::directory::Codec;
use weir_model::id::RecordId;
use weir_rules::talk::{TalkAttendance, TalkCall, TalkCallEvent, TalkCallKind, TalkCallOrder};

use super::Talk;
use super::members::MemberState;
use super::roster::TalkRoster;
use super::view::TalkView;

const QUESTION: &str = "点名，请按1或讲话。Roll call: press 1, or speak.";
/// For telephones to answer by themselves, and for those who pick up later.
const FIRST_QUESTION_DELAY: Duration = Duration::from_secs(3);
const QUESTION_INTERVAL: Duration = Duration::from_secs(20);
/// In one fact.
const NUMBERS_MAX: usize = 256;

pub(crate) struct LocalRollCall {
    order: TalkCallOrder,
    /// The best that was seen of each of this site's members.
    seen: BTreeMap<String, TalkAttendance>,
    reported: BTreeSet<String>,
    is_closing: bool,
    _question: DropGuard,
}

impl LocalRollCall {
    fn note(&mut self, number: &str, state: MemberState) {
        let attendance = match state {
            MemberState::Listening
            | MemberState::Speaking
            | MemberState::Transmitting
            | MemberState::Left => TalkAttendance::Silent,
            MemberState::Busy => TalkAttendance::Busy,
            MemberState::NoAnswer | MemberState::Refused => TalkAttendance::NoAnswer,
            MemberState::NotRegistered | MemberState::Unreachable => TalkAttendance::NotRegistered,
            MemberState::Idle | MemberState::Ringing => TalkAttendance::Waiting,
        };
        let seen = self.seen.entry(number.to_owned()).or_insert(attendance);
        *seen = attendance.min(*seen);
    }

    fn take_unreported(&mut self, is_over: bool) -> BTreeMap<TalkAttendance, Vec<String>> {
        let mut due: BTreeMap<TalkAttendance, Vec<String>> = BTreeMap::new();
        for (number, seen) in &self.seen {
            if (is_over || *seen == TalkAttendance::Present) && self.reported.insert(number.clone())
            {
                let seen =
                    if *seen == TalkAttendance::Waiting { TalkAttendance::NoAnswer } else { *seen };
                due.entry(seen).or_default().push(number.clone());
            }
        }
        due
    }
}

impl Talk {
    pub(crate) fn note_answer(&self, number: &str) {
        let (mut roster, view) = (self.roster(), self.view());
        for (id, roll_call) in &mut roster.roll_calls {
            if view.groups.causes(number).iter().any(|cause| cause.call == *id) {
                roll_call.seen.insert(number.to_owned(), TalkAttendance::Present);
            }
        }
    }

    pub fn follow_roll_calls(self: &Arc<Self>) {
        let (mut roster, view) = (self.roster(), self.view());
        let mut before = std::mem::take(&mut roster.roll_calls);
        for (id, call) in &view.groups.calls {
            let is_roll_call = |order: &&TalkCallOrder| order.kind == TalkCallKind::RollCall;
            let Some(order) = call.order.as_ref().filter(is_roll_call) else { continue };
            let mut local = before.remove(id).unwrap_or_else(|| self.begin_roll_call(order));
            self.follow_roll_call(&mut local, *id, call, &roster, &view);
            self.report(*id, &mut local, false);
            roster.roll_calls.insert(*id, local);
        }
        before.iter_mut().for_each(|(id, local)| self.report(*id, local, true));
    }

    fn follow_roll_call(
        self: &Arc<Self>,
        local: &mut LocalRollCall,
        id: RecordId,
        call: &TalkCall,
        roster: &TalkRoster,
        view: &TalkView,
    ) {
        let members = view.groups.rung_by(&view.directory, call);
        for (number, _) in members.iter().filter(|(_, site)| **site == self.sites.own) {
            local.note(number, roster.line_state(number));
        }
        let is_complete = members.keys().all(|number| call.answers.contains_key(number));
        if is_complete && local.order.site == self.sites.own && !local.is_closing {
            local.is_closing = true;
            self.write_later(id, local.order.clone(), TalkCallEvent::Closed, Vec::new());
        }
    }

    fn report(self: &Arc<Self>, id: RecordId, local: &mut LocalRollCall, is_over: bool) {
        for (attendance, numbers) in local.take_unreported(is_over) {
            for numbers in numbers.chunks(NUMBERS_MAX) {
                let event = TalkCallEvent::Answered { attendance };
                self.write_later(id, local.order.clone(), event, numbers.to_vec());
            }
        }
    }

    fn begin_roll_call(self: &Arc<Self>, order: &TalkCallOrder) -> LocalRollCall {
        let question = self.stop.child_token();
        if order.site == self.sites.own {
            let asking = self.clone().ask_roll_call(order.group.clone());
            self.tasks.spawn(question.clone().run_until_cancelled_owned(asking));
        }
        LocalRollCall {
            order: order.clone(),
            seen: BTreeMap::new(),
            reported: BTreeSet::new(),
            is_closing: false,
            _question: question.drop_guard(),
        }
    }

    /// Whoever answers may interrupt it.
    async fn ask_roll_call(self: Arc<Self>, group: String) {
        let mut turns = interval_at(Instant::now() + FIRST_QUESTION_DELAY, QUESTION_INTERVAL);
        let agreed = self.sites.agreed.borrow().state.clone();
        let spoken = self.sounds.sentence(&agreed, QUESTION.into()).await;
        let spoken = spoken.unwrap_or_else(weir_media::ivr::beep);
        while let Some(clip) = spoken.get(&Codec::Pcma) {
            turns.tick().await;
            let group = self.view().groups.effective(&group).to_owned();
            let into = Membership { group, priority: 0, volume_percent: 0, is_by_voice: false };
            self.thread.announce(into, clip).await;
            turns.reset();
        }
    }
}
