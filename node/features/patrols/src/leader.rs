//! Ringing a team's leader.

use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use weir_model::directory::Contact;
use weir_model::journal::EffectResult;
use weir_plans::effects::people::People;
use weir_plans::effects::people::person_call::PersonCall;

pub use crate::records::patrol::LeaderCall;

const RING_TIMEOUT: Duration = Duration::from_secs(30);
/// No telephone begins to ring later.
pub(crate) const CALL_DURATION: Duration = Duration::from_secs(180);

/// The site's telephones, as patrols need them.
pub trait LeaderTelephone: Send + Sync {
    /// Tries each number once, and says `text` to the one that answers.
    fn call<'a>(
        &'a self,
        numbers: &'a [Contact],
        text: String,
        stop: &'a CancellationToken,
    ) -> BoxFuture<'a, LeaderCall>;
}

impl LeaderTelephone for People {
    fn call<'a>(
        &'a self,
        numbers: &'a [Contact],
        text: String,
        stop: &'a CancellationToken,
    ) -> BoxFuture<'a, LeaderCall> {
        Box::pin(async move {
            let (clips, is_siren) = self.spoken(text).await;
            let call = PersonCall {
                numbers,
                clips,
                is_siren,
                ack: '1',
                typed: None,
                ring: RING_TIMEOUT,
                attempt: 1,
                window_ends: Instant::now() + CALL_DURATION,
                recording: None,
            };
            match self.ring(call, stop).await.map(|(result, _)| result) {
                Some(EffectResult::Done) => LeaderCall::Confirmed,
                None | Some(EffectResult::Unknown { .. } | EffectResult::Ceased) => {
                    LeaderCall::Unknown
                }
                Some(_) => LeaderCall::NotReached,
            }
        })
    }
}
