//! Alarms, responses, public warnings and gate orders as the times during which they stood.

use std::collections::BTreeSet;

use weir_core::fact_text::context::message;
use weir_dispatch::alarm::Alarm;
use weir_http::signed_by::SignedBy;
use weir_model::directory::{Directory, Keyword};
use weir_model::id::{RecordId, WallMs};
use weir_model::record::RecordState;
use weir_orders::wording::{gate_orders, responses};
use weir_rules::gate_order::GateOrder;
use weir_rules::public_warning::PublicWarning;
use weir_rules::response::EmergencyResponse;

use super::answer::{ReplayAlarm, ReplayMatter, ReplayMatterKind};
use super::scope::ReplayScope;
use crate::service::lost_sites::{CUT_OFF, SITE_LOST, mark};

pub(super) fn alarm(
    id: RecordId,
    alarm: &Alarm,
    scope: &ReplayScope,
    directory: &Directory,
) -> Option<ReplayAlarm> {
    let cleared_ms = alarm.cleared().map(|at| at.0);
    let raised = alarm.raised.as_ref().filter(|one| scope.overlaps(one.at.0, cleared_ms))?;
    let site = raised.cause.home.as_ref().unwrap_or(&raised.site);
    let lost_site = match raised.kind.as_str() {
        SITE_LOST | CUT_OFF => directory.sites.keys().find(|one| id.0.ends_with(&mark(one))),
        _ => None,
    };
    let seen = alarm.acknowledged.as_ref().filter(|(at, _)| *at <= scope.until);
    let is_in_scope = scope.has(site) || lost_site.is_some_and(|lost| scope.has(lost));
    is_in_scope.then(|| ReplayAlarm {
        site: site.clone(),
        station: raised.cause.station.clone(),
        text_zh: raised.text.zh.clone(),
        text_en: raised.text.en.clone(),
        level: raised.cause.level,
        at_stake: raised.cause.at_stake,
        lost_site: lost_site.cloned(),
        raised_ms: raised.at.0,
        acknowledged: seen.map(|(at, who)| SignedBy::new(directory, *at, Some(who))),
        cleared_ms: cleared_ms.filter(|at| *at <= scope.until.0),
    })
}

/// Asks how a record read at each time that it changed, and joins what stayed the same.
fn periods(
    changes: BTreeSet<WallMs>,
    as_of: impl Fn(WallMs) -> Option<ReplayMatter>,
) -> Vec<ReplayMatter> {
    let mut all: Vec<ReplayMatter> = Vec::new();
    for at in changes {
        let then = as_of(at);
        if let Some(last) = all.last_mut().filter(|last| last.until_ms.is_none()) {
            if then.as_ref().is_some_and(|one| one.title == last.title && one.detail == last.detail)
            {
                continue;
            }
            last.until_ms = Some(at.0);
        }
        all.extend(then);
    }
    all
}

pub(super) fn response(
    response: &EmergencyResponse,
    scope: &ReplayScope,
    directory: &Directory,
) -> Vec<ReplayMatter> {
    periods(response.declarations.iter().map(|one| one.at).collect(), |at| {
        let then = response.declarations.iter().rfind(|one| one.at <= at)?;
        let terms = &then.terms;
        let is_in_scope = terms.sites.iter().chain([&terms.site]).any(|site| scope.has(site));
        let detail = format!("{} {}", then.document, then.area);
        (is_in_scope && terms.level.is_some()).then(|| ReplayMatter {
            kind: ReplayMatterKind::Response,
            from_ms: at.0,
            until_ms: None,
            title: responses::title(terms, directory),
            detail: message(detail.trim(), detail.trim()),
        })
    })
}

pub(super) fn warning(warning: &PublicWarning, scope: &ReplayScope) -> Option<ReplayMatter> {
    let issued = warning.issued.as_ref()?;
    let (terms, lifted) = (&issued.terms, warning.lifted.as_ref());
    terms.sites.iter().chain([&issued.site]).any(|site| scope.has(site)).then(|| ReplayMatter {
        kind: ReplayMatterKind::Warning,
        from_ms: issued.at.0,
        until_ms: Some(lifted.map_or(terms.until, |one| one.at.min(terms.until)).0),
        title: message(
            format!("{}{}预警", terms.kind.zh(), terms.level.zh()),
            format!("{} warning ({})", terms.level, terms.kind.en()),
        ),
        detail: message(&issued.area, &issued.area),
    })
}

/// The site that carries an order out sees no draft of it.
pub(super) fn order(
    order: &GateOrder,
    scope: &ReplayScope,
    directory: &Directory,
) -> Vec<ReplayMatter> {
    periods(order.entries.iter().map(|one| one.at).collect(), |at| {
        let entries = order.entries.iter().filter(|one| one.at <= at).cloned().collect();
        let then = GateOrder { entries };
        let worded = then.wording().filter(|_| then.is_open())?;
        let (terms, title) = (&worded.terms, gate_orders::title(&worded.texts.number));
        let (zh, en) = gate_orders::state(then.state());
        let may_read = scope.has(&terms.from) || (then.issued().is_some() && scope.has(&terms.to));
        may_read.then(|| ReplayMatter {
            kind: ReplayMatterKind::Order,
            from_ms: at.0,
            until_ms: None,
            title: message(format!("{} · {zh}", title.zh), format!("{} · {en}", title.en)),
            detail: gate_orders::summary(terms, &worded.texts, directory),
        })
    })
}
