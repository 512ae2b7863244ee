//! An incident's review: its lessons (经验教训) and follow-up actions (整改事项).

pub(crate) mod record;
