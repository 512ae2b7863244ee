//! Plays a world to the rules that ship: marks, the station's watch, alarms' records and the
//! escalation. It notes what people would see and hear.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use weir_model::directory::{Amount, Directory, Element, Level, read};
use weir_model::id::{ActivationId, RecordId, WallMs};
use weir_model::intent::AlarmAction;

use super::super::post::{Post, Written};
use super::super::{at, reading};
use super::judge::{Seen, SeenAlarm};
use super::world::{END, RainStyle, Report, STEP, World};
use crate::alarm::AlarmEvent;
use crate::escalation::{Escalator, was_spoken};
use crate::water::planted::WaterBug;
use crate::water::{Mark, Reading};

const DIRECTORY: &str = r#"
    site = [{ id = "R3", name_zh = "青峰", prefix = "5", class = "reservoir", nodes = [] }]
    person = [{ id = "lin", name = "林" }]
    escalation = [{ site = "R3", auto_start = ["blue", "red"] }]
    [[plan]]
    id = "P-30"
    name_zh = "蓝"
    name_en = "Blue"
    level = "blue"
    authority = ["commander"]
    step = [{ id = "wait", kind = "delay", s = 1 }]
    [[station]]
    id = "s"
    name = "青峰"
    site = "R3"
    limit = [
        { kind = "warning", value = 73, alarm = "blue", plan = "P-30" },
        { kind = "guarantee", value = 75, alarm = "red", plan = "P-30" },
        { kind = "evacuate", value = 50, period_min = 60, alarm = "red", plan = "P-30" },
    ]
"#;
static KNOWN: LazyLock<Directory> = LazyLock::new(|| read(DIRECTORY).unwrap());

struct Run<'a> {
    world: &'a World,
    post: Post,
    alarms: BTreeMap<RecordId, usize>,
    seen: Seen,
    runs: u128,
    minute: usize,
}

impl Run<'_> {
    fn now(&self) -> WallMs {
        at(self.world.clock(self.minute) as u64)
    }

    fn take(&mut self, report: &Report) {
        let (rain, span_min) = match self.world.rain_style {
            RainStyle::Counter => (Element::RainTotal, 0),
            _ => (Element::Rain, self.world.interval as u16),
        };
        let mark = if report.is_misdated { Mark::Clock } else { Mark::Good };
        let values = [
            (Element::Level, 0, report.level),
            (rain, span_min, report.rain),
            (Element::Voltage, 0, Some(12.6)),
        ];
        for (element, span_min, value) in values {
            if let Some(value) = value {
                self.post.take(Reading {
                    span_min,
                    mark,
                    ..reading(element, report.stamp as u64, value)
                });
            }
        }
    }

    fn look(&mut self, has_changed: bool) {
        for written in self.post.look(has_changed, self.now()) {
            match written {
                Written::Raised(id, alarm) => {
                    let mut limits = self.post.station.thresholds.iter();
                    self.alarms.insert(id, self.seen.alarms.len());
                    self.seen.alarms.push(SeenAlarm {
                        kind: alarm.kind,
                        limit: limits.position(|one| alarm.key.ends_with(&one.key())),
                        has_colour: alarm.level.is_some_and(|level| level >= Level::Blue),
                        text: alarm.text.en,
                        raised: self.minute,
                        ..SeenAlarm::default()
                    });
                }
                Written::Cleared(id) => {
                    self.seen.alarms[self.alarms[&id]].cleared = Some(self.minute)
                }
            }
        }
        let newest = self.post.shown.latest(Element::Level).map(|one| one.at);
        if newest > Some(self.now().plus_ms(600_000)) {
            self.seen.future_shown.push(self.minute);
        }
    }

    /// Calls that nobody takes ring until the next step.
    fn escalate(&mut self, now: WallMs) {
        let mut running = Vec::new();
        while self.post.open.iter().any(|(_, alarm)| alarm.acknowledged.is_none()) {
            let escalator = Escalator {
                site: &self.post.site,
                directory: &KNOWN,
                alarms: &self.post.open,
                running: &running,
                called_up: &[],
                has_telephones: true,
                now,
            };
            let Some(due) = escalator.next() else { return };
            self.runs += 1;
            let run = Some(ActivationId(self.runs.to_be_bytes()));
            running.extend(run);
            for id in due.alarms {
                self.post.write(
                    id,
                    now,
                    AlarmEvent::Escalated { stage: due.stage, run },
                    Vec::new(),
                );
                let seen = &mut self.seen.alarms[self.alarms[&id]];
                let AlarmAction::Call { text, .. } = &due.response.action else {
                    seen.plan = Some(self.minute);
                    continue;
                };
                seen.calls.push(self.minute);
                let is_spoken =
                    self.post.open.iter().any(|(one, alarm)| *one == id && was_spoken(text, alarm));
                if is_spoken && self.minute >= self.world.answers_from {
                    seen.acknowledged = Some(self.minute);
                    self.post.write(id, now, AlarmEvent::Acknowledged, Vec::new());
                }
            }
        }
    }

    fn step(&mut self) {
        let (world, minute) = (self.world, self.minute);
        let mut has_changed = minute == 0 || world.is_down(minute - STEP);
        if has_changed {
            self.post.restart();
        }
        for (limit, value) in self.post.station.thresholds.iter_mut().zip(world.limits_at(minute)) {
            let value = Amount::from_f64(value);
            has_changed |= std::mem::replace(&mut limit.value, value) != value;
        }
        self.look(has_changed);
        // A node that dies has stored and confirmed what came last, and not judged it.
        let dies = world.is_down(minute + STEP);
        let mut reports = world.reports.iter().filter(|one| one.arrives == minute).peekable();
        while let Some(report) = reports.next() {
            self.take(report);
            if !dies && (world.is_backlog_slow || reports.peek().is_none()) {
                self.look(true);
            }
        }
        if !dies {
            self.escalate(self.now());
            self.escalate(self.now().plus_ms(61_000));
        }
    }
}

pub(super) fn play(world: &World, planted: Option<WaterBug>) -> Seen {
    let mut post = Post::new(KNOWN.station("s").unwrap());
    post.watch.planted = planted;
    let mut run =
        Run { world, post, alarms: BTreeMap::new(), seen: Seen::default(), runs: 0, minute: 0 };
    for minute in (0..=END).step_by(STEP).filter(|minute| !world.is_down(*minute)) {
        run.minute = minute;
        run.step();
    }
    run.seen
}
