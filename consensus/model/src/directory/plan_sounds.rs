//! Who may page a recording: its level and its authority are those of the plans that
//! play it. What sounds the same is the same recording, whatever it is called. A
//! recording that no plan plays has neither, and whoever may page may page it.

use std::collections::BTreeMap;

use super::record::Directory;
use super::rights::Denied;
use super::{Level, Plan, Sound};
use crate::bilingual::BilingualText;
use crate::id::{AudioId, Hash, PersonId, PlanId, SiteId};

/// Plans named in a refusal; a recording is rarely in more.
const PLANS_NAMED_MAX: usize = 3;

/// What is heard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum AudibleContent<'d> {
    Spoken(&'d str),
    Recorded(&'d Hash),
}

/// The plans by what they play.
#[derive(Debug)]
pub struct PlansBySound<'d> {
    directory: &'d Directory,
    by: BTreeMap<AudibleContent<'d>, Vec<&'d Plan>>,
}

/// Why a person may not page a recording for real.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NotPaged {
    /// An all-clear goes through its plan, whoever asks.
    AllClear { audio: AudioId, plans: Vec<PlanId> },
    /// The person may start none of the plans that play it.
    NoPlan { audio: AudioId, plans: Vec<PlanId>, denied: Denied },
    /// Two people start the plans that the person may start.
    TwoPeople { audio: AudioId, plans: Vec<PlanId> },
}

impl NotPaged {
    pub fn message(&self) -> BilingualText {
        let (Self::AllClear { audio, plans }
        | Self::NoPlan { audio, plans, .. }
        | Self::TwoPeople { audio, plans }) = self;
        let named: Vec<&str> = plans.iter().take(PLANS_NAMED_MAX).map(PlanId::as_str).collect();
        let (zh, en) = (named.join("、"), named.join(" or "));
        match self {
            Self::AllClear { .. } => BilingualText {
                zh: format!("{audio} 是解除警报，不能单独播放；请启动预案 {zh}"),
                en: format!("{audio} is an all-clear and is not paged by itself; start plan {en}"),
            },
            Self::TwoPeople { .. } => BilingualText {
                zh: format!(
                    "{audio} 属于预案 {zh}，该预案须两人先后启动，一人不能单独播放；请启动预案 {zh}，再请\
                     另一人启动一次"
                ),
                en: format!(
                    "{audio} belongs to plan {en}, which takes two people, and nobody pages it \
                     alone; start plan {en} and have a second person start it too"
                ),
            },
            Self::NoPlan { denied, .. } => BilingualText {
                zh: format!(
                    "{audio} 属于预案 {zh}，您无权启动该预案，也就不能单独播放；请由有权的人启动预案 \
                     {zh}（{}）",
                    denied.zh()
                ),
                en: format!(
                    "{audio} belongs to plan {en}, and only who may start that may page it; have \
                     plan {en} started ({denied})"
                ),
            },
        }
    }
}

impl Directory {
    pub fn played(&self) -> PlansBySound<'_> {
        let mut by: BTreeMap<AudibleContent<'_>, Vec<&Plan>> = BTreeMap::new();
        for plan in self.plans.values() {
            for sound in plan.steps.iter().filter_map(|step| step.kind.sound()) {
                let Some(heard) = self.heard(sound) else { continue };
                let plans = by.entry(heard).or_default();
                // Plans come one after the other, so that it is the last one if any.
                if plans.last().is_none_or(|last| last.id != plan.id) {
                    plans.push(plan);
                }
            }
        }
        PlansBySound { directory: self, by }
    }

    fn heard<'d>(&'d self, sound: &'d Sound) -> Option<AudibleContent<'d>> {
        match sound {
            Sound::Text(text) => Some(AudibleContent::Spoken(text)),
            Sound::Live => None,
            Sound::Audio(id) => self.audio.get(id).map(|audio| match &audio.recording {
                Some(recording) => AudibleContent::Recorded(&recording.sha256),
                None => AudibleContent::Spoken(&audio.text),
            }),
        }
    }
}

impl<'d> PlansBySound<'d> {
    fn plans(&self, audio: &AudioId) -> &[&'d Plan] {
        let heard = self.directory.audio.get(audio).map(|known| match &known.recording {
            Some(recording) => AudibleContent::Recorded(&recording.sha256),
            None => AudibleContent::Spoken(&known.text),
        });
        heard.and_then(|heard| self.by.get(&heard)).map_or(&[], Vec::as_slice)
    }

    /// An all-clear where any plan plays it as one, because a false one kills; else the
    /// most serious of its plans. `None`: no plan plays it.
    pub fn level(&self, audio: &AudioId) -> Option<Level> {
        let levels = || self.plans(audio).iter().map(|plan| plan.level);
        levels().find(|level| *level == Level::Clear).or_else(|| levels().max())
    }

    /// Whether `person` may page `audio` at `site` for real, as far as its plans say.
    ///
    /// # Errors
    /// When not; says which plan to start instead.
    pub fn may_page(
        &self,
        person: &PersonId,
        audio: &AudioId,
        site: &SiteId,
    ) -> Result<(), NotPaged> {
        let plans = self.plans(audio);
        let named = |plans: &mut dyn Iterator<Item = &&Plan>| {
            (audio.clone(), plans.map(|plan| plan.id.clone()).collect::<Vec<_>>())
        };
        let (audio, clears) = named(&mut plans.iter().filter(|plan| plan.level == Level::Clear));
        if !clears.is_empty() {
            return Err(NotPaged::AllClear { audio, plans: clears });
        }
        let (mut denied, mut shared) = (None, Vec::new());
        for plan in plans {
            match self.directory.may_start(person, &plan.id, site) {
                Ok(_) if plan.two_person => shared.push(plan.id.clone()),
                Ok(_) => return Ok(()),
                // One that only lacks the place says more than one that lacks the role.
                Err(no) if denied.is_none() || matches!(no, Denied::Scope { .. }) => {
                    denied = Some(no);
                }
                Err(_) => {}
            }
        }
        if !shared.is_empty() {
            return Err(NotPaged::TwoPeople { audio, plans: shared });
        }
        let Some(denied) = denied else { return Ok(()) };
        Err(NotPaged::NoPlan { audio, plans: named(&mut plans.iter()).1, denied })
    }
}
