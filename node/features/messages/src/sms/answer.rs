//! What a gateway's answer says of a message. The ones sold answer 200 with an error inside; what
//! success looks like stands in the node's file.

use std::time::Duration;

use serde_json::Value;
use weir_core::config::sms::SmsSuccess;
use weir_core::text_file;
use weir_model::text;
use weir_outlets::{HttpAnswer, SendVerdict};

/// As much of the gateway's own words as a fact has room for.
const REASON_CHARS_MAX: usize = 200;
/// How gateways word a limit, in lower case.
const LIMIT_WORDS: [&str; 8] =
    ["过快", "太快", "频繁", "频率", "限流", "too fast", "too many requests", "rate limit"];

/// What the node's file takes as success, and as which failure.
#[derive(Debug, Clone)]
pub(crate) struct Success {
    field: Option<String>,
    is: Vec<String>,
    too_fast: Option<Vec<String>>,
    blocked: Vec<String>,
}

pub(crate) struct GatewayAnswer {
    pub(crate) verdict: SendVerdict,
    pub(crate) why: String,
    pub(crate) retry_after: Option<Duration>,
    /// The code of a refusal that may be a limit.
    pub(crate) unknown_code: Option<String>,
}

impl GatewayAnswer {
    pub(crate) fn new(verdict: SendVerdict, why: String) -> Self {
        Self { verdict, why, retry_after: None, unknown_code: None }
    }
}

impl Success {
    pub(crate) fn new(config: &SmsSuccess) -> Self {
        Self {
            field: config.field.clone(),
            is: config.is.words(),
            too_fast: config.too_fast.as_ref().map(|codes| codes.words()),
            blocked: config.blocked.as_ref().map(|codes| codes.words()).unwrap_or_default(),
        }
    }

    /// The verdict, and the code if it may be a limit. `is_whole`: the answer did not break off.
    fn says(&self, answer: &str, is_whole: bool) -> (SendVerdict, Option<String>) {
        let code = match &self.field {
            Some(field) => value(answer, field),
            None => Some(first_word(answer).to_owned()).filter(|word| !word.is_empty()),
        };
        // It may have taken it all the same: a further try would be a second message.
        let Some(code) = code else { return (SendVerdict::Unknown, None) };
        let is_in = |all: &[String]| all.iter().any(|word| word.eq_ignore_ascii_case(&code));
        let said = words(answer).to_lowercase();
        let verdict = match &self.too_fast {
            _ if is_in(&self.is) => SendVerdict::Accepted,
            _ if !is_whole => SendVerdict::Unknown,
            _ if is_in(&self.blocked) => SendVerdict::Blocked,
            Some(codes) if is_in(codes) => SendVerdict::TooFast,
            Some(_) => SendVerdict::Refused,
            None if LIMIT_WORDS.iter().any(|words| said.contains(words)) => SendVerdict::TooFast,
            None => return (SendVerdict::Refused, Some(code)),
        };
        (verdict, None)
    }
}

/// What an answer says of a message that was sent.
pub(crate) fn judged(answer: &HttpAnswer, success: Option<&Success>) -> GatewayAnswer {
    let HttpAnswer { status, body, retry_after, .. } = answer;
    let text = body.as_deref().and_then(text_file::text).unwrap_or_default();
    let (verdict, unknown_code) = match (status.as_u16(), success) {
        (200..=299, None) => (SendVerdict::Accepted, None),
        (200..=299, Some(success)) => success.says(&text, body.is_some()),
        (401 | 402, _) => (SendVerdict::Blocked, None),
        (429, _) => (SendVerdict::TooFast, None),
        (503, _) => (SendVerdict::Later, None),
        (408 | 500..=599, _) => (SendVerdict::Unknown, None),
        _ => (SendVerdict::Refused, None),
    };
    let why = format!("the gateway says {status}{}", words(&text));
    GatewayAnswer { verdict, why, retry_after: *retry_after, unknown_code }
}

/// Why an answer with a 200 is no confirmation.
pub(crate) fn unconfirmed(body: Option<&[u8]>) -> String {
    let said = words(&body.and_then(text_file::text).unwrap_or_default());
    text!([("未确认，[sms] 缺少 success", "unconfirmed, since [sms] has no success"), "{said}"])
        .to_string()
}

/// What stands beside a status, in the gateway's own words.
fn words(answer: &str) -> String {
    const NAMES: [&str; 9] = [
        "message",
        "msg",
        "reason",
        "error",
        "errorMsg",
        "errmsg",
        "description",
        "detail",
        "desc",
    ];
    let named = NAMES.iter().find_map(|name| value(answer, name).filter(|said| !said.is_empty()));
    // An HTML page says nothing useful beyond its status.
    let text = answer.trim();
    let is_page = text.starts_with("<!") || text.starts_with("<html");
    let said = named.unwrap_or_else(|| if is_page { "" } else { text }.to_owned());
    let plain: String = said.chars().filter(|c| !c.is_control()).take(REASON_CHARS_MAX).collect();
    if plain.is_empty() { plain } else { format!(": {plain}") }
}

/// What an answer has under a name: in JSON (`data.code` for one inside another), in XML, or as
/// `name=value`.
fn value(answer: &str, name: &str) -> Option<String> {
    if let Ok(json) = serde_json::from_str::<Value>(answer) {
        return match json.pointer(&format!("/{}", name.replace('.', "/")))? {
            Value::String(text) => Some(text.trim().to_owned()),
            other @ (Value::Number(_) | Value::Bool(_)) => Some(other.to_string()),
            Value::Null | Value::Array(_) | Value::Object(_) => None,
        };
    }
    let element = answer.split_once(&format!("<{name}>")).map(|(_, after)| after);
    if let Some((inside, _)) = element.and_then(|after| after.split_once("</")) {
        return Some(inside.trim().to_owned());
    }
    let mut pairs = answer.split(['&', '\n', ';', ',']).filter_map(|pair| pair.split_once('='));
    pairs.find(|(key, _)| key.trim() == name).map(|(_, value)| value.trim().to_owned())
}

/// `0` of `0,ok`, `OK` of `OK:1234`, `-1` of `-1`.
fn first_word(answer: &str) -> &str {
    let answer = answer.trim_start_matches(|c: char| c.is_whitespace() || c == '"');
    let end = answer.find(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_' | '.'));
    answer.get(..end.unwrap_or(answer.len())).unwrap_or_default()
}
