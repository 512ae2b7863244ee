//! Storage curves as offices write them: each gives the points of a clean one, or names its cell.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use weir_gauges::table::curve::{self, CurveChoices};

use super::office_tables::csv;

fn says(table: &str, unit: Option<&str>) -> String {
    match curve::read(&csv(table), CurveChoices { unit, datum: Some("1985 国家高程基准") }) {
        Ok(curve) => {
            curve.points.iter().map(|one| format!("{}={} ", one.level, one.storage)).collect()
        }
        Err(error) => error.to_string(),
    }
}

#[test]
fn layouts_and_units_give_the_same_curve() {
    let meant = "50=0.8 55.5=13.5 60=31 ";
    for table in [
        "水位(m)\t库容(万m³)|50\t80|55.5\t1,350|60\t3,100",
        "水位库容关系表（85高程）,,单位：m、亿m³|序号,水 位,库 容|1,50,0.008|2,55.5,0.135|3,60,0.31",
        "水位,面积,库容|(m),(km²),(10⁴m³)|60,3,3100|55.5,2,1350|50,1,80",
        "水位Z(m),库容V,水位Z(m),库容V|50,80,60,3100|55.5,1350|注：库容单位为万立方米",
        "水位（米）,50,55.5,60|库容（万方）,80,1350,3100",
        "1985国家高程(m),水库库容(万m³)|50,80|55.5,1350|60,3100",
        "Storage (hm3);Level (m)|0,8;50|13,5;55,5|31;60",
        "50m,80万m³|55.5m,1350万m³|60m,0.31亿m³",
    ] {
        assert_eq!(says(table, None), meant, "{table}");
    }
    assert_eq!(says("50\t80|55.5\t1350|60\t3100", Some("万m³")), meant);
}

#[test]
fn what_would_be_a_guess_is_refused_with_its_cell() {
    for (table, said) in [
        ("水位,库容|50,80|60,3100", "--unit"),
        ("总库容0.31亿m³|水位,库容|50,80|60,3100", "--unit"),
        ("水位,库容(万)|50,80|60,3100", "B1 “库容(万)”"),
        ("水位,库容(万m³)|50,8O|60,3100", "B2 “8O”"),
        ("水位,库容(万m³)|50,80|55,13500|60,3100", "B3 (55 m) contradicts B4 (60 m)"),
        ("水位(吴淞),库容(万m³)|50,80|60,3100", "convert the levels"),
        ("水位,库容(万m³),总库容(万m³)|50,80,90|60,3100,3200", "in pairs"),
        ("水位,库容(万m³),|,设计,复核|50,80,70|60,3100,2900", "several columns below"),
        ("吴淞高程(m),库容(万m³)|50,80|60,3100", "convert the levels"),
        ("1,50,80|2,60,3100", "no curve was found"),
    ] {
        assert!(says(table, None).contains(said), "{table}: {}", says(table, None));
    }
}

#[test]
fn a_lookup_table_is_read_with_its_gaps_and_pages_and_never_guessed() {
    let meant = "50.6=0.8 50.8=0.9 51=1 51.2=1.1 ";
    for table in [
        "库容查算表（万m³）|水位(m),0.0,0.2,0.4,0.6,0.8|50,,,—,80,90|51,100,110",
        "库容(万m³),0,2,4,6,8|50,,,,80,90|库容(万m³),0,2,4,6,8|51,100,110|注：2020年复核",
        "水位,库容(万m³)|,0,20,40,60,80|51,100,110|50,,,,80,90",
    ] {
        assert_eq!(says(table, None), meant, "{table}");
    }
    for (table, said) in [
        ("水位,0,1,2,3,4|库容(hm3),1,2,3,4,5", "0=1 1=2 2=3 3=4 4=5 "),
        ("0,.2,.4,.6,.8|5,10m3,1hm3,2hm3,3hm3,4hm3", "5.2=1 5.4=2 5.6=3 5.8=4 "),
        ("水位,.0,.2,.4,.6,.8|50,1,2,3,4,5", "--unit"),
        ("万m³,0,2,4,6,8|50,1,2,3,4,5", "in metres"),
        ("万m³,0,2,4,6,8|50,1,2,3,4,5|55,6", "in metres"),
        ("万m³,.0,.2,.4,.6,.8|50,1,2,3,4,5|5I,6", "A3 “5I”"),
        ("万m³,.0,.2,.4,.6,.8|50,1,2,30,4,5", "D2 (50.4 m) contradicts E2 (50.6 m)"),
        ("曲线（吴淞，万m³）|水位,库容|50,1|51,2", "convert the levels"),
        ("水位(吴淞) 万m³,.0,.2,.4,.6,.8|50,1,2,3,4,5", "convert the levels"),
    ] {
        assert!(says(table, None).contains(said), "{table}: {}", says(table, None));
    }
}

#[test]
fn a_long_curve_keeps_its_ends_and_its_bend() {
    let rows = (0..=400).map(|step: i32| format!("|{step},{}", step + 9 * (step - 123).max(0)));
    let said = says(&format!("level,storage (hm3){}", rows.collect::<String>()), None);
    assert_eq!(said.matches('=').count(), 100);
    assert!(said.starts_with("0=0 ") && said.contains(" 123=123 ") && said.ends_with(" 400=2893 "));
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(2027), cases: 64, ..Default::default()
    })]

    #[test]
    fn a_lookup_table_gives_the_curve_of_its_two_columns(
        steps in proptest::collection::vec(1..9_000_u32, 11..150),
        (per_metre, stem) in proptest::sample::select(
            vec![(10.0, "0."), (10.0, ""), (100.0, ".0"), (100.0, "0.0"), (100.0_f64, "")]
        ),
        first_row in 0..3_000_u32,
        blanks in 0..10_u32,
    ) {
        let headings: String = (0..10).map(|nth| format!(",{stem}{nth}")).collect();
        let (mut columns, mut matrix) = ("水位,库容".to_owned(), format!("水位{headings}"));
        let (first, mut stored) = (first_row * 10, 0);
        let steps = std::iter::repeat_n(None, blanks as usize).chain(steps.into_iter().map(Some));
        for (nth, step) in (first..).zip(steps) {
            let level = f64::from(nth) / per_metre;
            if nth.is_multiple_of(10) {
                matrix += &format!("|{level}");
            }
            matrix.push(',');
            if let Some(step) = step {
                stored += step;
                matrix += &stored.to_string();
                columns += &format!("|{level},{stored}");
            }
        }
        prop_assert_eq!(says(&matrix, Some("万m³")), says(&columns, Some("万m³")));
    }

    #[test]
    fn a_curve_is_the_same_in_any_unit_and_any_number_of_columns(
        steps in proptest::collection::vec(1..90_000_u32, 2..40),
        (unit, thousands) in proptest::sample::select(vec![("万m³", 1e1), ("亿立方米", 1e5_f64)]),
        pairs in 1..4_usize,
        is_titled in any::<bool>(),
    ) {
        let (mut stored, mut meant, mut cells) = (0.0, String::new(), Vec::new());
        for (level, step) in (50..).zip(steps) {
            stored += f64::from(step);
            meant += &format!("{level}={} ", stored / 1e3);
            cells.push(format!("{level},{}", stored / thousands));
        }
        let (title, heading) = if is_titled { (unit, "") } else { ("", unit) };
        let rows: Vec<_> = cells.chunks(pairs).map(|row| row.join(",")).collect();
        let headings = format!("水位,库容{heading},").repeat(pairs);
        prop_assert_eq!(says(&format!("库容表 {title}|{headings}|{}", rows.join("|")), None), meant);
    }
}
