//! How a site's conferences begin and end, and the doors through which calls and other
//! sites come into them.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;
use weir_media_rules::conference::{
    ConferenceInput, ConferenceLimits, ConferenceSetup, FocusCommand, Invited, TreePosition,
};
use weir_model::id::{NodeId, SiteId};
use weir_model::text;

use super::parts::ConferenceError;
use super::site_conferences::{
    ConferenceLifetime, ConferenceMessage, ConferencePlan, ConferenceTaskParts, MixerSubscribers,
    SiteConferences,
};
use super::task::ConferenceTask;
use super::wire::{ConferenceAnswer, ConferenceRequest, OpenBranch};
use crate::leg::RoomCall;
use crate::refusal::RefusedCall;
use crate::rtp::mixer;

/// What one conference is told and has not taken yet.
const MESSAGES_MAX: usize = 512;
/// What the mixer heard of one conference and nobody took yet.
const MIXER_EVENTS_MAX: usize = 64;
/// For an answer to another site.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(8);

impl SiteConferences {
    pub(super) fn begin(self: &Arc<Self>, plan: ConferencePlan) -> Result<(), ConferenceError> {
        let (parts, life) = self.enter(plan.setup.room, (&plan.number, &plan.root))?;
        let task = ConferenceTask::new(self.clone(), plan, parts);
        self.tasks.spawn(self.clone().hold(task, ConferenceInput::Begin, life));
        Ok(())
    }

    /// From now on whoever wants something of it finds it.
    pub(super) fn enter(
        &self,
        room: u64,
        whose: (&str, &SiteId),
    ) -> Result<(ConferenceTaskParts, ConferenceLifetime), ConferenceError> {
        if self.stop.is_cancelled() {
            return Err(ConferenceError::Stopped);
        }
        let (own, inbox) = mpsc::channel(MESSAGES_MAX);
        let life = self.registry.add(room, whose, &self.site, own.clone())?;
        let mixed = self.mixer.room(room).inspect_err(|_| self.registry.remove(room, life.0))?;
        let (subscriber, mixer_events) = mpsc::channel(MIXER_EVENTS_MAX);
        self.subscribers.lock().unwrap_or_else(PoisonError::into_inner).insert(room, subscriber);
        Ok((ConferenceTaskParts { room: mixed, own, inbox, mixer_events }, life))
    }

    pub(super) async fn hold(
        self: Arc<Self>,
        task: ConferenceTask,
        first: ConferenceInput,
        (birth, end): ConferenceLifetime,
    ) {
        let room = task.about.room;
        task.run(first, birth, end).await;
        self.registry.remove(room, birth);
    }

    pub(super) fn order(&self, room: u64, order: FocusCommand, rank: u8) -> bool {
        let messages = self.registry.live(room);
        messages.is_some_and(|messages| {
            messages.try_send(ConferenceMessage::Order(order, rank)).is_ok()
        })
    }

    pub(super) async fn handle_request(
        self: &Arc<Self>,
        from: NodeId,
        site: SiteId,
        body: &[u8],
    ) -> ConferenceAnswer {
        let request = match ConferenceRequest::read(body) {
            Ok(request) => request,
            Err(error) => return ConferenceAnswer::refused(error.to_string()),
        };
        let speaker = match &request {
            ConferenceRequest::Open(open) => Some(&open.root),
            ConferenceRequest::Tell(picture) | ConferenceRequest::TellRecorded(picture) => {
                Some(&picture.from)
            }
            ConferenceRequest::AudioLink { .. }
            | ConferenceRequest::AudioLinkClosed { .. }
            | ConferenceRequest::Speakers { .. }
            | ConferenceRequest::TakePart { .. }
            | ConferenceRequest::Order { .. } => None,
        };
        if site == self.site || speaker.is_some_and(|speaker| *speaker != site) {
            tracing::warn!(
                %from, %site,
                "一个节点以其他站点的名义参加会商，已拒绝；请检查该节点 / a node speaks of conferences in \
                 another site's name and is refused; look at it"
            );
            return ConferenceAnswer::refused("speaks for another site");
        }
        if let ConferenceRequest::Open(open) = &request
            && (self.room_at)(&open.number).as_ref() != Some(&site)
        {
            tracing::warn!(
                %from, %site, number = open.number,
                "一个节点要开其他站点的会商室，已拒绝；请检查该节点 / a node opens a room that is not its \
                 site's and is refused; look at it"
            );
            return ConferenceAnswer::refused("the room is not of the site that opens it");
        }
        let open = match &request {
            ConferenceRequest::Open(open) => Some(open.clone()),
            _ => None,
        };
        let answer = self.pass(from, site, request).await;
        match (open, answer) {
            (Some(open), ConferenceAnswer::Unknown) => self.branch(*open),
            (_, answer) => answer,
        }
    }

    /// To the conference; [`Answer::Unknown`]: there is none.
    async fn pass(
        &self,
        from: NodeId,
        site: SiteId,
        request: ConferenceRequest,
    ) -> ConferenceAnswer {
        let Some(messages) = self.registry.inbox_of(request.room()) else {
            return ConferenceAnswer::Unknown;
        };
        let (answer, answered) = oneshot::channel();
        let message = ConferenceMessage::Asked { from, site, request, answer };
        match messages.try_send(message) {
            Err(TrySendError::Closed(_)) => return ConferenceAnswer::Unknown,
            Err(TrySendError::Full(_)) => return ConferenceAnswer::refused("busy"),
            Ok(()) => {}
        }
        match timeout(ANSWER_TIMEOUT, answered).await {
            Ok(Ok(answer)) => answer,
            // It ended while it was asked.
            Ok(Err(_)) => ConferenceAnswer::Unknown,
            Err(_) => ConferenceAnswer::refused("busy"),
        }
    }

    /// Takes part in another site's conference.
    fn branch(self: &Arc<Self>, open: OpenBranch) -> ConferenceAnswer {
        self.registry.forget(open.room);
        // Whom the root would not ring any more has no numbers there.
        let gone = open.members.iter().filter(|one| one.dials.is_empty());
        let gone = gone.map(|one| one.who.clone()).collect();
        let members = open.members.into_iter().map(|member| member.invited());
        let members = members.filter(|one| one.site == self.site);
        let members: Vec<Invited> = members.filter_map(|one| (self.reach)(one)).collect();
        let limits =
            ConferenceLimits { lasts_ms: self.limits.lasts_ms.min(open.lasts_ms), ..self.limits };
        let root = open.root.clone();
        let setup = ConferenceSetup {
            room: open.room,
            site: self.site.clone(),
            position: TreePosition::Branch { root: open.root.clone() },
            members: members.clone(),
            rings: open.rings_ms > 0,
            gone,
            chair: open.chair,
            confirm: open.confirm,
            min_join: 0,
            min_by_ms: 0,
            open: open.open,
            limits,
        };
        let begun = self.begin(ConferencePlan {
            setup,
            root: open.root,
            from: open.number.clone(),
            number: open.number,
            title: open.title,
            from_name: open.from_name,
            members,
            ring_within: Duration::from_millis(open.rings_ms),
            clips: BTreeMap::new(),
            reports: None,
        });
        match begun {
            Ok(()) => ConferenceAnswer::Done,
            // Two orders crossed; it is open.
            Err(ConferenceError::Exists(_)) => ConferenceAnswer::Done,
            Err(error) => {
                if matches!(error, ConferenceError::TooMany) {
                    let after = Duration::from_millis(self.limits.orphan_ms);
                    self.registry.make_room(&root, &self.site, after);
                }
                ConferenceAnswer::refused(error.to_string())
            }
        }
    }

    /// Puts a caller into the room, or says why not.
    async fn call_in(&self, call: RoomCall) {
        let number = call.number.clone();
        let message = ConferenceMessage::CallIn(Box::new(call));
        let (message, (code, reason)) = match self.registry.of_number(&number) {
            Some(messages) => match messages.try_send(message) {
                Ok(()) => return,
                Err(TrySendError::Full(message) | TrySendError::Closed(message)) => {
                    (message, (503, text!("会商忙，请稍后再拨", "busy; try again").to_string()))
                }
            },
            None => (message, self.no_such_room(&number)),
        };
        if let ConferenceMessage::CallIn(incoming) = message {
            self.report_refused(&incoming.from, &number, code, &reason);
            incoming.leg.refuse(code, &reason).await;
        }
    }

    /// Whoever keeps an eye on the site's telephones hears of it.
    pub(super) fn report_refused(&self, from: &str, room: &str, code: u16, reason: &str) {
        tracing::info!(from, room, code, why = reason, "not let into a room");
        let (from, dialled, reason) = (from.into(), room.into(), reason.into());
        let _full =
            self.refused.try_send(RefusedCall { from, dialled, code, reason, at_limit: false });
    }

    fn no_such_room(&self, number: &str) -> (u16, String) {
        match (self.room_at)(number).filter(|site| *site != self.site) {
            Some(site) => (
                480,
                text!(
                    "该会商由 {site} 站发起，本站未参加，请让 {site} 站呼叫您",
                    "the room is at {site} and not joined here; have {site} call you"
                )
                .to_string(),
            ),
            None => (
                404,
                text!(
                    "该号码没有正在进行的会商，请核对号码",
                    "no conference is open in this room; check the number"
                )
                .to_string(),
            ),
        }
    }
}

/// How long a busy conference may take to hear that its sound is gone.
const MEDIA_LOST_TIMEOUT: Duration = Duration::from_millis(500);

/// Hands each conference what was heard of it. One that does not listen loses it.
pub(super) async fn listen(
    mut heard: mpsc::Receiver<mixer::MixerEvent>,
    subscribers: MixerSubscribers,
) {
    while let Some(one) = heard.recv().await {
        let (mixer::MixerEvent::Digit { room, .. }
        | mixer::MixerEvent::Silent { room, .. }
        | mixer::MixerEvent::Lost { room }) = &one;
        let subscriber =
            subscribers.lock().unwrap_or_else(PoisonError::into_inner).get(room).cloned();
        let Some(subscriber) = subscriber else { continue };
        if let Err(TrySendError::Full(one @ mixer::MixerEvent::Lost { .. })) =
            subscriber.try_send(one)
        {
            // That is the end: it may wait a little.
            let _over = subscriber.send_timeout(one, MEDIA_LOST_TIMEOUT).await;
        }
    }
}

/// Keeps the house open until the node stops.
pub(super) async fn take_calls(
    mut rooms: mpsc::Receiver<RoomCall>,
    conferences: Arc<SiteConferences>,
) {
    loop {
        let call = tokio::select! {
            biased;
            () = conferences.stop.cancelled() => return,
            Some(call) = rooms.recv() => call,
        };
        conferences.call_in(call).await;
    }
}
