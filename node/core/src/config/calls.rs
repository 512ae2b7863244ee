//! `[calls]`: what the site's extensions may do on their own. Whoever knows the password of a
//! loudspeaker on a pole has no more rights than the loudspeaker.

use std::collections::BTreeMap;

use serde::Deserialize;
use weir_model::directory::ExtensionKind;
use weir_model::id::Extension;

/// Whom an extension may call outside. Emergency numbers ring whatever is written here.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Outside {
    None,
    /// Numbers of the site's country.
    National,
    International,
}

/// Who dials a conference that is open and comes in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Guests {
    /// People who were invited, and those who may open such a conference.
    Invited,
    Everyone,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CallsConfig {
    /// Telephones of people.
    people: Outside,
    /// Loudspeakers, gateways to radio, and whatever else has a number.
    devices: Outside,
    /// Calls outside at once, of one extension.
    outside_max: usize,
    conferences: Guests,
    /// Telephones of the site hear why a call is refused.
    announcements: bool,
    /// Single extensions, by number.
    extensions: BTreeMap<Extension, ExtensionRights>,
}

/// What is absent is as for all others.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct ExtensionRights {
    outside: Option<Outside>,
    outside_max: Option<usize>,
    conferences: Option<Guests>,
}

impl Default for CallsConfig {
    fn default() -> Self {
        Self {
            people: Outside::National,
            devices: Outside::None,
            outside_max: 4,
            conferences: Guests::Invited,
            announcements: true,
            extensions: BTreeMap::new(),
        }
    }
}

impl CallsConfig {
    fn of(&self, number: &str) -> ExtensionRights {
        self.extensions.get(number).cloned().unwrap_or_default()
    }

    /// Whom it may call outside. `kind`: `None` is a loudspeaker.
    pub fn outside(&self, number: &str, kind: Option<ExtensionKind>) -> Outside {
        use ExtensionKind::{Console, DeskPhone, Gateway, Softphone, Trunk, Wireless};
        let of_kind = match kind {
            Some(DeskPhone | Softphone | Console | Wireless) => self.people,
            Some(Gateway | Trunk) | None => self.devices,
        };
        self.of(number).outside.unwrap_or(of_kind)
    }

    pub fn announces_refusals(&self) -> bool {
        self.announcements
    }

    /// How many calls outside it may have at once.
    pub fn outside_max(&self, number: &str) -> usize {
        self.of(number).outside_max.unwrap_or(self.outside_max)
    }

    /// Whether it comes into any conference that is open.
    pub fn enters_all(&self, number: &str) -> bool {
        self.of(number).conferences.unwrap_or(self.conferences) == Guests::Everyone
    }
}
