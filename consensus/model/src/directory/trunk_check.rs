//! What is wrong with a line as somebody wrote it.

use super::Fault;
use super::fault::{Findings, fault};
use super::number::plain;
use super::numbering::is_number;
use super::trunk::{AddressRange, Trunk, further, host_and_port, range};

const SERVERS_MAX: usize = 8;
const PEERS_MAX: usize = 64;
const NUMBERS_MAX: usize = 256;
const RANGES_MAX: usize = 32;
const BLOCKED_MAX: usize = 64;
/// Most numbers of one entry.
const COUNT_MAX: u32 = 10_000;
const CALLS_MAX: u32 = 1_000;
const AUTH_USER_BYTES_MAX: usize = 256;

impl Trunk {
    pub(super) fn check(&self, found: &mut Findings<'_>) {
        if !self.name.is_empty() {
            found.label("name", &self.name);
        }
        found.at_most("servers", self.servers.len(), SERVERS_MAX);
        found.at_most("peers", self.peers.len(), PEERS_MAX);
        found.at_most("numbers", self.numbers.len(), NUMBERS_MAX);
        found.at_most("blocked", self.blocked.len(), BLOCKED_MAX);
        found.at_most("extensions", self.extensions.len(), RANGES_MAX);
        found.range("calls_max", self.calls_max, 1, CALLS_MAX);
        found.range("reserved", self.reserved.unwrap_or_default(), 0, self.calls_max);
        for (at, server) in self.servers.iter().enumerate() {
            if host_and_port(server).is_none() {
                found.add(format!("servers.{at}"), not_a_server(server));
            }
        }
        let hosts = self.domain.iter().map(|one| ("domain", one));
        for (path, domain) in hosts.filter(|(_, one)| host_and_port(one).is_none()) {
            found.add(path, not_a_server(domain));
        }
        for (at, peer) in self.peers.iter().enumerate() {
            if peer.parse::<AddressRange>().is_err() {
                let fault = fault!(
                    BadValue,
                    "{peer:?} 不是地址或网段",
                    "{peer:?} is neither an address nor a network",
                    "写成 \"10.9.0.12\" 或 \"10.9.0.0/24\"",
                    "write it as \"10.9.0.12\" or \"10.9.0.0/24\"",
                );
                found.add(format!("peers.{at}"), fault);
            }
        }
        let needs_server =
            self.account.is_some() || !self.peers.is_empty() || !self.extensions.is_empty();
        if self.servers.is_empty() && needs_server {
            let fault = fault!(
                MissingKey,
                "没有写服务器",
                "no server is named",
                "写 servers = [\"…\"]；向本站注册的网关则删去 account、peers 和 extensions",
                "write servers = [\"…\"]; for a gateway that registers here remove `account`, \
                 `peers` and `extensions`",
            );
            found.add("servers", fault);
        }
        self.check_carrier(found);
        self.check_numbers(found);
    }

    fn check_carrier(&self, found: &mut Findings<'_>) {
        if let Some(text) = self.dns.as_ref().filter(|_| self.name_server().is_none()) {
            let fault = fault!(
                BadValue,
                "{text:?} 不是 DNS 服务器的 IPv4 地址",
                "{text:?} is not the IPv4 address of a name server",
                "写成 \"10.9.0.53\"；使用系统的 DNS 则删去 dns",
                "write it as \"10.9.0.53\", or remove `dns` to use the system's",
            );
            found.add("dns", fault);
        }
        let Some(user) = &self.auth_user else { return };
        let fits = |b: u8| b.is_ascii_graphic() && !matches!(b, b'"' | b'\\');
        if !(1..=AUTH_USER_BYTES_MAX).contains(&user.len()) || !user.bytes().all(fits) {
            let fault = fault!(
                BadValue,
                "{user:?} 不能作为鉴权用户名",
                "{user:?} cannot be a name for authentication",
                "照运营商给的写，如 \"8651688123400@ims.example.cn\"",
                "write it as the carrier gave it, such as \"8651688123400@ims.example.cn\"",
            );
            found.add("auth_user", fault);
        }
        if self.account.is_none() {
            let fault = fault!(
                MissingKey,
                "写了 auth_user，却没有写 account",
                "`auth_user` is given without `account`",
                "在 account 中写注册用的号码，或删去 auth_user",
                "write the name that the line registers with in `account`, or remove `auth_user`",
            );
            found.add("account", fault);
        }
    }

    fn check_numbers(&self, found: &mut Findings<'_>) {
        for (at, entry) in self.numbers.iter().enumerate() {
            let path = format!("numbers.{at}");
            found.range(format!("{path}.count"), entry.count, 1, COUNT_MAX);
            let last = u64::from(entry.count.max(1) - 1);
            let outside = plain(&entry.outside);
            let digits = outside.strip_prefix('+').unwrap_or(&outside);
            for (key, text, digits) in
                [("outside", &entry.outside, digits), ("inside", &entry.inside, &entry.inside)]
            {
                if !is_number(digits) || digits.len() > 18 || further(digits, last).is_none() {
                    found.add(format!("{path}.{key}"), not_a_number(text));
                }
            }
        }
        let single =
            [("shown", self.shown.as_ref()), ("other_numbers", self.other_numbers.as_ref())];
        for (path, text) in single.into_iter().filter_map(|(path, text)| Some((path, text?))) {
            let plain = plain(text);
            if !is_number(plain.strip_prefix('+').unwrap_or(&plain)) {
                found.add(path, not_a_number(text));
            }
        }
        let key = |b: u8| b.is_ascii_digit() || matches!(b, b'*' | b'#' | b'+');
        if self.prefix.len() > 8 || !self.prefix.bytes().all(key) {
            found.add("prefix", not_keys(&self.prefix));
        }
        for (at, text) in self.blocked.iter().enumerate() {
            if text.is_empty() || !text.bytes().all(key) {
                found.add(format!("blocked.{at}"), not_keys(text));
            }
        }
        for (at, text) in self.extensions.iter().enumerate() {
            if range(text).is_none() {
                let fault = fault!(
                    BadValue,
                    "{text:?} 不是号码范围",
                    "{text:?} is no range of numbers",
                    "写成 \"5100-5199\"，两端位数相同",
                    "write it as \"5100-5199\", both ends with the same number of digits",
                );
                found.add(format!("extensions.{at}"), fault);
            }
        }
    }
}

fn not_a_server(text: &str) -> Fault {
    fault!(
        BadValue,
        "{text:?} 不是服务器地址",
        "{text:?} is no server",
        "写成 \"ims.example.cn\" 或 \"10.9.0.12:5060\"",
        "write it as \"ims.example.cn\" or \"10.9.0.12:5060\"",
    )
}

fn not_keys(text: &str) -> Fault {
    fault!(
        BadValue,
        "{text:?} 只能含数字、*、# 和 +",
        "{text:?} may have digits, *, # and + only",
        "写成 \"00\" 或 \"168\"",
        "write it as \"00\" or \"168\"",
    )
}

fn not_a_number(text: &str) -> Fault {
    fault!(
        BadValue,
        "{text:?} 不是电话号码",
        "{text:?} is no telephone number",
        "写成 \"0516 8812 3400\" 或 \"5101\"；一段号码的末尾须留够位数",
        "write it as \"0516 8812 3400\" or \"5101\", with a `count` that adds no digit",
    )
}
