//! The control stream and the datagrams of a tunnel, which both ends treat alike.

use bytes::Bytes;
use futures_util::StreamExt;
use quinn::{Connection, RecvStream, SendStream};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::mpsc;
use tokio_util::codec::{FramedRead, LengthDelimitedCodec};

use crate::rules::wire::{self, FRAME_BYTES_MAX, FlowId, Frame, PACKET_BYTES_MAX, SESSIONS_MAX};

/// Enough for every session to begin and end twice.
const MESSAGES_MAX: usize = 4 * SESSIONS_MAX;
/// Packets that are too long for a datagram, and wait for the control stream.
const LONG_PACKETS_MAX: usize = 256;

/// Sends without waiting.
#[derive(Debug)]
pub(crate) struct ControlSender {
    pub(crate) connection: Connection,
    messages: mpsc::Sender<Bytes>,
    long_packets: mpsc::Sender<Bytes>,
}

impl ControlSender {
    /// A message must not be lost, so the tunnel ends if the other end takes no more.
    pub(crate) fn send_message(&self, message: &impl Serialize) {
        let frame = wire::encode_message(message).and_then(|body| wire::with_length(&body));
        if frame.is_none_or(|frame| self.messages.try_send(frame).is_err()) {
            self.close();
        }
    }

    /// A packet may be lost, as on any network.
    pub(crate) fn send_packet(&self, session: u32, flow: FlowId, payload: &[u8]) {
        if payload.len() > PACKET_BYTES_MAX {
            return;
        }
        let packet = wire::encode_packet(session, flow, payload);
        if self.connection.send_datagram(packet.clone()).is_err()
            && let Some(frame) = wire::with_length(&packet)
        {
            let _ = self.long_packets.try_send(frame);
        }
    }

    pub(crate) fn close(&self) {
        self.connection.close(0_u32.into(), b"");
    }
}

/// Moves the frames. Dropping it ends the tunnel.
pub(crate) struct ControlStream {
    connection: Connection,
    writer: SendStream,
    frames: FramedRead<RecvStream, LengthDelimitedCodec>,
    messages: mpsc::Receiver<Bytes>,
    long_packets: mpsc::Receiver<Bytes>,
}

impl ControlStream {
    pub(crate) fn new(
        connection: Connection,
        writer: SendStream,
        reader: RecvStream,
    ) -> (ControlSender, Self) {
        // It fails only on a stream that has ended, which reading will show.
        let _ = writer.set_priority(1);
        let (message_sender, messages) = mpsc::channel(MESSAGES_MAX);
        let (packet_sender, long_packets) = mpsc::channel(LONG_PACKETS_MAX);
        let frames = FramedRead::new(reader, wire::frame_decoder(FRAME_BYTES_MAX));
        let sender = ControlSender {
            connection: connection.clone(),
            messages: message_sender,
            long_packets: packet_sender,
        };
        (sender, Self { connection, writer, frames, messages, long_packets })
    }

    /// Sends what is queued, and waits for the other end's first message.
    pub(crate) async fn first_message<M: DeserializeOwned>(&mut self) -> Option<M> {
        while let Ok(frame) = self.messages.try_recv() {
            self.writer.write_chunk(frame).await.ok()?;
        }
        match Frame::decode(self.frames.next().await?.ok()?.freeze())? {
            Frame::Message(message) => Some(message),
            Frame::Packet(_) => None,
        }
    }

    /// Hands on all that arrives, until the tunnel ends.
    pub(crate) async fn run<M: DeserializeOwned>(&mut self, mut handle: impl FnMut(Frame<M>)) {
        let Self { connection, writer, frames, messages, long_packets } = self;
        let write = async {
            loop {
                let frame = tokio::select! {
                    biased;
                    frame = messages.recv() => frame?,
                    frame = long_packets.recv() => frame?,
                };
                writer.write_chunk(frame).await.ok()?;
            }
        };
        let read = async {
            loop {
                let frame = tokio::select! {
                    frame = frames.next() => Frame::decode(frame?.ok()?.freeze()),
                    datagram = connection.read_datagram() => Frame::decode(datagram.ok()?),
                };
                if let Some(frame) = frame {
                    handle(frame);
                }
                // quinn's reads never yield while there is more.
                tokio::task::consume_budget().await;
            }
        };
        let _ended: Option<()> = tokio::select! {
            ended = write => ended,
            ended = read => ended,
        };
    }
}

impl Drop for ControlStream {
    fn drop(&mut self) {
        self.connection.close(0_u32.into(), b"");
    }
}
