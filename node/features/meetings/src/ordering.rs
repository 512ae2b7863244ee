//! A host's orders. Those about sound go to the conference, the others into the record.

use std::collections::BTreeSet;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_http::problem::Problem;
use weir_media::conference::FocusCommand;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, WallMs};
use weir_model::text;

use crate::keeping::ending;
use crate::problems;
use crate::rules::meeting::{Meeting, MeetingChange, stamp_after};
use crate::rules::notice::ParticipantPhase;
use crate::rules::people::{Gathering, member};
use crate::rules::record::{MeetingEvent, PassHolder, PassId, Ruling, console_pass};
use crate::rules::scene::Picture;
use crate::state::Meetings;

#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "order", rename_all = "snake_case", deny_unknown_fields)]
pub(crate) enum MeetingOrder {
    /// Lets in a guest who waits, or was refused.
    Admit {
        guest: PassId,
    },
    Refuse {
        guest: PassId,
    },
    Mute {
        who: String,
        on: bool,
    },
    /// Without `who` the speaker is shown large again.
    Pin {
        who: Option<String>,
    },
    /// Shows a camera or field unit, or the screen of `who`. With neither it shows nothing.
    Show {
        camera: Option<String>,
        who: Option<String>,
    },
    /// Puts somebody out, with all their telephones and seats.
    Remove {
        who: String,
    },
    End {},
}

fn verdict(all: &Gathering<'_>, holder: PassHolder, who: &str, ruling: Ruling) -> MeetingChange {
    let known = all.meeting.record.verdicts.get(&holder.pass);
    let stamp = stamp_after(known.map_or(WallMs(0), |known| known.stamp), wall());
    let name = known.map_or_else(|| all.name(who), |known| known.name.clone());
    // A link opens only one site, but a console's user may come to any.
    let site = holder.link.map(|_| holder.site.clone());
    let event = MeetingEvent::Judged { holder, stamp, ruling, told: all.meeting.told() };
    match site {
        Some(site) => all.meeting.to_some(event, &[&name, who], [&site], all.directory),
        None => all.meeting.to_all(event, &[&name, who], all.directory),
    }
}

/// Somebody who was refused can be admitted after all, also when their page has closed.
fn judge(all: &Gathering<'_>, pass: PassId, ruling: Ruling) -> Changes {
    let known = all.meeting.record.verdicts.get(&pass);
    let seat = all.seats.iter().find(|seat| seat.note.pass() == pass);
    let found = seat.map(|seat| (seat.holder(), &seat.note.who));
    let found = found.or(known.map(|known| (known.holder.clone(), &known.who)));
    let (holder, who) = found.ok_or_else(|| problems::not_there(&pass.to_string()))?;
    if ruling == Ruling::Admitted && all.is_removed(who) {
        let name = all.name(who);
        return Err(problems::not_now(text!(
            "{name} 已被移出会商；请先重新邀请，外部来宾请签发新的链接",
            "{name} was removed; invite them again, or give an outsider a new link"
        )));
    }
    let is_news = known.is_none_or(|known| known.ruling != ruling);
    Ok(Vec::from_iter(is_news.then(|| verdict(all, holder, who, ruling))))
}

/// Returns their name.
fn present(all: &Gathering<'_>, who: &str) -> Result<String, Problem> {
    let is_seated = all.in_phase(ParticipantPhase::In).any(|seat| seat.note.who == who);
    match is_seated || member(all.view, who).is_some() {
        true => Ok(all.name(who)),
        false => Err(problems::not_there(who)),
    }
}

/// The conference keeps out its members. Somebody who only watches is none, and is refused.
fn remove(all: &Gathering<'_>, who: &str) -> Changes {
    present(all, who)?;
    let member = member(all.view, who);
    let seats = all.in_phase(ParticipantPhase::In).filter(|seat| seat.note.who == who);
    let mut holders: BTreeSet<_> = seats.map(|seat| seat.holder()).collect();
    if let Some(member) = member.filter(|_| holders.is_empty()) {
        holders.insert(PassHolder {
            pass: console_pass(who),
            link: None,
            site: member.site.clone(),
        });
    }
    let ruling = if member.is_some() { Ruling::Removed } else { Ruling::Refused };
    Ok(holders.into_iter().map(|holder| verdict(all, holder, who, ruling)).collect())
}

fn pin(all: &Gathering<'_>, who: Option<&str>) -> Changes {
    let name = who.map(|who| present(all, who)).transpose()?.unwrap_or_default();
    let stamp = stamp_after(all.meeting.record.pin.stamp, wall());
    let event = MeetingEvent::Pinned { stamp, told: all.meeting.told() };
    Ok(vec![all.meeting.to_all(event, &[&name, who.unwrap_or_default()], all.directory)])
}

fn show(meeting: &Meeting, camera: Option<Picture>, texts: [&str; 2], by: &Directory) -> Changes {
    let stamp = stamp_after(meeting.record.presentation.stamp, wall());
    Ok(vec![meeting.to_all(
        MeetingEvent::Shown { stamp, camera, told: meeting.told() },
        &texts,
        by,
    )])
}

fn show_screen(all: &Gathering<'_>, who: &str) -> Changes {
    let name = present(all, who)?;
    if !all.in_phase(ParticipantPhase::In).any(|seat| seat.note.who == who) {
        return Err(problems::not_now(text!(
            "{name} 没有用浏览器参会，无法共享屏幕",
            "{name} is not in a browser, and has no screen to share"
        )));
    }
    show(all.meeting, None, [&name, who], all.directory)
}

type Changes = Result<Vec<MeetingChange>, Problem>;

impl Meetings {
    pub(crate) async fn order(
        &self,
        meeting: &Arc<Meeting>,
        order: MeetingOrder,
        by: Option<PersonId>,
    ) -> Result<(), Problem> {
        self.take_part(meeting).await?;
        let _alone = self.writing.lock().await;
        let meeting = self.current(meeting.id()).await?;
        let changes = self.changes(&meeting, &order)?;
        let is_member = |who: &str| member(self.view(meeting.id()).as_ref(), who).is_some();
        let command = match order {
            MeetingOrder::Mute { who, on } => Some(FocusCommand::Mute { who, mute: on }),
            MeetingOrder::Remove { who } if is_member(&who) => Some(FocusCommand::Remove { who }),
            MeetingOrder::End {} => Some(FocusCommand::End),
            _ => None,
        };
        if let Some(command) = command {
            self.lines.order(meeting.id(), command, by.as_ref())?;
        }
        for change in changes {
            self.write(change.by(by.clone())).await?;
        }
        self.stage();
        Ok(())
    }

    fn changes(&self, meeting: &Meeting, order: &MeetingOrder) -> Changes {
        match order {
            MeetingOrder::Admit { guest } => {
                self.gather(meeting, |all| judge(all, *guest, Ruling::Admitted))
            }
            MeetingOrder::Refuse { guest } => {
                self.gather(meeting, |all| judge(all, *guest, Ruling::Refused))
            }
            MeetingOrder::Mute { who, .. } => {
                self.gather(meeting, |all| present(all, who)).map(|_| Vec::new())
            }
            MeetingOrder::Pin { who } => self.gather(meeting, |all| pin(all, who.as_deref())),
            MeetingOrder::Remove { who } => self.gather(meeting, |all| remove(all, who)),
            MeetingOrder::Show { camera: Some(_), who: Some(_) } => Err(Problem::bad_request(
                text!("camera 和 who 只能给一个", "give a camera or a person, not both"),
            )),
            MeetingOrder::Show { camera: Some(camera), .. } => {
                let (picture, name) = self.lanes.camera(camera).ok_or_else(|| {
                    Problem::bad_request(text!(
                        "没有摄像头或单兵 {camera}；请核对编号",
                        "there is no camera or field unit {camera}; check its id"
                    ))
                })?;
                show(meeting, Some(picture), [&name, ""], &self.directory())
            }
            MeetingOrder::Show { who: Some(who), .. } => {
                self.gather(meeting, |all| show_screen(all, who))
            }
            MeetingOrder::Show { .. } => show(meeting, None, ["", ""], &self.directory()),
            MeetingOrder::End {} => {
                // A half that is cut off from the root ends only its own conference.
                let has_root =
                    self.view(meeting.id()).is_some_and(|view| !view.missing.contains(&view.root));
                let rooms = self.rooms();
                let room = rooms.get(&meeting.id());
                let room = room.filter(|_| has_root && meeting.record.ended.is_none());
                Ok(Vec::from_iter(room.map(|room| ending(room, &self.directory()))))
            }
        }
    }
}
