//! The declaration of a table of fields, and what is derived from it.

use std::marker::PhantomData;

use serde_json::Value as Json;

use super::field::{EntryFields, Field};
use super::key::Key;
use super::reader::{Fields, Reader};

/// A struct that a file writes as the keys of a TOML table. [`table!`] implements it.
pub(crate) trait Table: Sized {
    fn keys() -> &'static [Key];

    /// Reads its own keys. The caller refuses unknown ones, since types may share a table.
    fn read(read: &mut Reader, fields: &Fields<'_>) -> Option<Self>;

    /// Writes every key that has a value, even an empty or usual one.
    fn write(&self) -> EntryFields;

    /// The values that an export leaves out, if the type has defaults.
    fn usual() -> Option<Self> {
        None
    }
}

/// Declares how a struct stands in a directory file, with one row for each of its fields.
///
/// ```text
/// table! {
///     Menu: Default {
///         site: RequiredSome(Name) => "站点", "Site", refers(&["site"]);
///         name: Usual(TEXT) => "名称", "Name";
///         steps as "step": Required(Tables) => "步骤", "Steps";
///     }
/// }
/// ```
///
/// A row names the field, its key if that differs, a [`Field`], the form's labels, and hints, which
/// are methods of [`Key`]. `Usual(syntax)` takes the value of an absent key from the struct's
/// `Default`; `given other` hands an earlier field to the [`Field`]. Rows are read from the top.
/// A field without a row, or with a syntax for another type, does not compile.
macro_rules! table {
    ($name:ident $(: $default:ident)? {$(
        $field:ident $(as $key:literal)? : $how:ident $(($($with:expr),*))? $(given $given:ident)?
        $(=> $zh:literal, $en:literal $(, $hint:ident($($argument:expr),*))*)?;
    )+}) => {
        impl Table for $name {
            fn keys() -> &'static [Key] {
                static KEYS: std::sync::OnceLock<Vec<Key>> = std::sync::OnceLock::new();
                KEYS.get_or_init(|| {
                    $(let _usual = <Self as $default>::default();)?
                    let mut keys = Vec::<Key>::new();
                    $(
                        let how = table!(@how _usual $field $how $(($($with),*))?);
                        let of = type_of(|table: &Self| &table.$field);
                        keys.extend(Field::keys(how, table!(@key $field $($key)?), of));
                        $(if let Some(key) = keys.last_mut() {
                            key.schema.set_title($zh, $en);
                            $(key.$hint($($argument),*);)*
                        })?
                    )+
                    keys
                })
            }

            fn read(read: &mut Reader, fields: &Fields<'_>) -> Option<Self> {
                $(let _usual = <Self as $default>::default();)?
                read.check_lists(fields, <Self as Table>::keys());
                $(
                    let how = table!(@how _usual $field $how $(($($with),*))?);
                    let key = table!(@key $field $($key)?);
                    let $field = Field::read(how, read, fields, key, &($($given)?))?;
                )+
                Some(Self { $($field),+ })
            }

            fn write(&self) -> EntryFields {
                $(let _usual = <Self as $default>::default();)?
                let mut fields = EntryFields::new();
                $(
                    let how = table!(@how _usual $field $how $(($($with),*))?);
                    let key = table!(@key $field $($key)?);
                    Field::write(how, &self.$field, key, &($(self.$given)?), &mut fields);
                )+
                fields
            }

            $(fn usual() -> Option<Self> {
                Some(<Self as $default>::default())
            })?
        }
    };
    (@how $usual:ident $field:ident Usual($syntax:expr)) => { Or($syntax, $usual.$field) };
    (@how $usual:ident $field:ident $how:expr) => { $how };
    (@key $field:ident) => { stringify!($field) };
    (@key $field:ident $key:literal) => { $key };
}

pub(crate) use table;

/// Names the type of a struct's field without a value of the struct.
pub(crate) fn type_of<S, T>(_: fn(&S) -> &T) -> PhantomData<T> {
    PhantomData
}

/// The keys of an inner struct stand among those of the outer one.
pub(crate) struct Inline;

impl<T: Table> Field<T> for Inline {
    fn read(self, read: &mut Reader, fields: &Fields<'_>, _: &str, (): &()) -> Option<T> {
        T::read(read, fields)
    }

    fn write(self, value: &T, _: &str, (): &(), into: &mut EntryFields) {
        into.extend(value.write());
    }

    fn keys(self, _: &'static str, _: PhantomData<T>) -> Vec<Key> {
        T::keys().to_vec()
    }
}

/// Takes out the keys that say nothing: flags that are off, and empty lists and tables.
pub(crate) fn prune(mut fields: EntryFields) -> EntryFields {
    fields.retain(|_, value| match value {
        Json::Null | Json::Bool(false) => false,
        Json::Array(items) => !items.is_empty(),
        Json::Object(inner) => !inner.is_empty(),
        Json::Bool(true) | Json::Number(_) | Json::String(_) => true,
    });
    fields
}
