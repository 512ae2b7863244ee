//! Reading and writing the records of gate orders and responses.

pub mod gate_orders;
pub mod responses;
