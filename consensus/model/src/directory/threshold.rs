//! A station's limits, such as 汛限水位: what is compared with which value in which season, and
//! which alarm it raises.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::amount::Amount;
use super::calendar_text::day_of_year;
use super::element::Element;
use super::fault::{Findings, fault};
use super::keyword::words;
use super::level::Level;
use super::record::Directory;
use crate::id::PlanId;

/// The longest time over which rain is summed or a rise is measured.
pub const PERIOD_MINUTES_MAX: u32 = 24 * 60;

words! {
    ThresholdKind {
        FloodLimit = "flood_limit", "汛限水位";
        Normal = "normal", "正常蓄水位";
        FloodControl = "flood_control", "防洪高水位";
        Design = "design", "设计洪水位";
        Check = "check", "校核洪水位";
        Crest = "crest", "坝顶高程";
        Warning = "warning", "警戒水位";
        Guarantee = "guarantee", "保证水位";
        Record = "record", "历史最高水位";
        Prepare = "prepare", "准备转移指标";
        Evacuate = "evacuate", "立即转移指标";
        SafeRelease = "safe_release", "安全泄量";
        Rise = "rise", "涨幅限值";
        Other = "other", "限值";
    }
}

words! {
    AlarmLevel {
        Off = "none", "不告警";
        Blue = "blue", "蓝色";
        Yellow = "yellow", "黄色";
        Orange = "orange", "橙色";
        Red = "red", "红色";
    }
}

impl AlarmLevel {
    pub fn level(self) -> Option<Level> {
        match self {
            Self::Off => None,
            Self::Blue => Some(Level::Blue),
            Self::Yellow => Some(Level::Yellow),
            Self::Orange => Some(Level::Orange),
            Self::Red => Some(Level::Red),
        }
    }
}

impl ThresholdKind {
    pub fn en(self) -> &'static str {
        match self {
            Self::FloodLimit => "flood-season limit",
            Self::Normal => "normal pool level",
            Self::FloodControl => "flood-control high level",
            Self::Design => "design flood level",
            Self::Check => "check flood level",
            Self::Crest => "dam crest",
            Self::Warning => "warning level",
            Self::Guarantee => "guaranteed level",
            Self::Record => "record level",
            Self::Prepare => "threshold to prepare evacuation",
            Self::Evacuate => "threshold to evacuate",
            Self::SafeRelease => "safe release",
            Self::Rise => "limit of rise",
            Self::Other => "limit",
        }
    }
}

/// What of an element is compared with a threshold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Measure {
    Value,
    /// Within the period.
    Rise,
    Sum,
}

/// A `limit` of a station.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Threshold {
    pub kind: ThresholdKind,
    pub value: Amount,
    pub alarm: AlarmLevel,
    /// `None`: the usual one of its kind.
    pub element: Option<Element>,
    pub period_min: Option<u32>,
    #[serde(default)]
    pub below: bool,
    /// The first and the last day of its season, as somebody wrote them. `None`: all year.
    pub from: Option<String>,
    pub to: Option<String>,
    /// Offered with the alarm.
    pub plan: Option<PlanId>,
    /// The alarm clears only this far from the value. `None`: as usual for the element.
    pub deadband: Option<Amount>,
    /// What a level's value is measured from. `None`: the same as its station's levels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub datum: Option<String>,
}

impl Threshold {
    pub fn element(&self) -> Element {
        self.element.unwrap_or(match self.kind {
            ThresholdKind::Prepare | ThresholdKind::Evacuate => Element::Rain,
            ThresholdKind::SafeRelease => Element::Outflow,
            _ => Element::Level,
        })
    }

    pub fn measure(&self) -> Measure {
        match (self.kind, self.element()) {
            (ThresholdKind::Rise, _) => Measure::Rise,
            (_, Element::Rain) => Measure::Sum,
            _ => Measure::Value,
        }
    }

    /// 0 where the value itself is compared.
    pub fn period_minutes(&self) -> u32 {
        self.period_min.filter(|_| self.measure() != Measure::Value).unwrap_or(0)
    }

    /// 10 cm of a level, and a twentieth of anything else.
    pub fn deadband(&self) -> Amount {
        let is_level = self.element().is_level() && self.measure() == Measure::Value;
        let usual = if is_level { 100 } else { self.value.thousandths().abs() / 20 };
        self.deadband.unwrap_or(Amount::from_thousandths(usual))
    }

    /// The same for all its seasons and values, so that an alarm outlasts a change of either.
    pub fn key(&self) -> String {
        let (element, side) = (self.element(), if self.below { "below" } else { "above" });
        format!("{}/{element}/{}/{side}/{}", self.kind, self.period_minutes(), self.alarm)
    }

    /// `day`: month and day. A season may reach over the new year.
    pub fn holds_on(&self, day: (u8, u8)) -> bool {
        let read = |text: &Option<String>| day_of_year(text.as_deref()?);
        match (read(&self.from), read(&self.to)) {
            (Some(from), Some(to)) if from <= to => (from..=to).contains(&day),
            (Some(from), Some(to)) => day >= from || day <= to,
            _ => true,
        }
    }

    /// Whether both would raise the same alarm on some day.
    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let first = |one: &Self| one.from.as_deref().and_then(day_of_year).unwrap_or((1, 1));
        self.key() == other.key()
            && self.alarm != AlarmLevel::Off
            && (self.holds_on(first(other)) || other.holds_on(first(self)))
    }

    pub(super) fn check(&self, path: &str, known: &Directory, found: &mut Findings<'_>) {
        let at = |key: &str| format!("{path}.{key}");
        match (self.measure(), self.period_min) {
            (Measure::Value, None) => {}
            (Measure::Value, Some(_)) => {
                let fault = fault!(
                    BadValue,
                    "只有雨量和涨幅才有时段",
                    "only rain and rises have a period",
                    "删去此项；按季节生效请用 from 和 to",
                    "remove it; a season is written with from and to",
                );
                found.add(at("period_min"), fault);
            }
            (_, Some(minutes)) => found.range(at("period_min"), minutes, 5, PERIOD_MINUTES_MAX),
            (_, None) => {
                let fault = fault!(
                    MissingKey,
                    "缺少时段",
                    "the period is missing",
                    "写时段的分钟数，如 period_min = 60",
                    "write its minutes, such as period_min = 60",
                );
                found.add(at("period_min"), fault);
            }
        }
        for (key, day) in [("from", &self.from), ("to", &self.to)] {
            let is_wanted = self.from.is_some() || self.to.is_some();
            if is_wanted && day.as_deref().and_then(day_of_year).is_none() {
                let fault = fault!(
                    BadValue,
                    "起止日期须都是一年中的某日",
                    "a season needs its first and its last day",
                    "写成 \"06-01\" 的形式，月份在前",
                    "write each like \"06-01\", the month first",
                );
                found.add(at(key), fault);
            }
        }
        found.not_negative(at("deadband"), self.deadband());
        known.check_offered_plan(at("plan"), self.plan.as_ref(), found);
    }
}
