//! The thread of talk groups. It takes commands as they come, and looks at its sockets only when a
//! tick is due, so packets wake nobody.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::Thread;
use std::time::{Duration, Instant};

use tokio::sync::oneshot;
use weir_media_host::random::random_u64;
use weir_media_host::thread::{SupervisedThread, ThreadRestarts};
use weir_media_rules::talk::{GroupSetup, TICK_MS, TalkEvent, TalkMessage, TalkSite, TerminalId};
use weir_model::codec;
use weir_model::id::SiteId;

use super::io::TalkSockets;
use super::{TalkShared, TalkStatus};

/// The most external commands, such as keys and messages, that may wait.
const COMMANDS_MAX: usize = 8_192;
/// A stall is made up for while the telephones' buffers can bear it.
const CATCH_UP_MS_MAX: u64 = 160;
const STATUS_INTERVAL_MS: u64 = 200;

type TalkCommand = Box<dyn FnOnce(&mut TalkWorker) + Send>;

#[derive(Default)]
pub(super) struct TalkCommands {
    waiting: Mutex<Vec<TalkCommand>>,
    is_stopped: AtomicBool,
    thread: OnceLock<Thread>,
    pub(super) restarts: ThreadRestarts,
}

impl TalkCommands {
    fn waiting(&self) -> MutexGuard<'_, Vec<TalkCommand>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn set_thread(&self, thread: Thread) {
        self.thread.get_or_init(|| thread).unpark();
    }

    /// It is dropped when too many wait.
    pub(super) fn push(&self, command: impl FnOnce(&mut TalkWorker) + Send + 'static) {
        if self.waiting().len() < COMMANDS_MAX {
            self.push_always(command);
        }
    }

    /// For what the number of terminals and groups bounds.
    pub(super) fn push_always(&self, command: impl FnOnce(&mut TalkWorker) + Send + 'static) {
        if !self.is_stopped() {
            self.waiting().push(Box::new(command));
            self.thread.get().into_iter().for_each(Thread::unpark);
        }
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.is_stopped.load(Ordering::Acquire)
    }

    pub(super) fn stop(&self) {
        self.is_stopped.store(true, Ordering::Release);
        self.thread.get().into_iter().for_each(Thread::unpark);
    }
}

/// The thread that runs all talk groups of a site.
pub(super) struct TalkWorker {
    shared: Arc<TalkShared>,
    pub(super) site: TalkSite,
    pub(super) io: TalkSockets,
    pub(super) announcements: BTreeMap<TerminalId, oneshot::Sender<bool>>,
    reach: BTreeSet<SiteId>,
    /// Since 1970 when the thread began, and steady from then on.
    pub(super) now_ms: u64,
    began: (Instant, u64),
    tick_ms: u64,
    published_ms: u64,
}

impl TalkWorker {
    pub(super) fn new(shared: Arc<TalkShared>) -> Self {
        let since = std::time::UNIX_EPOCH.elapsed().unwrap_or_default();
        let now_ms = u64::try_from(since.as_millis()).unwrap_or_default();
        Self {
            site: TalkSite::new(shared.parts.site.clone(), random_u64()),
            io: TalkSockets::new(shared.clone()),
            shared,
            announcements: BTreeMap::new(),
            reach: BTreeSet::new(),
            now_ms,
            began: (Instant::now(), now_ms),
            tick_ms: now_ms,
            published_ms: 0,
        }
    }

    pub(super) fn set_groups(&mut self, groups: BTreeMap<String, GroupSetup>) {
        self.site.set_groups(groups.clone());
        self.io.groups = groups;
    }

    pub(super) fn set_reach(&mut self, reach: BTreeSet<SiteId>) {
        self.site.set_reach(reach.clone());
        self.reach = reach;
    }

    pub(super) fn remove(&mut self, id: TerminalId) {
        self.site.remove_terminal(self.now_ms, id);
        self.io.terminals.remove(&id);
        self.announcements.remove(&id);
    }

    fn clock_ms(&self) -> u64 {
        self.began.1 + u64::try_from(self.began.0.elapsed().as_millis()).unwrap_or_default()
    }

    fn step(&mut self) {
        self.now_ms = self.clock_ms();
        self.io.context.now_ms = self.now_ms;
        let commands = std::mem::take(&mut *self.shared.commands.waiting());
        commands.into_iter().for_each(|command| command(self));
        let mut is_changed = self.site.is_idle();
        if self.now_ms >= self.tick_ms {
            self.tick_ms = self.tick_ms.max(self.now_ms - CATCH_UP_MS_MAX) + TICK_MS;
            self.io.begin_tick();
            is_changed |= self.site.tick(self.now_ms, &mut self.io);
        }
        for event in self.site.take_events() {
            self.carry_out(event);
        }
        if is_changed
            || self.site.is_idle()
            || self.now_ms >= self.published_ms + STATUS_INTERVAL_MS
        {
            self.publish();
        }
    }

    fn carry_out(&mut self, event: TalkEvent) {
        match event {
            TalkEvent::Send(site, message) => self.send(site, &message),
            TalkEvent::Announced { terminal, is_whole } => {
                let _nobody_waits =
                    self.announcements.remove(&terminal).map(|to| to.send(is_whole));
            }
            event => {
                if self.shared.parts.events.try_send(event).is_err() {
                    tracing::warn!(
                        "日志繁忙，一次发言未能记录 / a turn found no room in the journal"
                    );
                }
            }
        }
    }

    fn send(&self, to: SiteId, message: &TalkMessage) {
        let Ok(body) = codec::encode(message) else { return };
        let (asked, shared) =
            ((self.shared.parts.ask)(to.clone(), body.into()), self.shared.clone());
        self.shared.tasks.spawn(async move {
            let reply = asked.await.ok().and_then(|body| codec::decode::<TalkMessage>(&body).ok());
            shared.commands.push(move |worker| match reply {
                Some(reply) => {
                    worker.site.handle_message(worker.now_ms, &to, &reply, &mut worker.io)
                }
                None => worker.site.handle_failure(&to),
            });
        });
    }

    fn publish(&mut self) {
        self.published_ms = self.now_ms;
        let floors = self.site.floors();
        self.io.end_recordings(&floors);
        let mut links = BTreeMap::new();
        for (group, site) in self.io.links() {
            let is_busy = floors.iter().any(|one| one.group == *group && one.speaker.is_some());
            *links.entry(site.clone()).or_default() += u32::from(is_busy);
        }
        let status = TalkStatus { floors, terminals: self.site.terminals().collect(), links };
        self.shared.status.send_if_modified(|shown| {
            let is_new = **shown != status;
            *shown = Arc::new(status);
            is_new
        });
    }
}

impl SupervisedThread for TalkWorker {
    fn live(&mut self) {
        while !self.is_stopped() {
            self.step();
            if self.site.is_idle() {
                std::thread::park();
                self.tick_ms = self.clock_ms();
            } else {
                let wait_ms = self.tick_ms.saturating_sub(self.clock_ms());
                std::thread::park_timeout(Duration::from_millis(wait_ms));
            }
        }
    }

    fn is_stopped(&self) -> bool {
        self.shared.commands.is_stopped()
    }

    /// Members notice that their ports are gone, and are rung again.
    fn give_up(&mut self) {
        let before = std::mem::replace(self, Self::new(self.shared.clone()));
        self.set_groups(before.io.groups.clone());
        self.set_reach(before.reach.clone());
    }

    fn end(&mut self) {
        self.shared.commands.waiting().clear();
    }
}
