//! The edge in front of headquarters, through which a mobile gets the self-test and sends.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use weir_tests::edge::{Edge, EdgePorts, node_fingerprint};

use crate::node::{Node, Terms};
use crate::place::{OFFICER, SHIFT_LEADER};
use crate::wait::until;

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 10));
const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// `LISTEN` opens the guests' ports, and not the tunnel's.
pub(crate) fn ports(open_to: Option<IpAddr>) -> EdgePorts {
    let public = |port| SocketAddr::new(open_to.unwrap_or(HOST), port);
    EdgePorts { tunnel: SocketAddr::new(HOST, 7443), https: public(9443), webrtc: public(3478) }
}

/// Returns it with the tables by which headquarters dials it.
pub(crate) async fn init(folder: &Path, open_to: Option<IpAddr>) -> Result<(Edge, String)> {
    let edge = Edge::init(&folder.join("edge"), ports(open_to)).await?;
    let dial = edge.dial_table(edge.ports.tunnel);
    Ok((edge, format!("[edge]\nallow = [\"position\", \"whip\"]\n{dial}")))
}

pub(crate) async fn start(edge: &mut Edge, node: &Node, terms: &Terms) -> Result<()> {
    let fingerprint = node_fingerprint(node.config()).await?;
    edge.admit(node.place.site, &fingerprint, "")?;
    edge.spawn(&terms.logs.join("edge.log"))
}

pub(crate) async fn connected(node: &Node) -> Result<()> {
    until("headquarters reaches its edge", CONNECT_TIMEOUT, async || {
        let status: Value = node.api().get("/api/v1/edge").await?;
        ensure!(status["edges"][0]["state"] == "connected", "{status}");
        Ok(())
    })
    .await
}

/// Issues a field link that lasts as long as any may, sets its team a patrol so frequent that
/// a visitor sees a round missed, and returns its address.
pub(crate) async fn field_link(node: &Node) -> Result<String> {
    let site = node.place.site;
    let request =
        json!({ "site": site, "name": "抢险一组", "way": "edge", "minutes": 7 * 24 * 60 });
    let link: Value = node.api().post("/api/v1/field-links", Some(OFFICER), &request).await?;
    let patrol = json!({
        "site": site, "section": "下湾堤段", "links": [link["id"]], "interval_min": 10,
        "leader": SHIFT_LEADER,
    });
    let _set: Value = node.api().post("/api/v1/patrols", Some(OFFICER), &patrol).await?;
    Ok(link["url"].as_str().context("the field link has no address")?.to_owned())
}
