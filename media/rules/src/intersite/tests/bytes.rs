//! Hostile bytes, and limits.

use proptest::prelude::*;
use weir_model::directory::Codec;

use super::*;

fn setup() -> IntersiteSetup {
    let capabilities =
        AudioCapabilities { codecs: vec![Codec::Pcma], events: true, direction: Direction::Both };
    IntersiteSetup {
        call: KEY,
        from: "5401".into(),
        from_name: "甲".into(),
        dialled: "5402".into(),
        emergency: true,
        max_forwards: 70,
        media: IntersiteMedia { capabilities, channel: 9 },
    }
}

fn read(number: u32, body: MessageBody) -> Result<IntersiteMessage, MessageError> {
    IntersiteMessage::read(&IntersiteMessage { number, expects: 1, body }.bytes().unwrap())
}

#[test]
fn what_is_said_reads_back() {
    let message = IntersiteMessage { number: 1, expects: 1, body: MessageBody::Setup(setup()) };
    let bytes = message.bytes().unwrap();
    assert_eq!(bytes[..2], [64, 1]);
    assert_eq!(IntersiteMessage::read(&bytes), Ok(message));
}

#[test]
fn what_would_be_two_lines_of_sip_is_refused() {
    let with = |change: &dyn Fn(&mut IntersiteSetup)| {
        let mut setup = setup();
        change(&mut setup);
        read(1, MessageBody::Setup(setup))
    };
    assert!(with(&|_| {}).is_ok());
    assert!(with(&|setup| setup.from = "54\r\n01".into()).is_err());
    assert!(with(&|setup| setup.from = String::new()).is_err());
    assert!(with(&|setup| setup.from_name = "a\r\nb".into()).is_err());
    assert!(with(&|setup| setup.from_name = "a".repeat(300)).is_err());
    assert!(with(&|setup| setup.dialled = "9".repeat(33)).is_err());
    assert!(with(&|setup| setup.media.capabilities.codecs = vec![]).is_err());
    assert!(with(&|setup| setup.media.capabilities.codecs = vec![Codec::Pcma; 2]).is_err());
    assert!(with(&|setup| setup.media.capabilities.codecs = vec![Codec::Pcma; 5]).is_err());
    let info = |kind: &str, len: usize| MessageBody::Info { kind: kind.into(), body: vec![0; len] };
    assert!(read(2, info("a/b", 2_000)).is_ok());
    assert!(read(2, info("a/b", 2_046)).is_err());
    assert!(read(2, info("a/b\r\nX: y", 1)).is_err());
    assert!(read(2, MessageBody::Refused { code: 200, reason: String::new() }).is_err());
    assert!(read(2, MessageBody::Ring { code: 200 }).is_err());
    assert!(read(0, MessageBody::Confirmed).is_err(), "not counted");
    assert!(read(3, MessageBody::Ack).is_err(), "counted");
    assert!(read(2, MessageBody::Setup(setup())).is_err(), "the second first word");
}

#[test]
fn a_longer_reason_is_cut_between_letters() {
    let cut = short(&"满".repeat(200));
    assert!(cut.len() <= TEXT_MAX_BYTES && cut.chars().all(|letter| letter == '满'));
    assert_eq!(short("a\r\nb"), "ab");
}

proptest! {
    #[test]
    fn no_bytes_make_it_panic_and_what_reads_reads_again(bytes: Vec<u8>) {
        let mut headed = vec![64, 1];
        headed.extend(&bytes);
        for bytes in [bytes, headed] {
            if let Ok(message) = IntersiteMessage::read(&bytes) {
                prop_assert_eq!(IntersiteMessage::read(&message.bytes().unwrap()), Ok(message));
            }
        }
    }

    /// One byte of each record is corrupted.
    #[test]
    fn a_changed_byte_does_no_harm(at in 0..64_usize, value: u8) {
        let body = MessageBody::Setup(setup());
        let bytes = IntersiteMessage { number: 1, expects: 1, body }.bytes().unwrap();
        let mut changed = bytes;
        let at = at % changed.len();
        changed[at] = value;
        let Ok(message) = IntersiteMessage::read(&changed) else { return Ok(()) };
        let MessageBody::Setup(setup) = &message.body else { return Ok(()) };
        let end = AudioEndpoint::new(1, at_any(), SAME);
        if let Ok((mut far, offer)) = RemoteLeg::called(0, setup, 1, end) {
            prop_assert!(sdp::read(&offer).is_ok());
            far.step(0, RemoteLegInput::Begin);
        }
    }
}

fn at_any() -> SocketAddr {
    at("203.0.113.9:40000")
}
