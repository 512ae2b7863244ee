//! Lines to an IMS as Chinese carriers run it: a private identity, a domain that no DNS knows, a
//! service route, reliable early media, and rules about the numbers that may be shown.

use tokio::net::TcpListener;
use weir_model::directory::{DirectNumbers, Trunk, TrunkFormat, TrunkTransport};

use super::carriers::{ASKS, at, connect, invite, is_proven, outside, peer, state};
use super::device::{field, fields};
use super::name_server::NameServer;
use super::reliable::sound;
use super::*;

const PRIVATE: &str = "8651688123400@ims.example.cn";
const ORIGINATING: &str = "<sip:orig@scscf.ims.example.cn;lr;Dpt=7f24>";
const VILLAGER: &str = "13700001111";

fn ims(sbc: &Device) -> Trunk {
    Trunk {
        account: Some("+8651688123400@ims.example.cn".into()),
        auth_user: Some(PRIVATE.into()),
        format: TrunkFormat::International,
        ..at(sbc)
    }
}

async fn registered(house: &House) -> Device {
    let mut sbc = house.udp("5290").await;
    connect(house, &[("5290", ims(&sbc))]);
    let first = sbc.expect("REGISTER").await;
    assert_eq!(field(&first, "To"), "<sip:+8651688123400@ims.example.cn>");
    let named = field(&first, "Authorization");
    assert!(named.contains(&format!("username=\"{PRIVATE}\"")), "{named}");
    assert!(named.ends_with("nonce=\"\", response=\"\""), "{named}");
    sbc.answer(&first, &format!("401 Unauthorized\r\nWWW-Authenticate: {ASKS}"), "far", "").await;
    let second = sbc.expect("REGISTER").await;
    assert!(is_proven(&second, "Authorization", PRIVATE), "{second}");
    sbc.answer(&second, &format!("200 OK\r\nService-Route: {ORIGINATING}"), "far", "").await;
    house.until("registered", || state(house, "5290") == Some(LineState::Up)).await;
    sbc
}

#[tokio::test]
async fn a_call_through_an_ims_moves_from_the_ringing_tone_to_the_person() {
    let house = House::open(&["5101"]).await;
    let mut sbc = registered(&house).await;
    let order = OutgoingCall { offer: sound(1, 4_000, "0 8"), ..outside("5290", "13812345678") };
    let mut call = house.sip.call(order).await.unwrap();
    let invite = sbc.expect("INVITE").await;
    assert_eq!(field(&invite, "Route"), ORIGINATING);
    assert!(field(&invite, "Supported").contains("100rel"), "{invite}");
    assert!(field(&invite, "Allow").ends_with("PRACK, UPDATE"), "{invite}");

    let (tone, person) = (sound(1, 7_000, "8"), sound(2, 7_002, "18 8"));
    sbc.answer(&invite, "183 Session Progress\r\nRequire: 100rel\r\nRSeq: 41", "far", &tone).await;
    let prack = sbc.expect("PRACK").await;
    assert_eq!([field(&prack, "RAck"), field(&prack, "CSeq")], ["41 1 INVITE", "2 PRACK"]);
    assert!(field(&prack, "To").ends_with(";tag=far") && fields(&prack, "Route").is_empty());
    sbc.answer(&prack, "200 OK", "", "").await;
    assert_eq!(next(&mut call).await, Some(CallEvent::Ringing { code: 183, sdp: tone }));

    let update = sbc.within(&invite, "far", "UPDATE", 1, &person);
    sbc.send(update.as_bytes()).await;
    let agreed = sbc.expect("SIP/2.0 200").await;
    assert!(
        agreed.contains("m=audio 4000 RTP/AVP 8\r\n") && agreed.contains("o=- 7 2 "),
        "{agreed}"
    );
    assert_eq!(next(&mut call).await, Some(CallEvent::Ringing { code: 183, sdp: person.clone() }));

    sbc.answer(&invite, "200 OK", "far", "").await;
    let answered = next(&mut call).await;
    assert!(
        matches!(&answered, Some(CallEvent::Answered { sdp, .. }) if *sdp == person),
        "{answered:?}"
    );
    assert_eq!(field(&sbc.expect("ACK").await, "CSeq"), "1 ACK");
    call.reinvite(sound(2, 4_000, "8")).await;
    let change = sbc.expect("INVITE").await;
    assert_eq!(field(&change, "CSeq"), "3 INVITE");
    assert!(change.contains("o=- 7 4 "), "a version is used once: {change}");
    house.close().await;
}

#[tokio::test]
async fn an_ims_names_caller_and_line_in_its_own_ways() {
    let mut house = House::open(&["5101"]).await;
    let mut sbc = house.udp("5290").await;
    let direct = DirectNumbers { outside: "051655550301".into(), inside: "5101".into(), count: 1 };
    let shown = |number: &str| Trunk { shown: Some(number.into()), ..at(&sbc) };
    let third = Trunk { numbers: vec![direct], ..shown("051655550300") };
    connect(
        &house,
        &[("5290", shown("051655550100")), ("5291", shown("051655550200")), ("5292", third)],
    );
    sbc.expect("OPTIONS").await;
    let asserted = "P-Asserted-Identity: <sip:user7@ims.example.cn>, \
                    <tel:8613812345678;phone-context=ims.example.cn;cpc=ordinary>";
    for (called, line, meant) in [
        ("sip:051655550200@weir", "5291", "051655550200"),
        ("tel:+86-516-5555-0200", "5291", "+8651655550200"),
        ("sip:8651655550200@weir;user=phone", "5291", "8651655550200"),
        ("tel:55550100;phone-context=+86516", "5290", "55550100"),
        ("sip:51655550301@weir", "5292", "051655550301"),
    ] {
        // To names the line that was dialled first, and has forwarded the call.
        let text = invite(&mut sbc, called, "tel:+8651655550100", &[asserted]);
        sbc.send(text.as_bytes()).await;
        let incoming = house.arrival().await;
        assert_eq!((incoming.from.as_str(), incoming.to.as_str()), (line, meant), "{called}");
        assert_eq!(incoming.caller_id.as_deref(), Some("13812345678"));
    }
    house.close().await;
}

fn forwarded() -> OutgoingCall {
    let diversion = Some(Diversion { by: "5101".into(), cause: DiversionCause::NoAnswer });
    OutgoingCall { from: VILLAGER.into(), diversion, ..outside("5290", "13812345678") }
}

fn office(far: &Device) -> Trunk {
    let direct = DirectNumbers { outside: "051688123401".into(), inside: "5101".into(), count: 1 };
    let (shown, domain) = (Some("051688123400".into()), Some("ims.example.cn".into()));
    Trunk { numbers: vec![direct], shown, domain, ..at(far) }
}

#[tokio::test]
async fn a_forwarded_caller_is_shown_and_gets_through_where_that_is_forbidden() {
    let house = House::open(&["5101"]).await;
    let mut carrier = peer(&house, "5290", office).await;
    let mut call = house.sip.call(forwarded()).await.unwrap();
    let first = carrier.expect("INVITE").await;
    for name in ["From", "P-Asserted-Identity"] {
        assert!(field(&first, name).starts_with("<sip:13700001111@ims.example.cn>"), "{first}");
    }
    let own = "<sip:051688123401@ims.example.cn>";
    assert_eq!(field(&first, "Diversion"), format!("{own};reason=no-answer;counter=1"));
    let target = "<sip:13812345678@ims.example.cn;cause=408>;index=1.1;mp=1";
    assert_eq!(field(&first, "History-Info"), format!("{own};index=1, {target}"));

    carrier.answer(&first, "403 Forbidden", "far", "").await;
    let ack = carrier.expect("ACK").await;
    let second = carrier.expect("INVITE").await;
    assert!(!second.contains(VILLAGER) && !second.contains("Diversion"), "{second}");
    assert_eq!(field(&second, "P-Asserted-Identity"), "<sip:051688123400@ims.example.cn>");
    assert_ne!(field(&second, "Call-ID"), field(&first, "Call-ID"));
    carrier.answer(&second, "200 OK", "far", &sound(1, 7_000, "8")).await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    carrier.expect("ACK").await;
    // The first ACK was lost.
    carrier.answer(&first, "403 Forbidden", "far", "").await;
    carrier.hear_again(&ack).await;
    drop(call);
    assert_eq!(field(&carrier.expect("BYE").await, "Call-ID"), field(&second, "Call-ID"));
    house.close().await;
}

#[tokio::test]
async fn who_is_busy_or_declines_is_not_rung_again() {
    let house = House::open(&["5101"]).await;
    let mut carrier = peer(&house, "5290", office).await;
    for (before, code) in [("100 Trying", 486), ("180 Ringing", 403), ("183 Progress", 603)] {
        let mut call = house.sip.call(forwarded()).await.unwrap();
        let invite = carrier.expect("INVITE").await;
        carrier.answer(&invite, before, "far", "").await;
        carrier.answer(&invite, &format!("{code} No"), "far", "").await;
        next(&mut call).await;
        assert_eq!(next(&mut call).await, Some(CallEvent::Refused { code, reason: "No".into() }));
    }
    house.close().await;
}

#[tokio::test]
async fn a_line_can_be_told_to_show_its_own_number_only() {
    let house = House::open(&["5101"]).await;
    let own_only = |far: &Device| Trunk { own_number_only: true, ..office(far) };
    let mut carrier = peer(&house, "5290", own_only).await;
    let _call = house.sip.call(forwarded()).await.unwrap();
    let invite = carrier.expect("INVITE").await;
    assert!(!invite.contains(VILLAGER) && invite.contains("051688123400"), "{invite}");
    house.close().await;
}

#[tokio::test]
async fn servers_are_found_by_srv_and_a_call_goes_on_to_the_next() {
    let house = House::open(&["5101"]).await;
    let (mut main, mut spare) = (house.udp("5290").await, house.udp("5290").await);
    let mut last = house.udp("5290").await;
    let targets = vec![(30, last.local.port()), (10, main.local.port()), (20, spare.local.port())];
    let dns = NameServer::start("_sip._udp.carrier.test", targets).await;
    let (servers, dns_at) = (vec!["carrier.test".into()], Some(dns.address.to_string()));
    connect(&house, &[("5290", Trunk { servers, dns: dns_at, ..at(&main) })]);
    let asked = main.expect("OPTIONS").await;
    assert!(asked.starts_with("OPTIONS sip:carrier.test "), "{asked}");
    main.answer(&asked, "200 OK", "far", "").await;
    house.until("a line", || state(&house, "5290") == Some(LineState::Up)).await;

    let mut call = house.sip.call(outside("5290", "13812345678")).await.unwrap();
    let invite = main.expect("INVITE").await;
    main.answer(&invite, "503 Service Unavailable", "far", "").await;
    spare.expect("INVITE").await;
    later(Duration::from_secs(4)).await;
    let invite = last.expect("INVITE").await;
    assert!(invite.starts_with("INVITE sip:13812345678@carrier.test "), "{invite}");
    last.answer(&invite, "200 OK", "far", &sound(1, 7_000, "8")).await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    house.close().await;
}

/// Refuses the next INVITE as a server does that does not know the line; returns the REGISTER.
async fn refuse_as_unknown(sbc: &mut Device) -> String {
    let invite = sbc.expect("INVITE").await;
    sbc.answer(&invite, "403 Forbidden", "far", "").await;
    sbc.expect("REGISTER").await
}

#[tokio::test]
async fn a_call_gets_through_a_carrier_that_has_restarted() {
    let house = House::open(&["5101"]).await;
    let mut sbc = registered(&house).await;
    let mut call = house.sip.call(outside("5290", "13812345678")).await.unwrap();
    let register = refuse_as_unknown(&mut sbc).await;
    let route = "<sip:orig@scscf2.ims.example.cn;lr>";
    sbc.answer(&register, &format!("200 OK\r\nService-Route: {route}"), "far", "").await;
    let invite = sbc.expect("INVITE").await;
    assert_eq!(field(&invite, "Route"), route);
    sbc.answer(&invite, "200 OK", "far", &sound(1, 7_000, "8")).await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    house.close().await;
}

#[tokio::test]
async fn a_barred_number_or_a_closed_account_is_refused_after_one_new_registration() {
    for (answer, is_barred) in [("200 OK", true), ("404 Not Found", false)] {
        let house = House::open(&["5101"]).await;
        let mut sbc = registered(&house).await;
        let mut call = house.sip.call(outside("5290", "13812345678")).await.unwrap();
        let register = refuse_as_unknown(&mut sbc).await;
        sbc.answer(&register, answer, "far", "").await;
        if is_barred {
            let invite = sbc.expect("INVITE").await;
            sbc.answer(&invite, "403 Forbidden", "far", "").await;
        }
        let event = next(&mut call).await;
        assert!(matches!(event, Some(CallEvent::Refused { code: 403, .. })), "{event:?}");
        house.close().await;
    }
}

#[tokio::test]
async fn a_call_that_goes_to_the_next_server_makes_the_line_register_there() {
    let house = House::open(&["5101"]).await;
    let (mut main, mut spare) = (house.udp("5290").await, house.udp("5290").await);
    let servers = vec![main.local.to_string(), spare.local.to_string()];
    connect(&house, &[("5290", Trunk { servers, ..ims(&main) })]);
    let register = main.expect("REGISTER").await;
    main.answer(&register, "200 OK", "far", "").await;
    house.until("registered", || state(&house, "5290") == Some(LineState::Up)).await;

    let mut call = house.sip.call(outside("5290", "13812345678")).await.unwrap();
    let invite = main.expect("INVITE").await;
    main.answer(&invite, "503 Service Unavailable", "far", "").await;
    let register = refuse_as_unknown(&mut spare).await;
    spare.answer(&register, "200 OK", "far", "").await;
    let invite = spare.expect("INVITE").await;
    spare.answer(&invite, "200 OK", "far", &sound(1, 7_000, "8")).await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    house.close().await;
}

async fn accept(listener: &TcpListener) -> Device {
    let accepted = tokio::time::timeout(WITHIN, listener.accept()).await;
    Device::reached(accepted.unwrap().unwrap().0, "5290")
}

#[tokio::test]
async fn a_call_over_tcp_outlives_a_restart_of_the_server_and_is_ended_there() {
    let house = House::open(&["5101"]).await;
    // At an address of its own, where no other test takes its port meanwhile.
    let listener = TcpListener::bind("127.0.0.77:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let (servers, transport) = (vec![address.to_string()], TrunkTransport::Tcp);
    connect(&house, &[("5290", Trunk { servers, transport, ..Trunk::default() })]);
    let mut sbc = accept(&listener).await;
    let asked = sbc.expect("OPTIONS").await;
    sbc.answer(&asked, "200 OK", "far", "").await;
    house.until("a line", || state(&house, "5290") == Some(LineState::Up)).await;
    let mut call = house.sip.call(outside("5290", "13812345678")).await.unwrap();
    let invite = sbc.expect("INVITE").await;
    sbc.answer(&invite, "200 OK", "far", &sound(1, 7_000, "8")).await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    sbc.expect("ACK").await;

    drop((listener, sbc));
    while state(&house, "5290") == Some(LineState::Up) {
        later(Duration::from_millis(100)).await;
    }
    let listener = TcpListener::bind(address).await.unwrap();
    let mut sbc = accept(&listener).await;
    drop(call);
    let bye = sbc.expect("BYE").await;
    assert_eq!(field(&bye, "Call-ID"), field(&invite, "Call-ID"));
    sbc.answer(&bye, "200 OK", "", "").await;
    house.close().await;
}
