//! How gate orders and responses are worded, here and in other features.

pub mod gate_orders;
pub mod responses;
