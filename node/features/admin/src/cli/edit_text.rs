//! An edit of the directory as commands print it.

use weir_model::directory::{EntryEdit, EntryFields};

/// The entry, and below it each key that changes.
pub(crate) fn edit_lines(edit: &EntryEdit) -> String {
    let (section, id) = (&edit.key.section, &edit.key.id);
    let (before, after) = match (&edit.before, &edit.after) {
        (Some(before), Some(after)) => (before, after),
        (None, _) => return format!("+ {section} {id}\n"),
        (_, None) => return format!("- {section} {id}\n"),
    };
    let value =
        |side: &EntryFields, key: &str| side.get(key).map_or("-".to_owned(), ToString::to_string);
    let keys = edit.changed_keys().into_iter();
    let keys =
        keys.map(|key| format!("    {key}: {} → {}\n", value(before, key), value(after, key)));
    format!("~ {section} {id}\n{}", keys.collect::<String>())
}
