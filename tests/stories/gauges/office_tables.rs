//! Tables with sections, merged cells, titles and marks: each cell is stored rightly, refused, or
//! remarked on.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use rust_xlsxwriter::{Format, Workbook};
use weir_gauges::table::{self, RainDay, TableChoices, TableReadings};
use weir_model::directory::Station;
use weir_model::id::StationId;
use weir_model::sheet::{CellAt, Sheet};

/// 2026-07-20 00:00 in Beijing.
const MIDNIGHT_MS: i64 = 1_784_476_800_000;
const NAMES: [(&str, &str); 3] = [("a", "青峰水库"), ("b", "白石水库"), ("c", "上湾")];

pub(super) fn read(
    sheets: &[Sheet],
    only: Option<&str>,
    rain_day: Option<RainDay>,
) -> Result<TableReadings, String> {
    let station = |(id, name): (&str, &str)| {
        let datum = (id == "a").then(|| "1985 国家高程基准".to_owned());
        (id.parse().unwrap(), Station { name: name.into(), datum, ..Station::default() })
    };
    let stations: BTreeMap<StationId, Station> = NAMES.map(station).into();
    let only: Option<StationId> = only.map(|id| id.parse().unwrap());
    table::read(sheets, &stations, TableChoices { station: only.as_ref(), rain_day })
        .map_err(|error| error.to_string())
}

/// Each value as station, hour since midnight of 20 July, element, value and minutes.
fn values(table: &TableReadings) -> Vec<String> {
    let lines = table.values.iter().map(|one| {
        let (reading, hour) =
            (&one.reading, (one.reading.at.0 as i64 - MIDNIGHT_MS) as f64 / 3.6e6);
        let span =
            if reading.span_min > 0 { format!("/{}", reading.span_min) } else { String::new() };
        format!("{} {hour} {} {}{span}", one.station, reading.element, reading.value)
    });
    lines.collect()
}

/// `|` ends a row.
pub(super) fn csv(text: &str) -> Vec<Sheet> {
    weir_phonebook::read_text(&text.replace('|', "\n")).unwrap()
}

pub(super) fn says(sheets: &[Sheet], only: Option<&str>) -> String {
    read(sheets, only, None).map_or_else(|why| why, |table| values(&table).join(", "))
}

const READ: [(&str, &str); 32] = [
    ("蓄水量：万m³|站名,时间,蓄水量|青峰水库,2026-07-20 08:00,2850", "a 8 storage 28.5"),
    (
        "站名,时间,蓄水量|青峰水库,2026-07-20 08:00,2850|填表人：张三,,单位：万m³",
        "a 8 storage 28.5",
    ),
    ("24小时降雨量统计|站名,时间,雨量(mm)|上湾,2026-07-20 08:00,45.5", "c 8 rain 45.5/1440"),
    ("站名,时间,水位|上湾,2026-07-20 08:00,44|二、雨情|上湾,2026-07-20 09:00,45.5", "c 8 level 44"),
    (
        "一、预报|站名,时间,水位|上湾,2026-07-20 14:00,46|二、实况|站名,时间,水位|上湾,2026-07-20 08:00,44",
        "c 8 level 44",
    ),
    (
        "站名,时间,水位,备注|上湾,2026-07-20 08:00,河干,时间|上湾,2026-07-20 09:00,44",
        "c 9 level 44",
    ),
    (
        "一、水情|站名,时间,水位(m)|白石水库,2026-07-20 08:00,94.2|二、雨情|站名,时间,日雨量(mm)|上湾,2026-07-20 08:00,45.5",
        "b 8 level 94.2, c 8 rain 45.5/1440",
    ),
    (
        "站名,时间,水位|上湾,2026-07-20 08:00,44|站名,时间,蒸发量|上湾,2026-07-20 09:00,3",
        "c 8 level 44",
    ),
    (
        "站名,时间,时段雨量(mm)|上湾,2026-07-20 08:00-09:00,12.5|上湾,2026-07-20 23:00~02:00,38",
        "c 9 rain 12.5/60, c 26 rain 38/180",
    ),
    (
        "站名,日期,时段,雨量|上湾,2026/7/20,8-14,6|上湾,2026/7/20,20时至8时,7",
        "c 14 rain 6/360, c 32 rain 7/720",
    ),
    ("站名,开始时间,结束时间,雨量|上湾,2026-07-20 08:00,2026-07-20 10:00,6", "c 10 rain 6/120"),
    ("站名,日期,时,水位(m)|上湾,2026-07-20,8,44|上湾,,14,45", "c 8 level 44, c 14 level 45"),
    ("站名,年,月,日,时,分,水位|上湾,2026,7,20,8,30,44", "c 8.5 level 44"),
    ("站名,日期,时间,水位|上湾,2026-07-20 00:00:00,0800,44", "c 8 level 44"),
    (
        "站名,时间,水位(m)|青峰水库,2026-07-20 08:00,72.05|白石水库,同上,95.4|上湾,〃,45.2",
        "a 8 level 72.05, b 8 level 95.4, c 8 level 45.2",
    ),
    (
        "2026年水情表|站名,时间,当前水位(m),入库流量|青峰水库,7月20日8时,72.05↑,\"1,250\"|上湾,7月20日8时,河干,——",
        "a 8 level 72.05, a 8 inflow 1250",
    ),
    ("2026年7月20日8时水情|填报日期：2026-07-21|站名,水位|上湾,44", "c 8 level 44"),
    (
        "青峰水库水情表|单位：水位 m，蓄水量 万m³|时间,水位,蓄水量|2026-07-20 08:00,72.05,2850",
        "a 8 level 72.05, a 8 storage 28.5",
    ),
    (
        "站名,时间,蓄水量|青峰水库,2026-07-20 08:00,0.2855|注：蓄水量单位为亿立方米",
        "a 8 storage 28.55",
    ),
    ("单位：mm|站名,时间,水位,雨量|上湾,2026-07-20 08:00,44,3", "c 8 level 44, c 8 rain 3"),
    (
        "站名,时间,水位,蓄水量|,,cm,万m³|青峰水库,2026-07-20 08:00,7205,2850",
        "a 8 level 72.05, a 8 storage 28.5",
    ),
    (
        "水库名称,时间,水位(m),,流量(m³/s),|,,当前,汛限,入库,出库|青峰水库,2026-07-20 08:00,72.05,72.5,420,210",
        "a 8 level 72.05, a 8 inflow 420, a 8 outflow 210",
    ),
    (
        ",,实时,,历史最高,|站名,时间,水位,流量,水位,时间|上湾,2026-07-20 08:00,44,9,48,1998-07-01",
        "c 8 level 44, c 8 flow 9",
    ),
    (
        "各站水位（m）|时间,青峰水库,白石水库|2026-07-20 08:00,72.05,95.4",
        "a 8 level 72.05, b 8 level 95.4",
    ),
    (
        "时间,青峰水库,,上湾|,水位,出库流量,水位|2026-07-20 08:00,72,210,44",
        "a 8 level 72, a 8 outflow 210, c 8 level 44",
    ),
    ("2026年7月20日水位|站名,8时,14时|上湾,44,45", "c 8 level 44, c 14 level 45"),
    (
        "站名,时间,雨量(mm),|,,1小时,24小时|上湾,2026-07-20 08:00,2,30",
        "c 8 rain 2/60, c 8 rain 30/1440",
    ),
    ("时间,站名,水位,站名,水位|2026-07-20 08:00,青峰水库,72,上湾,44", "a 8 level 72, c 8 level 44"),
    ("站名,时间,要素,数值,单位|上湾,2026-07-20 08:00,水位,4400,cm", "c 8 level 44"),
    (
        "时间,水位|青峰水库|2026-07-20 08:00,72|上湾|2026-07-20 08:00,44|平均,58",
        "a 8 level 72, c 8 level 44",
    ),
    ("站名：,上湾|2026年7月|日,时,水位|20,8,44|21,8,45", "c 8 level 44, c 32 level 45"),
    ("站名,时间(UTC),水位|上湾,2026-07-20 00:00,44m", "c 8 level 44"),
];

#[test]
fn office_tables_are_read_as_they_are_meant() {
    let wrong = READ.iter().map(|(text, right)| (text, says(&csv(text), None), right));
    let wrong: Vec<_> = wrong.filter(|(_, said, right)| said != **right).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn what_an_office_table_leaves_open_is_refused_with_its_cause() {
    for (text, cause) in [
        ("站名,日期,日雨量(mm)|上湾,2026-07-20,86.5", "--rain-day"),
        ("站名,时间,水位|上湾,7月20日8时,44", "not complete"),
        ("站名,日期,时间,水位|上湾,2026-07-20,20:00,44|上湾,,02:00,45", "the next day"),
        ("2026年|站名,时间,水位|上湾,12月31日8时,44|上湾,1月1日8时,45", "the next day"),
        (
            "站名,时间,水位|上湾,2026-07-20 08:00,44|上湾,2026-07-20 08:00,45",
            "same station, element",
        ),
        ("站名,时间,水位|上湾,早上,44", "is no time"),
        ("站名,时间,水位|上湾,2026-07-20 08:00,约44", "no number"),
        ("站名,时间,入库流量|上湾,2026-07-20 08:00,1,250", "more cells than headings"),
        (
            "站名,时间,水位,备注|上湾,2026-07-20 08:00,44,\"涨|上湾,2026-07-20 09:00,45,",
            "not closed",
        ),
        (
            "时间,水位|青峰水库|2026-07-20 08:00,72|黑山水库|2026-07-20 09:00,44",
            "no station 黑山水库",
        ),
        ("单位：英尺|站名,时间,水位|上湾,2026-07-20 08:00,144", "is not known"),
        ("站名,时间,蒸发量|上湾,2026-07-20 08:00,3", "not understood: 蒸发量"),
    ] {
        let said = says(&csv(text), None);
        assert!(said.contains(cause), "{text}: {said}");
    }
    let daily = |day| {
        values(&read(&csv("站名,日期,日雨量|上湾,2026-07-20,86.5"), None, Some(day)).unwrap())
    };
    assert_eq!(
        [RainDay::Ends, RainDay::Starts].map(daily),
        [["c 8 rain 86.5/1440"], ["c 32 rain 86.5/1440"]]
    );
}

pub(super) fn remarks(text: &str) -> String {
    let table = read(&csv(text), None, None).unwrap();
    table.remarks.iter().map(|one| one.text.en.as_str()).collect::<Vec<_>>().join("; ")
}

#[test]
fn a_level_of_another_datum_than_its_stations_is_refused_wherever_that_is_written() {
    let tables = [
        "站名,时间,水位(m，@)|青峰水库,2026-07-20 08:00,72",
        "站名,时间,水位（@）|青峰水库,2026-07-20 08:00,72",
        "站名,时间,@高程水位|青峰水库,2026-07-20 08:00,72",
        "站名,时间,水位|,,@基面|青峰水库,2026-07-20 08:00,72",
        "2026年7月20日水情（@）|站名,时间,水位|青峰水库,8:00,72",
        "2026年7月20日水情|@高程系|站名,时间,水位|青峰水库,8:00,72",
        "2026年7月20日|基面：@|站名,时间,水位|青峰水库,8:00,72",
        "高程系统,@|站名,时间,水位|青峰水库,2026-07-20 08:00,72",
        "站名,时间,水位,基面|青峰水库,2026-07-20 08:00,72,@",
        "站名,时间,水位,备注|青峰水库,2026-07-20 08:00,72,@基面",
        "站名,时间,水位|青峰水库,2026-07-20 08:00,72|注：水位采用@高程。",
        "站名,时间,水位|青峰水库,2026-07-20 08:00,72|高程系统：@",
    ];
    for table in tables {
        for own in ["1985", "85", "1985国家", "1985年黄海"] {
            let text = table.replace('@', own);
            assert_eq!(says(&csv(&text), None), "a 8 level 72", "{text}");
        }
        for other in ["吴淞", "冻结吴淞", "黄海", "1956年黄海", "珠江"] {
            let text = table.replace('@', other);
            let said = says(&csv(&text), None);
            assert!(said.contains(other) && said.contains("convert it first"), "{text}: {said}");
            let unnamed = remarks(&text.replace("青峰水库", "上湾"));
            assert!(unnamed.contains("station c names no datum"), "{text}: {unnamed}");
        }
    }
    let flow = "水情（吴淞）|站名,时间,入库流量|青峰水库,2026-07-20 08:00,420";
    assert_eq!(says(&csv(flow), None), "a 8 inflow 420");
    let both = "站名,时间,水位|青峰水库,2026-07-20 08:00,72|注：吴淞高程减1.9米为85高程";
    assert!(remarks(both).contains("several datums"));
    let old = says(&csv("1985年7月20日水情|站名,时间,水位|上湾,8:00,44"), None);
    assert_eq!(old, "c -359392 level 44");
}

#[test]
fn the_words_around_a_value_say_what_it_is() {
    for (text, right) in [
        ("青峰水库坝下水位 2026年7月20日|时间,水位|8:00,60", "a 8 tailwater 60"),
        ("青峰水库入库流量 2026年7月20日|时间,流量|8:00,420", "a 8 inflow 420"),
        ("上湾累计雨量 2026年7月20日|时间,雨量|8:00,10", "c 8 rain_total 10"),
        ("青峰水库坝下水位 2026年7月20日|时间,库水位|8:00,72", "a 8 level 72"),
        (
            "2026年7月20日8时|站名,洪峰,,当前,|,水位,流量,水位,流量|上湾,46,900,44,300",
            "c 8 level 44, c 8 flow 300",
        ),
        ("2026年7月20日8时|站名,堤顶,入库|,水位,流量|上湾,49,3", "c 8 inflow 3"),
        ("2026年7月20日8时|站名,水位|青峰水库,72|去年同期|站名,水位|白石水库,91", "a 8 level 72"),
        ("水库汛限水位表 2026年7月20日|站名,水位|青峰水库,72.5", ""),
        ("青峰水库2026年7月逐日平均水位表|日期,水位|19,72.5", ""),
        ("2026年7月20日8时超汛限水位水库|站名,水位|青峰水库,73", "a 8 level 73"),
        ("青峰水库 汛限水位：72.5|时间,水位|2026-07-20 08:00,73", "a 8 level 73"),
        (
            "站名,时间,类型,水位|上湾,2026-07-20 08:00,实测,44|上湾,2026-07-20 14:00,预报,47",
            "c 8 level 44",
        ),
        ("预报|站名,时间,水位|上湾,2026-07-20 14:00,46||上湾,2026-07-20 20:00,47", ""),
        ("2026年7月20日8时|站名,位置,水位|青峰水库,坝下,60", ""),
        (
            "2026年7月19日|站名,时间,水位|青峰水库,8:00,72|七月二十日|白石水库,8:00,94",
            "a -16 level 72, b 8 level 94",
        ),
        ("二〇二六年七月二十一日十时|站名,水位|上湾,44", "c 34 level 44"),
        ("2026年7月20日下午2点半水情|站名,水位|上湾,44", "c 14.5 level 44"),
        ("2026年7月20日晚8时水情|站名,水位|上湾,44", "c 20 level 44"),
        ("2026年7月20日下午14时水情|站名,水位|上湾,44", "c 14 level 44"),
        ("2026年7月20日下午2时至5时|站名,雨量|上湾,9", "c 17 rain 9/180"),
        ("Time zone: UTC|station,time,level|上湾,2026-07-20 00:00,44", "c 8 level 44"),
        ("时区：UTC+8|站名,时间,水位|上湾,2026-07-20 08:00,44", "c 8 level 44"),
        ("2026年7月20日8时|站名,水位|青峰水库,72|龙潭镇|上湾,44", "a 8 level 72, c 8 level 44"),
    ] {
        assert_eq!(says(&csv(text), None), right, "{text}");
    }
    for (text, cause) in [
        ("青峰水库 2026年7月20日|时间,水位|8:00,72.05|14:00,.31", "lacks its whole metres"),
        ("2026年7月19日|站名,时间,水位|青峰水库,8:00,72|次日|青峰水库,14:00,73", "not complete"),
        ("2026年7月19日|站名,时间,水位|青峰水库,8:00,72|黑龙潭|,14:00,55", "no station 黑龙潭"),
        ("青峰水库 2026年7月19日|时间,水位|8:00,72|黑龙潭|时间,水位|14:00,55", "no station 黑龙潭"),
    ] {
        let said = says(&csv(text), None);
        assert!(said.contains(cause), "{text}: {said}");
    }
    let said = remarks("2026年7月20日8时|站名,溢洪道,|,水位,开度|青峰水库,60,1");
    assert!(said.contains("the heading “溢洪道” above is not known"), "{said}");
}

#[test]
fn a_workbook_has_a_sheet_for_each_station_with_merged_dates_and_cells_of_times() {
    let mut book = Workbook::new();
    let [day, clock] = ["yyyy-mm-dd", "h:mm"].map(|code| Format::new().set_num_format(code));
    for (name, outflow) in [("青峰水库", 210), ("白石水库", 600)] {
        let sheet = book.add_worksheet().set_name(name).unwrap();
        sheet.merge_range(0, 0, 1, 0, "日期", &Format::new()).unwrap();
        sheet.merge_range(0, 1, 1, 1, "时间", &Format::new()).unwrap();
        sheet.merge_range(0, 2, 0, 3, "流量(m³/s)", &Format::new()).unwrap();
        sheet.write_row(1, 2, ["设计", "出库"]).unwrap();
        sheet.merge_range(2, 0, 3, 0, "", &day).unwrap();
        sheet.write_with_format(2, 0, 46_223, &day).unwrap();
        for (row, hour) in [(2, 8.0), (3, 24.0)] {
            sheet.write_with_format(row, 1, hour / 24.0, &clock).unwrap();
            sheet.write_row(row, 2, [900, outflow]).unwrap();
        }
    }
    let sheets = weir_phonebook::read_workbook(&book.save_to_buffer().unwrap()).unwrap();
    let right = "a 8 outflow 210, a 24 outflow 210, b 8 outflow 600, b 24 outflow 600";
    assert_eq!([says(&sheets, None), says(&sheets, Some("a"))], [right, right]);
    let remarks = read(&sheets, None, None).unwrap().remarks;
    assert!(
        remarks.iter().any(|one| one.is_left_out && one.place() == "白石水库!C3:C4"),
        "{remarks:?}"
    );

    let mut of_1904 = csv("站名,时间,水位|上湾,44761.33333333334,44");
    of_1904[0].is_of_1904 = true;
    assert_eq!(says(&of_1904, None), "c 8 level 44");
}

#[test]
fn a_telephone_book_repeats_what_ditto_marks_and_merged_cells_say() {
    let mut sheets =
        csv("单位,姓名,职务,手机|上湾村,江春,网格员,19900000101|同上,江夏,,19900000102");
    sheets[0].merged.push((CellAt { row: 1, column: 2 }, CellAt { row: 2, column: 2 }));
    let book = weir_phonebook::import(&sheets, &Default::default(), &Default::default());
    let second = &book.people[1];
    assert_eq!((second.unit.as_str(), second.duties.concat().as_str()), ("上湾村", "网格员"));
}

/// Headings, what they mean, and how many of the element's unit a number under them is.
const COLUMNS: [(&str, Option<(&str, f64)>); 7] = [
    ("水位(m)", Some(("level", 1.0))),
    ("蓄水量(万m³)", Some(("storage", 0.01))),
    ("出库流量", Some(("outflow", 1.0))),
    ("雨量", Some(("rain", 1.0))),
    ("汛限水位", None),
    ("蒸发量", None),
    ("", None),
];

/// Which columns it has, and for each row its station, its manner and those of its cells.
type Section = (Vec<usize>, Vec<(usize, u8, [u8; 4])>);

/// The sheet, and what each cell with a number of its own truly says.
fn planted(sections: &[Section]) -> (Sheet, BTreeMap<CellAt, Option<String>>) {
    let (mut rows, mut truth) = (vec![vec!["2026年7月水情".to_owned()]], BTreeMap::new());
    for (columns, body) in sections {
        rows.push(
            ["站名", "时间"]
                .into_iter()
                .chain(columns.iter().map(|at| COLUMNS[*at].0))
                .map(Into::into)
                .collect(),
        );
        for (station, manner, cells) in body {
            let (row, (id, name)) = (rows.len(), NAMES[*station]);
            let time = if manner % 2 == 0 {
                format!("20日{row}时")
            } else {
                format!("2026-07-20 {row}:00")
            };
            let mut texts = vec![if *manner == 9 { "合计" } else { name }.to_owned(), time];
            for (nth, (column, manner_of_cell)) in columns.iter().zip(cells).enumerate() {
                let number = row * 1_000 + nth * 100;
                texts.push(match manner_of_cell {
                    0 => "——".into(),
                    1 => String::new(),
                    2 => format!("{number}↑"),
                    39 => format!("约{number}"),
                    _ => number.to_string(),
                });
                let meaning = COLUMNS[*column].1.filter(|_| *manner != 9 && *manner_of_cell > 1);
                let says = meaning.map(|(element, factor)| {
                    format!("{id} {row} {element} {}", (number as f64 * factor).round())
                });
                truth.extend(
                    (*manner_of_cell != 1).then_some((CellAt { row, column: nth + 2 }, says)),
                );
            }
            rows.push(texts);
        }
    }
    (Sheet { name: "Sheet1".into(), rows, ..Sheet::default() }, truth)
}

fn sections() -> impl Strategy<Value = Vec<Section>> {
    let columns =
        proptest::sample::subsequence((0..COLUMNS.len()).collect::<Vec<_>>(), 1..=4).prop_shuffle();
    let row = (0..NAMES.len(), 0..10_u8, proptest::array::uniform4(0..40_u8));
    proptest::collection::vec((columns, proptest::collection::vec(row, 1..6)), 1..4)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(651), ..Default::default() })]

    #[test]
    fn every_cell_is_stored_rightly_or_refused_or_remarked_on(sections in sections()) {
        let (sheet, truth) = planted(&sections);
        let is_dirty = |at: &CellAt| sheet.rows[at.row][at.column].starts_with('约');
        let is_refused = truth.iter().any(|(at, says)| says.is_some() && is_dirty(at))
            || sections.iter().flat_map(|one| &one.0).all(|at| COLUMNS[*at].1.is_none());
        let table = read(std::slice::from_ref(&sheet), None, None);
        prop_assert_eq!(table.is_err(), is_refused, "{:?} {:?}", sheet.rows, table);
        let Ok(table) = table else { return Ok(()) };
        let cells = table.values.iter().map(|one| one.cell);
        // The spans that the distances between rows give are judged in a test of their own.
        let bare = values(&table).into_iter().map(|one| one.split('/').next().unwrap().to_owned());
        let stored: BTreeMap<_, _> = cells.zip(bare).collect();
        for (at, says) in &truth {
            let remarks = table.remarks.iter().filter(|one| one.cells.contains(at));
            let count = remarks.filter(|one| one.is_left_out).count();
            prop_assert_eq!(stored.get(at), says.as_ref(), "{:?}", sheet.rows);
            prop_assert_eq!(count, usize::from(says.is_none()), "{:?} {:?}", at, sheet.rows);
        }
        prop_assert_eq!(stored.len(), truth.values().flatten().count());
    }

    #[test]
    fn no_sheet_panics(rows in proptest::collection::vec(proptest::collection::vec(
        "站名|时间|日期|时段|历时|水位|雨量|上湾|同上|[0-9]{1,14}|[0-9:+TZ年月日时至 ./-]{0,20}|\\PC{0,6}", 0..5), 0..8),
    ) {
        let _ = read(&[Sheet { rows, ..Sheet::default() }], Some("a"), Some(RainDay::Ends));
    }
}
