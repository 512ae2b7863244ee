//! The alarms in a hand-over (交接班): one line for a station, however many levels it has crossed.

use std::cmp::Reverse;

use weir_dispatch::alarm::{Alarm, RaisedAlarm};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Level;
use weir_model::id::{RecordId, SiteId, StationId, WallMs};

/// An alarm, and the lower levels and ended crossings of its station that it stands for.
#[derive(Clone, Copy)]
pub struct AlarmLine<'a> {
    alarm: &'a Alarm,
    pub raised: &'a RaisedAlarm,
    /// The newest of them names the line, so a signer is shown one that came while he read.
    pub newest: (WallMs, RecordId),
    lower_unacknowledged: usize,
    repeats_unacknowledged: usize,
}

impl<'a> AlarmLine<'a> {
    /// The station and the level of an alarm that lasts.
    fn high_water(&self) -> Option<(&'a StationId, Level)> {
        let cause = &self.raised.cause;
        cause.station.as_ref().zip(cause.level).filter(|_| self.alarm.cleared().is_none())
    }

    /// An alarm that has ended never stands for one that lasts.
    fn covers(&self, other: &Self) -> bool {
        let (own, lower) = (&self.raised.cause, &other.raised.cause);
        let is_repeat = own.level == lower.level
            && self.raised.kind == other.raised.kind
            && other.alarm.cleared().is_some()
            && (self.alarm.cleared().is_none() || self.newest > other.newest);
        own.station.is_some()
            && own.station == lower.station
            && lower.level.is_some()
            && (own.level > lower.level || is_repeat)
            && (self.alarm.cleared().is_none() || other.alarm.cleared().is_some())
    }

    /// What is unacknowledged comes first, since a long text is cut.
    pub fn text(&self) -> BilingualText {
        let BilingualText { mut zh, mut en } = self.raised.text.clone();
        if let count @ 1.. = self.lower_unacknowledged {
            zh = format!("（另有 {count} 条较低级别告警未确认）{zh}");
            en = format!("({count} more of a lower level not acknowledged) {en}");
        }
        if let count @ 1.. = self.repeats_unacknowledged {
            zh = format!("（同级别另有 {count} 次未确认）{zh}");
            en = format!("({count} more of this level not acknowledged) {en}");
        }
        if self.alarm.cleared().is_some() && self.raised.cause.gravity().is_some() {
            zh = format!("（已结束，未确认）{zh}");
            en = format!("(ended, not acknowledged) {en}");
        } else if self.alarm.acknowledged.is_none() {
            (zh, en) = (format!("（未确认）{zh}"), format!("(not acknowledged) {en}"));
        }
        BilingualText { zh, en }
    }
}

/// A site's alarms and the high water that lasts at the sites below it, with each station's levels
/// folded into the gravest. Those that last come first, and among them the gravest.
pub fn alarm_lines<'a>(
    alarms: &'a [(RecordId, Alarm)],
    site: &SiteId,
    is_below: impl Fn(&SiteId) -> bool,
) -> Vec<AlarmLine<'a>> {
    let all = alarms.iter().filter_map(|(id, alarm)| {
        let raised = alarm.raised.as_ref()?;
        Some(AlarmLine {
            alarm,
            raised,
            newest: (raised.at, *id),
            lower_unacknowledged: 0,
            repeats_unacknowledged: 0,
        })
    });
    let (mut listed, others): (Vec<_>, Vec<_>) = all.partition(|one| one.raised.site == *site);
    for other in others.into_iter().filter(|one| is_below(&one.raised.site)) {
        // A station that reports to two sites has the same alarm at both.
        if other
            .high_water()
            .is_some_and(|it| listed.iter().all(|one| one.high_water() != Some(it)))
        {
            listed.push(other);
        }
    }
    let (covered, mut lines): (Vec<_>, Vec<_>) =
        listed.iter().copied().partition(|one| listed.iter().any(|other| other.covers(one)));
    for lower in covered {
        if let Some(line) = lines.iter_mut().find(|line| line.covers(&lower)) {
            line.newest = line.newest.max(lower.newest);
            let count = match line.raised.cause.level == lower.raised.cause.level {
                true => &mut line.repeats_unacknowledged,
                false => &mut line.lower_unacknowledged,
            };
            *count += usize::from(lower.alarm.acknowledged.is_none());
        }
    }
    lines.sort_by_key(|line| (line.alarm.cleared().is_some(), Reverse(line.raised.cause.level)));
    lines
}

#[cfg(test)]
mod tests {
    use weir_dispatch::alarm::AlarmCause;
    use weir_dispatch::alarm::AlarmEvent::{self, Acknowledged, Cleared, Raised};
    use weir_model::directory::Level::{Blue, Orange, Red, Yellow};
    use weir_model::id::NodeId;
    use weir_model::record::{RecordEntry, RecordState};

    use super::*;

    /// The key and the text of each line, for alarms that were raised in this order.
    fn lines(alarms: &[(u8, Level, &[AlarmEvent])]) -> Vec<String> {
        lines_at("R3", alarms)
    }

    /// The alarms are those of R3, which reports to HQ.
    fn lines_at(reader: &str, alarms: &[(u8, Level, &[AlarmEvent])]) -> Vec<String> {
        let site: SiteId = "R3".parse().unwrap();
        let alarms = alarms.iter().zip(0u8..).map(|(&(station, level, later), nth)| {
            let station = Some(format!("006231010{station}").parse().unwrap());
            let cause = AlarmCause { station, level: Some(level), ..AlarmCause::default() };
            let (mut alarm, at) = (Alarm::default(), WallMs(nth.into()));
            for event in [Raised { kind: "limit".into(), cause }].iter().chain(later).cloned() {
                let (who, texts) = ("li".parse().ok(), vec![format!("{level:?}")]);
                let (node, site) = (NodeId(1), site.clone());
                alarm.fold(RecordEntry { node, site, at, who, event, texts });
            }
            (RecordId([nth; 16]), alarm)
        });
        let alarms: Vec<_> = alarms.collect();
        let lines = alarm_lines(&alarms, &reader.parse().unwrap(), |_| reader == "HQ");
        lines.iter().map(|line| format!("{} {}", line.newest.1.0[0], line.text().zh)).collect()
    }

    #[test]
    fn the_levels_of_a_station_are_one_line_that_counts_the_unacknowledged() {
        let seen = &[Acknowledged];
        assert_eq!(lines(&[(1, Blue, seen), (1, Red, &[])]), ["1 （未确认）Red"]);
        assert_eq!(
            lines(&[(1, Blue, &[]), (1, Yellow, &[]), (1, Red, seen), (2, Blue, &[])]),
            ["2 （另有 2 条较低级别告警未确认）Red", "3 （未确认）Blue"]
        );
    }

    #[test]
    fn a_centre_hands_over_the_high_water_of_its_sites_with_the_gravest_first() {
        let seen = &[Acknowledged][..];
        let night = [
            (1, Blue, seen),
            (2, Orange, seen),
            (2, Red, seen),
            (2, Red, seen),
            (3, Red, &[Cleared]),
        ];
        assert_eq!(lines_at("HQ", &night), ["2 Red", "0 Blue"]);
        assert_eq!(lines_at("R4", &night), [""; 0]);
    }

    #[test]
    fn a_level_that_has_ended_hides_none_that_lasts() {
        assert_eq!(
            lines(&[(1, Blue, &[]), (1, Orange, &[Cleared]), (1, Red, &[Cleared])]),
            ["0 （未确认）Blue", "2 （已结束，未确认）（另有 1 条较低级别告警未确认）Red"]
        );
    }

    #[test]
    fn a_level_that_was_crossed_three_times_is_one_line() {
        let ended = (1, Orange, &[Cleared][..]);
        assert_eq!(
            lines(&[ended, ended, (1, Orange, &[])]),
            ["2 （未确认）（同级别另有 2 次未确认）Orange"]
        );
        assert_eq!(lines(&[ended; 3]), ["2 （已结束，未确认）（同级别另有 2 次未确认）Orange"]);
    }

    #[test]
    fn alarms_that_last_come_before_those_that_have_ended() {
        assert_eq!(
            lines(&[(1, Red, &[Cleared]), (2, Blue, &[Acknowledged])]),
            ["1 Blue", "0 （已结束，未确认）Red"]
        );
    }

    #[test]
    fn a_new_lower_level_has_to_be_read_before_signing() {
        assert_eq!(lines(&[(1, Red, &[])]), ["0 （未确认）Red"]);
        assert_eq!(
            lines(&[(1, Red, &[]), (1, Blue, &[])]),
            ["1 （未确认）（另有 1 条较低级别告警未确认）Red"]
        );
    }
}
