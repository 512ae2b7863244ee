//! What in a node's file cannot work, told without starting the node and without touching what
//! it keeps: a port named twice, files that lack or hold something else, another site than the
//! certificate's, an address of another machine, settings that keep the node from starting. It
//! takes no port: the node may be running.

pub(crate) mod reader;
pub(crate) mod secrets;

use std::env;
use std::net::{IpAddr, SocketAddr};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use weir_admin::certificate;
use weir_cameras::passwords;
use weir_core::clock_and_random;
use weir_core::config::mistake::other_site;
use weir_core::config::sip::SipConfig;
use weir_core::config::{Config, address};
use weir_core::folder::DataFolder;
use weir_core::host::secret_files;
use weir_exchange::failover;
use weir_messages::outlets::open::file_outlets;
use weir_messages::sms::Gateway;
use weir_model::bilingual::halves;
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::WallMs;
use weir_transport::Identity;
use weir_water::service::passwords::StationPasswords;

/// Control, bulk, voice, video; see `listen` in the node's file.
const LINK_PORTS_COUNT: u16 = 4;
/// Whoever renews by hand needs some days.
const CERTIFICATE_REMAINING_MIN_MS: u64 = 7 * 24 * 3_600_000;

/// Ports that one key of the file takes.
#[derive(Debug, Clone, Copy)]
struct TakenPorts {
    key: &'static str,
    protocol: &'static str,
    ip: IpAddr,
    first: u16,
    last: u16,
}

impl TakenPorts {
    fn meets(&self, other: &Self) -> bool {
        let same_ip = self.ip == other.ip || self.ip.is_unspecified() || other.ip.is_unspecified();
        let same_ports = self.first <= other.last && other.first <= self.last;
        self.protocol == other.protocol && same_ip && same_ports
    }
}

fn taken(config: &Config) -> Vec<TakenPorts> {
    let one = |key, protocol, at: SocketAddr, count: u16| {
        let (first, last) = (at.port(), at.port().saturating_add(count - 1));
        // Whoever writes 0 gets one that is free.
        (first != 0).then_some(TakenPorts { key, protocol, ip: at.ip(), first, last })
    };
    let sip = config.sip.as_ref().map(|sip| sip.listen);
    let webrtc = config.webrtc.as_ref().map(|webrtc| webrtc.listen);
    let reports = config.sms.as_ref().and_then(|sms| sms.reports.as_ref());
    let beats = config.pair.as_ref().map(|pair| {
        SocketAddr::new(pair.own.into(), config.listen.port().saturating_add(LINK_PORTS_COUNT))
    });
    let gb = config.gb28181.as_ref();
    let gb_media = |protocol| {
        let ([first, last], ip) = (gb?.media_ports, gb?.listen.ip());
        Some(TakenPorts { key: "[gb28181] media_ports", protocol, ip, first, last })
    };
    let voice = config.sip.as_ref().filter(|_| gb.is_some()).map(|sip| {
        let ((first, last), ip) = (sip.rtp, sip.listen.ip());
        TakenPorts { key: "[sip] rtp", protocol: "UDP", ip, first, last }
    });
    let all = [
        one("listen", "UDP", config.listen, LINK_PORTS_COUNT),
        beats.and_then(|at| one("[pair]", "UDP", at, 1)),
        config.metrics.and_then(|at| one("metrics", "TCP", at, 1)),
        reports.and_then(|at| one("[sms.reports] listen", "TCP", at.listen, 1)),
        config.https.and_then(|at| one("https", "TCP", at, 1)),
        config.tracking.osmand.and_then(|at| one("[tracking] osmand", "TCP", at, 1)),
        config.tracking.jt808.and_then(|at| one("[tracking] jt808", "TCP", at, 1)),
        sip.and_then(|at| one("[sip] listen", "UDP", at, 1)),
        sip.and_then(|at| one("[sip] listen", "TCP", at, 1)),
        webrtc.and_then(|at| one("[webrtc] listen", "UDP", at, 2)),
        config.cameras.as_ref().and_then(|cameras| one("[cameras] rtmp", "TCP", cameras.rtmp?, 1)),
        gb.and_then(|gb| one("[gb28181] listen", "UDP", gb.listen, 1)),
        gb.and_then(|gb| one("[gb28181] listen", "TCP", gb.listen, 1)),
        gb_media("UDP"),
        gb_media("TCP"),
        voice,
    ];
    all.into_iter().flatten().collect()
}

/// Ports that two keys want.
fn ports(config: &Config) -> Vec<BilingualText> {
    let taken = taken(config);
    let pairs = taken.iter().enumerate().flat_map(|(at, one)| {
        taken.iter().skip(at + 1).filter(|other| one.meets(other)).map(move |other| (one, other))
    });
    let said = |(one, other): (&TakenPorts, &TakenPorts)| {
        let (a, b, port) = (one.key, other.key, one.first.max(other.first));
        let protocol = one.protocol;
        BilingualText {
            zh: format!("{a} 与 {b} 都要用 {protocol} 端口 {port}；请给其中一个换端口"),
            en: format!("{a} and {b} both want {protocol} port {port}; give one of them another"),
        }
    };
    pairs.map(said).collect()
}

/// Addresses that the machine has not got. The one of `[pair]` comes and goes.
fn addresses(config: &Config) -> Vec<BilingualText> {
    let shared = config.pair.as_ref().map(|pair| pair.address.ip.into());
    let named = [
        ("https", config.https),
        ("metrics", config.metrics),
        ("[tracking] osmand", config.tracking.osmand),
        ("[tracking] jt808", config.tracking.jt808),
        ("[sip] listen", config.sip.as_ref().map(|sip| sip.listen)),
        ("[webrtc] listen", config.webrtc.as_ref().map(|webrtc| webrtc.listen)),
        ("[cameras] rtmp", config.cameras.as_ref().and_then(|cameras| cameras.rtmp)),
        ("[gb28181] listen", config.gb28181.as_ref().map(|gb| gb.listen)),
    ];
    let named = named.into_iter().filter_map(|(key, at)| Some((key, at?)));
    let lacking = named.filter(|(_, at)| Some(at.ip()) != shared && !address::is_here(at.ip()));
    let unnamed = (!config.names_an_address()).then(|| address::unnamed(config.listen));
    lacking.map(|(key, at)| address::lacking(key, at)).chain(unnamed).collect()
}

/// In both languages already, as `中文 / English`.
fn both(key: &str, why: &str) -> BilingualText {
    let (zh, en) = halves(why);
    // Some reasons name it themselves.
    let named = |text: &str, mark: &str| match text.starts_with(key) {
        true => text.to_owned(),
        false => format!("{key}{mark}{text}"),
    };
    BilingualText { zh: named(zh, "："), en: named(en, ": ") }
}

/// The certificate for browsers, when the file names one.
fn tls(config: &Config, now: WallMs) -> Option<BilingualText> {
    let shown = config.tls.as_ref()?.cert.display();
    if let Err(error) = certificate::server(config) {
        return Some(both("[tls]", &error.to_string()));
    }
    let soon = WallMs(now.0.saturating_add(CERTIFICATE_REMAINING_MIN_MS));
    let (zh, en) = if certificate::has_ended(config, now) {
        ("已过期，浏览器会拒绝", "has expired, and browsers refuse it")
    } else if certificate::has_ended(config, soon) {
        ("将在一周内过期", "expires within a week")
    } else {
        return None;
    };
    Some(BilingualText {
        zh: format!("[tls]：证书 {shown} {zh}；请换上新证书，一分钟内自动生效"),
        en: format!("[tls]: {shown} {en}; put a new one there, which is used within a minute"),
    })
}

/// The program that speaks: a path, or a name that is looked for where others are.
fn speech(config: &Config) -> Option<BilingualText> {
    let program = &config.speech.as_ref()?.program;
    let runs = |path: &Path| {
        let known = path.metadata();
        known.is_ok_and(|known| known.is_file() && known.permissions().mode() & 0o111 != 0)
    };
    let is_path = program.components().count() > 1;
    let folders = env::var_os("PATH").unwrap_or_default();
    let mut folders = env::split_paths(&folders);
    let found =
        if is_path { runs(program) } else { folders.any(|folder| runs(&folder.join(program))) };
    let shown = program.display();
    (!found).then(|| BilingualText {
        zh: format!("[speech] 找不到可执行的程序 {shown}；请安装它或改正 program"),
        en: format!("[speech]: there is no program {shown} to run; install it or correct program"),
    })
}

fn sms_fault(sms: &weir_core::config::sms::SmsConfig) -> Option<BilingualText> {
    let why = match Gateway::open(sms) {
        Ok(gateway) => gateway.shortcoming()?,
        Err(error) => format!("{error:#}"),
    };
    Some(both("[sms]", &why))
}

/// What a running node can say of its own file.
pub(crate) fn while_running(config: &Config) -> Vec<BilingualText> {
    let site = config.site_in_file.as_ref().map(|file| other_site(file, &config.site));
    let sms = config.sms.as_ref().and_then(sms_fault);
    let outlets = file_outlets(config).into_iter();
    let outlets =
        outlets.filter_map(|one| Some(both(&one.table, &format!("{:#}", one.opened.err()?))));
    let rest = tls(config, clock_and_random::wall())
        .into_iter()
        .chain(sms)
        .chain(outlets)
        .chain(copied(config))
        .chain(gauges(config))
        .chain(weir_guests::config::faults(config));
    let named = site.into_iter().chain(ports(config)).chain(addresses(config));
    named.chain(rest).collect()
}

fn gauges(config: &Config) -> impl Iterator<Item = BilingualText> {
    let passwords = config.gauges.passwords.as_deref().map(StationPasswords::read);
    let login = config.gauges.database.as_ref().and_then(|one| one.login().err());
    let errors = passwords.and_then(Result::err).into_iter().chain(login);
    errors.map(|error| both("[gauges]", &format!("{error:#}")))
}

/// With these a node does not start.
fn in_the_way(config: &Config) -> Vec<BilingualText> {
    let sip = config.sip.iter().flat_map(SipConfig::faults);
    let sip = sip.map(|error| both("[sip]", &format!("{error:#}")));
    let pair = failover::check(config).err().map(|error| both("[pair]", &error.to_string()));
    sip.chain(pair).collect()
}

/// What is wrong with the file of the cameras' passwords.
fn cameras(config: &Config) -> Option<BilingualText> {
    let path = config.cameras.as_ref()?.secrets.as_deref()?;
    let error = passwords::check(path).err()?;
    Some(both("[cameras]", &format!("{error:#}")))
}

/// What a running node can say of files with secrets. None of it needs a restart.
pub(crate) fn secrets_while_running(config: &Config) -> Vec<BilingualText> {
    let cameras = cameras(config).map(|BilingualText { zh, en }| BilingualText {
        zh: format!("{zh}；请改正，无须重启；在此之前沿用先前读入的凭据"),
        en: format!("{en}; correct it, without a restart; until then those read before are used"),
    });
    cameras.into_iter().chain(secret_files::message(config)).collect()
}

/// All that is wrong.
pub(crate) fn faults(config: &Config) -> Vec<BilingualText> {
    // A running node's doctor says more of this one.
    let listen =
        (!address::is_here(config.listen.ip())).then(|| address::lacking("listen", config.listen));
    let rest = speech(config).into_iter().chain(site(config)).chain(secrets::mistyped(config));
    let running = listen.into_iter().chain(in_the_way(config)).chain(while_running(config));
    let backup = config.backup.as_ref().and_then(|backup| backup.check(&config.data).err());
    let backup = backup.map(|error| both("[backup]", &error.to_string()));
    let running = running.chain(cameras(config)).chain(backup).chain(rest);
    running.chain(secret_files::message(config)).collect()
}

/// Before it joined a node has no certificate.
fn identity(config: &Config) -> Option<Identity> {
    Identity::load(&DataFolder::new(&config.data).identity()).ok()
}

/// Whoever copies an installed machine changes its file and forgets what it keeps. Two nodes would
/// then vote as one, and what was agreed could be lost.
pub(crate) fn copied(config: &Config) -> Option<BilingualText> {
    let identity = identity(config)?;
    let (file, kept, data) = (&config.name, identity.name(), config.data.display());
    (file != kept).then(|| BilingualText {
        zh: format!(
            "name 写的是 {file}，而 {data} 属于节点 {kept}；若本机是从 {kept} 复制来的，请立即停止 weir，\
             清空该目录，再用新令牌 weir join；否则请把 name 改回 {kept}"
        ),
        en: format!(
            "name is {file}, but {data} belongs to node {kept}; if this machine is a copy of that \
             one, stop weir now, empty the folder and join with its own token; else write {kept}"
        ),
    })
}

fn site(config: &Config) -> Option<BilingualText> {
    let identity = identity(config)?;
    let certified = identity.site();
    (config.site != *certified).then(|| other_site(&config.site, certified))
}

#[cfg(test)]
mod tests {
    use weir_model::id::{ClusterId, NodeId, NodeName, SiteId};
    use weir_transport::{CERTIFICATE_LIFETIME, Ca, IdentityParts};

    use super::*;

    fn config(more: &str) -> Config {
        let file = "name = 'r5'\nsite = 'R5'\ndata = '/nowhere'\nlisten = '127.0.0.1:7400'\n";
        toml::from_str(&format!("{file}{more}")).unwrap()
    }

    #[test]
    fn a_port_that_two_want_is_named_with_both() {
        let good = "metrics = '127.0.0.1:9100'\nhttps = '127.0.0.1:8443'\n\
                    [sip]\nlisten = '127.0.0.1:5060'";
        assert_eq!(faults(&config(good)), []);
        for (more, a, b) in [
            ("metrics = '127.0.0.1:8443'\nhttps = '0.0.0.0:8443'", "metrics", "https"),
            // The link's fourth port.
            ("[webrtc]\nlisten = '127.0.0.1:7403'", "listen", "[webrtc] listen"),
            ("https = '127.0.0.1:5060'\n[sip]\nlisten = '127.0.0.1:5060'", "https", "[sip] listen"),
            (
                "https = '127.0.0.1:30443'\n\
                 [gb28181]\nlisten = '127.0.0.1:5070'\nid = '34020000002000000001'",
                "https",
                "[gb28181] media_ports",
            ),
        ] {
            let [said] = faults(&config(more)).try_into().unwrap();
            for text in [said.zh, said.en] {
                assert!(text.starts_with(a) && text.contains(b), "{text}");
            }
        }
    }

    /// Each ends the node as it starts.
    #[test]
    fn settings_that_keep_a_node_from_starting_are_named_before_it_is_started() {
        let sip = "[sip]\nlisten = '127.0.0.1:5060'\n";
        let pair = "own = '10.3.0.3'\npartner = '10.3.0.4'\ninterface = 'lan'\n";
        let pair = format!("{sip}[pair]\naddress = '10.3.0.2/24'\nwitnesses = []\n{pair}");
        for (more, named, zh) in [
            (format!("{sip}digest = ['SHA-1']"), "[sip]: no algorithm SHA-1", "没有算法"),
            (format!("{sip}country = 'CN'"), "\"CN\" is no country code", "国家代码"),
            (format!("{sip}area = '青峰'"), "is no area code", "区号"),
            (format!("{sip}advertise = '::1'"), "write one address of the same kind", "同类"),
            (format!("{sip}rtp = [24575, 16384]"), "holds no pair of ports", "不足一对"),
            ("[sip]\nlisten = '0.0.0.0:5060'".into(), "0.0.0.0 is no address", "具体地址"),
            (pair, "[pair] address and [sip] listen must be the same", "须与 [sip] 的 listen 相同"),
        ] {
            let [said] = faults(&config(&more)).try_into().unwrap();
            assert!(said.en.contains(named) && said.zh.contains(zh), "{more}: {said}");
            assert!(said.en.starts_with('[') && said.zh.starts_with('['), "{said}");
        }
    }

    #[test]
    fn a_node_that_listens_everywhere_must_say_where_others_dial_it() {
        let everywhere = |more: &str| {
            let file = "name = 'r5'\nsite = 'R5'\ndata = '/nowhere'\nlisten = '0.0.0.0:7400'\n";
            faults(&toml::from_str(&format!("{file}{more}")).unwrap())
        };
        assert_eq!(everywhere("advertise = ['10.3.0.2:7400']"), []);
        for more in ["", "advertise = ['0.0.0.0:7400']"] {
            let [said] = everywhere(more).try_into().unwrap();
            assert!(said.zh.contains("advertise") && said.en.contains("advertise"), "{said}");
        }
    }

    #[test]
    fn files_that_lack_are_named_with_the_key_that_names_them() {
        let more = "[speech]\nprogram = '/nowhere/e'\n\
                    [tls]\ncert = '/nowhere/a.pem'\nkey = '/nowhere/b.pem'\n\
                    [cameras]\nsecrets = '/nowhere/c.toml'\n\
                    [sms]\nurl = 'http://127.0.0.1/'\ntoken = '/nowhere/d'";
        let said = faults(&config(more));
        let found: Vec<&str> = said.iter().map(|one| one.en.as_str()).collect();
        let named = [
            ("[tls]", "/nowhere/a.pem cannot be read"),
            ("[sms]", "d"),
            ("[cameras]", "c.toml"),
            ("[speech]", "/nowhere/e"),
        ];
        for (nth, (key, file)) in named.into_iter().enumerate() {
            assert!(found[nth].starts_with(key) && found[nth].contains(file), "{found:?}");
        }
        assert_eq!(found.len(), named.len());
        for program in ["sh", "/bin/sh"] {
            assert_eq!(faults(&config(&format!("[speech]\nprogram = '{program}'"))), []);
        }
    }

    #[test]
    fn a_certificate_that_ends_is_named_before_browsers_refuse_it() {
        let folder = env::temp_dir().join(format!("weir-ended-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        let [cert, key] = ["cert.pem", "key.pem"].map(|name| folder.join(name));
        let pair = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
        let mut params = rcgen::CertificateParams::new(["desk.example".to_owned()]).unwrap();
        params.not_before = rcgen::date_time_ymd(2026, 1, 1);
        params.not_after = rcgen::date_time_ymd(2027, 1, 1);
        std::fs::write(&cert, params.self_signed(&pair).unwrap().pem()).unwrap();
        std::fs::write(&key, pair.serialize_pem()).unwrap();
        let config = config(&format!("[tls]\ncert = {cert:?}\nkey = {key:?}"));
        // 2027-01-01 is day 20,819 since 1970.
        let said = |day: u64| tls(&config, WallMs(day * 24 * 3_600_000)).map(|said| said.en);
        assert_eq!(said(20_811), None);
        assert!(said(20_813).unwrap().contains("expires within a week"));
        assert!(said(20_820).unwrap().contains("has expired"));
        std::fs::remove_dir_all(&folder).unwrap();
    }

    #[test]
    fn a_copy_of_an_installed_machine_is_told_whose_folder_it_has() {
        let data = env::temp_dir().join(format!("weir-copied-{}", std::process::id()));
        let (cluster, node, now) = (ClusterId([7; 16]), NodeId(1), WallMs(1_800_000_000_000));
        let (name, site) = (NodeName::new("hq1").unwrap(), SiteId::new("HQ").unwrap());
        let (ca, key) = (Ca::create(cluster, now).unwrap(), Identity::create_key().unwrap());
        let (spki, valid) = (key.public().to_spki_der(), (now, CERTIFICATE_LIFETIME));
        let certificate_der = ca.issue(node, &name, &site, &spki, valid).unwrap();
        let ca_der = ca.certificate_der().to_vec();
        let parts = IdentityParts { node, name, site, cluster, certificate_der, ca_der, key };
        Identity::new(parts).unwrap().save(&DataFolder::new(&data).identity()).unwrap();
        let said = |name: &str| {
            let file =
                format!("name = '{name}'\nsite = 'HQ'\ndata = {data:?}\nlisten = '127.0.0.1:0'");
            faults(&toml::from_str(&file).unwrap())
        };
        assert_eq!(said("hq1"), []);
        let [copied] = said("rc1").try_into().unwrap();
        for text in [copied.zh, copied.en] {
            assert!(text.contains("rc1") && text.contains("hq1"), "{text}");
        }
        std::fs::remove_dir_all(&data).unwrap();
    }

    #[test]
    fn a_node_stands_at_the_site_of_its_certificate_and_says_so_where_its_file_differs() {
        let node = |written: &str| {
            let file = "name = 'r3'\ndata = '/nowhere'\nlisten = '127.0.0.1:1'\nsite = ";
            let config: Config = toml::from_str(&format!("{file}'{written}'")).unwrap();
            let config = config.at_site(&"R3".parse().unwrap());
            let said: Vec<String> =
                while_running(&config).iter().map(ToString::to_string).collect();
            (config.site.to_string(), said)
        };
        assert_eq!(node("R3"), ("R3".into(), Vec::new()));
        for other in ["r3", "R4"] {
            let (site, said) = node(other);
            assert_eq!((site.as_str(), said.len()), ("R3", 1), "{said:?}");
            assert!(said[0].contains(&format!("site is {other}")), "{said:?}");
            assert!(said[0].contains("请改成 R3"), "{said:?}");
        }
    }
}
