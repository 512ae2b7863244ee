//! One value of one element at one time, with where it came from.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::{Amount, Element};
use weir_model::id::{PersonId, WallMs};

const DAY_MS: u64 = 86_400_000;

/// Where a reading came from. When two readings have the same time, the later variant wins.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum ReadingSource {
    /// Its own SL 651 frames.
    Station,
    Database,
    Http,
    File,
    Telephone,
    Typed,
}

impl ReadingSource {
    /// In Chinese and English.
    pub fn label(self) -> (&'static str, &'static str) {
        match self {
            Self::Station => ("遥测", "station"),
            Self::Database => ("数据库", "database"),
            Self::Http => ("接口", "API"),
            Self::File => ("文件", "file"),
            Self::Telephone => ("电话录入", "telephone"),
            Self::Typed => ("人工录入", "typed"),
        }
    }
}

/// Only good readings give an alarm its colour or end one; the others are kept and shown.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Mark {
    Good,
    /// Too far from its neighbours.
    Jump,
    /// No such value can be.
    Range,
    /// The station's clock was wrong, so it stands at the time of its arrival.
    Clock,
    /// Its source has taken it back, or a later forecast says nothing about this time.
    Withdrawn,
    /// A level that names another datum than its station's. Written from format level 3 on.
    Datum,
}

impl Mark {
    /// In Chinese and English.
    pub fn label(self) -> (&'static str, &'static str) {
        match self {
            Self::Good => ("正常", "good"),
            Self::Jump => ("突变", "jump"),
            Self::Range => ("超出量程", "out of range"),
            Self::Clock => ("时钟有误", "wrong clock"),
            Self::Withdrawn => ("已撤回", "withdrawn"),
            Self::Datum => ("基面不符", "other datum"),
        }
    }
}

/// They sort by element and time, and then so that the one that counts comes last.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reading {
    pub element: Element,
    /// In whole seconds.
    pub at: WallMs,
    /// For rain, the minutes before `at` in which it fell; 0 if that is unknown.
    pub span_min: u16,
    pub source: ReadingSource,
    /// Higher for a correction.
    pub revision: u16,
    pub value: Amount,
    pub by: Option<PersonId>,
    pub mark: Mark,
}

impl Reading {
    pub fn new(element: Element, at: WallMs, value: Amount, source: ReadingSource) -> Self {
        let at = WallMs(at.0 / 1_000 * 1_000);
        Self { element, at, span_min: 0, source, revision: 0, value, by: None, mark: Mark::Good }
    }

    /// The element, time and span. Only one reading counts for each slot.
    pub(super) fn slot(&self) -> (Element, WallMs, u16) {
        (self.element, self.at, self.span_min)
    }

    /// What takes a stored reading back, once it is merged. Nodes below format level 3 would go on
    /// counting the reading.
    #[must_use]
    pub fn withdrawn(&self) -> Self {
        Self { revision: self.revision.saturating_add(1), mark: Mark::Withdrawn, ..self.clone() }
    }

    /// Whether it is as if it had never come, so that what it replaced counts again. A forecast
    /// that the database withdraws is not: it stands for there being no forecast of that time.
    pub fn is_void(&self) -> bool {
        let ends_forecast = self.element.is_forecast() && self.source == ReadingSource::Database;
        self.mark == Mark::Withdrawn && !ends_forecast
    }

    pub fn is_good(&self) -> bool {
        self.mark == Mark::Good
    }
}

/// A hydrological day, counted from 1970: after 08:00 Beijing time, up to and with the next 08:00.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Day(pub u32);

impl Day {
    pub fn of(at: WallMs) -> Self {
        Self(u32::try_from(at.0.saturating_sub(1) / DAY_MS).unwrap_or(u32::MAX))
    }

    pub fn start(self) -> WallMs {
        WallMs(u64::from(self.0) * DAY_MS)
    }

    #[must_use]
    pub fn plus(self, days: i32) -> Self {
        Self(self.0.saturating_add_signed(days))
    }
}
