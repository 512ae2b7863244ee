//! How many messages may wait to be sent.

use weir_model::text;

use crate::refusal::{RefusalKind, RuleRefusal};

pub const MESSAGES_OPEN_MAX: usize = 2_000;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!(
    "等待发送的消息过多，请先取消一些",
    "too many messages are waiting; cancel some first"
))]
pub struct MessageQueueFull;

impl RuleRefusal for MessageQueueFull {
    fn kind(&self) -> RefusalKind {
        RefusalKind::Conflict
    }
}

/// Requests may fill half of the queue, which leaves room for automatic messages.
pub fn check_queue_room(open_messages: usize) -> Result<(), MessageQueueFull> {
    if open_messages < MESSAGES_OPEN_MAX / 2 { Ok(()) } else { Err(MessageQueueFull) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_fill_only_half_of_the_queue() {
        assert_eq!([999, 1_000].map(check_queue_room), [Ok(()), Err(MessageQueueFull)]);
    }
}
