//! The keys of `[sms]` for 云MAS, Aliyun, Tencent and Huawei, and which of them each one needs.

use std::net::SocketAddr;
use std::path::PathBuf;

use anyhow::{Context, bail, ensure};
use serde::Deserialize;
use weir_model::text;
use weir_outlets::{HttpEndpoint, OutletError, SmsAccount, SmsProvider, SmsProviderKind};

use super::outlets::secret;
use super::sms::{Charset, SmsConfig, SmsFormat};
use crate::text_file;

const TENCENT_REGION: &str = "ap-guangzhou";
const REPORT_SECRET_CHARS_MIN: usize = 16;

/// `[sms.reports]`: where 云MAS or Huawei post delivery reports.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SmsReportsConfig {
    pub listen: SocketAddr,
    /// How Huawei reaches `listen`. 云MAS is told in its own console.
    url: Option<String>,
    pub(crate) secret_file: PathBuf,
}

impl SmsReportsConfig {
    /// The last part of the path to which reports are posted.
    pub fn secret(&self) -> anyhow::Result<String> {
        let secret = secret("[sms.reports] secret_file", Some(&self.secret_file))?;
        let secret = secret.unwrap_or_default();
        ensure!(
            secret.len() >= REPORT_SECRET_CHARS_MIN
                && secret.chars().all(|c| c.is_ascii_alphanumeric()),
            text!(
                "[sms.reports] 的密钥须为 16 位以上的字母和数字，可用 openssl rand -hex 16 生成",
                "the secret of [sms.reports] has 16 or more letters and digits; openssl rand -hex \
                 16 makes one"
            )
        );
        Ok(secret)
    }

    /// What Huawei is told with each message.
    fn callback(&self) -> anyhow::Result<String> {
        let (secret, url) = (self.secret()?, self.url.as_deref().map(str::trim));
        let Some(url) = url else { return Ok(String::new()) };
        ensure!(url.starts_with("http://") || url.starts_with("https://"), OutletError::Url);
        Ok(format!("{}/{secret}", url.trim_end_matches('/')))
    }
}

impl SmsConfig {
    pub fn endpoint(&self) -> anyhow::Result<HttpEndpoint> {
        if let Some(entered) = &self.entered {
            return entered.endpoint(&self.url);
        }
        let ca = self.ca.as_deref().map(text_file::read).transpose().context("[sms] ca")?;
        HttpEndpoint::new(&self.url, ca.as_deref()).context("[sms]")
    }

    /// Names every key that is missing, or that this provider would ignore.
    fn check_keys(&self) -> anyhow::Result<()> {
        use SmsProviderKind::{Aliyun, Huawei, Mas, Tencent};
        let (needed, allowed) = match self.provider {
            None => ("", "token format charset fields success"),
            Some(Mas) => ("token account sign company", "template reports"),
            Some(Aliyun) => ("token account sign template", ""),
            Some(Tencent) => ("token account sign app_id template", "region"),
            Some(Huawei) if self.reports.is_some() => {
                ("token account channel template reports.url", "sign reports")
            }
            Some(Huawei) => ("token account channel template", "sign"),
        };
        let has = |text: &Option<String>| text.as_ref().is_some_and(|text| !text.trim().is_empty());
        let keys = [
            (
                "token",
                self.token.is_some() || self.entered.as_ref().is_some_and(|one| has(&one.secret)),
            ),
            ("account", has(&self.account)),
            ("sign", has(&self.sign)),
            ("company", has(&self.company)),
            ("app_id", has(&self.app_id)),
            ("channel", has(&self.channel)),
            ("region", has(&self.region)),
            ("template", !self.template.is_empty()),
            ("reports", self.reports.is_some()),
            ("reports.url", self.reports.as_ref().is_some_and(|one| has(&one.url))),
            ("format", self.format != SmsFormat::default()),
            ("charset", self.charset != Charset::default()),
            ("fields", !self.fields.is_empty()),
            ("success", self.success.is_some()),
        ];
        let is_in = |all: &str, key: &str| all.split(' ').any(|one| one == key);
        let missing = keys.iter().filter(|(key, is_given)| !is_given && is_in(needed, key));
        let missing = missing.map(|(key, _)| *key).collect::<Vec<_>>().join(", ");
        ensure!(
            missing.is_empty(),
            text!("[sms] 缺少 {missing}，请补上", "[sms] lacks {missing}; add that")
        );
        let given = keys.iter().filter(|(_, is_given)| *is_given).map(|(key, _)| *key);
        let stray = given.filter(|key| !is_in(needed, key) && !is_in(allowed, key));
        let stray = stray.collect::<Vec<_>>().join(", ");
        ensure!(
            stray.is_empty(),
            text!(
                "[sms] 的 {stray} 与 provider 不符，请删去或改正 provider",
                "{stray} in [sms] does not go with its provider; remove that, or correct provider"
            )
        );
        Ok(())
    }

    /// `None`: the file describes a gateway.
    pub fn open_provider(&self) -> anyhow::Result<Option<SmsProvider>> {
        self.check_keys()?;
        let Some(kind) = self.provider else { return Ok(None) };
        let text = |text: Option<&String>| text.map_or("", |text| text.trim()).to_owned();
        let sender = self.company.as_ref().or(self.app_id.as_ref()).or(self.channel.as_ref());
        let callback = self.reports.as_ref().map(SmsReportsConfig::callback).transpose()?;
        let token = match &self.entered {
            Some(entered) => entered.secret.clone(),
            None => secret("[sms] token", self.token.as_deref())?,
        };
        let account = SmsAccount {
            id: text(self.account.as_ref()),
            secret: token.unwrap_or_default(),
            sign: text(self.sign.as_ref()).trim_matches(['【', '】']).to_owned(),
            sender: text(sender),
            region: self.region.as_deref().unwrap_or(TENCENT_REGION).trim().to_owned(),
            callback: callback.unwrap_or_default(),
        };
        let (endpoint, templates) = (self.endpoint()?, self.template.clone());
        ensure!(matches!(endpoint.url().scheme_str(), Some("http" | "https")), OutletError::Url);
        ensure!(
            kind != SmsProviderKind::Mas || endpoint.url().path().ends_with("submit"),
            text!(
                "云MAS 的 url 应以 /sms/submit、/sms/norsubmit 或 /sms/tmpsubmit 结尾",
                "the url of 云MAS ends in /sms/submit, /sms/norsubmit or /sms/tmpsubmit"
            )
        );
        let provider = SmsProvider { kind, endpoint, account, templates };
        if let Some(fault) = provider.template_fault() {
            bail!(weir_model::Text::read(&fault));
        }
        Ok(Some(provider))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_provider_needs_or_would_ignore_is_named() {
        let huawei = "provider = 'huawei'\ntoken = '/t'\naccount = 'a'\nchannel = '1'\n\
                      template = [{ id = 'T', variables = ['{text}'] }]";
        for (keys, words) in [
            ("provider = 'tencent'\naccount = 'a'", "lacks token, sign, app_id, template"),
            ("provider = 'mas'\ntoken = '/t'\naccount = 'a'\nsign = ' '", "lacks sign, company"),
            ("account = 'a'", "account in [sms] does not go"),
            (format!("{huawei}\nformat = 'form'").as_str(), "format in [sms] does not go"),
            (
                format!("{huawei}\nreports = {{ listen = '127.0.0.1:1', secret_file = '/s' }}")
                    .as_str(),
                "lacks reports.url",
            ),
        ] {
            let file = format!("url = 'http://127.0.0.1/'\n{keys}");
            let error = toml::from_str::<SmsConfig>(&file).unwrap().open_provider().err().unwrap();
            assert!(error.to_string().contains(words), "{error}");
        }
    }
}
