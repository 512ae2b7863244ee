//! What `[edge]` in the node's file means, and what in it cannot work.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;

use weir_core::config::Config;
use weir_core::config::edge::{DialledEdge, GuestService};
use weir_edge::{Fingerprint, StreamKind};
use weir_model::bilingual::BilingualText;

pub(crate) const EDGES_MAX: usize = 4;

/// A key for the tunnel alone: an edge learns nothing by it that the cluster would accept.
pub(crate) fn key_file(config: &Config) -> PathBuf {
    config.data.join("edge.key")
}

/// Where this machine reaches a port of its own.
pub(crate) fn own_port(listen: SocketAddr) -> SocketAddr {
    match listen {
        SocketAddr::V4(any) if any.ip().is_unspecified() => {
            (Ipv4Addr::LOCALHOST, any.port()).into()
        }
        SocketAddr::V6(any) if any.ip().is_unspecified() => {
            (Ipv6Addr::LOCALHOST, any.port()).into()
        }
        named => named,
    }
}

/// The key of the node's file that a service rests on, and the address there.
fn listener(config: &Config, service: GuestService) -> Option<(&'static str, Option<SocketAddr>)> {
    Some(match service {
        GuestService::Position => return None,
        GuestService::Whip => ("[webrtc] listen", config.webrtc.as_ref().map(|one| one.listen)),
        GuestService::Rtmp => ("[cameras] rtmp", config.cameras.as_ref().and_then(|one| one.rtmp)),
        GuestService::Osmand => ("[tracking] osmand", config.tracking.osmand),
        GuestService::Jt808 => ("[tracking] jt808", config.tracking.jt808),
    })
}

/// The node's own port to which streams of this kind are passed. `None`: they are not.
pub(crate) fn plain_port(config: &Config, kind: StreamKind) -> Option<SocketAddr> {
    let service = match kind {
        StreamKind::Http => return None,
        StreamKind::Rtmp => GuestService::Rtmp,
        StreamKind::Osmand => GuestService::Osmand,
        StreamKind::Jt808 => GuestService::Jt808,
    };
    listener(config, *config.edge.allow.get(&service)?)?.1.map(own_port)
}

fn fault(zh: String, en: String) -> BilingualText {
    BilingualText { zh: format!("[edge]：{zh}"), en: format!("[edge]: {en}") }
}

/// The fingerprint of the `nth` edge of the file, or why it is not dialled.
pub(crate) fn dialled(
    config: &Config,
    nth: usize,
    edge: &DialledEdge,
) -> Result<Fingerprint, BilingualText> {
    let address = &edge.address;
    let is_port = |port: &str| port.parse::<u16>().is_ok_and(|port| port != 0);
    let parts = address.rsplit_once(':');
    let is_address = parts.is_some_and(|(host, port)| {
        !host.is_empty() && !host.contains(['/', ' ']) && is_port(port)
    });
    let (zh, en) = if config.satellite.is_some() {
        (
            "卫星站点不连接边缘网关，其流量会绕过限速；请删去，改用上级中心的边缘网关".into(),
            "a satellite site dials no edge, as that would bypass its meter; remove it, and use \
             the edge of the centre above"
                .into(),
        )
    } else if !is_address {
        ("应写成 主机:端口，例如 \"10.9.0.2:7443\"".into(), "write it as \"10.9.0.2:7443\"".into())
    } else if config.edge.dial.iter().take(nth).any(|other| other.address == *address) {
        ("写了两次；请删去一处".into(), "it is named twice; remove one".into())
    } else if nth >= EDGES_MAX {
        (format!("最多 {EDGES_MAX} 个；请删去多余的"), format!("dial at most {EDGES_MAX} edges"))
    } else if let Ok(fingerprint) = edge.fingerprint.parse() {
        return Ok(fingerprint);
    } else {
        (
            "fingerprint 有误；请照抄 weir edge init 打印的 sha256:…".into(),
            "this is no fingerprint; copy the sha256:… that weir edge init printed".into(),
        )
    };
    Err(fault(format!("{address}：{zh}"), format!("{address}: {en}")))
}

/// All that is wrong with `[edge]`. The node runs all the same, without that part.
pub fn faults(config: &Config) -> Vec<BilingualText> {
    let edges = config.edge.dial.iter().enumerate();
    let edges = edges.filter_map(|(nth, edge)| dialled(config, nth, edge).err());
    let services = config.edge.allow.iter().filter_map(|service| {
        let (name, (key, None)) = (service.name(), listener(config, *service)?) else {
            return None;
        };
        Some(fault(
            format!(
                "allow 中的 {name} 需要 {key}；请补上，只供边缘网关使用时可写 127.0.0.1 的端口"
            ),
            format!("{name} in allow needs {key}; set it, to 127.0.0.1 if only the edge uses it"),
        ))
    });
    edges.chain(services).collect()
}
