//! A fax as the API shows it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::numbers::name_of;
use weir_http::rights::may_command;
use weir_http::signed_by::SignedBy;
use weir_model::id::{RecordId, SiteId};
use weir_model::vocabulary;
use weir_rules::fax::{
    Fax, FaxAction, FaxAttempt, FaxDirection, FaxEnding, FaxRemark, FaxState, FaxStep, FaxTransport,
};

use super::FaxAsker;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct FaxAttemptAnswer {
    pub at_ms: u64,
    pub ended_ms: Option<u64>,
    pub ending: Option<FaxEnding>,
    pub reason: Option<String>,
    pub pages: u32,
    pub transport: Option<FaxTransport>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct FaxRemarkAnswer {
    pub with: String,
    pub note: String,
    pub written: SignedBy,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Fax")]
pub struct FaxAnswer {
    pub id: String,
    pub site: SiteId,
    /// `in` or `out`.
    #[schemars(with = "FaxDirectionWord")]
    pub(crate) direction: String,
    pub state: FaxState,
    pub reason: Option<String>,
    pub at_ms: u64,
    pub number: String,
    pub name: String,
    pub(crate) station_id: String,
    pub subject: String,
    pub pages: u32,
    pub(crate) pages_sent: u32,
    pub is_complete: bool,
    pub(crate) pdf: Option<String>,
    pub sha256: Option<String>,
    pub(crate) queued: Option<SignedBy>,
    pub expires_ms: Option<u64>,
    pub(crate) next_attempt_ms: Option<u64>,
    pub transport: Option<FaxTransport>,
    pub attempts: Vec<FaxAttemptAnswer>,
    pub handled: Option<FaxRemarkAnswer>,
    pub(crate) confirmed: Option<FaxRemarkAnswer>,
    pub cancelled: Option<SignedBy>,
    pub repeats: Option<String>,
    pub(crate) repeated_as: Option<String>,
    pub(crate) needs_attention: bool,
    pub may: Vec<FaxAction>,
}

vocabulary!(FaxDirectionWord: "in" "out");

fn attempt(attempt: &FaxAttempt) -> FaxAttemptAnswer {
    let outcome = attempt.end.as_ref().map(|(outcome, ..)| *outcome);
    let failure = outcome.map(|one| one.ending).filter(|ending| *ending != FaxEnding::Complete);
    FaxAttemptAnswer {
        at_ms: attempt.at.0,
        ended_ms: attempt.end.as_ref().map(|(_, at, _)| at.0),
        ending: outcome.map(|one| one.ending),
        reason: failure.map(|ending| ending.text().to_string()),
        pages: outcome.map_or(0, |one| one.pages),
        transport: outcome.and_then(|one| one.transport),
    }
}

impl FaxAsker<'_> {
    fn fax_actions(&self, fax: &Fax, site: &SiteId) -> Vec<FaxAction> {
        let may_at = |site| {
            self.who.as_ref().is_some_and(|who| may_command(&self.directory, who, site).is_ok())
        };
        let may_send = || self.api.faxes.is_available() && may_at(&self.api.config.site);
        let all = [FaxAction::Handle, FaxAction::Confirm, FaxAction::Cancel, FaxAction::Again];
        let fitting = all.into_iter().filter(|action| action.fits(fax) && may_at(site));
        fitting.filter(|action| *action != FaxAction::Again || may_send()).collect()
    }

    fn fax_remark(&self, remark: &FaxRemark) -> FaxRemarkAnswer {
        let written = SignedBy::new(&self.directory, remark.at, remark.who.as_ref());
        FaxRemarkAnswer { with: remark.with.clone(), note: remark.note.clone(), written }
    }

    /// `None`: its first fact has not come here.
    pub(crate) fn fax_answer(&self, id: RecordId, fax: &Fax) -> Option<FaxAnswer> {
        let (heading, state) = fax.heading.as_ref().zip(fax.state())?;
        let (outcome, station_id, outgoing) = match &heading.direction {
            FaxDirection::In { outcome, station_id } => (Some(*outcome), Some(station_id), None),
            FaxDirection::Out { subject, expires, repeats } => {
                let last = fax.attempts.values().rev().find_map(|attempt| attempt.end.as_ref());
                (last.map(|end| end.0), last.map(|end| &end.2), Some((subject, expires, repeats)))
            }
        };
        let next = fax.due(self.now).filter(|(_, step)| *step != FaxStep::Expire);
        Some(FaxAnswer {
            id: id.to_string(),
            site: heading.site.clone(),
            direction: if outgoing.is_some() { "out" } else { "in" }.into(),
            state,
            reason: fax.reason(),
            at_ms: heading.at.0,
            number: heading.number.clone(),
            name: name_of(&self.directory, &heading.number),
            station_id: station_id.cloned().unwrap_or_default(),
            subject: outgoing.map(|(subject, ..)| subject.clone()).unwrap_or_default(),
            pages: heading.document.map_or(0, |document| document.pages),
            pages_sent: outgoing.and(outcome).map_or(0, |outcome| outcome.pages),
            is_complete: outcome.is_some_and(|outcome| outcome.ending == FaxEnding::Complete),
            pdf: heading.document.map(|_| format!("/api/v1/faxes/{id}/pdf")),
            sha256: heading.document.map(|document| document.sha256.to_string()),
            queued: outgoing
                .map(|_| SignedBy::new(&self.directory, heading.at, heading.who.as_ref())),
            expires_ms: outgoing.map(|(_, expires, _)| expires.0),
            next_attempt_ms: next.map(|(at, _)| at.0),
            transport: outcome.and_then(|outcome| outcome.transport),
            attempts: fax.attempts.values().map(attempt).collect(),
            handled: fax.handled.as_ref().map(|one| self.fax_remark(one)),
            confirmed: fax.confirmed.as_ref().map(|one| self.fax_remark(one)),
            cancelled: fax.cancelled.as_ref().map(|one| self.fax_remark(one).written),
            repeats: outgoing.and_then(|(.., repeats)| repeats.map(|id| id.to_string())),
            repeated_as: fax.repeated_as.map(|id| id.to_string()),
            needs_attention: fax.needs_attention(self.now),
            may: self.fax_actions(fax, &heading.site),
        })
    }
}
