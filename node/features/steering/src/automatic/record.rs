//! What became of a turn. It is the journal's line, and keeps a restarted node from turning again.

use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{ActivationId, CameraId, RecordId};
use weir_model::journal::Target;
use weir_model::record::{RecordEntry, RecordState};

pub(crate) const CAMERA_TURN: Declaration<PresetRecall> = Declaration {
    lists_open: false,
    sentence,
    searched: Searched::under(FactKind::Picture),
    after_lost_disk: AfterLostDisk::Stands,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RecallOutcome {
    Turned,
    /// A commander holds the camera; it turns if that ends soon.
    Waiting,
    /// A graver alarm or a later turn has the camera.
    Yielded,
    /// The fact's texts say why, in Chinese and English.
    Failed,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(crate) enum PresetRecallEvent {
    /// Either `alarm` or `run` asked for it.
    Ended {
        camera: CameraId,
        preset: String,
        alarm: Option<RecordId>,
        run: Option<ActivationId>,
        outcome: RecallOutcome,
    },
}

#[derive(Debug, Default)]
pub(crate) struct PresetRecall {
    pub(super) outcome: Option<RecallOutcome>,
}

impl RecordState for PresetRecall {
    const KIND: &'static str = "camera_turn";
    type Event = PresetRecallEvent;

    /// Two sites may receive one station. If either turned the camera, it is turned.
    fn fold(&mut self, entry: RecordEntry<PresetRecallEvent>) {
        let PresetRecallEvent::Ended { outcome, .. } = entry.event;
        self.outcome = self.outcome.into_iter().chain([outcome]).min();
    }

    fn is_open(&self) -> bool {
        false
    }

    fn level(_: &PresetRecallEvent) -> u8 {
        THIRD_LEVEL
    }
}

fn sentence(
    entry: &RecordEntry<PresetRecallEvent>,
    about: &Context<'_>,
    _: &EventNames,
) -> BilingualText {
    let PresetRecallEvent::Ended { camera, preset, run, outcome, .. } = &entry.event;
    let by = run.as_ref().map_or_else(|| message("告警", "an alarm"), |run| about.run(run));
    let camera = about.target(&Target::Camera(camera.clone()));
    let zh = format!("{}转到预置位“{preset}”", camera.zh);
    let en = format!("{} to preset “{preset}”", camera.en);
    let [why_zh, why_en] = texts(entry);
    match outcome {
        RecallOutcome::Turned => {
            message(format!("{}将{zh}", by.zh), format!("{} turns {en}", by.en))
        }
        RecallOutcome::Waiting => message(
            format!("{}要将{zh}，等待指挥员放开", by.zh),
            format!("{} waits for a commander to let go, to turn {en}", by.en),
        ),
        RecallOutcome::Yielded => message(
            format!("{}未将{zh}：更重要或更新的告警、预案正在使用它", by.zh),
            format!("{} does not turn {en}: a graver or later alarm or plan has it", by.en),
        ),
        RecallOutcome::Failed => message(
            format!("{}未能将{zh}：{why_zh}", by.zh),
            format!("{} could not turn {en}: {why_en}", by.en),
        ),
    }
}
