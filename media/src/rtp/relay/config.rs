//! Limits of the relay, and why it refuses a call.

use std::time::Duration;

use weir_model::text;

use crate::rtp::ports::PortsError;

#[derive(Debug, Clone, Copy)]
pub struct RelayConfig {
    /// Most lanes at once.
    pub sessions: u32,
    /// Threads; one carries some thousand lanes.
    pub workers: usize,
    /// Under load, packets are gathered for so long.
    pub batch_delay: Duration,
    /// After so long a silence a side is [`Heard::Quiet`].
    pub silence: Duration,
}

impl Default for RelayConfig {
    fn default() -> Self {
        Self {
            // A thousand calls, and those for emergencies.
            sessions: 1_256,
            workers: 1,
            batch_delay: Duration::from_millis(5),
            silence: Duration::from_secs(30),
        }
    }
}

#[derive(Debug, thiserror::Error)]
pub enum RelayError {
    #[error("{}", text!(
        "通话数已达上限（{number}），请稍后再拨",
        "as many calls as this node carries ({number}) are under way; try again later",
        number = .0
    ))]
    Full(u32),
    #[error(transparent)]
    Ports(#[from] PortsError),
    #[error("{}", text!(
        "媒体转发已停止，请检查节点是否正在关闭",
        "the relay has stopped; see whether the node is shutting down"
    ))]
    Stopped,
    #[error("{}", text!(
        [
            (
                "系统资源不足，无法转发通话媒体，请检查文件句柄上限",
                "the host gives no more for relaying calls; look at its limit of open files"
            ),
            ": {error}"
        ],
        error = .0
    ))]
    Host(#[from] std::io::Error),
}
