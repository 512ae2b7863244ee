//! The other end of the node's SIP port, over UDP: an upper platform or a device. It shares no
//! code with the node.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::net::{SocketAddr, UdpSocket};

use md5::{Digest, Md5};

use super::{Bench, OWN};

pub(crate) fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    text.split_once(start).unwrap().1.split_once(end).unwrap().0
}

/// RFC 2617 without `qop`, in the realm of all these tests.
pub(crate) fn proof(user: &str, password: &str, nonce: &str, uri: &str) -> String {
    let md5 = |text: String| -> String {
        Md5::digest(text).iter().map(|byte| format!("{byte:02x}")).collect()
    };
    let login = md5(format!("{user}:3402000000:{password}"));
    md5(format!("{login}:{nonce}:{}", md5(format!("REGISTER:{uri}"))))
}

pub(crate) fn socket() -> (UdpSocket, SocketAddr) {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    socket.set_nonblocking(true).unwrap();
    let address = socket.local_addr().unwrap();
    (socket, address)
}

pub(crate) struct SipPeer<'a> {
    bench: &'a Bench,
    id: &'a str,
    socket: UdpSocket,
    pub(crate) address: SocketAddr,
    sequence: Cell<u32>,
    /// All that has come, so that repetitions are left out, and what no test has asked for yet.
    seen: RefCell<BTreeSet<String>>,
    unread: RefCell<Vec<String>>,
}

impl<'a> SipPeer<'a> {
    pub(crate) fn new(bench: &'a Bench, id: &'a str) -> Self {
        let (socket, address) = socket();
        socket.connect(bench.platforms.driver().unwrap().local()).unwrap();
        let (seen, unread) = (RefCell::default(), RefCell::default());
        Self { bench, id, socket, address, sequence: Cell::new(0), seen, unread }
    }

    /// The next message that holds all these texts.
    pub(crate) fn expect(&self, texts: &[&str]) -> String {
        let (mut bytes, mut unread) = ([0; 8_192], self.unread.borrow_mut());
        let is_it = |message: &String| texts.iter().all(|text| message.contains(text));
        self.bench.rig.until(&texts.join(" "), || {
            while let Ok(length) = self.socket.recv(&mut bytes) {
                let message = String::from_utf8_lossy(&bytes[..length]).into_owned();
                if self.seen.borrow_mut().insert(message.clone()) {
                    unread.push(message);
                }
            }
            unread.iter().any(is_it)
        });
        let found = unread.iter().position(is_it).unwrap();
        unread.remove(found)
    }

    pub(crate) fn answer(&self, request: &str, status: &str, headers: &str) {
        let names = ["Via:", "From:", "To:", "Call-ID:", "CSeq:"];
        let copied = request.lines().filter(|line| names.iter().any(|name| line.starts_with(name)));
        let copied: String = copied.map(|line| format!("{line}\r\n")).collect();
        let answer = format!("SIP/2.0 {status}\r\n{copied}{headers}Content-Length: 0\r\n\r\n");
        self.socket.send(answer.as_bytes()).unwrap();
    }

    /// Waits for a request, and answers it with 200.
    pub(crate) fn accept(&self, texts: &[&str]) -> String {
        let request = self.expect(texts);
        self.answer(&request, "200 OK", "");
        request
    }

    /// `dialog` has the lines To, Call-ID and CSeq. Returns the branch.
    fn send(&self, method: &str, to: &str, dialog: &str, headers: &str, body: &str) -> String {
        let (id, here, length) = (self.id, self.address, body.len());
        let branch = format!("z9hG4bK{}x", self.sequence.replace(self.sequence.get() + 1));
        let request = format!(
            "{method} sip:{to}@3402000000 SIP/2.0\r\n\
             Via: SIP/2.0/UDP {here};rport;branch={branch}\r\n\
             From: <sip:{id}@3402000000>;tag=1\r\n{dialog}Contact: <sip:{id}@{here}>\r\n\
             Max-Forwards: 70\r\n{headers}Content-Length: {length}\r\n\r\n{body}"
        );
        self.socket.send(request.as_bytes()).unwrap();
        branch
    }

    /// Returns the final response.
    pub(crate) fn request(&self, method: &str, to: &str, headers: &str, body: &str) -> String {
        let (nth, user) =
            (self.sequence.get() + 1, if method == "REGISTER" { self.id } else { to });
        let dialog =
            format!("To: <sip:{user}@3402000000>\r\nCall-ID: {nth}\r\nCSeq: {nth} {method}\r\n");
        let branch = self.send(method, to, &dialog, headers, body);
        loop {
            let response = self.expect(&[&branch]);
            if !response.starts_with("SIP/2.0 1") {
                return response;
            }
        }
    }

    /// An ACK or a BYE in the dialog that `response` has begun.
    pub(crate) fn follow(&self, response: &str, method: &str) {
        let [to, call] = ["\r\nTo: ", "Call-ID: "].map(|name| between(response, name, "\r"));
        let nth = call.parse::<u32>().unwrap() + u32::from(method != "ACK");
        let dialog = format!("To: {to}\r\nCall-ID: {call}\r\nCSeq: {nth} {method}\r\n");
        self.send(method, OWN, &dialog, "", "");
    }

    /// Returns the status of the response.
    pub(crate) fn manscdp(&self, method: &str, root: &str, about: [&str; 2], rest: &str) -> u16 {
        let [command, device] = about;
        let body = format!(
            "<?xml version=\"1.0\"?><{root}><CmdType>{command}</CmdType><SN>77</SN>\
             <DeviceID>{device}</DeviceID>{rest}</{root}>"
        );
        let headers = "Content-Type: Application/MANSCDP+xml\r\nExpires: 600\r\n";
        self.request(method, OWN, headers, &body)[8..11].parse().unwrap()
    }

    pub(crate) fn invite(&self, to: &str, host: &str, medium: &str) -> String {
        let sdp = format!(
            "v=0\r\no={} 0 0 IN IP4 {host}\r\ns=Play\r\nc=IN IP4 {host}\r\nt=0 0\r\n\
             m={medium}\r\na=recvonly\r\ny=0200000017\r\n",
            self.id
        );
        self.request("INVITE", to, "Content-Type: application/sdp\r\n", &sdp)
    }
}
