//! A byte stream cut into messages (RFC 3261 §18.3, RFC 5626 §3.5.1). Refuses
//! to wait for what is too large, and to go on where it lost its place.

use std::ops::Range;

use super::body_end::{OVERLAP_BYTES, body_end, find, is_filler, message_start};
use crate::message::head::{HEAD_BYTES_MAX, MessageHead};
use crate::message::{BodyRule, content_length};

/// What the stream holds next.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Framed {
    Message(Vec<u8>),
    /// A double line end, which is answered with a single one.
    KeepAlive,
    /// Not even its end can be told; what there is may be answered, then the
    /// connection is closed.
    Broken(Vec<u8>),
    /// More bytes are needed.
    Wait,
}

#[derive(Debug, Default)]
pub(crate) struct Framer {
    pub(crate) body: BodyRule,
    bytes: Vec<u8>,
    /// No head ends before here; after the head, no body.
    searched: usize,
    /// Where the head that was read puts its body.
    declared: Option<Range<usize>>,
    is_length_believed: bool,
    #[cfg(test)]
    pub(crate) heads_read: usize,
}

impl Framer {
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        self.bytes.extend_from_slice(bytes);
    }

    /// Whether a message has begun and not ended.
    pub(crate) fn has_partial_message(&self) -> bool {
        // Line ends between messages belong to none (RFC 3261 §7.5).
        let is_between =
            |byte: &u8| matches!(byte, b'\r' | b'\n') || (self.is_lenient() && is_filler(byte));
        !self.bytes.iter().all(is_between)
    }

    fn is_lenient(&self) -> bool {
        matches!(self.body, BodyRule::Rest { .. })
    }

    /// As many bytes have come as the head says, and the body does not look whole.
    pub(crate) fn is_in_doubt(&self) -> bool {
        self.declared.as_ref().is_some_and(|declared| declared.end <= self.bytes.len())
    }

    /// Ends the doubt about this message: no more of it has come.
    pub(crate) fn believe_length(&mut self) {
        self.is_length_believed = true;
    }

    /// Drops what is left of a body that was longer than its head said.
    fn skip_to_message(&mut self) {
        let mut skipped = 0;
        for line in self.bytes.split_inclusive(|byte| *byte == b'\n') {
            if find(line, b"SIP/2.0").is_some() {
                skipped += message_start(line).unwrap_or(0);
                break;
            }
            if !line.ends_with(b"\n") {
                break;
            }
            skipped += line.len();
        }
        self.take(skipped);
    }

    pub(crate) fn next(&mut self) -> Framed {
        // The head is read once, however small the pieces its body comes in.
        if let Some(declared) = self.declared.clone() {
            return self.body(declared);
        }
        if self.bytes.starts_with(b"\r\n\r\n") {
            self.take(4);
            return Framed::KeepAlive;
        }
        let blank = self.bytes.iter().take_while(|b| matches!(b, b'\r' | b'\n')).count();
        if blank == self.bytes.len() && blank < 4 {
            return Framed::Wait;
        }
        self.take(blank);
        if self.is_lenient() {
            self.skip_to_message();
        }
        let Some(end) = self.head_end() else {
            if self.bytes.len() <= HEAD_BYTES_MAX {
                return Framed::Wait;
            }
            return Framed::Broken(std::mem::take(&mut self.bytes));
        };
        let head = self.bytes.get(..end).unwrap_or_default();
        #[cfg(test)]
        {
            self.heads_read += 1;
        }
        let length = MessageHead::read(head).map(|(head, _)| content_length(&head));
        match length {
            // Without a length there is no body: a stream has no other end to it.
            Some(Ok(length))
                if length.unwrap_or(0) <= self.body.bytes_max() && end <= HEAD_BYTES_MAX =>
            {
                self.searched = end;
                self.body(end..end + length.unwrap_or(0))
            }
            _ => Framed::Broken(self.take(end)),
        }
    }

    fn body(&mut self, declared: Range<usize>) -> Framed {
        let is_overlong = self.bytes.len() > declared.start + self.body.bytes_max();
        let is_doubted = self.is_lenient() && !self.is_length_believed && !declared.is_empty();
        let found = is_doubted.then(|| body_end(&self.bytes, declared.clone(), self.searched));
        let is_believed = declared.end <= self.bytes.len() && (!is_doubted || is_overlong);
        let Some(end) = found.flatten().or(is_believed.then_some(declared.end)) else {
            self.searched = self.bytes.len().saturating_sub(OVERLAP_BYTES);
            self.declared = Some(declared);
            return Framed::Wait;
        };
        Framed::Message(self.take(end))
    }

    fn take(&mut self, count: usize) -> Vec<u8> {
        if count > 0 {
            (self.searched, self.declared, self.is_length_believed) = (0, None, false);
        }
        let rest = self.bytes.split_off(count.min(self.bytes.len()));
        std::mem::replace(&mut self.bytes, rest)
    }

    /// Where the body begins.
    fn head_end(&mut self) -> Option<usize> {
        let from = self.searched.saturating_sub(3);
        let mut at = from;
        while let Some(rest) = self.bytes.get(at..).filter(|rest| !rest.is_empty()) {
            let feed = at + rest.iter().position(|b| *b == b'\n')?;
            match self.bytes.get(feed + 1..) {
                Some([b'\n', ..]) => return Some(feed + 2),
                Some([b'\r', b'\n', ..]) => return Some(feed + 3),
                _ => {}
            }
            self.searched = feed;
            at = feed + 1;
        }
        None
    }
}
