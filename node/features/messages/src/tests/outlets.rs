//! Outlets that are set up through the API, with a gateway that takes one token.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::Router;
use axum::http::{HeaderMap, StatusCode};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use weir_core::endpoint::Registry;
use weir_http::feature::Feature;
use weir_http::plain_listener::answer_scrapes;
use weir_model::bilingual::BilingualText;
use weir_model::codec::{decode, encode};
use weir_model::id::NodeId;
use weir_outlets::OutletError;
use weir_rig::Rig;

use super::{MESSAGES, rig};
use crate::feature::MessagesFeature;
use crate::outlets::site::setup_fault;
use crate::outlets::stored::{OutletsMessage, StoredOutlet};
use crate::state::{MessageServices, MessagesApi};

const OUTLETS: &str = "/api/v1/outlets";
const SMS: &str = "/api/v1/outlets/sms";
const TOKEN: &str = "qing-lan-token";

/// Its URL, and whether its account has a balance.
fn gateway(rig: &Rig) -> (String, Arc<AtomicBool>) {
    let has_balance = Arc::new(AtomicBool::new(true));
    let paid = has_balance.clone();
    let app = Router::new().fallback(move |headers: HeaderMap, _body: String| {
        let given = headers["authorization"].to_str().unwrap().to_owned();
        let status = match (given.ends_with(TOKEN), paid.load(Ordering::SeqCst)) {
            (false, _) => StatusCode::UNAUTHORIZED,
            (true, false) => StatusCode::PAYMENT_REQUIRED,
            (true, true) => StatusCode::OK,
        };
        std::future::ready((status, given))
    });
    rig.block_on(async {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/send?key={TOKEN}", listener.local_addr().unwrap());
        rig.tasks.spawn(|stop| answer_scrapes(listener, app, rig.tasks.tracker.clone(), stop));
        (url, has_balance)
    })
}

#[test]
fn a_gateway_is_set_up_tested_corrected_and_used_without_a_restart() {
    let rig = rig();
    let (admin, (url, has_balance)) = (rig.person("admin"), gateway(&rig));
    let test = || admin.post(&format!("{SMS}/test"), json!({ "to": "139 0000 0001" })).unwrap();
    let shown = || admin.get(OUTLETS).unwrap()["outlets"][0].clone();
    admin.put(SMS, json!({ "settings": { "url": url }, "secret": "wrong" })).unwrap();
    assert_eq!((&shown()["state"], &shown()["tried_ms"]), (&json!("untried"), &Value::Null));
    assert!(test()["said"].to_string().contains("401"));

    admin.put(SMS, json!({ "settings": {}, "secret": TOKEN })).unwrap();
    has_balance.store(false, Ordering::SeqCst);
    assert!(test()["said"].to_string().contains("402"));
    assert!(shown()["state"] == "fails" && !shown().to_string().contains(TOKEN), "{}", shown());
    has_balance.store(true, Ordering::SeqCst);
    assert_eq!(test()["state"], "works", "a test does not wait for the end of the pause");

    admin.put(SMS, json!({ "settings": { "per_second": 5 } })).unwrap();
    assert_eq!(shown()["state"], "untried");
    let message = json!({ "to": ["13900000001"], "text": "水位上涨" });
    rig.person("dispatcher").post(MESSAGES, message).unwrap();
    rig.until("the message has left", || shown()["state"] == "works");
    admin.delete(SMS).unwrap();
    let table = std::fs::read_to_string(rig.core.config.data.join("outlets.json")).unwrap();
    assert!(shown().is_null() && !table.contains(TOKEN));
}

#[test]
fn the_fault_of_a_failed_test_claims_no_waiting_message_and_ends_with_its_outlet() {
    let rig = rig();
    let (admin, (url, _)) = (rig.person("admin"), gateway(&rig));
    admin.put(SMS, json!({ "settings": { "url": url }, "secret": "wrong" })).unwrap();
    admin.post(&format!("{SMS}/test"), json!({ "to": "13900000001" })).unwrap();
    rig.until("it is a fault", || rig.has_alarm("message_outlet_blocked"));
    let open = rig.core.records.alarms();
    assert!(
        open.iter().filter_map(|(_, one)| one.active()).all(|one| !one.text.zh.contains("等待"))
    );
    admin.delete(SMS).unwrap();
    rig.until("the fault is over", || !rig.has_alarm("message_outlet_blocked"));
}

#[test]
fn a_reminder_that_cannot_be_sent_raises_no_alarm() {
    let rig = rig();
    let core = &rig.core;
    let services =
        rig.block_on(async { MessageServices::start(&core.config, &core.records, &core.files) });
    let (api, directory) = (MessagesApi::new(core, services), core.directory());
    rig.block_on(api.remind("order_sign/1", &directory.people["chief"], "待您处理")).unwrap();
    rig.until("it has failed", || rig.block_on(api.messages.open()).unwrap().is_empty());
    assert!(!rig.has_alarm("message_not_sent"));
}

#[test]
fn a_gateway_that_takes_no_connection_is_a_fault_until_it_does() {
    let rig = rig();
    let is_raised = || {
        rig.advance(std::time::Duration::from_secs(10));
        rig.has_alarm("sms_gateway_unreachable")
    };
    // It keeps its port, and refuses connections until it listens.
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let url = format!("http://{}/send", socket.local_addr().unwrap());
    rig.person("admin").put(SMS, json!({ "settings": { "url": url }, "secret": TOKEN })).unwrap();
    assert!(!(0..6).any(|_| is_raised()), "an idle gateway is not probed");

    let message = json!({ "to": ["13900000001"], "text": "水位上涨" });
    rig.person("dispatcher").post(MESSAGES, message).unwrap();
    rig.until("it is a fault", is_raised);
    let said = &rig.person("admin").get(OUTLETS).unwrap()["outlets"][0]["said"];
    assert_eq!(said["zh"], "连不上对方（连接被拒绝）");
    let _listener = rig.block_on(async { socket.listen(8).unwrap() });
    rig.until("the fault is over", || !rig.has_alarm("sms_gateway_unreachable"));
}

#[test]
fn no_setting_names_a_file_and_no_secret_follows_to_another_host() {
    let rig = rig();
    let (admin, url) = (rig.person("admin"), "http://first.invalid/");
    admin.put(SMS, json!({ "settings": { "url": url }, "secret": TOKEN })).unwrap();
    for (id, settings, words) in [
        ("sms", json!({ "url": "http://second.invalid/" }), "enter the secret again"),
        ("sms", json!({ "fields": { "m": "{to}", "t": "{text}{token}" } }), "secret again"),
        ("sms", json!({ "token": "file" }), "only these keys"),
        ("sms", json!({ "reports": {} }), "only these keys"),
        ("mail", json!({ "password_file": "file" }), "only these keys"),
        ("mail", json!({ "host": " ", "from": "a@example.org" }), "enter the address"),
        ("robot:a", json!({ "url_file": "file" }), "only these keys"),
        ("cap:a", json!({ "url": url, "ca": "file" }), "only these keys"),
        ("webhook:a", json!({ "url": "ftp://first.invalid/" }), "the URL is wrong"),
        ("fax", json!({}), "robot:NAME"),
    ] {
        let refused = admin.put(&format!("{OUTLETS}/{id}"), json!({ "settings": settings }));
        let refused = refused.unwrap_err();
        assert!(refused.status == 400 && refused.detail.contains(words), "{}", refused.detail);
    }

    let (core, mut config) = (&rig.core, rig.core.config.clone());
    let in_file = toml::from_str("url = 'http://file.invalid/'").unwrap();
    for (sms, host) in [(None, "first.invalid"), (Some(in_file), "file.invalid")] {
        config.sms = sms;
        let restarted =
            rig.block_on(async { MessageServices::start(&config, &core.records, &core.files) });
        assert_eq!(restarted.outlets.sms().unwrap().endpoint().host(), host);
    }
}

#[test]
fn outlets_read_as_they_were_written() {
    record_samples::check("outlets", encode::<OutletsMessage>, decode);
    let setup = json!({ "settings": { "port": 25 }, "secret": "s", "certificate": null });
    for written in [setup, Value::Null].map(|setup| json!({ "setup": setup, "set_ms": 2 })) {
        assert_eq!(
            json!(serde_json::from_value::<StoredOutlet>(written.clone()).unwrap()),
            written
        );
    }
}

#[test]
fn a_site_without_a_node_is_named_and_its_outlet_is_not_saved_here() {
    let rig = rig();
    let (admin, setup) = (rig.person("admin"), json!({ "settings": { "url": gateway(&rig).0 } }));
    let refused = admin.put(&format!("{SMS}?site=R3"), setup.clone()).unwrap_err();
    assert!(refused.status == 503 && refused.detail.contains("no node"), "{}", refused.detail);
    assert_eq!(admin.put(&format!("{SMS}?site=nowhere"), setup).unwrap_err().status, 400);
    assert_eq!(admin.get(&format!("{OUTLETS}?site=HQ")).unwrap()["outlets"], json!([]));
}

#[test]
fn a_site_takes_jobs_only_from_a_node_that_it_trusts_and_judges_the_person_again() {
    let (rig, mut registry) = (rig(), Registry::default());
    let core = &rig.core;
    let services =
        rig.block_on(async { MessageServices::start(&core.config, &core.records, &core.files) });
    MessagesFeature::endpoints(&Arc::new(MessagesApi::new(core, services)), &mut registry);
    let handlers = registry.finish().unwrap();
    for (from, who, problem) in [
        (core.sites.me, "admin", "outlet-unknown"),
        (core.sites.me, "hq.officer", "denied"),
        (NodeId(999), "admin", "does not vote"),
    ] {
        let job = json!([who, { "remove": { "id": "sms" } }]).to_string().into_bytes();
        let body = [vec![146, 1, u8::try_from(job.len()).unwrap()], job].concat();
        let reply = rig.block_on(handlers.request(from, body.into()).unwrap());
        assert!(String::from_utf8_lossy(&reply).contains(problem), "{reply:?}");
    }
}

#[test]
fn a_fault_with_its_cause_is_shown_in_one_language() {
    let error = anyhow::Error::new(OutletError::Url).context(weir_model::text!("有误", "wrong"));
    let BilingualText { zh, en } = setup_fault(&error).into();
    assert!(
        en.starts_with("wrong: the URL") && zh.starts_with("有误: 网址") && !zh.contains(" / ")
    );
}
