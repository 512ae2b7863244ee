//! A caller waits in a queue: he hears music and how it stands, while agents are tried for him one
//! after the other. An overflow that reaches nobody costs him nothing: he has his place again.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, timeout};
use weir_core::clock_and_random;
use weir_core::records::RecordChange;
use weir_media::ivr::{IvrEvent, IvrSession};
use weir_media::queue::{CallerFate, RingOutcome, Ticket, TicketAdvice};
use weir_model::directory::{CallQueue, StarCode};
use weir_model::id::{CallId, RecordId};
use weir_model::journal::About;
use weir_model::record::RecordHeader;

use super::call_backs::CALL_BACKS_MAX;
use super::caller::{CallFinder, Handover, HotlineCaller, NOBODY, say};
use super::offering::CallerDisplay;
use super::{Hotline, OwnTicket, now_ms};
use crate::records::queue_calls::{QueueEvent, QueueRecord};

/// The queue's site answers within this, or counts as cut off.
const ADVICE_TIMEOUT: Duration = Duration::from_secs(5);
const FIRST_ANNOUNCEMENT_DELAY: Duration = Duration::from_secs(3);
/// How often a call back is offered where no position is announced.
const CALL_BACK_INTERVAL: Duration = Duration::from_secs(30);
/// Before an overflow that has reached nobody is tried again.
const OVERFLOW_INTERVAL_MS: u64 = 60_000;
/// Nobody waits longer.
const WAIT_TIMEOUT_MS: u64 = 2 * 3_600_000;
/// Beyond these nothing exact is said, so that few sentences have to be spoken.
const AHEAD_MAX: u32 = 20;
const MINUTES_MAX: u32 = 20;
const CALL_BACK_KEY: char = '1';
const CLOSED: &str = "现在是非工作时间，请在工作时间再拨。We are closed. Please call in our hours.";
const FULL: &str = "现在来电过多，请稍后再拨。Too many are waiting. Please call again later.";
const CALL_BACK: &str = "如需回电请按 1，您的位置会保留。To be called back in your turn, press 1.";
const PROMISED: &str = "轮到您时我们会回电，请挂机。We will call you in your turn. Goodbye.";
const NOT_PROMISED: &str = "现在无法登记回电，请继续等待。We cannot call you back. Please hold.";

/// What interrupts the music.
enum WaitEvent {
    /// By this agent, in this call.
    Answered(String, CallId),
    Overflow,
    TooLong,
    WantsCallBack,
    HungUp,
}

fn position_words(advice: &TicketAdvice) -> Vec<String> {
    let position = match advice.ahead {
        0 => "下一位就是您。You are next.".to_owned(),
        1 => "您前面还有 1 位。One caller is ahead of you.".to_owned(),
        ahead @ ..=AHEAD_MAX => format!("您前面还有 {ahead} 位。{ahead} callers are ahead of you."),
        _ => format!("您前面超过 {AHEAD_MAX} 位。More than {AHEAD_MAX} callers are ahead of you."),
    };
    let wait = advice.expected_s.map(|expected_s| match expected_s.div_ceil(60) {
        ..=1 => "预计等待 1 分钟。The wait is about a minute.".to_owned(),
        minutes @ ..=MINUTES_MAX => {
            format!("预计等待 {minutes} 分钟。The wait is about {minutes} minutes.")
        }
        _ => format!("预计等待超过 {MINUTES_MAX} 分钟。The wait is over {MINUTES_MAX} minutes."),
    });
    [position].into_iter().chain(wait).collect()
}

/// One wait in one queue.
struct Wait<'a> {
    queue: &'a CallQueue,
    arrived_ms: u64,
    display: CallerDisplay,
    is_from_other_site: bool,
    /// Where he goes who waits too long, and from when on.
    overflow: Option<String>,
    overflow_ms: u64,
    /// It has been tried: that nobody is signed in is no reason to do so again at once.
    has_overflowed: bool,
    /// From when on a call back is offered; `None`: he cannot have one.
    call_back_ms: Option<u64>,
    is_offered: AtomicBool,
    /// Until then its key is one that was meant for a menu.
    knows_call_back: AtomicBool,
}

impl Wait<'_> {
    async fn try_agents(&self, ticket: &mut OwnTicket, finder: &CallFinder) -> WaitEvent {
        loop {
            let none = TicketAdvice { is_staffed: true, ..TicketAdvice::default() };
            let advice = timeout(ADVICE_TIMEOUT, ticket.next_advice()).await.unwrap_or(none);
            if let Some(agent) = advice.agent {
                self.is_offered.store(true, Ordering::Relaxed);
                let answered = self.offer(ticket, finder, &agent).await;
                self.is_offered.store(false, Ordering::Relaxed);
                match answered {
                    Some(call) => return WaitEvent::Answered(agent, call),
                    None => ticket.fail_offer(),
                }
            }
            let is_removed = !finder.hotline.state().site.queues().contains_key(&ticket.queue);
            let is_deserted = (is_removed || !advice.is_staffed) && !self.has_overflowed;
            if self.overflow.is_some() && (is_deserted || now_ms() >= self.overflow_ms) {
                return WaitEvent::Overflow;
            }
            if is_removed || now_ms().saturating_sub(self.arrived_ms) > WAIT_TIMEOUT_MS {
                return WaitEvent::TooLong;
            }
        }
    }

    async fn offer(&self, ticket: &OwnTicket, finder: &CallFinder, agent: &str) -> Option<CallId> {
        let (mut claimed, order) = ticket.claim(agent, &self.display).await?;
        let call = finder.find().await?.id;
        claimed.outcome = finder.hotline.exchange.offer(call, order, ticket.queue.clone()).await;
        (claimed.outcome == RingOutcome::Answered).then_some(call)
    }

    async fn announce(
        &self,
        hotline: &Hotline,
        session: &mut IvrSession,
        advice: watch::Receiver<Option<TicketAdvice>>,
        greeting: Option<String>,
    ) -> WaitEvent {
        let every = match self.queue.announce_s {
            0 => CALL_BACK_INTERVAL,
            announce_s => Duration::from_secs(announce_s.into()),
        };
        let (mut sentences, mut pause) = (Vec::from_iter(greeting), FIRST_ANNOUNCEMENT_DELAY);
        loop {
            for sentence in sentences.drain(..) {
                if let Some(event) = self.event_of(say(hotline, session, &sentence).await) {
                    return event;
                }
            }
            let until = Instant::now() + std::mem::replace(&mut pause, every);
            while Instant::now() < until {
                let left = until.saturating_duration_since(Instant::now());
                if let Some(event) = self.event_of(session.key(left).await) {
                    return event;
                }
            }
            let advice =
                advice.borrow().clone().filter(|_| !self.is_offered.load(Ordering::Relaxed));
            let Some(advice) = advice else { continue };
            if self.queue.announce_s > 0 {
                sentences = position_words(&advice);
            }
            if self.call_back_ms.is_some_and(|from_ms| from_ms <= now_ms() || !advice.is_staffed) {
                sentences.push(CALL_BACK.into());
                self.knows_call_back.store(true, Ordering::Relaxed);
            }
        }
    }

    fn event_of(&self, event: IvrEvent) -> Option<WaitEvent> {
        let may_leave = self.call_back_ms.is_some()
            && self.knows_call_back.load(Ordering::Relaxed)
            && !self.is_offered.load(Ordering::Relaxed);
        match event {
            IvrEvent::HungUp => Some(WaitEvent::HungUp),
            IvrEvent::Key(CALL_BACK_KEY) if may_leave => Some(WaitEvent::WantsCallBack),
            _ => None,
        }
    }
}

impl HotlineCaller {
    /// Returns the number that he goes to.
    pub(crate) async fn wait_in(&mut self, number: &str, queue: &CallQueue) -> Option<String> {
        let hotline = self.call.hotline.clone();
        let held = self.progress.place.take().filter(|(of, _)| of == number);
        // He has heard its menu meanwhile.
        let has_place = self.is_resumed || (held.is_some() && self.progress.visited.len() > 1);
        let arrived_ms = held.map_or_else(now_ms, |(_, since_ms)| since_ms);
        self.progress.place = Some((number.to_owned(), arrived_ms));
        self.save();
        let mut wait = self.begin_wait(queue, arrived_ms).await?;
        let is_open =
            hotline.directory().is_open(queue.calendar.as_deref(), clock_and_random::wall());
        if !is_open && !has_place {
            self.progress.place = None;
            return self.turn_to(queue.closed.clone().or(wait.overflow), CLOSED).await;
        }
        let (queue, skill) = (number.to_owned(), self.progress.skill.clone());
        let is_local_only = wait.is_from_other_site;
        let ticket = Ticket { queue, arrived_ms, skill, is_local_only, is_call_back: false };
        let Some(mut ticket) = hotline.enter(ticket, has_place) else {
            let fate =
                wait.overflow.as_ref().map_or(CallerFate::TurnedAway, |_| CallerFate::Overflowed);
            self.leave(fate, None, None);
            return self.turn_to(wait.overflow, FULL).await;
        };
        if let Some(menu) =
            wait.queue.menu.as_ref().filter(|menu| !self.progress.visited.contains(*menu))
        {
            let advice = self.session.wait_for(timeout(ADVICE_TIMEOUT, ticket.next_advice())).await;
            let is_surge = |advice: TicketAdvice| advice.ahead >= wait.queue.menu_threshold;
            if advice.and_then(Result::ok).is_some_and(is_surge) && !self.is_resumed {
                return Some(menu.clone());
            }
        }
        self.wait(&mut wait, &mut ticket).await
    }

    async fn begin_wait<'q>(&mut self, queue: &'q CallQueue, arrived_ms: u64) -> Option<Wait<'q>> {
        let call = self.session.wait_for(self.call.find()).await??;
        let mailbox = queue.voicemail.as_ref().map(|number| StarCode::mailbox_of(number.as_str()));
        let overflow =
            queue.then.clone().or(mailbox).filter(|to| !self.progress.visited.contains(to));
        let wait_ms = u64::from(queue.wait_s) * 1_000;
        let is_callable = self.from.bytes().any(|byte| byte.is_ascii_digit())
            && call.line.as_ref() != Some(&self.from)
            && call.at.is_none();
        // Before he is sent elsewhere.
        let call_back_ms = arrived_ms + if overflow.is_some() { wait_ms / 2 } else { wait_ms };
        let words = [&queue.name, &self.from_name, &self.progress.typed].into_iter();
        let name = words.filter(|word| !word.is_empty()).cloned().collect::<Vec<_>>().join(" ");
        let (from, conversation) = (self.from.clone(), call.conversation);
        let wait = Wait {
            queue,
            arrived_ms,
            display: CallerDisplay { from, name, line: call.line.clone(), conversation },
            overflow,
            is_from_other_site: call.at.is_some(),
            overflow_ms: arrived_ms + wait_ms,
            has_overflowed: false,
            call_back_ms: (queue.call_back && is_callable).then_some(call_back_ms),
            is_offered: AtomicBool::new(false),
            knows_call_back: AtomicBool::new(false),
        };
        self.line = call.line;
        Some(wait)
    }

    async fn turn_to(&mut self, next: Option<String>, otherwise: &str) -> Option<String> {
        if next.is_none() {
            self.say_last(otherwise).await;
        }
        next
    }

    async fn wait(&mut self, wait: &mut Wait<'_>, ticket: &mut OwnTicket) -> Option<String> {
        let (finder, hotline) = (self.call.clone(), self.call.hotline.clone());
        let mut greeting = wait.queue.say.clone().filter(|_| !self.is_resumed);
        loop {
            ticket.set_suspended(false);
            let (advice, session, music) =
                (ticket.advice.clone(), &mut self.session, &mut self.music);
            let heard = async {
                if music.is_none() {
                    let agreed = hotline.sites.agreed.borrow().state.clone();
                    let asked = hotline.sounds.waiting_music(&agreed, &hotline.sites.own);
                    *music = session.wait_for(asked).await.flatten();
                }
                session.set_music(music.clone());
                wait.announce(&hotline, session, advice, greeting.take()).await
            };
            let event = tokio::select! {
                biased;
                event = wait.try_agents(ticket, &finder) => event,
                event = heard => event,
            };
            self.session.set_music(None);
            if let Some(next) = self.follow(event, wait, ticket).await {
                return next;
            }
        }
    }

    /// `None`: he waits on. Otherwise with the number that he goes to.
    async fn follow(
        &mut self,
        event: WaitEvent,
        wait: &mut Wait<'_>,
        ticket: &OwnTicket,
    ) -> Option<Option<String>> {
        let left_ms = now_ms();
        if !matches!(event, WaitEvent::Answered(..)) {
            ticket.set_suspended(true);
        }
        let (handover, fate, agent) = match event {
            WaitEvent::Answered(agent, call) => {
                (self.hand_over(call).await, CallerFate::Answered, Some(agent))
            }
            WaitEvent::Overflow => {
                let to = wait.overflow.clone()?;
                let handover = match self.call.hotline.takes_callers(&to) {
                    Some(true) => {
                        self.leave(CallerFate::Overflowed, Some(left_ms), None);
                        return Some(Some(to));
                    }
                    Some(false) => Handover::Failed,
                    None => self.send_on(&to).await,
                };
                (wait.overflow_ms, wait.has_overflowed) = (now_ms() + OVERFLOW_INTERVAL_MS, true);
                // A caller from another site is sent on by that one, which then hangs up here.
                match handover == Handover::HungUp && !wait.is_from_other_site {
                    true => (handover, CallerFate::Abandoned, None),
                    false => (handover, CallerFate::Overflowed, None),
                }
            }
            WaitEvent::TooLong => {
                self.leave(CallerFate::TurnedAway, Some(left_ms), None);
                return Some(self.turn_to(None, NOBODY).await);
            }
            WaitEvent::WantsCallBack => return self.promise(wait).await.then_some(None),
            WaitEvent::HungUp => (Handover::HungUp, CallerFate::Abandoned, None),
        };
        if handover == Handover::Failed {
            return None;
        }
        self.leave(fate, Some(left_ms), agent);
        Some(None)
    }

    /// Whether he will be called back. One who is owed that already keeps his earlier place.
    async fn promise(&mut self, wait: &mut Wait<'_>) -> bool {
        let (hotline, queue) = (self.call.hotline.clone(), self.progress.at.clone());
        let owed = hotline.owed().await.filter(|owed| owed.len() < CALL_BACKS_MAX);
        let is_repeat = owed
            .map(|owed| owed.iter().any(|(_, one)| one.number == self.from && one.queue == queue));
        let waited_ms = now_ms().saturating_sub(wait.arrived_ms);
        let change = is_repeat.map(|is_repeat| {
            self.change(&queue, CallerFate::CallBack, Some(waited_ms), None, is_repeat)
        });
        let is_written = match change {
            Some(change) => hotline.records.write_for_site(change, &hotline.sites).await,
            None => false,
        };
        if !is_written {
            wait.call_back_ms = None;
            say(&hotline, &mut self.session, NOT_PROMISED).await;
            return false;
        }
        self.progress.place = None;
        hotline.state().site.count_caller(&queue, CallerFate::CallBack, Some(waited_ms));
        self.say_last(PROMISED).await;
        true
    }

    /// He gives up his place, if he holds one. `at_ms`: when; `None`: he never waited.
    pub(crate) fn leave(&mut self, fate: CallerFate, at_ms: Option<u64>, agent: Option<String>) {
        let Some((queue, arrived_ms)) = self.progress.place.take() else { return };
        let (hotline, waited_ms) =
            (&self.call.hotline, at_ms.map(|at_ms| at_ms.saturating_sub(arrived_ms)));
        hotline.state().site.count_caller(&queue, fate, waited_ms);
        let change = self.change(&queue, fate, waited_ms, agent, false);
        let records = hotline.records.clone();
        hotline.spawn(async move { _ = records.write_or_log(change).await });
    }

    fn change(
        &self,
        queue: &str,
        fate: CallerFate,
        waited_ms: Option<u64>,
        agent: Option<String>,
        is_repeat: bool,
    ) -> RecordChange<QueueRecord> {
        let (queue, skill, line) =
            (queue.to_owned(), self.progress.skill.clone(), self.line.clone());
        let id = RecordId(clock_and_random::mint().unwrap_or_default());
        let (was_full, waited_ms) = (waited_ms.is_none(), waited_ms.unwrap_or(0));
        RecordChange {
            header: RecordHeader {
                listed: Some(clock_and_random::wall()),
                ..RecordHeader::default()
            },
            texts: vec![self.from.clone(), self.progress.typed.clone()],
            about: Some(About::Conversation(self.progress.conversation)),
            ..RecordChange::new(
                id,
                QueueEvent::Left {
                    queue,
                    fate,
                    waited_ms,
                    agent,
                    skill,
                    line,
                    is_repeat,
                    was_full,
                },
            )
        }
    }
}

impl Hotline {
    /// `None`: it is no queue or menu.
    fn takes_callers(&self, number: &str) -> Option<bool> {
        let directory = self.directory();
        let Some(queue) = directory.queue(number) else {
            return directory.menu(number).map(|_| true);
        };
        let is_open = directory.is_open(queue.calendar.as_deref(), clock_and_random::wall());
        Some(is_open && self.state().site.has_room(number))
    }
}
