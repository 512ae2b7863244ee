//! Bodies of several parts (RFC 5621): beside the session description come a location
//! (RFC 6442), ISUP or a picture of the caller. Finds the description and passes over
//! the rest; refuses to look into more than so many parts, or deeper than so far.

use super::SipRequest;
use super::head::{MessageHead, Name, parameter, split};
use crate::message::SDP;
use crate::message::content_type;

/// What a body may be.
pub(crate) const ACCEPT: &str = "application/sdp, multipart/mixed, multipart/alternative";
/// Most parts that are looked at, over all levels.
const PARTS_MAX: usize = 16;
/// How deep one body may lie in another.
const DEPTH_MAX: usize = 3;
const START: &[u8] = b"part\r\n";

/// The session description that came with a request; empty when none did. `None`: there is
/// something else in its place.
pub(crate) fn description(request: &SipRequest) -> Option<&[u8]> {
    let Some(typed) = request.head.first(Name::ContentType) else { return Some(&request.body) };
    if request.body.is_empty() || content_type(request) == SDP {
        return Some(&request.body);
    }
    let mut left = PARTS_MAX;
    is_multipart(typed).then(|| find(typed, &request.body, DEPTH_MAX, &mut left).unwrap_or(&[]))
}

fn is_multipart(typed: &[u8]) -> bool {
    typed.get(..10).is_some_and(|start| start.eq_ignore_ascii_case(b"multipart/"))
}

fn is_sdp(typed: &[u8]) -> bool {
    let name = typed.split(|b| *b == b';').next().unwrap_or_default().trim_ascii();
    name.eq_ignore_ascii_case(SDP.as_bytes())
}

/// The first description among the parts of `body`.
fn find<'a>(typed: &[u8], body: &'a [u8], depth: usize, left: &mut usize) -> Option<&'a [u8]> {
    let boundary = parameter(split(typed, b';').get(1..)?, "boundary")?;
    // RFC 2046 §5.1.1.
    if boundary.is_empty() || boundary.len() > 70 {
        return None;
    }
    let boundary = format!("--{boundary}");
    let mut rest = after_line(body, boundary.as_bytes())?.1;
    while *left > 0 {
        *left -= 1;
        let (part, next) = after_line(rest, boundary.as_bytes()).unwrap_or((rest, &[]));
        // Its fields are written as those of a message, which has a line before them.
        let (head, at) = MessageHead::read(&[START, part].concat())?;
        let inside = part.get(at.checked_sub(START.len())?..)?;
        match head.first(Name::ContentType) {
            Some(typed) if is_sdp(typed) => return Some(inside),
            Some(typed) if depth > 1 && is_multipart(typed) => {
                if let Some(found) = find(typed, inside, depth - 1, left) {
                    return Some(found);
                }
            }
            Some(_) | None => {}
        }
        if next.is_empty() {
            return None;
        }
        rest = next;
    }
    None
}

/// What stands before the next line that begins with `boundary`, without the line end that
/// belongs to it, and what follows that line; nothing follows the last one.
fn after_line<'a>(text: &'a [u8], boundary: &[u8]) -> Option<(&'a [u8], &'a [u8])> {
    let mut at = 0;
    loop {
        let line = text.get(at..)?;
        let end = line.iter().position(|b| *b == b'\n').map_or(line.len(), |end| end + 1);
        if let Some(more) = line.get(..end)?.strip_prefix(boundary) {
            let before = text.get(..at)?;
            let before = before.strip_suffix(b"\n").unwrap_or(before);
            let before = before.strip_suffix(b"\r").unwrap_or(before);
            let last = more.starts_with(b"--");
            if last || more.trim_ascii().is_empty() {
                return Some((before, if last { &[] } else { line.get(end..)? }));
            }
        }
        if end == 0 || end >= line.len() {
            return None;
        }
        at += end;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const OFFER: &str = "v=0\r\nm=audio 6000 RTP/AVP 8\r\n";

    fn found(typed: &str, body: &str) -> Option<String> {
        let mut left = PARTS_MAX;
        let found = find(typed.as_bytes(), body.as_bytes(), DEPTH_MAX, &mut left)?;
        Some(String::from_utf8(found.to_vec()).unwrap())
    }

    #[test]
    fn the_description_is_found_beside_a_location_before_or_after_it() {
        let location = "Content-Type: application/pidf+xml\r\nContent-ID: <a@b>\r\n\r\n<presence/>";
        let sdp = format!("Content-Type: application/sdp\r\n\r\n{OFFER}");
        for typed in ["multipart/mixed;boundary=b1", "Multipart/Mixed; boundary=\"b1\"; x=y"] {
            for parts in [[location, &sdp], [&sdp, location]] {
                let [first, second] = parts;
                let body = format!("--b1\r\n{first}\r\n--b1\r\n{second}\r\n--b1--\r\n");
                assert_eq!(found(typed, &body).as_deref(), Some(OFFER), "{body}");
                assert_eq!(
                    found(typed, &body.replace("\r\n", "\n")),
                    Some(OFFER.replace('\r', ""))
                );
                let preamble = format!("for old readers\r\n{body}epilogue");
                assert_eq!(found(typed, &preamble).as_deref(), Some(OFFER));
            }
        }
    }

    #[test]
    fn one_body_in_another_is_looked_into_and_none_without_an_end() {
        let sdp = format!("--in\r\nContent-Type: application/sdp\r\n\r\n{OFFER}\r\n--in--");
        let inner = format!("Content-Type: multipart/alternative;boundary=in\r\n\r\n{sdp}");
        let body = format!("--out\r\n\r\nplain\r\n--out\r\n{inner}\r\n--out--");
        assert_eq!(found("multipart/mixed;boundary=out", &body).as_deref(), Some(OFFER));
        assert_eq!(found("multipart/mixed;boundary=other", &body), None);
        assert_eq!(found("multipart/mixed", &body), None);
        let many = "--b\r\n\r\nx\r\n".repeat(PARTS_MAX + 1);
        let body = format!("{many}--b\r\nContent-Type: application/sdp\r\n\r\n{OFFER}\r\n--b--");
        assert_eq!(found("multipart/mixed;boundary=b", &body), None);
    }

    proptest! {
        #[test]
        fn no_bytes_are_too_much_for_it(
            typed in "multipart/mixed; ?boundary=\"?[ab-]{0,3}\"?",
            body in "(--|a|b|\r\n|\n|Content-Type: (application/sdp|multipart/x;boundary=a)){0,40}",
        ) {
            let mut left = PARTS_MAX;
            let found = find(typed.as_bytes(), body.as_bytes(), DEPTH_MAX, &mut left);
            prop_assert!(found.is_none_or(|found| found.len() <= body.len()));
        }
    }
}
