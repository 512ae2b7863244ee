//! Who belongs to the cluster, who is in reach, and what a node does for that by itself.

pub mod address_updates;
pub mod admission;
pub mod clocks;
pub mod console_certificate;
pub mod contact;
pub mod renewal;
