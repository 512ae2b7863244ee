//! Somebody is rung to speak live in zones. He hears what is wanted of him, and from his first word
//! on the loudspeakers play what he says, until he hangs up or stays silent.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::{Interval, interval};
use tokio_util::sync::CancellationToken;
use weir_media_rules::paging::{LIVE_MAX_MS, VoiceFrame, is_quiet};
use weir_media_rules::talk::{SILENCE, TICK_MS, TalkOutput};
use weir_model::id::ConversationId;

use super::call::{CallChange, RingFailure, TalkCallLeg, TalkDial};
use super::io::SpeakerPart;
use super::{TalkThread, frames};
use crate::audio::{Clip, LiveFeed};
use crate::rtp::mixer::{FramePort, TickContext};

/// Before the first word, and between two.
const SILENCE_TICKS_MAX: u64 = 15_000 / TICK_MS;
/// Loud frames in a row that are a word and no click, and frames that are kept from before it.
const WORD_FRAMES: usize = 3;
const BEFORE_WORD_FRAMES: usize = 12;
/// After the prompt, for its echo to die away.
const ECHO_TICKS: usize = 15;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LiveSpeakerFailure {
    NotReached(RingFailure),
    SaidNothing,
}

struct SpeakerCall {
    call: TalkCallLeg,
    port: FramePort,
    context: TickContext,
    ticks: Interval,
}

impl SpeakerCall {
    /// He hears this frame, and has said that one. `None`: he has hung up.
    async fn exchange(&mut self, frame: &VoiceFrame) -> Option<VoiceFrame> {
        loop {
            let event = tokio::select! {
                event = self.call.leg.next() => event,
                _ = self.ticks.tick() => break,
            };
            if let CallChange::Ended { .. } = self.call.handle(event).await {
                return None;
            }
            let (target, takes_events) = self.call.media.target();
            self.port.set_target(target, takes_events);
        }
        self.context.now_ms += TICK_MS;
        self.port.send(TalkOutput::Sound(frame), &mut self.context);
        Some(self.port.receive(&mut self.context, |_, _| {}).unwrap_or(SILENCE))
    }

    /// Its start, and a little before it.
    async fn first_word(&mut self, prompt: &[Clip]) -> Option<VecDeque<VoiceFrame>> {
        for frame in prompt.iter().flat_map(frames).chain([SILENCE; ECHO_TICKS]).collect::<Vec<_>>()
        {
            self.exchange(&frame).await?;
        }
        let (mut last, mut loud) = (VecDeque::new(), 0);
        for _ in 0..SILENCE_TICKS_MAX {
            let frame = self.exchange(&SILENCE).await?;
            loud = if is_quiet(&frame) { 0 } else { loud + 1 };
            last.push_back(frame);
            last.drain(..last.len().saturating_sub(BEFORE_WORD_FRAMES));
            if loud >= WORD_FRAMES {
                return Some(last);
            }
        }
        None
    }

    async fn feed(&mut self, feed: &LiveFeed, mut part: SpeakerPart) {
        let mut silent_ticks = 0;
        for _ in 0..u64::from(LIVE_MAX_MS) / TICK_MS {
            let Some(frame) = self.exchange(&SILENCE).await else { return };
            silent_ticks = if is_quiet(&frame) { silent_ticks + 1 } else { 0 };
            if silent_ticks >= SILENCE_TICKS_MAX {
                return;
            }
            feed.push(frame);
            part.push(self.context.now_ms, &frame);
        }
    }
}

impl TalkThread {
    /// Returns with his first word. The call goes on until `hang_up` at the latest.
    ///
    /// # Errors
    /// When he did not answer, or said nothing.
    pub async fn ring_speaker(
        &self,
        order: &TalkDial,
        conversation: ConversationId,
        prompt: &[Clip],
        hang_up: CancellationToken,
    ) -> Result<LiveFeed, LiveSpeakerFailure> {
        let (parts, tasks) = (&self.0.parts, &self.0.tasks);
        let no_port = LiveSpeakerFailure::NotReached(RingFailure::Unreachable);
        let port = parts.ports.pair().map_err(|_| no_port)?;
        let call = TalkCallLeg::ring(&parts.dialler, tasks, order, port.address()).await;
        let call = call.map_err(LiveSpeakerFailure::NotReached)?;
        let (mut port, (target, takes_events)) =
            (FramePort::new(port).map_err(|_| no_port)?, call.media.target());
        port.set_target(target, takes_events);
        let (context, ticks) = (TickContext::default(), interval(Duration::from_millis(TICK_MS)));
        let mut speaker = SpeakerCall { call, port, context, ticks };
        let word = speaker.first_word(prompt).await.ok_or(LiveSpeakerFailure::SaidNothing)?;
        let number = order.dials.first().map_or("", |dial| &dial.number);
        let (feed, who) = (LiveFeed::with_chime(), (number, order.from.as_str()));
        let mut part = SpeakerPart::begin(parts.recorder.as_ref(), conversation, who, Vec::new());
        for frame in word {
            feed.push(frame);
            part.push(speaker.context.now_ms, &frame);
        }
        let fed = feed.clone();
        tasks.spawn(async move {
            hang_up.run_until_cancelled(speaker.feed(&fed, part)).await;
            fed.end();
        });
        Ok(feed)
    }
}
