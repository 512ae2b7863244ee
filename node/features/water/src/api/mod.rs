//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub mod outlook;
pub mod reading_imports;
pub(crate) mod readings;
pub(crate) mod series;
pub mod station_terms;
pub mod stations;
