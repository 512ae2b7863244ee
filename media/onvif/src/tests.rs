//! Answers are shaped after the WSDL, with the habits that users of other clients reported.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use weir_media_rules::camera::steering::{Motion, SteerCommand};
use weir_media_rules::sip::digest::Login;

use super::*;
use crate::xml::Element;

const NOW: i64 = 1_800_000_000;
const CLOCK: &str = "<SystemDateAndTime><UTCDateTime><Time><Hour>7</Hour><Minute>50</Minute>\
    <Second>45</Second></Time><Date><Year>2010</Year><Month>9</Month><Day>16</Day></Date>\
    </UTCDateTime></SystemDateAndTime>";
const CAPABILITIES: &str = "<Capabilities><Device><XAddr>http://10.0.0.2/d</XAddr></Device>\
    <Media><XAddr>http://10.0.0.2/m</XAddr></Media>\
    <PTZ><XAddr>http://10.0.0.2:81/p</XAddr></PTZ></Capabilities>";
const SERVICES: &str = "<Service><Namespace>http://www.onvif.org/ver20/media/wsdl</Namespace>\
    <XAddr>http://0.0.0.0/m2</XAddr></Service>";
const PROFILES: &str = "<Profiles token='a&amp;b'><Name>大坝</Name><VideoSourceConfiguration>\
    <SourceToken>lens</SourceToken></VideoSourceConfiguration><VideoEncoderConfiguration>\
    <Encoding>H264</Encoding><Resolution><Width>1920</Width><Height>1080</Height></Resolution>\
    </VideoEncoderConfiguration><PTZConfiguration/></Profiles><Profiles token='sound'/>";
const PROFILES2: &str = "<Profiles token='p'><Configurations><VideoEncoder>\
    <Encoding>H265</Encoding></VideoEncoder><AudioEncoder/></Configurations></Profiles>";
const STREAM: &str = "<MediaUri><Uri>rtsp://u:p@10.0.0.2:554/c?a=1&b=0&amp;c=2</Uri></MediaUri>";
const PRESETS: &str =
    "<Preset token='1'><Name>闸门</Name></Preset><Preset token='2'/><Preset token='1'/><Preset/>";
const DIGEST: [&str; 1] = ["Digest realm=\"cam\", nonce=\"n1\", qop=\"auth\""];

fn soap(inner: &str) -> String {
    format!("<e:Envelope xmlns:e='urn:e'><e:Body>{inner}</e:Body></e:Envelope>")
}

fn response(name: &str, inner: &str) -> String {
    soap(&format!("<x:{name}Response>{inner}</x:{name}Response>"))
}

fn fault(code: &str, reason: &str) -> String {
    soap(&format!(
        "<e:Fault><Code><Value>e:Sender</Value><Subcode><Value>ter:{code}</Value></Subcode></Code>\
         <Reason><Text>{reason}</Text></Reason></e:Fault>"
    ))
}

fn client() -> OnvifClient {
    let login = Login { user: "admin".to_owned(), password: "userpassword".to_owned() };
    OnvifClient::new("192.0.2.8:8080", Some(login)).unwrap()
}

fn say(client: &mut OnvifClient, status: u16, body: &str) -> Result<OnvifProgress, OnvifFailure> {
    let challenges: &[&str] = if status == 401 { &DIGEST } else { &[] };
    client.answer(NOW, SoapAnswer { status, challenges, body: body.as_bytes() })
}

/// Answers the next request, which must be `name`.
fn serve(client: &mut OnvifClient, name: &str, inner: &str) -> SoapRequest {
    let request = client.request(NOW, [1; 16]).unwrap();
    let sent = Element::parse(request.body.as_bytes()).unwrap();
    assert_eq!(sent.at("Body").unwrap().children[0].name, name);
    say(client, 200, &response(name, inner)).unwrap();
    request
}

/// An old camera behind NAT.
fn described() -> OnvifClient {
    let mut client = client();
    serve(&mut client, "GetSystemDateAndTime", CLOCK);
    serve(&mut client, "GetDeviceInformation", "<Model>D1</Model>");
    client.request(NOW, [1; 16]).unwrap();
    say(&mut client, 400, &fault("ActionNotSupported", "")).unwrap();
    serve(&mut client, "GetCapabilities", CAPABILITIES);
    assert_eq!(serve(&mut client, "GetProfiles", PROFILES).url, "http://192.0.2.8:8080/m");
    assert!(serve(&mut client, "GetStreamUri", STREAM).body.contains(">a&amp;b<"));
    assert_eq!(serve(&mut client, "GetPresets", PRESETS).url, "http://192.0.2.8:81/p");
    client
}

#[test]
fn an_old_camera_behind_nat_gives_its_streams_and_presets() {
    let client = described();
    let camera = client.description().unwrap();
    assert_eq!((camera.model.as_str(), camera.profiles.len()), ("D1", 1));
    assert_eq!(camera.profiles[0].size, Some((1_920, 1_080)));
    let stream = camera.profiles[0].stream.as_ref().unwrap();
    assert_eq!(stream.url, "rtsp://192.0.2.8:554/c?a=1&b=0&c=2");
    assert_eq!(stream.named_host.as_deref(), Some("10.0.0.2"));
    let names: Vec<&str> = camera.presets["lens"].iter().map(|one| one.name.as_str()).collect();
    assert_eq!(names, ["闸门", "2"]);
}

#[test]
fn media2_names_h265() {
    let mut client = client();
    serve(&mut client, "GetSystemDateAndTime", "");
    serve(&mut client, "GetDeviceInformation", "");
    serve(&mut client, "GetServices", SERVICES);
    assert_eq!(serve(&mut client, "GetProfiles", PROFILES2).url, "http://192.0.2.8:8080/m2");
    serve(&mut client, "GetStreamUri", "<Uri>rtsp://192.0.2.8/1</Uri>");
    let profile = &client.description().unwrap().profiles[0];
    assert_eq!((profile.encoding.as_str(), profile.has_sound), ("H265", true));
    assert_eq!(client.steer("p", SteerCommand::Stop), Err(OnvifFailure::NoSteering));
}

/// The numbers are those of ONVIF's Application Programmer's Guide, §6.1.1.3.
#[test]
fn the_token_is_dated_by_the_cameras_clock() {
    let mut client = client();
    assert!(!serve(&mut client, "GetSystemDateAndTime", CLOCK).body.contains("Security"));
    let nonce = STANDARD.decode("LKqI6G/AikKCQrN0zqZFlg==").unwrap();
    let body = client.request(NOW, nonce.try_into().unwrap()).unwrap().body;
    assert!(body.contains(">2010-09-16T07:50:45Z<"), "{body}");
    assert!(body.contains(">tuOSpGlFlIXsozq4HFNeeGeFLEI=<"), "{body}");
    assert!(!format!("{body}{client:?}").contains("userpassword"));
}

#[test]
fn a_wrong_password_is_shown_once_in_each_way() {
    let mut client = client();
    serve(&mut client, "GetSystemDateAndTime", CLOCK);
    assert_eq!(client.request(NOW, [1; 16]).unwrap().authorization, None);
    assert_eq!(say(&mut client, 401, "<html>"), Ok(OnvifProgress::More));
    let proof = client.request(NOW, [2; 16]).unwrap().authorization.unwrap();
    assert!(proof.contains("uri=\"/onvif/device_service\"") && proof.contains("nc=00000001"));
    assert_eq!(say(&mut client, 401, ""), Err(OnvifFailure::Refused));
    assert_eq!(client.request(NOW, [3; 16]), None);
}

#[test]
fn a_camera_may_want_a_login_for_its_clock() {
    let mut client = client();
    client.request(NOW, [1; 16]).unwrap();
    assert_eq!(say(&mut client, 400, &fault("NotAuthorized", "")), Ok(OnvifProgress::More));
    assert!(serve(&mut client, "GetSystemDateAndTime", CLOCK).body.contains("UsernameToken"));
}

#[test]
fn commands_are_written_and_a_waiting_one_gives_way() {
    let mut client = described();
    client.steer("a&b", SteerCommand::Move(Motion::new(50, -128, 0))).unwrap();
    let body = serve(&mut client, "ContinuousMove", "").body;
    assert!(body.contains("<tt:PanTilt x=\"0.5\" y=\"-1\"/></o:Velocity><o:Timeout>PT2S<"));
    let step = SteerCommand::Step(Motion::new(0, 0, 100));
    for command in [SteerCommand::Preset("1".to_owned()), SteerCommand::Stop, step] {
        client.steer("a&b", command).unwrap();
    }
    serve(&mut client, "Stop", "");
    assert!(serve(&mut client, "RelativeMove", "").body.contains("n><tt:Zoom x=\"0.1\"/>"));
    assert_eq!(client.request(NOW, [1; 16]), None);
}

#[test]
fn a_preset_is_saved_and_listed_without_asking_for_streams() {
    let mut client = OnvifClient::for_steering("192.0.2.8", None).unwrap();
    serve(&mut client, "GetSystemDateAndTime", CLOCK);
    serve(&mut client, "GetDeviceInformation", "");
    serve(&mut client, "GetServices", CAPABILITIES);
    serve(&mut client, "GetProfiles", PROFILES);
    client.save_preset("a&b", "<闸门>", None).unwrap();
    let body = serve(&mut client, "SetPreset", "<PresetToken>7</PresetToken>").body;
    assert!(body.contains("<o:PresetName>&lt;闸门&gt;</o:PresetName></o:SetPreset>"), "{body}");
    assert_eq!(client.saved_token(), Some("7"));
    client.read_presets("a&b").unwrap();
    serve(&mut client, "GetPresets", PRESETS);
    assert_eq!(client.description().unwrap().presets["lens"].len(), 2);
    client.read_presets("a&b").unwrap();
    client.request(NOW, [1; 16]).unwrap();
    let refused = say(&mut client, 400, &fault("ActionNotSupported", ""));
    assert_eq!(refused, Err(OnvifFailure::Unsupported));
}

#[test]
fn faults_are_told_apart() {
    for (body, wanted) in [
        (fault("NoToken", ""), OnvifFailure::NoPreset),
        (fault("NotAuthorized", "Wsse authorized time check failed."), OnvifFailure::Clock),
        (fault("MovingPTZ", "a\nb"), OnvifFailure::Fault("MovingPTZ a b".to_owned())),
        ("<html/>".to_owned(), OnvifFailure::Garbled { status: 200 }),
    ] {
        let mut client = described();
        client.steer("a&b", SteerCommand::Preset("9".to_owned())).unwrap();
        client.request(NOW, [1; 16]).unwrap();
        assert_eq!(say(&mut client, 200, &body), Err(wanted));
    }
}

#[test]
fn a_camera_without_stop_is_stopped_by_a_speed_of_zero() {
    let mut client = described();
    for (motion, zero) in
        [((50, 0), "<tt:PanTilt x=\"0\" y=\"0\"/>"), ((0, 9), "<tt:Zoom x=\"0\"/>")]
    {
        client.steer("a&b", SteerCommand::Move(Motion::new(motion.0, 0, motion.1))).unwrap();
        serve(&mut client, "ContinuousMove", "");
        client.steer("a&b", SteerCommand::Stop).unwrap();
        if motion.0 > 0 {
            assert!(client.request(NOW, [1; 16]).unwrap().body.contains("<o:Stop "));
            say(&mut client, 400, &fault("ActionNotSupported", "")).unwrap();
        }
        let body = serve(&mut client, "ContinuousMove", "").body;
        assert!(body.contains(&format!("<o:Velocity>{zero}</o:Velocity>")), "{body}");
    }
    client.steer("a&b", SteerCommand::Stop).unwrap();
    client.request(NOW, [1; 16]).unwrap();
    assert!(say(&mut client, 400, &fault("MovingPTZ", "")).is_err());
    client.steer("a&b", SteerCommand::Stop).unwrap();
    serve(&mut client, "Stop", "");
}

#[test]
fn only_a_camera_that_refuses_the_timeout_is_moved_without_one() {
    for (code, has_timeout) in [("TimeoutNotSupported", false), ("MovingPTZ", true)] {
        let (mut client, right) = (described(), SteerCommand::Move(Motion::new(50, 0, 0)));
        client.steer("a&b", right.clone()).unwrap();
        client.request(NOW, [1; 16]).unwrap();
        assert_eq!(say(&mut client, 400, &fault(code, "")).is_err(), has_timeout);
        client.steer("a&b", right).unwrap();
        assert_eq!(serve(&mut client, "ContinuousMove", "").body.contains("Timeout"), has_timeout);
    }
}

#[test]
fn a_local_time_dates_the_token_and_our_own_is_tried_once_after_it() {
    let mut client = client();
    serve(&mut client, "GetSystemDateAndTime", &CLOCK.replace("UTCDate", "LocalDate"));
    let refusal = fault("NotAuthorized", "");
    assert!(client.request(NOW, [1; 16]).unwrap().body.contains(">2010-09-16T07:50:45Z<"));
    assert_eq!(say(&mut client, 400, &refusal), Ok(OnvifProgress::More));
    assert!(client.request(NOW, [2; 16]).unwrap().body.contains(">2027-01-15T08:00:00Z<"));
    assert_eq!(say(&mut client, 400, &refusal), Err(OnvifFailure::Refused));
}

#[test]
fn a_busy_camera_is_asked_once_more_but_never_stepped_twice() {
    let mut client = client();
    serve(&mut client, "GetSystemDateAndTime", CLOCK);
    client.request(NOW, [1; 16]).unwrap();
    say(&mut client, 503, "").unwrap();
    serve(&mut client, "GetDeviceInformation", "");
    for _ in 0..2 {
        assert!(client.request(NOW, [1; 16]).unwrap().body.contains("GetServices"));
        client.broken_off().unwrap();
    }
    serve(&mut client, "GetCapabilities", CAPABILITIES);

    let mut client = described();
    client.steer("a&b", SteerCommand::Step(Motion::new(9, 0, 0))).unwrap();
    client.request(NOW, [1; 16]).unwrap();
    assert_eq!(client.broken_off(), Err(OnvifFailure::Busy));
    assert_eq!(client.request(NOW, [1; 16]), None);
}

#[test]
fn addresses_are_read_as_people_type_them_and_as_cameras_miswrite_them() {
    for typed in ["１９２．０．２．８：81", "192。0。2。8 : 81\u{200b}", "http：//192.0.2.8:81/"]
    {
        let client = OnvifClient::new(typed, None).unwrap();
        assert_eq!(client.address(), "http://192.0.2.8:81/onvif/device_service");
    }
    assert!(OnvifClient::new("u:p@192.0.2.8:81:81/d", None).is_err());
    let read = |named| address::parse(named, ["rtsp", "http"]).unwrap().to_string();
    assert_eq!(read("http://10.0.0.2:81:81/m?a=1"), "http://10.0.0.2:81/m?a=1");
    assert_eq!(read("rtsp://::ffff:10.0.0.2/profile.0"), "rtsp://10.0.0.2/profile.0");
}

#[test]
fn names_are_read_in_gbk_and_in_utf8_that_is_cut_short() {
    let names: [&[u8]; 3] = [b"\xcb\xae\xb3\xdf", "闸门".as_bytes(), &"溢洪道".as_bytes()[..7]];
    let fields = names.map(|name| [b"<P><Name>", name, b"</Name></P>"].concat()).concat();
    let read = Element::parse(&[b"<a>", fields.as_slice(), b"</a>"].concat()).unwrap();
    let names: Vec<_> = read.all("P").map(|one| one.text("Name")).collect();
    assert_eq!(names, ["水尺", "闸门", "溢洪"]);
}

#[test]
fn deep_wide_and_typed_documents_are_refused() {
    let nested = |depth: usize| format!("{}{}", "<a>".repeat(depth), "</a>".repeat(depth));
    assert!(Element::parse(nested(32).as_bytes()).is_some());
    for bad in [nested(33), soap(&"<a/>".repeat(50_000)), "<!DOCTYPE a><a/>".to_owned()] {
        assert!(Element::parse(bad.as_bytes()).is_none());
    }
}

#[test]
fn a_camera_is_found_once_where_its_answer_came_from() {
    let mut discovery = Discovery::new([0xff; 16]);
    let probe = Element::parse(discovery.probe().as_bytes()).unwrap();
    let id = probe.text("Header/MessageID");
    assert_eq!(id, "urn:uuid:ffffffff-ffff-4fff-bfff-ffffffffffff");
    let ours = "onvif://www.onvif.org/name/Gate%201";
    for (host, id, scopes) in [(8, id, ours), (8, id, ours), (9, "other", ours), (7, id, "print")] {
        let answer = format!(
            "<Envelope><Header><RelatesTo>{id}</RelatesTo></Header><Body><ProbeMatches>\
             <ProbeMatch><Scopes>{scopes}</Scopes><XAddrs>http://0.0.0.0:8080/d</XAddrs>\
             </ProbeMatch></ProbeMatches></Body></Envelope>"
        );
        discovery.receive([192_u8, 0, 2, host].into(), answer.as_bytes());
    }
    let found: Vec<_> =
        discovery.found().map(|one| (one.address.as_str(), one.name.as_str())).collect();
    assert_eq!(found, [("http://192.0.2.8:8080/d", "Gate 1")]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(3_702), ..Default::default() })]

    #[test]
    fn damaged_answers_come_to_an_end_and_lead_to_no_other_host(
        damage in prop::collection::vec((0..900_usize, any::<u8>(), 0..6_u8), 32),
    ) {
        let mut client = client();
        for (at, byte, kind) in damage {
            let Some(request) = client.request(NOW, [1; 16]) else { break };
            prop_assert!(request.url.starts_with("http://192.0.2.8"), "{}", request.url);
            let name = request.content_type.rsplit('/').next().unwrap().trim_end_matches('"');
            let inner = match name {
                "GetSystemDateAndTime" => CLOCK,
                "GetProfiles" => PROFILES,
                "GetStreamUri" => STREAM,
                "GetPresets" => PRESETS,
                _ => CAPABILITIES,
            };
            let mut body = response(name, inner).into_bytes();
            if let Some(place) = body.get_mut(at) {
                *place = byte;
            }
            let status = if kind == 0 { 401 } else { 200 };
            _ = client.answer(NOW, SoapAnswer { status, challenges: &DIGEST, body: &body });
        }
        prop_assert!(client.request(NOW, [1; 16]).is_none());
        for profile in client.description().iter().flat_map(|camera| &camera.profiles) {
            prop_assert!(profile.stream.as_ref().unwrap().url.contains("://192.0.2.8"));
        }
    }
}
