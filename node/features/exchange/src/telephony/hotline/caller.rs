//! One caller, from the node's answer until somebody else has him or he hangs up: through menus and
//! queues, and on to other numbers. Whoever reaches nobody is told so.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use weir_media::call::{CallView, TransferTarget};
use weir_media::ivr::{IvrCall, IvrEvent, IvrSession};
use weir_media::queue::CallerFate;
use weir_media::rtp::relay::Music;
use weir_model::id::{CallId, ConversationId};

use super::{Hotline, now_ms};

/// Menus and queues that one call goes through.
const STOPS_MAX: usize = 16;
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// For a call to show that is being answered, or connected anew.
const FIND_TIMEOUT: Duration = Duration::from_secs(3);
/// Longer than anybody is rung.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(200);
pub(crate) const NOBODY: &str =
    "现在无人接听，请稍后再拨。Nobody can take your call now. Please call again later.";

/// Where a caller stands: with this another node goes on.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct CallerProgress {
    pub(crate) conversation: ConversationId,
    /// The queue or menu that he is in.
    pub(crate) at: String,
    /// The queue whose place he holds, and since when.
    pub(crate) place: Option<(String, u64)>,
    pub(crate) skill: Option<String>,
    pub(crate) typed: String,
    /// Where he has been.
    pub(crate) visited: BTreeSet<String>,
}

/// His call at the exchange, which changes its id whenever he is connected anew.
#[derive(Clone)]
pub(crate) struct CallFinder {
    pub(crate) hotline: Arc<Hotline>,
    conversation: ConversationId,
    /// That the node has answered under.
    own: String,
}

impl CallFinder {
    fn now(&self) -> Option<CallView> {
        let mut calls = self.hotline.exchange.calls_in(self.conversation).into_iter();
        calls.find(|call| call.by.as_ref() == Some(&self.own))
    }

    pub(crate) async fn find(&self) -> Option<CallView> {
        let until = Instant::now() + FIND_TIMEOUT;
        while self.now().is_none() && Instant::now() < until {
            sleep(POLL_INTERVAL).await;
        }
        self.now()
    }

    /// He is being taken out of the call `old`. Whether somebody else has him; if not, he is back.
    async fn is_connected(&self, old: CallId) -> bool {
        let (until, mut has_left) = (Instant::now() + CONNECT_TIMEOUT, false);
        while Instant::now() < until {
            let calls = self.hotline.exchange.calls_in(self.conversation);
            let is_ours = |call: &&CallView| call.by.as_ref() == Some(&self.own);
            match calls.iter().find(is_ours) {
                Some(call) if has_left || call.id != old => return false,
                Some(_) => {}
                None if calls.iter().any(|call| call.by.is_some()) => return true,
                None => has_left = true,
            }
            sleep(POLL_INTERVAL).await;
        }
        false
    }
}

pub(crate) struct HotlineCaller {
    pub(crate) call: CallFinder,
    pub(crate) session: IvrSession,
    pub(crate) progress: CallerProgress,
    pub(crate) from: String,
    pub(crate) from_name: String,
    /// That he has come in by.
    pub(crate) line: Option<String>,
    pub(crate) music: Option<Music>,
    /// He was answered by another node, or another life of this one.
    pub(crate) is_resumed: bool,
}

/// How an attempt ends to give him to somebody else.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Handover {
    Connected,
    HungUp,
    /// He is still here.
    Failed,
}

pub(crate) async fn answer(hotline: Arc<Hotline>, call: IvrCall) {
    let resumed: Option<CallerProgress> =
        call.resume_state().and_then(|progress| serde_json::from_str(progress).ok());
    let is_resumed = resumed.is_some();
    let progress = resumed.unwrap_or_else(|| CallerProgress {
        conversation: hotline
            .exchange
            .call(call.call)
            .map_or(call.call.into(), |view| view.conversation),
        at: call.to.clone(),
        place: hotline.directory().queue(&call.to).map(|_| (call.to.clone(), now_ms())),
        ..CallerProgress::default()
    });
    let (from, from_name) = (call.from.clone(), call.from_name.clone());
    let finder = CallFinder { hotline, conversation: progress.conversation, own: call.to.clone() };
    let Some(session) = call.answer_resumably(serde_json::to_string(&progress).ok()) else {
        return;
    };
    HotlineCaller {
        call: finder,
        session,
        progress,
        from,
        from_name,
        line: None,
        music: None,
        is_resumed,
    }
    .run()
    .await;
}

impl HotlineCaller {
    async fn run(mut self) {
        for _ in 0..STOPS_MAX {
            let (directory, at) = (self.call.hotline.directory(), self.progress.at.clone());
            self.progress.visited.insert(at.clone());
            let next = match (directory.queue(&at), directory.menu(&at)) {
                (Some(queue), _) => self.wait_in(&at, &queue).await,
                (None, Some(menu)) => self.go_through(&menu).await,
                (None, None) => match self.send_on(&at).await {
                    Handover::Failed => break,
                    Handover::Connected | Handover::HungUp => None,
                },
            };
            // He has gone from the queue's menu, or has chosen something else there.
            let place = self.progress.place.as_ref().map(|(queue, _)| queue);
            if place != next.as_ref()
                && next.as_ref().is_none_or(|next| directory.menu(next).is_none())
            {
                let fate = match self.session.has_hung_up() {
                    true => CallerFate::Abandoned,
                    false => CallerFate::Overflowed,
                };
                self.leave(fate, Some(now_ms()), None);
            }
            let Some(next) = next else { return };
            (self.progress.at, self.is_resumed) = (next, false);
            self.save();
        }
        self.say_last(NOBODY).await;
    }

    pub(crate) fn save(&self) {
        self.session.set_resume_state(serde_json::to_string(&self.progress).unwrap_or_default());
        if let Some(call) = self.call.now() {
            self.call.hotline.exchange.save(call.id);
        }
    }

    /// To a number that the node does not answer itself.
    pub(crate) async fn send_on(&mut self, number: &str) -> Handover {
        let finder = self.call.clone();
        let sent = async {
            let (call, to) = (finder.find().await?, TransferTarget::Number(number.to_owned()));
            let sent = finder.hotline.exchange.transfer(call.id, &finder.own, to).await;
            let refused = |declined: weir_media::call::Declined| {
                let why = declined.reason;
                tracing::warn!(
                    number,
                    why,
                    "热线来话未能转出 / a hotline's caller was not sent on"
                );
            };
            sent.map_err(refused).ok().map(|()| call.id)
        };
        match self.session.wait_for(sent).await {
            None => Handover::HungUp,
            Some(None) => Handover::Failed,
            Some(Some(call)) => self.hand_over(call).await,
        }
    }

    /// The exchange has begun to connect him with somebody else.
    pub(crate) async fn hand_over(&mut self, call: CallId) -> Handover {
        match self.session.wait_for(self.call.is_connected(call)).await {
            Some(true) => Handover::Connected,
            Some(false) => Handover::Failed,
            None => Handover::HungUp,
        }
    }

    /// The call ends after it.
    pub(crate) async fn say_last(&mut self, text: &str) {
        self.session.set_music(None);
        say(&self.call.hotline, &mut self.session, text).await;
    }
}

/// What cannot be spoken is left out. A key ends it.
pub(crate) async fn say(hotline: &Hotline, session: &mut IvrSession, text: &str) -> IvrEvent {
    let agreed = hotline.sites.agreed.borrow().state.clone();
    match session.wait_for(hotline.sounds.sentence(&agreed, text.to_owned())).await {
        Some(Some(sentence)) => session.play(&sentence).await,
        Some(None) => IvrEvent::Finished,
        None => IvrEvent::HungUp,
    }
}
