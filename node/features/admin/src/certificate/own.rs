//! This node's own certificate, kept in its data folder and renewed in time. Apple takes none that
//! lasts longer than 825 days; so an authority of the node signs each next one, and whoever
//! trusts that authority is never warned again. It can vouch for no name but the node's. It
//! refuses to replace a certificate that somebody else put there.

use std::fs::{File, OpenOptions};
use std::io::Write;
use std::net::{IpAddr, Ipv6Addr};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose,
    GeneralSubtree, IsCa, Issuer, KeyPair, KeyUsagePurpose, NameConstraints,
    PKCS_ECDSA_P256_SHA256, PublicKeyData, SanType, SerialNumber, date_time_ymd,
};
use rustls::CertificateError as Judged;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use weir_core::clock_and_random;
use weir_core::config::Config;
use weir_model::id::{Hash, WallMs};

use super::CertificateError;

const DAY_DURATION: Duration = Duration::from_secs(24 * 3600);
/// For clocks that are behind.
const BACKDATE_DURATION: Duration = Duration::from_secs(2 * 24 * 3600);
/// With what it is backdated by: 800.
const VALIDITY_DAYS_COUNT: u32 = 798;
/// The next one is made so long before the end.
const RENEWAL_REMAINING_MIN: Duration = Duration::from_secs(100 * 24 * 3600);
/// 2200-01-01: a clock beyond it is broken, and must not break the arithmetic.
const CLOCK_MAX_MS: u64 = 7_258_118_400_000;

/// Certificate and key, made or renewed if need be.
pub(crate) fn files(config: &Config, now: WallMs) -> Result<(PathBuf, PathBuf), CertificateError> {
    let folder = config.data.join("https");
    let (cert, key) = (folder.join("cert.pem"), folder.join("key.pem"));
    // The certificate is written last: where it stands, its key does too.
    let there = cert.exists() && key.exists();
    if there && !is_due(&cert, &common_name(config), now) {
        return Ok((cert, key));
    }
    match make(config, &folder, now) {
        Ok(()) => {
            let path = cert.display();
            tracing::info!(%path, "made a certificate for HTTPS / 已生成 HTTPS 证书");
        }
        // A full disk closes no console.
        Err(error) if there => {
            tracing::error!(
                %error,
                "HTTPS 证书未能更新，暂用原证书 / the certificate for HTTPS was not renewed, the one \
                 before is still used"
            );
        }
        Err(error) => return Err(error),
    }
    Ok((cert, key))
}

/// Whether a certificate that this node made has ended, ends soon, or is from tomorrow because the
/// clock was ahead once. What cannot be read is not due: it is named when it is to be used.
fn is_due(cert: &Path, name: &str, now: WallMs) -> bool {
    let Ok(chain) = crate::certificate::chain(cert) else { return false };
    let Some(leaf) = chain.first().filter(|leaf| names(leaf, name)) else { return false };
    is_untimely(leaf, &chain, now, RENEWAL_REMAINING_MIN)
}

/// Whether it is not valid yet, or not for `remaining` more.
pub(crate) fn is_untimely(
    leaf: &CertificateDer<'_>,
    chain: &[CertificateDer<'static>],
    now: WallMs,
    remaining: Duration,
) -> bool {
    let now = Duration::from_millis(now.0.min(CLOCK_MAX_MS));
    let (soon, today) = (judged(leaf, chain, now + remaining), judged(leaf, chain, now));
    matches!(soon, Some(Judged::Expired | Judged::ExpiredContext { .. }))
        || matches!(today, Some(Judged::NotValidYet | Judged::NotValidYetContext { .. }))
}

/// What a browser that trusts `roots` has against a certificate at that time.
pub(crate) fn judged(
    leaf: &CertificateDer<'_>,
    roots: &[CertificateDer<'static>],
    at: Duration,
) -> Option<Judged> {
    let mut trusted = rustls::RootCertStore::empty();
    trusted.add_parsable_certificates(roots.iter().cloned());
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let browser = WebPkiServerVerifier::builder_with_provider(trusted.into(), provider).build();
    let host = ServerName::try_from("localhost").ok()?;
    let at = UnixTime::since_unix_epoch(at);
    match browser.ok()?.verify_server_cert(leaf, &[], &host, &[], at) {
        Err(rustls::Error::InvalidCertificate(why)) => Some(why),
        Ok(_) | Err(_) => None,
    }
}

/// Whether a text stands in a certificate.
pub(crate) fn names(certificate: &[u8], text: &str) -> bool {
    certificate.windows(text.len()).any(|part| part == text.as_bytes())
}

pub(crate) fn made_folder(config: &Config) -> Result<PathBuf, CertificateError> {
    let folder = config.data.join("https");
    let made = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(&folder);
    made.map_err(io(&folder)).map(|()| folder)
}

fn make(config: &Config, folder: &Path, now: WallMs) -> Result<(), CertificateError> {
    made_folder(config)?;
    let pair = pair(&folder.join("key.pem"))?;
    let (authority, issuer) = authority(config, folder)?;
    let mut params = leaf_params(Some(config.name.as_str()), addresses(config), now)?;
    params.distinguished_name.push(DnType::CommonName, common_name(config));
    let signed = params.signed_by(&pair, &issuer)?;
    // Whoever trusts this file trusts the next certificate, too.
    let cert = folder.join("cert.pem");
    write(&cert, &format!("{}{authority}", signed.pem())).map_err(io(&cert))
}

/// The key in a file, made if there is none.
pub(crate) fn pair(path: &Path) -> Result<KeyPair, CertificateError> {
    if path.exists() {
        return Ok(KeyPair::from_pem(&crate::certificate::read(path)?)?);
    }
    let pair = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
    write(path, &pair.serialize_pem()).map_err(io(path))?;
    Ok(pair)
}

/// The authority's certificate, and what signs with its key.
fn authority(
    config: &Config,
    folder: &Path,
) -> Result<(String, Issuer<'static, KeyPair>), CertificateError> {
    let (cert, key) = (folder.join("authority.pem"), folder.join("authority-key.pem"));
    let pair = pair(&key)?;
    let name = format!("{} CA {}", common_name(config), Hash::of(&[pair.der_bytes()]).short());
    let mut params = authority_params(&name);
    // A thief of the disk can pass for no other name. Addresses are not held (RFC 5280 §4.2.1.10):
    // a node's may change, and its authority may not.
    let own = [config.name.as_str(), "localhost"].map(|name| GeneralSubtree::DnsName(name.into()));
    params.name_constraints =
        Some(NameConstraints { permitted_subtrees: own.into(), excluded_subtrees: Vec::new() });
    let known =
        crate::certificate::chain(&cert).ok().filter(|all| all.iter().any(|one| names(one, &name)));
    if known.is_none() {
        params.serial_number = Some(serial()?);
        let signed = params.self_signed(&pair)?;
        write(&cert, &signed.pem()).map_err(io(&cert))?;
    }
    Ok((crate::certificate::read(&cert)?, Issuer::new(params, pair)))
}

fn common_name(config: &Config) -> String {
    format!("Weir {}", config.name)
}

pub(crate) fn authority_params(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, name);
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    // Whatever the clock says today.
    (params.not_before, params.not_after) = (date_time_ymd(2020, 1, 1), date_time_ymd(2060, 1, 1));
    params
}

/// At which browsers may look for this node.
pub(crate) fn addresses(config: &Config) -> Vec<IpAddr> {
    let own = config.advertised().into_iter().chain(config.https).map(|address| address.ip());
    let of_pair = config.pair.iter().flat_map(|pair| [pair.own, pair.address.ip]);
    own.chain(of_pair.map(IpAddr::from)).collect()
}

/// Without the subject's name.
pub(crate) fn leaf_params(
    host: Option<&str>,
    addresses: impl IntoIterator<Item = IpAddr>,
    now: WallMs,
) -> Result<CertificateParams, CertificateError> {
    let names: Vec<String> = host.into_iter().chain(["localhost"]).map(str::to_owned).collect();
    let mut params = CertificateParams::new(names)?;
    params.serial_number = Some(serial()?);
    let local = [IpAddr::from([127, 0, 0, 1]), Ipv6Addr::LOCALHOST.into()];
    for ip in addresses.into_iter().chain(local).filter(|ip| !ip.is_unspecified()) {
        let name = SanType::IpAddress(ip);
        if !params.subject_alt_names.contains(&name) {
            params.subject_alt_names.push(name);
        }
    }
    let now = date_time_ymd(1970, 1, 1) + Duration::from_millis(now.0.min(CLOCK_MAX_MS));
    params.not_before = now - BACKDATE_DURATION;
    params.not_after = now + DAY_DURATION * VALIDITY_DAYS_COUNT;
    params.distinguished_name = DistinguishedName::new();
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

/// Sixteen bytes, positive and never the same twice: Firefox refuses two certificates of one issuer
/// with the same number, also where an authority signs itself again because its file was lost.
pub(crate) fn serial() -> Result<SerialNumber, CertificateError> {
    let mut bytes = clock_and_random::mint()?;
    bytes[0] = bytes[0] & 0x3f | 0x40;
    Ok(SerialNumber::from_slice(&bytes))
}

fn io(path: &Path) -> impl FnOnce(std::io::Error) -> CertificateError {
    let path = path.to_owned();
    move |source| CertificateError::Io { path, source }
}

/// Readable by the owner only, whole or absent.
pub(crate) fn write(path: &Path, text: &str) -> std::io::Result<()> {
    let unfinished = path.with_extension("unfinished");
    let mut open = OpenOptions::new();
    let mut file = open.write(true).create(true).truncate(true).mode(0o600).open(&unfinished)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    std::fs::rename(&unfinished, path)?;
    path.parent().map_or(Ok(()), |folder| File::open(folder)?.sync_all())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TODAY: WallMs = WallMs(1_800_000_000_000);

    fn node(name: &str) -> Config {
        let data = std::env::temp_dir().join(format!("weir-own-{name}-{}", std::process::id()));
        let file = format!("name = 'r5'\nsite = 'R5'\ndata = {data:?}\nlisten = '10.3.0.5:1'");
        toml::from_str(&file).unwrap()
    }

    fn after(days: u64) -> WallMs {
        TODAY.plus_ms(days * 24 * 3600 * 1000)
    }

    fn at(days: u64) -> Duration {
        Duration::from_millis(after(days).0)
    }

    /// As the node has it on that day.
    fn held(config: &Config, days: u64) -> Vec<CertificateDer<'static>> {
        crate::certificate::chain(&files(config, after(days)).unwrap().0).unwrap()
    }

    #[test]
    fn whoever_trusts_a_node_once_is_not_warned_when_its_certificate_was_renewed() {
        let config = node("renewed");
        let (first, later) = (held(&config, 0), held(&config, 600));
        assert_eq!(first, later, "it has 198 days left");
        assert_eq!(judged(&first[0], &first, at(797)), None);
        let ended = judged(&first[0], &first, at(799));
        assert!(matches!(ended, Some(Judged::ExpiredContext { .. })), "{ended:?}");
        let next = held(&config, 720);
        assert!(next[0] != first[0] && next[1] == first[1]);
        assert_eq!(judged(&next[0], &first, at(1_500)), None);
        // The serial number follows the version, as DER has them.
        let number = |of: &[u8]| {
            let at = of.windows(5).position(|part| part == [0xa0, 3, 2, 1, 2]).unwrap() + 5;
            of[at..at + 18].to_vec()
        };
        assert_ne!(number(&next[0]), number(&first[0]), "Firefox refuses it");
        for lost in ["authority.pem", "cert.pem"] {
            std::fs::remove_file(config.data.join("https").join(lost)).unwrap();
        }
        let again = held(&config, 720);
        assert_ne!(number(&again[1]), number(&first[1]), "Firefox refuses the authority");
        assert_ne!(number(&again[0]), number(&next[0]), "made in the same moment");
        assert_eq!(judged(&again[0], &first, at(1_500)), None);
        std::fs::remove_dir_all(&config.data).unwrap();
    }

    /// Nodes of release 0.1.0 signed their own for ten years.
    #[test]
    fn a_certificate_that_people_have_accepted_stays_until_it_ends_or_is_removed() {
        let config = node("accepted");
        let folder = config.data.join("https");
        std::fs::create_dir_all(&folder).unwrap();
        let pair = pair(&folder.join("key.pem")).unwrap();
        let old = |name: &str| {
            let mut params = leaf_params(Some("r3"), addresses(&config), TODAY).unwrap();
            params.not_after = params.not_before + DAY_DURATION * 3_650;
            params.distinguished_name.push(DnType::CommonName, name);
            let old = params.self_signed(&pair).unwrap();
            std::fs::write(folder.join("cert.pem"), old.pem()).unwrap();
            vec![old.der().clone()]
        };
        let theirs = old("Flood Control Bureau");
        assert_eq!(held(&config, 4_000), theirs, "it is not the node's");
        let accepted = old("Weir r5");
        assert_eq!(held(&config, 3_500), accepted);
        assert_ne!(held(&config, 3_600), accepted);
        old("Weir r5");
        std::fs::remove_file(folder.join("cert.pem")).unwrap();
        let new = held(&config, 1);
        assert_eq!(judged(&new[0], &new, at(700)), None);
        assert!(judged(&new[0], &new, at(800)).is_some());
        std::fs::remove_dir_all(&config.data).unwrap();
    }
}
