//! The kinds of record that the exchange writes.

pub mod queue_calls;
pub mod supervision;
pub mod talk;
pub mod talk_bursts;

use weir_core::records::kind::RecordKind;

pub const RECORDS: &[RecordKind] =
    &[&queue_calls::QUEUE, &supervision::SUPERVISION, &talk::TALK_CALL, &talk_bursts::TALK_TURN];
