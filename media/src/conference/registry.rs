//! Conferences as screens see them: written by their tasks whenever something
//! changes, with levels read when somebody looks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use weir_media_rules::conference::MemberState;
use weir_model::id::SiteId;

use crate::intersite::audio::AudioChannel;
use crate::rtp::mixer::MixerInput;

/// A telephone that sends nothing for so long, though its call is up, is shown.
const SILENT_MEMBER_DELAY: Duration = Duration::from_secs(30);

/// One conference under way.
#[derive(Debug, Clone, PartialEq)]
pub struct ConferenceView {
    pub conference: u64,
    pub number: String,
    pub title: String,
    /// It was ordered here; otherwise this site is a branch of `root`.
    pub root: SiteId,
    /// Its root has forgotten it; it lasts as long as somebody is in it.
    pub orphaned: bool,
    pub since_unix_ms: u64,
    pub locked: bool,
    pub lecture: bool,
    pub chair: Option<String>,
    /// The key with which whoever is rung joins.
    pub confirm: Option<char>,
    /// How many have joined and are heard here.
    pub joined: u32,
    pub members: Vec<MemberView>,
    /// Who is kept out until he is invited again.
    pub removed: BTreeSet<String>,
    /// In a video meeting, who speaks now at any site, the loudest first.
    pub speakers: Vec<String>,
    pub audio_links: Vec<AudioLinkView>,
    /// Sites whose people are not heard here now.
    pub missing: BTreeSet<SiteId>,
}

/// A member, of whatever site. Outside a video meeting, sound is known of this site's only.
#[derive(Debug, Clone, PartialEq)]
pub struct MemberView {
    pub who: String,
    pub site: SiteId,
    pub state: MemberState,
    /// It has joined by a browser's line.
    pub is_seat: bool,
    pub muted: bool,
    /// Which telephone, when one has answered.
    pub number: Option<String>,
    /// It has answered and is asked for the key.
    pub asked: bool,
    /// It put us on hold.
    pub held: bool,
    pub speaks: bool,
    /// Below the loudest there can be.
    pub level_dbfs: Option<f32>,
    /// Its call is up, and no sound has come for half a minute.
    pub silent: bool,
}

/// Sound to another site.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AudioLinkView {
    pub site: SiteId,
    /// Both ends agreed; otherwise it is asked for.
    pub open: bool,
    pub age: Duration,
    /// Since the last frame; `None`: none came.
    pub last_packet_ago: Option<Duration>,
}

/// What a task writes: the view, and where the rest is read.
pub(super) struct ConferencePage {
    pub(super) view: ConferenceView,
    /// By place among the members, since when it sits.
    pub(super) inputs: Vec<(usize, Arc<MixerInput>, Instant)>,
    /// By place among the audio links, since when it is there.
    pub(super) audio_links: Vec<(usize, Arc<AudioChannel>, Instant)>,
}

impl ConferencePage {
    fn read(&self) -> ConferenceView {
        let mut view = self.view.clone();
        for (at, input, since) in &self.inputs {
            let Some(member) = view.members.get_mut(*at) else { continue };
            let age = since.elapsed();
            let heard_ago = input.stats().last_packet_ago.map_or(age, |ago| ago.min(age));
            member.speaks = input.is_speaking();
            member.level_dbfs = Some(input.level_dbfs());
            // Whoever holds need not send anything.
            member.silent = heard_ago >= SILENT_MEMBER_DELAY && !member.held;
        }
        for (at, audio_link, since) in &self.audio_links {
            let Some(shown) = view.audio_links.get_mut(*at) else { continue };
            shown.age = since.elapsed();
            shown.last_packet_ago = audio_link.stats().last_packet_ago;
        }
        view
    }
}

/// Clones share it.
#[derive(Clone, Default)]
pub(super) struct ConferenceRegistry {
    pages: Arc<Mutex<BTreeMap<u64, ConferencePage>>>,
    unrecorded: Arc<AtomicU64>,
}

impl ConferenceRegistry {
    fn pages(&self) -> MutexGuard<'_, BTreeMap<u64, ConferencePage>> {
        self.pages.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn write(&self, page: ConferencePage) {
        let before = self.pages().insert(page.view.conference, page);
        // Seats and audio links are closed without the lock.
        drop(before);
    }

    pub(super) fn remove(&self, conference: u64) {
        let page = self.pages().remove(&conference);
        drop(page);
    }

    pub(super) fn views(&self) -> Vec<ConferenceView> {
        self.pages().values().map(ConferencePage::read).collect()
    }

    pub(super) fn lost_a_record(&self) {
        self.unrecorded.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn unrecorded(&self) -> u64 {
        self.unrecorded.load(Ordering::Relaxed)
    }
}
