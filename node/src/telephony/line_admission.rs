//! Outside lines in emergency mode: office calls leave some channels free, and an urgent call that
//! finds none takes that of the lowest office call. At other times whoever comes first is served.

use std::cmp::Reverse;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};
use weir_dispatch::emergency_mode::{LineVerdict, commands, judge_line};
use weir_media::call::{CallState, CallView};
use weir_media::leg::{LineAdmission, LineRequest};
use weir_media::sip::Sip;
use weir_model::directory::{Directory, LOWEST_RANK};
use weir_model::id::Extension;

use super::activity::TelephoneActivity;
use super::sites::Sites;
use crate::records::Records;
use crate::records::supervision::SupervisionEvent;

/// For the far side to agree that a call is over; then the urgent one is tried all the same.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(2);
const RELEASE_POLL_INTERVAL: Duration = Duration::from_millis(20);

/// See the module.
pub(super) struct EmergencyLines {
    pub(super) records: Records,
    pub(super) sites: Sites,
    pub(super) sip: Sip,
    pub(super) activity: TelephoneActivity,
    /// One call at a time counts channels and takes one.
    pub(super) turn: Arc<Mutex<()>>,
}

impl fmt::Debug for EmergencyLines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("EmergencyLines")
    }
}

/// Of the lowest rank; among equals one that still rings, then the newest.
fn lowest_office_call(directory: &Directory, calls: Vec<CallView>, line: &str) -> Option<CallView> {
    let people = |call: &CallView| -> Vec<_> {
        let numbers = [&call.from].into_iter().chain(&call.by).chain(&call.rings);
        numbers.filter_map(|number| directory.person_at(number)).collect()
    };
    let is_office = |call: &CallView| {
        call.line.as_deref() == Some(line)
            && !call.emergency
            && !people(call).into_iter().any(commands)
    };
    calls.into_iter().filter(is_office).min_by_key(|call| {
        let rank = people(call).iter().map(|person| person.rank).min().unwrap_or(LOWEST_RANK);
        (Reverse(rank), call.state != CallState::Ringing, Reverse(call.since_unix_ms))
    })
}

impl EmergencyLines {
    async fn in_use(&self, line: &str) -> u32 {
        u32::try_from(self.sip.calls_on(line).await).unwrap_or(u32::MAX)
    }

    async fn preempt(&self, directory: &Directory, request: &LineRequest, in_use: u32) {
        let Some(exchange) = self.activity.exchange() else { return };
        let Some(lowest) = lowest_office_call(directory, exchange.calls(), &request.line) else {
            return;
        };
        let who = directory.person_at(&request.from).map(|person| person.id.clone());
        exchange.end(lowest.id, who.clone());
        let numbers = (&*request.from, &*lowest.from);
        let change = SupervisionEvent::Preempted.change(numbers, Some(lowest.conversation)).by(who);
        let records = self.records.clone();
        self.sites.pumps.spawn(async move { records.write_or_log(change).await });
        let released = async {
            while self.in_use(&request.line).await >= in_use {
                sleep(RELEASE_POLL_INTERVAL).await;
            }
        };
        let _late = timeout(RELEASE_TIMEOUT, released).await;
    }
}

impl LineAdmission for EmergencyLines {
    fn admit(&self, request: LineRequest) -> BoxFuture<'_, Option<Box<dyn Send>>> {
        Box::pin(async move {
            let line =
                Extension::new(&*request.line).ok().filter(|_| self.records.is_emergency_mode());
            let Some(line) = line else { return Some(Box::new(()) as Box<dyn Send>) };
            let turn = self.turn.clone().lock_owned().await;
            let directory = self.sites.agreed.borrow().state.directory.clone();
            let (trunk, in_use) = (directory.trunk(&line), self.in_use(&request.line).await);
            let is_urgent =
                request.is_urgent || directory.person_at(&request.from).is_some_and(commands);
            match judge_line(is_urgent, in_use, (trunk.calls_max, trunk.reserved)) {
                LineVerdict::Free => {}
                LineVerdict::Reserved => return None,
                LineVerdict::Preempts => self.preempt(&directory, &request, in_use).await,
            }
            Some(Box::new(turn))
        })
    }
}
