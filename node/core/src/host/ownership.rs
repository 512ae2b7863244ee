//! Whose the data folder is. What writes into it is often typed as root, while the service runs
//! as a user of its own, which must be able to read and write all of it.

use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};
use std::{fs, io};

use weir_model::text;

/// As whom the service runs where nobody has said otherwise by giving it a folder.
const SERVICE: &str = "weir";
const USERS: &str = "/etc/passwd";

/// A user and its group.
type Owner = (u32, u32);

/// Gives what root has written in a folder to the folder's owner, when this is dropped: a
/// command that fails has written too.
pub struct Ownership {
    /// The folder, or the highest one above it that was not there.
    top: PathBuf,
    owner: Option<Owner>,
}

impl Ownership {
    /// Call it before anything is written to `folder`.
    pub fn of(folder: &Path) -> Self {
        let folder = std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned());
        let missing = folder.ancestors().take_while(|one| !one.exists()).last();
        let top = missing.unwrap_or(&folder).to_owned();
        let is_root = rustix::process::geteuid().is_root();
        let owner = if is_root { owner(&folder) } else { None };
        Self { top, owner }
    }
}

impl Drop for Ownership {
    fn drop(&mut self) {
        let Some(owner) = self.owner else { return };
        if let Err(error) = give(&self.top, owner) {
            eprintln!(
                "{}",
                text!(
                    [
                        (
                            "{top} 未能全部交给用户 {user}，请执行 chown -R {user}:{group} {top}",
                            "not all of {top} belongs to user {user} now; run chown -R \
                             {user}:{group} {top}"
                        ),
                        " ({error})"
                    ],
                    top = self.top.display(),
                    user = owner.0,
                    group = owner.1
                )
            );
        }
    }
}

/// `None`: root's own, and it stays so.
fn owner(folder: &Path) -> Option<Owner> {
    let unused = match fs::metadata(folder) {
        Ok(about) if about.uid() != 0 => return Some((about.uid(), about.gid())),
        Ok(_) => fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_none()),
        Err(error) => error.kind() == io::ErrorKind::NotFound,
    };
    let users = if unused { fs::read_to_string(USERS).ok()? } else { return None };
    user(&users, SERVICE)
}

fn user(users: &str, name: &str) -> Option<Owner> {
    let mut lines = users.lines().map(|line| line.split(':').collect::<Vec<_>>());
    let line = lines.find(|line| line.first() == Some(&name))?;
    Some((line.get(2)?.parse().ok()?, line.get(3)?.parse().ok()?))
}

/// Only what is root's: a link may lead elsewhere, and a file may have a second name there.
fn give(path: &Path, owner: Owner) -> io::Result<()> {
    let about = fs::symlink_metadata(path)?;
    if about.is_dir() {
        for entry in fs::read_dir(path)? {
            give(&entry?.path(), owner)?;
        }
    }
    let is_alone = about.is_dir() || about.nlink() == 1;
    if about.uid() == 0 && is_alone { lchown(path, Some(owner.0), Some(owner.1)) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_services_user_is_found_by_its_whole_name() {
        let users = "root:x:0:0:root:/root:/bin/bash\nweirdo:x:7:7::/:/bin/sh\n\
                     weir:x:998:997::/var/lib/weir:/usr/sbin/nologin\n";
        assert_eq!(user(users, SERVICE), Some((998, 997)));
        assert_eq!(user("weirdo:x:7:7::/:/bin/sh", SERVICE), None);
    }
}
