//! Somebody who is no party hears the call, and may be heard. Whether he may was decided before; it
//! refuses a second one.

use tokio::sync::oneshot;
use weir_model::both;

use super::CallTask;
use crate::refusal::Declined;
use crate::rtp::relay::{SupervisorHearers, SupervisorLine};

const SUPERVISED: &str = both!(
    "已有人在监听此通话，请稍后再试",
    "somebody supervises this call already; try again later"
);

impl CallTask {
    pub(super) fn let_supervise(
        &mut self,
        reply: oneshot::Sender<Result<SupervisorLine, Declined>>,
    ) {
        let answer = match self.supervisor.as_ref().is_some_and(SupervisorHearers::is_in_use) {
            true => Err(Declined { code: 486, reason: SUPERVISED.into() }),
            false => Ok(self.relay.supervise()),
        };
        if let Ok(line) = &answer {
            self.supervisor = Some(line.hearers.clone());
        }
        // A line that nobody takes leaves the call by itself.
        let _ = reply.send(answer);
    }
}
