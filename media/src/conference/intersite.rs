//! A conference and the other sites that take part: what is told, asked and
//! answered, and the audio link to each. A site that speaks for another is not
//! listened to, and one that knows nothing of the conference is opened again by
//! its root, or, where it is the root, left alone.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, timeout};
use weir_media_rules::conference::{
    ConferenceInput, FocusCommand, Invited, MemberState, RemoteMember,
};
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::directory::Codec;
use weir_model::id::{NodeId, SiteId};

use super::audio_link::IntersiteAudio;
use super::outbox::{AnswerMeaning, SiteOutbox};
use super::site_conferences::ConferenceMessage;
use super::task::{ConferenceTask, ROOT_CHECK_INTERVAL};
use super::wire::{self, ConferenceAnswer, ConferenceRequest, Member, OpenBranch};
use crate::codec::TelephoneAudio;
use crate::rtp::mixer::event::ParticipantKind;

/// Whoever asks has a shorter time-out of its own.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// What frames between a room and its audio link are.
const LINE: TelephoneAudio =
    TelephoneAudio { codec: Codec::Pcma, payload_type: 8, event_type: None };

/// What to answer, once the focus has taken what was asked.
pub(super) enum Reply {
    Now(ConferenceAnswer),
    /// With our channel, if the focus has kept the audio link.
    AudioLink,
}

fn now(answer: ConferenceAnswer) -> (Vec<ConferenceInput>, Reply) {
    (Vec::new(), Reply::Now(answer))
}

fn done(input: ConferenceInput) -> (Vec<ConferenceInput>, Reply) {
    (vec![input], Reply::Now(ConferenceAnswer::Done))
}

impl ConferenceTask {
    pub(super) fn requested(
        &mut self,
        from: NodeId,
        site: &SiteId,
        request: ConferenceRequest,
    ) -> (Vec<ConferenceInput>, Reply) {
        if self.finished {
            return now(self.late(site, &request));
        }
        if matches!(request, ConferenceRequest::TakePart { .. }) {
            let (inputs, answer) = self.admit_site(site);
            return (inputs, Reply::Now(answer));
        }
        let Some(up) = self.outboxes.get(site).map(|outbox| outbox.up) else {
            return now(ConferenceAnswer::refused("no part of this conference"));
        };
        match request {
            ConferenceRequest::Open(_) if self.is_root() => {
                now(ConferenceAnswer::refused("opened here"))
            }
            ConferenceRequest::Open(_) => {
                self.orphaned = false;
                let mut inputs = vec![ConferenceInput::Orphaned(false)];
                inputs.extend(self.reconnect_root());
                (inputs, Reply::Now(ConferenceAnswer::Done))
            }
            // It is told again when this site knows of the link, too.
            _ if !up || self.orphaned => now(ConferenceAnswer::refused("not linked")),
            ConferenceRequest::Tell(snapshot) => {
                done(ConferenceInput::Snapshot(Box::new(snapshot.picture())))
            }
            ConferenceRequest::TellRecorded(snapshot) => {
                self.want_recording();
                done(ConferenceInput::Snapshot(Box::new(snapshot.picture())))
            }
            ConferenceRequest::Speakers { speakers, .. } => {
                self.receive_speakers(site, speakers);
                now(ConferenceAnswer::Done)
            }
            ConferenceRequest::TakePart { .. } => now(ConferenceAnswer::Done),
            ConferenceRequest::Order { order, rank, .. } => self.order_asked(order.order(), rank),
            ConferenceRequest::AudioLink { channel, .. } => {
                self.audio_link_asked(from, site, channel)
            }
            ConferenceRequest::AudioLinkClosed { channel, .. } => {
                if self
                    .audio_links
                    .get(site)
                    .is_none_or(|audio_link| audio_link.theirs != Some(channel))
                {
                    return now(ConferenceAnswer::Done);
                }
                self.audio_links.remove(site);
                done(ConferenceInput::AudioLink { site: site.clone(), up: false })
            }
        }
    }

    fn order_asked(&mut self, mut order: FocusCommand, rank: u8) -> (Vec<ConferenceInput>, Reply) {
        if let FocusCommand::Invite(invited) = &mut order
            && invited.site == self.conferences.site
        {
            let Some(known) = (self.conferences.reach)(invited.clone()) else {
                return now(ConferenceAnswer::refused("nobody here has that name"));
            };
            *invited = known;
        }
        let ours = match &order {
            FocusCommand::Invite(invited) => invited.site == self.conferences.site,
            _ => true,
        };
        if !ours && !self.is_root() {
            return now(ConferenceAnswer::refused("not a member of this site"));
        }
        (self.ordered(order, rank), Reply::Now(ConferenceAnswer::Done))
    }

    /// The root's node is another one, or another life of it, and knows nothing of the audio link
    /// nor of what it was told: as after a cut.
    pub(super) fn reconnect_root(&self) -> Vec<ConferenceInput> {
        let site = self.about.root.clone();
        let up = self.outboxes.get(&site).is_some_and(|outbox| outbox.up);
        let linked = up.then(|| ConferenceInput::Linked { site: site.clone() });
        [ConferenceInput::Cut { site }].into_iter().chain(linked).collect()
    }

    pub(super) fn reply(&mut self, site: &SiteId, reply: Reply) -> ConferenceAnswer {
        match reply {
            Reply::Now(answer) => answer,
            Reply::AudioLink => match self.audio_links.get(site) {
                Some(audio_link) => {
                    ConferenceAnswer::AudioLink { channel: audio_link.channel.channel() }
                }
                None => ConferenceAnswer::refused("not wanted now"),
            },
        }
    }

    /// The conference is over here, and perhaps not there.
    fn late(&mut self, site: &SiteId, request: &ConferenceRequest) -> ConferenceAnswer {
        let Some(outbox) = self.outboxes.get_mut(site) else { return ConferenceAnswer::Unknown };
        match request {
            ConferenceRequest::Tell(snapshot) | ConferenceRequest::TellRecorded(snapshot)
                if snapshot.ended =>
            {
                outbox.knows_end = true;
                ConferenceAnswer::Done
            }
            _ if outbox.knows_end => ConferenceAnswer::Unknown,
            ConferenceRequest::TakePart { .. } => ConferenceAnswer::Unknown,
            ConferenceRequest::AudioLinkClosed { .. } => ConferenceAnswer::Done,
            ConferenceRequest::Tell(_)
            | ConferenceRequest::TellRecorded(_)
            | ConferenceRequest::Open(_)
            | ConferenceRequest::AudioLink { .. }
            | ConferenceRequest::Speakers { .. }
            | ConferenceRequest::Order { .. } => {
                outbox.retry_now();
                ConferenceAnswer::refused("the conference has ended here")
            }
        }
    }

    /// Over: whoever took part is told until it knows, as long as its part may last with
    /// nobody in it.
    pub(super) fn notify_end(&mut self) {
        let ended = self.focus.rules().ended;
        for (site, outbox) in &mut self.outboxes {
            if !ended || !(outbox.opened || outbox.took_part || outbox.is_flying()) {
                outbox.knows_end = true;
                continue;
            }
            // One that is just being asked to take part may have begun.
            outbox.opened = true;
            outbox.queue_snapshot(Box::new(self.focus.snapshot(site)));
        }
    }

    pub(super) fn has_sent_all(&self) -> bool {
        let all = self.outboxes.values().all(|outbox| outbox.knows_end);
        all || Instant::now() >= self.tells_until
    }

    pub(super) fn send_requests(&mut self) {
        let at = Instant::now();
        self.heartbeat(at);
        let room = self.about.room;
        let sites: Vec<SiteId> = self.outboxes.keys().cloned().collect();
        for site in sites {
            let Some(mut outbox) = self.outboxes.remove(&site) else { continue };
            let open = || (!self.finished).then(|| self.part_of(&site));
            if !(self.finished && outbox.knows_end)
                && let Some(request) = outbox.next(at, room, open)
            {
                let (own, to) = (self.own.clone(), site.clone());
                self.ask_site(&site, self.recording.mark(request), |answer| async move {
                    let _over = own.send(ConferenceMessage::Answered { site: to, answer }).await;
                });
            }
            self.outboxes.insert(site, outbox);
        }
    }

    /// A branch whose root has forgotten it learns so, though nothing changes.
    fn heartbeat(&mut self, at: Instant) {
        if self.is_root() || self.finished || at < self.next_tick {
            return;
        }
        self.next_tick = at + ROOT_CHECK_INTERVAL;
        let root = self.about.root.clone();
        let snapshot = Box::new(self.focus.snapshot(&root));
        if let Some(outbox) =
            self.outboxes.get_mut(&root).filter(|outbox| outbox.up && outbox.is_idle())
            && !self.orphaned
        {
            outbox.queue_snapshot(snapshot);
        }
    }

    /// A branch's part of the order, as it stands now.
    fn part_of(&self, site: &SiteId) -> OpenBranch {
        let left_ms = |until_ms: u64| until_ms.saturating_sub(self.now_ms());
        let about = &self.about;
        let members = about.members.iter().filter(|member| member.site == *site);
        // Whoever said no, or was put out, is not rung anew when the site begins anew.
        let (seen, removed) = (self.focus.members(), &self.focus.rules().removed);
        let done = |who: &str| {
            let said_no = |one: &&RemoteMember| {
                matches!(
                    one.state,
                    MemberState::Refused
                        | MemberState::Left
                        | MemberState::Removed
                        | MemberState::Elsewhere
                )
            };
            removed.contains(who) || seen.iter().filter(said_no).any(|one| one.who == who)
        };
        let part = |member: &Invited| {
            let mut one = Member::of(member);
            if done(&member.who) {
                one.dials.clear();
            } else if one.dials.is_empty() {
                // Its own site may know how to ring it: only who is done has no numbers.
                one.dials.push((member.who.clone(), None));
            }
            one
        };
        OpenBranch {
            room: about.room,
            number: about.number.clone(),
            title: about.title.clone(),
            root: about.root.clone(),
            members: members.map(part).collect(),
            chair: about.chair.clone(),
            confirm: about.confirm,
            open: about.open,
            from: about.from.clone(),
            from_name: about.from_name.clone(),
            rings_ms: left_ms(about.ring_until_ms),
            lasts_ms: self.conferences.limits.lasts_ms,
        }
    }

    pub(super) fn ask_site<F, T>(&self, site: &SiteId, request: ConferenceRequest, then: F)
    where
        F: FnOnce(Result<ConferenceAnswer, String>) -> T + Send + 'static,
        T: Future<Output = ()> + Send,
    {
        let asked = request.bytes().map(|bytes| (self.conferences.ask)(site.clone(), bytes.into()));
        let stop = self.conferences.stop.clone();
        self.conferences.tasks.spawn(async move {
            let answer = match asked {
                Err(error) => Err(error.to_string()),
                Ok(asked) => tokio::select! {
                    biased;
                    () = stop.cancelled() => return,
                    answer = timeout(REQUEST_TIMEOUT, asked) => match answer {
                        Ok(Ok(bytes)) => {
                            ConferenceAnswer::read(&bytes).map_err(|error| error.to_string())
                        }
                        Ok(Err(why)) => Err(why),
                        Err(_) => Err("no answer in time".into()),
                    },
                },
            };
            then(answer).await;
        });
    }

    pub(super) fn handle_answer(
        &mut self,
        site: &SiteId,
        answer: &Result<ConferenceAnswer, String>,
    ) -> Vec<ConferenceInput> {
        if let Ok(ConferenceAnswer::Refused { why }) = answer {
            tracing::info!(room = self.about.room, %site, why, "a site refused");
        }
        let is_root = self.is_root();
        let Some(outbox) = self.outboxes.get_mut(site) else { return Vec::new() };
        match outbox.answered(Instant::now(), answer) {
            AnswerMeaning::Opened => {
                outbox.queue_snapshot(Box::new(self.focus.snapshot(site)));
                Vec::new()
            }
            AnswerMeaning::KnowsEnd => {
                outbox.knows_end = true;
                Vec::new()
            }
            AnswerMeaning::Unknown if self.finished => {
                outbox.knows_end = true;
                Vec::new()
            }
            // It began anew, or had ended alone.
            AnswerMeaning::Unknown if is_root => {
                outbox.opened = false;
                outbox.retry_now();
                Vec::new()
            }
            AnswerMeaning::Unknown => self.orphan(),
            AnswerMeaning::Closed => {
                if let Some(audio_link) = self.audio_links.get_mut(site).filter(|_| !is_root) {
                    audio_link.doubted = true;
                    self.ask_again(site);
                }
                Vec::new()
            }
            AnswerMeaning::Nothing => Vec::new(),
        }
    }

    fn orphan(&mut self) -> Vec<ConferenceInput> {
        if std::mem::replace(&mut self.orphaned, true) {
            return Vec::new();
        }
        tracing::warn!(room = self.about.room, root = %self.about.root, "forgotten by its root");
        vec![ConferenceInput::Orphaned(true)]
    }

    /// Here, and at the member's own site where only that can do it.
    pub(super) fn ordered(&mut self, order: FocusCommand, rank: u8) -> Vec<ConferenceInput> {
        let mut inputs = Vec::new();
        if self.finished {
            return inputs;
        }
        for site in self.responsible_sites(&order) {
            if self.is_root() {
                inputs.extend(self.add_branch(&site));
            }
            let towards = if self.is_root() { &site } else { &self.about.root };
            let passed = wire::ConferenceCommand::of(&order);
            if let Some((outbox, passed)) = self.outboxes.get_mut(towards).zip(passed) {
                outbox.order(Instant::now(), passed, rank);
            }
        }
        inputs.push(ConferenceInput::Order { order, rank });
        inputs
    }

    /// Gives a site an outbox, unless it has one, no node drives it, or there are too many.
    pub(super) fn add_branch(&mut self, site: &SiteId) -> Vec<ConferenceInput> {
        let full = self.outboxes.len() >= weir_media_rules::conference::SITES_MAX;
        if self.outboxes.contains_key(site) || full || (self.conferences.peer_of)(site).is_none() {
            return Vec::new();
        }
        let up = self.is_linked(site);
        self.outboxes.insert(site.clone(), SiteOutbox::new(false, up));
        let linked = up.then(|| ConferenceInput::Linked { site: site.clone() });
        [ConferenceInput::Branch { site: site.clone() }].into_iter().chain(linked).collect()
    }

    /// Other sites that an order must be passed on to.
    fn responsible_sites(&self, order: &FocusCommand) -> Vec<SiteId> {
        let own = &self.conferences.site;
        let mut sites: Vec<SiteId> = match order {
            FocusCommand::Invite(invited) => vec![invited.site.clone()],
            FocusCommand::Redial { who } => {
                let seen = self.focus.members().into_iter();
                seen.filter(|seen| seen.who == *who).map(|seen| seen.site).collect()
            }
            FocusCommand::Mute { .. }
            | FocusCommand::MuteAll(_)
            | FocusCommand::Lecture(_)
            | FocusCommand::Lock(_)
            | FocusCommand::Remove { .. }
            | FocusCommand::End => Vec::new(),
        };
        // Who is known here is rung here.
        if sites.contains(own) {
            sites.clear();
        }
        sites.truncate(weir_media_rules::conference::SITES_MAX);
        sites
    }

    fn open_audio(&mut self, site: &SiteId, peer: Option<NodeId>) -> Option<&mut IntersiteAudio> {
        let tag = self.tag();
        let failed = |error: &dyn std::fmt::Display| {
            tracing::warn!(room = self.about.room, %site, %error, "no sound to a site");
        };
        let Some(peer) = peer else {
            failed(&"no node drives it");
            return None;
        };
        let line = self.room.add_local(tag, ParticipantKind::RemoteSite, Some(PayloadKind::Pcma));
        let (input, line) = line.inspect_err(|error| failed(error)).ok()?;
        let channel = self.conferences.audio_links.open_line(peer, line);
        let channel = Arc::new(channel.inspect_err(|error| failed(error)).ok()?);
        let since = std::time::Instant::now();
        let (theirs, is_requesting, doubted) = (None, false, false);
        let audio_link =
            IntersiteAudio { channel, _input: input, peer, theirs, is_requesting, doubted, since };
        self.audio_links.insert(site.clone(), audio_link);
        self.audio_links.get_mut(site)
    }

    /// A branch asks its root.
    pub(super) fn open_audio_link(&mut self, site: &SiteId) -> Option<ConferenceInput> {
        let peer = (self.conferences.peer_of)(site);
        let Some(audio_link) = self.open_audio(site, peer) else {
            return Some(ConferenceInput::AudioLink { site: site.clone(), up: false });
        };
        audio_link.doubted = true;
        self.ask_again(site);
        None
    }

    /// Requests may overtake each other, and the root keeps the audio link that it was asked for
    /// last. A branch that has closed one therefore asks for its own again.
    fn ask_again(&mut self, site: &SiteId) {
        let audio_link = self
            .audio_links
            .get_mut(site)
            .filter(|audio_link| audio_link.doubted && !audio_link.is_requesting);
        let Some(audio_link) = audio_link else { return };
        (audio_link.is_requesting, audio_link.doubted) = (true, false);
        let channel = audio_link.channel.channel();
        let request = ConferenceRequest::AudioLink { room: self.about.room, channel };
        let (own, to) = (self.own.clone(), site.clone());
        self.ask_site(site, request, move |answer| async move {
            let _over = own.send(ConferenceMessage::AudioLink { site: to, channel, answer }).await;
        });
    }

    pub(super) fn audio_link_answered(
        &mut self,
        site: &SiteId,
        channel: u16,
        answer: Result<ConferenceAnswer, String>,
    ) -> Vec<ConferenceInput> {
        let is_root = self.is_root();
        let audio_link = self
            .audio_links
            .get_mut(site)
            .filter(|audio_link| audio_link.channel.channel() == channel);
        let up = match (audio_link, answer) {
            (Some(audio_link), Ok(ConferenceAnswer::AudioLink { channel })) => {
                (audio_link.theirs, audio_link.is_requesting) = (Some(channel), false);
                audio_link.channel.join(channel, LINE, None);
                self.ask_again(site);
                true
            }
            // Given up meanwhile: the other end must not talk to nobody.
            (None, Ok(ConferenceAnswer::AudioLink { .. })) => {
                if let Some(outbox) = self.outboxes.get_mut(site) {
                    outbox.audio_link_closed(channel);
                }
                return Vec::new();
            }
            (None, _) => return Vec::new(),
            (Some(_), Ok(ConferenceAnswer::Unknown)) if !is_root => {
                self.audio_links.remove(site);
                return self.orphan();
            }
            (Some(_), Ok(_) | Err(_)) => {
                self.audio_links.remove(site);
                false
            }
        };
        vec![ConferenceInput::AudioLink { site: site.clone(), up }]
    }

    /// The root is asked; another one that was there before is no more.
    fn audio_link_asked(
        &mut self,
        from: NodeId,
        site: &SiteId,
        channel: u16,
    ) -> (Vec<ConferenceInput>, Reply) {
        if !self.is_root() {
            return now(ConferenceAnswer::refused("only a root is asked"));
        }
        let has = |audio_link: &IntersiteAudio| {
            audio_link.peer == from && audio_link.theirs == Some(channel)
        };
        if !self.audio_links.get(site).is_some_and(has) {
            self.audio_links.remove(site);
            let Some(audio_link) = self.open_audio(site, Some(from)) else {
                return now(ConferenceAnswer::refused("no audio link could be opened"));
            };
            audio_link.theirs = Some(channel);
            audio_link.channel.join(channel, LINE, None);
        }
        // It may be another life of that site's node, which has not heard what was told.
        let snapshot = Box::new(self.focus.snapshot(site));
        if let Some(outbox) = self.outboxes.get_mut(site) {
            outbox.queue_snapshot(snapshot);
        }
        (vec![ConferenceInput::AudioLink { site: site.clone(), up: true }], Reply::AudioLink)
    }

    pub(super) fn close_audio_link(&mut self, site: &SiteId) {
        let Some(audio_link) = self.audio_links.remove(site) else { return };
        if audio_link.theirs.is_some()
            && let Some(outbox) = self.outboxes.get_mut(site)
        {
            outbox.audio_link_closed(audio_link.channel.channel());
        }
    }
}
