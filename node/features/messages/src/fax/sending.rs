//! Makes the calls that the site's waiting faxes are due for.

use std::sync::atomic::Ordering;

use tokio_util::sync::CancellationToken;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_media::fax::{FaxCallEnd, FaxDialOrder, FaxJob, FaxProgress, FaxWorker};
use weir_model::id::RecordId;
use weir_rules::fax::{
    Fax, FaxDocument, FaxEnding, FaxEvent, FaxHeading, FaxOutcome, FaxStep, FaxTransport,
};

use super::error::FaxError;
use super::{ActiveFax, Faxes, lock, printable, station_id};

/// At once, so that a mailing leaves lines for people.
const CALLS_MAX: usize = 2;

fn unanswered(ending: FaxEnding) -> FaxOutcome {
    FaxOutcome { ending, pages: 0, transport: None }
}

pub(crate) fn transport(is_t38: bool) -> Option<FaxTransport> {
    Some(if is_t38 { FaxTransport::T38 } else { FaxTransport::G711 })
}

fn of_refusal(code: u16) -> FaxEnding {
    match code {
        486 | 600 | 603 => FaxEnding::Busy,
        480 | 487 => FaxEnding::NoAnswer,
        // Not 403, which a carrier also says of a lapsed registration or too many calls.
        302 | 404 | 410 | 415 | 484 | 485 | 488 | 604 | 606 => FaxEnding::Refused,
        _ => FaxEnding::NoLine,
    }
}

fn of_progress(progress: &FaxProgress, pages: u32) -> FaxEnding {
    match progress {
        // A page that was rejected counts only once it has been sent again and taken.
        _ if progress.pages >= pages => FaxEnding::Complete,
        FaxProgress { has_bad_page: true, .. } => FaxEnding::BadPage,
        FaxProgress { is_last_page_out: true, .. } => FaxEnding::Unconfirmed,
        FaxProgress { has_begun: true, .. } => FaxEnding::BrokeOff,
        _ => FaxEnding::NoFax,
    }
}

impl Faxes {
    pub(crate) async fn send_due(&self) -> Result<(), RecordError> {
        let open = self.open.borrow().clone();
        for (id, fax) in open.iter() {
            if let Some(call) = lock(&self.active).get(id) {
                if fax.cancelled.is_some() {
                    call.stop.cancel();
                }
                continue;
            }
            if self.sites.has_devices() {
                self.take_step(*id, fax).await?;
            }
        }
        Ok(())
    }

    /// `fax` may be a moment old: each step is judged again when it is written.
    async fn take_step(&self, id: RecordId, fax: &Fax) -> Result<(), RecordError> {
        if let Some(attempt) = fax.running_attempt() {
            let lost = FaxEvent::Ended { attempt, outcome: unanswered(FaxEnding::Interrupted) };
            let applies = |fax: &Fax| fax.running_attempt() == Some(attempt);
            return self.change(id, applies, lost, None, Vec::new()).await.map(drop);
        }
        let now = clock_and_random::wall();
        let due = |fax: &Fax| fax.due(now).filter(|(at, _)| *at <= now).map(|(_, step)| step);
        let (Some(step), Some(FaxHeading { number, document: Some(document), .. })) =
            (due(fax), fax.heading.clone())
        else {
            return Ok(());
        };
        let event = match step {
            FaxStep::Dial { .. } if !self.may_dial(&number) => return Ok(()),
            FaxStep::Dial { attempt } => FaxEvent::Dialled { attempt },
            FaxStep::Expire => FaxEvent::Expired,
        };
        let is_written = self.change(id, |fax| due(fax) == Some(step), event, None, Vec::new());
        if let (true, FaxStep::Dial { attempt }) = (is_written.await?, step) {
            let (stop, device) = (self.sites.stop.child_token(), String::new());
            let call = self.clone().attempt(
                id,
                attempt,
                (number.clone(), document),
                fax.may_try_t38(),
                stop.clone(),
            );
            let active =
                ActiveFax { is_incoming: false, number, device, stop, is_preempted: false };
            lock(&self.active).insert(id, active);
            self.sites.tasks.spawn(call);
        }
        Ok(())
    }

    fn may_dial(&self, number: &str) -> bool {
        let active = lock(&self.active);
        let mut outgoing = active.values().filter(|one| !one.is_incoming);
        !self.sites.drain.is_on()
            && outgoing.clone().count() < CALLS_MAX
            && !outgoing.any(|one| self.numbering.is_same(&one.number, number))
    }

    async fn attempt(
        self,
        id: RecordId,
        attempt: u32,
        fax: (String, FaxDocument),
        may_try_t38: bool,
        stop: CancellationToken,
    ) {
        let called = self.call(id, fax, may_try_t38, &stop).await;
        let (mut outcome, station_id) = called.unwrap_or_else(|error| {
            tracing::warn!(%id, %error, "传真未能拨出 / a fax could not be dialled");
            let ending = match error {
                FaxError::NoLine => FaxEnding::NoLine,
                FaxError::BadNumber(_) | FaxError::OtherSite | FaxError::Abroad => {
                    FaxEnding::Refused
                }
                _ => FaxEnding::Fault,
            };
            (unanswered(ending), String::new())
        });
        let is_preempted = lock(&self.active).get(&id).is_some_and(|one| one.is_preempted);
        let is_cancelled = !is_preempted && !self.sites.stop.is_cancelled();
        outcome.ending = match outcome.ending {
            ending if !stop.is_cancelled() => ending,
            FaxEnding::NoAnswer | FaxEnding::NoFax | FaxEnding::BrokeOff if is_cancelled => {
                FaxEnding::Stopped
            }
            FaxEnding::NoAnswer | FaxEnding::NoFax if is_preempted => FaxEnding::Preempted,
            FaxEnding::NoFax => FaxEnding::Fault,
            ending => ending,
        };
        let is_sent = outcome.ending == FaxEnding::Complete;
        let counter = if is_sent { &self.counters.sent } else { &self.counters.unsent };
        counter.fetch_add(1, Ordering::Relaxed);
        if let Err(error) = self
            .change(id, |_| true, FaxEvent::Ended { attempt, outcome }, None, vec![station_id])
            .await
        {
            tracing::warn!(%id, %error, ?outcome, "传真结果未能记录 / how a fax ended was not recorded");
        }
        lock(&self.active).remove(&id);
    }

    /// Through one line after the other, until one takes the call. Returns the far station's id
    /// too.
    async fn call(
        &self,
        id: RecordId,
        (to, document): (String, FaxDocument),
        may_try_t38: bool,
        stop: &CancellationToken,
    ) -> Result<(FaxOutcome, String), FaxError> {
        let (own, calls) = (self.own_number()?, self.calls.get().ok_or(FaxError::NoSip)?);
        let dials = self.dials(&own.1, &to)?;
        let folder = self.work_on(&self.pdf(document).await?).await?;
        let job = FaxJob::Send { station_id: station_id(&own) };
        let (mut worker, pages) = FaxWorker::start(&folder.path, &job).await?;
        for dial in dials {
            if stop.is_cancelled() {
                break;
            }
            lock(&self.active).entry(id).and_modify(|one| one.device.clone_from(&dial.number));
            let (from, from_name) = (own.0.clone(), own.1.name.clone());
            let order =
                FaxDialOrder { dial, from, from_name, allows_t38: own.1.t38 && may_try_t38 };
            let ending = match calls.send(order, &mut worker, stop).await {
                FaxCallEnd::NotPlaced => FaxEnding::NoLine,
                FaxCallEnd::Refused { code } => of_refusal(code),
                FaxCallEnd::NoAnswer => FaxEnding::NoAnswer,
                FaxCallEnd::Answered { is_t38, progress } => {
                    let (ending, transport) =
                        (of_progress(&progress, pages.count), transport(is_t38));
                    let outcome = FaxOutcome { ending, pages: progress.pages, transport };
                    return Ok((outcome, printable(&progress.station_id)));
                }
            };
            if ending != FaxEnding::NoLine {
                return Ok((unanswered(ending), String::new()));
            }
        }
        Ok((unanswered(FaxEnding::NoLine), String::new()))
    }
}
