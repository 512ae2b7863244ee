//! What a meeting has to show at one moment, and what each seat is given of it.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::id::{CameraId, ConferenceId, SiteId};

/// One large and eight small.
pub(crate) const SLOTS: usize = 9;

/// It is random, so it is unique among all sites and all lives of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct ParticipantId(pub(crate) u64);

impl fmt::Display for ParticipantId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl ParticipantId {
    pub(crate) fn read(text: &str) -> Option<Self> {
        u64::from_str_radix(text, 16).ok().map(Self)
    }

    #[expect(clippy::expect_used, reason = "at most 28 letters, digits and hyphens are an id")]
    pub(crate) fn source(self, sent: Sent) -> CameraId {
        let suffix = if sent == Sent::Screen { "-screen" } else { "" };
        CameraId::new(format!("seat-{self}{suffix}")).expect("a valid id")
    }
}

/// What a seat can send.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Sent {
    Camera,
    Screen,
}

/// A source, and the site whose node takes its stream.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Picture {
    pub(crate) source: CameraId,
    pub(crate) site: SiteId,
}

/// Somebody who has joined, or has a seat.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Present {
    pub(crate) who: String,
    pub(crate) site: SiteId,
    pub(crate) is_speaking: bool,
    pub(crate) is_cut_off: bool,
    pub(crate) picture: Option<Picture>,
}

/// What the host shows to all.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Shown {
    pub(crate) picture: Picture,
    /// Whose screen it is. `None`: it is a camera or a field unit.
    pub(crate) who: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Scene {
    pub(crate) conference: ConferenceId,
    /// In the order of `who`.
    pub(crate) people: Vec<Present>,
    pub(crate) pinned: Option<String>,
    pub(crate) shown: Option<Shown>,
}

/// An admitted seat of this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Viewer {
    pub(crate) seat: ParticipantId,
    pub(crate) who: String,
    /// How many slots its page can show, the large one included.
    pub(crate) tiles: usize,
    /// What its connection carries, once that is known.
    pub(crate) kbit_s: Option<u32>,
}

/// A source that a seat of any site may send.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ParticipantSource {
    pub(crate) id: CameraId,
    pub(crate) site: SiteId,
    pub(crate) sent: Sent,
    pub(crate) meeting: ConferenceId,
}

/// The most that each layer should send. At 0 it is switched off.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ParticipantRates")]
pub(crate) struct SendRates {
    pub(crate) large_kbit_s: u32,
    pub(crate) small_kbit_s: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Subject {
    Person(String),
    Shown,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Layer {
    Large,
    Small,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "SlotShowing")]
pub(crate) enum Showing {
    Moving,
    Still,
    Sound,
}

/// Why a slot shows less than it could.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "SlotReduction")]
pub(crate) enum Reduction {
    NoCamera,
    Satellite,
    Bandwidth,
    CutOff,
    Waiting,
    /// The browser cannot play its codec.
    Browser,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Tile {
    pub(crate) subject: Subject,
    pub(crate) picture: Option<Picture>,
    pub(crate) layer: Layer,
    pub(crate) how: Showing,
    pub(crate) why: Option<Reduction>,
}

/// What each slot of one seat shows. The first is the large one.
pub(crate) type Layout = [Option<Tile>; SLOTS];
