//! Three sites in virtual time: HQ and RC on the ground, R5 behind a satellite.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use tokio::task::JoinSet;
use tokio::time::timeout;
use weir_model::id::NodeId;

use super::message::{LiveUpdate, SentValue};
use super::meter::MESSAGE_OVERHEAD_BYTES;
use super::value::VALUES_MAX;
use super::*;

const SITES: [&str; 3] = ["HQ", "RC", "R5"];
const HQ: usize = 0;
const RC: usize = 1;
const R5: usize = 2;
const ONE_WAY_DELAY: Duration = Duration::from_millis(300);

fn site(nth: usize) -> SiteId {
    SITES[nth].parse().unwrap()
}

#[derive(Default)]
struct World {
    nodes: Mutex<BTreeMap<usize, LiveValues>>,
    /// With headers.
    bytes: AtomicUsize,
    is_silent: AtomicBool,
    is_known_cut: AtomicBool,
}

struct TestNetwork(Arc<World>, usize);

impl LiveNetwork for TestNetwork {
    fn node_of(&self, site: &SiteId) -> Option<NodeId> {
        let nth = SITES.iter().position(|one| *one == site.as_str())?;
        (!self.0.is_known_cut.load(Relaxed)).then_some(NodeId(nth as u64))
    }

    fn dish(&self, node: NodeId) -> Option<SiteId> {
        [self.1, node.0 as usize].contains(&R5).then(|| site(R5))
    }

    fn call(&self, to: NodeId, body: Bytes, within: Duration) -> BoxFuture<'_, Option<Bytes>> {
        let carry = move |size: usize| async move {
            self.0.bytes.fetch_add(size + MESSAGE_OVERHEAD_BYTES, Relaxed);
            advance(ONE_WAY_DELAY).await;
            if self.0.is_silent.load(Relaxed) {
                std::future::pending::<()>().await;
            }
        };
        let exchange = async move {
            carry(body.len()).await;
            let answer = self.0.node(to.0 as usize).answer(NodeId(self.1 as u64), &body).await;
            carry(answer.len()).await;
            answer
        };
        Box::pin(async move { timeout(within, exchange).await.ok() })
    }
}

impl World {
    fn open() -> (Arc<Self>, JoinSet<()>) {
        let (world, mut tasks) = (Arc::new(Self::default()), JoinSet::new());
        (0..SITES.len()).for_each(|nth| world.start(nth, &mut tasks));
        (world, tasks)
    }

    fn start(self: &Arc<Self>, nth: usize, tasks: &mut JoinSet<()>) {
        let network = Arc::new(TestNetwork(self.clone(), nth));
        let node = LiveValues::new(site(nth), network, CancellationToken::new());
        tasks.spawn(node.clone().run());
        self.nodes.lock().unwrap().insert(nth, node).inspect(|before| before.0.stop.cancel());
    }

    fn node(&self, nth: usize) -> LiveValues {
        self.nodes.lock().unwrap()[&nth].clone()
    }

    fn put(&self, nth: usize, key: &str, text: &str) {
        self.node(nth).put(key, text.as_bytes(), LiveScope::Cluster, None).unwrap();
    }

    /// What a node knows of a site.
    fn get(&self, (at, of): (usize, usize), key: &str) -> Option<String> {
        self.node(at).get(&site(of), key).map(|value| String::from_utf8(value.bytes).unwrap())
    }
}

/// The paused clock advances from one timer to the next; `tokio::time::advance` would skip them.
async fn advance(by: Duration) {
    timeout(by, std::future::pending::<()>()).await.unwrap_err();
}

async fn pass(seconds: u64) {
    advance(Duration::from_secs(seconds)).await;
}

#[tokio::test(start_paused = true)]
async fn only_what_is_watched_is_sent_and_only_while_it_is() {
    let (world, _tasks) = World::open();
    world.put(RC, "lamp/1", "busy");
    world.put(RC, "level/1", "3.2");
    world.node(RC).put("lamp/2", b"own", LiveScope::Node, None).unwrap();
    pass(100).await;
    assert_eq!(world.bytes.load(Relaxed), 0);

    let watch = world.node(HQ).watch(&site(RC), "lamp/");
    pass(2).await;
    let value = world.node(HQ).get(&site(RC), "lamp/1").unwrap();
    assert_eq!((&*value.bytes, value.site, value.age.as_secs()), (&b"busy"[..], site(RC), 101));
    assert_eq!((world.get((HQ, RC), "level/1"), world.get((HQ, RC), "lamp/2")), (None, None));
    assert_eq!(world.get((RC, RC), "lamp/2").as_deref(), Some("own"));
    world.node(RC).remove("lamp/1");
    pass(1).await;
    assert_eq!(world.get((HQ, RC), "lamp/1"), None);

    drop(watch);
    pass(1).await;
    let sent = world.bytes.load(Relaxed);
    world.put(RC, "lamp/1", "idle");
    pass(100).await;
    assert_eq!(world.bytes.load(Relaxed), sent);
}

#[tokio::test(start_paused = true)]
async fn a_dish_carries_two_kilobits_a_second_and_the_newest_arrives() {
    let (world, _tasks) = World::open();
    let pairs = [(HQ, R5), (RC, R5), (R5, HQ), (R5, RC)];
    let _watches = pairs.map(|(at, of)| world.node(at).watch(&site(of), "lamp/"));
    let keys = || (0..20).map(|nth| format!("lamp/{nth}"));
    for second in 1..=600 {
        for (nth, key) in [HQ, RC, R5].into_iter().flat_map(|nth| keys().map(move |k| (nth, k))) {
            world.put(nth, &key, &second.to_string());
        }
        pass(1).await;
        for pair in pairs.into_iter().filter(|_| second > 30) {
            let known: u32 = world.get(pair, "lamp/19").unwrap().parse().unwrap();
            assert!(second - known < 30, "{pair:?} knows of {known} at {second}");
        }
    }
    // One exchange with each may be under way.
    let bits = 8 * (world.bytes.load(Relaxed) - pairs.len() * 600);
    assert!((1_500 * 600..=2_000 * 600).contains(&bits), "{} bit/s", bits / 600);
    pass(30).await;
    for (pair, key) in pairs.into_iter().flat_map(|pair| keys().map(move |key| (pair, key))) {
        assert_eq!(world.get(pair, &key).as_deref(), Some("600"));
    }
}

#[tokio::test(start_paused = true)]
async fn values_expire_with_their_time_and_with_a_cut_and_come_back_after_it() {
    let (world, _tasks) = World::open();
    let _watch = world.node(HQ).watch(&site(R5), "");
    world.put(R5, "lamp", "busy");
    world.node(R5).put("level", b"3.2", LiveScope::Cluster, Some(Duration::from_secs(9))).unwrap();
    pass(8).await;
    assert!(world.get((HQ, R5), "level").is_some());
    pass(200).await;
    assert_eq!((world.get((HQ, R5), "level"), world.get((R5, R5), "level")), (None, None));
    for (cut, seconds) in [(&world.is_known_cut, 1), (&world.is_silent, 61)] {
        assert!(world.get((HQ, R5), "lamp").is_some());
        cut.store(true, Relaxed);
        pass(seconds).await;
        assert_eq!(world.get((HQ, R5), "lamp"), None);
        world.put(R5, "lamp", "idle");
        cut.store(false, Relaxed);
        pass(60).await;
    }
    assert_eq!(world.get((HQ, R5), "lamp").as_deref(), Some("idle"));
}

#[tokio::test(start_paused = true)]
async fn many_keys_arrive_and_a_restart_takes_away_those_that_are_gone() {
    let (world, mut tasks) = World::open();
    let keys: Vec<_> = (1_000..1_500).map(|number| format!("lamp/{number}")).collect();
    keys.iter().for_each(|key| world.put(RC, key, "idle"));
    let _watches: Vec<_> = keys.iter().map(|key| world.node(HQ).watch(&site(RC), key)).collect();
    let known = || keys.iter().filter(|key| world.get((HQ, RC), key).is_some()).count();
    pass(15).await;
    assert_eq!(known(), keys.len());
    let _another = world.node(HQ).watch(&site(RC), "level/");
    for _ in 0..15 {
        pass(1).await;
        assert_eq!(known(), keys.len(), "a value flickers");
    }
    world.start(RC, &mut tasks);
    world.put(RC, &keys[7], "busy");
    pass(10).await;
    assert_eq!((known(), world.get((HQ, RC), &keys[7]).as_deref()), (1, Some("busy")));
}

#[tokio::test(start_paused = true)]
async fn a_site_speaks_for_its_own_keys_and_within_bounds() {
    let (world, _tasks) = World::open();
    let _watches = [RC, R5].map(|of| world.node(HQ).watch(&site(of), "lamp/"));
    world.put(RC, "lamp/7101", "busy");
    pass(5).await;
    assert!(world.get((HQ, RC), "lamp/7101").is_some());
    assert_eq!((world.get((HQ, R5), "lamp/7101"), world.get((HQ, HQ), "lamp/7101")), (None, None));
    assert!(world.node(HQ).answer(NodeId(1), b"\x59\x01\xff\xff").await.is_empty());

    let put = |key: &str, size| world.node(HQ).put(key, &vec![0; size], LiveScope::Node, None);
    assert_eq!(put("long", 257), Err(LiveError::TooLong));
    (0..VALUES_MAX).for_each(|nth| put(&nth.to_string(), 1).unwrap());
    assert_eq!((put("more", 1), put("7", 2)), (Err(LiveError::Full), Ok(())));

    let sent = |size| Some(SentValue { bytes: vec![0; size], age_ms: u64::MAX, left_ms: None });
    let values = [("a/1", sent(1)), ("a/2", sent(257)), ("b/1", sent(1))];
    let values = values.map(|(key, value)| (key.to_owned(), value)).to_vec();
    let mut remote = RemoteValues::default();
    remote.handle_update(0, &["a/".into()], LiveUpdate { watch: 1, values, is_complete: true });
    assert_eq!(["a/1", "a/2", "b/1"].map(|key| remote.get(9, key).is_some()), [true, false, false]);
}
