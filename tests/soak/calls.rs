//! Pairs of telephones that call each other over and over, each for 20 to 40 seconds,
//! with sound both ways. A call is well when both sides heard what the other said.

use std::collections::HashMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use weir_tests::load::phones::Phones;
use weir_tests::load::sip::User;
use weir_tests::load::sound::{Post, Sound};
use weir_tests::wait::eventually_every;

use crate::directory::{BETWEEN, SITES, WITHIN, node_of};
use crate::pass;
use crate::stage::{PATIENCE, Stage};
use crate::tally::SipMetrics;

pub(crate) const KIND: &str = "calls";
const FIRST_PORT: u16 = 33_000;
const LOOK: Duration = Duration::from_secs(1);
/// Registrations last ten minutes and are made anew sooner.
const AGAIN: Duration = Duration::from_secs(240);
const SHORTEST_S: u64 = 20;
const LONGER_S: u64 = 20;
/// Between two calls of a pair.
const REST: Duration = Duration::from_secs(1);
/// Least share of what one side said that the other heard.
const HEARD: f64 = 0.97;

/// Whoever listens has one of these loopback addresses, apart from other runs.
fn address(nth: usize) -> Ipv4Addr {
    let own = std::process::id();
    let [.., a, b] = (own % 60_000 + 300).to_be_bytes();
    Ipv4Addr::new(127, a.max(1), b, u8::try_from(nth).unwrap_or(0) + 1)
}

/// Pairs of telephones that call each other over and over, with sound both ways.
pub(crate) struct Calls {
    phones: HashMap<&'static str, Arc<Phones>>,
    users: HashMap<String, User>,
    posts: HashMap<String, Arc<Post>>,
    pub(crate) sound: Sound,
}

impl Calls {
    /// All telephones, registered.
    pub(crate) async fn ready(stage: &Stage) -> Result<Arc<Self>> {
        let numbers = WITHIN.iter().chain(&BETWEEN).flat_map(|(from, to)| [*from, *to]);
        let (mut users, mut posts) = (HashMap::new(), HashMap::new());
        for (nth, number) in numbers.map(|number| number.to_string()).enumerate() {
            let at = SITES.iter().position(|site| site.node == node_of(&number)).unwrap_or(0);
            let port = FIRST_PORT + u16::try_from(nth)? * 2;
            posts.insert(number.clone(), Arc::new(Post::new(address(at), port)?));
            let password = stage.password(&number)?;
            users.insert(number.clone(), User { number, password, place: 0 });
        }
        let mut phones = HashMap::new();
        let known = Arc::new(posts.clone());
        for (nth, site) in SITES.iter().enumerate() {
            let server = stage.door(site.node)?.sip;
            let line = Phones::new(&[address(nth)], server, known.clone()).await?;
            phones.insert(site.node, Arc::new(line));
        }
        let sound = Sound::listening(posts.values().cloned().collect())?;
        let calls = Arc::new(Self { phones, users, posts, sound });
        eventually_every(LOOK, "all telephones are registered", PATIENCE, async || {
            calls.register().await
        })
        .await?;
        Ok(calls)
    }

    async fn register(&self) -> Result<()> {
        for (node, phones) in &self.phones {
            let own = self.users.values().filter(|user| node_of(&user.number) == *node);
            phones.register(&own.cloned().collect::<Vec<_>>(), 8).await?;
        }
        Ok(())
    }

    /// One call from its first to its last word.
    async fn one(&self, from: &str, to: &str, lasting: Duration) -> Result<u64> {
        let (user, phones) = (self.users.get(from), self.phones.get(node_of(from)));
        let call = phones.context("no telephones")?.call(user.context("nobody")?, to).await?;
        let (near, far) = (self.post(from)?, self.post(to)?);
        // What is on its way when it begins and ends is nobody's fault.
        pass(REST).await;
        let before = (near.count(), far.count());
        near.longest_gap_ms();
        far.longest_gap_ms();
        pass(lasting).await;
        let (near_said, far_said) = (near.count().since(before.0), far.count().since(before.1));
        let gaps = (near.longest_gap_ms(), far.longest_gap_ms());
        call.hang_up().await?;
        let heard = |said: u64, heard: u64| heard as f64 >= said as f64 * HEARD && said > 0;
        let well = heard(near_said.sent, far_said.heard) && heard(far_said.sent, near_said.heard);
        ensure!(
            well,
            "{from} to {to}: {near_said:?} here, {far_said:?} there, gaps of {gaps:?} ms"
        );
        Ok(near_said.heard + far_said.heard)
    }

    fn post(&self, number: &str) -> Result<&Arc<Post>> {
        self.posts.get(number).with_context(|| format!("{number} has no sound"))
    }

    /// Every pair begins at its own time, so that calls come and go evenly.
    pub(crate) fn work(
        self: &Arc<Self>,
        all: &mut JoinSet<()>,
        tally: &SipMetrics,
        stop: &CancellationToken,
    ) {
        for (nth, (from, to)) in WITHIN.iter().chain(&BETWEEN).enumerate() {
            let (calls, tally, stop) = (self.clone(), tally.clone(), stop.clone());
            let (from, to) = (from.to_string(), to.to_string());
            let nth = u64::try_from(nth).unwrap_or(0);
            all.spawn_local(async move {
                pass(Duration::from_secs(nth)).await;
                // Lengths that look like chance and are the same in every run.
                let mut dice = nth;
                while !stop.is_cancelled() {
                    dice = dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695);
                    let lasting = SHORTEST_S + (dice >> 33) % (LONGER_S + 1);
                    tally.tried(KIND);
                    let came = calls.one(&from, &to, Duration::from_secs(lasting)).await;
                    tally.units(KIND, *came.as_ref().unwrap_or(&0));
                    tally.ended(KIND, came.map(drop));
                    pass(REST).await;
                }
            });
        }
        let (calls, tally, stop) = (self.clone(), tally.clone(), stop.clone());
        all.spawn_local(async move {
            while stop.run_until_cancelled(pass(AGAIN)).await.is_some() {
                tally.tried("registrations");
                tally.ended("registrations", calls.register().await);
            }
        });
    }
}
