//! Who is shown in which slot of each seat. All sites rank the pictures alike, so that a dish has
//! to carry only one each way. It knows nothing of streams: a tile says what is wanted.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use weir_model::id::SiteId;

use super::scene::{
    Layer, Layout, ParticipantId, Picture, Present, Reduction, SLOTS, Scene, Showing, Subject,
    Tile, Viewer,
};

/// A speaker stays chosen at least so long.
const SPEAKER_HOLD_DURATION_MS: u64 = 2_000;
/// While he goes on, another is chosen only after speaking for so long.
const INTERRUPTION_DURATION_MS: u64 = 1_000;
/// The most that a sender is told to spend on each layer of its camera.
pub(crate) const LARGE_KBIT_S_MAX: u32 = 700;
pub(crate) const SMALL_KBIT_S_MAX: u32 = 80;
/// A viewer gets more only when it fits this part of his bandwidth, so that tiles do not flicker.
const STEP_UP_PERCENT: u64 = 85;

#[derive(Debug)]
struct ViewerMemory {
    layout: Layout,
    budget_kbit_s: Option<u32>,
}

/// The layouts of one meeting's seats at this node.
#[derive(Debug, Default)]
pub(crate) struct Layouts {
    /// Those present who were chosen as the speaker, the last one first.
    speakers: Vec<String>,
    held_until_ms: u64,
    /// Who spoke last of those without a picture. He gets a tile, but is not chosen.
    voice: Option<String>,
    /// Who speaks now, and since when.
    began_ms: BTreeMap<String, u64>,
    seats: BTreeMap<ParticipantId, ViewerMemory>,
}

impl Layouts {
    /// One for each viewer. `dish_of` names the first dish on the way from here to a site.
    pub(crate) fn arrange(
        &mut self,
        now_ms: u64,
        scene: &Scene,
        viewers: &[Viewer],
        dish_of: impl Fn(&SiteId) -> Option<SiteId>,
    ) -> Vec<Layout> {
        self.choose_speaker(now_ms, &scene.people);
        let mut ranked = self.ranked(scene);
        keep_one_for_each_dish(&mut ranked, dish_of);
        let before = std::mem::take(&mut self.seats);
        let arrange = |viewer: &Viewer| {
            let before = before.get(&viewer.seat);
            let budget_kbit_s = budget(viewer.kbit_s, before.and_then(|one| one.budget_kbit_s));
            let mut tiles = chosen(&ranked, scene, viewer);
            fit(&mut tiles, budget_kbit_s.unwrap_or(u32::MAX));
            let layout = placed(tiles, before.map(|one| &one.layout), viewer.tiles);
            self.seats.insert(viewer.seat, ViewerMemory { layout: layout.clone(), budget_kbit_s });
            layout
        };
        viewers.iter().map(arrange).collect()
    }

    /// The one who began last is chosen, so that a noisy microphone keeps nobody from the floor.
    fn choose_speaker(&mut self, now_ms: u64, people: &[Present]) {
        self.speakers.retain(|who| people.iter().any(|one| one.who == *who));
        let speaking = || people.iter().filter(|one| one.is_speaking && !one.is_cut_off);
        let began_ms = |one: &Present| self.began_ms.get(&one.who).copied().unwrap_or(now_ms);
        let began_ms: BTreeMap<_, _> =
            speaking().map(|one| (one.who.clone(), began_ms(one))).collect();
        let latest = |has_picture: bool| {
            let alike = speaking().filter(|one| one.picture.is_some() == has_picture);
            alike.filter_map(|one| Some((*began_ms.get(&one.who)?, &one.who))).max()
        };
        if let Some((_, who)) = latest(false) {
            self.voice = Some(who.clone());
        }
        let goes_on = self.speakers.first().is_some_and(|who| began_ms.contains_key(who));
        if let Some((since_ms, who)) = latest(true)
            && self.speakers.first() != Some(who)
            && now_ms >= self.held_until_ms
            && (!goes_on || now_ms >= since_ms + INTERRUPTION_DURATION_MS)
        {
            self.speakers.retain(|other| other != who);
            self.speakers.insert(0, who.clone());
            self.held_until_ms = now_ms + SPEAKER_HOLD_DURATION_MS;
        }
        self.began_ms = began_ms;
    }

    /// What is shown, who is pinned, the speaker, then pictures before names, each by who spoke
    /// last.
    fn ranked(&self, scene: &Scene) -> Vec<Tile> {
        let mut people: Vec<&Present> = scene.people.iter().collect();
        people.sort_by_cached_key(|one| {
            let spoke = self.speakers.iter().position(|who| *who == one.who).unwrap_or(usize::MAX);
            let is_pinned = scene.pinned.as_ref() == Some(&one.who);
            let is_heard = match one.picture {
                Some(_) => spoke == 0,
                None => self.voice.as_ref() == Some(&one.who),
            };
            (one.is_cut_off, !is_pinned, !is_heard, one.picture.is_none(), spoke)
        });
        let shown = scene.shown.iter().map(|shown| {
            let is_sender = |one: &Present| shown.who.as_ref() == Some(&one.who);
            let is_cut_off = scene.people.iter().any(|one| is_sender(one) && one.is_cut_off);
            tile(Subject::Shown, Some(&shown.picture), is_cut_off)
        });
        let people = people.into_iter().map(|one| {
            tile(Subject::Person(one.who.clone()), one.picture.as_ref(), one.is_cut_off)
        });
        shown.chain(people).collect()
    }
}

fn tile(subject: Subject, picture: Option<&Picture>, is_cut_off: bool) -> Tile {
    let (picture, how) = (picture.cloned(), Showing::Moving);
    let mut tile = Tile { subject, picture, layer: Layer::Small, how, why: None };
    if is_cut_off {
        leave_to_sound(&mut tile, Reduction::CutOff);
    } else if tile.picture.is_none() {
        leave_to_sound(&mut tile, Reduction::NoCamera);
    }
    tile
}

fn leave_to_sound(tile: &mut Tile, why: Reduction) {
    (tile.picture, tile.how, tile.why) = (None, Showing::Sound, Some(why));
}

fn keep_one_for_each_dish(ranked: &mut [Tile], dish_of: impl Fn(&SiteId) -> Option<SiteId>) {
    let mut taken = BTreeSet::new();
    for tile in ranked {
        let dish = tile.picture.as_ref().and_then(|picture| dish_of(&picture.site));
        if dish.is_some_and(|dish| !taken.insert(dish)) {
            leave_to_sound(tile, Reduction::Satellite);
        }
    }
}

/// Down at once, and up only with room to spare.
fn budget(kbit_s: Option<u32>, before: Option<u32>) -> Option<u32> {
    let kbit_s = kbit_s?;
    let safe = u32::try_from(u64::from(kbit_s) * STEP_UP_PERCENT / 100).unwrap_or(kbit_s);
    Some(before.unwrap_or(kbit_s).clamp(safe, kbit_s))
}

/// A viewer's tiles, the large one first. That is the best picture, since a telephone that speaks
/// has nothing to show.
fn chosen(ranked: &[Tile], scene: &Scene, viewer: &Viewer) -> Vec<Tile> {
    let sharer = scene.shown.as_ref().and_then(|shown| shown.who.as_ref());
    let is_other = |tile: &&Tile| match &tile.subject {
        Subject::Person(who) => *who != viewer.who,
        Subject::Shown => sharer != Some(&viewer.who),
    };
    let mut others: Vec<&Tile> = ranked.iter().filter(is_other).collect();
    if let Some(best) = others.iter().position(|tile| tile.picture.is_some()) {
        others[..=best].rotate_right(1);
    }
    others.into_iter().take(viewer.tiles.min(SLOTS)).cloned().collect()
}

/// Spends a viewer's bandwidth on his tiles in their order.
fn fit(tiles: &mut [Tile], mut left_kbit_s: u32) {
    for (at, tile) in tiles.iter_mut().enumerate().filter(|(_, tile)| tile.picture.is_some()) {
        if at == 0 && left_kbit_s >= LARGE_KBIT_S_MAX {
            tile.layer = Layer::Large;
            left_kbit_s -= LARGE_KBIT_S_MAX;
        } else if left_kbit_s >= SMALL_KBIT_S_MAX {
            tile.why = (at == 0).then_some(Reduction::Bandwidth);
            left_kbit_s -= SMALL_KBIT_S_MAX;
        } else {
            leave_to_sound(tile, Reduction::Bandwidth);
        }
    }
}

/// A small tile stays in its slot, because each change of a slot costs a key frame.
fn placed(tiles: Vec<Tile>, before: Option<&Layout>, slots: usize) -> Layout {
    let (mut layout, mut tiles, mut newcomers) = (Layout::default(), tiles.into_iter(), Vec::new());
    layout[0] = tiles.next();
    for tile in tiles {
        let is_same =
            |old: &Option<Tile>| old.as_ref().is_some_and(|old| old.subject == tile.subject);
        let slot = before.and_then(|before| before.iter().take(slots).position(is_same));
        match slot.filter(|slot| *slot > 0 && layout[*slot].is_none()) {
            Some(slot) => layout[slot] = Some(tile),
            None => newcomers.push(tile),
        }
    }
    let free = layout.iter_mut().filter(|slot| slot.is_none());
    free.zip(newcomers).for_each(|(slot, tile)| *slot = Some(tile));
    layout
}
