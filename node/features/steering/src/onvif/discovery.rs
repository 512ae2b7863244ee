//! WS-Discovery on every IPv4 network of this node. Cameras often have a network of their own,
//! which the default route does not lead to.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use futures_util::future::join_all;
use tokio::net::UdpSocket;
use tokio::sync::Mutex;
use tokio::time::timeout;
use weir_core::clock_and_random::random_bytes;
use weir_model::directory::Directory;
use weir_model::id::{CameraId, SiteId};
use weir_model::text;
use weir_onvif::{DISCOVERY_GROUP, Discovery, FoundCamera};

use super::session::host;
use crate::failure::SteerFailure;
use crate::message::OnvifFound;

const PROBES: usize = 3;
/// A camera answers within 500 ms (WS-Discovery §2.4).
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
const NETWORKS_MAX: usize = 32;
const DATAGRAM_BYTES_MAX: usize = 65_535;

pub(crate) async fn search(
    directory: &Directory,
    site: &SiteId,
) -> Result<Vec<OnvifFound>, SteerFailure> {
    let routes = tokio::fs::read_to_string("/proc/net/fib_trie").await.unwrap_or_default();
    let found = probe(&own_addresses(&routes), DISCOVERY_GROUP.into(), PROBE_INTERVAL).await?;
    let here = directory.cameras.values().filter(|camera| camera.site == *site);
    let listed: Vec<(String, &CameraId)> =
        here.filter_map(|camera| Some((host(&camera.url)?, &camera.id))).collect();
    let answer = |FoundCamera { address, name, hardware, .. }| {
        let at = host(&address);
        let known = listed.iter().find(|(host, _)| Some(host) == at.as_ref());
        OnvifFound { address, name, hardware, camera: known.map(|(_, id)| (*id).clone()) }
    };
    Ok(found.into_iter().map(answer).collect())
}

/// From the kernel's table of routes. Without it, the default route decides.
fn own_addresses(routes: &str) -> Vec<Ipv4Addr> {
    let pairs = routes.lines().zip(routes.lines().skip(1));
    let own = pairs.filter(|(_, kind)| kind.trim() == "/32 host LOCAL");
    let mut all: BTreeSet<Ipv4Addr> =
        own.filter_map(|(leaf, _)| leaf.rsplit(' ').next()?.parse().ok()).collect();
    if all.is_empty() {
        all.insert(Ipv4Addr::UNSPECIFIED);
    }
    all.into_iter().take(NETWORKS_MAX).collect()
}

async fn probe(
    own: &[Ipv4Addr],
    to: SocketAddr,
    interval: Duration,
) -> Result<Vec<FoundCamera>, SteerFailure> {
    let discovery = Mutex::new(Discovery::new(random_bytes().map_err(SteerFailure::camera)?));
    let sent = join_all(own.iter().map(|from| probe_from(*from, to, interval, &discovery))).await;
    if let Some(Err(error)) = sent.first().filter(|_| sent.iter().all(Result::is_err)) {
        return Err(SteerFailure::camera(text!(
            "无法发出搜索（{error}）；请直接填写摄像机地址",
            "the search could not be sent ({error}); give the camera's address instead"
        )));
    }
    Ok(discovery.into_inner().found().cloned().collect())
}

/// Linux sends multicast out of the interface whose address the socket is bound to.
async fn probe_from(
    from: Ipv4Addr,
    to: SocketAddr,
    interval: Duration,
    discovery: &Mutex<Discovery>,
) -> std::io::Result<()> {
    let socket = UdpSocket::bind((from, 0)).await?;
    let (probe, mut datagram) = (discovery.lock().await.probe(), vec![0; DATAGRAM_BYTES_MAX]);
    for _ in 0..PROBES {
        socket.send_to(probe.as_bytes(), to).await?;
        let listen = async {
            while let Ok((length, sender)) = socket.recv_from(&mut datagram).await {
                discovery.lock().await.receive(sender.ip(), &datagram[..length]);
            }
        };
        let _ = timeout(interval, listen).await;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_own_address_is_taken_once_and_no_network_or_broadcast() {
        let table = "  +-- 10.1.0.0/24 2 0 2\n     |-- 10.1.0.0\n        /24 link UNICAST\n     \
                     |-- 10.1.0.5\n        /32 host LOCAL\n     |-- 10.1.0.255\n        \
                     /32 link BROADCAST\n";
        assert_eq!(own_addresses(&table.repeat(2)), [Ipv4Addr::new(10, 1, 0, 5)]);
        assert_eq!(own_addresses(""), [Ipv4Addr::UNSPECIFIED]);
    }

    #[tokio::test]
    async fn a_camera_that_misses_the_first_probe_is_found() {
        let camera = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let answering = async {
            let mut datagram = [0; 2_048];
            camera.recv_from(&mut datagram).await.unwrap();
            let (length, from) = camera.recv_from(&mut datagram).await.unwrap();
            let probe = str::from_utf8(&datagram[..length]).unwrap();
            let id = &probe[probe.find("urn:uuid:").unwrap()..][..45];
            let answer = format!(
                "<Envelope><Header><RelatesTo>{id}</RelatesTo></Header><Body><ProbeMatches>\
                 <ProbeMatch><Scopes>onvif://www.onvif.org/name/Gate</Scopes>\
                 <XAddrs>http://127.0.0.1:81/d</XAddrs></ProbeMatch></ProbeMatches></Body>\
                 </Envelope>"
            );
            camera.send_to(b"<broken", from).await.unwrap();
            camera.send_to(answer.as_bytes(), from).await.unwrap();
        };
        let (own, to) = ([Ipv4Addr::LOCALHOST], camera.local_addr().unwrap());
        let (found, ()) = tokio::join!(probe(&own, to, Duration::from_millis(100)), answering);
        let found: Vec<_> = found.unwrap().into_iter().map(|one| (one.name, one.address)).collect();
        assert_eq!(found, [("Gate".to_owned(), "http://127.0.0.1:81/d".to_owned())]);
    }
}
