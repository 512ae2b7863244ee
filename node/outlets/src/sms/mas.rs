//! China Mobile's 云MAS over HTTP: JSON in Base64, with an MD5 of its values and the password.
//! Weir takes the reports that it posts.

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use md5::{Digest, Md5};
use serde_json::{Value, json};

use super::signing::{JSON_TYPE, SignedRequest, hex};
use super::template::FilledTemplate;
use super::{CodedAnswer, SmsAccount, SmsReport, national, text, verdict_of};
use crate::SendVerdict;

const CODES: [(SendVerdict, &str); 2] = [
    (SendVerdict::Accepted, "success"),
    (SendVerdict::Blocked, "IllegalMac InvalidUsrOrPwd IllegalSignId NoSignId NOT_WHITE_IP"),
];

/// `fields`: in the order in which they are hashed.
fn signed(account: &SmsAccount, target: String, fields: &[(&str, &str)]) -> SignedRequest {
    let first = [
        ("ecName", account.sender.as_str()),
        ("apId", account.id.as_str()),
        ("secretKey", account.secret.as_str()),
    ];
    let last = [("sign", account.sign.as_str()), ("addSerial", "")];
    let (mut body, mut hash) = (json!({}), Md5::new());
    for (name, value) in first.iter().chain(fields).chain(&last) {
        body[*name] = (*value).into();
        hash.update(value);
    }
    body["mac"] = hex(&hash.finalize()).into();
    let body = BASE64.encode(body.to_string());
    SignedRequest { target, content_type: JSON_TYPE, headers: Vec::new(), body }
}

pub(super) fn with_text(account: &SmsAccount, path: &str, to: &str, text: &str) -> SignedRequest {
    signed(account, path.to_owned(), &[("mobiles", national(to)), ("content", text)])
}

pub(super) fn with_template(
    account: &SmsAccount,
    path: &str,
    to: &str,
    filled: &FilledTemplate<'_>,
) -> SignedRequest {
    let values = filled.values();
    // A template without variables takes one empty value.
    let variables = json!(if values.is_empty() { vec![""] } else { values }).to_string();
    let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
    let fields = [("templateId", filled.id), ("mobiles", national(to)), ("params", &variables)];
    signed(account, format!("{folder}/tmpsubmit"), &fields)
}

/// Clients know the id under two spellings.
pub(super) fn answer(json: &Value) -> CodedAnswer {
    let (code, id) = (text(json, "/rspcod"), text(json, "/msgGroup") + &text(json, "/mgsGroup"));
    CodedAnswer { verdict: verdict_of(&code, &CODES), code, words: String::new(), id }
}

pub(super) fn reports(body: &[u8]) -> Vec<SmsReport> {
    let all = match serde_json::from_slice(body) {
        Ok(Value::Array(all)) => all,
        Ok(one) => vec![one],
        Err(_) => Vec::new(),
    };
    let read = |one: &Value| {
        let [status, error] = ["/reportStatus", "/errorCode"].map(|at| text(one, at));
        let said: Vec<&str> =
            [status.as_str(), error.as_str()].into_iter().filter(|one| !one.is_empty()).collect();
        let is_delivered = said.iter().all(|code| ["CM:0000", "DELIVRD"].contains(code));
        let report = SmsReport::whole(text(one, "/msgGroup"), is_delivered, &said.join(" "));
        (!said.is_empty()).then_some(report)
    };
    all.iter().filter_map(read).collect()
}
