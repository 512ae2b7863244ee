//! Who speaks in a conference, at this site and at the others. Each site ranks the same coarse
//! levels, so all show the same speaker, and a list changes seldom enough to cross a satellite.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use weir_model::id::SiteId;

/// How often [`ActiveSpeakers::hear`] is to be called.
pub const SPEAKER_LOOK_INTERVAL_MS: u64 = 100;
pub const SPEAKERS_MAX: usize = 3;
/// A sound counts from its second look on, when its level is known.
const ONSET_LOOKS: u32 = 2;
/// The peak falls slowly, so that it bridges syllables.
const DECAY_DB_PER_LOOK: i8 = 2;
/// A published level is replaced only when it is this far off and this many looks old.
const LEVEL_STEP_DB: u8 = 6;
const LEVEL_HOLD_LOOKS: u32 = 10;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Speaker {
    pub who: String,
    pub level_dbfs: i8,
}

#[derive(Debug, Clone, Copy)]
struct Voice {
    peak_dbfs: i8,
    published_dbfs: Option<i8>,
    /// Since it began, or since its level was published.
    looks: u32,
}

impl Voice {
    fn hear(mut self, level_dbfs: i8) -> Self {
        self.peak_dbfs = level_dbfs.max(self.peak_dbfs.saturating_sub(DECAY_DB_PER_LOOK));
        self.looks = self.looks.saturating_add(1);
        let is_due = match self.published_dbfs {
            None => self.looks >= ONSET_LOOKS,
            Some(before) => {
                self.looks >= LEVEL_HOLD_LOOKS && before.abs_diff(self.peak_dbfs) >= LEVEL_STEP_DB
            }
        };
        if is_due {
            (self.published_dbfs, self.looks) = (Some(self.peak_dbfs), 0);
        }
        self
    }
}

/// The voices of one conference.
#[derive(Debug, Default)]
pub struct ActiveSpeakers {
    own: BTreeMap<String, Voice>,
    /// By neighbour in the tree: its speakers, and those of the sites behind it.
    remote: BTreeMap<SiteId, Vec<Speaker>>,
}

impl ActiveSpeakers {
    /// Takes everybody at this site whom the mixer hears now.
    pub fn hear(&mut self, heard: impl IntoIterator<Item = Speaker>) {
        let before = std::mem::take(&mut self.own);
        let new = Voice { peak_dbfs: i8::MIN, published_dbfs: None, looks: 0 };
        for Speaker { who, level_dbfs } in heard {
            let voice = before.get(&who).unwrap_or(&new).hear(level_dbfs);
            self.own.insert(who, voice);
        }
    }

    /// Replaces what a neighbour has told. Nobody speaks at one that is cut off.
    pub fn set_remote(&mut self, site: &SiteId, mut speakers: Vec<Speaker>) {
        speakers.truncate(SPEAKERS_MAX);
        self.remote.insert(site.clone(), speakers);
    }

    /// The loudest first. A neighbour that is to be told is not told what came from it.
    pub fn loudest(&self, except: Option<&SiteId>) -> Vec<Speaker> {
        let own = self.own.iter().filter_map(|(who, voice)| {
            Some(Speaker { who: who.clone(), level_dbfs: voice.published_dbfs? })
        });
        let remote = self.remote.iter().filter(|(site, _)| Some(*site) != except);
        let mut all: Vec<Speaker> = own.chain(remote.flat_map(|(_, list)| list.clone())).collect();
        all.sort_by(|a, b| (Reverse(a.level_dbfs), &a.who).cmp(&(Reverse(b.level_dbfs), &b.who)));
        all.truncate(SPEAKERS_MAX);
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn speakers(list: &[(&str, i8)]) -> Vec<Speaker> {
        list.iter().map(|&(who, level_dbfs)| Speaker { who: who.into(), level_dbfs }).collect()
    }

    fn names(all: &ActiveSpeakers, except: Option<&SiteId>) -> Vec<String> {
        all.loudest(except).into_iter().map(|one| one.who).collect()
    }

    #[test]
    fn a_new_speaker_goes_before_the_rain_on_another_mobile_at_the_second_look() {
        let mut all = ActiveSpeakers::default();
        (0..50).for_each(|_| all.hear(speakers(&[("dyke", -42)])));
        all.hear(speakers(&[("dyke", -42), ("li", -30)]));
        assert_eq!(names(&all, None), ["dyke"]);
        all.hear(speakers(&[("dyke", -42), ("li", -18)]));
        assert_eq!(names(&all, None), ["li", "dyke"]);
        // He stops, and a fan keeps his line open.
        (0..20).for_each(|_| all.hear(speakers(&[("dyke", -42), ("li", -49)])));
        assert_eq!(names(&all, None), ["dyke", "li"]);
        all.hear([]);
        assert_eq!(all.loudest(None), []);
    }

    #[test]
    fn a_minute_of_speech_changes_the_list_at_most_once_a_second() {
        let (mut all, mut lists) = (ActiveSpeakers::default(), Vec::new());
        for level in [-12, -40, -25, -45, -44, -46, -43].into_iter().cycle().take(600) {
            all.hear(speakers(&[("li", level)]));
            lists.push(all.loudest(None));
        }
        lists.dedup();
        assert!((2..=61).contains(&lists.len()), "{} lists", lists.len());
    }

    #[test]
    fn a_site_is_told_the_loudest_of_all_others_and_not_its_own() {
        let [r1, r2] = ["R1", "R2"].map(|name| SiteId::new(name).unwrap());
        let mut root = ActiveSpeakers::default();
        (0..2).for_each(|_| root.hear(speakers(&[("li", -25)])));
        root.set_remote(&r1, speakers(&[("wang", -10), ("zhao", -40)]));
        root.set_remote(&r2, speakers(&[("sun", -30)]));
        assert_eq!(names(&root, None), ["wang", "li", "sun"]);
        assert_eq!(names(&root, Some(&r1)), ["li", "sun"]);
        root.set_remote(&r1, Vec::new());
        assert_eq!(names(&root, Some(&r2)), ["li"]);
    }
}
