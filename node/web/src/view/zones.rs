//! Every zone and what is being paged into it. What the loudspeakers themselves
//! do is known at their own site only, and there only once somebody registers
//! them; until then the answer is `null`, never "fine".

use schemars::JsonSchema;
use serde::Serialize;
use weir_model::directory::{Directory, Keyword};
use weir_model::id::ZoneId;
use weir_model::intent::Mode;
use weir_model::journal::{StepState, Target};
use weir_model::vocabulary;

use crate::mirrored::{MirroredSite, Seen};
use crate::screen_sources::ScreenSources;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Zone")]
pub(crate) struct ZoneLine {
    id: String,
    site: String,
    name_zh: String,
    name_en: String,
    speakers_total: usize,
    registered: Option<usize>,
    page: Option<Page>,
    speakers: Vec<SpeakerLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct Page {
    activation: String,
    plan: String,
    #[schemars(with = "weir_model::directory::Level")]
    level: &'static str,
    mode: Mode,
    since_ms: u64,
    state: StepState,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct SpeakerLine {
    id: String,
    extension: String,
    registered: Option<bool>,
    #[schemars(with = "Option<SpeakerLineState>")]
    state: Option<&'static str>,
}

vocabulary!(SpeakerLineState: "idle" "calling" "ringing" "answered" "playing" "receiving" "failed");

pub(crate) fn zones(directory: &Directory, seen: &Seen, wired: &ScreenSources) -> Vec<ZoneLine> {
    let lines = directory.zones.values().map(|zone| {
        let views = (wired.speakers)(zone);
        let speakers: Vec<SpeakerLine> = zone
            .speakers
            .iter()
            .enumerate()
            .map(|(at, speaker)| {
                let sight = views.get(at);
                SpeakerLine {
                    id: speaker.id.to_string(),
                    extension: speaker.extension.to_string(),
                    registered: sight.and_then(|sight| sight.registered),
                    state: sight.map(|sight| sight.state),
                }
            })
            .collect();
        let known = speakers.iter().any(|speaker| speaker.registered.is_some());
        let registered = speakers.iter().filter(|one| one.registered == Some(true)).count();
        ZoneLine {
            id: zone.id.to_string(),
            site: zone.site.to_string(),
            name_zh: zone.name_zh.clone(),
            name_en: zone.name_en.clone(),
            speakers_total: zone.speakers.len(),
            registered: known.then_some(registered),
            page: seen.get(&zone.site).and_then(|site| page(site, &zone.id)),
            speakers,
        }
    });
    lines.collect()
}

/// The most serious of what sounds there; of two alike the newer.
fn page(site: &MirroredSite, zone: &ZoneId) -> Option<Page> {
    let target = Target::Zone(zone.clone());
    let running = site.runs.iter().filter(|run| run.ended.is_none());
    let here = running.filter_map(|run| {
        let mut all = run.steps.iter().flat_map(|step| &step.targets);
        let on = all.find(|one| one.target == target && !one.state.is_over())?;
        Some((run, on.state))
    });
    let (run, state) =
        here.max_by_key(|(run, _)| (run.mode == Mode::Real, run.level, run.started))?;
    let since = site.began.get(&(run.id, target)).copied().unwrap_or(run.started);
    Some(Page {
        activation: run.id.to_string(),
        plan: run.plan.to_string(),
        level: run.level.word(),
        mode: run.mode,
        since_ms: since.0,
        state,
    })
}
