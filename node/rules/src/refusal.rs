//! What the refusals of all rules have in common.

use weir_model::directory::Directory;
use weir_model::id::PersonId;

/// What stands in the way of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RefusalKind {
    /// The request is incomplete or contradicts itself.
    Invalid,
    /// Somebody lacks a role or a right.
    Denied,
    /// The present state of the record does not allow it.
    Conflict,
    UnknownPerson(PersonId),
}

/// An expected "no" of a rule. Its text tells people what to do, in both languages.
pub trait RuleRefusal: std::error::Error {
    fn kind(&self) -> RefusalKind;
}

/// A person's name, or the id as it was given if the directory does not have it.
pub(crate) fn person_name(directory: &Directory, person: &PersonId) -> String {
    directory.people.get(person).map_or_else(|| person.to_string(), |one| one.name.clone())
}
