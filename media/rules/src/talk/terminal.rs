//! One terminal: when it asks for the floor, what becomes of its request, and what it hears.

mod listening;

use std::collections::{BTreeMap, VecDeque};

use schemars::JsonSchema;
use serde::Serialize;
use weir_model::directory::{Radio, RadioKind, Reception};
use weir_model::id::SiteId;

use super::burst::{QueuedFrame, SpeechQueue, TalkBurst};
use super::floor::{FloorRequest, FloorSource};
use super::group::GroupState;
use super::microphone::Microphone;
use super::tones::Notice;
use super::transmitter::Transmitter;
use super::{BurstEnd, EndedBurst, Membership, TalkEvent, TalkIo, TerminalId, TerminalKind};
use crate::paging::VoiceFrame;

/// A console repeats each second that its key is down.
const KEY_REPEAT_TIMEOUT_MS: u64 = 2_500;
/// The release of a key overtakes the voice before it.
const KEY_RELEASE_DELAY_MS: u64 = 200;
/// A telephone that sends no sound for two seconds may have lost its power, and gives the floor
/// back. It may also just suppress silence, so its key stays down and its next sound asks again.
const SOUNDLESS_TICKS_MAX: usize = 100;
const GRANT_TIMEOUT_MS: u64 = 8_000;
/// An announcement waits for a whole turn of somebody else.
const ANNOUNCEMENT_GRANT_TIMEOUT_MS: u64 = 90_000;
/// After the emergency key, a radio's turns are urgent for so long.
const EMERGENCY_DURATION_MS: u64 = 30_000;
/// And nothing is sent to it for so long, since it cannot be heard while it transmits.
const EMERGENCY_LISTENING_DURATION_MS: u64 = 5_000;
/// An answer goes to the group that was heard within this time.
const TALK_BACK_TIMEOUT_MS: u64 = 10_000;
const RECENT_KEYS_MAX: usize = 8;

pub(super) type GroupStates = BTreeMap<String, GroupState>;

/// What the person at a key is shown.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum KeyState {
    #[default]
    Idle,
    Waiting,
    Speaking,
    Denied,
    Preempted,
    TimedOut,
    /// The console has stopped saying that the key is down.
    Lapsed,
}

/// What all terminals use at one tick.
pub(super) struct TickState<'a> {
    pub(super) now_ms: u64,
    pub(super) site: &'a SiteId,
    pub(super) groups: &'a mut GroupStates,
    pub(super) events: &'a mut Vec<TalkEvent>,
    pub(super) last_id: &'a mut u64,
    /// Other sites or screens may have to be told.
    pub(super) is_changed: &'a mut bool,
}

#[derive(Debug)]
struct HeldKey {
    group: String,
    /// `None`: until it is pressed again.
    until_ms: Option<u64>,
    is_released: bool,
}

impl HeldKey {
    fn release(&mut self, now_ms: u64) {
        (self.until_ms, self.is_released) = (Some(now_ms + KEY_RELEASE_DELAY_MS), true);
    }
}

#[derive(Debug)]
pub(super) struct GroupPart {
    pub(super) membership: Membership,
    turn: Option<TalkBurst>,
    /// Its time ran out, and it has not fallen silent since: a stuck key, perhaps.
    is_locked_out: bool,
    was_denied: bool,
    /// When the group was heard last.
    heard_ms: Option<u64>,
}

/// A talk group's endpoint: its floor requests and what it hears.
#[derive(Debug)]
pub(super) struct Terminal {
    id: TerminalId,
    pub(super) number: String,
    /// `None`: an announcement.
    pub(super) kind: Option<TerminalKind>,
    pub(super) parts: Vec<GroupPart>,
    microphone: Option<Box<Microphone>>,
    pub(super) transmitter: Option<Box<Transmitter>>,
    key: Option<HeldKey>,
    /// Since the key was pressed or the last packet came. A console repeats its key instead.
    soundless_ticks: usize,
    pub(super) key_state: KeyState,
    /// A console's newest press, and its group.
    pub(super) press: (u64, Option<String>),
    emergency_until_ms: u64,
    listens_until_ms: u64,
    /// At the last tick.
    has_word: bool,
    recent_keys: String,
    notice: VecDeque<VoiceFrame>,
    /// DTMF keys from the other end of the call, tick by tick.
    passed_keys: VecDeque<(char, u8)>,
}

impl Terminal {
    pub(super) fn new(id: TerminalId, number: String, kind: Option<TerminalKind>) -> Self {
        let mut terminal = Self {
            id,
            number,
            kind: None,
            parts: Vec::new(),
            microphone: None,
            transmitter: None,
            key: None,
            soundless_ticks: 0,
            key_state: KeyState::Idle,
            press: (0, None),
            emergency_until_ms: 0,
            listens_until_ms: 0,
            has_word: false,
            recent_keys: String::new(),
            notice: VecDeque::new(),
            passed_keys: VecDeque::new(),
        };
        kind.into_iter().for_each(|kind| terminal.set_kind(kind));
        terminal
    }

    pub(super) fn set_kind(&mut self, kind: TerminalKind) {
        if let TerminalKind::Radio(radio) = &kind
            && self.kind.as_ref() != Some(&kind)
        {
            let mut microphone = Microphone::of_radio(radio);
            microphone
                .set_squelch(|_| self.microphone.as_ref().is_some_and(|one| one.is_squelch_open));
            self.microphone = Some(microphone.into());
            let transmitter = self.transmitter.take().unwrap_or_default();
            self.transmitter = (radio.kind != RadioKind::Satellite).then_some(transmitter);
        }
        self.kind = Some(kind);
    }

    fn radio(&self) -> Option<&Radio> {
        match &self.kind {
            Some(TerminalKind::Radio(radio)) => Some(radio),
            _ => None,
        }
    }

    /// Turns in the groups that it stays in go on.
    pub(super) fn set_memberships(&mut self, memberships: Vec<Membership>, tick: &mut TickState) {
        for at in 0..self.parts.len() {
            let group = self.parts.get(at).map(|part| &part.membership.group);
            if memberships.iter().all(|one| Some(&one.group) != group) {
                self.end_turn(at, BurstEnd::Left, tick);
            }
        }
        let mut before = std::mem::take(&mut self.parts);
        for membership in memberships {
            let at = before.iter().position(|part| part.membership.group == membership.group);
            self.parts.push(match at {
                Some(at) => GroupPart { membership, ..before.swap_remove(at) },
                None => GroupPart {
                    membership,
                    turn: None,
                    is_locked_out: false,
                    was_denied: false,
                    heard_ms: None,
                },
            });
        }
        if self.parts.iter().any(|part| part.membership.is_by_voice) {
            self.microphone.get_or_insert_with(|| Microphone::of_telephone().into());
        } else if self.radio().is_none() {
            self.microphone = None;
        }
        let is_gone =
            |key: &mut HeldKey| self.parts.iter().all(|part| part.membership.group != key.group);
        if self.key.take_if(is_gone).is_some() {
            self.key_state = KeyState::Preempted;
        }
    }

    /// An announcement has all its speech from the start.
    pub(super) fn announce(&mut self, speech: VecDeque<QueuedFrame>, tick: &mut TickState) {
        self.ask(0, speech, tick);
    }

    /// A telephone that has yet to press its key only listens.
    pub(super) fn wants_sound(&self) -> bool {
        self.microphone.is_some()
            || self.key.is_some()
            || matches!(self.kind, Some(TerminalKind::Console))
    }

    pub(super) fn has_turn(&self) -> bool {
        self.parts.iter().any(|part| part.turn.is_some())
    }

    /// Where a telephone's words go.
    fn selected(&self, now_ms: u64) -> Option<&String> {
        let speaking = self.parts.iter().find(|part| part.turn.is_some());
        let is_recent = |part: &&GroupPart| {
            part.heard_ms.is_some_and(|at_ms| now_ms < at_ms + TALK_BACK_TIMEOUT_MS)
        };
        let heard = || self.parts.iter().filter(is_recent).max_by_key(|part| part.heard_ms);
        let part = speaking.or_else(heard).or(self.parts.first());
        part.map(|part| &part.membership.group)
    }

    /// A console's key. Requests may overtake each other, so a press that is over stays over.
    pub(super) fn set_key(
        &mut self,
        (press, group, is_emergency): (u64, Option<String>, bool),
        tick: &mut TickState,
    ) {
        let (now_ms, is_new) = (tick.now_ms, press > self.press.0);
        if press < self.press.0 {
            return;
        }
        if is_new {
            (self.press, self.emergency_until_ms) = ((press, group.clone()), 0);
            self.key = None;
            self.key_state = KeyState::Idle;
            *tick.is_changed = true;
        }
        match (group, &mut self.key) {
            (Some(group), _) if is_new => {
                self.hold_key(group, Some(now_ms + KEY_REPEAT_TIMEOUT_MS), tick);
            }
            (Some(_), Some(key)) if !key.is_released => {
                key.until_ms = Some(now_ms + KEY_REPEAT_TIMEOUT_MS);
            }
            (None, Some(key)) if !key.is_released => key.release(now_ms),
            _ => {}
        }
        if is_emergency && self.key.is_some() && self.emergency_until_ms == 0 {
            self.declare_emergency(tick);
        }
    }

    pub(super) fn release_key(&mut self, now_ms: u64) {
        self.key.iter_mut().filter(|key| !key.is_released).for_each(|key| key.release(now_ms));
        self.emergency_until_ms = 0;
    }

    fn hold_key(&mut self, group: String, until_ms: Option<u64>, tick: &mut TickState) {
        *tick.is_changed = true;
        if self.parts.iter().all(|part| part.membership.group != group) {
            return self.notify(KeyState::Denied);
        }
        self.parts.iter_mut().for_each(|part| part.is_locked_out = false);
        // Pressed again while the last words are still played.
        let goes_on = |part: &GroupPart| {
            part.membership.group == group
                && part.turn.as_ref().is_some_and(|turn| turn.granted.is_some())
        };
        if self.parts.iter().any(goes_on) {
            self.key_state = KeyState::Speaking;
        }
        self.key = Some(HeldKey { group, until_ms, is_released: false });
        self.soundless_ticks = 0;
    }

    fn declare_emergency(&mut self, tick: &mut TickState) {
        let is_new = tick.now_ms >= self.emergency_until_ms;
        self.emergency_until_ms = tick.now_ms + EMERGENCY_DURATION_MS;
        let group = self.key.as_ref().map(|key| &key.group).or(self.selected(tick.now_ms));
        if let Some(group) = group.cloned().filter(|_| is_new) {
            tick.events.push(TalkEvent::Emergency { number: self.number.clone(), group });
            self.listens_until_ms = tick.now_ms + EMERGENCY_LISTENING_DURATION_MS;
        }
        for part in &mut self.parts {
            part.is_locked_out = false;
            let group = tick.groups.get_mut(&part.membership.group);
            if let Some((turn, group)) = part.turn.as_mut().zip(group) {
                turn.request.is_emergency = true;
                group.requests.set(FloorSource::Terminal(self.id), Some(turn.request.clone()));
            }
        }
    }

    pub(super) fn press_digit(&mut self, digit: char, tick: &mut TickState) {
        if self.transmitter.is_some() {
            return self.press_radio_digit(digit, tick);
        }
        if self.pass_on(digit, tick) {
            return;
        }
        let (group, is_down) = (
            self.selected(tick.now_ms).cloned(),
            self.key.as_ref().is_some_and(|key| !key.is_released),
        );
        match (digit, group) {
            ('*' | '#', _) if is_down => self.release_key(tick.now_ms),
            ('*', Some(group)) => self.hold_key(group, None, tick),
            ('9', Some(group)) => {
                self.hold_key(group, None, tick);
                self.declare_emergency(tick);
            }
            ('1', _) => {
                self.notice = Notice::Granted.frames().into();
                tick.events.push(TalkEvent::Answered { number: self.number.clone() });
            }
            _ => {}
        }
    }

    /// In a call to or from a radio a key is meant for the other end. Whether it is in one.
    fn pass_on(&self, digit: char, tick: &mut TickState) -> bool {
        let group = self.parts.first().and_then(|part| tick.groups.get_mut(&part.membership.group));
        let call = group.filter(|group| group.setup.sites.is_empty());
        call.map(|call| call.keys.push((self.id, digit))).is_some()
    }

    fn press_radio_digit(&mut self, digit: char, tick: &mut TickState) {
        let (Some(TerminalKind::Radio(radio)), Some(microphone)) =
            (&self.kind, &mut self.microphone)
        else {
            return;
        };
        let [opens, closes] =
            [&radio.squelch_on, &radio.squelch_off].map(|key| key.contains(digit));
        if radio.reception() == Reception::Squelch && (opens || closes) {
            // One key for both is a toggle.
            return microphone.set_squelch(|is_open| opens && !(closes && is_open));
        }
        self.recent_keys.push(digit);
        if self.recent_keys.len() > RECENT_KEYS_MAX {
            self.recent_keys.remove(0);
        }
        if radio.emergency_dtmf.as_ref().is_some_and(|keys| self.recent_keys.ends_with(keys)) {
            self.recent_keys.clear();
            self.declare_emergency(tick);
        }
        self.pass_on(digit, tick);
    }

    /// Takes what was said at this tick, and asks for the floor where that is due.
    pub(super) fn speak(&mut self, frame: Option<VoiceFrame>, tick: &mut TickState) {
        let (now_ms, is_console) = (tick.now_ms, self.kind == Some(TerminalKind::Console));
        if let Some(key) = self.key.take_if(|key| key.until_ms.is_some_and(|until| now_ms >= until))
            && !key.is_released
        {
            *tick.is_changed = true;
            self.notify(if is_console { KeyState::Lapsed } else { KeyState::TimedOut });
        }
        self.soundless_ticks =
            if frame.is_some() || is_console { 0 } else { self.soundless_ticks.saturating_add(1) };
        let said = self.listen(now_ms, frame);
        self.note_word(tick);
        let is_speaking = self.microphone.as_ref().is_some_and(|one| one.is_speaking());
        if !is_speaking && self.key.is_none() {
            let is_clear = self.microphone.as_ref().is_none_or(|one| one.is_clear());
            for part in &mut self.parts {
                (part.is_locked_out, part.was_denied) = (part.is_locked_out && !is_clear, false);
            }
            return;
        }
        let selected = self.selected(now_ms).cloned();
        for at in 0..self.parts.len() {
            let wants = self.wants(at, selected.as_ref());
            let Some(part) = self.parts.get_mut(at).filter(|part| wants && !part.is_locked_out)
            else {
                continue;
            };
            let said = said.or(frame.map(QueuedFrame::from));
            if let Some(turn) = &mut part.turn {
                said.into_iter().for_each(|frame| turn.speech.push(frame));
                continue;
            }
            let microphone = self.microphone.as_ref().filter(|_| self.key.is_none());
            let speech = microphone.map_or(said.into_iter().collect(), |one| one.beginning());
            self.ask(at, speech, tick);
        }
    }

    fn note_word(&mut self, tick: &mut TickState) {
        let has_word = self.microphone.as_ref().is_some_and(|one| one.has_said_a_word());
        let is_new = !std::mem::replace(&mut self.has_word, has_word) && has_word;
        if is_new && !self.parts.iter().any(|part| part.is_locked_out) {
            tick.events.push(TalkEvent::Answered { number: self.number.clone() });
        }
    }

    fn listen(&mut self, now_ms: u64, frame: Option<VoiceFrame>) -> Option<QueuedFrame> {
        let air = self.transmitter.as_deref().zip(self.radio());
        let is_on_air = air.is_some_and(|(transmitter, _)| transmitter.is_on_air());
        let is_guarded = air.is_some_and(|(one, radio)| one.is_guarded(now_ms, radio));
        let microphone = self.microphone.as_mut()?;
        if is_on_air {
            microphone.deafen();
            return None;
        }
        Some(microphone.push(frame, is_guarded))
    }

    fn is_soundless(&self) -> bool {
        self.soundless_ticks >= SOUNDLESS_TICKS_MAX
    }

    /// A radio speaks in all its groups: whoever is on the channel cannot choose.
    fn wants(&self, at: usize, selected: Option<&String>) -> bool {
        let Some(GroupPart { membership, .. }) = self.parts.get(at) else { return false };
        let is_speaking = self.microphone.as_ref().is_some_and(|one| one.is_speaking());
        let is_selected = membership.is_by_voice && selected == Some(&membership.group);
        match &self.key {
            Some(key) => key.group == membership.group && !self.is_soundless(),
            None => is_speaking && (self.transmitter.is_some() || is_selected),
        }
    }

    fn ask(&mut self, at: usize, speech: VecDeque<QueuedFrame>, tick: &mut TickState) {
        let Some(part) = self.parts.get_mut(at) else { return };
        let Some(group) = tick.groups.get_mut(&part.membership.group) else { return };
        let (priority, is_emergency) =
            (part.membership.priority, tick.now_ms < self.emergency_until_ms);
        let is_barred = priority < group.setup.priority_min && !is_emergency;
        let is_outranked = (group.holder.as_ref())
            .is_some_and(|holder| holder.request.rank() >= (is_emergency, priority));
        if self.key.is_some() {
            tick.events.push(TalkEvent::Answered { number: self.number.clone() });
        }
        if self.kind.is_some() && (is_barred || is_outranked) {
            return self.deny(at, tick);
        }
        *tick.last_id = tick.last_id.wrapping_add(1);
        let (id, number, site) = (*tick.last_id, self.number.clone(), tick.site.clone());
        let request = FloorRequest { id, number, site, priority, is_emergency };
        group.requests.set(FloorSource::Terminal(self.id), Some(request.clone()));
        let speech = SpeechQueue::new(speech);
        part.turn = Some(TalkBurst { request, speech, asked_ms: tick.now_ms, granted: None });
        (self.key_state, *tick.is_changed) = (KeyState::Waiting, true);
    }

    /// Whoever speaks on asks again at each tick, and is told once.
    fn deny(&mut self, at: usize, tick: &mut TickState) {
        let Some(part) = self.parts.get_mut(at) else { return };
        let was_denied = std::mem::replace(&mut part.was_denied, true);
        let had_key = self.key.take_if(|key| key.group == part.membership.group).is_some();
        if had_key || !was_denied {
            tick.events.push(TalkEvent::Denied);
            *tick.is_changed = true;
            self.notify(KeyState::Denied);
        }
    }

    fn notify(&mut self, state: KeyState) {
        self.key_state = state;
        let notice = match state {
            // Who asks by speaking is in mid-word.
            KeyState::Speaking if self.key.is_some() => Notice::Granted,
            KeyState::Denied => Notice::Denied,
            KeyState::Preempted | KeyState::TimedOut => Notice::Lost,
            KeyState::Idle | KeyState::Waiting | KeyState::Speaking | KeyState::Lapsed => return,
        };
        match &mut self.transmitter {
            // A tone is worth air time only where somebody's words were cut off.
            Some(one) => one.notice = (state == KeyState::Preempted).then_some(notice),
            None => self.notice = notice.frames().into(),
        }
    }

    /// Plays what has the floor, and ends what has lost it.
    pub(super) fn settle(&mut self, tick: &mut TickState, io: &mut impl TalkIo) {
        if !self.has_turn() {
            return;
        }
        let selected = self.selected(tick.now_ms).cloned();
        for at in 0..self.parts.len() {
            let wants = self.wants(at, selected.as_ref());
            if let Some(end) = self.play(at, wants, tick, io) {
                self.end_turn(at, end, tick);
            }
        }
    }

    fn play(
        &mut self,
        at: usize,
        wants: bool,
        tick: &mut TickState,
        io: &mut impl TalkIo,
    ) -> Option<BurstEnd> {
        let (now_ms, is_announcement) = (tick.now_ms, self.kind.is_none());
        let GroupPart { membership, turn, .. } = self.parts.get_mut(at)?;
        let (turn, group) = (turn.as_mut()?, tick.groups.get_mut(&membership.group)?);
        let holder = group.holder.as_ref();
        let Some(holder) = holder.filter(|holder| holder.request.id == turn.request.id) else {
            let is_outranked = holder.is_some_and(|one| one.request.rank() >= turn.request.rank());
            let (is_lost, timeout_ms) = match (turn.granted, is_announcement) {
                (Some(_), _) => (is_outranked, group.setup.turn_max_ms + GRANT_TIMEOUT_MS),
                (None, true) => (false, ANNOUNCEMENT_GRANT_TIMEOUT_MS),
                (None, false) => (is_outranked, GRANT_TIMEOUT_MS),
            };
            return (is_lost || now_ms >= turn.asked_ms + timeout_ms)
                .then_some(BurstEnd::Preempted);
        };
        let is_new = turn.granted.is_none();
        let (since_ms, _) = *turn.granted.get_or_insert((now_ms, holder.conversation));
        group.frame = turn.speech.pop().map(|frame| frame.samples);
        if let Some(frame) = &group.frame {
            io.record(&membership.group, &self.number, holder.conversation, frame);
        }
        let is_over_time = !is_announcement && now_ms >= since_ms + group.setup.turn_max_ms;
        let is_finished = !wants && turn.speech.is_empty();
        if is_new {
            self.notify(KeyState::Speaking);
        }
        is_finished.then_some(BurstEnd::Released).or(is_over_time.then_some(BurstEnd::TimedOut))
    }

    fn end_turn(&mut self, at: usize, end: BurstEnd, tick: &mut TickState) {
        let keeps_key = end == BurstEnd::Released && self.is_soundless();
        let Some(part) = self.parts.get_mut(at) else { return };
        let Some(turn) = part.turn.take() else { return };
        let group = part.membership.group.clone();
        if let Some(state) = tick.groups.get_mut(&group) {
            state.requests.set(FloorSource::Terminal(self.id), None);
        }
        *tick.is_changed = true;
        if self.kind.is_none() {
            let is_whole = end == BurstEnd::Released;
            tick.events.push(TalkEvent::Announced { terminal: self.id, is_whole });
        }
        let Some((since_ms, conversation)) = turn.granted else { return self.deny(at, tick) };
        (part.is_locked_out, part.was_denied) =
            (end == BurstEnd::TimedOut, end != BurstEnd::Released);
        self.key.take_if(|key| key.group == group && !keeps_key);
        if let Some(key) = self.key.as_mut().filter(|key| key.group == group) {
            // Pauses do not lengthen the time that one press is good for.
            let turn_max_ms = tick.groups.get(&group).map_or(0, |one| one.setup.turn_max_ms);
            key.until_ms.get_or_insert(since_ms + turn_max_ms);
        }
        match end {
            BurstEnd::Preempted => self.notify(KeyState::Preempted),
            BurstEnd::TimedOut => {
                // The signal that closes it may have been lost.
                self.microphone.iter_mut().for_each(|one| one.set_squelch(|_| false));
                self.notify(KeyState::TimedOut);
            }
            BurstEnd::Released | BurstEnd::Left if self.key_state == KeyState::Lapsed => {}
            BurstEnd::Released | BurstEnd::Left => self.key_state = KeyState::Idle,
        }
        let (speaker, is_emergency) = (self.number.clone(), turn.request.is_emergency);
        let ms = tick.now_ms.saturating_sub(since_ms);
        let turn = EndedBurst { group, speaker, conversation, ms, end, is_emergency };
        tick.events.push(TalkEvent::Burst(turn));
    }
}
