//! The stream between two sites' nodes, and who opens it.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use tokio::sync::mpsc;
use weir_model::id::{NodeId, SiteId};

use crate::refusal::Declined;

/// One stream; dropping it closes it.
#[derive(Debug)]
pub struct IntersiteStream {
    pub outgoing: mpsc::Sender<Bytes>,
    pub incoming: mpsc::Receiver<Bytes>,
}

/// Opens a stream whose first frame is this; `true`: for an emergency.
pub type OpenWire = Arc<
    dyn Fn(NodeId, bool, Bytes) -> BoxFuture<'static, Result<IntersiteStream, String>>
        + Send
        + Sync,
>;

/// What the uplink has left for one more call; kept while the call lasts. `true`:
/// an emergency. The caller's number is given for a new call, which may take another's place.
pub type Admit =
    Arc<dyn Fn(NodeId, bool, Option<&str>) -> Result<Box<dyn Send + Sync>, Declined> + Send + Sync>;

pub type NodeOfSite = Arc<dyn Fn(&SiteId) -> Option<NodeId> + Send + Sync>;

pub type SiteOf = Arc<dyn Fn(NodeId) -> Option<SiteId> + Send + Sync>;
