//! How a site issues gate orders (调度令): who may sign what, and how long each step may take.

use serde::{Deserialize, Serialize};

use super::fault::{Findings, fault};
use super::keyword::words;
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::{Amount, Keyword, RoleKind};
use crate::id::{PersonId, PlanId, SiteId};

const SIGNERS_MAX: usize = 64;
const SITES_MAX: usize = 64;
/// It is part of every number.
const PREFIX_CHARS_MAX: usize = 20;

words! {
    GateOrderKind {
        Release = "release", "水库调度";
        /// Only a government orders it, so it needs the number of that approval.
        Diversion = "diversion", "分洪蓄滞洪";
        Other = "other", "其他调度";
    }
}

/// One row of the table. An empty list is no restriction.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OrderSigner {
    pub person: Option<PersonId>,
    /// Held for the site that carries the order out.
    pub role: Option<RoleKind>,
    pub sites: Vec<SiteId>,
    pub kinds: Vec<GateOrderKind>,
    /// With it, only orders that name an outflow, and none above it.
    pub outflow_max: Option<Amount>,
    /// May also give such orders by word of mouth.
    pub by_telephone: bool,
}

/// What the table is asked about.
#[derive(Debug, Clone, Copy)]
pub struct OrderScope<'a> {
    pub to: &'a SiteId,
    pub kind: GateOrderKind,
    pub outflow: Option<Amount>,
    pub is_spoken: bool,
}

/// Kind `order_policy`, under the id of the site that issues.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OrderPolicy {
    /// 调度管理单位; the site's name by default.
    pub authority: Option<String>,
    /// How the numbers of its orders begin: 青水调 gives 青水调〔2026〕1号.
    pub prefix: Option<String>,
    /// Whether somebody other than its author must read a draft before it is signed.
    pub review: bool,
    /// Without any: commanders, also by telephone, and chief dispatchers.
    #[serde(rename = "signer")]
    pub signers: Vec<OrderSigner>,
    pub sign_for_within_s: u32,
    /// From the time at which it is to be carried out.
    pub report_within_s: u32,
    /// For the written order after a spoken one.
    pub written_within_s: u32,
    pub tolerance_percent: u32,
    /// Offered with an order that asks for a warning downstream.
    pub warning_plan: Option<PlanId>,
}

impl Default for OrderPolicy {
    fn default() -> Self {
        Self {
            authority: None,
            prefix: None,
            review: true,
            signers: Vec::new(),
            sign_for_within_s: 600,
            report_within_s: 1_800,
            written_within_s: 7_200,
            tolerance_percent: 10,
            warning_plan: None,
        }
    }
}

impl OrderSigner {
    fn covers(&self, order: OrderScope<'_>) -> bool {
        let is_within = |most| order.outflow.is_some_and(|outflow| outflow <= most);
        (self.sites.is_empty() || self.sites.contains(order.to))
            && (self.kinds.is_empty() || self.kinds.contains(&order.kind))
            && self.outflow_max.is_none_or(is_within)
            && (self.by_telephone || !order.is_spoken)
    }

    fn check(&self, path: &str, known: &Directory, found: &mut Findings<'_>) {
        if self.person.is_some() == self.role.is_some()
            || self.role.is_some_and(|role| !role.commands())
        {
            let fault = fault!(
                BadValue,
                "签发人须写明一个人，或一个指挥调度角色",
                "a signer is one person, or one role that gives orders",
                "person 和 role 只写其一",
                "write either person or role",
            );
            found.add(path.to_owned(), fault);
        }
        if let Some(person) = self.person.as_ref().filter(|one| !known.people.contains_key(*one)) {
            found.unknown(format!("{path}.person"), RecordRef::Person(person.clone()));
        }
        found.at_most(format!("{path}.kinds"), self.kinds.len(), GateOrderKind::ALL.len());
        found.at_most(format!("{path}.sites"), self.sites.len(), SITES_MAX);
        for (at, site) in self.sites.iter().enumerate().take(SITES_MAX) {
            if !known.sites.contains_key(site) {
                found.unknown(format!("{path}.sites.{at}"), RecordRef::Site(site.clone()));
            }
        }
    }
}

impl ResourceBody for OrderPolicy {
    const KIND: &'static str = "order_policy";

    fn check(&self, site: &str, known: &Directory, found: &mut Findings<'_>) {
        if let Some(site) = SiteId::new(site).ok().filter(|site| !known.sites.contains_key(site)) {
            found.unknown("site", RecordRef::Site(site));
        }
        self.authority.iter().for_each(|name| found.label("authority", name));
        if let Some(prefix) = &self.prefix {
            found.label("prefix", prefix);
            found.at_most("prefix", prefix.chars().count(), PREFIX_CHARS_MAX);
        }
        found.at_most("signer", self.signers.len(), SIGNERS_MAX);
        for (at, signer) in self.signers.iter().enumerate().take(SIGNERS_MAX) {
            signer.check(&format!("signer.{at}"), known, found);
        }
        found.range("sign_for_within_s", self.sign_for_within_s, 1, 86_400);
        found.range("report_within_s", self.report_within_s, 1, 86_400);
        found.range("written_within_s", self.written_within_s, 1, 259_200);
        found.range("tolerance_percent", self.tolerance_percent, 0, 100);
        known.check_offered_plan("warning_plan".into(), self.warning_plan.as_ref(), found);
    }
}

impl Directory {
    pub fn order_policy(&self, site: &SiteId) -> OrderPolicy {
        self.resource(site.as_str()).unwrap_or_default()
    }

    /// Who may sign, or say, such an order of the site `from`.
    pub fn order_signers(&self, from: &SiteId, order: OrderScope<'_>) -> Vec<PersonId> {
        let mut rows = self.order_policy(from).signers;
        if rows.is_empty() {
            let row = |(role, by_telephone)| OrderSigner {
                role: Some(role),
                by_telephone,
                ..OrderSigner::default()
            };
            rows =
                [(RoleKind::Commander, true), (RoleKind::ChiefDispatcher, false)].map(row).into();
        }
        rows.retain(|row| row.covers(order));
        let signers = self.people.values().filter(|person| {
            let holds = |role| {
                person.roles.iter().any(|held| held.role == role && held.sites.covers(order.to))
            };
            rows.iter()
                .any(|row| row.person.as_ref() == Some(&person.id) || row.role.is_some_and(holds))
        });
        signers.map(|person| person.id.clone()).collect()
    }
}
