//! Passwords of the site's lines to carriers, and PINs of loudspeakers dialled through them.
//! Each node of the site keeps them in a file of its own. They are in no decision, no directory and
//! no journal, and other sites keep them only sealed.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_core::clock_and_random;
use weir_core::site_table::{SiteEntries, SiteEntry, SiteTable};
use weir_core::sites::Sites;
use weir_model::id::{Extension, WallMs};
use weir_model::{both, text};

use super::parts::TelephonyParts;

/// Longest password.
const PASSWORD_BYTES_MAX: usize = 128;
/// Lines that a site has a password for.
const PASSWORDS_MAX: usize = 256;
/// The site's nodes compare what they have so often: one may have been off.
const COMPARE_INTERVAL: Duration = Duration::from_secs(60);

/// A password, and when somebody typed it; empty: there is none any more.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct TrunkPassword {
    password: String,
    set_ms: WallMs,
}

/// What the nodes of a site tell each other.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct TrunkPasswordsMessage {
    known: SiteEntries<TrunkPassword>,
}

weir_model::stored! {
    TrunkPasswordsMessage, 76, 64 << 10, "passwords of lines to carriers";
}

impl From<SiteEntries<TrunkPassword>> for TrunkPasswordsMessage {
    fn from(known: SiteEntries<TrunkPassword>) -> Self {
        Self { known }
    }
}

impl From<TrunkPasswordsMessage> for SiteEntries<TrunkPassword> {
    /// What is no password is not taken from another node either.
    fn from(message: TrunkPasswordsMessage) -> Self {
        message.known.into_iter().filter(|(_, one)| is_usable(&one.password)).collect()
    }
}

impl SiteEntry for TrunkPassword {
    type Key = Extension;
    type Message = TrunkPasswordsMessage;
    const FILE: &'static str = "trunk-passwords.json";

    fn set_ms(&self) -> WallMs {
        self.set_ms
    }
}

fn is_usable(password: &str) -> bool {
    password.len() <= PASSWORD_BYTES_MAX && !password.chars().any(char::is_control)
}

/// Why a password was not kept.
#[derive(Debug, thiserror::Error)]
pub enum TrunkPasswordError {
    #[error("{}", text!(
        "密码超过 {PASSWORD_BYTES_MAX} 字节或含控制字符，请核对",
        "the password is longer than {PASSWORD_BYTES_MAX} bytes or has control characters; check \
         it"
    ))]
    Unusable,
    #[error("{}", text!(
        "本站外线密码已达 {PASSWORDS_MAX} 个，请用 weir trunk password 号码 --remove 删除不用的",
        "this site already has {PASSWORDS_MAX} trunk passwords; remove one with weir trunk \
         password NUMBER --remove"
    ))]
    TooMany,
    #[error("{}", text!(
        "无法写入 {path}：{error}；请检查磁盘",
        "cannot write {path}: {error}; see to the disk",
        path = .0.display(),
        error = .1
    ))]
    File(PathBuf, std::io::Error),
}

/// Clones share the same state.
#[derive(Clone)]
pub struct TrunkPasswords(pub SiteTable<TrunkPassword>);

impl TrunkPasswords {
    /// What the node kept, and by and by what was typed at the site's other nodes.
    pub fn start(given: &TelephonyParts<'_>) -> Self {
        let passwords = Self::open(&given.config.data);
        let (sites, stop) = (given.sites.clone(), given.stop.clone());
        given.tasks.spawn(passwords.clone().follow(sites, stop));
        passwords
    }

    fn open(data: &Path) -> Self {
        let remedy = both!("请重新执行 weir trunk password", "run weir trunk password again");
        Self(SiteTable::open(data, remedy))
    }

    pub fn of(&self, number: &Extension) -> Option<String> {
        let known = self.0.entries();
        known.get(number).map(|one| one.password.clone()).filter(|password| !password.is_empty())
    }

    /// Whether somebody has set it, or has said that there is none.
    pub fn is_known(&self, number: &Extension) -> bool {
        self.0.entries().contains_key(number)
    }

    pub fn subscribe(&self) -> watch::Receiver<Arc<SiteEntries<TrunkPassword>>> {
        self.0.subscribe()
    }

    async fn keep(&self, number: Extension, one: TrunkPassword) -> Result<(), TrunkPasswordError> {
        if !is_usable(&one.password) {
            return Err(TrunkPasswordError::Unusable);
        }
        let known = self.0.entries();
        let others =
            known.iter().filter(|(other, one)| **other != number && !one.password.is_empty());
        if !one.password.is_empty() && others.count() >= PASSWORDS_MAX {
            return Err(TrunkPasswordError::TooMany);
        }
        let kept = self.0.merge([(number, one)].into()).await;
        kept.map_err(|error| TrunkPasswordError::File(self.0.file().to_owned(), error))
    }

    /// Somebody typed a password; empty: there is none any more. Returns the nodes of the site
    /// that have not taken it: they ask for it by themselves.
    pub async fn set(
        &self,
        sites: &Sites,
        number: Extension,
        password: String,
    ) -> Result<Vec<String>, TrunkPasswordError> {
        // A clock that was set back must not undo what somebody types now.
        let before = self.0.entries().get(&number).map_or(WallMs(0), |known| known.set_ms);
        let set_ms = clock_and_random::wall().max(before.plus_ms(1));
        self.keep(number, TrunkPassword { password, set_ms }).await?;
        Ok(self.0.compare(sites).await)
    }

    async fn follow(self, sites: Sites, stop: CancellationToken) {
        while stop.run_until_cancelled(sleep(COMPARE_INTERVAL)).await.is_some() {
            let directory = sites.agreed.borrow().state.directory.clone();
            let lines = directory.trunks_of(&sites.own);
            let mut speakers = directory.zones_of(&sites.own).flat_map(|zone| &zone.speakers);
            let has_pins = speakers.any(|one| directory.dial_up(&one.extension).is_some());
            if has_pins || lines.iter().any(|(_, trunk)| trunk.account.is_some()) {
                let compared = stop.run_until_cancelled(self.0.compare(&sites)).await;
                drop(compared);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use weir_model::codec;

    use super::*;

    fn typed(password: &str, at: u64) -> TrunkPassword {
        TrunkPassword { password: password.into(), set_ms: WallMs(at) }
    }

    #[test]
    fn passwords_read_as_they_were_written() {
        record_samples::check(
            "trunk-passwords",
            codec::encode::<TrunkPasswordsMessage>,
            codec::decode,
        );
        record_samples::check_json::<TrunkPassword>("trunk-password");
    }

    #[tokio::test]
    async fn the_newest_is_kept_over_a_restart_and_nobody_else_reads_it() {
        let folder = std::env::temp_dir().join(format!("weir-lines-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        let passwords = TrunkPasswords::open(&folder);
        let line: Extension = "5290".parse().unwrap();
        assert_eq!(passwords.of(&line), None);
        passwords.keep(line.clone(), typed("new", 9)).await.unwrap();
        passwords.keep(line.clone(), typed("old", 8)).await.unwrap();
        let again = TrunkPasswords::open(&folder);
        assert_eq!(again.of(&line).as_deref(), Some("new"));
        let file = folder.join("trunk-passwords.json");
        assert_eq!(std::fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
        assert!(again.keep(line.clone(), typed(&"x".repeat(200), 10)).await.is_err());
        again.keep(line.clone(), typed("", 11)).await.unwrap();
        assert_eq!(again.of(&line), None, "it was taken away");
        std::fs::remove_dir_all(&folder).unwrap();
    }
}
