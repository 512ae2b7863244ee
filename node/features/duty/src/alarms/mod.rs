//! What a site does about alarms by itself: it orders their calls, conferences and plans as runs,
//! and watches its own equipment and deadlines.

pub mod deadlines;
pub mod equipment;
pub mod inputs;
pub(crate) mod metrics;
pub mod responder;
