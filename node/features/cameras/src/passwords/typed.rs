//! Passwords that were typed at a console or the command line. The site's nodes keep them in a
//! table, and other sites only sealed. They count before those of the file.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::site_table::{SiteEntries, SiteEntry};
use weir_model::id::WallMs;

/// What a password belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PasswordOwner {
    Camera,
    GbDevice,
    /// Every GB/T 28181 device of a site that has none of its own.
    GbSite,
    GbUpper,
}

impl PasswordOwner {
    pub(crate) fn key(self, id: &str) -> String {
        match self {
            Self::Camera => format!("camera {id}"),
            Self::GbDevice => format!("device {id}"),
            Self::GbSite => "devices".to_owned(),
            Self::GbUpper => format!("upper {id}"),
        }
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct TypedPassword {
    pub(crate) user: String,
    /// Empty: there is none any more.
    pub(crate) password: String,
    /// The only host that it is sent to: the one in the directory when it was typed.
    pub(crate) host: String,
    pub(crate) set_ms: WallMs,
}

/// What the nodes of a site tell each other.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct TypedPasswordsMessage(SiteEntries<TypedPassword>);

weir_model::stored! {
    TypedPasswordsMessage, 236, 4 << 20, "passwords of cameras and video platforms";
}

impl From<SiteEntries<TypedPassword>> for TypedPasswordsMessage {
    fn from(known: SiteEntries<TypedPassword>) -> Self {
        Self(known)
    }
}

impl From<TypedPasswordsMessage> for SiteEntries<TypedPassword> {
    fn from(message: TypedPasswordsMessage) -> Self {
        message.0
    }
}

impl SiteEntry for TypedPassword {
    type Key = String;
    type Message = TypedPasswordsMessage;
    const FILE: &'static str = "camera-passwords.json";

    fn set_ms(&self) -> WallMs {
        self.set_ms
    }
}
