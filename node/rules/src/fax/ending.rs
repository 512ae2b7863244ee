//! How a fax call ended, and what that means for another try.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;

/// If two facts give different endings for one call, the variant listed first wins.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum FaxEnding {
    /// The receiver confirmed every page.
    Complete,
    Busy,
    NoAnswer,
    /// No line was free, or the machine is not registered.
    NoLine,
    /// The network knows no such number, or does not allow the call.
    Refused,
    /// It was answered, and no page began.
    NoFax,
    /// The receiver could not read a page.
    BadPage,
    BrokeOff,
    /// The last page went out whole, and the receiver said nothing of it.
    Unconfirmed,
    /// Somebody cancelled it.
    Stopped,
    /// An urgent call took the line before a page began.
    Preempted,
    /// This node could not make the call.
    Fault,
    /// The node stopped during the call.
    Interrupted,
}

impl FaxEnding {
    /// Whether the far side has certainly printed nothing, and may take the fax later.
    pub(super) fn allows_retry(self) -> bool {
        matches!(
            self,
            Self::Busy
                | Self::NoAnswer
                | Self::NoLine
                | Self::NoFax
                | Self::Preempted
                | Self::Fault
        )
    }

    /// For a fax that goes out.
    pub fn text(self) -> BilingualText {
        let (zh, en) = match self {
            Self::Complete => ("对方传真机已确认全部页面", "the far machine confirmed every page"),
            Self::Busy => ("对方占线", "the number is busy"),
            Self::NoAnswer => ("无人应答", "nobody answers"),
            Self::NoLine => (
                "没有可用的线路，或对方传真机未注册",
                "no line is free, or the fax machine is not registered",
            ),
            Self::Refused => (
                "空号或呼叫被拒绝，请核对号码",
                "the number does not exist or refuses the call; check it",
            ),
            Self::NoFax => (
                "已接通但未能建立传真连接，请核对号码，或请对方给传真信号",
                "the call was answered, but no fax connection came about; check the number, or ask \
                 them to switch their machine on",
            ),
            Self::BadPage => (
                "对方未能读出部分页面，请电话核实后重发",
                "the far machine could not read a page; telephone them, then send it again",
            ),
            Self::BrokeOff => (
                "传送中断，请电话核实后重发",
                "the transmission broke off; telephone them, then send it again",
            ),
            Self::Unconfirmed => (
                "页面已全部发出但对方未确认，请电话核实",
                "all pages went out, but the last was not confirmed; telephone them to ask",
            ),
            Self::Stopped => ("已取消", "it was cancelled"),
            Self::Preempted => ("线路被紧急呼叫占用", "an urgent call took the line"),
            Self::Fault => (
                "本节点未能发出呼叫，请查看 weir doctor 和节点日志",
                "this node could not make the call; see weir doctor and the node's log",
            ),
            Self::Interrupted => (
                "发送期间节点停止，对方是否收到不明，请电话核实",
                "the node stopped during the call, and nobody knows what arrived; telephone them \
                 to \
                 ask",
            ),
        };
        BilingualText { zh: zh.into(), en: en.into() }
    }
}
