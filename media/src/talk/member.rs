//! A member on the line: its call, whose port the thread has. A telephone's or a gateway's call is
//! saved, so that the next start, or the site's other node, goes on with it.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, interval_at, sleep, timeout};
use tokio_util::sync::CancellationToken;
use weir_media_rules::dtmf::{Collector, DtmfMethod};
use weir_media_rules::talk::TerminalId;
use weir_model::both;
use weir_model::id::CallId;

use super::call::{CallChange, RingFailure, TalkCallLeg, TalkDial};
use super::io::TerminalPort;
use super::{TalkStatus, TalkThread, TerminalGuard};
use crate::call::CallSave;
use crate::leg::{Dialler, PORT_POLL_INTERVAL, RoomCall, SavedTalkMember, random_call_id};
use crate::refusal::Declined;
use crate::rtp::MediaPort;
use crate::rtp::mixer::{FramePort, PortCounters};

/// A radio sends nothing for hours, so only SIP can tell whether its gateway is still there.
const SILENT_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// For the host to close the ports of a process that was killed.
const ADOPT_TIMEOUT: Duration = Duration::from_secs(2);
/// For a transmitter to send what it is behind with, and to be unkeyed.
const LAST_WORDS_TIMEOUT: Duration = Duration::from_secs(3);
const NO_PORTS: &str = both!("线路已满，请稍后再拨", "all lines are taken; try again later");

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberEnd {
    HungUp,
    /// Nobody hung up.
    Lost,
    /// It was told to end.
    Released,
}

/// A talk group member's call. Dropping it hangs up.
pub struct TalkMember {
    terminal: TerminalGuard,
    call: TalkCallLeg,
    pub counters: PortCounters,
    is_port_lost: CancellationToken,
    saved_as: (CallId, u64),
    /// Held, so that its end is saved while the node stops.
    saves: Option<mpsc::Sender<CallSave>>,
}

impl TalkThread {
    pub(super) fn seat(&self, call: TalkCallLeg, port: MediaPort) -> Option<TalkMember> {
        let (terminal, mut port) = (self.new_terminal(), FramePort::new(port).ok()?);
        let (target, takes_events) = call.media.target();
        port.set_target(target, takes_events);
        let (id, counters, is_port_lost) =
            (terminal.1, port.counters.clone(), CancellationToken::new());
        let _alive = is_port_lost.clone().drop_guard();
        let seated =
            TerminalPort { port, collector: Collector::default(), keys: Vec::new(), _alive };
        self.0.commands.push_always(move |worker| _ = worker.io.terminals.insert(id, seated));
        let (saved_as, saves) = ((random_call_id(), 0), self.0.parts.saves.upgrade());
        Some(TalkMember { terminal, call, counters, is_port_lost, saved_as, saves })
    }

    /// A radio's gateway is called itself here. Dropped, it rings no more.
    ///
    /// # Errors
    /// Why nobody is on the line.
    pub async fn ring(&self, order: &TalkDial) -> Result<TalkMember, RingFailure> {
        let (parts, tasks) = (&self.0.parts, &self.0.tasks);
        let port = parts.ports.pair().map_err(|_| RingFailure::Unreachable)?;
        let dialler = Dialler { radios: None, ..parts.dialler.clone() };
        let call = TalkCallLeg::ring(&dialler, tasks, order, port.address()).await?;
        self.seat(call, port).ok_or(RingFailure::Unreachable)
    }

    /// The caller hears it ring until `ready`, which has to end by itself. `None`: he was refused,
    /// or has given up.
    pub async fn answer(
        &self,
        RoomCall { mut leg, offer, .. }: RoomCall,
        ready: impl Future<Output = Result<(), Declined>>,
    ) -> Option<TalkMember> {
        let gives_up = async {
            leg.ring(180, None).await;
            while !leg.next().await.is_last() {}
        };
        let ready = tokio::select! {
            biased;
            ready = ready => ready,
            () = gives_up => return None,
        };
        let no_ports = |_| Declined { code: 503, reason: NO_PORTS.into() };
        match ready.and_then(|()| self.0.parts.ports.pair().map_err(no_ports)) {
            Ok(port) => self.seat(TalkCallLeg::answer(leg, &offer, port.address()).await?, port),
            Err(Declined { code, reason }) => {
                leg.refuse(code, &reason).await;
                None
            }
        }
    }

    /// Goes on with a call of another life or node. `None`: it is over.
    pub async fn resume(&self, saved: SavedTalkMember) -> Option<TalkMember> {
        let (id, parts, deadline) = (saved.id, &self.0.parts, Instant::now() + ADOPT_TIMEOUT);
        let port = loop {
            match parts.ports.reopen(saved.port()) {
                Err(_) if Instant::now() < deadline => sleep(PORT_POLL_INTERVAL).await,
                opened => break opened.ok(),
            }
        };
        let (takeovers, mut media) = (saved.takeovers + 1, saved.media);
        // Without a port too: a leg that is dropped is hung up.
        let leg = saved.leg.adopt(&parts.dialler, takeovers, deadline).await.ok();
        let Some((leg, port)) = leg.zip(port) else {
            self.forget(id);
            return None;
        };
        // It may have hung up meanwhile, or has to send to another address.
        media.writer.move_to(port.address().ip());
        media.writer.skip_versions();
        leg.reinvite(media.offer()).await;
        let member = self.seat(TalkCallLeg { leg, media }, port)?;
        Some(TalkMember { saved_as: (id, takeovers), ..member })
    }

    fn forget(&self, id: CallId) {
        // What is left is found to be over by the next life.
        let _ =
            self.0.parts.saves.upgrade().map(|saves| saves.try_send(CallSave::Over(id)).is_ok());
    }
}

impl TalkMember {
    pub fn id(&self) -> TerminalId {
        self.terminal.1
    }

    async fn save(&self, (number, dialled): (&str, Option<&str>)) {
        let Some(saves) = &self.saves else { return };
        let Some(leg) = self.call.leg.saved(false).await else { return };
        let ((id, takeovers), media) = (self.saved_as, self.call.media.clone());
        let (talk_member, dialled) = (number.to_owned(), dialled.map(str::to_owned));
        let saved = SavedTalkMember { id, talk_member, dialled, leg, media, takeovers };
        // It is saved again with its next change.
        let _ = saves.try_send(CallSave::TalkMember(Box::new(saved)));
    }

    /// Until the call ends, or `release`. `who`: its number, and the group that it has dialled.
    pub async fn run(
        mut self,
        who: (&str, Option<&str>),
        release: &CancellationToken,
    ) -> MemberEnd {
        let mut checks = interval_at(Instant::now() + SILENT_CHECK_INTERVAL, SILENT_CHECK_INTERVAL);
        let mut packets = 0;
        self.save(who).await;
        let end = loop {
            let event = tokio::select! {
                biased;
                () = release.cancelled() => break MemberEnd::Released,
                () = self.is_port_lost.cancelled() => break MemberEnd::Lost,
                event = self.call.leg.next() => event,
                _ = checks.tick() => {
                    if std::mem::replace(&mut packets, self.counters.stats().packets) == packets {
                        self.call.leg.refresh().await;
                    }
                    continue;
                }
            };
            match self.call.handle(event).await {
                CallChange::None => {}
                CallChange::Media => {
                    let (target, takes_events) = self.call.media.target();
                    if !target.as_ref().is_some_and(|target| target.is_receiving) {
                        self.terminal.0.release_key(self.id());
                    }
                    self.change_port(move |one, _| one.port.set_target(target, takes_events));
                    self.save(who).await;
                }
                CallChange::Key { digit, held_ms } => self.change_port(move |one, now_ms| {
                    one.keys.extend(one.collector.record(now_ms, digit, DtmfMethod::Info, held_ms));
                }),
                CallChange::Ended { is_lost: true } => break MemberEnd::Lost,
                CallChange::Ended { is_lost: false } => break MemberEnd::HungUp,
            }
        };
        if end == MemberEnd::Released {
            let (id, mut status) = (self.id(), self.terminal.0.status());
            let is_off_air = |status: &Arc<TalkStatus>| {
                status.terminals.get(&id).is_none_or(|one| !one.is_transmitting)
            };
            if !self.terminal.0.0.commands.is_stopped() {
                let _cut_off = timeout(LAST_WORDS_TIMEOUT, status.wait_for(is_off_air)).await;
            }
        }
        self.hang_up();
        end
    }

    pub fn hang_up(self) {
        let talk = &self.terminal.0;
        talk.forget(self.saved_as.0);
        talk.0.tasks.spawn(self.call.leg.release(None));
    }

    fn change_port(&self, change: impl FnOnce(&mut TerminalPort, u64) + Send + 'static) {
        let id = self.id();
        self.terminal.0.0.commands.push(move |worker| {
            if let Some(terminal) = worker.io.terminals.get_mut(&id) {
                change(terminal, worker.now_ms);
            }
        });
    }
}
