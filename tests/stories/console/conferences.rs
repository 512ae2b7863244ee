//! The console among more than two people, and at another site than its person's own. The steps
//! are those of `tests/browser/phone-conferences.mjs`.

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::node::{Node, Place};
use weir_tests::people::{Dials, Does, People, Person, Trunk, Way};
use weir_tests::wait::{eventually, eventually_every};

use super::{
    CALLER, CALLER_HZ, COLLEAGUE, COLLEAGUE_HZ, CONSOLE, DIRECTORY, LOOK, MICROPHONE_HZ, OTHERS,
    PATIENCE, PERSON, Page, Site, hears,
};

const FIRST: &str = OTHERS[0].0;
const FIRST_HZ: u32 = OTHERS[0].1;
/// At the site that is visited.
const NEIGHBOUR: &str = "5101";
const NEIGHBOUR_HZ: u32 = 1_100;
const TONES: [u32; 5] = [MICROPHONE_HZ, COLLEAGUE_HZ, CALLER_HZ, FIRST_HZ, NEIGHBOUR_HZ];
const LINE: &str = "1290";
const MOBILE: &str = "13912340000";
const ANSWERS: Does = Does::Answers { after_ms: 0, stays_ms: None };

const PLAN: &str = r#"
[[person]]
id = "he.ming"
name = "何明"
contacts = { extension = "1105" }

[[roster]]
id = "HQ.chief"
site = "HQ"
members = [{ person = "zhao.wenhui" }]

[[roster]]
id = "HQ.both"
site = "HQ"
members = [{ person = "zhao.wenhui" }, { person = "shen.lu" }]

[[plan]]
id = "P-call"
name_zh = "叫应并会商"
name_en = "Call and confer"
level = "orange"
authority = ["chief_dispatcher"]

[[plan.step]]
id = "s1"
kind = "call.roster"
roster = "HQ.chief"
text = "收到请按1。"
timeout_s = 120

[[plan.step]]
id = "s2"
kind = "conference.open"
room = "500"
rosters = ["HQ.both"]
min_join = 2
wait_s = 120
confirm = 1
"#;

const OTHER_SITE: &str = r#"
[[site]]
id = "R3"
name_zh = "青峰水库"
name_en = "Qingfeng reservoir"
prefix = "5"
class = "reservoir"
nodes = ["r3"]

[[extension]]
number = "5101"
site = "R3"
kind = "desk_phone"

[[extension]]
number = "1290"
site = "HQ"
kind = "trunk"
"#;

/// Somebody with a telephone who speaks a tone and listens for everybody's.
struct Party {
    people: People,
    number: &'static str,
    hz: u32,
}

impl Party {
    async fn start(
        site: &mut Site,
        (number, hz): (&'static str, u32),
        calls: &[Does],
        dials: Option<&str>,
    ) -> Result<Self> {
        let node = if number == NEIGHBOUR { "r3" } else { "hq1" };
        let registrar = site.cluster.node(node)?.ports.sip;
        let mut person = Person::new(number, site.password(number)?, registrar, calls).speaking(hz);
        person.dials.extend(dials.map(Dials::to));
        let others: Vec<u32> = TONES.into_iter().filter(|other| *other != hz).collect();
        let folder = site.cluster.folder().join(number);
        let mut people = People::start_listening(&folder, &[person], &[], 7, &others)?;
        people.all_registered(PATIENCE).await?;
        Ok(Self { people, number, hz })
    }

    /// Calls the dispatcher's number once the browser waits for `wish`.
    async fn calls(
        page: &mut Page,
        site: &mut Site,
        wish: &str,
        who: (&'static str, u32),
    ) -> Result<Self> {
        page.waits_for(wish).await?;
        let party = Self::start(site, who, &[ANSWERS], Some(CONSOLE)).await?;
        page.go_on().await?;
        Ok(party)
    }

    fn times_rung(&self) -> Result<usize> {
        Ok(self.people.calls_to(self.number)?.len())
    }
}

/// Once the browser waits for `wish`, each hears all the others and the tones `beside`.
async fn hear_each_other(
    page: &mut Page,
    wish: &str,
    all: &[&Party],
    beside: &[u32],
) -> Result<()> {
    page.waits_for(wish).await?;
    for one in all {
        let others = all.iter().map(|other| other.hz).filter(|hz| *hz != one.hz);
        let tones: Vec<u32> = others.chain(beside.iter().copied()).collect();
        hears(&one.people, one.number, &tones).await.with_context(|| wish.to_owned())?;
    }
    Ok(())
}

/// The same with the console among them; the browser goes on.
async fn confer(page: &mut Page, wish: &str, all: &[&Party]) -> Result<()> {
    hear_each_other(page, wish, all, &[MICROPHONE_HZ]).await?;
    page.go_on().await
}

async fn have_hung_up(all: &[&Party]) -> Result<()> {
    eventually("their calls are over", PATIENCE, async || {
        for one in all {
            let calls = one.people.calls_to(one.number)?;
            ensure!(calls.iter().all(|call| call.over.is_some()), "{calls:?}");
        }
        Ok(())
    })
    .await
}

/// Waits until what `weir` prints at headquarters fits.
async fn shows(site: &mut Site, words: &[&str], fits: impl Fn(&Value) -> bool) -> Result<()> {
    eventually_every(LOOK, &words.join(" "), PATIENCE, async || {
        let shown = site.json(words).await?;
        ensure!(fits(&shown), "the node shows {shown}");
        Ok(())
    })
    .await
}

async fn is_journaled(site: &mut Site, text: &str) -> Result<()> {
    shows(site, &["journal", "tail", "--limit", "200"], |all| all.to_string().contains(text)).await
}

async fn a_plan_rings(page: &mut Page, site: &mut Site, colleague: &Party) -> Result<()> {
    page.waits_for("a plan is started").await?;
    site.json(&["plan", "start", "P-call", "--site", "HQ", "--mode", "real", "--as", PERSON])
        .await?;
    page.go_on().await?;
    page.waits_for("the plan has its acknowledgement").await?;
    shows(site, &["plan", "status"], |status| {
        let member = &status["activations"][0]["steps"][0]["targets"][0];
        member["state"] == "done" && member["by"] == PERSON
    })
    .await?;
    page.go_on().await?;
    confer(page, "the colleague hears the console", &[colleague]).await?;
    hear_each_other(page, "the console is muted", &[colleague], &[]).await?;
    page.go_on().await?;
    confer(page, "the console has joined", &[colleague]).await
}

/// A plan calls the dispatcher, who acknowledges, joins its conference by key, is muted, leaves and
/// joins by one click. Then he starts a conference of people whom he ticks, merges calls, parks two
/// and takes them back in the other order, and transfers.
#[tokio::test(flavor = "multi_thread")]
async fn a_dispatcher_confers_merges_parks_and_transfers() -> Result<()> {
    let mut site = Site::open_with(&format!("{DIRECTORY}{PLAN}")).await?;
    let mut page = Page::begin(&mut site, "conferences")?;
    let by_key = [Does::presses("1", Way::Rfc4733), ANSWERS];
    let colleague = Party::start(&mut site, (COLLEAGUE, COLLEAGUE_HZ), &by_key, None).await?;
    let first = Party::start(&mut site, (FIRST, FIRST_HZ), &[ANSWERS], None).await?;
    let both = [&colleague, &first];
    a_plan_rings(&mut page, &mut site, &colleague).await?;

    confer(&mut page, "three hear each other", &both).await?;
    page.waits_for("nobody talks").await?;
    have_hung_up(&both).await?;
    is_journaled(&mut site, "opened conference 1599").await?;
    page.go_on().await?;

    confer(&mut page, "two calls are one", &both).await?;
    let caller = Party::calls(&mut page, &mut site, "somebody calls", (CALLER, CALLER_HZ)).await?;
    confer(&mut page, "the caller still talks to the console", &[&caller]).await?;
    confer(&mut page, "four hear each other", &[&colleague, &first, &caller]).await?;
    page.waits_for("nobody talks").await?;
    have_hung_up(&both).await?;
    // Once for each conference and each call; nobody is rung in order to be merged.
    let rung = (colleague.times_rung()?, first.times_rung()?);
    ensure!(rung == (3, 2), "they were rung {rung:?} times");
    page.go_on().await?;

    // Two calls are joined; one is transferred from the list of people, and one by a name.
    for _ in 0..3 {
        hear_each_other(&mut page, "the two talk to each other", &both, &[]).await?;
        let calls = site.json(&["call", "list"]).await?;
        site.json(&["call", "end", calls[0]["id"].as_str().context("no call")?]).await?;
        have_hung_up(&both).await?;
        page.go_on().await?;
    }
    page.through().await?;
    site.cluster.end()
}

async fn two_sites() -> Result<Site> {
    let with_mobile = format!(r#"{{ extension = "{CONSOLE}", mobile = "{MOBILE}" }}"#);
    let directory = DIRECTORY.replace(r#"{ extension = "1101" }"#, &with_mobile) + OTHER_SITE;
    let mut site = Site::open_with(&directory).await?;
    let made = site.json(&["secret", "make", "--site", "R3"]).await?;
    let password = made[0]["password"].as_str().context("no password")?;
    site.passwords.insert(NEIGHBOUR.into(), password.into());
    let node = Node::new(site.cluster.folder(), Place { name: "r3", site: "R3" })?;
    node.serves_https()?;
    node.speaks_sip()?;
    node.shows_pictures()?;
    let (mut learner, applied) = (node.api(), site.json(&["status"]).await?["applied"].as_u64());
    site.cluster.admit(node, "learner").await?;
    site.cluster.settled().await?;
    eventually("R3 has the passwords", PATIENCE, async || {
        let has = learner.status().await?.applied;
        ensure!(applied.is_some_and(|applied| has >= applied), "{has} of {applied:?}");
        Ok(())
    })
    .await?;
    Ok(site)
}

async fn rings_from_home(site: &mut Site, wanted: bool) -> Result<()> {
    shows(site, &["telephone", "list"], |list| {
        let mut all = list["telephones"].as_array().into_iter().flatten();
        all.any(|one| one["number"] == CONSOLE && one["registered"] == wanted)
    })
    .await
}

/// The dispatcher of headquarters signs in at a reservoir. His number rings there and is shown to
/// whom he calls; when he does not answer, his mobile rings.
#[tokio::test(flavor = "multi_thread")]
async fn a_dispatcher_brings_his_number_to_another_site() -> Result<()> {
    let mut site = two_sites().await?;
    let mut page = Page::begin_at(&mut site, "r3", "visitor")?;
    let colleague = Party::start(&mut site, (COLLEAGUE, COLLEAGUE_HZ), &[ANSWERS], None).await?;
    page.waits_for("the home site knows").await?;
    rings_from_home(&mut site, true).await?;
    is_journaled(&mut site, "Signed in at a console of R3").await?;
    page.go_on().await?;
    let caller = Party::calls(&mut page, &mut site, "somebody calls", (CALLER, CALLER_HZ)).await?;
    confer(&mut page, "the caller hears the microphone", &[&caller]).await?;

    let neighbour = (NEIGHBOUR, NEIGHBOUR_HZ);
    let neighbour = Party::calls(&mut page, &mut site, "a neighbour calls", neighbour).await?;
    hear_each_other(
        &mut page,
        "both sites hear each other",
        &[&colleague, &neighbour],
        &[MICROPHONE_HZ],
    )
    .await?;
    let calls = colleague.people.calls_to(COLLEAGUE)?;
    ensure!(calls.len() == 1 && calls[0].invite.from == CONSOLE, "{calls:?}");
    site.cluster.ask("r3", &["conference", "end", "5599"]).await?.ended_with(0)?;
    have_hung_up(&[&colleague]).await?;
    page.go_on().await?;

    page.waits_for("a conference is opened at home").await?;
    let opened = site.json(&["conference", "open", "free", PERSON, COLLEAGUE]).await?;
    ensure!(opened["number"] == "1599", "{opened}");
    page.go_on().await?;
    hear_each_other(&mut page, "the colleague hears the console", &[&colleague], &[MICROPHONE_HZ])
        .await?;
    site.json(&["conference", "end", "1599"]).await?;

    let registrar = site.cluster.node("hq1")?.ports.sip;
    let line = Trunk::new(LINE, site.password(LINE)?, registrar, 1).with(MOBILE, &[ANSWERS]);
    let mut outside = People::start(&site.cluster.folder().join(LINE), &[], &[line], 7)?;
    outside.all_registered(PATIENCE).await?;
    page.go_on().await?;
    let first =
        Party::calls(&mut page, &mut site, "somebody calls in vain", (FIRST, FIRST_HZ)).await?;
    page.waits_for("the mobile has the call").await?;
    let mobile = outside.answered(MOBILE, PATIENCE).await?;
    let made = eventually("the caller is answered", PATIENCE, async || {
        let made = first.people.made_once_by(FIRST)?;
        made.answered_ms.map(|_| made).context("it still rings")
    });
    let alone_ms = mobile.invited_ms.saturating_sub(made.await?.dialled_ms);
    ensure!(alone_ms >= 9_000, "the console rang alone for {alone_ms} ms");
    page.go_on().await?;

    page.waits_for("the number is at home again").await?;
    rings_from_home(&mut site, false).await?;
    page.go_on().await?;
    page.through().await?;
    site.cluster.end()
}
