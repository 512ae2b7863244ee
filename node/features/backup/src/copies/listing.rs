//! Which files a site has, as its records and its lists of voicemail name them. Records may arrive
//! long after the start, so the table is read again whenever it has changed.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tokio::time::sleep;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::files::footage::PinnedPart;
use weir_core::files::site_files::{FAXES_MAX_BYTES, FileKind, SiteFile, lock};
use weir_core::sites::budget::DAY_MS;
use weir_core::wakeup::Wakeup;
use weir_media::recording::Recording;
use weir_model::id::{RecordId, WallMs};
use weir_model::record::RecordState;
use weir_patrols::attachments;
use weir_recordings::service::transfer::part_file;
use weir_rules::fax::Fax;
use weir_rules::incident::Incident;

use super::Copies;
use super::inventory::DatedFile;

const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// Even without a change: a file may have been set aside as damaged.
const WHOLE_LOOK_INTERVAL: Duration = Duration::from_secs(900);
/// After a look the node pauses so many times as long as the look took.
const PAUSE_FACTOR: u32 = 10;
const WHOLE_PAUSE_FACTOR: u32 = 100;
/// Records that a quick look reads, and that a whole one reads at a time.
const NEWEST_RECORDS_MAX: usize = 128;
const PAGE_RECORDS_MAX: usize = 8_192;
const RECORDS_MAX: usize = 500_000;
/// Half of what a node keeps, so that what it removes for room is not fetched again.
const FAXES_MAX: usize = 5_000;

#[derive(Debug, Clone, Copy)]
enum FileSource {
    Recordings,
    Faxes,
    Incidents,
    PatrolReports,
}

/// When one kind of record was last read. The counts are those of the table's changes.
struct SourceCursor {
    source: FileSource,
    newest_read: Option<u64>,
    all_read: Option<(u64, Instant)>,
    /// No look at all records begins before then.
    pauses_until: Instant,
}

impl SourceCursor {
    fn whole_look_due(&self, count: u64) -> Instant {
        match self.all_read {
            Some((read, at)) if read == count => self.pauses_until.max(at + WHOLE_LOOK_INTERVAL),
            _ => self.pauses_until,
        }
    }
}

impl FileSource {
    const ALL: [Self; 4] = [Self::Recordings, Self::Faxes, Self::Incidents, Self::PatrolReports];

    /// The kind of its records, and that of their files.
    fn kinds(self) -> (&'static str, &'static str) {
        match self {
            Self::Recordings => (Recording::KIND, "recording"),
            Self::Faxes => (Fax::KIND, FileKind::Fax.word()),
            Self::Incidents => (Incident::KIND, FileKind::Picture.word()),
            Self::PatrolReports => (attachments::RECORD_KIND, FileKind::Attachment.word()),
        }
    }
}

impl Copies {
    /// Keeps the inventory current, for ever.
    pub(crate) async fn follow_records(&self) {
        let Ok(table) = self.recordings.records.table() else { return };
        let (changes, pauses_until) = (table.changes(), Instant::now());
        let mut cursors = FileSource::ALL.map(|source| SourceCursor {
            source,
            newest_read: None,
            all_read: None,
            pauses_until,
        });
        let mut voicemail = self.tables.as_ref().map(|tables| (tables, tables.changes()));
        let mut voicemail_due = Instant::now();
        let mut pinned = self.files.footage.pinned.subscribe();
        pinned.mark_changed();
        let mut wakeup = Wakeup::new(LOOK_INTERVAL).on(changes.clone()).on(pinned.clone());
        if let Some((_, changes)) = &voicemail {
            wakeup = changes.add_to(wakeup);
        }
        loop {
            let began = Instant::now();
            if let Some((tables, changes)) = &mut voicemail
                && (changes.take() || began >= voicemail_due)
            {
                voicemail_due = began + WHOLE_LOOK_INTERVAL;
                self.note_files(tables.voicemail_files(), Some(FileKind::Voicemail.word())).await;
            }
            if pinned.has_changed().unwrap_or_default() {
                let parts = pinned.borrow_and_update().clone();
                let file = |&(blob, sha256, bytes): &PinnedPart| {
                    (blob.began, SiteFile { kind: FileKind::Footage(blob), sha256, bytes })
                };
                self.note_files(parts.iter().map(file).collect(), Some("footage")).await;
            }
            for cursor in &mut cursors {
                let count = changes.borrow().get(cursor.source.kinds().0).copied().unwrap_or(0);
                if let Err(error) = self.look(cursor, count).await {
                    tracing::debug!(%error, "the site's files could not be listed");
                    wakeup.again();
                }
                wakeup.at(cursor.whole_look_due(count));
            }
            if voicemail.is_some() {
                wakeup.at(voicemail_due);
            }
            let pause = (began.elapsed() * PAUSE_FACTOR).min(LOOK_INTERVAL * 20);
            tokio::join!(sleep(pause), wakeup.wait());
        }
    }

    async fn look(&self, cursor: &mut SourceCursor, count: u64) -> Result<(), RecordError> {
        let began = Instant::now();
        let reads_all = began >= cursor.whole_look_due(count);
        if !reads_all && cursor.newest_read == Some(count) {
            return Ok(());
        }
        let most = if reads_all { RECORDS_MAX } else { NEWEST_RECORDS_MAX };
        let files = match cursor.source {
            FileSource::Recordings => self.recorded_parts(most).await?,
            FileSource::Faxes => self.fax_pages(most).await?,
            FileSource::Incidents => self.pictures(most).await?,
            FileSource::PatrolReports => {
                attachments::kept(&self.recordings.records, &self.sites.own, most).await?
            }
        };
        self.note_files(files, reads_all.then_some(cursor.source.kinds().1)).await;
        cursor.newest_read = Some(count);
        if reads_all {
            cursor.all_read = Some((count, Instant::now()));
            cursor.pauses_until =
                began + (began.elapsed() * WHOLE_PAUSE_FACTOR).min(WHOLE_LOOK_INTERVAL);
        }
        Ok(())
    }

    /// `all_of`: these are all the files of that kind.
    async fn note_files(&self, files: Vec<DatedFile>, all_of: Option<&str>) {
        let names: Vec<SiteFile> = files.iter().map(|(_, file)| *file).collect();
        let Some(here) = self.files.has(&self.sites.own, &names).await else { return };
        let mut inventory = lock(&self.inventory);
        if let Some(kind) = all_of {
            inventory.keep_only(kind, &files.iter().copied().collect());
        }
        inventory.list(files.into_iter().zip(here), Instant::now());
        self.listed.send_replace(());
    }

    /// The newest first, each once.
    async fn newest<R: RecordState>(&self, most: usize) -> Result<Vec<RecordId>, RecordError> {
        let (table, count) = (self.recordings.records.table()?, most.min(PAGE_RECORDS_MAX));
        let (mut until, mut seen, mut ids) = (WallMs(u64::MAX), BTreeSet::new(), Vec::new());
        loop {
            let page = table.listed::<R>(until, count).await?;
            ids.extend(page.iter().map(|(_, id)| *id).filter(|id| seen.insert(*id)));
            match page.last() {
                Some((at, _))
                    if page.len() == count && count < most && ids.len() < most && *at < until =>
                {
                    until = *at
                }
                _ => return Ok(ids),
            }
        }
    }

    /// With those that a lost node was still writing: nobody has them, and they count as missing.
    async fn recorded_parts(&self, most: usize) -> Result<Vec<DatedFile>, RecordError> {
        let (own, now, mut files) = (&self.sites.own, clock_and_random::wall(), Vec::new());
        let keep_ms = u64::from(self.recordings.policy(own).keep_days) * DAY_MS;
        for id in self.newest::<Recording>(most).await? {
            let recording: Recording = self.recordings.records.get(id).await?;
            let parts = recording.parts().filter(|part| {
                let has_sound = match &part.saved {
                    Some(saved) => saved.bytes > 0,
                    None => part.node != self.sites.me && self.sites.site_of(part.node).is_none(),
                };
                let is_wanted = recording.lock.on || now.since(part.began) < keep_ms;
                part.site == *own && has_sound && is_wanted && !recording.is_removed_at(part, own)
            });
            files.extend(parts.map(|part| (part.began, part_file(id, part))));
        }
        Ok(files)
    }

    async fn fax_pages(&self, most: usize) -> Result<Vec<DatedFile>, RecordError> {
        let (mut files, mut bytes) = (BTreeMap::new(), 0_u64);
        for id in self.newest::<Fax>(most).await? {
            let fax: Fax = self.recordings.records.get(id).await?;
            let Some(heading) = fax.heading.filter(|one| one.site == self.sites.own) else {
                continue;
            };
            let Some(pages) = heading.document else { continue };
            // A mailing sends the same pages many times.
            let file = SiteFile { kind: FileKind::Fax, sha256: pages.sha256, bytes: pages.bytes };
            files.entry(file).or_insert_with(|| {
                bytes = bytes.saturating_add(pages.bytes);
                heading.at
            });
            if files.len() >= FAXES_MAX || bytes >= FAXES_MAX_BYTES / 2 {
                break;
            }
        }
        Ok(files.into_iter().map(|(file, at)| (at, file)).collect())
    }

    async fn pictures(&self, most: usize) -> Result<Vec<DatedFile>, RecordError> {
        let mut files = Vec::new();
        for id in self.newest::<Incident>(most).await? {
            let incident: Incident = self.recordings.records.get(id).await?;
            let at = incident.opened.map(|(at, ..)| at).unwrap_or_default();
            let own =
                incident.pictures.into_iter().filter(|(_, (_, site))| *site == self.sites.own);
            files.extend(own.map(|(sha256, (bytes, _))| {
                (at, SiteFile { kind: FileKind::Picture, sha256, bytes })
            }));
        }
        Ok(files)
    }
}
