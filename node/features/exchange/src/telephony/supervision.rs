//! A dispatcher who dials a supervision code is answered here: he listens to a call, speaks into
//! it, takes it over or releases it, and changes between these by a key. Each is judged by the
//! directory's table and written down first, also when it is refused.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{sleep, timeout};
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_media::call::{CallState, CallView, Declined, Exchange, TransferTarget};
use weir_media::ivr::{self, IvrCall, IvrEvent, IvrSession};
use weir_media::recording::JoinedConversation;
use weir_media::rtp::relay::{Music, Side, SupervisorHearers};
use weir_model::bilingual::{halves, is_glued};
use weir_model::both;
use weir_model::directory::{Codec, StarCode, SupervisionGrant, SupervisionVerb};
use weir_model::id::CallId;

use crate::records::supervision::SupervisionEvent;

/// An order does not wait longer for its sentence; a tone stands in.
const SENTENCE_TIMEOUT: Duration = Duration::from_secs(2);
/// For the supervisor's own call to count as answered.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
const ANSWER_POLL_INTERVAL: Duration = Duration::from_millis(10);
const NOBODY_TALKS: &str =
    both!("该号码现在没有通话，请直接拨打", "nobody talks at this number now; call it directly");
const OWN_CALL: &str = both!("这是您自己的通话", "this is your own call");
const UNRECORDED: &str = both!(
    "日志无法写入，现在不能监听；请检查磁盘",
    "nobody listens while the journal cannot be written; check the disk"
);

fn announcement(verb: SupervisionVerb) -> &'static str {
    match verb {
        SupervisionVerb::Listen => "调度员正在监听。A dispatcher is listening.",
        SupervisionVerb::Whisper | SupervisionVerb::BargeIn => "调度员插话。A dispatcher joins.",
        SupervisionVerb::TakeOver => "调度员接管通话。A dispatcher takes over.",
        SupervisionVerb::Release => "调度员强拆通话。A dispatcher ends this call.",
    }
}

async fn sentence(sites: &Sites, sounds: &Arc<Sounds>, text: &str) -> Music {
    let agreed = sites.agreed.borrow().state.clone();
    let spoken = timeout(SENTENCE_TIMEOUT, sounds.sentence(&agreed, text.to_owned())).await;
    spoken.ok().flatten().unwrap_or_else(ivr::beep)
}

/// Tells these sides of a call. If the call ends for one of them, returns when they have heard it.
pub(crate) async fn announce(
    exchange: &Exchange,
    sites: &Sites,
    sounds: &Arc<Sounds>,
    verb: SupervisionVerb,
    call: CallId,
    told: Vec<Side>,
) {
    let ends = matches!(verb, SupervisionVerb::TakeOver | SupervisionVerb::Release);
    if let Some(clip) = sentence(sites, sounds, announcement(verb)).await.get(&Codec::Pcma) {
        exchange.notify(call, told, clip.clone());
        sleep(Duration::from_millis(if ends { clip.ms.into() } else { 0 })).await;
    }
}

fn declined(code: u16, reason: &str) -> Declined {
    Declined { code, reason: reason.into() }
}

/// One supervisor's call.
pub(crate) struct SupervisorCall {
    pub(crate) exchange: Exchange,
    pub(crate) records: Records,
    pub(crate) sites: Sites,
    pub(crate) sounds: Arc<Sounds>,
    pub(crate) own_call: CallId,
    /// The supervisor's number, and the one that is meant.
    pub(crate) from: String,
    pub(crate) target: String,
}

impl SupervisorCall {
    pub(crate) async fn answer(self, verb: SupervisionVerb, call: IvrCall) {
        let talk = self.talk();
        let judged = async {
            let (talk, grant) = self.judge(verb, talk.as_ref()).await?;
            let stays = !matches!(verb, SupervisionVerb::TakeOver | SupervisionVerb::Release);
            let line = if stays { Some(self.exchange.supervise(talk.id).await?) } else { None };
            self.note_use(verb, talk, grant).await?;
            Ok((talk, grant, line))
        };
        let (talk, grant, line) = match judged.await {
            Ok(judged) => judged,
            Err(Declined { code, reason }) => return call.refuse(code, &reason),
        };
        let Some(mut session) = call.answer() else { return };
        let (sound, hearers) = line.map(|line| (line.sound, line.hearers)).unzip();
        session.join(sound);
        let (hearers, mut next) = (hearers.unwrap_or_default(), Some((verb, grant)));
        loop {
            if let Some(allowed) = next.take()
                && !self.carry_out(&mut session, allowed, talk, &hearers).await
            {
                return;
            }
            let IvrEvent::Key(key) = session.converse().await else { return };
            let Some(verb) = SupervisionVerb::of_key(key) else { continue };
            let judged = async {
                let (talk, grant) = self.judge(verb, Some(talk)).await?;
                self.note_use(verb, talk, grant).await.map(|()| grant)
            };
            match session.wait_for(judged).await {
                Some(Ok(grant)) => next = Some((verb, grant)),
                Some(Err(declined)) => self.say(&mut session, &declined.reason).await,
                None => return,
            }
        }
    }

    /// The call in which the number talks; one that it has not put on hold comes first.
    fn talk(&self) -> Option<CallView> {
        let is_it = |call: &CallView| {
            call.by.as_deref().is_some_and(|by| {
                StarCode::read(by).is_none() && (call.from == self.target || by == self.target)
            })
        };
        let calls = self.exchange.calls().into_iter().filter(is_it);
        calls.min_by_key(|call| call.state == CallState::Held)
    }

    /// Who may not do this at all does not learn whether the number talks.
    async fn judge<'t>(
        &self,
        verb: SupervisionVerb,
        talk: Option<&'t CallView>,
    ) -> Result<(&'t CallView, SupervisionGrant), Declined> {
        let directory = self.sites.agreed.borrow().state.directory.clone();
        let person = directory.person_at(&self.from);
        let parties = talk.iter().flat_map(|talk| [Some(&*talk.from), talk.by.as_deref()]);
        let parties: Vec<&str> = parties.flatten().collect();
        if parties.contains(&&*self.from) {
            return Err(declined(486, OWN_CALL));
        }
        match directory.may_supervise(person, verb, &self.sites.own, &parties) {
            Ok(grant) => Ok((talk.ok_or_else(|| declined(404, NOBODY_TALKS))?, grant)),
            Err(why) => {
                self.write(SupervisionEvent::Refused { verb }, talk).await;
                Err(declined(403, &why.to_string()))
            }
        }
    }

    async fn write(&self, event: SupervisionEvent, talk: Option<&CallView>) -> bool {
        let directory = self.sites.agreed.borrow().state.directory.clone();
        let who = directory.person_at(&self.from).map(|person| person.id.clone());
        let change = event.change(&self.from, &self.target, talk.map(|talk| talk.conversation));
        self.records.write_or_log(change.by(who)).await
    }

    /// A failed disk stops no order, but nobody listens unseen.
    async fn note_use(
        &self,
        verb: SupervisionVerb,
        talk: &CallView,
        grant: SupervisionGrant,
    ) -> Result<(), Declined> {
        let used = SupervisionEvent::Used { verb, announced: grant.is_announced };
        let is_unseen = !self.write(used, Some(talk)).await && !grant.is_announced;
        match is_unseen && matches!(verb, SupervisionVerb::Listen | SupervisionVerb::Whisper) {
            true => Err(declined(503, UNRECORDED)),
            false => Ok(()),
        }
    }

    /// Whether the supervisor stays in the call.
    async fn carry_out(
        &self,
        session: &mut IvrSession,
        (verb, grant): (SupervisionVerb, SupervisionGrant),
        talk: &CallView,
        hearers: &SupervisorHearers,
    ) -> bool {
        let meant = if talk.from == self.target { Side::A } else { Side::B };
        let told = match verb {
            SupervisionVerb::Whisper => vec![meant],
            _ => vec![Side::A, Side::B],
        };
        let speaks = matches!(verb, SupervisionVerb::Whisper | SupervisionVerb::BargeIn);
        let is_recorded = self.exchange.call(talk.id).is_some_and(|now| now.recorded);
        let is_whisper = verb == SupervisionVerb::Whisper;
        let joined = JoinedConversation { conversation: talk.conversation, is_whisper };
        self.exchange.record_caller_in(self.own_call, (speaks && is_recorded).then_some(joined));
        for side in [Side::A, Side::B] {
            hearers.set(side, speaks && told.contains(&side));
        }
        let ends = matches!(verb, SupervisionVerb::TakeOver | SupervisionVerb::Release);
        let announced = announce(&self.exchange, &self.sites, &self.sounds, verb, talk.id, told);
        // Who has ordered a release need not stay for it.
        let has_left = grant.is_announced && session.wait_for(announced).await.is_none();
        match verb {
            SupervisionVerb::Release => self.release(session, talk).await,
            SupervisionVerb::TakeOver if !has_left => self.take_over(session, talk).await,
            _ => {}
        }
        !ends && !has_left
    }

    async fn release(&self, session: &mut IvrSession, talk: &CallView) {
        let directory = self.sites.agreed.borrow().state.directory.clone();
        self.exchange.end(talk.id, directory.person_at(&self.from).map(|person| person.id.clone()));
        self.say(session, both!("通话已强拆", "the call is released")).await;
    }

    async fn take_over(&self, session: &mut IvrSession, talk: &CallView) {
        let taken = async {
            let is_answered =
                || self.exchange.call(self.own_call).is_none_or(|own| own.by.is_some());
            let answered = async {
                while !is_answered() {
                    sleep(ANSWER_POLL_INTERVAL).await;
                }
            };
            let _late = timeout(ANSWER_TIMEOUT, answered).await;
            let place = TransferTarget::InPlaceOf(talk.id, self.target.clone());
            self.exchange.transfer(self.own_call, &self.from, place).await
        };
        if let Some(Err(declined)) = session.wait_for(taken).await {
            self.say(session, &declined.reason).await;
        }
    }

    /// `words`: Chinese and English, as they are shown.
    async fn say(&self, session: &mut IvrSession, words: &str) {
        let (zh, en) = halves(words);
        let text = if is_glued(words) { format!("{zh}。{en}") } else { words.to_owned() };
        if let Some(spoken) = session.wait_for(sentence(&self.sites, &self.sounds, &text)).await {
            session.play_until_key(&spoken).await;
        }
    }
}
