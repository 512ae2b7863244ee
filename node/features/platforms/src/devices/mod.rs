//! Devices and lower platforms that register at this site: their state, catalogues, alarms and
//! positions. The directory says who may register; all the rest is learnt from the devices.

mod adoption;
mod alarm_text;
mod alarms;
mod answers;
mod api;
mod audio_output;
pub mod cli;
mod feature;
mod files;
mod heads;
mod jobs;
mod listing;
mod movements;
mod positions;
mod running;
mod state;
mod table;
#[cfg(test)]
mod tests;
mod views;

pub use feature::DevicesFeature;
pub use state::Platforms;
