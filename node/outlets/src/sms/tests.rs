//! The signatures here were computed by the makers' own Python libraries: alibabacloud-tea-openapi
//! 0.4.8, tencentcloud-sdk-python-common 3.1.195 and huaweicloudsdkcore 3.1.219. 云MAS has no
//! library for HTTP; its value is Python's MD5 of the fields in the order of public clients.

use base64::Engine;
use proptest::prelude::*;
use serde_json::json;

use super::SmsProviderKind::{Aliyun, Huawei, Mas, Tencent};
use super::*;
use crate::SendVerdict::{Accepted, Blocked, Later, Refused, TooFast, Unknown};

const HOST: &str = "sms.test";
const TO: &str = "+8613900000001";
/// 2026-07-20 16:30 UTC, which is the next day in Beijing.
const STAMP: RequestStamp = RequestStamp { now_ms: 1_784_565_000_000, nonce: 7 };

fn account() -> SmsAccount {
    SmsAccount {
        id: "test-id".into(),
        secret: "test-secret".into(),
        sign: "青川水利".into(),
        sender: "1400000001".into(),
        ..SmsAccount::default()
    }
}

#[test]
fn signatures_equal_those_of_the_makers_libraries() {
    let variables = vec![("text", "水位 76.5m & 转移*~+".to_owned())];
    let (filled, account) =
        (FilledTemplate { id: "T1", variables, is_shortened: false }, account());
    for (request, expected) in [
        (
            aliyun::send(&account, HOST, TO, &filled, STAMP),
            "9d881fc0ce323196037331cfff3430beb4ad8160fb77c4786662f85c151b5f34",
        ),
        (
            tencent::send(&account, HOST, TO, &filled, STAMP),
            "c9a979d3b3e58b1f3edd49e4d13128eddce02aeac6717b82aeab9ae6c1d24edc",
        ),
        (
            huawei::send(&account, HOST, TO, &filled, STAMP),
            "2a7abb57c2d906bfda86f0936308b4f0c987de593a89393b64115c680537b223",
        ),
    ] {
        let (_, proof) = request.headers.iter().find(|(name, _)| *name == "authorization").unwrap();
        assert_eq!(proof.rsplit_once("Signature=").unwrap().1, expected, "{proof}");
    }
    let request = mas::with_template(&account, "/sms/norsubmit", TO, &filled);
    let body = base64::engine::general_purpose::STANDARD.decode(request.body).unwrap();
    let body: Value = serde_json::from_slice(&body).unwrap();
    assert_eq!(body["mac"], "2bd04f43155c4c819f08b469d1846531");
    assert_eq!(request.target, "/sms/tmpsubmit");
    let asked = aliyun::pull(&account, HOST, TO, "1^0", STAMP.now_ms, STAMP).target;
    assert!(asked.contains("BizId=1%5E0") && asked.ends_with("SendDate=20260721"), "{asked}");
}

#[test]
fn each_answer_is_tried_again_waits_for_a_person_is_final_or_stays_unknown() {
    let whole = |code: &str| json!({ "Response": { "Error": { "Code": code } } });
    let one = |code: &str| json!({ "Response": { "SendStatusSet": [{ "Code": code }] } });
    let status = |code: &str| json!({ "code": "E000510", "result": [{ "status": code }] });
    for (kind, http, body, expected) in [
        (Aliyun, 200, json!({ "Code": "OK", "BizId": "1^0" }), Accepted),
        (Aliyun, 400, json!({ "Code": "Throttling.User" }), TooFast),
        (Aliyun, 200, json!({ "Code": "isv.BUSINESS_LIMIT_CONTROL" }), Later),
        (Aliyun, 200, json!({ "Code": "isv.AMOUNT_NOT_ENOUGH" }), Blocked),
        (Aliyun, 404, json!({ "Code": "InvalidAccessKeyId.NotFound" }), Blocked),
        (Aliyun, 200, json!({ "Code": "isv.MOBILE_NUMBER_ILLEGAL" }), Refused),
        (Aliyun, 500, json!({ "Code": "Unheard.Of" }), Unknown),
        (Tencent, 200, one("Ok"), Accepted),
        (Tencent, 200, whole("RequestLimitExceeded"), TooFast),
        (Tencent, 200, one("LimitExceeded.PhoneNumberThirtySecondLimit"), Later),
        (Tencent, 200, whole("AuthFailure.SignatureFailure"), Blocked),
        (Tencent, 200, one("FailedOperation.PhoneNumberInBlacklist"), Refused),
        (Tencent, 200, whole("InternalError.Timeout"), Unknown),
        (Huawei, 200, json!({ "code": "000000", "result": [{ "status": "000000" }] }), Accepted),
        (Huawei, 401, json!({ "code": "E000102" }), Blocked),
        (Huawei, 200, status("E200028"), Refused),
        (Huawei, 429, json!({}), TooFast),
        (Mas, 200, json!({ "rspcod": "success", "msgGroup": "1", "success": true }), Accepted),
        (Mas, 200, json!({ "rspcod": "InvalidUsrOrPwd" }), Blocked),
        (Mas, 200, json!({ "rspcod": "InvalidMessage" }), Refused),
        (Mas, 200, json!("sign in to this network"), Unknown),
        (Mas, 502, json!({}), Unknown),
        (Mas, 503, json!({}), Later),
    ] {
        assert_eq!(kind.judged(http, body.to_string().as_bytes(), &[]).verdict, expected, "{body}");
    }
    let said = br#"{"Code":"SignatureDoesNotMatch","Message":"for test-secret"}"#;
    assert!(!Aliyun.judged(400, said, &["test-secret".into()]).why.contains("test-secret"));
}

#[test]
fn only_a_report_that_says_so_is_a_delivery() {
    let said = |report: Option<SmsReport>| report.map(|one| one.is_delivered);
    let of_aliyun = |all: &[u8]| {
        let all: Vec<_> = all.iter().map(|status| json!({ "SendStatus": status })).collect();
        said(aliyun::report(&json!({ "SmsSendDetailDTOs": { "SmsSendDetailDTO": all } }), "1"))
    };
    let all = [&[][..], &[1], &[3, 1], &[3], &[3, 2]].map(of_aliyun);
    assert_eq!(all, [None, None, None, Some(true), Some(false)]);
    let set = json!({ "Response": { "PullSmsSendStatusSet": [
        { "SerialNo": "a", "ReportStatus": "SUCCESS" }, { "SerialNo": "b", "ReportStatus": "FAIL" },
    ] } });
    let all = ["a", "b", "c"].map(|id| said(tencent::report(&set, id)));
    assert_eq!(all, [Some(true), Some(false), None]);
    for (kind, body, expected) in [
        (Mas, r#"{"msgGroup":"1","reportStatus":"CM:0000","errorCode":"DELIVRD"}"#, Some(true)),
        (Mas, r#"[{"msgGroup":"1","reportStatus":"CM:0000","errorCode":"MK:0001"}]"#, Some(false)),
        (Mas, r#"{"msgGroup":"1"}"#, None),
        (Huawei, "sequence=1&total=1&smsMsgId=a_1&status=DELIVRD", Some(true)),
        (Huawei, "sequence=1&total=1&smsMsgId=a_1&status=MK%3A0001", Some(false)),
        (Huawei, "sequence=3&total=2&smsMsgId=a_1&status=DELIVRD", None),
        (Huawei, "status=DELIVRD", None),
    ] {
        assert_eq!(said(kind.posted_reports(body.as_bytes()).pop()), expected, "{body}");
    }
}

proptest! {
    #[test]
    fn nothing_else_is_a_success(body in r#"(status=|smsMsgId=|total=|"Code":|[%&{}"1水]){0,30}"#) {
        for kind in [Mas, Aliyun, Tencent, Huawei] {
            prop_assert_ne!(kind.judged(200, body.as_bytes(), &[]).verdict, Accepted);
            prop_assert!(kind.posted_reports(body.as_bytes()).iter().all(|one| !one.is_delivered));
        }
    }
}
