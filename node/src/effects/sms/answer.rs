//! What a gateway's answer says of a message. The ones sold answer 200 with an error inside; what
//! success looks like stands in the node's file.

use hyper::StatusCode;
use serde_json::Value;

use super::SmsOutcome;
use crate::config::SmsSuccess;
use crate::text_file;

/// As much of the gateway's own words as a fact has room for.
const REASON_CHARS_MAX: usize = 200;

/// What the node's file takes as success.
#[derive(Debug, Clone)]
pub(super) struct Success {
    field: Option<String>,
    is: Vec<String>,
}

impl Success {
    pub(super) fn new(config: &SmsSuccess) -> Self {
        Self { field: config.field.clone(), is: config.is.words() }
    }

    /// `None`: the answer does not say.
    fn says(&self, answer: &str) -> Option<bool> {
        let said = match &self.field {
            Some(field) => value(answer, field)?,
            None => Some(first_word(answer).to_owned()).filter(|word| !word.is_empty())?,
        };
        Some(self.is.iter().any(|word| word.eq_ignore_ascii_case(&said)))
    }
}

/// What an answer says of a message that was sent. `body`: `None` where it broke off.
pub(super) fn judged(
    status: StatusCode,
    body: Option<&[u8]>,
    success: Option<&Success>,
) -> SmsOutcome {
    let text = body.and_then(text_file::text).unwrap_or_default();
    let said = format!("the gateway says {status}{}", words(&text));
    match (status.as_u16(), success) {
        (200..=299, None) => SmsOutcome::Accepted,
        (200..=299, Some(success)) => match success.says(&text) {
            Some(true) => SmsOutcome::Accepted,
            // It may have taken it all the same: a further try would be a second message.
            Some(false) if body.is_some() => SmsOutcome::Refused(said),
            _ => SmsOutcome::Unknown(said),
        },
        // "Come again": it did not take it.
        (429 | 503, _) => SmsOutcome::NotTaken(said),
        (408 | 500..=599, _) => SmsOutcome::Unknown(said),
        _ => SmsOutcome::Refused(said),
    }
}

/// Why an answer with a 200 is no confirmation.
pub(super) fn unconfirmed(body: Option<&[u8]>) -> String {
    let said = words(&body.and_then(text_file::text).unwrap_or_default());
    format!("未确认，[sms] 缺少 success / unconfirmed, since [sms] has no success{said}")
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
    // Of a page for people only the status is of use.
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
