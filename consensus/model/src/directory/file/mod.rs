//! The directory as people edit it: files that are read and exported, and drafts from forms.

pub(super) mod affected;
pub(super) mod draft;
pub(super) mod entry;
mod entry_fields;
pub(super) mod export;
mod proposed;
pub(super) mod read;
