//! The handlers for everything that other nodes send. Requests, streams and joins are told apart
//! by their first byte, datagrams by their class. Each handler checks the sender's rights itself.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::marker::PhantomData;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use weir_consensus::net::Pipe;
use weir_model::codec::{self, Stored};
use weir_model::id::NodeId;
use weir_transport::Class;

use super::{Endpoint, Reply};

/// Stands for every kind that has no handler of its own, and for an empty message.
pub const OTHER_KINDS: Option<u8> = None;

type RequestHandler = dyn Fn(NodeId, Bytes) -> BoxFuture<'static, Bytes> + Send + Sync;
type StreamHandler = dyn Fn(NodeId, Bytes, Pipe) -> BoxFuture<'static, ()> + Send + Sync;
type DatagramHandler = dyn Fn(NodeId, Bytes) + Send + Sync;
type JoinHandler = dyn Fn(Bytes) -> BoxFuture<'static, Result<Bytes, String>> + Send + Sync;

/// Two handlers were registered for one kind, which is a mistake in the program.
#[derive(Debug, thiserror::Error)]
#[error("two handlers are registered for {traffic} of kind {kind}")]
pub struct DuplicateHandler {
    traffic: &'static str,
    kind: String,
}

/// Handlers by kind. The one under `None` takes all other kinds.
struct HandlerTable<K, H: ?Sized> {
    handlers: BTreeMap<Option<K>, Box<H>>,
    duplicate: Option<String>,
}

impl<K, H: ?Sized> Default for HandlerTable<K, H> {
    fn default() -> Self {
        Self { handlers: BTreeMap::new(), duplicate: None }
    }
}

impl<K: Copy + Ord + Debug, H: ?Sized> HandlerTable<K, H> {
    fn insert(&mut self, kind: Option<K>, handler: Box<H>) {
        if self.handlers.insert(kind, handler).is_some() {
            self.duplicate = Some(kind.map_or_else(|| "other".into(), |kind| format!("{kind:?}")));
        }
    }

    fn check(&self, traffic: &'static str) -> Result<(), DuplicateHandler> {
        self.duplicate.clone().map_or(Ok(()), |kind| Err(DuplicateHandler { traffic, kind }))
    }

    fn get(&self, kind: Option<K>) -> Option<&H> {
        self.handlers.get(&kind).or_else(|| self.handlers.get(&None)).map(Box::as_ref)
    }
}

/// Collects the features' handlers at the start. Each is called with the state given beside it.
#[derive(Default)]
pub struct Registry(Handlers);

impl Registry {
    /// Answers an endpoint. The request is declined if it is unreadable or the handler returns
    /// `None`.
    pub fn request<E: Endpoint, S: Send + Sync + 'static, F>(
        &mut self,
        endpoint: PhantomData<E>,
        state: &Arc<S>,
        handler: impl Fn(Arc<S>, NodeId, E::Request) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = Option<E::Reply>> + Send + 'static,
    {
        self.lenient_request(endpoint, state, move |state, from, request| {
            let reply = request.map(|request| handler(state, from, request));
            async move { reply?.await }
        });
    }

    /// Answers an endpoint even if the request is unreadable, as a later version's may be. The
    /// handler is then given `None`.
    pub fn lenient_request<E: Endpoint, S: Send + Sync + 'static, F>(
        &mut self,
        _endpoint: PhantomData<E>,
        state: &Arc<S>,
        handler: impl Fn(Arc<S>, NodeId, Option<E::Request>) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = Option<E::Reply>> + Send + 'static,
    {
        self.raw_request(E::Request::KIND, state, move |state, from, body| {
            let reply = handler(state, from, codec::decode(&body).ok());
            async move { reply.await.map(|reply| reply.to_body()).unwrap_or_default() }
        });
    }

    /// Answers requests with a handler that decodes and encodes by itself.
    pub fn raw_request<S: Send + Sync + 'static, F>(
        &mut self,
        kind: impl Into<Option<u8>>,
        state: &Arc<S>,
        handler: impl Fn(Arc<S>, NodeId, Bytes) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = Bytes> + Send + 'static,
    {
        let state = state.clone();
        let handler: Box<RequestHandler> =
            Box::new(move |from, body| Box::pin(handler(state.clone(), from, body)));
        self.0.requests.insert(kind.into(), handler);
    }

    /// Serves the streams whose first frame is of this kind. The handler is given that frame.
    pub fn stream<S: Send + Sync + 'static, F>(
        &mut self,
        kind: impl Into<Option<u8>>,
        state: &Arc<S>,
        handler: impl Fn(Arc<S>, NodeId, Bytes, Pipe) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = ()> + Send + 'static,
    {
        let state = state.clone();
        let handler: Box<StreamHandler> =
            Box::new(move |from, first, pipe| Box::pin(handler(state.clone(), from, first, pipe)));
        self.0.streams.insert(kind.into(), handler);
    }

    /// Takes the datagrams of a class. The handler must return at once.
    pub fn datagram<S: Send + Sync + 'static>(
        &mut self,
        class: Class,
        state: &Arc<S>,
        handler: impl Fn(&S, NodeId, Bytes) + Send + Sync + 'static,
    ) {
        let state = state.clone();
        let handler: Box<DatagramHandler> = Box::new(move |from, body| handler(&state, from, body));
        self.0.datagrams.insert(Some(class), handler);
    }

    /// Answers peers that have shown no certificate. An error is sent to the peer as text.
    pub fn join<S: Send + Sync + 'static, F>(
        &mut self,
        kind: impl Into<Option<u8>>,
        state: &Arc<S>,
        handler: impl Fn(Arc<S>, Bytes) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = Result<Bytes, String>> + Send + 'static,
    {
        let state = state.clone();
        let handler: Box<JoinHandler> =
            Box::new(move |body| Box::pin(handler(state.clone(), body)));
        self.0.joins.insert(kind.into(), handler);
    }

    pub fn finish(self) -> Result<Handlers, DuplicateHandler> {
        let Handlers { requests, streams, datagrams, joins } = &self.0;
        requests.check("requests")?;
        streams.check("streams")?;
        datagrams.check("datagrams")?;
        joins.check("joins")?;
        Ok(self.0)
    }
}

/// A finished [`Registry`], with at most one handler for each kind.
#[derive(Default)]
pub struct Handlers {
    requests: HandlerTable<u8, RequestHandler>,
    streams: HandlerTable<u8, StreamHandler>,
    datagrams: HandlerTable<Class, DatagramHandler>,
    joins: HandlerTable<u8, JoinHandler>,
}

impl Handlers {
    /// Returns `None` if no handler takes the request.
    pub fn request(&self, from: NodeId, body: Bytes) -> Option<BoxFuture<'static, Bytes>> {
        self.requests.get(body.first().copied()).map(|handler| handler(from, body))
    }

    /// Returns `None`, and closes the stream, if no handler takes it.
    pub fn stream(&self, from: NodeId, first: Bytes, pipe: Pipe) -> Option<BoxFuture<'static, ()>> {
        self.streams.get(first.first().copied()).map(|handler| handler(from, first, pipe))
    }

    pub fn datagram(&self, from: NodeId, class: Class, body: Bytes) {
        if let Some(handler) = self.datagrams.get(Some(class)) {
            handler(from, body);
        }
    }

    /// Returns `None` if no handler takes the request.
    pub fn join(&self, body: Bytes) -> Option<BoxFuture<'static, Result<Bytes, String>>> {
        self.joins.get(body.first().copied()).map(|handler| handler(body))
    }
}
