//! Hourly reports (34H) as different makers time and fill them, and the base of their levels.

use weir_dispatch::water::{Rainfall, Reading, ReadingSource, Series};
use weir_gauges::sl651::{HourHabit, LevelBase, Observation, PlacedLevels, Report};
use weir_model::directory::{Amount, Element, Station, read};
use weir_model::id::WallMs;

use super::frames::{frame, wrapped};

/// One station's frames of 19 July, and what is stored of them.
#[derive(Default)]
struct Gauge {
    station: Station,
    habit: HourHabit,
    base: LevelBase,
    series: Series,
}

impl Gauge {
    fn with(keys: &str) -> Self {
        let file = format!(
            "site = [{{ id = 'R3', name_zh = '青峰', prefix = '5', class = 'headquarters', \
             nodes = [] }}]\n[[station]]\nid = 's'\nname = '站'\nsite = 'R3'\n{keys}"
        );
        Self { station: read(&file).unwrap().station("s").unwrap(), ..Self::default() }
    }

    /// `@0630` in `body` is a time of observation.
    fn sends(&mut self, sent: &str, body: &str) -> PlacedLevels {
        let body = body.replace('@', "F0F0260719").replace(' ', "");
        let body = format!("0001260719{sent}05F1F1006231010348{body}");
        let frame = frame(&wrapped("34", "02", &body, "03"));
        let report = Report::read_next(&frame, &frame.body, &mut self.habit);
        assert!(report.is_whole, "{report:?}");
        let known = (&self.station, &self.series);
        let placed = self.base.place(known, &report.relative, &report.observations);
        for one in placed.levels.iter().chain(&report.observations) {
            let Observation { element, at, span_min, value, .. } = *one;
            let reading = Reading::new(element, at.wall(8 * 3_600), value, ReadingSource::Station);
            self.series.add(Reading { span_min, ..reading });
        }
        placed
    }

    /// The first and the last value that is not zero, and how many there are.
    fn stored(&self, element: Element) -> String {
        let shown = |one: &Reading| {
            let minute = (one.at.0 / 60_000 + 8 * 60) % 1_440;
            format!("{:02}:{:02} {}", minute / 60, minute % 60, one.value)
        };
        let all = self.series.counted(element).filter(|one| one.value != Amount::ZERO);
        match all.map(shown).collect::<Vec<_>>().as_slice() {
            [] => "none".into(),
            all => format!("{} to {}, {}", all[0], all[all.len() - 1], all.len()),
        }
    }

    fn rain_mm(&self) -> f64 {
        Rainfall::new(&self.series).between(WallMs(0), WallMs(u64::MAX)).unwrap().to_f64()
    }
}

fn rain(parts: &[(&str, usize)]) -> String {
    format!("F460{}", parts.iter().map(|(slot, count)| slot.repeat(*count)).collect::<String>())
}

fn levels(slot: &str) -> String {
    format!("F5C0{}", slot.repeat(12))
}

#[test]
fn the_rain_of_a_begun_hour_counts_once_however_it_is_timed_and_filled() {
    let whole = rain(&[("1E", 6), ("00", 6)]);
    for filling in ["FF", "00"] {
        for (begun_at, sent, whole_at) in
            [("0630", "0630", "0700"), ("0632", "0632", "0700"), ("0605", "0630", "0605")]
        {
            let mut gauge = Gauge::default();
            gauge.sends(sent, &format!("@{begun_at}{}", rain(&[("1E", 6), (filling, 6)])));
            assert_eq!(gauge.stored(Element::Rain), "06:05 3 to 06:30 3, 6", "{begun_at}");
            gauge.sends("0700", &format!("@{whole_at}{whole}"));
            assert_eq!(gauge.stored(Element::Rain), "06:05 3 to 06:30 3, 6", "{begun_at}");
            assert_eq!(gauge.rain_mm(), 18.0);
        }
    }
}

#[test]
fn a_station_that_always_sends_the_last_sixty_minutes_counts_once_too() {
    let mut gauge = Gauge::default();
    gauge.sends("0630", &format!("@0630{}", rain(&[("00", 6), ("1E", 6)])));
    gauge.sends("0700", &format!("@0700{}", rain(&[("1E", 6), ("00", 6)])));
    gauge.sends("0720", &format!("@0720{}", rain(&[("1E", 2), ("00", 10)])));
    assert_eq!(gauge.stored(Element::Rain), "06:05 3 to 06:30 3, 6");
}

#[test]
fn the_sending_time_tells_whether_an_hour_is_timed_by_its_first_value_or_its_last() {
    let hour = format!("{}{}", rain(&[("0A", 12)]), levels("0B54"));
    for (timed, first, last) in
        [("0600", "06:00", "06:55"), ("0605", "06:05", "07:00"), ("0700", "06:05", "07:00")]
    {
        let mut gauge = Gauge::default();
        gauge.sends("0700", &format!("@{timed}{hour} @0700 392300729000"));
        assert_eq!(gauge.stored(Element::Rain), format!("{first} 1 to {last} 1, 12"));
        let count = if last == "07:00" { 12 } else { 13 };
        assert_eq!(gauge.stored(Element::Level), format!("{first} 729 to 07:00 729, {count}"));
    }
}

#[test]
fn hours_that_were_saved_up_are_timed_as_the_station_always_times_them() {
    let hour = rain(&[("0A", 12)]);
    for (hours, stored) in [
        (["0400", "0500", "0600", "0700"], "03:05 1 to 07:00 1, 48"),
        (["0300", "0400", "0500", "0600"], "03:00 1 to 06:55 1, 48"),
    ] {
        let mut gauge = Gauge::default();
        for (timed, sent) in hours.into_iter().zip(["0400", "0700", "0700", "0700"]) {
            gauge.sends(sent, &format!("@{timed}{hour}"));
        }
        assert_eq!(gauge.stored(Element::Rain), stored);
    }
}

const LIMIT: &str = "limit = [{ kind = 'design', value = 730, alarm = 'orange' }]";

#[test]
fn relative_levels_wait_for_their_base_and_never_become_the_series() {
    let mut gauge = Gauge::with(LIMIT);
    assert_eq!(gauge.sends("0700", &format!("@0700{}", levels("0B54"))).left_out, 12);
    assert_eq!(gauge.stored(Element::Level), "none");
    gauge.sends("0701", "@0700 392300728996");
    assert_eq!(gauge.stored(Element::Level), "06:05 729 to 07:00 728.996, 12");
    gauge.sends("0800", &format!("@0800{}", levels("0BEA")));
    assert_eq!(gauge.stored(Element::Level), "06:05 729 to 08:00 730.5, 24");
}

#[test]
fn a_base_that_is_set_counts_and_an_assumed_one_is_told() {
    let hour = format!("@0700{}", levels("0B54"));
    let mut set = Gauge::with(&format!("level_base = 700\n{LIMIT}"));
    assert!(!set.sends("0700", &hour).is_assumed);
    assert_eq!(set.stored(Element::Level), "06:05 729 to 07:00 729, 12");
    let mut lowland = Gauge::with(&LIMIT.replace("730", "31"));
    assert!(lowland.sends("0700", &hour).is_assumed);
    assert_eq!(lowland.stored(Element::Level), "06:05 29 to 07:00 29, 12");
}

#[test]
fn one_wrong_level_does_not_move_the_base_and_a_new_base_is_learnt_from_two() {
    let mut gauge = Gauge::default();
    let mut report = |at: &str, level: &str| {
        let placed = gauge.sends(at, &format!("@{at}{}3923{level}", levels("0B54")));
        (placed.left_out, placed.levels.last().map(|one| one.value.to_f64()))
    };
    assert_eq!(report("0100", "00729000"), (0, Some(729.0)));
    assert_eq!(report("0200", "00779000"), (12, None));
    assert_eq!(report("0300", "00729000"), (0, Some(729.0)));
    assert_eq!(report("0400", "00728000"), (12, None));
    assert_eq!(report("0500", "00728000"), (0, Some(728.0)));
}
