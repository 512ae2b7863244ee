//! All that rings for one person, rung together as by any other call: who answers first is
//! spoken to, and the others stop ringing. It refuses to give up while one of them rings on,
//! and whatever anybody wants changed while they are spoken to.

use std::net::IpAddr;

use futures_util::future::{join_all, select_all};
use tokio_util::task::TaskTracker;
use weir_media_rules::leg::{LegEvent, NotPlaced};
use weir_media_rules::sip::reason::Reason;

use super::{DialOrder, Dialler, Leg};

/// All of one person's devices, rung together. The first to answer wins.
pub(crate) struct Telephones {
    rung: Vec<Leg>,
    /// For those that are let go.
    tasks: TaskTracker,
}

impl Telephones {
    /// # Errors
    /// When nothing was sent.
    pub(crate) async fn ring(
        dialler: &Dialler,
        call: DialOrder,
        tasks: &TaskTracker,
    ) -> Result<Self, NotPlaced> {
        Ok(Self { rung: dialler.dial(call).await?, tasks: tasks.clone() })
    }

    /// Where the signalling of whoever is spoken to goes to.
    pub(crate) fn peer(&self) -> Option<IpAddr> {
        self.rung.first().map(Leg::peer)
    }

    /// Asks whoever is spoken to whether they are still there.
    pub(crate) async fn refresh(&self) {
        if let Some(leg) = self.rung.first() {
            leg.refresh().await;
        }
    }

    /// The next event. After the last one it has ended.
    pub(crate) async fn next(&mut self) -> LegEvent {
        loop {
            if self.rung.is_empty() {
                return LegEvent::Ended;
            }
            let all = self.rung.iter_mut().map(|leg| Box::pin(leg.next()));
            let (event, at, _) = select_all(all).await;
            match event {
                LegEvent::Answered { .. } => {
                    let answers = self.rung.swap_remove(at);
                    for other in std::mem::replace(&mut self.rung, vec![answers]) {
                        self.tasks.spawn(other.release(Some(Reason::CompletedElsewhere)));
                    }
                    return event;
                }
                // One is out; the others ring on, even after its 603.
                LegEvent::Refused { .. }
                | LegEvent::NoAnswer
                | LegEvent::CompletedElsewhere
                | LegEvent::Lost
                | LegEvent::Forgotten
                | LegEvent::Ended
                    if self.rung.len() > 1 =>
                {
                    drop(self.rung.remove(at));
                }
                LegEvent::Reinvite { .. } => {
                    if let Some(leg) = self.rung.get(at) {
                        leg.refuse(488, "").await;
                    }
                }
                _ => return event,
            }
        }
    }

    pub(crate) fn legs(&self) -> &[Leg] {
        &self.rung
    }

    /// Whoever has answered.
    pub(crate) fn into_answered(mut self) -> Option<Leg> {
        self.rung.pop()
    }

    /// Returns when the far side agreed, or after four seconds.
    pub(crate) async fn hang_up(self) {
        join_all(self.rung.into_iter().map(|leg| leg.release(None))).await;
    }
}
