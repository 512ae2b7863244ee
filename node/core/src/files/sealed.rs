//! A site's settings as other sites keep them: each entry sealed on its own with ChaCha20-Poly1305,
//! so that only changes travel and a keeper can tell the newer of two without opening either.

use std::collections::{BTreeMap, BTreeSet};

use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use weir_model::id::{Hash, SiteId, WallMs};
use weir_transport::Ca;

/// Final entries that a keeper remembers: more than the site itself does.
const FINAL_SETTINGS_MAX: usize = 4_000;
/// A message takes further entries until it has so many bytes.
const BATCH_BYTES: usize = 256 << 10;

/// Names an entry without saying what it is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SettingId(u64);

/// Orders the versions of a setting: a final one wins, otherwise the later one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SettingVersion {
    pub is_final: bool,
    pub set_ms: WallMs,
}

pub type SettingVersions = BTreeMap<SettingId, SettingVersion>;

/// What is sealed of an entry. It may be a password, so it cannot be printed.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct SettingContent {
    pub table: String,
    pub key: String,
    pub value: Value,
}

/// One entry of a site's settings, at its own site.
#[derive(Clone, PartialEq)]
pub struct Setting {
    pub version: SettingVersion,
    /// The voice message or greeting that it names.
    pub voice: Option<Hash>,
    pub content: SettingContent,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SealedSetting {
    version: SettingVersion,
    /// Readable, so that the keeper removes a message's sound with the message.
    voice: Option<Hash>,
    nonce: [u8; NONCE_LEN],
    sealed: Vec<u8>,
}

/// Seals the settings of one site. Every voter can derive it; it is never written to a disk.
pub struct SiteKey(pub [u8; 32]);

fn bound_to(id: SettingId, version: SettingVersion) -> Aad<Vec<u8>> {
    let numbers = [id.0, version.set_ms.0, version.is_final.into()];
    Aad::from(numbers.map(u64::to_be_bytes).concat())
}

impl SiteKey {
    pub fn derive(master: MasterKey, site: &SiteId) -> Self {
        Self(Hash::of(&[b"site settings", &master.0.0, site.as_str().as_bytes()]).0)
    }

    pub fn current(ca: &Ca, site: &SiteId) -> Self {
        Self::derive(MasterKey::derive(ca.secret_pkcs8()), site)
    }

    pub fn id(&self, content: &SettingContent) -> SettingId {
        let hash = Hash::of(&[b"name", &self.0, content.table.as_bytes(), content.key.as_bytes()]);
        SettingId(u64::from_be_bytes(hash.0.first_chunk().copied().unwrap_or_default()))
    }

    fn cipher(&self) -> Option<LessSafeKey> {
        let key = Hash::of(&[b"seal", &self.0]);
        UnboundKey::new(&CHACHA20_POLY1305, &key.0).ok().map(LessSafeKey::new)
    }

    /// `random` must be fresh each time.
    pub fn seal(&self, setting: &Setting, random: [u8; 16]) -> Option<SealedSetting> {
        let Setting { version, voice, content } = setting;
        let (mut sealed, nonce) = (serde_json::to_vec(content).ok()?, *random.first_chunk()?);
        let (once, bound) =
            (Nonce::assume_unique_for_key(nonce), bound_to(self.id(content), *version));
        self.cipher()?.seal_in_place_append_tag(once, bound, &mut sealed).ok()?;
        Some(SealedSetting { version: *version, voice: *voice, nonce, sealed })
    }

    /// `None`: it was sealed with another key, or has been changed.
    pub fn open(&self, id: SettingId, setting: &SealedSetting) -> Option<Setting> {
        let SealedSetting { version, voice, nonce, mut sealed } = setting.clone();
        let (once, bound) = (Nonce::assume_unique_for_key(nonce), bound_to(id, version));
        let plain = self.cipher()?.open_in_place(once, bound, &mut sealed).ok()?;
        Some(Setting { version, voice, content: serde_json::from_slice(plain).ok()? })
    }
}

/// Equal where two nodes have the same versions of the same entries.
pub fn digest(versions: &SettingVersions) -> Hash {
    let numbers = versions.iter().flat_map(|(id, one)| [id.0, one.set_ms.0, one.is_final.into()]);
    Hash::of_file(&numbers.flat_map(u64::to_be_bytes).collect::<Vec<u8>>())
}

/// Takes as many as one message holds, and at least one.
pub fn batch(
    settings: &mut impl Iterator<Item = (SettingId, SealedSetting)>,
) -> Vec<(SettingId, SealedSetting)> {
    let (mut taken, mut bytes) = (Vec::new(), 0);
    while bytes < BATCH_BYTES
        && let Some(one) = settings.next()
    {
        bytes += one.1.sealed.len();
        taken.push(one);
    }
    taken
}

/// All that a keeper has of one site's settings: one file.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct SealedSettings(BTreeMap<SettingId, SealedSetting>);

weir_model::stored! {
    SealedSettings, 109, 32 << 20, "sealed settings of a site";
}

impl SealedSettings {
    pub fn versions(&self) -> SettingVersions {
        self.0.iter().map(|(id, one)| (*id, one.version)).collect()
    }

    pub fn get(&self, ids: &[SettingId]) -> Vec<(SettingId, SealedSetting)> {
        batch(&mut ids.iter().filter_map(|id| Some((*id, self.0.get(id)?.clone()))))
    }

    /// The voice messages and greetings that are still wanted.
    pub fn voices(&self) -> BTreeSet<Hash> {
        self.0.values().filter_map(|one| one.voice).collect()
    }

    pub fn merge(&mut self, new: Vec<(SettingId, SealedSetting)>, dropped: &[SettingId]) {
        for id in dropped {
            self.0.remove(id);
        }
        for (id, setting) in new {
            if self.0.get(&id).is_none_or(|known| known.version < setting.version) {
                self.0.insert(id, setting);
            }
        }
        let mut finals: Vec<_> =
            self.versions().into_iter().filter(|(_, one)| one.is_final).collect();
        finals.sort_unstable_by_key(|(_, one)| std::cmp::Reverse(one.set_ms));
        for (id, _) in finals.iter().skip(FINAL_SETTINGS_MAX) {
            self.0.remove(id);
        }
    }
}

/// Opens the sealed settings of every site, so it is never printed.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MasterKey(pub Hash);

impl std::fmt::Debug for MasterKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("MasterKey(…)")
    }
}

impl MasterKey {
    pub fn derive(ca_secret: &[u8]) -> Self {
        Self(Hash::of(&[b"master key of settings", ca_secret]))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use weir_model::codec;

    use super::*;

    fn key(site: &str) -> SiteKey {
        SiteKey::derive(MasterKey::derive(b"the authority's secret"), &site.parse().unwrap())
    }

    fn setting(is_final: bool, set_ms: u64) -> Setting {
        let content =
            SettingContent { table: "lines".into(), key: "5290".into(), value: "qing-feng".into() };
        let voice = (!is_final).then_some(Hash([7; 32]));
        Setting { version: SettingVersion { is_final, set_ms: WallMs(set_ms) }, voice, content }
    }

    fn sealed(setting: &Setting) -> (SettingId, SealedSetting) {
        (key("R3").id(&setting.content), key("R3").seal(setting, [1; 16]).unwrap())
    }

    #[test]
    fn a_keepers_file_shows_no_password_and_opens_with_its_sites_key_alone() {
        let (plain, mut kept) = (setting(false, 5), SealedSettings::default());
        let (id, one) = sealed(&plain);
        kept.merge(vec![(id, one.clone())], &[]);
        let file = String::from_utf8_lossy(&codec::encode(&kept).unwrap()).into_owned();
        assert!(!file.contains("qing-feng") && !file.contains("5290"));
        assert!(key("R3").open(id, &one) == Some(plain));
        assert!(key("R5").open(id, &one).is_none());
        let redated = SealedSetting { version: setting(false, 6).version, ..one };
        assert!(key("R3").open(id, &redated).is_none());
    }

    #[test]
    fn a_removal_outlasts_a_later_change_and_takes_its_sound_along() {
        let mut kept = SealedSettings::default();
        kept.merge(vec![sealed(&setting(false, 5))], &[]);
        assert_eq!(kept.voices().len(), 1);
        kept.merge(vec![sealed(&setting(true, 6)), sealed(&setting(false, 7))], &[]);
        assert_eq!(kept.versions().into_values().collect::<Vec<_>>(), [setting(true, 6).version]);
        assert!(kept.voices().is_empty());
    }

    proptest! {
        #[test]
        fn a_changed_byte_never_opens(at in 0_usize..200, by in 1_u8..) {
            let (id, mut one) = sealed(&setting(false, 5));
            let length = one.sealed.len();
            one.sealed[at % length] ^= by;
            prop_assert!(key("R3").open(id, &one).is_none());
        }
    }
}
