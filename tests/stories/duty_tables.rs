//! Duty tables as offices make them: each gives the schedule of a clean one, or names its cell.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use rust_xlsxwriter::{ExcelDateTime, Format, Workbook};
use weir_model::directory::{ChangeSet, Directory, DutySchedule, read};
use weir_model::id::{PersonId, WallMs};
use weir_phonebook::{DutyImport, Sheet, import_duty, read_text, read_workbook};

/// 2027-07-01 08:00 in Beijing, a Thursday.
const FIRST_MS: u64 = 1_814_400_000_000;
const DAY_MS: u64 = 86_400_000;
const PEOPLE: [(&str, &str); 6] = [
    ("he", "何长江"),
    ("lu", "陆平"),
    ("ou", "欧阳晓雨"),
    ("su", "苏禾"),
    ("z1", "张伟"),
    ("z2", "张伟"),
];
const TWO_SHIFTS: &str = "starts = ['08:00', '20:00']";

struct Office {
    directory: Directory,
    now: WallMs,
}

impl Office {
    fn new(schedule: &str) -> Self {
        let mut file = include_str!("../rig/src/basin.toml").to_owned();
        for (nth, (id, name)) in PEOPLE.iter().enumerate() {
            file += &format!("[[person]]\nid = '{id}'\nname = '{name}'\nunit = '{nth}科'\n");
            file += &format!("contacts = {{ mobile = '1990000020{nth}' }}\n");
        }
        let directory = read(&format!("{file}[[duty]]\nsite = 'HQ'\n{schedule}")).unwrap();
        Self { directory, now: WallMs(FIRST_MS) }
    }

    fn import(&mut self, sheets: &[Sheet], answers: &[(&str, &str)]) -> DutyImport {
        let answers = answers.iter().map(|&(key, one)| (key.into(), one.into())).collect();
        let import =
            import_duty(sheets, &answers, &self.directory, &"HQ".parse().unwrap(), self.now);
        if !import.edits.is_empty() {
            let draft = self.directory.draft(&import.edits);
            assert!(draft.problems.is_empty(), "{:?}", draft.problems);
            self.directory = self.directory.apply(&draft.changes).unwrap();
            assert_eq!(ChangeSet { changes: draft.changes }.third_level_key(), Some("shifts"));
        }
        import
    }

    fn schedule(&self) -> DutySchedule {
        self.directory.duty_schedule(&"HQ".parse().unwrap()).unwrap()
    }

    /// Who is on duty in the first shifts of July: the leader, a colon, and the officers.
    fn on_duty(&self, count: usize) -> String {
        let schedule = self.schedule();
        let first = schedule.shift_at(WallMs(FIRST_MS));
        let shifts = std::iter::successors(Some(first), |one| Some(schedule.shift_at(one.ends)));
        let teams = shifts.take(count).map(|one| {
            let officers: Vec<_> = one.team.officers.iter().map(PersonId::as_str).collect();
            format!(
                "{}:{}",
                one.team.leader.as_ref().map_or("", PersonId::as_str),
                officers.join("+")
            )
        });
        teams.collect::<Vec<_>>().join(" ")
    }
}

/// `|` ends a row.
fn csv(text: &str) -> Vec<Sheet> {
    read_text(&text.replace('|', "\n")).unwrap()
}

#[test]
fn layouts_of_a_day_and_a_night_shift_give_the_same_schedule() {
    for table in [
        "值班电话：5550100|日期,带班领导,白班,夜班|2027-07-01,何长江,陆平、苏禾,张伟(5科)",
        "日期,带班领导,值班人员,,,|,,白班,,夜班,电话|2027-07-01,何长江,陆平,苏禾,张伟,19900000205",
        "日期,班次,带班,值班员|2027/7/1,白班,何长江,陆平|,,,苏禾|,夜班,,张伟19900000205",
        "日期,时间,带班,值班员|2027.7.1,8:00-20:00,何长江,陆平 苏禾|同上,20:00-次日8:00,同上,张伟（5科）",
        "日期,带班领导（电话）,白班人员及手机,夜班/电话|2027-07-01,何长江 5550100,陆平、苏禾,张伟19900000205",
        "日期,带班,,白班,夜班,|,姓名及手机,职务,姓名,姓名,手机|2027-07-01,何长江,局长,陆平、苏禾,张伟,19900000205",
        "日期,值班时间段,带班,值班员|2027/7/1,8:00-20:00,何长江,陆平 苏禾|,20:00-8:00,,张伟(5科)",
        "日期,带班,值班员|2027年7月1日白班,何长江,陆平 苏禾|2027年7月1日（周四） 夜班,何长江,张伟(5科)",
        "Officers,Leader,Date|陆平/苏禾,何长江,2027-07-01 08:00|张伟(19900000205),何长江,2027-07-01 20:00",
    ] {
        let mut office = Office::new(TWO_SHIFTS);
        let import = office.import(&csv(table), &[]);
        assert_eq!(office.on_duty(3), "he:lu+su he:z2 :", "{table} {import:?}");
    }
}

#[test]
fn ranges_lists_and_tables_side_by_side_name_their_days() {
    for table in [
        "2027年值班表|日期,值班员|7月1日至2日,陆平|7月3日,苏禾|制表人：,何长江",
        "二〇二七年六月|日期,值班员（1人）|三十日,何长江|七月|1、2,陆平|三日,苏禾",
        "2027年值班表|2026-12-28|日期,值班员|7月1日至2日,陆平|7月3日,苏禾",
        "2027年7月|日期,值班员|1、2,陆平|3,苏禾",
        "2027年7月值班表|制表日期：2027年6月28日|日期,值班员,日期,值班员|1,陆平,3,苏禾|2,同上",
        "2027年|月份,日期,值班员|6月,30,何长江|7月,1,陆平|,2,陆平|,3,苏禾",
        "2027年|日期,值班员|6.3,何长江|7.1,陆平|7.2,陆平|7.3,苏禾",
        "2027年|日期,6.3,7.1,7.2,7.3|值班员,何长江,陆平,陆平,苏禾",
        "2027年|起止时间,值班员|7.1-7.2,陆平|7.3（周六）,苏禾",
        "2027年7月|日期,值班员|1-2日,陆平|3日,苏禾",
        "2027年|日期,值班员|7月1日（五月廿七）,陆平|7月2日 农历廿八,陆平|7.3（端午节）,苏禾",
        "2027年6月|日期,值班员|30,何长江|2027年7月|日期,值班员|1日-2日,陆平|3,苏禾",
    ] {
        let mut office = Office::new("");
        let import = office.import(&csv(table), &[]);
        assert_eq!(office.on_duty(4), ":lu :lu :su :", "{table} {import:?}");
    }
}

#[test]
fn a_table_across_new_year_has_each_day_in_its_year() {
    for table in [
        "2028年元旦值班表|日期,值班员|12月31日,陆平|1月1日,苏禾",
        "2028年元旦值班表（12月31日-1月1日）|日期,12月31日,1月1日|值班员,陆平,苏禾",
        "2028年1月|日期,值班员|12.31,陆平|1.1,苏禾",
        "2027年12月|日期,值班员,日期,值班员|31,陆平,1月1日,苏禾",
        "2027年11月至2028年2月|日期,值班员|12月31日,陆平|日期,值班员|1月1日,苏禾",
        "2027年12月31日-2028年1月1日|日期,值班员,日期,值班员|12月31日,陆平,2028-01-01,苏禾",
        "2027年冬季|12月|日期,值班员|31,陆平|1月|日期,值班员|1,苏禾",
    ] {
        let mut office = Office::new("");
        let import = office.import(&csv(table), &[]);
        let days: Vec<_> = office.schedule().shifts.into_iter().map(|one| one.day).collect();
        assert_eq!(days, ["2027-12-31", "2028-01-01"], "{table} {import:?}");
    }
}

#[test]
fn morning_afternoon_and_evening_are_three_shifts() {
    let mut office = Office::new("starts = ['08:00', '12:00', '18:00']");
    office.import(&csv("日期,上午,下午,晚上|2027-07-01,陆平,苏禾,何长江"), &[]);
    assert_eq!(office.on_duty(4), ":lu :su :he :");
}

#[test]
fn a_calendars_row_of_names_is_asked_about_whatever_its_label() {
    for label in ["值班科长", "带班领导及手机", "值班人员（电话）"] {
        let table = csv(&format!("2027年7月|日期,1,2|{label},何长江,何长江|值班员,陆平,苏禾"));
        let mut office = Office::new("");
        assert!(office.import(&table, &[]).edits.is_empty(), "{label}");
        office.import(&table, &[("A3", "leader")]);
        assert_eq!(office.on_duty(2), "he:lu he:su", "{label}");
    }
}

#[test]
fn a_workbook_has_merged_cells_and_date_cells() {
    let (mut book, plain) = (Workbook::new(), Format::new());
    let sheet = book.add_worksheet();
    sheet.merge_range(0, 0, 1, 0, "日  期", &plain).unwrap();
    sheet.merge_range(0, 1, 1, 1, "带班\n领导", &plain).unwrap();
    sheet.merge_range(0, 2, 0, 3, "值班人员", &plain).unwrap();
    sheet.write_row(1, 2, ["姓名", "手机"]).unwrap();
    sheet.merge_range(2, 1, 3, 1, "何长江", &plain).unwrap();
    for (row, day, mobile) in [(2, 1, 19_900_000_205.0_f64), (3, 2, 19_900_000_204.0)] {
        let date = ExcelDateTime::from_ymd(2027, 7, day).unwrap();
        sheet.write_with_format(row, 0, &date, &Format::new().set_num_format("m/d")).unwrap();
        sheet.write(row, 2, "张\u{3000}伟").unwrap().write(row, 3, mobile).unwrap();
    }
    let mut office = Office::new("");
    office.import(&read_workbook(&book.save_to_buffer().unwrap()).unwrap(), &[]);
    assert_eq!(office.on_duty(3), "he:z2 he:z1 :");
}

#[test]
fn what_cannot_be_known_is_asked_and_nothing_changes_until_it_is_answered() {
    let table = csv("日期,值班员,负责同志|7月1日,张伟、苏和,何长江|7月2日,苏和、王五,何长江");
    let answers =
        [("C1", "leader"), ("A2", "2027"), ("B2/张伟", "z2"), ("B2/苏和", "su"), ("B3/王五", "-")];
    let mut office = Office::new("");
    for (given, (key, _)) in answers.iter().enumerate() {
        let import = office.import(&table, &answers[..given]);
        assert_eq!(import.questions.iter().find(|one| one.answer.is_none()).unwrap().key, *key);
        assert!(import.edits.is_empty());
    }
    office.import(&table, &answers);
    assert_eq!(office.on_duty(2), "he:z2+su he:su");
}

#[test]
fn a_mistake_names_its_cell_and_its_cause() {
    for (table, place, cause) in [
        ("日期,星期,值班员|2027-07-01,五,陆平", "B2", "is a Thursday"),
        ("2027年7月|日期,值班员|2026-07-01,陆平", "A3", "title says 2027"),
        ("2027年9月|日期,值班员|31,陆平", "A3", "no such day"),
        ("2027年7月|日期,值班员|31,陆平|1,苏禾", "A4", "write the month"),
        ("2027年7月|日期,值班员|8-14,陆平", "A3", "which day"),
        ("2027年7月|日期,值班员|7.1,陆平|7.15,苏禾", "A3", "which day"),
        ("2027年7月|日期,值班员|7月1日（起）,陆平", "A3", "which day"),
        ("2027年|日期,值班员|7月24日8时至8月1日8时,陆平", "A3", "which day"),
        ("2027年|月份,日期,值班员|7月,8-14,陆平", "B3", "which day"),
        ("日期,值班员|2027-12-31,陆平|2027-01-01,苏禾", "A3", "still holds the year 2027"),
        ("日期,值班员|01/07/2027,陆平", "A2", "which day"),
        ("日期,白班,夜班|2027-07-01,陆平,苏禾", "B1", "hand-over times (08:00)"),
        ("日期,值班员|2027-07-01,陆平(白) 苏禾(夜)", "B2", "column of their own"),
        ("2027年7月|日期,值班员|7月1日,陆平|7月2日,陆平|7月1日,苏禾", "A5", "other people at A3"),
        ("日期,带班,值班员|2027-07-01,何长江、苏禾,陆平", "A2", "one leader"),
        ("2027年7月|日期,值班员|1,|2,〃", "B4", "above is empty"),
        ("2027年7月|一,二,三,四,五|1,2,3,4,5|陆平", "A3", "is a Thursday"),
        ("2027年7月|一,二,三,四,五|,,,1,2|陆平", "A4", "which day"),
        ("2027年7月|姓名,1,2,3,4|陆平,√,?", "C3", "this mark"),
        ("日期,带班|2027-07-01,陆平", "", "no shifts were found"),
        ("姓名,手机|陆平,19900000201", "", "no shifts were found"),
    ] {
        let import = Office::new("").import(&csv(table), &[]);
        let mut mistakes = import.mistakes.iter();
        let is_named =
            mistakes.any(|one| one.place.starts_with(place) && one.text.en.contains(cause));
        assert!(is_named && import.edits.is_empty(), "{table} {import:?}");
    }
}

#[test]
fn ended_shifts_and_other_days_stay_as_they_were() {
    let mut office = Office::new("first_day = '2027-01-01'\nteams = [{ officers = ['ou'] }]");
    office.import(&csv("日期,值班员|2027年7月2日至4日,陆平"), &[]);
    office.now = WallMs(FIRST_MS + 2 * DAY_MS);
    let table = csv("日期,值班员|2027年7月1日,王五|2027年7月2日至3日,苏禾");
    office.import(&table, &[]);
    assert_eq!(office.on_duty(5), ":ou :lu :su :lu :ou");
    assert!(office.import(&table, &[]).edits.is_empty());
}

#[test]
fn a_site_holds_a_year_and_a_full_schedule_gives_up_only_shifts_that_have_ended() {
    let year = |year: u32| {
        let team = "何长江,陆平、苏禾、李青松,欧阳晓雨";
        let rows = (1..=12).map(|month| format!("|{year}年{month}月1日至28日,{team}"));
        csv(&format!("日期,带班,值班员,备班{}", rows.collect::<String>()))
    };
    let mut office = Office::new(TWO_SHIFTS);
    office.import(&year(2028), &[]);
    assert!(office.import(&year(2029), &[]).mistakes[0].text.en.contains("too many shifts"));
    office.now = WallMs(FIRST_MS + 500 * DAY_MS);
    office.import(&year(2029), &[]);
    let shifts = office.schedule().shifts;
    assert_eq!(shifts.iter().filter(|one| one.day.starts_with("2029")).count(), 672);
    assert!(shifts.iter().any(|one| one.day == "2028-06-01"));
}

#[test]
fn calendars_give_the_same_schedule_as_lists() {
    for table in [
        "日期,1,2,备注|星期,四,五|带班领导,何长江,何长江|白班,陆平,苏禾|电话,5550100|夜班,苏禾,陆平",
        "日期,1,2,3,备注|星期,四,五,六|带班,何长江,何长江|白班,陆平,苏禾|电话,5550100|夜班,苏禾,陆平",
        ",一,二,三,四,五,六,日|日期,28,29,30,1,2,3,4|带班,,,,何长江,何长江|白班,,,苏禾,陆平,苏禾|\
         夜班,,,,苏禾,陆平|日期,5,6|制表人：,何长江",
        "周日,周一,周二,周三,周四,周五,周六|,,,,\"1 廿七\n带班：何长江\n白班：陆 平\n夜班：苏禾\",\
         2日 白:苏禾；夜:陆平；带班:何长江,3|注：有事请找 苏禾",
        "序号,姓名,1,2,3,4,合计|1,何长江,带,带,,,2|2,陆平,白,夜,休,,2|3,苏禾,夜,白,,,2|,合计,3,3",
        "日期,,7月1日,7月2日|白班,带班,何长江,何长江|,值班员,陆平,苏禾|夜班,带班,何长江,何长江|,值班员,苏禾,陆平",
    ] {
        let mut office = Office::new(TWO_SHIFTS);
        let import = office.import(&csv(&format!("2027年7月防汛值班表|{table}")), &[]);
        assert_eq!(office.on_duty(5), "he:lu he:su he:su he:lu :", "{table} {import:?}");
    }
}

#[test]
fn a_calendars_last_week_runs_into_the_month_after_the_one_that_is_asked_for() {
    let table =
        csv("一,二,三,四,五,六,日|21,22,23,24,25,26,27|陆平|28,29,30,1,2|,,,陆平,苏禾|,,,何长江");
    let mut office = Office::new("");
    assert!(office.import(&table, &[]).edits.is_empty());
    let import = office.import(&table, &[("A2", "2027-06")]);
    assert_eq!(office.on_duty(3), ":lu+he :su :", "{import:?}");
}

#[test]
fn a_table_fills_some_of_the_seats_of_a_person_who_has_left() {
    let shifts = [1, 2].map(|day| format!("{{ day = '2027-07-0{day}', officers = ['gone'] }}"));
    let mut office = Office::new(&format!("shifts = [{}]", shifts.join(",")));
    let import = office.import(&csv("日期,值班员|2027-07-02,陆平"), &[]);
    assert!(import.shifts[0].before.officers.is_empty());
    assert_eq!(office.on_duty(2), ": :lu");
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(2027), cases: 64, ..Default::default()
    })]

    #[test]
    fn however_a_month_is_typed_its_schedule_is_the_same(
        days in proptest::collection::vec(
            (0..2_usize, 0..6_usize, "[ \u{3000}]{0,2}", "[、，/ \n]", any::<bool>()), 1..31),
    ) {
        let headings = ["日 期", "带班领导", "值班人员"].map(String::from).to_vec();
        let mut rows = vec![vec!["２０２７年７月防汛值班表".to_owned()], headings];
        let (mut meant, mut above) = (Vec::new(), None);
        for (day, (first, style, padding, mark, has_ditto)) in (1..).zip(days) {
            let dates = [
                format!("2027-07-{day:02}"), format!("7月{day}日"), format!("{day}号"),
                format!("{day}"), format!("7/{day}"), format!("{}", 46_568 + day),
            ];
            let team = [0, 1, 2].map(|seat| PEOPLE[first + seat]);
            let [leader, one, two] = team.map(|(_, name)| {
                name.chars().map(String::from).collect::<Vec<_>>().join(&padding)
            });
            let is_repeated = above.replace(first) == Some(first) && has_ditto;
            let leader = if is_repeated { "〃".to_owned() } else { leader };
            rows.push(vec![dates[style].clone(), leader, format!("{one}{mark}{two}")]);
            meant.push(format!("{}:{}+{}", team[0].0, team[1].0, team[2].0));
        }
        let mut office = Office::new("");
        let import = office.import(&[Sheet { rows, ..Sheet::default() }], &[]);
        prop_assert_eq!(office.on_duty(meant.len()), meant.join(" "), "{:?}", import);
    }

    #[test]
    fn stored_shifts_are_refused_or_read_as_they_are_written_again(
        day in "2027-0[27]-[023][0189]|9999-12-31|\\PC{0,3}",
        run in "([12]:[01]?:[01]( [012])?:[01]?[,;]){0,4}(1:0:1:|[0-9:;, ]{0,8})",
    ) {
        let stored = serde_json::json!({"shifts": {"people": ["he", "lu"], "runs": [[day, run]]}});
        if let Ok(schedule) = serde_json::from_value::<DutySchedule>(stored) {
            prop_assert_eq!(schedule.shifts.len(), run.split([',', ';']).count());
            let again: DutySchedule = serde_json::from_value(serde_json::json!(schedule)).unwrap();
            prop_assert_eq!(again, schedule);
        }
    }

    #[test]
    fn whatever_is_proposed_the_directory_accepts(
        table in "((日期|夜班|陆平|张伟|同上|[0-9]{1,2}|[0-9:年月日至、()-]{0,8}|\\PC{0,3})[,|]){0,20}",
    ) {
        let mut office = Office::new(TWO_SHIFTS);
        for headings in ["日期,值班员,带班", "日期,1,2,3"] {
            office.import(&csv(&format!("2027年7月|{headings}|{table}")), &[]);
        }
    }
}
