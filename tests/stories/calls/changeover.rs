//! Beside Kamailio, as the old exchange and as a carrier. `make accept-office` installs it and
//! plays these; its own log of calls is the judge, with what telephones hear.

use std::net::Ipv4Addr;

use anyhow::{Context, Result, ensure};
use tokio::process::Command;
use weir_tests::load::sip::User;
use weir_tests::program::{finish, weir_binary};

use super::kamailio::{Floor, Kamailio, PASSWORD};
use super::lines::line_is;
use super::{Site, directory};

const TELEPHONES: usize = 20;
const CALLS_PER_MOVE: usize = 5;

struct Office {
    numbers: Vec<String>,
    /// At the old exchange, and at the node; with each telephone's account there.
    floors: [(Floor, Vec<User>); 2],
    /// Which of the two each telephone uses.
    at: [usize; TELEPHONES],
    calls: usize,
    /// As the old exchange must have seen them.
    through_old: Vec<[String; 2]>,
}

impl Office {
    async fn register(&mut self, nth: usize, to: usize) -> Result<()> {
        let (floor, users) = &self.floors[to];
        self.at[nth] = to;
        floor.phones.register(&users[nth..=nth], 1).await
    }

    async fn relocate(&mut self, nth: usize, to: usize) -> Result<()> {
        let (floor, users) = &self.floors[1 - to];
        floor.phones.unregister(&users[nth]).await?;
        self.register(nth, to).await
    }

    /// To and from this telephone, and between others.
    async fn call_around(&mut self, nth: usize) -> Result<()> {
        let pairs: [_; CALLS_PER_MOVE] = [(0, 1), (19, 0), (0, 13), (7, 0), (4, 16)];
        for (from, to) in pairs.map(|(a, b)| ((nth + a) % TELEPHONES, (nth + b) % TELEPHONES)) {
            let ((here, users), (there, _)) =
                (&self.floors[self.at[from]], &self.floors[self.at[to]]);
            let number = self.numbers[to].as_str();
            let called = here.call(&users[from], number, there, number).await;
            called.with_context(|| {
                format!("call {}, with telephones at {:?}", self.calls, self.at)
            })?;
            self.calls += 1;
            if self.at[from] == 0 || self.at[to] == 0 {
                self.through_old.push([self.numbers[from].clone(), number.to_owned()]);
            }
        }
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn twenty_telephones_move_from_the_old_exchange_and_back() -> Result<()> {
    let mut site = Site::open().await?;
    let [old_ip, new_ip] = [1, 2].map(|host| Ipv4Addr::new(127, 0, 71, host));
    let old = Kamailio::start(&site.folder("old"), old_ip, site.sip()?, false).await?;
    let line = format!(
        "[[trunk]]\nnumber = \"5291\"\nsite = \"R3\"\nservers = [\"{}\"]\n\
         extensions = [\"5100-5199\"]\n",
        old.sip
    );
    site.furnish(&(directory(&["r3"]) + &line)).await?;
    line_is(&mut site, "up").await?;
    let numbers: Vec<String> = (5_101..).take(TELEPHONES).map(|one: u32| one.to_string()).collect();
    let user = |number: &String, password: &str| User {
        number: number.clone(),
        password: password.into(),
        place: 0,
    };
    let floors = [
        (
            Floor::new(old_ip, old.sip, &numbers).await?,
            numbers.iter().map(|one| user(one, PASSWORD)).collect(),
        ),
        (
            Floor::new(new_ip, site.sip()?, &numbers).await?,
            numbers.iter().map(|one| user(one, &site.passwords[one])).collect(),
        ),
    ];
    let mut office =
        Office { numbers, floors, at: [0; TELEPHONES], calls: 0, through_old: Vec::new() };
    for nth in 0..TELEPHONES {
        office.register(nth, 0).await?;
    }
    for (nth, to) in (0..TELEPHONES).map(|nth| (nth, 1)).chain((0..10).map(|nth| (nth, 0))) {
        office.relocate(nth, to).await?;
        office.call_around(nth).await?;
    }
    // The others go back in a hurry: none of them tells the node, and one never leaves it.
    for nth in 10..TELEPHONES - 1 {
        office.register(nth, 0).await?;
    }
    site.json(&["trunk", "back", "5291"]).await?;
    office.register(TELEPHONES - 1, 0).await?;
    let [(there, _), (here, users)] = &office.floors;
    here.call(&users[TELEPHONES - 1], "5112", there, "5112").await?;
    office.through_old.push(["5120".into(), "5112".into()]);
    for nth in 10..TELEPHONES {
        office.call_around(nth).await?;
    }
    let logged: Vec<Vec<String>> =
        old.calls()?.into_iter().map(|call| call[..2].to_vec()).collect();
    ensure!(logged == office.through_old, "it saw {logged:?}, not {:?}", office.through_old);
    eprintln!("changeover: {} calls, {} through the old exchange", office.calls, logged.len());
    site.is_quiet().await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_carrier_that_wants_a_password_sees_the_numbers_that_it_gave() -> Result<()> {
    const MOBILE: &str = "13912340000";
    let mut site = Site::open().await?;
    let [far_ip, near_ip] = [1, 2].map(|host| Ipv4Addr::new(127, 0, 72, host));
    let carrier = Kamailio::start(&site.folder("carrier"), far_ip, site.sip()?, true).await?;
    let more = format!(
        "[[trunk]]\nnumber = \"5290\"\nsite = \"R3\"\nservers = [\"{}\"]\n\
         account = \"051688123400\"\n\
         numbers = [{{ outside = \"0516 8812 3401\", inside = \"5101\", count = 9 }}]\n\
         other_numbers = \"5800\"\n\
         [[queue]]\nnumber = \"5800\"\nsite = \"R3\"\nagents = [\"5102\"]\n",
        carrier.sip
    );
    site.furnish(&(directory(&["r3"]) + &more)).await?;
    let (typed, mut command) = (site.folder("password"), Command::new(weir_binary()?));
    std::fs::write(&typed, PASSWORD)?;
    command.args(["trunk", "password", "5290", "-s"]).arg(site.cluster.node("r3")?.socket());
    command.stdin(std::fs::File::open(typed)?);
    finish(command).await?.ended_with(0)?;
    line_is(&mut site, "up").await?;
    let far = Floor::new(far_ip, carrier.sip, &[MOBILE.into()]).await?;
    let near = Floor::new(near_ip, site.sip()?, &["5102".into()]).await?;
    let mobile = User { number: MOBILE.into(), password: PASSWORD.into(), place: 0 };
    let desk = User { number: "5102".into(), password: site.passwords["5102"].clone(), place: 0 };
    far.phones.register(std::slice::from_ref(&mobile), 1).await?;
    near.phones.register(std::slice::from_ref(&desk), 1).await?;

    near.call(&desk, MOBILE, &far, MOBILE).await?;
    far.call(&mobile, "051688123402", &near, "5102").await?;
    site.json(&["queue", "ready", "5102"]).await?;
    far.call(&mobile, "051688123499", &near, "5102").await?;
    let calls = carrier.calls()?;
    ensure!(calls.len() == 3 && calls[0][1..] == [MOBILE, "051688123402"], "it saw {calls:?}");
    let journal = site.json(&["journal", "tail", "--limit", "100"]).await?.to_string();
    ensure!(journal.contains(&format!("queue 5800: {MOBILE} is answered by 5102")), "{journal}");
    site.is_quiet().await?;
    site.cluster.end()
}
