//! A site's files and sealed settings, and their way from node to node.

pub mod allowance;
pub mod footage;
pub mod message;
pub mod older;
pub mod places;
pub mod sealed;
pub mod site_files;
