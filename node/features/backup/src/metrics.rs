//! The metrics of the daily backup, second copies and restoring.

use weir_core::clock_and_random;
use weir_ops::{BackupCondition, CopyCounts, Counted, Metrics, Scrape};

use crate::copies::report::CopyMetrics;
use crate::state::BackupApi;

#[derive(Debug, Default)]
pub struct BackupMetrics {
    backup: BackupCondition,
    copies: CopyMetrics,
    is_restoring: bool,
}

impl Metrics for BackupMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "1 if the node's file sets up a daily backup.";
        scrape.gauge("weir_backup_configured", help, self.backup.is_configured);
        let help = "1 if the last backup failed, lacks a file, or found damage at its destination.";
        scrape.gauge("weir_backup_failed", help, self.backup.fault.is_some());
        let (age_s, bytes) = (self.backup.age_s, self.backup.age_s.map(|_| self.backup.bytes));
        scrape.gauge("weir_backup_age_seconds", "Since the last good backup was taken.", age_s);
        scrape.gauge("weir_backup_bytes", "What the last good backup holds.", bytes);
        let help = "What of this site has only one copy.";
        scrape.gauge_by("weir_copies_single", help, "kind", &by_kind(self.copies.single));
        let help = "What of this site is not at this node.";
        scrape.gauge_by("weir_copies_missing", help, "kind", &by_kind(self.copies.missing));
        let help = "1 while a new node fetches the earlier journals of its site.";
        scrape.gauge("weir_site_restoring", help, self.is_restoring);
    }
}

pub(crate) fn measure(api: &BackupApi) -> BackupMetrics {
    let status = api.backup.status();
    BackupMetrics {
        backup: status.condition(clock_and_random::wall()),
        copies: api.copies.metrics(&status),
        is_restoring: api.records.is_restoring(),
    }
}

fn by_kind(counts: CopyCounts) -> [Counted; 5] {
    [
        ("recording", counts.recordings),
        ("voicemail", counts.voicemail),
        ("fax", counts.faxes),
        ("picture", counts.pictures),
        ("setting", counts.settings),
    ]
}
