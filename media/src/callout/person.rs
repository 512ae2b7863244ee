//! One call-out from its INVITE to its end. What the rules say is carried out
//! here; nothing is decided.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::callout::{
    Callout, CalloutInput, CalloutOutcome, CalloutOutput, CalloutRules,
};
use weir_media_rules::dtmf;
use weir_media_rules::dtmf::{Collector, DtmfMethod};
use weir_media_rules::leg::{Dial, LegEvent};
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::directory::Codec;
use weir_model::id::ConversationId;
use weir_sip::ReinvitePolicy;

use super::CalloutOrder;
use super::offer::{EVENT_PAYLOAD_TYPE, offer};
use crate::codec::format::Format;
use crate::leg::{DialOrder, Dialler, Telephones, random_call_id};
use crate::packet::RandomStart;
use crate::recording::ActivePart;
use crate::rtp::sdp;
use crate::rtp::sdp::SpeakerAnswer;
use crate::rtp::{
    MediaPort, Player, PlayerCounters, PlayerEvent, PlayerStream, PlayingStream, Ports,
};

/// Keys that nobody took yet: more than anybody presses in a moment.
const KEYS_WAITING_MAX: usize = 16;
/// The announcement goes on for longer than anybody is spoken to.
const PLAYS_MAX: u32 = 64;
/// How long the machine may be asked to wait when it wants nothing.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);

/// Rings, speaks, and comes back when nothing is left of the call.
pub(super) async fn call(
    dialler: &Dialler,
    ports: &Ports,
    tasks: &TaskTracker,
    mut order: CalloutOrder,
    cease: CancellationToken,
) -> CalloutOutcome {
    let pair = match ports.pair() {
        Ok(pair) => pair,
        Err(error) => {
            tracing::warn!(to = order.to, %error, "nobody can be rung");
            return CalloutOutcome::Unreachable;
        }
    };
    if let Some(recording) = &order.recording {
        order.clips.values_mut().for_each(|clip| *clip = recording.with_notice(clip.clone()));
    }
    let offered: Vec<Codec> = order.clips.keys().copied().collect();
    let outgoing = outgoing(&order, &pair, &offered);
    let conversation = outgoing.conversation;
    let mut telephones = match Telephones::ring(dialler, outgoing, tasks).await {
        Ok(telephones) => telephones,
        Err(why) => {
            tracing::info!(to = order.to, ?why, "a person could not be rung");
            return CalloutOutcome::Unreachable;
        }
    };
    let mut person = Person::new(order, conversation, offered, pair, tasks.clone());
    let outcome = person.run(&mut telephones, cease).await;
    // The sound stops before the call does.
    drop(person);
    // A dead line agrees to nothing: dropped, it is hung up without us.
    if outcome != CalloutOutcome::Unreachable {
        telephones.hang_up().await;
    }
    outcome
}

fn outgoing(order: &CalloutOrder, pair: &MediaPort, offered: &[Codec]) -> DialOrder {
    let id = random_call_id();
    DialOrder {
        id,
        conversation: id.into(),
        dial: Dial { number: order.to.clone(), dial: order.dial.clone(), at: None },
        from: order.from.clone(),
        from_name: order.from_name.clone(),
        came_through: String::new(),
        offer: offer(pair.address(), offered),
        fallback_offer: None,
        // The rules give up first.
        answer_within: order.ring + Duration::from_secs(5),
        max_forwards: 70,
        reinvites: ReinvitePolicy::Refuse,
        emergency: false,
        is_intercom: false,
        is_ordered: true,
        diversion: None,
    }
}

struct Person {
    began: Instant,
    rules: Callout,
    order: CalloutOrder,
    offered: Vec<Codec>,
    /// Until they go with the stream.
    pair: Option<MediaPort>,
    /// Where the signalling goes to.
    peer: Option<IpAddr>,
    answer: Option<SpeakerAnswer>,
    /// Dropped, both fall silent.
    sounding: Option<(Player, PlayingStream)>,
    conversation: ConversationId,
    part: Option<ActivePart>,
    keys: Collector,
    /// The far side has sent a key as an event (RFC 4733).
    has_dtmf_events: bool,
    player_events: mpsc::Receiver<PlayerEvent>,
    player_events_in: mpsc::Sender<PlayerEvent>,
    tasks: TaskTracker,
    /// Ends the player with the call.
    player_stops: CancellationToken,
}

impl Drop for Person {
    fn drop(&mut self) {
        self.player_stops.cancel();
    }
}

impl Person {
    fn new(
        order: CalloutOrder,
        conversation: ConversationId,
        offered: Vec<Codec>,
        pair: MediaPort,
        tasks: TaskTracker,
    ) -> Self {
        let clip_ms = order.clips.values().map(|clip| u64::from(clip.ms)).max().unwrap_or(0);
        let ring_ms = u64::try_from(order.ring.as_millis()).unwrap_or(u64::MAX);
        let (is_through_trunk, others) = (order.dial.is_some(), order.others);
        let rules = CalloutRules { ack: order.ack, ring_ms, clip_ms, is_through_trunk, others };
        let (player_events_in, player_events) = mpsc::channel(KEYS_WAITING_MAX);
        Self {
            began: Instant::now(),
            rules: Callout::new(0, rules),
            order,
            offered,
            pair: Some(pair),
            peer: None,
            answer: None,
            sounding: None,
            conversation,
            part: None,
            keys: Collector::default(),
            has_dtmf_events: false,
            player_events,
            player_events_in,
            tasks,
            player_stops: CancellationToken::new(),
        }
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    async fn run(
        &mut self,
        telephones: &mut Telephones,
        cease: CancellationToken,
    ) -> CalloutOutcome {
        loop {
            let wake = match self.rules.next_ms() {
                Some(next_ms) => self.began + Duration::from_millis(next_ms),
                None => Instant::now() + IDLE_INTERVAL,
            };
            let input = tokio::select! {
                biased;
                () = cease.cancelled() => Some(CalloutInput::Stop),
                event = telephones.next() => {
                    self.peer = telephones.peer();
                    self.event(event)
                }
                heard = self.player_events.recv() => self.key(heard),
                () = sleep_until(wake) => Some(CalloutInput::Tick),
            };
            let mut next = input.filter(|input| !self.is_typed(*input));
            while let Some(input) = next.take() {
                for output in self.rules.step(self.now_ms(), input) {
                    match output {
                        CalloutOutput::Speak if self.speak().is_none() => {
                            next = Some(CalloutInput::Unplayable)
                        }
                        CalloutOutput::Refresh => telephones.refresh().await,
                        // Whoever called this hangs up.
                        CalloutOutput::Speak | CalloutOutput::HangUp => {}
                        CalloutOutput::Over(outcome) => return outcome,
                    }
                }
            }
        }
    }

    /// Passes a key on, where the order wants what is typed.
    fn is_typed(&self, input: CalloutInput) -> bool {
        match (input, &self.order.typed) {
            (CalloutInput::Key(key), Some(typed)) if key != self.order.ack => {
                // More keys than it holds are no code.
                let _ = typed.try_send(key);
                true
            }
            _ => false,
        }
    }

    fn event(&mut self, event: LegEvent) -> Option<CalloutInput> {
        match event {
            LegEvent::Ringing { code: 180, .. } => Some(CalloutInput::Ringing),
            LegEvent::Trying | LegEvent::Ringing { .. } => Some(CalloutInput::Trying),
            LegEvent::Answered { sdp } => Some(self.answered(&sdp)),
            LegEvent::Refused { code } => Some(CalloutInput::Refused { code }),
            LegEvent::NoAnswer => Some(CalloutInput::NoAnswer),
            LegEvent::Ended
            | LegEvent::CompletedElsewhere
            | LegEvent::Lost
            | LegEvent::Forgotten => Some(CalloutInput::Ended),
            LegEvent::Info { content_type, body } => {
                let now_ms = self.now_ms();
                let key = dtmf::info::read(&content_type, &body)?;
                let held_ms = u64::from(key.duration_ms);
                self.keys
                    .record(now_ms, key.digit, DtmfMethod::Info, held_ms)
                    .map(CalloutInput::Key)
            }
            LegEvent::Acked { .. }
            | LegEvent::Reinvite { .. }
            | LegEvent::ReinviteAccepted { .. }
            | LegEvent::ReinviteRejected { .. } => None,
        }
    }

    fn key(&mut self, event: Option<PlayerEvent>) -> Option<CalloutInput> {
        match event? {
            // Who has told a key as an event needs no tones, which speech may feign.
            PlayerEvent::Digit { method: DtmfMethod::Tone, .. } if self.has_dtmf_events => None,
            PlayerEvent::Digit { digit, method, .. } => {
                self.has_dtmf_events |= method == DtmfMethod::Event;
                self.keys.record(self.now_ms(), digit, method, 0).map(CalloutInput::Key)
            }
            PlayerEvent::Began { .. } | PlayerEvent::Receiving { .. } => None,
        }
    }

    fn answered(&mut self, text: &str) -> CalloutInput {
        match sdp::answer(text, &self.offered) {
            Ok(answer) => {
                self.answer = Some(answer);
                CalloutInput::Answered
            }
            Err(error) => {
                tracing::warn!(to = self.order.to, %error, "an answer cannot be spoken to");
                CalloutInput::Unplayable
            }
        }
    }

    /// `None`: there is nothing to speak with.
    fn speak(&mut self) -> Option<()> {
        let answer = self.answer?;
        let clip = self.order.clips.get(&answer.codec)?.clone();
        let player = Player::start(
            self.player_events_in.clone(),
            Arc::new(PlayerCounters::default()),
            &self.tasks,
            self.player_stops.clone(),
        );
        let kind = Format::of(answer.codec).kind();
        let stream = PlayerStream {
            call: 0,
            ports: self.pair.take()?,
            rtp_to: answer.rtp,
            rtcp_to: answer.rtcp,
            nat_address: self.peer,
            payload_type: answer.payload_type,
            sound: clip.into(),
            times: PLAYS_MAX,
            first: first(),
            dtmf_formats: Some(vec![
                (answer.payload_type, kind),
                (EVENT_PAYLOAD_TYPE, PayloadKind::Event),
            ]),
        };
        let recording = self.order.recording.as_ref();
        self.part = recording.and_then(|one| one.begin(&self.order, self.conversation));
        let taps = [0, 1].map(|party| self.part.as_ref().map(|part| part.tap(party)));
        let sounding = player.play_tapped(stream, taps).ok();
        self.sounding = sounding.map(|sounding| (player, sounding));
        self.sounding.is_some().then_some(())
    }
}

/// Where the stream's numbers begin (RFC 3550 §5.1).
pub(crate) fn first() -> RandomStart {
    let mut bytes = [0; 10];
    // A source of chance that fails leaves zeros, and an announcement that sounds.
    let _zeros_will_do = getrandom::fill(&mut bytes);
    let [a, b, c, d, e, f, g, h, i, j] = bytes;
    RandomStart {
        ssrc: u32::from_be_bytes([a, b, c, d]),
        seq: u16::from_be_bytes([e, f]),
        timestamp: u32::from_be_bytes([g, h, i, j]),
    }
}
