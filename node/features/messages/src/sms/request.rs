//! The HTTP request that takes a message to a gateway: by the default interface, or with the field
//! names, format and character set that the node's file gives.

use std::borrow::Cow;
use std::sync::Arc;

use encoding_rs::GB18030;
use hyper::Method;
use serde::Serialize;
use serde_json::{Map, Value};
use weir_core::config::sms::{Charset, Field, Scalar, SmsConfig, SmsFormat};
use weir_model::text;
use weir_outlets::percent_encoded;

/// One SMS.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Message<'a> {
    pub(crate) to: &'a str,
    pub(crate) text: &'a str,
    pub(crate) key: &'a str,
}

/// What a request needs besides the gateway's address.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct GatewayRequest {
    pub(crate) method: Method,
    /// Added to the query of the address.
    pub(crate) query: String,
    pub(crate) content_type: &'static str,
    pub(crate) body: Vec<u8>,
}

#[derive(Debug, Clone)]
pub(crate) struct RequestFormat {
    format: SmsFormat,
    charset: Charset,
    fields: Arc<[(String, Field)]>,
}

const PLACEHOLDERS: [&str; 5] = ["to", "mobile", "text", "key", "token"];

impl RequestFormat {
    /// # Errors
    /// When no message could be sent so.
    pub(crate) fn new(config: &SmsConfig) -> anyhow::Result<Self> {
        let fields: Vec<_> = config.fields.clone().into_iter().collect();
        let this = Self { format: config.format, charset: config.charset, fields: fields.into() };
        let whole = (this.has("to") || this.has("mobile")) && this.has("text");
        anyhow::ensure!(
            this.fields.is_empty() || whole,
            text!(
                "[sms] fields 须含号码 {{to}} 或 {{mobile}}，以及正文 {{text}}",
                "[sms] fields must name the number, {{to}} or {{mobile}}, and the text, {{text}}"
            )
        );
        let flat = this.fields.iter().all(|(_, one)| matches!(one, Field::One(_)));
        anyhow::ensure!(
            flat || this.format == SmsFormat::Json,
            text!(
                "[sms] fields 中的列表和表只能用于 format = \"json\"",
                "lists and tables in [sms] fields need format = \"json\""
            )
        );
        Ok(this)
    }

    /// Whether it is the default interface, which can be asked about a message.
    pub(crate) fn is_default(&self) -> bool {
        self.format == SmsFormat::Json && self.fields.is_empty()
    }

    /// Whether some field has this placeholder.
    pub(crate) fn has(&self, name: &str) -> bool {
        let placeholder = format!("{{{name}}}");
        self.fields.iter().any(|(_, one)| one.contains(&placeholder))
    }

    pub(crate) fn request(&self, message: Message<'_>, token: &str) -> GatewayRequest {
        let Message { to, text, key } = message;
        if self.is_default() {
            // Three texts are always JSON.
            let body = serde_json::to_string(&message).unwrap_or_default();
            return self.post("application/json", &body);
        }
        let mobile = to.strip_prefix("+86").unwrap_or(to);
        let values = [to, mobile, text, key, token];
        let fields: Vec<(&str, Value)> = match &*self.fields {
            [] => vec![("to", to.into()), ("text", text.into()), ("key", key.into())],
            named => named.iter().map(|(name, one)| (&**name, filled(one, values))).collect(),
        };
        if self.format == SmsFormat::Json {
            let all: Map<_, _> =
                fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
            return self.post("application/json", &Value::Object(all).to_string());
        }
        let pair = |(name, value): (&str, Value)| {
            let value = value.as_str().map_or_else(|| value.to_string(), ToOwned::to_owned);
            format!("{}={}", self.escaped(name), self.escaped(&value))
        };
        let pairs = fields.into_iter().map(pair).collect::<Vec<_>>().join("&");
        if self.format == SmsFormat::Query {
            return GatewayRequest {
                method: Method::GET,
                query: pairs,
                content_type: "",
                body: Vec::new(),
            };
        }
        self.post("application/x-www-form-urlencoded", &pairs)
    }

    fn post(&self, content_type: &'static str, body: &str) -> GatewayRequest {
        let content_type = match (self.charset, content_type) {
            (Charset::Utf8, content_type) => content_type,
            (Charset::Gbk, "application/json") => "application/json; charset=GBK",
            (Charset::Gbk, _) => "application/x-www-form-urlencoded; charset=GBK",
        };
        let body = self.encoded(body).into_owned();
        GatewayRequest { method: Method::POST, query: String::new(), content_type, body }
    }

    fn encoded<'t>(&self, text: &'t str) -> Cow<'t, [u8]> {
        match self.charset {
            Charset::Utf8 => text.as_bytes().into(),
            // The same bytes as GBK, and some for every character that GBK lacks.
            Charset::Gbk => GB18030.encode(text).0,
        }
    }

    fn escaped(&self, text: &str) -> String {
        percent_encoded(&self.encoded(text))
    }
}

/// All placeholders are replaced in one pass: a message may hold what looks like one.
fn filled(field: &Field, values: [&str; PLACEHOLDERS.len()]) -> Value {
    let text = match field {
        Field::One(Scalar::Number(number)) => return (*number).into(),
        Field::One(Scalar::Flag(flag)) => return (*flag).into(),
        Field::One(Scalar::Text(text)) => text,
        Field::List(all) => return all.iter().map(|one| filled(one, values)).collect(),
        Field::Table(all) => {
            return all.iter().map(|(name, one)| (name.clone(), filled(one, values))).collect();
        }
    };
    let (mut out, mut rest) = (String::new(), text.as_str());
    while let Some((before, after)) = rest.split_once('{') {
        out.push_str(before);
        let names = PLACEHOLDERS.iter().zip(values);
        let found = names.filter_map(|(name, value)| {
            Some((value, after.strip_prefix(name)?.strip_prefix('}')?))
        });
        if let Some((value, left)) = { found }.next() {
            out.push_str(value);
            rest = left;
        } else {
            out.push('{');
            rest = after;
        }
    }
    out.push_str(rest);
    out.into()
}
