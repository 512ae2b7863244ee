//! A disk that does not answer must silence nobody: it is waited for a little while, and
//! what happens then goes on unrecorded until the disk has caught up.

use std::pin::pin;
use std::time::Duration;

use tokio::time::{Instant, timeout};
use weir_model::format::SEALED_LEVEL;
use weir_model::id::ConversationId;
use weir_model::journal::{About, FactBody, FactId, NewFact, RecordEvent};

use super::driver::Driver;
use super::effects::Effects;
use super::record_error::RecordError;
use crate::disk::Disk;

const LATE_DISK_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How often the disk is looked at before nobody waits for it any more.
const LOOKS: u32 = 20;
/// How often a late disk is asked whether it has caught up.
const LATE_DISK_RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// `None`: it is not done yet, and may still be. Counted in looks, so that a process that
/// slept does not blame its disk.
pub(super) async fn in_time<T>(waits: bool, work: impl Future<Output = T>) -> Option<T> {
    if waits {
        return Some(work.await);
    }
    let mut work = pin!(work);
    for _ in 0..LOOKS {
        if let Ok(done) = timeout(LATE_DISK_POLL_INTERVAL, work.as_mut()).await {
            return Some(done);
        }
    }
    None
}

impl<D: Disk, E: Effects> Driver<D, E> {
    /// Synced on return. A disk that fails never silences a siren: what happens
    /// goes on, marked as unrecorded.
    pub(super) async fn record(&mut self, bodies: Vec<FactBody>) {
        if bodies.is_empty() {
            return;
        }
        self.record_about(bodies, None).await;
    }

    /// `about`: what all of it belongs to.
    pub(super) async fn record_about(&mut self, bodies: Vec<FactBody>, about: Option<About>) {
        let (seen, level) = {
            let agreed = self.agreed.borrow();
            (agreed.applied, agreed.state.level())
        };
        let sealed = level >= SEALED_LEVEL;
        let new = |body| NewFact {
            body,
            about: about.filter(|_| sealed),
            salt: if sealed { (self.settings.salt)() } else { None },
        };
        let bodies: Vec<NewFact> = bodies.into_iter().map(new).collect();
        let (waits, at) = (self.waits(), (self.settings.wall)());
        if self.unrecorded {
            return self.journal.hold(bodies, at, seen);
        }
        match in_time(waits, self.journal.append(bodies, at, seen, &[])).await {
            Some(Ok(written)) => {
                for one in written {
                    self.home.fold_call(one.fact.at, &one.fact.body);
                    self.note_inherited(&one.fact);
                    self.fold_sounds(&one.fact);
                    let erasure = matches!(one.fact.body, FactBody::TextsErased { .. });
                    let erasure = erasure.then(|| one.fact.clone());
                    self.merge.own(one.fact, one.head.hash);
                    if let Some(erasure) = erasure {
                        self.carry_out_erasure(&erasure).await;
                    }
                }
            }
            Some(Err(error)) => {
                tracing::error!(%error, "UNRECORDED: the journal has failed / 日志停止记录");
                self.unrecorded = true;
            }
            None => {
                tracing::error!("UNRECORDED: the disk does not answer / 磁盘无响应，日志停止记录");
                self.unrecorded = true;
                self.is_late();
            }
        }
    }

    /// What a person asks for is refused by a journal that has failed, so that the answer is true.
    pub(super) async fn record_event(
        &mut self,
        event: RecordEvent,
        about: Option<About>,
        has_happened: bool,
    ) -> Result<FactId, RecordError> {
        if self.unrecorded && !has_happened {
            return Err(RecordError::Unrecorded);
        }
        let before = self.journal.head().id;
        self.record_about(vec![FactBody::Record(event)], about).await;
        Some(self.journal.head().id).filter(|id| *id != before).ok_or(RecordError::Deferred)
    }

    pub(super) fn waits(&self) -> bool {
        !self.effects.outlast_the_disk()
    }

    pub(super) fn is_late(&mut self) {
        self.late = Some(Instant::now() + LATE_DISK_RETRY_INTERVAL);
    }

    /// Once a late disk has done all that it was asked to, facts are kept again.
    pub(super) async fn look_at_disk(&mut self) {
        if !self.journal.is_answered().await {
            return self.is_late();
        }
        self.late = None;
        if self.unrecorded && self.journal.caught_up().await {
            tracing::warn!("the journal records again / 日志恢复记录");
            self.unrecorded = false;
        }
        if let Some(last) = self.doubted.take()
            && !self.journal.holds(&last).await
        {
            // It never was: what follows it cannot be kept either.
            self.doubted = Some(last);
        }
    }

    /// A call is shown even when it cannot be recorded.
    pub(super) async fn record_call(
        &mut self,
        body: FactBody,
        conversation: Option<ConversationId>,
    ) {
        let shown = body.clone();
        self.record_about(vec![body], conversation.map(About::Conversation)).await;
        if self.unrecorded {
            self.home.fold_call((self.settings.wall)(), &shown);
        }
    }
}
