//! As much of a device as these tests need, over UDP. It shares no code with the node.

use std::cell::{Cell, RefCell};
use std::net::UdpSocket;

use md5::{Digest, Md5};

use super::{Bench, PASSWORD, PLATFORM, RECORDER};

pub(super) struct TestDevice<'a> {
    bench: &'a Bench,
    id: &'a str,
    socket: UdpSocket,
    sequence: Cell<u32>,
    /// What the node has sent, and no test has asked for yet.
    received: RefCell<Vec<String>>,
}

fn md5(text: &str) -> String {
    Md5::digest(text).iter().map(|byte| format!("{byte:02x}")).collect()
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    text.split_once(start).unwrap().1.split_once(end).unwrap().0
}

impl<'a> TestDevice<'a> {
    pub(super) fn new(bench: &'a Bench, id: &'a str) -> Self {
        Self::at(bench, id, UdpSocket::bind("127.0.0.1:0").unwrap())
    }

    pub(super) fn into_socket(self) -> UdpSocket {
        self.socket
    }

    pub(super) fn keep_alive(&self) -> u16 {
        let fields =
            format!("<CmdType>Keepalive</CmdType><SN>1</SN><DeviceID>{}</DeviceID>", self.id);
        self.request("MESSAGE", "", &format!("<Notify>{fields}</Notify>")).1
    }

    pub(super) fn at(bench: &'a Bench, id: &'a str, socket: UdpSocket) -> Self {
        socket.connect(bench.platforms.driver().unwrap().local()).unwrap();
        socket.set_nonblocking(true).unwrap();
        Self { bench, id, socket, sequence: Cell::new(0), received: RefCell::default() }
    }

    /// The recorder, registered, and with these items as its catalogue.
    pub(super) fn recorder(bench: &'a Bench, items: &[String]) -> Self {
        let device = Self::new(bench, RECORDER);
        assert_eq!(device.register(PASSWORD, 3_600), 200);
        device.answer_catalog(items);
        device
    }

    /// The next message that holds `text`. Every request is answered with 200.
    pub(super) fn expect(&self, text: &str) -> String {
        let (mut bytes, mut all) = ([0; 8_192], self.received.borrow_mut());
        self.bench.rig.until(text, || {
            while let Ok(length) = self.socket.recv(&mut bytes) {
                let message = String::from_utf8_lossy(&bytes[..length]).into_owned();
                if !message.starts_with("SIP/2.0") {
                    self.accept(&message);
                }
                all.push(message);
            }
            all.iter().any(|one| one.contains(text))
        });
        let found = all.iter().find(|one| one.contains(text)).unwrap().clone();
        // A request may have been repeated before it was answered.
        all.retain(|one| *one != found);
        found
    }

    fn accept(&self, request: &str) {
        let names = ["Via:", "From:", "To:", "Call-ID:", "CSeq:", "Expires:"];
        let copied = request.lines().filter(|line| names.iter().any(|name| line.starts_with(name)));
        let copied: String = copied.map(|line| format!("{line}\r\n")).collect();
        let answer = format!("SIP/2.0 200 OK\r\n{copied}Content-Length: 0\r\n\r\n");
        self.socket.send(answer.as_bytes()).unwrap();
    }

    /// Returns the answer and its code.
    fn request(&self, method: &str, headers: &str, body: &str) -> (String, u16) {
        let (id, here) = (self.id, self.socket.local_addr().unwrap());
        let nth = self.sequence.replace(self.sequence.get() + 1) + 1;
        let (to, call) = if method == "REGISTER" { (id, 0) } else { (PLATFORM, nth) };
        let (port, length) = (here.port(), body.len());
        let request = format!(
            "{method} sip:{PLATFORM}@3402000000 SIP/2.0\r\n\
             Via: SIP/2.0/UDP {here};rport;branch=z9hG4bK{port}x{nth}\r\n\
             From: <sip:{id}@3402000000>;tag=1\r\nTo: <sip:{to}@3402000000>\r\n\
             Call-ID: {port}-{call}\r\nCSeq: {nth} {method}\r\nContact: <sip:{id}@{here}>\r\n\
             Max-Forwards: 70\r\nUser-Agent: IP Camera\r\n{headers}\
             Content-Length: {length}\r\n\r\n{body}"
        );
        self.socket.send(request.as_bytes()).unwrap();
        let answer = self.expect(&format!("branch=z9hG4bK{port}x{nth}"));
        let code = answer[8..11].parse().unwrap();
        (answer, code)
    }

    pub(super) fn register(&self, password: &str, expires_s: u32) -> u16 {
        let expires = format!("Expires: {expires_s}\r\n");
        let (challenge, code) = self.request("REGISTER", &expires, "");
        if code != 401 {
            return code;
        }
        let (id, uri) = (self.id, format!("sip:{PLATFORM}@3402000000"));
        let nonce = between(&challenge, "nonce=\"", "\"");
        let (user, target) = (format!("{id}:3402000000:{password}"), format!("REGISTER:{uri}"));
        let response = md5(&format!("{}:{nonce}:{}", md5(&user), md5(&target)));
        let login = format!(
            "{expires}Authorization: Digest username=\"{id}\", realm=\"3402000000\", \
             nonce=\"{nonce}\", uri=\"{uri}\", response=\"{response}\", algorithm=MD5\r\n"
        );
        self.request("REGISTER", &login, "").1
    }

    fn message(&self, root: &str, fields: &str) {
        let body = format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?><{root}>{fields}</{root}>");
        let kind = "Content-Type: Application/MANSCDP+xml\r\n";
        assert_eq!(self.request("MESSAGE", kind, &body).1, 200);
    }

    pub(super) fn notify(&self, command: &str, channel: &str, fields: &str) {
        let sn = self.sequence.get();
        let head =
            format!("<CmdType>{command}</CmdType><SN>{sn}</SN><DeviceID>{channel}</DeviceID>");
        self.message("Notify", &format!("{head}{fields}"));
    }

    /// Waits for a query, and answers it with a message for each of `parts`.
    pub(super) fn answer(&self, command: &str, parts: &[String]) {
        let query = self.expect(&format!("<CmdType>{command}<"));
        let (sn, id) = (between(&query, "<SN>", "<"), between(&query, "<DeviceID>", "<"));
        let head = format!("<CmdType>{command}</CmdType><SN>{sn}</SN><DeviceID>{id}</DeviceID>");
        parts.iter().for_each(|part| self.message("Response", &format!("{head}{part}")));
    }

    pub(super) fn answer_catalog(&self, items: &[String]) {
        let (before, total) = (self.bench.recorder()["catalog"].clone(), items.len());
        let page =
            |item| format!("<SumNum>{total}</SumNum><DeviceList Num=\"1\">{item}</DeviceList>");
        self.answer("Catalog", &items.iter().map(page).collect::<Vec<_>>());
        self.bench.rig.until("it is taken", || self.bench.recorder()["catalog"] != before);
    }
}

pub(super) fn item(id: &str, name: &str, fields: &str) -> String {
    format!("<Item><DeviceID>{id}</DeviceID><Name>{name}</Name><Status>ON</Status>{fields}</Item>")
}
