//! Why a shift or its duty log is not changed.

use weir_model::id::PersonId;
use weir_model::text;

use super::SignerRole;
use crate::refusal::{RefusalKind, RuleRefusal};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ShiftRefusal {
    #[error("{}", text!("目录中没有人员 {id}", "the directory has no person {id}", id = .0))]
    UnknownPerson(PersonId),
    #[error("{}", text!("该班次已结束，请选择其他班次", "that shift is over; choose another"))]
    Over,
    #[error("{}", text!(
        "值班表的该班次中没有 {name}，请核对",
        "the schedule has no {name} in that shift; check it"
    ))]
    NotPlanned { name: String },
    #[error("{}", text!(
        "{by_name} 已在该班次值班，请另选他人",
        "{by_name} is on duty in that shift already; choose somebody else"
    ))]
    OnDuty { by_name: String },
    #[error("{}", text!(
        "{by_name} 在本站没有值班或调度角色，无法写日志和签字交班；请另选他人，或请管理员授予角色",
        "{by_name} has no role at this site, and could neither write the log nor sign the \
         hand-over; choose somebody else, or have a role granted"
    ))]
    NoRole { by_name: String },
    #[error("{}", text!(
        "{what} 不在对换的班次值班，请核对",
        "{what} is not on duty in the other shift; check it",
        what = .0
    ))]
    NotInOtherShift(String),
    #[error("{}", text!(
        "本班日志已满 {number} 条，请改用日志备注",
        "this log is full at {number} lines; write a note in the journal",
        number = .0
    ))]
    LogFull(usize),
    #[error("{}", text!(
        "该班次没有这条日志，请核对班次",
        "that shift has no such entry; check the shift"
    ))]
    UnknownEntry,
    #[error("{}", text!(
        "该班次尚未开始，请写入当前班次",
        "that shift has not begun; use the current one"
    ))]
    NotBegun,
    #[error("{}", text!(
        "您现在不能作为{zh}签字：须是该班次的本人且尚未签过，领导最后签；替班请先登记",
        "you cannot sign as {en} now: you must hold that role in the shift and not have \
         signed yet, and the leader cannot sign first; if you stand in, enter that first",
        zh = .0.label().0,
        en = .0.label().1
    ))]
    NotSigner(SignerRole),
    #[error("{}", text!(
        "有新的未结事项：{zh}。请阅读后重新签字",
        "something more is open: {en}. Read it and sign again"
    ))]
    Unseen { zh: String, en: String },
}

impl RuleRefusal for ShiftRefusal {
    fn kind(&self) -> RefusalKind {
        match self {
            Self::UnknownPerson(person) => RefusalKind::UnknownPerson(person.clone()),
            Self::Over
            | Self::NotPlanned { .. }
            | Self::OnDuty { .. }
            | Self::NoRole { .. }
            | Self::NotInOtherShift(_)
            | Self::LogFull(_)
            | Self::NotBegun
            | Self::NotSigner(_)
            | Self::Unseen { .. }
            | Self::UnknownEntry => RefusalKind::Conflict,
        }
    }
}
