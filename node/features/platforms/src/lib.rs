//! GB/T 28181: devices and lower platforms that register here, upper platforms, and talk-back.

pub mod devices;
pub mod driver;
pub mod talk;
pub mod upper;
