//! What a terminal hears. A console hears all its groups at once. Anything else hears one, that of
//! the highest speaker, and nothing below its own words.

use super::{GroupStates, Terminal};
use crate::paging::VoiceFrame;
use crate::talk::group::GroupState;
use crate::talk::tones::KEY_TICKS;
use crate::talk::{SILENCE, TalkIo, TalkOutput, TerminalKind};

const PASSED_KEY_TICKS_MAX: usize = 256;

fn add(sum: &mut VoiceFrame, frame: &VoiceFrame, percent: u8) {
    for (sum, sample) in sum.iter_mut().zip(frame) {
        let mixed = i32::from(*sum) + i32::from(*sample) * i32::from(percent) / 100;
        *sum = mixed.clamp(i16::MIN.into(), i16::MAX.into()) as i16;
    }
}

impl Terminal {
    /// Nobody hears himself, even where he is connected twice.
    fn is_own(&self, group: &GroupState) -> bool {
        group.holder.as_ref().is_some_and(|holder| holder.request.number == self.number)
    }

    fn mix(&self, groups: &GroupStates) -> VoiceFrame {
        let (mut sum, mut speakers) = (SILENCE, Vec::new());
        for part in self.parts.iter().filter(|part| part.membership.volume_percent > 0) {
            let group = groups.get(&part.membership.group).filter(|group| !self.is_own(group));
            let Some((group, frame)) = group.and_then(|one| Some((one, one.frame.as_ref()?)))
            else {
                continue;
            };
            // A radio speaks in several groups at once.
            let speaker = group.holder.as_ref().map(|holder| &holder.request.number);
            if speaker.is_none() || !speakers.contains(&speaker) {
                speakers.push(speaker);
                add(&mut sum, frame, part.membership.volume_percent);
            }
        }
        sum
    }

    fn choose<'g>(&mut self, now_ms: u64, groups: &'g GroupStates) -> Option<&'g GroupState> {
        let turns = self.parts.iter().filter_map(|part| part.turn.as_ref());
        let own = turns.map(|turn| turn.request.rank()).max();
        let audible = self.parts.iter().enumerate().rev().filter_map(|(at, part)| {
            let group = groups.get(&part.membership.group).filter(|group| !self.is_own(group))?;
            let rank = group.rank_heard(now_ms).filter(|rank| Some(*rank) > own)?;
            Some(((rank, part.heard_ms), at, group))
        });
        let (_, at, group) = audible.max_by_key(|(order, ..)| *order)?;
        self.parts.get_mut(at)?.heard_ms = Some(now_ms);
        Some(group)
    }

    fn next_passed_key(&mut self, groups: &GroupStates) -> Option<(char, u8)> {
        // Both ends of a call speak by voice.
        let part = self.parts.first().filter(|part| part.membership.is_by_voice)?;
        let call = groups.get(&part.membership.group)?;
        for (_, digit) in call.keys.iter().filter(|(from, _)| *from != self.id) {
            if self.passed_keys.len() < PASSED_KEY_TICKS_MAX {
                self.passed_keys.extend((0..KEY_TICKS).map(|nth| (*digit, nth)));
            }
        }
        self.passed_keys.pop_front()
    }

    pub(in crate::talk) fn hear(
        &mut self,
        now_ms: u64,
        groups: &GroupStates,
        io: &mut impl TalkIo,
    ) {
        let mixed;
        let (group, frame) = match self.kind {
            None => return,
            Some(TerminalKind::Console) => {
                mixed = self.mix(groups);
                (None, Some(&mixed))
            }
            Some(_) if self.transmitter.is_some() && now_ms < self.listens_until_ms => (None, None),
            Some(_) => {
                let group = self.choose(now_ms, groups);
                (group, group.and_then(|group| group.frame.as_ref()))
            }
        };
        if let (Some(transmitter), Some(TerminalKind::Radio(radio))) =
            (&mut self.transmitter, &self.kind)
        {
            return io.send(self.id, transmitter.tick(now_ms, radio, group.is_some(), frame));
        }
        if let Some((digit, nth)) = self.next_passed_key(groups) {
            return io.send(self.id, TalkOutput::Key { digit, nth });
        }
        let (mut sound, mut with_notice) = (frame.unwrap_or(&SILENCE), self.notice.pop_front());
        if let Some(notice) = &mut with_notice {
            add(notice, sound, 100);
            sound = notice;
        }
        self.microphone.iter_mut().for_each(|microphone| microphone.note_sent(sound));
        io.send(self.id, TalkOutput::Sound(sound));
    }
}
