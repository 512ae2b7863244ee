//! Any bytes, as what a mail server, an SMS provider or a robot says, and as a typed address.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_model::directory::{Keyword, MessageChannel};
use weir_outlets::{RobotKind, SmsProviderKind, reply_line};

fuzz_target!(|bytes: &[u8]| {
    assert!(reply_line(bytes).is_none_or(|(code, ..)| (200..600).contains(&code)));
    let text = String::from_utf8_lossy(bytes);
    let _any = RobotKind::Feishu.outcome(200, &text, &["secret".into()]);
    use SmsProviderKind::{Aliyun, Huawei, Mas, Tencent};
    for provider in [Mas, Aliyun, Tencent, Huawei] {
        let _any = provider.judged(200, bytes, &["secret".into()]);
        assert!(provider.posted_reports(bytes).iter().all(|one| one.part <= one.parts));
        assert!(provider.pulled_report(bytes, "1").is_none_or(|one| one.id == "1"));
    }
    for address in MessageChannel::ALL.iter().filter_map(|channel| channel.address(&text)) {
        assert!(!address.contains(['\r', '\n', '<', '>']), "{address:?}");
    }
});
