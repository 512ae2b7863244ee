//! What the director wants done, in order, and the numbers it gives out.

use weir_media_rules::video::Rung;
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{NodeId, SiteId};

use super::message::{CameraFault, VideoRequest};
use super::stats::VideoStats;
use crate::camera::CameraAddress;

/// Where a camera is, and how it lets us in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CameraSource {
    pub site: SiteId,
    /// Another node of this node's own site, if only that one receives the stream.
    pub receiver: Option<NodeId>,
    pub address: CameraAddress,
}

impl CameraSource {
    pub(super) fn is_layered(&self) -> bool {
        matches!(self.address, CameraAddress::Layer { .. })
    }
}

/// What a camera says of itself.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct CameraReport {
    pub(super) trouble: Option<CameraFault>,
    /// What could be better about a picture that comes in.
    pub(super) remark: Option<BilingualText>,
    pub(super) unknown_sound: Option<String>,
    /// What the camera sends, where that is known.
    pub(super) source_bps: Option<u64>,
}

#[derive(Debug, Clone)]
pub(super) enum DirectorOutput {
    Send { to: NodeId, datagram: Vec<u8> },
    Request { id: u64, to: NodeId, request: VideoRequest },
    Open { view_id: u64, source: CameraSource, rung: Rung },
    Rung { view_id: u64, rung: Rung },
    Key { view_id: u64 },
    Close { view_id: u64 },
}

#[derive(Debug)]
pub(super) struct DirectorOutputs {
    pub(super) outputs: Vec<DirectorOutput>,
    pub(super) stats: VideoStats,
    next_view: u64,
    next_request: u64,
    stream: u16,
}

impl DirectorOutputs {
    /// `stream`: where the numbers of streams begin. After a restart others are
    /// likely, so that what was on its way to the old ones misleads nobody.
    pub(super) fn new(stream: u16) -> Self {
        Self {
            outputs: Vec::new(),
            stats: VideoStats::default(),
            next_view: 0,
            next_request: 0,
            stream,
        }
    }

    pub(super) fn push(&mut self, output: DirectorOutput) {
        self.outputs.push(output);
    }

    pub(super) fn send(&mut self, to: NodeId, datagram: Vec<u8>) {
        self.stats.datagrams_out += 1;
        self.stats.bytes_out += u64::try_from(datagram.len()).unwrap_or(0);
        self.push(DirectorOutput::Send { to, datagram });
    }

    pub(super) fn request(&mut self, to: NodeId, request: VideoRequest) -> u64 {
        self.next_request += 1;
        let id = self.next_request;
        self.push(DirectorOutput::Request { id, to, request });
        id
    }

    pub(super) fn open(&mut self, source: &CameraSource, rung: Rung) -> u64 {
        self.next_view += 1;
        self.push(DirectorOutput::Open { view_id: self.next_view, source: source.clone(), rung });
        self.next_view
    }

    pub(super) fn stream(&mut self) -> u16 {
        self.stream = self.stream.wrapping_add(1);
        self.stream
    }
}
