//! The call of a live broadcast, at the speaker's site and at each other one. Nothing sounds before
//! the first word, so a wrong number or a stray key disturbs no village.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_media::audio::LiveFeed;
use weir_media::call::{Declined, Exchange};
use weir_media::ivr::{self, IvrCall, IvrSession};
use weir_media::leg::Dialler;
use weir_media::paging::RemoteVoice;
use weir_media::recording::{CallRecorder, JoinedConversation, RecordingSubject};
use weir_media::rtp::mixer::{LocalParticipant, MixerFrame};
use weir_media::{LIVE_MAX_MS, VoiceFrame, is_quiet};
use weir_model::both;
use weir_model::directory::{Level, Sound, StarCode};
use weir_model::id::{ConversationId, PersonId};

use super::feeds::voice_key;
use super::selection::{Selection, SitePart};
use super::{Broadcasts, START_TIMEOUT};

const LIVE_DURATION_MAX: Duration = Duration::from_millis(LIVE_MAX_MS as u64);
/// Loudspeakers may lag behind the speaker, and those that are dialled much more.
const RUN_DURATION_MAX: Duration = LIVE_DURATION_MAX.saturating_mul(4);
const FIRST_WORD_TIMEOUT: Duration = Duration::from_secs(15);
/// Loud frames in a row that are a word and no click, and frames that are kept from before it.
const WORD_FRAMES: usize = 3;
const BEFORE_WORD_FRAMES: usize = 12;
const FRAMES_WAITING_MAX: usize = 64;

const NOBODYS: &str = both!(
    "本话机不属于任何人，不能喊话；请用本人的话机或控制台",
    "this telephone is nobody's and pages no zone; use your own, or the console"
);
const STALE: &str = both!(
    "所选广播区已失效，请重新按下喊话",
    "this choice of zones has expired; press the key again"
);
const UNHEARD: &str = "没有听到声音，未广播，请检查话筒。Nothing was heard, so nothing was paged.";
const NOT_PLAYING: &str =
    "喇叭没有在播放，喊话已结束。No loudspeaker is playing. The page has ended.";
const TOO_LONG: &str = "已到时限，喊话结束。Time is up. The page has ended.";

/// One call that the node answers for a live broadcast.
pub(crate) struct BroadcastCall {
    pub(crate) broadcasts: Broadcasts,
    pub(crate) exchange: Exchange,
    pub(crate) dialler: Dialler,
    pub(crate) recorder: CallRecorder,
    pub(crate) sites: Sites,
    pub(crate) sounds: Arc<Sounds>,
    pub(crate) tasks: TaskTracker,
}

/// What the caller says, until the session ends or lets go of it.
struct Microphone {
    frames: mpsc::Receiver<MixerFrame>,
    /// The caller hears nothing, and the session ends its part when this is dropped.
    _earpiece: mpsc::Sender<MixerFrame>,
}

impl Microphone {
    fn open(session: &mut IvrSession) -> Self {
        let ((to_room, frames), (_earpiece, from_room)) =
            (mpsc::channel(FRAMES_WAITING_MAX), mpsc::channel(1));
        session.join(Some(LocalParticipant { to_room, from_room }));
        Self { frames, _earpiece }
    }

    async fn next(&mut self) -> Option<VoiceFrame> {
        self.frames.recv().await?.samples()
    }

    /// The start of the first word, and a little before it.
    async fn first_word(&mut self) -> Option<VecDeque<VoiceFrame>> {
        let (mut last, mut loud) = (VecDeque::new(), 0);
        while loud < WORD_FRAMES {
            let frame = self.next().await?;
            loud = if is_quiet(&frame) { 0 } else { loud + 1 };
            last.push_back(frame);
            last.drain(..last.len().saturating_sub(BEFORE_WORD_FRAMES));
        }
        Some(last)
    }

    async fn feed(mut self, feeds: &[LiveFeed]) {
        while let Some(frame) = self.next().await {
            feeds.iter().for_each(|feed| feed.push(frame));
        }
        feeds.iter().for_each(LiveFeed::end);
    }
}

impl BroadcastCall {
    pub(crate) async fn answer(self, code: StarCode, call: IvrCall) {
        let agreed = self.sites.agreed.borrow().state.clone();
        let Some(who) = agreed.directory.person_at(&call.from).map(|person| &person.id) else {
            return call.refuse(403, NOBODYS);
        };
        let declined = |reason: String| Declined { code: 403, reason };
        let selection = match code {
            StarCode::PageVoice(key) => return self.take_voice(&key, who, call).await,
            StarCode::PageSelection(key) => {
                self.broadcasts.selections.take(&key, who).ok_or_else(|| declined(STALE.into()))
            }
            StarCode::PageZones(zones) => {
                Selection::new(&agreed, who, &zones, (Sound::Live, 1, Level::Yellow))
                    .map_err(|error| declined(error.to_string()))
            }
            _ => return,
        };
        match selection {
            Ok(selection) => self.speak(selection, call).await,
            Err(Declined { code, reason }) => call.refuse(code, &reason),
        }
    }

    async fn speak(&self, selection: Selection, call: IvrCall) {
        let (id, from) = (call.call, call.from.clone());
        let conversation = self.exchange.call(id).map_or(id.into(), |view| view.conversation);
        let Some(mut session) = call.answer() else { return };
        let named = selection.zones.iter().map(ToString::to_string).chain([from.clone()]).collect();
        if self.recorder.rules.wants(&RecordingSubject { named, ..RecordingSubject::default() }) {
            self.exchange
                .record_caller_in(id, Some(JoinedConversation { conversation, is_whisper: false }));
        }
        let mut microphone = Microphone::open(&mut session);
        session.play_meanwhile(&ivr::beep());
        let word = session.wait_for(timeout(FIRST_WORD_TIMEOUT, microphone.first_word())).await;
        let Some(Ok(Some(word))) = word else { return self.say(session, UNHEARD).await };
        let is_own = |part: &SitePart| part.site == self.sites.own;
        let feed = |part| if is_own(part) { LiveFeed::with_chime() } else { LiveFeed::default() };
        let feeds: Vec<LiveFeed> = selection.parts.iter().map(feed).collect();
        feeds.iter().for_each(|feed| word.iter().for_each(|frame| feed.push(*frame)));
        let all_over = CancellationToken::new();
        let sites = async {
            let parts = selection.parts.iter().zip(&feeds);
            join_all(parts.map(|(part, feed)| {
                self.play_at(part, feed, &selection.who, from.as_str(), conversation)
            }))
            .await;
            all_over.cancel();
        };
        let speaking = async {
            let ended = session.wait_for(timeout(LIVE_DURATION_MAX, all_over.cancelled())).await;
            session.join(None);
            self.say(session, if matches!(ended, Some(Ok(()))) { NOT_PLAYING } else { TOO_LONG })
                .await;
        };
        tokio::join!(speaking, microphone.feed(&feeds), sites);
    }

    /// Returns when nothing of it plays at that site any more.
    async fn play_at(
        &self,
        part: &SitePart,
        feed: &LiveFeed,
        who: &PersonId,
        from: &str,
        conversation: ConversationId,
    ) -> Option<()> {
        let (key, ordered) = (voice_key(part.intent.0), self.broadcasts.order(who, part));
        if part.site == self.sites.own {
            let _offered = self.broadcasts.feeds.offer(&key, feed)?;
            ordered.await?;
            return self.run_ended(&key).await;
        }
        let voice = RemoteVoice {
            site: part.site.clone(),
            to: StarCode::PageVoice(key).page_number()?,
            from: from.to_owned(),
            conversation,
            is_emergency: part.broadcast.level() == Level::Red,
            feed: feed.clone(),
        };
        // Without its voice the order still tells every console that this site heard nothing.
        tokio::join!(ordered, voice.send(&self.dialler, &self.tasks)).1
    }

    /// Another site brings the voice. It is played only for a run that the same person ordered.
    async fn take_voice(&self, key: &str, who: &PersonId, call: IvrCall) {
        let Some(mut session) = call.answer() else { return };
        let (microphone, feed) = (Microphone::open(&mut session), LiveFeed::with_chime());
        let is_over = CancellationToken::new();
        let run = async {
            let _over = is_over.clone().drop_guard();
            let run = self.broadcasts.run(key, START_TIMEOUT, |_| true).await?;
            run.launches.iter().find(|(_, by)| by == who)?;
            let _offered = self.broadcasts.feeds.offer(key, &feed)?;
            self.run_ended(key).await
        };
        let listening = async {
            session.wait_for(is_over.cancelled()).await;
            drop(session);
        };
        tokio::join!(listening, microphone.feed(std::slice::from_ref(&feed)), run);
    }

    async fn run_ended(&self, key: &str) -> Option<()> {
        self.broadcasts.run(key, RUN_DURATION_MAX, |run| run.ended.is_some()).await.map(drop)
    }

    /// And hangs up.
    async fn say(&self, mut session: IvrSession, text: &str) {
        if session.has_hung_up() {
            return;
        }
        let agreed = self.sites.agreed.borrow().state.clone();
        if let Some(spoken) = session.wait_for(self.sounds.sentence(&agreed, text.into())).await {
            session.play_until_key(&spoken.unwrap_or_else(ivr::beep)).await;
        }
    }
}
