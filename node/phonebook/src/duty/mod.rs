//! A duty table (值班表) becomes the dated shifts of a site. It changes only the shifts that it
//! names and that have not ended, and proposes nothing while a question or a mistake is open.

mod calendar;
mod calendar_cells;
mod days;
mod hours;
mod layout;
mod people;
mod rows;
mod spelling;
mod title;

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::{
    DatedShift, Directory, DutySchedule, DutyTeam, EntryEdit, TEAM_SEATS_MAX,
};
use weir_model::id::{PersonId, SiteId, WallMs};
use weir_model::sheet::{Grid, Sheet};
use weir_model::{Text, text};

use self::days::Day;
use self::layout::Post;
use self::people::People;
use self::rows::{DutyReader, Found, Slot, Staffing};
use crate::report::{Answers, Question, Remark, Report, Skipped};

/// Shifts that leave a full schedule before it is measured again.
const DROPPED_AT_ONCE_MAX: usize = 30;

/// What a duty table would bring.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct DutyImport {
    pub shifts: Vec<ImportedShift>,
    pub questions: Vec<Question>,
    /// What must be corrected in the file.
    pub mistakes: Vec<Remark>,
    pub remarks: Vec<Remark>,
    pub skipped: Vec<Skipped>,
    /// For a draft. Empty while a question is open or there is a mistake.
    pub edits: Vec<EntryEdit>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct ImportedShift {
    pub place: String,
    /// By the site's clock, such as `2027-07-01 08:00`.
    pub starts: String,
    pub team: TeamNames,
    /// Whom the schedule has there now.
    pub before: TeamNames,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TeamNames {
    pub leader: Option<String>,
    pub officers: Vec<String>,
    pub substitutes: Vec<String>,
}

pub fn import_duty(
    sheets: &[Sheet],
    answers: &Answers,
    directory: &Directory,
    site: &SiteId,
    now: WallMs,
) -> DutyImport {
    let before = directory.written_duty_schedule(site).unwrap_or_default();
    let (day, nth) = before.day_and_shift(now);
    let mut reader = DutyReader {
        people: People::new(directory, site),
        report: Report::new(answers),
        starts: before.start_minutes(),
        running: (Day(day), nth),
        found: Found::default(),
    };
    for sheet in sheets {
        let sheet = spelling::with_dotted_days_settled(sheet);
        let grid = Grid::new(&sheet);
        if sheet.is_hidden {
            let note = text!("隐藏的工作表未导入", "a hidden sheet is left out");
            reader.report.remark(&sheet.name, note.into());
        } else if calendar_cells::is_calendar(&grid) {
            reader.read_calendar(&grid);
        } else {
            reader.read(&grid);
        }
    }
    reader.note_gaps();
    let (shifts, mut after) = reader.merged(&before);
    reader.make_room(&mut after, now);
    let is_ready = reader.is_settled() && !shifts.is_empty() && after != before;
    let edits = directory.duty_edit(site, &after).filter(|_| is_ready).into_iter().collect();
    let Report { mut questions, mut remarks, skipped, .. } = reader.report;
    // A merged cell is read for each of its rows, and a person's number for each of the shifts.
    let mut seen = BTreeSet::new();
    questions.retain(|one| seen.insert(one.key.clone()));
    remarks.retain(|one| seen.insert(one.text.en.clone()));
    DutyImport { shifts, questions, mistakes: reader.found.mistakes, remarks, skipped, edits }
}

fn too_many() -> Text {
    text!(
        "班次太多，一个站点约可存 1000 个；请先导入最近几个月，其余的以后再导入",
        "too many shifts: a site holds about 1,000; import the next months now, the rest later"
    )
}

impl DutyReader<'_> {
    fn is_settled(&self) -> bool {
        self.found.mistakes.is_empty()
            && self.report.questions.iter().all(|one| one.answer.is_some())
    }

    fn start_of(&self, (day, nth): Slot) -> String {
        format!("{day} {}", hours::clock(self.starts.get(nth).copied().unwrap_or(0)))
    }

    fn note_gaps(&mut self) {
        let Found { shifts, ended, .. } = &self.found;
        if let Some(((first, _), (last, _))) = ended.first().zip(ended.last()) {
            let note = text!(
                "{first} 至 {last} 的 {count} 个班次已经结束，保持原样",
                "{count} shifts from {first} to {last} have ended and stay as they were",
                count = ended.len()
            );
            self.report.remark("", note.into());
        }
        if !self.is_settled() {
            return;
        }
        for (&(day, nth), (next, staffing)) in shifts.keys().zip(shifts.iter().skip(1)) {
            let due =
                if nth + 1 < self.starts.len() { (day, nth + 1) } else { (Day(day.0 + 1), 0) };
            if due != *next {
                let (from, until) = (self.start_of(due), self.start_of(*next));
                let note = text!(
                    "表中没有 {from} 至 {until} 的班次，这段时间保持原样",
                    "the table has no shift from {from} to {until}; that time stays as it was"
                );
                self.report.remark(&staffing.place, note.into());
            }
        }
    }

    /// The shifts of the file, and the schedule with them in it.
    fn merged(&mut self, before: &DutySchedule) -> (Vec<ImportedShift>, DutySchedule) {
        let start = |dated: &DatedShift| before.hours_of(dated).map(|hours| hours.start);
        let mut all: BTreeMap<_, _> =
            before.shifts.iter().map(|one| (start(one), one.clone())).collect();
        let mut listed = Vec::new();
        for (slot, staffing) in std::mem::take(&mut self.found.shifts) {
            let starts = self.start_of(slot);
            let Some(team) = self.team(&starts, &staffing) else { continue };
            let (day, shift) = (slot.0.to_string(), u8::try_from(slot.1 + 1).unwrap_or(0));
            let DutyTeam { leader, officers, substitutes } = team.clone();
            let dated = DatedShift { day, shift, leader, officers, substitutes };
            let Some(at) = start(&dated) else { continue };
            let [team, before] = [team, before.shift_at(at).team].map(|one| self.labels(&one));
            listed.push(ImportedShift { place: staffing.place, starts, team, before });
            all.insert(Some(at), dated);
        }
        if listed.is_empty() && self.found.ended.is_empty() && self.is_settled() {
            let why = text!(
                "没有找到班次：表头须有“日期”和“值班人员”（或“白班”“夜班”），其下每行写日期和姓名；\
                 也可一行写日期，其下写姓名",
                "no shifts were found: the headings Date and Officers are needed, with a date and \
                 names in each row below, or a row of dates with names below them"
            );
            self.refuse("", why);
        }
        (listed, DutySchedule { shifts: all.into_values().collect(), ..before.clone() })
    }

    fn labels(&self, team: &DutyTeam) -> TeamNames {
        let label = |id: &PersonId| self.people.label(id);
        TeamNames {
            leader: team.leader.as_ref().and_then(label),
            officers: team.officers.iter().filter_map(label).collect(),
            substitutes: team.substitutes.iter().filter_map(label).collect(),
        }
    }

    /// A person who is named twice in a shift is an officer rather than its leader or a substitute.
    fn team(&mut self, starts: &str, Staffing { place, posts }: &Staffing) -> Option<DutyTeam> {
        let mut seen = BTreeSet::new();
        let [officers, mut leaders, substitutes] = [Post::Officer, Post::Leader, Post::Substitute]
            .map(|post| {
                let people = posts.get(&post).into_iter().flat_map(|(_, people)| people);
                people.filter(|one| seen.insert(*one)).cloned().collect::<Vec<PersonId>>()
            });
        if leaders.len() > 1 || officers.len().max(substitutes.len()) > TEAM_SEATS_MAX {
            let why = text!(
                "{starts} 的人太多：一个班次有 1 位带班领导，值班员和备班各至多 {TEAM_SEATS_MAX} 人",
                "too many people at {starts}: a shift has one leader, and up to {TEAM_SEATS_MAX} \
                 officers and {TEAM_SEATS_MAX} substitutes"
            );
            self.refuse(place, why);
            return None;
        }
        let lacks_leader = leaders.is_empty() && posts.contains_key(&Post::Leader);
        let note = match officers.is_empty() {
            true => text!(
                "{starts} 没有值班员，保持原样",
                "{starts} has no officer and stays as it was"
            ),
            false => text!("{starts} 没有另设带班领导", "{starts} has no separate leader"),
        };
        if (officers.is_empty() || lacks_leader) && self.is_settled() {
            self.report.remark(place, note.into());
        }
        (!officers.is_empty()).then(|| DutyTeam { leader: leaders.pop(), officers, substitutes })
    }

    /// Drops the oldest shifts if the record is full. The journal says who served in them.
    fn make_room(&mut self, schedule: &mut DutySchedule, now: WallMs) {
        let mut last = None;
        while !schedule.fits() {
            let has_ended =
                |one: &&DatedShift| schedule.hours_of(one).is_some_and(|hours| hours.end <= now);
            let ended =
                schedule.shifts.iter().take(DROPPED_AT_ONCE_MAX).take_while(has_ended).count();
            let Some(newest) = schedule.shifts.drain(..ended).next_back() else {
                return self.refuse("", too_many());
            };
            last = Some(newest.day);
        }
        if let Some(last) = last {
            let note = text!(
                "为腾出空间，{last} 及以前的排班从目录中移除；已记录的当班人员和值班日志不变",
                "to make room, shifts up to {last} leave the directory; their recorded teams and \
                 logs stay"
            );
            self.report.remark("", note.into());
        }
    }
}
