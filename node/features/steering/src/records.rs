//! Steering in the journal of the camera's site: who took a camera, and who saved a preset.

use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::{mint, wall};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::records::RecordChange;
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::bilingual::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{CameraId, RecordId};
use weir_model::journal::Target;
use weir_model::record::{RecordEntry, RecordState};

use crate::message::Steerer;
use crate::service::SteeringApi;

pub(crate) const STEERING: Declaration<SteeringUse> = Declaration {
    lists_open: false,
    sentence,
    searched: Searched::under(FactKind::Picture),
    after_lost_disk: AfterLostDisk::Stands,
};

pub(crate) const RECORDS: &[RecordKind] = &[&STEERING, &crate::automatic::record::CAMERA_TURN];

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(crate) enum SteeringEvent {
    /// The fact's first text is the holder's name.
    Taken { camera: CameraId, was_held: bool },
    /// The fact's first text is the preset's name.
    PresetSaved { camera: CameraId, token: String },
}

/// Each event is a record of its own.
#[derive(Debug, Default)]
pub(crate) struct SteeringUse(pub(crate) Option<RecordEntry<SteeringEvent>>);

impl RecordState for SteeringUse {
    const KIND: &'static str = "steering";
    type Event = SteeringEvent;

    fn fold(&mut self, entry: RecordEntry<SteeringEvent>) {
        self.0.get_or_insert(entry);
    }

    fn is_open(&self) -> bool {
        false
    }

    fn level(_: &SteeringEvent) -> u8 {
        THIRD_LEVEL
    }
}

fn sentence(
    entry: &RecordEntry<SteeringEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let (SteeringEvent::Taken { camera, .. } | SteeringEvent::PresetSaved { camera, .. }) =
        &entry.event;
    let BilingualText { zh, en } = about.target(&Target::Camera(camera.clone()));
    let [name, _] = texts(entry);
    match &entry.event {
        SteeringEvent::Taken { was_held, .. } => {
            let (by_zh, by_en) =
                if entry.who.is_some() { (&*who.zh, &*who.en) } else { (name, name) };
            let (verb_zh, verb_en) = if *was_held {
                ("接管", "takes over the steering of")
            } else {
                ("控制", "steers")
            };
            message(format!("{by_zh}{verb_zh}{zh}的云台"), format!("{by_en} {verb_en} {en}"))
        }
        SteeringEvent::PresetSaved { token, .. } => message(
            format!("{}保存{zh}的预置位 {token}（{name}）", who.zh),
            format!("{} saves preset {token} ({name}) of {en}", who.en),
        ),
    }
}

impl SteeringApi {
    /// The camera does not wait for the disk.
    pub(crate) fn journal(&self, event: SteeringEvent, by: &Steerer, text: &str) {
        let Ok(id) = mint() else { return };
        let mut change =
            RecordChange::<SteeringUse>::new(RecordId(id), event).by(by.person.clone());
        change.header.listed = Some(wall());
        change.texts = vec![text.to_owned()];
        let records = self.records.clone();
        self.sites.tasks.spawn(async move { records.write_or_log(change).await });
    }
}
