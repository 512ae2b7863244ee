//! Sends each mobile of a roster its link. The record says who has had one, so a restart goes on
//! where it stopped and sends none twice.

use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use weir_core::clock_and_random::wall;
use weir_guests::link::sms::number;
use weir_guests::link::{LinkWay, no_edge, wifi_entrance};
use weir_http::problem::Problem;
use weir_model::directory::Directory;
use weir_model::id::{RecordId, RequestKey, SiteId, WallMs};

use crate::links::{Entrance, Invitee};
use crate::rules::meeting::{Link, Meeting};
use crate::rules::record::{SmsFate, SmsRecord, derived_id};
use crate::state::Meetings;

const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// An invitation that could not be sent for so long is left to the host.
const INVITED_MS_MAX: u64 = 30 * 60_000;
/// An SMS that has surely not left is tried again, since a link to the centre may come back.
const TRIES_MAX: usize = 3;
const RETRY_DELAY_MS: u64 = 60_000;
const SMS_AT_ONCE_MAX: usize = 8;
/// A mobile's number in China has so many digits, and begins with 1.
const MOBILE_DIGITS: usize = 11;

pub(crate) async fn run(meetings: Arc<Meetings>) {
    let mut wakeup = meetings.records.wakeup(&meetings.sites, LOOK_INTERVAL);
    loop {
        wakeup.wait().await;
        if let Ok(known) = meetings.known().await {
            for meeting in known.all() {
                wakeup.again_if(!meetings.invite(meeting).await);
            }
        }
    }
}

/// Whether a link that was asked for at that time is still to be sent.
pub(crate) fn is_fresh(asked: Option<WallMs>) -> bool {
    asked.is_some_and(|at| wall().since(at) < INVITED_MS_MAX)
}

struct RosterEntry {
    link: RecordId,
    invitee: Invitee,
    to: String,
}

/// `None`: the member has no mobile, as a radio or a desk's telephone.
fn invitation(meeting: &Meeting, who: &str, directory: &Directory) -> Option<RosterEntry> {
    let person = directory.people.get(who);
    let is_mobile = who.starts_with('+') || (who.starts_with('1') && who.len() == MOBILE_DIGITS);
    let to = number(Some(who).filter(|_| person.is_none() && is_mobile), person).ok()?;
    // Guests see each other's names, so a number is not shown whole.
    let tail = || format!("尾号{}", to.get(to.len().saturating_sub(4)..).unwrap_or_default());
    let name = person.map_or_else(tail, |one| one.name.clone());
    let invitee = Invitee { who: who.to_owned(), name, person: person.map(|one| one.id.clone()) };
    let link = derived_id(&[b"roster link", &meeting.id().0.to_be_bytes(), who.as_bytes()]);
    Some(RosterEntry { link, invitee, to })
}

fn awaits_sms(link: &Link<'_>) -> bool {
    let has_failed = |sms: &SmsRecord| {
        let is_old = sms.begun.as_ref().is_some_and(|one| wall().since(one.at) >= RETRY_DELAY_MS);
        sms.fate.0 == SmsFate::Failed && is_old
    };
    link.record.sms.len() < TRIES_MAX && link.record.sms.values().all(has_failed)
}

impl Meetings {
    /// Returns whether nothing is left to try again.
    async fn invite(&self, meeting: &Meeting) -> bool {
        let (directory, root) = (self.directory(), &meeting.terms.root);
        if *root != self.sites.own || !self.sites.has_devices() || !self.is_running(meeting) {
            return true;
        }
        let asked = meeting.record.roster.iter();
        let asked = asked.filter(|(_, at)| is_fresh(**at));
        // A link that the site's other node issued and did not send cannot be sent from here.
        let is_due = |one: &RosterEntry| {
            meeting
                .link(one.link)
                .is_none_or(|link| awaits_sms(&link) && self.token(meeting, &link).is_some())
        };
        let due = asked.filter_map(|(who, _)| invitation(meeting, who, &directory)).filter(is_due);
        let due: Vec<_> = due.collect();
        if due.is_empty() {
            return true;
        }
        let entrance = self.roster_entrance(root).await;
        let faults = match &entrance {
            Ok(entrance) => {
                let sent = stream::iter(due).map(|one| self.send_one(meeting, one, entrance));
                let sent: Vec<_> = sent.buffer_unordered(SMS_AT_ONCE_MAX).collect().await;
                sent.into_iter().find_map(Result::err)
            }
            Err(problem) => Some(problem.clone()),
        };
        let is_done = faults.is_none();
        if let Some(room) = self.rooms().get_mut(&meeting.id()) {
            room.link_fault = faults.map(|problem| problem.detail.into());
        }
        is_done
    }

    /// Without an edge, mobiles may still be on the site's own network.
    async fn roster_entrance(&self, root: &SiteId) -> Result<Entrance, Problem> {
        if let Some(at) = self.guests.entrance(root).await {
            return Ok(Entrance { way: LinkWay::Edge, at });
        }
        let named = self.config.console_url.clone().ok_or_else(|| no_edge(root))?;
        Ok(Entrance { way: LinkWay::Wifi, at: wifi_entrance(self, Some(named.0))? })
    }

    async fn send_one(
        &self,
        meeting: &Meeting,
        RosterEntry { link, invitee, to }: RosterEntry,
        entrance: &Entrance,
    ) -> Result<(), Problem> {
        self.issue(meeting.id(), link, invitee, entrance, None).await?;
        let tries = meeting.link(link).map_or(0, |link| link.record.sms.len());
        let key = RequestKey(derived_id(&[b"roster SMS", &link.0, tries.to_string().as_bytes()]).0);
        self.text(meeting.id(), link, to, key, None).await
    }
}
