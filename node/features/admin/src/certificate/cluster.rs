//! Certificates for browsers from one authority for the whole cluster, so that a browser which
//! trusts it can go on at any node. Browsers know no Ed25519, which the cluster's CA signs with;
//! so each voter derives the same P-256 key from the CA's secret. Nodes never trust that key.

use std::net::IpAddr;
use std::time::Duration;

use anyhow::{Context, Result};
use p256::SecretKey;
use p256::pkcs8::EncodePrivateKey;
use rcgen::{DnType, Issuer, KeyPair, PKCS_ECDSA_P256_SHA256, PublicKeyData, SignatureAlgorithm};
use serde::{Deserialize, Serialize};
use weir_core::config::Config;
use weir_model::id::{Hash, NodeName, WallMs};
use weir_model::text;
use weir_transport::Ca;

use super::own;

const AUTHORITY: &str = "Weir consoles";
pub(crate) const ADDRESSES_MAX: usize = 16;
/// A site may be cut off for months.
const RENEWAL_REMAINING_MIN: Duration = Duration::from_secs(400 * 24 * 3600);

/// What a node wants certified.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ConsoleKey {
    /// A point of P-256.
    pub(crate) point: Vec<u8>,
    pub addresses: Vec<IpAddr>,
}

impl PublicKeyData for ConsoleKey {
    fn der_bytes(&self) -> &[u8] {
        &self.point
    }

    fn algorithm(&self) -> &'static SignatureAlgorithm {
        &PKCS_ECDSA_P256_SHA256
    }
}

/// As PEM.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct ConsoleCertificate {
    pub(crate) leaf: String,
    pub(crate) authority: String,
}

fn authority_key(ca: &Ca) -> Result<KeyPair> {
    let mut secret = Hash::of(&[b"console authority", ca.secret_pkcs8()]).0;
    // Below the order of the curve.
    secret[0] &= 0x7f;
    let key = SecretKey::from_slice(&secret).ok().and_then(|key| key.to_pkcs8_der().ok());
    let key = key.context(text!("CA 密钥不可用", "the CA's key cannot be used"))?;
    Ok(KeyPair::try_from(key.as_bytes())?)
}

/// For the node `name`, which is believed about its addresses.
pub(crate) fn issue(
    ca: &Ca,
    name: &NodeName,
    key: &ConsoleKey,
    now: WallMs,
) -> Result<ConsoleCertificate> {
    let pair = authority_key(ca)?;
    let mut authority =
        own::authority_params(&format!("{AUTHORITY} {}", Hash::of(&[pair.der_bytes()]).short()));
    authority.serial_number = Some(own::serial()?);
    let root = authority.self_signed(&pair)?;
    // A name with a dot could be somebody else's on the internet.
    let host = Some(name.as_str()).filter(|name| !name.contains('.'));
    let mut params =
        own::leaf_params(host, key.addresses.iter().copied().take(ADDRESSES_MAX), now)?;
    params.distinguished_name.push(DnType::CommonName, format!("{name} (Weir)"));
    let leaf = params.signed_by(key, &Issuer::new(authority, pair))?;
    Ok(ConsoleCertificate { leaf: leaf.pem(), authority: root.pem() })
}

pub(crate) fn is_due(config: &Config, now: WallMs) -> bool {
    let chain = crate::certificate::chain(&config.data.join("https/cert.pem")).unwrap_or_default();
    let leaf = chain.first().filter(|leaf| config.tls.is_none() && own::names(leaf, AUTHORITY));
    leaf.is_some_and(|leaf| own::is_untimely(leaf, &chain, now, RENEWAL_REMAINING_MIN))
}

#[cfg(test)]
mod tests {
    use rustls::pki_types::CertificateDer;
    use rustls::pki_types::pem::PemObject;
    use weir_model::id::ClusterId;

    use super::*;

    #[test]
    fn a_browser_that_trusts_one_voter_accepts_what_another_has_signed() {
        let now = WallMs(1_784_000_000_000);
        let [first, foreign] = [1, 2].map(|id| Ca::create(ClusterId([id; 16]), now).unwrap());
        let (der, secret) = (first.certificate_der(), first.secret_pkcs8());
        let second = Ca::from_parts(first.cluster(), der, secret).unwrap();
        let point = KeyPair::generate().unwrap().der_bytes().to_vec();
        let key = ConsoleKey { point, addresses: Vec::new() };
        let issued = |ca: &Ca| issue(ca, &"r3".parse().unwrap(), &key, now).unwrap();
        let der = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).unwrap();
        let trusted = [der(&issued(&first).authority)];
        let against =
            |ca| own::judged(&der(&issued(ca).leaf), &trusted, Duration::from_millis(now.0));
        assert_eq!(against(&second), None);
        assert!(against(&foreign).is_some());
    }
}
