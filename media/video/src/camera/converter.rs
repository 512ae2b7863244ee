//! A GStreamer process that decodes for the node: a smaller picture, stills, H.264 from H.265, or
//! Opus. It ends when this is dropped.

use std::time::Duration;

use tokio::time::timeout;
use weir_media_rules::camera::pipe::{
    CONVERT_OPENING, ConversionTarget, ConvertOrder, PipeHead, PipeKind,
};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};

use super::process::{Worker, printable};
use super::sources::Sources;
use super::stage::Unit;

const BATCH_TIMEOUT: Duration = Duration::from_secs(90);

pub(crate) struct Converter {
    worker: Worker,
    /// The number of the conversion whose units are wanted.
    id: u32,
}

impl Converter {
    pub(crate) fn start(sources: &Sources) -> Result<Self, String> {
        let Sources { converter, tasks, stop, .. } = sources;
        let worker = Worker::start(converter, CONVERT_OPENING, tasks, stop);
        Ok(Self { worker: worker.map_err(|error| error.to_string())?, id: 0 })
    }

    /// `backlog` units are fed next, of which only those from `from_ns` on are shown.
    pub(crate) fn begin(&mut self, target: ConversionTarget, backlog: usize, from_ns: u64) {
        self.begin_as(target, backlog, from_ns, false);
    }

    /// As [`Self::begin`]. Nothing follows a batch, and none of its units is too late.
    pub(crate) fn begin_as(
        &mut self,
        target: ConversionTarget,
        backlog: usize,
        from_ns: u64,
        is_batch: bool,
    ) {
        self.id = self.id.wrapping_add(1);
        let backlog = u32::try_from(backlog).unwrap_or(u32::MAX);
        self.worker.input.tell(
            self.id,
            from_ns,
            &ConvertOrder::Begin { target, backlog, is_batch },
        );
    }

    pub(crate) fn order(&self, order: ConvertOrder) {
        self.worker.input.tell(self.id, 0, &order);
    }

    pub(crate) fn feed(&self, kind: UnitKind, codec: UnitCodec, at_ns: u64, bytes: &[u8]) {
        let kind = PipeKind::Unit { kind, codec, is_reordered: false };
        self.worker.input.send(PipeHead { kind, id: self.id, at_ns }, bytes);
    }

    /// What was made, or why nothing more will be. Without a converter it never returns. It may be
    /// cancelled and called again.
    pub(crate) async fn next(converter: Option<&mut Self>) -> Result<Unit, String> {
        let Some(Self { worker, id }) = converter else { return std::future::pending().await };
        loop {
            let (head, body) = worker.next().await.map_err(|error| error.to_string())?;
            match head.kind {
                _ if head.id != *id => {}
                PipeKind::Unit { kind, codec, .. } => {
                    return Ok(Unit::original(kind, codec, head.at_ns, body.into()));
                }
                _ => {
                    return Err(printable(
                        &serde_json::from_slice::<String>(&body).unwrap_or_default(),
                    ));
                }
            }
        }
    }
}

impl Sources {
    /// Converts units that are all there already. The caller bounds how many do so at once.
    pub(crate) async fn convert_all(
        &self,
        target: ConversionTarget,
        units: &[VideoUnit],
    ) -> Result<Vec<VideoUnit>, String> {
        let mut converter = Converter::start(self)?;
        let ns = |unit: &VideoUnit| u64::from(unit.at_ms) * 1_000_000;
        converter.begin_as(target, units.len(), units.first().map_or(0, ns), true);
        units.iter().for_each(|unit| converter.feed(unit.kind, unit.codec, ns(unit), &unit.bytes));
        converter.order(ConvertOrder::End);
        let all = async {
            let mut made = Vec::new();
            loop {
                match Converter::next(Some(&mut converter)).await {
                    Ok(unit) => made.push(unit.to_video_unit()),
                    Err(why) if why.is_empty() => return Ok(made),
                    Err(why) => return Err(why),
                }
            }
        };
        timeout(BATCH_TIMEOUT, all).await.unwrap_or_else(|late| Err(late.to_string()))
    }
}
