//! Queues as Prometheus sees them. Each node tells of its own callers and agents, so sums over the
//! nodes count nobody twice.

use prometheus::{CounterVec, GaugeVec, IntCounterVec, IntGaugeVec, Opts, Registry};

use crate::media::Counted;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct QueueReading {
    pub number: String,
    pub waiting: u64,
    pub longest_wait_ms: u64,
    pub call_backs_owed: u64,
    /// By their fate.
    pub callers: Vec<Counted>,
    pub answered_in_time: u64,
    pub abandoned_short: u64,
    pub waited_ms: u64,
    /// By how the agent left them.
    pub handled: Vec<Counted>,
    pub handle_ms: u64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct QueuesReading {
    pub queues: Vec<QueueReading>,
    /// By status.
    pub agents: Vec<Counted>,
    /// Milliseconds, by what they were spent on.
    pub agent_time: Vec<Counted>,
}

type Figure = (&'static str, &'static str, fn(&QueueReading) -> u64);

const GAUGES: [Figure; 2] = [
    ("weir_queue_waiting", "Callers on the line at this node.", |one| one.waiting),
    ("weir_queue_call_backs_owed", "Callers who wait to be called.", |one| one.call_backs_owed),
];
const COUNTERS: [Figure; 2] = [
    ("weir_queue_answered_in_time_total", "Answered within the target.", |one| {
        one.answered_in_time
    }),
    ("weir_queue_abandoned_short_total", "Hung up within five seconds.", |one| one.abandoned_short),
];
const TIMES: [Figure; 2] = [
    ("weir_queue_wait_seconds_total", "Of callers whose wait is over.", |one| one.waited_ms),
    ("weir_queue_handle_seconds_total", "Talk, hold and wrap-up.", |one| one.handle_ms),
];

fn seconds(ms: u64) -> f64 {
    ms as f64 / 1_000.0
}

fn whole(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

pub(crate) fn queues(registry: &Registry, reading: &QueuesReading) -> prometheus::Result<()> {
    let all = || reading.queues.iter().map(|one| ([one.number.as_str()], one));
    for (name, help, read) in GAUGES {
        let gauge = IntGaugeVec::new(Opts::new(name, help), &["queue"])?;
        all().for_each(|(queue, one)| gauge.with_label_values(&queue).set(whole(read(one))));
        registry.register(Box::new(gauge))?;
    }
    for (name, help, read) in COUNTERS {
        let counter = IntCounterVec::new(Opts::new(name, help), &["queue"])?;
        all().for_each(|(queue, one)| counter.with_label_values(&queue).inc_by(read(one)));
        registry.register(Box::new(counter))?;
    }
    for (name, help, read) in TIMES {
        let counter = CounterVec::new(Opts::new(name, help), &["queue"])?;
        all().for_each(|(queue, one)| counter.with_label_values(&queue).inc_by(seconds(read(one))));
        registry.register(Box::new(counter))?;
    }
    let options = Opts::new("weir_queue_longest_wait_seconds", "Of callers on the line.");
    let longest = GaugeVec::new(options, &["queue"])?;
    let options = Opts::new("weir_queue_callers_total", "Callers, by how their wait ended.");
    let callers = IntCounterVec::new(options, &["queue", "fate"])?;
    let options = Opts::new("weir_queue_handled_total", "Calls, by how their agent left them.");
    let handled = IntCounterVec::new(options, &["queue", "ending"])?;
    for ([queue], one) in all() {
        longest.with_label_values(&[queue]).set(seconds(one.longest_wait_ms));
        for (counter, counted) in [(&callers, &one.callers), (&handled, &one.handled)] {
            counted
                .iter()
                .for_each(|(word, count)| counter.with_label_values(&[queue, word]).inc_by(*count));
        }
    }
    registry.register(Box::new(longest))?;
    registry.register(Box::new(callers))?;
    registry.register(Box::new(handled))?;
    agents(registry, reading)
}

fn agents(registry: &Registry, reading: &QueuesReading) -> prometheus::Result<()> {
    let agents = IntGaugeVec::new(Opts::new("weir_agents", "Agents of this site."), &["status"])?;
    reading
        .agents
        .iter()
        .for_each(|(word, count)| agents.with_label_values(&[word]).set(whole(*count)));
    registry.register(Box::new(agents))?;
    let options = Opts::new("weir_agent_seconds_total", "Time of this site's agents.");
    let time = CounterVec::new(options, &["state"])?;
    reading
        .agent_time
        .iter()
        .for_each(|(word, ms)| time.with_label_values(&[word]).inc_by(seconds(*ms)));
    registry.register(Box::new(time))
}
