//! Aliyun's Dysmsapi 2017-05-25, signed with ACS3-HMAC-SHA256.

use serde_json::{Map, Value};

use super::signing::{CanonicalRequest, FORM_TYPE, SignedRequest, form, hex, mac, sha256, utc};
use super::template::FilledTemplate;
use super::{CodedAnswer, RequestStamp, SmsAccount, SmsReport, list, national, text, verdict_of};
use crate::SendVerdict;

/// Aliyun files messages under their day in Beijing.
const BEIJING_AHEAD_MILLIS: u64 = 8 * 3_600_000;

const CODES: [(SendVerdict, &str); 5] = [
    (SendVerdict::Accepted, "OK"),
    (SendVerdict::TooFast, "Throttling"),
    // The first is a limit for one number.
    (SendVerdict::Later, "isv.BUSINESS_LIMIT_CONTROL isp.SYSTEM_ERROR ServiceUnavailable"),
    (
        SendVerdict::Blocked,
        "isv.AMOUNT_NOT_ENOUGH isv.OUT_OF_SERVICE isv.ACCOUNT_ isv.PRODUCT_UN isv.DENY_IP_RANGE \
         isv.DAY_LIMIT_CONTROL isv.MONTH_LIMIT_CONTROL isv.SMS_SIGNATURE_ILLEGAL \
         isv.SMS_SIGN_ILLEGAL isp.RAM_PERMISSION_DENY InvalidAccessKeyId SignatureDoesNotMatch \
         IncompleteSignature InvalidTimeStamp Forbidden",
    ),
    (SendVerdict::Unknown, "InternalError UnknownError SignatureNonceUsed"),
];

/// `fields`: sorted by name.
fn signed(
    account: &SmsAccount,
    host: &str,
    action: &str,
    fields: &[(&str, &str)],
    stamp: RequestStamp,
) -> SignedRequest {
    let (query, body_hash) = (form(fields), sha256(""));
    let mut headers = vec![
        ("x-acs-action", action.to_owned()),
        ("x-acs-content-sha256", body_hash.clone()),
        ("x-acs-date", utc(stamp.now_ms, "%Y-%m-%dT%H:%M:%SZ")),
        ("x-acs-signature-nonce", format!("{:032x}", stamp.nonce)),
        ("x-acs-version", "2017-05-25".to_owned()),
    ];
    let canonical = CanonicalRequest {
        path: "/",
        query: &query,
        content_type: FORM_TYPE,
        host,
        headers: &headers,
        body_hash: &body_hash,
    };
    let (names, hash) = canonical.hashed();
    let signature = hex(&mac(account.secret.as_bytes(), &format!("ACS3-HMAC-SHA256\n{hash}")));
    let proof = format!("Credential={},SignedHeaders={names},Signature={signature}", account.id);
    headers.push(("authorization", format!("ACS3-HMAC-SHA256 {proof}")));
    headers.push(("accept", "application/json".to_owned()));
    let target = format!("/?{query}");
    SignedRequest { target, content_type: FORM_TYPE, headers, body: String::new() }
}

pub(super) fn send(
    account: &SmsAccount,
    host: &str,
    to: &str,
    filled: &FilledTemplate<'_>,
    stamp: RequestStamp,
) -> SignedRequest {
    let named = filled.variables.iter().map(|(name, one)| ((*name).to_owned(), one.clone().into()));
    let named: Map<String, Value> = named.collect();
    let variables = if named.is_empty() { String::new() } else { Value::Object(named).to_string() };
    let fields = [
        ("PhoneNumbers", national(to)),
        ("SignName", &account.sign),
        ("TemplateCode", filled.id),
        ("TemplateParam", &variables),
    ];
    signed(account, host, "SendSms", &fields, stamp)
}

pub(super) fn answer(json: &Value) -> CodedAnswer {
    let [code, words, id] = ["/Code", "/Message", "/BizId"].map(|at| text(json, at));
    CodedAnswer { verdict: verdict_of(&code, &CODES), code, words, id }
}

pub(super) fn pull(
    account: &SmsAccount,
    host: &str,
    to: &str,
    id: &str,
    sent_ms: u64,
    stamp: RequestStamp,
) -> SignedRequest {
    let day = utc(sent_ms.saturating_add(BEIJING_AHEAD_MILLIS), "%Y%m%d");
    let fields = [
        ("BizId", id),
        ("CurrentPage", "1"),
        ("PageSize", "10"),
        ("PhoneNumber", national(to)),
        ("SendDate", &day),
    ];
    signed(account, host, "QuerySendDetails", &fields, stamp)
}

/// `SendStatus` is 1 while the report is awaited, 2 for failed and 3 for delivered.
pub(super) fn report(json: &Value, id: &str) -> Option<SmsReport> {
    let details = list(json, "/SmsSendDetailDTOs/SmsSendDetailDTO");
    let failed = details.iter().find(|one| text(one, "/SendStatus") == "2");
    let is_delivered = details.iter().all(|one| text(one, "/SendStatus") == "3");
    let detail = failed.or(details.first().filter(|_| is_delivered))?;
    Some(SmsReport::whole(id.to_owned(), is_delivered, &text(detail, "/ErrCode")))
}
