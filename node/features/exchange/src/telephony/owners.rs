//! What was set for a number and the messages in its mailbox are its person's, and end when the
//! number is no longer that person's. Entries carry their owner, so a node that was off, or a disk
//! that gets its copies back, comes to the same end.

use serde::{Deserialize, Serialize};
use weir_core::site_table::{SiteEntries, SiteEntry};
use weir_model::directory::Directory;
use weir_model::id::{Extension, PersonId};

/// Whose a number was, at a version of the directory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NumberOwner {
    person: PersonId,
    version: u64,
}

impl NumberOwner {
    /// `None`: a shared telephone.
    pub(crate) fn of(directory: &Directory, number: &Extension) -> Option<Self> {
        let person = directory.person_at(number.as_str())?.id.clone();
        Some(Self { person, version: directory.version })
    }

    /// A node that is still catching up with the directory cannot tell.
    fn has_left(&self, directory: &Directory, number: &Extension) -> bool {
        directory.version > self.version
            && Self::of(directory, number).is_none_or(|now| now.person != self.person)
    }
}

/// Both changes are dated 1 ms after the entry: the site's nodes make the same ones, and whatever
/// the next owner has set is later.
pub(crate) trait OwnedEntry: SiteEntry {
    /// Its number and owner; `None`: nothing of it is left.
    fn owner<'a>(&'a self, key: &'a Self::Key) -> Option<(&'a Extension, Option<&'a NumberOwner>)>;
    fn owned_by(&self, owner: NumberOwner) -> Self;
    fn ended(&self) -> Self;
}

pub(super) fn changes<T: OwnedEntry>(
    entries: &SiteEntries<T>,
    directory: &Directory,
) -> SiteEntries<T> {
    let changed = |(key, entry): (&T::Key, &T)| {
        let changed = match entry.owner(key)? {
            (number, None) => entry.owned_by(NumberOwner::of(directory, number)?),
            (number, Some(owner)) => owner.has_left(directory, number).then(|| entry.ended())?,
        };
        Some((key.clone(), changed))
    };
    entries.iter().filter_map(changed).collect()
}
