//! Whoever types an address without `https://` speaks plain HTTP to the TLS port. They are sent to
//! the same host and port with https, and nothing else of what they sent is repeated or looked at.

use std::net::Ipv6Addr;

use tokio::io::{AsyncReadExt, AsyncWriteExt, copy, sink};
use tokio::net::TcpStream;
use weir_model::both;

/// Longest request head; a browser's is shorter.
const HEAD_BYTES: usize = 8 << 10;
/// What is still taken after the answer, so that the answer arrives.
const REST_BYTES: u64 = 64 << 10;
/// Where an address names none.
const HTTP_PORT: u16 = 80;

/// Whether a connection begins with an HTTP method; TLS begins with 0x16.
pub(crate) async fn is_spoken(stream: &TcpStream) -> bool {
    let mut first = [0];
    matches!(stream.peek(&mut first).await, Ok(1)) && first[0].is_ascii_uppercase()
}

/// Answers one request. The caller bounds the time.
pub(crate) async fn redirect(mut stream: TcpStream) -> std::io::Result<()> {
    let mut head = Vec::new();
    while head.len() < HEAD_BYTES && !head.windows(4).any(|end| end == b"\r\n\r\n") {
        if stream.read_buf(&mut head).await? == 0 {
            break;
        }
    }
    stream.write_all(answer(&head).as_bytes()).await?;
    stream.shutdown().await?;
    copy(&mut stream.take(REST_BYTES), &mut sink()).await.map(drop)
}

fn answer(head: &[u8]) -> String {
    let (status, more, body) = match str::from_utf8(head).ok().and_then(host) {
        Some((host, port)) => {
            let location = format!("Location: https://{host}:{port}/\r\n");
            ("307 Temporary Redirect", location, "")
        }
        None => {
            let body = both!("请在地址前写 https://", "write https:// before the address\n");
            ("400 Bad Request", "Content-Type: text/plain; charset=utf-8\r\n".to_owned(), body)
        }
    };
    format!(
        "HTTP/1.1 {status}\r\n{more}Cache-Control: no-store\r\nContent-Length: {}\r\n\
         Connection: close\r\n\r\n{body}",
        body.len()
    )
}

/// Name or address, and port, if there is exactly one well-formed Host.
fn host(head: &str) -> Option<(&str, u16)> {
    let (head, _) = head.split_once("\r\n\r\n")?;
    let fields = head.split("\r\n").skip(1).filter_map(|line| line.split_once(':'));
    let mut hosts = fields.filter(|(name, _)| name.eq_ignore_ascii_case("host"));
    let (Some((_, host)), None) = (hosts.next(), hosts.next()) else { return None };
    let host = host.trim_matches([' ', '\t']);
    let (name, port) = match host.rsplit_once(':') {
        Some((name, port)) if !port.contains(']') => {
            let digits = !port.is_empty() && port.bytes().all(|byte| byte.is_ascii_digit());
            (name, port.parse().ok().filter(|_| digits)?)
        }
        _ => (host, HTTP_PORT),
    };
    let v6 = name.strip_prefix('[').and_then(|name| name.strip_suffix(']'));
    let fits = match v6 {
        Some(v6) => v6.parse::<Ipv6Addr>().is_ok(),
        None => {
            (1..=253).contains(&name.len())
                && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte))
        }
    };
    fits.then_some((name, port))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_without_https_leads_to_the_same_place_with_it() {
        for (host, to) in [
            ("10.3.0.2:8443", "https://10.3.0.2:8443/"),
            ("r3.weir.example:8443", "https://r3.weir.example:8443/"),
            ("[fd00::3]:8443", "https://[fd00::3]:8443/"),
            ("[fd00::3]", "https://[fd00::3]:80/"),
        ] {
            let head = format!("GET /secret?a=1 HTTP/1.1\r\nAccept: */*\r\nhost: {host}\r\n\r\n");
            let answer = answer(head.as_bytes());
            assert!(answer.starts_with("HTTP/1.1 307 "), "{answer}");
            assert!(answer.contains(&format!("\r\nLocation: {to}\r\n")), "{answer}");
            assert!(!answer.contains("secret"), "{answer}");
        }
    }

    #[test]
    fn what_is_no_host_is_not_repeated() {
        let long = "a".repeat(254);
        for host in [
            "",
            "r3/evil",
            "user@r3",
            "r3:8443\nX: 1",
            "r3:+84",
            "r3:99999",
            "r3:",
            "[evil]:1",
            "a b",
            "堰",
            &long,
            "r3\r\nHost: r4",
        ] {
            let answer = answer(format!("GET / HTTP/1.1\r\nHost: {host}\r\n\r\n").as_bytes());
            assert!(answer.starts_with("HTTP/1.1 400 "), "{host}: {answer}");
            assert!(!answer.contains("Location"), "{host}: {answer}");
        }
        for head in
            [&b"GET / HTTP/1.1\r\n\r\n"[..], b"GET / HTTP/1.1\r\nHost: r3\r\n", b"\xff", b""]
        {
            assert!(answer(head).starts_with("HTTP/1.1 400 "), "{head:?}");
        }
    }
}
