//! Where readings come from: the frames of SL 651 stations, a bureau's SL 323 database, and tables
//! that people bring. It reads no clock and stores nothing.

pub mod civil_time;
mod conventions;
pub mod sl323;
pub mod sl651;
pub mod table;
