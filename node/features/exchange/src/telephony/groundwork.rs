//! What the exchange is built on: the SIP server, the ports of voice, and the ways to dial.

use std::fmt::Display;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use tokio::sync::{mpsc, watch};
use tokio_util::task::TaskTracker;
use weir_core::config::Config;
use weir_core::config::sip::SipConfig;
use weir_media::call::RoomCall;
use weir_media::callout::Callouts;
use weir_media::conference::SavedConference;
use weir_media::intersite::audio::IntersiteAudioThread;
use weir_media::intersite::{IncomingRemoteCall as Arriving, IntersiteCalls, IntersiteParts};
use weir_media::ivr::{IvrCall, IvrDialler};
use weir_media::leg::Dialler;
use weir_media::paging::{Pager, PagerConfig, RandomFill};
use weir_media::rtp::{Ports, ReservedPorts};
use weir_media::softphone::{ConsoleIncoming as FromConsole, Softphones};
use weir_model::both;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::CallId;
use weir_sip::{IncomingCall, Sip};

use super::activity::TelephoneActivity;
use super::line_admission::EmergencyLines;
use super::number_settings::NumberSettingsTable;
use super::parts::TelephonyParts;
use super::roaming::Roaming;
use super::saved::{self, SaveMessage, SavedCalls, SavedStates};
use super::trunk_passwords::TrunkPasswords;
use super::{sip_server, softphone, spare};
use crate::broadcast::evidence;
use crate::talk::arrivals::radios;
use crate::talk::{Talk, TalkSetup};

/// Calls that came in and nobody took yet: beyond it a telephone is told to try
/// again.
pub(super) const INCOMING_CALLS_MAX: usize = 128;
/// What is to be kept of calls and was not written down yet.
const SAVES_MAX: usize = 1_024;
/// What voice needs and does not get.
pub(super) const PORTS: &str =
    both!("无法打开语音端口，请检查 [sip] rtp", "cannot open the ports of voice; see to [sip] rtp");
/// What there is before anybody is called.
pub(super) struct Groundwork {
    pub(super) dialler: Dialler,
    pub(super) between: IntersiteCalls,
    pub(super) arrivals: mpsc::Receiver<IncomingCall>,
    pub(super) remote_calls: mpsc::Receiver<Arriving>,
    pub(super) consoles: mpsc::Receiver<FromConsole>,
    pub(super) pager: Pager,
    pub(super) audio_links: IntersiteAudioThread,
    pub(super) numbers: NumberSettingsTable,
    pub(super) ivr_calls: mpsc::Receiver<IvrCall>,
    pub(super) roaming: Roaming,
    pub(super) activity: TelephoneActivity,
    pub(super) trunk_passwords: TrunkPasswords,
    pub(super) saved: (SavedCalls, Vec<SavedConference>),
    pub(super) spared: ReservedPorts,
    pub(super) talk: Arc<Talk>,
    pub(super) talk_groups: mpsc::Sender<RoomCall>,
    pub(super) callouts: Callouts,
    pub(super) keeper: mpsc::Sender<weir_media::call::CallSave>,
    pub(super) talks: watch::Sender<SavedStates<CallId>>,
}

pub(super) async fn groundwork(
    given: &TelephonyParts<'_>,
    ours: &SipConfig,
) -> anyhow::Result<Groundwork> {
    let TelephonyParts { config, sites, sounds, records, recorder, tasks, stop, .. } = given;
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
    let for_talk = TalkSetup { config, sites, sounds, records, recorder, tasks, stop };
    let (radios, wiring) = radios(&for_talk, ours, ports()?, activity.talk_view.clone());
    let (talk_groups, radios) = (radios.calls.clone(), Some(radios));
    let dialler = Dialler { sip, phones, intersite, ivr, radios, hot_desks, lines };
    let (keeper, talks) = keeper(config.calls(), tasks);
    Ok(Groundwork {
        talk: Talk::start(&for_talk, &dialler, &audio_links, &keeper, wiring).context(PORTS)?,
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

/// The task that pages.
async fn pager(
    given: &TelephonyParts<'_>,
    ours: &SipConfig,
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

/// Who keeps calls or conferences for the next life.
pub(super) fn keeper<K, T>(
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
