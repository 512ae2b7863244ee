//! What the nodes of a site know alike: a file at each of them. Of two entries under one key, often
//! a number, the later one counts, so it needs neither a leader nor a link to other sites. Other
//! sites keep it only sealed (`crate::copies`).

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{Mutex, watch};
use tokio::task::spawn_blocking;
use weir_model::codec::Stored;
use weir_model::id::{Hash, NodeId, WallMs};
use weir_transport::{Class, Urgency};

use crate::endpoint::{CallOptions, Endpoint, RequestError, Served, call};
use crate::files::sealed::{Setting, SettingContent, SettingVersion};
use crate::host::private_file;
use crate::sites::Sites;

/// Another node's answer, perhaps over a satellite and once lost.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(6);

/// One entry. What was taken away stays as an entry that says so.
pub trait SiteEntry:
    Clone + PartialEq + Serialize + DeserializeOwned + Served + Send + Sync + 'static
{
    type Key: Clone + Ord + Display + FromStr + Serialize + DeserializeOwned + Send + Sync;
    /// What the nodes tell each other.
    type Message: Stored + From<SiteEntries<Self>> + Into<SiteEntries<Self>> + Send + Sync;
    /// In the node's data folder.
    const FILE: &'static str;

    fn set_ms(&self) -> WallMs;

    /// A final entry is replaced by none that is not, whatever the clocks say.
    fn is_final(&self) -> bool {
        false
    }

    /// The voice message or greeting that it names.
    fn voice(&self) -> Option<Hash> {
        None
    }

    fn version(&self) -> SettingVersion {
        SettingVersion { is_final: self.is_final(), set_ms: self.set_ms() }
    }
}

/// Each table is an endpoint: a node sends its entries, and the reply has the other node's.
impl<T: SiteEntry> Endpoint for T {
    type Request = T::Message;
    type Reply = T::Message;
    const OPTIONS: CallOptions =
        CallOptions::new(Class::Control, Urgency::Ordinary, ANSWER_TIMEOUT);
}

pub type SiteEntries<T> = BTreeMap<<T as SiteEntry>::Key, T>;

/// Clones share the same state.
pub struct SiteTable<T: SiteEntry> {
    file: PathBuf,
    /// What was written before could be read.
    is_whole: bool,
    known: Arc<watch::Sender<Arc<SiteEntries<T>>>>,
    /// Held while the file is written, so that no entry is lost to another one.
    writes: Arc<Mutex<()>>,
}

impl<T: SiteEntry> Clone for SiteTable<T> {
    fn clone(&self) -> Self {
        let (file, is_whole) = (self.file.clone(), self.is_whole);
        Self { file, is_whole, known: self.known.clone(), writes: self.writes.clone() }
    }
}

impl<T: SiteEntry> SiteTable<T> {
    /// A file that cannot be read is left for whoever mends it until an entry is set. `remedy`:
    /// what to do then, in Chinese and English.
    pub fn open(data: &Path, remedy: &str) -> Self {
        let file = data.join(T::FILE);
        let known = match std::fs::read(&file) {
            Ok(text) => serde_json::from_slice(&text).map_err(|error| error.to_string()),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                Ok(SiteEntries::<T>::new())
            }
            Err(error) => Err(error.to_string()),
        };
        let is_whole = known.is_ok();
        let known = known.unwrap_or_else(|error| {
            tracing::error!(error, "无法读取 {} / cannot be read: {remedy}", file.display());
            SiteEntries::<T>::new()
        });
        let known = Arc::new(watch::Sender::new(Arc::new(known)));
        Self { file, is_whole, known, writes: Arc::default() }
    }

    /// Whether nothing was lost when this was opened: what is missing here may be wanted.
    pub fn is_whole(&self) -> bool {
        self.is_whole
    }

    pub fn entries(&self) -> Arc<SiteEntries<T>> {
        self.known.borrow().clone()
    }

    pub fn subscribe(&self) -> watch::Receiver<Arc<SiteEntries<T>>> {
        self.known.subscribe()
    }

    pub fn file(&self) -> &Path {
        &self.file
    }

    /// What is newer than what was known.
    ///
    /// # Errors
    /// When the disk takes no file; nothing has changed then.
    pub async fn merge(&self, new: SiteEntries<T>) -> std::io::Result<()> {
        self.change(|all| {
            for (key, entry) in new {
                if all.get(&key).is_none_or(|known| known.version() < entry.version()) {
                    all.insert(key, entry);
                }
            }
        })
        .await
    }

    /// Its entries, to be sealed for other sites.
    pub fn settings(&self) -> Vec<Setting> {
        let setting = |(key, entry): (&T::Key, &T)| {
            let value = serde_json::to_value(entry).ok()?;
            let content = SettingContent { table: T::FILE.into(), key: key.to_string(), value };
            Some(Setting { version: entry.version(), voice: entry.voice(), content })
        };
        self.entries().iter().filter_map(setting).collect()
    }

    /// Merges those of the copies that belong to this table.
    pub async fn take_back(&self, copies: &[SettingContent]) -> std::io::Result<()> {
        self.merge(copied::<T>(copies)).await
    }

    /// The others are forgotten here.
    ///
    /// # Errors
    /// As for [`Self::merge`].
    pub async fn retain(&self, keep: impl Fn(&T) -> bool) -> std::io::Result<()> {
        self.change(|all| all.retain(|_, entry| keep(entry))).await
    }

    async fn change(&self, change: impl FnOnce(&mut SiteEntries<T>)) -> std::io::Result<()> {
        let _alone = self.writes.lock().await;
        let mut all = SiteEntries::<T>::clone(&self.entries());
        change(&mut all);
        if all == *self.entries() {
            return Ok(());
        }
        let (file, bytes) = (self.file.clone(), serde_json::to_vec(&all)?);
        let written = spawn_blocking(move || private_file::replace(&file, &bytes)).await;
        written.unwrap_or_else(|error| Err(std::io::Error::other(error)))?;
        self.known.send_replace(Arc::new(all));
        Ok(())
    }

    /// Another node of the site says what it has, and hears what this one has.
    pub async fn answer(
        &self,
        sites: &Sites,
        from: NodeId,
        told: T::Message,
    ) -> Option<T::Message> {
        if sites.site_of(from).as_ref() != Some(&sites.own) {
            tracing::warn!(%from, "a node of another site asked for what is this site's alone");
            return None;
        }
        if let Err(error) = self.merge(told.into()).await {
            tracing::warn!(%error, file = T::FILE, "what another node knows was not kept");
            return None;
        }
        Some(self.message())
    }

    fn message(&self) -> T::Message {
        T::Message::from(SiteEntries::<T>::clone(&self.entries()))
    }

    /// Tells the site's other nodes and hears from them. Returns the names of those that did not
    /// answer.
    pub async fn compare(&self, sites: &Sites) -> Vec<String> {
        let (message, others) = (self.message(), sites.others_here());
        let asked = others.iter().map(|other| call::<T>(&sites.link, other.id, &message));
        let mut silent = Vec::new();
        for (other, answer) in others.iter().zip(join_all(asked).await) {
            let taken = match answer {
                Ok(told) => self.merge(told.into()).await.is_ok(),
                Err(RequestError::Encode(_)) => return Vec::new(),
                Err(_) => false,
            };
            if !taken {
                silent.push(other.name.to_string());
            }
        }
        silent
    }
}

/// What another node wrote in JSON. An entry that only a later version understands is passed over.
pub fn read<T: SiteEntry>(known: &str) -> SiteEntries<T> {
    let entries: BTreeMap<T::Key, serde_json::Value> =
        serde_json::from_str(known).unwrap_or_default();
    let read = entries
        .into_iter()
        .filter_map(|(key, entry)| Some((key, serde_json::from_value(entry).ok()?)));
    read.collect()
}

/// The entries of one table among copies of settings.
pub fn copied<T: SiteEntry>(copies: &[SettingContent]) -> SiteEntries<T> {
    let entry = |one: &SettingContent| {
        Some((one.key.parse::<T::Key>().ok()?, serde_json::from_value(one.value.clone()).ok()?))
    };
    copies.iter().filter(|one| one.table == T::FILE).filter_map(entry).collect()
}
