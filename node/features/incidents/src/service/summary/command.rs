//! 响应 and 调度: the levels of response that stood, and the gate orders with what came of them.

use std::cmp::Reverse;

use weir_model::directory::Keyword;
use weir_model::id::SiteId;
use weir_model::{Text, text};
use weir_orders::wording::{gate_orders, responses};
use weir_rules::gate_order::{GateOrder, GateOrderEvent, OrderEntry, OrderState, OrderWording};
use weir_rules::response::{EmergencyResponse, ResponseDeclaration};

use super::scope::{SummaryScope, clause, counted, excerpt, pair, plain, sentence};
use super::{SummaryItem, SummarySection};

/// So many changes of level fit any page, and are told in the order of time.
const CHRONOLOGICAL_MAX: usize = 3;

fn declaration(scope: &SummaryScope<'_>, one: &ResponseDeclaration, stood: bool) -> SummaryItem {
    let (at, title) = (scope.minute(one.at), responses::title(&one.terms, scope.directory));
    let change = match (one.terms.level, stood) {
        (None, _) => text!("{at} 终止{title}", "{at}: {title} ended"),
        _ if !concerns(scope, one) => {
            text!("{at} {title}不再涉及本事件的站点", "{at}: {title} left these sites")
        }
        (_, true) => text!("{at} 调整为{title}", "{at}: changed to {title}"),
        (_, false) => text!("{at} 启动{title}", "{at}: {title} began"),
    };
    let (approver, who) =
        (scope.person(Some(&one.terms.approved_by)), scope.person(one.who.as_ref()));
    let by = text!("{approver}批准，{who}发布", "approved by {approver}, declared by {who}");
    SummaryItem::new(sentence([clause([change, by, plain(excerpt(&one.document))])]), false)
}

fn concerns(scope: &SummaryScope<'_>, one: &ResponseDeclaration) -> bool {
    scope.concerns(one.terms.sites.iter().chain([&one.terms.site]))
}

/// A level that was declared earlier and still stood at the beginning is told too.
pub(crate) fn response(scope: &SummaryScope<'_>, all: &[EmergencyResponse]) -> SummarySection {
    let (mut changes, mut at_end) = (Vec::new(), None);
    for response in all {
        let known: Vec<_> =
            response.declarations.iter().filter(|one| one.at <= scope.until).collect();
        let first = known.iter().rposition(|one| one.at < scope.from).unwrap_or(0);
        let mut before = None;
        for (nth, one) in known.into_iter().enumerate() {
            let level = one.terms.level.filter(|_| concerns(scope, one));
            if nth >= first && (level.is_some() || (before.is_some() && one.at >= scope.from)) {
                changes.push((level, one.at, declaration(scope, one, before.is_some())));
            }
            before = level;
        }
        at_end = at_end.max(before);
    }
    let highest = changes.iter().filter_map(|one| one.0).max();
    let until = scope.minute(scope.until);
    let lead = match [highest, at_end].map(|level| level.map(|level| pair(level.zh(), level))) {
        [None, _] => text!("没有应急响应的记录。", "No emergency response is on record."),
        [Some(most), None] => text!("最高{most}，已终止。", "Up to level {most}; it has ended."),
        [Some(most), Some(last)] => {
            text!(
                "最高{most}，截至 {until} 为{last}。",
                "Up to level {most}; level {last} as of {until}."
            )
        }
    };
    let is_long = changes.len() > CHRONOLOGICAL_MAX;
    changes.sort_by_key(|(level, at, _)| (Reverse(level.filter(|_| is_long)), *at));
    SummarySection::new(text!("响应", "Response"), lead, changes.into_iter().map(|one| one.2))
}

/// The worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum OrderOutcome {
    Deviates,
    Outstanding,
    Unsigned,
    CarriedOut,
    Void,
}

impl OrderOutcome {
    /// An order that was carried out stays so when a later one replaces it.
    fn of(order: &GateOrder) -> Self {
        match order.state() {
            OrderState::Deviates => Self::Deviates,
            _ if order.reported().is_some() => Self::CarriedOut,
            OrderState::Withdrawn | OrderState::Replaced => Self::Void,
            OrderState::Draft | OrderState::Reviewed => Self::Unsigned,
            _ => Self::Outstanding,
        }
    }
}

/// Who signed it, signed for it and carried it out.
fn trail(scope: &SummaryScope<'_>, order: &GateOrder, issued: &OrderEntry) -> Text {
    let (at, later) = (scope.minute(issued.at), |at| scope.minute_after(issued.at, at));
    let name = |entry: &OrderEntry| scope.person(entry.who.as_ref());
    let mut steps = Vec::new();
    if let GateOrderEvent::Spoken { speaker, .. } = &issued.event {
        let who = scope.person(Some(speaker));
        steps.push(text!("{at} {who}口头下达", "given by word of {who} {at}"));
        steps.extend(
            order.signed().map(name).map(|who| text!("{who}补签", "signed later by {who}")),
        );
        steps.extend(order.awaits_writing().then(|| text!("尚未补签", "not signed yet")));
    } else {
        steps.push(text!("{at} {who}签发", "signed by {who} {at}", who = name(issued)));
        steps.extend(order.signed_for().map(|one| {
            let taker = one.texts.get(1).filter(|taker| !taker.is_empty());
            let who = taker.map_or_else(|| name(one), plain);
            text!("{at} {who}签收", "signed for by {who} {at}", at = later(one.at))
        }));
    }
    if let Some(GateOrderEvent::Reported { done_at, figures }) =
        order.reported().map(|one| &one.event)
    {
        let (at, figures) = (later(*done_at), gate_orders::figures(*figures));
        steps.push(text!("{at} 执行完毕", "carried out {at}"));
        steps.push(counted(figures.zh.len(), |_| text!("反馈{figures}", "reported {figures}")));
    }
    let deviated =
        order.first(|event| matches!(event, GateOrderEvent::Compared { deviates: true, .. }));
    let deviated = deviated.filter(|_| order.state() != OrderState::Deviates);
    steps.extend(deviated.map(|_| text!("曾有偏差", "it had deviated")));
    steps.extend(
        order
            .awaits_withdrawal()
            .then(|| text!("作废尚未签收", "its withdrawal is not signed for")),
    );
    clause(steps)
}

fn order_item(scope: &SummaryScope<'_>, order: &GateOrder, wording: &OrderWording) -> SummaryItem {
    let OrderWording { terms, texts, stamp, .. } = wording;
    let (title, (zh, en)) = (gate_orders::title(&texts.number), gate_orders::state(order.state()));
    let (site, figures) =
        (scope.directory.site_label(&terms.to), gate_orders::figures(terms.figures));
    let what = clause([
        counted(figures.zh.len(), |_| plain(&figures)),
        plain(excerpt(texts.instruction.trim_end_matches(['。', '.']))),
    ]);
    let trail = order.issued().map_or_else(
        || text!("{at} 拟稿，尚未签发", "drafted {at}, not signed", at = scope.minute(stamp.at)),
        |issued| trail(scope, order, issued),
    );
    let told = sentence([
        text!("{site}，{title}（{zh}）：{what}", "{site}, {title} ({en}): {what}"),
        trail,
    ]);
    let is_open = OrderOutcome::of(order) < OrderOutcome::CarriedOut;
    SummaryItem::new(told, is_open || order.awaits_writing() || order.awaits_withdrawal())
}

/// The orders that were given, worked on or still open during the incident, as they stand now.
/// `may_read` says whose drafts the reader may see.
pub(crate) fn orders(
    scope: &SummaryScope<'_>,
    all: &[GateOrder],
    may_read: impl Fn(&SiteId) -> bool,
) -> SummarySection {
    let mut told = Vec::new();
    for order in all {
        let (Some(wording), outcome) = (order.wording(), OrderOutcome::of(order)) else { continue };
        let (terms, at) = (&wording.terms, order.issued().map_or(wording.stamp.at, |one| one.at));
        let is_current = outcome < OrderOutcome::Unsigned
            || order.entries.last().is_some_and(|last| last.at >= scope.from);
        let is_shown = order.issued().is_some()
            || (outcome == OrderOutcome::Unsigned && may_read(&terms.from));
        if at <= scope.until && is_current && is_shown && scope.concerns([&terms.from, &terms.to]) {
            told.push((outcome, at, order_item(scope, order, &wording)));
        }
    }
    told.sort_by_key(|(outcome, at, item)| (!item.needs_attention, *outcome, *at));
    let count = |outcome| told.iter().filter(|one| one.0 == outcome).count();
    let issued = clause([
        match told.len() - count(OrderOutcome::Unsigned) {
            0 => text!("没有下达调度令的记录", "No issued order is on record"),
            n => text!("下达调度令 {n} 份", "Orders issued: {n}"),
        },
        counted(count(OrderOutcome::CarriedOut), |n| text!("已执行 {n} 份", "{n} carried out")),
        counted(count(OrderOutcome::Deviates), |n| text!("执行有偏差 {n} 份", "{n} deviating")),
        counted(count(OrderOutcome::Outstanding), |n| {
            text!("尚未反馈 {n} 份", "{n} not reported as done")
        }),
        counted(count(OrderOutcome::Void), |n| {
            text!("作废或被替代 {n} 份", "{n} withdrawn or replaced")
        }),
    ]);
    let unsigned =
        counted(count(OrderOutcome::Unsigned), |n| text!("{n} 份尚未签发", "{n} not signed yet"));
    SummarySection::new(
        text!("调度", "Gate orders"),
        sentence([issued, unsigned]),
        told.into_iter().map(|one| one.2),
    )
}
