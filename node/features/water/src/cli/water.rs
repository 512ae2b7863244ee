//! `weir station` and `weir reading`.

use std::io::Read;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use weir_core::local_time;
use weir_dispatch::water::Mark;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{localized, paired, show};
use weir_http::cli::target::Target;
use weir_http::input::SentValue;
use weir_http::{label, tr};
use weir_model::directory::{Keyword, Measure};
use weir_model::id::SiteId;
use weir_model::text;
use weir_phonebook::{FILE_MAX_BYTES, ReadError};

use super::water_args::{OneStation, ReadingCommand, StationCommand, TimeRange};
use crate::api::outlook::OutlookAnswer;
use crate::api::reading_imports::{
    ImportAnswer, ImportPreview, ImportedReadings, ImportsAnswer, ReadingsFile,
};
use crate::api::readings::{AddedReadings, IntakeAnswer, ReadingsRequest, SentBy, SentReading};
use crate::api::series::{SealsAnswer, SeriesAnswer};
use crate::api::station_terms::{LimitTerms, StationHeading};
use crate::api::stations::{
    LimitAnswer, ReadingAnswer, StationAnswer, StationDetail, StationsAnswer,
};
use crate::service::ReadingCounts;

/// A file may bring years.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(120);
fn estimate_label() -> &'static str {
    label!("估算", "estimate")
}

fn client(target: &Target) -> Client<'_> {
    Client::patient(&target.socket, &target.asking, ANSWER_TIMEOUT)
}

impl OneStation {
    async fn show<T>(&self, rest: &str, text: impl FnOnce(&T) -> String) -> Result<T>
    where
        T: serde::Serialize + serde::de::DeserializeOwned,
    {
        let answer = client(&self.target)
            .get(&format!("/api/v1/stations/{}{rest}", escaped(&self.station)))
            .await?;
        show(self.target.asking.output, &answer, text).map(|()| answer)
    }
}

impl TimeRange {
    fn query(&self) -> String {
        let pairs = [("from_ms", self.from), ("until_ms", self.until)].into_iter();
        pairs.filter_map(|(key, at)| Some(format!("{key}={}&", at?))).collect()
    }
}

fn reading_line(reading: &ReadingAnswer) -> String {
    let (ReadingAnswer { element, value, .. }, (zh, en)) = (reading, reading.source.label());
    let at = local_time::shown(reading.at_ms);
    let mut line = format!(
        "  {at}  {}  {value} {}  {}",
        paired(element.zh(), element.en()),
        element.unit(),
        paired(zh, en)
    );
    line.extend((reading.span_min > 0).then(|| format!("  {} min", reading.span_min)));
    line.extend(reading.by.as_ref().map(|by| format!("  {}", by.by())));
    let (zh, en) = reading.mark.label();
    line.extend((reading.mark != Mark::Good).then(|| format!("  [{}]", paired(zh, en))));
    line + if reading.is_replaced { label!("  [", ("已更正", "replaced"), "]") } else { "" }
}

fn station_lines(station: &StationAnswer, now_ms: u64) -> String {
    let StationHeading { id, name, site, is_held, .. } = &station.heading;
    let mut text = format!("{id}  {name}  {}", site.as_ref().map_or("", SiteId::as_str));
    if let Some(level) = station.alarm {
        let alarm = paired(format!("{}告警", level.zh()), format!("{level} alarm"));
        text += &format!("  {alarm}");
    }
    text.extend(station.is_cut_off.then_some(label!("  [", ("失联", "out of contact"), "]")));
    text += &match (*is_held, station.latest.is_empty()) {
        (false, _) => tr!([
            "  ",
            ("数据在其站点和中心", "its readings are at its site and the centres"),
            "\n"
        ]),
        (true, true) => tr!(["  ", ("暂无数据", "no readings"), "\n"]),
        (true, false) => "\n".to_owned(),
    };
    for reading in station.latest.iter().chain(&station.suspect) {
        let age_s = now_ms.saturating_sub(reading.at_ms) / 1_000;
        let stale = if age_s > u64::from(station.stale_after_s) {
            label!("  [", ("已过时", "stale"), "]")
        } else {
            ""
        };
        text += &format!(
            "{}  {} {}{stale}\n",
            reading_line(reading),
            age_s / 60,
            label!("分钟前", "min ago")
        );
    }
    text.extend(station.limits.iter().map(limit_line));
    text.extend(
        station
            .rise_m_per_h
            .map(|rise| format!("  {}: {} {rise} m/h\n", estimate_label(), label!("涨率", "rise"))),
    );
    text
}

fn limit_line(limit: &LimitAnswer) -> String {
    let LimitTerms { name_zh, name_en, value, element, measure, period_min, .. } = &limit.terms;
    let mut line = format!("  {}  {element} {value} {}", paired(name_zh, name_en), element.unit());
    line.extend((*measure != Measure::Value).then(|| format!(" / {period_min} min")));
    line.extend(limit.current.map(|now| format!("  {} {now}", label!("当前", "now"))));
    line.extend(limit.is_exceeded.then_some(label!("  [", ("已超", "exceeded"), "]")));
    line.extend(
        limit.reached_ms.map(|at| format!("  {}: {}", estimate_label(), local_time::shown(at))),
    );
    line.extend(limit.margin.map(|by| format!("  {} {by}", label!("距限值", "margin"))));
    line + "\n"
}

fn detail(detail: &StationDetail) -> String {
    let mut text = station_lines(&detail.station, detail.now_ms);
    text.extend(detail.rain.iter().filter_map(|one| {
        let rate = format!("{} mm / {} min", one.mm?, one.period_min);
        Some(format!("  {}  {rate}\n", label!("雨量", "rain")))
    }));
    let estimates = [
        (label!("距坝顶", "freeboard"), detail.estimates.freeboard_m, "m"),
        (label!("蓄水量", "storage"), detail.estimates.storage, "10⁶ m³"),
        (label!("入库流量", "inflow"), detail.estimates.inflow, "m³/s"),
    ];
    text.extend(estimates.iter().filter_map(|(name, value, unit)| {
        Some(format!("  {}: {name} {} {unit}\n", estimate_label(), (*value)?))
    }));
    text.extend(detail.forecasts.iter().map(|one| reading_line(one) + "\n"));
    text
}

fn outlook(outlook: &OutlookAnswer) -> String {
    let mut text = format!(
        "{}: {} {} m, {} {} m³/s\n",
        estimate_label(),
        label!("水位", "level"),
        outlook.level,
        label!("入库", "inflow"),
        outlook.inflow
    );
    for option in &outlook.options {
        text += &format!("  {} {} m³/s:", label!("泄量", "release"), option.release);
        for ahead in &option.levels {
            let level =
                ahead.level.map_or(label!("超出曲线", "off the curve").into(), |level| {
                    format!("{level:.2} m")
                });
            text += &format!("  +{} h {level}", ahead.after_h);
        }
        text += if option.is_over_safe_release {
            label!("  [", ("超安全泄量", "above the safe release"), "]\n")
        } else {
            "\n"
        };
    }
    text
}

fn seals(seals: &SealsAnswer) -> String {
    let of = |state| seals.days.iter().filter(move |day| day.state == state);
    let differing = of("differs").map(|day| {
        format!("{}  {}\n", local_time::shown(day.from_ms), label!("与封存不符", "differs"))
    });
    let [intact, unsealed] = ["intact", "unsealed"].map(|state| of(state).count());
    differing.collect::<String>()
        + &tr!(
            "{intact} 天完好，{unsealed} 天在本节点没有封存记录",
            "days intact: {intact}; without a seal here: {unsealed}"
        )
}

pub async fn station(command: StationCommand) -> Result<()> {
    match command {
        StationCommand::List { target } => {
            let all: StationsAnswer = client(&target).get("/api/v1/stations").await?;
            let mut worst_first: Vec<_> = all.stations.iter().collect();
            worst_first.sort_by_key(|one| std::cmp::Reverse((one.alarm, one.is_cut_off)));
            show(target.asking.output, &all, |all| match all.stations.is_empty() {
                true => tr!("目录中没有测站", "the directory has no stations"),
                false => worst_first.iter().map(|one| station_lines(one, all.now_ms)).collect(),
            })
        }
        StationCommand::Show(station) => station.show("", detail).await.map(drop),
        StationCommand::Outlook { station, releases, inflow } => {
            let plain =
                |text: &String| Ok(text.parse::<weir_model::directory::Amount>()?.to_string());
            let mut rest = format!(
                "/outlook?releases={}",
                releases.iter().map(plain).collect::<Result<Vec<_>>>()?.join(",")
            );
            rest.extend(inflow.map(|inflow| format!("&inflow={}", escaped(&inflow))));
            station.show(&rest, outlook).await.map(drop)
        }
        StationCommand::Verify { station, times } => {
            let checked = station.show(&format!("/seals?{}", times.query()), seals).await?;
            ensure!(
                checked.days.iter().all(|day| day.state != "differs"),
                text!(
                    "有数据与封存不符；刚补报的数据稍后会重新封存，否则请与中心的副本比较",
                    "some days differ from their seals. Late readings are sealed again shortly; \
                     otherwise compare with a centre's copy"
                )
            );
            Ok(())
        }
    }
}

fn counts(counts: &ReadingCounts) -> String {
    let ReadingCounts { added, known, marked } = counts;
    tr!(
        "新增 {added}，已有 {known}，可疑 {marked}",
        "added {added}, known {known}, marked {marked}"
    )
}

fn added(answer: &AddedReadings) -> String {
    format!("{}\n{}", counts(&answer.counts), answer.warning.as_deref().unwrap_or_default())
}

fn preview(preview: &ImportPreview, found: usize) -> String {
    let mut text = String::new();
    for one in &preview.values {
        text += &format!("{}{}", one.station, reading_line(&one.reading));
        text.extend((!one.is_new).then_some(label!("  [", ("已有", "known"), "]")));
        text.extend(one.replaces.as_ref().map(|before| {
            let (zh, en) = before.source.label();
            format!("  {} {} ({})", label!("取代", "replaces"), before.value, paired(zh, en))
        }));
        text.push('\n');
    }
    let more = found.saturating_sub(preview.values.len());
    text.extend((more > 0).then(|| tr!([("另有 {more} 个数值", "and {more} more values"), "\n"])));
    for one in &preview.remarks {
        text += &tr!(
            ["{place}: ", ("{text_zh}", "{text_en}"), "\n"],
            place = one.place,
            text_zh = one.text_zh,
            text_en = one.text_en
        );
    }
    for one in &preview.alarms {
        let (zh, en) = one.level.map_or(("", ""), |level| (level.zh(), level.word()));
        let plan = one
            .plan
            .as_ref()
            .map(|plan| format!("  {} {plan}", label!("预案", "plan")))
            .unwrap_or_default();
        let raises = paired(format!("引发{zh}告警"), format!("raises an alarm {en}"));
        text += &tr!(
            ["{raises}: ", ("{text_zh}", "{text_en}"), "{plan}\n"],
            text_zh = one.text_zh,
            text_en = one.text_en
        );
    }
    text
}

fn import_line(one: &ImportAnswer) -> String {
    let ImportAnswer { id, name, imported, added, .. } = one;
    let (at, stations) = (local_time::shown(imported.at_ms), one.stations.len());
    let withdrawn = one.withdrawn.as_ref().map(|by| {
        format!("  [{} {} {}]", label!("已撤回", "withdrawn"), local_time::shown(by.at_ms), by.by())
    });
    format!(
        "{id}  {at}  {}  {name}  {stations} {}, {added} {}{}\n",
        imported.by(),
        label!("个测站", "stations"),
        label!("个数值", "values"),
        withdrawn.unwrap_or_default()
    )
}

fn imported(file: &ImportedReadings, is_dry_run: bool) -> String {
    let [from, until] =
        [file.from_ms, file.until_ms].map(|at| at.map(local_time::shown).unwrap_or_default());
    let (found, stations) = (file.found, file.stations.len());
    let elements: Vec<&str> = file.elements.iter().map(|one| one.word()).collect();
    let mut text = tr!(
        [
            ("{stations} 个测站，{found} 个数值", "stations: {stations}, values: {found}"),
            " ({elements})  {from} – {until}\n"
        ],
        elements = elements.join(", ")
    );
    text.extend((!file.ignored.is_empty()).then(|| {
        tr!(
            [("未识别的列", "columns not understood"), ": {ignored}\n"],
            ignored = file.ignored.join(", ")
        )
    }));
    text = preview(&file.preview, found) + &text + &counts(&file.preview.counts);
    let replaced = file.preview.replaced;
    text.extend(
        (replaced > 0)
            .then(|| tr!(["\n", ("取代 {replaced} 个现有数值", "values replaced: {replaced}")])),
    );
    text.extend(
        file.import
            .map(|id| tr!(["\n", ("如需撤回", "to take it back"), ": weir reading withdraw {id}"])),
    );
    text.extend(
        is_dry_run.then(|| tr!(["\n", ("仅预览，未导入", "a preview; nothing was stored")])),
    );
    text
}

fn read_file(path: &Path) -> Result<String> {
    let mut bytes = Vec::new();
    let read = std::fs::File::open(path)
        .and_then(|file| file.take(FILE_MAX_BYTES as u64 + 1).read_to_end(&mut bytes));
    read.with_context(|| text!([("读不到", "cannot read"), " {path}"], path = path.display()))?;
    ensure!(bytes.len() <= FILE_MAX_BYTES, ReadError::TooLarge);
    Ok(STANDARD.encode(bytes))
}

fn intake(intake: &IntakeAnswer) -> String {
    let listen =
        intake.listen.map_or(label!("未监听", "not listening").into(), |at| at.to_string());
    let mut text = format!("SL 651  {listen}\n");
    if let Some(database) = &intake.database {
        let read =
            database.read_ms.map_or(label!("尚未读取", "not read yet").into(), local_time::shown);
        text += &format!(
            "SL 323  {read}  {}\n",
            localized(database.problem.as_deref().unwrap_or_default())
        );
    }
    text.extend(intake.remarks.iter().map(|one| {
        let (at, station) = (local_time::shown(one.at_ms), one.station.as_deref().unwrap_or("-"));
        tr!(
            ["{at}  {from}  {station}  ", ("{text_zh}", "{text_en}"), "\n  {raw}\n"],
            from = one.from,
            text_zh = one.text_zh,
            text_en = one.text_en,
            raw = one.raw
        )
    }));
    text
}

pub async fn reading(command: ReadingCommand) -> Result<()> {
    match command {
        ReadingCommand::List { station, element, times } => {
            let lines = |all: &SeriesAnswer| match all.readings.is_empty() {
                true => tr!("这段时间没有数据", "no readings in that time"),
                false => all.readings.iter().map(|one| reading_line(one) + "\n").collect(),
            };
            station
                .show(&format!("/readings?{}element={element}", times.query()), lines)
                .await
                .map(drop)
        }
        ReadingCommand::Add {
            station: OneStation { target, station },
            element,
            value,
            at,
            minutes,
            datum,
            confirmed,
        } => {
            let reading = SentReading {
                station,
                element,
                value: SentValue::Text(value),
                at_ms: at,
                span_min: minutes,
                datum,
            };
            let request =
                ReadingsRequest { source: SentBy::Typed, confirmed, readings: vec![reading] };
            show(
                target.asking.output,
                &client(&target).post("/api/v1/readings", &request).await?,
                added,
            )
        }
        ReadingCommand::Import { target, file, station, rain_day, dry_run } => {
            let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
            let request =
                ReadingsFile { file: read_file(&file)?, station, dry_run, rain_day, name };
            show(
                target.asking.output,
                &client(&target).post("/api/v1/readings/import", &request).await?,
                |file| imported(file, dry_run),
            )
        }
        ReadingCommand::Imports { target } => {
            let all: ImportsAnswer = client(&target).get("/api/v1/readings/imports").await?;
            show(target.asking.output, &all, |all| match all.imports.is_empty() {
                true => tr!("本节点没有导入记录", "this node has imported nothing"),
                false => all.imports.iter().map(import_line).collect(),
            })
        }
        ReadingCommand::Withdraw { target, import } => {
            let path = format!("/api/v1/readings/imports/{import}/withdraw");
            show(target.asking.output, &client(&target).post(&path, &()).await?, import_line)
        }
        ReadingCommand::Intake { target } => show(
            target.asking.output,
            &client(&target).get("/api/v1/readings/intake").await?,
            intake,
        ),
    }
}
