//! What sites tell each other of a conference, whole every time, so that nothing
//! depends on what was told before; and the audio link to the root, which is asked
//! for again by itself.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use weir_model::id::SiteId;

use super::order::{ConferenceLimits, ConferenceOutput, MemberState};
use super::rules::ConferenceRules;

/// Members of other sites that are remembered.
pub(super) const REMOTE_MEMBERS_MAX: usize = 4_096;

/// A member as another site sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemoteMember {
    pub who: String,
    pub site: SiteId,
    pub state: MemberState,
    /// It has joined by a browser's line.
    pub is_seat: bool,
}

/// From a branch to the root: its own members. From the root to a branch: all
/// others'.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConferenceSnapshot {
    pub room: u64,
    pub from: SiteId,
    pub rules: ConferenceRules,
    /// From a branch: the epoch at which both were last known to agree. From the
    /// root: up to which of the branch's orders it has judged.
    pub agreed: u64,
    pub members: Vec<RemoteMember>,
    /// Sites that the root does not reach.
    pub missing: BTreeSet<SiteId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum AudioLinkState {
    Closed,
    Requested { until_ms: u64 },
    Open,
    Waiting { until_ms: u64 },
}

/// The way to one other site. To who goes on with a conference it is cut, and nothing
/// that was told counts any more.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct BranchLink {
    #[serde(skip)]
    pub(super) up: bool,
    #[serde(skip)]
    audio_link: AudioLinkState,
    #[serde(skip)]
    audio_link_tries: u32,
    /// Each with its state, and whether it has joined by a seat.
    #[serde(skip)]
    pub(super) members: BTreeMap<(String, SiteId), (MemberState, bool)>,
    #[serde(skip)]
    pub(super) missing: BTreeSet<SiteId>,
    /// At the root: the last of this site's commands that was decided.
    pub(super) judged: u64,
    #[serde(skip)]
    last_sent: Option<ConferenceSnapshot>,
    #[serde(skip)]
    send_ms: u64,
}

impl Default for BranchLink {
    fn default() -> Self {
        Self {
            up: false,
            audio_link: AudioLinkState::Closed,
            audio_link_tries: 0,
            members: BTreeMap::new(),
            missing: BTreeSet::new(),
            judged: 0,
            last_sent: None,
            send_ms: 0,
        }
    }
}

impl BranchLink {
    /// `false`: that was known.
    pub(super) fn set_up(&mut self, up: bool) -> bool {
        // Whatever was told before may not have arrived.
        self.last_sent = None;
        self.send_ms = 0;
        self.audio_link_tries = 0;
        std::mem::replace(&mut self.up, up) != up
    }

    pub(super) fn set_members(&mut self, members: impl Iterator<Item = RemoteMember>) {
        let members = members
            .take(REMOTE_MEMBERS_MAX)
            .map(|seen| ((seen.who, seen.site), (seen.state, seen.is_seat)));
        self.members = members.collect();
    }

    /// `at_once`: no patience.
    pub(super) fn may_send(&self, now_ms: u64, at_once: bool) -> bool {
        self.up && (now_ms >= self.send_ms || at_once)
    }

    /// The picture, if anything in it is new.
    pub(super) fn next_snapshot(
        &mut self,
        now_ms: u64,
        snapshot: ConferenceSnapshot,
        limits: &ConferenceLimits,
    ) -> Option<Box<ConferenceSnapshot>> {
        if self.last_sent.as_ref() == Some(&snapshot) {
            return None;
        }
        self.send_ms = now_ms.saturating_add(limits.share_ms);
        self.last_sent = Some(snapshot.clone());
        Some(Box::new(snapshot))
    }

    /// When the next picture may go out, while that is not yet.
    pub(super) fn send_due_ms(&self, now_ms: u64) -> Option<u64> {
        (self.up && self.send_ms > now_ms).then_some(self.send_ms)
    }

    pub(super) fn audio_link_ms(&self) -> Option<u64> {
        match self.audio_link {
            AudioLinkState::Requested { until_ms } | AudioLinkState::Waiting { until_ms } => {
                Some(until_ms)
            }
            AudioLinkState::Closed | AudioLinkState::Open => None,
        }
    }

    /// The driver says so.
    pub(super) fn audio_link(&mut self, now_ms: u64, up: bool, limits: &ConferenceLimits) {
        if up {
            (self.audio_link, self.audio_link_tries) = (AudioLinkState::Open, 0);
        } else if self.audio_link != AudioLinkState::Closed {
            self.wait(now_ms, limits);
        }
    }

    fn wait(&mut self, now_ms: u64, limits: &ConferenceLimits) {
        let wait_ms = limits.audio_link_ms.max(1_000) << self.audio_link_tries.min(3);
        self.audio_link_tries = self.audio_link_tries.saturating_add(1);
        self.audio_link = AudioLinkState::Waiting { until_ms: now_ms.saturating_add(wait_ms) };
    }

    /// Opens what is wanted and closes what is not. `asks`: it is this site that
    /// asks; the other only accepts.
    pub(super) fn maintain_audio_link(
        &mut self,
        now_ms: u64,
        site: &SiteId,
        asks: bool,
        wanted: bool,
        limits: &ConferenceLimits,
        out: &mut Vec<ConferenceOutput>,
    ) {
        match self.audio_link {
            AudioLinkState::Requested { .. } | AudioLinkState::Open if !wanted => {
                self.audio_link = AudioLinkState::Closed;
                out.push(ConferenceOutput::CloseAudioLink { site: site.clone() });
            }
            AudioLinkState::Waiting { .. } if !wanted || !asks => {
                self.audio_link = AudioLinkState::Closed
            }
            AudioLinkState::Requested { until_ms } if now_ms >= until_ms => {
                out.push(ConferenceOutput::CloseAudioLink { site: site.clone() });
                self.wait(now_ms, limits);
            }
            AudioLinkState::Closed if wanted && asks => {
                self.request_audio_link(now_ms, site, limits, out)
            }
            AudioLinkState::Waiting { until_ms } if now_ms >= until_ms => {
                self.request_audio_link(now_ms, site, limits, out);
            }
            AudioLinkState::Closed
            | AudioLinkState::Requested { .. }
            | AudioLinkState::Open
            | AudioLinkState::Waiting { .. } => {}
        }
    }

    fn request_audio_link(
        &mut self,
        now_ms: u64,
        site: &SiteId,
        limits: &ConferenceLimits,
        out: &mut Vec<ConferenceOutput>,
    ) {
        let until_ms = now_ms.saturating_add(limits.audio_link_ms.max(1_000));
        self.audio_link = AudioLinkState::Requested { until_ms };
        out.push(ConferenceOutput::OpenAudioLink { site: site.clone() });
    }
}
