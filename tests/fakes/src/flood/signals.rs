//! SIP by the thousand: registrations with wrong credentials, INVITEs to numbers that
//! may be there, and bytes that are nothing at all.

use std::net::{IpAddr, SocketAddr, UdpSocket};

use anyhow::{Context, Result};
use weir_fakes::sip::dice::Dice;

use crate::tally::SipMetrics;
use crate::{Wish, paced};

/// What one address of the flooder has.
struct Mouth {
    socket: UdpSocket,
    here: SocketAddr,
    /// The nonce of the newest challenge.
    nonce: Option<String>,
    count: u32,
}

fn mouths(from: &[IpAddr]) -> Result<Vec<Mouth>> {
    let mouth = |ip: &IpAddr| {
        let socket = UdpSocket::bind((*ip, 0)).with_context(|| format!("no socket at {ip}"))?;
        socket.set_nonblocking(true)?;
        let here = socket.local_addr()?;
        Ok(Mouth { socket, here, nonce: None, count: 0 })
    };
    from.iter().map(mouth).collect()
}

/// The text between `start` and the next quote.
fn quoted(text: &str, start: &str) -> Option<String> {
    let rest = text.split_once(start)?.1;
    Some(rest.split('"').next()?.to_owned())
}

impl Mouth {
    fn listen(&mut self, tally: &mut SipMetrics) {
        let mut bytes = [0; 4_096];
        while let Ok(length) = self.socket.recv(&mut bytes) {
            let text = String::from_utf8_lossy(&bytes[..length]);
            let code = text.strip_prefix("SIP/2.0 ").and_then(|rest| rest.get(..3));
            tally.answered(code.unwrap_or("other"));
            if let Some(nonce) = quoted(&text, "nonce=\"") {
                (self.nonce, self.count) = (Some(nonce), 0);
            }
        }
    }

    fn say(&self, bytes: &[u8], to: SocketAddr, tally: &mut SipMetrics) -> Result<()> {
        // A host that takes no more: the next one, then.
        let _ = self.socket.send_to(bytes, to);
        tally.sent()
    }
}

/// A new password guessed each time, as soon as there is a challenge to answer.
pub(crate) fn registers(wish: &Wish, tally: &mut SipMetrics) -> Result<()> {
    let mut mouths = mouths(&wish.from)?;
    let (all, to) = (mouths.len(), wish.to);
    paced(wish, |number| {
        let mouth = &mut mouths[number as usize % all];
        mouth.listen(tally);
        let extension = 5_001 + number % 400;
        let own = format!("sip:{extension}@{to}");
        let mut more = String::new();
        if let Some(nonce) = &mouth.nonce {
            mouth.count += 1;
            more = format!(
                "Authorization: Digest username=\"{extension}\", realm=\"weir\", \
                 nonce=\"{nonce}\", uri=\"sip:{to}\", response=\"{number:032x}\", \
                 algorithm=MD5, qop=auth, nc={:08x}, cnonce=\"flood\"\r\n",
                mouth.count
            );
        }
        let here = mouth.here;
        let text = format!(
            "REGISTER sip:{to} SIP/2.0\r\nVia: SIP/2.0/UDP {here};rport;branch=z9hG4bKf{number}\
             \r\nMax-Forwards: 70\r\nFrom: <{own}>;tag=f{number}\r\nTo: <{own}>\r\n\
             Call-ID: f{number}@{here}\r\nCSeq: 1 REGISTER\r\nContact: <sip:{extension}@{here}>\
             \r\nExpires: 3600\r\n{more}Content-Length: 0\r\n\r\n"
        );
        mouth.say(text.as_bytes(), to, tally)
    })?;
    mouths.iter_mut().for_each(|mouth| mouth.listen(tally));
    Ok(())
}

/// As scanners do: who is there, and may I call out through you?
pub(crate) fn scans(wish: &Wish, tally: &mut SipMetrics) -> Result<()> {
    let mut mouths = mouths(&wish.from)?;
    let (all, to) = (mouths.len(), wish.to);
    let prefixes = ["", "9", "00", "900", "+", "112"];
    paced(wish, |number| {
        let mouth = &mut mouths[number as usize % all];
        mouth.listen(tally);
        let prefix = prefixes[number as usize % prefixes.len()];
        let (here, dialled) = (mouth.here, format!("{prefix}{}", 5_000 + number % 1_000));
        let body = format!(
            "v=0\r\no=sipvicious 1 1 IN IP4 {0}\r\ns=-\r\nc=IN IP4 {0}\r\nt=0 0\r\n\
             m=audio {1} RTP/AVP 8\r\n",
            here.ip(),
            here.port()
        );
        let text = format!(
            "INVITE sip:{dialled}@{to} SIP/2.0\r\nVia: SIP/2.0/UDP {here};rport;\
             branch=z9hG4bKs{number}\r\nMax-Forwards: 70\r\nFrom: \"sipvicious\" \
             <sip:100@{to}>;tag=s{number}\r\nTo: <sip:{dialled}@{to}>\r\n\
             Call-ID: s{number}@{here}\r\nCSeq: 1 INVITE\r\nContact: <sip:100@{here}>\r\n\
             User-Agent: friendly-scanner\r\nContent-Type: application/sdp\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        mouth.say(text.as_bytes(), to, tally)
    })?;
    mouths.iter_mut().for_each(|mouth| mouth.listen(tally));
    Ok(())
}

/// One datagram that is no SIP, or hardly.
fn nonsense(number: u32, dice: &mut Dice) -> Vec<u8> {
    let line = "OPTIONS sip:x@y SIP/2.0\r\nVia: SIP/2.0/UDP 1.2.3.4;branch=z9hG4bK1\r\n";
    match number % 6 {
        // Bytes by chance.
        0 => (0..200).map(|_| dice.number().to_be_bytes()[0]).collect(),
        // One header that does not end.
        1 => [line.as_bytes(), b"Subject: ", &vec![b'a'; 60_000]].concat(),
        // A thousand headers.
        2 => {
            let headers = "Via: SIP/2.0/UDP 1.2.3.4;branch=z\r\n".repeat(1_000);
            format!("{line}{headers}\r\n").into()
        }
        // A length that is a lie.
        3 => format!("{line}CSeq: 1 OPTIONS\r\nContent-Length: 4294967296\r\n\r\n").into(),
        // Cut in the middle.
        4 => line.as_bytes()[..40].to_vec(),
        // An answer to nothing.
        _ => "SIP/2.0 200 OK\r\nVia: SIP/2.0/UDP 1.1.1.1;branch=z9hG4bKx\r\n\
              From: <sip:a@b>;tag=1\r\nTo: <sip:c@d>;tag=2\r\nCall-ID: none\r\n\
              CSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n"
            .into(),
    }
}

pub(crate) fn broken(wish: &Wish, tally: &mut SipMetrics) -> Result<()> {
    let mut mouths = mouths(&wish.from)?;
    let (all, to) = (mouths.len(), wish.to);
    let mut dice = Dice::new(7, "flood");
    paced(wish, |number| {
        let mouth = &mut mouths[number as usize % all];
        mouth.listen(tally);
        mouth.say(&nonsense(number, &mut dice), to, tally)
    })
}
