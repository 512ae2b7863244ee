//! The protocols by which messages leave. Each attempt ends in a [`SendOutcome`], which says
//! whether it is safe to try again. Whether and when that happens is decided elsewhere.

mod cap;
mod connection;
mod http;
mod mail;
mod pace;
mod robot;
mod sms;
mod webhook;

use weir_model::text;

pub use cap::{CapAlert, CapReference, CapType};
pub use http::{HttpAnswer, HttpEndpoint, HttpFailure};
pub use mail::{Mail, MailSecurity, MailServer, MailSettings, reply_line};
pub use pace::{OutletHealth, Pace, SendVerdict};
pub use robot::{Robot, RobotKind};
pub use sms::{
    ProviderAnswer, RequestStamp, SHORTENED, SmsAccount, SmsParts, SmsProvider, SmsProviderKind,
    SmsReceipt, SmsReport, SmsTemplate, SmsText, SmsTopic, percent_encoded,
};
pub use webhook::Webhook;

/// Longest part of a provider's answer that is quoted in a reason.
const QUOTED_CHARS_MAX: usize = 200;

/// Each but the first with its reason, in Chinese and English.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SendOutcome {
    Accepted,
    /// It will not take this message, now or later.
    Refused(String),
    /// Another try does no harm.
    NotTaken(String),
    /// Another try might deliver it twice.
    Unknown(String),
}

/// Why an outlet cannot be used as it is set up.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OutletError {
    #[error("{}", text!(
        "网址有误，应以 https:// 或 http:// 开头",
        "the URL is wrong; it begins with https:// or http://"
    ))]
    Url,
    #[error("{}", text!(
        "没有可信的根证书，请安装 ca-certificates，或用 ca 指明 PEM 文件",
        "no certificate is trusted; install ca-certificates, or name a PEM file as ca"
    ))]
    NoAuthority,
    #[error("{}", text!(
        "from 不是邮箱，应如 duty@example.org",
        "from is no address such as duty@example.org"
    ))]
    Sender,
    #[error("{}", text!(
        "密钥须为 Base64，可用 openssl rand -base64 32 生成",
        "the secret must be Base64; openssl rand -base64 32 makes one"
    ))]
    Secret,
}

/// What the other side said, fit for the journal: it may repeat a secret.
fn quoted(said: &str, secrets: &[String]) -> String {
    let secrets = secrets.iter().filter(|secret| !secret.is_empty());
    let hidden = secrets.fold(said.to_owned(), |said, secret| said.replace(secret, "…"));
    // A stroke between blanks separates the languages of a stored reason.
    let hidden = hidden.replace(" / ", "/");
    hidden.trim().chars().filter(|c| !c.is_control()).take(QUOTED_CHARS_MAX).collect()
}

fn signature(key: &[u8], signed: &[u8]) -> String {
    use base64::Engine;
    use ring::hmac;
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), signed);
    base64::engine::general_purpose::STANDARD.encode(tag)
}
