//! Cameras as they answer, word by word. What a digest has to be was computed elsewhere.

use proptest::prelude::*;

use super::*;
use crate::camera::{RtpCodec, RtpTrack};

const SDP: &str = "v=0\r\na=control:*\r\nm=audio 0 RTP/AVP 2\r\na=control:sound\r\n\
    m=video 0 RTP/AVP 96\r\na=rtpmap:96 H264/90000\r\na=control:trackID=1\r\n\
    a=fmtp:96 packetization-mode=1;sprop-parameter-sets=Z00AKQ==,aO48gA==\r\n";

fn login() -> Option<Login> {
    Some(Login { user: "gate".into(), password: "water".into() })
}

/// A camera and a client that talk at their own time.
struct Talk {
    client: RtspClient,
    now_ms: u64,
    /// What the client asked last.
    asked: String,
    begun: Vec<Vec<RtpTrack>>,
}

impl Talk {
    fn new(login: Option<Login>) -> Self {
        let client = RtspClient::new("rtsp://c/live", login, 7);
        let mut talk = Self { client, now_ms: 0, asked: String::new(), begun: Vec::new() };
        talk.listen();
        talk
    }

    /// How many requests there were.
    fn listen(&mut self) -> usize {
        let mut heard = 0;
        while let Some(output) = self.client.poll() {
            match output {
                RtspOutput::Send(bytes) if bytes[0] != b'$' => {
                    (self.asked, heard) = (String::from_utf8(bytes).unwrap(), heard + 1);
                }
                RtspOutput::Begin(stream) => self.begun.push(stream),
                RtspOutput::Send(_) | RtspOutput::Packet(..) => {}
            }
        }
        heard
    }

    fn header(&self, name: &str) -> Option<&str> {
        self.asked.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
    }

    /// Byte by byte, as a bad link would.
    fn says(&mut self, status: &str, headers: &str, body: &str) -> Result<(), RtspFailure> {
        let number = self.header("CSeq").unwrap();
        let length = body.len();
        let text = format!(
            "RTSP/1.0 {status}\r\nCSeq: {number}\r\n{headers}Content-Length: {length}\r\n\r\n{body}"
        );
        let told = text.bytes().try_for_each(|byte| self.client.take(self.now_ms, &[byte]));
        self.listen();
        told
    }

    fn plays(&mut self, public: &str, session: &str) {
        self.says("200 OK", &format!("Public: {public}\r\n"), "").unwrap();
        assert!(self.asked.starts_with("DESCRIBE rtsp://c/live RTSP/1.0"));
        self.says("200 OK", "Content-Base: rtsp://c/live/\r\n", SDP).unwrap();
        assert!(self.asked.starts_with("SETUP rtsp://c/live/trackID=1 "));
        let headers = format!("Session: {session}\r\nTransport: RTP/AVP/TCP;interleaved=2-3\r\n");
        self.says("200 OK", &headers, "").unwrap();
        assert!(self.asked.starts_with("PLAY rtsp://c/live/ "));
        assert_eq!(self.header("Session"), session.split(';').next());
        self.says("200 OK", "", "").unwrap();
        assert!(self.client.plays());
        assert_eq!(self.begun.last().unwrap()[0].config.as_deref(), Some("Z00AKQ==,aO48gA=="));
    }

    /// When the next signs of life come while pictures flow, and what they are.
    fn signs(&mut self, count: usize) -> Vec<(u64, String)> {
        let mut signs = Vec::new();
        while signs.len() < count {
            self.now_ms += 500;
            let packet = [b'$', 2, 0, 12, 0x80, 96, 0, 1, 0, 0, 0, 0, 0, 0, 0, 9];
            self.client.take(self.now_ms, &packet).unwrap();
            self.client.tick(self.now_ms);
            if self.listen() > 0 {
                let method = self.asked.split(' ').next().unwrap();
                signs.push((self.now_ms, method.to_owned()));
                self.says("200 OK", "", "").unwrap();
            }
        }
        signs
    }
}

#[test]
fn a_session_is_kept_alive_at_half_its_time_while_pictures_flow() {
    let mut talk = Talk::new(None);
    talk.plays("OPTIONS, DESCRIBE, GET_PARAMETER", "17;timeout=20");
    let ping = |at_ms: u64| (at_ms, "GET_PARAMETER".to_owned());
    assert_eq!(talk.signs(3), [ping(10_000), ping(20_000), ping(30_000)]);
    // One that does not say how long, and knows no such question.
    let mut talk = Talk::new(None);
    talk.plays("OPTIONS, DESCRIBE", "17");
    assert_eq!(talk.signs(1), [(30_000, "OPTIONS".to_owned())]);
    // One that says that it knows it and does not.
    let mut talk = Talk::new(None);
    talk.plays("GET_PARAMETER", "17;timeout=60");
    talk.client.tick(30_000);
    talk.listen();
    talk.says("551 Option not supported", "", "").unwrap();
    assert!(talk.asked.starts_with("OPTIONS "));
}

#[test]
fn the_password_is_shown_once_in_the_way_that_the_camera_asks_for() {
    let sha = "Digest realm=\"cam\", nonce=\"n1\", algorithm=SHA-256, qop=\"auth,auth-int\"";
    let md5 = "Digest realm=\"cam\",nonce=\"n1\",stale=FALSE, Basic realm=\"cam\"";
    let counted = "Digest realm=\"cam\", nonce=\"n1\", qop=\"auth\"";
    let sums = [
        "6fb5928bb421c525de4383f6ff28b63a1a6169b94360df1cd47798458bdca440",
        "fb86c9661427342e1397c2c7fdc9dfc5",
        "e3f831dfae3326d8a85ff364f36ebd94",
    ];
    let asked = [sha, md5, counted].into_iter().zip(sums);
    for ((asks, sum), way) in asked.zip([Some("SHA-256"), None, None]) {
        let mut talk = Talk::new(login());
        talk.says("200 OK", "", "").unwrap();
        let asks = format!("WWW-Authenticate: {asks}\r\n");
        assert_eq!(talk.header("Authorization"), None);
        talk.says("401 Unauthorized", &asks, "").unwrap();
        let shown = talk.header("Authorization").unwrap();
        assert!(shown.contains(&format!("response=\"{sum}\"")), "{shown}");
        let refused = talk.says("401 Unauthorized", &asks.replace("n1", "n2"), "");
        assert_eq!(refused, Err(RtspFailure::Refused { way }));
    }
    // The password was right, and its nonce is old.
    let mut talk = Talk::new(login());
    talk.says("200 OK", "", "").unwrap();
    talk.says("401 Unauthorized", "WWW-Authenticate: Basic realm=\"cam\"\r\n", "").unwrap();
    assert_eq!(talk.header("Authorization"), Some("Basic Z2F0ZTp3YXRlcg=="));
    let asks = |more: &str| format!("WWW-Authenticate: Digest realm=\"cam\"{more}\r\n");
    talk.says("401 Unauthorized", &asks(", nonce=\"n2\", stale=true"), "").unwrap();
    talk.says("200 OK", "", SDP).unwrap();
    let no = Talk::new(None).says("401 Unauthorized", &asks(""), "");
    assert_eq!(no, Err(RtspFailure::NoLogin));
    let no = Talk::new(login()).says("401 No", &asks(", algorithm=SHA-512-256"), "");
    assert_eq!(no, Err(RtspFailure::UnknownProof("Digest SHA-512-256".into())));
}

#[test]
fn what_a_camera_says_against_it_is_told_in_its_own_words() {
    let describes = |status: &str, headers: &str, body: &str| {
        let mut talk = Talk::new(login());
        talk.says("200 OK", "", "").unwrap();
        talk.says(status, headers, body).unwrap_err()
    };
    let busy = |said: &str| RtspFailure::Busy(said.into());
    assert_eq!(describes("453 Not Enough Bandwidth", "", ""), busy("453 Not Enough Bandwidth"));
    assert_eq!(describes("503 Service Unavailable", "", ""), busy("503 Service Unavailable"));
    assert_eq!(describes("500 编码器故障", "", ""), RtspFailure::Answer("500 编码器故障".into()));
    assert_eq!(describes("404 Not Found", "", ""), RtspFailure::NoStream { moved: None });
    let moved = describes("302 Moved", "Location: rtsp://u:p@d/new\r\n", "");
    assert_eq!(moved, RtspFailure::NoStream { moved: Some("rtsp://d/new".into()) });
    let other = SDP.replace("H264", "MP4V-ES");
    assert_eq!(describes("200 OK", "", &other), RtspFailure::Unsupported("MP4V-ES".into()));
    // It sends by UDP only, and says so or does not.
    for (status, way) in [("461 Unsupported Transport", ""), ("200 OK", "Transport: RTP/AVP\r\n")] {
        let mut talk = Talk::new(None);
        talk.says("200 OK", "", "").unwrap();
        talk.says("200 OK", "", SDP).unwrap();
        assert_eq!(talk.says(status, way, ""), Err(RtspFailure::NoTcp));
    }
    // It hangs up after its first word.
    let mut talk = Talk::new(None);
    talk.says("503 Busy", "", "").unwrap();
    assert_eq!(talk.client.closed(), busy("503 Busy"));
}

#[test]
fn a_camera_that_wants_its_path_resolved_gets_it() {
    let mut talk = Talk::new(None);
    talk.says("200 OK", "", "").unwrap();
    talk.says("200 OK", "Content-Base: rtsp://c/a/live?x=1\r\n", SDP).unwrap();
    assert!(talk.asked.starts_with("SETUP rtsp://c/a/live?x=1/trackID=1 "), "{}", talk.asked);
    talk.says("404 Not Found", "", "").unwrap();
    assert!(talk.asked.starts_with("SETUP rtsp://c/a/trackID=1 "), "{}", talk.asked);
}

/// Each of these was seen on a camera that other clients can watch.
#[test]
fn a_camera_with_habits_of_its_own_gives_its_picture() {
    // It numbers every answer 0, and says first that it goes on.
    let mut talk = Talk::new(None);
    let described = format!("Content-Length: {}\r\n\r\n{SDP}", SDP.len());
    for (status, rest) in [("200 OK", "\r\n"), ("100 Continue", "\r\n"), ("200 OK", &*described)] {
        let text = format!("RTSP/1.0 {status}\r\nCseq: 0\r\n{rest}");
        talk.client.take(0, text.as_bytes()).unwrap();
    }
    talk.listen();
    assert!(talk.asked.starts_with("SETUP rtsp://c/live/trackID=1 "), "{}", talk.asked);
    // Only its description has the session's address, and it plays no session as a whole.
    let mut talk = Talk::new(None);
    talk.says("200 OK", "", "").unwrap();
    let sdp = SDP.replace("a=control:*", "a=control:rtsp://c/whole");
    talk.says("200 OK", "Content-Base: rtsp://rtsp://c/live/\r\n", &sdp).unwrap();
    assert!(talk.asked.starts_with("SETUP rtsp://c/whole/trackID=1 "), "{}", talk.asked);
    talk.says("404 Not Found", "", "").unwrap();
    assert!(talk.asked.starts_with("SETUP rtsp://c/live/trackID=1 "), "{}", talk.asked);
    talk.says("200 OK", "Session: 1\r\n", "").unwrap();
    assert!(talk.asked.starts_with("PLAY rtsp://c/whole "), "{}", talk.asked);
    talk.says("459 Aggregate Operation Not Allowed", "", "").unwrap();
    assert!(talk.asked.starts_with("PLAY rtsp://c/live/trackID=1 "), "{}", talk.asked);
    talk.says("200 OK", "", "").unwrap();
    assert!(talk.client.plays());
}

#[test]
fn sound_is_set_up_beside_the_picture_and_may_be_refused() {
    let sdp = "v=0\r\nm=video 0 RTP/AVP 98\r\na=rtpmap:98 H265/90000\r\na=control:v\r\n\
        a=fmtp:98 sprop-sps=QgE=; sprop-pps=RAE=; sprop-vps=QAE=\r\n\
        m=audio 0 RTP/AVP 0\r\na=control:loudspeaker\r\na=sendonly\r\n\
        m=audio 0 RTP/AVP 8\r\na=control:microphone\r\n";
    for (status, codecs) in [
        ("200 OK", &[RtpCodec::H265, RtpCodec::Alaw][..]),
        ("415 Unsupported Media Type", &[RtpCodec::H265]),
    ] {
        let mut talk = Talk::new(None);
        talk.says("200 OK", "", "").unwrap();
        talk.says("200 OK", "", sdp).unwrap();
        talk.says("200 OK", "Session: 5\r\n", "").unwrap();
        assert!(talk.asked.starts_with("SETUP rtsp://c/live/microphone "), "{}", talk.asked);
        assert_eq!(talk.header("Session"), Some("5"));
        talk.says(status, "Transport: RTP/AVP/TCP;interleaved=6-7\r\n", "").unwrap();
        assert!(talk.asked.starts_with("PLAY "), "{}", talk.asked);
        let tracks = talk.begun.last().unwrap();
        assert_eq!(tracks.iter().map(|track| track.codec).collect::<Vec<_>>(), codecs);
        assert_eq!(tracks[0].config.as_deref(), Some("QAE=,QgE=,RAE="));
        talk.client.take(0, &[b'$', 6, 0, 2, 0x80, 8]).unwrap();
        let heard = (codecs.len() == 2).then(|| RtspOutput::Packet(1, vec![0x80, 8]));
        assert_eq!(talk.client.poll(), heard);
    }
}

#[test]
fn rubbish_between_packets_does_not_end_the_picture() {
    let mut talk = Talk::new(None);
    talk.plays("GET_PARAMETER", "17;timeout=60");
    let packet = |number| [b'$', 2, 0, 12, 0x80, 96, 0, number, 0, 0, 0, 0, 0, 0, 0, 9];
    let report = [b'$', 2, 0, 8, 0x80, 200, 0, 1, 0, 0, 0, 9];
    let asks = b"OPTIONS rtsp://c RTSP/1.0\r\nCSeq: 7\r\n\r\n";
    let rubbish = b"\x00\xffRemains of $1 packet\n\n";
    let bytes = [&packet(1)[..], rubbish, &packet(2), &report, asks, &packet(3)].concat();
    let (mut packets, mut said) = (Vec::new(), Vec::new());
    for byte in bytes {
        talk.client.take(0, &[byte]).unwrap();
        while let Some(output) = talk.client.poll() {
            match output {
                RtspOutput::Packet(_, packet) => packets.push(packet[3]),
                RtspOutput::Send(bytes) => said.extend(bytes),
                RtspOutput::Begin(_) => unreachable!(),
            }
        }
    }
    assert_eq!(packets, [1, 2, 3]);
    let said = String::from_utf8(said).unwrap();
    assert_eq!(said, "RTSP/1.0 200 OK\r\nCSeq: 7\r\nSession: 17\r\n\r\n");
    let web = Talk::new(None).client.take(0, b"HTTP/1.1 400 Bad Request\r\n\r\n");
    assert_eq!(web, Err(RtspFailure::Garbled));
}

#[test]
fn addresses_are_read_as_people_write_them() {
    let place = |url: &str| host_and_port(url).map(|(host, port)| format!("{host} {port}"));
    assert_eq!(place("rtsp://10.0.0.9/live").as_deref(), Some("10.0.0.9 554"));
    assert_eq!(place("rtsp://Gate:8554").as_deref(), Some("gate 8554"));
    assert_eq!(place("rtsp://[fd00::1]:8554/a?b=1").as_deref(), Some("fd00::1 8554"));
    for none in ["rtsps://c/live", "rtsp:///live", "rtsp://u:p@c/", "rtsp://c:x/", "rtsp://c /"] {
        assert_eq!(place(none), None, "{none}");
    }
}

const SET_UP: &str =
    "RTSP/1.0 200 OK\r\nSession: ;timeout=0\r\nTransport: TCP;interleaved=255\r\n\r\n";

fn described() -> String {
    format!("RTSP/1.0 200 OK\nContent-Length: {}\n\n{SDP}", SDP.len())
}

proptest! {
    #[test]
    fn whatever_a_camera_sends_is_read_or_refused(
        chunks in proptest::collection::vec(
            prop_oneof![
                proptest::collection::vec(any::<u8>(), 0..40),
                Just(b"RTSP/1.0 401 No\r\nWWW-Authenticate: Digest a=\",\"\"b, =\r\n\r\n".to_vec()),
                Just(described().into_bytes()),
                Just(SET_UP.as_bytes().to_vec()),
                Just(b"$\x00\x00\x03abc".to_vec()),
            ],
            0..12,
        )
    ) {
        let mut client = RtspClient::new("rtsp://c", login(), u64::MAX);
        for (at, chunk) in chunks.iter().enumerate() {
            if client.take(at as u64 * 9_000, chunk).is_err() {
                break;
            }
            client.tick(at as u64 * 9_000);
            client.ask_for_key();
            while client.poll().is_some() {}
        }
        client.farewell();
    }
}

#[test]
fn sound_that_cannot_be_unpacked_is_named_unless_there_is_other_sound() {
    let mut talk = Talk::new(None);
    talk.plays("DESCRIBE", "s1");
    assert_eq!(talk.client.unknown_sound(), Some("G.726-32"));
    for (offer, name) in [
        ("14", Some("MP2/MP3")),
        ("97\r\na=rtpmap:97 MP4A-LATM/16000/1", Some("AAC LATM")),
        ("97\r\na=rtpmap:97 PCMA/16000", Some("G.711 16 kHz")),
        ("2 8", None),
        ("2\r\na=sendonly", None),
    ] {
        let described = SDP.replace("AVP 2", &format!("AVP {offer}"));
        assert_eq!(track::unknown_sound(&described).as_deref(), name, "{offer}");
    }
}
