//! An answered fax call, until it is hung up: every 20 ms the modem gets what has come and says
//! what is to go, and in between the call may change from G.711 to T.38 and back.

use std::io;
use std::time::Duration;

use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::fax::{FaxProgress, FaxSession, ModemInput};
use weir_media_rules::leg::LegEvent;

use super::stream::FaxStream;
use super::{FaxCallEnd, FaxWorker};
use crate::leg::Leg;

const TICK: Duration = Duration::from_millis(20);
/// After a stall so many are made up for at once: a modem's signal must not lose a sample.
const TICKS_AT_ONCE_MAX: usize = 25;
/// From the ACK to our offer of T.38. Some gateways refuse a change that follows at once.
const T38_OFFER_DELAY_MS: u64 = 400;
/// For the last packets to play out at a gateway, which may then return to audio or hang up.
const HANG_UP_DELAY_MS: u64 = 1_000;
/// spandsp has timers of its own, but is known to hang in spite of them.
const FIRST_PAGE_TIMEOUT_MS: u64 = 75_000;
/// A receiver hears something all the time; a sender only between pages.
const DATAGRAM_TIMEOUT_MS: u64 = 30_000;
/// A dense page without error correction takes minutes, and has no frames.
const FRAME_TIMEOUT_MS: u64 = 15 * 60_000;
const CALL_MAX_MS: u64 = 90 * 60_000;
const RECEIVED_PAGES_MAX: u32 = 200;

pub(super) struct FaxCall<'w> {
    leg: Leg,
    stream: FaxStream,
    session: FaxSession,
    worker: &'w mut FaxWorker,
    is_sender: bool,
    began: Instant,
    next_tick: Instant,
    /// For the modem's next step.
    inputs: Vec<ModemInput>,
    progress: FaxProgress,
    /// Whether the modem uses T.38; `None` until it runs.
    is_t38: Option<bool>,
    /// Whether the first ACK has yet to come.
    awaits_ack: bool,
    offer_t38_ms: Option<u64>,
    /// Our offer of T.38 is under way.
    is_offering: bool,
    last_frame_ms: u64,
    hang_up_ms: Option<u64>,
}

impl<'w> FaxCall<'w> {
    pub(super) fn new(
        leg: Leg,
        stream: FaxStream,
        session: FaxSession,
        worker: &'w mut FaxWorker,
        is_sender: bool,
    ) -> Self {
        Self {
            leg,
            stream,
            session,
            worker,
            is_sender,
            began: Instant::now(),
            next_tick: Instant::now(),
            inputs: Vec::new(),
            progress: FaxProgress::default(),
            is_t38: None,
            awaits_ack: !is_sender,
            offer_t38_ms: None,
            is_offering: false,
            last_frame_ms: 0,
            hang_up_ms: None,
        }
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    pub(super) async fn run(mut self, stop: &CancellationToken, tasks: &TaskTracker) -> FaxCallEnd {
        if let Leg::Sip(call) = &self.leg {
            call.defer_refreshes().await;
        }
        self.follow_session();
        let mut has_worker = true;
        while has_worker && !self.is_over() {
            tokio::select! {
                biased;
                () = stop.cancelled() => break,
                event = self.leg.next() => match event.is_last() {
                    true => break,
                    false => self.handle(event).await,
                },
                () = sleep_until(self.next_tick) => has_worker = self.tick().await,
            }
        }
        if has_worker {
            // The last confirmation may have come together with the BYE.
            self.stream.read(self.now_ms(), &mut self.inputs);
            self.inputs.push(ModemInput::HangUp);
            let _keeps_what_it_knew = self.step().await;
        }
        let FaxProgress { pages, ended, .. } = &self.progress;
        tracing::info!(pages, is_t38 = self.is_t38, modem = ?ended, "a fax call has ended");
        tasks.spawn(self.leg.release(None));
        FaxCallEnd::Answered { is_t38: self.is_t38 == Some(true), progress: self.progress }
    }

    fn is_over(&self) -> bool {
        let now_ms = self.now_ms();
        let has_fallen_silent = match self.progress.has_begun {
            true => !self.is_sender && now_ms > self.stream.heard_ms + DATAGRAM_TIMEOUT_MS,
            false => now_ms > FIRST_PAGE_TIMEOUT_MS,
        };
        has_fallen_silent
            || self.hang_up_ms.is_some_and(|at| at <= now_ms)
            || now_ms > CALL_MAX_MS.min(self.last_frame_ms + FRAME_TIMEOUT_MS)
            || self.progress.pages > RECEIVED_PAGES_MAX
    }

    /// Whether the worker still works.
    async fn tick(&mut self) -> bool {
        let now_ms = self.now_ms();
        if self.offer_t38_ms.take_if(|at| *at <= now_ms).is_some()
            && let Some(offer) = self.session.offer_t38()
        {
            self.is_offering = true;
            self.leg.reinvite(offer).await;
        }
        self.stream.read(now_ms, &mut self.inputs);
        for _ in 0..TICKS_AT_ONCE_MAX {
            if self.next_tick <= Instant::now() {
                self.next_tick += TICK;
                self.inputs.push(ModemInput::Tick);
            }
        }
        let stepped = self.step().await;
        if let Err(error) = &stepped {
            tracing::warn!(%error, "传真进程已中止 / a fax's process has failed");
        }
        stepped.is_ok()
    }

    async fn step(&mut self) -> io::Result<()> {
        let output = self.worker.step(&std::mem::take(&mut self.inputs)).await?;
        self.stream.write(&output);
        if output.progress.frames != self.progress.frames {
            self.last_frame_ms = self.now_ms();
        }
        self.progress = output.progress;
        if self.progress.ended.is_some() {
            self.hang_up_soon();
        }
        Ok(())
    }

    fn hang_up_soon(&mut self) {
        self.hang_up_ms = self.hang_up_ms.or(Some(self.now_ms() + HANG_UP_DELAY_MS));
    }

    /// Brings the stream and the modem to what is agreed.
    fn follow_session(&mut self) {
        let Some(media) = self.session.media() else { return };
        if self.is_t38 != Some(media.is_t38()) {
            // A gateway returns to audio when it holds the fax to be over. Beginning anew would
            // send pages twice, or write over those that came.
            if self.progress.has_begun || self.hang_up_ms.is_some() {
                return self.hang_up_soon();
            }
            self.is_t38 = Some(media.is_t38());
            self.inputs.push(ModemInput::Begin(media.mode()));
        }
        self.stream.connect(self.now_ms(), media, self.leg.peer());
    }

    async fn handle(&mut self, event: LegEvent) {
        match event {
            LegEvent::Acked { sdp } => {
                if !sdp.is_empty() && self.session.take_answer(&sdp).is_err() {
                    self.hang_up_soon();
                }
                // It is the receiving side that asks for T.38.
                if std::mem::take(&mut self.awaits_ack) {
                    self.offer_t38_ms = Some(self.now_ms() + T38_OFFER_DELAY_MS);
                }
            }
            LegEvent::Reinvite { sdp } if sdp.is_empty() => {
                self.leg.accept_reinvite(self.session.offer_same()).await;
            }
            LegEvent::Reinvite { sdp } => {
                match self.session.answer(&sdp, self.progress.has_begun) {
                    Ok(answer) => self.leg.accept_reinvite(answer).await,
                    Err(error) => self.leg.refuse_media(error).await,
                }
            }
            LegEvent::ReinviteAccepted { sdp } => {
                let was_offering = std::mem::take(&mut self.is_offering);
                // A 200 that declines T.38 leaves the call without a stream.
                if self.session.take_answer(&sdp).is_err() && was_offering {
                    self.leg.reinvite(self.session.offer_same()).await;
                }
            }
            // The modem has been running over G.711 meanwhile, and goes on.
            LegEvent::ReinviteRejected { code } => {
                let was_offering = std::mem::take(&mut self.is_offering);
                if was_offering && code == 491 && !self.progress.has_begun {
                    self.offer_t38_ms = Some(self.now_ms() + T38_OFFER_DELAY_MS);
                }
            }
            _ => {}
        }
        self.follow_session();
    }
}
