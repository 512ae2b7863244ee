//! Starts the exchange, its conferences and its services, and connects them.

use std::sync::Arc;

use anyhow::Context;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::site::ResumedCalls;
use weir_media::call::{
    Announcer, Exchange, ExchangeParts, RefusedCall, RoomCall, SILENCE_MAX, SavedCall,
};
use weir_media::conference::{
    ConferenceEventRecord, ConferenceLimits, ConferenceParts, Conferences, SavedConference,
};
use weir_media::intersite::audio::IntersiteAudioThread;
use weir_media::leg::Dialler;
use weir_media::rtp::Ports;
use weir_media::rtp::mixer::{Mixer, MixerConfig};
use weir_media::rtp::relay::{Relay, RelayConfig, RelayEvent};

use super::dial_in::{DialIns, guest};
use super::groundwork::{Groundwork, INCOMING_CALLS_MAX, PORTS, groundwork, keeper};
use super::hotline::Hotline;
use super::parts::TelephonyParts;
use super::refused::Refusals;
use super::saved::SavedCalls;
use super::{
    CallRecords, SavedConferences, Telephony, VoiceThreads, caller_audio, calls, services,
};
use crate::conferences;
use crate::talk::Talk;

/// Keys and silences that the relay heard and nobody took yet.
const MEDIA_EVENTS_MAX: usize = 1_024;
/// What calls leave for a journal that is busy.
const RECORDS_MAX: usize = 4_096;
/// `None`: this node's file says nothing of SIP.
pub(crate) async fn start(
    given: TelephonyParts<'_>,
) -> anyhow::Result<Option<(Telephony, CallRecords)>> {
    let Some(ours) = &given.config.sip else { return Ok(None) };
    let (tasks, stop, groundwork) = (given.tasks, given.stop, groundwork(&given, ours).await?);
    let Groundwork { dialler, audio_links, numbers, trunk_passwords, spared, .. } = groundwork;
    let ports = || anyhow::Ok(ours.ports().context(PORTS)?.with_reserved(&spared));
    let ((let_in, rooms), (refuses, refused)) = (arrivals(), arrivals());
    let (conferences, gathered, mixer, held) =
        conferences(&given, &dialler, &audio_links, ports()?, rooms, refuses.clone())?;
    let (relay, relay_events) = relay(ports()?, tasks, stop)?;
    let ((records, told), refusals) = (mpsc::channel(RECORDS_MAX), Refusals::default());
    let Groundwork { activity, talk, callouts, keeper, talks, ivr_calls: ivr, .. } = groundwork;
    let (saved, resumed) = resumed(groundwork.saved, &conferences, &talk);
    let router = calls::router(&given, ours.numbering()?, &conferences, &refusals, &activity);
    let announcer = Announcer { ports: ports()?, tasks: tasks.clone(), stop: stop.child_token() };
    let (voicemail, services, notes, queued) =
        services::start(&given, &numbers, &activity, &router, &announcer, ivr, &dialler).await;
    let parts = ExchangeParts {
        dialler: dialler.clone(),
        relay: relay.clone(),
        relay_events,
        arrivals: groundwork.arrivals,
        remote_calls: groundwork.remote_calls,
        consoles: groundwork.consoles,
        rooms: dial_ins(&given, &conferences, let_in, refuses.clone()),
        services,
        faxes: given.faxes.connect(&dialler, ports()?),
        talk_groups: groundwork.talk_groups,
        names: calls::names(given.sites, ours.numbering()?),
        router: router.clone(),
        settings: groundwork.roaming.settings_for_calls(),
        music: caller_audio::waiting_music(&given),
        refusal_prompts: caller_audio::refusal_prompts(&given),
        announcer,
        recorder: Some(given.recorder.clone()),
        records,
        refused: refuses,
        saves: Some(keeper),
        saved,
        silence_max: SILENCE_MAX,
    };
    let exchange = Exchange::start(parts, tasks, stop.child_token());
    let refused = (refusals.clone(), refused);
    let hotline = Hotline::start(&given, &exchange, &dialler, &numbers, queued);
    let telephony = Telephony {
        hotline: activity.start(&given, &exchange, &conferences, &talk, hotline),
        sip: dialler.sip,
        pager: groundwork.pager,
        exchange,
        callouts: (callouts, given.recorder.clone()),
        audio_links,
        between: groundwork.between,
        conferences,
        phones: dialler.phones,
        voices: VoiceThreads { relay, mixer },
        resumed,
        talks,
        held,
        spared,
        refusals,
        trunk_passwords,
        numbers,
        roaming: groundwork.roaming,
        voicemail,
        router,
        talk,
    };
    Ok(Some((telephony, CallRecords { calls: told, conferences: gathered, refused, notes })))
}

/// For callers, or what is told of them.
fn arrivals<T>() -> (mpsc::Sender<T>, mpsc::Receiver<T>) {
    mpsc::channel(INCOMING_CALLS_MAX)
}

/// What goes on of the life before.
fn resumed(
    (SavedCalls { calls: saved, talk_members }, conferences_before): (
        SavedCalls,
        Vec<SavedConference>,
    ),
    conferences: &Conferences,
    talk: &Arc<Talk>,
) -> (Vec<SavedCall>, ResumedCalls) {
    talk.inherit(talk_members);
    let calls = saved.iter().map(|talk| talk.id).collect();
    let conferences = conferences.inherit(conferences_before);
    (saved, ResumedCalls { calls, conferences })
}

/// Where callers of conferences go first.
fn dial_ins(
    given: &TelephonyParts<'_>,
    conferences: &Conferences,
    rooms: mpsc::Sender<RoomCall>,
    refused: mpsc::Sender<RefusedCall>,
) -> mpsc::Sender<RoomCall> {
    let (come, calls) = mpsc::channel(INCOMING_CALLS_MAX);
    let dial_ins = DialIns {
        site: given.config.site.clone(),
        agreed: given.agreed.clone(),
        conferences: conferences.clone(),
        rooms,
        refused,
        tasks: given.tasks.clone(),
        stop: given.stop.child_token(),
    };
    given.tasks.spawn(dial_ins.run(calls));
    come
}

/// Voice between two telephones.
fn relay(
    ports: Ports,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<(Relay, mpsc::Receiver<RelayEvent>)> {
    let (hears, heard) = mpsc::channel(MEDIA_EVENTS_MAX);
    let relay = Relay::start(ports, RelayConfig::default(), hears, tasks, stop.child_token());
    Ok((relay.context(PORTS)?, heard))
}

/// Conferences of the site, with a mixer of their own.
fn conferences(
    given: &TelephonyParts<'_>,
    dialler: &Dialler,
    audio_links: &IntersiteAudioThread,
    ports: Ports,
    rooms: mpsc::Receiver<RoomCall>,
    refused: mpsc::Sender<RefusedCall>,
) -> anyhow::Result<(Conferences, mpsc::Receiver<ConferenceEventRecord>, Mixer, SavedConferences)> {
    let TelephonyParts { config, agreed, sites, sounds, tasks, stop, .. } = given;
    let (mixes, mixer_events) = mpsc::channel(MEDIA_EVENTS_MAX);
    let mixer = Mixer::start(ports, MixerConfig::default(), mixes, tasks, stop.child_token())
        .context(PORTS)?;
    let (records, told) = mpsc::channel(RECORDS_MAX);
    let (said, asked) = (agreed.clone(), (*sounds).clone());
    let (keeper, held) = keeper(config.conferences(), tasks);
    let (known, here) = (agreed.clone(), (agreed.clone(), config.site.clone()));
    let (people, rights) = (agreed.clone(), config.calls.clone());
    let parts = ConferenceParts {
        site: config.site.clone(),
        dialler: dialler.clone(),
        mixer: mixer.clone(),
        mixer_events,
        audio_links: audio_links.clone(),
        ask: sites.asker(),
        clips: Arc::new(move |_title, key| {
            Box::pin(conferences::announcement(said.clone(), asked.clone(), key))
        }),
        peer_of: sites.peers(),
        room_at: Arc::new(move |number| known.borrow().state.directory.room_at(number)),
        reach: Arc::new(move |invited| {
            let directory = here.0.borrow().state.directory.clone();
            conferences::named_elsewhere(&directory, &here.1, &invited.who)
        }),
        guest: Arc::new(move |from, room| {
            let directory = people.borrow().state.directory.clone();
            guest(&directory, &rights, from, room)
        }),
        rooms,
        records,
        refused,
        limits: ConferenceLimits::default(),
        recorder: Some(given.recorder.clone()),
        saves: Some(keeper),
    };
    Ok((Conferences::start(parts, tasks, stop.child_token()), told, mixer, held))
}
