//! What the cluster has agreed on. `State::apply` is the only way it changes:
//! no clock, no dice, ordered maps only, so that every node that applies the
//! same log holds the same state, byte for byte. It refuses nothing on the
//! grounds of who asks: rights are judged where the request arrives, and those of
//! other nodes at the leader.

mod answers;
pub mod api_tokens;
mod apply;
mod backup;
mod credentials;
pub mod decision;
mod event;
mod history;
pub mod hubs;
pub mod keepers;
mod member;
mod packed;
mod passwords;
mod proposer;
mod record;
pub mod refusal;
mod rendering;
mod sound;
pub mod stamp;
mod state;
#[cfg(test)]
mod tests;
pub mod voters;

pub use answers::{ANSWER_RETENTION_MS, ANSWERS_MAX, Answers};
pub use apply::{Applied, BOARD_LINES, BOARD_NAME_BYTES, BOARD_TEXT_BYTES, MEMBERS, TOKENS};
pub use credentials::{PHC_BYTES, Phc, SipSecret};
pub use event::{Event, EventKind};
pub use history::{History, REVISION_NOTE_MAX, REVISIONS_MAX, Revision};
pub use packed::{ChangeTooLarge, PackedChanges};
pub use passwords::PASSWORDS;
pub use proposer::SiteNodes;
pub use record::{Pair, RecordError, RecordKey, StateRecord};
pub use rendering::Rendering;
pub use sound::{RENDERINGS, SECRETS_AT_ONCE};
pub use state::{BoardLine, Cluster, State, TokenState};
