//! Calls and conferences that go on after this process has died: a file each, for as long as
//! people talk. The next life reads them before it does anything else. It refuses to sync:
//! a host that lost its power has been away longer than anybody stays on the line.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::io::ErrorKind;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;
use weir_media::call::{self, SavedCall};
use weir_media::conference::{self, SavedConference};
use weir_media::talk::SavedTalkMember;
use weir_model::id::{CallId, ConferenceId};

/// Longest file that is read, in bytes; a telephone takes some thousand.
const FILE_BYTES: usize = 3 << 20;
/// Most files that are taken over.
const FILES_MAX: usize = 1_024;

/// What the life before has left. What cannot be read is removed: its telephones notice by
/// themselves.
async fn read<T>(folder: &Path, parse: fn(&[u8]) -> Option<T>) -> Vec<T> {
    let mut kept = Vec::new();
    let mut files = match tokio::fs::read_dir(folder).await {
        Ok(files) => files,
        Err(error) => {
            if error.kind() != ErrorKind::NotFound {
                tracing::warn!(
                    %error,
                    "重启前的通话未能读取，已中断 / calls of the life before are not known and have \
                     ended"
                );
            }
            return kept;
        }
    };
    while let Ok(Some(file)) = files.next_entry().await {
        let path = file.path();
        // The process died while it wrote: what stood before is whole.
        if path.extension().is_some() {
            let _left_for_the_next_life = tokio::fs::remove_file(&path).await;
            continue;
        }
        match one(&path).await.and_then(|bytes| parse(&bytes)) {
            Some(one) if kept.len() < FILES_MAX => kept.push(one),
            Some(_) | None => {
                tracing::warn!(
                    path = %path.display(),
                    "重启前的一个通话未能读取，已中断 / a call of the life before is not known and \
                     has ended"
                );
                let _left_for_the_next_life = tokio::fs::remove_file(&path).await;
            }
        }
    }
    kept
}

async fn one(path: &Path) -> Option<Vec<u8>> {
    let short = tokio::fs::metadata(path).await.is_ok_and(|about| about.len() <= FILE_BYTES as u64);
    if short { tokio::fs::read(path).await.ok() } else { None }
}

fn parse<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    serde_json::from_slice(bytes).ok()
}

/// Calls, and members of talk groups, which are kept among them.
#[derive(Debug, Default)]
pub(crate) struct SavedCalls {
    pub(crate) calls: Vec<SavedCall>,
    pub(crate) talk_members: Vec<SavedTalkMember>,
}

impl SavedCalls {
    pub(crate) fn parse(bytes: &[u8]) -> Option<Self> {
        let call = parse(bytes).map(|call| Self { calls: vec![call], ..Self::default() });
        call.or_else(|| Some(Self { talk_members: vec![parse(bytes)?], ..Self::default() }))
    }

    pub(crate) fn join(all: impl IntoIterator<Item = Self>) -> Self {
        all.into_iter().fold(Self::default(), |mut sum, one| {
            sum.calls.extend(one.calls);
            sum.talk_members.extend(one.talk_members);
            sum
        })
    }

    pub(crate) async fn read(folder: &Path) -> Self {
        Self::join(read(folder, Self::parse).await)
    }
}

/// Conferences whose people may still be on the line. The others are forgotten.
pub(crate) async fn conferences(folder: &Path) -> Vec<SavedConference> {
    let kept = read::<SavedConference>(folder, parse).await.into_iter();
    let (recent, old): (Vec<_>, Vec<_>) = kept.partition(SavedConference::is_recent);
    for one in old {
        let _left_for_the_next_life =
            tokio::fs::remove_file(folder.join(one.id().to_string())).await;
    }
    recent
}

/// What was written down last, each with a number that is new when it changed.
pub type SavedStates<K> = BTreeMap<K, (u64, Arc<[u8]>)>;

/// How something stands, as JSON; or that it is over.
pub(crate) enum SaveMessage<K> {
    Stands(K, Vec<u8>),
    Over(K),
}

fn json(body: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(body).unwrap_or_default()
}

impl From<call::CallSave> for SaveMessage<CallId> {
    fn from(told: call::CallSave) -> Self {
        match told {
            call::CallSave::Talks(talk) => Self::Stands(talk.id, json(&talk)),
            call::CallSave::TalkMember(member) => Self::Stands(member.id, json(&member)),
            call::CallSave::Over(call) => Self::Over(call),
        }
    }
}

impl From<conference::ConferenceSave> for SaveMessage<ConferenceId> {
    fn from(told: conference::ConferenceSave) -> Self {
        match told {
            conference::ConferenceSave::Running(one) => Self::Stands(one.id(), json(&one)),
            conference::ConferenceSave::Over(conference) => Self::Over(conference),
        }
    }
}

/// None of them is this node's any more.
pub(crate) async fn forget(folder: &Path) {
    let _there_was_none = tokio::fs::remove_dir_all(folder).await;
    let _told_when_it_is_needed = tokio::fs::create_dir_all(folder).await;
}

/// Writes down what it is told until nobody tells it any more, and shows it to whoever
/// tells the site's other node. No call waits for it, and that node for no disk.
pub(crate) async fn keep<K: Ord + Copy + Display, T: Into<SaveMessage<K>>>(
    folder: std::path::PathBuf,
    mut told: mpsc::Receiver<T>,
    shown: watch::Sender<SavedStates<K>>,
) {
    let (over, files) = (CancellationToken::new(), shown.subscribe());
    // What is over: its file may be of the life before, or of a version never written here.
    let ended = Mutex::new(Vec::new());
    let show = async {
        let mut version = 0;
        while let Some(news) = told.recv().await {
            match news.into() {
                // Neither the next life nor the other node would take it.
                SaveMessage::Stands(id, body) if body.len() > FILE_BYTES => {
                    tracing::warn!(
                        %id,
                        bytes = body.len(),
                        "通话状态过长，未能保存，重启时会中断 / a call is too long to be kept as it \
                         stands; a restart would end it"
                    );
                }
                SaveMessage::Stands(id, body) => {
                    version += 1;
                    shown.send_modify(|shown| drop(shown.insert(id, (version, body.into()))));
                }
                SaveMessage::Over(id) => shown.send_modify(|shown| {
                    let mut ended = ended.lock().unwrap_or_else(PoisonError::into_inner);
                    if ended.len() < FILES_MAX {
                        ended.push(id);
                    }
                    shown.remove(&id);
                }),
            }
        }
        over.cancel();
    };
    tokio::join!(show, write_all(&folder, files, &ended, &over));
}

/// Makes the files what is shown, once more when it is `over`.
async fn write_all<K: Ord + Copy + Display>(
    folder: &Path,
    mut shown: watch::Receiver<SavedStates<K>>,
    ended: &Mutex<Vec<K>>,
    over: &CancellationToken,
) {
    if let Err(error) = tokio::fs::create_dir_all(folder).await {
        tracing::warn!(
            %error,
            "通话状态未能保存，重启时会中断；请检查数据盘 / calls are not written down, and a \
             restart would end them; see to the data disk"
        );
    }
    let mut written = BTreeMap::new();
    loop {
        let last = over.is_cancelled();
        let now = shown.borrow_and_update().clone();
        let over_now = std::mem::take(&mut *ended.lock().unwrap_or_else(PoisonError::into_inner));
        let over_now = over_now.into_iter().map(|id| (id, None));
        // Those first: a file that is written now may stand for what is shown.
        for (id, body) in over_now.chain(changes_since(&now, &mut written)) {
            let name = id.to_string();
            let done = match body {
                Some(body) => write(folder, &name, &body).await,
                None => match tokio::fs::remove_file(folder.join(name)).await {
                    Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
                    Ok(()) | Err(_) => Ok(()),
                },
            };
            if let Err(error) = done {
                tracing::warn!(
                    %error,
                    "一个通话的状态未能保存；请检查数据盘 / a call is not written down as it \
                     stands; see to the data disk"
                );
            }
        }
        if last {
            return;
        }
        tokio::select! {
            () = over.cancelled() => {}
            changed = shown.changed() => if changed.is_err() { return },
        }
    }
}

/// What has changed since it was `sent`; `None`: it is over.
pub(crate) fn changes_since<K: Ord + Copy>(
    now: &SavedStates<K>,
    sent: &mut BTreeMap<K, u64>,
) -> impl Iterator<Item = (K, Option<Arc<[u8]>>)> + use<K> {
    let over: Vec<K> = sent.keys().filter(|id| !now.contains_key(id)).copied().collect();
    sent.retain(|id, _| now.contains_key(id));
    let new = now.iter().filter(|(id, (version, _))| sent.insert(**id, *version) != Some(*version));
    let new: Vec<_> = new.map(|(id, (_, body))| (*id, Some(body.clone()))).collect();
    new.into_iter().chain(over.into_iter().map(|id| (id, None)))
}

async fn write(folder: &Path, name: &str, body: &[u8]) -> std::io::Result<()> {
    // Half a file would be taken for a broken one.
    let fresh = folder.join(format!("{name}.new"));
    tokio::fs::write(&fresh, body).await?;
    tokio::fs::rename(fresh, folder.join(name)).await
}
