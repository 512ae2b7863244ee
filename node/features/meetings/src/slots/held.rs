//! Which picture each slot of a seat holds open. It opens and sends nothing itself.

use weir_model::id::CameraId;

use crate::rules::scene::{Layer, Layout, Reduction, SLOTS, Showing, Tile};

struct HeldPicture<P> {
    source: CameraId,
    layer: Layer,
    picture: P,
}

/// A source stays open for as long as some `P` of it is held.
pub(super) struct HeldPictures<P>([Option<HeldPicture<P>>; SLOTS]);

impl<P> Default for HeldPictures<P> {
    fn default() -> Self {
        Self(std::array::from_fn(|_| None))
    }
}

/// Also while the tile is a still, so that it moves again with the first frame that comes.
fn stream_of(tile: &Tile) -> Option<(&CameraId, Layer)> {
    Some((&tile.picture.as_ref()?.source, tile.layer))
}

impl<P> HeldPictures<P> {
    /// Opens what `layout` newly wants, and says whether any slot has changed. What could not be
    /// opened is tried again the next time.
    pub(super) fn follow(
        &mut self,
        layout: &Layout,
        mut open: impl FnMut(&CameraId, Layer) -> Option<P>,
    ) -> bool {
        // Dropped last, so that a picture that only moves to another slot is not closed in between.
        let mut released = Vec::new();
        let mut has_changed = false;
        for (held, tile) in self.0.iter_mut().zip(layout) {
            let wanted = tile.as_ref().and_then(stream_of);
            if held.as_ref().map(|held| (&held.source, held.layer)) == wanted {
                continue;
            }
            let new = wanted.and_then(|(source, layer)| {
                Some(HeldPicture { picture: open(source, layer)?, source: source.clone(), layer })
            });
            has_changed |= held.is_some() || new.is_some();
            released.extend(std::mem::replace(held, new));
        }
        drop(released);
        has_changed
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Option<&P>> {
        self.0.iter().map(|held| held.as_ref().map(|held| &held.picture))
    }

    /// Makes a still of each moving tile that is not open, or that the browser does not play.
    pub(super) fn correct(&self, layout: &mut Layout, plays: impl Fn(usize, &P) -> bool) {
        for (slot, (picture, tile)) in self.iter().zip(layout).enumerate() {
            let Some(tile) = tile.as_mut().filter(|tile| tile.how == Showing::Moving) else {
                continue;
            };
            let why = match picture {
                None => Reduction::Waiting,
                Some(picture) if !plays(slot, picture) => Reduction::Browser,
                Some(_) => continue,
            };
            (tile.how, tile.why) = (Showing::Still, Some(why));
        }
    }
}
