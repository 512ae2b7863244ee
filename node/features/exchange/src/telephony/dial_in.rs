//! Callers who dial a conference room. One of this site that nobody has opened is opened for
//! those who may page there, as from a console, and ended once they have left. Into one that
//! is open come whoever was invited and whoever may open it. It refuses to open rooms for
//! telephones that are nobody's.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, interval};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::store::AppliedView;
use weir_core::config::calls::CallsConfig;
use weir_media::call::{RefusedCall, RoomCall};
use weir_media::conference::{ConferenceError, ConferenceOrder, Conferences, Guest};
use weir_model::both;
use weir_model::directory::{Action, Directory};
use weir_model::id::{PersonId, SiteId};

use crate::conferences::{is_left, title};

/// How long an empty room stays open, for those whose line was cut.
const EMPTY_ROOM_TIMEOUT: Duration = Duration::from_secs(60);
/// How often it is looked into.
const EMPTY_ROOM_CHECK_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) struct DialIns {
    pub(crate) site: SiteId,
    pub(crate) agreed: watch::Receiver<Arc<AppliedView>>,
    pub(crate) conferences: Conferences,
    /// Where they go once there is a room.
    pub(crate) rooms: mpsc::Sender<RoomCall>,
    /// Told of who may not open one.
    pub(crate) refused: mpsc::Sender<RefusedCall>,
    pub(crate) tasks: TaskTracker,
    pub(crate) stop: CancellationToken,
}

impl DialIns {
    pub(crate) async fn run(self, mut calls: mpsc::Receiver<RoomCall>) {
        loop {
            let call = tokio::select! {
                biased;
                () = self.stop.cancelled() => return,
                call = calls.recv() => match call {
                    Some(call) => call,
                    None => return,
                },
            };
            let is_open = self.conferences.views().iter().any(|view| view.number == call.number);
            let opened = if is_open { Ok(()) } else { self.open(&call) };
            match opened {
                // Whoever holds conferences tells callers itself that it is busy.
                Ok(()) => _ = self.rooms.send(call).await,
                Err((code, words)) => {
                    let RoomCall { from, number: dialled, leg, .. } = call;
                    tracing::info!(from, room = dialled, code, why = words, "no room");
                    let told = words.clone();
                    let refused =
                        RefusedCall { from, dialled, code, reason: told, at_limit: false };
                    let _full = self.refused.try_send(refused);
                    self.tasks.spawn(async move { leg.refuse(code, &words).await });
                }
            }
        }
    }

    fn open(&self, call: &RoomCall) -> Result<(), (u16, String)> {
        let directory = self.agreed.borrow().state.directory.clone();
        if directory.room_at(&call.number).as_ref() != Some(&self.site) {
            // The conferences know what to say.
            return Ok(());
        }
        if !may_open(&directory, &self.site, &call.from) {
            let words = both!(
                "会商尚未开始，本话机无权发起，请联系值班人员",
                "no conference is open in this room, and this telephone may not open one; ask \
                 somebody on duty"
            );
            return Err((403, words.into()));
        }
        let mut dice = [0; 8];
        let unlucky = |error: String| (503, error);
        getrandom::fill(&mut dice).map_err(|error| unlucky(error.to_string()))?;
        let room = u64::from_be_bytes(dice);
        let (told, _unread) = mpsc::channel(1);
        match self.conferences.open(order(&directory, room, call), told) {
            Ok(()) => {
                let (conferences, stop) = (self.conferences.clone(), self.stop.clone());
                self.tasks.spawn(end_when_left(conferences, room, stop));
                Ok(())
            }
            // Somebody else has opened it in this moment.
            Err(ConferenceError::RoomInUse(_)) => Ok(()),
            Err(error) => Err(unlucky(error.to_string())),
        }
    }
}

/// Whose telephone it is.
fn person(directory: &Directory, number: &str) -> Option<PersonId> {
    let owner = directory.extensions.get(number)?.owner.clone();
    owner.or_else(|| {
        let mut people = directory.people.values();
        let reached = people
            .find(|one| one.contacts.extension.as_ref().is_some_and(|n| n.as_str() == number));
        reached.map(|person| person.id.clone())
    })
}

/// Whoever may page at the site may open its rooms, at a console and at the own telephone.
fn may_open(directory: &Directory, site: &SiteId, from: &str) -> bool {
    let person = person(directory, from);
    person.is_some_and(|person| directory.best_role(&person, Action::Page, site).is_ok())
}

/// Who dials a room of this site or another, and whether an invitation is needed.
pub(crate) fn guest(directory: &Directory, rights: &CallsConfig, from: &str, room: &str) -> Guest {
    let may_open = || directory.room_at(room).is_some_and(|site| may_open(directory, &site, from));
    Guest {
        person: person(directory, from).map(|person| person.to_string()),
        enters: rights.enters_all(from) || may_open(),
    }
}

fn order(directory: &Directory, room: u64, call: &RoomCall) -> ConferenceOrder {
    let title = title(directory, &call.number);
    ConferenceOrder {
        room,
        title: title.clone(),
        members: Vec::new(),
        min_join: 0,
        min_by_ms: 0,
        chair: Some(call.from.clone()),
        confirm: None,
        open: true,
        ring_within: Duration::ZERO,
        clips: std::collections::BTreeMap::new(),
        from: call.number.clone(),
        from_name: title,
        number: call.number.clone(),
    }
}

pub(crate) async fn end_when_left(conferences: Conferences, room: u64, stop: CancellationToken) {
    // Conferences announce no change of their members.
    let (mut every, mut left) = (interval(EMPTY_ROOM_CHECK_INTERVAL), None);
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            _ = every.tick() => {}
        }
        let views = conferences.views();
        let Some(view) = views.iter().find(|view| view.conference == room) else { return };
        if !is_left(view, None) {
            left = None;
            continue;
        }
        if left.get_or_insert_with(Instant::now).elapsed() >= EMPTY_ROOM_TIMEOUT {
            conferences.order(room, weir_media::conference::FocusCommand::End, u8::MAX);
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use weir_model::directory::read;

    use super::*;

    const DIRECTORY: &str = r#"
        [[site]]
        id = "HQ"
        name_zh = "总部"
        name_en = "Headquarters"
        prefix = "6"
        class = "headquarters"
        nodes = ["hq1"]
        [[site]]
        id = "R3"
        name_zh = "青峰"
        name_en = "Qingfeng"
        prefix = "5"
        class = "reservoir"
        nodes = ["r3"]
        [[person]]
        id = "li.na"
        name = "李娜"
        roles = [{ role = "site_duty", sites = ["R3"] }]
        contacts = { extension = "5101" }
        [[extension]]
        number = "5101"
        site = "R3"
        kind = "desk_phone"
        [[extension]]
        number = "5102"
        site = "R3"
        kind = "desk_phone"
    "#;

    #[test]
    fn who_may_open_a_room_enters_it_and_others_where_the_nodes_file_says_so() {
        let directory = read(DIRECTORY).unwrap();
        let enters = |rights: &str, from: &str, room: &str| {
            let rights: CallsConfig = toml::from_str(rights).unwrap();
            guest(&directory, &rights, from, room).enters
        };
        assert!(enters("", "5101", "5500"));
        // Her duty is at R3.
        assert!(!enters("", "5101", "6500"));
        assert!(!enters("", "5102", "5500") && !enters("", "5411", "5500"));
        assert!(enters("conferences = 'everyone'", "5102", "6500"));
        let one = "[extensions.5102]\nconferences = 'everyone'";
        assert!(enters(one, "5102", "5500") && !enters(one, "5411", "5500"));
        let known = guest(&directory, &CallsConfig::default(), "5101", "6500").person;
        assert_eq!(known.as_deref(), Some("li.na"));
    }
}
