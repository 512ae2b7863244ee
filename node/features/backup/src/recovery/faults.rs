//! Faults of a node's own journal that people must hear of: a disk that takes no facts, and a
//! second machine with this node's identity. A node with a failed disk cannot raise an alarm, so
//! the centres above it do.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};
use weir_consensus::site::SiteView;
use weir_core::endpoint::{CallOptions, NoReply, call};
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_core::records::recovery::DISK_REPLACED;
use weir_core::sites::Sites;
use weir_dispatch::alarm::AlarmCause;
use weir_model::cluster::decision::MemberRole;
use weir_model::cluster::refusal::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::NodeId;
use weir_transport::{Class, Urgency};

const DISK_FAILED: &str = "disk_failed";
const IDENTITY_SHARED: &str = "identity_shared";
const LOOK_INTERVAL: Duration = Duration::from_secs(1);
const REPORT_INTERVAL: Duration = Duration::from_secs(5);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(4);
/// A node that is heard and has not reported for so long writes again.
const REPORT_TIMEOUT: Duration = Duration::from_secs(20);

/// The sender's disk takes no facts. It has no answer.
#[derive(Debug, Serialize, Deserialize)]
pub struct DiskFailureReport {}

weir_model::stored! {
    DiskFailureReport, 123, 16, "report of a failed disk";
}

weir_core::endpoint! {
    pub(crate) DiskFailureEndpoint: DiskFailureReport => NoReply,
        CallOptions::new(Class::Control, Urgency::Ordinary, ANSWER_TIMEOUT);
}

/// When each member last reported a failed disk; clones share it.
#[derive(Clone, Default)]
pub struct FailedDisks(Arc<Mutex<BTreeMap<NodeId, Instant>>>);

impl FailedDisks {
    pub(crate) fn note(&self, from: NodeId) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(from, Instant::now());
    }

    fn recent(&self) -> Vec<NodeId> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|_, at| at.elapsed() < REPORT_TIMEOUT);
        all.keys().copied().collect()
    }
}

/// Raises the alarms for failed disks and for an identity that two machines share.
pub struct JournalWatch {
    pub records: Records,
    pub sites: Sites,
    pub own_site: watch::Receiver<Arc<SiteView>>,
    pub failed: FailedDisks,
}

fn disk_key(node: NodeId) -> String {
    format!("{DISK_FAILED}/{}", node.0)
}

/// What doctor and the alarm say of a journal that other nodes know more of than its writer.
pub fn identity_shared(name: &str) -> BilingualText {
    BilingualText {
        zh: format!(
            "其他节点持有 {name} 的日志比它自己的更新：可能有两台机器使用同一身份（克隆），或其磁盘被回退。\
             若有克隆机，请将其关停，清空数据目录后以新名称加入"
        ),
        en: format!(
            "others have more of the journal of {name} than it has itself: two machines share its \
             identity (a clone), or its disk was set back. If there is a clone, stop it, empty \
             its data folder and let it join under a new name"
        ),
    }
}

impl JournalWatch {
    pub async fn run(self) {
        tokio::join!(self.report(), self.alarm());
    }

    /// To the site's other node and the centres above; headquarters tells the voters.
    async fn report(&self) {
        let mut wakeup = self.sites.wakeup(LOOK_INTERVAL).on(self.own_site.clone());
        loop {
            let state = self.sites.agreed.borrow().state.clone();
            if !self.own_site.borrow().unrecorded || state.level() < THIRD_LEVEL {
                wakeup.wait().await;
                continue;
            }
            let above = state.directory.chain_of_command(&self.sites.own);
            let told = state.members.values().filter(|one| {
                let is_told = above.contains(&one.site)
                    || (above.len() == 1 && one.role == MemberRole::Voter);
                is_told && one.id != self.sites.me && self.sites.is_reachable(one.id)
            });
            let (link, mut calls) = (&self.sites.link, Vec::new());
            for one in told {
                calls.push(call::<DiskFailureEndpoint>(link, one.id, &DiskFailureReport {}));
            }
            // A report that is lost is followed by the next.
            tokio::join!(join_all(calls), sleep(REPORT_INTERVAL));
        }
    }

    async fn alarm(&self) {
        let (started, mut has_told_of_identity) = (Instant::now(), false);
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL).on(self.own_site.clone());
        loop {
            wakeup.wait().await;
            let is_rolled_back = self.own_site.borrow().is_rolled_back;
            if is_rolled_back && !has_told_of_identity {
                let text = identity_shared(&self.name_of(self.sites.me));
                has_told_of_identity =
                    self.raise(IDENTITY_SHARED, IDENTITY_SHARED.into(), text).await;
                wakeup.again_if(!has_told_of_identity);
            }
            if self.sites.has_devices() {
                self.look(started.elapsed() > REPORT_TIMEOUT).await;
                // The reports of peers are sampled, because it is their silence that ends an alarm.
                wakeup.again_if(self.sites.has_peers() || !self.records.alarms().is_empty());
            }
        }
    }

    /// `knows_all`: every node with a failed disk has had time to report since this one started.
    async fn look(&self, knows_all: bool) {
        let (mut failed, members) =
            (self.failed.recent(), self.sites.agreed.borrow().state.members.clone());
        for (id, alarm) in self.records.alarms().iter() {
            let Some(raised) = alarm.active().filter(|one| one.site == self.sites.own) else {
                continue;
            };
            let is_its = |node: &NodeId| raised.cause.key == disk_key(*node);
            let is_over = match raised.kind.as_str() {
                DISK_FAILED => {
                    let is_reported = failed.extract_if(.., |node| is_its(node)).count() > 0;
                    let mut its = members.keys().filter(|node| is_its(node));
                    knows_all && !is_reported && its.all(|node| self.sites.is_reachable(*node))
                }
                DISK_REPLACED => self.records.unknown().await.is_ok_and(|all| all.is_empty()),
                IDENTITY_SHARED => alarm.acknowledged.is_some(),
                _ => false,
            };
            if is_over {
                self.records.clear(*id).await;
            }
        }
        for node in failed {
            let name = self.name_of(node);
            let text = BilingualText {
                zh: format!(
                    "节点 {name} 的磁盘已满或故障：通话、广播和本站告警照常，但不再记录和上报水情、告警和调度令；请电话联系该站，\
                     清理或更换磁盘后重启节点"
                ),
                en: format!(
                    "The disk of node {name} is full or broken: it calls, pages and rings its own \
                     people, but records and reports no readings, alarms or orders. Telephone the \
                     site; make room or replace the disk, then restart the node"
                ),
            };
            self.raise(DISK_FAILED, disk_key(node), text).await;
        }
    }

    fn name_of(&self, node: NodeId) -> String {
        let member = self.sites.agreed.borrow().state.members.get(&node).cloned();
        member.map_or_else(|| node.to_string(), |one| format!("{} ({})", one.name, one.site))
    }

    /// Whether it is on record. On a disk that fails itself nothing is tried.
    async fn raise(&self, kind: &'static str, key: String, text: BilingualText) -> bool {
        let state = self.sites.agreed.borrow().state.clone();
        if self.own_site.borrow().unrecorded || state.level() < THIRD_LEVEL {
            return false;
        }
        let alarm = NewAlarm { kind, text, cause: AlarmCause { key, ..AlarmCause::default() } };
        self.records.raise_with(Records::new_alarm_id(), alarm, &state.directory).await
    }
}
