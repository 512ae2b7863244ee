//! A recording as the sum of its facts: its parts and where they lie, its lock, what people have
//! noted, and who has listened. Its id is that of its conversation.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use weir_model::directory::StarCode;
use weir_model::id::{Hash, NodeId, PersonId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState, Switch};

use super::survey::{Gap, GapCause};
use super::track::PARTIES_MAX;

/// Between two parts of one party; what is shorter nobody hears.
const BREAK_MIN_MS: u64 = 100;

/// A part that is whole on its node's disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedPart {
    pub sha256: Hash,
    pub bytes: u64,
    pub ms: u32,
    pub is_wide: bool,
    /// The gaps in each party's audio.
    pub gaps: Vec<Vec<Gap>>,
    /// The site that is to fetch a second copy.
    pub copy_to: Option<SiteId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RemovalCause {
    Age,
    Room,
}

/// How the party of a part has just come into a conference. Before that he was not in it, so
/// nothing of his is missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JoinedBy {
    /// It has no number: the party goes by his name in the conference.
    Browser,
    #[serde(other)]
    Telephone,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum RecordingEvent {
    /// Its texts are those of [`begun_texts`].
    Begun {
        part: u32,
        began: WallMs,
        /// A supervisor speaks to one party only.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_whisper: bool,
        /// Format level 3.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        joined_by: Option<JoinedBy>,
    },
    Saved {
        part: u32,
        began: WallMs,
        saved: SavedPart,
    },
    /// To the site that says so.
    Copied {
        part: u32,
    },
    /// From the site that says so.
    Removed {
        part: u32,
        why: RemovalCause,
    },
    Locked {
        lock: Switch,
    },
    /// Its text is the note.
    Noted,
    Listened {
        exported: bool,
    },
}

impl RecordingEvent {
    /// The number of the part that it is about.
    pub fn part(&self) -> Option<u32> {
        match self {
            Self::Begun { part, .. }
            | Self::Saved { part, .. }
            | Self::Copied { part }
            | Self::Removed { part, .. } => Some(*part),
            Self::Locked { .. } | Self::Noted | Self::Listened { .. } => None,
        }
    }
}

/// Who is heard, as it was known then.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PartyText {
    pub number: String,
    /// Empty: not known.
    pub name: String,
}

pub fn begun_texts(from: &str, dialled: &str, parties: &[PartyText]) -> Vec<String> {
    let parties = parties.iter().flat_map(|party| [party.number.as_str(), &party.name]);
    [from, dialled].into_iter().chain(parties).map(str::to_owned).collect()
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordingPart {
    pub number: u32,
    pub site: SiteId,
    pub node: NodeId,
    pub began: WallMs,
    pub from: String,
    pub dialled: String,
    pub parties: Vec<PartyText>,
    pub is_whisper: bool,
    pub joined_by: Option<JoinedBy>,
    /// `None`: it goes on, or its node has not come back.
    pub saved: Option<SavedPart>,
}

impl RecordingPart {
    pub fn ends(&self) -> WallMs {
        self.began.plus_ms(self.saved.as_ref().map_or(0, |saved| saved.ms.into()))
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RecordingNote {
    pub at: WallMs,
    pub who: Option<PersonId>,
    pub text: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RecordingUse {
    pub at: WallMs,
    pub who: Option<PersonId>,
    pub exported: bool,
}

/// Somebody over all the parts that he is heard in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordedParty {
    pub who: PartyText,
    pub site: SiteId,
    /// In all his parts, so that his number is none.
    pub is_browser: bool,
    /// From the beginning of the recording.
    pub gaps: Vec<Gap>,
    ends: WallMs,
    /// In his last part. A supervisor is recorded only while he speaks into the call.
    supervises: bool,
}

/// A conversation's recording, assembled from its facts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Recording {
    parts: BTreeMap<(WallMs, SiteId, u32), RecordingPart>,
    copies: BTreeSet<(u32, SiteId, NodeId)>,
    removed: BTreeSet<(u32, SiteId)>,
    pub lock: Switch,
    pub notes: BTreeSet<RecordingNote>,
    pub uses: BTreeSet<RecordingUse>,
}

impl RecordState for Recording {
    const KIND: &'static str = "recording";
    type Event = RecordingEvent;

    fn fold(&mut self, entry: RecordEntry<RecordingEvent>) {
        let RecordEntry { node, site, at, who, event, texts } = entry;
        let mut texts = texts.into_iter();
        match event {
            RecordingEvent::Begun { part, began, is_whisper, joined_by } => {
                let part = self.part_mut((began, site, part), node);
                (part.is_whisper, part.joined_by) = (is_whisper, joined_by);
                (part.from, part.dialled) = texts.next().zip(texts.next()).unwrap_or_default();
                let party = || Some(PartyText { number: texts.next()?, name: texts.next()? });
                part.parties = std::iter::from_fn(party).take(PARTIES_MAX).collect();
            }
            RecordingEvent::Saved { part, began, saved } => {
                self.part_mut((began, site, part), node).saved.get_or_insert(saved);
            }
            RecordingEvent::Copied { part } => _ = self.copies.insert((part, site, node)),
            RecordingEvent::Removed { part, .. } => _ = self.removed.insert((part, site)),
            RecordingEvent::Locked { lock } => self.lock = self.lock.max(lock),
            RecordingEvent::Noted => {
                self.notes.extend(texts.next().map(|text| RecordingNote { at, who, text }));
            }
            RecordingEvent::Listened { exported } => {
                self.uses.insert(RecordingUse { at, who, exported });
            }
        }
    }

    fn is_open(&self) -> bool {
        self.parts().any(|part| self.awaits_copy(part).is_some())
    }
}

impl Recording {
    fn part_mut(&mut self, key: (WallMs, SiteId, u32), node: NodeId) -> &mut RecordingPart {
        let (began, site, number) = key.clone();
        let (from, dialled, parties, is_whisper, joined_by, saved) = Default::default();
        let new = RecordingPart {
            number,
            site,
            node,
            began,
            from,
            dialled,
            parties,
            is_whisper,
            joined_by,
            saved,
        };
        self.parts.entry(key).or_insert(new)
    }

    /// The earliest first.
    pub fn parts(&self) -> impl Iterator<Item = &RecordingPart> {
        self.parts.values()
    }

    /// As a party of the call may know it: without whispers but his own. A part of which it is not
    /// known who speaks may be one.
    pub fn hide_whispers(&mut self, is_own: impl Fn(&PartyText) -> bool) {
        self.parts.retain(|_, part| {
            !(part.is_whisper || part.parties.is_empty()) || part.parties.iter().any(&is_own)
        });
    }

    pub fn began(&self) -> WallMs {
        self.parts().next().map(|part| part.began).unwrap_or_default()
    }

    pub fn ms(&self) -> u64 {
        self.parts().map(|part| part.ends().since(self.began())).max().unwrap_or_default()
    }

    /// The nodes that have a part, with their sites: its own first.
    pub fn holders(&self, part: &RecordingPart) -> Vec<(SiteId, NodeId)> {
        let copies = self.copies.iter().filter(|(number, ..)| *number == part.number);
        let copies = copies.map(|(_, site, node)| (site.clone(), *node));
        let all = [(part.site.clone(), part.node)].into_iter().chain(copies);
        all.filter(|(site, _)| !self.is_removed_at(part, site)).collect()
    }

    /// Whether a site has removed a part, for its age or for room.
    pub fn is_removed_at(&self, part: &RecordingPart, site: &SiteId) -> bool {
        self.removed.contains(&(part.number, site.clone()))
    }

    /// The site that has yet to fetch its copy of a part.
    pub fn awaits_copy<'p>(&self, part: &'p RecordingPart) -> Option<&'p SiteId> {
        let is_copied = self.copies.iter().any(|(number, ..)| *number == part.number);
        let site = part.saved.as_ref()?.copy_to.as_ref()?;
        (!is_copied && !self.holders(part).is_empty()).then_some(site)
    }

    /// Those that hold a part of it, or are to.
    pub fn sites(&self) -> BTreeSet<SiteId> {
        let copy_to = |part: &RecordingPart| part.saved.as_ref()?.copy_to.clone();
        let named = self.parts().flat_map(|part| [Some(part.site.clone()), copy_to(part)]);
        named.flatten().chain(self.copies.iter().map(|(_, site, _)| site.clone())).collect()
    }

    /// Whoever called comes first.
    pub fn parties(&self) -> Vec<RecordedParty> {
        let ms = |from: WallMs, to: WallMs| u32::try_from(to.since(from)).unwrap_or(u32::MAX);
        let mut all: Vec<RecordedParty> = Vec::new();
        for (part, (nth, who)) in self
            .parts()
            .flat_map(|part| part.parties.iter().enumerate().map(move |party| (part, party)))
        {
            let supervises = matches!(StarCode::read(&part.dialled), Some(StarCode::Supervise(..)));
            if all.iter().all(|known| known.who.number != who.number) {
                let (who, site) = (who.clone(), part.site.clone());
                all.push(RecordedParty {
                    who,
                    site,
                    is_browser: true,
                    gaps: Vec::new(),
                    ends: part.began,
                    supervises,
                });
            }
            let Some(party) = all.iter_mut().find(|one| one.who.number == who.number) else {
                continue;
            };
            let supervised = std::mem::replace(&mut party.supervises, supervises);
            party.is_browser &= part.joined_by == Some(JoinedBy::Browser);
            let was_away = supervised || supervises || part.joined_by.is_some();
            if !was_away && part.began.since(party.ends) >= BREAK_MIN_MS {
                let (from_ms, ms) = (ms(self.began(), party.ends), ms(party.ends, part.began));
                party.gaps.push(Gap { from_ms, ms, why: GapCause::NotRecorded });
            }
            let own = part.saved.iter().filter_map(|saved| saved.gaps.get(nth)).flatten();
            let offset_ms = ms(self.began(), part.began);
            let shifted =
                |gap: &Gap| Gap { from_ms: gap.from_ms.saturating_add(offset_ms), ..*gap };
            party.gaps.extend(own.map(shifted));
            party.ends = party.ends.max(part.ends());
        }
        let caller = self.parts().next().map(|part| &part.from);
        all.sort_by_key(|party| Some(&party.who.number) != caller);
        all
    }

    /// Whether this word, in small letters, stands in a number, a name or a note.
    pub fn mentions(&self, word: &str) -> bool {
        let of_parts = self.parts().flat_map(|part| {
            let parties = part.parties.iter().flat_map(|party| [&party.number, &party.name]);
            [&part.from, &part.dialled].into_iter().chain(parties)
        });
        let mut texts = of_parts.chain(self.notes.iter().map(|note| &note.text));
        texts.any(|text| text.to_lowercase().contains(word))
    }
}
