//! What calls and conferences are told when they ask whether to record. Each site also goes by the
//! policies of the others that take part, so that both begin at once, whatever lies between.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use futures_util::future::BoxFuture;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_core::sounds::Sounds;
use weir_media::recording::{CallRecorder, RecordingRules, RecordingSubject};
use weir_media::rtp::relay::Music;
use weir_model::directory::{RecordingNotice, StarCode};
use weir_model::format::{SEALED_LEVEL, THIRD_LEVEL};

use super::Recordings;

const SENTENCE: &str = "本次通话将被录音。This call is recorded.";

struct SiteRecordingRules {
    recordings: Arc<Recordings>,
    sounds: Arc<Sounds>,
}

impl RecordingRules for SiteRecordingRules {
    fn wants(&self, subject: &RecordingSubject) -> bool {
        let Recordings { records, sites, .. } = &*self.recordings;
        let (directory, modes) = (self.recordings.directory(), records.emergency_modes());
        let by_default = sites.agreed.borrow().state.records_by_default;
        // What a supervisor says is recorded with the call that he joins, and whispers are marked.
        let supervises =
            |one: &String| matches!(StarCode::read(one), Some(StarCode::Supervise(..)));
        let is_dispatch = subject.emergency
            || (subject.is_call
                && !subject.named.iter().any(supervises)
                && subject.named.iter().any(|one| directory.is_dispatch_number(one)));
        subject.sites.iter().chain([&sites.own]).any(|site| {
            let policy = directory.recording_policy(site).unwrap_or_default();
            modes.borrow().contains_key(site)
                || (is_dispatch && policy.records_dispatch(by_default))
                || (policy.emergency && subject.emergency)
                || policy.covers(&directory, site, &subject.named)
        })
    }

    fn by_key(&self) -> bool {
        self.recordings.policy(&self.recordings.sites.own).by_key
    }

    fn can_record(&self) -> bool {
        self.recordings.sites.agreed.borrow().state.level() >= SEALED_LEVEL
            && self.recordings.has_room.load(Ordering::Relaxed)
    }

    fn can_ask_conference_sites(&self) -> bool {
        self.recordings.sites.agreed.borrow().state.level() >= THIRD_LEVEL
    }

    fn notice(&self) -> RecordingNotice {
        self.recordings.policy(&self.recordings.sites.own).notice
    }

    fn sentence(&self) -> BoxFuture<'static, Option<Music>> {
        let (sounds, agreed) =
            (self.sounds.clone(), self.recordings.sites.agreed.borrow().state.clone());
        Box::pin(async move { sounds.sentence(&agreed, SENTENCE.into()).await })
    }
}

/// What calls and conferences are given.
pub fn recorder(
    recordings: &Arc<Recordings>,
    sounds: &Arc<Sounds>,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> CallRecorder {
    let (changed, changes) = watch::channel(());
    let rules = SiteRecordingRules { recordings: recordings.clone(), sounds: sounds.clone() };
    let (mut modes, mut agreed) =
        (recordings.records.emergency_modes(), recordings.sites.agreed.clone());
    tasks.spawn(stop.clone().run_until_cancelled_owned(async move {
        loop {
            let version = agreed.borrow().state.directory.version;
            tokio::select! {
                Ok(()) = modes.changed() => {}
                true = async {
                    agreed.wait_for(|view| view.state.directory.version != version).await.is_ok()
                } => {}
                else => return,
            }
            changed.send_replace(());
        }
    }));
    CallRecorder { rules: Arc::new(rules), parts: recordings.new_parts.clone(), changes }
}
