//! QUIC between the nodes of a cluster: who they are, how they are reached, what
//! goes first. The only crate that names quinn, rustls and rcgen. It carries
//! opaque bytes and refuses to know what they mean, to resend anything by
//! itself, and to call an unanswered message failed.

mod chinese;
mod class;
mod config;
mod connection;
mod emulation;
mod error;
mod framing;
mod identity;
mod link;
mod messages;
mod refusal;
mod satellite;
mod status;
#[doc(hidden)]
pub mod trial;

#[cfg(test)]
mod tests;

pub use class::{Class, Urgency};
pub use config::{
    ClassSettings, DSCP_AF41, DSCP_CS1, DSCP_CS6, DSCP_EF, FRAME_MAX_BYTES, Limits, LinkConfig,
    PeerAddress, Satellite,
};
pub use connection::handler::{Handler, JoinAnswer, JoinRequest};
pub use connection::join::join;
pub use emulation::shaper::{
    DirectionCounts, DirectionParams, ShaperControl, ShaperCounts, ShaperParams,
};
pub use error::{BindError, CallError, DatagramError, JoinError, StreamError, Unreachable};
pub use framing::stream::{FrameReceiver, FrameSender, FrameStream};
pub use identity::ca::{CERTIFICATE_LIFETIME, Ca, CaError};
pub use identity::clock::{live_off, never_before, wall};
pub use identity::folder::FolderError;
pub use identity::key::{KeyError, PublicKey, SecretKey, SignatureError, fingerprint, verify};
pub use identity::token::{TOKEN_ADDRESSES_MAX, Token, TokenError};
pub use identity::{Identity, IdentityError, IdentityParts};
pub use link::Link;
pub use messages::datagram::DATAGRAM_MAX_BYTES;
pub use refusal::{Admit, Denied, Refusal};
pub use satellite::{Admission, AdmissionClass, Cut, NotAdmitted, PathState};
pub use status::{DatagramTraffic, PathStatus, PeerStatus, Traffic};
