//! The console as a telephone, in a real browser: `tests/browser/phone.mjs` presses the
//! page's keys, this starts the node and the people, and lets them say what they heard.
//! It looks at no page itself.

mod conferences;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::time::timeout;
use weir_tests::capability;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::people::{Dials, Does, Made, Over, People, Person};
use weir_tests::phones::{Account, Conduct, Pjsua, sine};
use weir_tests::program::{run, weir_binary};
use weir_tests::wait::{eventually, eventually_every};

const PATIENCE: Duration = Duration::from_secs(30);
/// Between two questions to the node: each is a process.
const LOOK: Duration = Duration::from_millis(100);
/// Longest silence of the browser.
const SILENCE: Duration = Duration::from_secs(60);
const PERSON: &str = "zhao.wenhui";
const PASSWORD: &str = "qinglan-2026-night";
const CONSOLE: &str = "1101";
/// Is called, speaks and listens.
const COLLEAGUE: &str = "1102";
const COLLEAGUE_HZ: u32 = 900;
/// Hears keys.
const DESK: &str = "1103";
const ROOM: &str = "1500";
/// Calls the dispatcher.
const CALLER: &str = "1104";
const CALLER_HZ: u32 = 730;
/// Two who talk to each other, with their tones; the first one also calls the queue.
const OTHERS: [(&str, u32); 2] = [("1105", 1_300), ("1106", 1_100)];
const QUEUE: &str = "1800";
/// The dispatcher's microphone.
const MICROPHONE_HZ: u32 = 660;
const RATE: u32 = 48_000;

const DIRECTORY: &str = r#"
[[site]]
id = "HQ"
name_zh = "流域防汛指挥中心"
name_en = "Basin flood command"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]

[[person]]
id = "zhao.wenhui"
name = "赵文慧"
roles = [{ role = "chief_dispatcher", sites = "all" }]
contacts = { extension = "1101" }

[[person]]
id = "shen.lu"
name = "沈露"
roles = [{ role = "site_duty", sites = ["HQ"] }]
contacts = { extension = "1102" }

[[extension]]
number = "1101"
site = "HQ"
kind = "softphone"
owner = "zhao.wenhui"

[[extension]]
number = "1102"
site = "HQ"
kind = "desk_phone"
owner = "shen.lu"

[[extension]]
number = "1103"
site = "HQ"
kind = "desk_phone"

[[extension]]
number = "1104"
site = "HQ"
kind = "desk_phone"

[[extension]]
number = "1105"
site = "HQ"
kind = "desk_phone"

[[extension]]
number = "1106"
site = "HQ"
kind = "desk_phone"

[[recording]]
site = "HQ"
numbers = ["1105"]
dispatch = "off"

[[supervision]]
id = "chiefs"
role = "chief_dispatcher"
verbs = ["listen", "whisper", "barge_in", "take_over", "release"]
targets = ["others"]

[[queue]]
number = "1800"
site = "HQ"
name = "防汛热线"
agents = ["1101", "1102"]
wrap_up_s = 600
call_back = true

[[menu]]
number = "1801"
site = "HQ"

[[menu.step]]
say = "请输入水库编号。"
collect = 3
then = "1800"
"#;

/// Headquarters with its telephones and one console.
struct Site {
    cluster: Cluster,
    passwords: BTreeMap<String, String>,
}

impl Site {
    async fn open() -> Result<Self> {
        Self::open_with(DIRECTORY).await
    }

    async fn open_with(directory: &str) -> Result<Self> {
        let mut cluster = Cluster::empty()?;
        let node = Node::new(cluster.folder(), Place { name: "hq1", site: "HQ" })?;
        node.serves_https()?;
        node.speaks_sip()?;
        node.shows_pictures()?;
        node.command(&["init", "--profile", "lan"]).await?;
        cluster.adopt(node);
        cluster.node("hq1")?.start().await?;
        cluster.leader(&[]).await?;
        let mut site = Self { cluster, passwords: BTreeMap::new() };
        let file = site.cluster.folder().join("directory.toml");
        std::fs::write(&file, directory)?;
        site.cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
        let weir = weir_binary()?.to_string_lossy().into_owned();
        let socket = site.cluster.node("hq1")?.socket().to_string_lossy().into_owned();
        let line = r#"printf '%s\n' "$0" | "$1" person passwd "$2" -s "$3""#;
        run("sh", ["-c", line, PASSWORD, &weir, PERSON, &socket]).await?.ended_with(0)?;
        let made = site.json(&["secret", "make", "--site", "HQ"]).await?;
        let text = |one: &Value, name: &str| one[name].as_str().unwrap_or_default().to_owned();
        let made = made.as_array().context("no secrets")?;
        site.passwords =
            made.iter().map(|one| (text(one, "number"), text(one, "password"))).collect();
        Ok(site)
    }

    async fn json(&mut self, words: &[&str]) -> Result<Value> {
        let words = [words, &["-o", "json"]].concat();
        let said = self.cluster.ask("hq1", &words).await?.ended_with(0)?;
        serde_json::from_str(&said.out).with_context(|| format!("not JSON: {}", said.out))
    }

    fn password(&self, number: &str) -> Result<&str> {
        self.passwords.get(number).map(String::as_str).context("no password")
    }

    /// Somebody with a telephone who speaks a tone and hears the dispatcher's.
    async fn somebody(
        &mut self,
        number: &str,
        hz: u32,
        does: impl FnOnce(Person) -> Person,
    ) -> Result<People> {
        let registrar = self.cluster.node("hq1")?.ports.sip;
        let answers = [Does::Answers { after_ms: 300, stays_ms: None }];
        let person = Person::new(number, self.password(number)?, registrar, &answers);
        let people = [does(person.speaking(hz))];
        let folder = self.cluster.folder().join(number);
        let mut people = People::start_listening(&folder, &people, &[], 7, &[MICROPHONE_HZ])?;
        people.all_registered(PATIENCE).await?;
        Ok(people)
    }

    /// The first of the others calls the second.
    async fn others_talk(&mut self, name: &str) -> Result<People> {
        let registrar = self.cluster.node("hq1")?.ports.sip;
        let answers = [Does::Answers { after_ms: 0, stays_ms: None }];
        let person = |(number, hz): (&str, u32)| {
            anyhow::Ok(
                Person::new(number, self.password(number)?, registrar, &answers).speaking(hz),
            )
        };
        let cast = [person(OTHERS[0])?.dialling(Dials::to(OTHERS[1].0)), person(OTHERS[1])?];
        let folder = self.cluster.folder().join(name);
        let people = People::start_listening(&folder, &cast, &[], 7, &[MICROPHONE_HZ])?;
        hears(&people, OTHERS[0].0, &[OTHERS[1].1]).await?;
        Ok(people)
    }

    async fn desk_telephone(&mut self) -> Result<Pjsua> {
        let sip = self.cluster.node("hq1")?.ports.sip;
        let account = Account::new(DESK, self.password(DESK)?, sip);
        let conduct = Conduct::answers(&["PCMA/8000/1"], Some(200));
        let folder = self.cluster.folder().join(DESK);
        let phone = Pjsua::start(&folder, &account, &conduct).await?;
        phone.registered(PATIENCE).await?;
        Ok(phone)
    }

    /// Waits until no call is under way.
    async fn is_quiet(&mut self) -> Result<()> {
        eventually_every(LOOK, "no call is left", PATIENCE, async || {
            let calls = self.json(&["call", "list"]).await?;
            ensure!(calls.as_array().is_some_and(Vec::is_empty), "the node shows {calls}");
            Ok(())
        })
        .await
    }
}

/// Waits until somebody hears just these tones, steadily, from now on.
async fn hears(people: &People, number: &str, tones: &[u32]) -> Result<()> {
    let before = people.talks()?.get(number).map_or(0, |talk| talk.looks.len());
    let wanted: BTreeSet<u32> = tones.iter().copied().collect();
    eventually(&format!("{number} hears {tones:?}"), PATIENCE, async || {
        let talk = people.talks()?.remove(number).context("has not answered")?;
        let fresh = talk.looks.len() >= before + 5;
        let last = talk.looks.last().map(|(_, look)| look.levels_db.clone());
        ensure!(fresh && talk.hears() == Some(&wanted), "{:?}, {last:?}", talk.hears());
        Ok(())
    })
    .await
}

/// The only call that came, and nobody hung up.
fn one_call_goes_on(people: &People, number: &str) -> Result<()> {
    let calls = people.calls_to(number)?;
    ensure!(calls.len() == 1 && calls[0].over.is_none(), "{number} saw {calls:?}");
    Ok(())
}

/// The browser and what drives it.
struct Page {
    process: Child,
    wishes: ChildStdin,
    lines: Lines<BufReader<ChildStdout>>,
    complaints: std::path::PathBuf,
}

impl Page {
    /// `steps`: which list of `phone.mjs` is played.
    fn begin(site: &mut Site, steps: &str) -> Result<Self> {
        Self::begin_at(site, "hq1", steps)
    }

    fn begin_at(site: &mut Site, node: &str, steps: &str) -> Result<Self> {
        let chromium = capability::tool("chromium", "chromium")?;
        let here = std::env::var("CARGO_MANIFEST_DIR")
            .context("请用 make test 运行 / run this with make test")?;
        let here = Path::new(&here).join("browser");
        ensure!(
            here.join("node_modules/playwright-core").is_dir(),
            "缺少 npm 包 playwright-core，请执行 make setup / the npm package playwright-core is \
             missing; run make setup, or: bash ops/scripts/browser.sh"
        );
        let folder = site.cluster.folder().to_owned();
        let says = folder.join("microphone.wav");
        sine(RATE, MICROPHONE_HZ, 10).save(&says, 1)?;
        let complaints = folder.join("phone.log");
        let url = format!("https://{}/", site.cluster.node(node)?.ports.https);
        let mut command = Command::new("node");
        command.arg(here.join("phone.mjs")).env("PHONE_CHROMIUM", chromium);
        command
            .env("PHONE_PERSON", PERSON)
            .env("PHONE_PASSWORD", PASSWORD)
            .env("PHONE_STEPS", steps);
        command.env("PHONE_NODE", url).env("PHONE_SAYS", says).kill_on_drop(true);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(File::create(&complaints)?);
        let process = command.spawn();
        let mut process = process
            .context("缺少 Node.js，请执行 make setup / Node.js is missing; run make setup")?;
        let wishes = process.stdin.take().context("no standard input")?;
        let out = process.stdout.take().context("no standard output")?;
        Ok(Self { process, wishes, lines: BufReader::new(out).lines(), complaints })
    }

    async fn line(&mut self) -> Result<Option<Value>> {
        let line = timeout(SILENCE, self.lines.next_line()).await;
        let Some(line) = line.context("the browser is silent")?? else { return Ok(None) };
        eprintln!("console: {line}");
        Ok(Some(serde_json::from_str(&line).with_context(|| format!("says {line}"))?))
    }

    /// Goes on until the browser waits for `wish`.
    async fn waits_for(&mut self, wish: &str) -> Result<()> {
        while let Some(said) = self.line().await? {
            match said["waits"].as_str() {
                Some(other) if other != wish => bail!("it waits for {other}, not {wish}"),
                Some(_) => return Ok(()),
                None => {}
            }
        }
        self.ended().await?;
        bail!("it ended before it waited for {wish}")
    }

    async fn go_on(&mut self) -> Result<()> {
        Ok(self.wishes.write_all(b"done\n").await?)
    }

    async fn ended(&mut self) -> Result<()> {
        let status = timeout(SILENCE, self.process.wait()).await.context("it does not end")??;
        let complaints = std::fs::read_to_string(&self.complaints).unwrap_or_default();
        ensure!(status.success(), "the browser, {status}: {complaints}");
        Ok(())
    }

    /// Goes on to the end, which must be a good one.
    async fn through(mut self) -> Result<()> {
        while self.line().await?.is_some() {}
        self.ended().await
    }
}

/// A colleague is called: heard, held, heard again also after the page was loaded anew,
/// and then it is over.
async fn a_colleague_is_called(page: &mut Page, colleague: &People) -> Result<()> {
    let both: &[u32] = &[MICROPHONE_HZ];
    for (wish, tones) in [
        ("the colleague hears the microphone", both),
        ("the colleague hears the microphone no more", &[]),
        ("the colleague hears the microphone again", both),
        ("the colleague hears the microphone after a reload", both),
    ] {
        page.waits_for(wish).await?;
        hears(colleague, COLLEAGUE, tones).await.with_context(|| wish.to_owned())?;
        one_call_goes_on(colleague, COLLEAGUE)?;
        page.go_on().await?;
    }
    page.waits_for("the colleague’s call is over").await?;
    let call = colleague.over(COLLEAGUE, PATIENCE).await?;
    ensure!(call.over.is_some_and(|(how, _)| how == Over::ByeIn), "{call:?}");
    ensure!(call.invite.from == CONSOLE, "{CONSOLE} is shown as {}", call.invite.from);
    page.go_on().await
}

/// Keys of the page's pad reach the telephone that it called.
async fn keys_arrive(page: &mut Page, desk: &Pjsua) -> Result<()> {
    page.waits_for("the desk telephone got 12#").await?;
    eventually("12# arrives", PATIENCE, async || {
        let keys = desk.keys();
        ensure!(keys == "12#", "it heard {keys:?}");
        Ok(())
    })
    .await?;
    page.go_on().await
}

/// The dispatcher dials a room, and the colleague is called into it.
async fn a_room_is_entered(page: &mut Page, site: &mut Site, colleague: &People) -> Result<()> {
    page.waits_for("the colleague joins the room").await?;
    site.json(&["conference", "invite", ROOM, COLLEAGUE]).await?;
    hears(colleague, COLLEAGUE, &[MICROPHONE_HZ]).await?;
    page.go_on().await
}

/// The dispatcher forwards all calls in the page, and ends that with a telephone's code.
async fn calls_are_forwarded(page: &mut Page, site: &mut Site) -> Result<()> {
    for (wish, to) in [
        ("calls go to the desk telephone", Value::from(DESK)),
        ("calls come here again", Value::Null),
    ] {
        page.waits_for(wish).await?;
        let list = site.json(&["telephone", "list"]).await?;
        let own = list["telephones"].as_array().context("no telephones")?;
        let own = own.iter().find(|one| one["number"] == CONSOLE).context("no console")?;
        ensure!(own["always"] == to, "{own}");
        page.go_on().await?;
    }
    Ok(())
}

/// The dispatcher connects the colleague with the desk telephone, and is free.
async fn a_colleague_is_sent_on(page: &mut Page, site: &mut Site, desk: &mut Pjsua) -> Result<()> {
    page.waits_for("the colleague talks to the desk").await?;
    let calls = site.json(&["call", "list"]).await?;
    let call = calls.get(0).context("no call")?;
    ensure!(call["from"] == COLLEAGUE && call["by"] == DESK, "the node shows {calls}");
    desk.hang_up()?;
    site.is_quiet().await?;
    page.go_on().await
}

/// Somebody calls the dispatcher's number; who they are is known until the end.
async fn somebody_calls(page: &mut Page, site: &mut Site) -> Result<People> {
    page.waits_for("somebody calls").await?;
    let dials = |person: Person| person.dialling(Dials::to(CONSOLE));
    let caller = site.somebody(CALLER, CALLER_HZ, dials).await?;
    page.go_on().await?;
    page.waits_for("the caller hears the microphone").await?;
    hears(&caller, CALLER, &[MICROPHONE_HZ]).await?;
    page.go_on().await?;
    Ok(caller)
}

/// Signed out, nobody is left talking to a page that is gone.
async fn the_line_ends(page: &mut Page, site: &mut Site, caller: &People) -> Result<()> {
    page.waits_for("the caller’s call is over").await?;
    let signed_out = Instant::now();
    let over = eventually("the caller's call is over", PATIENCE, async || {
        let made: Made = caller.made_once_by(CALLER)?;
        made.over.context("they still talk")
    });
    let (how, _) = over.await?;
    eprintln!("console: signed out; the call was over {:?} later", signed_out.elapsed());
    ensure!(how == Over::ByeIn, "it ended as {how:?}");
    site.is_quiet().await?;
    page.go_on().await
}

/// Who hears the dispatcher as they listen, whisper, barge in and take the call over.
async fn others_are_supervised(page: &mut Page, site: &mut Site) -> Result<()> {
    let [(first, first_hz), (second, second_hz)] = OTHERS;
    page.waits_for("two others talk").await?;
    let people = site.others_talk("supervised").await?;
    page.go_on().await?;
    for (wish, by_first, by_second) in [
        ("neither hears the microphone", vec![second_hz], vec![first_hz]),
        ("the first hears the microphone", vec![second_hz, MICROPHONE_HZ], vec![first_hz]),
        ("both hear the microphone", vec![second_hz, MICROPHONE_HZ], vec![first_hz, MICROPHONE_HZ]),
    ] {
        page.waits_for(wish).await?;
        hears(&people, first, &by_first).await.context(wish)?;
        hears(&people, second, &by_second).await.context(wish)?;
        page.go_on().await?;
    }
    page.waits_for("the second hears only the microphone").await?;
    hears(&people, second, &[MICROPHONE_HZ]).await?;
    page.go_on().await?;
    page.waits_for("two others talk and lose power").await?;
    site.is_quiet().await?;
    drop(people);
    site.others_talk("silent").await?.terminate().await?;
    page.go_on().await?;
    page.waits_for("their call is over").await?;
    site.is_quiet().await?;
    page.go_on().await
}

/// The dispatcher is an agent, and then a caller whom the colleague calls back.
async fn the_queue_is_used(page: &mut Page, site: &mut Site, colleague: &People) -> Result<()> {
    let (number, hz) = OTHERS[0];
    page.waits_for("somebody calls the queue").await?;
    let caller = site.somebody(number, hz, |person| person.dialling(Dials::to(QUEUE))).await?;
    page.go_on().await?;
    page.waits_for("the queue’s caller hears the microphone").await?;
    hears(&caller, number, &[MICROPHONE_HZ]).await?;
    page.go_on().await?;
    page.waits_for("the colleague calls back").await?;
    hears(colleague, COLLEAGUE, &[MICROPHONE_HZ]).await?;
    let shown = colleague.calls_to(COLLEAGUE)?.pop().context("no call")?.invite;
    ensure!(shown.from == CONSOLE && shown.from_name == "回呼 赵文慧 318", "{shown:?}");
    page.go_on().await
}

/// The chief dispatcher's hands are on the keyboard: the console's telephone is on, and
/// they call a colleague, put them on hold, load the page again in mid-call, hang up, dial
/// a number and press keys, dial a conference room, forward calls, transfer one, answer one, and
/// sign out. Whoever is at the other end hears the microphone, and the page plays what they say.
#[tokio::test(flavor = "multi_thread")]
async fn a_dispatcher_calls_and_is_called_at_the_console() -> Result<()> {
    let began = Instant::now();
    let mut site = Site::open().await?;
    let mut page = Page::begin(&mut site, "calls")?;
    let colleague = site.somebody(COLLEAGUE, COLLEAGUE_HZ, |person| person).await?;
    let mut desk = site.desk_telephone().await?;
    eprintln!("console: everything runs after {:?}", began.elapsed());
    a_colleague_is_called(&mut page, &colleague).await?;
    keys_arrive(&mut page, &desk).await?;
    calls_are_forwarded(&mut page, &mut site).await?;
    a_colleague_is_sent_on(&mut page, &mut site, &mut desk).await?;
    a_room_is_entered(&mut page, &mut site, &colleague).await?;
    let caller = somebody_calls(&mut page, &mut site).await?;
    the_line_ends(&mut page, &mut site, &caller).await?;
    page.through().await?;
    eprintln!("console: all of it after {:?}", began.elapsed());
    site.cluster.end()
}

/// The same dispatcher records a call and plays it, switches emergency mode, supervises others,
/// acknowledges an alarm, serves a queue as an agent, and goes through a menu as a caller.
#[tokio::test(flavor = "multi_thread")]
async fn a_dispatcher_records_supervises_and_serves_a_queue() -> Result<()> {
    let mut site = Site::open().await?;
    let mut page = Page::begin(&mut site, "duty")?;
    let colleague = site.somebody(COLLEAGUE, COLLEAGUE_HZ, |person| person).await?;
    page.waits_for("the colleague is there").await?;
    page.go_on().await?;
    others_are_supervised(&mut page, &mut site).await?;
    the_queue_is_used(&mut page, &mut site, &colleague).await?;
    page.through().await?;
    site.cluster.end()
}
