//! One scrape by Prometheus (text format 0.0.4). Each starts empty, so that a peer that has left
//! takes its series with it.

use prometheus::{CounterVec, GaugeVec, Opts, Registry, TextEncoder};

/// The content type of the answer to a scrape.
pub const CONTENT_TYPE: &str = prometheus::TEXT_FORMAT;

/// The value of a label, and its count.
pub type Counted = (&'static str, u64);

/// Measured values that know their names.
pub trait Metrics: Default {
    /// Names every metric, whatever the values: the manual's list is the report of the default.
    /// Names begin with `weir_` and end in a base unit; those of counters end in `_total`.
    fn report(&self, scrape: &mut Scrape);
}

impl Metrics for () {
    fn report(&self, _: &mut Scrape) {}
}

/// A part that the node lacks names its metrics and gives them no series.
impl<M: Metrics> Metrics for Option<M> {
    fn report(&self, scrape: &mut Scrape) {
        if let Some(metrics) = self {
            return metrics.report(scrape);
        }
        let before = scrape.families.len();
        M::default().report(scrape);
        scrape.families.iter_mut().skip(before).for_each(|family| family.series.clear());
    }
}

pub trait MetricValue: Copy {
    /// `None` leaves the series out.
    fn number(self) -> Option<f64>;
}

impl MetricValue for f64 {
    fn number(self) -> Option<f64> {
        Some(self)
    }
}

impl MetricValue for u64 {
    fn number(self) -> Option<f64> {
        Some(self as f64)
    }
}

impl MetricValue for bool {
    fn number(self) -> Option<f64> {
        Some(self.into())
    }
}

impl<V: MetricValue> MetricValue for Option<V> {
    fn number(self) -> Option<f64> {
        self?.number()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MetricKind {
    /// A value that rises and falls.
    Gauge,
    /// A count since the node started.
    Counter,
}

/// One metric with all its series.
#[derive(Debug)]
pub struct Family {
    pub kind: MetricKind,
    pub name: String,
    pub help: String,
    pub labels: Vec<&'static str>,
    series: Vec<(Vec<String>, f64)>,
}

impl Family {
    fn register(&self, registry: &Registry) -> prometheus::Result<()> {
        let options = Opts::new(&self.name, &self.help);
        match self.kind {
            MetricKind::Gauge => {
                let gauge = GaugeVec::new(options, &self.labels)?;
                for (labels, value) in &self.series {
                    gauge.get_metric_with_label_values(labels)?.set(*value);
                }
                registry.register(Box::new(gauge))
            }
            MetricKind::Counter => {
                let counter = CounterVec::new(options, &self.labels)?;
                for (labels, value) in &self.series {
                    counter.get_metric_with_label_values(labels)?.inc_by(value.max(0.0));
                }
                registry.register(Box::new(counter))
            }
        }
    }
}

/// The metrics that have been reported so far.
#[derive(Debug, Default)]
pub struct Scrape {
    families: Vec<Family>,
}

impl Scrape {
    pub fn gauge(&mut self, name: &str, help: &str, value: impl MetricValue) {
        self.family(MetricKind::Gauge, name, help, [], [([], value)]);
    }

    pub fn counter(&mut self, name: &str, help: &str, value: impl MetricValue) {
        self.family(MetricKind::Counter, name, help, [], [([], value)]);
    }

    /// Adds a gauge with one series for each value of `label`.
    pub fn gauge_by(
        &mut self,
        name: &str,
        help: &str,
        label: &'static str,
        values: &[(&str, impl MetricValue)],
    ) {
        let series = values.iter().map(|&(word, value)| ([word], value));
        self.family(MetricKind::Gauge, name, help, [label], series);
    }

    /// Adds a counter with one series for each value of `label`.
    pub fn counter_by(
        &mut self,
        name: &str,
        help: &str,
        label: &'static str,
        values: &[(&str, impl MetricValue)],
    ) {
        let series = values.iter().map(|&(word, value)| ([word], value));
        self.family(MetricKind::Counter, name, help, [label], series);
    }

    /// Adds a metric with any number of labels.
    pub fn family<'a, const N: usize>(
        &mut self,
        kind: MetricKind,
        name: &str,
        help: &str,
        labels: [&'static str; N],
        series: impl IntoIterator<Item = ([&'a str; N], impl MetricValue)>,
    ) {
        let series = series
            .into_iter()
            .filter_map(|(words, value)| Some((words.map(String::from).into(), value.number()?)))
            .collect();
        let (name, help, labels) = (name.into(), help.into(), labels.into());
        self.families.push(Family { kind, name, help, labels, series });
    }

    /// Adds to the one metric that features share: each counts its own failed threads.
    pub fn thread_deaths(&mut self, deaths: &[Counted]) {
        let name = "weir_media_thread_deaths_total";
        let help = "Media threads that failed; all but trunk and video began anew.";
        let series = deaths.iter().map(|&(thread, count)| (vec![thread.into()], count as f64));
        match self.families.iter_mut().find(|family| family.name == name) {
            Some(family) => family.series.extend(series),
            None => self.counter_by(name, help, "thread", deaths),
        }
    }

    /// Includes those without a series, which the text leaves out.
    pub fn families(&self) -> &[Family] {
        &self.families
    }

    /// # Errors
    /// When a name is invalid or taken twice, which the test of the manual's list shows.
    pub fn text(&self) -> prometheus::Result<String> {
        let registry = Registry::new();
        self.families.iter().try_for_each(|family| family.register(&registry))?;
        TextEncoder::new().encode_to_string(&registry.gather())
    }
}
