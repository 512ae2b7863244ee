//! What goes into the machine of a conference and what comes out.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use weir_model::id::SiteId;

pub use crate::leg::{Dial, DialId, LegId, NotPlaced};
use crate::sip::reason::Reason;

use super::sites::ConferenceSnapshot;

/// Members of one site; more are not taken.
pub const MEMBERS_MAX: usize = 256;
/// Numbers of one member that are rung.
pub const DIALS_MAX: usize = 4;
/// Other sites of one conference.
pub const SITES_MAX: usize = 64;

/// Somebody who is to take part.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invited {
    /// The same at every site.
    pub who: String,
    /// Rung together, but for lines to the same number outside: one at each try.
    pub dials: Vec<Dial>,
    /// Whose business it is to ring them.
    pub site: SiteId,
}

/// Where this site stands in the tree.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum TreePosition {
    Root { branches: BTreeSet<SiteId> },
    Branch { root: SiteId },
}

/// The same at every site, but for `site` and `position`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConferenceSetup {
    pub room: u64,
    pub site: SiteId,
    pub position: TreePosition,
    /// Those of other sites are passed over.
    pub members: Vec<Invited>,
    /// `false`: its time to ring people is over. Nobody is rung by itself; whoever
    /// calls in joins, and whoever a person asks for is rung.
    pub rings: bool,
    /// Members who have left or said no before: rung only when a person asks for them.
    pub gone: BTreeSet<String>,
    /// Who speaks in a lecture.
    pub chair: Option<String>,
    /// Who is rung hears an announcement and joins with this key, so that no
    /// voice-mail does.
    pub confirm: Option<char>,
    /// So many must have joined within so long.
    pub min_join: u32,
    pub min_by_ms: u64,
    /// Whoever calls the room may join; otherwise only members.
    pub open: bool,
    pub limits: ConferenceLimits,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConferenceLimits {
    pub ring_ms: u64,
    /// For the key, from the answer on.
    pub confirm_ms: u64,
    /// After the first try. Waits double from `redial_ms` to `redial_max_ms`.
    pub redials: u8,
    pub redial_ms: u64,
    pub redial_max_ms: u64,
    /// Whoever is busy is rung again while the conference lasts.
    pub busy_ms: u64,
    /// For an audio link to open, and the first wait before it is asked for again.
    #[serde(rename = "trunk_ms")]
    pub audio_link_ms: u64,
    /// The least time between two pictures to the same site.
    pub share_ms: u64,
    /// For calls that were being placed when the conference ended.
    #[serde(rename = "stray_ms")]
    pub placing_timeout_ms: u64,
    /// It ends when nobody was in it for so long.
    pub lasts_ms: u64,
    /// The same of a branch that its root has forgotten.
    pub orphan_ms: u64,
}

impl Default for ConferenceLimits {
    fn default() -> Self {
        Self {
            ring_ms: 45_000,
            confirm_ms: 40_000,
            redials: 3,
            redial_ms: 20_000,
            redial_max_ms: 300_000,
            busy_ms: 30_000,
            audio_link_ms: 5_000,
            share_ms: 500,
            placing_timeout_ms: 5_000,
            lasts_ms: 24 * 3_600_000,
            orphan_ms: 60_000,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConferenceInput {
    /// The first; any other does as well.
    Begin,
    /// Another life of the node, or the site's other one, goes on with it, and these legs
    /// are still there. Whoever had any other is lost; what rang was a try that nobody
    /// answered. Other sites are heard anew.
    Resumed {
        legs: BTreeSet<LegId>,
    },
    /// Somebody calls the room; `number` is who digest says it is, or the member whose
    /// telephone it is.
    CallIn {
        leg: LegId,
        number: String,
        /// It may come in though nobody has invited it.
        enters: bool,
    },
    /// The line of a browser that was admitted to the meeting. It is answered like a caller.
    Seat {
        leg: LegId,
        who: String,
    },
    /// This member is a telephone of somebody who has taken a seat under another name.
    Displaced {
        who: String,
    },
    /// These legs are on their way.
    Placed {
        dial: DialId,
        legs: Vec<LegId>,
    },
    /// Nothing was sent.
    NotPlaced {
        dial: DialId,
        why: NotPlaced,
    },
    Leg {
        leg: LegId,
        event: MemberEvent,
    },
    /// An operator's or the chair's command. After a partition, the higher rank wins a conflict.
    Order {
        order: FocusCommand,
        rank: u8,
    },
    /// The site can be reached, or cannot.
    Linked {
        site: SiteId,
    },
    Cut {
        site: SiteId,
    },
    /// One more site takes part; the root only.
    Branch {
        site: SiteId,
    },
    /// The root says that it knows of no such conference, so that the branch goes
    /// on alone; or that it knows of it again. A branch only.
    Orphaned(bool),
    /// Sound to that site goes, or does not any more.
    AudioLink {
        site: SiteId,
        up: bool,
    },
    /// What another site told.
    Snapshot(Box<ConferenceSnapshot>),
    /// The node stops: its people go, the conference does not end elsewhere.
    Stop,
    Tick,
}

/// What is heard of a leg. `Refused`, `NoAnswer`, `Ended` and `Lost` are last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberEvent {
    Ringing,
    Answered,
    Refused {
        code: u16,
    },
    NoAnswer,
    Key(char),
    /// They hung up.
    Ended,
    /// The network did.
    Lost,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FocusCommand {
    Mute {
        who: String,
        mute: bool,
    },
    /// All who are in it now.
    MuteAll(bool),
    /// Only the chair speaks, while they are in it.
    Lecture(bool),
    /// Nobody calls in any more; who was invited is still rung.
    Lock(bool),
    /// Out, and not in again until invited anew.
    Remove {
        who: String,
    },
    /// One more member, or the same again; done by the member's own site.
    Invite(Invited),
    /// Ring again whoever did not join; done by the member's own site.
    Redial {
        who: String,
    },
    End,
}

/// Carried out strictly in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConferenceOutput {
    /// Call every contact of this number, offering a seat in the mixer; tell
    /// [`Input::Placed`] or [`Input::NotPlaced`] at once: after `placing_timeout_ms` more than
    /// `ring_ms` it is not waited for, and legs that come after [`Self::Over`]
    /// are the driver's to end.
    Dial {
        id: DialId,
        who: String,
        dial: Dial,
        ring_ms: u64,
    },
    /// 200 to whoever called; a [`Self::Connect`] follows.
    Answer {
        leg: LegId,
        who: String,
    },
    /// Final, to whoever called.
    Refuse {
        leg: LegId,
        code: u16,
    },
    /// Speak to who answered, until a key is heard.
    AskForKey {
        leg: LegId,
        key: char,
    },
    /// Takes a seat in the room, or changes it.
    Connect {
        leg: LegId,
        mute: bool,
    },
    /// CANCEL before an answer, BYE after. Once a leg; whatever is still heard
    /// of it means nothing.
    HangUp {
        leg: LegId,
        /// As it is told.
        reason: Option<Reason>,
    },
    OpenAudioLink {
        site: SiteId,
    },
    CloseAudioLink {
        site: SiteId,
    },
    /// To the focus of that site; the newest replaces what is still unsent.
    SendSnapshot {
        site: SiteId,
        snapshot: Box<ConferenceSnapshot>,
    },
    Report(ConferenceReport),
    /// For the journal; bounded for every member.
    Record(ConferenceRecord),
    /// The last of all.
    Over,
}

/// For whoever ordered the conference, and for screens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConferenceReport {
    /// As many as were asked for have joined. Told once, at the root.
    Reached {
        joined: u32,
    },
    /// They had not in time; it may still be reached. Told once, at the root.
    NotReached {
        joined: u32,
    },
    /// Its people are not heard here any more; they go on among themselves.
    Missing {
        site: SiteId,
    },
    Back {
        site: SiteId,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConferenceRecord {
    /// Only the root records this and the end.
    Opened {
        at_ms: u64,
    },
    Joined {
        who: String,
        at_ms: u64,
    },
    Left {
        who: String,
        at_ms: u64,
        why: AbsenceReason,
    },
    Ended {
        at_ms: u64,
        joined: u32,
    },
}

/// Why somebody is not in it any more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AbsenceReason {
    HungUp,
    Lost,
    Removed,
    /// Joined at another site, too.
    Elsewhere,
    Ended,
    NodeStopped,
}

/// A member's state as it is shown to people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberState {
    Invited,
    Ringing,
    Joined,
    Left,
    Refused,
    NoAnswer,
    Busy,
    Unreachable,
    Removed,
    /// It has joined at another site.
    Elsewhere,
}
