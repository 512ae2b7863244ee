//! Gate orders, levels of response and public warnings.

pub mod api;
pub mod cli;
pub mod routes;
