//! Where a body ends in a stream whose sender's Content-Length cannot be believed. Some cameras
//! count characters instead of bytes, or count the bytes of another encoding.

use std::ops::Range;

/// An XML document names its root within so many bytes.
const PROLOG_BYTES_MAX: usize = 256;
const ROOT_NAME_BYTES_MAX: usize = 32;
/// Longer than anything that is searched for, which may have come only in part.
pub(super) const OVERLAP_BYTES: usize = 64;

pub(super) fn is_filler(byte: &u8) -> bool {
    byte.is_ascii_whitespace() || *byte == 0
}

pub(super) fn find(bytes: &[u8], wanted: &[u8]) -> Option<usize> {
    bytes.windows(wanted.len()).position(|window| window == wanted)
}

/// Where the first request line or status line begins.
pub(super) fn message_start(bytes: &[u8]) -> Option<usize> {
    let is_start = |at: &usize| {
        let rest = bytes.get(*at..).unwrap_or_default();
        let method = rest.iter().take(16).take_while(|byte| byte.is_ascii_uppercase()).count();
        let is_request = method >= 3 && rest.get(method..method + 5) == Some(b" sip:");
        is_request || rest.starts_with(b"SIP/2.0 ")
    };
    (0..bytes.len()).find(is_start)
}

/// The tag that ends a body which is an XML document.
fn closing_tag(body: &[u8]) -> Option<Vec<u8>> {
    let prolog = body.get(..PROLOG_BYTES_MAX).unwrap_or(body);
    let prolog = prolog.strip_prefix(b"\xef\xbb\xbf").unwrap_or(prolog).trim_ascii_start();
    let mut tags = prolog.strip_prefix(b"<")?.split(|byte| *byte == b'<');
    let root = tags.find(|tag| tag.first().is_some_and(u8::is_ascii_alphabetic))?;
    let length = root.iter().position(|byte| !byte.is_ascii_alphanumeric())?;
    let name = root.get(..length).filter(|name| name.len() <= ROOT_NAME_BYTES_MAX)?;
    Some([b"</", name, b">"].concat())
}

/// `declared`: where the head puts the body. Nothing before `searched` ends the message. `None`:
/// more bytes are needed.
pub(super) fn body_end(bytes: &[u8], declared: Range<usize>, searched: usize) -> Option<usize> {
    let from = |at: usize| bytes.get(at..).unwrap_or_default();
    let (body, after) = (from(declared.start), searched.max(declared.end));
    let closing = closing_tag(body);
    // Text in XML may look like a message, so there one is looked for only after the declared end.
    let after = if closing.is_some() { after } else { searched.max(declared.start) };
    let next = message_start(from(after)).map(|at| after + at);
    let Some(closing) = closing else {
        let is_prolog = body.starts_with(b"<") && body.len() < PROLOG_BYTES_MAX;
        let rest = bytes.get(declared.end..).filter(|_| !is_prolog);
        // Whole lines that begin no message are the rest of an SDP.
        let lines =
            |rest: &[u8]| rest.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
        let lines = |rest: &[u8]| if rest.iter().all(is_filler) { 0 } else { lines(rest) };
        return next.or(rest.map(|rest| declared.end + lines(rest)));
    };
    let begin = searched.max(declared.start);
    let own = bytes.get(begin..next.unwrap_or(bytes.len())).unwrap_or_default();
    let Some(end) = find(own, &closing).map(|at| begin + at + closing.len()) else { return next };
    let trailing = bytes.get(end..declared.end.min(bytes.len())).unwrap_or_default();
    Some(end + trailing.iter().take_while(|byte| is_filler(byte)).count())
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use crate::message::BodyRule;
    use crate::transport::frame::{Framed, Framer};

    const XML: &str = "<?xml version=\"1.0\"?>\r\n<Notify><Name>溢洪道 < 闸</Name></Notify>";
    const SDP: &str = "v=0\r\ns=溢洪道\r\ny=0100000001\r\n";

    fn message(body: &str, wrong_by: isize) -> String {
        let length = body.len().saturating_add_signed(wrong_by);
        format!("MESSAGE sip:1@dam SIP/2.0\r\nContent-Length: {length}\r\n\r\n{body}")
    }

    fn framer() -> Framer {
        let mut framer = Framer::default();
        framer.body = BodyRule::Rest { bytes_max: 4_096 };
        framer
    }

    fn cut(framer: &mut Framer, piece: &[u8]) -> Vec<String> {
        framer.push(piece);
        let next = || match framer.next() {
            Framed::Message(bytes) => Some(String::from_utf8_lossy(&bytes).into_owned()),
            Framed::Wait => None,
            other => panic!("{other:?}"),
        };
        std::iter::from_fn(next).collect()
    }

    #[test]
    fn the_rest_of_an_sdp_spoils_no_message() {
        let (mut framer, short, next) = (framer(), message(SDP, -6), message("", 0));
        assert_eq!(cut(&mut framer, [&*short, &*next].concat().as_bytes()), [&*short, &*next]);
        assert_eq!(cut(&mut framer, short.as_bytes()), [&*short]);
        let (declared, rest) = short.split_at(short.len() - 6);
        assert_eq!(cut(&mut framer, declared.as_bytes()), [declared]);
        assert!(cut(&mut framer, rest.as_bytes()).is_empty() && !framer.has_partial_message());
        assert_eq!(cut(&mut framer, next.as_bytes()), [&*next]);
    }

    #[test]
    fn xml_that_never_closes_ends_with_the_next_message_or_after_a_pause() {
        let (mut framer, open, next) =
            (framer(), message(&XML[..XML.len() - 3], 0), message(XML, 0));
        assert_eq!(cut(&mut framer, [&*open, &*next].concat().as_bytes()), [&*open, &*next]);
        assert!(cut(&mut framer, open.as_bytes()).is_empty() && framer.is_in_doubt());
        framer.believe_length();
        assert_eq!(cut(&mut framer, b""), [&*open]);
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        #[test]
        fn xml_comes_whole_whatever_its_length_says(
            errors in vec(-30..30_isize, 1..5),
            piece_bytes in prop_oneof![1..5_usize, 5..400_usize],
        ) {
            let sent: Vec<_> = errors.iter().map(|by| message(XML, *by)).collect();
            let (mut framer, stream) = (framer(), sent.concat());
            let pieces = stream.as_bytes().chunks(piece_bytes);
            let read: Vec<_> = pieces.flat_map(|piece| cut(&mut framer, piece)).collect();
            prop_assert_eq!(read, sent);
        }
    }
}
