//! The SMS services of China Mobile (云MAS), Aliyun, Tencent and Huawei: signed requests with
//! approved templates, and delivery reports. None of them drops a repeated request, so an answer
//! that does not say "not taken" leaves the message unknown.

mod aliyun;
mod huawei;
mod mas;
mod parts;
mod signing;
mod template;
mod tencent;
#[cfg(test)]
mod tests;

use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;
use weir_model::{both, text};

pub use parts::SmsParts;
pub use signing::percent_encoded;
pub use template::{SmsTemplate, SmsText, SmsTopic};

use crate::http::HttpAnswer;
use crate::{HttpEndpoint, HttpFailure, SendVerdict, quoted};
use signing::SignedRequest;
use template::FilledTemplate;

pub const SHORTENED: &str =
    both!("正文超出模板变量的长度，已截短", "the text was cut to fit the template");
/// Longest id of a message that is kept.
const ID_BYTES_MAX: usize = 128;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SmsProviderKind {
    Mas,
    Aliyun,
    Tencent,
    Huawei,
}

/// What a provider's console shows of an account. What a provider does not use is empty.
#[derive(Clone, Default)]
pub struct SmsAccount {
    /// `apId`, AccessKey ID, `SecretId` or `APP_Key`.
    pub id: String,
    pub secret: String,
    /// The approved signature (签名); at 云MAS its code.
    pub sign: String,
    /// 云MAS's `ecName`, Tencent's `SmsSdkAppId` or Huawei's channel number.
    pub sender: String,
    /// Only Tencent asks for it.
    pub region: String,
    /// Where Huawei is to post its reports.
    pub callback: String,
}

/// The time of a request, and a number that no other request has.
#[derive(Debug, Clone, Copy)]
pub struct RequestStamp {
    pub now_ms: u64,
    pub nonce: u128,
}

/// What a provider gives for a message that it has taken.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SmsReceipt {
    /// Its report has the same. Empty if the provider gave none.
    pub id: String,
    /// Set if less than the whole text has left.
    pub remark: &'static str,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProviderAnswer {
    pub verdict: SendVerdict,
    pub why: String,
    pub retry_after: Option<Duration>,
    pub receipt: SmsReceipt,
}

/// A carrier's word on whether a message has reached the telephone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SmsReport {
    pub id: String,
    pub is_delivered: bool,
    /// The carrier's code, such as `MK:0001`.
    pub code: String,
    /// A long message is reported part by part.
    pub part: u8,
    pub parts: u8,
}

/// A provider's answer to a message, in its own terms.
struct CodedAnswer {
    verdict: SendVerdict,
    code: String,
    words: String,
    id: String,
}

pub struct SmsProvider {
    pub kind: SmsProviderKind,
    pub endpoint: HttpEndpoint,
    pub account: SmsAccount,
    pub templates: Vec<SmsTemplate>,
}

/// The text or number at a place in an answer; empty if there is none.
fn text(json: &Value, pointer: &str) -> String {
    match json.pointer(pointer) {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Number(number)) => number.to_string(),
        _ => String::new(),
    }
}

fn list<'a>(json: &'a Value, pointer: &str) -> &'a [Value] {
    json.pointer(pointer).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// A mainland number without its prefix, any other with its country's code.
fn national(to: &str) -> &str {
    let prefixes = ["+86", "0086", "+"];
    prefixes.iter().find_map(|prefix| to.strip_prefix(prefix)).unwrap_or(to)
}

/// E.164.
fn international(to: &str) -> String {
    if to.starts_with('+') { to.to_owned() } else { format!("+86{}", national(to)) }
}

/// The verdict of the first row with a word that begins `code`; any other code is final.
fn verdict_of(code: &str, rows: &[(SendVerdict, &str)]) -> SendVerdict {
    let has = |codes: &str| codes.split_whitespace().any(|known| code.starts_with(known));
    rows.iter().find(|(_, codes)| has(codes)).map_or(SendVerdict::Refused, |(verdict, _)| *verdict)
}

impl SmsReport {
    fn whole(id: String, is_delivered: bool, code: &str) -> Self {
        Self { id, is_delivered, code: quoted(code, &[]), part: 1, parts: 1 }
    }
}

impl SmsProviderKind {
    /// Whether reports are fetched. Otherwise the provider posts them.
    pub fn is_pulled(self) -> bool {
        matches!(self, Self::Aliyun | Self::Tencent)
    }

    /// The most characters in a variable, for an account whose limit was not raised.
    fn usual_chars(self) -> usize {
        match self {
            Self::Tencent => 6,
            Self::Huawei => 20,
            Self::Mas | Self::Aliyun => 35,
        }
    }

    /// The reports in what the provider has posted.
    pub fn posted_reports(self, body: &[u8]) -> Vec<SmsReport> {
        let mut reports = match self {
            Self::Mas => mas::reports(body),
            Self::Huawei => huawei::report(body).into_iter().collect(),
            Self::Aliyun | Self::Tencent => Vec::new(),
        };
        reports.retain(|one| (1..=ID_BYTES_MAX).contains(&one.id.len()));
        reports
    }

    /// The report on the message `id` in what the provider has answered when it was asked.
    pub fn pulled_report(self, body: &[u8], id: &str) -> Option<SmsReport> {
        let json = serde_json::from_slice(body).ok()?;
        match self {
            Self::Aliyun => aliyun::report(&json, id),
            Self::Tencent => tencent::report(&json, id),
            Self::Mas | Self::Huawei => None,
        }
    }

    /// What the provider's answer to a message means.
    pub fn judged(self, status: u16, body: &[u8], secrets: &[String]) -> ProviderAnswer {
        let json = serde_json::from_slice(body).unwrap_or(Value::Null);
        let CodedAnswer { verdict, code, words, id } = match self {
            Self::Mas => mas::answer(&json),
            Self::Aliyun => aliyun::answer(&json),
            Self::Tencent => tencent::answer(&json),
            Self::Huawei => huawei::answer(&json),
        };
        let verdict = match (status, verdict) {
            (429, _) => SendVerdict::TooFast,
            // Not the provider's own answer: a proxy's, or the address is wrong.
            (503, _) if code.is_empty() => SendVerdict::Later,
            (300..=407 | 409..=499, _) if code.is_empty() => SendVerdict::Blocked,
            _ if code.is_empty() => SendVerdict::Unknown,
            (500.., SendVerdict::Refused) | (300.., SendVerdict::Accepted) => SendVerdict::Unknown,
            _ => verdict,
        };
        let said = if code.is_empty() { format!("HTTP {status}") } else { code + " " + &words };
        let said = quoted(&said, secrets);
        let id = Some(id).filter(|id| id.len() <= ID_BYTES_MAX).unwrap_or_default();
        ProviderAnswer {
            verdict,
            why: text!("短信平台答复 {said}", "the SMS provider answers {said}").into(),
            retry_after: None,
            receipt: SmsReceipt { id, remark: "" },
        }
    }
}

impl ProviderAnswer {
    fn unanswered(verdict: SendVerdict, why: String) -> Self {
        Self { verdict, why, retry_after: None, receipt: SmsReceipt::default() }
    }
}

impl SmsProvider {
    /// Only 云MAS does, and not at its address for templates.
    fn takes_any_text(&self) -> bool {
        self.kind == SmsProviderKind::Mas && !self.endpoint.url().path().ends_with("tmpsubmit")
    }

    /// What is wrong with the first template that cannot be used.
    pub fn template_fault(&self) -> Option<String> {
        let needs_names = self.kind == SmsProviderKind::Aliyun;
        self.templates.iter().find_map(|one| one.fault(needs_names, self.kind.usual_chars()))
    }

    /// The topics on which nothing could be sent.
    pub fn topics_without_template(&self) -> Vec<SmsTopic> {
        let has =
            |topic| self.takes_any_text() || self.templates.iter().any(|one| one.is_for(topic));
        SmsTopic::ALL.into_iter().filter(|topic| !has(*topic)).collect()
    }

    fn filled(&self, sms: &SmsText<'_>) -> Option<FilledTemplate<'_>> {
        template::choose(&self.templates, sms, &self.account.sign, self.kind.usual_chars())
    }

    /// Whether all of this text can be sent.
    pub fn carries(&self, sms: &SmsText<'_>) -> bool {
        self.takes_any_text() || self.filled(sms).is_some_and(|filled| !filled.is_shortened)
    }

    /// Whether this piece of the text, such as an address, would arrive unbroken.
    pub fn keeps_whole(&self, sms: &SmsText<'_>, piece: &str) -> bool {
        match self.filled(sms).filter(|one| !one.is_shortened) {
            Some(filled) => filled.holds(piece),
            None => self.takes_any_text(),
        }
    }

    /// Why not all of this text would be sent, in Chinese and English.
    pub fn shortfall(&self, sms: &SmsText<'_>) -> Option<String> {
        let why = || self.filled(sms).map_or_else(|| template::lacking(sms), |_| SHORTENED.into());
        (!self.carries(sms)).then(why)
    }

    /// `None`: it is sent, cut or refused as one. Only alarms may be left out, the least grave.
    pub fn parts(&self, sms: &SmsText<'_>) -> Option<SmsParts> {
        use SmsTopic::{Alarm, Order, Response, Warning};
        if !matches!(sms.topic, Alarm | Warning | Response | Order) || self.carries(sms) {
            return None;
        }
        let whole = template::plain(sms, &self.account.sign);
        let parts = parts::of(&whole, |text| self.carries(&SmsText { text, ..*sms }))?;
        (!parts.is_cut || sms.topic == Alarm).then_some(parts)
    }

    /// An answer may repeat the request, with the secret at the end of the callback.
    fn secrets(&self) -> [String; 3] {
        let in_callback = self.account.callback.rsplit('/').next().unwrap_or_default();
        [&self.account.secret, &self.account.id, in_callback].map(str::to_owned)
    }

    async fn exchange(&self, signed: SignedRequest) -> Result<HttpAnswer, HttpFailure> {
        let SignedRequest { target, content_type, headers, body } = signed;
        let request = self.endpoint.post("", content_type).uri(target);
        // Servers refuse an empty POST that has no length.
        let request = request.header("content-length", body.len());
        let request = headers.into_iter().fold(request, |all, (name, one)| all.header(name, one));
        self.endpoint.answer(request, body.into_bytes()).await
    }

    pub async fn send(&self, sms: &SmsText<'_>, stamp: RequestStamp) -> ProviderAnswer {
        let (account, host, path) =
            (&self.account, self.endpoint.host(), self.endpoint.url().path());
        let filled = self.filled(sms).filter(|one| !(one.is_shortened && self.takes_any_text()));
        let request = match (self.kind, &filled) {
            (SmsProviderKind::Mas, Some(one)) => mas::with_template(account, path, sms.to, one),
            (SmsProviderKind::Aliyun, Some(one)) => aliyun::send(account, host, sms.to, one, stamp),
            (SmsProviderKind::Tencent, Some(one)) => {
                tencent::send(account, host, sms.to, one, stamp)
            }
            (SmsProviderKind::Huawei, Some(one)) => huawei::send(account, host, sms.to, one, stamp),
            (_, None) if self.takes_any_text() => mas::with_text(account, path, sms.to, sms.text),
            (_, None) => {
                return ProviderAnswer::unanswered(SendVerdict::Refused, template::lacking(sms));
            }
        };
        let HttpAnswer { status, body, retry_after, .. } = match self.exchange(request).await {
            Ok(answer) => answer,
            Err(failure) => {
                let is_unsent = matches!(failure, HttpFailure::NotConnected(_));
                let verdict = if is_unsent { SendVerdict::Later } else { SendVerdict::Unknown };
                return ProviderAnswer::unanswered(verdict, failure.reason());
            }
        };
        let body = body.unwrap_or_default();
        let mut answer = self.kind.judged(status.as_u16(), &body, &self.secrets());
        answer.retry_after = retry_after;
        if filled.is_some_and(|one| one.is_shortened) {
            answer.receipt.remark = SHORTENED;
        }
        answer
    }

    /// The report on one message. `None`: there is none yet, or the provider does not say.
    ///
    /// # Errors
    /// With the provider's words, when it refuses the question.
    pub async fn pull(
        &self,
        to: &str,
        id: &str,
        sent_ms: u64,
        stamp: RequestStamp,
    ) -> Result<Option<SmsReport>, String> {
        let (account, host) = (&self.account, self.endpoint.host());
        let request = match self.kind {
            SmsProviderKind::Aliyun => aliyun::pull(account, host, to, id, sent_ms, stamp),
            SmsProviderKind::Tencent => tencent::pull(account, host, to, sent_ms, stamp),
            SmsProviderKind::Mas | SmsProviderKind::Huawei => return Ok(None),
        };
        let Ok(HttpAnswer { status, body: Some(body), .. }) = self.exchange(request).await else {
            return Ok(None);
        };
        let answer = self.kind.judged(status.as_u16(), &body, &self.secrets());
        match answer.verdict {
            SendVerdict::Blocked | SendVerdict::Refused => Err(answer.why),
            _ => Ok(self.kind.pulled_report(&body, id)),
        }
    }
}
