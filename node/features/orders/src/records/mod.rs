//! The kinds of record for gate orders, responses and warnings.

pub(crate) mod gate_orders;
mod responses;

use weir_core::records::kind::RecordKind;

pub const RECORDS: &[RecordKind] =
    &[&gate_orders::GATE_ORDER, &responses::RESPONSE, &responses::WARNING];
