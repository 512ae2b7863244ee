//! What anybody may answer to a probe, and what a camera may answer to each request.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_media_rules::sip::digest::Login;
use weir_onvif::{Discovery, OnvifClient, SoapAnswer};

fuzz_target!(|bytes: &[u8]| {
    let relates = "<RelatesTo>00000000-0000-4000-8000-000000000000</RelatesTo>";
    let head = format!("<E><Header>{relates}</Header><Body><ProbeMatches>");
    let matches = [head.as_bytes(), bytes, b"</ProbeMatches></Body></E>"].concat();
    Discovery::new([0; 16]).receive([192_u8, 0, 2, 8].into(), &matches);

    let login = Login { user: "a".to_owned(), password: "b".to_owned() };
    let Ok(mut client) = OnvifClient::new("192.0.2.8", Some(login)) else { return };
    for piece in bytes.split(|byte| *byte == 0) {
        let Some(request) = client.request(0, [0; 16]) else { return };
        assert!(request.url.starts_with("http://192.0.2.8"));
        let name = request.content_type.rsplit('/').next().unwrap_or_default().replace('"', "");
        let text = String::from_utf8_lossy(piece);
        let wrapped = format!("<E><Body><{name}Response>{text}</{name}Response></Body></E>");
        let (status, body) = match piece.first() {
            Some(b'D') => (401, piece),
            Some(b' ') => (500, piece),
            _ => (200, wrapped.as_bytes()),
        };
        if let Err(failure) = client.answer(0, SoapAnswer { status, challenges: &[&*text], body }) {
            assert!(!failure.to_string().is_empty());
        }
    }
});
