//! What the sockets hand to the hub.

use tokio::sync::OwnedSemaphorePermit;
use weir_media_rules::sip::registrar::Source;

use super::hop::Flow;
use crate::message::Message;

/// What comes off the wire.
#[derive(Debug)]
pub(crate) enum HubInput {
    /// `last`: nothing after it can be read from its connection.
    Message {
        message: Message,
        source: Source,
        last: bool,
    },
    Opened {
        flow: u64,
        handle: Flow,
    },
    Closed {
        flow: u64,
    },
}

/// An input in the hub's queue.
#[derive(Debug)]
pub(crate) struct HubMessage {
    pub(crate) input: HubInput,
    /// The place it takes up, if it came over a connection.
    pub(crate) permit: Option<OwnedSemaphorePermit>,
}
