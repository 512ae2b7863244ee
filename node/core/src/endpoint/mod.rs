//! Typed requests between nodes. An [`Endpoint`] ties a request to its reply and says how it
//! travels, [`call`] sends one, and the [`Registry`] holds the handlers of all features.
//!
//! Requests and replies are stored types, so the first byte of a message is its kind. An empty
//! reply means that the node declines, and the caller may ask again later.

mod registry;
#[cfg(test)]
mod tests;

use std::time::Duration;

use bytes::Bytes;
use weir_model::codec::{self, DecodeError, Stored};
use weir_model::id::NodeId;
use weir_transport::{CallError, Class, Link, Urgency};

pub use self::registry::{DuplicateHandler, Handlers, OTHER_KINDS, Registry};

/// One kind of request between nodes. Declare it with [`endpoint!`](crate::endpoint!).
pub trait Endpoint: Served + 'static {
    type Request: Stored + Send + Sync;
    type Reply: Reply + Send;
    const OPTIONS: CallOptions;
}

/// Marks an endpoint that has a handler. [`served!`](crate::served!) implements it where the
/// handler is registered. Implement it by hand only if another crate registers the handler.
#[diagnostic::on_unimplemented(
    message = "no handler is registered for `{Self}`",
    note = "add `registry.request(served!({Self}), api, handler)` to this crate's endpoints.rs"
)]
pub trait Served {}

/// Declares endpoints, each as `Name: Request => Reply, options;`.
#[macro_export]
macro_rules! endpoint {
    ($($(#[$doc:meta])* $vis:vis $name:ident: $request:ty => $reply:ty, $options:expr;)+) => {$(
        $(#[$doc])*
        $vis enum $name {}

        impl $crate::endpoint::Endpoint for $name {
            type Request = $request;
            type Reply = $reply;
            const OPTIONS: $crate::endpoint::CallOptions = $options;
        }
    )+};
}

/// Names the endpoint in [`Registry::request`]. An endpoint that is never named in this way does
/// not compile, nor does one that is named twice.
#[macro_export]
macro_rules! served {
    ($endpoint:ty) => {{
        #[allow(non_local_definitions, reason = "the mark must come and go with the registration")]
        impl $crate::endpoint::Served for $endpoint {}
        ::std::marker::PhantomData::<$endpoint>
    }};
}

/// How a request travels, and how long its caller waits.
#[derive(Debug, Clone, Copy)]
pub struct CallOptions {
    pub class: Class,
    pub urgency: Urgency,
    pub timeout: Duration,
}

impl CallOptions {
    pub const fn new(class: Class, urgency: Urgency, timeout: Duration) -> Self {
        Self { class, urgency, timeout }
    }

    /// Extends the timeout by the time for which the other node may hold a long poll.
    pub fn held_for(self, hold_timeout: Duration) -> Self {
        Self { timeout: self.timeout.saturating_add(hold_timeout), ..self }
    }
}

/// What an endpoint answers with: a stored type, or [`NoReply`].
pub trait Reply: Sized {
    /// A reply that is too long for its kind is sent empty.
    fn to_body(&self) -> Bytes;

    fn from_body(body: &[u8]) -> Result<Self, DecodeError>;
}

impl<T: Stored> Reply for T {
    fn to_body(&self) -> Bytes {
        codec::encode(self).map(Bytes::from).unwrap_or_default()
    }

    fn from_body(body: &[u8]) -> Result<Self, DecodeError> {
        codec::decode(body)
    }
}

/// The reply to a notification. It is empty, so it does not prove that the node acted.
#[derive(Debug)]
pub struct NoReply;

impl Reply for NoReply {
    fn to_body(&self) -> Bytes {
        Bytes::new()
    }

    fn from_body(_body: &[u8]) -> Result<Self, DecodeError> {
        Ok(Self)
    }
}

/// Why a request brought no reply.
#[derive(Debug, thiserror::Error)]
pub enum RequestError {
    /// The request does not fit its kind, and was not sent.
    #[error(transparent)]
    Encode(DecodeError),
    #[error(transparent)]
    Link(#[from] CallError),
    /// The reply is empty or unreadable.
    #[error(transparent)]
    Decode(DecodeError),
}

impl RequestError {
    /// Whether the other node sent an empty reply.
    pub fn is_declined(&self) -> bool {
        matches!(self, Self::Decode(DecodeError::Truncated { len: 0, .. }))
    }
}

/// A reply and its encoded length, by which callers pace themselves over a satellite.
#[derive(Debug)]
pub struct SizedReply<R> {
    pub reply: R,
    pub bytes: usize,
}

/// Sends a request with its endpoint's options, and waits for the reply.
pub async fn call<E: Endpoint>(
    link: &Link,
    to: NodeId,
    request: &E::Request,
) -> Result<E::Reply, RequestError> {
    Ok(call_with::<E>(link, to, request, E::OPTIONS).await?.reply)
}

/// Sends a request with options that depend on the peer or on the request, and measures the reply.
pub async fn call_with<E: Endpoint>(
    link: &Link,
    to: NodeId,
    request: &E::Request,
    options: CallOptions,
) -> Result<SizedReply<E::Reply>, RequestError> {
    let body = encode_request::<E>(request)?;
    decode_reply::<E>(&link.call(to, options.class, options.urgency, body, options.timeout).await?)
}

fn encode_request<E: Endpoint>(request: &E::Request) -> Result<Bytes, RequestError> {
    codec::encode(request).map(Bytes::from).map_err(RequestError::Encode)
}

fn decode_reply<E: Endpoint>(body: &[u8]) -> Result<SizedReply<E::Reply>, RequestError> {
    let reply = E::Reply::from_body(body).map_err(RequestError::Decode)?;
    Ok(SizedReply { reply, bytes: body.len() })
}
