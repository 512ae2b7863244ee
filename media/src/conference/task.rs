//! One conference as a task: what its legs, its room, people and other sites say
//! goes into the focus, and what the focus says is carried out, in order. Decides
//! nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};
use weir_media_rules::conference::{
    ConferenceInput, ConferenceOutput, ConferenceReport, ConferenceRules, DialId, Focus, LegId,
    MemberEvent, MemberState, RemoteMember,
};
use weir_model::directory::Codec;
use weir_model::id::SiteId;

use super::audio_link::IntersiteAudio;
use super::legs::{ConferenceLeg, ConferenceLegs, Placing};
use super::meeting::Meeting;
use super::outbox::SiteOutbox;
use super::parts::ConferenceEventRecord;
use super::recording::ConferenceRecording;
use super::registry::{AudioLinkView, ConferencePage, ConferenceView, MemberView};
use super::saved::ConferenceDetails;
use super::site_conferences::{
    ConferenceMessage, ConferencePlan, ConferenceTaskParts, SiteConferences,
};
use super::sound;
use crate::audio::Clip;
use crate::recording::{CallRecorder, rules_changed};
use crate::rtp::mixer;
use crate::rtp::mixer::{Prompt, Room};

/// For the announcement of a branch to be made; whoever answers then hears beeps.
const ANNOUNCEMENT_TIMEOUT: Duration = Duration::from_secs(15);
/// A branch asks its root so often whether both still speak of the same.
pub(super) const ROOT_CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// How long the task sleeps when nothing is due.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);

/// Drives one conference: feeds events to its focus and carries out the outputs.
pub(super) struct ConferenceTask {
    pub(super) conferences: Arc<SiteConferences>,
    pub(super) about: ConferenceDetails,
    pub(super) focus: Focus,
    pub(super) room: Room,
    pub(super) own: mpsc::Sender<ConferenceMessage>,
    inbox: mpsc::Receiver<ConferenceMessage>,
    mixer_events: mpsc::Receiver<mixer::MixerEvent>,
    pub(super) legs: ConferenceLegs,
    /// Orders to call that were not answered yet.
    pub(super) dials: BTreeMap<DialId, Placing>,
    /// Whose leg it is, and since when it has been up.
    pub(super) leg_members: BTreeMap<LegId, (String, std::time::Instant)>,
    pub(super) asked_for_key: BTreeSet<LegId>,
    tags: u64,
    pub(super) prompt: watch::Receiver<Option<Prompt>>,
    pub(super) outboxes: BTreeMap<SiteId, SiteOutbox>,
    pub(super) audio_links: BTreeMap<SiteId, IntersiteAudio>,
    links: watch::Receiver<BTreeSet<SiteId>>,
    reports: Option<mpsc::Sender<ConferenceReport>>,
    began: Instant,
    /// How long it lasted in other hands, and how often it has changed them.
    pub(super) before_ms: u64,
    pub(super) takeovers: u64,
    /// Whoever keeps it has to be told, and when it was told last.
    pub(super) needs_save: bool,
    pub(super) saved_at: Option<Instant>,
    /// Who has yet to be asked how they stand after a change of hands, and when.
    pub(super) unasked: Vec<LegId>,
    pub(super) asks_at: Instant,
    pub(super) orphaned: bool,
    pub(super) next_tick: Instant,
    /// Nobody is to be called any more.
    pub(super) ceased: DropGuard,
    /// The focus is over; only posts are left.
    pub(super) finished: bool,
    /// Whoever has not heard of the end by then is not told any more.
    pub(super) tells_until: Instant,
    pub(super) recorder: Option<CallRecorder>,
    pub(super) recording: ConferenceRecording,
    /// Set while it is a video meeting.
    pub(super) meeting: Option<Meeting>,
}

impl ConferenceTask {
    pub(super) fn new(
        conferences: Arc<SiteConferences>,
        plan: ConferencePlan,
        parts: ConferenceTaskParts,
    ) -> Self {
        let ConferencePlan { setup, root, number, title, from, from_name, members, clips, .. } =
            plan;
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let about = ConferenceDetails {
            room: setup.room,
            number,
            title,
            root,
            from,
            from_name,
            members,
            chair: setup.chair.clone(),
            confirm: setup.confirm,
            open: setup.open,
            ring_until_ms: ms(plan.ring_within),
            since_unix_ms: ms(since),
        };
        Self {
            reports: plan.reports,
            ..Self::of(conferences, about, Focus::new(setup, 0), clips, parts)
        }
    }

    /// Without anybody in it.
    pub(super) fn of(
        conferences: Arc<SiteConferences>,
        about: ConferenceDetails,
        focus: Focus,
        clips: BTreeMap<Codec, Clip>,
        parts: ConferenceTaskParts,
    ) -> Self {
        let began = Instant::now();
        let is_root = about.root == conferences.site;
        let outbox = |site: &SiteId| (site.clone(), SiteOutbox::new(!is_root, false));
        let (links, prompt) =
            (conferences.links.subscribe(), announcement(&conferences, &about, clips));
        let ConferenceTaskParts { room, own, inbox, mixer_events } = parts;
        Self {
            recorder: conferences.recorder.clone(),
            recording: ConferenceRecording::default(),
            meeting: None,
            conferences,
            about,
            outboxes: focus.sites().map(outbox).collect(),
            focus,
            room,
            own,
            inbox,
            mixer_events,
            legs: ConferenceLegs::default(),
            dials: BTreeMap::new(),
            leg_members: BTreeMap::new(),
            asked_for_key: BTreeSet::new(),
            tags: 0,
            prompt,
            audio_links: BTreeMap::new(),
            links,
            reports: None,
            began,
            before_ms: 0,
            takeovers: 0,
            needs_save: true,
            saved_at: None,
            unasked: Vec::new(),
            asks_at: began,
            orphaned: false,
            next_tick: began + ROOT_CHECK_INTERVAL,
            ceased: CancellationToken::new().drop_guard(),
            finished: false,
            tells_until: began,
        }
    }

    pub(super) fn is_root(&self) -> bool {
        self.about.root == self.conferences.site
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.before_ms.saturating_add(ms(self.began.elapsed()))
    }

    fn at(&self, at_ms: u64) -> Instant {
        self.began + Duration::from_millis(at_ms.saturating_sub(self.before_ms))
    }

    /// What the mixer calls the next seat.
    pub(super) fn tag(&mut self) -> u64 {
        self.tags += 1;
        self.tags
    }

    pub(super) async fn run(mut self, first: ConferenceInput, birth: u64, end: CancellationToken) {
        let stop = self.conferences.stop.clone();
        let mut stopping = false;
        let mut inputs = vec![first];
        inputs.extend(self.relink());
        loop {
            self.take(inputs).await;
            let displaced = self.look_at_meeting();
            self.take(displaced).await;
            if stopping || self.focus.rules().ended || self.focus.is_over() {
                self.ceased.token().cancel();
            }
            if self.focus.is_over() && !self.finished {
                self.finish(birth);
            }
            if !self.finished {
                self.update_recording();
            }
            self.send_requests();
            if self.finished {
                if stopping || self.has_sent_all() {
                    return;
                }
            } else {
                self.publish();
                self.ask_next().await;
                self.save().await;
            }
            let wake = self.wake();
            inputs = tokio::select! {
                () = end.cancelled() => return,
                () = stop.cancelled(), if !stopping => {
                    stopping = true;
                    vec![ConferenceInput::Stop]
                }
                Some(message) = self.inbox.recv() => self.handle_command(message).await,
                (leg, event) = self.legs.next() => {
                    self.needs_save = true;
                    self.handle_leg_event(leg, event).await
                }
                Some(heard) = self.mixer_events.recv() => self.listen(heard).await,
                Ok(()) = self.links.changed() => self.relink(),
                () = rules_changed(&mut self.recorder) => Vec::new(),
                () = sleep_until(wake) => vec![ConferenceInput::Tick],
            };
        }
    }

    fn wake(&self) -> Instant {
        let focus = self.focus.next_ms().map(|ms| self.at(ms));
        let outboxes = self.outboxes.values().filter_map(SiteOutbox::due);
        let next_tick = (!self.is_root() && !self.finished).then_some(self.next_tick);
        let idle = if self.finished { self.tells_until } else { Instant::now() + IDLE_INTERVAL };
        let next_look = self.meeting.as_ref().map(|meeting| meeting.next_look);
        outboxes
            .chain(focus)
            .chain(next_tick)
            .chain(next_look)
            .chain(self.turns())
            .fold(idle, Instant::min)
    }

    /// Each input, and whatever follows from what is carried out.
    async fn take(&mut self, mut inputs: Vec<ConferenceInput>) {
        while !inputs.is_empty() {
            for input in std::mem::take(&mut inputs) {
                self.needs_save |= !matches!(input, ConferenceInput::Tick);
                for output in self.focus.step(self.now_ms(), input) {
                    self.needs_save = true;
                    inputs.extend(self.carry_out(output).await);
                }
            }
        }
    }

    async fn carry_out(&mut self, output: ConferenceOutput) -> Option<ConferenceInput> {
        match output {
            ConferenceOutput::Dial { id, who, dial, ring_ms } => {
                return self.dial(id, who, &dial, ring_ms);
            }
            ConferenceOutput::Answer { leg, who } => self.answer(leg, who).await,
            ConferenceOutput::Refuse { leg, code } => self.refuse(leg, code).await,
            ConferenceOutput::AskForKey { leg, key } if !self.needs_key(leg) => {
                return Some(ConferenceInput::Leg { leg, event: MemberEvent::Key(key) });
            }
            ConferenceOutput::AskForKey { leg, .. } => self.ask_for_key(leg),
            ConferenceOutput::Connect { leg, mute } => self.connect(leg, mute),
            ConferenceOutput::HangUp { leg, reason } => self.hang_up(leg, reason),
            ConferenceOutput::OpenAudioLink { site } => return self.open_audio_link(&site),
            ConferenceOutput::CloseAudioLink { site } => self.close_audio_link(&site),
            ConferenceOutput::SendSnapshot { site, snapshot } => {
                if let Some(outbox) = self.outboxes.get_mut(&site) {
                    outbox.queue_snapshot(snapshot);
                }
            }
            ConferenceOutput::Report(report) => {
                tracing::info!(room = self.about.room, ?report, "a conference");
                if let Some(reports) = &self.reports {
                    let _nobody_listens = reports.try_send(report);
                }
            }
            ConferenceOutput::Record(record) => {
                let (conference, number) = (self.about.room, self.about.number.clone());
                let news = ConferenceEventRecord { conference, number, record };
                if self.conferences.records.try_send(news).is_err() {
                    self.conferences.views.lost_a_record();
                    tracing::warn!(
                        conference,
                        "日志繁忙，一条会商记录未能写入 / no room for a conference's record"
                    );
                }
            }
            // Seen by whoever called this.
            ConferenceOutput::Over => {}
        }
        None
    }

    async fn handle_command(&mut self, message: ConferenceMessage) -> Vec<ConferenceInput> {
        match message {
            ConferenceMessage::Order(order, rank) => self.ordered(order, rank),
            ConferenceMessage::CallIn(incoming) => {
                self.call_in(*incoming).await.into_iter().collect()
            }
            ConferenceMessage::MoveIn(party, give_back) => {
                self.move_in(*party, give_back).into_iter().collect()
            }
            ConferenceMessage::Seat(seat) => self.seat(*seat).await.into_iter().collect(),
            ConferenceMessage::Follow(reply) => {
                self.follow(reply);
                Vec::new()
            }
            ConferenceMessage::SpeakersAnswered { site, known } => {
                self.speakers_answered(&site, known);
                Vec::new()
            }
            ConferenceMessage::Moved => self.reconnect_root(),
            ConferenceMessage::MakeRoom => {
                self.focus.left_ms().map(|_| ConferenceInput::Stop).into_iter().collect()
            }
            ConferenceMessage::Placed(place, placed) => vec![self.placed(place, placed)],
            ConferenceMessage::Asked { from, site, request, answer } => {
                let (inputs, said) = self.requested(from, &site, request);
                self.take(inputs).await;
                let said = self.reply(&site, said);
                let _nobody_waits = answer.send(said);
                Vec::new()
            }
            ConferenceMessage::Answered { site, answer } => self.handle_answer(&site, &answer),
            ConferenceMessage::AudioLink { site, channel, answer } => {
                self.audio_link_answered(&site, channel, answer)
            }
        }
    }

    /// What has changed between this site and the others.
    fn relink(&mut self) -> Vec<ConferenceInput> {
        let up = self.links.borrow_and_update().clone();
        let mut inputs = Vec::new();
        for (site, outbox) in &mut self.outboxes {
            let now = up.contains(site);
            if std::mem::replace(&mut outbox.up, now) == now {
                continue;
            }
            outbox.retry_now();
            let site = site.clone();
            inputs.push(if now {
                ConferenceInput::Linked { site }
            } else {
                ConferenceInput::Cut { site }
            });
        }
        inputs
    }

    pub(super) fn is_linked(&self, site: &SiteId) -> bool {
        self.links.borrow().contains(site)
    }

    /// Nobody is in it any more; other sites may still have to hear of the end.
    fn finish(&mut self, birth: u64) {
        let (conferences, room) = (&self.conferences, self.about.room);
        conferences.subscribers.lock().unwrap_or_else(PoisonError::into_inner).remove(&room);
        conferences.views.remove(room);
        conferences.registry.lingers(room, birth);
        (self.finished, self.meeting) = (true, None);
        self.tells_until = Instant::now() + Duration::from_millis(conferences.limits.lasts_ms);
        self.drop_saved();
        self.end_recording();
        self.audio_links.clear();
        self.dials.clear();
        self.leg_members.clear();
        self.notify_end();
    }

    fn publish(&self) {
        let left = self.focus.left_ms().map(|left_ms| self.at(left_ms));
        self.conferences.registry.left(self.about.room, left);
        let page = self.page();
        self.meeting.iter().for_each(|meeting| meeting.show(&page.view));
        self.conferences.views.write(page);
    }

    pub(super) fn page(&self) -> ConferencePage {
        let rules = self.focus.rules();
        let speakers = self.meeting.as_ref().map(Meeting::speakers).unwrap_or_default();
        let mut by_who: BTreeMap<&str, (LegId, &ConferenceLeg, std::time::Instant)> =
            BTreeMap::new();
        for (id, (who, since)) in &self.leg_members {
            if let Some(leg) = self.legs.get(*id).filter(|leg| leg.sits()) {
                by_who.insert(who, (*id, leg, *since));
            }
        }
        let mut inputs = Vec::new();
        let mut members: Vec<MemberView> = Vec::new();
        for mut member in self.members(rules) {
            member.speaks = member.state == MemberState::Joined && speakers.contains(&member.who);
            let of =
                by_who.get(member.who.as_str()).filter(|_| member.site == self.conferences.site);
            if let Some((id, leg, since)) = of {
                member.number = Some(leg.number.clone());
                (member.asked, member.held) = (self.asked_for_key.contains(id), leg.is_on_hold);
                inputs.push((members.len(), leg.input.mixer_input.clone(), *since));
            }
            members.push(member);
        }
        let audio_links = self.audio_links.iter().enumerate();
        let audio_links = audio_links
            .map(|(at, (_, audio_link))| (at, audio_link.channel.clone(), audio_link.since))
            .collect();
        let shown = self.audio_links.iter().map(|(site, audio_link)| AudioLinkView {
            site: site.clone(),
            open: audio_link.theirs.is_some(),
            age: Duration::ZERO,
            last_packet_ago: None,
        });
        let view = ConferenceView {
            conference: self.about.room,
            number: self.about.number.clone(),
            title: self.about.title.clone(),
            root: self.about.root.clone(),
            orphaned: self.orphaned,
            since_unix_ms: self.about.since_unix_ms,
            locked: rules.locked,
            lecture: rules.lecture,
            chair: self.about.chair.clone(),
            confirm: self.about.confirm,
            joined: self.focus.joined(),
            members,
            removed: rules.removed.clone(),
            speakers,
            audio_links: shown.collect(),
            missing: self.focus.missing(),
        };
        ConferencePage { view, inputs, audio_links }
    }

    /// Those that are known of, and those whose site has told nothing yet.
    fn members(&self, rules: &ConferenceRules) -> Vec<MemberView> {
        let lecturer = self.focus.lecturer();
        let view = |RemoteMember { who, site, state, is_seat }| MemberView {
            muted: rules.muted.contains(&who) || lecturer.is_some_and(|speaks| speaks != who),
            who,
            site,
            state,
            is_seat,
            number: None,
            asked: false,
            held: false,
            speaks: false,
            level_dbfs: None,
            silent: false,
        };
        let seen = self.focus.members();
        let known: BTreeSet<(&str, &SiteId)> =
            seen.iter().map(|one| (one.who.as_str(), &one.site)).collect();
        let unheard = self.about.members.iter();
        let unheard = unheard.filter(|one| !known.contains(&(one.who.as_str(), &one.site)));
        let unheard = unheard.map(|one| RemoteMember {
            who: one.who.clone(),
            site: one.site.clone(),
            state: MemberState::Invited,
            is_seat: false,
        });
        let unheard: Vec<RemoteMember> = unheard.collect();
        seen.into_iter().chain(unheard).map(view).collect()
    }
}

fn ms(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// The announcement, now or as soon as it is made.
fn announcement(
    conferences: &Arc<SiteConferences>,
    about: &ConferenceDetails,
    clips: BTreeMap<Codec, Clip>,
) -> watch::Receiver<Option<Prompt>> {
    let Some(key) = about.confirm else { return watch::channel(None).1 };
    if !clips.is_empty() {
        return watch::channel(Some(sound::prompt(&clips))).1;
    }
    let (made, prompt) = watch::channel(None);
    let (clips, stop) = ((conferences.clips)(about.title.clone(), key), conferences.stop.clone());
    conferences.tasks.spawn(async move {
        let clips = tokio::select! {
            biased;
            () = stop.cancelled() => return,
            clips = timeout(ANNOUNCEMENT_TIMEOUT, clips) => clips.unwrap_or_default(),
        };
        made.send_replace(Some(sound::prompt(&clips)));
    });
    prompt
}
