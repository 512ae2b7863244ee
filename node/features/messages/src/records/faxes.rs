//! Faxes in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{EventRole, FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::RecordEntry;
use weir_rules::fax::{Fax, FaxDirection, FaxEnding, FaxEvent, FaxState, incoming_reason};

pub(super) const FAX: Declaration<Fax> = Declaration {
    lists_open: true,
    sentence: line,
    searched: Searched {
        category: FactKind::Fax,
        is_one_line: false,
        events: &[("received", &[EventRole::DutyLog])],
    },
    // The recovery ends a fax that waited as unknown.
    after_lost_disk: AfterLostDisk::Stands,
};

/// In Chinese and English.
pub fn state(state: FaxState) -> (&'static str, &'static str) {
    match state {
        FaxState::Waiting => ("等待发送", "waiting"),
        FaxState::Sending => ("正在发送", "sending"),
        FaxState::Sent => ("已发出", "sent"),
        FaxState::Failed => ("失败", "failed"),
        FaxState::Unknown => ("结果不明", "unknown"),
        FaxState::Expired => ("过期未发", "expired"),
        FaxState::Cancelled => ("已取消", "cancelled"),
        FaxState::Received => ("已接收", "received"),
    }
}

/// What is left to do about it, for a hand-over.
pub fn open_item(fax: &Fax) -> Option<BilingualText> {
    let (heading, now) = fax.heading.as_ref().zip(fax.state())?;
    let (number, pages) = (&heading.number, heading.document?.pages);
    let FaxDirection::Out { subject, .. } = &heading.direction else {
        return Some(message(
            format!("{number} 发来的传真（{pages} 页）尚无人承办"),
            format!("the fax from {number} (pages: {pages}) is not handled"),
        ));
    };
    let (zh, en) = match now {
        FaxState::Sent => ("已发出，尚未电话确认", "sent, not confirmed by telephone"),
        other => state(other),
    };
    Some(message(
        format!("发往 {number} 的传真（{zh}）{subject}"),
        format!("the fax to {number} ({en}) {subject}").trim_end(),
    ))
}

/// `text` behind a sentence, if there is any.
fn adding(sentence: BilingualText, text: &str) -> BilingualText {
    match text.is_empty() {
        true => sentence,
        false => message(format!("{}：{text}", sentence.zh), format!("{}: {text}", sentence.en)),
    }
}

fn line(entry: &RecordEntry<FaxEvent>, _: &Context<'_>, names: &EventNames) -> BilingualText {
    let BilingualText { zh, en } = &names.who;
    let [number, second, third] =
        [0, 1, 2].map(|nth| entry.texts.get(nth).map_or("", String::as_str));
    let (fax_zh, fax_en) = (format!("发往 {number} 的传真"), format!("the fax to {number}"));
    let far = if second.is_empty() { number.to_owned() } else { format!("{number} [{second}]") };
    let (zh, en, rest) = match &entry.event {
        FaxEvent::Queued { document, .. } => {
            let pages = document.pages;
            (
                format!("{zh}提交{fax_zh}（{pages} 页）"),
                format!("{en} queues {fax_en} (pages: {pages})"),
                second,
            )
        }
        FaxEvent::Dialled { attempt } => (
            format!("{fax_zh}：第 {attempt} 次拨号"),
            format!("{fax_en}: attempt {attempt} is dialled"),
            "",
        ),
        FaxEvent::Ended { outcome, .. } => {
            let (why, pages) = (outcome.ending.text(), outcome.pages);
            let (zh, en) = match (outcome.ending, pages) {
                (FaxEnding::Complete, _) | (_, 1..) => {
                    (format!("（已传 {pages} 页）"), format!(" (pages sent: {pages})"))
                }
                _ => Default::default(),
            };
            (
                format!("发往 {far} 的传真{zh}：{}", why.zh),
                format!("the fax to {far}{en}: {}", why.en),
                "",
            )
        }
        FaxEvent::Received { document, outcome, .. } => {
            let (pages, hash) = (document.pages, document.sha256);
            let whole = || message(format!("共 {pages} 页"), format!("pages: {pages}"));
            let BilingualText { zh, en } =
                incoming_reason(outcome.ending, pages).unwrap_or_else(whole);
            (
                format!("收到 {far} 的传真，{zh}，SHA-256 {hash}"),
                format!("a fax came from {far}; {en}; SHA-256 {hash}"),
                "",
            )
        }
        FaxEvent::Missed { .. } => (
            format!("{far} 拨打传真号码，未收到页面"),
            format!("{far} called the fax number, and no page came"),
            "",
        ),
        FaxEvent::Expired => {
            (format!("{fax_zh}到期仍未发出"), format!("{fax_en} expires unsent"), "")
        }
        FaxEvent::Cancelled => (format!("{zh}取消{fax_zh}"), format!("{en} cancels {fax_en}"), ""),
        FaxEvent::Repeated { .. } => {
            (format!("{zh}重发{fax_zh}"), format!("{en} sends {fax_en} again"), "")
        }
        FaxEvent::Confirmed => (
            format!("{zh}电话确认：{second} 已收到{fax_zh}"),
            format!("{en} has {second} confirm {fax_en} by telephone"),
            third,
        ),
        FaxEvent::Handled => (
            format!("{zh}办理 {number} 发来的传真"),
            format!("{en} handles the fax from {number}"),
            second,
        ),
    };
    adding(message(zh, en), rest)
}
