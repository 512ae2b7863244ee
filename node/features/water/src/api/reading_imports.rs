//! Files of readings: what one would change, storing it whole, and withdrawing it again.

use std::collections::{BTreeMap, BTreeSet};

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_consensus::series::whole::Receipt;
use weir_core::{clock_and_random, sheet_worker};
use weir_dispatch::water::Reading;
use weir_gauges::table::{self, RainDay, TableChoices, TableError, TableReadings, TableRemark};
use weir_http::decision::{aside, author};
use weir_http::problem::Problem;
use weir_http::signed_by::SignedBy;
use weir_model::directory::{Directory, Element, Level};
use weir_model::id::{PersonId, PlanId, StationId, WallMs};
use weir_model::text;
use weir_phonebook::{FILE_MAX_BYTES, ReadError};

use super::readings::check;
use super::stations::{ReadingAnswer, known, may_write, unreadable};
use crate::service::ReadingCounts;
use crate::service::entering::RehearsedReadings;
use crate::state::{Shared, WaterApi};

const VALUES_SHOWN_MAX: usize = 500;
const NAME_CHARS_MAX: usize = 100;

#[derive(Debug, Clone, Copy, Serialize, Deserialize, clap::ValueEnum, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum RainDayChoice {
    Starts,
    Ends,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReadingsFile {
    /// In Base64.
    pub(crate) file: String,
    pub(crate) station: Option<String>,
    #[serde(default)]
    pub(crate) dry_run: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) rain_day: Option<RainDayChoice>,
    /// For the list of imports.
    #[serde(default)]
    pub(crate) name: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ImportedValue {
    pub(crate) station: StationId,
    #[serde(flatten)]
    pub(crate) reading: ReadingAnswer,
    pub(crate) is_new: bool,
    pub(crate) replaces: Option<ReadingAnswer>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ImportAlarm {
    station: StationId,
    pub(crate) level: Option<Level>,
    pub(crate) plan: Option<PlanId>,
    pub(crate) text_zh: String,
    pub(crate) text_en: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ImportRemark {
    pub(crate) place: String,
    is_left_out: bool,
    pub(crate) text_zh: String,
    pub(crate) text_en: String,
}

/// What an import does, the same in a dry run.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ImportPreview {
    #[serde(flatten)]
    pub(crate) counts: ReadingCounts,
    pub(crate) replaced: usize,
    /// Where there are many values, those that replace another or are marked come first.
    pub(crate) values: Vec<ImportedValue>,
    pub(crate) alarms: Vec<ImportAlarm>,
    pub(crate) remarks: Vec<ImportRemark>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ImportedReadings {
    /// All 0 in a dry run.
    #[serde(flatten)]
    pub(crate) counts: ReadingCounts,
    pub(crate) found: usize,
    pub(crate) stations: Vec<StationId>,
    pub(crate) elements: BTreeSet<Element>,
    pub(crate) from_ms: Option<u64>,
    pub(crate) until_ms: Option<u64>,
    pub(crate) ignored: Vec<String>,
    pub(crate) preview: ImportPreview,
    /// The number by which it can be withdrawn.
    pub(crate) import: Option<u64>,
}

/// As the store keeps it, in JSON. Keys may be added.
#[derive(Serialize, Deserialize)]
struct ImportReceipt {
    name: String,
    imported: (WallMs, Option<PersonId>),
    withdrawn: Option<(WallMs, Option<PersonId>)>,
    stations: Vec<StationId>,
    added: usize,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ImportAnswer {
    pub(crate) id: u64,
    pub(crate) name: String,
    pub(crate) imported: SignedBy,
    pub(crate) withdrawn: Option<SignedBy>,
    pub(crate) stations: Vec<StationId>,
    pub(crate) added: usize,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ImportsAnswer {
    pub(crate) imports: Vec<ImportAnswer>,
}

impl ImportReceipt {
    fn bytes(&self) -> Result<Vec<u8>, Problem> {
        serde_json::to_vec(self).map_err(Problem::internal)
    }

    fn answer(self, id: u64, directory: &Directory) -> ImportAnswer {
        let signed =
            |(at, who): (WallMs, Option<PersonId>)| SignedBy::new(directory, at, who.as_ref());
        let Self { name, imported, withdrawn, stations, added } = self;
        ImportAnswer {
            id,
            name,
            imported: signed(imported),
            withdrawn: withdrawn.map(signed),
            stations,
            added,
        }
    }
}

fn refused(code: &'static str, error: impl std::fmt::Display) -> Problem {
    let title = text!("文件无法读取，未导入", "the file cannot be read, nothing was imported");
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, code, title, error)
}

fn unread(error: impl std::fmt::Display) -> Problem {
    refused("readings-unread", error)
}

async fn read_file(api: &WaterApi, request: &ReadingsFile) -> Result<TableReadings, Problem> {
    let only = request.station.as_ref().map(|id| known(api, id)).transpose()?.map(|(id, _)| id);
    let bytes = STANDARD
        .decode(&request.file)
        .map_err(|_| Problem::bad_request(text!("file 须为 Base64", "file must be Base64")))?;
    if bytes.len() > FILE_MAX_BYTES {
        return Err(unread(ReadError::TooLarge));
    }
    let sheets = sheet_worker::read(&api.workbooks, bytes).await;
    let sheets = sheets.map_err(Problem::busy)?.map_err(unread)?;
    let rain_day = request.rain_day.map(|choice| match choice {
        RainDayChoice::Starts => RainDay::Starts,
        RainDayChoice::Ends => RainDay::Ends,
    });
    let book = api.water.book();
    let read =
        move || table::read(&sheets, &book, TableChoices { station: only.as_ref(), rain_day });
    aside(api, read).await?.map_err(|error| match error {
        TableError::RainDay => refused("readings-rain-day", error),
        _ => unread(error),
    })
}

async fn preview(
    api: &WaterApi,
    rehearsal: &RehearsedReadings,
    remarks: Vec<TableRemark>,
) -> Result<ImportPreview, Problem> {
    let (directory, now, mut alarms) = (api.directory(), clock_and_random::wall(), Vec::new());
    for (id, rehearsed) in rehearsal {
        let (_, station) = known(api, id.as_str())?;
        let raised = api.water.alarms_of(id, &station, rehearsed, now).await.map_err(unreadable)?;
        alarms.extend(raised.into_iter().map(|one| ImportAlarm {
            station: id.clone(),
            level: one.level,
            plan: one.plan,
            text_zh: one.text.zh,
            text_en: one.text.en,
        }));
    }
    let mut all: Vec<_> =
        rehearsal.iter().flat_map(|(id, all)| all.iter().map(move |one| (id, one))).collect();
    if all.len() > VALUES_SHOWN_MAX {
        all.sort_by_key(|(_, one)| (one.replaces.is_none(), one.reading.is_good(), !one.is_new));
    }
    let values = all.iter().take(VALUES_SHOWN_MAX).map(|(id, one)| ImportedValue {
        station: (*id).clone(),
        reading: ReadingAnswer::new(&directory, &one.reading),
        is_new: one.is_new,
        replaces: one.replaces.as_ref().map(|before| ReadingAnswer::new(&directory, before)),
    });
    let remarks = remarks.into_iter().map(|one| ImportRemark {
        place: one.place(),
        is_left_out: one.is_left_out,
        text_zh: one.text.zh,
        text_en: one.text.en,
    });
    Ok(ImportPreview {
        counts: ReadingCounts::of(rehearsal),
        replaced: all.iter().filter(|(_, one)| one.replaces.is_some()).count(),
        values: values.collect(),
        alarms,
        remarks: remarks.collect(),
    })
}

pub(crate) async fn import(
    State(api): Shared,
    headers: HeaderMap,
    Json(request): Json<ReadingsFile>,
) -> Result<Json<ImportedReadings>, Problem> {
    let who = author(&api, &headers)?.person;
    let TableReadings { values, ignored, remarks } = read_file(&api, &request).await?;
    let mut readings = BTreeMap::<StationId, Vec<Reading>>::new();
    values.into_iter().for_each(|one| readings.entry(one.station).or_default().push(one.reading));
    check(&api, who.as_ref(), &mut readings)?;
    let rehearsal = api.water.rehearse(readings, false).await.map_err(unreadable)?;
    let preview = preview(&api, &rehearsal, remarks).await?;
    let all = || rehearsal.values().flatten().map(|one| &one.reading);
    let mut answer = ImportedReadings {
        counts: ReadingCounts::default(),
        found: all().count(),
        stations: rehearsal.keys().cloned().collect(),
        elements: all().map(|one| one.element).collect(),
        from_ms: all().map(|one| one.at.0).min(),
        until_ms: all().map(|one| one.at.0).max(),
        ignored: ignored.into_iter().collect(),
        preview,
        import: None,
    };
    if !request.dry_run {
        answer.counts = answer.preview.counts;
        let receipt = ImportReceipt {
            name: request.name.chars().filter(|c| !c.is_control()).take(NAME_CHARS_MAX).collect(),
            imported: (clock_and_random::wall(), who),
            withdrawn: None,
            stations: answer.stations.clone(),
            added: answer.counts.added,
        };
        let receipt =
            if api.water.can_withdraw() { Receipt::New(receipt.bytes()?) } else { Receipt::None };
        answer.import = api.water.enter(&rehearsal, receipt).await.map_err(unreadable)?;
    }
    Ok(Json(answer))
}

/// The newest first.
async fn receipts(api: &WaterApi) -> Result<Vec<(u64, ImportReceipt)>, Problem> {
    let all = api.water.store.receipts().await.map_err(unreadable)?.into_iter().rev();
    Ok(all.filter_map(|(id, bytes)| Some((id, serde_json::from_slice(&bytes).ok()?))).collect())
}

pub(crate) async fn list(State(api): Shared) -> Result<Json<ImportsAnswer>, Problem> {
    let (all, directory) = (receipts(&api).await?, api.directory());
    Ok(Json(ImportsAnswer {
        imports: all.into_iter().map(|(id, one)| one.answer(id, &directory)).collect(),
    }))
}

/// Withdrawing twice is withdrawing.
pub(crate) async fn withdraw(
    State(api): Shared,
    headers: HeaderMap,
    Path(id): Path<String>,
) -> Result<Json<ImportAnswer>, Problem> {
    let (who, directory, book) =
        (author(&api, &headers)?.person, api.directory(), api.water.book());
    let found = receipts(&api).await?.into_iter().find(|(number, _)| number.to_string() == id);
    let (number, mut receipt) = found.ok_or_else(|| {
        let detail = text!(
            "本节点没有这次导入；请在导入它的节点上查看 weir reading imports",
            "this node has no such import; see weir reading imports at the node that took the file"
        );
        let title = text!("导入不存在", "no such import");
        Problem::new(StatusCode::NOT_FOUND, "import-unknown", title, detail)
    })?;
    for station in receipt.stations.iter().filter_map(|id| book.get(id)) {
        who.as_ref().map_or(Ok(()), |who| may_write(&directory, who, station))?;
    }
    if receipt.withdrawn.is_none() {
        receipt.withdrawn = Some((clock_and_random::wall(), who));
        api.water.withdraw_import(number, receipt.bytes()?).await.map_err(unreadable)?;
    }
    Ok(Json(receipt.answer(number, &directory)))
}
