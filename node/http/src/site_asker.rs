//! A request about one site: who asks, when, and by which directory.

use std::sync::Arc;

use axum::http::HeaderMap;
use weir_core::clock_and_random;
use weir_core::state::Core;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, SiteId, WallMs};

use crate::decision::author;
use crate::input::known_site;
use crate::problem::Problem;
use crate::rights::may_command;

#[derive(Clone)]
pub struct SiteAsker {
    pub directory: Arc<Directory>,
    pub site: SiteId,
    pub who: Option<PersonId>,
    pub now: WallMs,
}

impl SiteAsker {
    pub fn new(core: &Core, site: &str, headers: &HeaderMap) -> Result<Self, Problem> {
        let (directory, who) = (core.directory(), author(core, headers)?.person);
        let site = known_site(&directory, site)?;
        Ok(Self { directory, site, who, now: clock_and_random::wall() })
    }

    /// The person who asks, if they may write at the site.
    pub fn writer(&self) -> Result<&PersonId, Problem> {
        let who = self.who.as_ref().ok_or_else(Problem::who)?;
        may_command(&self.directory, who, &self.site).map(|()| who)
    }

    pub fn name(&self, person: &PersonId) -> String {
        self.directory.name_of(person)
    }
}
