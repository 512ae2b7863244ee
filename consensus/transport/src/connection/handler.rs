//! What the node does with what arrives on its link.

use std::net::SocketAddr;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use weir_model::id::NodeId;

use crate::class::Class;
use crate::framing::stream::FrameStream;

/// A newcomer's request. Who it is, nobody knows yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinRequest {
    pub from: SocketAddr,
    pub body: Bytes,
}

/// What a newcomer is told.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinAnswer {
    pub body: Bytes,
}

/// What the node does with what arrives. Each future runs in a task of its own;
/// it is dropped where it stands when the link closes.
pub trait Handler: Send + Sync + 'static {
    /// A request that wants one answer.
    fn call(&self, from: NodeId, body: Bytes) -> BoxFuture<'static, Bytes>;

    /// A stream that a peer opened; it ends with the future.
    fn open(&self, from: NodeId, stream: FrameStream) -> BoxFuture<'static, ()>;

    /// A datagram, in the order it came, one at a time for each connection. It
    /// returns at once: the datagrams behind it wait, and soon the oldest of them
    /// are dropped.
    fn datagram(&self, from: NodeId, class: Class, body: Bytes);

    /// A newcomer. An `Err` is shown to the person who runs `weir join`.
    fn join(&self, request: JoinRequest) -> BoxFuture<'static, Result<JoinAnswer, String>>;
}
