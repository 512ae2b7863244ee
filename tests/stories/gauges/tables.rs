//! Tables of readings, as bureaus keep them.

use std::collections::BTreeMap;

use proptest::prelude::*;
use weir_gauges::{civil_time, table};
use weir_model::Text;
use weir_model::bilingual::Language;
use weir_model::directory::Station;

/// 2026-07-19 20:00 in Beijing.
const EIGHT_MS: u64 = 1_784_462_400_000;

fn read(text: &str) -> Result<Vec<String>, Text> {
    let station = Station { name: "青峰水库".into(), ..Station::default() };
    let stations = BTreeMap::from([("0062310103".parse().unwrap(), station)]);
    let sheets = weir_phonebook::read_text(text).map_err(Text::of)?;
    let table = table::read(&sheets, &stations, table::TableChoices::default());
    let table = table.map_err(Text::of)?;
    let all = table.values.iter().map(|one| &one.reading);
    Ok(all
        .map(|one| {
            format!("{} {} {}", one.at.0.wrapping_sub(EIGHT_MS) / 60_000, one.element, one.value)
        })
        .collect())
}

#[test]
fn a_table_says_the_same_however_it_is_written() {
    for text in [
        "time,site,station,level_m,storage\n2026-07-19T20:00:00,R3,0062310103,72.5,12.5\n\
         2026-07-19T20:10:00,R3,0062310103,72.6,",
        "青峰水库水情表\n\n站名\t日期\t时间\t库水位（m）\t蓄水量(万m³)\n\
         青峰水库\t2026年7月19日\t20时\t７２．５\t1250\n\t2026/7/19\t20:10\t72.6\t—\n合计\t\t\t\t1250",
        "STCD;TM;RZ (cm);W\n62310103;2026-07-19T12:00:00Z;7250;12,5\n\
         62310103;46222.840277778;7.26E+03;NULL",
    ] {
        assert_eq!(
            read(text).unwrap(),
            ["0 level 72.5", "0 storage 12.5", "10 level 72.6"],
            "{text}"
        );
    }
}

#[test]
fn what_would_have_to_be_guessed_is_refused_with_its_row() {
    for (text, cause) in [
        ("station,time,level\n62310103,07/08/2026 20:00,72.5", "(row 2)：“07/08/2026 20:00”"),
        ("station,time,level\n62310103,2026-07-19 8:00 PM,72.5", "is no time"),
        ("station;time;level\n62310103;2026-07-19 20:00;72,512", "the comma may mark"),
        ("station;time;level;flow\n62310103;2026-07-19 20:00;72,5;1.480", "may mark thousands"),
        ("station,time,level\n6.23E+07,2026-07-19 20:00,72.5", "no station 6.23E+07"),
        ("station,time,level (ft)\n62310103,2026-07-19 20:00,238", "unit of “level (ft)”"),
        ("station,time,水位,库水位\n62310103,2026-07-19 20:00,1,2", "the same element"),
        ("time,level\n2026-07-19 20:00,72.5", "say which station"),
        ("62310103,2026-07-19 20:00,72.5", "no headings"),
    ] {
        let said = read(text).unwrap_err();
        assert!(said.contains(cause), "{text}: {said}");
    }
}

#[test]
fn every_wrong_row_is_told_in_the_language_of_the_reader() {
    let rows = "station,time,level\nA / B,2026-07-19 20:00,1\n62310103,2026-07-19 20:00,1.2.3";
    let said = read(rows).unwrap_err();
    assert_eq!(
        said.in_language(Some(Language::English)),
        "row 2: there is no station A / B, or several; use its id\n\
         row 3: “1.2.3” it is no number; write it like 73.41"
    );
    let zh = said.in_language(Some(Language::Chinese));
    assert!(zh.starts_with("第 2 行：测站 A / B ") && zh.ends_with("73.41 的形式"), "{zh}");
}

proptest! {
    #[test]
    fn no_cell_panics(cells in proptest::collection::vec("[0-9:+Z年月日时 ./-]{0,24}|\\PC{0,8}", 4)) {
        let _ = read(&format!("station,time,level,{}\n\
                 62310103,{},{},{}", cells[0], cells[1], cells[2], cells[3]));
    }

    #[test]
    fn a_time_reads_as_it_was_written(unix_s in 100_000_000..4_000_000_000_u64) {
        let read = civil_time::read(&weir_tests::station::beijing(unix_s), 8 * 3_600);
        prop_assert_eq!(read.map(|at| at.0), Some(unix_s * 1_000));
    }
}
