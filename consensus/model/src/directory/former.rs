//! The entries that were removed, as far as the history has them. Journals and records hold ids,
//! so these give the past its names. They give nobody a right, and nothing is sent to them.

use std::fmt;
use std::sync::Arc;

use super::record::{Directory, Record};

/// It follows from the history, so it is neither stored nor compared.
#[derive(Clone, Default)]
pub struct FormerEntries(Option<Arc<Directory>>);

impl PartialEq for FormerEntries {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for FormerEntries {}

impl fmt::Debug for FormerEntries {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_tuple("FormerEntries").finish()
    }
}

impl Directory {
    /// Notes which entries were removed. `earlier` has the oldest first, and the last one counts.
    pub fn set_former<'r>(&mut self, earlier: impl IntoIterator<Item = &'r Record>) {
        let mut removed = Self::default();
        for record in earlier {
            if !self.contains(&record.reference()) {
                removed.put_record(record.clone());
            }
        }
        self.former = FormerEntries((!removed.is_empty()).then(|| Arc::new(removed)));
    }

    /// Looks for something to name: among today's entries, and then among the removed ones, each
    /// as it was last.
    pub fn last_known<'d, T>(&'d self, find: impl Fn(&'d Self) -> Option<T>) -> Option<T> {
        find(self).or_else(|| find(self.former.0.as_deref()?))
    }

    /// Whether a removed person of another name had this id. A newcomer who got it would seem to
    /// have signed what that person signed, and would inherit their tasks.
    pub fn was_id_of_another(&self, id: &str, name: &str) -> bool {
        let person = self.former.0.as_ref().and_then(|removed| removed.people.get(id));
        person.is_some_and(|person| person.name != name)
    }
}
