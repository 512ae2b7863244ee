//! Lines to other networks: the account that a site has with a carrier, a gateway or the exchange
//! that Weir takes over from. Each has a number of its own in the site's plan, by which calls,
//! rights and the journal know it; a line without a server registers here like a telephone. It
//! says which calls a line takes and what numbers mean on it; it knows neither whether the line
//! works nor its password.

use core::net::{IpAddr, Ipv4Addr, SocketAddrV4};
use core::str::FromStr;

use serde::{Deserialize, Serialize};

use super::keyword::words;
use super::numbering::{INTERNATIONAL, NATIONAL, Numbering, is_number};
use super::record::Directory;
use super::resource::Resource;
use super::{ExtensionKind, ExtensionRecord};
use crate::id::{Extension, ResourceName, SiteId};

/// Calls that a line takes where nothing is said.
const CALLS_DEFAULT: u32 = 30;
/// Port of SIP.
const SIP_PORT: u16 = 5_060;
const DNS_PORT: u16 = 53;
/// A local number without its area code has at least so many digits.
const LOCAL_DIGITS_MIN: usize = 7;
/// A whole number has at least so many digits behind its country code.
const NATIONAL_DIGITS_MIN: usize = 10;

words! {
    TrunkTransport {
        Udp = "udp", "UDP";
        Tcp = "tcp", "TCP";
    }
}

words! {
    /// Where the number shown outside stands.
    TrunkIdentity {
        /// P-Asserted-Identity (RFC 3325), as carriers and IMS want it.
        Asserted = "asserted", "P-Asserted-Identity";
        /// P-Preferred-Identity, for who lets the network choose.
        Preferred = "preferred", "P-Preferred-Identity";
        /// In From alone.
        From = "from", "From";
    }
}

words! {
    /// How numbers of other networks are written on the line.
    TrunkFormat {
        /// As people of the country dial them: `051688123456`.
        National = "national", "国内格式";
        /// E.164: `+8651688123456`.
        International = "international", "国际格式";
    }
}

/// Numbers that the carrier leads here, and what they mean within the site.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DirectNumbers {
    /// The first of them outside, and within.
    pub outside: String,
    pub inside: String,
    #[serde(default = "one")]
    pub count: u32,
}

fn one() -> u32 {
    1
}

/// Kind `trunk`, under the line's number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Trunk {
    pub name: String,
    /// `host` or `host:port`, tried in this order. None: the line registers here.
    pub servers: Vec<String>,
    pub transport: TrunkTransport,
    /// Weir registers there with this name; its password is kept at the site's nodes.
    pub account: Option<String>,
    /// The name that goes with the password, where that is not `account`: an IMS's private
    /// identity.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub auth_user: Option<String>,
    /// The carrier's own name server, asked for `servers` in place of the system's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dns: Option<String>,
    /// Stands behind the `@` where that is not the first server.
    pub domain: Option<String>,
    /// Where calls come from beside the servers: `10.9.0.12` or `10.9.0.0/24`.
    pub peers: Vec<String>,
    /// Shown outside for telephones that have no number there.
    pub shown: Option<String>,
    /// Nobody outside sees who calls.
    pub hidden: bool,
    /// A caller from outside who is led outside again is shown with the line's number.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    pub own_number_only: bool,
    pub identity: TrunkIdentity,
    pub format: TrunkFormat,
    /// Dialled before every number outside.
    pub prefix: String,
    pub numbers: Vec<DirectNumbers>,
    /// Where calls to all other numbers lead.
    pub other_numbers: Option<String>,
    /// Calls at once, both ways together.
    pub calls_max: u32,
    /// How many of `calls_max` are kept from office calls in emergency mode; `None`: a quarter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reserved: Option<u32>,
    /// Cheaper lines are taken first.
    pub cost: u32,
    /// Numbers that begin so are not called through it.
    pub blocked: Vec<String>,
    /// Other sites may call through it when they have no line that works.
    pub shared: bool,
    /// Another exchange of the bureau: these numbers are reached through it unless their
    /// telephone is registered here. `5100-5199`
    pub extensions: Vec<String>,
    /// All of them are, whoever is registered here.
    pub back: bool,
}

impl Default for Trunk {
    fn default() -> Self {
        Self {
            name: String::new(),
            servers: Vec::new(),
            transport: TrunkTransport::Udp,
            account: None,
            auth_user: None,
            dns: None,
            domain: None,
            peers: Vec::new(),
            shown: None,
            hidden: false,
            own_number_only: false,
            identity: TrunkIdentity::Asserted,
            format: TrunkFormat::National,
            prefix: String::new(),
            numbers: Vec::new(),
            other_numbers: None,
            calls_max: CALLS_DEFAULT,
            reserved: None,
            cost: 0,
            blocked: Vec::new(),
            shared: false,
            extensions: Vec::new(),
            back: false,
        }
    }
}

/// One address, or all that begin with the same bits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AddressRange {
    first: IpAddr,
    bits: u8,
}

impl FromStr for AddressRange {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (address, bits) = match text.trim().split_once('/') {
            Some((address, bits)) => (address, Some(bits.parse::<u8>().map_err(|_| ())?)),
            None => (text.trim(), None),
        };
        let first: IpAddr = address.parse().map_err(|_| ())?;
        let most = if first.is_ipv4() { 32 } else { 128 };
        let bits = bits.unwrap_or(most);
        // A line that everybody is on would let everybody in.
        (1..=most).contains(&bits).then_some(Self { first, bits }).ok_or(())
    }
}

impl AddressRange {
    pub fn contains(&self, address: IpAddr) -> bool {
        let bits = |address: IpAddr| match address.to_canonical() {
            IpAddr::V4(ip) => (u128::from(ip.to_bits()) << 96, true),
            IpAddr::V6(ip) => (ip.to_bits(), false),
        };
        let ((ours, is_v4), (theirs, also_v4)) = (bits(self.first), bits(address));
        let shift = 128 - u32::from(self.bits.clamp(1, 128));
        is_v4 == also_v4 && ours >> shift == theirs >> shift
    }
}

/// `host` or `host:port`; an IPv6 address with a port stands in brackets.
pub fn host_and_port(server: &str) -> Option<(String, u16)> {
    let server = server.trim();
    if let Ok(ip) = server.trim_matches(['[', ']']).parse::<IpAddr>() {
        return Some((ip.to_string(), SIP_PORT));
    }
    let (host, port) = match server.rsplit_once(':') {
        Some((host, port)) => (host, port.parse().ok().filter(|port| *port > 0)?),
        None => (server, SIP_PORT),
    };
    let host = host.trim_matches(['[', ']']);
    let is_name = |host: &str| {
        let letter = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'.' | b'_');
        (1..=253).contains(&host.len()) && host.bytes().all(letter) && !host.starts_with('.')
    };
    (host.parse::<IpAddr>().is_ok() || is_name(host)).then(|| (host.to_ascii_lowercase(), port))
}

/// `5100-5199`, or one number.
pub(super) fn range(text: &str) -> Option<(&str, &str)> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let (first, last) = (first.trim(), last.trim());
    let fits = is_number(first) && is_number(last) && first.len() == last.len() && first <= last;
    (fits && (2..=16).contains(&first.len())).then_some((first, last))
}

/// `first` and so many further, with as many digits.
pub(super) fn further(first: &str, by: u64) -> Option<String> {
    let width = first.len();
    let number = first.parse::<u64>().ok()?.checked_add(by)?;
    Some(format!("{number:0width$}")).filter(|number| number.len() == width)
}

/// How far `number` is behind `first`, where both have as many digits.
fn behind(first: &str, number: &str) -> Option<u64> {
    let same = first.len() == number.len() && is_number(number);
    number.parse::<u64>().ok().filter(|_| same)?.checked_sub(first.parse().ok()?)
}

impl Trunk {
    pub(super) const KIND: &'static str = "trunk";
    pub(super) const VERSION: u16 = 1;

    pub(super) fn resource_name(number: &Extension) -> Option<ResourceName> {
        ResourceName::new(format!("{}/{number}", Self::KIND)).ok()
    }

    pub fn resource(&self, number: &Extension) -> Option<Resource> {
        let body = serde_json::to_string(self).ok()?;
        Some(Resource { name: Self::resource_name(number)?, version: Self::VERSION, body })
    }

    /// Whether it leads to another exchange of the bureau, whose people are our own.
    pub fn is_exchange(&self) -> bool {
        !self.extensions.is_empty()
    }

    /// Whether a number of the bureau belongs to the exchange behind it.
    pub fn has_extension(&self, number: &str) -> bool {
        let within = |(first, last): (&str, &str)| {
            number.len() == first.len() && is_number(number) && (first..=last).contains(&number)
        };
        self.extensions.iter().filter_map(|text| range(text)).any(within)
    }

    /// Whether a number outside may be called through it.
    pub fn takes(&self, numbering: &Numbering, number: &str) -> bool {
        let national = numbering.read(number).map_or_else(|| number.to_owned(), |n| n.national);
        !self.blocked.iter().any(|start| {
            let start = numbering.read(start).map_or_else(|| start.clone(), |n| n.national);
            national.starts_with(&start)
        })
    }

    /// What a number that the carrier calls means within the site, if it is one of `numbers`.
    pub fn inside(&self, numbering: &Numbering, called: &str) -> Option<String> {
        let called = numbering.one_form(called);
        self.numbers.iter().find_map(|entry| {
            let by = behind(&numbering.one_form(&entry.outside), &called)?;
            (by < u64::from(entry.count)).then(|| further(&entry.inside, by))?
        })
    }

    /// The line's number that a carrier means by `called`, as the directory writes it. Carriers
    /// leave out the `+`, the `0` before the area code, or the area code.
    pub fn own_number(&self, numbering: &Numbering, called: &str) -> Option<String> {
        let whole = numbering.with_plus(called);
        let forms = [whole, format!("{NATIONAL}{called}")];
        if let Some(direct) = forms.iter().find(|one| self.inside(numbering, one).is_some()) {
            return Some(direct.clone());
        }
        let accounts = [&self.account, &self.auth_user].into_iter().flatten();
        let accounts = accounts.filter_map(|account| account.split('@').next());
        let own = self.shown.as_deref().into_iter().chain(accounts);
        own.map(|own| numbering.one_form(&numbering.with_plus(own))).find(|own| {
            let is_local = called.len() >= LOCAL_DIGITS_MIN && own.ends_with(called);
            is_local || forms.iter().any(|form| numbering.is_same(own, form))
        })
    }

    /// Where `dns` is asked. `None`: the system's name servers are, or it is no address.
    pub fn name_server(&self) -> Option<SocketAddrV4> {
        let text = self.dns.as_deref()?.trim();
        let bare = || text.parse::<Ipv4Addr>().ok().map(|ip| SocketAddrV4::new(ip, DNS_PORT));
        text.parse::<SocketAddrV4>().ok().or_else(bare).filter(|at| at.port() > 0)
    }

    /// The number that somebody outside sees when `from` calls. `None`: there is none to show.
    pub fn shown_for(&self, from: &str) -> Option<String> {
        if self.is_exchange() {
            return Some(from.to_owned());
        }
        let own = self.numbers.iter().find_map(|entry| {
            let by = behind(&entry.inside, from)?;
            let plain = super::number::plain(&entry.outside);
            (by < u64::from(entry.count)).then(|| further(&plain, by))?
        });
        own.or_else(|| self.shown.clone())
    }

    /// What is dialled on the line for a number. Emergency and service numbers are short
    /// everywhere.
    pub fn written(&self, numbering: &Numbering, number: &str) -> String {
        match self.has_extension(number) {
            true => number.to_owned(),
            false => format!("{}{}", self.prefix, self.formatted(numbering, number)),
        }
    }

    /// A number outside in the line's form.
    pub fn formatted(&self, numbering: &Numbering, number: &str) -> String {
        match (numbering.read(number), self.format) {
            (None, _) => number.to_owned(),
            (Some(known), TrunkFormat::National) => numbering.one_form(&known.national),
            (Some(known), TrunkFormat::International) => numbering.international(&known.national),
        }
    }
}

impl Numbering {
    /// Adds the `+` that an IMS leaves out before this country's code.
    pub fn with_plus(&self, number: &str) -> String {
        let rest = number.strip_prefix(self.country());
        match rest.is_some_and(|rest| rest.len() >= NATIONAL_DIGITS_MIN && is_number(rest)) {
            true => format!("+{number}"),
            false => number.to_owned(),
        }
    }

    /// A number outside as the whole world dials it; what has no such form stays.
    pub fn international(&self, national: &str) -> String {
        if let Some(abroad) = national.strip_prefix(INTERNATIONAL) {
            return format!("+{abroad}");
        }
        let full = self.one_form(national);
        let area = full.strip_prefix(NATIONAL).filter(|rest| is_number(rest) && rest.len() >= 8);
        match area.or(Some(full.as_str()).filter(|bare| self.is_mobile(bare))) {
            Some(rest) => format!("+{}{rest}", self.country()),
            None => national.to_owned(),
        }
    }
}

impl Directory {
    /// What the directory says of a line; the defaults of one that only registers here.
    pub fn trunk(&self, number: &Extension) -> Trunk {
        let of = Trunk::resource_name(number).and_then(|name| self.resources.get(&name));
        of.and_then(|one| serde_json::from_str(&one.body).ok()).unwrap_or_default()
    }

    /// The lines of a site, the cheapest first, and those to other exchanges last.
    pub fn trunks_of(&self, site: &SiteId) -> Vec<(&ExtensionRecord, Trunk)> {
        let of_site = self.extensions.values().filter(|one| one.site == *site);
        let lines = of_site.filter(|one| one.kind == ExtensionKind::Trunk);
        let mut lines: Vec<_> = lines.map(|one| (one, self.trunk(&one.number))).collect();
        lines.sort_by_key(|(_, trunk)| (trunk.is_exchange(), trunk.cost));
        lines
    }

    /// The line to another exchange of the bureau that has this number.
    pub fn exchange_of(&self, number: &str) -> Option<&ExtensionRecord> {
        self.resources_of_kind(Trunk::KIND).find_map(|one| {
            let trunk = serde_json::from_str::<Trunk>(&one.body).ok()?;
            let line = self.extensions.get(one.name.id())?;
            (line.kind == ExtensionKind::Trunk && trunk.has_extension(number)).then_some(line)
        })
    }

    /// Sites whose lines others may use for this number, the cheapest first.
    pub fn sites_with_lines(
        &self,
        numbering: &Numbering,
        but: &SiteId,
        number: &str,
    ) -> Vec<SiteId> {
        let mut open: Vec<(u32, &SiteId)> = self
            .resources
            .values()
            .filter(|one| one.name.kind() == Trunk::KIND)
            .filter_map(|one| {
                let trunk = serde_json::from_str::<Trunk>(&one.body).ok()?;
                let line = self.extensions.get(one.name.id())?;
                let fits = trunk.shared && trunk.takes(numbering, number);
                (fits && line.site != *but).then_some((trunk.cost, &line.site))
            })
            .collect();
        open.sort();
        let mut sites: Vec<SiteId> = Vec::new();
        for (_, site) in open {
            if !sites.contains(site) {
                sites.push(site.clone());
            }
        }
        sites
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::directory::fault::Findings;

    fn numbering() -> Numbering {
        Numbering::new("86", "0516").unwrap()
    }

    fn carrier() -> Trunk {
        let numbers = [("051688123400", "5000", 1), ("0516 8812 3401", "5101", 99)];
        let numbers = numbers.map(|(outside, inside, count)| DirectNumbers {
            outside: outside.into(),
            inside: inside.into(),
            count,
        });
        let (shown, blocked) = (Some("051688123400".into()), vec!["00".into(), "168".into()]);
        Trunk { numbers: numbers.into(), shown, blocked, ..Trunk::default() }
    }

    #[test]
    fn a_direct_number_leads_to_its_telephone_however_the_carrier_writes_it() {
        let (line, numbering) = (carrier(), numbering());
        for (called, inside) in [
            ("051688123400", Some("5000")),
            ("+8651688123402", Some("5102")),
            ("88123499", Some("5199")),
            ("86 516 8812 3401", None),
            ("051688123500", None),
            ("88123399", None),
        ] {
            assert_eq!(line.inside(&numbering, called).as_deref(), inside, "{called}");
        }
    }

    #[test]
    fn a_line_knows_its_own_numbers_however_the_carrier_writes_them() {
        let account = Some("+8651655550200@ims.example.cn".into());
        let (line, numbering) = (Trunk { account, ..carrier() }, Numbering::default());
        for called in ["051655550200", "+8651655550200", "8651655550200", "51655550200", "55550200"]
        {
            let own = line.own_number(&numbering, called);
            assert_eq!(own.as_deref(), Some("051655550200"), "{called}");
        }
        for called in ["8651688123402", "51688123402"] {
            let own = line.own_number(&numbering, called).unwrap();
            assert_eq!(line.inside(&numbering, &own).as_deref(), Some("5102"), "{called}");
        }
        for other in ["051655550201", "0200", "+8651755550200", ""] {
            assert_eq!(line.own_number(&numbering, other), None, "{other}");
        }
    }

    #[test]
    fn a_wrong_name_server_or_private_identity_is_named() {
        let faults = |dns: &str, account: Option<&str>, auth_user: &str| {
            let trunk = Trunk {
                servers: vec!["ims.example.cn".into()],
                dns: Some(dns.into()),
                account: account.map(Into::into),
                auth_user: Some(auth_user.into()),
                ..Trunk::default()
            };
            let mut problems = Vec::new();
            let at = super::super::RecordRef::Extension("5290".parse().unwrap());
            trunk.check(&mut Findings::new(at, &mut problems));
            problems.len()
        };
        assert_eq!(faults("10.9.0.53", Some("+86516"), "86516@ims.example.cn"), 0);
        assert_eq!(faults("10.9.0.53:5353", Some("+86516"), "86516"), 0);
        assert_eq!(faults("dns.example.cn", Some("+86516"), "86516"), 1);
        assert_eq!(faults("10.9.0.53", None, "86516"), 1);
        assert_eq!(faults("10.9.0.53", Some("+86516"), "86\"516"), 1);
    }

    #[test]
    fn others_see_a_number_that_can_be_called_back() {
        let line = carrier();
        assert_eq!(line.shown_for("5107").as_deref(), Some("051688123407"));
        assert_eq!(line.shown_for("5300").as_deref(), Some("051688123400"));
        assert_eq!(Trunk::default().shown_for("5300"), None);
        let exchange = Trunk { extensions: vec!["5100-5199".into()], ..Trunk::default() };
        assert_eq!(exchange.shown_for("5300").as_deref(), Some("5300"));
        assert!(exchange.has_extension("5100") && exchange.has_extension("5199"));
        assert!(!exchange.has_extension("5200") && !exchange.has_extension("51000"));
    }

    #[test]
    fn numbers_are_written_as_the_carrier_wants_them_and_short_ones_as_they_are() {
        let numbering = numbering();
        let line = Trunk { format: TrunkFormat::International, ..carrier() };
        for (number, written) in [
            ("13900000000", "+8613900000000"),
            ("051688123456", "+8651688123456"),
            ("88123456", "+8651688123456"),
            ("0085223456789", "+85223456789"),
            ("119", "119"),
            ("95598", "95598"),
            ("4008123123", "4008123123"),
        ] {
            assert_eq!(line.written(&numbering, number), written, "{number}");
        }
        let gateway = Trunk { prefix: "0".into(), ..Trunk::default() };
        assert_eq!(gateway.written(&numbering, "+86 139 0000 0000"), "013900000000");
        assert!(!line.takes(&numbering, "+44 20 7946 0958") && !line.takes(&numbering, "16812345"));
        assert!(line.takes(&numbering, "13900000000"));
    }

    #[test]
    fn calls_are_believed_from_the_networks_that_were_named() {
        let range = |text: &str| text.parse::<AddressRange>();
        let address = |text: &str| text.parse::<IpAddr>().unwrap();
        assert!(range("10.9.0.0/24").unwrap().contains(address("10.9.0.200")));
        assert!(range("10.9.0.0/24").unwrap().contains(address("::ffff:10.9.0.1")));
        assert!(!range("10.9.0.0/24").unwrap().contains(address("10.9.1.1")));
        assert!(range("10.9.0.12").unwrap().contains(address("10.9.0.12")));
        assert!(!range("10.9.0.12").unwrap().contains(address("10.9.0.13")));
        assert!(range("2001:db8::/32").unwrap().contains(address("2001:db8:1::7")));
        for wrong in ["0.0.0.0/0", "10.9.0.0/33", "carrier", "10.9.0"] {
            assert!(range(wrong).is_err(), "{wrong}");
        }
        for (server, read) in [
            ("ims.example.cn", Some(("ims.example.cn", 5_060))),
            ("10.9.0.12:5080", Some(("10.9.0.12", 5_080))),
            ("[2001:db8::7]:5080", Some(("2001:db8::7", 5_080))),
            ("2001:db8::7", Some(("2001:db8::7", 5_060))),
            ("ims example", None),
            ("10.9.0.12:0", None),
            ("", None),
        ] {
            let read = read.map(|(host, port)| (host.to_owned(), port));
            assert_eq!(host_and_port(server), read, "{server}");
        }
    }

    proptest! {
        /// Whoever is shown a number reaches by it the telephone that called.
        #[test]
        fn a_shown_number_leads_back(first in 0..900_u32, count in 1..99_u32, by in 0..99_u32) {
            let entry = DirectNumbers {
                outside: format!("05168812{:04}", first + 1_000),
                inside: format!("5{first:03}"),
                count,
            };
            let line = Trunk { numbers: vec![entry], ..Trunk::default() };
            let from = format!("5{:03}", (first + by % count).min(999));
            if let Some(shown) = line.shown_for(&from) {
                prop_assert_eq!(line.inside(&numbering(), &shown), Some(from));
            }
        }

        #[test]
        fn no_words_are_too_much_for_it(text in "\\PC{0,40}", number in "[0-9+*#]{0,20}") {
            let trunk = Trunk {
                servers: vec![text.clone()],
                peers: vec![text.clone()],
                extensions: vec![text.clone()],
                blocked: vec![text.clone()],
                prefix: text.clone(),
                numbers: vec![DirectNumbers { outside: text.clone(), inside: text, count: 7 }],
                ..Trunk::default()
            };
            let _ = (trunk.inside(&numbering(), &number), trunk.shown_for(&number));
            let _ = (trunk.written(&numbering(), &number), trunk.has_extension(&number));
            let mut problems = Vec::new();
            let at = super::super::RecordRef::Extension("5290".parse().unwrap());
            trunk.check(&mut Findings::new(at, &mut problems));
        }
    }
}
