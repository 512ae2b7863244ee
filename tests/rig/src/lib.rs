//! One real node inside the process of a feature's test: consensus, journal and records in a
//! temporary folder, a wall clock that the test steps, and the feature's routes without a socket.
//!
//! The rig owns its runtime, so tests are plain functions and compile none of the node's futures.
//! The clock belongs to the process, which is why each test needs its own, as under nextest.

#![expect(clippy::expect_used, reason = "a rig that does not work fails its test")]

mod node;
mod person;

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use tempfile::TempDir;
use tokio::runtime::{Builder, Runtime};
use weir_consensus::disk::RocksDisk;
use weir_core::clock_and_random;
use weir_core::records::kind::RecordKind;
use weir_core::state::Core;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::{Route, ServedRoute};

pub use self::person::{Person, Refused};

/// It ends a test that hangs; nothing is judged by it.
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The only node of a new cluster, at the site `HQ`. It stops when it is dropped.
pub struct Rig {
    pub core: Arc<Core>,
    pub disk: RocksDisk,
    pub tasks: Tasks,
    router: Router,
    // Fields are dropped in order, and these two must outlive the others.
    runtime: Runtime,
    _folder: TempDir,
}

impl Rig {
    /// `kinds` has the `RECORDS` of each feature to be served. `entries` is TOML that is added to
    /// the directory in `basin.toml`.
    pub fn start(kinds: &[&'static [RecordKind]], entries: &str) -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let runtime = Builder::new_multi_thread().worker_threads(2).enable_all().build();
        let (runtime, tasks) = (runtime.expect("a runtime"), Tasks::default());
        let started = runtime.block_on(Box::pin(node::start(folder.path(), kinds, &tasks)));
        let (core, disk) = started.expect("the node starts");
        let rig = Self { core, disk, tasks, router: Router::new(), runtime, _folder: folder };
        let directory = format!("{}\n{entries}", include_str!("basin.toml"));
        rig.block_on(node::apply(&rig.core, &directory)).expect("the directory is accepted");
        rig
    }

    /// Starts a feature's tasks and serves its routes.
    pub fn serve<F: Feature>(&mut self, state: Arc<F::State>) {
        self.add_routes(Route::serve(F::routes(), &self.core, &state));
        let _inside = self.runtime.enter();
        F::start(&state, &self.tasks);
        F::maintain(&state, &self.tasks);
    }

    fn add_routes(&mut self, routes: Vec<ServedRoute>) {
        for (path, handler) in routes.into_iter().filter_map(|one| Some((one.path, one.https?))) {
            self.router = std::mem::take(&mut self.router).route(path, handler);
        }
    }

    /// Somebody of the directory, signed in.
    #[track_caller]
    pub fn person<'a>(&'a self, id: &'a str) -> Person<'a> {
        let has_role =
            self.core.directory().people.get(id).is_some_and(|one| !one.roles.is_empty());
        assert!(has_role, "{id} holds no role, and would reach no route over HTTPS");
        Person { runtime: &self.runtime, router: &self.router, id }
    }

    /// Sets the wall clock forward. Timeouts and the ticks of loops keep real time, so wait for
    /// what a loop makes of it with [`Self::until`].
    pub fn step_clock(&self, by: Duration) {
        clock_and_random::step_wall(by.as_millis().try_into().expect("a shorter step"));
    }

    /// Waits for what a background task brings about.
    #[track_caller]
    pub fn until(&self, what: &str, mut holds: impl FnMut() -> bool) {
        let began = Instant::now();
        let mut ticks = self.block_on(async { tokio::time::interval(POLL_INTERVAL) });
        while !holds() {
            assert!(began.elapsed() < WAIT_TIMEOUT, "waited in vain until {what}");
            self.block_on(ticks.tick());
        }
    }

    /// Whether an alarm of this kind is active.
    pub fn has_alarm(&self, kind: &str) -> bool {
        let open = self.core.records.alarms();
        open.iter().filter_map(|(_, alarm)| alarm.active()).any(|one| one.kind == kind)
    }

    /// Runs a future on the node's runtime, such as the start of a feature's service.
    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.runtime.block_on(future)
    }
}

impl Drop for Rig {
    fn drop(&mut self) {
        self.block_on(node::stop(&self.core, &self.tasks));
    }
}
