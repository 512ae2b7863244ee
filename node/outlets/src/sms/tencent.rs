//! Tencent Cloud's SMS API 2021-01-11, signed with TC3-HMAC-SHA256.

use serde_json::{Value, json};

use super::signing::{CanonicalRequest, JSON_TYPE, SignedRequest, hex, mac, sha256, utc};
use super::template::FilledTemplate;
use super::{
    CodedAnswer, RequestStamp, SmsAccount, SmsReport, international, list, text, verdict_of,
};
use crate::SendVerdict;

/// Reports are asked for from this long before a message was noted as sent: clocks differ.
const EARLIER_WINDOW_S: u64 = 600;

const CODES: [(SendVerdict, &str); 5] = [
    (SendVerdict::Accepted, "Ok"),
    (SendVerdict::TooFast, "RequestLimitExceeded LimitExceeded.GlobalSmsSendingRateLimit"),
    (
        SendVerdict::Later,
        "LimitExceeded.PhoneNumberThirtySecondLimit LimitExceeded.PhoneNumberOneHourLimit \
         LimitExceeded.DeliveryFrequencyLimit ServiceUnavailable",
    ),
    (
        SendVerdict::Blocked,
        "AuthFailure UnauthorizedOperation FailedOperation.InsufficientBalanceInSmsPackage \
         FailedOperation.SignatureIncorrectOrUnapproved InvalidParameterValue.SdkAppIdNotExist \
         LimitExceeded.DailyLimit LimitExceeded.AppDailyLimit UnsupportedRegion \
         LimitExceeded.AppMainlandChinaDailyLimit InternalError.RequestTimeException \
         InternalError.Sig",
    ),
    (SendVerdict::Unknown, "InternalError"),
];

fn signed(
    account: &SmsAccount,
    host: &str,
    action: &str,
    body: &Value,
    stamp: RequestStamp,
) -> SignedRequest {
    let (body, now_s, day) = (body.to_string(), stamp.now_ms / 1_000, utc(stamp.now_ms, "%F"));
    let canonical = CanonicalRequest {
        path: "/",
        query: "",
        content_type: JSON_TYPE,
        host,
        headers: &[],
        body_hash: &sha256(&body),
    };
    let ((names, hash), scope) = (canonical.hashed(), format!("{day}/sms/tc3_request"));
    let first = format!("TC3{}", account.secret).into_bytes();
    let key = scope.split('/').fold(first, |key, part| mac(&key, part));
    let signature = hex(&mac(&key, &format!("TC3-HMAC-SHA256\n{now_s}\n{scope}\n{hash}")));
    let proof = format!("{}/{scope}, SignedHeaders={names}, Signature={signature}", account.id);
    let headers = vec![
        ("authorization", format!("TC3-HMAC-SHA256 Credential={proof}")),
        ("x-tc-action", action.to_owned()),
        ("x-tc-region", account.region.clone()),
        ("x-tc-timestamp", now_s.to_string()),
        ("x-tc-version", "2021-01-11".to_owned()),
    ];
    SignedRequest { target: "/".into(), content_type: JSON_TYPE, headers, body }
}

pub(super) fn send(
    account: &SmsAccount,
    host: &str,
    to: &str,
    filled: &FilledTemplate<'_>,
    stamp: RequestStamp,
) -> SignedRequest {
    let body = json!({
        "PhoneNumberSet": [international(to)],
        "SignName": account.sign,
        "SmsSdkAppId": account.sender,
        "TemplateId": filled.id,
        "TemplateParamSet": filled.values(),
    });
    signed(account, host, "SendSms", &body, stamp)
}

/// An error of the whole request stands in another place than that of one number.
pub(super) fn answer(json: &Value) -> CodedAnswer {
    let error = json.pointer("/Response/Error");
    let status = error.or(json.pointer("/Response/SendStatusSet/0")).unwrap_or(json);
    let [code, words, id] = ["/Code", "/Message", "/SerialNo"].map(|at| text(status, at));
    CodedAnswer { verdict: verdict_of(&code, &CODES), code, words, id }
}

/// By number, since the queue of all reports gives each to only one of the nodes that ask.
pub(super) fn pull(
    account: &SmsAccount,
    host: &str,
    to: &str,
    sent_ms: u64,
    stamp: RequestStamp,
) -> SignedRequest {
    let body = json!({
        "BeginTime": (sent_ms / 1_000).saturating_sub(EARLIER_WINDOW_S),
        "Limit": 100,
        "Offset": 0,
        "PhoneNumber": international(to),
        "SmsSdkAppId": account.sender,
    });
    signed(account, host, "PullSmsSendStatusByPhoneNumber", &body, stamp)
}

pub(super) fn report(json: &Value, id: &str) -> Option<SmsReport> {
    let all = list(json, "/Response/PullSmsSendStatusSet");
    let with = |status: &str| {
        all.iter().find(|one| text(one, "/SerialNo") == id && text(one, "/ReportStatus") == status)
    };
    let failed = with("FAIL");
    let code = text(failed.or(with("SUCCESS"))?, "/Description");
    Some(SmsReport::whole(id.to_owned(), failed.is_none(), &code))
}
