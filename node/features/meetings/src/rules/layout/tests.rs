//! What seats are shown as people speak, in virtual time.

use weir_model::id::ConferenceId;

use super::super::scene::Shown;
use super::*;

/// Names that begin with `dam` are behind a dish, and those with `tel` have no picture.
fn present(who: &str) -> Present {
    let site: SiteId = if who.starts_with("dam") { "dam" } else { "hq" }.parse().unwrap();
    let picture = Picture { source: format!("seat-{who}").parse().unwrap(), site: site.clone() };
    let picture = (!who.starts_with("tel")).then_some(picture);
    Present { who: who.into(), site, is_speaking: false, is_cut_off: false, picture }
}

/// One node's side of a meeting.
struct Bench {
    layouts: Layouts,
    scene: Scene,
    now_ms: u64,
    is_at_dam: bool,
    tiles: usize,
    kbit_s: Option<u32>,
}

impl Bench {
    fn new(people: &str) -> Self {
        let people = people.split(' ').map(present).collect();
        let conference = ConferenceId(1);
        let scene = Scene { conference, people, pinned: None, shown: None };
        let layouts = Layouts::default();
        Self { layouts, scene, now_ms: 0, is_at_dam: false, tiles: SLOTS, kbit_s: None }
    }

    fn speak(&mut self, after_ms: u64, speaking: &str) -> &mut Self {
        self.now_ms += after_ms;
        for one in &mut self.scene.people {
            one.is_speaking = speaking.split(' ').any(|who| who == one.who);
        }
        self
    }

    fn layout(&mut self, who: &str) -> Layout {
        let (tiles, kbit_s) = (self.tiles, self.kbit_s);
        let viewer = Viewer { seat: ParticipantId(1), who: who.into(), tiles, kbit_s };
        let is_at_dam = self.is_at_dam;
        let dish_of =
            |site: &SiteId| ((site.as_str() == "dam") != is_at_dam).then(|| "dam".parse().unwrap());
        self.layouts.arrange(self.now_ms, &self.scene, &[viewer], dish_of).remove(0)
    }

    /// The slots in order: capitals for the large layer, and after a colon why there is less.
    fn sees(&mut self, who: &str) -> String {
        let word = |tile: Option<Tile>| {
            let Some(tile) = tile else { return String::new() };
            let name = match tile.subject {
                Subject::Person(who) => who,
                Subject::Shown => "shown".into(),
            };
            assert_eq!(tile.picture.is_some(), tile.how == Showing::Moving);
            let name = if tile.layer == Layer::Large { name.to_uppercase() } else { name };
            tile.why.map_or(name.clone(), |why| format!("{name}:{why:?}"))
        };
        self.layout(who).map(word).join(" ").trim_end().into()
    }

    fn show(&mut self, site: &str, who: Option<&str>) {
        let picture = Picture { source: "gates".parse().unwrap(), site: site.parse().unwrap() };
        self.scene.shown = Some(Shown { picture, who: who.map(String::from) });
    }
}

#[test]
fn the_speaker_is_large_for_two_seconds_at_least_and_through_a_cough() {
    let mut bench = Bench::new("a b c me");
    assert_eq!(bench.sees("me"), "A b c");
    assert_eq!(bench.speak(100, "c").sees("me"), "C b a", "only two slots change");
    assert_eq!(bench.speak(1_900, "b").sees("me"), "C b a");
    assert_eq!(bench.speak(100, "b").sees("me"), "B c a");
    assert_eq!(bench.speak(9_000, "a b").sees("me"), "B c a");
    assert_eq!(bench.speak(9_000, "").sees("me"), "B c a");
}

#[test]
fn noise_that_never_ends_keeps_nobody_from_being_shown() {
    let mut bench = Bench::new("a b tel me");
    assert_eq!(bench.speak(0, "tel").sees("me"), "A tel:NoCamera b");
    assert_eq!(bench.speak(100, "tel b").sees("me"), "B tel:NoCamera a");
    assert_eq!(bench.speak(5_000, "tel b a").sees("me"), "B tel:NoCamera a");
    assert_eq!(bench.speak(1_000, "tel b a").sees("me"), "A tel:NoCamera b");
    assert_eq!(bench.speak(9_000, "tel b a").sees("me"), "A tel:NoCamera b");
}

#[test]
fn who_speaks_sees_the_speaker_before_and_never_himself() {
    let mut bench = Bench::new("a b me");
    bench.speak(0, "b").sees("me");
    assert_eq!(bench.speak(3_000, "me").sees("me"), "B a");
    bench.scene.pinned = Some("me".into());
    bench.show("hq", Some("me"));
    assert_eq!(bench.sees("me"), "B a");
    assert_eq!(Bench::new("me").sees("me"), "");
}

#[test]
fn what_is_shown_goes_before_the_pin_and_the_pin_before_the_speaker() {
    let mut bench = Bench::new("a b c me");
    bench.scene.pinned = Some("b".into());
    assert_eq!(bench.speak(0, "c").sees("me"), "B c a");
    bench.show("hq", None);
    assert_eq!(bench.sees("me"), "SHOWN c a b");
}

#[test]
fn a_telephone_that_speaks_gets_a_tile_in_a_full_meeting_and_leaves_the_picture_large() {
    let mut bench = Bench::new("tel a b c d e f g h i j me");
    assert_eq!(bench.speak(0, "j").sees("me"), "J a b c d e f g h");
    assert_eq!(bench.speak(3_000, "tel").sees("me"), "J a b c d e f g tel:NoCamera");
    assert_eq!(Bench::new("tel me").sees("me"), "tel:NoCamera");
}

#[test]
fn one_picture_crosses_a_dish_each_way() {
    let mut hq = Bench::new("a dam1 dam2 me");
    assert_eq!(hq.sees("me"), "A dam1 dam2:Satellite");
    assert_eq!(hq.speak(0, "dam2").sees("me"), "DAM2 dam1:Satellite a");
    hq.show("dam", None);
    assert_eq!(hq.sees("me"), "SHOWN dam1:Satellite a dam2:Satellite");

    let mut dam = Bench { is_at_dam: true, ..Bench::new("a b dam1 dam2") };
    assert_eq!(dam.speak(0, "b").sees("dam1"), "B a:Satellite dam2");
    assert_eq!(dam.speak(3_000, "dam2").sees("dam1"), "DAM2 a:Satellite b");
}

#[test]
fn each_half_of_a_cut_sees_its_own_people_and_the_others_as_names() {
    let mut bench = Bench::new("dam1 a me");
    bench.show("dam", Some("dam1"));
    bench.speak(0, "dam1").sees("me");
    bench.scene.people[0].is_cut_off = true;
    assert_eq!(bench.speak(100, "dam1").sees("me"), "A dam1:CutOff shown:CutOff");
    bench.scene.people[0].is_cut_off = false;
    assert_eq!(bench.sees("me"), "SHOWN dam1:Satellite a");
}

#[test]
fn a_thin_viewer_loses_small_pictures_then_the_large_layer_and_gets_them_back_with_room() {
    let mut bench = Bench::new("a b c me");
    for (kbit_s, expected) in [
        (900, "A b c"),
        (790, "A b c:Bandwidth"),
        (690, "a:Bandwidth b c"),
        (790, "a:Bandwidth b c"),
        (100, "a:Bandwidth b:Bandwidth c:Bandwidth"),
        (1_100, "A b c"),
    ] {
        bench.kbit_s = Some(kbit_s);
        assert_eq!(bench.sees("me"), expected, "{kbit_s}");
    }
    bench.kbit_s = Some(32);
    assert!(bench.layout("me").iter().flatten().all(|tile| tile.how == Showing::Sound));
}

#[test]
fn whatever_happens_a_layout_keeps_its_bounds() {
    let names = ["a", "b", "c", "d", "e", "f", "g", "dam1", "dam2", "dam3", "tel1", "tel2", "me"];
    for seed in 1..=20_u64 {
        let mut state = seed * 7_919;
        let mut below = |bound: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (state >> 33) as usize % bound
        };
        let mut bench = Bench { is_at_dam: seed % 2 == 0, ..Bench::new("me") };
        for _ in 0..100 {
            let people = names.iter().filter(|_| below(5) > 0);
            bench.scene.people = people.map(|who| present(who)).collect();
            bench.scene.pinned = names.get(below(40)).map(ToString::to_string);
            (bench.tiles, bench.kbit_s) = (below(12), Some(below(2_000) as u32));
            let layout = bench.speak(below(3_000) as u64, names[below(13)]).layout("me");

            let tiles: Vec<&Tile> = layout.iter().flatten().collect();
            let others = bench.scene.people.iter().filter(|one| one.who != "me").count();
            assert_eq!(tiles.len(), others.min(bench.tiles).min(SLOTS), "seed {seed}");
            assert!(layout.iter().skip(bench.tiles).all(Option::is_none), "seed {seed}");
            let subjects = tiles.iter().map(|tile| format!("{:?}", tile.subject));
            assert_eq!(BTreeSet::from_iter(subjects).len(), tiles.len(), "seed {seed}");
            let pictures = || tiles.iter().filter_map(|one| Some((one, one.picture.as_ref()?)));
            let far = pictures().filter(|(_, of)| (of.site.as_str() == "dam") != bench.is_at_dam);
            assert!(far.count() <= 1, "seed {seed}");
            let cost = pictures().map(|(one, _)| if one.layer == Layer::Large { 700 } else { 80 });
            assert!(Some(cost.sum::<u32>()) <= bench.kbit_s, "seed {seed}");
        }
    }
}
