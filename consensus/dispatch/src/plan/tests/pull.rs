//! A plan wants pictures: one attempt a camera, what came is written down as it
//! came, and no camera is pulled twice because nobody knows how it went.

use super::people::MINUTE_MS;
use super::*;

const WAIT_MS: u64 = 30_000;

fn camera(id: &str, at: &str) -> Record {
    let (id, site, name) = (CameraId::new(id).unwrap(), SiteId::new(at).unwrap(), id.into());
    Record::Camera(Camera { id, site, name, url: "rtsp://camera.example/1".into() })
}

fn watching(id: &str, cameras: &[&str]) -> Step {
    let cameras = cameras.iter().map(|name| name.parse().unwrap()).collect();
    step(id, StepKind::VideoPull(VideoPull { cameras, preset: None, wait_s: 30, hold_s: 600 }))
}

pub(super) fn sights() -> Vec<Record> {
    let all = || watching("s1", &["R4-gates", "$SITE*"]);
    let then = step("s2", StepKind::Delay { s: 600 });
    let late = vec![step("s1", StepKind::Delay { s: 20 }), watching("s2", &["$SITE*"])];
    let red = |id: &str, steps| Record::Plan(plan(id, Level::Red, steps));
    vec![
        camera("R3-gauge", "R3"),
        camera("R3-gates", "R3"),
        camera("R4-gates", "R4"),
        red("P-see", vec![all()]),
        red("P-see-on", vec![all(), then]),
        red("P-see-late", late),
        Record::Plan(plan("P-see-clear", Level::Clear, vec![all()])),
    ]
}

pub(super) fn camera_key(step: &str, camera: &str, attempt: u16) -> EffectKey {
    let target = Target::Camera(CameraId::new(camera).unwrap());
    EffectKey { activation: run_of(1), step: StepId::new(step).unwrap(), target, attempt }
}

fn at(camera: &str, attempt: u16) -> EffectKey {
    camera_key("s1", camera, attempt)
}

fn launched(plan: &str) -> Bench {
    let mut site = Bench::new();
    assert_eq!(site.launch(1, "li", plan).code(), "started");
    site
}

impl Bench {
    fn shows(&mut self, key: &EffectKey, proof: Proof) {
        self.heard.insert(key.clone());
        let (epoch, result) = (self.home.epoch(), EffectResult::Done);
        self.input(Input::Outcome { key: key.clone(), epoch, result, proof });
    }

    /// Which cameras were pulled, by which attempt.
    fn pulled(&self) -> Vec<(String, u16)> {
        let pulls = self.sounded.iter().filter_map(|one| match &one.action {
            EffectAction::Pull { camera, .. } => Some((camera.to_string(), one.key.attempt)),
            _ => None,
        });
        pulls.collect()
    }

    fn sight(&self, camera: &str) -> TargetStatus {
        let target = at(camera, 1).target;
        let run = self.run(1);
        run.steps[0].targets.iter().find(|one| one.target == target).unwrap().clone()
    }

    fn look_again(&mut self, n: u8, camera: &str, attempt: u16) -> IntentStatus {
        let EffectKey { activation, step, target, .. } = at(camera, attempt);
        let body = IntentBody::Repeat { activation, step, target };
        let again = Intent { attempt, ..self.intent(n, "li", body) };
        self.send(&again)
    }
}

fn once() -> Vec<(String, u16)> {
    ["R3-gates", "R3-gauge", "R4-gates"].map(|camera| (camera.to_owned(), 1)).to_vec()
}

#[test]
fn every_camera_is_pulled_once_and_the_step_is_done_when_all_show_something() {
    let mut site = launched("P-see");
    assert_eq!(site.pulled(), once(), "that of another site too, from here");
    let EffectAction::Pull { wait_s, hold_s, .. } = site.sounded[0].action else { panic!() };
    assert_eq!((wait_s, hold_s), (30, 600));
    site.shows(&at("R3-gates", 1), Proof::moving());
    site.shows(&at("R3-gauge", 1), Proof::still());
    assert_eq!(site.step(1, "s1"), StepState::Running);
    site.shows(&at("R4-gates", 1), Proof::still());
    assert_eq!(site.step(1, "s1"), StepState::Done);
    assert_eq!(site.ended(1), Some(ActivationEnd::Completed));
    let shown = |camera: &str| site.sight(camera).attempts[0].shown;
    assert_eq!(shown("R3-gates"), Some(ImageKind::Moving));
    assert_eq!(shown("R4-gates"), Some(ImageKind::Still));
    assert_eq!(checks::breaches(&site), [""; 0]);
}

#[test]
fn a_camera_that_shows_nothing_fails_its_step_and_no_other_camera() {
    let mut site = launched("P-see");
    site.shows(&at("R3-gates", 1), Proof::moving());
    site.report(&at("R3-gauge", 1), EffectResult::Unreachable { why: "no_way".into() }, None);
    site.report(&at("R4-gates", 1), EffectResult::Failed { why: "camera".into() }, None);
    assert_eq!(site.step(1, "s1"), StepState::Failed);
    assert_eq!(site.sight("R3-gates").state, StepState::Done);
    assert_eq!(site.sight("R3-gauge").state, StepState::Unreachable);
    assert_eq!(site.sight("R4-gates").state, StepState::Failed);
    assert_eq!(site.pulled(), once());
}

/// What proves a page proves no picture.
#[test]
fn done_without_a_picture_is_unknown() {
    let mut site = launched("P-see-on");
    site.report(&at("R3-gates", 1), EffectResult::Done, Some(Grade::Sent));
    site.report(&at("R3-gauge", 1), EffectResult::Done, None);
    site.shows(&at("R4-gates", 1), Proof { siren: true, ..Proof::moving() });
    for one in ["R3-gates", "R3-gauge", "R4-gates"] {
        assert_eq!(site.sight(one).state, StepState::Unknown, "{one}");
        assert_eq!(site.sight(one).attempts[0].shown, None, "{one}");
    }
    // Told late, it is known after all.
    site.shows(&at("R3-gates", 1), Proof::still());
    assert_eq!(site.sight("R3-gates").state, StepState::Done);
}

#[test]
fn what_follows_waits_no_longer_than_the_first_picture_may_take() {
    let mut site = launched("P-see-on");
    site.wait_ms(WAIT_MS + PULL_OUTCOME_TIMEOUT_MS - 1);
    assert_eq!(site.step(1, "s1"), StepState::Running);
    site.wait_ms(1);
    assert_eq!(site.step(1, "s1"), StepState::Unknown);
    assert_eq!(site.step(1, "s2"), StepState::Waiting);
    assert_eq!(site.pulled(), once());
}

#[test]
fn steps_of_its_group_do_not_wait_for_a_camera() {
    let mut site = Bench::new();
    let pull = grouped(watching("s1", &["$SITE*"]), "a");
    let steps = vec![pull, grouped(page("s2", &["5401"]), "a")];
    site.directory.put_record(Record::Plan(plan("P-beside", Level::Red, steps)));
    site.launch(1, "li", "P-beside");
    assert_eq!(site.sounded.len(), 3);
    site.report(&key(1, "s2", "5401", 1), EffectResult::Done, Some(Grade::Receiving));
    assert_eq!(site.step(1, "s2"), StepState::Done);
    assert_eq!(site.step(1, "s1"), StepState::Running);
}

#[test]
fn a_camera_cut_off_by_a_crash_is_unknown_and_not_pulled_again() {
    let mut site = launched("P-see-on");
    site.restart_after(10_000);
    assert_eq!(site.step(1, "s1"), StepState::Unknown);
    assert_eq!(site.asked, [], "no device can say");
    site.wait_ms(10 * MINUTE_MS);
    site.restart_after(10_000);
    assert_eq!(site.pulled(), once());
    assert_eq!(checks::breaches(&site), [""; 0]);
}

/// The node falls after any of the outputs of the launch.
#[test]
fn wherever_the_node_falls_a_camera_is_pulled_at_most_once() {
    for kept in 0..12 {
        let mut site = Bench::new();
        let launch = site.launching(1, "li", "P-see");
        site.input_and_fall(arrived(&launch), kept);
        site.restart_after(1_000);
        site.send(&launch);
        site.wait_ms(10 * MINUTE_MS);
        let mut pulled = site.pulled();
        pulled.sort();
        pulled.dedup();
        assert_eq!(pulled.len(), site.pulled().len(), "after {kept}");
        assert_eq!(checks::breaches(&site), [""; 0], "after {kept}");
    }
}

#[test]
fn a_person_may_look_once_more() {
    let mut site = launched("P-see-on");
    assert_eq!(site.look_again(2, "R3-gates", 2).code(), "not-repeatable", "it is under way");
    site.restart_after(10_000);
    let status = site.look_again(3, "R3-gates", 2);
    assert_eq!(status.code(), "repeats");
    assert!(status.message().en.contains("camera R3-gates is pulled once more"), "{status}");
    assert_eq!(site.look_again(4, "R3-gates", 2).code(), "not-repeatable");
    assert_eq!(site.pulled().len(), 4);
    site.shows(&at("R3-gates", 2), Proof::moving());
    assert_eq!(site.sight("R3-gates").state, StepState::Done);
    assert_eq!(checks::breaches(&site), [""; 0]);
}

#[test]
fn an_abort_lets_the_cameras_go() {
    let mut site = launched("P-see");
    assert_eq!(site.abort(2, "li", 1).code(), "aborted");
    let all = ["R3-gates", "R3-gauge", "R4-gates"].map(|camera| at(camera, 1));
    assert_eq!(site.ceased, all);
    assert_eq!(site.step(1, "s1"), StepState::Vetoed);
}

/// The edge swaps the sink: no camera is watched in a drill.
#[test]
fn a_drill_pulls_in_its_own_mode_and_a_real_alarm_ends_it() {
    let mut site = Bench::new();
    site.drill(1, "P-see");
    assert!(site.sounded.iter().all(|one| one.mode == Mode::Drill));
    assert_eq!(site.pulled(), once());
    site.launch(2, "li", "P-38");
    assert_eq!(site.ceased.len(), 3);
    assert_eq!(site.ended(1), Some(ActivationEnd::Superseded { by: run_of(2) }));
}

#[test]
fn a_warning_does_not_keep_people_from_looking() {
    let mut site = Bench::new();
    site.launch(1, "li", "P-38");
    site.launch(2, "wang", "P-see-clear");
    assert_eq!(site.pulled().len(), 3);
    assert_eq!(site.step(2, "s1"), StepState::Running);
}

#[test]
fn a_site_without_cameras_skips_the_step() {
    let mut site = launched("P-see-late");
    site.directory.cameras.clear();
    site.wait_ms(20_000);
    assert_eq!(site.pulled(), []);
    assert_eq!(site.step(1, "s2"), StepState::Skipped);
    assert_eq!(site.ended(1), Some(ActivationEnd::Completed));
}

#[test]
fn no_camera_is_pulled_out_of_the_blue_hours_later() {
    let mut site = launched("P-see-late");
    site.restart_after(3 * 3_600_000);
    site.wait_ms(10 * MINUTE_MS);
    assert_eq!(site.pulled(), []);
    assert_eq!(site.step(1, "s2"), StepState::Expired);
}

#[test]
fn an_order_held_up_for_too_long_pulls_nothing() {
    let mut site = Bench::new();
    site.hold();
    site.launch(1, "li", "P-see-on");
    site.wait_ms(WAIT_MS + PULL_OUTCOME_TIMEOUT_MS);
    site.let_go();
    assert_eq!(site.pulled(), []);
    assert_eq!(site.fenced.len(), 3);
}

#[test]
fn a_replay_and_a_mirror_show_the_same_pictures() {
    let mut site = launched("P-see-on");
    site.report(&at("R3-gauge", 1), unknown(), None);
    site.look_again(2, "R3-gauge", 2);
    site.shows(&at("R3-gauge", 2), Proof::still());
    site.shows(&at("R3-gates", 1), Proof::moving());
    let again = PlanEngine::replay(self::site(), NodeId(3), 1, &site.journal, &site.directory);
    assert_eq!(again.site_status(), site.home.site_status());
    let mut mirror = Mirror::new(self::site(), NodeId(3));
    assert!(site.journal.iter().all(|fact| mirror.fold(fact, &site.directory)));
    assert_eq!(mirror.site_status().activations, site.home.site_status().activations);
}

/// The bytes of every fact of such a run are read as they were written, and a proof
/// takes the room that it always took.
#[test]
fn what_is_written_of_a_camera_is_read_back() {
    let mut site = launched("P-see");
    site.shows(&at("R3-gates", 1), Proof::moving());
    for fact in &site.journal {
        let bytes = encode(fact).unwrap();
        assert_eq!(weir_model::codec::decode::<Fact>(&bytes).unwrap(), *fact);
    }
    assert_eq!(postcard::to_allocvec(&Proof::still()).unwrap(), [1, 1, 1, 1, 0]);
    assert_eq!(postcard::to_allocvec(&Proof::moving()).unwrap(), [1, 2, 1, 1, 0]);
    assert_eq!(Proof::moving().shown(&key(1, "s1", "5401", 1).target), None);
}
