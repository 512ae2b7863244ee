//! User names and passwords of the site's cameras, from a file that is read again whenever it is
//! saved. The directory holds a camera's address, and whoever may edit it could have the password
//! sent anywhere; so each password is sent only to the host that it was saved for. Where the file
//! names no host, that is the one in the directory at that time.

use std::collections::BTreeMap;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::Context;
use serde::{Deserialize, Serialize};
use weir_core::config::Config;
use weir_core::text_file;
use weir_model::id::{CameraId, Hash};
use weir_model::text;
use weir_video::camera::host_of;

/// Longest file that is read.
const FILE_BYTES: u64 = 1 << 20;
/// As `host`: whatever host the directory names.
const ANY_HOST: &str = "*";

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct Credentials {
    user: String,
    password: String,
    /// The only host that they are sent to; `*`: any.
    host: Option<String>,
}

type Entries = BTreeMap<CameraId, Credentials>;

/// The host of a camera when its password was saved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct SavedHost {
    host: String,
    /// A salted hash of name and password: shows when they change.
    mark: String,
}

/// `camera-hosts.json` in the data folder.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct SavedHosts {
    salt: String,
    cameras: BTreeMap<CameraId, SavedHost>,
}

/// What may be sent to a camera.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct CameraLogin {
    pub(crate) login: Option<(String, String)>,
    /// The host that it has now, where the password was saved for another.
    pub(crate) other_host: Option<String>,
}

#[derive(Default)]
struct PasswordFileState {
    entries: Entries,
    hosts: SavedHosts,
    /// Modification time, length and inode of the file that was read last.
    version: Option<(i64, i64, u64, u64)>,
    /// Why it could not be read, if it could not.
    unread: Option<String>,
    /// Nor could it when the node started: of which cameras there are passwords, nobody knows.
    was_never_read: bool,
    /// Hosts have changed since they were written; whether writing failed.
    is_new: bool,
    was_refused: bool,
}

/// Clones share the same state.
#[derive(Clone)]
pub(crate) struct CameraPasswords {
    file: Option<PathBuf>,
    hosts: PathBuf,
    known: Arc<Mutex<PasswordFileState>>,
}

impl CameraPasswords {
    /// Telephones and sirens work without cameras: a file that cannot be used is named and tried
    /// again.
    pub(crate) fn open(config: &Config) -> Self {
        let file = config.cameras.as_ref().and_then(|cameras| cameras.secrets.clone());
        let hosts = config.data.join("camera-hosts.json");
        let mut known = PasswordFileState::default();
        if let Some(file) = &file {
            known.version = version(file);
            known.hosts = read_hosts(&hosts);
            known.was_never_read = true;
            known.take(read(file));
        }
        Self { file, hosts, known: Arc::new(Mutex::new(known)) }
    }

    fn known(&self) -> MutexGuard<'_, PasswordFileState> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// What may be sent to a camera at this address.
    pub(crate) fn of(&self, camera: &CameraId, url: &str) -> CameraLogin {
        let mut known = self.known();
        known.save_host(camera, url);
        let (Some(entry), Some(host)) = (known.entries.get(camera), host_of(url)) else {
            return CameraLogin::default();
        };
        let kept = known.hosts.cameras.get(camera).map(|saved| &saved.host);
        let saved_for = entry.host.as_ref().or(kept);
        if saved_for.is_some_and(|saved| saved == ANY_HOST || same_host(saved, &host)) {
            let login = Some((entry.user.clone(), entry.password.clone()));
            return CameraLogin { login, other_host: None };
        }
        CameraLogin { login: None, other_host: Some(host) }
    }

    /// Reads the file again if it was saved, and writes down the hosts of new passwords. `cameras`:
    /// the site's own, each with its address. Returns whether the file was saved.
    pub(crate) fn reload(&self, cameras: &[(CameraId, String)]) -> bool {
        let Some(file) = &self.file else { return false };
        let now = version(file);
        // One that is being replaced is not there for a moment.
        let (mut saved, was_unread) = {
            let known = self.known();
            (now.is_some() && now != known.version, now.is_some() && known.unread.is_some())
        };
        // Whoever gives the node the right to read it does not save it.
        let entries = (saved || was_unread).then(|| read(file));
        let mut known = self.known();
        if let Some(entries) = entries {
            known.version = now;
            saved |= known.take(entries);
        }
        let PasswordFileState { entries, hosts, was_never_read, .. } = &mut *known;
        hosts.cameras.retain(|camera, _| *was_never_read || entries.contains_key(camera));
        cameras.iter().for_each(|(camera, url)| known.save_host(camera, url));
        if std::mem::take(&mut known.is_new) {
            let hosts = known.hosts.clone();
            drop(known);
            let written = self.write(&hosts);
            let mut known = self.known();
            let first = !std::mem::replace(&mut known.was_refused, written.is_err());
            if let Err(error) = written {
                known.is_new = true;
                if first {
                    tracing::warn!(%error, "无法记录摄像机地址 / where cameras are is not written down");
                }
            }
        }
        saved
    }

    fn write(&self, hosts: &SavedHosts) -> std::io::Result<()> {
        let fresh = self.hosts.with_extension("new");
        // What an earlier attempt left keeps its mode.
        let _ = std::fs::remove_file(&fresh);
        let mut options = std::fs::OpenOptions::new();
        let mut file = options.write(true).create_new(true).mode(0o600).open(&fresh)?;
        std::io::Write::write_all(&mut file, &serde_json::to_vec(hosts)?)?;
        file.sync_all()?;
        std::fs::rename(&fresh, &self.hosts)
    }
}

impl PasswordFileState {
    /// Whether they can be used.
    fn take(&mut self, read: anyhow::Result<Entries>) -> bool {
        match read {
            Ok(entries) => {
                (self.entries, self.unread, self.was_never_read) = (entries, None, false);
                true
            }
            Err(error) => {
                let why = format!("{error:#}");
                if self.unread.as_ref() != Some(&why) {
                    tracing::error!(
                        "{why}；沿用先前读入的凭据 / the node goes on with what it read before"
                    );
                }
                self.unread = Some(why);
                false
            }
        }
    }

    /// A password belongs to the first address that it is seen with.
    fn save_host(&mut self, camera: &CameraId, url: &str) {
        if self.was_never_read {
            return;
        }
        let Some(entry) = self.entries.get(camera).filter(|entry| entry.host.is_none()) else {
            self.is_new |= self.hosts.cameras.remove(camera).is_some();
            return;
        };
        if self.hosts.salt.is_empty() {
            let mut dice = [0; 16];
            // Without dice it is no worse than the file that holds the passwords.
            let _ = getrandom::fill(&mut dice);
            self.hosts.salt = Hash::of(&[&dice]).to_string();
        }
        let parts = [&self.hosts.salt, &entry.user, &entry.password];
        let mark = Hash::of(&parts.map(|part| part.as_bytes())).to_string();
        let kept = self.hosts.cameras.get(camera).is_some_and(|saved| saved.mark == mark);
        if let Some(host) = host_of(url).filter(|_| !kept) {
            self.hosts.cameras.insert(camera.clone(), SavedHost { host, mark });
            self.is_new = true;
        }
    }
}

fn same_host(one: &str, other: &str) -> bool {
    let bare = |host: &str| host.trim().trim_matches(['[', ']']).to_lowercase();
    bare(one) == bare(other)
}

fn version(file: &Path) -> Option<(i64, i64, u64, u64)> {
    let about = std::fs::metadata(file).ok()?;
    Some((about.mtime(), about.mtime_nsec(), about.len(), about.ino()))
}

fn read_hosts(file: &Path) -> SavedHosts {
    let text = match std::fs::read(file) {
        Ok(text) => text,
        Err(_) => return SavedHosts::default(),
    };
    serde_json::from_slice(&text).unwrap_or_else(|error| {
        tracing::warn!(%error, "{} 已损坏，重新记录 / is damaged and begun anew", file.display());
        SavedHosts::default()
    })
}

/// Whether the credentials in a file can be used.
pub fn check(path: &Path) -> anyhow::Result<()> {
    read(path).map(drop)
}

/// What is wrong with the file is said without its lines: there are passwords in it.
fn read(path: &Path) -> anyhow::Result<Entries> {
    let shown = path.display();
    let length = std::fs::metadata(path).map(|file| file.len());
    let length =
        length.with_context(|| text!("读不到摄像机凭据 {shown}", "cannot read {shown}"))?;
    anyhow::ensure!(
        length <= FILE_BYTES,
        text!(
            "摄像机凭据文件 {shown} 超过 1 MiB，请检查路径",
            "{shown} is longer than 1 MiB; check the path"
        )
    );
    let text = text_file::read(path)?;
    let parsed: Result<Entries, toml::de::Error> = toml::from_str(&text);
    parsed.map_err(|error| {
        let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
        let line = 1 + before.matches('\n').count();
        let written = text.lines().nth(line.saturating_sub(1)).unwrap_or_default();
        let (zh, en) = match written.contains('\\') || written.matches('"').count() > 2 {
            true => (
                "密码含 \\ 或 \" 时，请用单引号括起",
                "put a password with \\ or \" into single quotes",
            ),
            false => (
                "每个摄像机写一节 [编号]，含 user 和 password，可加 host",
                "write a table [ID] a camera with user and password, and host where you like",
            ),
        };
        anyhow::anyhow!(text!(
            "摄像机凭据文件 {shown} 第 {line} 行有误；{zh}",
            "{shown} is wrong at line {line}; {en}"
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: &str = "rtsp://10.0.0.9/live";
    const NEW: &str = "rtsp://10.0.0.66:8554/live";

    struct Site {
        folder: PathBuf,
        gates: CameraId,
        saves: usize,
    }

    impl Site {
        fn new(name: &str) -> Self {
            let folder = std::env::temp_dir().join(format!("weir-{name}-{}", std::process::id()));
            std::fs::create_dir_all(&folder).unwrap();
            Self { folder, gates: CameraId::new("R5-gates").unwrap(), saves: 0 }
        }

        fn save(&mut self, entry: &str) {
            self.saves += 1;
            let text = format!("# {}\n[R5-gates]\n{entry}", "x".repeat(self.saves));
            std::fs::write(self.folder.join("cameras.toml"), text).unwrap();
        }

        fn open(&self) -> CameraPasswords {
            let (data, file) = (&self.folder, self.folder.join("cameras.toml"));
            let text = format!(
                "name = 'r5'\nsite = 'R5'\ndata = {data:?}\nlisten = '10.3.0.2:7400'\n\
                 [cameras]\nsecrets = {file:?}"
            );
            CameraPasswords::open(&toml::from_str(&text).unwrap())
        }

        /// The password that the camera at this address gets.
        fn shown(&self, passwords: &CameraPasswords, url: &str) -> Result<String, Option<String>> {
            passwords.reload(&[(self.gates.clone(), url.into())]);
            let CameraLogin { login, other_host } = passwords.of(&self.gates, url);
            login.map(|(_, password)| password).ok_or(other_host)
        }
    }

    #[test]
    fn a_password_goes_to_the_host_that_it_was_saved_for_and_to_no_other() {
        let mut site = Site::new("camera-hosts");
        site.save("user = 'a'\npassword = '1'");
        let passwords = site.open();
        assert_eq!(site.shown(&passwords, OLD), Ok("1".into()));
        let elsewhere = Err(Some("10.0.0.66".into()));
        assert_eq!(site.shown(&passwords, NEW), elsewhere);
        // Nor after a restart, while the old address goes on.
        let passwords = site.open();
        assert_eq!(site.shown(&passwords, NEW), elsewhere);
        assert_eq!(site.shown(&passwords, OLD), Ok("1".into()));
        // A person who has looked says where; a new password is for where the camera is now.
        for (entry, new) in [
            ("user = 'a'\npassword = '1'\nhost = '10.0.0.66'", Ok("1".into())),
            ("user = 'a'\npassword = '1'\nhost = '10.0.0.9'", elsewhere),
            ("user = 'a'\npassword = '1'\nhost = '*'", Ok("1".into())),
            ("user = 'a'\npassword = '2'", Ok("2".into())),
        ] {
            site.save(entry);
            assert_eq!(site.shown(&passwords, NEW), new, "{entry}");
        }
        let kept = std::fs::read_to_string(site.folder.join("camera-hosts.json")).unwrap();
        assert!(kept.contains("10.0.0.66") && !kept.contains("'2'"));
        std::fs::remove_dir_all(&site.folder).unwrap();
    }

    #[test]
    fn a_corrected_password_is_taken_up_and_a_broken_file_is_not() {
        let mut site = Site::new("camera-passwords");
        site.save("user = 'a'\npassword = 'wrong'");
        let passwords = site.open();
        let look = |passwords: &CameraPasswords| passwords.reload(&[]);
        assert!(!look(&passwords));
        site.save("user = 'a'\npassword = 'right'");
        assert!(look(&passwords));
        assert_eq!(site.shown(&passwords, OLD), Ok("right".into()));
        site.save("user = 'a'\npassword = ");
        assert!(look(&passwords));
        assert_eq!(site.shown(&passwords, OLD), Ok("right".into()));
        std::fs::remove_dir_all(&site.folder).unwrap();
    }

    /// A camera takes passwords that TOML reads otherwise in double quotes.
    #[test]
    fn whoever_writes_a_backslash_is_told_of_single_quotes_and_not_shown_the_password() {
        let file = std::env::temp_dir().join(format!("weir-quotes-{}.toml", std::process::id()));
        for password in [r#""Qing\Feng7""#, r#""Qing"Feng7""#] {
            std::fs::write(&file, format!("[R5-gates]\nuser = 'a'\npassword = {password}"))
                .unwrap();
            let said = check(&file).unwrap_err().to_string();
            assert!(said.contains("第 3 行") && said.contains("单引号"), "{said}");
            assert!(said.contains("single quotes") && !said.contains("Feng"), "{said}");
        }
        std::fs::remove_file(&file).unwrap();
    }

    #[test]
    fn a_mistake_is_named_by_its_line_and_without_the_password() {
        let site = Site::new("camera-line");
        let file = site.folder.join("cameras.toml");
        std::fs::write(&file, "[R5-gates]\nuser = 'a'\npasword = 'secret'\n").unwrap();
        let said = check(&file).unwrap_err().to_string();
        assert!(said.contains("第 3 行有误") && said.contains("at line 3"), "{said}");
        assert!(!said.contains("secret"), "{said}");
        std::fs::remove_dir_all(&site.folder).unwrap();
    }

    #[test]
    fn a_node_starts_without_its_passwords_and_later_sends_them_nowhere_else() {
        let mut site = Site::new("camera-unread");
        site.save("user = 'a'\npassword = '1'");
        assert_eq!(site.shown(&site.open(), OLD), Ok("1".into()));
        let file = site.folder.join("cameras.toml");
        let text = std::fs::read_to_string(&file).unwrap();
        std::fs::write(&file, text.replace("'1'", "!1!")).unwrap();
        let saved = std::fs::metadata(&file).unwrap().modified().unwrap();
        let passwords = site.open();
        assert_eq!(site.shown(&passwords, NEW), Err(None));
        // As when it may be read again, and nobody has saved it.
        std::fs::write(&file, text).unwrap();
        let file = std::fs::File::options().write(true).open(&file).unwrap();
        file.set_modified(saved).unwrap();
        assert_eq!(site.shown(&passwords, NEW), Err(Some("10.0.0.66".into())));
        assert_eq!(site.shown(&passwords, OLD), Ok("1".into()));
        std::fs::remove_dir_all(&site.folder).unwrap();
    }

    #[test]
    fn the_file_reads_as_it_was_written() {
        record_samples::read_json::<SavedHosts>("camera-hosts");
    }
}
