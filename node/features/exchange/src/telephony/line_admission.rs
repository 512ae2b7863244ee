//! Outside lines and satellite links in emergency mode: an urgent call that finds no channel takes
//! that of the lowest office call, and on a line office calls leave some free. At other times
//! whoever comes first is served.

use std::cmp::Reverse;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};
use weir_core::ports::FaxTerminal;
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_media::call::{CallState, CallView, Declined};
use weir_media::intersite::Admit;
use weir_media::leg::{LineAdmission, LineRequest};
use weir_model::directory::{Directory, LOWEST_RANK};
use weir_model::id::{Extension, NodeId};
use weir_rules::emergency_mode::{LineVerdict, commands, judge_line};
use weir_sip::Sip;
use weir_transport::Admission;

use super::activity::TelephoneActivity;
use crate::records::supervision::SupervisionEvent;

/// For the far side to agree that a call is over; then the urgent one is tried all the same.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(2);
const RELEASE_POLL_INTERVAL: Duration = Duration::from_millis(20);

pub(crate) struct EmergencyLines {
    pub(crate) records: Records,
    pub(crate) faxes: Arc<dyn FaxTerminal>,
    pub(crate) sites: Sites,
    pub(crate) sip: Sip,
    pub(crate) activity: TelephoneActivity,
    /// One call at a time counts channels and takes one.
    pub(crate) turn: Arc<Mutex<()>>,
}

impl fmt::Debug for EmergencyLines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("EmergencyLines")
    }
}

/// The call of the lowest rank; among equals one that still rings, then the newest.
fn lowest_office_call(
    directory: &Directory,
    calls: impl Iterator<Item = CallView>,
) -> Option<CallView> {
    let people = |call: &CallView| -> Vec<_> {
        let numbers = [&call.from].into_iter().chain(&call.by).chain(&call.rings);
        numbers.filter_map(|number| directory.person_at(number)).collect()
    };
    let is_office = |call: &CallView| !call.emergency && !people(call).into_iter().any(commands);
    calls.filter(is_office).min_by_key(|call| {
        let rank = people(call).iter().map(|person| person.rank).min().unwrap_or(LOWEST_RANK);
        (Reverse(rank), call.state != CallState::Ringing, Reverse(call.since_unix_ms))
    })
}

impl EmergencyLines {
    async fn in_use(&self, line: &str) -> u32 {
        u32::try_from(self.sip.calls_on(line).await).unwrap_or(u32::MAX)
    }

    /// Ends the lowest office call among those that have such a channel; whether there was one.
    fn preempt(
        &self,
        from: &str,
        event: SupervisionEvent,
        has_channel: impl Fn(&CallView) -> bool,
    ) -> bool {
        let Some(exchange) = self.activity.exchange() else { return false };
        let directory = self.sites.agreed.borrow().state.directory.clone();
        let who = directory.person_at(from).map(|person| person.id.clone());
        let lowest =
            lowest_office_call(&directory, exchange.calls().into_iter().filter(has_channel));
        let Some(lowest) = lowest.filter(|lowest| exchange.preempt(lowest.id, who.clone())) else {
            return false;
        };
        let change = event.change(from, &lowest.from, Some(lowest.conversation)).by(who);
        let records = self.records.clone();
        self.sites.tasks.spawn(async move { records.write_or_log(change).await });
        true
    }

    /// For calls to and from other sites.
    pub(crate) fn link_admission(self: Arc<Self>) -> Admit {
        Arc::new(move |peer, emergency, from| {
            Ok(Box::new(self.admit_to_link(peer, emergency, from)?) as Box<dyn Send + Sync>)
        })
    }

    /// The urgent call does not wait: the link always has room for one emergency call, which it
    /// takes until the office call is gone.
    fn admit_to_link(
        &self,
        peer: NodeId,
        emergency: bool,
        from: Option<&str>,
    ) -> Result<Admission, Declined> {
        let ordinary = self.sites.admit_call(peer, false);
        let takes_over =
            ordinary.is_err() && from.is_some_and(|from| self.preempt_link(peer, emergency, from));
        match emergency || takes_over {
            true => self.sites.admit_call(peer, true),
            false => ordinary,
        }
    }

    fn preempt_link(&self, peer: NodeId, emergency: bool, from: &str) -> bool {
        let (sites, modes) = (&self.sites, self.records.emergency_modes());
        let (ends, dish) = ([Some(sites.own.clone()), sites.site_of(peer)], sites.dish(peer));
        let is_on = ends.iter().flatten().any(|site| modes.borrow().contains_key(site));
        let directory = sites.agreed.borrow().state.directory.clone();
        // A site vouches for its own numbers only.
        let is_vouched =
            || directory.site_of_number(from).is_some_and(|at| ends.contains(&Some(at)));
        let is_urgent =
            || emergency || (is_vouched() && directory.person_at(from).is_some_and(commands));
        let shares_dish = |call: &CallView| {
            let other = call.at.as_ref().and_then(|site| sites.peer_of(site));
            other.is_some_and(|other| sites.dish(other) == dish)
        };
        is_on && is_urgent() && self.preempt(from, SupervisionEvent::LinkPreempted, shares_dish)
    }

    async fn preempt_line(&self, request: &LineRequest, in_use: u32) {
        let is_on_line = |call: &CallView| call.line.as_ref() == Some(&request.line);
        if !self.preempt(&request.from, SupervisionEvent::Preempted, is_on_line)
            && !self.faxes.preempt(&request.line)
        {
            return;
        }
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
            match judge_line(is_urgent, in_use, trunk.calls_max, trunk.reserved) {
                LineVerdict::Free => {}
                LineVerdict::Reserved => return None,
                LineVerdict::Preempts => self.preempt_line(&request, in_use).await,
            }
            Some(Box::new(turn))
        })
    }
}
