//! What the director asks of the node around it, each time anew: the directory
//! and the links change while pictures flow.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use weir_model::id::{NodeId, SiteId};

use super::outputs::CameraSource;
use super::stage::FeedId;

pub type CameraOf = Arc<dyn Fn(&FeedId) -> Option<CameraSource> + Send + Sync>;
pub type VideoPeerOf = Arc<dyn Fn(&SiteId) -> Option<NodeId> + Send + Sync>;

#[derive(Clone)]
pub(super) struct DirectorContext {
    /// Our own.
    pub(super) site: SiteId,
    pub(super) cameras: CameraOf,
    pub(super) peer_of: VideoPeerOf,
    pub(super) budget: Arc<dyn Fn(NodeId) -> u64 + Send + Sync>,
    pub(super) dish: Arc<dyn Fn(NodeId) -> Option<SiteId> + Send + Sync>,
    pub(super) spent: Arc<dyn Fn() -> bool + Send + Sync>,
    pub(super) is_upgraded: Arc<dyn Fn() -> bool + Send + Sync>,
}

/// How a datagram gets to a peer. It never waits; `false`: it is lost.
pub type SendVideoDatagram = Arc<dyn Fn(NodeId, Bytes) -> bool + Send + Sync>;

/// Puts a question to a node (KIND 67) and brings its answer (KIND 68).
pub type AskNode =
    Arc<dyn Fn(NodeId, Bytes) -> BoxFuture<'static, Result<Bytes, String>> + Send + Sync>;
