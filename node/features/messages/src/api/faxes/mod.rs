//! Faxes: sending them, reading them, and what people do about them. Whoever may write a site's
//! duty log may do so; whoever may read its journal may read them.

pub mod answer;

use std::collections::BTreeMap;

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::IntoResponse;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::decision::key;
use weir_http::input::{known_site, limited};
use weir_http::problem::{Problem, conflict};
use weir_http::rights::{may_command, readable_sites};
use weir_http::site_asker::SiteAsker;
use weir_media::fax::FaxJobError;
use weir_model::directory::PlannedShift;
use weir_model::id::{RecordId, SiteId, WallMs};
use weir_model::text;
use weir_rules::fax::{
    ATTENTION_DURATION_MS, FAX_LIFETIME_MAX_MS, Fax, FaxAction, FaxDirection, FaxEvent, FaxHeading,
};

use self::answer::FaxAnswer;
use crate::fax::error::FaxError;
use crate::fax::{OutgoingFax, SUBJECT_CHARS_MAX};
use crate::state::{MessagesApi, Shared};

const LIFETIME_MS: u64 = 2 * 3_600_000;
const LISTED_USUAL: usize = 100;
const LISTED_MAX: usize = 500;
/// Most faxes, of all sites, that are searched for those of one site or time.
const LOOKED_AT_MAX: usize = 5_000;
const NOTE_CHARS_MAX: usize = 500;
const NAME_CHARS_MAX: usize = 100;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FaxesAnswer {
    pub(crate) site: SiteId,
    pub(crate) number: Option<String>,
    pub(crate) unavailable: Option<String>,
    pub(crate) may_send: bool,
    pub(crate) receiving: usize,
    pub(crate) faxes: Vec<FaxAnswer>,
    pub(crate) next_until_ms: Option<u64>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FaxFilter {
    site: Option<String>,
    #[serde(default)]
    open: bool,
    until_ms: Option<u64>,
    limit: Option<usize>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FaxEnvelope {
    to: String,
    #[serde(default)]
    subject: String,
    expires_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FaxRepetition {
    pub(crate) to: Option<String>,
    pub(crate) expires_ms: Option<u64>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct FaxRemarkRequest {
    pub(crate) with: String,
    pub(crate) note: String,
}

impl From<FaxError> for Problem {
    fn from(error: FaxError) -> Self {
        let (status, name) = match error {
            FaxError::Record(error) => return error.into(),
            FaxError::NoFaxNumber
            | FaxError::NoSip
            | FaxError::Worker(FaxJobError::NotInstalled(_)) => (StatusCode::CONFLICT, "no-fax"),
            FaxError::BadNumber(_) | FaxError::OtherSite | FaxError::NoLine | FaxError::Abroad => {
                (StatusCode::BAD_REQUEST, "fax-number")
            }
            FaxError::TooMany | FaxError::Busy | FaxError::Elsewhere => {
                (StatusCode::SERVICE_UNAVAILABLE, "busy")
            }
            FaxError::Gone => (StatusCode::GONE, "fax-gone"),
            FaxError::Disk(_) | FaxError::Worker(FaxJobError::Failed(_)) => {
                (StatusCode::INTERNAL_SERVER_ERROR, "internal")
            }
            FaxError::Size | FaxError::Worker(_) => {
                (StatusCode::UNPROCESSABLE_ENTITY, "fax-document")
            }
        };
        Self::new(status, name, text!("传真操作未完成", "nothing was done with the fax"), error)
    }
}

fn unknown() -> Problem {
    let detail = text!(
        "本节点没有这份传真；见 weir fax list",
        "this node has no such fax; see weir fax list"
    );
    Problem::new(StatusCode::NOT_FOUND, "fax-unknown", text!("传真不存在", "no such fax"), detail)
}

fn unfit() -> Problem {
    conflict(text!(
        "这份传真现在的状态不能这样操作，或已有人办理；请刷新后查看",
        "that does not fit the fax as it is now, or somebody has done it already; look at it again"
    ))
}

/// A request about a site's faxes.
pub struct FaxAsker<'a> {
    pub api: &'a MessagesApi,
    pub asker: SiteAsker,
}

weir_core::extends!(FaxAsker<'_>, asker: SiteAsker);

impl<'a> FaxAsker<'a> {
    fn here(api: &'a MessagesApi, headers: &HeaderMap) -> Result<Self, Problem> {
        Ok(Self { api, asker: SiteAsker::new(api, api.config.site.as_str(), headers)? })
    }

    fn fax_reader(&self) -> impl Fn(&SiteId) -> bool {
        let journals = readable_sites(self.api, self.who.as_ref()).ok();
        move |site| {
            journals.as_ref().is_some_and(|sites| sites.is_empty() || sites.contains(site))
                || self
                    .who
                    .as_ref()
                    .is_some_and(|who| may_command(&self.directory, who, site).is_ok())
        }
    }

    async fn readable_fax(&self, id: &str) -> Result<(RecordId, Fax, FaxHeading), Problem> {
        let id: RecordId = id.parse().map_err(|_| unknown())?;
        let fax: Fax = self.api.records.get(id).await?;
        let heading = fax.heading.clone().ok_or_else(unknown)?;
        match self.fax_reader()(&heading.site) {
            true => Ok((id, fax, heading)),
            false => Err(Problem::denied(text!(
                "您的角色不及于该传真所在的站点，请向该站值班人员查询",
                "your roles do not reach the site of this fax; ask its duty officer"
            ))),
        }
    }

    async fn writable_fax(&self, id: &str) -> Result<(RecordId, Fax, FaxHeading), Problem> {
        let (id, fax, heading) = self.readable_fax(id).await?;
        may_command(&self.directory, self.who.as_ref().ok_or_else(Problem::who)?, &heading.site)?;
        Ok((id, fax, heading))
    }

    async fn shown_fax(&self, id: RecordId) -> Result<Json<FaxAnswer>, Problem> {
        let (id, fax, _) = self.readable_fax(&id.to_string()).await?;
        self.fax_answer(id, &fax).map(Json).ok_or_else(unknown)
    }

    fn fax_expiry(&self, asked_ms: Option<u64>) -> Result<WallMs, Problem> {
        let expires = asked_ms.map_or(self.now.plus_ms(LIFETIME_MS), WallMs);
        (1..=FAX_LIFETIME_MAX_MS).contains(&expires.since(self.now)).then_some(expires).ok_or_else(
            || {
                Problem::bad_request(text!(
                    "发送期限须在今后 7 天以内，请核对",
                    "it must expire within the next 7 days; check the time"
                ))
            },
        )
    }

    /// Those listed in these times that are `wanted`, the newest first; and where older ones begin.
    async fn listed_faxes(
        &self,
        from: WallMs,
        until: WallMs,
        most: usize,
        wanted: impl Fn(&Fax, &SiteId) -> bool,
    ) -> Result<(Vec<(RecordId, Fax)>, Option<u64>), Problem> {
        let listed = self.api.records.table()?.listed::<Fax>(until, LOOKED_AT_MAX + 1).await?;
        let (mut found, mut previous) = (Vec::new(), None);
        for (nth, (at, id)) in listed.into_iter().take_while(|(at, _)| *at >= from).enumerate() {
            // A page never ends between two of the same millisecond.
            if (found.len() >= most && previous != Some(at)) || nth == LOOKED_AT_MAX {
                return Ok((found, Some(at.0)));
            }
            let fax: Fax = self.api.records.get(id).await?;
            if fax.heading.as_ref().is_some_and(|heading| wanted(&fax, &heading.site)) {
                found.push((id, fax));
            }
            previous = Some(at);
        }
        Ok((found, None))
    }

    /// The oldest first.
    pub async fn faxes_to_attend(
        &self,
        is_wanted: impl Fn(&SiteId) -> bool,
    ) -> Result<Vec<(RecordId, Fax)>, Problem> {
        let from = WallMs(self.now.0.saturating_sub(FAX_LIFETIME_MAX_MS + ATTENTION_DURATION_MS));
        let wanted = |fax: &Fax, site: &SiteId| is_wanted(site) && fax.needs_attention(self.now);
        let (recent, _) = self.listed_faxes(from, WallMs(u64::MAX), usize::MAX, wanted).await?;
        let all = recent.into_iter().chain(self.api.faxes.read_open().await?);
        let by_time = all.filter_map(|(id, fax)| {
            let at = fax.heading.as_ref().filter(|heading| is_wanted(&heading.site))?.at;
            Some(((at, id), (id, fax)))
        });
        Ok(by_time.collect::<BTreeMap<_, _>>().into_values().collect())
    }

    /// For the duty log, the oldest first.
    pub async fn faxes_of(&self, shift: &PlannedShift) -> Result<Vec<FaxAnswer>, Problem> {
        if !self.fax_reader()(&self.site) {
            return Ok(Vec::new());
        }
        let (faxes, _) = self
            .listed_faxes(
                shift.starts,
                WallMs(shift.ends.0.saturating_sub(1)),
                usize::MAX,
                |_, site| *site == self.site,
            )
            .await?;
        Ok(faxes.iter().rev().filter_map(|(id, fax)| self.fax_answer(*id, fax)).collect())
    }
}

pub(crate) async fn list(
    State(api): Shared,
    Query(filter): Query<FaxFilter>,
    headers: HeaderMap,
) -> Result<Json<FaxesAnswer>, Problem> {
    let asked = FaxAsker::here(&api, &headers)?;
    let only = filter.site.map(|site| known_site(&asked.directory, &site)).transpose()?;
    let (may_read, most) =
        (asked.fax_reader(), filter.limit.unwrap_or(LISTED_USUAL).clamp(1, LISTED_MAX));
    let is_wanted = |site: &SiteId| only.as_ref().is_none_or(|only| only == site) && may_read(site);
    let until = WallMs(filter.until_ms.unwrap_or(u64::MAX));
    let (faxes, next_until_ms) = if filter.open {
        let listed_at = |(_, fax): &(RecordId, Fax)| fax.heading.as_ref().map(|heading| heading.at);
        let all = asked.faxes_to_attend(is_wanted).await?.into_iter().rev();
        let mut rest = all.filter(|fax| listed_at(fax) <= Some(until));
        (rest.by_ref().take(most).collect(), rest.next().and_then(|fax| Some(listed_at(&fax)?.0)))
    } else {
        asked.listed_faxes(WallMs(0), until, most, |_, site| is_wanted(site)).await?
    };
    Ok(Json(FaxesAnswer {
        site: asked.site.clone(),
        number: asked.directory.fax_number_of(&asked.site).map(|(number, _)| number),
        unavailable: api.faxes.own_number().err().map(|error| error.to_string()),
        may_send: api.faxes.is_available() && asked.writer().is_ok(),
        receiving: api.faxes.receiving(),
        faxes: faxes.iter().filter_map(|(id, fax)| asked.fax_answer(*id, fax)).collect(),
        next_until_ms,
    }))
}

pub(crate) async fn send(
    State(api): Shared,
    Query(FaxEnvelope { to, subject, expires_ms }): Query<FaxEnvelope>,
    headers: HeaderMap,
    document: Bytes,
) -> Result<Json<FaxAnswer>, Problem> {
    let (asked, id) = (FaxAsker::here(&api, &headers)?, RecordId(key(&headers)?.0));
    let fax = OutgoingFax {
        who: Some(asked.writer()?.clone()),
        to,
        subject: limited("subject", &subject, 0, SUBJECT_CHARS_MAX)?,
        expires: asked.fax_expiry(expires_ms)?,
        document: document.into(),
    };
    api.faxes.send(id, fax).await?;
    asked.shown_fax(id).await
}

pub(crate) async fn show(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<FaxAnswer>, Problem> {
    FaxAsker::here(&api, &headers)?.shown_fax(id.parse().map_err(|_| unknown())?).await
}

pub(crate) async fn pdf(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, Problem> {
    let (id, _, heading) = FaxAsker::here(&api, &headers)?.readable_fax(&id).await?;
    let none = || {
        conflict(text!(
            "这次来电没有收到任何页面，请对方重发",
            "that call brought no page; ask for it again"
        ))
    };
    let pdf = api.faxes.pdf_of(&heading.site, heading.document.ok_or_else(none)?).await?;
    let name = format!("inline; filename=\"weir-fax-{id}.pdf\"");
    Ok((
        [(header::CONTENT_TYPE, "application/pdf".to_owned()), (header::CONTENT_DISPOSITION, name)],
        pdf,
    ))
}

pub(crate) async fn again(
    State(api): Shared,
    Path(of): Path<String>,
    headers: HeaderMap,
    Json(FaxRepetition { to, expires_ms }): Json<FaxRepetition>,
) -> Result<Json<FaxAnswer>, Problem> {
    let (asked, id) = (FaxAsker::here(&api, &headers)?, RecordId(key(&headers)?.0));
    let ((of, fax, heading), who) = (asked.writable_fax(&of).await?, Some(asked.writer()?.clone()));
    let document = heading.document.filter(|_| FaxAction::Again.fits(&fax)).ok_or_else(unfit)?;
    let (to, subject, is_outgoing) = match heading.direction {
        FaxDirection::Out { subject, .. } => (to.or(Some(heading.number)), subject, true),
        FaxDirection::In { .. } => (to, String::new(), false),
    };
    let no_number = text!("转发收到的传真须填写号码", "to forward a received fax, give the number");
    let texts = [to.ok_or_else(|| Problem::bad_request(no_number))?, subject];
    api.faxes
        .send_again(id, of, document, who.clone(), asked.fax_expiry(expires_ms)?, texts)
        .await?;
    let applies = |fax: &Fax| is_outgoing && id != of && fax.repeated_as.is_none();
    api.faxes.change(of, applies, FaxEvent::Repeated { record: id }, who, Vec::new()).await?;
    asked.shown_fax(id).await
}

/// The same person's same step again changes nothing.
async fn remark(
    api: &MessagesApi,
    headers: &HeaderMap,
    id: &str,
    action: FaxAction,
    event: FaxEvent,
    texts: Vec<String>,
) -> Result<Json<FaxAnswer>, Problem> {
    let asked = FaxAsker::here(api, headers)?;
    let (id, fax, _) = asked.writable_fax(id).await?;
    let done = match action {
        FaxAction::Handle => fax.handled,
        FaxAction::Confirm => fax.confirmed,
        FaxAction::Cancel | FaxAction::Again => fax.cancelled,
    };
    let is_done = done.is_some_and(|remark| remark.who == asked.who);
    match is_done
        || api.faxes.change(id, |fax| action.fits(fax), event, asked.who.clone(), texts).await?
    {
        true => asked.shown_fax(id).await,
        false => Err(unfit()),
    }
}

pub(crate) async fn handle(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(request): Json<FaxRemarkRequest>,
) -> Result<Json<FaxAnswer>, Problem> {
    let texts = vec![limited("note", &request.note, 0, NOTE_CHARS_MAX)?];
    remark(&api, &headers, &id, FaxAction::Handle, FaxEvent::Handled, texts).await
}

pub(crate) async fn confirm(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(FaxRemarkRequest { with, note }): Json<FaxRemarkRequest>,
) -> Result<Json<FaxAnswer>, Problem> {
    let texts = vec![
        limited("with", &with, 1, NAME_CHARS_MAX)?,
        limited("note", &note, 0, NOTE_CHARS_MAX)?,
    ];
    remark(&api, &headers, &id, FaxAction::Confirm, FaxEvent::Confirmed, texts).await
}

pub(crate) async fn cancel(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<FaxAnswer>, Problem> {
    let asked = FaxAsker::here(&api, &headers)?;
    api.faxes.cancel(asked.writable_fax(&id).await?.0, asked.asker.who).await;
    // One that has ended is given up instead.
    remark(&api, &headers, &id, FaxAction::Cancel, FaxEvent::Cancelled, Vec::new()).await
}
