//! A call that a radio makes. Its gateway is a terminal, and so is whoever it calls, whom the
//! exchange rings as for any caller.

use std::time::Duration;

use tokio::time::timeout;

use super::call::TalkCallLeg;
use super::{TalkMember, TalkThread};
use crate::leg::OutgoingRadioCall;
use crate::refusal::Declined;

/// The exchange gives up first.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(600);

impl TalkThread {
    /// The radio, and whoever has answered it.
    pub async fn connect(&self, call: OutgoingRadioCall) -> Option<[TalkMember; 2]> {
        let OutgoingRadioCall { radio, called, media, port } = call;
        let mut called = TalkCallLeg { leg: called, media };
        let ready = async {
            let code = timeout(ANSWER_TIMEOUT, called.answered()).await.unwrap_or(Err(480));
            code.map_err(|code| Declined { code, reason: String::new() })
        };
        let radio = self.answer(radio, ready).await?;
        Some([radio, self.seat(called, port)?])
    }
}
