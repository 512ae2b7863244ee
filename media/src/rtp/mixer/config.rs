//! Limits of the mixer, and why it refuses a room or a participant.

use std::time::Duration;

use weir_model::text;

use crate::rtp::ports::PortsError;

#[derive(Debug, Clone, Copy)]
pub struct MixerConfig {
    /// Threads: one a core that is for this.
    pub workers: usize,
    /// Most rooms, and most participants of all rooms, of one thread.
    pub rooms: u32,
    pub inputs: u32,
    /// Most participants of one room.
    pub room_inputs: u32,
    /// After so long without a packet a participant is [`Heard::Quiet`].
    pub silence: Duration,
}

impl Default for MixerConfig {
    fn default() -> Self {
        Self {
            workers: 1,
            rooms: 1_000,
            inputs: 5_000,
            room_inputs: 300,
            silence: Duration::from_secs(30),
        }
    }
}

#[derive(Debug, thiserror::Error)]
pub enum MixerError {
    #[error("{}", text!(
        "会商数已达上限（{number}），请先结束一个",
        "as many conferences as this node mixes ({number}) are under way; end one first",
        number = .0
    ))]
    Rooms(u32),
    #[error("{}", text!(
        "会商总人数已达上限（{number}），请稍后再加入",
        "as many people as this node mixes ({number}) are in conferences; try again later",
        number = .0
    ))]
    Inputs(u32),
    #[error("{}", text!(
        "会商人数已满（{number} 人），请先移除一人",
        "the conference is full ({number} people); remove somebody first",
        number = .0
    ))]
    RoomFull(u32),
    #[error(transparent)]
    Ports(#[from] PortsError),
    #[error("{}", text!(
        "混音已停止，请检查节点是否正在关闭",
        "the mixer has stopped; see whether the node is shutting down"
    ))]
    Stopped,
    #[error("{}", text!(
        [
            (
                "系统资源不足，无法混音，请检查线程与文件句柄上限",
                "the host gives no more for mixing; look at its limits of threads and open files"
            ),
            ": {error}"
        ],
        error = .0
    ))]
    Host(#[from] std::io::Error),
}
