//! What stations send and what people bring as tables is read as they meant it.

mod clocks;
mod database_rows;
mod frames;
mod office_tables;
mod hours;
mod omissions;
mod tables;
