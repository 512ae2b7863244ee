//! The words for a gate order that forms, messages, alarms and hand-overs share.

use weir_core::fact_text::context::message;
use weir_core::local_time::site_time;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Directory;
use weir_rules::gate_order::{OrderFigures, OrderState, OrderTerms, OrderTexts};

/// In Chinese and English.
pub fn state(state: OrderState) -> (&'static str, &'static str) {
    match state {
        OrderState::Draft => ("草稿", "draft"),
        OrderState::Reviewed => ("待签发", "reviewed"),
        OrderState::Issued => ("待签收", "issued"),
        OrderState::SignedFor => ("已签收", "signed for"),
        OrderState::UnderWay => ("执行中", "under way"),
        OrderState::Reported => ("已反馈", "reported"),
        OrderState::Deviates => ("执行有偏差", "deviates"),
        OrderState::Done => ("已办结", "done"),
        OrderState::Withdrawn => ("已作废", "withdrawn"),
        OrderState::Replaced => ("已被替代", "replaced"),
    }
}

/// The parts that are not empty, with commas between them.
pub fn joined(parts: impl IntoIterator<Item = BilingualText>) -> BilingualText {
    let parts = parts.into_iter().filter(|part| !part.zh.is_empty());
    let (zh, en): (Vec<_>, Vec<_>) = parts.map(|part| (part.zh, part.en)).unzip();
    message(zh.join("，"), en.join(", "))
}

pub fn figures(
    OrderFigures { outflow, level, gates_open, turbines }: OrderFigures,
) -> BilingualText {
    let parts = [
        outflow.map(|one| {
            message(format!("出库流量 {one} 立方米每秒"), format!("outflow {one} m³/s"))
        }),
        level.map(|one| message(format!("水位 {one} 米"), format!("level {one} m"))),
        gates_open.map(|one| message(format!("开闸 {one} 孔"), format!("gates open: {one}"))),
        turbines.map(|one| message(format!("机组 {one} 台"), format!("turbines: {one}"))),
    ];
    joined(parts.into_iter().flatten())
}

/// What is ordered, in one line.
pub fn summary(terms: &OrderTerms, texts: &OrderTexts, directory: &Directory) -> BilingualText {
    let time = |format| site_time(directory, &terms.to, terms.execute_at, format);
    let (object, earlier) = (&texts.object, &texts.replaced_number);
    let start = match terms.is_immediate {
        true => message(format!("{object} 签发后立即"), format!("{object} once signed")),
        false => message(
            format!("{object} {} 起", time("%-m月%-d日 %H:%M")),
            format!("{object} from {}", time("%m-%d %H:%M %:z")),
        ),
    };
    let parts = [start, figures(terms.figures), message(&texts.instruction, &texts.instruction)];
    let replaces =
        terms.replaces.map(|_| message(format!("替代{earlier}"), format!("in place of {earlier}")));
    joined(parts.into_iter().chain(replaces))
}

/// "调度令 NUMBER", for a draft too.
pub fn title(number: &str) -> BilingualText {
    message(format!("调度令 {number}").trim_end(), format!("order {number}").trim_end())
}
