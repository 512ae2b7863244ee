//! Answers calls to the site's fax numbers. The pages go to the disk as they come, beside a note of
//! who calls, so that whatever was confirmed to a sender becomes a PDF: at the end of the call, or
//! at the next start.

use std::io;
use std::path::PathBuf;
use std::sync::atomic::Ordering;

use serde::{Deserialize, Serialize};
use tokio::fs;
use tokio::io::AsyncWriteExt;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use weir_core::clock_and_random;
use weir_media::fax::{FaxCallEnd, FaxCalls, FaxJob, FaxProgress, FaxWorker, IncomingFax};
use weir_model::both;
use weir_model::id::{RecordId, WallMs};
use weir_rules::fax::{Fax, FaxEnding, FaxEvent, FaxOutcome};

use super::documents::{in_time, make_folder};
use super::error::FaxError;
use super::sending::transport;
use super::{ActiveFax, Faxes, lock, printable, station_id};

const CALLS_MAX: usize = 4;
const NOTE_EXTENSION: &str = "json";

/// What the fact will say. It lies outside the folder that the worker may write to.
#[derive(Debug, Serialize, Deserialize)]
struct IncomingNote {
    from: String,
    began: WallMs,
    outcome: FaxOutcome,
    station_id: String,
}

fn ending(progress: &FaxProgress) -> FaxEnding {
    match progress {
        FaxProgress { has_begun: false, .. } => FaxEnding::NoFax,
        FaxProgress { has_bad_page: true, .. } => FaxEnding::BadPage,
        FaxProgress { is_last_page_out: true, pages: 1.., .. } => FaxEnding::Complete,
        _ => FaxEnding::BrokeOff,
    }
}

impl Faxes {
    pub(crate) async fn answer_calls(
        self,
        calls: FaxCalls,
        mut arrivals: mpsc::Receiver<IncomingFax>,
    ) {
        while let Some(incoming) = arrivals.recv().await {
            let id = clock_and_random::mint().ok().filter(|_| self.receiving() < CALLS_MAX);
            let Some(id) = id.map(RecordId) else {
                incoming
                    .refuse(486, both!("传真占线，请稍后再发", "the fax is busy; try again later"))
                    .await;
                continue;
            };
            let (faxes, calls, stop) = (self.clone(), calls.clone(), self.sites.stop.child_token());
            let (number, device) = (incoming.from.clone(), incoming.device.clone());
            let active = ActiveFax {
                is_incoming: true,
                number,
                device,
                stop: stop.clone(),
                is_preempted: false,
            };
            lock(&self.active).insert(id, active);
            self.sites.tasks.spawn(async move {
                faxes.receive(id, &calls, incoming, &stop).await;
                lock(&faxes.active).remove(&id);
            });
        }
    }

    fn incoming_folder(&self) -> PathBuf {
        self.folder.join("incoming")
    }

    async fn write_note(&self, id: RecordId, note: &IncomingNote) -> io::Result<()> {
        let folder = self.incoming_folder().join(id.to_string());
        in_time(async {
            make_folder(&folder).await?;
            let mut file = fs::File::create(folder.with_extension("tmp")).await?;
            file.write_all(&serde_json::to_vec(note)?).await?;
            file.sync_all().await?;
            fs::rename(folder.with_extension("tmp"), folder.with_extension(NOTE_EXTENSION)).await?;
            fs::File::open(self.incoming_folder()).await?.sync_all().await
        })
        .await
    }

    async fn receive(
        &self,
        id: RecordId,
        calls: &FaxCalls,
        incoming: IncomingFax,
        stop: &CancellationToken,
    ) {
        let outcome = FaxOutcome { ending: FaxEnding::Interrupted, pages: 0, transport: None };
        let (from, began) = (printable(&incoming.from), clock_and_random::wall());
        let mut note = IncomingNote { from, began, outcome, station_id: String::new() };
        let ready = async {
            self.own_number()?;
            let fax = self.directory().fax_number(&incoming.number).ok_or(FaxError::NoFaxNumber)?;
            let own = (incoming.number.clone(), fax);
            self.write_note(id, &note).await?;
            let (folder, station_id) =
                (self.incoming_folder().join(id.to_string()), station_id(&own));
            let (worker, _) = FaxWorker::start(&folder, &FaxJob::Receive { station_id }).await?;
            Ok::<_, FaxError>((worker, own.1.t38))
        };
        // What cannot be stored is not answered, so that the sender tries again.
        let (mut worker, allows_t38) = match ready.await {
            Ok(ready) => ready,
            Err(error) => {
                tracing::warn!(%error, "一份传真未能接收 / a fax was not answered");
                return incoming
                    .refuse(
                        503,
                        both!(
                            "传真暂不可用，请稍后再发",
                            "the fax is out of order; try again later"
                        ),
                    )
                    .await;
            }
        };
        note.outcome.ending = FaxEnding::NoFax;
        if let FaxCallEnd::Answered { is_t38, progress } =
            calls.receive(incoming, &mut worker, allows_t38, stop).await
        {
            let (ending, transport) = (ending(&progress), transport(is_t38));
            note.outcome = FaxOutcome { ending, pages: progress.pages, transport };
            note.station_id = printable(&progress.station_id);
        }
        drop(worker);
        // Only for a later try; the first note does for that too.
        let _ = self.write_note(id, &note).await;
        self.store_or_log(id, note).await;
    }

    /// What an earlier life of the node, or a failing disk, has left.
    pub(crate) async fn store_left_over(&self) {
        let Ok(mut files) = in_time(fs::read_dir(self.incoming_folder())).await else { return };
        while let Ok(Some(file)) = in_time(files.next_entry()).await {
            let path = file.path();
            let name = path
                .file_stem()
                .filter(|_| path.extension().is_some_and(|end| end == NOTE_EXTENSION));
            let Some(id) = name.and_then(|name| name.to_str()?.parse().ok()) else { continue };
            if lock(&self.active).contains_key(&id) {
                continue;
            }
            let note = in_time(fs::read(&path)).await.ok();
            if let Some(note) = note.and_then(|bytes| serde_json::from_slice(&bytes).ok()) {
                self.store_or_log(id, note).await;
            }
        }
    }

    async fn store_or_log(&self, id: RecordId, note: IncomingNote) {
        if let Err(error) = self.store_received(id, note).await {
            tracing::warn!(%id, %error, "收到的传真暂未入库，稍后重试 / a received fax is not stored yet");
        }
    }

    async fn store_received(&self, id: RecordId, note: IncomingNote) -> Result<(), FaxError> {
        let IncomingNote { from, began, mut outcome, station_id } = note;
        let folder = self.incoming_folder().join(id.to_string());
        let mut has_lost_pages = false;
        if self.records.get::<Fax>(id).await?.heading.is_none() {
            let (_, pages) = FaxWorker::start(&folder, &FaxJob::Collect).await?;
            has_lost_pages = pages.count < outcome.pages;
            let ending = if has_lost_pages { FaxEnding::BadPage } else { outcome.ending };
            outcome = FaxOutcome { ending, pages: pages.count, ..outcome };
            let event = match pages.count {
                0 => FaxEvent::Missed { began, outcome },
                _ => FaxEvent::Received { began, document: self.store(pages).await?, outcome },
            };
            self.write_first(id, began, event, None, vec![from, station_id]).await?;
            let is_whole = ending == FaxEnding::Complete;
            let counter =
                if is_whole { &self.counters.received } else { &self.counters.incomplete };
            counter.fetch_add(1, Ordering::Relaxed);
        }
        if has_lost_pages {
            let folder = folder.display();
            tracing::error!(%folder, "传真部分页面无法读出，原始文件保留 / pages of a fax are unreadable; its file \
                     is kept");
        } else {
            let _removed_before = in_time(fs::remove_dir_all(&folder)).await;
        }
        Ok(in_time(fs::remove_file(folder.with_extension(NOTE_EXTENSION))).await?)
    }
}
