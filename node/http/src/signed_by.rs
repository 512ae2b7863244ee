//! Who did something and when, as answers show it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::Directory;
use weir_model::id::{PersonId, WallMs};

/// Who did something, and when.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "WrittenBy")]
pub struct SignedBy {
    pub at_ms: u64,
    /// `None`: the administrator at the node's own socket.
    pub who: Option<String>,
    pub name: Option<String>,
}

impl SignedBy {
    pub fn new(directory: &Directory, at: WallMs, who: Option<&PersonId>) -> Self {
        let person = who.and_then(|who| directory.last_known(|all| all.people.get(who)));
        let name = person.map(|one| one.name.clone());
        Self { at_ms: at.0, who: who.map(ToString::to_string), name }
    }

    /// For a line of the command line.
    pub fn by(&self) -> &str {
        self.name.as_deref().or(self.who.as_deref()).unwrap_or("管理员 administrator")
    }
}
