//! Requests go from a caller's encoding through the registry and back, without a link.

use std::future::ready;
use std::marker::PhantomData;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use weir_consensus::net::Pipe;

use super::*;

const PEER: NodeId = NodeId(7);

#[derive(Debug, Serialize, Deserialize)]
struct Text(String);

#[derive(Debug, Serialize, Deserialize)]
struct Greeting(String);

weir_model::stored! {
    Text, 200, 16, "text";
    Greeting, 201, 8, "greeting";
}

crate::endpoint! {
    Greet: Text => Greeting, CallOptions::new(Class::Control, Urgency::Ordinary, Duration::ZERO);
    Notify: Text => NoReply, Greet::OPTIONS;
}

fn greeter() -> Registry {
    let mut registry = Registry::default();
    registry.request(crate::served!(Greet), &Arc::new('!'), |end, from, Text(text)| {
        ready((from == PEER).then(|| Greeting(format!("{text}{end}"))))
    });
    registry
}

async fn send(handlers: &Handlers, body: &'static [u8]) -> Vec<u8> {
    handlers.request(PEER, Bytes::from_static(body)).unwrap().await.to_vec()
}

async fn greet(from: NodeId, text: &str) -> Result<SizedReply<Greeting>, RequestError> {
    let body = encode_request::<Greet>(&Text(text.into()))?;
    decode_reply::<Greet>(&greeter().finish().unwrap().request(from, body).unwrap().await)
}

#[tokio::test]
async fn requests_and_replies_travel_as_their_stored_bytes() {
    let SizedReply { reply, bytes } = greet(PEER, "a").await.unwrap();
    assert_eq!((reply.0.as_str(), bytes), ("a!", 5));
    let handlers = greeter().finish().unwrap();
    assert_eq!(send(&handlers, &[200, 1, 1, b'a']).await, [201, 1, 2, b'a', b'!']);
}

#[tokio::test]
async fn a_caller_can_tell_a_declined_request_from_other_failures() {
    assert!(greet(NodeId(8), "a").await.unwrap_err().is_declined());
    assert!(greet(PEER, "long reply").await.unwrap_err().is_declined());
    assert!(matches!(greet(PEER, "too long for a request").await, Err(RequestError::Encode(_))));
    assert!(!decode_reply::<Greet>(&[201]).unwrap_err().is_declined());
    assert!(!decode_reply::<Greet>(&[200, 1, 0]).unwrap_err().is_declined());
}

#[tokio::test]
async fn an_unreadable_request_reaches_only_a_lenient_handler() {
    let (mut lenient, readable) = (Registry::default(), Arc::new(Mutex::new(Vec::new())));
    lenient.lenient_request(crate::served!(Notify), &readable, |readable, _, request| {
        readable.lock().unwrap().push(request.is_some());
        ready(Some(NoReply))
    });
    let (strict, lenient) = (greeter().finish().unwrap(), lenient.finish().unwrap());
    let unreadable: [&[u8]; 3] = [&[200], &[200, 2, 0], &[200, 1, 0, 0]];
    for body in unreadable {
        assert!(send(&strict, body).await.is_empty());
        assert!(send(&lenient, body).await.is_empty());
    }
    assert!(decode_reply::<Notify>(&send(&lenient, &[200, 1, 0]).await).is_ok());
    assert_eq!(*readable.lock().unwrap(), [false, false, false, true]);
}

#[tokio::test]
async fn the_fallback_takes_unknown_kinds_but_no_declined_request() {
    let mut registry = greeter();
    registry.raw_request(OTHER_KINDS, &Arc::new(()), |_, _, _| ready(Bytes::from_static(b"?")));
    let handlers = registry.finish().unwrap();
    assert_eq!(send(&handlers, &[0]).await, b"?");
    assert_eq!(send(&handlers, &[]).await, b"?");
    assert!(send(&handlers, &[200]).await.is_empty());
}

#[tokio::test]
async fn a_peer_without_a_certificate_reaches_only_join_handlers() {
    let mut registry = greeter();
    registry.join(Greeting::KIND, &Arc::new(()), |_, body| ready(Ok(body)));
    let (handlers, body) = (registry.finish().unwrap(), Bytes::from_static(&[201]));
    assert!(handlers.join(Bytes::from_static(&[200, 1, 0])).is_none());
    assert!(handlers.request(PEER, body.clone()).is_none());
    assert_eq!(handlers.join(body.clone()).unwrap().await, Ok(body));
}

#[tokio::test]
async fn streams_go_by_their_first_frame_and_datagrams_by_their_class() {
    let (mut registry, heard) = (greeter(), Arc::new(Mutex::new(Vec::new())));
    registry.stream(Text::KIND, &Arc::new(()), |_, _, first, pipe| async move {
        pipe.outgoing.send(first).await.unwrap();
    });
    registry.datagram(Class::Voice, &heard, |heard, from, _| heard.lock().unwrap().push(from));
    let (handlers, first) = (registry.finish().unwrap(), Bytes::from_static(&[200]));

    let (mut near, far) = Pipe::pair();
    handlers.stream(PEER, first.clone(), far).unwrap().await;
    assert_eq!(near.incoming.recv().await, Some(first));
    assert!(handlers.stream(PEER, Bytes::from_static(&[201]), near).is_none());

    handlers.datagram(NodeId(8), Class::Video, Bytes::new());
    handlers.datagram(PEER, Class::Voice, Bytes::new());
    assert_eq!(*heard.lock().unwrap(), [PEER]);
}

#[test]
fn a_second_handler_for_one_kind_is_refused() {
    let state = Arc::new(());
    let [mut requests, mut streams, mut datagrams, mut joins] = [(); 4].map(|()| greeter());
    requests.request(PhantomData::<Notify>, &state, |_, _, _| ready(None));
    for _ in 0..2 {
        streams.stream(Greeting::KIND, &state, |_, _, _, _| ready(()));
        datagrams.datagram(Class::Voice, &state, |_, _, _| {});
        joins.join(OTHER_KINDS, &state, |_, body| ready(Ok(body)));
    }
    for (registry, named) in [
        (requests, "requests of kind 200"),
        (streams, "streams of kind 201"),
        (datagrams, "datagrams of kind Voice"),
        (joins, "joins of kind other"),
    ] {
        let error = registry.finish().err().unwrap();
        assert_eq!(error.to_string(), format!("two handlers are registered for {named}"));
    }
}
