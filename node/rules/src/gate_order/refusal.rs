//! Why a gate order is not written, or a step of it is not taken.

use weir_model::id::RecordId;
use weir_model::text;

use crate::refusal::{RefusalKind, RuleRefusal};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OrderRefusal {
    #[error("{}", text!("该步骤已经完成", "that step has been taken"))]
    Taken,
    #[error("{}", text!(
        "调度令现在的状态不允许这一步，请刷新后查看",
        "the order is not at that step; look at it again"
    ))]
    OutOfTurn,
    #[error("{}", text!(
        "请在发令站点的节点上办理",
        "do this at a node of the site that issues it"
    ))]
    Elsewhere,
    #[error("{}", text!(
        "您在执行站点没有调度或值班角色，请交他人办理",
        "you have no role at the site that carries it out; ask somebody who has"
    ))]
    NoRole,
    #[error("{}", text!(
        "拟稿人不能审核自己的稿件，请另找一人",
        "nobody reviews their own draft; ask somebody else"
    ))]
    OwnDraft,
    #[error("{}", text!(
        "尚未审核，请先请人审核",
        "it has not been reviewed; have it reviewed first"
    ))]
    Unreviewed,
    #[error("{}", text!(
        "按签发权限表，您不能签发或作废这份调度令，请交有权签发的人",
        "the table of signers does not name you for this order; ask somebody whom it names"
    ))]
    NoSigner,
    #[error("{}", text!(
        "请填写出库流量、水位、开闸孔数、机组台数或调度要求",
        "give an outflow, a level, gates, turbines or an instruction"
    ))]
    NothingOrdered,
    #[error("{}", text!(
        "分洪须经政府批准，请填写批准文号",
        "only a government orders a diversion; give the number of its approval"
    ))]
    NoApproval,
    #[error("{}", text!(
        "执行时间距今超过一年，请核对",
        "the time is more than a year from now; check it"
    ))]
    DistantTime,
    #[error("{}", text!(
        "执行站点不接收该测站的数据，请另选测站",
        "the site that carries it out has no such station; choose another"
    ))]
    ForeignStation,
    #[error("{}", text!(
        "稿件刚被修改，请重新阅读后再办理",
        "the draft has been changed; read it again"
    ))]
    ChangedMeanwhile,
    #[error("{}", text!(
        "这份稿件修改次数过多，请另拟一份",
        "this draft was changed too often; begin another"
    ))]
    TooManyRevisions,
    #[error("{}", text!(
        "文号 {asked} 已用过，请改用其他文号",
        "the number {asked} is taken; give another"
    ))]
    NumberTaken { asked: String },
    #[error("{}", text!(
        "只能替代同一发令站点下达给同一站点的调度令",
        "it can replace only an order between the same two sites"
    ))]
    NotReplaceable,
    #[error("{}", text!(
        "请在发令或接令站点的节点上登记",
        "write it down at a node of one of its two sites"
    ))]
    ThirdSite,
    #[error("{}", text!(
        "电话下达的调度令须经复诵；请复诵无误后再登记",
        "an order by telephone is read back; have it read back, then write it down"
    ))]
    NotReadBack,
    #[error("{}", text!(
        "按签发权限表，{what} 无权电话下达这份调度令，请向有权的人核实",
        "the table of signers does not let {what} give this order by telephone; ask somebody whom \
         it does",
        what = .0
    ))]
    NoSpeaker(String),
    #[error("{}", text!(
        "在执行站点之外登记签收，须写明接令人和下达方式（电话、传真或短信）",
        "away from the site that carries it out, name who took it and how: telephone, fax or \
         message"
    ))]
    NoReceiver,
    #[error("{}", text!(
        "该调度令刚被作废，请查看后签收作废通知",
        "this order has been withdrawn; look at it, and sign for the withdrawal"
    ))]
    WithdrawnMeanwhile,
    #[error("{}", text!(
        "该调度令未被作废，请查看后签收",
        "this order is not withdrawn; look at it, and sign for the order"
    ))]
    NotWithdrawn,
    #[error("{}", text!(
        "下游预警尚未登记；请先登记，或写明不等预警的原因",
        "no warning downstream is on record; record it first, or say why it cannot wait"
    ))]
    NotWarned,
    #[error("{}", text!(
        "尚未到执行时间；如确需提前，请在说明中写明原因",
        "its time has not come; if it cannot wait, say why in the note"
    ))]
    TooEarly,
    #[error("{}", text!(
        "请填写执行后的流量、水位或执行情况",
        "give the outflow or the level afterwards, or say what was done"
    ))]
    NothingReported,
    #[error("{}", text!(
        "完成时间早于签发时间，请核对",
        "it was done before it was signed; check the time"
    ))]
    DoneBeforeSigned,
    #[error("{}", text!(
        "本站更换过磁盘，这份调度令可能已经执行；请先核实闸门和纸面记录，再确认（weir recovery \
         confirm {id}）",
        "the site's disk was replaced, and this order may have been carried out; check the gate \
         and the paper log, then confirm it (weir recovery confirm {id})"
    ))]
    InDoubt { id: RecordId },
}

impl RuleRefusal for OrderRefusal {
    fn kind(&self) -> RefusalKind {
        match self {
            Self::NoRole | Self::OwnDraft | Self::NoSigner | Self::NoSpeaker(_) => {
                RefusalKind::Denied
            }
            Self::NothingOrdered
            | Self::NoApproval
            | Self::DistantTime
            | Self::ForeignStation
            | Self::NotReadBack
            | Self::NoReceiver
            | Self::NothingReported
            | Self::DoneBeforeSigned => RefusalKind::Invalid,
            Self::Taken
            | Self::OutOfTurn
            | Self::Elsewhere
            | Self::Unreviewed
            | Self::ChangedMeanwhile
            | Self::TooManyRevisions
            | Self::NumberTaken { .. }
            | Self::NotReplaceable
            | Self::ThirdSite
            | Self::WithdrawnMeanwhile
            | Self::NotWithdrawn
            | Self::NotWarned
            | Self::InDoubt { .. }
            | Self::TooEarly => RefusalKind::Conflict,
        }
    }
}
