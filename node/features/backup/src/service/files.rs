//! Which files of the data folder a backup holds: all that are not named here. A new function needs
//! no line in this file to be backed up.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path};

use super::footage::FOOTAGE_STORES;

/// Where the node notes its last backup.
pub(crate) const STATUS_FILE: &str = "backup.json";
/// Folders of keys, at any depth. Whoever finds a backup must not become a member by it.
const KEYS: [&str; 3] = ["identity", "ca", "https"];
const LEFT_OUT: [&str; 13] = [
    // The database is read row by row instead.
    "store",
    // A restored node is a new member.
    "cluster.json",
    STATUS_FILE,
    // Calls that are under way are long over at a restore.
    "calls",
    "conferences",
    "dialogs.json",
    "pair.json",
    // Workers remove what they write here.
    "cameras",
    "sounds/scratch",
    "faxes/work",
    "map/work",
    // One camera would add 20 GB a day. What incidents pin is added by its own list.
    weir_core::files::footage::FOOTAGE_FOLDER,
    // The data folder may be a disk of its own.
    "lost+found",
];

/// Whether a backup may hold this path, which also keeps a restore inside the data folder.
pub(crate) fn is_held(path: &str) -> bool {
    let is_plain = |part: Component<'_>| match part {
        Component::Normal(name) => !KEYS.iter().any(|keys| name == *keys),
        _ => false,
    };
    let path = Path::new(path);
    !path.as_os_str().is_empty()
        && path.components().all(is_plain)
        && (FOOTAGE_STORES.iter().any(|store| path.starts_with(store))
            || !LEFT_OUT.iter().any(|left_out| path.starts_with(left_out)))
}

/// Paths in the data folder.
#[derive(Debug, Default)]
pub(crate) struct FileList {
    /// Those of a folder come before those below it, as a list comes before what it names.
    pub(crate) files: Vec<String>,
    /// What could not be read, each with the reason.
    pub(crate) unread: Vec<String>,
}

impl FileList {
    /// Links are followed, since recordings may lie on another disk, but never into `destination`.
    pub(crate) fn of(data: &Path, destination: &Path) -> Self {
        let place = |about: fs::Metadata| (about.dev(), about.ino());
        let mut seen: BTreeSet<_> = fs::metadata(destination).map(place).into_iter().collect();
        let (mut list, mut folders) = (Self::default(), vec![String::new()]);
        while let Some(folder) = folders.pop() {
            let read = match fs::metadata(data.join(&folder)).map(|about| seen.insert(place(about)))
            {
                Ok(true) => list.read(data, &folder),
                other => other.map(|_| Vec::new()),
            };
            match read {
                Ok(below) => folders.extend(below),
                Err(error) => list.note(&folder, &error),
            }
        }
        list
    }

    /// Adds the files of one folder, and returns the folders in it.
    fn read(&mut self, data: &Path, folder: &str) -> io::Result<Vec<String>> {
        let mut entries = fs::read_dir(data.join(folder))?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_key(fs::DirEntry::file_name);
        let mut below = Vec::new();
        for entry in entries {
            let path = Path::new(folder).join(entry.file_name());
            let Some(path) = path.to_str().map(str::to_owned) else {
                self.unread.push(format!("{} (not UTF-8)", path.display()));
                continue;
            };
            // The data folder is also the user's home, where other programs leave hidden files.
            if path.starts_with('.') || !is_held(&path) {
                continue;
            }
            match fs::metadata(entry.path()) {
                Ok(about) if about.is_dir() => below.push(path),
                Ok(about) if about.is_file() => self.files.push(path),
                Ok(_socket) => {}
                Err(error) if entry.path().is_symlink() => {
                    self.unread.push(format!("{path} ({error})"));
                }
                Err(error) => self.note(&path, &error),
            }
        }
        Ok(below)
    }

    /// What the node has removed meanwhile is not missed.
    pub(crate) fn note(&mut self, path: &str, error: &io::Error) {
        if error.kind() != ErrorKind::NotFound {
            self.unread.push(format!("{path} ({error})"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_is_held_but_keys_calls_and_what_lies_outside() {
        for held in ["later/function.bin", "trunk-passwords.json", "faxes/pdf/a", "calls-of-may"] {
            assert!(is_held(held), "{held}");
        }
        let keys = ["identity/node.key", "earlier-1/ca/ca.key", "https/key.pem"];
        let others = [
            "store/db/LOG",
            "calls/1",
            "footage",
            "footage/clips/1/a",
            "footage/parts/../../store/a",
            "cluster.json",
            "",
            "../a",
            "a/../../b",
            "/a",
        ];
        for left_out in keys.into_iter().chain(others) {
            assert!(!is_held(left_out), "{left_out}");
        }
    }

    #[test]
    fn what_programs_leave_in_the_home_is_no_fault_and_a_disk_that_is_gone_is_one() {
        let data = std::env::temp_dir().join(format!("weir-home-{}", std::process::id()));
        for folder in [".config/pulse", "faxes"] {
            fs::create_dir_all(data.join(folder)).unwrap();
        }
        for file in [".bash_history", "faxes/.list"] {
            fs::write(data.join(file), "").unwrap();
        }
        for link in [".config/pulse/runtime", "recordings"] {
            std::os::unix::fs::symlink("/nowhere", data.join(link)).unwrap();
        }
        let FileList { files, unread } = FileList::of(&data, Path::new("/nowhere"));
        fs::remove_dir_all(&data).unwrap();
        assert_eq!(files, ["faxes/.list"]);
        assert!(unread.len() == 1 && unread[0].starts_with("recordings ("), "{unread:?}");
    }
}
