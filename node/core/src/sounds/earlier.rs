//! How each text sounded here last. Where there is room for one rendering a text, a better one
//! takes the place of the one that plays before it has come over a slow link: until then that one
//! plays on.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use weir_model::cluster::RENDERINGS;
use weir_model::id::Hash;

/// Files by what is to be heard, each in a small file of its own. One that is damaged counts as
/// gone.
#[derive(Debug)]
pub struct EarlierSounds {
    folder: PathBuf,
    files: Mutex<BTreeMap<Hash, Hash>>,
}

impl EarlierSounds {
    pub fn open(sounds: &Path) -> Self {
        let folder = sounds.join("earlier");
        let entries = std::fs::read_dir(&folder).into_iter().flatten().flatten();
        let read = |entry: std::fs::DirEntry| {
            let of = entry.file_name().to_str()?.parse().ok()?;
            let small = entry.metadata().is_ok_and(|about| about.len() <= 64);
            let file = small.then(|| std::fs::read_to_string(entry.path()).ok())??;
            Some((of, file.parse().ok()?))
        };
        let files = Mutex::new(entries.filter_map(read).take(RENDERINGS).collect());
        Self { folder, files }
    }

    pub fn get(&self, of: Hash) -> Option<Hash> {
        self.files().get(&of).copied()
    }

    /// Each of `playing` lies here and is the best of its text; of other texts nothing is kept that
    /// `is_used` does not know. It writes, and blocks.
    pub fn keep(&self, playing: &[(Hash, Hash)], is_used: impl Fn(&Hash) -> bool) {
        // Whoever pages never waits for the disk.
        let (gone, new) = {
            let mut files = self.files();
            let gone: Vec<Hash> = files.keys().filter(|of| !is_used(of)).copied().collect();
            gone.iter().for_each(|of| _ = files.remove(of));
            let mut new = Vec::new();
            for (of, file) in playing {
                let fits = files.len() < RENDERINGS || files.contains_key(of);
                if fits && files.insert(*of, *file) != Some(*file) {
                    new.push((*of, *file));
                }
            }
            (gone, new)
        };
        for of in gone {
            let _tried_again_by_the_next_life = std::fs::remove_file(self.path(of));
        }
        for (of, file) in new {
            let written = std::fs::create_dir_all(&self.folder)
                .and_then(|()| std::fs::write(self.path(of), file.to_string()));
            if let Err(error) = written {
                tracing::debug!(%error, "which sound played last is not written down");
            }
        }
    }

    fn path(&self, of: Hash) -> PathBuf {
        self.folder.join(of.to_string())
    }

    fn files(&self) -> MutexGuard<'_, BTreeMap<Hash, Hash>> {
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_played_last_is_known_after_a_restart_as_long_as_its_text_is_used() {
        let folder = std::env::temp_dir().join(format!("weir-earlier-{}", std::process::id()));
        let [alarm, notice, file] = [1, 2, 3].map(|n| Hash([n; 32]));
        let earlier = EarlierSounds::open(&folder);
        earlier.keep(&[(alarm, file), (notice, file)], |_| true);
        let again = EarlierSounds::open(&folder);
        assert_eq!([alarm, notice].map(|of| again.get(of)), [Some(file); 2]);
        again.keep(&[], |of| *of == alarm);
        let again = EarlierSounds::open(&folder);
        assert_eq!([alarm, notice].map(|of| again.get(of)), [Some(file), None]);
        std::fs::remove_dir_all(&folder).unwrap();
    }
}
