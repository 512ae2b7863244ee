//! This feature's commands: their arguments, and what each does.

pub mod call;
pub mod conference;
pub mod conference_args;
pub mod queue;
pub mod queue_args;
pub mod talk;
pub mod talk_args;
pub mod telephone;
pub mod telephone_args;
pub mod trunk;
pub mod voicemail;
pub mod voicemail_args;
