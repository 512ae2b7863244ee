//! The kinds of record for messages and faxes.

pub mod faxes;
pub mod messages;

use weir_core::records::kind::RecordKind;

pub const RECORDS: &[RecordKind] = &[&faxes::FAX, &messages::MESSAGE];
