//! Recordings of calls and conferences.

pub mod api;
pub mod cli;
pub mod feature;
pub mod records;
pub mod routes;
pub mod service;
pub mod state;
