//! What the alarms of limits say.

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Amount, Keyword, Measure, Station, Threshold};
use weir_model::id::WallMs;

pub(super) fn period(minutes: u32) -> (String, String) {
    match minutes % 60 {
        0 => (format!("{} 小时", minutes / 60), format!("{} h", minutes / 60)),
        _ => (format!("{minutes} 分钟"), format!("{minutes} min")),
    }
}

pub(super) fn threshold_text(
    station: &Station,
    threshold: &Threshold,
    value: Amount,
) -> BilingualText {
    let (element, (within_zh, within_en)) =
        (threshold.element(), period(threshold.period_minutes()));
    let (what_zh, what_en) = match threshold.measure() {
        Measure::Value => (element.zh().to_owned(), element.en().to_owned()),
        Measure::Rise => (
            format!(" {within_zh}{}涨幅", element.zh()),
            format!("rise of the {} in {within_en}", element.en()),
        ),
        Measure::Sum => (format!(" {within_zh}雨量"), format!("rain in {within_en}")),
    };
    let (side_zh, side_en) = match (value == threshold.value, threshold.below) {
        (true, _) => ("达到", "at"),
        (false, true) => ("低于", "below"),
        (false, false) => ("超过", "above"),
    };
    let [value, limit] = [value, threshold.value].map(|one| format!("{one} {}", element.unit()));
    let (value, limit, kind) = (value.trim_end(), limit.trim_end(), threshold.kind);
    BilingualText {
        zh: format!("{}{what_zh} {value}，{side_zh}{} {limit}", station.name, kind.zh()),
        en: format!(
            "{}: {what_en} {value}, {side_en} the {} of {limit}",
            station.name_en(),
            kind.en()
        ),
    }
}

pub(super) fn with_age(
    BilingualText { zh, en }: BilingualText,
    at: WallMs,
    now: WallMs,
) -> BilingualText {
    let minutes = now.since(at) / 60_000;
    BilingualText {
        zh: format!("{zh}（{minutes} 分钟前的数据）"),
        en: format!("{en} (read {minutes} min ago)"),
    }
}

/// The warning comes first, because a call reads out only the beginning of a long text.
pub(super) fn to_be_verified(
    BilingualText { zh, en }: BilingualText,
    (why_zh, why_en): (&str, &str),
) -> BilingualText {
    BilingualText {
        zh: format!("待核实：{zh}（{why_zh}）；请立即人工核实"),
        en: format!("To be verified: {en} ({why_en}); have it read by hand now"),
    }
}
