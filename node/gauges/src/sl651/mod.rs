//! SL 651-2014, the protocol of hydrological telemetry stations, as a centre that only receives.
//! Frames come in two codings, binary (HEX/BCD) and ASCII, on the same port. Nothing here can write
//! a command to a station.

mod ascii;
mod assembly;
mod binary;
mod frame;
mod report;

pub use assembly::{Assembled, Assembly};
pub use frame::{Address, Coding, Found, Frame, FrameFault, Function, find};
pub use report::{Observation, Report};
