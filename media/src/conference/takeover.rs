//! Conferences that outlive the process that held them. Whoever keeps them is told how
//! one stands whenever that changes; the next life, or the site's other node, mixes on at
//! the same ports and asks every telephone how it stands. It refuses to keep what still
//! rings, which is rung again as if nobody had answered, and whoever is there over TCP
//! or at a console: they are lost.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};
use weir_media_rules::conference::{ConferenceInput, LegId};
use weir_model::id::ConferenceId;

use super::legs::{ConferenceLeg, OfferedInput};
use super::saved::{ConferenceSave, SavedConference, SavedConferenceLeg, unix_ms};
use super::site_conferences::{ConferenceLifetime, ConferenceTaskParts, SiteConferences};
use super::task::ConferenceTask;
use crate::leg::{PORT_POLL_INTERVAL, SavedLeg};
use crate::rtp::mixer::config::MixerError;
use crate::rtp::mixer::event::ParticipantKind;
use crate::rtp::mixer::{MixerInput, Room, negotiation};

/// A conference of many is long; more often than this nobody is told of it.
const SAVE_INTERVAL_MIN: Duration = Duration::from_millis(100);
/// It is told again, though nothing is new, so that its age shows how long nobody held it.
const SAVE_INTERVAL: Duration = Duration::from_secs(20);
/// Re-INVITEs after a change of hands, one after the other: 50 a second.
const REINVITE_INTERVAL: Duration = Duration::from_millis(20);
/// How long the host may take to close the ports of a process that was killed.
const PORT_RELEASE_TIMEOUT: Duration = Duration::from_millis(500);

/// Why somebody is not in it after a change of hands.
#[derive(Debug, thiserror::Error)]
enum AbsenceCause {
    #[error("{0}")]
    Call(String),
    #[error(transparent)]
    Mixer(#[from] MixerError),
}

impl SiteConferences {
    /// Each has its place before this returns.
    pub(super) fn inherit(self: &Arc<Self>, saved: Vec<SavedConference>) -> BTreeSet<ConferenceId> {
        let mut go_on = BTreeSet::new();
        let deadline = Instant::now() + PORT_RELEASE_TIMEOUT;
        let mut asks_at = Instant::now() + REINVITE_INTERVAL;
        for saved in saved {
            let entered = self.enter(saved.about.room, (&saved.about.number, &saved.about.root));
            let (parts, life) = match entered {
                Ok(entered) => entered,
                Err(error) => {
                    tracing::error!(
                        number = saved.about.number, %error,
                        "一个会商未能接续，请重新召集 / a conference could not go on; open it again"
                    );
                    if let Some(saves) = &self.saves {
                        // Kept for nothing until the next life looks at it.
                        let _ = saves.try_send(ConferenceSave::Over(saved.id()));
                    }
                    continue;
                }
            };
            go_on.insert(saved.id());
            let people = u32::try_from(saved.people()).unwrap_or(u32::MAX);
            self.tasks.spawn(self.clone().resume(saved, parts, life, asks_at, deadline));
            asks_at += REINVITE_INTERVAL * people;
        }
        go_on
    }

    async fn resume(
        self: Arc<Self>,
        saved: SavedConference,
        parts: ConferenceTaskParts,
        life: ConferenceLifetime,
        asks_at: Instant,
        deadline: Instant,
    ) {
        let SavedConference { about, focus, at_ms, takeovers, opened, legs, remote_legs, .. } =
            saved;
        let mut task = ConferenceTask::of(self.clone(), about, focus, BTreeMap::new(), parts);
        (task.before_ms, task.takeovers, task.asks_at) = (at_ms, takeovers + 1, asks_at);
        for (site, post) in &mut task.outboxes {
            post.took_part = opened.contains(site);
        }
        let mut there = BTreeSet::new();
        let legs = legs.into_iter().map(|leg| leg.with(|call| SavedLeg::Sip(Box::new(call))));
        let remote = remote_legs.into_iter();
        let remote = remote.map(|leg| leg.with(|call| SavedLeg::Remote(Box::new(call))));
        for leg in legs.chain(remote) {
            let (id, number) = (leg.id, leg.number.clone());
            match task.resume_leg(leg, deadline).await {
                Ok(()) => _ = there.insert(id),
                Err(error) => tracing::warn!(
                    number, %error,
                    "会商中有一人未能接回，请重新呼叫 / somebody has dropped out of a conference; call \
                     them again"
                ),
            }
        }
        tracing::info!(room = task.about.room, people = there.len(), "a conference goes on");
        self.hold(task, ConferenceInput::Resumed { legs: there }, life).await;
    }
}

impl ConferenceTask {
    /// Its telephone goes on sending to the same port. Nobody hears it before the focus has
    /// said whether it is mute.
    async fn resume_leg(
        &mut self,
        saved: SavedConferenceLeg<SavedLeg>,
        deadline: Instant,
    ) -> Result<(), AbsenceCause> {
        let SavedConferenceLeg { id, who, number, at, mut writer, theirs, call } = saved;
        let (tag, port) = (self.tag(), writer.address().port());
        let input = open_again(&self.room, tag, port, deadline).await;
        // Without a seat, too: one that is dropped is hung up.
        let call = call.adopt(&self.conferences.dialler, self.takeovers, deadline).await;
        let call = call.map_err(AbsenceCause::Call)?;
        let input = input?;
        input.deafen(true);
        input.mute(true);
        // It hears of that when it is asked how it stands.
        input.address().into_iter().for_each(|address| writer.move_to(address.ip()));
        let offered = negotiation::offered(&writer);
        let place = OfferedInput { mixer_input: Arc::new(input), tag, writer, offered };
        let mut leg = ConferenceLeg::new(call, at, &number, place);
        leg.set_target(&theirs);
        self.legs.resume(id, leg);
        self.recording.note_resumed(id);
        self.leg_members.insert(id, (who, std::time::Instant::now()));
        self.unasked.push(id);
        Ok(())
    }

    /// It was asked how it stands, and has not answered.
    pub(super) fn is_asked(&self, leg: LegId) -> bool {
        self.legs.get(leg).is_some_and(|leg| leg.waits && leg.sits())
    }

    /// Asks one telephone how it stands, if it is time: what it wanted meanwhile, and
    /// whether it is there at all.
    pub(super) async fn ask_next(&mut self) {
        if Instant::now() < self.asks_at {
            return;
        }
        let Some(id) = self.unasked.pop() else { return };
        self.asks_at = Instant::now() + REINVITE_INTERVAL;
        if let Some(leg) = self.legs.get_mut(id).filter(|leg| !leg.waits) {
            leg.waits = true;
            leg.input.writer.skip_versions();
            let text = leg.input.writer.write(&leg.input.offered);
            leg.call.reinvite(text).await;
        }
    }

    fn keeps_at(&self) -> Option<Instant> {
        self.conferences.saves.as_ref().filter(|_| !self.finished)?;
        let after = if self.needs_save { SAVE_INTERVAL_MIN } else { SAVE_INTERVAL };
        Some(self.saved_at.map_or_else(Instant::now, |at| at + after))
    }

    /// When [`Self::ask_next`] and [`Self::save`] have something to do.
    pub(super) fn turns(&self) -> impl Iterator<Item = Instant> + use<> {
        let asks_at = Some(self.asks_at).filter(|_| !self.unasked.is_empty() && !self.finished);
        asks_at.into_iter().chain(self.keeps_at())
    }

    /// Tells how it stands, if it is time.
    pub(super) async fn save(&mut self) {
        let due = self.keeps_at().is_some_and(|at| at <= Instant::now());
        let Some(saves) = self.conferences.saves.clone().filter(|_| due) else { return };
        let saved = self.state_to_save().await;
        // Once more at the next occasion.
        self.needs_save = saves.try_send(ConferenceSave::Running(Box::new(saved))).is_err();
        self.saved_at = Some(Instant::now());
    }

    async fn state_to_save(&self) -> SavedConference {
        let (mut legs, mut remote_legs) = (Vec::new(), Vec::new());
        for (id, (who, _)) in &self.leg_members {
            let Some(leg) = self.legs.get(*id) else { continue };
            let Some(theirs) = leg.theirs.clone() else { continue };
            let Some(call) = leg.call.saved(false).await else { continue };
            let member = SavedConferenceLeg {
                id: *id,
                who: who.clone(),
                number: leg.number.clone(),
                at: leg.at,
                writer: leg.input.writer.clone(),
                theirs,
                call: (),
            };
            match call {
                SavedLeg::Sip(call) => legs.push(member.with(|()| *call)),
                SavedLeg::Remote(call) => remote_legs.push(member.with(|()| *call)),
                // No member is.
                SavedLeg::Ivr(_) | SavedLeg::Radio => {}
            }
        }
        let opened = self.outboxes.iter().filter(|(_, post)| post.opened || post.took_part);
        SavedConference {
            about: self.about.clone(),
            focus: self.focus.clone(),
            at_ms: self.now_ms(),
            at_unix_ms: unix_ms(),
            takeovers: self.takeovers,
            opened: opened.map(|(site, _)| site.clone()).collect(),
            legs,
            remote_legs,
        }
    }

    /// Whoever keeps it need not any longer.
    pub(super) fn drop_saved(&self) {
        if let Some(saves) = &self.conferences.saves {
            // One that is kept for nothing is found out by the next life.
            let _ = saves.try_send(ConferenceSave::Over(ConferenceId(self.about.room)));
        }
    }
}

async fn open_again(
    room: &Room,
    tag: u64,
    port: u16,
    deadline: Instant,
) -> Result<MixerInput, MixerError> {
    loop {
        match room.add_at_port(tag, ParticipantKind::Person, port) {
            Err(MixerError::Ports(_)) if Instant::now() < deadline => {
                sleep(PORT_POLL_INTERVAL).await
            }
            done => return done,
        }
    }
}
