//! A report with what it is made of, as a tar file that is checked without a cluster. The node
//! signs a manifest with the SHA-256 of every file, and each stretch of a journal is a hash chain.

use std::collections::BTreeMap;
use std::io::{self, Read};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};
use weir_core::journal_file;
use weir_model::id::{Hash, WallMs};
use weir_model::journal::verify_newest;
use weir_model::text;
use weir_transport::PublicKey;

const MANIFEST: &str = "manifest.json";
const SIGNATURE: &str = "manifest.sig";
pub(crate) const JOURNALS: &str = "journals/";
/// Prefixed to the signed bytes, so that the signature is valid for no other purpose.
const PURPOSE: &[u8] = b"weir incident bundle 1\n";
/// Largest total size of a bundle's files.
pub(crate) const BUNDLE_MAX_BYTES: usize = 256 << 20;
const FILES_MAX: usize = 4_096;

pub(crate) type BundleFiles = BTreeMap<String, Vec<u8>>;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct BundleManifest {
    pub(crate) incident: String,
    pub(crate) node: String,
    /// The node's Ed25519 key, as `weir status -o json` shows it.
    pub(crate) key: Hash,
    pub(crate) made: WallMs,
    pub(crate) files: BTreeMap<String, Hash>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum BundleFault {
    #[error("{}", text!(
        "不是 weir 导出的证据包，或文件不完整（{error}）；请重新导出",
        "this is not a bundle exported by weir, or it is cut short ({error}); export it again",
        error = .0
    ))]
    Unreadable(#[from] io::Error),
    #[error("{}", text!("证据包中缺少 {what}", "{what} is missing from the bundle", what = .0))]
    Missing(String),
    #[error("{}", text!(
        "{what} 不属于该证据包",
        "{what} does not belong to the bundle",
        what = .0
    ))]
    Added(String),
    #[error("{}", text!("{what} 被改动", "{what} was changed", what = .0))]
    Changed(String),
    #[error("{}", text!(
        [("{what} 被改动", "{what} was changed"), ": {other_what}"],
        what = .0,
        other_what = .1
    ))]
    Broken(String, String),
    #[error("{}", text!(
        "签名用的是另一把密钥 {hash}",
        "it is signed with another key, {hash}",
        hash = .0
    ))]
    OtherKey(Hash),
}

/// `manifest` gets the hashes of the files.
pub(crate) fn write(
    mut manifest: BundleManifest,
    mut files: BundleFiles,
    sign: impl Fn(&[u8]) -> [u8; 64],
) -> io::Result<Vec<u8>> {
    manifest.files =
        files.iter().map(|(name, bytes)| (name.clone(), Hash::of_file(bytes))).collect();
    let signed = serde_json::to_vec_pretty(&manifest)?;
    files.insert(SIGNATURE.into(), STANDARD.encode(sign(&[PURPOSE, &signed].concat())).into());
    files.insert(MANIFEST.into(), signed);
    let mut archive = tar::Builder::new(Vec::new());
    for (name, bytes) in files {
        let mut header = tar::Header::new_ustar();
        header.set_size(bytes.len() as u64);
        header.set_mode(0o600);
        header.set_mtime(manifest.made.0 / 1_000);
        archive.append_data(&mut header, name, &bytes[..])?;
    }
    archive.into_inner()
}

fn read(from: impl Read) -> Result<BundleFiles, BundleFault> {
    let (mut archive, mut files) = (tar::Archive::new(from), BundleFiles::new());
    let mut room = 2 * BUNDLE_MAX_BYTES as u64;
    for entry in archive.entries()? {
        let entry = entry?;
        // Packed anew by hand, it has folders, and `./` before its names.
        if entry.header().entry_type().is_dir() {
            continue;
        }
        let name = entry.path()?.to_string_lossy().trim_start_matches("./").to_owned();
        let mut bytes = Vec::new();
        room -= entry.take(room).read_to_end(&mut bytes)? as u64;
        if files.len() >= FILES_MAX || files.insert(name.clone(), bytes).is_some() {
            return Err(BundleFault::Added(name));
        }
    }
    Ok(files)
}

/// Where a stretch of a journal does not follow its first fact.
fn break_in(bytes: &[u8]) -> Option<String> {
    match journal_file::read(bytes) {
        Ok(records) => verify_newest(&records).err().map(|broken| broken.message().to_string()),
        Err(error) => Some(error.to_string()),
    }
}

/// `key`: of the node that is believed to have made it.
pub(crate) fn verify(from: impl Read, key: Option<Hash>) -> Result<BundleManifest, BundleFault> {
    let mut files = read(from)?;
    let mut take = |name: &str| files.remove(name).ok_or_else(|| BundleFault::Missing(name.into()));
    let (signed, signature) =
        (take(MANIFEST)?, STANDARD.decode(take(SIGNATURE)?).unwrap_or_default());
    let is_signed = |manifest: &BundleManifest| {
        PublicKey(manifest.key.0).verify(&[PURPOSE, &signed].concat(), &signature).is_ok()
    };
    let manifest = serde_json::from_slice(&signed).ok().filter(is_signed);
    let manifest = manifest.ok_or_else(|| BundleFault::Changed(MANIFEST.into()))?;
    if key.is_some_and(|key| key != manifest.key) {
        return Err(BundleFault::OtherKey(manifest.key));
    }
    for (name, hash) in &manifest.files {
        let bytes = take(name)?;
        if let Some(why) = name.starts_with(JOURNALS).then(|| break_in(&bytes)).flatten() {
            return Err(BundleFault::Broken(name.clone(), why));
        }
        if Hash::of_file(&bytes) != *hash {
            return Err(BundleFault::Changed(name.clone()));
        }
    }
    files.into_keys().next().map_or(Ok(manifest), |name| Err(BundleFault::Added(name)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use weir_transport::Identity;

    use super::*;

    fn bundle() -> (Vec<u8>, Hash) {
        let key = Identity::create_key().unwrap();
        let (incident, node, made, files) = Default::default();
        let manifest = BundleManifest { incident, node, key: Hash(key.public().0), made, files };
        let files = BundleFiles::from([("report.pdf".into(), b"the gate was opened".to_vec())]);
        (write(manifest, files, |signed| key.sign(signed)).unwrap(), Hash(key.public().0))
    }

    #[test]
    fn another_node_cannot_sign_for_this_one() {
        let ((first, key), (second, _)) = (bundle(), bundle());
        assert_eq!(verify(&first[..], Some(key)).unwrap().files.len(), 1);
        assert!(matches!(verify(&second[..], Some(key)), Err(BundleFault::OtherKey(_))));
    }

    proptest! {
        #[test]
        fn a_changed_byte_fails_unless_it_is_padding(at in 0..3_072_usize, by in 1..=u8::MAX) {
            let (mut bytes, key) = bundle();
            let before = read(&bytes[..]).unwrap();
            bytes[at] ^= by;
            let is_same = read(&bytes[..]).ok() == Some(before);
            prop_assert_eq!(verify(&bytes[..], Some(key)).is_ok(), is_same);
        }
    }
}
