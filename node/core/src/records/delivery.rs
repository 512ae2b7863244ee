//! Facts that name other sites go to each of their nodes, again and again until it has them. They
//! never expire.

use std::time::Duration;

use bytes::Bytes;
use futures_util::{StreamExt, stream};
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::{RecordError, RecordTable};
use weir_model::codec;
use weir_model::id::NodeId;
use weir_model::record::RecordState;
use weir_transport::{Class, Urgency};

use super::{RecordChange, Records};
use crate::sites::Sites;

/// In one message: each may have 13 KiB.
const FACTS_MAX: usize = 16;
const NODES_AT_ONCE_MAX: usize = 16;
/// Over a satellite, and once lost.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(8);
const RETRY_DELAY: Duration = Duration::from_secs(2);
/// Facts that are written together travel together.
const GATHER_DELAY: Duration = Duration::from_millis(50);
/// For the other nodes of this site to have a fact.
const PARTNER_TIMEOUT: Duration = Duration::from_secs(3);

/// Facts as their journal holds them. The answer has none, and says that they are durable.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct RecordDelivery {
    facts: Vec<Vec<u8>>,
}

weir_model::stored! {
    RecordDelivery, 79, 256 << 10, "facts of records";
}

impl Records {
    /// For what a node that takes the site over has to know. It returns when the site's other nodes
    /// have the fact too, as far as they answer. Whether it was written here.
    pub async fn write_for_site<R: RecordState>(
        &self,
        change: RecordChange<R>,
        sites: &Sites,
    ) -> bool {
        let written = self.try_write_for_site(change, sites).await;
        if let Err(error) = &written {
            tracing::warn!(kind = R::KIND, %error, "一条记录未能写入 / a record was not written");
        }
        written.is_ok()
    }

    /// As [`Self::write_for_site`], with the reason why it was not written.
    pub async fn try_write_for_site<R: RecordState>(
        &self,
        change: RecordChange<R>,
        sites: &Sites,
    ) -> Result<(), RecordError> {
        self.write_as_addressed(change.to([sites.own.clone()])).await?;
        let delivered = async {
            for partner in sites.others_here() {
                while deliver_some(self.table()?, sites, partner.id).await? {}
            }
            Ok::<_, RecordError>(())
        };
        // What has not arrived by then is sent again, like every other fact.
        let _ = timeout(PARTNER_TIMEOUT, delivered).await;
        Ok(())
    }
}

/// Empty: they were not taken.
pub async fn answer(records: &Records, from: NodeId, body: &[u8]) -> Bytes {
    let (Ok(table), Ok(RecordDelivery { facts })) = (records.table(), codec::decode(body)) else {
        return Bytes::new();
    };
    for fact in facts {
        if table.receive(from, fact).await.is_err() {
            return Bytes::new();
        }
    }
    codec::encode(&RecordDelivery::default()).map(Bytes::from).unwrap_or_default()
}

/// Until `stop`.
pub(crate) async fn deliver(table: RecordTable<RocksDisk>, sites: Sites, stop: CancellationToken) {
    let mut changes = table.changes();
    let work = async {
        loop {
            changes.mark_unchanged();
            let nodes = table.awaited().await.unwrap_or_default();
            let is_idle = nodes.is_empty();
            let each = |node| {
                let (table, sites) = (&table, &sites);
                async move {
                    // A disk that fails says so elsewhere.
                    while matches!(deliver_some(table, sites, node).await, Ok(true)) {}
                }
            };
            stream::iter(nodes).for_each_concurrent(NODES_AT_ONCE_MAX, each).await;
            match is_idle {
                true => _ = changes.changed().await,
                false => _ = timeout(RETRY_DELAY, changes.changed()).await,
            }
            sleep(GATHER_DELAY).await;
        }
    };
    stop.run_until_cancelled(work).await;
}

/// Whether there were some, and they have arrived.
async fn deliver_some(
    table: &RecordTable<RocksDisk>,
    sites: &Sites,
    node: NodeId,
) -> Result<bool, RecordError> {
    let waiting = table.undelivered(node, FACTS_MAX).await?;
    if waiting.is_empty() {
        return Ok(false);
    }
    if sites.site_of(node).is_some() {
        let facts = waiting.iter().map(|fact| fact.bytes.clone()).collect();
        let body = codec::encode(&RecordDelivery { facts }).ok();
        let Some(body) = body.filter(|_| sites.is_reachable(node)) else { return Ok(false) };
        let asked =
            sites.link.call(node, Class::Control, Urgency::Ordinary, body.into(), ANSWER_TIMEOUT);
        if !asked.await.is_ok_and(|answer| codec::decode::<RecordDelivery>(&answer).is_ok()) {
            return Ok(false);
        }
    }
    table.delivered(waiting).await.map(|()| true)
}
