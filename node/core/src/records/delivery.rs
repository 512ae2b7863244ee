//! Facts that name other sites go to each of their nodes, again and again until it has them. They
//! never expire.

use std::time::Duration;

use futures_util::{StreamExt, stream};
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::{RecordError, RecordTable};
use weir_model::id::NodeId;
use weir_model::record::RecordState;
use weir_transport::{Class, Urgency};

use super::{RecordChange, Records};
use crate::endpoint::{CallOptions, call};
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

crate::endpoint! {
    pub(crate) DeliveryEndpoint: RecordDelivery => RecordDelivery,
        CallOptions::new(Class::Control, Urgency::Ordinary, ANSWER_TIMEOUT);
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

/// Returns `None` unless all facts were taken.
pub(crate) async fn answer(
    records: &Records,
    from: NodeId,
    delivery: RecordDelivery,
) -> Option<RecordDelivery> {
    let table = records.table().ok()?;
    for fact in delivery.facts {
        table.receive(from, fact).await.ok()?;
    }
    Some(RecordDelivery::default())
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
        let delivery = RecordDelivery { facts };
        if !sites.is_reachable(node)
            || call::<DeliveryEndpoint>(&sites.link, node, &delivery).await.is_err()
        {
            return Ok(false);
        }
    }
    table.delivered(waiting).await.map(|()| true)
}
