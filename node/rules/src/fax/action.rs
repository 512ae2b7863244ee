//! What a person can do with a fax in each of its states.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Fax, FaxDirection, FaxState};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum FaxAction {
    Handle,
    Confirm,
    Cancel,
    Again,
}

impl FaxAction {
    /// Whether the fax's state leaves room for it, whoever asks.
    pub fn fits(self, fax: &Fax) -> bool {
        use FaxState::{Cancelled, Expired, Failed, Received, Sending, Sent, Unknown, Waiting};
        let Some((heading, state)) = fax.heading.as_ref().zip(fax.state()) else { return false };
        if let FaxDirection::In { .. } = heading.direction {
            return state == Received
                && (self == Self::Again || (self == Self::Handle && fax.handled.is_none()));
        }
        let is_settled =
            fax.cancelled.is_some() || fax.confirmed.is_some() || fax.repeated_as.is_some();
        match (self, state) {
            (Self::Confirm, Sent | Unknown | Failed) => fax.confirmed.is_none(),
            (Self::Cancel, Waiting | Sending | Failed | Unknown | Expired) => !is_settled,
            (Self::Again, Sent | Failed | Unknown | Expired | Cancelled) => true,
            _ => false,
        }
    }
}
