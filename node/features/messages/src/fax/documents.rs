//! The PDFs of faxes, and the folders that workers make them in.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use tokio::fs;
use tokio::time::timeout;
use tokio_util::task::TaskTracker;
use weir_consensus::blob::BlobError;
use weir_core::clock_and_random;
use weir_core::files::site_files::{self, FileKind, SiteFile};
use weir_media::fax::{DOCUMENT_FILE, FAX_DOCUMENT_MAX_BYTES, FaxJob, FaxPages, FaxWorker};
use weir_model::id::{Hash, RecordId, SiteId};
use weir_rules::fax::FaxDocument;

use super::Faxes;
use super::error::FaxError;

const CONVERTER_TIMEOUT: Duration = Duration::from_secs(30);
const DISK_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) async fn in_time<T>(work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    timeout(DISK_TIMEOUT, work).await?
}

/// For nobody else to read.
pub(crate) async fn make_folder(path: &Path) -> io::Result<()> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(path).await
}

/// A worker's folder with its document; dropped, it is removed.
pub(crate) struct WorkFolder {
    pub(crate) path: PathBuf,
    tasks: TaskTracker,
}

impl Drop for WorkFolder {
    fn drop(&mut self) {
        self.tasks.spawn(fs::remove_dir_all(std::mem::take(&mut self.path)));
    }
}

impl Faxes {
    pub(crate) async fn work_on(&self, document: &[u8]) -> io::Result<WorkFolder> {
        in_time(async {
            let emptied = self.work_folder.get_or_init(|| async {
                let all = self.folder.join("work");
                let _none_left = fs::remove_dir_all(&all).await;
                all
            });
            let name = RecordId(clock_and_random::mint().map_err(io::Error::other)?).to_string();
            let folder =
                WorkFolder { path: emptied.await.join(name), tasks: self.sites.tasks.clone() };
            make_folder(&folder.path).await?;
            fs::write(folder.path.join(DOCUMENT_FILE), document).await.map(|()| folder)
        })
        .await
    }

    /// Makes fax pages of a document, and stores them.
    pub async fn convert(&self, document: Vec<u8>) -> Result<FaxDocument, FaxError> {
        if !(1..=FAX_DOCUMENT_MAX_BYTES).contains(&document.len()) {
            return Err(FaxError::Size);
        }
        let hashed = tokio::task::spawn_blocking(|| (Hash::of_file(&document), document));
        let (hash, document) = hashed.await.map_err(io::Error::other)?;
        let mut last =
            timeout(CONVERTER_TIMEOUT, self.converted.lock()).await.or(Err(FaxError::Busy))?;
        if let Some((_, pages)) = last.filter(|(known, _)| *known == hash)
            && self.pdf(pages).await.is_ok()
        {
            return Ok(pages);
        }
        let folder = self.work_on(&document).await?;
        let (_, pages) = FaxWorker::start(&folder.path, &FaxJob::Convert).await?;
        let pages = self.store(pages).await?;
        *last = Some((hash, pages));
        Ok(pages)
    }

    /// Durable on return.
    pub async fn store(&self, pages: FaxPages) -> Result<FaxDocument, FaxError> {
        let (store, pdf) = (self.files.store(FileKind::Fax).await?, Bytes::from(pages.pdf));
        let sha256 = match store.put(pdf.clone()).await {
            Err(BlobError::Full { .. }) => {
                self.make_room().await?;
                store.put(pdf.clone()).await?
            }
            stored => stored?,
        };
        Ok(FaxDocument {
            sha256,
            bytes: pdf.len() as u64,
            pages: pages.count,
            holder: self.sites.me,
        })
    }

    /// A new fax is worth more than the oldest ones that are done with.
    async fn make_room(&self) -> Result<(), FaxError> {
        let open = self.read_open().await?.into_iter();
        let needed: BTreeSet<Hash> =
            open.filter_map(|(_, fax)| Some(fax.heading?.document?.sha256)).collect();
        tracing::warn!(
            "传真存储已满，删除最早的传真文件 / the fax store is full; its oldest PDFs are removed"
        );
        Ok(site_files::make_room(&self.files.store(FileKind::Fax).await?, needed).await?)
    }

    /// The pages of a fax of this site.
    pub(crate) async fn pdf(&self, document: FaxDocument) -> Result<Bytes, FaxError> {
        self.pdf_of(&self.sites.own, document).await
    }

    /// From this node, from the fax's site, or from that site's keeper.
    ///
    /// # Errors
    /// When none of them gives it.
    pub(crate) async fn pdf_of(
        &self,
        site: &SiteId,
        document: FaxDocument,
    ) -> Result<Bytes, FaxError> {
        let FaxDocument { sha256, bytes, holder, .. } = document;
        let file = SiteFile { kind: FileKind::Fax, sha256, bytes };
        let found = match self.files.get(file, site).await {
            Err(BlobError::Full { .. }) => {
                self.make_room().await?;
                self.files.get(file, site).await?
            }
            found => found?,
        };
        found.ok_or(if holder == self.sites.me { FaxError::Gone } else { FaxError::Elsewhere })
    }
}
