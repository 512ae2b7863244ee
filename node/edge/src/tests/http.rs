//! What guests get over HTTPS, and what a node gets of their requests.

use super::*;

#[tokio::test]
async fn a_request_passes_without_cookies_and_its_answer_streams() {
    for carrier in CARRIERS {
        let (edge, _node, tunnel) = connected(carrier, "").await;
        let request = "POST https://a/g/HQ/position?id=7 HTTP/1.1\r\nHost: a\r\nCookie: s=1\r\n\
            X-Forwarded-For: 192.0.2.1\r\nAuthorization: Bearer t\r\nContent-Length: 2\r\n\r\nhi";
        let mut guest = edge.guest(request).await;
        let mut stream = soon(tunnel.accept()).await.unwrap();
        assert_eq!(stream.guest, guest.get_ref().0.local_addr().unwrap());
        assert_eq!(
            read_until(&mut stream, "\r\n\r\nhi").await,
            "POST /g/HQ/position?id=7 HTTP/1.1\r\nhost: a\r\nauthorization: Bearer t\r\n\
             content-length: 2\r\n\r\nhi"
        );
        let head = "HTTP/1.1 200 OK\r\nSet-Cookie: s=2\r\nTransfer-Encoding: chunked\r\n\r\n";
        stream.write_all(format!("{head}5\r\nfirst\r\n").as_bytes()).await.unwrap();
        let answer = read_until(&mut guest, "first").await;
        assert!(answer.starts_with("HTTP/1.1 200") && !answer.contains("s=2"), "{answer}");
        stream.write_all(b"6\r\nsecond\r\n").await.unwrap();
        assert!(read_until(&mut guest, "second").await.ends_with("second"));
        drop(guest);
        assert_eq!(read_until(&mut stream, "\0").await, "", "the node learns that the guest left");
    }
}

#[tokio::test]
async fn a_large_upload_arrives_whole_while_another_stream_is_stalled() {
    for carrier in CARRIERS {
        let (edge, _node, tunnel) = connected(carrier, "").await;
        let body: Vec<u8> = (0..3_000_000_u32).map(|at| (at % 251) as u8).collect();
        let head = "PUT /g/HQ/a HTTP/1.1\r\nContent-Length: 3000000\r\n\r\n";
        let mut stalled = edge.guest(head).await;
        let _unread = soon(tunnel.accept()).await.unwrap();
        let mut guest = edge.guest(head).await;
        let mut stream = soon(tunnel.accept()).await.unwrap();
        read_until(&mut stream, "\r\n\r\n").await;
        let mut arrived = vec![0; body.len()];
        let sent = async {
            stalled.write_all(&body[..200_000]).await.unwrap();
            guest.write_all(&body).await.unwrap();
            guest.flush().await.unwrap();
        };
        soon(async { tokio::join!(sent, stream.read_exact(&mut arrived)).1 }).await.unwrap();
        assert!(arrived == body);
    }
}

#[tokio::test]
async fn the_edge_itself_answers_other_paths_and_for_a_site_that_is_away() {
    let (edge, _node, _tunnel) = connected(Carrier::Quic, "").await;
    for path in ["/", "/api/v1/status", "/metrics", "/livez", "/g/HQ/../../api", "/g/R9/check"] {
        let answer = edge.get(path).await;
        assert!(answer.starts_with("HTTP/1.1 404") && answer.ends_with("\n404\n"), "{answer}");
    }
    let answer = edge.get("/g/R3/check").await;
    assert!(answer.starts_with("HTTP/1.1 503"), "{answer}");
    assert!(answer.contains("请稍后再试") && answer.contains("Try again"), "{answer}");
    edge.shows("weir_edge_requests_total{result=\"not_found\"} 6").await;
}

#[tokio::test]
async fn a_refusal_reaches_a_guest_who_is_still_uploading() {
    let (edge, _node, tunnel) = connected(Carrier::Quic, "").await;
    let mut guest = edge.guest("PUT /g/HQ/a HTTP/1.1\r\nContent-Length: 900000\r\n\r\nx").await;
    let mut stream = soon(tunnel.accept()).await.unwrap();
    read_until(&mut stream, "\r\n\r\nx").await;
    stream.write_all(b"HTTP/1.1 401 Unauthorized\r\nContent-Length: 2\r\n\r\nno").await.unwrap();
    drop(stream);
    guest.write_all(b"y").await.unwrap();
    let answer = read_until(&mut guest, "\r\n\r\nno").await;
    assert!(answer.starts_with("HTTP/1.1 401") && answer.ends_with("no"), "{answer}");
}

#[tokio::test]
async fn large_heads_and_bodies_are_refused() {
    let (edge, _node, tunnel) = connected(Carrier::Quic, "body_mb = 1").await;
    let mut guest = edge.guest("PUT /g/HQ/a HTTP/1.1\r\nContent-Length: 1048577\r\n\r\n").await;
    assert!(read_until(&mut guest, "\r\n").await.contains(" 413 "));
    let mut guest = edge.guest(&format!("GET / HTTP/1.1\r\n{}\r\n", "A: b\r\n".repeat(99))).await;
    assert!(read_until(&mut guest, "\r\n").await.contains(" 431 "));

    let head = "PUT /g/HQ/a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n100001\r\n";
    let mut guest = edge.guest(head).await;
    let (mut stream, mut arrived) = (soon(tunnel.accept()).await.unwrap(), Vec::new());
    let sent = async {
        guest.write_all(&vec![b'x'; 0x10_0001]).await.unwrap();
        guest.flush().await.unwrap();
        read_until(&mut guest, "\r\n").await
    };
    let (answer, _) = soon(async { tokio::join!(sent, stream.read_to_end(&mut arrived)) }).await;
    assert!(answer.contains(" 413 "), "{answer}");
    assert!(!arrived.ends_with(b"\r\n0\r\n\r\n"), "the node must not take it for whole");
}

#[tokio::test]
async fn an_address_that_asks_too_often_is_told_to_wait() {
    let edge = TestEdge::start("address_requests_per_s = 1").await;
    let mut guest = edge.guest(&"GET /g/HQ/a HTTP/1.1\r\n\r\n".repeat(30)).await;
    let mut statuses = Vec::new();
    for _ in 0..30 {
        statuses.push(read_until(&mut guest, "</title>").await.contains("HTTP/1.1 429"));
    }
    assert_eq!(statuses[..5], [false; 5]);
    assert!(statuses.iter().filter(|is_limited| **is_limited).count() >= 15);
}

#[tokio::test]
async fn idle_connections_keep_no_guest_out() {
    let edge = TestEdge::start("connections = 4").await;
    let mut idle = Vec::new();
    for _ in 0..10 {
        idle.push(TcpStream::connect(edge.at.https).await.unwrap());
    }
    assert!(edge.get("/").await.starts_with("HTTP/1.1 404"));
    edge.shows("weir_edge_connections_total{result=\"displaced\"} 8").await;
}
