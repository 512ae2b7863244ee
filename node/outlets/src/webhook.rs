//! A POST to another system, signed as the Standard Webhooks specification has it. Every try of a
//! message has the same `webhook-id`, so one whose answer was lost is simply sent again.

use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD as BASE64;
use weir_model::text;

use crate::{HttpEndpoint, HttpFailure, OutletError, SendOutcome, quoted, signature};

pub struct Webhook {
    endpoint: HttpEndpoint,
    key: Option<Vec<u8>>,
    secrets: Vec<String>,
}

impl Webhook {
    /// # Errors
    /// For a secret that is not Base64, perhaps after `whsec_`.
    pub fn new(endpoint: HttpEndpoint, secret: Option<String>) -> Result<Self, OutletError> {
        let key = |secret: &str| {
            let encoded = secret.strip_prefix("whsec_").unwrap_or(secret).trim_end_matches('=');
            BASE64.decode(encoded).map_err(|_| OutletError::Secret)
        };
        let key = secret.as_deref().map(key).transpose()?;
        let secrets = endpoint.secrets().into_iter().chain(secret).collect();
        Ok(Self { endpoint, key, secrets })
    }

    pub fn host(&self) -> &str {
        self.endpoint.host()
    }

    /// Tries the connection, with TLS where the URL asks for it. Nothing is sent.
    pub async fn connect(&self) -> SendOutcome {
        match self.endpoint.is_there().await {
            Ok(()) => SendOutcome::Accepted,
            Err(why) => HttpFailure::NotConnected(Some(why.to_string())).outcome(),
        }
    }

    pub async fn send(&self, id: &str, content_type: &str, body: &str, now_s: u64) -> SendOutcome {
        let mut request = self.endpoint.post("", content_type);
        request = request.header("webhook-id", id).header("webhook-timestamp", now_s);
        if let Some(key) = &self.key {
            let signed = signature(key, format!("{id}.{now_s}.{body}").as_bytes());
            request = request.header("webhook-signature", format!("v1,{signed}"));
        }
        let (status, answer) = match self.endpoint.exchange(request, body.into()).await {
            Ok(answer) => answer,
            Err(failure) => {
                return match failure.outcome() {
                    SendOutcome::Unknown(why) => SendOutcome::NotTaken(why),
                    other => other,
                };
            }
        };
        let answer = quoted(&String::from_utf8_lossy(&answer.unwrap_or_default()), &self.secrets);
        // An HTML page is not worth quoting; its status is enough.
        let answer = if answer.starts_with('<') { "" } else { &answer };
        let said = format!("{status} {answer}");
        let said =
            String::from(text!("对方答复 {said}", "it answers {said}", said = said.trim_end()));
        match status.as_u16() {
            200..=299 => SendOutcome::Accepted,
            408 | 425 | 429 | 500..=599 => SendOutcome::NotTaken(said),
            _ => SendOutcome::Refused(said),
        }
    }
}
