//! The rules that only this feature needs. They take plain values and do no I/O.

pub(crate) mod open_items;
pub(crate) mod roll_call;
