//! The hand-over of a shift (交接班): everything that is open, and the signatures under it.

use std::iter::successors;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::local_time::site_time;
use weir_core::numbers::name_of;
use weir_exchange::api::trunks;
use weir_http::decision::key;
use weir_http::input::{TEXT_CHARS_MAX, limited};
use weir_http::problem::Problem;
use weir_http::signed_by::SignedBy;
use weir_messages::records::faxes;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Element;
use weir_model::id::{RecordId, SiteId, StationId};
use weir_model::record::RecordState;
use weir_orders::store::gate_orders::open_orders;
use weir_orders::store::responses::open_responses;
use weir_orders::wording::{gate_orders, responses};
use weir_rules::gate_order::{GateOrder, OrderState, OrderWording};
use weir_rules::response::ResponseDeclaration;
use weir_rules::shift::{
    HandedItem, OpenItemKind, Shift, Signature, SignerRole, SiteShift, alarm_lines,
};

use super::duty_log::ShiftDetail;
use super::shifts::DutyRequest;
use crate::rules::open_items::{OpenItem, arranged, fax_rank, item, matters};
use crate::state::Shared;

/// Shifts of all sites that have an open matter.
const OPEN_SHIFTS_MAX: usize = 4_096;
/// Centres above one site that are looked at, since two may report to each other.
const CENTRES_MAX: usize = 8;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SignatureAnswer {
    pub(crate) role: SignerRole,
    pub(crate) note: String,
    pub(crate) written: SignedBy,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct HandOverAnswer {
    /// What was open at the first signature.
    pub(crate) items: Option<Vec<OpenItem>>,
    pub(crate) signatures: Vec<SignatureAnswer>,
    pub(crate) may_sign: Vec<SignerRole>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SignatureRequest {
    pub(crate) role: SignerRole,
    #[serde(default)]
    pub(crate) note: String,
    /// The keys of the items that the signer has seen.
    #[serde(default)]
    pub(crate) open: Vec<String>,
}

impl DutyRequest<'_> {
    /// An alarm's own text has the value at the crossing, which may be hours old.
    fn newest_level(&self, station: &StationId) -> Option<BilingualText> {
        let status = self.api.water.state().statuses.get(station)?.clone();
        let level = status.latest.iter().find(|one| one.element == Element::Level)?;
        let (at, value) =
            (site_time(&self.directory, &self.site, level.at, "%m-%d %H:%M"), level.value);
        let rise = status.rise.map(|rise| format!(" ({rise:+.2} m/h)")).unwrap_or_default();
        Some(BilingualText {
            zh: format!("最新可信水位 {value} m{rise}，{at}"),
            en: format!("newest good level {value} m{rise}, {at}"),
        })
    }

    fn open_alarms(&self) -> Vec<OpenItem> {
        let alarms = self.api.records.alarms();
        let is_below = |site: &SiteId| {
            let centre = |site: &SiteId| self.directory.reports_to(site);
            successors(centre(site), centre).take(CENTRES_MAX).any(|one| one == self.site)
        };
        let items = alarm_lines(&alarms, &self.site, is_below).into_iter().map(|line| {
            let BilingualText { mut zh, mut en } = line.text();
            let station = line.raised.cause.station.as_ref();
            if let Some(level) = station.and_then(|id| self.newest_level(id)) {
                (zh, en) = (format!("{zh}；{}", level.zh), format!("{en}; {}", level.en));
            }
            item(OpenItemKind::Alarm, line.newest.1, &zh, &en)
        });
        items.collect()
    }

    async fn open_runs(&self) -> Result<Vec<OpenItem>, Problem> {
        let (api, table, mut items) = (self.api, self.api.records.table()?, Vec::new());
        for id in table.open_runs(&self.site).await? {
            let Some(run) = table.run(id).await? else { continue };
            // A run of a lost node never ends; the recovery lists it.
            if api.records.recovery().record.doubted_by(RecordId(id.0)).is_some() {
                continue;
            }
            let plan = api.search.names(&self.directory).plan(&run.plan, run.version);
            let (zh, en) = (format!("{}正在执行", plan.zh), format!("{} is running", plan.en));
            items.push(item(OpenItemKind::Run, RecordId(id.0), &zh, &en));
        }
        Ok(items)
    }

    async fn open_orders(&self) -> Result<Vec<OpenItem>, Problem> {
        let (table, mut items) = (self.api.records.table()?, Vec::new());
        for (id, order) in open_orders(&self.api.records).await? {
            let Some(OrderWording { terms, texts, .. }) = order.wording() else { continue };
            if !order.is_handed_over_at(&self.site) {
                continue;
            }
            let state = if order.state() == OrderState::Issued
                && !self.api.sites.reaches(&terms.to)
                && table.is_undelivered(GateOrder::KIND, id, &terms.to).await?
            {
                ("未送达，请电话下达", "not delivered; give it by telephone")
            } else if order.awaits_withdrawal() {
                ("已作废，作废通知未签收", "withdrawn; the site has not signed for that")
            } else {
                gate_orders::state(order.state())
            };
            let title = gate_orders::title(&texts.number);
            let said = gate_orders::summary(&terms, &texts, &self.directory);
            let zh = format!("{}（{}）：{}", title.zh, state.0, said.zh);
            let en = format!("{} ({}): {}", title.en, state.1, said.en);
            items.push(item(OpenItemKind::Order, id, &zh, &en));
        }
        Ok(items)
    }

    async fn open_responses(&self) -> Result<Vec<OpenItem>, Problem> {
        let open = open_responses(&self.api.records).await?;
        let items = open.into_iter().filter_map(|(id, response)| {
            let (ResponseDeclaration { terms, .. }, level) = response.in_force()?;
            let BilingualText { mut zh, mut en } = responses::title(terms, &self.directory);
            if let Some(due) =
                response.report_due(&self.site, &self.directory.level_measures(&terms.site, level))
            {
                let due = site_time(&self.directory, &self.site, due, "%m-%d %H:%M");
                (zh, en) =
                    (format!("{zh}，{due} 前须报告"), format!("{en}; a report is due by {due}"));
            }
            response
                .is_handed_over_at(&self.site)
                .then(|| item(OpenItemKind::Response, id, &zh, &en))
        });
        Ok(items.collect())
    }

    async fn open_faxes(&self) -> Result<Vec<OpenItem>, Problem> {
        let mut open = self.faxes().faxes_to_attend(|site| *site == self.site).await?;
        open.sort_by_key(|(_, fax)| fax_rank(fax.state()));
        let items = open.iter().filter_map(|(id, fax)| {
            faxes::open_item(fax).map(|text| item(OpenItemKind::Fax, id, &text.zh, &text.en))
        });
        Ok(items.collect())
    }

    async fn open_matters(&self) -> Result<Vec<OpenItem>, Problem> {
        let shifts = self.api.records.table()?.open::<Shift>(None, OPEN_SHIFTS_MAX).await?;
        Ok(matters(&shifts, &self.site))
    }

    /// Lines, other sites and missed calls for help: only the site's own node knows of them.
    fn open_here(&self) -> [Vec<OpenItem>; 3] {
        let api = self.api;
        if self.site != api.config.site {
            return Default::default();
        }
        let lines = trunks::shown(&api.exchange)
            .into_iter()
            .filter(|line| line.state == "down")
            .map(|line| {
                let name = format!("{} {}", line.number, line.name);
                let name = name.trim_end();
                item(
                    OpenItemKind::Line,
                    &line.number,
                    &format!("外线 {name} 中断"),
                    &format!("line {name} is down"),
                )
            });
        let is_lost =
            |site| api.sites.peer_of(site).is_some_and(|peer| !api.sites.is_reachable(peer));
        let sites =
            self.directory.sites.values().filter(|one| one.id != self.site && is_lost(&one.id));
        let sites = sites.map(|site| {
            let (zh, en) = (&site.name_zh, self.directory.site_label(&site.id).en);
            item(
                OpenItemKind::Site,
                &site.id,
                &format!("与{zh}失联"),
                &format!("{en} is unreachable"),
            )
        });
        let missed = api.site.view().borrow().picture.calls.missed.clone();
        let missed = missed.iter().map(|call| {
            let from = format!("{} {}", name_of(&self.directory, &call.from), call.from);
            let (zh, en) = (
                format!("未接紧急来电：{}", from.trim()),
                format!("missed call for help from {}", from.trim()),
            );
            item(OpenItemKind::MissedCall, call.call, &zh, &en)
        });
        [lines.collect(), sites.collect(), missed.collect()]
    }

    pub(crate) async fn open_items(&self) -> Result<Vec<OpenItem>, Problem> {
        let is_on = self.api.records.emergency_modes().borrow().contains_key(&self.site);
        let mode = is_on.then(|| {
            item(OpenItemKind::EmergencyMode, "on", "战时模式已开启", "emergency mode is on")
        });
        let kinds = [
            Vec::from_iter(mode),
            self.open_alarms(),
            self.open_responses().await?,
            self.open_orders().await?,
            self.open_runs().await?,
            self.open_matters().await?,
            self.open_faxes().await?,
        ];
        Ok(arranged(kinds.into_iter().chain(self.open_here()).flatten()))
    }

    pub(crate) fn hand_over(&self, shift: &SiteShift, next: &SiteShift) -> HandOverAnswer {
        let handed = |one: &HandedItem| OpenItem {
            key: one.key.clone(),
            ..item(one.kind, "", &one.zh, &one.en)
        };
        let signatures = shift.record.signatures.iter().map(|(role, (text, _))| SignatureAnswer {
            role: *role,
            note: text.text.clone(),
            written: self.written(text).written,
        });
        let may_sign = self.writer().map(|who| shift.signer_roles(who, next, self.now));
        HandOverAnswer {
            items: shift.record.handed_items().map(|items| items.into_iter().map(handed).collect()),
            signatures: signatures.collect(),
            may_sign: may_sign.unwrap_or_default(),
        }
    }
}

pub(crate) async fn sign(
    State(api): Shared,
    Path((site, shift)): Path<(String, String)>,
    headers: HeaderMap,
    Json(SignatureRequest { role, note, open: seen }): Json<SignatureRequest>,
) -> Result<Json<ShiftDetail>, Problem> {
    let asked = DutyRequest::new(&api, &site, &headers)?;
    let (shift, note) =
        (asked.begun_shift(&shift).await?, limited("note", &note, 0, TEXT_CHARS_MAX)?);
    let who = asked.writer()?;
    if shift.record.is_signed_by(who, role) {
        return asked.detail(&shift).await;
    }
    let roles = shift.signer_roles(who, &asked.shift_at(shift.planned.ends).await?, asked.now);
    let handed =
        |OpenItem { kind, key, text_zh: zh, text_en: en, .. }| HandedItem { kind, key, zh, en };
    let open = asked.open_items().await?.into_iter().map(handed).collect();
    // The list is not named by the request's key, because a second try may find other items open.
    let list = key(&HeaderMap::new())?.to_string();
    let changes = shift.record.sign(Signature { role, note, seen }, &roles, open, &list);
    for (change, texts) in changes.map_err(Problem::against_rule)? {
        asked.write(&shift, change, texts).await?;
    }
    asked.detail(&shift).await
}
