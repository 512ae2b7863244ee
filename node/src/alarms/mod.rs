//! What a site does about alarms by itself: it orders their calls, conferences and plans as runs,
//! and watches its own equipment and deadlines.

pub(crate) mod deadlines;
pub(crate) mod equipment;
pub(crate) mod inputs;
pub(crate) mod responder;
