//! A conference that is recorded: a part for each person who is in it at this site. Once it is
//! wanted it stays so. Whoever comes in hears the site's notice, and so do all others.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Semaphore;
use weir_media_rules::conference::LegId;
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::id::ConferenceId;

use super::task::ConferenceTask;
use crate::audio::{FRAME_BYTES, FRAME_MS};
use crate::recording::{ActivePart, CallRecorder, NewPart, PartyText, RecordingSubject};
use crate::rtp::mixer::{MixerFrame, ParticipantKind};

const FRAME_DURATION: Duration = Duration::from_millis(FRAME_MS as u64);

/// See the module.
#[derive(Debug)]
pub(super) struct ConferenceRecording {
    is_wanted: bool,
    parts: BTreeMap<LegId, ActivePart>,
    /// One notice at a time.
    speaker: Arc<Semaphore>,
}

impl Default for ConferenceRecording {
    fn default() -> Self {
        Self { is_wanted: false, parts: BTreeMap::new(), speaker: Arc::new(Semaphore::new(1)) }
    }
}

impl ConferenceTask {
    fn recording_subject(&self) -> RecordingSubject {
        let members = self.focus.members();
        let numbers = self.leg_members.keys().filter_map(|leg| self.legs.get(*leg));
        let numbers = numbers.map(|leg| leg.number.clone()).chain([self.about.number.clone()]);
        let named = members.iter().map(|member| member.who.clone()).chain(numbers).collect();
        let sites = self.focus.sites().cloned().collect();
        RecordingSubject { named, sites, ..RecordingSubject::default() }
    }

    pub(super) fn update_recording(&mut self) {
        let Some(recorder) = self.recorder.clone() else { return };
        self.recording.is_wanted =
            self.recording.is_wanted || recorder.rules.wants(&self.recording_subject());
        if !self.recording.is_wanted {
            return;
        }
        let seated = |leg: &LegId| self.legs.get(*leg).filter(|leg| leg.sits());
        self.recording.parts.retain(|leg, _| seated(leg).is_some());
        let before = self.recording.parts.len();
        for (id, leg) in self.leg_members.keys().filter_map(|id| Some((*id, seated(id)?))) {
            let input = &leg.input.mixer_input;
            if !self.recording.parts.contains_key(&id)
                && let Some(part) = recorder.begin(NewPart {
                    conversation: ConferenceId(self.about.room).into(),
                    from: self.about.from.clone(),
                    dialled: self.about.number.clone(),
                    parties: vec![PartyText { number: leg.number.clone(), name: String::new() }],
                    sites: vec![self.about.root.clone()],
                    is_of_conference: true,
                    is_whisper: false,
                })
            {
                input.tap(Some(part.tap(0)));
                self.recording.parts.insert(id, part);
            }
            if let Some(part) = self.recording.parts.get(&id) {
                part.set_held(0, leg.is_on_hold || input.is_muted());
            }
        }
        if self.recording.parts.len() > before {
            self.play_notice(&recorder);
        }
    }

    pub(super) fn end_recording(&mut self) {
        self.recording.parts.clear();
    }

    fn play_notice(&mut self, recorder: &CallRecorder) {
        let Ok(alone) = self.recording.speaker.clone().try_acquire_owned() else { return };
        let Some(notice) = recorder.notice(false) else { return };
        let tag = self.tag();
        let Ok((input, line)) = self.room.add_local(tag, ParticipantKind::Person, None) else {
            return;
        };
        self.conferences.tasks.spawn(async move {
            let (_alone, _input) = (alone, input);
            let Some(clip) = notice.await else { return };
            let mut frames = tokio::time::interval(FRAME_DURATION);
            for frame in clip.payload.as_chunks::<FRAME_BYTES>().0 {
                frames.tick().await;
                // A room that is behind loses a frame.
                let _ = line.to_room.try_send(MixerFrame::Coded(PayloadKind::Pcma, *frame));
            }
        });
    }
}
