//! The voice of a plan's step `pa.live`. Its zones share one call to the speaker, which ends with
//! the last of them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use tokio::sync::OnceCell;
use tokio_util::sync::{CancellationToken, DropGuard};
use weir_core::sounds::Sounds;
use weir_dispatch::plan::LiveSpeaker;
use weir_exchange::talk::Talk;
use weir_media::audio::LiveFeed;
use weir_media::talk::{LiveSpeakerFailure, TalkDial};
use weir_model::directory::{Codec, Directory};
use weir_model::id::{ActivationId, ConversationId, StepId};
use weir_model::journal::{EffectKey, Target};
use weir_model::{both, text};

const PROMPT: &str = "请在提示音后喊话，挂机结束。Speak to the loudspeakers after the tone.";
const NO_SPEAKER: &str = both!(
    "启动预案的人没有话机，未喊话；请在步骤中写明 speaker",
    "whoever started the plan has no telephone, so nothing was paged; name a `speaker` in the step"
);

/// One step's call.
pub(crate) struct SharedSpeaker {
    feed: OnceCell<Result<LiveFeed, String>>,
    hang_up: CancellationToken,
    _guard: DropGuard,
}

type StepAttempt = (ActivationId, StepId, u16);

/// Clones share the same state.
#[derive(Clone)]
pub(crate) struct LiveSpeakers {
    pub(crate) talk: Arc<Talk>,
    pub(crate) sounds: Arc<Sounds>,
    pub(crate) calls: Arc<Mutex<BTreeMap<StepAttempt, Weak<SharedSpeaker>>>>,
}

fn number(directory: &Directory, speaker: &LiveSpeaker) -> Option<String> {
    let of_person = || {
        let person = directory.people.get(speaker.person.as_ref()?)?;
        let owned =
            directory.extensions.values().find(|one| one.owner.as_ref() == Some(&person.id));
        let own = person.contacts.extension.as_ref().or(owned.map(|one| &one.number));
        // Not his mobile: its mailbox could answer, and would be heard in the zones.
        own.map(ToString::to_string)
    };
    speaker.number.as_ref().map(ToString::to_string).or_else(of_person)
}

impl LiveSpeakers {
    /// To be held as long as the zone plays.
    pub(crate) fn join(&self, key: &EffectKey) -> Arc<SharedSpeaker> {
        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        calls.retain(|_, call| call.strong_count() > 0);
        let known = calls.entry((key.activation, key.step.clone(), key.attempt)).or_default();
        known.upgrade().unwrap_or_else(|| {
            let hang_up = CancellationToken::new();
            let _guard = hang_up.clone().drop_guard();
            let call = Arc::new(SharedSpeaker { feed: OnceCell::new(), hang_up, _guard });
            *known = Arc::downgrade(&call);
            call
        })
    }

    /// Returns with his first word, or with why there is none.
    pub(crate) async fn feed(
        &self,
        call: &SharedSpeaker,
        key: &EffectKey,
        speaker: &LiveSpeaker,
    ) -> Result<LiveFeed, String> {
        call.feed.get_or_init(|| self.ring(key, speaker, call.hang_up.clone())).await.clone()
    }

    async fn ring(
        &self,
        key: &EffectKey,
        speaker: &LiveSpeaker,
        hang_up: CancellationToken,
    ) -> Result<LiveFeed, String> {
        let (talk, agreed) = (&self.talk, self.talk.sites.agreed.borrow().state.clone());
        let (directory, own) = (&agreed.directory, &talk.sites.own);
        let number = number(directory, speaker).ok_or(NO_SPEAKER)?;
        // He is shown the zone, but another site takes calls only from a telephone of this one.
        let mut here = directory.extensions.values().filter(|one| one.site == *own);
        let from = directory.duty_desk(own).or_else(|| here.next().map(|one| one.number.clone()));
        let dials = talk.dials(directory, &number);
        let from = from.filter(|_| dials.iter().any(|dial| dial.at.is_some())).map(String::from);
        let zone = match &key.target {
            Target::Zone(zone) => zone.to_string(),
            other => other.to_string(),
        };
        let order = TalkDial {
            dials,
            from: from.unwrap_or(zone),
            from_name: "实时喊话 live page".into(),
            ring_timeout: Duration::from_secs(speaker.ring_s.into()),
            is_intercom: false,
        };
        let prompt =
            [self.sounds.sentence(&agreed, PROMPT.into()).await, Some(weir_media::ivr::beep())];
        let prompt: Vec<_> =
            prompt.iter().flatten().filter_map(|one| one.get(&Codec::Pcma).cloned()).collect();
        talk.thread
            .ring_speaker(&order, ConversationId(key.activation.0), &prompt, hang_up)
            .await
            .map_err(|failure| {
                match failure {
            LiveSpeakerFailure::NotReached(_) => text!(
                "喊话人 {number} 未接听，未播出；请重试，或改用文字广播",
                "the speaker {number} did not answer, and nothing was played; try again, or type \
                 it"
            )
            .to_string(),
            LiveSpeakerFailure::SaidNothing => text!(
                "没有听到 {number} 讲话，未播出；请检查话筒后重试",
                "nothing was heard from {number}, and nothing was played; check the microphone \
                 and try again"
            )
            .to_string(),
        }
            })
    }
}
