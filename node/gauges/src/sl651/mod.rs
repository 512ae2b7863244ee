//! SL 651-2014, the protocol of hydrological telemetry stations, as a centre that receives. Frames
//! come in two codings, binary (HEX/BCD) and ASCII, on the same port. The only command that can be
//! written here sets a station's clock.

mod ascii;
mod assembly;
mod binary;
mod clock;
mod frame;
mod hour;
mod level_base;
mod omission;
mod report;

pub use assembly::{Assembled, Assembly};
pub use clock::{ClockVerdict, StationClock};
pub use frame::{Address, Coding, Found, Frame, FrameFault, Function, find};
pub use hour::HourHabit;
pub use level_base::{LevelBase, PlacedLevels};
pub use omission::{Omission, Omissions};
pub use report::{Observation, Report};
