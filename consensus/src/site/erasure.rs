//! Texts that a person has erased: the journal says so, and every node that keeps these facts
//! then drops what they told of people. What happened, and when, stays.

use std::collections::BTreeSet;
use std::io;

use tokio::sync::oneshot;
use weir_model::id::{Hash, NodeId, PersonId, SiteId};
use weir_model::journal::{ErasedTexts, Fact, FactBody, FactId, without_texts};
use weir_model::{both, codec, text};

use super::driver::{Driver, Site};
use super::effects::Effects;
use super::inbox::{InboxFull, SiteInput};
use super::journal::{JournalError, Reader};
use super::late_disk::in_time;
use crate::disk::{Batch, Disk, Family, Limit};
use crate::store::journal_rows::{FACT, key, set_aside_key};

/// Most facts that are erased at once: they are named in one fact.
pub const ERASED_AT_ONCE_MAX: usize = 64;
const PAGE: Limit = Limit { count: 1024, bytes: 1 << 20 };

/// Why nothing was erased.
#[derive(Debug, thiserror::Error)]
pub enum EraseError {
    #[error("{}", text!(
        "没有 {id} 号日志；请核对编号",
        "there is no fact {id} here; check its number",
        id = .0
    ))]
    Unknown(FactId),
    #[error("{}", text!(
        "{fact} 属于站点 {site}；请在该站点的节点上执行",
        "{fact} is of site {site}; ask a node there"
    ))]
    OtherSite { fact: FactId, site: SiteId },
    #[error("{}", text!(
        "{id} 写于集群升级之前，或没有可删除的内容",
        "{id} was written before the cluster was upgraded, or has no text to erase",
        id = .0
    ))]
    NothingToErase(FactId),
    #[error("{}", text!(
        "一次可删除 1 至 {ERASED_AT_ONCE_MAX} 条",
        "name 1 to {ERASED_AT_ONCE_MAX} facts at a time"
    ))]
    Count,
    #[error("{}", text!(
        "日志磁盘故障，未全部删除；请排除故障后重试",
        "the journal's disk has failed and not all is erased; mend it, then try again"
    ))]
    Unrecorded,
    #[error(transparent)]
    Busy(#[from] InboxFull),
    #[error(transparent)]
    Journal(#[from] JournalError),
}

impl<D: Disk> Site<D> {
    /// Erases the texts of facts of this site. Returns of how many: what the site's other node
    /// took over of them counts as well.
    ///
    /// # Errors
    /// When one of them cannot be erased; then none is.
    pub async fn erase(
        &self,
        site: &SiteId,
        who: Option<PersonId>,
        facts: &[FactId],
    ) -> Result<usize, EraseError> {
        if !(1..=ERASED_AT_ONCE_MAX).contains(&facts.len()) {
            return Err(EraseError::Count);
        }
        let (mut erased, mut hashes) = (Vec::new(), BTreeSet::new());
        for &id in facts {
            let fact = self.reader().fact(id).await?.ok_or(EraseError::Unknown(id))?;
            if fact.site != *site {
                return Err(EraseError::OtherSite { fact: id, site: fact.site });
            }
            let sealed = fact.texts.as_ref().filter(|_| fact.has_texts());
            hashes.insert(sealed.ok_or(EraseError::NothingToErase(id))?.hash);
            erased.push(ErasedTexts { fact: id, call: fact.call() });
        }
        erased.extend(self.reader().inherited_copies(site, facts, &hashes).await?);
        // One fact has no room for more.
        for some in erased.chunks(ERASED_AT_ONCE_MAX) {
            let (answer, answered) = oneshot::channel();
            let mail = SiteInput::Erase { who: who.clone(), facts: some.to_vec(), answer };
            self.mail.try_send(mail).map_err(|_| InboxFull)?;
            if !answered.await.map_err(|_| InboxFull)? {
                return Err(EraseError::Unrecorded);
            }
        }
        Ok(erased.len())
    }
}

impl<D: Disk> Reader<D> {
    async fn fact(&self, id: FactId) -> Result<Option<Fact>, JournalError> {
        Ok(self.fact_bytes(id).await?.map(|(fact, _)| fact))
    }

    pub(super) async fn fact_bytes(
        &self,
        id: FactId,
    ) -> Result<Option<(Fact, Vec<u8>)>, JournalError> {
        let Some(bytes) = self.disk.get(Family::Journal, key(FACT, id)).await? else {
            return Ok(None);
        };
        Ok(Some((codec::decode(&bytes)?, bytes)))
    }

    /// Where the site's other node wrote the same texts down again, as it went on with a call.
    async fn inherited_copies(
        &self,
        site: &SiteId,
        facts: &[FactId],
        hashes: &BTreeSet<Hash>,
    ) -> Result<Vec<ErasedTexts>, JournalError> {
        let mut found = Vec::new();
        for node in self.nodes_of(site).await? {
            let mut after = None;
            loop {
                let page = self.page(node, after, PAGE).await?;
                if page.is_empty() {
                    break;
                }
                for bytes in page {
                    let fact: Fact = codec::decode(&bytes)?;
                    after = Some(fact.id);
                    let same =
                        fact.texts.as_ref().is_some_and(|texts| hashes.contains(&texts.hash));
                    if same && fact.has_texts() && !facts.contains(&fact.id) {
                        found.push(ErasedTexts { fact: fact.id, call: fact.call() });
                    }
                }
            }
        }
        Ok(found)
    }

    /// Nobody takes over from a node that is alone at its site.
    async fn nodes_of(&self, site: &SiteId) -> Result<BTreeSet<NodeId>, JournalError> {
        let mut nodes = BTreeSet::new();
        for node in self.owners().await? {
            let Some(head) = self.last_of(node).await? else { continue };
            if self.fact(head.id).await?.is_some_and(|fact| fact.site == *site) {
                nodes.insert(node);
            }
        }
        Ok(if nodes.len() > 1 { nodes } else { BTreeSet::new() })
    }
}

fn no_answer() -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, both!("磁盘无响应", "the disk does not answer"))
}

impl<D: Disk, E: Effects> Driver<D, E> {
    pub(super) async fn erase(&mut self, who: Option<PersonId>, facts: Vec<ErasedTexts>) -> bool {
        self.record(vec![FactBody::TextsErased { who, facts }]).await;
        !self.unrecorded
    }

    /// Does what a fact says that erases texts. A site speaks only for its own.
    pub(super) async fn carry_out_erasure(&mut self, fact: &Fact) {
        let FactBody::TextsErased { facts, .. } = &fact.body else { return };
        let members = self.agreed.borrow().state.members.clone();
        let mut batch = Batch::default();
        for ErasedTexts { fact: id, .. } in facts {
            // A fact that has yet to come here is known by its writer only.
            if members.get(&id.node).is_some_and(|writer| writer.site != fact.site) {
                continue;
            }
            let read = in_time(self.waits(), self.reader.fact_bytes(*id)).await;
            match read.unwrap_or_else(|| Err(no_answer().into())) {
                Ok(Some((of, _))) if of.site != fact.site => continue,
                Ok(Some((_, bytes))) => {
                    if let Some(without) = without_texts(&bytes) {
                        batch.put(Family::Journal, key(FACT, *id), without);
                    }
                }
                Ok(None) => {}
                Err(error) => tracing::error!(
                    %id, %error,
                    "日志内容未能删除，重启后会再次尝试 / a text could not be erased; the next start tries again"
                ),
            }
            // What was set aside as damaged tells of people as well.
            batch.delete(Family::Journal, set_aside_key(*id));
            self.merge.erase(*id);
        }
        if batch.is_empty() {
            return;
        }
        let written = in_time(self.waits(), self.reader.disk.write_synced(batch)).await;
        match written.unwrap_or_else(|| Err(no_answer())) {
            // Only now the bytes leave the files.
            Ok(()) => facts.iter().for_each(|one| {
                for at in [key(FACT, one.fact), set_aside_key(one.fact)] {
                    self.reader.disk.forget(Family::Journal, at.clone(), [at, vec![0]].concat());
                }
            }),
            Err(error) => tracing::error!(
                %error,
                "日志内容未能删除，重启后会再次尝试 / texts could not be erased; the next start tries again"
            ),
        }
    }
}
