//! Who belongs to which talk group: the directory's fixed groups, and the calls that people and
//! plans open. Who speaks is a matter of `weir_media_rules::talk`.

mod call;
mod groups;
#[cfg(test)]
mod tests;

pub use call::{
    CALL_MEMBERS_MAX, TALK_CODE, TalkAttendance, TalkCall, TalkCallEvent, TalkCallKind,
    TalkCallOrder,
};
pub use groups::{ActiveGroup, BridgeRefusal, RingCause, TalkGroups};
