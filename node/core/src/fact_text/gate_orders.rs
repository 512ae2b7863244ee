//! Gate orders as sentences.

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, Keyword};
use weir_rules::gate_order::{
    GateOrderEvent, GateReading, OrderChannel, OrderEntry, OrderFigures, OrderState, OrderTerms,
    OrderTexts,
};

use super::context::message;
use super::duty::site_time;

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

fn joined(parts: impl IntoIterator<Item = BilingualText>) -> BilingualText {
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
    let parts = [
        message(
            format!("{object} {} 起", time("%-m月%-d日 %H:%M")),
            format!("{object} from {}", time("%m-%d %H:%M %:z")),
        ),
        figures(terms.figures),
        message(&texts.instruction, &texts.instruction),
    ];
    let replaces =
        terms.replaces.map(|_| message(format!("替代{earlier}"), format!("in place of {earlier}")));
    joined(parts.into_iter().chain(replaces))
}

fn compared(readings: &[GateReading], deviates: bool) -> BilingualText {
    let measured = readings.iter().map(|GateReading { element, value, .. }| {
        let value = format!("{value} {}", element.unit());
        message(
            format!("实测{} {}", element.zh(), value.trim()),
            format!("measured {} {}", element.en(), value.trim()),
        )
    });
    let verdict = match (deviates, readings.is_empty()) {
        (true, _) => message("与调度令不符", "not as ordered"),
        (false, true) => message("没有可对照的实测数据", "no reading to compare it with"),
        (false, false) => message("与调度令相符", "as ordered"),
    };
    joined(measured.chain([verdict]))
}

fn signed_for(
    who: &str,
    (channel, of_withdrawal): (OrderChannel, bool),
    receiver: &str,
) -> BilingualText {
    let how = match channel {
        OrderChannel::Console => ("", ""),
        OrderChannel::Telephone => ("（电话，已复诵）", " by telephone, read back"),
        OrderChannel::Fax => ("（传真）", " by fax"),
        OrderChannel::Message => ("（短信）", " by message"),
    };
    let what = if of_withdrawal { ("作废通知", "the withdrawal") } else { ("", "it") };
    match receiver.is_empty() {
        true => message(
            format!("{who} 签收{}{}", what.0, how.0),
            format!("{who} signs for {}{}", what.1, how.1),
        ),
        false => message(
            format!("{receiver} 签收{}{}，{who} 登记", what.0, how.0),
            format!("{receiver} takes {}{}, as {who} notes", what.1, how.1),
        ),
    }
}

/// One step, without the order's number.
pub fn entry_line(entry: &OrderEntry, directory: &Directory) -> BilingualText {
    let who = entry.who.as_ref().map(|who| directory.name_of(who)).unwrap_or_default();
    let note = entry.texts.get(1).map_or("", String::as_str);
    let did = |zh: &str, en: &str, more: BilingualText| match more.zh.is_empty() {
        true => message(format!("{who} {zh}"), format!("{who} {en}")),
        false => message(format!("{who} {zh}：{}", more.zh), format!("{who} {en}: {}", more.en)),
    };
    let (noted, worded) =
        (message(note, note), |terms| summary(terms, &OrderTexts::read(&entry.texts), directory));
    match &entry.event {
        GateOrderEvent::Drafted { revision: 0, terms } => did("拟稿", "drafts it", worded(terms)),
        GateOrderEvent::Drafted { terms, .. } => {
            did("修改稿件", "changes the draft", worded(terms))
        }
        GateOrderEvent::Reviewed { .. } => did("审核", "reviews it", noted),
        GateOrderEvent::Signed { terms, .. } => did("签发", "signs it", worded(terms)),
        GateOrderEvent::Spoken { terms, speaker, recording } => {
            let (speaker, heard) = (
                directory.name_of(speaker),
                if recording.is_some() { ("有", "") } else { ("无", "not ") },
            );
            let zh = format!("登记 {speaker} 的电话调度令（已复诵，{}录音）", heard.0);
            did(
                &zh,
                &format!(
                    "writes down what {speaker} ordered by telephone (read back, {}recorded)",
                    heard.1
                ),
                worded(terms),
            )
        }
        GateOrderEvent::SignedFor { channel, of_withdrawal, .. } => {
            signed_for(&who, (*channel, *of_withdrawal), note)
        }
        GateOrderEvent::Warned => did("完成下游预警", "has warned downstream", noted),
        GateOrderEvent::Begun => did("开始执行", "begins to carry it out", noted),
        GateOrderEvent::Reported { figures: after, .. } => {
            did("反馈执行情况", "reports it done", joined([figures(*after), noted]))
        }
        GateOrderEvent::Compared { readings, deviates } => compared(readings, *deviates),
        GateOrderEvent::Closed => did("核实偏差并办结", "closes it after the deviation", noted),
        GateOrderEvent::Withdrawn { replaced_by: Some(_) } => {
            did("以新的调度令替代", "replaces it", noted)
        }
        GateOrderEvent::Withdrawn { .. } => did("作废", "withdraws it", noted),
    }
}

/// "调度令 NUMBER", for a draft too.
pub fn title(number: &str) -> BilingualText {
    message(format!("调度令 {number}").trim_end(), format!("order {number}").trim_end())
}

pub(crate) fn line(entry: &OrderEntry, directory: &Directory) -> BilingualText {
    let (title, step) =
        (title(entry.texts.first().map_or("", String::as_str)), entry_line(entry, directory));
    message(format!("{}：{}", title.zh, step.zh), format!("{}: {}", title.en, step.en))
}
