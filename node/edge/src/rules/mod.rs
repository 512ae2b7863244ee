//! What the edge parses and decides, without sockets or a clock.

pub mod flows;
pub mod rate;
pub mod routing;
pub mod stun;
pub mod wire;
