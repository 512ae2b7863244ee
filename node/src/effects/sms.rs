//! Messages through the site's SMS gateway, over HTTP (docs/en/configure.md). When an answer was
//! lost, the message is not sent again: the gateway is asked about it by its key where it supports
//! that, and otherwise its outcome stays unknown.

mod answer;
mod request;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, PoisonError};

use anyhow::Context;
use bytes::Bytes;
use hyper::{Method, Request, StatusCode, header};
use weir_outlets::{HttpEndpoint, HttpFailure};

use crate::config::SmsConfig;
use crate::text_file;
use answer::Success;
use request::{GatewayRequest, Message, RequestFormat};

/// What became of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum SmsOutcome {
    /// The gateway has it.
    Accepted,
    /// It will not take this message, now or later.
    Refused(String),
    /// It surely has not got it; later it may.
    NotTaken(String),
    /// Nobody can say whether it has it.
    Unknown(String),
    /// Asked by its key, the gateway knows no such message.
    NeverCame,
}

/// See the module; clones share it.
#[derive(Clone)]
pub(crate) struct Gateway {
    endpoint: HttpEndpoint,
    token: Arc<str>,
    /// The `Authorization` header, if one is sent.
    authorization: Option<Arc<str>>,
    format: RequestFormat,
    success: Option<Success>,
    has_own_fields: bool,
    /// Its answer to the last message, if it did not accept that.
    refused: Arc<Mutex<Option<String>>>,
}

impl Gateway {
    /// The gateway that the node's file names. A mistake there is logged and does not keep the node
    /// from starting: telephones and sirens work without messages.
    pub(crate) fn start(config: Option<&SmsConfig>) -> Option<Self> {
        let opened = Self::open(config?);
        if let Err(error) = &opened {
            let why = format!("{error:#}");
            tracing::error!(
                why,
                "短信发不出去，节点照常运行；请改正 [sms] 后重启 / no message leaves, the node goes on; \
                 correct [sms], then restart the node"
            );
        }
        opened.ok()
    }

    /// # Errors
    /// When the address, the token, the fields or the certificate cannot be used.
    pub(crate) fn open(config: &SmsConfig) -> anyhow::Result<Self> {
        let ca = config.ca.as_deref().map(text_file::read).transpose().context("[sms] ca")?;
        let endpoint = HttpEndpoint::new(&config.url, ca.as_deref()).context("[sms]")?;
        let token = config.token.as_deref().map(text_file::read_secret).transpose();
        let token: Arc<str> = token.context("[sms] token")?.unwrap_or_default().into();
        let format = RequestFormat::new(config)?;
        let plain = |c: char| c.is_ascii_graphic() || c == ' ';
        anyhow::ensure!(
            if format.has("token") { !token.contains('\n') } else { token.chars().all(plain) },
            "[sms] token 文件应只有一行令牌 / the file of [sms] token must hold one line, the token"
        );
        let authorization = match endpoint.basic() {
            Some(basic) if token.is_empty() => Some(basic),
            _ if format.has("token") || (token.is_empty() && !format.is_default()) => None,
            _ => Some(format!("Bearer {token}")),
        };
        Ok(Self {
            endpoint,
            token,
            authorization: authorization.map(Into::into),
            format,
            success: config.success.as_ref().map(Success::new),
            has_own_fields: !config.fields.is_empty(),
            refused: Arc::default(),
        })
    }

    /// Gateways with fields of their own answer errors with a 200 too, so without `success` no
    /// answer of theirs confirms anything.
    pub(crate) fn is_unconfirmed(&self) -> bool {
        self.success.is_none() && self.has_own_fields
    }

    /// Whether anybody answers there. Nothing is sent.
    ///
    /// # Errors
    /// With the reason that nobody does.
    pub(crate) async fn is_there(&self) -> std::io::Result<()> {
        self.endpoint.is_there().await
    }

    /// Its answer to the last message, if it did not accept that.
    pub(crate) fn last_refusal(&self) -> Option<String> {
        self.refused.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Sends one message. `key` is the same however often it is tried, so that
    /// the gateway delivers it once.
    pub(crate) async fn send(&self, to: &str, text: &str, key: &str) -> SmsOutcome {
        let request = self.format.request(Message { to, text, key }, &self.token);
        let sent = match self.exchange(request).await {
            Ok((status, body)) => {
                let judged = answer::judged(status, body.as_deref(), self.success.as_ref());
                self.without_token(match judged {
                    SmsOutcome::Accepted if self.is_unconfirmed() => {
                        SmsOutcome::Unknown(answer::unconfirmed(body.as_deref()))
                    }
                    judged => judged,
                })
            }
            Err(sent) => sent,
        };
        let why = match &sent {
            SmsOutcome::Refused(why) | SmsOutcome::NotTaken(why) | SmsOutcome::Unknown(why) => {
                Some(why.clone())
            }
            SmsOutcome::Accepted | SmsOutcome::NeverCame => None,
        };
        *self.refused.lock().unwrap_or_else(PoisonError::into_inner) = why;
        sent
    }

    /// A gateway may repeat the token in its answer, and many people can read the journal.
    fn without_token(&self, sent: SmsOutcome) -> SmsOutcome {
        let hide = |why: String| match &*self.token {
            "" => why,
            token => why.replace(token, "…"),
        };
        match sent {
            SmsOutcome::Refused(why) => SmsOutcome::Refused(hide(why)),
            SmsOutcome::NotTaken(why) => SmsOutcome::NotTaken(hide(why)),
            SmsOutcome::Unknown(why) => SmsOutcome::Unknown(hide(why)),
            SmsOutcome::Accepted | SmsOutcome::NeverCame => sent,
        }
    }

    /// Whether the gateway has a message of this key.
    pub(crate) async fn ask(&self, key: &str) -> SmsOutcome {
        if !self.format.is_default() {
            return SmsOutcome::Unknown("this gateway cannot be asked".into());
        }
        let query = format!("key={}", request::escaped(key.as_bytes()));
        let content_type = "application/json";
        let request = GatewayRequest { method: Method::GET, query, content_type, body: vec![] };
        match self.exchange(request).await {
            Ok((StatusCode::NOT_FOUND, _)) => SmsOutcome::NeverCame,
            Ok((status, body)) if status.is_success() => {
                let judged = answer::judged(status, body.as_deref(), self.success.as_ref());
                if judged == SmsOutcome::Accepted {
                    judged
                } else {
                    SmsOutcome::Unknown("it does not say".into())
                }
            }
            Ok((status, _)) => SmsOutcome::Unknown(format!("the gateway says {status}")),
            Err(SmsOutcome::NotTaken(why)) => SmsOutcome::Unknown(why),
            Err(sent) => sent,
        }
    }

    /// Status and body of the answer; `None` where the body broke off.
    async fn exchange(
        &self,
        message: GatewayRequest,
    ) -> Result<(StatusCode, Option<Bytes>), SmsOutcome> {
        let url = self.endpoint.url();
        let port =
            url.port_u16().unwrap_or(if url.scheme_str() == Some("https") { 443 } else { 80 });
        let mut request = Request::builder()
            .method(message.method)
            .uri(self.endpoint.target(&message.query))
            .header(header::HOST, format!("{}:{port}", url.host().unwrap_or_default()));
        if let Some(authorization) = &self.authorization {
            request = request.header(header::AUTHORIZATION, &**authorization);
        }
        if !message.content_type.is_empty() {
            request = request.header(header::CONTENT_TYPE, message.content_type);
        }
        self.endpoint.exchange(request, message.body).await.map_err(|failure| match failure {
            HttpFailure::NotConnected(why) => {
                SmsOutcome::NotTaken(why.unwrap_or_else(|| "the gateway does not answer".into()))
            }
            HttpFailure::Unanswered(why) => SmsOutcome::Unknown(
                why.unwrap_or_else(|| "the gateway took it and said nothing".into()),
            ),
        })
    }
}
