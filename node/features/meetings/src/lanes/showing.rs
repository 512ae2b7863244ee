//! What a tile says of its picture, by how the stream stands at this node.

use weir_media_rules::video::UnitCodec;
use weir_video::WatchState;

use crate::rules::scene::{Reduction, Showing, Tile};

/// What came so lately counts for more than what its sender's node said up to 3 s ago.
const FRESH_AGE_MAX_MS: u64 = 1_500;
const FRESH_STILL_AGE_MAX_MS: u64 = 5_000;

pub(super) struct StreamReport {
    pub(super) state: WatchState,
    /// The codec and the age of the last picture.
    pub(super) last: Option<(UnitCodec, u64)>,
    /// The node of its site lives.
    pub(super) is_reachable: bool,
    /// Its way crosses a dish.
    pub(super) is_far: bool,
    /// It needs a conversion for which this node has no room.
    pub(super) is_left_to_stills: bool,
}

impl StreamReport {
    fn showing(&self) -> (Showing, Option<Reduction>) {
        let still = (Showing::Still, Some(Reduction::Satellite));
        let moving = if self.is_left_to_stills { Showing::Still } else { Showing::Moving };
        match (self.last, &self.state) {
            (Some((UnitCodec::Jpeg, ..=FRESH_STILL_AGE_MAX_MS)), _) => still,
            (Some((_, ..=FRESH_AGE_MAX_MS)), _) | (_, WatchState::Moving) => (moving, None),
            (_, WatchState::Still { .. }) => still,
            (_, WatchState::NoRoom) => (Showing::Sound, Some(Reduction::Satellite)),
            _ if !self.is_reachable => (Showing::Sound, Some(Reduction::CutOff)),
            // Stills are tried on the thinnest way, and may never get through.
            (_, WatchState::Lost { .. }) if self.is_far => {
                (Showing::Sound, Some(Reduction::Satellite))
            }
            // The slot is made ready, so that it shows the first frame.
            (_, WatchState::Connecting) => (Showing::Moving, Some(Reduction::Waiting)),
            _ => (Showing::Sound, Some(Reduction::Waiting)),
        }
    }
}

/// `None`: this node does not know the source yet.
pub(super) fn describe(tile: &mut Tile, report: Option<&StreamReport>) {
    let (how, why) =
        report.map_or((Showing::Sound, Some(Reduction::Waiting)), StreamReport::showing);
    (tile.how, tile.why) = (how, why.or(tile.why.take()));
}

#[cfg(test)]
mod tests {
    use UnitCodec::{Jpeg, Vp8};

    use super::*;

    #[test]
    fn a_tile_tells_each_step_over_a_satellite_as_soon_as_it_is_seen() {
        let says = |state, last, is_reachable| {
            let report =
                StreamReport { state, last, is_reachable, is_far: true, is_left_to_stills: false };
            format!("{:?}", report.showing())
        };
        let (still, lost) =
            (WatchState::Still { every_ms: 8_000 }, WatchState::Lost { for_ms: 9_000 });
        assert_eq!(says(WatchState::Connecting, None, true), "(Moving, Some(Waiting))");
        assert_eq!(says(WatchState::Moving, Some((Jpeg, 900)), true), "(Still, Some(Satellite))");
        assert_eq!(says(still.clone(), Some((Jpeg, 7_000)), true), "(Still, Some(Satellite))");
        assert_eq!(says(still, Some((Vp8, 100)), true), "(Moving, None)");
        assert_eq!(says(WatchState::NoRoom, Some((Vp8, 4_000)), true), "(Sound, Some(Satellite))");
        assert_eq!(says(lost.clone(), Some((Vp8, 9_000)), true), "(Sound, Some(Satellite))");
        assert_eq!(says(WatchState::NoSuchCamera, None, true), "(Sound, Some(Waiting))");
        assert_eq!(says(lost, Some((Vp8, 9_000)), false), "(Sound, Some(CutOff))");
    }
}
