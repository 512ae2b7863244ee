//! The node's end of its edges: dialling, guests' requests, WebRTC and plain ports. An edge stands
//! in the DMZ and is not trusted, so every bound is kept here too.
//!
//! A feature serves guests with [`weir_http::route::guest`] and [`weir_http::guest::Guest`]. It
//! needs this crate only to learn a public URL, from [`Guests::entrance`], and for a [`link`].

mod api;
pub mod cli;
pub mod config;
mod dialling;
mod entrance;
pub mod feature;
pub mod link;
mod relay;
mod rules;
mod state;
mod streams;
#[cfg(test)]
mod tests;
mod watching;

pub use entrance::EdgeEntrance;
pub use state::Guests;
