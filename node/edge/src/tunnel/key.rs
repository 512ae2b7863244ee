//! The key with which one end of a tunnel proves itself, and the fingerprint that the other pins.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::str::FromStr;
use std::sync::Arc;

use rcgen::{CertificateParams, KeyPair, PKCS_ED25519};
use ring::digest::{SHA256, digest};
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use rustls::server::ParsedCertificate;
use rustls::sign::CertifiedKey;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use weir_model::text;

use crate::error::EdgeError;

/// SHA-256 of a public key (its SubjectPublicKeyInfo). It is no secret.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Fingerprint([u8; 32]);

impl Fingerprint {
    pub(crate) fn of(certificate: &CertificateDer<'_>) -> Result<Self, rustls::Error> {
        let key = ParsedCertificate::try_from(certificate)?.subject_public_key_info();
        let mut bytes = [0; 32];
        bytes.copy_from_slice(digest(&SHA256, &key).as_ref());
        Ok(Self(bytes))
    }

    fn parse(text: &str) -> Option<Self> {
        let digits = text.trim().strip_prefix("sha256:")?.chars();
        let digits: Vec<u8> =
            digits.map(|one| Some(one.to_digit(16)? as u8)).collect::<Option<_>>()?;
        let (pairs, []) = digits.as_chunks::<2>() else { return None };
        let bytes: Vec<u8> = pairs.iter().map(|[high, low]| high << 4 | low).collect();
        bytes.try_into().ok().map(Self)
    }
}

impl FromStr for Fingerprint {
    type Err = EdgeError;

    fn from_str(text: &str) -> Result<Self, EdgeError> {
        Self::parse(text).ok_or_else(|| {
            EdgeError(text!(
                "指纹应为 sha256: 加 64 位十六进制数字；请完整复制",
                "a fingerprint is sha256: and 64 hexadecimal digits; copy all of it"
            ))
        })
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("sha256:")?;
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Serialize for Fingerprint {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Fingerprint {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

/// An Ed25519 key that serves for tunnels only.
pub struct TunnelKey {
    /// With a self-signed certificate, of which the other end reads only the key.
    pub(super) certified: Arc<CertifiedKey>,
    fingerprint: Fingerprint,
}

impl TunnelKey {
    /// A key that is stored nowhere.
    ///
    /// # Errors
    /// When the system gives no random bytes.
    pub fn generate() -> Result<Self, EdgeError> {
        Self::of(&KeyPair::generate_for(&PKCS_ED25519).map_err(EdgeError::tls)?)
    }

    /// # Errors
    /// When the file cannot be read or holds no key.
    pub fn load(path: &Path) -> Result<Self, EdgeError> {
        let pem = fs::read_to_string(path).map_err(|error| EdgeError::unreadable(path, error))?;
        // The parser's own error may quote the file.
        let pair = KeyPair::from_pem(&pem)
            .map_err(|_| EdgeError::unreadable(path, text!("不是 PEM 私钥", "no key in PEM")))?;
        Self::of(&pair)
    }

    /// Makes the file if there is none. Processes that do so at once get the same key.
    ///
    /// # Errors
    /// When the file cannot be written or read.
    pub fn load_or_create(path: &Path) -> Result<Self, EdgeError> {
        if !path.try_exists().map_err(|error| EdgeError::unreadable(path, error))? {
            let pair = KeyPair::generate_for(&PKCS_ED25519).map_err(EdgeError::tls)?;
            create(path, &pair.serialize_pem())
                .map_err(|error| EdgeError::unwritable(path, error))?;
        }
        Self::load(path)
    }

    pub fn fingerprint(&self) -> Fingerprint {
        self.fingerprint
    }

    fn of(pair: &KeyPair) -> Result<Self, EdgeError> {
        let certificate = CertificateParams::default().self_signed(pair).map_err(EdgeError::tls)?;
        let fingerprint = Fingerprint::of(certificate.der()).map_err(EdgeError::tls)?;
        let secret = PrivatePkcs8KeyDer::from(pair.serialize_der()).into();
        let chain = vec![certificate.der().clone()];
        let certified =
            CertifiedKey::from_der(chain, secret, &rustls::crypto::ring::default_provider());
        Ok(Self { certified: Arc::new(certified.map_err(EdgeError::tls)?), fingerprint })
    }
}

impl fmt::Debug for TunnelKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TunnelKey({})", self.fingerprint)
    }
}

/// The file appears whole or not at all, and never replaces another.
fn create(path: &Path, pem: &str) -> io::Result<()> {
    let folder = path.parent().filter(|one| !one.as_os_str().is_empty()).unwrap_or(Path::new("."));
    fs::create_dir_all(folder)?;
    let unique = getrandom::u64().map_err(|error| io::Error::other(error.to_string()))?;
    let draft = path.with_extension(format!("{unique:x}.new"));
    let mut file = File::options().write(true).create_new(true).mode(0o600).open(&draft)?;
    let written = file.write_all(pem.as_bytes()).and_then(|()| file.sync_all());
    let linked = written.and_then(|()| fs::hard_link(&draft, path));
    fs::remove_file(&draft)?;
    match linked {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error),
        _ => File::open(folder)?.sync_all(),
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_key_is_made_once_and_only_its_owner_reads_it() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("keys/tunnel.key");
        let made = TunnelKey::load_or_create(&path).unwrap().fingerprint();
        create(&path, "from a process that came second").unwrap();
        assert_eq!(TunnelKey::load_or_create(&path).unwrap().fingerprint(), made);
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
        assert_eq!(fs::read_dir(path.parent().unwrap()).unwrap().count(), 1);
    }

    proptest! {
        #[test]
        fn only_a_whole_fingerprint_reads_back(bytes: [u8; 32], cut in 0..71_usize) {
            let text = Fingerprint(bytes).to_string();
            prop_assert_eq!(Fingerprint::parse(&text), Some(Fingerprint(bytes)));
            prop_assert_eq!(Fingerprint::parse(&text[..cut]), None);
            prop_assert_eq!(Fingerprint::parse(&format!("{}堰", &text[..cut])), None);
        }
    }
}
