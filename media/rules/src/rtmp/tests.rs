//! Publishers, byte by byte from the specification.

use proptest::prelude::*;

use super::*;

fn text(text: &str) -> Vec<u8> {
    [&[2, 0, text.len() as u8], text.as_bytes()].concat()
}

/// One message in chunks of 128 bytes on chunk stream 4.
fn message(kind: u8, at_ms: u32, body: &[u8], repeats_time: bool) -> Vec<u8> {
    let extended = if at_ms >= 0xff_ffff { at_ms.to_be_bytes().to_vec() } else { Vec::new() };
    let (time, length) = (at_ms.min(0xff_ffff).to_be_bytes(), (body.len() as u32).to_be_bytes());
    let head = [&[4], &time[1..], &length[1..], &[kind, 1, 0, 0, 0], &extended].concat();
    let between = [&[0xc4][..], if repeats_time { &extended[..] } else { &[] }].concat();
    [head, body.chunks(128).collect::<Vec<_>>().join(&between[..])].concat()
}

fn command(name: &str, arguments: &[u8]) -> Vec<u8> {
    let body = [&text(name)[..], &[0], &1_f64.to_be_bytes(), arguments].concat();
    message(20, 0, &body, false)
}

fn opening(application: &str, stream: &str) -> Vec<u8> {
    let object = [b"\x03\0\x03app", &text(application)[..], b"\0\x04fpad\x01\0\0\0\x09"].concat();
    let publish = [vec![5], text(stream), text("live")].concat();
    let commands = [("connect", object), ("createStream", vec![5]), ("publish", publish)];
    let commands = commands.map(|(name, arguments)| command(name, &arguments));
    [vec![3], vec![7; 2 * 1_536], commands.concat()].concat()
}

/// What the server makes of these bytes if it accepts everybody, and what it answers.
fn served(bytes: &[u8], step: usize) -> Result<(Vec<RtmpOutput>, Vec<u8>), RtmpFailure> {
    let (mut server, mut outputs) = (RtmpServer::default(), Vec::new());
    for piece in bytes.chunks(step) {
        server.push(piece);
        while let Some(output) = server.poll()? {
            if let RtmpOutput::Publish { .. } = output {
                server.accept();
            }
            outputs.push(output);
        }
    }
    Ok((outputs, server.unsent()))
}

#[test]
fn name_and_key_are_found_wherever_a_client_cuts_the_address() {
    for (application, stream) in [("drone", "k7"), ("live/drone", "k7?a=b"), ("live", "drone/k7")] {
        let (outputs, answer) = served(&opening(application, stream), 4_096).unwrap();
        assert!(outputs == [RtmpOutput::Publish { name: "drone".into(), key: "k7".into() }]);
        assert_eq!((answer[0], &answer[1_537..3_073]), (3, &[7; 1_536][..]));
        assert!(String::from_utf8_lossy(&answer).contains("NetStream.Publish.Start"));
    }
}

#[test]
fn a_stranger_may_neither_play_nor_send_much() {
    let greeted = |more: Vec<u8>| served(&[vec![3], vec![0; 3_072], more].concat(), 512).err();
    assert_eq!(greeted(command("play", &[5])), Some(RtmpFailure::Plays));
    assert_eq!(greeted(message(9, 0, &[1; 9_000], false)), Some(RtmpFailure::TooLong));
    assert_eq!(served(b"GET / HTTP/1.1\r\n", 1).err(), Some(RtmpFailure::Garbled));
}

proptest! {
    #[test]
    fn tags_come_out_as_they_went_in(
        at_ms in prop_oneof![0_u32..100, 0xff_fff0_u32..0x100_0010],
        length in 1_usize..20_000,
        repeats_time: bool,
        step in 1_usize..3_000,
    ) {
        let body = vec![0x55; length];
        // The second has a header of type 2, which holds only its distance in time.
        let tags = [message(9, at_ms, &body, repeats_time), message(8, 5, &[1, 2], false)].concat();
        let bytes = [opening("drone", "k7"), tags, vec![0x84, 0, 0, 20, 3, 4]].concat();
        let tag = |track, at_ms, body| RtmpOutput::Tag { track, at_ms, body };
        let wanted = [tag(9, at_ms, body), tag(8, 5, vec![1, 2]), tag(8, 25, vec![3, 4])];
        prop_assert!(served(&bytes, step).unwrap().0[1..] == wanted);
    }

    #[test]
    fn whatever_follows_the_handshake_is_read_or_refused(
        changes in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..8),
        more: Vec<u8>,
    ) {
        let mut bytes = [opening("drone", "k7"), more].concat();
        changes.into_iter().for_each(|(at, byte)| *at.get_mut(&mut bytes[3_073..]) = byte);
        let _ = served(&bytes, 100);
    }
}
