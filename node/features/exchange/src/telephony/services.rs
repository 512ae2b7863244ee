//! Telephones that dial a star code: what it says is done, and the caller hears that it was. It
//! refuses what the caller could not do by calling, so that nobody forwards a loudspeaker abroad.

use std::sync::Arc;

use tokio::sync::{Semaphore, mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Site;
use weir_consensus::store::AppliedView;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_media::call::{
    Announcer, CallerAuthentication, Declined, Origin, RoomCall, Router, RoutingDecision,
};
use weir_media::ivr::IvrCall;
use weir_media::leg::Dialler;
use weir_model::directory::{AgentChoice, ForwardWhen, StarCode};
use weir_model::id::Extension;
use weir_model::{both, text};

use super::activity::TelephoneActivity;
use super::answering::Answering;
use super::groundwork::INCOMING_CALLS_MAX;
use super::hot_desking::HotDesking;
use super::hotline::{CONFIRMATION_DELAY, choice_words};
use super::number_settings::{NumberSettingsTable, VoicemailMode};
use super::parts::TelephonyParts;
use super::voicemail::Voicemail;

/// Callers who are answered at once.
const ANSWERED_MAX: usize = 16;

const NO_CODE: &str =
    both!("没有这个功能码，请核对后重拨", "there is no such service code; check it and dial again");

#[derive(Clone)]
pub(crate) struct Services {
    settings: NumberSettingsTable,
    hot_desking: HotDesking,
    activity: TelephoneActivity,
    sites: Sites,
    sounds: Arc<Sounds>,
    agreed: watch::Receiver<Arc<AppliedView>>,
    router: Router,
    announcer: Announcer,
    /// For the journal, which opens later.
    notes: mpsc::Sender<String>,
    tasks: TaskTracker,
    stop: CancellationToken,
}

/// What was set, for the ear and for the journal.
pub(crate) fn forwarding_words(when: ForwardWhen, to: Option<&str>) -> (String, String) {
    let (zh, en) = match when {
        ForwardWhen::Always => ("来话全部", "All calls are"),
        ForwardWhen::Busy => ("遇忙时来话", "When busy, calls are"),
        ForwardWhen::NoAnswer => ("无人接听时来话", "Without an answer, calls are"),
    };
    match to {
        Some(to) => {
            (format!("{zh}转移到电话 {to}。"), format!("{en} forwarded to telephone {to}."))
        }
        None => (format!("{zh}不再转移。"), format!("{en} not forwarded any more.")),
    }
}

pub(crate) fn do_not_disturb_words(on: bool) -> (String, String) {
    match on {
        true => ("免打扰已开启。".into(), "Do not disturb is on.".into()),
        false => ("免打扰已关闭。".into(), "Do not disturb is off.".into()),
    }
}

pub(crate) fn voicemail_words(mode: VoicemailMode) -> (String, String) {
    let (zh, en) = match mode {
        VoicemailMode::Off => ("语音信箱已关闭。", "Voicemail is off."),
        VoicemailMode::On => ("语音信箱已开启。", "Voicemail is on."),
        VoicemailMode::Sms => (
            "语音信箱已开启，有留言时发短信。",
            "Voicemail is on, with a text message for each new one.",
        ),
    };
    (zh.into(), en.into())
}

fn declined(code: u16, reason: &str) -> Declined {
    Declined { code, reason: reason.into() }
}

fn starting() -> Declined {
    declined(503, both!("本节点正在启动，请稍后再试", "this node is starting; try again shortly"))
}

impl Services {
    /// Where callers are sent whom it answers. `notes`: for the journal.
    fn start(
        given: &TelephonyParts<'_>,
        settings: &NumberSettingsTable,
        activity: &TelephoneActivity,
        router: &Router,
        announcer: Announcer,
        notes: mpsc::Sender<String>,
    ) -> mpsc::Sender<RoomCall> {
        let (come, calls) = mpsc::channel(INCOMING_CALLS_MAX);
        let (tasks, stop) = (given.tasks.clone(), given.stop.child_token());
        let (settings, passwords, sites) =
            (settings.clone(), given.passwords.clone(), given.sites.clone());
        let services = Self {
            settings: settings.clone(),
            hot_desking: HotDesking::new(settings, passwords, sites.clone()),
            activity: activity.clone(),
            sites,
            sounds: given.sounds.clone(),
            agreed: given.agreed.clone(),
            router: router.clone(),
            announcer,
            notes,
            tasks,
            stop,
        };
        given.tasks.spawn(services.run(calls));
        come
    }

    async fn run(self, mut calls: mpsc::Receiver<RoomCall>) {
        let permits = Arc::new(Semaphore::new(ANSWERED_MAX));
        loop {
            let call = tokio::select! {
                biased;
                () = self.stop.cancelled() => return,
                call = calls.recv() => match call {
                    Some(call) => call,
                    None => return,
                },
            };
            let Ok(permit) = permits.clone().try_acquire_owned() else {
                let busy =
                    both!("本站繁忙，请稍后再拨", "this site is busy; dial again in a moment");
                self.tasks.spawn(async move { call.leg.refuse(503, busy).await });
                continue;
            };
            let services = self.clone();
            self.tasks.spawn(async move {
                let stop = services.stop.clone();
                let answered = stop.run_until_cancelled(services.answer(call)).await;
                drop((answered, permit));
            });
        }
    }

    async fn answer(&self, call: RoomCall) {
        let words = match self.carry_out(&call.from, &call.number).await {
            Ok(words) => words,
            Err(Declined { code, reason }) => {
                let dialled = StarCode::without_secret(&call.number);
                tracing::info!(from = call.from, dialled, why = reason, "no service");
                return call.leg.refuse(code, &reason).await;
            }
        };
        let agreed = self.agreed.borrow().state.clone();
        let (zh, en) = words;
        match self.sounds.sentence(&agreed, format!("{zh}{en}")).await {
            Some(clips) => self.announcer.announce(call, &clips).await,
            // It is done all the same; the telephone shows it.
            None => call.leg.refuse(480, &text!("{zh}", "{en}")).await,
        }
    }

    async fn carry_out(&self, from: &str, dialled: &str) -> Result<(String, String), Declined> {
        let unknown = || declined(404, NO_CODE);
        let number: Extension = from.parse().map_err(|_| unknown())?;
        let words = match StarCode::read(dialled).ok_or_else(unknown)? {
            StarCode::CallBack(wanted) => return self.call_back(from, wanted).await,
            StarCode::SignIn { number: user, code } => {
                self.hot_desking.sign_in(&number, &user, code).await?
            }
            StarCode::SignOut => self.hot_desking.sign_out(&number).await?,
            StarCode::SignInCode(code) => self.hot_desking.set_code(&number, code).await?,
            StarCode::Agent(choice) => self.choose(from, choice).await?,
            code => self.set(&number, code).await?,
        };
        // A full queue is in the log.
        if self
            .notes
            .try_send(text!(["{from}：", ("{zh}", "{en}")], zh = words.0, en = words.1).to_string())
            .is_err()
        {
            tracing::warn!(
                from,
                "日志繁忙，一次设置未能记录 / a setting found no room in the journal"
            );
        }
        Ok(words)
    }

    async fn choose(&self, from: &str, choice: AgentChoice) -> Result<(String, String), Declined> {
        let hotline = self.activity.hotline().ok_or_else(starting)?;
        let chosen = hotline.choose(from, choice, CONFIRMATION_DELAY).await;
        chosen.map_err(|error| declined(403, &error.to_string()))?;
        Ok(choice_words(choice))
    }

    async fn call_back(&self, from: &str, wanted: bool) -> Result<(String, String), Declined> {
        let exchange = self.activity.exchange().ok_or_else(starting)?;
        if !wanted {
            exchange.forget_call_back(from).await;
            return Ok(("回叫已取消。".into(), "You will not be called back.".into()));
        }
        let to = exchange.call_back(from).await?;
        Ok((
            format!("电话 {to} 空闲后将呼叫您。"),
            format!("You will be called when telephone {to} is free."),
        ))
    }

    async fn set(&self, number: &Extension, code: StarCode) -> Result<(String, String), Declined> {
        let before = self.settings.of(number.as_str());
        let (settings, words) = match code {
            StarCode::Forward(when, to) => {
                if let Some(to) = &to {
                    may_forward(&self.router, number.as_str(), to)?;
                }
                let words = forwarding_words(when, to.as_deref());
                let mut settings = before;
                settings.forward(when, to);
                (settings, words)
            }
            StarCode::DoNotDisturb(on) => {
                let on = on.unwrap_or(!before.do_not_disturb);
                let mut settings = before;
                settings.do_not_disturb = on;
                (settings, do_not_disturb_words(on))
            }
            StarCode::TakeMessages(on) => {
                let on = on.unwrap_or(before.voicemail == VoicemailMode::Off);
                let settings = before.turn_voicemail(on);
                let words = voicemail_words(settings.voicemail);
                (settings, words)
            }
            // The router has led them elsewhere.
            _ => return Err(declined(404, NO_CODE)),
        };
        let kept = self.settings.set(&self.sites, number, settings).await;
        kept.map_err(|error| declined(480, &error.to_string()))?;
        Ok(words)
    }
}

/// Service codes and mailboxes, which the node itself answers, what they leave for the journal,
/// and callers of queues and menus.
pub(crate) async fn start(
    given: &TelephonyParts<'_>,
    numbers: &NumberSettingsTable,
    activity: &TelephoneActivity,
    router: &Router,
    announcer: &Announcer,
    ivr_calls: mpsc::Receiver<IvrCall>,
    dialler: &Dialler,
) -> (Voicemail, mpsc::Sender<RoomCall>, mpsc::Receiver<String>, mpsc::Receiver<IvrCall>) {
    let (hotline, for_hotline) = mpsc::channel(INCOMING_CALLS_MAX);
    let (notes, told) = mpsc::channel(INCOMING_CALLS_MAX);
    if let Some(roaming) = activity.roaming().cloned() {
        given.tasks.spawn(given.stop.clone().run_until_cancelled_owned(roaming.run(notes.clone())));
    }
    let voicemail = Voicemail::start(given, numbers, &dialler.sip).await;
    let (sites, stop) = (given.sites.clone(), given.stop.clone());
    given.tasks.spawn(crate::telephony::owner_changes::follow(
        numbers.clone(),
        voicemail.clone(),
        sites,
        stop,
    ));
    let (mailboxes, for_mailboxes) = mpsc::channel(INCOMING_CALLS_MAX);
    voicemail.serve(given, for_mailboxes, notes.clone());
    let answering = Answering {
        mailboxes,
        hotline,
        activity: activity.clone(),
        records: given.records.clone(),
        broadcasts: given.broadcasts.clone(),
        readings: given.readings.clone(),
        dialler: dialler.clone(),
        recorder: given.recorder.clone(),
        sites: given.sites.clone(),
        sounds: given.sounds.clone(),
        tasks: given.tasks.clone(),
        stop: given.stop.child_token(),
    };
    given.tasks.spawn(answering.run(ivr_calls));
    (
        voicemail,
        Services::start(given, numbers, activity, router, announcer.clone(), notes),
        told,
        for_hotline,
    )
}

/// Whoever may not call a number does not have others called there.
pub(crate) fn may_forward(router: &Router, from: &str, to: &str) -> Result<(), Declined> {
    let proof = CallerAuthentication::Password;
    match router(Origin::Here { number: from, proof, caller_id: None }, to)? {
        RoutingDecision::Call { route, .. } if !route.emergency && !route.needs_rights() => Ok(()),
        _ => Err(Declined {
            code: 403,
            reason: text!(
                "来话只能转移到电话号码，不能转移到紧急号码或会商",
                "calls are forwarded to telephones only, not to emergency numbers or conferences"
            )
            .to_string(),
        }),
    }
}

/// Writes down what was set.
pub async fn record(mut notes: mpsc::Receiver<String>, site: Site<RocksDisk>) {
    while let Some(note) = notes.recv().await {
        if let Err(error) = site.note(None, note).await {
            tracing::warn!(%error, "日志繁忙，一次设置未能记录 / a setting found no room in the journal");
        }
    }
}
