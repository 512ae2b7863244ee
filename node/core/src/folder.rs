//! What a node keeps in its data folder besides the database: who it is, and
//! which cluster it belongs to. Written by `weir init` or `weir join`.

use std::io::Write;
use std::net::SocketAddr;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};
use rustix::io::Errno;
use serde::{Deserialize, Serialize};
use weir_model::cluster::decision::{Member, MemberRole, Profile};
use weir_model::id::{ClusterId, NodeId, NodeName, SiteId};
use weir_model::{Text, text};
use weir_transport::Ca;

/// Why the folder is of no use.
#[derive(Debug, thiserror::Error)]
pub enum FolderError {
    #[error("{}", text!(
        "{path} 尚无节点身份；请先执行 weir init 或 weir join",
        "no node lives in {path}; run weir init or weir join first",
        path = .0.display()
    ))]
    Empty(PathBuf),
    #[error("{}", text!(
        "{path} 已有节点身份；换一个目录，或直接 weir run；集群已从备份恢复时，用 weir join \
         --keep-data",
        "a node lives in {path} already; choose another folder, or weir run; after the cluster \
         was restored from a backup, use weir join --keep-data",
        path = .0.display()
    ))]
    Taken(PathBuf),
    #[error("{}", text!(
        "{path} 中有不属于任何节点的数据，可能是中断的恢复留下的；确认无用后删除它，再试一次",
        "{path} holds data of no node, perhaps of a restore that was cut off; remove it if nobody \
         needs it, and try again",
        path = .0.display()
    ))]
    Leftover(PathBuf),
    #[error("{}", text!(
        "运行 weir 的用户不能读取 {path}；请以 root 执行 chown -R weir:weir {folder}；/home 和 \
         /root 对系统服务不可见，数据目录不能放在其中",
        "the user that runs weir may not read {path}; as root, run chown -R weir:weir {folder}; \
         the service sees nothing below /home and /root, so keep data elsewhere",
        path = .path.display(),
        folder = .folder.display()
    ))]
    Forbidden { path: PathBuf, folder: PathBuf },
    #[error("{}", text!(
        [("{path} 读写失败", "{path} cannot be read or written"), ": {source}"],
        path = .path.display()
    ))]
    Io { path: PathBuf, source: std::io::Error },
    #[error("{}", text!(
        [("{path} 已损坏", "{path} is damaged"), ": {reason}"],
        path = .path.display(),
        reason = Text::read(.reason)
    ))]
    Damaged { path: PathBuf, reason: String },
    #[error("{}", text!(
        "身份证书属于 {found}，而本目录属于 {expected}；请恢复原来的 identity 目录，\
         或让节点重新加入",
        "the certificate belongs to {found}, this folder to {expected}; put the right identity \
         folder back, or join the node anew"
    ))]
    OtherIdentity { expected: NodeId, found: NodeId },
}

/// The membership of this node, as it was when it was founded or joined. Another release may
/// have written it, or may read it next: a field that comes later has a default, and none goes.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedMembership {
    pub cluster: String,
    pub node: u64,
    pub profile: Profile,
    /// True on the node that founds the cluster when it first runs.
    pub founder: bool,
    /// Whom to expect before the cluster's state has arrived.
    pub members: Vec<SavedMember>,
}

/// A member as this file names it, whatever becomes of the one that the cluster agrees on. The
/// same holds for its fields.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedMember {
    id: NodeId,
    name: NodeName,
    site: SiteId,
    role: MemberRole,
    addresses: Vec<SocketAddr>,
    public_key: Vec<u8>,
    satellite: bool,
}

impl From<Member> for SavedMember {
    fn from(member: Member) -> Self {
        let Member { id, name, site, role, addresses, public_key, satellite } = member;
        Self { id, name, site, role, addresses, public_key, satellite }
    }
}

impl From<SavedMember> for Member {
    fn from(member: SavedMember) -> Self {
        let SavedMember { id, name, site, role, addresses, public_key, satellite } = member;
        Self { id, name, site, role, addresses, public_key, satellite }
    }
}

impl SavedMembership {
    pub fn node(&self) -> NodeId {
        NodeId(self.node)
    }

    pub fn members(&self) -> impl Iterator<Item = Member> {
        self.members.iter().cloned().map(Member::from)
    }

    /// Others would refuse a node that speaks with another's certificate.
    pub fn must_be_of(&self, found: NodeId) -> Result<(), FolderError> {
        let expected = self.node();
        if found == expected { Ok(()) } else { Err(FolderError::OtherIdentity { expected, found }) }
    }
}

#[derive(Clone)]
pub struct DataFolder(PathBuf);

impl DataFolder {
    pub fn new(path: &Path) -> Self {
        Self(path.to_owned())
    }

    pub fn identity(&self) -> PathBuf {
        self.0.join("identity")
    }

    pub fn ca(&self) -> PathBuf {
        self.0.join("ca")
    }

    /// `None` on a node that never voted.
    pub fn load_ca(&self) -> Result<Option<Ca>, weir_transport::FolderError> {
        let folder = self.ca();
        folder.join("ca.key").exists().then(|| Ca::load(&folder)).transpose()
    }

    pub fn store(&self) -> PathBuf {
        self.0.join("store")
    }

    fn membership(&self) -> PathBuf {
        self.0.join("cluster.json")
    }

    pub fn must_be_empty(&self) -> Result<(), FolderError> {
        if self.membership().exists() {
            return Err(FolderError::Taken(self.0.clone()));
        }
        // Nobody but the owner: keys live here, and so does the local API.
        std::fs::DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(&self.0)
            .map_err(|source| self.io(source))
    }

    /// As [`Self::must_be_empty`], for who writes a store before the identity.
    pub fn must_be_unused(&self) -> Result<(), FolderError> {
        self.must_be_empty()?;
        if self.store().exists() {
            return Err(FolderError::Leftover(self.store()));
        }
        Ok(())
    }

    pub fn load(&self) -> Result<SavedMembership, FolderError> {
        self.must_be_readable()?;
        let path = self.membership();
        let text = match std::fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                return Err(FolderError::Empty(self.0.clone()));
            }
            Err(source) => return Err(self.io(source)),
        };
        serde_json::from_str(&text)
            .map_err(|error| FolderError::Damaged { path, reason: error.to_string() })
    }

    /// What root wrote here may be root's alone. Without a database a node can do, without its
    /// identity it cannot.
    fn must_be_readable(&self) -> Result<(), FolderError> {
        let kept = [self.identity(), self.ca()];
        let files = kept.iter().filter_map(|one| std::fs::read_dir(one).ok()).flatten().flatten();
        let all = [self.0.clone(), self.membership()].into_iter().chain(kept.clone());
        let is_forbidden = |path: &PathBuf| {
            access(path, Access::READ_OK).is_err_and(|error| error == Errno::ACCESS)
        };
        match all.chain(files.map(|file| file.path())).find(is_forbidden) {
            Some(path) => Err(FolderError::Forbidden { path, folder: self.0.clone() }),
            None => Ok(()),
        }
    }

    /// The last file written: where it is, the identity is too.
    pub fn save(&self, membership: &SavedMembership) -> Result<(), FolderError> {
        let path = self.membership();
        let text = serde_json::to_string_pretty(membership).map_err(|error| {
            FolderError::Damaged { path: path.clone(), reason: error.to_string() }
        })?;
        let unfinished = path.with_extension("unfinished");
        let write = || {
            let mut file = std::fs::File::create(&unfinished)?;
            file.write_all(text.as_bytes())?;
            file.sync_all()?;
            std::fs::rename(&unfinished, &path)?;
            std::fs::File::open(&self.0)?.sync_all()
        };
        write().map_err(|source| self.io(source))
    }

    /// The folder is nobody's until [`Self::save`], so no node starts from what is half changed.
    pub fn forget_membership(&self) -> Result<(), FolderError> {
        let removed = unless_missing(std::fs::remove_file(self.membership()));
        let synced = removed.and_then(|()| std::fs::File::open(&self.0)?.sync_all());
        synced.map_err(|source| self.io(source))
    }

    /// The keys of a membership that has ended.
    pub fn remove_keys(&self) -> Result<(), FolderError> {
        let remove = |folder| unless_missing(std::fs::remove_dir_all(folder));
        remove(self.ca()).and_then(|()| remove(self.identity())).map_err(|source| self.io(source))
    }

    fn io(&self, source: std::io::Error) -> FolderError {
        FolderError::Io { path: self.0.clone(), source }
    }
}

fn unless_missing(removed: std::io::Result<()>) -> std::io::Result<()> {
    match removed {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
        other => other,
    }
}

pub fn cluster_id(membership: &SavedMembership) -> Option<ClusterId> {
    membership.cluster.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// As version 0.1.0 wrote it.
    const RELEASED: &str = r#"{
  "cluster": "0786fd3977746c14cd48ea3e158d4f47",
  "node": 2,
  "profile": "lan",
  "founder": false,
  "members": [
    {
      "id": 1,
      "name": "hq1",
      "site": "HQ",
      "role": "voter",
      "addresses": ["127.0.0.1:22100"],
      "public_key": [48, 42, 48, 5, 6, 3, 43, 101, 112, 3, 33, 0],
      "satellite": false
    }
  ]
}"#;

    /// What version 0.1.0 needs to read.
    #[derive(Debug, PartialEq, Deserialize)]
    struct ReleasedMembership {
        cluster: String,
        node: u64,
        profile: String,
        founder: bool,
        members: Vec<ReleasedMember>,
    }

    #[derive(Debug, PartialEq, Deserialize)]
    struct ReleasedMember {
        id: u64,
        name: String,
        site: String,
        role: String,
        addresses: Vec<SocketAddr>,
        public_key: Vec<u8>,
        satellite: bool,
    }

    #[test]
    fn the_first_release_and_this_one_read_each_others_membership() {
        let read: SavedMembership = serde_json::from_str(RELEASED).unwrap();
        let text = serde_json::to_string_pretty(&read).unwrap();
        let hq1 = read.members().next().unwrap();
        assert_eq!((read.node(), hq1.id, hq1.name.as_str()), (NodeId(2), NodeId(1), "hq1"));
        assert_eq!((hq1.role, hq1.public_key.len()), (MemberRole::Voter, 12));
        let as_released = |text| serde_json::from_str::<ReleasedMembership>(text).unwrap();
        assert_eq!(as_released(&text), as_released(RELEASED));
    }

    #[test]
    fn what_a_later_release_adds_is_passed_over() {
        let later = RELEASED
            .replace("\"node\": 2,", "\"node\": 2, \"region\": \"north\",")
            .replace("\"id\": 1,", "\"id\": 1, \"weight\": [1, 2],");
        assert!(later.contains("region") && later.contains("weight"));
        let read: SavedMembership = serde_json::from_str(&later).unwrap();
        assert_eq!((read.node(), read.members().count()), (NodeId(2), 1));
    }
}
