//! What every answer says of a station and of a limit, whether it is about now or about the past.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::{Element, Keyword, Level, Measure, Station, StationKind, Threshold};
use weir_model::id::{SiteId, StationId};

use super::stations::AlarmColour;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct StationHeading {
    pub id: StationId,
    pub name: String,
    pub name_en: Option<String>,
    // The directory refuses a station without a site.
    #[schemars(with = "SiteId")]
    pub site: Option<SiteId>,
    pub kind: StationKind,
    /// Whether this node keeps its readings.
    pub is_held: bool,
}

impl StationHeading {
    pub fn new(id: &StationId, station: &Station, is_held: bool) -> Self {
        Self {
            id: id.clone(),
            name: station.name.clone(),
            name_en: station.name_en.clone(),
            site: station.site.clone(),
            kind: station.kind,
            is_held,
        }
    }
}

#[derive(Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct LimitTerms {
    pub name_zh: String,
    pub name_en: String,
    pub measure: Measure,
    pub element: Element,
    pub period_min: u32,
    pub value: f64,
    pub below: bool,
    #[schemars(with = "Option<AlarmColour>")]
    pub alarm: Option<Level>,
}

impl From<&Threshold> for LimitTerms {
    fn from(threshold: &Threshold) -> Self {
        Self {
            name_zh: threshold.kind.zh().into(),
            name_en: threshold.kind.en().into(),
            measure: threshold.measure(),
            element: threshold.element(),
            period_min: threshold.period_minutes(),
            value: threshold.value.to_f64(),
            below: threshold.below,
            alarm: threshold.alarm.level(),
        }
    }
}
