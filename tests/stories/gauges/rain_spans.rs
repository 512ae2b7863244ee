//! Rain in tables whose headings and times do not say in how many minutes it fell.

use weir_dispatch::water::{Rainfall, Series};
use weir_model::directory::Amount;

use super::office_tables::{csv, read, remarks, says};

fn table(headings: &str, rows: &str) -> String {
    format!("上湾 2026年7月20日|时间,{headings}|{rows}")
}

#[test]
fn rain_has_the_span_of_its_column_or_of_the_distance_between_its_rows() {
    for (headings, rows, right) in [
        ("时段雨量(mm),时段长(h)", "8:00,20,6|9:00,5,0.5", "8 rain 20/360, 9 rain 5/30"),
        ("历时(min),雨量", "8:00,10,20|8:00,60,31", "8 rain 20/10, 8 rain 31/60"),
        ("雨量,历时", "8:00,20,1.5小时|9:00,5,0:45", "8 rain 20/90, 9 rain 5/45"),
        ("DRP,INTV", "8:00,20,6|9:00,5,0.30", "8 rain 20/360, 9 rain 5/30"),
        ("DRP,INTV", "8:00,2,15|8:15,3,15", "8 rain 2/15, 8.25 rain 3/15"),
        ("雨量,降水历时(h),时段长(h)", "8:00,20,2,6", "8 rain 20/360"),
        ("日雨量,历时(h)", "8:00,20,2", "8 rain 20/1440"),
        ("雨量,时段长(h)", "8:00,20,——|14:00,5,-6", "8 rain 20/360, 14 rain 5/360"),
        ("雨量", "2:00,1|8:00,2|14:00,3", "2 rain 1/360, 8 rain 2/360, 14 rain 3/360"),
        // One more report in a storm, and a table without its dry hours.
        (
            "雨量",
            "2:00,1|8:00,2|14:00,3|15:00,4",
            "2 rain 1/360, 8 rain 2/360, 14 rain 3/360, 15 rain 4/60",
        ),
        ("雨量", "2:00,1|3:00,2|14:00,55", "2 rain 1/60, 3 rain 2/60, 14 rain 55/60"),
        ("雨量", "2:00,2|3:00,|4:00,|5:00,60", "2 rain 2/60, 5 rain 60/60"),
        ("雨量", "2:00,1|5:00,|8:00,2|11:00,|14:00,3", "2 rain 1/360, 8 rain 2/360, 14 rain 3/360"),
        // Three showers at even distances; the same with a schedule that writes its zeros.
        ("雨量", "2:00,2|3:00,|4:00,5|5:00,|6:00,60", "2 rain 2/60, 4 rain 5/60, 6 rain 60/60"),
        ("雨量", "2:00,0|3:00,|4:00,5|5:00,|6:00,9", "2 rain 0/120, 4 rain 5/120, 6 rain 9/120"),
        ("雨量,历时", "8:00,20,2小时30分|11:00,5,2h 30min", "8 rain 20/150, 11 rain 5/150"),
        ("雨量,历时", "8:00,20,半小时|11:00,5,1个半小时", "8 rain 20/30, 11 rain 5/90"),
        ("雨量,历时", "8:00,20,两小时|11:00,5,2时四十五分", "8 rain 20/120, 11 rain 5/165"),
        ("雨量,历时", "8:00,20,2小时半", "8 rain 20/150"),
        ("雨量", "8:00,20", "8 rain 20"),
    ] {
        let text = table(headings, rows);
        assert_eq!(says(&csv(&text), None).replace("c ", ""), right, "{text}");
    }
    let with_levels = table("水位,雨量", "2:00,71,2|3:00,71,|4:00,71,|5:00,71,60");
    assert!(says(&csv(&with_levels), None).contains("5 rain 60/60"));
    let newest_first = "站名,时间,雨量|上湾,2026-07-20 14:00,3|白石水库,2026-07-20 13:00,9|\
                        上湾,2026-07-20 08:00,2";
    assert_eq!(says(&csv(newest_first), None), "c 14 rain 3/360, b 13 rain 9, c 8 rain 2/360");
    let dry_hours = "站名,时间,雨量|上湾,2026-07-20 02:00,2|白石水库,2026-07-20 02:00,|\
                     上湾,2026-07-20 03:00,|白石水库,2026-07-20 03:00,||上湾,2026-07-20 04:00,60";
    assert_eq!(says(&csv(dry_hours), None), "c 2 rain 2/60, c 4 rain 60/60");
    let beside = "时间,上湾雨量,历时(h),白石水库雨量,历时(h)|2026-07-20 08:00,2,1,9,6";
    assert_eq!(says(&csv(beside), None), "c 8 rain 2/60, b 8 rain 9/360");
}

#[test]
fn a_span_of_rain_that_is_assumed_or_unknown_is_remarked_on() {
    for (headings, rows, right) in [
        ("雨量", "8:00,20|14:00,55", "between the rows it is of 360 min"),
        ("雨量", "8:00,20", "counts for every limit"),
        ("DRP,INTV", "8:00,20,6", "read as 360 min"),
        ("雨量,历时", "8:00,20,很久", "“很久” is no span"),
    ] {
        let said = remarks(&table(headings, rows));
        assert!(said.contains(right), "{rows}: {said}");
    }
    let written = table("雨量,时段长(h)", "8:00,20,6");
    assert!(!remarks(&written).contains("span") && !remarks(&written).contains("时段长"));
    assert!(read(&csv(&written), None, None).unwrap().ignored.is_empty());
}

#[test]
fn six_hours_of_rain_count_for_an_hours_limit_with_their_share() {
    let table = read(&csv(&table("雨量", "2:00,20|8:00,30|14:00,54")), None, None).unwrap();
    let last = table.values[2].reading.at;
    let rain = Rainfall::new(&table.values.into_iter().map(|one| one.reading).collect::<Series>());
    let within = |minutes| rain.lower_bound_within(minutes, last);
    assert_eq!(
        [60, 360, 1_440].map(within),
        [9.0, 54.0, 104.0].map(|mm| Some(Amount::from_f64(mm)))
    );
}

#[test]
fn dry_hours_count_however_the_table_is_laid_out() {
    for text in [
        "2026年7月20日|时间,站名,雨量|2:00,上湾,2|3:00,白石水库|,上湾|5:00,青峰水库|,白石水库|,上湾,60",
        "2026年7月20日雨量|站名,2时,3时,4时,5时|上湾,2,,-,60",
        "站名,日期,时间,雨量|上湾,2026-07-20,2:00,2|,,3:00,|,,4:00,|,,5:00,60",
        "上湾 2026年7月20日|时间,雨量|2:00,2|3:00,|小计,2|时间,雨量|4:00,|5:00,60",
        "上湾 2026年7月20日|时间,雨量|2:00,2|3:00,|4:00,|5:00,60|23:00,|1:00,",
        "上湾|时间,雨量|2026-07-20 02:00,2|2026-07-20 03:00|2026-07-20 04:00|5:00,60",
    ] {
        assert_eq!(says(&csv(text), None), "c 2 rain 2/60, c 5 rain 60/60", "{text}");
    }
    let midnight = "上湾|时间,雨量|2026-07-20 23:00,2|2026-07-21|2026-07-21 01:00,60";
    assert_eq!(says(&csv(midnight), None), "c 23 rain 2/60, c 25 rain 60/60");
    let by_element = table("要素,数值", "2:00,雨量,2|3:00,水位,44|4:00,雨量,60");
    assert_eq!(says(&csv(&by_element), None), "c 2 rain 2/60, c 3 level 44, c 4 rain 60/60");
}

#[test]
fn rain_whose_day_is_open_is_refused() {
    for (text, cause) in [
        ("上湾雨量|日期,14时,20时,2时,8时|2026-07-20,1,2,3,4", "the next day"),
        ("上湾|日期,时段,雨量|2026-07-20,20-2,3|同上,2-8,4", "the next day"),
        ("上湾 2026年7月20日|时间,雨量|14:00,|20:00,|2:00,|8:00,60", "the next day"),
        ("2026年7月20日雨量|站名,14时,20时,2时,8时|上湾,,,3,60", "the next day"),
        ("站名,日期,日雨量|上湾,2026-07-20 00:00:00,86.5", "--rain-day"),
    ] {
        let said = says(&csv(text), None);
        assert!(said.contains(cause), "{text}: {said}");
    }
}

#[test]
fn rain_that_may_be_meant_otherwise_is_remarked_on() {
    for (text, right) in [
        ("上湾 2026年7月|日,时段,雨量|20,14-20,1|20,20-2,3|20,2-8,4", "the hour falls back"),
        ("2026年7月20日|站名,时段,雨量|上湾,20时-8时,30", "starting on its date"),
        ("2026年7月20日8时|站名,3日累计雨量|上湾,130", "read as a date"),
        ("2026年7月20日8时|站名,累计雨量|上湾,130", "the station's counter"),
        ("上湾 2026年7月20日|时段,累计雨量|8-9,5|9-10,12", "for a running total"),
    ] {
        let said = remarks(text);
        assert!(said.contains(right), "{text}: {said}");
    }
    let both = table("时段雨量,累计雨量", "8:00-9:00,5,5|9:00-10:00,,5|10:00-11:00,7,12");
    assert_eq!(says(&csv(&both), None), "c 9 rain 5/60, c 11 rain 7/60");
    assert!(remarks(&both).contains("the total is left out"));
}

#[test]
fn dry_hours_shorten_only_the_span_of_the_rain_that_follows_them() {
    for (later, right) in [
        ("20:00,4|21:00,|22:00,60", "c 20 rain 4/360, c 22 rain 60/60"),
        ("15:00,|16:00,|17:00,9", "c 17 rain 9/60"),
    ] {
        let text = table("雨量", &format!("2:00,55|8:00,2|14:00,3|{later}"));
        let right = format!("c 2 rain 55/360, c 8 rain 2/360, c 14 rain 3/360, {right}");
        assert_eq!(says(&csv(&text), None), right);
    }
}
