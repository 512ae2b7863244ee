//! Addresses. Behind NAT a camera names its inner address, and some name `0.0.0.0`: only path
//! and port are believed.

use core::net::Ipv4Addr;

use url::Url;
use weir_model::directory::narrow;

const ADDRESS_BYTES_MAX: usize = 1_024;
const DEVICE_PATH: &str = "/onvif/device_service";

pub(crate) fn parse(text: &str, schemes: [&str; 2]) -> Option<Url> {
    let text = Some(text).filter(|text| text.len() <= ADDRESS_BYTES_MAX)?;
    let url = Url::parse(text).ok().or_else(|| repaired(text))?;
    (schemes.contains(&url.scheme()) && url.host_str().is_some()).then_some(url)
}

/// Cameras write `192.0.2.8:80:80` and `::ffff:192.0.2.8`.
fn repaired(text: &str) -> Option<Url> {
    let (scheme, rest) = text.split_once("://")?;
    let (authority, path) = rest.split_once('/')?;
    let mut pieces = authority.rsplit('@').next()?.split(':');
    let host = pieces.find(|piece| piece.parse::<Ipv4Addr>().is_ok())?;
    Url::parse(&format!("{scheme}://{host}:{}/{path}", pieces.next().unwrap_or_default())).ok()
}

pub(crate) fn web(text: &str) -> Option<Url> {
    parse(text, ["http", "https"])
}

/// What a person typed: a host, a host and a port, or a whole address without a login.
pub(crate) fn device(typed: &str) -> Option<Url> {
    let typed = narrow(typed).replace(char::is_whitespace, "");
    let scheme = if typed.contains("://") { "" } else { "http://" };
    let whole = format!("{scheme}{typed}");
    // Only a camera's own addresses are repaired, for that would drop a login unsaid.
    let mut url = Url::parse(&whole).ok().and_then(|_| web(&whole))?;
    if url.path() == "/" {
        url.set_path(DEVICE_PATH);
    }
    (url.username().is_empty() && url.password().is_none()).then_some(url)
}

/// Where a service is reached. `own` is how the camera names the service that we reach at
/// `device`: a service on that same port is behind the same forwarded port.
pub(crate) fn service(device: &Url, own: &str, named: &str) -> Option<Url> {
    let named = web(named.split_whitespace().next()?)?;
    let own = own.split_whitespace().next().and_then(web);
    let port = named.port_or_known_default();
    let is_apart = own.is_some_and(|own| own.port_or_known_default() != port);
    let mut url = device.clone();
    url.set_path(named.path());
    url.set_query(named.query());
    if is_apart && named.scheme() == device.scheme() {
        url.set_port(port).ok()?;
    }
    Some(url)
}

/// The same port and path on `host`, without a login.
pub(crate) fn on_host(mut url: Url, host: &str) -> Option<Url> {
    url.set_host(Some(host)).ok()?;
    url.set_password(None).ok()?;
    url.set_username("").ok()?;
    Some(url)
}
