//! Who gets a tunnel, and what follows its loss.

use tokio::net::{TcpListener, UdpSocket};

use super::*;
use crate::rules::wire::{self, EdgeMessage, NodeMessage, StreamHead};
use crate::tunnel::control::ControlStream;
use crate::tunnel::tls::EdgeTls;

#[tokio::test]
async fn a_wrong_key_on_either_side_or_a_wrong_site_is_named() {
    let (edge, stranger) = (TestEdge::start("").await, Arc::new(TunnelKey::generate().unwrap()));
    for carrier in CARRIERS {
        let good = edge.dialer(carrier);
        for (dialer, expected) in [
            (Dialer { fingerprint: stranger.fingerprint(), ..good.clone() }, DialError::WrongEdge),
            (Dialer { key: stranger.clone(), ..good.clone() }, DialError::NotListed),
            (Dialer { site: "R3".into(), ..good }, DialError::WrongSite),
        ] {
            assert_eq!(TestNode::start(dialer).failure().await, expected, "{carrier:?}");
        }
    }
    edge.shows("weir_edge_handshakes_total{result=\"opened\"} 0").await;
}

#[tokio::test]
async fn a_node_comes_back_after_the_edge_has_restarted() {
    for carrier in CARRIERS {
        let (mut edge, mut node, tunnel) = connected(carrier, "").await;
        let session = tunnel.register("evtj").await.unwrap();
        assert_eq!(tunnel.certificate_expires_s(), Some(7_258_118_400));
        edge.stop.cancel();
        assert_eq!(node.failure().await, DialError::Lost);
        assert!(soon(session.recv()).await.is_none() && soon(tunnel.accept()).await.is_none());
        assert_eq!(tunnel.register("evtj").await.unwrap_err(), RegisterError::Lost);
        edge.task.join_next().await;
        let again = TestEdge::bind(edge.folder.path(), &edge.keys, edge.at.tunnel, "").await;
        edge.task.spawn(again.run(CancellationToken::new()));
        node.tunnel().await.register("evtj").await.unwrap();
    }
}

async fn one_port() -> (TcpListener, UdpSocket) {
    loop {
        let tcp = TcpListener::bind("127.0.0.1:0").await.unwrap();
        if let Ok(udp) = UdpSocket::bind(tcp.local_addr().unwrap()).await {
            return (tcp, udp);
        }
    }
}

/// The way opens between the node's attempts by QUIC and by TCP.
#[tokio::test]
async fn a_node_does_not_stay_on_tcp_because_the_edge_came_up_late() {
    let (edge, (tcp, udp)) = (TestEdge::start("").await, one_port().await);
    let address = tcp.local_addr().unwrap().to_string();
    let mut node = TestNode::start(Dialer { address, carrier: None, ..edge.dialer(Carrier::Tcp) });
    drop(soon(tcp.accept()).await.unwrap());
    let (mut inner, _) = soon(tcp.accept()).await.unwrap();
    let mut outer = TcpStream::connect(edge.at.tunnel).await.unwrap();
    let pass_udp = async {
        let (mut packet, mut caller) = ([0; 2_048], edge.at.tunnel);
        while let Ok((length, from)) = udp.recv_from(&mut packet).await {
            let to = if from == edge.at.tunnel {
                caller
            } else {
                caller = from;
                edge.at.tunnel
            };
            udp.send_to(&packet[..length], to).await.unwrap();
        }
    };
    let pass_tcp = tokio::io::copy_bidirectional(&mut inner, &mut outer);
    tokio::select! {
        ended = async { tokio::join!(pass_tcp, pass_udp) } => panic!("{ended:?}"),
        tunnel = node.tunnel() => assert_eq!(tunnel.carrier(), Carrier::Quic),
    }
}

/// The firewall swallows UDP, and later TCP too, without a word to either end.
#[tokio::test]
async fn a_node_falls_back_to_tcp_and_notices_a_path_that_has_died() {
    let edge = TestEdge::start("").await;
    let (firewall, _swallows) = one_port().await;
    let address = firewall.local_addr().unwrap().to_string();
    let mut node = TestNode::start(Dialer { address, carrier: None, ..edge.dialer(Carrier::Tcp) });
    let (mut inner, _) = soon(firewall.accept()).await.unwrap();
    let mut outer = TcpStream::connect(edge.at.tunnel).await.unwrap();
    tokio::select! {
        ended = tokio::io::copy_bidirectional(&mut inner, &mut outer) => panic!("{ended:?}"),
        tunnel = node.tunnel() => assert_eq!(tunnel.carrier(), Carrier::Tcp),
    }
    assert_eq!(node.failure().await, DialError::Lost);
    edge.shows("weir_edge_site_connected{site=\"HQ\"} 0").await;
}

#[tokio::test]
async fn the_node_of_a_pair_that_came_last_gets_the_guests() {
    let (edge, _first, old) = connected(Carrier::Quic, "").await;
    let mut second =
        TestNode::start(Dialer { key: edge.keys[1].clone(), ..edge.dialer(Carrier::Tcp) });
    let new = second.tunnel().await;
    let _guest = edge.guest("GET /g/HQ/a HTTP/1.1\r\n\r\n").await;
    assert!(soon(new.accept()).await.is_some());
    drop(second);
    edge.shows("weir_edge_tunnels{carrier=\"tcp\"} 0").await;
    let _guest = edge.guest("GET /g/HQ/a HTTP/1.1\r\n\r\n").await;
    assert!(soon(old.accept()).await.is_some());
}

#[tokio::test]
async fn a_plain_port_passes_bytes_only_if_the_node_allows_its_kind() {
    let (edge, node, tunnel) = connected(Carrier::Quic, "").await;
    assert_eq!(tunnel.welcome().ports, [(StreamKind::Rtmp, edge.at.ports[0].port())]);
    let mut device = TcpStream::connect(edge.at.ports[0]).await.unwrap();
    device.write_all(b"push").await.unwrap();
    device.shutdown().await.unwrap();
    let mut stream = soon(tunnel.accept()).await.unwrap();
    assert_eq!((stream.kind, stream.guest), (StreamKind::Rtmp, device.local_addr().unwrap()));
    assert_eq!(read_until(&mut stream, "\0").await, "push");
    stream.write_all(b"thanks").await.unwrap();
    drop(stream);
    assert_eq!(read_until(&mut device, "\0").await, "thanks");

    drop(node);
    let kinds = vec![StreamKind::Http];
    let mut node = TestNode::start(Dialer { kinds, ..edge.dialer(Carrier::Quic) });
    node.tunnel().await;
    let mut device = TcpStream::connect(edge.at.ports[0]).await.unwrap();
    assert_eq!(read_until(&mut device, "\0").await, "");
    edge.shows("weir_edge_connections_total{result=\"unserved\"} 1").await;
}

#[tokio::test]
async fn a_node_refuses_streams_that_its_file_does_not_allow_whatever_the_edge_does() {
    let (own, key) = (TunnelKey::generate().unwrap(), Arc::new(TunnelKey::generate().unwrap()));
    let tls = EdgeTls::new(&own, vec![key.fingerprint()]).unwrap();
    let endpoint = quinn::Endpoint::server(tls.quic, ([127, 0, 0, 1], 0).into()).unwrap();
    let mut node = TestNode::start(Dialer {
        address: endpoint.local_addr().unwrap().to_string(),
        fingerprint: own.fingerprint(),
        key,
        site: "HQ".into(),
        kinds: vec![StreamKind::Http],
        carrier: Some(Carrier::Quic),
    });
    let connection = soon(endpoint.accept()).await.unwrap().await.unwrap();
    let (writer, reader) = soon(connection.accept_bi()).await.unwrap();
    let (sender, mut control) = ControlStream::new(connection.clone(), writer, reader);
    let welcome = Welcome { url: "https://edge.test".into(), ..Welcome::default() };
    sender.send_message(&EdgeMessage::Welcome(welcome));
    control.first_message::<NodeMessage>().await.unwrap();
    let tunnel = node.tunnel().await;
    let head = |kind| {
        let head = StreamHead { kind, guest: ([192, 0, 2, 1], 1).into() };
        wire::with_length(&wire::encode_message(&head).unwrap()).unwrap()
    };
    for bytes in [&head(StreamKind::Rtmp)[..], b"\xff\xffGET", b"\x00\x02\x01\x09"] {
        let (mut writer, mut reader) = connection.open_bi().await.unwrap();
        writer.write_all(bytes).await.unwrap();
        assert_eq!(read_until(&mut reader, "\0").await, "");
    }
    let (mut writer, _reader) = connection.open_bi().await.unwrap();
    writer.write_all(&head(StreamKind::Http)).await.unwrap();
    assert_eq!(soon(tunnel.accept()).await.unwrap().kind, StreamKind::Http);
}
