//! Slots that follow a layout, with pictures that only know their names.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use weir_model::id::CameraId;

use super::held::HeldPictures;
use crate::rules::scene::{Layer, Layout, Picture, Reduction, Showing, Subject, Tile};

/// Shares a picture among those who hold it, as the node does, and remembers each opening.
#[derive(Default)]
struct Sources(RefCell<Vec<(String, Weak<String>)>>);

impl Sources {
    fn open(&self, source: &CameraId, layer: Layer) -> Option<Rc<String>> {
        let (name, mut opened) = (format!("{source} {layer:?}"), self.0.borrow_mut());
        let shared = opened.iter().filter(|one| one.0 == name).find_map(|one| one.1.upgrade());
        shared.or_else(|| {
            let picture = Rc::new(name.clone());
            opened.push((name, Rc::downgrade(&picture)));
            Some(picture)
        })
    }

    /// All that was ever opened, and whether it still is.
    fn history(&self) -> Vec<String> {
        let state = |picture: &Weak<_>| if picture.strong_count() > 0 { "open" } else { "closed" };
        self.0.borrow().iter().map(|(name, picture)| format!("{name} {}", state(picture))).collect()
    }
}

/// The first is large.
fn layout(tiles: &[(&str, Showing)]) -> Layout {
    std::array::from_fn(|slot| {
        let (who, how) = tiles.get(slot)?;
        Some(Tile {
            subject: Subject::Person((*who).to_owned()),
            picture: Some(Picture { source: who.parse().unwrap(), site: "hq".parse().unwrap() }),
            layer: if slot == 0 { Layer::Large } else { Layer::Small },
            how: *how,
            why: None,
        })
    })
}

#[test]
fn only_the_layouts_pictures_are_open_and_one_that_changes_its_slot_stays_open() {
    let (sources, mut held) = (Sources::default(), HeldPictures::default());
    let mut follow = |tiles: &[_]| held.follow(&layout(tiles), |id, layer| sources.open(id, layer));
    let [li, wu, ma] = ["li", "wu", "ma"].map(|who| (who, Showing::Moving));
    assert!(follow(&[li, wu]));
    assert!(!follow(&[li, ("wu", Showing::Still)]));
    assert!(follow(&[ma, li, wu]));
    let history = ["li Large closed", "wu Small open", "ma Large open", "li Small open"];
    assert_eq!(sources.history(), history);
    assert!(follow(&[]));
    assert!(sources.history().iter().all(|one| one.ends_with("closed")));
}

#[test]
fn what_cannot_be_sent_is_a_still_with_its_reason_until_it_can() {
    let (sources, mut held) = (Sources::default(), HeldPictures::default());
    let wanted = layout(&["dam", "wu", "ma"].map(|who| (who, Showing::Moving)));
    let mut shown = |is_full: bool| {
        held.follow(&wanted, |id, layer| {
            sources.open(id, layer).filter(|name| !(is_full && name.starts_with("ma")))
        });
        let mut layout = wanted.clone();
        held.correct(&mut layout, |_, name| !name.starts_with("dam"));
        layout.into_iter().flatten().map(|tile| (tile.how, tile.why)).collect::<Vec<_>>()
    };
    let (unplayed, moving) = ((Showing::Still, Some(Reduction::Browser)), (Showing::Moving, None));
    assert_eq!(shown(true), [unplayed, moving, (Showing::Still, Some(Reduction::Waiting))]);
    assert_eq!(shown(false), [unplayed, moving, moving]);
}
