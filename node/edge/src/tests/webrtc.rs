//! WebRTC packets through the edge.

use tokio::net::UdpSocket;

use super::*;
use crate::rules::stun::tests::{SUCCESS, check_for};

#[tokio::test]
async fn packets_of_any_size_pass_by_udp_once_the_node_has_answered() {
    for carrier in CARRIERS {
        let (edge, _node, tunnel) = connected(carrier, "").await;
        let session = tunnel.register("evtj").await.unwrap();
        assert_eq!(tunnel.register("evtj").await.unwrap_err(), RegisterError::Refused);
        let (guest, mut buffer) = (UdpSocket::bind("127.0.0.1:0").await.unwrap(), [0; 2_000]);
        guest.connect(tunnel.welcome().udp[0]).await.unwrap();
        for packet in [b"\x80early".to_vec(), check_for("else"), check_for("evtj")] {
            guest.send(&packet).await.unwrap();
        }
        let (flow, first) = soon(session.recv()).await.unwrap();
        assert_eq!(first, check_for("evtj"));
        session.send(flow, b"\x80early");
        session.send(flow, SUCCESS);
        let length = soon(guest.recv(&mut buffer)).await.unwrap();
        assert_eq!(&buffer[..length], SUCCESS);
        // The longest fits no datagram of the tunnel.
        for size in [60, 1_250, 1_900] {
            guest.send(&vec![0x80; size]).await.unwrap();
            assert_eq!(soon(session.recv()).await.unwrap(), (flow, vec![0x80; size].into()));
            session.send(flow, &vec![0x81; size]);
            let length = soon(guest.recv(&mut buffer)).await.unwrap();
            assert_eq!(buffer[..length], vec![0x81; size]);
        }
        edge.shows("weir_edge_flows{protocol=\"udp\"} 1").await;
        drop(session);
        edge.shows("weir_edge_sessions 0").await;
    }
}

#[tokio::test]
async fn ice_tcp_shares_the_port_of_https() {
    let framed = |packet: &[u8]| [&[0, packet.len() as u8], packet].concat();
    let (edge, _node, tunnel) = connected(Carrier::Quic, "").await;
    assert_eq!(tunnel.welcome().tcp, [SocketAddr::from(([127, 0, 0, 1], 8443))]);
    let session = tunnel.register("evtj").await.unwrap();
    let mut stranger = TcpStream::connect(edge.at.https).await.unwrap();
    stranger.write_all(&framed(&check_for("else"))).await.unwrap();
    assert_eq!(read_until(&mut stranger, "\0").await, "");

    let mut guest = TcpStream::connect(edge.at.https).await.unwrap();
    guest.write_all(&framed(&check_for("evtj"))).await.unwrap();
    let (flow, first) = soon(session.recv()).await.unwrap();
    assert_eq!(first, check_for("evtj"));
    session.send(flow, SUCCESS);
    let mut answer = [0; 22];
    soon(guest.read_exact(&mut answer)).await.unwrap();
    assert_eq!(answer[..], framed(SUCCESS));
    guest.write_all(&[framed(b"\x80one"), framed(b"\x80two")].concat()).await.unwrap();
    assert_eq!(soon(session.recv()).await.unwrap().1, b"\x80one"[..]);
    assert_eq!(soon(session.recv()).await.unwrap().1, b"\x80two"[..]);
    edge.shows("weir_edge_flows{protocol=\"tcp\"} 1").await;
    drop(guest);
    edge.shows("weir_edge_flows{protocol=\"tcp\"} 0").await;
}
