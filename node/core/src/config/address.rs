//! Addresses of the node's file beside those that this machine has, and what to tell a person
//! where nothing can listen. Nothing is sent.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use weir_model::cluster::refusal::BilingualText;

/// Whether the machine has this address. A port of its own choice disturbs nobody.
pub fn is_here(ip: IpAddr) -> bool {
    let bound = UdpSocket::bind(SocketAddr::new(ip, 0));
    !matches!(bound, Err(error) if error.kind() == ErrorKind::AddrNotAvailable)
}

/// The address from which this machine would speak to another.
///
/// # Errors
/// When no way leads there.
pub fn towards(other: SocketAddr) -> io::Result<IpAddr> {
    let any: IpAddr = match other {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let socket = UdpSocket::bind(SocketAddr::new(any, 0))?;
    // Only looks up the route.
    socket.connect(other)?;
    Ok(socket.local_addr()?.ip())
}

/// What to do where `key` of the node's file names an address at which nothing can listen.
pub fn unable(key: &str, at: SocketAddr, error: &io::Error) -> BilingualText {
    match error.kind() {
        ErrorKind::AddrInUse => BilingualText {
            zh: format!(
                "{key} 所写的 {at} 已被其他程序占用；用 ss -lntup 查看是哪个程序，停掉它，或换一个端口"
            ),
            en: format!(
                "another program has {at}, which {key} names; ss -lntup shows which one: stop it, \
                 or write another port"
            ),
        },
        ErrorKind::AddrNotAvailable => lacking(key, at),
        ErrorKind::PermissionDenied => BilingualText {
            zh: format!("{key}：无权使用 {at}；请换用 1024 以上的端口，例如 8443"),
            en: format!("{key}: {at} is not allowed; write a port above 1024, such as 8443"),
        },
        _ => BilingualText {
            zh: format!(
                "{key}：无法监听 {at}（{error}）；请检查地址和端口，例如 \"10.3.0.2:7100\""
            ),
            en: format!(
                "{key}: cannot listen at {at} ({error}); check address and port, such as \
                 \"10.3.0.2:7100\""
            ),
        },
    }
}

/// The machine has no such address.
pub fn lacking(key: &str, at: SocketAddr) -> BilingualText {
    let ip = at.ip();
    BilingualText {
        zh: format!("{key} 所写的 {ip} 不是本机地址；用 ip address 查看，写上其中一个"),
        en: format!(
            "{key} names {ip}, which this machine has not got; see ip address, write one of those"
        ),
    }
}

/// `listen` is every address of the machine, and `advertise` names none of them.
pub fn unnamed(at: SocketAddr) -> BilingualText {
    let (ip, port) = (at.ip(), at.port());
    BilingualText {
        zh: format!(
            "listen 写的是 {ip}，其他节点不知道该连哪个地址；请写本机地址，或另用 advertise = \
             [\"10.3.0.2:{port}\"] 写明"
        ),
        en: format!(
            "listen names {ip}, which tells other nodes no address to dial; write one of this \
             machine's, or name it in advertise = [\"10.3.0.2:{port}\"]"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Kept for documentation (RFC 5737, RFC 3849): no machine has them.
    #[test]
    fn an_address_of_another_machine_is_known_as_such() {
        for (ip, here) in
            [("192.0.2.7", false), ("2001:db8::7", false), ("127.0.0.1", true), ("0.0.0.0", true)]
        {
            assert_eq!(is_here(ip.parse().unwrap()), here, "{ip}");
        }
    }

    #[test]
    fn a_port_that_another_program_has_is_told_in_both_languages() {
        let held = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let at = held.local_addr().unwrap();
        let error = std::net::TcpListener::bind(at).unwrap_err();
        let said = unable("https", at, &error);
        for text in [said.zh, said.en] {
            assert!(text.contains(&at.to_string()) && text.contains("ss -lntup"), "{text}");
        }
    }
}
