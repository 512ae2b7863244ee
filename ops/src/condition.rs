//! What runs out or goes missing while everything still works: room on the disk, certificates,
//! telephones and loudspeakers. It refuses to judge: alerts do.

use prometheus::{Gauge, GaugeVec, Opts, Registry};

use crate::backup::{BackupCondition, backup};

#[derive(Debug, Clone, Default, PartialEq)]
pub struct ConditionReading {
    /// Free and total bytes where the data folder is; `None`: the disk does not say.
    pub disk: Option<(u64, u64)>,
    /// When each certificate of the node ends, in seconds since 1970; 0 once it has.
    pub certificates: Vec<(&'static str, u64)>,
    /// Devices that have a password and are not registered, by kind, at the node that serves them.
    pub unregistered: Vec<(&'static str, u64)>,
    pub backup: BackupCondition,
    /// What the node's clock shows, in seconds since 1970.
    pub clock_s: u64,
}

pub(crate) fn condition(
    registry: &Registry,
    reading: &ConditionReading,
) -> Result<(), prometheus::Error> {
    if let Some((free, size)) = reading.disk {
        for (name, help, bytes) in [
            ("weir_disk_free_bytes", "Left for the node on the disk of its data folder.", free),
            ("weir_disk_size_bytes", "Size of that disk.", size),
        ] {
            let gauge = Gauge::new(name, help)?;
            gauge.set(float(bytes));
            registry.register(Box::new(gauge))?;
        }
    }
    backup(registry, &reading.backup)?;
    let clock = Gauge::new("weir_clock_timestamp_seconds", "The node's clock, as a Unix time.")?;
    clock.set(float(reading.clock_s));
    registry.register(Box::new(clock))?;
    let name = "weir_certificate_expiry_timestamp_seconds";
    let help = "When the certificate ends, as a Unix time; 0 once it has.";
    gauge_by_word(registry, name, help, "certificate", &reading.certificates)?;
    let help = "Devices of the site that have a password and are not registered.";
    gauge_by_word(registry, "weir_devices_unregistered", help, "kind", &reading.unregistered)
}

fn gauge_by_word(
    registry: &Registry,
    name: &str,
    help: &str,
    label: &str,
    values: &[(&'static str, u64)],
) -> Result<(), prometheus::Error> {
    let gauge = GaugeVec::new(Opts::new(name, help), &[label])?;
    for (word, value) in values {
        gauge.with_label_values(&[word]).set(float(*value));
    }
    registry.register(Box::new(gauge))
}

#[expect(clippy::cast_precision_loss, reason = "bytes and seconds below 2^53 are exact")]
fn float(value: u64) -> f64 {
    value as f64
}
