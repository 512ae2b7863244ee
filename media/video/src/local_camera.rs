//! A camera of this site. At most two views of it are open: its own picture for
//! whoever has room, and one made smaller for all who have not. Each stays open a
//! while after the last who wanted it.

use std::sync::Arc;

use weir_media_rules::video::{Rung, VideoUnit};
use weir_model::cluster::refusal::BilingualText;

use super::message::{SendMode, SendStatus};
use super::outputs::{CameraReport, CameraSource, DirectorOutput, DirectorOutputs};
use super::peer_feed::PeerFeed;
use super::stage::FeedStage;

/// After the last who wanted it.
pub(super) const CAMERA_IDLE_TIMEOUT_MS: u64 = 10_000;
/// Key frames are asked for this seldom.
const KEY_FRAME_INTERVAL_MS: u64 = 1_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum View {
    /// As the camera made it.
    Own,
    Smaller,
}

/// What a rung is seen through.
pub(super) fn view(rung: Rung) -> Option<View> {
    match rung {
        Rung::Passthrough => Some(View::Own),
        Rung::Medium { .. } | Rung::Small { .. } | Rung::Still { .. } => Some(View::Smaller),
        Rung::Nothing => None,
    }
}

#[derive(Debug)]
struct OpenedView {
    id: u64,
    rung: Rung,
    requested_ms: u64,
    keyed_ms: u64,
    report: CameraReport,
}

#[derive(Debug)]
pub(super) struct LocalCamera {
    pub(super) source: CameraSource,
    own: Option<OpenedView>,
    smaller: Option<OpenedView>,
    /// Who watches here needs a key frame of it.
    is_requested: bool,
}

/// What both can show.
fn lower(one: Rung, other: Rung) -> Rung {
    match (one, other) {
        (Rung::Medium { bps: a }, Rung::Medium { bps: b }) => Rung::Medium { bps: a.min(b) },
        (Rung::Small { bps: a }, Rung::Small { bps: b }) => Rung::Small { bps: a.min(b) },
        (Rung::Still { every_ms: a, bytes }, Rung::Still { every_ms: b, bytes: fewer }) => {
            Rung::Still { every_ms: a.max(b), bytes: bytes.min(fewer) }
        }
        (one, other) if one.height() <= other.height() => one,
        (_, other) => other,
    }
}

impl LocalCamera {
    pub(super) fn new(source: CameraSource) -> Self {
        Self { source, own: None, smaller: None, is_requested: false }
    }

    fn lenses(&self) -> impl Iterator<Item = &OpenedView> {
        self.own.iter().chain(&self.smaller)
    }

    pub(super) fn count(&self) -> u64 {
        u64::try_from(self.lenses().count()).unwrap_or(0)
    }

    pub(super) fn camera_bps(&self) -> Option<u64> {
        self.lenses().find_map(|view_id| view_id.report.source_bps)
    }

    /// What could be better about its own picture.
    pub(super) fn remark(&self) -> Option<BilingualText> {
        self.own.as_ref()?.report.remark.clone()
    }

    pub(super) fn unknown_sound(&self) -> Option<String> {
        self.lenses().find_map(|open| open.report.unknown_sound.clone())
    }

    /// What is said to who gets it through that view.
    pub(super) fn show(&self, which: Option<View>, sends: SendMode) -> SendStatus {
        let view_id = match which {
            Some(View::Own) => self.own.as_ref(),
            Some(View::Smaller) => self.smaller.as_ref(),
            None => None,
        };
        // All who get it smaller get what the thinnest way carries.
        let sends = match view_id.map(|view_id| view_id.rung) {
            Some(Rung::Still { every_ms, .. }) => SendMode::Still { every_ms },
            _ => sends,
        };
        SendStatus { sends, trouble: view_id.and_then(|view_id| view_id.report.trouble.clone()) }
    }

    /// Opens, turns and closes views as they are wanted.
    pub(super) fn arrange(
        &mut self,
        now_ms: u64,
        watched: bool,
        outlets: &[PeerFeed],
        stage: &FeedStage,
        out: &mut DirectorOutputs,
    ) {
        let through = |which| outlets.iter().filter(move |o| view(o.rung) == Some(which));
        let own = watched || through(View::Own).next().is_some();
        let had = self.own.is_some();
        let wanted = own.then_some(Rung::Passthrough);
        keep(&mut self.own, &self.source, now_ms, wanted, out);
        if had != self.own.is_some() {
            stage.cut();
        }
        let smaller = through(View::Smaller).map(|outlet| outlet.rung).reduce(lower);
        keep(&mut self.smaller, &self.source, now_ms, smaller, out);
    }

    /// Where a picture of that view belongs.
    pub(super) fn unit(
        &self,
        now_ms: u64,
        view_id: u64,
        unit: &Arc<VideoUnit>,
        stage: &FeedStage,
        outlets: &mut [PeerFeed],
    ) {
        let is = |open: &Option<OpenedView>| open.as_ref().is_some_and(|open| open.id == view_id);
        let which = if is(&self.own) { View::Own } else { View::Smaller };
        if which == View::Own {
            stage.publish(now_ms, unit.clone());
        }
        let through = outlets.iter_mut().filter(|outlet| view(outlet.rung) == Some(which));
        through.for_each(|outlet| outlet.unit(now_ms, unit));
    }

    pub(super) fn has(&self, view_id: u64) -> bool {
        self.lenses().any(|open| open.id == view_id)
    }

    pub(super) fn report(&mut self, view_id: u64, news: CameraReport) {
        let mut lenses = self.own.iter_mut().chain(&mut self.smaller);
        if let Some(open) = lenses.find(|open| open.id == view_id) {
            open.report = news;
        }
    }

    /// Asks the camera for the key frames that are wanted, once for all.
    pub(super) fn keys(
        &mut self,
        now_ms: u64,
        outlets: &[PeerFeed],
        stage: &FeedStage,
        out: &mut DirectorOutputs,
    ) {
        self.is_requested |= stage.take_key_request();
        for (open, which) in [(&mut self.own, View::Own), (&mut self.smaller, View::Smaller)] {
            let Some(view_id) = open else { continue };
            let needs = |o: &PeerFeed| view(o.rung) == Some(which) && o.needs_key();
            let here = which == View::Own && self.is_requested;
            if (here || outlets.iter().any(needs))
                && now_ms >= view_id.keyed_ms + KEY_FRAME_INTERVAL_MS
            {
                view_id.keyed_ms = now_ms;
                self.is_requested &= which != View::Own;
                out.stats.keys_asked += 1;
                out.push(DirectorOutput::Key { view_id: view_id.id });
            }
        }
    }

    pub(super) fn close(self, out: &mut DirectorOutputs) {
        for view_id in self.own.into_iter().chain(self.smaller) {
            out.push(DirectorOutput::Close { view_id: view_id.id });
        }
    }
}

fn keep(
    open: &mut Option<OpenedView>,
    source: &CameraSource,
    now_ms: u64,
    wanted: Option<Rung>,
    out: &mut DirectorOutputs,
) {
    match (open.as_mut(), wanted) {
        (None, Some(rung)) => {
            let id = out.open(source, rung);
            let report = CameraReport::default();
            // It begins with a key frame by itself.
            *open = Some(OpenedView { id, rung, requested_ms: now_ms, keyed_ms: now_ms, report });
        }
        (Some(view_id), Some(rung)) => {
            view_id.requested_ms = now_ms;
            if view_id.rung != rung {
                // So does another rung.
                (view_id.rung, view_id.keyed_ms) = (rung, now_ms);
                out.stats.rung_changes += 1;
                out.push(DirectorOutput::Rung { view_id: view_id.id, rung });
            }
        }
        (Some(view_id), None) if now_ms >= view_id.requested_ms + CAMERA_IDLE_TIMEOUT_MS => {
            out.push(DirectorOutput::Close { view_id: view_id.id });
            *open = None;
        }
        (_, None) => {}
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::{NodeId, SiteId};

    use super::super::message::{CameraFault, CameraFaultKind};
    use super::super::peer_feed::Asker;
    use super::super::state::SourceState;
    use super::*;

    #[test]
    fn of_each_view_is_said_what_is_true_of_it() {
        let site = SiteId::new("dam").unwrap();
        let address = crate::camera::CameraAddress::Push("drone".parse().unwrap());
        let mut home = LocalCamera::new(CameraSource { site, receiver: None, address });
        let still = Rung::Still { every_ms: 8_000, bytes: 20_000 };
        let outlets = [Rung::Medium { bps: 400_000 }, still].map(|rung| {
            let asker = Asker {
                peer: NodeId(2),
                stream: 1,
                dish: None,
                behind_satellite: false,
                takes_all: true,
            };
            let mut outlet = PeerFeed::new(0, asker, 400_000);
            outlet.rung = rung;
            outlet
        });
        home.arrange(
            0,
            true,
            &outlets,
            &FeedStage::new(SourceState::Asking),
            &mut DirectorOutputs::new(0),
        );
        // The camera lets nobody in twice.
        let said = BilingualText { zh: "连不上".into(), en: "unreachable".into() };
        let trouble = Some(CameraFault::new(CameraFaultKind::Unreachable, &said));
        let smaller = home.smaller.as_ref().unwrap().id;
        home.report(smaller, CameraReport { trouble: trouble.clone(), ..CameraReport::default() });
        let own = home.show(Some(View::Own), SendMode::Moving);
        assert_eq!(own, SendStatus { sends: SendMode::Moving, trouble: None });
        let smaller = home.show(view(outlets[0].rung), outlets[0].sends());
        assert_eq!(smaller, SendStatus { sends: SendMode::Still { every_ms: 8_000 }, trouble });
    }
}
