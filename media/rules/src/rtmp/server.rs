//! One publisher's connection: the handshake, its commands, then its tags.

use super::amf::{self, AmfValue};
use super::chunks::{self, ChunkReader, RtmpFailure, RtmpMessage};
use crate::camera::pipe::PACKET_MAX;
use crate::camera::{FLV_SOUND, FLV_VIDEO};

const VERSION: u8 = 3;
const HANDSHAKE_BYTES: usize = 1_536;
/// The longest message of a stranger.
const COMMAND_MAX: usize = 8 << 10;
/// Bytes between two acknowledgements, unless the publisher wants them sooner.
const WINDOW_BYTES: u32 = 2_500_000;
/// The one message stream that is handed out.
const STREAM: u32 = 1;

const SET_CHUNK_SIZE: u8 = 1;
const ABORT: u8 = 2;
const ACKNOWLEDGEMENT: u8 = 3;
const USER_CONTROL: u8 = 4;
const WINDOW_SIZE: u8 = 5;
const PEER_BANDWIDTH: u8 = 6;
const COMMAND_AMF3: u8 = 17;
const COMMAND: u8 = 20;

#[derive(Clone, PartialEq, Eq)]
pub enum RtmpOutput {
    /// The last two parts of the address, `rtmp://node/NAME/KEY`. The answer is
    /// [`RtmpServer::accept`] or [`RtmpServer::refuse`].
    Publish { name: String, key: String },
    /// `track` is [`FLV_VIDEO`] or [`FLV_SOUND`].
    Tag { track: u8, at_ms: u32, body: Vec<u8> },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RtmpStage {
    Hello,
    Echo,
    Commands,
    Publishing,
}

/// It has no `Debug`, since its buffers hold a key.
pub struct RtmpServer {
    stage: RtmpStage,
    unread: Vec<u8>,
    read: usize,
    unsent: Vec<u8>,
    chunks: ChunkReader,
    application: String,
    received: u32,
    acknowledged: u32,
    window: u32,
}

impl Default for RtmpServer {
    fn default() -> Self {
        Self {
            stage: RtmpStage::Hello,
            unread: Vec::new(),
            read: 0,
            unsent: Vec::new(),
            chunks: ChunkReader::new(COMMAND_MAX),
            application: String::new(),
            received: 0,
            acknowledged: 0,
            window: WINDOW_BYTES,
        }
    }
}

impl RtmpServer {
    /// Bytes from the publisher. [`Self::poll`] reads them.
    pub fn push(&mut self, bytes: &[u8]) {
        self.unread.drain(..std::mem::take(&mut self.read));
        self.unread.extend_from_slice(bytes);
        self.received = self.received.wrapping_add(bytes.len() as u32);
        let is_due = self.received.wrapping_sub(self.acknowledged) >= self.window;
        if is_due && self.stage == RtmpStage::Publishing {
            self.acknowledged = self.received;
            self.control(ACKNOWLEDGEMENT, &self.received.to_be_bytes());
        }
    }

    /// Bytes for the publisher.
    pub fn unsent(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.unsent)
    }

    /// `None`: more must come first.
    ///
    /// # Errors
    /// When the connection is to be closed.
    pub fn poll(&mut self) -> Result<Option<RtmpOutput>, RtmpFailure> {
        loop {
            let mut rest = self.unread.get(self.read..).unwrap_or_default();
            let message = match self.stage {
                RtmpStage::Hello | RtmpStage::Echo => match self.handshake()? {
                    true => continue,
                    false => return Ok(None),
                },
                RtmpStage::Commands | RtmpStage::Publishing => self.chunks.next(&mut rest)?,
            };
            self.read = self.unread.len() - rest.len();
            let Some(message) = message else { return Ok(None) };
            if let Some(output) = self.message(message)? {
                return Ok(Some(output));
            }
        }
    }

    pub fn accept(&mut self) {
        self.stage = RtmpStage::Publishing;
        self.chunks.message_max = PACKET_MAX - size_of::<u32>();
        self.control(USER_CONTROL, &[&[0, 0], &STREAM.to_be_bytes()[..]].concat());
        self.on_status("status", "NetStream.Publish.Start", "publishing");
    }

    /// A wrong name and a wrong key get the same answer.
    pub fn refuse(&mut self) {
        self.on_status("error", "NetStream.Publish.BadName", "wrong camera or key");
    }

    /// The plain handshake (§5.2): a version of zero tells clients to expect no digest. Returns
    /// whether a step was done.
    fn handshake(&mut self) -> Result<bool, RtmpFailure> {
        let rest = self.unread.get(self.read..).unwrap_or_default();
        match (self.stage, rest) {
            (RtmpStage::Hello, [VERSION, hello @ ..]) => {
                let Some(hello) = hello.get(..HANDSHAKE_BYTES) else { return Ok(false) };
                self.unsent = [&[VERSION], &[0; HANDSHAKE_BYTES][..], hello].concat();
                (self.stage, self.read) = (RtmpStage::Echo, self.read + 1 + HANDSHAKE_BYTES);
            }
            (RtmpStage::Hello, [_, ..]) => return Err(RtmpFailure::Garbled),
            _ if rest.len() < HANDSHAKE_BYTES => return Ok(false),
            _ => (self.stage, self.read) = (RtmpStage::Commands, self.read + HANDSHAKE_BYTES),
        }
        Ok(true)
    }

    fn message(&mut self, message: RtmpMessage) -> Result<Option<RtmpOutput>, RtmpFailure> {
        let RtmpMessage { kind, at_ms, body } = message;
        let number = body.first_chunk().map(|bytes| u32::from_be_bytes(*bytes));
        match (kind, number) {
            (FLV_SOUND | FLV_VIDEO, _) if self.stage == RtmpStage::Publishing => {
                return Ok(Some(RtmpOutput::Tag { track: kind, at_ms, body }));
            }
            (SET_CHUNK_SIZE, Some(bytes @ 1..)) => self.chunks.chunk_bytes = bytes as usize,
            (SET_CHUNK_SIZE, _) => return Err(RtmpFailure::Garbled),
            (ABORT, Some(stream)) => self.chunks.abort(stream),
            (WINDOW_SIZE, Some(bytes)) => self.window = bytes.clamp(4_096, WINDOW_BYTES),
            (USER_CONTROL, _) => {
                if let [0, 6, a, b, c, d] = *body {
                    self.control(USER_CONTROL, &[0, 7, a, b, c, d]);
                }
            }
            (COMMAND | COMMAND_AMF3, _) if body.len() <= COMMAND_MAX => {
                let values = body.get(usize::from(kind == COMMAND_AMF3)..).unwrap_or_default();
                return self.command(&amf::values(values));
            }
            _ => {}
        }
        Ok(None)
    }

    fn command(&mut self, values: &[AmfValue]) -> Result<Option<RtmpOutput>, RtmpFailure> {
        let [AmfValue::Text(name), number, arguments @ ..] = values else { return Ok(None) };
        let is_publishing = self.stage == RtmpStage::Publishing;
        let result = |first, second| [AmfValue::text("_result"), number.clone(), first, second];
        match (name.as_str(), arguments) {
            ("connect", [AmfValue::Object(fields), ..]) => {
                if let Some((_, AmfValue::Text(app))) = fields.iter().find(|one| one.0 == "app") {
                    app.clone_into(&mut self.application);
                }
                self.control(WINDOW_SIZE, &WINDOW_BYTES.to_be_bytes());
                self.control(PEER_BANDWIDTH, &[&WINDOW_BYTES.to_be_bytes()[..], &[2]].concat());
                let server = vec![
                    ("fmsVer".to_owned(), AmfValue::text("FMS/3,0,1,123")),
                    ("capabilities".to_owned(), AmfValue::Number(31.0)),
                ];
                let status = status("status", "NetConnection.Connect.Success", "connected");
                self.send(0, &result(AmfValue::Object(server), status));
            }
            ("createStream", _) => {
                self.send(0, &result(AmfValue::Null, AmfValue::Number(STREAM.into())));
            }
            ("releaseStream" | "FCPublish", _) => {
                self.send(0, &result(AmfValue::Null, AmfValue::Null));
            }
            ("publish", [_, AmfValue::Text(stream), ..]) if !is_publishing => {
                // Clients cut the address into application and stream at different strokes.
                let parts = [&self.application, stream].map(|part| part.split('?').next());
                let parts = parts.into_iter().flatten().flat_map(|part| part.split('/'));
                let mut parts = parts.filter(|part| !part.is_empty()).rev().map(str::to_owned);
                let key = parts.next().unwrap_or_default();
                let name = parts.next().unwrap_or_default();
                return Ok(Some(RtmpOutput::Publish { name, key }));
            }
            ("play", _) => return Err(RtmpFailure::Plays),
            ("FCUnpublish" | "deleteStream" | "closeStream", _) if is_publishing => {
                return Err(RtmpFailure::Ended);
            }
            _ => {}
        }
        Ok(None)
    }

    fn control(&mut self, kind: u8, body: &[u8]) {
        chunks::write(2, kind, 0, body, &mut self.unsent);
    }

    fn send(&mut self, stream: u32, values: &[AmfValue]) {
        let mut body = Vec::new();
        values.iter().for_each(|value| value.write(&mut body));
        chunks::write(3, COMMAND, stream, &body, &mut self.unsent);
    }

    fn on_status(&mut self, level: &str, code: &str, description: &str) {
        let (name, status) = (AmfValue::text("onStatus"), status(level, code, description));
        self.send(STREAM, &[name, AmfValue::Number(0.0), AmfValue::Null, status]);
    }
}

fn status(level: &str, code: &str, description: &str) -> AmfValue {
    let fields = [("level", level), ("code", code), ("description", description)];
    AmfValue::Object(fields.map(|(name, text)| (name.to_owned(), AmfValue::text(text))).into())
}
