//! A request about one site: who asks, when, and by which directory.

use std::sync::Arc;

use axum::http::HeaderMap;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, SiteId, WallMs};

use super::input::known_site;
use super::rights::may_command;
use crate::api::decision::author;
use crate::api::problem::Problem;
use crate::clock_and_random;
use crate::state::Core;

#[derive(Clone)]
pub(crate) struct SiteAsker {
    pub(crate) directory: Arc<Directory>,
    pub(crate) site: SiteId,
    pub(crate) who: Option<PersonId>,
    pub(crate) now: WallMs,
}

impl SiteAsker {
    pub(crate) fn new(core: &Core, site: &str, headers: &HeaderMap) -> Result<Self, Problem> {
        let (directory, who) = (core.directory(), author(core, headers)?.person);
        let site = known_site(&directory, site)?;
        Ok(Self { directory, site, who, now: clock_and_random::wall() })
    }

    /// The person who asks, if they may write at the site.
    pub(crate) fn writer(&self) -> Result<&PersonId, Problem> {
        let who = self.who.as_ref().ok_or_else(Problem::who)?;
        may_command(&self.directory, who, &self.site).map(|()| who)
    }

    pub(crate) fn name(&self, person: &PersonId) -> String {
        self.directory.people.get(person).map_or_else(|| person.to_string(), |one| one.name.clone())
    }
}
