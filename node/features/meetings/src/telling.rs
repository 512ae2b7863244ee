//! Tells the other sites of each meeting of this node's seats, and hears of theirs.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::Instant;
use weir_core::endpoint::{CallOptions, call};
use weir_model::id::{ConferenceId, NodeId, SiteId};
use weir_transport::{Class, Urgency};

use crate::rules::notice::{ParticipantNotes, SeatsNotice, SeatsReceipt};
use crate::state::Meetings;

const RENEWAL_INTERVAL: Duration = Duration::from_secs(10);
/// Seats of a site that says nothing for so long are forgotten.
pub(crate) const FAR_SEATS_TIMEOUT: Duration = Duration::from_secs(35);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(6);
const RETRY_DELAY: Duration = Duration::from_secs(1);

weir_core::endpoint! {
    pub(crate) SeatsEndpoint: SeatsNotice => SeatsReceipt,
        CallOptions::new(Class::Control, Urgency::Ordinary, ANSWER_TIMEOUT);
}

/// A site speaks only of its own seats. A meeting that is not known yet is declined.
pub(crate) async fn answer(
    meetings: Arc<Meetings>,
    from: NodeId,
    notice: SeatsNotice,
) -> Option<SeatsReceipt> {
    let site = meetings.sites.site_of(from).filter(|site| *site != meetings.sites.own)?;
    meetings.hear_of_seats(site, notice)
}

impl Meetings {
    pub(crate) fn hear_of_seats(&self, site: SiteId, notice: SeatsNotice) -> Option<SeatsReceipt> {
        let (mut rooms, none) = (self.rooms(), ParticipantNotes::new());
        let far = &mut rooms.get_mut(&notice.conference)?.far_seats;
        let seats = notice.applied_to(far.get(&site).map_or(&none, |(known, _)| known));
        let receipt = SeatsReceipt(seats.is_some());
        far.extend(seats.map(|seats| (site, (seats, Instant::now()))));
        Some(receipt)
    }
}

type Addressee = (ConferenceId, SiteId);

/// What one site knows of this node's seats in one meeting.
struct NoticeProgress {
    confirmed: Arc<ParticipantNotes>,
    /// The site may have other seats than the confirmed ones.
    is_in_doubt: bool,
    is_under_way: bool,
    answered: Instant,
}

/// One notice to each site is under way at a time, so a slow link gets changes in batches.
#[derive(Default)]
pub(crate) struct Teller {
    told: BTreeMap<Addressee, NoticeProgress>,
    calls: JoinSet<(Addressee, Arc<ParticipantNotes>, Option<SeatsReceipt>)>,
}

impl Teller {
    /// Returns whether a site has seats of this node, or is to get them.
    pub(crate) fn step(&mut self, meetings: &Meetings) -> bool {
        self.take_receipts();
        let wanted = own_seats(meetings);
        self.told.retain(|to, told| {
            let is_blank = told.confirmed.is_empty() && !told.is_in_doubt && !told.is_under_way;
            wanted.get(to).is_some_and(|seats| !(is_blank && seats.is_empty()))
        });
        for (to, seats) in wanted {
            if seats.is_empty() && !self.told.contains_key(&to) {
                continue;
            }
            let sites = &meetings.sites;
            let Some(peer) = sites.peer_of(&to.1).filter(|peer| sites.is_reachable(*peer)) else {
                continue;
            };
            let told = self.told.entry(to.clone()).or_insert_with(|| NoticeProgress {
                confirmed: Arc::default(),
                is_in_doubt: false,
                is_under_way: false,
                answered: Instant::now(),
            });
            let delay = match () {
                () if told.is_in_doubt => RETRY_DELAY,
                () if told.confirmed == seats => RENEWAL_INTERVAL,
                () => Duration::ZERO,
            };
            if !told.is_under_way && told.answered.elapsed() >= delay {
                told.is_under_way = true;
                let notice = SeatsNotice::new(to.0, &told.confirmed, &seats);
                let link = meetings.link.clone();
                self.calls.spawn(async move {
                    (to, seats, call::<SeatsEndpoint>(&link, peer, &notice).await.ok())
                });
            }
        }
        !self.told.is_empty()
    }

    fn take_receipts(&mut self) {
        while let Some(done) = self.calls.try_join_next() {
            let Ok((to, seats, receipt)) = done else { continue };
            let Some(told) = self.told.get_mut(&to) else { continue };
            (told.is_under_way, told.answered) = (false, Instant::now());
            told.is_in_doubt = receipt != Some(SeatsReceipt(true));
            match receipt {
                Some(SeatsReceipt(true)) => told.confirmed = seats,
                Some(SeatsReceipt(false)) => told.confirmed = Arc::default(),
                None => {}
            }
        }
    }
}

fn own_seats(meetings: &Meetings) -> BTreeMap<Addressee, Arc<ParticipantNotes>> {
    let mut all = BTreeMap::new();
    for (id, room) in meetings.rooms().iter() {
        let notes = room.seats.iter().map(|(id, seat)| (*id, seat.note.clone()));
        let notes: Arc<ParticipantNotes> = Arc::new(notes.collect());
        let others = room.meeting.record.sites.iter().filter(|site| **site != meetings.sites.own);
        all.extend(others.map(|site| ((*id, site.clone()), notes.clone())));
    }
    all
}
