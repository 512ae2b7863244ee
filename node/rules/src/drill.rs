//! What a drill has found that would fail in a real run. A drill reaches no device, so its own
//! results are simulated; these findings are the part of it that is measured.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::StepId;
use weir_model::record::{RecordEntry, RecordState};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum DrillEvent {
    /// `target` is the id of a zone or a person. Its texts name it and say why, in Chinese and
    /// English.
    WouldFail { step: StepId, target: String },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DrillFinding {
    pub step: StepId,
    pub target: String,
    pub text_zh: String,
    pub text_en: String,
}

/// The record of a drill, under the id of its run.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DrillFindings(BTreeMap<(StepId, String), [String; 2]>);

impl DrillFindings {
    pub fn texts(why: BilingualText) -> Vec<String> {
        vec![why.zh, why.en]
    }

    pub fn all(&self) -> Vec<DrillFinding> {
        let all = self.0.clone().into_iter();
        all.map(|((step, target), [text_zh, text_en])| DrillFinding {
            step,
            target,
            text_zh,
            text_en,
        })
        .collect()
    }
}

impl RecordState for DrillFindings {
    const KIND: &'static str = "drill";
    type Event = DrillEvent;

    fn fold(&mut self, entry: RecordEntry<DrillEvent>) {
        let DrillEvent::WouldFail { step, target } = entry.event;
        let texts = [0, 1].map(|nth| entry.texts.get(nth).cloned().unwrap_or_default());
        self.0.insert((step, target), texts);
    }

    fn is_open(&self) -> bool {
        false
    }

    fn level(_: &DrillEvent) -> u8 {
        THIRD_LEVEL
    }
}
