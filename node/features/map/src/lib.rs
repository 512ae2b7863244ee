//! The map: its data, what stands and moves on it, and whom an area or a flood concerns.

pub mod area;
pub mod cli;
pub mod inundation;
pub mod layers;
mod outlines;
pub mod places;
pub mod tracks;
