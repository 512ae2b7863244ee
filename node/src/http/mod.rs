//! What the routes and commands of all features share.

pub(crate) mod directory_edit;
pub(crate) mod documents;
pub(crate) mod input;
pub(crate) mod intents;
pub(crate) mod plain_listener;
pub(crate) mod ranges;
pub(crate) mod rights;
pub(crate) mod route;
pub(crate) mod signed_by;
pub(crate) mod site_asker;
pub(crate) mod sounds;
pub(crate) mod status;
