//! Judges a site after a disaster, from outside: by what people were shown before, by the files
//! that they get, and by what gateway, carrier and fax machine are sent. It prints a line for each
//! promise, and names all that are broken.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tokio::time::Instant;
use weir_tests::wait::eventually_every;

use super::super::super::copies::line_registers;
use super::super::super::recording::export;
use super::super::super::sites::{HQ, LOOK, PATIENCE};
use super::super::{list, text};
use super::patrol::has_its_photograph;
use super::scene::{DISPATCHER_HZ, SIGN_IN_CODE, Scene, WAITING_TEXT};
use super::stage::Stage;
use super::texts;

/// For all promises together; after it each gets [`LAST_LOOK_TIMEOUT`].
const JUDGING_TIMEOUT: Duration = Duration::from_secs(150);
const LAST_LOOK_TIMEOUT: Duration = Duration::from_secs(10);
/// Commands, each with a list in its answer and the fields of a row. A row that differs only in
/// the first field is the same thing a second time.
const LISTS: [(&str, &str, &[&str]); 22] = [
    ("order list", "orders", &["id", "number", "state"]),
    ("duty show", "entries", &["id", "content"]),
    ("duty show", "officers", &["planned", "person"]),
    ("incident list", "incidents", &["id", "title"]),
    ("incident actions", "items", &["id", "text", "action"]),
    ("warning list", "warnings", &["id", "is_in_force"]),
    ("response list", "responses", &["since_ms", "revision"]),
    ("emergency list", "sites", &["since_ms", "site"]),
    ("alarm list", "alarms", &["id", "kind", "cleared_ms"]),
    ("reading list 0062310105", "readings", &["mark", "element", "at_ms", "value"]),
    ("reading list 0062310106", "readings", &["mark", "element", "at_ms", "value"]),
    ("message list", "messages", &["id", "text"]),
    ("fax list", "faxes", &["id", "direction", "sha256"]),
    ("voicemail list", "messages", &["id", "from"]),
    ("telephone list", "telephones", &["always", "number", "voicemail"]),
    ("recording list", "recordings", &["id", "dialled"]),
    ("talk calls", "calls", &["id", "name"]),
    ("field list", "links", &["id", "name", "expires_ms"]),
    ("patrol list", "patrols", &["id", "section", "state"]),
    ("patrol reports", "reports", &["id", "danger", "alarm", "photos"]),
    ("meeting list", "meetings", &["id", "number"]),
    // Only dated shifts name anybody before the teams' first day.
    ("duty show --at 2019-07-03", "officers", &["planned", "person"]),
];
/// Other alarms come and go with the disaster itself.
const LASTING_ALARMS: [&str; 4] = ["reading", "reading_doubted", "input", "dyke_danger"];

/// What became of the site's disk, which says whether open work may go on by itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    Lost,
    Kept,
    /// The disk is kept, and what waits for less than an hour may have run out.
    ClockStepped,
}

type Row = Vec<Value>;

/// What people were shown and given before the disaster.
pub(super) struct Remembered {
    /// In the order of [`LISTS`].
    lists: Vec<Vec<Row>>,
    /// Each with the command that saves it.
    files: Vec<(String, Vec<u8>)>,
    picture: Vec<u8>,
    review: Vec<Row>,
}

async fn rows(stage: &mut Stage, (line, key, fields): (&str, &str, &[&str])) -> Result<Vec<Row>> {
    let shown = stage.show(line).await?;
    let counts =
        |row: &&Value| key != "alarms" || LASTING_ALARMS.iter().any(|kind| row["kind"] == *kind);
    let row = |row: &Value| fields.iter().map(|field| row[field].clone()).collect();
    Ok(list(&shown[key]).iter().filter(counts).map(row).collect())
}

/// An incident's lessons and follow-up actions, also those that are done.
async fn review(stage: &mut Stage, incident: &str) -> Result<Vec<Row>> {
    let line = format!("incident review {incident}");
    rows(stage, (&line, "items", &["id", "text", "action", "state", "note"])).await
}

/// The beginning of the JPEG in an incident's report.
async fn picture(stage: &mut Stage, incident: &str) -> Result<Vec<u8>> {
    let report = stage.saved(&format!("incident export {incident}"), "report.pdf").await?;
    let named = report.windows(9).position(|part| part == b"DCTDecode").context("no picture")?;
    let jpeg = report[named..].windows(3).position(|part| part == [0xff, 0xd8, 0xff]);
    Ok(report[named + jpeg.context("no JPEG")?..].iter().copied().take(1_500).collect())
}

impl Remembered {
    pub(super) async fn of(stage: &mut Stage, incident: &str) -> Result<Self> {
        let (mut lists, mut files) = (Vec::new(), Vec::new());
        for one in LISTS {
            let rows = rows(stage, one).await?;
            ensure!(!rows.is_empty(), "{one:?} shows nothing to lose");
            lists.push(rows);
        }
        for (noun, key) in [("fax", "faxes"), ("voicemail", "messages")] {
            for one in list(&stage.show(&format!("{noun} list")).await?[key]) {
                let line = format!("{noun} save {}", text(&one["id"])?);
                files.push((line.clone(), stage.saved(&line, "saved").await?));
            }
        }
        let review = review(stage, incident).await?;
        ensure!(review.len() == 3, "a lesson and two actions are not {}", json!(review));
        Ok(Self { lists, files, picture: picture(stage, incident).await?, review })
    }
}

struct Judge<'a> {
    stage: &'a mut Stage,
    scene: &'a Scene,
    fate: Fate,
    deadline: Instant,
    broken: Vec<String>,
}

impl Judge<'_> {
    /// Waits until a promise holds.
    async fn holds(&mut self, promise: &str, mut look: impl AsyncFnMut(&mut Stage) -> Result<()>) {
        let left = self.deadline.saturating_duration_since(Instant::now()).max(LAST_LOOK_TIMEOUT);
        let stage = &mut *self.stage;
        let held = eventually_every(LOOK * 3, promise, left, async || look(stage).await).await;
        self.note(promise, held);
    }

    fn note(&mut self, promise: &str, held: Result<()>) {
        match held {
            Ok(()) => println!("ok    {promise}"),
            Err(error) => {
                println!("FAIL  {promise}: {error:#}");
                self.broken.push(promise.to_owned());
            }
        }
    }

    async fn files_are_there(&mut self) {
        let scene = self.scene;
        self.holds("no file is missing at the node", async |stage| {
            let all = stage.show("copy list").await?;
            ensure!(all["missing"] == json!([]) && all["awaits_settings"] == false, "{all}");
            Ok(())
        })
        .await;
        for (line, bytes) in &scene.remembered.files {
            self.holds(&format!("{line} gives the same bytes"), async |stage| {
                ensure!(stage.saved(line, "saved").await? == *bytes, "they are others");
                Ok(())
            })
            .await;
        }
        self.holds("the incident has its picture", async |stage| {
            ensure!(picture(stage, &scene.incident).await? == scene.remembered.picture);
            Ok(())
        })
        .await;
        self.holds("the patrol's report has its photograph", has_its_photograph).await;
        self.holds("the recorded call can be heard", async |stage| {
            let exported =
                export(&mut stage.basin.sites, &stage.site, &scene.saved_recording).await?;
            let [heard, _] = exported.seconds_of(DISPATCHER_HZ);
            ensure!(heard >= 1.0, "{heard} s of the dispatcher are in it");
            Ok(())
        })
        .await;
    }

    async fn lists_are_the_same(&mut self) {
        let scene = self.scene;
        for (one, before) in LISTS.into_iter().zip(&scene.remembered.lists) {
            self.holds(&format!("{} has all its {}, once each", one.0, one.1), async |stage| {
                let now = rows(stage, one).await?;
                for row in before {
                    let alike =
                        |all: &[Row]| all.iter().filter(|other| other[1..] == row[1..]).count();
                    ensure!(now.contains(row), "{} is missing in {}", json!(row), json!(now));
                    ensure!(
                        alike(&now) == alike(before),
                        "{} is twice in {}",
                        json!(row),
                        json!(now)
                    );
                }
                Ok(())
            })
            .await;
        }
        self.holds("the incident has its lesson, and its actions as they stood", async |stage| {
            let now = review(stage, &scene.incident).await?;
            ensure!(now == scene.remembered.review, "{}", json!(now));
            Ok(())
        })
        .await;
    }

    async fn meetings_are_on_the_record(&mut self) {
        let (meetings, fate) = (&self.scene.meetings, self.fate);
        self.holds("the past meeting has its people, pictures and links", async |stage| {
            meetings.past_is_on_the_record(stage).await
        })
        .await;
        self.holds(
            "no link of the running meeting opens that may have been revoked",
            async |stage| meetings.links_are_safe(stage, fate).await,
        )
        .await;
    }

    async fn secrets_work(&mut self) {
        self.holds("the camera's password is in its file", async |stage| {
            ensure!(std::fs::read_to_string(&stage.secrets.0)? == stage.secrets.1);
            Ok(())
        })
        .await;
        self.holds("the loudspeaker has its PIN", async |stage| {
            ensure!(!stage.basin.findings(&stage.site).await?.contains(&"no-pin".into()));
            Ok(())
        })
        .await;
        self.holds("the line registers", async |stage| line_registers(&stage.carrier).await).await;
        let signed_in = async {
            let mut desk = self.stage.telephone(129).await?;
            desk.dial(&format!("*11*{}*{SIGN_IN_CODE}", self.stage.number(102)))?;
            desk.talks(PATIENCE).await?;
            desk.hang_up()
        };
        let signed_in = signed_in.await;
        self.note("the sign-in code is taken", signed_in);
    }

    async fn what_is_lost_is_listed(&mut self) {
        let (scene, is_lost) = (self.scene, self.fate == Fate::Lost);
        self.holds("what was open is listed if the disk was lost, and else not", async |stage| {
            let shown = stage.show("recovery show").await?;
            let unknown = list(&shown["unknown"]);
            ensure!(shown["lost"].is_null() != is_lost && unknown.is_empty() != is_lost, "{shown}");
            let Scene { open_order, spoken_order, incident, warning, run, talk_call, .. } = scene;
            let ids = [open_order, spoken_order, incident, warning, run, talk_call];
            let mut wanted = Vec::from_iter(ids.map(|id| ("id", id.as_str())));
            wanted.push(("kind", "emergency_mode"));
            wanted.extend((stage.site.id == HQ.id).then_some(("kind", "response")));
            for (field, value) in wanted {
                let is_listed = unknown.iter().any(|one| one[field] == value);
                ensure!(is_listed == is_lost, "{value} in {shown}");
            }
            Ok(())
        })
        .await;
        self.holds("the recording that was under way is saved, or listed as lost", async |stage| {
            let all = stage.show(&format!("recording list {}", stage.number(121))).await?;
            let (one, shown) = (&all["recordings"][0], stage.show("recovery show").await?);
            let is_listed = list(&shown["unknown"]).iter().any(|item| item["id"] == one["id"]);
            ensure!(one["state"] == if is_listed { "removed" } else { "saved" }, "{one}");
            Ok(())
        })
        .await;
        self.holds("the call back is still owed, or a person is asked to make it", async |stage| {
            let queue = stage.show("queue list").await?["queues"][0].clone();
            let owed = list(&queue["callers"]).iter().filter(|one| one["is_call_back"] == true);
            // This alarm is cleared at once, and stays listed until somebody acknowledges it.
            let alarms = stage.show("alarm list").await?;
            let is_asked =
                list(&alarms["alarms"]).iter().any(|one| one["kind"] == "call_back_failed");
            ensure!((owed.count(), is_asked) == (usize::from(!is_lost), is_lost), "{queue}");
            Ok(())
        })
        .await;
    }

    async fn the_team_goes_on(&mut self) {
        let scene = self.scene;
        if self.fate == Fate::Lost {
            let confirmed = scene.team.is_confirmed(self.stage).await;
            self.note("the field link waits until it is confirmed", confirmed);
        }
        self.holds("the field link works", async |stage| scene.team.delivers(stage).await).await;
    }

    /// Returns how often the gateway may have been given the waiting message and the plan's last.
    async fn what_waited_goes_on_or_is_unknown(&mut self) -> [usize; 2] {
        let (scene, fate) = (self.scene, self.fate);
        let (message, fax) = match fate {
            Fate::Lost => ("unknown", "unknown"),
            Fate::Kept => ("sent", "sent"),
            Fate::ClockStepped => ("expired", "sent"),
        };
        self.holds(&format!("the waiting message is {message}"), async |stage| {
            let shown = stage.show(&format!("message show {}", scene.waiting_message)).await?;
            ensure!(shown["counts"] == json!({ message: 1 }), "{shown}");
            Ok(())
        })
        .await;
        self.holds(&format!("the waiting fax is {fax}"), async |stage| {
            let shown = stage.show(&format!("fax show {}", scene.waiting_fax)).await?;
            ensure!(shown["state"] == fax, "{shown}");
            Ok(())
        })
        .await;
        let confirm =
            format!("plan confirm {} ask yes --site {} --mode real", scene.run, self.stage.site.id);
        let confirmed = self.stage.run(&confirm).await;
        let goes_on = fate == Fate::Kept || (fate == Fate::ClockStepped && confirmed.is_ok());
        if goes_on {
            let site = self.stage.site;
            let over = self.stage.basin.sites.over(&site, &scene.run, "tell").await;
            self.note("the plan goes on", confirmed.and(over).map(drop));
        }
        [fate == Fate::Kept, goes_on].map(usize::from)
    }

    /// `waited`: as [`Self::what_waited_goes_on_or_is_unknown`] returns it.
    async fn nothing_is_sent_twice(&mut self, waited: [usize; 2]) -> Result<()> {
        // Messages leave in order, so whatever is sent twice stands before this one.
        let (site, basin) = (self.stage.site, &mut self.stage.basin);
        let last = basin.send(&site, "send 最后一条 --to 13900000007").await?;
        basin.until_message(&site, &last, json!({ "sent": 1 })).await?;
        let sent = texts(&self.stage.sms)?;
        let wanted = [
            ("水位告警自动通知", 1),
            ("上湾村", 1),
            ("水库接近汛限水位", 1),
            (WAITING_TEXT, waited[0]),
            ("水库超汛限水位", waited[1]),
            ("最后一条", 1),
        ];
        for (words, count) in wanted {
            let found = sent.iter().filter(|one| one.contains(words)).count();
            ensure!(found == count, "{words} was sent {found} times: {sent:?}");
        }
        ensure!(sent.len() == wanted.iter().map(|one| one.1).sum::<usize>(), "{sent:?}");
        Ok(())
    }

    async fn no_number_is_given_twice(&mut self) -> Result<()> {
        let ((gates, _), basin) = (self.stage.gates(), &mut self.stage.basin);
        let new = basin.issue(&format!("{} --outflow 300", gates.id)).await?;
        basin.until_order(&gates, &new, "issued").await?;
        let mut orders = self.scene.remembered.lists[0].clone();
        for site in [HQ, gates] {
            let shown = basin.sites.json(site.node, &["order", "list"]).await?;
            let all = list(&shown["orders"]).iter();
            orders.extend(all.map(|one| vec![one["id"].clone(), one["number"].clone()]));
        }
        let mut given = BTreeMap::<String, BTreeSet<String>>::new();
        for row in orders.iter().filter(|row| row[0] != self.scene.spoken_order) {
            given.entry(text(&row[1])?).or_default().insert(text(&row[0])?);
        }
        ensure!(given.len() >= 3 && given.values().all(|ids| ids.len() == 1), "{given:?}");
        Ok(())
    }
}

impl Stage {
    /// The gateway and the fax machine come back, the call ends, and everything is looked at.
    pub(super) async fn judge(&mut self, scene: &Scene, fate: Fate) -> Result<()> {
        self.sms.start_again().await?;
        scene.people.hang_up().await?;
        let folder = self.basin.sites.folder("printed");
        std::fs::create_dir_all(&folder)?;
        let machine =
            self.fax_machine(125, &["--receive", &folder.to_string_lossy(), "--t38", "offer"])?;
        machine.says("registered", 0).await?;

        let is_planted = super::is_broken("early-cut") || super::is_broken("send-again");
        let patience = if is_planted { Duration::ZERO } else { JUDGING_TIMEOUT };
        let deadline = Instant::now() + patience;
        let mut judge = Judge { stage: self, scene, fate, deadline, broken: Vec::new() };
        judge.secrets_work().await;
        judge.files_are_there().await;
        judge.what_is_lost_is_listed().await;
        judge.the_team_goes_on().await;
        // After the others, so that what a node undoes by itself has had time to happen.
        judge.lists_are_the_same().await;
        judge.meetings_are_on_the_record().await;
        let waited = judge.what_waited_goes_on_or_is_unknown().await;
        let sent = judge.nothing_is_sent_twice(waited).await;
        judge.note("no message is sent twice, and none unasked", sent);
        let numbered = judge.no_number_is_given_twice().await;
        judge.note("no number is given twice", numbered);
        let (calls, wanted) = (machine.events("called")?, usize::from(fate != Fate::Lost));
        let faxed = (calls.len() == wanted).then_some(()).with_context(|| format!("{calls:?}"));
        judge.note("no fax is sent twice, and none unasked", faxed);
        ensure!(judge.broken.is_empty(), "broken promises: {:#?}", judge.broken);
        Ok(())
    }
}
