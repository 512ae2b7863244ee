//! One view of a source that comes in layers. Where a camera's picture would be made smaller, the
//! small layer passes unchanged. Only stills are decoded, and the picture of a sender whose small
//! layer does not fit. A key frame is asked of the sender, who answers at once.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, watch};
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::DropGuard;
use weir_media_rules::video::Rung;
use weir_model::id::CameraId;

use super::camera_view::{CameraView, ViewSink, report, worker_view};
use crate::camera::{CameraAddress, SourceTap, Sources, Unit};

const REVIEW_INTERVAL: Duration = Duration::from_millis(500);
/// A view begins with the last key frame if no more followed it; else it asks for another.
const BACKLOG_UNITS_MAX: usize = 30;
/// The time that a sender has to lower its rate to what it is told.
const EXCESS_TIMEOUT: Duration = Duration::from_secs(6);
/// The small layer passes again when it has fitted for so long.
const RETURN_DELAY: Duration = Duration::from_secs(10);

/// Whether the small layer fits a way. One second with a key frame decides nothing.
#[derive(Debug, Default)]
struct LayerFit {
    is_too_much: bool,
    /// Since when the rates say otherwise.
    doubted: Option<Instant>,
}

impl LayerFit {
    fn fits(&mut self, now: Instant, layer_bps: u64, way_bps: u64) -> bool {
        if (layer_bps > way_bps) == self.is_too_much {
            self.doubted = None;
        } else {
            let patience = if self.is_too_much { RETURN_DELAY } else { EXCESS_TIMEOUT };
            if layer_bps / 3 > way_bps || now >= *self.doubted.get_or_insert(now) + patience {
                *self = Self { is_too_much: !self.is_too_much, doubted: None };
            }
        }
        !self.is_too_much
    }
}

struct LayerView {
    rung: watch::Sender<Rung>,
    key: Arc<Notify>,
    _end: DropGuard,
}

impl CameraView for LayerView {
    fn rung(&self, rung: Rung) {
        self.rung.send_replace(rung);
    }

    fn key(&self) {
        self.key.notify_one();
    }
}

/// To be called within a runtime.
pub(super) fn layer_view(
    sources: &Arc<Sources>,
    camera: CameraId,
    is_small: bool,
    rung: Rung,
    sink: ViewSink,
) -> Box<dyn CameraView> {
    let ((rung_sender, rungs), key) = (watch::channel(rung), Arc::<Notify>::default());
    let (fit, supply) = (LayerFit::default(), None);
    let pump = LayerPump { sources: sources.clone(), camera, is_small, sink, rung, fit, supply };
    let stop = sources.stop.child_token();
    sources.tasks.spawn(stop.clone().run_until_cancelled_owned(pump.run(rungs, key.clone())));
    Box::new(LayerView { rung: rung_sender, key, _end: stop.drop_guard() })
}

/// Where a view's pictures come from.
enum LayerSupply {
    Passed { is_small: bool, tap: SourceTap },
    Converted(Box<dyn CameraView>),
}

async fn next_passed(supply: &mut Option<LayerSupply>) -> Option<Arc<Unit>> {
    match supply {
        Some(LayerSupply::Passed { tap, .. }) => tap.next().await,
        Some(LayerSupply::Converted(_)) | None => None,
    }
}

struct LayerPump {
    sources: Arc<Sources>,
    camera: CameraId,
    /// The layer that the view is of.
    is_small: bool,
    sink: ViewSink,
    rung: Rung,
    fit: LayerFit,
    supply: Option<LayerSupply>,
}

impl LayerPump {
    async fn run(mut self, mut rungs: watch::Receiver<Rung>, key: Arc<Notify>) {
        let mut reviews = interval(REVIEW_INTERVAL);
        reviews.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                Some(unit) = next_passed(&mut self.supply) => {
                    if !self.sink.unit(unit.to_video_unit()) {
                        self.ask_for_key();
                    }
                }
                Ok(()) = rungs.changed() => self.turn(*rungs.borrow_and_update()),
                () = key.notified() => self.ask_for_key(),
                _ = reviews.tick() => self.review(),
            }
        }
    }

    fn address(&self, is_small: bool) -> CameraAddress {
        CameraAddress::Layer { camera: self.camera.clone(), is_small }
    }

    fn ask_for_key(&self) {
        match &self.supply {
            Some(LayerSupply::Passed { tap, .. }) => tap.ask_for_key(),
            Some(LayerSupply::Converted(view)) => view.key(),
            None => {}
        }
    }

    fn turn(&mut self, rung: Rung) {
        let before = std::mem::replace(&mut self.rung, rung);
        match &self.supply {
            Some(LayerSupply::Converted(view)) => view.rung(rung),
            // The director takes it for another stream, which begins with a key frame.
            _ if before.height() != rung.height() => self.supply = None,
            _ => {}
        }
        self.review();
    }

    /// Whether the layer that passes unchanged is the small one. `None`: none does.
    fn passing(&mut self) -> Option<bool> {
        match self.rung {
            Rung::Passthrough | Rung::Nothing => Some(self.is_small),
            Rung::Medium { bps } | Rung::Small { bps } => {
                let small_bps = self.sources.status(&self.address(true)).source_bps;
                self.fit.fits(Instant::now(), small_bps, bps).then_some(true)
            }
            Rung::Still { .. } => None,
        }
    }

    fn review(&mut self) {
        let (passing, own) = (self.passing(), self.address(self.is_small));
        if passing.is_some() {
            // The ladder asks whether the view's own layer would fit. A converted view says so too.
            self.sink.report(report(&self.sources.status(&own)));
        }
        self.supply = Some(match (passing, &self.supply) {
            (Some(wanted), Some(LayerSupply::Passed { is_small, .. })) if wanted == *is_small => {
                return;
            }
            (None, Some(LayerSupply::Converted(_))) => return,
            (Some(is_small), _) => {
                // A thin way has no room to catch up.
                let backlog = if self.rung == Rung::Passthrough { BACKLOG_UNITS_MAX } else { 0 };
                let tap = self.sources.tap(&self.address(is_small)).with_backlog_max(backlog);
                LayerSupply::Passed { is_small, tap }
            }
            (None, _) => LayerSupply::Converted(worker_view(
                &self.sources,
                own,
                self.rung,
                self.sink.clone(),
            )),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seconds in which a layer of these rates does not pass a way of 100 kbit/s.
    fn converted(kbit_s: impl IntoIterator<Item = u64>) -> Vec<u64> {
        let (mut fit, began) = (LayerFit::default(), Instant::now());
        let seconds = (0..).zip(kbit_s).filter(|(second, kbit_s)| {
            !fit.fits(began + Duration::from_secs(*second), kbit_s * 1_000, 100_000)
        });
        seconds.map(|(second, _)| second).collect()
    }

    #[test]
    fn a_key_frame_or_a_sender_that_obeys_costs_no_conversion() {
        assert!(converted([70, 150, 70, 160, 140, 120, 110, 70, 70, 150, 70]).is_empty());
    }

    #[test]
    fn a_layer_that_stays_too_large_is_converted_until_it_has_fitted_for_a_while() {
        assert_eq!(converted([150; 8].into_iter().chain([70; 12])), Vec::from_iter(6..18));
        assert_eq!(converted([700; 2]), [0, 1], "a sender without a small layer");
    }
}
