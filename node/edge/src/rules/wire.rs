//! What passes through the tunnel.
//!
//! The node opens one control stream, which carries frames in both directions. The edge opens a
//! stream for each request or connection of a guest, which begins with one [`StreamHead`]. WebRTC
//! packets travel as datagrams, or on the control stream when the path has no room for them.

use std::net::SocketAddr;

use bytes::{Buf, BufMut, Bytes};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio_util::codec::LengthDelimitedCodec;

use super::routing;

/// Public addresses of one edge.
pub const CANDIDATES_MAX: usize = 4;
/// Streams that a node takes from one edge at a time.
pub const STREAMS_MAX: usize = 1_024;
/// Those of them that may be requests.
pub const HTTP_STREAMS_MAX: usize = 512;
/// WebRTC sessions that a node may register with one edge.
pub const SESSIONS_MAX: usize = 512;
/// The longest WebRTC packet; senders stay below Ethernet's 1,500 bytes.
pub const PACKET_BYTES_MAX: usize = 2_000;
/// The longest frame on the control stream, and the longest QUIC packet inside TCP.
pub const FRAME_BYTES_MAX: usize = 4_096;

const TAG_PACKET: u8 = 0;
const TAG_MESSAGE: u8 = 1;

/// What a stream carries. The order is part of the wire format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StreamKind {
    /// One HTTP/1.1 request and its answer.
    Http,
    Rtmp,
    Osmand,
    Jt808,
}

impl StreamKind {
    pub fn name(self) -> &'static str {
        match self {
            Self::Http => "http",
            Self::Rtmp => "rtmp",
            Self::Osmand => "osmand",
            Self::Jt808 => "jt808",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamHead {
    pub kind: StreamKind,
    pub guest: SocketAddr,
}

/// How guests reach an edge.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Welcome {
    /// Such as `https://weir.example.cn`, without a stroke at the end.
    pub url: String,
    /// Public ICE candidates; none if the edge passes no WebRTC.
    pub udp: Vec<SocketAddr>,
    pub tcp: Vec<SocketAddr>,
    /// The plain ports that lead to this site.
    pub ports: Vec<(StreamKind, u16)>,
}

impl Welcome {
    /// Whether a node may show it to people and write it into its answers.
    pub fn is_sound(&self) -> bool {
        let has_few_candidates = self.udp.len().max(self.tcp.len()) <= CANDIDATES_MAX;
        has_few_candidates && routing::origin(&self.url).is_some()
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeMessage {
    Hello { site: String, kinds: Vec<StreamKind> },
    Register { session: u32, ufrag: String },
    Unregister { session: u32 },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EdgeMessage {
    Welcome(Welcome),
    /// The edge's file lists the node's key under another site.
    WrongSite,
    Registered {
        session: u32,
        is_accepted: bool,
    },
    /// When the public certificate expires, in Unix time.
    Certificate {
        expires_s: u64,
    },
}

/// One address or TCP connection of a guest within a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FlowId(pub u32);

/// A WebRTC packet, unopened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Packet {
    pub session: u32,
    pub flow: FlowId,
    pub payload: Bytes,
}

/// A datagram, or a frame of the control stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Frame<M> {
    Packet(Packet),
    Message(M),
}

impl<M: DeserializeOwned> Frame<M> {
    /// `None` is passed over, so that a later version may add messages.
    pub fn decode(mut bytes: Bytes) -> Option<Self> {
        match bytes.try_get_u8().ok()? {
            TAG_PACKET => {
                let (session, flow) = (bytes.try_get_u32().ok()?, bytes.try_get_u32().ok()?);
                let packet = Packet { session, flow: FlowId(flow), payload: bytes };
                (packet.payload.len() <= PACKET_BYTES_MAX).then_some(Self::Packet(packet))
            }
            TAG_MESSAGE => postcard::from_bytes(&bytes).ok().map(Self::Message),
            _ => None,
        }
    }
}

pub fn encode_packet(session: u32, flow: FlowId, payload: &[u8]) -> Bytes {
    let mut bytes = Vec::with_capacity(9 + payload.len());
    bytes.put_u8(TAG_PACKET);
    bytes.put_u32(session);
    bytes.put_u32(flow.0);
    bytes.put_slice(payload);
    bytes.into()
}

pub fn encode_message(message: &impl Serialize) -> Option<Bytes> {
    postcard::to_extend(message, vec![TAG_MESSAGE]).ok().map(Bytes::from)
}

/// Puts the length before `body`, as RFC 4571 does. `None` if no reader would take it.
pub fn with_length(body: &[u8]) -> Option<Bytes> {
    let length = u16::try_from(body.len()).ok().filter(|_| body.len() <= FRAME_BYTES_MAX)?;
    Some([&length.to_be_bytes(), body].concat().into())
}

/// Reads what [`with_length`] writes, and fails at a frame longer than `bytes_max`.
pub fn frame_decoder(bytes_max: usize) -> LengthDelimitedCodec {
    LengthDelimitedCodec::builder().length_field_length(2).max_frame_length(bytes_max).new_codec()
}

#[cfg(test)]
mod tests {
    use bytes::BytesMut;
    use proptest::collection::vec;
    use proptest::prelude::*;
    use tokio_util::codec::Decoder;

    use super::*;

    /// An edge and its nodes are upgraded at different times.
    #[test]
    fn the_bytes_of_the_first_version_stay_the_same() {
        let hello = NodeMessage::Hello { site: "R3".into(), kinds: vec![StreamKind::Jt808] };
        assert_eq!(encode_message(&hello).unwrap(), b"\x01\x00\x02R3\x01\x03"[..]);
        let registered = EdgeMessage::Registered { session: 7, is_accepted: true };
        assert_eq!(encode_message(&registered).unwrap(), [1, 2, 7, 1][..]);
        let head = StreamHead { kind: StreamKind::Rtmp, guest: ([192, 0, 2, 1], 80).into() };
        assert_eq!(encode_message(&head).unwrap(), [1, 1, 0, 192, 0, 2, 1, 80][..]);
        assert_eq!(encode_packet(1, FlowId(2), b"x"), b"\0\0\0\0\x01\0\0\0\x02x"[..]);
        assert_eq!(with_length(&[9; 258]).unwrap()[..3], [1, 2, 9]);
    }

    #[test]
    fn a_frame_that_is_too_long_fails_before_it_has_arrived() {
        let mut announced = BytesMut::from(&[0xff, 0xff][..]);
        assert!(frame_decoder(PACKET_BYTES_MAX).decode(&mut announced).is_err());
    }

    proptest! {
        #[test]
        fn frames_arrive_whole_however_the_stream_is_cut(
            payloads in vec(vec(any::<u8>(), 0..300), 0..8), cut in 1..400_usize, session: u32,
        ) {
            let frame = |one: &Vec<u8>| with_length(&encode_packet(session, FlowId(3), one));
            let stream: Vec<u8> = payloads.iter().filter_map(frame).flatten().collect();
            let (mut decoder, mut buffer) = (frame_decoder(FRAME_BYTES_MAX), BytesMut::new());
            let mut read = Vec::new();
            for piece in stream.chunks(cut) {
                buffer.extend_from_slice(piece);
                while let Some(frame) = decoder.decode(&mut buffer).unwrap() {
                    read.push(Frame::<NodeMessage>::decode(frame.freeze()).unwrap());
                }
            }
            let sent = payloads.into_iter().map(|payload| {
                Frame::Packet(Packet { session, flow: FlowId(3), payload: payload.into() })
            });
            prop_assert_eq!(read, sent.collect::<Vec<_>>());
        }

        #[test]
        fn any_message_that_is_read_can_be_written_again(tail in vec(0..6_u8, 0..40)) {
            let bytes = Bytes::from([&[TAG_MESSAGE], &tail[..]].concat());
            if let Some(Frame::Message(message)) = Frame::<EdgeMessage>::decode(bytes) {
                let again = Frame::decode(encode_message(&message).unwrap());
                prop_assert_eq!(again, Some(Frame::Message(message)));
            }
        }
    }
}
