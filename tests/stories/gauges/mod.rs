//! What stations send and what people bring as tables is read as they meant it.

mod frames;
mod office_tables;
mod tables;
