//! A gateway that takes any text over HTTP: by the default interface, or with the fields that the
//! node's file describes.

use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::Context;
use hyper::{Method, Request, StatusCode, header};
use tokio::time::sleep;
use weir_core::config::sms::SmsConfig;
use weir_core::text_file;
use weir_model::text;
use weir_outlets::{
    HttpAnswer, HttpEndpoint, HttpFailure, Pace, SendOutcome, SendVerdict, SmsText, percent_encoded,
};

use super::SmsOutcome;
use super::answer::{self, GatewayAnswer, Success};
use super::echo::without_secrets;
use super::limits::{LimitCodes, PROBE_DELAYS};
use super::request::{GatewayRequest, Message, RequestFormat};

pub(crate) struct DescribedGateway {
    pub(crate) endpoint: HttpEndpoint,
    token: String,
    /// The `Authorization` header, if one is sent.
    pub(crate) authorization: Option<String>,
    format: RequestFormat,
    success: Option<Success>,
    has_own_fields: bool,
    codes: Mutex<LimitCodes>,
}

impl DescribedGateway {
    pub(crate) fn open(config: &SmsConfig) -> anyhow::Result<Self> {
        let endpoint = config.endpoint()?;
        let token = match &config.entered {
            Some(entered) => Ok(entered.secret.clone()),
            None => config.token.as_deref().map(text_file::read_secret).transpose(),
        };
        let token = token.context("[sms] token")?.unwrap_or_default();
        let format = RequestFormat::new(config)?;
        let plain = |c: char| c.is_ascii_graphic() || c == ' ';
        anyhow::ensure!(
            config.entered.is_none() || format.has("token") || token.chars().all(plain),
            text!("密钥只能含半角字母、数字和符号", "the secret may hold only ASCII characters")
        );
        anyhow::ensure!(
            if format.has("token") { !token.contains('\n') } else { token.chars().all(plain) },
            text!(
                "[sms] token 文件应只有一行令牌",
                "the file of [sms] token must hold one line, the token"
            )
        );
        let authorization = match endpoint.basic() {
            Some(basic) if token.is_empty() => Some(basic),
            _ if format.has("token") || (token.is_empty() && !format.is_default()) => None,
            _ => Some(format!("Bearer {token}")),
        };
        Ok(Self {
            endpoint,
            token,
            authorization,
            format,
            success: config.success.as_ref().map(Success::new),
            has_own_fields: !config.fields.is_empty(),
            codes: Mutex::default(),
        })
    }

    /// Gateways with fields of their own answer errors with a 200 too, so without `success` no
    /// answer of theirs confirms anything.
    pub(crate) fn is_unconfirmed(&self) -> bool {
        self.success.is_none() && self.has_own_fields
    }

    fn codes(&self) -> MutexGuard<'_, LimitCodes> {
        self.codes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The caller has waited for its slot.
    pub(crate) async fn send(&self, sms: &SmsText<'_>, key: &str, pace: &Pace) -> SendOutcome {
        let message = Message { to: sms.to, text: sms.text, key };
        self.codes().begun += 1;
        let mut answer = self.post(message).await;
        for (nth, delay) in PROBE_DELAYS.into_iter().enumerate() {
            let Some(code) = answer.unknown_code.clone() else { break };
            let is_open = |codes: &LimitCodes| !codes.is_limit(&code) && codes.may_be_limit(&code);
            if !is_open(&self.codes()) {
                break;
            }
            sleep(delay).await;
            // If `success` were wrong, each try would deliver the message. One that was accepted
            // shows that it is right.
            if !pace.health().has_accepted || !is_open(&self.codes()) {
                break;
            }
            answer = self.post(message).await;
            if answer.verdict == SendVerdict::Accepted {
                self.codes().note_limit(code);
            } else if nth + 1 == PROBE_DELAYS.len() {
                self.codes().note_final(code);
            }
        }
        let is_limit = answer.unknown_code.is_some_and(|code| self.codes().is_limit(&code));
        let verdict = if is_limit { SendVerdict::TooFast } else { answer.verdict };
        // A gateway may repeat the token in its answer, and many people can read the journal.
        let why = match self.token.as_str() {
            "" => answer.why,
            token => answer.why.replace(token, "…"),
        };
        pace.settle(verdict, without_secrets(&why, sms.text), answer.retry_after)
    }

    async fn post(&self, message: Message<'_>) -> GatewayAnswer {
        let answer = match self.exchange(self.format.request(message, &self.token)).await {
            Ok(answer) => answer,
            Err((verdict, why)) => return GatewayAnswer::new(verdict, why),
        };
        let mut judged = answer::judged(&answer, self.success.as_ref());
        if judged.verdict == SendVerdict::Accepted && self.is_unconfirmed() {
            let why = answer::unconfirmed(answer.body.as_deref());
            return GatewayAnswer::new(SendVerdict::Unknown, why);
        }
        // It has finished with the request, and delivers a key once.
        if judged.verdict == SendVerdict::Unknown
            && answer.status.is_server_error()
            && self.ask(message.key).await == SmsOutcome::NeverCame
        {
            judged.verdict = SendVerdict::Later;
        }
        judged
    }

    /// Whether the gateway has a message of this key.
    pub(crate) async fn ask(&self, key: &str) -> SmsOutcome {
        if !self.format.is_default() {
            return SmsOutcome::Unknown("this gateway cannot be asked".into());
        }
        let query = format!("key={}", percent_encoded(key.as_bytes()));
        let content_type = "application/json";
        let request = GatewayRequest { method: Method::GET, query, content_type, body: vec![] };
        match self.exchange(request).await {
            Ok(answer) if answer.status == StatusCode::NOT_FOUND => SmsOutcome::NeverCame,
            Ok(answer) if answer.status.is_success() => {
                match answer::judged(&answer, self.success.as_ref()).verdict {
                    SendVerdict::Accepted => SmsOutcome::Accepted,
                    _ => SmsOutcome::Unknown("it does not say".into()),
                }
            }
            Ok(answer) => SmsOutcome::Unknown(format!("the gateway says {}", answer.status)),
            Err((_, why)) => SmsOutcome::Unknown(why),
        }
    }

    async fn exchange(&self, message: GatewayRequest) -> Result<HttpAnswer, (SendVerdict, String)> {
        let url = self.endpoint.url();
        let port =
            url.port_u16().unwrap_or(if url.scheme_str() == Some("https") { 443 } else { 80 });
        let mut request = Request::builder()
            .method(message.method)
            .uri(self.endpoint.target(&message.query))
            .header(header::HOST, format!("{}:{port}", url.host().unwrap_or_default()));
        if let Some(authorization) = &self.authorization {
            request = request.header(header::AUTHORIZATION, authorization);
        }
        if !message.content_type.is_empty() {
            request = request.header(header::CONTENT_TYPE, message.content_type);
        }
        self.endpoint.answer(request, message.body).await.map_err(|failure| match failure {
            HttpFailure::NotConnected(_) => (SendVerdict::Later, failure.reason()),
            HttpFailure::Unanswered(_) => (SendVerdict::Unknown, failure.reason()),
        })
    }
}
