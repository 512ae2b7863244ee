//! Hands what arrives on the link to the handlers that the features have registered.

use std::future::ready;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use tokio_util::task::TaskTracker;
use weir_consensus::net::QuicTransport;
use weir_model::both;
use weir_model::id::NodeId;
use weir_transport::{Class, FrameStream, Handler, JoinAnswer, JoinRequest};

use crate::endpoint::{DuplicateHandler, Handlers, Registry};

type BoxFuture<T> = std::pin::Pin<Box<dyn Future<Output = T> + Send>>;

/// The link starts before the features do. Until then everything is declined, and peers ask again.
pub struct Inbound {
    handlers: OnceLock<Arc<Handlers>>,
    tasks: TaskTracker,
}

impl Inbound {
    pub fn new(tasks: TaskTracker) -> Self {
        Self { handlers: OnceLock::new(), tasks }
    }

    pub fn serve(&self, registry: Registry) -> Result<(), DuplicateHandler> {
        let _ = self.handlers.set(Arc::new(registry.finish()?));
        Ok(())
    }
}

impl Handler for Inbound {
    fn call(&self, from: NodeId, body: Bytes) -> BoxFuture<Bytes> {
        let reply = self.handlers.get().and_then(|handlers| handlers.request(from, body));
        reply.unwrap_or_else(|| Box::pin(ready(Bytes::new())))
    }

    fn open(&self, from: NodeId, mut stream: FrameStream) -> BoxFuture<()> {
        let (handlers, tasks) = (self.handlers.get().cloned(), self.tasks.clone());
        Box::pin(async move {
            let Some(handlers) = handlers else { return };
            // The first frame says what the stream is for.
            let Ok(Some(first)) = stream.recv().await else { return };
            let pipe = QuicTransport::pipe(&tasks, stream);
            if let Some(serving) = handlers.stream(from, first, pipe) {
                serving.await;
            }
        })
    }

    fn datagram(&self, from: NodeId, class: Class, body: Bytes) {
        if let Some(handlers) = self.handlers.get() {
            handlers.datagram(from, class, body);
        }
    }

    fn join(&self, request: JoinRequest) -> BoxFuture<Result<JoinAnswer, String>> {
        let answer = self.handlers.get().and_then(|handlers| handlers.join(request.body));
        Box::pin(async move {
            let answer =
                answer.ok_or(both!("节点正在启动，请稍后重试", "starting, try again shortly"))?;
            Ok(JoinAnswer { body: answer.await? })
        })
    }
}
