//! Faults on purpose: the node's links are cut, or the whole node stands still. Every screen
//! is told before it begins that it is a drill, and it ends by itself: a cut with its time
//! or with the process, a standstill by a timer of the kernel, which needs nobody alive. It
//! refuses a second one while one runs.

use std::io;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use rustix::process::{Signal, getpid, kill_process};
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Site;
use weir_core::clock_and_random;
use weir_model::id::{NodeName, PersonId};
use weir_model::text;
use weir_transport::{Cut, Link};

/// Longest cut, and longest standstill, in seconds.
pub(crate) const CUT_MAX_S: u64 = 3_600;
pub(crate) const STANDSTILL_MAX_S: u64 = 60;
/// How long others are given to hear of it first.
const ANNOUNCEMENT_DELAY: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RehearsedFault {
    /// Nothing goes to other nodes, or comes from them.
    Link,
    /// The process does nothing at all.
    Node,
}

/// What runs now.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RunningRehearsal {
    pub fault: RehearsedFault,
    /// Limits a cut to the traffic through this address.
    pub host: Option<IpAddr>,
    pub until_ms: u64,
}

pub struct Rehearsals {
    name: NodeName,
    link: Link,
    site: Site<RocksDisk>,
    tasks: TaskTracker,
    running: Mutex<Option<(RunningRehearsal, CancellationToken)>>,
}

impl Rehearsals {
    pub fn new(name: NodeName, link: Link, site: Site<RocksDisk>, tasks: TaskTracker) -> Self {
        Self { name, link, site, tasks, running: Mutex::default() }
    }

    pub fn running(&self) -> Option<RunningRehearsal> {
        let running = self.running.lock().unwrap_or_else(PoisonError::into_inner);
        running.as_ref().map(|(running, _)| running.clone())
    }

    /// `None`: one runs already.
    fn enter(&self, running: &RunningRehearsal) -> Option<CancellationToken> {
        let mut now = self.running.lock().unwrap_or_else(PoisonError::into_inner);
        if now.is_some() {
            return None;
        }
        let over = CancellationToken::new();
        *now = Some((running.clone(), over.clone()));
        Some(over)
    }

    fn end(&self) {
        *self.running.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }

    /// Ends it early. False: none runs.
    pub fn stop(&self) -> bool {
        let running = self.running.lock().unwrap_or_else(PoisonError::into_inner);
        running.as_ref().inspect(|(_, over)| over.cancel()).is_some()
    }

    /// Tells every screen, then begins. `None`: one runs already.
    pub async fn begin(
        self: Arc<Self>,
        who: Option<PersonId>,
        fault: RehearsedFault,
        host: Option<IpAddr>,
        time: Duration,
    ) -> Option<RunningRehearsal> {
        let until_ms =
            clock_and_random::wall().plus_ms(u64::try_from(time.as_millis()).unwrap_or(0)).0;
        let running = RunningRehearsal { fault, host, until_ms };
        let over = self.enter(&running)?;
        self.say(who.clone(), &announced(&self.name, &running, time)).await;
        let tasks = self.tasks.clone();
        tasks.spawn(async move {
            match fault {
                RehearsedFault::Link => {
                    self.link.cut(Some(host.map_or(Cut::Everything, Cut::Host)));
                    tokio::select! {
                        () = sleep(time) => {}
                        () = over.cancelled() => {}
                    }
                    self.link.cut(None);
                }
                RehearsedFault::Node => {
                    if let Err(error) = stand_still(time).await {
                        tracing::error!(%error, "the node did not stand still / 未能暂停本节点");
                    }
                }
            }
            self.end();
            let name = &self.name;
            self.say(who, &text!("演练结束：{name} 恢复正常", "DRILL over: {name} is as before"))
                .await;
        });
        Some(running)
    }

    /// Into the journal, and to another site before anything else happens, if one is there.
    async fn say(&self, who: Option<PersonId>, text: &str) {
        tracing::warn!("{text}");
        let Ok(Some(head)) = self.site.note(who, text.to_owned()).await else { return };
        let mut view = self.site.view();
        let kept = view.wait_for(|view| view.kept_at_two >= head.id.seq);
        // A site that is cut off already has nobody to tell.
        let _ = timeout(ANNOUNCEMENT_DELAY, kept).await;
    }
}

fn announced(name: &NodeName, running: &RunningRehearsal, time: Duration) -> String {
    let seconds = time.as_secs();
    match (running.fault, running.host) {
        (RehearsedFault::Link, None) => text!(
            "演练：{name} 的链路断开 {seconds} 秒",
            "DRILL: the links of {name} are cut for {seconds} s"
        )
        .to_string(),
        (RehearsedFault::Link, Some(host)) => text!(
            "演练：{name} 经 {host} 的链路断开 {seconds} 秒",
            "DRILL: the link of {name} by {host} is cut for {seconds} s"
        )
        .to_string(),
        (RehearsedFault::Node, _) => text!(
            "演练：{name} 停止响应 {seconds} 秒",
            "DRILL: {name} stands still for {seconds} s"
        )
        .to_string(),
    }
}

/// Stops this process for a while, every thread of it.
async fn stand_still(time: Duration) -> io::Result<()> {
    let _until = Alarm::set(time)?;
    kill_process(getpid(), Signal::STOP)?;
    // The signal may stop this thread a moment later: the alarm must still be there then.
    sleep(time).await;
    Ok(())
}

/// A timer of the kernel that wakes a process that stands still.
struct Alarm(usize);

impl Alarm {
    #[expect(unsafe_code, reason = "timer_create(2) has no safe view in what Weir uses")]
    fn set(time: Duration) -> io::Result<Self> {
        let seconds = libc::time_t::try_from(time.as_secs()).unwrap_or(libc::time_t::MAX);
        let whole = |tv_sec| libc::timespec { tv_sec, tv_nsec: 0 };
        // SAFETY: all of it is numbers and null pointers, for which zero is a value.
        let mut event: libc::sigevent = unsafe { std::mem::zeroed() };
        event.sigev_notify = libc::SIGEV_SIGNAL;
        event.sigev_signo = libc::SIGCONT;
        let mut timer: libc::timer_t = std::ptr::null_mut();
        let clock = libc::CLOCK_MONOTONIC;
        // SAFETY: both pointers lead to values of this frame, which the call reads and writes.
        if unsafe { libc::timer_create(clock, &raw mut event, &raw mut timer) } != 0 {
            return Err(io::Error::last_os_error());
        }
        let alarm = Self(timer as usize);
        // Again each second, should the first come before the standstill.
        let when = libc::itimerspec { it_value: whole(seconds), it_interval: whole(1) };
        // SAFETY: the timer was just made; the setting before is not asked for.
        match unsafe { libc::timer_settime(timer, 0, &raw const when, std::ptr::null_mut()) } {
            0 => Ok(alarm),
            _ => Err(io::Error::last_os_error()),
        }
    }
}

impl Drop for Alarm {
    #[expect(unsafe_code, reason = "as above")]
    fn drop(&mut self) {
        // SAFETY: it was made by `set` and is deleted once.
        unsafe { libc::timer_delete(self.0 as libc::timer_t) };
    }
}
