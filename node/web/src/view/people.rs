//! The people of the directory by the site whose telephones reach them. Whether a
//! telephone is registered is known at its own site only; elsewhere it is `null`,
//! never "no".

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use weir_core::attempt_times::Acknowledged;
use weir_model::directory::{Directory, Keyword, Person, Scope};
use weir_model::id::{PersonId, SiteId};

use crate::mirrored::Seen;
use crate::screen_sources::ScreenSources;

/// Everybody at one site; `site` is empty for those whom no site's telephones reach.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct SitePeople {
    /// Empty for people of no site.
    pub site: String,
    people: Vec<PersonLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct PersonLine {
    id: String,
    name: String,
    /// 1 is the highest.
    rank: u8,
    roles: Vec<PersonRole>,
    extension: Option<String>,
    mobile: Option<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    #[schemars(default)]
    unit: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(default)]
    duties: Vec<String>,
    /// Further mobiles, then office numbers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(default)]
    other_numbers: Vec<String>,
    /// `None`: no telephone, or not known here.
    registered: Option<bool>,
    acknowledged: Option<AckLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct PersonRole {
    role: &'static str,
    /// `None`: everywhere.
    sites: Option<Vec<String>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
struct AckLine {
    at_ms: u64,
    /// Which site's call it was.
    site: String,
    activation: String,
}

/// Each person's newest acknowledgement, to whichever site's call.
fn newest(seen: &Seen) -> BTreeMap<&PersonId, (&SiteId, Acknowledged)> {
    let mut newest: BTreeMap<&PersonId, (&SiteId, Acknowledged)> = BTreeMap::new();
    for (site, one) in seen {
        for (who, ack) in &one.acknowledged {
            let last = newest.entry(who).or_insert((site, *ack));
            if last.1.at < ack.at {
                *last = (site, *ack);
            }
        }
    }
    newest
}

/// All that the lines of people without a site depend on. A telephone book brings thousands of
/// them, too many to write anew every second.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct UnplacedSources {
    version: u64,
    acknowledged: Vec<(PersonId, Acknowledged)>,
}

impl UnplacedSources {
    pub(crate) fn of(directory: &Directory, seen: &Seen) -> Self {
        let acknowledged = newest(seen).into_iter().map(|(who, (_, ack))| (who.clone(), ack));
        Self { version: directory.version, acknowledged: acknowledged.collect() }
    }
}

/// `with_unplaced`: also those without a site.
pub(crate) fn people(
    directory: &Directory,
    seen: &Seen,
    wired: &ScreenSources,
    with_unplaced: bool,
) -> Vec<SitePeople> {
    let newest = newest(seen);
    let mut sites: BTreeMap<String, Vec<PersonLine>> = BTreeMap::new();
    for person in directory.people.values() {
        let site = directory.home_of(person);
        if site.is_none() && !with_unplaced {
            continue;
        }
        let line = PersonLine {
            acknowledged: newest.get(&person.id).map(|(site, ack)| AckLine {
                at_ms: ack.at.0,
                site: site.to_string(),
                activation: ack.run.to_string(),
            }),
            ..line(directory, person, site, wired)
        };
        sites.entry(site.map(ToString::to_string).unwrap_or_default()).or_default().push(line);
    }
    for people in sites.values_mut() {
        people.sort_by(|a, b| (a.rank, &a.id).cmp(&(b.rank, &b.id)));
    }
    sites.into_iter().map(|(site, people)| SitePeople { site, people }).collect()
}

fn line(
    directory: &Directory,
    person: &Person,
    site: Option<&SiteId>,
    wired: &ScreenSources,
) -> PersonLine {
    let roles = person.roles.iter().map(|held| PersonRole {
        role: held.role.word(),
        sites: match &held.sites {
            Scope::All => None,
            Scope::Sites(sites) => Some(sites.iter().map(ToString::to_string).collect()),
        },
    });
    let extension = person.contacts.extension.as_ref();
    let (asked, details) = (site.zip(extension), directory.details(&person.id));
    PersonLine {
        id: person.id.to_string(),
        name: person.name.clone(),
        rank: person.rank,
        roles: roles.collect(),
        extension: extension.map(ToString::to_string),
        mobile: person.contacts.mobile.clone(),
        unit: details.unit,
        duties: details.duties,
        other_numbers: [details.other_mobiles, details.offices].concat(),
        registered: asked.and_then(|(site, number)| (wired.phone)(site, number)),
        acknowledged: None,
    }
}
