//! What of this site has only one copy, and what is missing at this node, for people and metrics.

use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_core::files::places::CopyPlaces;
use weir_core::files::site_files::{FileKind, lock};
use weir_core::sites::budget::DAY_MS;
use weir_model::cluster::keepers::CopyAllowance;
use weir_ops::CopyCounts;
use weir_ops::doctor::{CopiesSnapshot, CopyObstacle};

use super::Copies;
use super::inventory::DatedFile;
use crate::service::status::BackupStatus;

/// What is on its way is not worth a warning for so long.
const COPY_DELAY: Duration = Duration::from_secs(30);
/// What is lost for good stays in the list, and is no longer warned of at this age.
const WARNED_AGE_MS: u64 = 184 * DAY_MS;
const LISTED_FILES_MAX: usize = 10_000;

#[derive(Debug, Default)]
pub(crate) struct CopyMetrics {
    pub(crate) single: CopyCounts,
    pub(crate) missing: CopyCounts,
}

/// One file, as `weir copy list` prints it.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct FileAnswer {
    /// `recording`, `voicemail`, `fax`, `picture` or `footage`.
    pub(crate) kind: String,
    /// A recording's id; else the file's SHA-256.
    pub(crate) id: String,
    pub(crate) made_unix_ms: u64,
    pub(crate) bytes: u64,
    /// Whether another node is known to have it.
    pub(crate) elsewhere: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct CopiesAnswer {
    /// The site to which files are sent.
    pub(crate) files_to: Option<String>,
    /// The sites that keep the sealed settings.
    pub(crate) settings_to: Vec<String>,
    /// Settings and secrets that no other site has.
    pub(crate) single_settings: u64,
    /// This disk is new, and has yet to hear from a site that keeps its settings.
    pub(crate) awaits_settings: bool,
    /// The newest first.
    pub(crate) single: Vec<FileAnswer>,
    pub(crate) missing: Vec<FileAnswer>,
}

fn describe(((made, file), elsewhere): (DatedFile, bool)) -> FileAnswer {
    let id = match file.kind {
        FileKind::Recording(blob) => blob.record.to_string(),
        _ => file.sha256.to_string(),
    };
    FileAnswer {
        kind: file.kind.word().into(),
        id,
        made_unix_ms: made.0,
        bytes: file.bytes,
        elsewhere,
    }
}

fn count(files: impl IntoIterator<Item = DatedFile>, settings: u64) -> CopyCounts {
    let mut counts = CopyCounts { settings, ..CopyCounts::default() };
    for (_, file) in files {
        *match file.kind {
            FileKind::Recording(_) => &mut counts.recordings,
            FileKind::Voicemail => &mut counts.voicemail,
            FileKind::Fax => &mut counts.faxes,
            FileKind::Picture | FileKind::Footage(_) | FileKind::Attachment => &mut counts.pictures,
        } += 1;
    }
    counts
}

fn obstacle(places: &CopyPlaces) -> CopyObstacle {
    if places.is_only_node() {
        return CopyObstacle::OnlyNode;
    }
    let Some(keeper) = places.keeper.as_ref().filter(|_| places.keeper_node.is_some()) else {
        return if places.is_upgraded { CopyObstacle::NoKeeper } else { CopyObstacle::NotUpgraded };
    };
    match keeper.allowance {
        CopyAllowance::Nothing => CopyObstacle::PaidWay(keeper.site.to_string()),
        CopyAllowance::BytesPerDay(_) => CopyObstacle::Allowance(keeper.site.to_string()),
        CopyAllowance::Unlimited => CopyObstacle::Behind(keeper.site.to_string()),
    }
}

impl Copies {
    pub(crate) fn list(&self) -> CopiesAnswer {
        let (places, now) = (self.files.places(), Instant::now());
        let (settings, inventory) = (lock(&self.settings).clone(), lock(&self.inventory));
        let single = inventory.single(Duration::ZERO, now).into_iter().map(|file| (file, false));
        let missing = inventory.missing(Duration::ZERO, now).into_iter();
        let keepers = places.settings_keepers.iter().filter_map(|node| self.sites.site_of(*node));
        CopiesAnswer {
            files_to: places.receiving_site().map(|site| site.to_string()),
            settings_to: keepers.map(|site| site.to_string()).collect(),
            single_settings: settings.single.map_or(0, |(count, _)| count),
            awaits_settings: settings.is_awaited,
            single: single.take(LISTED_FILES_MAX).map(describe).collect(),
            missing: missing.take(LISTED_FILES_MAX).map(describe).collect(),
        }
    }

    /// Whether the daily backup is the second copy, as no other node exists that could keep one.
    pub fn relies_on(&self, backup: &BackupStatus) -> bool {
        self.files.places().is_only_node() && backup.is_second_copy(clock_and_random::wall())
    }

    /// Without what is likely to be on its way, and what is left to the backup.
    pub(crate) fn metrics(&self, backup: &BackupStatus) -> CopyMetrics {
        let all = self.counts();
        match self.relies_on(backup) {
            true => CopyMetrics { single: CopyCounts::default(), ..all },
            false => all,
        }
    }

    fn counts(&self) -> CopyMetrics {
        let (places, now, wall) = (self.files.places(), Instant::now(), clock_and_random::wall());
        let has_partner = !places.partners.is_empty();
        let patience =
            |has_place: bool| if has_place || has_partner { COPY_DELAY } else { Duration::ZERO };
        let files_age = patience(places.keeper_node.is_some() && places.receiving_site().is_some());
        let has_keepers = !places.settings_keepers.is_empty();
        let (settings, inventory) = (lock(&self.settings).clone(), lock(&self.inventory));
        // A partner has them all; that is enough where there is no other site.
        let single = settings.single.filter(|(_, since)| {
            since.elapsed() >= patience(has_keepers) && (has_keepers || !has_partner)
        });
        let missing = inventory.missing(files_age, now).into_iter().map(|(file, _)| file);
        CopyMetrics {
            single: count(inventory.single(files_age, now), single.map_or(0, |(count, _)| count)),
            missing: count(
                missing.filter(|(made, _)| wall.since(*made) < WARNED_AGE_MS),
                settings.lost,
            ),
        }
    }

    pub fn snapshot(&self, backup: &BackupStatus) -> CopiesSnapshot {
        let CopyMetrics { single, missing } = self.metrics(backup);
        let settings = lock(&self.settings).clone();
        CopiesSnapshot {
            single,
            missing,
            obstacle: obstacle(&self.files.places()),
            awaits_settings: settings.is_awaited && self.sites.began.elapsed() >= COPY_DELAY,
            returned: settings.returned,
        }
    }
}
