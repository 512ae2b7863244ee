//! A conference's telephones: how they are called, answered, asked for a key, put
//! into the room and let go, and what they say meanwhile.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;
use weir_media_rules::conference::{ConferenceInput, Dial, DialId, LegId, MemberEvent, NotPlaced};
use weir_media_rules::dtmf;
use weir_media_rules::dtmf::DtmfMethod;
use weir_media_rules::leg::LegEvent;
use weir_media_rules::sip::reason::Reason;
use weir_media_rules::sip::sdp;
use weir_media_rules::sip::sdp::{SdpError, SdpWriter, Session};
use weir_model::id::{ConferenceId, SiteId};
use weir_sip::ReinvitePolicy;

use super::legs::{ConferenceLeg, OfferedInput, Placing};
use super::site_conferences::ConferenceMessage;
use super::sound;
use super::task::ConferenceTask;
use crate::leg::{DialOrder, Leg, random_call_id};
use crate::rtp::mixer;
use crate::rtp::mixer::config::MixerError;
use crate::rtp::mixer::event::ParticipantKind;
use crate::rtp::mixer::{Prompt, negotiation};

/// For the announcement, before anybody is rung who is to hear it.
const PROMPT_TIMEOUT: Duration = Duration::from_secs(16);
/// The focus gives up first.
const ANSWER_MARGIN_DELAY: Duration = Duration::from_secs(5);

/// Session ids for SDP: a positive number that fits what old phones read it into.
fn session(tag: u64) -> u64 {
    let mut bytes = [0; 4];
    match getrandom::fill(&mut bytes) {
        Ok(()) => u64::from(u32::from_be_bytes(bytes) >> 1),
        // Unlike others of this conference is all that is left.
        Err(_) => tag,
    }
}

impl ConferenceTask {
    /// Nobody hears it, and it hears nobody, until it is told otherwise.
    pub(super) fn open_input(&mut self) -> Result<OfferedInput, MixerError> {
        let tag = self.tag();
        let input = self.room.add(tag, ParticipantKind::Person)?;
        input.deafen(true);
        input.mute(true);
        let at = input.address().ok_or(MixerError::Stopped)?;
        let writer = SdpWriter::new(session(tag), at);
        let offered = negotiation::offered(&writer);
        Ok(OfferedInput { mixer_input: Arc::new(input), tag, writer, offered })
    }

    pub(super) fn dial(
        &mut self,
        id: DialId,
        who: String,
        dial: &Dial,
        ring_ms: u64,
    ) -> Option<ConferenceInput> {
        let mut input = match self.open_input() {
            Ok(input) => input,
            Err(error) => {
                tracing::warn!(who, %error, "nobody can be rung");
                return Some(ConferenceInput::NotPlaced { dial: id, why: NotPlaced::Full });
            }
        };
        let outgoing = DialOrder {
            id: random_call_id(),
            conversation: ConferenceId(self.about.room).into(),
            dial: dial.clone(),
            from: self.about.from.clone(),
            from_name: self.about.from_name.clone(),
            came_through: String::new(),
            offer: input.writer.write(&input.offered),
            fallback_offer: None,
            answer_within: Duration::from_millis(ring_ms) + ANSWER_MARGIN_DELAY,
            max_forwards: 70,
            reinvites: ReinvitePolicy::Ask,
            emergency: false,
            is_intercom: false,
            is_ordered: true,
            diversion: None,
        };
        self.dials.insert(id, Placing { input, who, number: dial.number.clone() });
        let (conferences, own) = (self.conferences.clone(), self.own.clone());
        let (asks, mut prompt) = (self.about.confirm.is_some(), self.prompt.clone());
        let ceased = self.ceased.token().clone();
        self.conferences.tasks.spawn(async move {
            let placed = async {
                if asks {
                    let made = prompt.wait_for(Option::is_some);
                    let _beeps_then = timeout(PROMPT_TIMEOUT, made).await;
                }
                // Never closed; without it there would only be more of a rush.
                let _turn = conferences.placing.acquire().await;
                conferences.dialler.dial(outgoing).await
            };
            let placed = tokio::select! {
                biased;
                () = ceased.cancelled() => Err(NotPlaced::Unreachable),
                placed = placed => placed,
            };
            // Calls that nobody waits for any more are hung up when the message is dropped.
            let _over = own.send(ConferenceMessage::Placed(id, placed)).await;
        });
        None
    }

    pub(super) fn placed(
        &mut self,
        dial: DialId,
        placed: Result<Vec<Leg>, NotPlaced>,
    ) -> ConferenceInput {
        let known = self.dials.remove(&dial);
        let (calls, known) = match (placed, known) {
            (Ok(calls), Some(known)) => (calls, known),
            (Err(why), _) => return ConferenceInput::NotPlaced { dial, why },
            (Ok(_), None) => {
                return ConferenceInput::NotPlaced { dial, why: NotPlaced::Unreachable };
            }
        };
        let Placing { input: at, who, number } = known;
        let mut legs = Vec::new();
        for call in calls {
            let peer = call.peer();
            let leg = self.legs.add(ConferenceLeg::new(call, peer, &number, at.clone()));
            self.leg_members.insert(leg, (who.clone(), std::time::Instant::now()));
            legs.push(leg);
        }
        ConferenceInput::Placed { dial, legs }
    }

    pub(super) async fn answer(&mut self, id: LegId, who: String) {
        self.leg_members.insert(id, (who, std::time::Instant::now()));
        let Some(leg) = self.legs.get_mut(id) else { return };
        if leg.give_back.is_some() {
            leg.waits = true;
            return leg.call.reinvite(leg.input.writer.write(&leg.input.offered)).await;
        }
        let offer = leg.offer.take();
        let agreed = offer.as_ref().and_then(|offer| negotiation::agreed(&offer.audio));
        let text = match (&offer, agreed) {
            (Some(offer), Some(agreed)) => {
                leg.input.writer.follow_offer(offer);
                leg.input.writer.write(&agreed)
            }
            // It called without an offer: its ACK has the answer to ours.
            (_, _) => {
                leg.waits = true;
                leg.input.writer.write(&leg.input.offered)
            }
        };
        leg.call.answer(text).await;
        if let Some(offer) = offer {
            leg.set_target(&offer.audio);
        }
    }

    /// A radio or talk group that was invited by its own number has no mailbox, and the question
    /// would only keep its channel busy. A person who is rung on a radio is asked.
    pub(super) fn needs_key(&self, id: LegId) -> bool {
        let radio = self.legs.get(id).filter(|leg| matches!(leg.call, Leg::Radio(_)));
        radio.zip(self.leg_members.get(&id)).is_none_or(|(leg, (who, _))| leg.number != *who)
    }

    pub(super) fn ask_for_key(&mut self, leg: LegId) {
        self.asked_for_key.insert(leg);
        let prompt = self.prompt.borrow().clone();
        if let Some(leg) = self.legs.get(leg) {
            let beeps = || sound::prompt(&std::collections::BTreeMap::new());
            let prompt: Prompt = prompt.unwrap_or_else(beeps);
            leg.input.mixer_input.prompt(Some(prompt));
        }
    }

    pub(super) fn connect(&mut self, leg: LegId, mute: bool) {
        let asked = self.asked_for_key.remove(&leg);
        let Some(leg) = self.legs.get(leg) else { return };
        let input = &leg.input.mixer_input;
        input.mute(mute);
        input.deafen(false);
        if asked {
            input.prompt(None);
        }
    }

    pub(super) fn hang_up(&mut self, leg: LegId, reason: Option<Reason>) {
        if let Some(mut leg) = self.take_leg(leg) {
            self.end_seat(&mut leg, reason);
            // It takes as long as the far side takes to agree.
            self.conferences.tasks.spawn(leg.call.release(reason));
        }
    }

    pub(super) fn take_leg(&mut self, leg: LegId) -> Option<ConferenceLeg> {
        self.asked_for_key.remove(&leg);
        self.leg_members.remove(&leg);
        self.legs.remove(leg)
    }

    /// Gives up an unusable leg, and reports it to the focus as refused.
    fn fails(&mut self, leg: LegId) -> Vec<ConferenceInput> {
        if !self.give_back(leg) {
            self.hang_up(leg, Some(Reason::NotAcceptable));
        }
        vec![ConferenceInput::Leg { leg, event: MemberEvent::Refused { code: 488 } }]
    }

    fn last(&mut self, leg: LegId, event: MemberEvent) -> Vec<ConferenceInput> {
        drop(self.take_leg(leg));
        vec![ConferenceInput::Leg { leg, event }]
    }

    pub(super) async fn handle_leg_event(
        &mut self,
        leg: LegId,
        event: LegEvent,
    ) -> Vec<ConferenceInput> {
        match event {
            LegEvent::Ringing { .. } => {
                vec![ConferenceInput::Leg { leg, event: MemberEvent::Ringing }]
            }
            LegEvent::Answered { sdp } => self.answered(leg, &sdp).await,
            LegEvent::Refused { code } => self.last(leg, MemberEvent::Refused { code }),
            LegEvent::NoAnswer => self.last(leg, MemberEvent::NoAnswer),
            // Asked how it stands after a change of hands, before which it may have hung up.
            LegEvent::Forgotten if self.is_asked(leg) => self.last(leg, MemberEvent::Ended),
            LegEvent::Lost | LegEvent::Forgotten => self.last(leg, MemberEvent::Lost),
            LegEvent::Ended | LegEvent::CompletedElsewhere => self.last(leg, MemberEvent::Ended),
            LegEvent::Acked { sdp } => self.confirmed(leg, &sdp),
            LegEvent::Reinvite { sdp } => {
                self.changed(leg, &sdp).await;
                Vec::new()
            }
            LegEvent::ReinviteAccepted { sdp } => self.moved(leg, &sdp),
            LegEvent::ReinviteRejected { .. } if self.is_asked(leg) => {
                // All stays as it is.
                if let Some(leg) = self.legs.get_mut(leg) {
                    leg.waits = false;
                }
                Vec::new()
            }
            LegEvent::ReinviteRejected { .. } => {
                let waits = self.legs.get(leg).is_some_and(|leg| leg.waits);
                if waits { self.fails(leg) } else { Vec::new() }
            }
            LegEvent::Info { content_type, body } => {
                let now_ms = self.now_ms();
                let key = dtmf::info::read(&content_type, &body);
                let sits = self.legs.get_mut(leg).filter(|leg| leg.sits());
                let key = key.zip(sits).and_then(|(key, leg)| {
                    leg.pressed(now_ms, key.digit, DtmfMethod::Info, u64::from(key.duration_ms))
                });
                let heard = |key| ConferenceInput::Leg { leg, event: MemberEvent::Key(key) };
                key.map(heard).into_iter().collect()
            }
            LegEvent::Trying => Vec::new(),
        }
    }

    async fn answered(&mut self, id: LegId, sdp: &str) -> Vec<ConferenceInput> {
        let Some(tag) = self.legs.get(id).map(|leg| leg.input.tag) else { return Vec::new() };
        if self.legs.at(tag).is_some_and(|other| other != id) {
            return self.move_over(id).await;
        }
        self.moved_to(id, sdp)
    }

    /// Another contact of the same number has answered before, and sits where
    /// this one was told to send: it gets a place of its own.
    async fn move_over(&mut self, id: LegId) -> Vec<ConferenceInput> {
        let Ok(mut input) = self.open_input() else { return self.fails(id) };
        let text = input.writer.write(&input.offered);
        if let Some(leg) = self.legs.get_mut(id) {
            (leg.input, leg.waits) = (input, true);
            leg.call.reinvite(text).await;
        }
        Vec::new()
    }

    /// The answer to a change of ours.
    fn moved(&mut self, id: LegId, sdp: &str) -> Vec<ConferenceInput> {
        match self.legs.get_mut(id).filter(|leg| leg.waits) {
            Some(leg) => leg.waits = false,
            None => return Vec::new(),
        }
        self.moved_to(id, sdp)
    }

    fn moved_to(&mut self, id: LegId, sdp: &str) -> Vec<ConferenceInput> {
        if self.read_answer(id, sdp) {
            return vec![ConferenceInput::Leg { leg: id, event: MemberEvent::Answered }];
        }
        self.fails(id)
    }

    fn read_answer(&mut self, id: LegId, sdp: &str) -> bool {
        let Some(leg) = self.legs.get_mut(id) else { return true };
        match sdp::read_answer(sdp, &leg.input.offered) {
            Ok(session) => {
                if let Some((_, since)) = self.leg_members.get_mut(&id) {
                    *since = std::time::Instant::now();
                }
                leg.set_target(&session.audio)
            }
            Err(error) => {
                tracing::warn!(number = leg.number, %error, "an answer is of no use");
                false
            }
        }
    }

    /// Its ACK, perhaps with the answer to what we had to offer.
    fn confirmed(&mut self, id: LegId, sdp: &str) -> Vec<ConferenceInput> {
        let Some(leg) = self.legs.get_mut(id).filter(|leg| leg.waits) else { return Vec::new() };
        leg.waits = false;
        let sat = leg.sits();
        // Who sits there already goes on as it was agreed before.
        if self.read_answer(id, sdp) || sat {
            return Vec::new();
        }
        self.hang_up(id, Some(Reason::NotAcceptable));
        vec![ConferenceInput::Leg { leg: id, event: MemberEvent::Ended }]
    }

    /// It wants another session: hold, resume, a new address.
    async fn changed(&mut self, id: LegId, sdp: &str) {
        let Some(leg) = self.legs.get_mut(id) else { return };
        if leg.give_back.is_some() {
            // Its offer has crossed ours (RFC 3261 §14.2).
            return leg.call.refuse(491, "").await;
        }
        let session = match read_offer(sdp) {
            Ok(session) => session,
            // All stays as it is.
            Err(error) => return leg.call.refuse_media(error).await,
        };
        let agreed = session.as_ref().and_then(|session| negotiation::agreed(&session.audio));
        let (Some(session), Some(agreed)) = (session, agreed) else {
            leg.waits = true;
            let text = leg.input.writer.write(&leg.input.offered);
            return leg.call.accept_reinvite(text).await;
        };
        leg.input.writer.follow_offer(&session);
        let text = leg.input.writer.write(&agreed);
        leg.call.accept_reinvite(text).await;
        leg.set_target(&session.audio);
    }

    pub(super) async fn listen(&mut self, event: mixer::MixerEvent) -> Vec<ConferenceInput> {
        match event {
            mixer::MixerEvent::Digit { participant, digit, method, .. } => {
                let now_ms = self.now_ms();
                let Some(id) = self.legs.at(participant) else { return Vec::new() };
                let leg = self.legs.get_mut(id);
                let key = leg.and_then(|leg| leg.pressed(now_ms, digit, method, 0));
                let event = |key| ConferenceInput::Leg { leg: id, event: MemberEvent::Key(key) };
                key.map(event).into_iter().collect()
            }
            // Whoever says nothing may listen, or have lost its power: only the latter does not
            // answer.
            mixer::MixerEvent::Silent { participant, .. } => {
                if let Some(leg) = self.legs.at(participant).and_then(|id| self.legs.get(id)) {
                    leg.call.refresh().await;
                }
                Vec::new()
            }
            mixer::MixerEvent::Lost { .. } => self.lost_the_room(),
        }
    }

    /// Nobody hears anybody any more, and no telephone can be told of another seat: all
    /// are let go, and rung again as whoever the network has lost.
    fn lost_the_room(&mut self) -> Vec<ConferenceInput> {
        let mut inputs = Vec::new();
        // Their telephones would be offered a place that is gone.
        for dial in std::mem::take(&mut self.dials).into_keys() {
            inputs.push(ConferenceInput::NotPlaced { dial, why: NotPlaced::Full });
        }
        for leg in self.legs.all() {
            self.hang_up(leg, Some(Reason::MediaLost));
            inputs.push(ConferenceInput::Leg { leg, event: MemberEvent::Lost });
        }
        let sites: Vec<SiteId> = self.audio_links.keys().cloned().collect();
        for site in sites {
            self.close_audio_link(&site);
            inputs.push(ConferenceInput::AudioLink { site, up: false });
        }
        inputs
    }
}

/// `None`: there is none, and we are asked to offer.
pub(super) fn read_offer(sdp: &str) -> Result<Option<Session>, SdpError> {
    if sdp.trim().is_empty() {
        return Ok(None);
    }
    let session = sdp::read(sdp)?;
    match negotiation::agreed(&session.audio) {
        Some(_) => Ok(Some(session)),
        None => Err(SdpError::NotMixed),
    }
}
