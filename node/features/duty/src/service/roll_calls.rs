//! Roll calls: this site calls those of its schedule, and rings its own duty room when it is
//! named. Only telephones of the site are rung, because the question is who is there.

use std::collections::{BTreeSet, VecDeque};
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::password::Password;
use weir_core::records::{RecordChange, Records};
use weir_model::directory::{Action, Contact, Directory, Person};
use weir_model::id::{Extension, PersonId, RecordId, SiteId, WallMs};
use weir_model::journal::EffectResult;
use weir_model::record::RecordState;
use weir_plans::effects::people::person_call::PersonCall;
use weir_rules::roll_call::{
    Attendance, ROLL_CALL_DURATION_MS, RollCall, RollCallEvent, RollCallOrder,
};

use super::{Duty, LOOK_INTERVAL, RETRY_DELAY, RING_TIMEOUT, is_busy};

const MINUTE_DURATION_MS: u64 = 60_000;
const OPEN_MAX: usize = 256;
const TELEPHONES_MAX: usize = 3;
/// How many times each telephone is tried.
const ROUNDS: usize = 2;
const CODE_KEYS_MAX: usize = 16;
const PROMPT: &str =
    "查岗点名。请输入您的登录码，以井号键结束。Roll call. Type your code, then the hash key.";

/// `who`: `None` is the schedule.
pub(crate) async fn call(
    records: &Records,
    id: RecordId,
    sites: Vec<SiteId>,
    who: Option<PersonId>,
) -> Result<(), RecordError> {
    if records.get::<RollCall>(id).await?.order.is_some() {
        return Ok(());
    }
    let called = RollCallEvent::Called { sites: sites.clone() };
    let mut change = RecordChange::<RollCall>::new(id, called).by(who).to(sites);
    change.header.listed = Some(clock_and_random::wall());
    records.write(change).await
}

fn result(
    attendance: Attendance,
    person: Option<&Person>,
    at: Option<&Extension>,
) -> RollCallEvent {
    let (person, number) = (person.map(|one| one.id.clone()), at.map(ToString::to_string));
    RollCallEvent::Result { attendance, person, number }
}

impl Duty {
    pub(crate) async fn follow_roll_calls(&self, stop: &CancellationToken) {
        tokio::join!(self.call_by_schedule(), self.answer_roll_calls(stop));
    }

    async fn call_by_schedule(&self) {
        let mut called = None;
        let mut wakeup = self.sites.wakeup(LOOK_INTERVAL);
        loop {
            wakeup.wait().await;
            let (own, now) = (&self.sites.own, clock_and_random::wall());
            let Some(schedule) = self.directory().duty_schedule(own) else { continue };
            // A schedule names whole minutes.
            let minute = WallMs(now.0 - now.0 % MINUTE_DURATION_MS);
            wakeup.when_clock_leaves(minute..minute.plus_ms(MINUTE_DURATION_MS));
            // A node that was down at the time makes up for it only while it would still run.
            let due =
                schedule.last_roll_call(now).filter(|due| now.since(*due) < ROLL_CALL_DURATION_MS);
            if let Some(due) = due.filter(|due| called != Some(*due) && self.sites.has_devices()) {
                called = Some(due);
                let id = RollCall::scheduled_id(own, due);
                if let Err(error) = call(&self.records, id, schedule.roll_call_sites, None).await {
                    tracing::warn!(%error, "查岗点名未能开始 / the roll call was not begun");
                }
            }
        }
    }

    async fn answer_roll_calls(&self, stop: &CancellationToken) {
        let (mut seen, mut open, mut handled) = (None, Vec::new(), BTreeSet::new());
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL);
        loop {
            wakeup.wait().await;
            let changes = Some(self.changes_of(RollCall::KIND));
            if changes != seen
                && let Ok(read) = self.records.open_to_act_on::<RollCall>(OPEN_MAX).await
            {
                (seen, open) = (changes, read);
                handled.retain(|(id, _)| open.iter().any(|(open, _)| open == id));
            }
            // A roll call ends by the wall clock.
            wakeup.again_if(changes != seen || !open.is_empty());
            for (id, roll_call) in open.iter().filter(|_| self.sites.has_devices()) {
                let Some(order) = &roll_call.order else { continue };
                let is_over = roll_call.is_over(clock_and_random::wall());
                if !handled.insert((*id, is_over)) {
                    continue;
                }
                if !is_over {
                    self.answer(*id, roll_call, order, stop).await;
                } else if order.site == self.sites.own {
                    let closed = RecordChange::<RollCall>::new(*id, RollCallEvent::Closed);
                    self.records.write_or_log(closed.to(order.sites.clone())).await;
                }
            }
        }
    }

    /// Judged by this site's own copy of the directory.
    fn is_called_by(&self, order: &RollCallOrder) -> bool {
        let (directory, own) = (self.directory(), &self.sites.own);
        let may_call = |who: &PersonId| directory.best_role(who, Action::Page, own).is_ok();
        order.sites.contains(own)
            && (order.who.as_ref().is_some_and(may_call)
                || directory.duty_supervisors(own).contains(&order.site))
    }

    async fn answer(
        &self,
        id: RecordId,
        roll_call: &RollCall,
        order: &RollCallOrder,
        stop: &CancellationToken,
    ) {
        let (own, left_ms) = (&self.sites.own, order.until().since(clock_and_random::wall()));
        let change = |event| RecordChange::<RollCall>::new(id, event).to([order.site.clone()]);
        if roll_call.results.contains_key(own) || !self.is_called_by(order) {
            return;
        }
        let is_earlier = self.records.recovery().is_earlier(order.at);
        let event = if roll_call.ringing.contains(own) || is_earlier {
            result(Attendance::Unknown, None, None)
        } else if left_ms > 0
            && self.records.write_for_site(change(RollCallEvent::Ringing), &self.sites).await
        {
            let left = Duration::from_millis(left_ms.min(ROLL_CALL_DURATION_MS));
            let Some(event) = self.ring_duty_room(Instant::now() + left, stop).await else {
                return;
            };
            event
        } else {
            return;
        };
        let counter = match event {
            RollCallEvent::Result {
                attendance: Attendance::Present | Attendance::Answered,
                ..
            } => &self.counters.answered,
            _ => &self.counters.missed,
        };
        counter.fetch_add(1, Ordering::Relaxed);
        self.records.write_or_log(change(event)).await;
    }

    /// The shift's officers and its leader; without a schedule, all duty people of the site.
    fn expected<'a>(&self, directory: &'a Directory) -> Vec<&'a Person> {
        let team = self.records.on_duty(directory, clock_and_random::wall());
        match team.officers.is_empty() {
            true => directory.duty(&self.sites.own),
            false => team.on_duty().filter_map(|id| directory.people.get(id)).collect(),
        }
    }

    /// `None`: the node stops.
    async fn ring_duty_room(
        &self,
        window_ends: Instant,
        stop: &CancellationToken,
    ) -> Option<RollCallEvent> {
        let (directory, own) = (self.directory(), &self.sites.own);
        let (expected, mut numbers) = (self.expected(&directory), Vec::new());
        numbers.extend(directory.duty_desk(own));
        expected.iter().for_each(|person| directory.telephones(own, person, &mut numbers));
        numbers.truncate(TELEPHONES_MAX);
        let (clips, is_siren) = self.people.spoken(PROMPT.into()).await;
        let mut last = (Attendance::NoTelephone, None);
        let turns = numbers.iter().cycle().take(numbers.len() * ROUNDS);
        let mut turns: VecDeque<_> = turns.map(|number| (number, Instant::now())).collect();
        while let Some((number, due)) = turns.pop_front() {
            stop.run_until_cancelled(tokio::time::sleep_until(due)).await?;
            let (typed, mut keys) = mpsc::channel(CODE_KEYS_MAX);
            let call = PersonCall {
                numbers: &[Contact::Extension(number.clone())],
                clips: clips.clone(),
                is_siren,
                ack: '#',
                typed: Some(typed),
                ring: RING_TIMEOUT,
                attempt: 1,
                window_ends,
                recording: None,
            };
            let ended = self.people.ring(call, stop).await?.0;
            // A busy telephone means that somebody is there, so it is rung again later.
            let again = Instant::now() + RETRY_DELAY;
            if is_busy(&ended)
                && again + RING_TIMEOUT < window_ends
                && turns.iter().all(|(other, _)| *other != number)
            {
                turns.push_back((number, again));
            }
            match ended {
                EffectResult::Done => {
                    let code = std::iter::from_fn(|| keys.try_recv().ok()).collect();
                    match self.identify(&directory, &expected, code).await {
                        (Attendance::WrongCode, _) => last = (Attendance::WrongCode, Some(number)),
                        (attendance, person) => {
                            return Some(result(attendance, person, Some(number)));
                        }
                    }
                }
                EffectResult::Failed { .. } if last.0 == Attendance::NoTelephone => {
                    last = (Attendance::Absent, Some(number));
                }
                EffectResult::Ceased => return None,
                _ => {}
            }
        }
        Some(result(last.0, None, last.1))
    }

    /// By the code with which a person signs in at other telephones.
    async fn identify<'a>(
        &self,
        directory: &Directory,
        expected: &[&'a Person],
        code: String,
    ) -> (Attendance, Option<&'a Person>) {
        let mut is_checked = false;
        for (turn, person) in expected.iter().enumerate() {
            let mut numbers = Vec::new();
            directory.telephones(&self.sites.own, person, &mut numbers);
            let code_of = |number: &Extension| self.numbers.as_ref()?.of(number.as_str()).sign_in;
            let Some(known) = numbers.iter().find_map(code_of) else { continue };
            match self.passwords.check(Password::new(code.clone()), Some(known)).await {
                Ok(true) => return (Attendance::Present, Some(person)),
                // Only the first officer's code is demanded; the others need not have one.
                Ok(false) => is_checked |= turn == 0,
                Err(_) => {}
            }
        }
        (if is_checked { Attendance::WrongCode } else { Attendance::Answered }, None)
    }
}
