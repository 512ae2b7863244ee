//! What a conference does in addition once it is a video meeting: it is recorded, its sites tell
//! each other who speaks, and a site without members may join it. All of it is format level 3.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, sleep, timeout};
use weir_media_rules::conference::{
    ActiveSpeakers, ConferenceInput, FocusCommand, MemberState, SPEAKER_LOOK_INTERVAL_MS, Speaker,
};
use weir_model::id::SiteId;
use weir_model::text;

use super::Conferences;
use super::registry::ConferenceView;
use super::site_conferences::ConferenceMessage;
use super::task::ConferenceTask;
use super::wire::{ConferenceAnswer, ConferenceRequest};

const LOOK_INTERVAL: Duration = Duration::from_millis(SPEAKER_LOOK_INTERVAL_MS);
const TELL_RETRY_DELAY: Duration = Duration::from_secs(1);
const FOLLOW_TIMEOUT: Duration = Duration::from_secs(5);
/// For the root to answer and to open the branch: two round trips over a satellite, with losses.
const TAKE_PART_TIMEOUT: Duration = Duration::from_secs(10);
const TAKE_PART_POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Why a site could not join a meeting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TakePartError {
    #[error("{}", text!("会商已结束", "the meeting has ended"))]
    Ended,
    #[error("{}", text!(
        "联系不上发起会商的站点，请稍后再试",
        "the site that holds the meeting does not answer; try again in a moment"
    ))]
    RootUnreachable,
}

/// What a neighbour in the tree knows of the speakers.
#[derive(Debug, Default)]
struct SpeakerDelivery {
    /// `None`: it may know anything.
    known: Option<Vec<Speaker>>,
    is_in_flight: bool,
    retry_at: Option<Instant>,
}

#[derive(Debug)]
pub(super) struct Meeting {
    speakers: ActiveSpeakers,
    pub(super) next_look: Instant,
    told: BTreeMap<SiteId, SpeakerDelivery>,
    /// People who had a seat at the last look, at any site.
    seated: BTreeSet<String>,
    followers: Option<watch::Sender<ConferenceView>>,
}

impl Meeting {
    pub(super) fn speakers(&self) -> Vec<String> {
        self.speakers.loudest(None).into_iter().map(|speaker| speaker.who).collect()
    }

    pub(super) fn show(&self, view: &ConferenceView) {
        let followers = self.followers.as_ref();
        if let Some(followers) = followers.filter(|followers| *followers.borrow() != *view) {
            followers.send_replace(view.clone());
        }
    }
}

impl Conferences {
    /// Whether this site takes part in that conference now.
    pub fn is_running(&self, conference: u64) -> bool {
        self.inlet(conference).is_some()
    }

    /// Makes a conference a meeting, until this node stops, and returns its view without levels.
    /// The channel closes when the conference is over here. `None`: it does not run here.
    pub async fn follow(&self, conference: u64) -> Option<watch::Receiver<ConferenceView>> {
        let (inlet, (reply, view)) = (self.inlet(conference)?, oneshot::channel());
        let followed = async {
            inlet.0.send(ConferenceMessage::Follow(reply)).await.ok()?;
            view.await.ok()
        };
        timeout(FOLLOW_TIMEOUT, followed).await.ok()?
    }

    /// Like [`Self::follow`], but a site that has no part in the meeting asks its root for one.
    ///
    /// # Errors
    /// When the root knows no such conference, or does not open the branch in time.
    pub async fn take_part(
        &self,
        conference: u64,
        root: &SiteId,
    ) -> Result<watch::Receiver<ConferenceView>, TakePartError> {
        let joined = async {
            if !self.is_running(conference) {
                self.ask_for_part(conference, root).await?;
            }
            loop {
                if let Some(view) = self.follow(conference).await {
                    return Ok(view);
                }
                sleep(TAKE_PART_POLL_INTERVAL).await;
            }
        };
        timeout(TAKE_PART_TIMEOUT, joined).await.unwrap_or(Err(TakePartError::RootUnreachable))
    }

    async fn ask_for_part(&self, room: u64, root: &SiteId) -> Result<(), TakePartError> {
        let conferences = self.conferences.upgrade().filter(|all| all.site != *root);
        let ask = conferences.ok_or(TakePartError::Ended)?.ask.clone();
        let request = ConferenceRequest::TakePart { room }.bytes();
        let request = request.map_err(|_| TakePartError::RootUnreachable)?;
        let answer = ask(root.clone(), request.into()).await;
        match answer.ok().and_then(|bytes| ConferenceAnswer::read(&bytes).ok()) {
            Some(ConferenceAnswer::Done) => Ok(()),
            Some(ConferenceAnswer::Unknown) => Err(TakePartError::Ended),
            _ => Err(TakePartError::RootUnreachable),
        }
    }
}

impl ConferenceTask {
    fn become_meeting(&mut self) -> &mut Meeting {
        self.want_recording();
        self.meeting.get_or_insert_with(|| Meeting {
            speakers: ActiveSpeakers::default(),
            next_look: Instant::now(),
            told: BTreeMap::new(),
            seated: BTreeSet::new(),
            followers: None,
        })
    }

    pub(super) fn follow(&mut self, reply: oneshot::Sender<watch::Receiver<ConferenceView>>) {
        if self.finished {
            return;
        }
        let view = self.page().view;
        let followers = &mut self.become_meeting().followers;
        let _gone =
            reply.send(followers.get_or_insert_with(|| watch::Sender::new(view)).subscribe());
    }

    /// The root is asked by a site where somebody takes a seat.
    pub(super) fn admit_site(&mut self, site: &SiteId) -> (Vec<ConferenceInput>, ConferenceAnswer) {
        if !self.is_root() || self.meeting.is_none() {
            return (Vec::new(), ConferenceAnswer::refused("no meeting is held here"));
        }
        let inputs = self.add_branch(site);
        let Some(outbox) = self.outboxes.get_mut(site) else {
            return (inputs, ConferenceAnswer::refused("no room for another site"));
        };
        // A branch that has ended alone says so in its answer, and is opened anew.
        outbox.queue_snapshot(Box::new(self.focus.snapshot(site)));
        outbox.retry_now();
        (inputs, ConferenceAnswer::Done)
    }

    pub(super) fn receive_speakers(&mut self, site: &SiteId, speakers: Vec<(String, i8)>) {
        let speakers = speakers.into_iter().map(|(who, level_dbfs)| Speaker { who, level_dbfs });
        self.become_meeting().speakers.set_remote(site, speakers.collect());
    }

    /// `known`: what the site has taken, if it has.
    pub(super) fn speakers_answered(&mut self, site: &SiteId, known: Option<Vec<Speaker>>) {
        if let Some(told) = self.meeting.as_mut().and_then(|meeting| meeting.told.get_mut(site)) {
            let retry_at = known.is_none().then(|| Instant::now() + TELL_RETRY_DELAY);
            *told = SpeakerDelivery { known, is_in_flight: false, retry_at };
        }
    }

    /// Listens to the room when it is time, and passes on what has changed.
    pub(super) fn look_at_meeting(&mut self) -> Vec<ConferenceInput> {
        let Some(mut meeting) = self.meeting.take() else { return Vec::new() };
        let mut inputs = Vec::new();
        if Instant::now() >= meeting.next_look {
            meeting.next_look = Instant::now() + LOOK_INTERVAL;
            meeting.speakers.hear(self.leg_members.iter().filter_map(|(id, (who, _))| {
                let input = &self.legs.get(*id).filter(|leg| leg.sits())?.input.mixer_input;
                let level_dbfs = input.level_dbfs() as i8;
                input.is_speaking().then(|| Speaker { who: who.clone(), level_dbfs })
            }));
            inputs = self.displace_numbers(&mut meeting.seated);
        }
        self.tell_speakers(&mut meeting);
        self.meeting = Some(meeting);
        inputs
    }

    /// One request at a time is on its way to a site, so a slow link gets only the newest list.
    fn tell_speakers(&self, meeting: &mut Meeting) {
        for (site, outbox) in &self.outboxes {
            let told = meeting.told.entry(site.clone()).or_default();
            if !outbox.up || !outbox.opened || self.orphaned {
                told.known = None;
                meeting.speakers.set_remote(site, Vec::new());
                continue;
            }
            let list = meeting.speakers.loudest(Some(site));
            let waits = told.is_in_flight || told.retry_at.is_some_and(|at| Instant::now() < at);
            if waits || told.known.as_ref() == Some(&list) {
                continue;
            }
            told.is_in_flight = true;
            let speakers = list.iter().map(|one| (one.who.clone(), one.level_dbfs)).collect();
            let request = ConferenceRequest::Speakers { room: self.about.room, speakers };
            let (own, to) = (self.own.clone(), site.clone());
            self.ask_site(site, request, |answer| async move {
                let known = (answer == Ok(ConferenceAnswer::Done)).then_some(list);
                let _over = own.send(ConferenceMessage::SpeakersAnswered { site: to, known }).await;
            });
        }
    }

    /// A person who dialled in, or was invited by number, is a member under that number. When he
    /// takes a seat, that member makes way for him too, and hands on its mute.
    fn displace_numbers(&self, seated: &mut BTreeSet<String>) -> Vec<ConferenceInput> {
        let members = self.focus.members();
        let now = members.iter().filter(|one| one.is_seat).map(|one| one.who.clone()).collect();
        let before = std::mem::replace(seated, now);
        let mut inputs = Vec::new();
        if seated.is_subset(&before) {
            return inputs;
        }
        let here = members.into_iter().filter(|one| one.site == self.conferences.site);
        for member in here.filter(|one| !one.is_seat && one.state != MemberState::Left) {
            let person = (self.conferences.guest)(&member.who, &self.about.number).person;
            let Some(who) = person.filter(|who| seated.contains(who) && !before.contains(who))
            else {
                continue;
            };
            if self.focus.rules().muted.contains(&member.who) {
                let order = FocusCommand::Mute { who, mute: true };
                inputs.push(ConferenceInput::Order { order, rank: 0 });
            }
            inputs.push(ConferenceInput::Displaced { who: member.who });
        }
        inputs
    }
}
