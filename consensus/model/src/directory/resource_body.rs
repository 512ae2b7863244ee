//! Records of the directory that stand in its file as a section of their own, and are kept as a
//! [`Resource`] with a JSON body.

use core::ops::Bound::{Included, Unbounded};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::fault::Findings;
use super::record::Directory;
use super::resource::Resource;
use crate::id::ResourceName;

/// The version of every body. Keys may be added without raising it.
pub(super) const BODY_VERSION: u16 = 1;

/// Only the list of sections implements this, so that a body without a section does not compile.
#[diagnostic::on_unimplemented(note = "add it to `sections!` in directory/sections/list.rs")]
pub(super) trait HasSection {}

/// The typed content of a [`Resource`] whose kind this program knows.
pub(super) trait ResourceBody: HasSection + Serialize + DeserializeOwned {
    /// The kind of the resource, which is also the name of its section.
    const KIND: &'static str;

    /// `known`: the directory with this record in it.
    fn check(&self, id: &str, known: &Directory, found: &mut Findings<'_>);

    fn resource(&self, id: &str) -> Option<Resource> {
        let name = ResourceName::new(format!("{}/{id}", Self::KIND)).ok()?;
        Some(Resource { name, version: BODY_VERSION, body: serde_json::to_string(self).ok()? })
    }
}

impl Directory {
    pub(super) fn resource<T: ResourceBody>(&self, id: &str) -> Option<T> {
        let name = ResourceName::new(format!("{}/{id}", T::KIND)).ok()?;
        serde_json::from_str(&self.resources.get(&name)?.body).ok()
    }

    /// By a range, since calls are routed by it and most resources are details of people.
    pub(super) fn resources_of_kind(&self, kind: &'static str) -> impl Iterator<Item = &Resource> {
        let first = format!("{kind}/");
        let from = self.resources.range::<str, _>((Included(first.as_str()), Unbounded));
        from.map(|(_, one)| one).take_while(move |one| one.name.kind() == kind)
    }

    /// All of a kind, with their ids.
    pub(super) fn resources_of<T: ResourceBody>(&self) -> impl Iterator<Item = (&str, T)> {
        let of_kind = self.resources_of_kind(T::KIND);
        of_kind.filter_map(|one| Some((one.name.id(), serde_json::from_str(&one.body).ok()?)))
    }
}
