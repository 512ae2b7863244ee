//! Reviews through their routes on one node, and what only several nodes bring about by the rules.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_core::clock_and_random::wall;
use weir_core::local_time::site_time;
use weir_http::user_task::{TaskScope, TaskSources};
use weir_model::id::{NodeId, RequestKey, WallMs};
use weir_model::record::{RecordEntry, RecordState};
use weir_rig::Rig;

use super::api::ACTIONS_PATH;
use super::metrics::ReviewMetrics;
use super::record::{IncidentReview, ItemState, ReviewEvent};
use super::rules::{ItemEdit, ReviewRefusal, ReviewRequest, ReviewedIncident, Ruling};
use super::{store, user_tasks};
use crate::state::IncidentsApi;
use crate::tests::rig_with_state;

/// A closed incident at headquarters.
struct Scene {
    api: Arc<IncidentsApi>,
    rig: Rig,
    id: String,
    review: String,
}

impl Scene {
    fn new() -> Self {
        let (rig, api) = rig_with_state();
        let closed = json!({ "title": "管涌", "sites": ["HQ"], "from_ms": 1, "until_ms": 2 });
        let opened = rig.person("chief").post("/api/v1/incidents", closed).unwrap();
        let id = opened["id"].as_str().unwrap().to_owned();
        Self { api, rig, review: format!("/api/v1/incidents/{id}/review"), id }
    }

    fn tomorrow(&self) -> String {
        let core = &self.rig.core;
        site_time(&core.directory(), &core.config.site, wall().plus_ms(86_400_000), "%F")
    }

    /// Returns the new action's path.
    fn assign(&self, by: &str, person: &str) -> String {
        let new = json!({ "text": "补足沙袋", "person": person, "due": self.tomorrow() });
        let added = self.rig.person(by).post(&self.review, new).unwrap();
        format!("{}/{}", self.review, added["id"].as_str().unwrap())
    }

    fn mark(&self, by: &str, item: &str, state: &str, note: &str) -> Result<Value, u16> {
        let mark = json!({ "state": state, "note": note });
        self.rig.person(by).post(&format!("{item}/state"), mark).map_err(|no| no.status)
    }

    fn tasks(&self, who: &str) -> Vec<String> {
        let (sources, core) = (TaskSources::default(), &self.rig.core);
        sources.add(&self.api, user_tasks::sources());
        let all = self.rig.block_on(sources.gather(core, TaskScope::AllSites));
        let list = all.list_for(core, Some(&who.parse().unwrap()));
        list.tasks.into_iter().map(|task| task.title.en).collect()
    }

    fn stored(&self) -> ReviewedIncident {
        let read = store::get(&self.rig.core.records, self.id.parse().unwrap());
        self.rig.block_on(read).unwrap().unwrap()
    }

    /// The entry that a node which knows `incident` would write for the chief's request.
    fn rule(
        &self,
        incident: &ReviewedIncident,
        nth: u8,
        ask: impl FnOnce(ReviewRequest<'_>) -> Ruling,
    ) -> Result<RecordEntry<ReviewEvent>, ReviewRefusal> {
        let (directory, site) = (&self.rig.core.directory(), &self.rig.core.config.site);
        let (who, key, now) =
            (&"chief".parse().unwrap(), RequestKey([nth; 16]), WallMs(nth.into()));
        let (event, texts) =
            ask(ReviewRequest { incident, directory, who, site, key, now })?.unwrap();
        Ok(RecordEntry {
            node: NodeId(nth.into()),
            site: site.clone(),
            at: now,
            who: None,
            event,
            texts,
        })
    }
}

fn worded(text: impl ToString) -> ItemEdit {
    ItemEdit { text: Some(text.to_string()), ..ItemEdit::default() }
}

#[test]
fn an_action_waits_for_its_person_until_it_is_handed_on_or_done() {
    let scene = Scene::new();
    let (chief, outsider) = (scene.rig.person("chief"), scene.rig.person("r3.officer"));
    chief.post(&scene.review, json!({ "text": "发现太晚" })).unwrap();
    assert_eq!(outsider.get(&scene.review).unwrap_err().status, 404);
    let item = scene.assign("chief", "李青松");
    assert_eq!(outsider.get(&scene.review).unwrap()["items"].as_array().unwrap().len(), 1);
    assert_eq!((scene.tasks("r3.officer").len(), scene.tasks("chief").len()), (1, 0));

    assert_eq!(outsider.put(&item, json!({ "due": "2999-01-01" })).unwrap_err().status, 403);
    assert_eq!(scene.mark("r3.officer", &item, "withdrawn", ""), Err(403));
    outsider.put(&item, json!({ "person": "admin" })).unwrap();
    assert_eq!((scene.tasks("r3.officer").len(), scene.tasks("admin").len()), (0, 1));
    assert_eq!(chief.put(&item, json!({ "text": "x", "revision": 0 })).unwrap_err().status, 409);

    scene.rig.advance(Duration::from_hours(49));
    let metrics = scene.rig.block_on(ReviewMetrics::read(&scene.rig.core.records));
    assert_eq!((metrics.open, metrics.overdue), (Some(1), Some(1)));
    assert_eq!(scene.mark("admin", &item, "done", " "), Err(400));
    let done = scene.mark("admin", &item, "done", "已入库").unwrap();
    assert_eq!(scene.mark("admin", &item, "done", "已入库"), Ok(done));
    assert_eq!(scene.mark("chief", &item, "withdrawn", ""), Err(409));
    assert!(scene.tasks("admin").is_empty());
    assert_eq!(chief.get(ACTIONS_PATH).unwrap()["items"], json!([]));
    let has = |path: &str, words: &str| chief.get(path).unwrap().to_string().contains(words);
    assert!(has(&format!("/api/v1/incidents/{}", scene.id), "办结整改事项“补足沙袋”：已入库"));
    scene.rig.until("it is found by its person", || {
        has(
            "/api/v1/journal/search?person=r3.officer",
            "添加整改事项“补足沙袋”（管涌），责任人李青松",
        )
    });

    scene.mark("chief", &item, "open", "数量不足").unwrap();
    assert_eq!(scene.tasks("admin").len(), 1);
}

#[test]
fn an_action_outlasts_its_person_and_the_one_who_added_it() {
    let scene = Scene::new();
    let person = |id: &str, name: &str| {
        let roles = "[{ role = 'dispatcher', sites = 'all' }]";
        format!("[[person]]\nid = '{id}'\nname = '{name}'\nroles = {roles}\n")
    };
    scene.rig.apply(&(person("adder", "甲") + &person("leaver", "乙")));
    let item = scene.assign("adder", "leaver");
    scene.rig.apply(&person("adder", "甲"));
    assert_eq!(scene.tasks("adder"), ["Hand on an action: 乙 has left"]);
    assert!(scene.tasks("hq.officer").is_empty());
    scene.rig.apply("");
    assert_eq!((scene.tasks("hq.officer").len(), scene.tasks("r3.officer").len()), (1, 0));
    let corrected = scene.rig.person("chief").put(&item, json!({ "text": "补足块石" })).unwrap();
    assert_eq!(corrected["action"]["name"], "乙");
}

#[test]
fn what_would_have_to_be_guessed_is_refused_and_the_longest_texts_fit() {
    let scene = Scene::new();
    scene.rig.apply(
        "[[person]]\nid = 'namesake'\nname = '李青松'\ncontacts = { mobile = '13900000001' }\n",
    );
    let chief = scene.rig.person("chief");
    for (person, due, why) in [
        ("chief", None, "both"),
        ("chief", Some("2020-01-01"), "before today"),
        ("chief", Some("2999-02-30"), "write the due date"),
        ("chief", Some("30-01-02"), "write the due date"),
        ("李青松", Some("2999-01-01"), "several"),
        ("nobody", Some("2999-01-01"), "no such person"),
    ] {
        let no = chief
            .post(&scene.review, json!({ "text": "x", "person": person, "due": due }))
            .unwrap_err();
        assert!(no.status == 400 && no.detail.contains(why), "{no:?}");
    }
    let (item, long) = (scene.assign("chief", "namesake"), "𠮷".repeat(800));
    assert_eq!(scene.tasks("chief"), ["Follow up with 李青松"]);
    chief.put(&item, json!({ "text": long })).unwrap();
    assert_eq!(scene.mark("chief", &item, "done", &long).unwrap()["note"], long);
}

#[test]
fn what_a_cut_off_site_has_done_stays_done_whatever_others_did_meanwhile() {
    let scene = Scene::new();
    scene.assign("chief", "r3.officer");
    let known = scene.stored();
    let item = known.review.items()[0];
    let entries = [
        scene.rule(&known, 1, |ask| ask.mark(item, ItemState::Done, "已入库".into(), None)),
        scene.rule(&known, 2, |ask| ask.mark(item, ItemState::Withdrawn, String::new(), None)),
        scene.rule(&known, 3, |ask| ask.change(item, worded("补足块石"), None)),
    ];
    for order in [[0, 1, 2], [2, 1, 0], [1, 2, 0]] {
        let mut review = known.review.clone();
        order.into_iter().for_each(|nth| review.fold(entries[nth].clone().unwrap()));
        let merged = review.items()[0];
        assert_eq!((merged.state(), &*merged.wording.text), (ItemState::Done, "补足块石"));
    }
    assert!(entries.iter().flatten().all(|one| IncidentReview::level(&one.event) == 3));
}

#[test]
fn a_review_is_bounded_but_an_action_can_always_end() {
    let scene = Scene::new();
    scene.assign("chief", "r3.officer");
    let mut known = scene.stored();
    let id = known.review.items()[0].id;
    let mut refusals = Vec::new();
    for nth in 0..=250 {
        let item = known.review.item(id).unwrap();
        let ruled = scene.rule(&known, nth, |ask| match nth {
            0..=50 => ask.change(item, worded(nth), None),
            _ => ask.add(worded(nth)),
        });
        refusals.extend(ruled.map(|entry| known.review.fold(entry)).err());
    }
    assert_eq!(refusals, [ReviewRefusal::ChangedTooOften, ReviewRefusal::Full]);
    let item = known.review.item(id).unwrap();
    let done = scene.rule(&known, 255, |ask| ask.mark(item, ItemState::Done, "好".into(), None));

    let mut large = (*scene.rig.core.directory()).clone();
    let reservoir = large.sites["R3"].clone();
    large
        .sites
        .extend((0..2_000).map(|nth| (format!("S{nth}").parse().unwrap(), reservoir.clone())));
    assert_eq!(json!(known.told(&done.unwrap().event, &large)), json!(["HQ", "R3"]));
}
