//! A meeting's sound, which is its conference: who is in it and who speaks, the host's orders, and
//! each seat's line. It judges no rights: whoever calls it has asked.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use tokio::sync::watch;
use weir_exchange::api::conferences::rank;
use weir_exchange::conferences::own_telephones;
use weir_exchange::state::ExchangeApi;
use weir_http::problem::{Problem, conflict};
pub(crate) use weir_media::conference::LineState;
use weir_media::conference::{
    ConferenceView, Conferences, FocusCommand, Invited, LineHolder, ParticipantAudio, TakePartError,
};
use weir_media::softphone::{LineError, Softphones};
use weir_model::id::{ConferenceId, PersonId, SiteId};
use weir_model::{Text, const_text, text};

/// A request for one's own telephone wins no dispute between the halves of a cut.
const SEAT_RANK: u8 = 0;
const NO_TELEPHONES: Text = const_text!(
    "本节点不能接入会商声音；请在配置中加 [sip] 和 [webrtc]",
    "this node carries no meeting's sound; give it [sip] and [webrtc]"
);

/// Clones share everything.
#[derive(Clone)]
pub(crate) struct MeetingLines {
    exchange: Arc<ExchangeApi>,
    conferences: Option<Conferences>,
    phones: Option<Softphones>,
}

/// Who has a seat.
#[derive(Debug, Clone)]
pub(crate) struct LineParty {
    pub(crate) conference: ConferenceId,
    pub(crate) root: SiteId,
    /// His name in the conference: a person's id, a number, or any other name that is unique.
    pub(crate) who: String,
    pub(crate) name: String,
    /// The number of somebody who is not in the directory.
    pub(crate) phone: Option<String>,
}

impl MeetingLines {
    pub(crate) fn new(exchange: &Arc<ExchangeApi>) -> Self {
        let phones = exchange.telephony.as_ref().and_then(|telephony| telephony.phones.clone());
        Self { exchange: exchange.clone(), conferences: exchange.rooms.conferences.clone(), phones }
    }

    fn conferences(&self) -> Result<&Conferences, Problem> {
        self.conferences.as_ref().ok_or_else(|| conflict(NO_TELEPHONES))
    }

    /// Whether the conference runs at this site now.
    pub(crate) fn is_running(&self, conference: ConferenceId) -> bool {
        self.conferences.as_ref().is_some_and(|all| all.is_running(conference.0))
    }

    /// Makes the conference a meeting at this site: it is recorded, and its speakers are known.
    /// `None`, or a closed channel: it does not run here now.
    pub(crate) async fn sound(
        &self,
        conference: ConferenceId,
    ) -> Option<watch::Receiver<ConferenceView>> {
        self.conferences.as_ref()?.follow(conference.0).await
    }

    /// Like [`Self::sound`], but a site without members joins the conference first.
    pub(crate) async fn take_part(
        &self,
        conference: ConferenceId,
        root: &SiteId,
    ) -> Result<watch::Receiver<ConferenceView>, Problem> {
        self.conferences()?.take_part(conference.0, root).await.map_err(|error| match error {
            TakePartError::Ended => conflict(error),
            TakePartError::RootUnreachable => Problem::busy(error),
        })
    }

    pub(crate) fn order(
        &self,
        conference: ConferenceId,
        order: FocusCommand,
        by: Option<&PersonId>,
    ) -> Result<(), Problem> {
        self.order_at_rank(conference, order, rank(&self.exchange.directory(), by))
    }

    fn order_at_rank(
        &self,
        id: ConferenceId,
        order: FocusCommand,
        rank: u8,
    ) -> Result<(), Problem> {
        let is_given = self.conferences()?.order(id.0, order, rank);
        is_given.then_some(()).ok_or_else(|| Problem::conference_unknown(&id.to_string()))
    }

    /// It takes one of the node's lines only from its first offer on.
    pub(crate) fn open(&self, party: LineParty) -> MeetingLine {
        let (who, name) = (party.who.clone(), party.name.clone());
        let holder = LineHolder { conference: party.conference.0, who, name };
        let parts = self.phones.clone().zip(self.conferences.clone());
        let tasks = &self.exchange.sites.tasks;
        let seat = parts.map(|(phones, all)| ParticipantAudio::new(holder, phones, all, tasks));
        MeetingLine {
            lines: self.clone(),
            party,
            seat,
            unconnected: watch::Sender::new(LineState::None),
        }
    }

    /// How many seats have a line at this node.
    pub(crate) fn count(&self) -> usize {
        self.phones.as_ref().map_or(0, Softphones::seat_lines)
    }
}

/// One seat's sound. Dropping it hangs up.
pub(crate) struct MeetingLine {
    lines: MeetingLines,
    party: LineParty,
    /// `None`: the node's file lacks `[sip]` or `[webrtc]`.
    seat: Option<ParticipantAudio>,
    /// The state without one.
    unconnected: watch::Sender<LineState>,
}

impl MeetingLine {
    pub(crate) fn state(&self) -> watch::Receiver<LineState> {
        self.seat.as_ref().map_or_else(|| self.unconnected.subscribe(), ParticipantAudio::state)
    }

    /// Only for a seat that is admitted: once connected, the line hears the meeting.
    pub(crate) async fn offer(&self, sdp: String) -> Result<String, Problem> {
        let seat = self.seat.as_ref().ok_or_else(|| conflict(NO_TELEPHONES))?;
        self.enter().await?;
        seat.offer(sdp).await.map_err(|error| match error {
            LineError::Offer(error) => Problem::bad_request(error),
            error => Problem::busy(error),
        })
    }

    /// The next offer connects it again.
    pub(crate) async fn hang_up(&self) {
        if let Some(seat) = &self.seat {
            seat.hang_up(LineState::None).await;
        }
    }

    pub(crate) fn can_call_telephone(&self) -> bool {
        self.lines.conferences.is_some() && self.telephones(|_| true).is_some()
    }

    /// Ends the line and rings the person's telephones. The seat keeps its pictures.
    pub(crate) async fn call_telephone(&self) -> Result<(), Problem> {
        let view = self.enter().await?;
        let invited = self.telephones(|site| !view.missing.contains(site)).ok_or_else(|| {
            conflict(text!(
                "没有可从这里呼叫的号码；请主持人邀请您的号码",
                "no telephone of yours can be rung from here; ask the host to invite your number"
            ))
        })?;
        if let Some(seat) = &self.seat {
            seat.hang_up(LineState::Replaced).await;
        }
        self.lines.order_at_rank(self.party.conference, FocusCommand::Invite(invited), SEAT_RANK)
    }

    /// An invitation would undo a removal, so a member who was removed gets no further.
    async fn enter(&self) -> Result<ConferenceView, Problem> {
        let LineParty { conference, root, who, .. } = &self.party;
        let view = self.lines.take_part(*conference, root).await?.borrow().clone();
        if view.removed.contains(who) {
            return Err(Problem::denied(text!(
                "您已被移出本会商，请联系主持人",
                "you were removed from this meeting; ask its host"
            )));
        }
        Ok(view)
    }

    fn telephones(&self, is_reachable: impl Fn(&SiteId) -> bool) -> Option<Invited> {
        let (exchange, party) = (&self.lines.exchange, &self.party);
        let named = party.phone.as_deref().unwrap_or(&party.who);
        let ways = own_telephones(&exchange.directory(), &exchange.config, &party.root, named);
        let way = ways.into_iter().find(|way| is_reachable(&way.site))?;
        // Another site rings only a name that it knows.
        let who = if way.site == exchange.config.site { party.who.clone() } else { way.who };
        Some(Invited { who, ..way })
    }
}
