//! SIP at this node: who may register, and the tasks that page, call and confer. It refuses
//! devices of other sites: theirs is another node.

mod accounts;
mod activity;
mod answering;
pub(crate) mod bindings;
mod caller_audio;
pub mod calls;
pub(crate) mod dial_in;
mod hot_desking;
pub mod hotline;
pub mod lamps;
mod line_admission;
pub mod number_settings;
mod owners;
pub mod refused;
pub(crate) mod release;
pub mod roaming;
pub mod saved;
pub mod services;
mod sip_server;
pub mod site_tables;
pub mod softphone;
mod supervision;
pub mod trunk_passwords;
pub mod voicemail;

use std::fmt::Display;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use tokio::sync::{mpsc, watch};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::live::LiveValues;
use weir_consensus::site::ResumedCalls;
use weir_consensus::store::AppliedView;
use weir_core::config::Config;
use weir_core::password::Passwords;
use weir_core::ports::{DialInService, FaxTerminal, VoicemailNotifier};
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_media::call::{
    Announcer, CallEventRecord, Exchange, ExchangeParts, RefusedCall, RoomCall, Router,
    SILENCE_MAX, SavedCall,
};
use weir_media::callout::Callouts;
use weir_media::conference::{
    ConferenceEventRecord, ConferenceLimits, ConferenceParts, Conferences, SavedConference,
};
use weir_media::intersite::audio::IntersiteAudioThread;
use weir_media::intersite::{IncomingRemoteCall as Arriving, IntersiteCalls, IntersiteParts};
use weir_media::ivr::{IvrCall, IvrDialler};
use weir_media::leg::Dialler;
use weir_media::paging::{Pager, PagerConfig, RandomFill};
use weir_media::recording::CallRecorder;
use weir_media::rtp::mixer::{Mixer, MixerConfig};
use weir_media::rtp::relay::{Relay, RelayConfig, RelayEvent};
use weir_media::rtp::{Ports, ReservedPorts};
use weir_media::sip::{IncomingCall, Sip};
use weir_media::softphone::{ConsoleIncoming as FromConsole, Softphones};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{CallId, ConferenceId};

use self::activity::TelephoneActivity;
use self::dial_in::{DialIns, guest};
use self::hotline::Hotline;
use self::line_admission::EmergencyLines;
use self::number_settings::NumberSettingsTable;
use self::refused::Refusals;
use self::roaming::Roaming;
use self::saved::{SaveMessage, SavedCalls, SavedStates};
use self::trunk_passwords::TrunkPasswords;
use self::voicemail::Voicemail;
use crate::broadcast::{Broadcasts, evidence};
use crate::conferences;
use crate::talk::Talk;

/// Calls that came in and nobody took yet: beyond it a telephone is told to try
/// again.
const INCOMING_CALLS_MAX: usize = 128;
/// Keys and silences that the relay heard and nobody took yet.
const MEDIA_EVENTS_MAX: usize = 1_024;
/// What calls leave for a journal that is busy.
const RECORDS_MAX: usize = 4_096;
/// For telephones to hear that their call is over, and between two looks at that.
const GOODBYE_TIMEOUT: Duration = Duration::from_secs(1);
const GOODBYE_POLL_INTERVAL: Duration = Duration::from_millis(10);
/// What is to be kept of calls and was not written down yet.
const SAVES_MAX: usize = 1_024;

/// What voice needs and does not get.
const PORTS: &str =
    "无法打开语音端口，请检查 [sip] rtp / cannot open the ports of voice; see to [sip] rtp";

/// See the module.
pub struct Telephony {
    pub sip: Sip,
    pub pager: Pager,
    pub exchange: Exchange,
    pub callouts: (Callouts, CallRecorder),
    pub audio_links: IntersiteAudioThread,
    pub between: IntersiteCalls,
    pub conferences: Conferences,
    /// Consoles that are telephones; `None`: this node's file says nothing of
    /// WebRTC.
    pub phones: Option<Softphones>,
    pub voices: VoiceThreads,
    /// Of the life before.
    pub resumed: ResumedCalls,
    /// As they are kept for the next life, and for the site's other node.
    pub talks: watch::Sender<SavedStates<CallId>>,
    pub held: SavedConferences,
    /// Ports that are kept for calls of another life, or node.
    pub spared: ReservedPorts,
    pub refusals: Refusals,
    pub trunk_passwords: TrunkPasswords,
    pub numbers: NumberSettingsTable,
    pub roaming: Roaming,
    pub voicemail: Voicemail,
    pub router: Router,
    pub hotline: Arc<Hotline>,
    pub talk: Arc<Talk>,
}

/// Conferences as they are kept.
type SavedConferences = watch::Sender<SavedStates<ConferenceId>>;

/// The threads of voice; clones are the same.
pub struct VoiceThreads {
    pub relay: Relay,
    pub mixer: Mixer,
}

/// What calls and conferences leave for the journal, which opens later.
pub struct CallRecords {
    pub calls: mpsc::Receiver<CallEventRecord>,
    pub conferences: mpsc::Receiver<ConferenceEventRecord>,
    pub refused: (Refusals, mpsc::Receiver<RefusedCall>),
    /// What telephones have set.
    pub notes: mpsc::Receiver<String>,
}

/// What telephony is given.
pub struct TelephonyParts<'a> {
    pub config: &'a Config,
    pub agreed: watch::Receiver<Arc<AppliedView>>,
    pub sites: &'a Sites,
    pub live: &'a LiveValues,
    pub sounds: &'a Arc<Sounds>,
    pub passwords: &'a Passwords,
    /// `None`: no text messages leave here.
    pub notifier: Option<Arc<dyn VoicemailNotifier>>,
    pub records: &'a Records,
    pub faxes: Arc<dyn FaxTerminal>,
    pub files: &'a Arc<weir_core::files::site_files::SiteFiles>,
    pub recorder: &'a CallRecorder,
    pub broadcasts: &'a Broadcasts,
    pub readings: Arc<dyn DialInService>,
    pub tasks: &'a TaskTracker,
    pub stop: &'a CancellationToken,
}

/// What there is before anybody is called.
struct Groundwork {
    dialler: Dialler,
    between: IntersiteCalls,
    arrivals: mpsc::Receiver<IncomingCall>,
    remote_calls: mpsc::Receiver<Arriving>,
    consoles: mpsc::Receiver<FromConsole>,
    pager: Pager,
    audio_links: IntersiteAudioThread,
    numbers: NumberSettingsTable,
    ivr_calls: mpsc::Receiver<IvrCall>,
    roaming: Roaming,
    activity: TelephoneActivity,
    trunk_passwords: TrunkPasswords,
    saved: (SavedCalls, Vec<SavedConference>),
    spared: ReservedPorts,
    talk: Arc<Talk>,
    talk_groups: mpsc::Sender<RoomCall>,
    callouts: Callouts,
    keeper: mpsc::Sender<weir_media::call::CallSave>,
    talks: watch::Sender<SavedStates<CallId>>,
}

async fn groundwork(
    given: &TelephonyParts<'_>,
    ours: &weir_core::config::sip::SipConfig,
) -> anyhow::Result<Groundwork> {
    let TelephonyParts { config, tasks, stop, .. } = given;
    let trunk_passwords = TrunkPasswords::start(given);
    let (arrived, arrivals) = mpsc::channel(INCOMING_CALLS_MAX);
    let sip = sip_server::start(given, ours, trunk_passwords.clone(), arrived).await?;
    // Before anybody opens a port: calls of the life before go on at theirs.
    let saved = left(config).await;
    let spared = ReservedPorts::default();
    spare(&spared, &saved.0, &saved.1);
    let pager = pager(given, ours, &sip, &spared).await?;
    let publish = evidence::publish(pager.clone(), given.live.clone());
    tasks.spawn(stop.child_token().run_until_cancelled_owned(publish));
    let ports = || anyhow::Ok(ours.ports().context(PORTS)?.with_reserved(&spared));
    let sends = given.sites.sender();
    let audio_links = IntersiteAudioThread::start(ports()?, sends, tasks, stop.child_token());
    let audio_links = audio_links.context(PORTS)?;
    given.sites.update_paths(&audio_links);

    let (phones, consoles) = phones(given, ports()?)?;
    let numbers = NumberSettingsTable::start(given);
    let (calls, ivr_calls) = mpsc::channel(INCOMING_CALLS_MAX);
    let ivr = Some(IvrDialler { ports: ports()?, calls });
    let roaming = Roaming::new(given.sites, phones.clone(), numbers.clone());
    let hot_desks = roaming.hot_desks();
    let activity = TelephoneActivity::new(given, numbers.clone(), roaming.clone());
    let lines = Arc::new(EmergencyLines {
        faxes: given.faxes.clone(),
        records: given.records.clone(),
        sites: given.sites.clone(),
        sip: sip.clone(),
        activity: activity.clone(),
        turn: Arc::default(),
    });
    let (between, remote_calls) = between(given, &audio_links, &lines);
    let (intersite, lines) = (Some(between.clone()), Some(lines as Arc<_>));
    let (radios, wiring) =
        crate::talk::arrivals::radios(given, ours, ports()?, activity.talk_view.clone());
    let (talk_groups, radios) = (radios.calls.clone(), Some(radios));
    let dialler = Dialler { sip, phones, intersite, ivr, radios, hot_desks, lines };
    let (keeper, talks) = keeper(config.calls(), tasks);
    Ok(Groundwork {
        talk: Talk::start(given, (&dialler, &audio_links, &keeper), wiring).context(PORTS)?,
        callouts: Callouts::start(dialler.clone(), ports()?, tasks, stop.child_token()),
        keeper,
        talks,
        dialler,
        between,
        arrivals,
        remote_calls,
        consoles,
        pager,
        audio_links,
        numbers,
        ivr_calls,
        roaming,
        activity,
        trunk_passwords,
        saved,
        spared,
        talk_groups,
    })
}

/// `None`: this node's file says nothing of SIP.
pub async fn start(given: TelephonyParts<'_>) -> anyhow::Result<Option<(Telephony, CallRecords)>> {
    let Some(ours) = &given.config.sip else { return Ok(None) };
    let (tasks, stop, groundwork) = (given.tasks, given.stop, groundwork(&given, ours).await?);
    let Groundwork { dialler, audio_links, numbers, trunk_passwords, spared, .. } = groundwork;
    let ports = || anyhow::Ok(ours.ports().context(PORTS)?.with_reserved(&spared));
    let ((let_in, rooms), (refuses, refused)) = (arrivals(), arrivals());
    let (conferences, gathered, mixer, held) =
        conferences(&given, &dialler, &audio_links, ports()?, (rooms, refuses.clone()))?;
    let (relay, relay_events) = relay(ports()?, tasks, stop)?;
    let ((records, told), refusals) = (mpsc::channel(RECORDS_MAX), Refusals::default());
    let Groundwork { activity, talk, talk_groups, callouts, keeper, talks, .. } = groundwork;
    let (saved, resumed) = resumed(groundwork.saved, &conferences, &talk);
    let router = calls::router(&given, ours.numbering()?, &conferences, (&refusals, &activity));
    let announcer = Announcer { ports: ports()?, tasks: tasks.clone(), stop: stop.child_token() };
    let (own, known) = ((&announcer, groundwork.ivr_calls, &dialler), (&numbers, &activity));
    let (voicemail, services, notes, queued) = services::start(&given, known, &router, own).await;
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
        talk_groups,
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
    let (calls, refused) = ((&exchange, &dialler, &numbers), (refusals.clone(), refused));
    let hotline = activity.start(&given, calls, (&conferences, &talk), queued);
    let telephony = Telephony {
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
        hotline,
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

/// The task that pages.
async fn pager(
    given: &TelephonyParts<'_>,
    ours: &weir_core::config::sip::SipConfig,
    sip: &Sip,
    spared: &ReservedPorts,
) -> anyhow::Result<Pager> {
    let config = PagerConfig {
        rtp: ours.listen.ip(),
        ports: ours.rtp.0..=ours.rtp.1,
        spared: spared.clone(),
        notes: given.config.dialogs(),
    };
    let dice = RandomFill::new(|bytes| {
        // A source of chance that fails leaves zeros, and a page that sounds.
        let _ = getrandom::fill(bytes);
    });
    let stop = given.stop.child_token();
    Pager::start(sip.clone(), config, dice, given.tasks, stop).await.context(PORTS)
}

impl Telephony {
    /// Calls that the site's other node cannot go on with.
    pub(crate) fn bound_here(&self) -> Vec<CallId> {
        let calls = self.exchange.calls().into_iter().map(|call| call.id);
        calls.filter(|call| !self.talks.borrow().contains_key(call)).collect()
    }

    /// Ends them, and waits a moment until their telephones know.
    pub async fn part(&self) {
        for call in self.bound_here() {
            self.exchange.end(call, None);
        }
        let ended = async {
            while !self.bound_here().is_empty() {
                sleep(GOODBYE_POLL_INTERVAL).await;
            }
        };
        let _late = tokio::time::timeout(GOODBYE_TIMEOUT, ended).await;
    }
}

pub(crate) fn spare(spared: &ReservedPorts, talks: &SavedCalls, conferences: &[SavedConference]) {
    spared.reserve(talks.calls.iter().flat_map(SavedCall::ports));
    spared.reserve(talks.talk_members.iter().map(|member| member.port()));
    spared.reserve(conferences.iter().flat_map(SavedConference::ports));
}

/// Consoles that are telephones, and the calls that they make.
fn phones(
    given: &TelephonyParts<'_>,
    ports: Ports,
) -> anyhow::Result<(Option<Softphones>, mpsc::Receiver<FromConsole>)> {
    let TelephonyParts { config, tasks, stop, .. } = given;
    let (calls, made) = mpsc::channel(INCOMING_CALLS_MAX);
    let webrtc = config.webrtc.as_ref();
    let phones =
        webrtc.map(|webrtc| softphone::start(webrtc, ports, calls, tasks, stop.child_token()));
    Ok((phones.transpose()?, made))
}

/// Calls to other sites, and those that come from there.
fn between(
    given: &TelephonyParts<'_>,
    audio_links: &IntersiteAudioThread,
    lines: &Arc<EmergencyLines>,
) -> (IntersiteCalls, mpsc::Receiver<Arriving>) {
    let (arrived, far) = mpsc::channel(INCOMING_CALLS_MAX);
    let agreed = given.sites.agreed.clone();
    let parts = IntersiteParts {
        audio_links: audio_links.clone(),
        open: given.sites.opener(),
        admit: lines.clone().link_admission(),
        peer_of: given.sites.peers(),
        site_of: given.sites.homes(),
        is_third_level: Arc::new(move || agreed.borrow().state.level() >= THIRD_LEVEL),
    };
    (IntersiteCalls::start(parts, arrived, given.tasks, given.stop.child_token()), far)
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

/// Who keeps calls or conferences for the next life.
fn keeper<K, T>(
    folder: PathBuf,
    tasks: &TaskTracker,
) -> (mpsc::Sender<T>, watch::Sender<SavedStates<K>>)
where
    K: Ord + Copy + Display + Send + Sync + 'static,
    T: Into<SaveMessage<K>> + Send + 'static,
{
    let (keeper, told) = mpsc::channel(SAVES_MAX);
    let shown = watch::Sender::default();
    tasks.spawn(saved::keep(folder, told, shown.clone()));
    (keeper, shown)
}

/// Calls and conferences of the life before. Of a pair it is the node that serves who goes
/// on with them, once that is known.
async fn left(config: &Config) -> (SavedCalls, Vec<SavedConference>) {
    if config.pair.is_some() {
        return Default::default();
    }
    (SavedCalls::read(&config.calls()).await, saved::conferences(&config.conferences()).await)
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
    (rooms, refused): (mpsc::Receiver<RoomCall>, mpsc::Sender<RefusedCall>),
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

/// Whether anybody is on the line, or has yet to hear that the call is over.
pub(crate) fn is_in_use(sip: &Sip) -> bool {
    sip.counters().calls_now > 0
}
