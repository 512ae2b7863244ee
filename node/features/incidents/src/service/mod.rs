//! What an incident has beside its facts: pictures, its report, and the bundle that proves it.

mod brief;
pub(crate) mod bundle;
pub(crate) mod pictures;
pub(crate) mod report;
pub(crate) mod summary;
pub(crate) mod timeline;
