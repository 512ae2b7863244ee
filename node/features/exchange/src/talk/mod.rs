//! Talk groups and radios at this node. It keeps what the directory and the open talk calls say of
//! the groups, rings whom they want on the line, answers who dials one, and tells the thread of
//! `weir_media::talk` who is in which group. None of it needs another site or a majority.

pub mod arrivals;
pub mod calls;
pub(crate) mod journal;
pub mod members;
pub(crate) mod metrics;
mod ringing;
mod roll_call;
pub mod roster;
pub mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::{Notify, mpsc};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_core::clock_and_random;
use weir_core::config::Config;
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_media::call::CallSave;
use weir_media::intersite::audio::IntersiteAudioThread;
use weir_media::leg::Dialler;
use weir_media::recording::CallRecorder;
use weir_media::talk::{TalkParts, TalkThread};
use weir_model::directory::Numbering;
use weir_model::id::{NodeId, RecordId, SiteId};
use weir_model::record::RecordState;
use weir_rules::talk::TalkCall;
use weir_transport::{Admission, Class};

use self::arrivals::TalkWiring;
use self::roster::TalkRoster;
use self::view::{SharedTalkView, TalkView};

/// Between two looks at links, time limits and who may be rung again.
const LOOK_INTERVAL: Duration = Duration::from_millis(250);
const EVENTS_MAX: usize = 1_024;
/// Open talk calls that are read.
const CALLS_MAX: usize = 256;

pub struct Talk {
    pub thread: TalkThread,
    pub sites: Sites,
    records: Records,
    sounds: Arc<Sounds>,
    numbering: Numbering,
    view: SharedTalkView,
    /// Revision of the view whose groups were last given to the talk thread.
    told_revision: Mutex<u64>,
    /// So that an older view never replaces a newer one, and calls are judged one at a time.
    refreshing: tokio::sync::Mutex<()>,
    roster: Mutex<TalkRoster>,
    /// Somebody has come, gone or failed to answer.
    changes: Notify,
    tasks: TaskTracker,
    stop: CancellationToken,
}

/// What talk groups need of the node when they start.
pub(crate) struct TalkSetup<'a> {
    pub(crate) config: &'a Config,
    pub(crate) sites: &'a Sites,
    pub(crate) sounds: &'a Arc<Sounds>,
    pub(crate) records: &'a Records,
    pub(crate) recorder: &'a CallRecorder,
    pub(crate) tasks: &'a TaskTracker,
    pub(crate) stop: &'a CancellationToken,
}

impl Talk {
    pub(crate) fn start(
        given: &TalkSetup<'_>,
        dialler: &Dialler,
        audio_links: &IntersiteAudioThread,
        saves: &mpsc::Sender<CallSave>,
        wiring: TalkWiring,
    ) -> std::io::Result<Arc<Self>> {
        let TalkWiring { ports, arrivals, view } = wiring;
        let ((events, heard), sites) = (mpsc::channel(EVENTS_MAX), given.sites);
        let parts = TalkParts {
            site: sites.own.clone(),
            dialler: dialler.clone(),
            ports,
            audio_links: audio_links.clone(),
            ask: sites.asker(),
            peer_of: sites.peers(),
            recorder: Some(given.recorder.clone()),
            events,
            saves: saves.downgrade(),
        };
        let (tasks, stop) = (given.tasks.clone(), given.stop.child_token());
        let talk = Arc::new(Self {
            thread: TalkThread::start(parts, &tasks, stop.clone())?,
            sites: sites.clone(),
            records: given.records.clone(),
            sounds: given.sounds.clone(),
            numbering: given.config.numbering(),
            view,
            told_revision: Mutex::default(),
            refreshing: tokio::sync::Mutex::default(),
            roster: Mutex::default(),
            changes: Notify::new(),
            tasks,
            stop,
        });
        talk.publish(Vec::new());
        talk.spawn(talk.clone().run());
        talk.spawn(talk.clone().answer_all(arrivals));
        talk.spawn(talk.clone().write_down(heard));
        Ok(talk)
    }

    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(work));
    }

    /// The thread knows its groups before anybody is placed in one of them.
    pub fn view(&self) -> Arc<TalkView> {
        let mut told = self.told_revision.lock().unwrap_or_else(PoisonError::into_inner);
        let view = self.view.current();
        if std::mem::replace(&mut *told, view.revision) != view.revision {
            self.thread.set_groups(view.setups());
        }
        view
    }

    fn roster(&self) -> MutexGuard<'_, TalkRoster> {
        self.roster.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn publish(&self, calls: Vec<(RecordId, TalkCall)>) {
        self.view.set_calls(calls);
        self.view();
        self.changes.notify_waiters();
    }

    /// Reads the open calls again; where the disk fails they stay as they were.
    async fn refresh(&self) -> Vec<(RecordId, TalkCall)> {
        let read = async { self.records.open_to_act_on(CALLS_MAX).await.ok() };
        let open = read.await.unwrap_or_else(|| self.view().groups.calls.clone());
        self.publish(open.clone());
        open
    }

    /// How often talk calls were written to. `None`: the journal is not open yet.
    fn calls_written(&self) -> Option<u64> {
        let changes = self.records.table().ok()?.changes();
        Some(changes.borrow().get(TalkCall::KIND).copied().unwrap_or_default())
    }

    async fn run(self: Arc<Self>) {
        let (mut written, mut links) = (None, TalkLinks::default());
        let mut directory = self.view().directory.clone();
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL).on(self.thread.status());
        loop {
            let changed = self.changes.notified();
            let (view, now, now_written) =
                (self.view(), clock_and_random::wall(), self.calls_written());
            let is_stale = !Arc::ptr_eq(&directory, &view.directory)
                || view.groups.calls.iter().any(|(_, call)| call.running(now).is_none());
            directory = view.directory.clone();
            if std::mem::replace(&mut written, now_written) != now_written || is_stale {
                let _alone = self.refreshing.lock().await;
                let open = self.refresh().await;
                self.spawn(self.clone().close_expired(open));
            }
            links.update(&self);
            // Until the calls are known, nobody who was in one is let go.
            if self.sites.has_devices() && written.is_some() {
                self.follow_roll_calls();
                self.reconcile();
                self.close_quiet();
            }
            wakeup.again_if(self.is_in_use());
            tokio::select! {
                () = changed => {}
                () = wakeup.wait() => {}
            }
        }
    }

    /// Whether there are links, time limits or members to look after.
    fn is_in_use(&self) -> bool {
        let view = self.view();
        !view.groups.groups.is_empty()
            || !view.groups.calls.is_empty()
            || !view.radios.is_empty()
            || !self.roster().connected.is_empty()
    }
}

/// What talk groups have made of the ways to other sites.
#[derive(Default)]
struct TalkLinks {
    reach: BTreeSet<SiteId>,
    /// Room on a link, for so many groups that have a speaker.
    admitted: BTreeMap<NodeId, (u32, Option<Admission>)>,
    prepared_at: Option<Instant>,
}

impl TalkLinks {
    const PREPARE_INTERVAL: Duration = Duration::from_secs(2);

    fn update(&mut self, talk: &Talk) {
        let (sites, view) = (&talk.sites, talk.view());
        let all = view.directory.sites.keys().filter(|_| !view.groups.groups.is_empty());
        let mut reach: BTreeSet<SiteId> = all.cloned().collect();
        reach.retain(|site| {
            *site != sites.own && sites.peer_of(site).is_some_and(|peer| sites.is_reachable(peer))
        });
        if reach != self.reach {
            talk.thread.set_reach(reach.clone());
            self.reach = reach;
        }
        let status = talk.thread.status().borrow().clone();
        let links = status.links.iter();
        let links: BTreeMap<NodeId, u32> =
            links.filter_map(|(site, busy)| Some((sites.peer_of(site)?, *busy))).collect();
        self.admitted.retain(|peer, (busy, _)| links.get(peer) == Some(busy));
        let is_due = self.prepared_at.is_none_or(|at| at.elapsed() >= Self::PREPARE_INTERVAL);
        self.prepared_at = if is_due { Some(Instant::now()) } else { self.prepared_at };
        for (peer, busy) in links {
            // The first word must find a connection.
            if (is_due || !self.admitted.contains_key(&peer)) && sites.is_reachable(peer) {
                sites.link.prepare(peer, Class::Voice);
            }
            self.admitted
                .entry(peer)
                .or_insert_with(|| (busy, sites.admit_shared_voice(peer, busy)));
        }
    }
}
