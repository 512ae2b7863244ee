//! Gate orders, levels of response and public warnings.

pub mod api;
pub mod cli;
pub mod feature;
pub mod records;
pub mod routes;
#[cfg(test)]
mod tests;
