//! What a person at a console may want, what the exchange is told of it, and why
//! not.

use std::fmt;
use std::str::FromStr;

use weir_model::directory::Numbering;
use weir_model::id::CallId;
use weir_model::text;
use weir_video::webrtc::offer::OfferError;

use crate::intersite::RemoteCall;
use crate::rtp::PortsError;

/// Longest number that is dialled, and most keys in one order.
const NUMBER_MAX: usize = 32;
const KEYS_MAX: usize = 32;

/// What a person asks the console's telephone to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Act {
    Call {
        to: String,
    },
    /// Takes one certain call of those that are parked at a place.
    Retrieve {
        place: String,
        parked: CallId,
        /// Who waits there.
        with: String,
    },
    Answer(CallId),
    /// Also refuses one that rings.
    HangUp(CallId),
    Hold(CallId, bool),
    /// 0 to 9, * and #.
    Press(CallId, String),
}

impl Act {
    /// # Errors
    /// When a number or keys are none.
    pub(super) fn check(&self) -> Result<(), ActError> {
        let bound = |text: &str, most| (1..=most).contains(&text.len());
        let key = |byte: u8| byte.is_ascii_digit() || byte == b'*' || byte == b'#';
        match self {
            Self::Call { to } => {
                // Whatever the node makes of it, it is a number.
                let good = Numbering::default().read(to).is_some();
                if good { Ok(()) } else { Err(ActError::Number) }
            }
            Self::Press(_, keys) => {
                let good = bound(keys, KEYS_MAX) && keys.bytes().all(key);
                if good { Ok(()) } else { Err(ActError::Keys) }
            }
            Self::Retrieve { .. } | Self::Answer(_) | Self::HangUp(_) | Self::Hold(..) => Ok(()),
        }
    }
}

/// A call that a console makes.
#[derive(Debug)]
pub struct ConsoleIncoming {
    /// As its person knows it.
    pub id: CallId,
    /// The person's own number.
    pub from: String,
    pub to: String,
    /// Selects one of the calls that are parked at `to`.
    pub parked: Option<CallId>,
    /// SDP.
    pub offer: String,
    pub call: RemoteCall,
}

/// A call for a number that may be a console's.
#[derive(Debug, Clone)]
pub struct Ring {
    pub id: CallId,
    pub to: String,
    pub from: String,
    pub from_name: String,
    pub emergency: bool,
    /// A plan or a conference makes it.
    pub is_ordered: bool,
    /// SDP.
    pub offer: String,
}

#[derive(Debug, thiserror::Error)]
pub enum LineError {
    #[error(transparent)]
    Offer(#[from] OfferError),
    #[error("{}", text!(
        "控制台话机已达上限（{number}），请先断开一些",
        "as many consoles as this node serves ({number}) are telephones; disconnect some first",
        number = .0
    ))]
    Full(usize),
    #[error("{}", text!(
        "本节点的会商席位已满（{number}），请改用电话入会",
        "all {number} seats that this node has for meetings are taken; join by telephone",
        number = .0
    ))]
    SeatsFull(usize),
    #[error("{}", text!("节点正忙，请稍后再试", "too many connect at once; try again in a moment"))]
    Busy,
    #[error("{}", text!(
        "控制台话机服务已停止，请检查节点是否正在关闭",
        "consoles are not served any more; see whether the node is shutting down"
    ))]
    Stopped,
}

#[derive(Debug, thiserror::Error)]
pub enum ActError {
    #[error("{}", text!(
        "没有这条话机线路，可能已在别处接管，请重新连接",
        "there is no such line; it may have been taken over elsewhere: connect again"
    ))]
    NoLine,
    #[error("{}", text!("控制台话机尚未接通，请稍候", "the line is not connected; wait a moment"))]
    NotConnected,
    #[error("{}", text!("这条线路上没有该通话", "there is no such call on this line"))]
    NoCall,
    #[error("{}", text!("通话当前状态不允许此操作", "the call is not in a state for that"))]
    NotNow,
    #[error("号码无效（0-9、*、#，最多 {NUMBER_MAX} 位）/ this is no number (0-9, *, #)")]
    Number,
    #[error("按键无效（0-9、*、#，最多 {KEYS_MAX} 个）/ these are no keys (0-9, *, #)")]
    Keys,
    #[error("{}", text!(
        "通话数已达上限，请先结束一些",
        "as many calls as there may be; end some first"
    ))]
    Full,
    #[error(transparent)]
    Ports(#[from] PortsError),
    #[error("{}", text!(
        [("系统资源不足，请检查主机", "the host gives no more; look at it"), ": {what}"],
        what = .0
    ))]
    Host(String),
    #[error("{}", text!(
        "服务已停止，请检查节点是否正在关闭",
        "consoles are not served any more; see whether the node is shutting down"
    ))]
    Stopped,
    #[error("{}", text!(
        "节点未及时响应，请查看通话列表",
        "the node did not answer in time; look at the calls"
    ))]
    Late,
}

/// How a browser names its line afterwards: 16 hexadecimal digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LineId(pub(super) u64);

impl fmt::Display for LineId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// Not what an id looks like.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!("不是控制台话机的编号", "this is no line's id"))]
pub struct NoLineId;

impl FromStr for LineId {
    type Err = NoLineId;

    fn from_str(text: &str) -> Result<Self, NoLineId> {
        if text.len() != 16 || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(NoLineId);
        }
        u64::from_str_radix(text, 16).map(Self).map_err(|_| NoLineId)
    }
}
