//! What sites ask each other about a conference, and the answers. Shapes of their
//! own, so that a rule may change without the wire. Whatever is longer than the
//! rules allow, or names what cannot be, is refused whole.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use weir_media_rules::conference;
use weir_media_rules::conference::{
    ConferenceRules, DIALS_MAX, Dial, Invited, MEMBERS_MAX, MemberState, RemoteMember, SITES_MAX,
    SPEAKERS_MAX,
};
use weir_model::codec::{DecodeError, decode, encode};
use weir_model::id::SiteId;
use weir_model::stored;

/// Longest name, number or title, in bytes.
const TEXT_MAX: usize = 256;
/// The most members in one update, in which the root lists those of all other sites.
const SEEN_MAX: usize = 4_096;
/// Names that may be mute or removed.
const NAMED_MAX: usize = 1_024;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ConferenceRequest {
    /// Take part: the root's order to a branch.
    Open(Box<OpenBranch>),
    Tell(Box<ConferenceStatus>),
    /// Sound for the asker goes to `channel`; the answer says where to.
    AudioLink {
        room: u64,
        channel: u16,
    },
    /// Nobody listens at the asker's `channel` any more.
    AudioLinkClosed {
        room: u64,
        channel: u16,
    },
    /// What only the member's own site can do.
    Order {
        room: u64,
        order: ConferenceCommand,
        rank: u8,
    },
    /// Like `Tell`, from a site that records the conference: the other one is to record its own
    /// people too. Format level 3.
    TellRecorded(Box<ConferenceStatus>),
    /// Who speaks in a meeting at the asker's site or behind it, with levels in dBFS. Format
    /// level 3.
    Speakers {
        room: u64,
        speakers: Vec<(String, i8)>,
    },
    /// Asks the root of a meeting to open a branch at the asker's site. Format level 3.
    TakePart {
        room: u64,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ConferenceAnswer {
    Done,
    AudioLink {
        channel: u16,
    },
    /// Not now, or never: for a log.
    Refused {
        why: String,
    },
    /// No such conference here.
    Unknown,
}

stored! {
    ConferenceRequest, 65, 1 << 20, "conference request";
    ConferenceAnswer, 66, 4 << 10, "conference answer";
}

/// A branch's part of the order. Times count from when it was sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OpenBranch {
    pub(super) room: u64,
    pub(super) number: String,
    pub(super) title: String,
    pub(super) root: SiteId,
    pub(super) members: Vec<Member>,
    pub(super) chair: Option<String>,
    pub(super) confirm: Option<char>,
    pub(super) open: bool,
    pub(super) from: String,
    pub(super) from_name: String,
    /// For so long members may be rung unasked; 0: not any more.
    pub(super) rings_ms: u64,
    pub(super) lasts_ms: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Member {
    pub(super) who: String,
    /// Numbers, and what they are to dial.
    pub(super) dials: Vec<(String, Option<String>)>,
    pub(super) site: SiteId,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ConferenceCommand {
    Invite(Member),
    Redial(String),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ConferenceStatus {
    pub(super) room: u64,
    pub(super) from: SiteId,
    epoch: u64,
    rank: u8,
    by: SiteId,
    locked: bool,
    lecture: bool,
    pub(super) ended: bool,
    muted: BTreeSet<String>,
    removed: BTreeSet<String>,
    agreed: u64,
    members: Vec<(String, SiteId, MemberStatus)>,
    missing: BTreeSet<SiteId>,
}

/// A member's state as it is sent between sites.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum MemberStatus {
    Invited,
    Ringing,
    Joined,
    Left,
    Refused,
    NoAnswer,
    Busy,
    Unreachable,
    Removed,
    Elsewhere,
    /// Joined by a browser's line. Format level 3.
    Seated,
}

/// Why bytes are no request.
#[derive(Debug, thiserror::Error)]
pub(super) enum WireError {
    #[error(transparent)]
    Bytes(#[from] DecodeError),
    #[error("the request holds more, or longer names, than a conference may have")]
    TooMuch,
}

fn is_short(text: &str) -> bool {
    text.len() <= TEXT_MAX
}

impl ConferenceRequest {
    pub(super) fn bytes(&self) -> Result<Vec<u8>, DecodeError> {
        encode(self)
    }

    /// # Errors
    /// When it is none, or breaks a bound.
    pub(super) fn read(bytes: &[u8]) -> Result<Self, WireError> {
        let request: Self = decode(bytes)?;
        let bounded = match &request {
            Self::Open(open) => open.is_bounded(),
            Self::Tell(snapshot) | Self::TellRecorded(snapshot) => snapshot.is_bounded(),
            Self::AudioLink { .. } | Self::AudioLinkClosed { .. } | Self::TakePart { .. } => true,
            Self::Speakers { speakers, .. } => {
                speakers.len() <= SPEAKERS_MAX && speakers.iter().all(|(who, _)| is_short(who))
            }
            Self::Order { order: ConferenceCommand::Invite(member), .. } => member.is_bounded(),
            Self::Order { order: ConferenceCommand::Redial(who), .. } => is_short(who),
        };
        if bounded { Ok(request) } else { Err(WireError::TooMuch) }
    }

    pub(super) fn room(&self) -> u64 {
        match self {
            Self::Open(open) => open.room,
            Self::Tell(snapshot) | Self::TellRecorded(snapshot) => snapshot.room,
            Self::AudioLink { room, .. } | Self::AudioLinkClosed { room, .. } => *room,
            Self::Order { room, .. } | Self::Speakers { room, .. } | Self::TakePart { room } => {
                *room
            }
        }
    }
}

impl ConferenceAnswer {
    pub(super) fn refused(why: impl Into<String>) -> Self {
        let mut why: String = why.into();
        let end = (0..=TEXT_MAX.min(why.len())).rfind(|at| why.is_char_boundary(*at));
        why.truncate(end.unwrap_or(0));
        Self::Refused { why }
    }

    pub(super) fn bytes(&self) -> Vec<u8> {
        // A bounded text cannot be too long.
        encode(self).unwrap_or_default()
    }

    pub(super) fn read(bytes: &[u8]) -> Result<Self, DecodeError> {
        decode(bytes)
    }
}

impl OpenBranch {
    fn is_bounded(&self) -> bool {
        let texts = [&self.number, &self.title, &self.from, &self.from_name];
        let chair = self.chair.as_ref();
        self.members.len() <= MEMBERS_MAX
            && self.members.iter().all(Member::is_bounded)
            && texts.into_iter().chain(chair).all(|text| is_short(text))
    }
}

impl Member {
    fn is_bounded(&self) -> bool {
        let dial = |(number, dial): &(String, Option<String>)| {
            is_short(number) && dial.as_deref().is_none_or(is_short)
        };
        is_short(&self.who) && self.dials.len() <= DIALS_MAX && self.dials.iter().all(dial)
    }

    pub(super) fn of(invited: &Invited) -> Self {
        let Invited { who, dials, site } = invited;
        let dials = dials.iter().take(DIALS_MAX);
        let dials = dials.map(|dial| (dial.number.clone(), dial.dial.clone())).collect();
        Self { who: who.clone(), dials, site: site.clone() }
    }

    pub(super) fn invited(self) -> Invited {
        let Self { who, dials, site } = self;
        let dials =
            dials.into_iter().map(|(number, dial)| Dial { number, dial, at: None }).collect();
        Invited { who, dials, site }
    }
}

impl ConferenceCommand {
    /// `None`: the rules carry it themselves.
    pub(super) fn of(order: &conference::FocusCommand) -> Option<Self> {
        match order {
            conference::FocusCommand::Invite(invited) => Some(Self::Invite(Member::of(invited))),
            conference::FocusCommand::Redial { who } => Some(Self::Redial(who.clone())),
            conference::FocusCommand::Mute { .. }
            | conference::FocusCommand::MuteAll(_)
            | conference::FocusCommand::Lecture(_)
            | conference::FocusCommand::Lock(_)
            | conference::FocusCommand::Remove { .. }
            | conference::FocusCommand::End => None,
        }
    }

    pub(super) fn order(self) -> conference::FocusCommand {
        match self {
            Self::Invite(member) => conference::FocusCommand::Invite(member.invited()),
            Self::Redial(who) => conference::FocusCommand::Redial { who },
        }
    }
}

impl ConferenceStatus {
    fn is_bounded(&self) -> bool {
        let names = self.muted.iter().chain(&self.removed);
        let names = names.chain(self.members.iter().map(|(who, ..)| who));
        self.muted.len() <= NAMED_MAX
            && self.removed.len() <= NAMED_MAX
            && self.members.len() <= SEEN_MAX
            && self.missing.len() <= SITES_MAX
            && names.into_iter().all(|name| is_short(name))
    }

    pub(super) fn of(snapshot: conference::ConferenceSnapshot) -> Self {
        let conference::ConferenceSnapshot { room, from, rules, agreed, members, missing } =
            snapshot;
        let ConferenceRules { epoch, rank, site, locked, lecture, ended, muted, removed } = rules;
        let members = members.into_iter().take(SEEN_MAX);
        let members = members
            .map(|seen| (seen.who, seen.site, MemberStatus::of(seen.state, seen.is_seat)))
            .collect();
        let missing = missing.into_iter().take(SITES_MAX).collect();
        Self {
            room,
            from,
            epoch,
            rank,
            by: site,
            locked,
            lecture,
            ended,
            muted,
            removed,
            agreed,
            members,
            missing,
        }
    }

    pub(super) fn picture(self) -> conference::ConferenceSnapshot {
        let Self { room, from, epoch, rank, by, locked, lecture, ended, .. } = self;
        let Self { muted, removed, agreed, members, missing, .. } = self;
        let rules =
            ConferenceRules { epoch, rank, site: by, locked, lecture, ended, muted, removed };
        let seen = |(who, site, stand): (String, SiteId, MemberStatus)| {
            let state = stand.state();
            RemoteMember { who, site, state, is_seat: stand == MemberStatus::Seated }
        };
        let members = members.into_iter().map(seen).collect();
        conference::ConferenceSnapshot { room, from, rules, agreed, members, missing }
    }
}

impl MemberStatus {
    fn of(state: MemberState, is_seat: bool) -> Self {
        match state {
            MemberState::Joined if is_seat => Self::Seated,
            MemberState::Invited => Self::Invited,
            MemberState::Ringing => Self::Ringing,
            MemberState::Joined => Self::Joined,
            MemberState::Left => Self::Left,
            MemberState::Refused => Self::Refused,
            MemberState::NoAnswer => Self::NoAnswer,
            MemberState::Busy => Self::Busy,
            MemberState::Unreachable => Self::Unreachable,
            MemberState::Removed => Self::Removed,
            MemberState::Elsewhere => Self::Elsewhere,
        }
    }

    fn state(self) -> MemberState {
        match self {
            Self::Invited => MemberState::Invited,
            Self::Ringing => MemberState::Ringing,
            Self::Joined | Self::Seated => MemberState::Joined,
            Self::Left => MemberState::Left,
            Self::Refused => MemberState::Refused,
            Self::NoAnswer => MemberState::NoAnswer,
            Self::Busy => MemberState::Busy,
            Self::Unreachable => MemberState::Unreachable,
            Self::Removed => MemberState::Removed,
            Self::Elsewhere => MemberState::Elsewhere,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_read_as_they_were_written() {
        record_samples::check(
            "conference-request",
            ConferenceRequest::bytes,
            ConferenceRequest::read,
        );
        record_samples::check(
            "conference-answer",
            encode::<ConferenceAnswer>,
            ConferenceAnswer::read,
        );
    }
}
