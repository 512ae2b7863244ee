//! SIP at this node: who may register, and the tasks that page, call and confer. It refuses
//! devices of other sites: theirs is another node.

mod accounts;
mod activity;
mod answering;
pub(crate) mod bindings;
mod caller_audio;
pub mod calls;
pub(crate) mod dial_in;
mod groundwork;
mod hot_desking;
pub mod hotline;
pub mod lamps;
mod line_admission;
pub mod number_settings;
mod owner_changes;
mod owners;
pub mod parts;
pub mod refused;
pub(crate) mod release;
pub mod roaming;
pub mod saved;
pub mod services;
mod sip_server;
pub mod site_tables;
pub mod softphone;
pub(crate) mod startup;
pub mod stored_recording;
mod supervision;
pub mod trunk_passwords;
pub mod voicemail;

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio::time::sleep;
use weir_consensus::site::ResumedCalls;
use weir_media::call::{CallEventRecord, Exchange, RefusedCall, Router, SavedCall};
use weir_media::callout::Callouts;
use weir_media::conference::{ConferenceEventRecord, Conferences, SavedConference};
use weir_media::intersite::IntersiteCalls;
use weir_media::intersite::audio::IntersiteAudioThread;
use weir_media::paging::Pager;
use weir_media::recording::CallRecorder;
use weir_media::rtp::ReservedPorts;
use weir_media::rtp::mixer::Mixer;
use weir_media::rtp::relay::Relay;
use weir_media::softphone::Softphones;
use weir_model::id::{CallId, ConferenceId};
use weir_sip::Sip;

use self::hotline::Hotline;
use self::number_settings::NumberSettingsTable;
use self::refused::Refusals;
use self::roaming::Roaming;
use self::saved::{SavedCalls, SavedStates};
use self::trunk_passwords::TrunkPasswords;
use self::voicemail::Voicemail;
use crate::talk::Talk;

/// For telephones to hear that their call is over, and between two looks at that.
const GOODBYE_TIMEOUT: Duration = Duration::from_secs(1);
const GOODBYE_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The site's running exchange, and the services around it.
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
    /// The calls and conferences that outlived the last restart.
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

/// Whether anybody is on the line, or has yet to hear that the call is over.
pub(crate) fn is_in_use(sip: &Sip) -> bool {
    sip.counters().calls_now > 0
}
