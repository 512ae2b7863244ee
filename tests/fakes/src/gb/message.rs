//! SIP messages as lines and bytes, since their bodies are not UTF-8 and some are wrong on purpose.

use std::fmt::Display;

#[derive(Debug, Clone, Default)]
pub struct Sip {
    pub start: String,
    pub headers: Vec<(String, String)>,
    pub body: Vec<u8>,
}

impl Sip {
    pub fn new(start: String) -> Self {
        Self { start, ..Self::default() }
    }

    /// Refuses a message whose `Content-Length` is not that of its body.
    pub fn read(bytes: &[u8]) -> Option<Self> {
        let end = bytes.windows(4).position(|four| four == b"\r\n\r\n")?;
        let mut lines = std::str::from_utf8(&bytes[..end]).ok()?.split("\r\n");
        let mut message = Self::new(lines.next()?.to_owned());
        for line in lines {
            let (name, value) = line.split_once(':')?;
            message = message.with(name.trim(), value.trim());
        }
        message.body = bytes[end + 4..].to_vec();
        (message.get("Content-Length").parse() == Ok(message.body.len())).then_some(message)
    }

    /// Empty if there is no such header.
    pub fn get(&self, name: &str) -> &str {
        let found = self.headers.iter().find(|(key, _)| key.eq_ignore_ascii_case(name));
        found.map_or("", |(_, value)| value)
    }

    pub fn with(mut self, name: &str, value: impl Display) -> Self {
        self.headers.push((name.to_owned(), value.to_string()));
        self
    }

    pub fn carrying(self, kind: &str, body: impl Into<Vec<u8>>) -> Self {
        Self { body: body.into(), ..self.with("Content-Type", kind) }
    }

    /// The method, or `SIP/2.0` in a response.
    pub fn method(&self) -> &str {
        self.start.split(' ').next().unwrap_or_default()
    }

    /// The request's URI, or the response's code.
    pub fn target(&self) -> &str {
        self.start.split(' ').nth(1).unwrap_or_default()
    }

    pub fn code(&self) -> Option<u16> {
        self.target().parse().ok()
    }

    /// What a request shares with its copies and its responses.
    pub fn key(&self) -> String {
        format!("{} {}", self.get("Call-ID"), self.get("CSeq"))
    }

    pub fn response(&self, code: u16, tag: &str) -> Self {
        let reason = if code == 200 { "OK" } else { "Refused" };
        let copied = |name: &str| ["via", "from", "call-id", "cseq"].contains(&name);
        let mut response = Self::new(format!("SIP/2.0 {code} {reason}"));
        let headers = self.headers.iter().filter(|(name, _)| copied(&name.to_lowercase()));
        response.headers = headers.cloned().collect();
        match self.get("To") {
            to if to.contains("tag=") => response.with("To", to),
            to => response.with("To", format!("{to};tag={tag}")),
        }
    }

    /// The length is padded with blanks, as Hikvision's is, unless one was given.
    pub fn bytes(&self) -> Vec<u8> {
        let mut head = format!("{}\r\n", self.start);
        head.extend(self.headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")));
        if self.get("Content-Length").is_empty() {
            head.push_str(&format!("Content-Length: {:5}\r\n", self.body.len()));
        }
        [head.as_bytes(), b"\r\n", &self.body].concat()
    }
}
