//! What stations send and what people bring as tables is read as they meant it.

mod frames;
mod tables;
