//! The node's own file: one TOML a node. What the cluster agrees on is not in
//! it. It refuses keys it does not know, because a misspelt key is a setting
//! that silently does nothing.

pub mod access;
pub mod address;
pub mod backup;
pub mod calls;
pub mod console_url;
pub mod edge;
#[cfg(test)]
mod example;
pub mod gauges;
pub mod gb28181;
pub mod mistake;
pub mod outlets;
pub mod pair;
pub mod sip;
pub mod sms;
pub mod sms_provider;
pub mod tianditu;
pub mod tracking;

use std::ffi::OsString;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::Deserialize;
use weir_media::audio::NaturalVoice;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Lang, Numbering};
use weir_model::id::{NodeName, SiteId};
use weir_model::text;
use weir_transport::{Satellite, ShaperParams};

use self::calls::CallsConfig;
use self::console_url::ConsoleUrl;
pub use self::gb28181::Gb28181Config;
use self::pair::PairConfig;
use self::sip::SipConfig;
use self::sms::SmsConfig;
use crate::text_file::{self, Unread};

/// Why a configuration cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    #[error(transparent)]
    Read(Unread),
    #[error("{}", text!(
        "没有 {path}；请按 docs/zh/start/install.md 编写，或用 -c 指明",
        "there is no {path}; write it as docs/en/start/install.md says, or name it with -c",
        path = .0.display()
    ))]
    Missing(PathBuf),
    #[error("{}", text!(
        "无权读取 {path}；请以 root 执行 weir config check，按其提示修改权限",
        "{path} may not be read; run weir config check as root, which names the command to mend \
         that",
        path = .0.display()
    ))]
    Denied(PathBuf),
    #[error("{}", text!(
        [
            (
                "配置文件 {path} 有误，{zh}，请改正后重试",
                "{path} is wrong{en}, mend it and try again:"
            ),
            "\n{source}"
        ],
        zh = .said.zh,
        en = .said.en,
        path = .path.display()
    ))]
    Parse { path: PathBuf, said: BilingualText, source: Box<toml::de::Error> },
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    pub name: NodeName,
    /// Once the node runs, that of its certificate.
    pub site: SiteId,
    /// What the file has in its place.
    #[serde(skip)]
    pub site_in_file: Option<SiteId>,
    /// Everything the node keeps.
    pub data: PathBuf,
    /// UDP address of the control connections; bulk, voice and video take the
    /// next three ports.
    pub listen: SocketAddr,
    /// What other nodes dial; `listen` if absent.
    #[serde(default)]
    pub advertise: Vec<SocketAddr>,
    /// A voter that was silent for so many seconds gives its vote to another node; absent:
    /// what the cluster's profile says, minutes.
    pub stabilise_s: Option<u64>,
    /// Plain HTTP with `/metrics`, `/livez`, `/readyz` only; absent: none.
    pub metrics: Option<SocketAddr>,
    /// HTTPS for browsers; absent: none.
    pub https: Option<SocketAddr>,
    /// What other consoles link to, where that is not the address above.
    pub console_url: Option<ConsoleUrl>,
    /// Reverse proxies before it: whom they name in `X-Forwarded-For` is taken for the sender.
    #[serde(default)]
    pub proxies: Vec<IpAddr>,
    /// The certificate for it; absent: one of this node's own.
    pub tls: Option<TlsConfig>,
    /// A relay box on the site's LAN that makes its sirens sound.
    pub relay: Option<SocketAddr>,
    /// Telephones and loudspeakers of the site register here.
    pub sip: Option<SipConfig>,
    /// What telephones and other devices of the site may do.
    #[serde(default)]
    pub calls: CallsConfig,
    /// The site has a second node, which goes on when this one dies.
    pub pair: Option<PairConfig>,
    /// Where the daily backup goes; absent: there is none.
    pub backup: Option<backup::BackupConfig>,
    /// Pictures for browsers and the console's own telephone; absent: neither.
    pub webrtc: Option<WebrtcConfig>,
    /// How the site's own cameras let us in.
    pub cameras: Option<CamerasConfig>,
    /// Devices and platforms of GB/T 28181; absent: none registers, and the site with none.
    pub gb28181: Option<Gb28181Config>,
    /// Where readings come from, besides people and other nodes.
    #[serde(default)]
    pub gauges: gauges::GaugesConfig,
    #[serde(default)]
    pub tracking: tracking::TrackingConfig,
    /// How mobiles on the public internet reach the site; by default they do not.
    #[serde(default)]
    pub edge: edge::EdgeConfig,
    /// Messages leave through this gateway; absent: only to telephones.
    pub sms: Option<SmsConfig>,
    #[serde(default)]
    pub messages: outlets::MessagesConfig,
    pub mail: Option<outlets::MailConfig>,
    #[serde(default)]
    pub robot: Vec<outlets::EndpointConfig>,
    #[serde(default)]
    pub webhook: Vec<outlets::EndpointConfig>,
    #[serde(default)]
    pub cap: Vec<outlets::EndpointConfig>,
    /// A natural voice; absent: espeak-ng speaks all texts.
    pub speech: Option<SpeechConfig>,
    pub tianditu: Option<tianditu::TiandituConfig>,
    pub satellite: Option<SatelliteConfig>,
    pub emulate: Option<EmulateConfig>,
    pub trial: Option<TrialConfig>,
    /// What is closed by default.
    #[serde(default)]
    pub access: access::AccessConfig,
}

/// For tests only: what takes months otherwise.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TrialConfig {
    /// How long certificates last that this node issues or holds.
    pub(crate) certificate_life_s: u64,
    /// The node lives so much later, or earlier.
    #[serde(default)]
    pub clock_ahead_s: i64,
    /// Its wall clock runs so much too fast, or too slow.
    #[serde(default)]
    pub clock_fast_permille: i64,
}

/// Where browsers send and hear. They must be able to reach it.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WebrtcConfig {
    /// UDP: pictures; the telephones of consoles take the next port.
    pub listen: SocketAddr,
    /// What browsers are told; the address of `listen` if absent.
    #[serde(default)]
    pub advertise: Vec<IpAddr>,
}

impl WebrtcConfig {
    /// Where the console's telephone listens; `None`: there is no such port.
    pub fn phones(&self) -> Option<SocketAddr> {
        let port = self.listen.port().checked_add(1)?;
        Some(SocketAddr::new(self.listen.ip(), port))
    }
}

/// The directory holds no credentials: it is copied to every site.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CamerasConfig {
    /// A TOML file with a table a camera: `["R5-gates"]`, `user` and `password`, or `key`.
    pub secrets: Option<PathBuf>,
    /// TCP: where drones and encoders push by RTMP. Closed if absent.
    pub rtmp: Option<SocketAddr>,
    /// Pictures that are encoded again for viewers at once; half of the cores if absent.
    pub transcodes: Option<u8>,
    /// What footage may take of its disk, in GB; three tenths of the disk if absent.
    pub footage_gb: Option<u32>,
}

/// A speech program of the operator's: text on its input, WAV (mono, 16 bits) from its output.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SpeechConfig {
    pub program: PathBuf,
    #[serde(default)]
    pub args: Vec<String>,
    /// What it speaks; espeak-ng speaks the others.
    #[serde(default = "chinese")]
    pub(crate) languages: Vec<Lang>,
    /// For one text. A minute of speech takes Kokoro 45 s of one processor, which calls and
    /// pictures need first.
    #[serde(default = "speech_timeout_s")]
    pub(crate) timeout_s: u64,
}

impl SpeechConfig {
    pub fn voice(&self) -> NaturalVoice {
        let args = self.args.iter().map(OsString::from).collect();
        let languages = self.languages.iter().copied().collect();
        let patience = Duration::from_secs(self.timeout_s);
        NaturalVoice::new(self.program.clone(), args, languages, patience)
    }
}

fn chinese() -> Vec<Lang> {
    vec![Lang::ZhCn]
}

fn speech_timeout_s() -> u64 {
    300
}

/// PEM files, read when the node starts.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsConfig {
    /// The certificate, then those that signed it.
    pub cert: PathBuf,
    pub key: PathBuf,
}

/// Every path of this node leads over a satellite.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SatelliteConfig {
    /// What this node may send.
    pub up_kbps: u32,
    /// Both ways, headers in. Once spent, pictures that leave become stills and none are taken
    /// in until 00:00 UTC.
    #[serde(default)]
    pub budget_mb_per_day: Option<u32>,
}

/// A link worse than the real one, for demonstrations and drills.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EmulateConfig {
    pub rtt_ms: u32,
    pub up_kbps: u32,
    pub down_kbps: u32,
    #[serde(default)]
    pub loss_ppm: u32,
}

impl From<Unread> for ConfigError {
    fn from(unread: Unread) -> Self {
        match unread {
            Unread::Io { path, why } if why.kind() == ErrorKind::NotFound => Self::Missing(path),
            Unread::Io { path, why } if why.kind() == ErrorKind::PermissionDenied => {
                Self::Denied(path)
            }
            other => Self::Read(other),
        }
    }
}

impl Config {
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let text = text_file::read(path)?;
        toml::from_str(&text).map_err(|source| {
            let said = mistake::message(&text, &source);
            ConfigError::Parse { path: path.to_owned(), said, source: Box::new(source) }
        })
    }

    /// Others know the node by the site of its certificate, whatever the file says.
    #[must_use]
    pub fn at_site(self, certified: &SiteId) -> Self {
        if self.site == *certified {
            return self;
        }
        tracing::warn!("{}", mistake::other_site(&self.site, certified));
        Self { site: certified.clone(), site_in_file: Some(self.site), ..self }
    }

    pub fn advertised(&self) -> Vec<SocketAddr> {
        if self.advertise.is_empty() { vec![self.listen] } else { self.advertise.clone() }
    }

    /// Whether others are told where to dial this node: `0.0.0.0` leads each to itself.
    pub fn names_an_address(&self) -> bool {
        self.advertised().iter().all(|at| !at.ip().is_unspecified())
    }

    /// How numbers are written at the site.
    pub fn numbering(&self) -> Numbering {
        // A node whose codes are none does not start.
        self.sip.as_ref().and_then(|sip| sip.numbering().ok()).unwrap_or_default()
    }

    /// Where the command line talks to this node.
    pub fn socket(&self) -> PathBuf {
        self.data.join("weir.sock")
    }

    /// Sounds, by their hashes.
    pub fn sounds(&self) -> PathBuf {
        self.data.join("sounds")
    }

    /// Who is registered, over a restart.
    pub fn bindings(&self) -> PathBuf {
        self.data.join("bindings.json")
    }

    /// Calls under way, so that they can be ended after a crash.
    pub fn dialogs(&self) -> PathBuf {
        self.data.join("dialogs.json")
    }

    /// Telephone calls under way, so that the next life goes on with them.
    pub fn calls(&self) -> PathBuf {
        self.data.join("calls")
    }

    /// The same of conferences.
    pub fn conferences(&self) -> PathBuf {
        self.data.join("conferences")
    }

    /// The epochs in which one of the site's two nodes served it.
    pub fn pair_claim(&self) -> PathBuf {
        self.data.join("pair.json")
    }

    /// What a metered uplink has carried today.
    pub fn uplink_use(&self) -> PathBuf {
        self.data.join("uplink.json")
    }

    /// Who was refused what, and who took personal data away.
    pub fn access_log(&self) -> PathBuf {
        self.data.join("access.log")
    }

    /// Where drills end instead of at devices.
    pub fn drill_sink(&self) -> PathBuf {
        self.data.join("drill.log")
    }

    pub fn certificate_life(&self) -> Duration {
        let trial = self.trial.as_ref().map(|trial| Duration::from_secs(trial.certificate_life_s));
        trial.unwrap_or(weir_transport::CERTIFICATE_LIFETIME)
    }

    pub fn satellite(&self) -> Option<Satellite> {
        self.satellite.as_ref().map(|s| Satellite::new(u64::from(s.up_kbps) * 1000))
    }

    pub fn shaper(&self) -> Option<ShaperParams> {
        self.emulate.as_ref().map(EmulateConfig::params)
    }
}

impl EmulateConfig {
    fn params(&self) -> ShaperParams {
        let rtt = Duration::from_millis(u64::from(self.rtt_ms));
        let bps = |kbps: u32| u64::from(kbps) * 1000;
        ShaperParams::satellite(rtt, bps(self.down_kbps), bps(self.up_kbps), self.loss_ppm)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_told_in_both_languages() {
        let path = std::env::temp_dir().join(format!("weir-config-{}.toml", std::process::id()));
        let good = "name = 'r5'\nsite = 'R5'\ndata = '/nowhere'\nlisten = '10.3.0.2:7400'\n";
        for (from, to, zh, en) in [
            ("data", "date", "不认识的键 date", "unknown field `date`"),
            ("name = 'r5'\n", "", "缺少 name", "missing field `name`"),
            ("10.3.0.2:7400", "r5:7400", "应为 IP 地址和端口", "such as \"10.3.0.2:7400\""),
            ("10.3.0.2:7400", "10.3.0.2", "例如 \"10.3.0.2:7400\"", "an IP address and a port"),
            ("'R5'", "'R 5'", "名称只用字母", "a name may hold"),
            ("'R5'", "R5", "文字要加引号", "put quotes around the text"),
            ("'R5'", "“R5”", "“ 应改为半角 \"", "write \" for “"),
            ("'R5'", "'五，' 5", "不是合法的 TOML", "TOML parse error"),
            ("site =", "site＝", "＝ 应改为半角 =", "write = for"),
            ("site ", "site\u{3000}", "应改为普通空格", "none of the keyboard's"),
            ("7400'\n", "7400'\n[sip]\narea = 0716\n", "要加引号", "put quotes around"),
            ("7400'\n", "7400'\n[sip]\ncountry = 86\n", "要加引号", "put quotes around"),
        ] {
            std::fs::write(&path, good.replacen(from, to, 1)).unwrap();
            let said = Config::load(&path).unwrap_err().to_string();
            assert!(said.contains(zh) && said.contains(en), "{to}: {said}");
        }
        std::fs::remove_file(&path).unwrap();
    }
}
