//! A telephone that may call, and whose SDP lies: about where it is, how it wants to
//! hear, and in what. One call after another, each hung up as soon as it was heard of.

use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use weir_fakes::sip::digest::{Asked, Challenge, Hash};

use crate::Wish;
use crate::tally::SipMetrics;

const ANSWER: Duration = Duration::from_secs(30);
/// How long a call that was taken stays up: sound would go where it was told to.
const STAYS: Duration = Duration::from_millis(160);

/// A name, and the description.
fn lies(here: SocketAddr, victims: &[SocketAddr]) -> Vec<(String, String)> {
    let own = here.ip().to_string();
    let one = |host: &str, port: u32, more: &str| {
        format!(
            "v=0\r\no=- 1 1 IN IP4 {host}\r\ns=-\r\nc=IN IP4 {host}\r\nt=0 0\r\n\
             m=audio {port} RTP/AVP 8\r\n{more}"
        )
    };
    let mut all: Vec<(String, String)> = [
        ("port 0", own.as_str(), 0, ""),
        ("port too large", &own, 70_000, ""),
        ("nobody", "0.0.0.0", 40_000, ""),
        ("multicast", "224.0.0.251", 5_353, ""),
        ("everybody", "255.255.255.255", 40_000, ""),
        ("ptime 0", &own, 40_000, "a=ptime:0\r\n"),
        ("ptime huge", &own, 40_000, "a=ptime:4000000000\r\na=maxptime:1\r\n"),
        ("ptime no number", &own, 40_000, "a=ptime:-x\r\n"),
        ("reports elsewhere", &own, 40_000, "a=rtcp:53 IN IP4 127.0.0.1\r\n"),
    ]
    .into_iter()
    .map(|(name, host, port, more)| (name.to_owned(), one(host, port, more)))
    .collect();
    for victim in victims {
        let lie = one(&victim.ip().to_string(), victim.port().into(), "");
        all.push((format!("victim {victim}"), lie));
    }
    let numbers: Vec<String> = (0..100).map(|n| (n % 128).to_string()).collect();
    let maps: String = (96..128).map(|n| format!("a=rtpmap:{n} nonsense-{n}/8000\r\n")).collect();
    let many =
        one(&own, 40_000, &maps).replace("AVP 8\r\n", &format!("AVP {}\r\n", numbers.join(" ")));
    all.push(("a hundred codecs".into(), many));
    let two = one(&own, 40_000, "m=audio 40002 RTP/AVP 8\r\na=rtpmap:8 PCMA/8000\r\n");
    all.push(("two of sound".into(), two));
    all.push(("no line ends".into(), one(&own, 40_000, "").replace("\r\n", " ")));
    all.push(("long".into(), one(&own, 40_000, &"a=x:y\r\n".repeat(4_000))));
    all
}

struct Liar<'a> {
    wish: &'a Wish,
    socket: UdpSocket,
    here: SocketAddr,
    calls: u32,
}

/// A header's value.
fn header<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    let named = |line: &&str| {
        line.split_once(':').is_some_and(|(one, _)| one.trim().eq_ignore_ascii_case(name))
    };
    text.lines().find(named)?.split_once(':').map(|(_, value)| value.trim())
}

impl Liar<'_> {
    fn write(&self, method: &str, cseq: u32, to: &str, more: &str, body: &str) -> String {
        let Self { wish, here, calls, .. } = self;
        let (server, number) = (wish.to, &wish.account.0);
        format!(
            "{method} sip:{}@{server} SIP/2.0\r\nVia: SIP/2.0/UDP {here};rport;\
             branch=z9hG4bKl{calls}.{cseq}\r\nMax-Forwards: 70\r\n\
             From: <sip:{number}@{server}>;tag=l{calls}\r\nTo: {to}\r\n\
             Call-ID: l{calls}@{here}\r\nCSeq: {cseq} {method}\r\n\
             Contact: <sip:{number}@{here}>\r\n{more}Content-Length: {}\r\n\r\n{body}",
            wish.callee,
            body.len()
        )
    }

    /// The final answer to what was asked last.
    fn answer(&self, tally: &mut SipMetrics) -> Result<Option<String>> {
        let (end, mut bytes) = (Instant::now() + ANSWER, vec![0; 8_192]);
        while Instant::now() < end {
            let Ok((length, _)) = self.socket.recv_from(&mut bytes) else { continue };
            let text = String::from_utf8_lossy(&bytes[..length]).into_owned();
            let own = header(&text, "call-id") == Some(&format!("l{}@{}", self.calls, self.here));
            if own && text.starts_with("SIP/2.0 ") && !text.starts_with("SIP/2.0 1") {
                return Ok(Some(text));
            }
        }
        tally.answered("silence");
        Ok(None)
    }

    fn ask(&self, text: &str, tally: &mut SipMetrics) -> Result<Option<String>> {
        self.socket.send_to(text.as_bytes(), self.wish.to)?;
        tally.sent()?;
        self.answer(tally)
    }

    fn credentials(&self, challenge: &str) -> Result<String> {
        let (number, password) = &self.wish.account;
        let value = header(challenge, "www-authenticate").context("no challenge")?;
        let asked = Challenge::read(value, Hash::Md5).context("no MD5")?;
        let uri = format!("sip:{}@{}", self.wish.callee, self.wish.to);
        let asked = asked.answer(
            Asked { number, password, method: "INVITE", uri: &uri },
            Hash::Md5,
            1,
            "lie",
        );
        Ok(format!("Authorization: {asked}\r\n"))
    }

    fn call(&mut self, name: &str, lie: &str, tally: &mut SipMetrics) -> Result<()> {
        self.calls += 1;
        let to = format!("<sip:{}@{}>", self.wish.callee, self.wish.to);
        let kind = "Content-Type: application/sdp\r\n";
        let Some(first) = self.ask(&self.write("INVITE", 1, &to, kind, lie), tally)? else {
            return Ok(());
        };
        let acknowledged = header(&first, "to").unwrap_or(&to).to_owned();
        self.socket
            .send_to(self.write("ACK", 1, &acknowledged, "", "").as_bytes(), self.wish.to)?;
        if !first.starts_with("SIP/2.0 401") {
            tally.answered(&format!("{name}: {}", first.get(8..11).unwrap_or_default()));
            return Ok(());
        }
        let more = self.credentials(&first)? + kind;
        let Some(second) = self.ask(&self.write("INVITE", 2, &to, &more, lie), tally)? else {
            tally.answered(&format!("{name}: silence"));
            return Ok(());
        };
        tally.answered(&format!("{name}: {}", second.get(8..11).unwrap_or_default()));
        let answered = header(&second, "to").unwrap_or(&to).to_owned();
        self.socket.send_to(self.write("ACK", 2, &answered, "", "").as_bytes(), self.wish.to)?;
        if second.starts_with("SIP/2.0 200") {
            std::thread::park_timeout(STAYS);
            self.ask(&self.write("BYE", 3, &answered, "", ""), tally)?;
        }
        Ok(())
    }
}

/// All of them, over and over, until the time is over.
pub(crate) fn tell(wish: &Wish, tally: &mut SipMetrics) -> Result<()> {
    let Some(ip) = wish.from.first() else { bail!("--from is missing") };
    let socket = UdpSocket::bind((*ip, 0))?;
    socket.set_read_timeout(Some(Duration::from_millis(100)))?;
    let here = socket.local_addr()?;
    let mut liar = Liar { wish, socket, here, calls: 0 };
    let began = Instant::now();
    loop {
        for (name, lie) in lies(here, &wish.aims) {
            liar.call(&name, &lie, tally)?;
        }
        // Each at least once, however short the time.
        if began.elapsed() >= wish.lasting {
            return Ok(());
        }
    }
}
