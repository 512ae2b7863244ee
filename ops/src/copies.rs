//! What has only one copy, and what is missing, as Prometheus sees it.

use prometheus::{IntGaugeVec, Opts, Registry};

/// Things of this node's site, by kind.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CopyCounts {
    /// Their parts are counted.
    pub recordings: u64,
    pub voicemail: u64,
    pub faxes: u64,
    pub pictures: u64,
    /// Entries of the site's tables, and files with secrets.
    pub settings: u64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CopyMetrics {
    pub single: CopyCounts,
    pub missing: CopyCounts,
}

pub(crate) fn copies(registry: &Registry, reading: &CopyMetrics) -> prometheus::Result<()> {
    for (name, help, counts) in [
        ("weir_copies_single", "What of this site has only one copy.", reading.single),
        ("weir_copies_missing", "What of this site is not at this node.", reading.missing),
    ] {
        let gauge = IntGaugeVec::new(Opts::new(name, help), &["kind"])?;
        for (kind, count) in [
            ("recording", counts.recordings),
            ("voicemail", counts.voicemail),
            ("fax", counts.faxes),
            ("picture", counts.pictures),
            ("setting", counts.settings),
        ] {
            gauge.with_label_values(&[kind]).set(i64::try_from(count).unwrap_or(i64::MAX));
        }
        registry.register(Box::new(gauge))?;
    }
    Ok(())
}
