//! Readings, limits and estimates, against figures worked out by hand.

mod alarms;
mod post;
mod simulation;

use proptest::prelude::*;
use weir_model::codec::{decode, encode};
use weir_model::directory::{Amount, Element, Station, read};
use weir_model::id::WallMs;

use self::post::{Post, Written};
use super::*;

/// 2026-07-19 20:00 in Beijing.
const START_MS: u64 = 1_784_462_400_000;

fn station(more: &str) -> Station {
    let site =
        "[[site]]\nid = 'R3'\nname_zh = '青峰'\nprefix = '5'\nclass = 'reservoir'\nnodes = []";
    let text = format!(
        "{site}\n[[station]]\nid = 's'\nname = '青峰'\nsite = 'R3'\nstale_after_s = 1200\n{more}"
    );
    read(&text).unwrap().station("s").unwrap()
}

fn at(minute: u64) -> WallMs {
    WallMs(START_MS + minute * 60_000)
}

fn reading(element: Element, minute: u64, value: f64) -> Reading {
    Reading::new(element, at(minute), Amount::from_f64(value), ReadingSource::Station)
}

struct Gauge {
    post: Post,
}

impl Gauge {
    fn new(more: &str) -> Self {
        Self { post: Post::new(station(more)) }
    }

    fn take(&mut self, reading: Reading) -> Mark {
        self.post.take(reading)
    }

    /// The minute of each crossing, and "clear".
    fn judged(&mut self, minute: u64) -> String {
        let word = |written| match written {
            Written::Raised(_, alarm) => {
                format!("{} {}", alarm.kind, alarm.since.since(at(0)) / 60_000)
            }
            Written::Cleared(_) => "clear".into(),
        };
        self.post.look(true, at(minute)).into_iter().map(word).collect::<Vec<String>>().join(", ")
    }

    /// One value every ten minutes.
    fn follows(&mut self, element: Element, values: &[f64]) -> Vec<(u64, String)> {
        let step = |(minute, value): (u64, &f64)| {
            self.take(reading(element, minute, *value));
            Some((minute, self.judged(minute))).filter(|(_, words)| !words.is_empty())
        };
        (0..).step_by(10).zip(values).filter_map(step).collect()
    }
}

const FLOOD_LIMIT: &str = "limit = [{ kind = 'flood_limit', value = 72.5, alarm = 'blue' }]";

#[test]
fn a_level_that_wavers_around_a_limit_is_one_alarm() {
    let levels = [72.3, 72.5, 72.45, 72.55, 72.3, 72.6, 72.39, 72.3, 72.2, 72.1, 72.0, 72.7];
    let seen = Gauge::new(FLOOD_LIMIT).follows(Element::Level, &levels);
    let expected = [(10, "reading 10"), (90, "clear"), (110, "reading 110")];
    assert_eq!(seen, expected.map(|(minute, words)| (minute, words.to_owned())));
}

#[test]
fn a_site_that_gets_the_readings_late_names_the_same_crossing() {
    let mut late = Gauge::new(FLOOD_LIMIT);
    for (minute, level) in [(0, 72.3), (10, 72.5), (20, 72.3), (30, 72.8), (40, 72.45)] {
        late.take(reading(Element::Level, minute, level));
    }
    assert_eq!(late.judged(40), "reading 10");
}

#[test]
fn a_moved_station_rings_at_its_new_site_and_starts_no_plan_again() {
    let mut gauge = Gauge::new(FLOOD_LIMIT);
    let levels = [72.6, 72.0, 72.0, 72.0, 72.0, 72.0, 72.7];
    assert_eq!(gauge.follows(Element::Level, &levels).len(), 3);
    let standing = gauge.post.open.iter().find(|(_, one)| one.active().is_some()).unwrap().0;
    // A centre knows the former site's alarm, and hears of its end a little later.
    gauge.post.restart();
    gauge.post.watch.moved_here(at(65));
    assert_eq!(gauge.judged(65), "");
    gauge.post.write(standing, at(65), crate::alarm::AlarmEvent::Cleared, Vec::new());
    let mut stranger = Post::new(station(FLOOD_LIMIT));
    stranger.series = gauge.post.series.clone();
    stranger.watch.moved_here(at(65));
    for (mut post, has_changed) in [(gauge.post, false), (stranger, true)] {
        let written = post.look(has_changed, at(66));
        let [Written::Raised(id, alarm)] = &written[..] else {
            panic!("{} written", written.len())
        };
        assert!(*id != standing && alarm.is_stale && alarm.level.is_some(), "{alarm:?}");
        assert!(post.look(true, at(67)).is_empty());
    }
}

#[test]
fn stale_readings_raise_an_alarm_and_never_clear_one() {
    let mut gauge = Gauge::new(FLOOD_LIMIT);
    gauge.take(reading(Element::Level, 0, 72.6));
    assert_eq!(gauge.judged(3_000), "", "history");
    assert_eq!(gauge.judged(300), "reading 0");
    for minute in [10, 40] {
        gauge.take(reading(Element::Level, minute, 72.0));
    }
    assert_eq!(gauge.judged(300), "");
    gauge.take(reading(Element::Level, 290, 72.0));
    assert_eq!(gauge.judged(300), "clear");
}

#[test]
fn a_gauge_that_is_stuck_far_above_the_limits_is_reported_and_never_believed() {
    let levels = [72.0, 122.0, 72.1, 122.0, 122.0, 122.0, 72.2];
    let seen = Gauge::new(FLOOD_LIMIT).follows(Element::Level, &levels);
    let expected = [
        (10, "reading_doubted 10"),
        (20, "clear"),
        (30, "reading_doubted 30"),
        (50, "station_suspect 30"),
        (60, "clear, clear"),
    ];
    assert_eq!(seen, expected.map(|(minute, words)| (minute, words.to_owned())));
    assert_eq!(Gauge::new(FLOOD_LIMIT).take(reading(Element::Level, 0, 122.0)), Mark::Jump);
}

#[test]
fn a_person_who_reads_the_staff_confirms_a_sudden_rise() {
    let mut gauge = Gauge::new(FLOOD_LIMIT);
    assert_eq!(gauge.follows(Element::Level, &[70.0, 75.0]), [(10, "reading_doubted 10".into())]);
    gauge.take(Reading { source: ReadingSource::Typed, ..reading(Element::Level, 12, 75.1) });
    assert_eq!(gauge.judged(12), "reading 10, clear");
    assert_eq!(gauge.take(reading(Element::Level, 20, 75.4)), Mark::Good);
}

#[test]
fn a_limit_holds_in_its_season_only() {
    let season = |from: &str, to: &str| {
        let limit = FLOOD_LIMIT.replace(" }", &format!(", from = '{from}', to = '{to}' }}"));
        Gauge::new(&limit).follows(Element::Level, &[73.0]).len()
    };
    assert_eq!(
        [season("6-1", "7-19"), season("7月20日", "9-30"), season("11-1", "7-19")],
        [1, 0, 1]
    );
}

#[test]
fn rain_that_is_reported_in_three_ways_counts_once() {
    let mut series = Series::default();
    for step in 0..=12 {
        series.add(Reading { span_min: 5, ..reading(Element::Rain, step * 5, 2.0) });
        series.add(reading(Element::RainTotal, step * 5, 100.0 + 2.0 * step as f64));
    }
    series.add(Reading { span_min: 60, ..reading(Element::Rain, 60, 24.0) });
    let rain = Rainfall::new(&series);
    assert_eq!(
        [60, 30].map(|minutes| rain.within(minutes, at(60)).unwrap().to_f64()),
        [24.0, 12.0]
    );
}

#[test]
fn the_counter_of_the_day_begins_anew_at_eight() {
    // 07:00, 08:00 and 09:00.
    let counter = [(660, 40.0), (720, 46.0), (780, 50.0)];
    let series =
        counter.map(|(minute, mm)| reading(Element::RainToday, minute, mm)).into_iter().collect();
    assert_eq!(Rainfall::new(&series).within(120, at(780)).unwrap().to_f64(), 56.0);
}

#[test]
fn rain_and_rise_over_their_periods_raise_alarms() {
    let limit = "limit = [{ kind = 'evacuate', value = 30, period_min = 30, alarm = 'red' }]";
    let seen = Gauge::new(limit).follows(Element::RainTotal, &[0.0, 9.0, 18.0, 27.0, 39.0]);
    assert_eq!(seen, [(40, "reading 40".into())]);
    let limit = "limit = [{ kind = 'rise', value = 0.5, period_min = 20, alarm = 'yellow' }]";
    let seen = Gauge::new(limit).follows(Element::Level, &[70.0, 70.2, 70.4, 70.6, 70.9]);
    assert_eq!(seen, [(40, "reading 40".into())]);
}

const CLOUDBURST: &str =
    "limit = [{ kind = 'evacuate', value = 50, period_min = 60, alarm = 'red' }]";

#[test]
fn a_lost_report_hides_no_cloudburst_and_no_rise() {
    let mut rain = Gauge::new(CLOUDBURST);
    for (minute, total) in [(0, 100.0), (60, 100.0), (180, 260.0)] {
        rain.take(reading(Element::RainTotal, minute, total));
    }
    assert_eq!(rain.judged(180), "reading 180");
    let mut level =
        Gauge::new("limit = [{ kind = 'rise', value = 1, period_min = 60, alarm = 'red' }]");
    for (minute, value, verdict) in [(0, 70.0, ""), (120, 71.5, ""), (182, 73.5, "reading 182")] {
        level.take(reading(Element::Level, minute, value));
        assert_eq!(level.judged(minute), verdict);
    }
}

#[test]
fn a_counter_that_dips_is_no_rain_and_one_that_is_reset_counts_on() {
    let follows = |totals: &[f64]| Gauge::new(CLOUDBURST).follows(Element::RainTotal, totals);
    assert_eq!(follows(&[120.0, 120.0, 0.0, 0.0, 121.0, 122.0]), []);
    assert_eq!(follows(&[120.0, 0.0, 30.0, 60.0]), [(30, "reading 30".into())]);
}

#[test]
fn a_fresh_low_reading_raises_no_alarm_for_an_old_high_one() {
    let mut gauge = Gauge::new(FLOOD_LIMIT);
    gauge.take(reading(Element::Level, 0, 73.0));
    gauge.take(reading(Element::Level, 32 * 60, 72.0));
    assert_eq!(gauge.judged(32 * 60), "");
}

#[test]
fn a_forecast_above_a_limit_is_an_alarm_until_it_is_lowered() {
    let limit =
        "limit = [{ kind = 'check', element = 'forecast_level', value = 77.9, alarm = 'red' }]";
    let mut gauge = Gauge::new(limit);
    for (level, expected) in [(78.0, "reading 240"), (77.0, "clear")] {
        let forecast = reading(Element::ForecastLevel, 240, level);
        gauge.take(Reading { source: ReadingSource::Database, ..forecast });
        assert_eq!(gauge.judged(0), expected);
    }
}

#[test]
fn a_frame_that_comes_again_corrects_nothing_and_a_person_can_correct_back() {
    for (source, counts) in [(ReadingSource::Station, 73.6), (ReadingSource::Typed, 73.4)] {
        let mut series = Series::default();
        for level in [73.4, 73.6, 73.4] {
            series.add(Reading { source, ..reading(Element::Level, 0, level) });
        }
        assert_eq!(
            (series.all().len(), series.latest(Element::Level).unwrap().value.to_f64()),
            (2, counts)
        );
    }
}

#[test]
fn estimates_match_a_calculation_by_hand() {
    let station = station(
        "limit = [{ kind = 'crest', value = 79, alarm = 'none' }]\n\
         curve = [{ level = 70, storage = 10 }, { level = 74, storage = 18 }, { level = 78, \
         storage = 30 }]",
    );
    let levels =
        [(0, 72.0), (30, 72.3), (60, 72.9)].map(|(minute, m)| reading(Element::Level, minute, m));
    let series: Series = levels.into_iter().chain([reading(Element::Outflow, 60, 200.0)]).collect();
    let is_near = |found: Option<f64>, expected: f64| (found.unwrap() - expected).abs() < 1e-6;
    assert!(is_near(estimate::rise(&series), 0.9));
    assert_eq!(estimate::reached(&series, Amount::from_f64(74.7)), Some(at(180)));
    assert_eq!(estimate::reached(&series, Amount::from_f64(72.0)), None);
    assert_eq!(estimate::freeboard(&station, &series), Some(Amount::from_f64(6.1)));
    // 0.9 m are 1.8 million cubic metres, or 500 a second for an hour.
    assert!(is_near(estimate::inflow(&station, &series), 700.0));
    let after =
        |hours| estimate::level_after(&station, Amount::from_f64(72.9), 700.0, 200.0, hours);
    assert!(is_near(after(3), 74.0 + 3.2 / 3.0) && after(9).is_none());
}

fn readings() -> impl Strategy<Value = Vec<Reading>> {
    let one = (0..3_usize, 0..6_u64, -3..3_i32, 0..3_u16, any::<bool>()).prop_map(
        |(element, minute, value, revision, is_marked)| Reading {
            revision,
            mark: if is_marked { Mark::Jump } else { Mark::Good },
            ..reading(
                [Element::Level, Element::Rain, Element::RainTotal][element],
                minute * 7,
                f64::from(value) * 0.31,
            )
        },
    );
    proptest::collection::vec(one, 0..40)
}

proptest! {
    #[test]
    fn nodes_that_merge_in_any_order_store_the_same_bytes(
        (one, other) in readings()
            .prop_flat_map(|all| (Just(all.clone()), Just(all).prop_shuffle())),
    ) {
        let [one, other] = [one, other].map(|all| {
            let mut series = Series::default();
            all.into_iter().for_each(|reading| drop(series.merge(reading)));
            series
        });
        let bytes = encode(&ReadingBlock::new(one.all())).unwrap();
        prop_assert_eq!(&bytes, &encode(&ReadingBlock::new(other.all())).unwrap());
        let read: Series = decode::<ReadingBlock>(&bytes).unwrap().readings().collect();
        prop_assert_eq!(read, one);
    }

    #[test]
    fn a_damaged_block_is_refused_or_read_without_a_panic(all in readings(), at: usize, byte: u8) {
        let mut bytes = encode(&ReadingBlock::new(&all)).unwrap();
        let at = at % bytes.len();
        bytes[at] = byte;
        if let Ok(block) = decode::<ReadingBlock>(&bytes) {
            DaySummary::new(&block.readings().collect(), Day::of(WallMs(START_MS)), 1);
        }
    }
}
