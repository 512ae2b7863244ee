//! What messages say. They go to people outside, so they are in Chinese.

use std::collections::BTreeSet;

use chrono::{DateTime, SecondsFormat};
use serde_json::json;
use weir_core::local_time::site_time;
use weir_dispatch::alarm::RaisedAlarm;
use weir_http::documents;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, Keyword, MessageTemplate};
use weir_model::id::{SiteId, WallMs};
use weir_orders::wording::{gate_orders, responses};
use weir_report::Report;
use weir_rules::gate_order::{GateOrder, GateOrderEvent, OrderWording};
use weir_rules::message::ComposedMessage;
use weir_rules::public_warning::IssuedWarning;
use weir_rules::response::ResponseDeclaration;

use crate::sms::template::{TIME_FORMAT, origin, site_name};

pub(crate) const TEXT_CHARS_MAX: usize = 1_000;
/// Longest text, including what Weir adds; with a template it still fits one fact.
pub(crate) const WHOLE_CHARS_MAX: usize = 1_500;
pub(crate) const SUBJECT_CHARS_MAX: usize = 100;
const HEADLINE_CHARS_MAX: usize = 30;
/// Further alarms are only counted: a longer SMS comes in too many pieces.
const ALARMS_CHARS_MAX: usize = 300;
const MISSED_MAX: usize = 5;

/// A subject and a text.
pub(crate) type MessageWords = (String, String);

pub(crate) fn shortened(text: &str, most: usize) -> String {
    match text.chars().count() <= most {
        true => text.to_owned(),
        false => text.chars().take(most.saturating_sub(1)).chain(['…']).collect(),
    }
}

pub(crate) fn beginning(text: &str) -> String {
    shortened(text.lines().next().unwrap_or_default(), HEADLINE_CHARS_MAX)
}

pub(crate) fn headline(composed: &ComposedMessage) -> String {
    match composed.subject.as_str() {
        "" => beginning(&composed.text),
        subject => subject.to_owned(),
    }
}

pub(crate) fn filled(
    template: &MessageTemplate,
    directory: &Directory,
    site: &SiteId,
    at: WallMs,
    text: &str,
) -> String {
    let (name, time) = origin(directory, site, at);
    template.filled(name, &time, text)
}

/// For SMS: as it was written, unless it is late.
pub(crate) fn short(composed: &ComposedMessage, directory: &Directory, now: WallMs) -> String {
    match composed.is_late(now) && !composed.terms.is_verbatim {
        true => {
            let time = site_time(directory, &composed.site, composed.at, TIME_FORMAT);
            format!("{}（延迟送达，原发于{time}）", composed.text)
        }
        false => composed.text.clone(),
    }
}

/// With where and when it was written.
pub(crate) fn with_origin(
    composed: &ComposedMessage,
    directory: &Directory,
    now: WallMs,
) -> String {
    let (site, late) = (&composed.site, if composed.is_late(now) { "（延迟送达）" } else { "" });
    let time = site_time(directory, site, composed.at, TIME_FORMAT);
    let who = composed.who.as_ref().map(|who| format!(" {}", directory.name_of(who)));
    format!(
        "{}\n{}{} {time}{late}",
        composed.text,
        site_name(directory, site),
        who.unwrap_or_default()
    )
}

/// CloudEvents 1.0, in its structured mode.
pub(crate) fn cloud_event(id: &str, composed: &ComposedMessage) -> String {
    let time = |at: WallMs| {
        let at = i64::try_from(at.0).ok().and_then(DateTime::from_timestamp_millis);
        at.map(|at| at.to_rfc3339_opts(SecondsFormat::Millis, true))
    };
    let cause = composed.terms.cause.as_ref();
    let records: Vec<_> =
        cause.iter().flat_map(|one| &one.records).map(ToString::to_string).collect();
    let event = json!({
        "specversion": "1.0",
        "id": id,
        "source": format!("/sites/{}", composed.site),
        "type": format!("weir.{}", cause.map_or("message", |one| one.topic.word())),
        "time": time(composed.at),
        "datacontenttype": "application/json",
        "data": {
            "site": composed.site,
            "subject": headline(composed),
            "text": composed.text,
            "level": cause.and_then(|one| one.level),
            "records": records,
            "is_end": cause.is_some_and(|one| one.is_end),
            "expires": time(composed.terms.expires),
        },
    });
    event.to_string()
}

pub(crate) async fn pdf(report: Report) -> Result<Vec<u8>, String> {
    let made = tokio::task::spawn_blocking(move || documents::pdf(&report)).await;
    made.map_err(|error| error.to_string())?.map_err(|problem| problem.detail.into())
}

/// `alarms`: the gravest first, each with whether it is over.
pub(crate) fn alarms(alarms: &[(&RaisedAlarm, bool)], site: &str) -> MessageWords {
    let colour = alarms.first().and_then(|(one, _)| one.cause.level).map_or("", Keyword::zh);
    let (mut lines, mut length) = (Vec::new(), 0);
    // A station's lesser alarms must not crowd out another station.
    let (mut alarms, mut named) = (alarms.to_vec(), BTreeSet::new());
    alarms.sort_by_cached_key(|(one, _)| {
        one.cause.station.as_ref().is_some_and(|station| !named.insert(station.clone()))
    });
    for (alarm, is_cleared) in &alarms {
        length += alarm.text.zh.chars().count();
        if length > ALARMS_CHARS_MAX && !lines.is_empty() {
            lines.push(format!("另有 {} 条告警", alarms.len() - lines.len()));
            break;
        }
        lines.push(format!("{}{}", alarm.text.zh, if *is_cleared { "（已恢复）" } else { "" }));
    }
    let subject = format!("{site}{colour}告警");
    let text = format!("{subject}：{}", lines.join("；"));
    (subject, text)
}

/// Such as 山洪橙色预警.
pub(crate) fn warning_name(warning: &IssuedWarning) -> String {
    format!("{}{}预警", warning.terms.kind.zh(), warning.terms.level.zh())
}

pub(crate) fn warning(warning: &IssuedWarning, is_lifted: bool) -> MessageWords {
    let (IssuedWarning { authority, area, text, .. }, name) = (warning, warning_name(warning));
    match (is_lifted, warning.terms.replaces) {
        (true, _) => (format!("{authority}解除{name}"), format!("{authority}解除{area}的{name}。")),
        (false, replaces) => {
            let did = if replaces.is_some() { "变更发布" } else { "发布" };
            (format!("{authority}{did}{name}"), format!("{authority}{did}{name}（{area}）：{text}"))
        }
    }
}

pub(crate) fn response(declared: &ResponseDeclaration, directory: &Directory) -> MessageWords {
    let title = responses::title(&declared.terms, directory).zh;
    let subject =
        format!("{title}{}", if declared.terms.level.is_some() { "已启动" } else { "已终止" });
    let details = [declared.document.as_str(), &declared.area];
    let details: Vec<_> = details.into_iter().filter(|one| !one.is_empty()).collect();
    let text = format!("{subject}（{}）。", details.join("，"));
    (subject, text)
}

/// `None`: it is not issued.
pub(crate) fn order(order: &GateOrder, directory: &Directory) -> Option<MessageWords> {
    let (OrderWording { terms, texts, .. }, issued) = (order.wording()?, order.issued()?);
    let subject = format!("{}{}", texts.authority, gate_orders::title(&texts.number).zh);
    let summary = gate_orders::summary(&terms, &texts, directory).zh;
    if order.withdrawn().is_some() {
        return Some((
            format!("{subject}已作废"),
            format!("{subject}已作废，不得执行。原令：{summary}。"),
        ));
    }
    let by = match (order.signed(), &issued.event) {
        (Some(signed), _) => signed.who.as_ref().map(|who| ("签发", who)),
        (None, GateOrderEvent::Spoken { speaker, .. }) => Some(("电话下达", speaker)),
        (None, _) => None,
    };
    let by =
        by.map(|(did, who)| format!("{did}：{}。", directory.name_of(who))).unwrap_or_default();
    let warn = if terms.needs_warning { "执行前须向下游预警。" } else { "" };
    let text = format!("{subject}：{summary}。{warn}{by}");
    Some((subject, text))
}

/// The alarm for those whom a message may have missed. `None`: there are none.
pub(crate) fn not_sent(composed: &ComposedMessage, names: &[&str]) -> Option<BilingualText> {
    let headline = headline(composed);
    let (count, more) = (names.len(), if names.len() > MISSED_MAX { "…" } else { "" });
    let (see_zh, see_en) = if more.is_empty() {
        ("", "")
    } else {
        ("；全部名单见该消息", "; the message names all")
    };
    let named = names.get(..count.min(MISSED_MAX)).filter(|named| !named.is_empty())?;
    Some(BilingualText {
        zh: format!(
            "消息“{headline}”有 {count} 个收件人未发出或结果不明（{}{more}），请电话通知{see_zh}",
            named.join("、")
        ),
        en: format!(
            "the message \"{headline}\" may not have gone to {count} of its addressees \
             ({}{more}); telephone them{see_en}",
            named.join(", ")
        ),
    })
}
