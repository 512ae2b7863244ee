//! Gate orders in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{EventRole, FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, Keyword};
use weir_model::record::RecordState;
use weir_rules::gate_order::{
    GateOrder, GateOrderEvent, GateReading, OrderChannel, OrderEntry, OrderTexts,
};

use crate::wording::gate_orders::{figures, joined, summary, title};

pub(super) const GATE_ORDER: Declaration<GateOrder> = Declaration {
    lists_open: true,
    sentence: line,
    searched: Searched {
        category: FactKind::Order,
        is_one_line: false,
        events: &[
            ("signed", &[EventRole::DutyLog]),
            ("spoken", &[EventRole::DutyLog]),
            ("signed_for", &[EventRole::DutyLog]),
            ("reported", &[EventRole::DutyLog]),
            ("withdrawn", &[EventRole::DutyLog]),
        ],
    },
    after_lost_disk: AfterLostDisk::Confirm {
        lasts: |one, _| one.is_open(),
        concerns: |one, site, _| {
            let terms = one.wording().filter(|_| one.issued().is_some()).map(|one| one.terms);
            terms.is_some_and(|terms| terms.from == *site || terms.to == *site)
        },
    },
};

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
    channel: OrderChannel,
    of_withdrawal: bool,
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
pub(crate) fn entry_line(entry: &OrderEntry, directory: &Directory) -> BilingualText {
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
            signed_for(&who, *channel, *of_withdrawal, note)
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

fn line(entry: &OrderEntry, about: &Context<'_>, _: &EventNames) -> BilingualText {
    let (title, step) =
        (title(entry.texts.first().map_or("", String::as_str)), entry_line(entry, about.directory));
    message(format!("{}：{}", title.zh, step.zh), format!("{}: {}", title.en, step.en))
}
