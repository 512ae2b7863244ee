//! The console as a telephone at this node: whose number it is, and what its
//! person's screens are told of it. Somebody without a number at this site brings the one of
//! his own site ([`super::roaming`]).

use anyhow::Context;
use schemars::JsonSchema;
use serde::Serialize;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_core::config::WebrtcConfig;
use weir_core::numbers::name_of;
use weir_media::rtp::Ports;
use weir_media::softphone::{
    ConsoleCallState, ConsoleCallView, ConsoleIncoming, ConsoleView, PhoneParts, SoftphoneLimits,
    Softphones,
};
use weir_model::cluster::State;
use weir_model::directory::{Action, Directory, ExtensionKind, ExtensionRecord};
use weir_model::id::{CallId, PersonId, SiteId};
use weir_model::text;
use weir_model::vocabulary;

use super::number_settings::{NumberSettingsTable, TelephoneSettings};
use super::{Telephony, roaming};

pub(crate) fn start(
    config: &WebrtcConfig,
    ports: Ports,
    arrivals: mpsc::Sender<ConsoleIncoming>,
    tasks: &TaskTracker,
    stop: CancellationToken,
) -> anyhow::Result<Softphones> {
    let listen = config.phones().context(text!(
        "[webrtc] listen：控制台话机用其后一个端口，请换小一些的端口",
        "the console's telephone takes the port after it; choose a lower one"
    ))?;
    let advertise = config.advertise.clone();
    let parts =
        PhoneParts { listen, advertise, ports, arrivals, limits: SoftphoneLimits::default() };
    Softphones::start(parts, tasks, stop).context("[webrtc]")
}

/// A person's number at this site: the one that they are reached by, or one that
/// is theirs.
pub(crate) fn number_of<'a>(
    directory: &'a Directory,
    site: &SiteId,
    person: &PersonId,
) -> Option<&'a str> {
    telephones(directory, person).find(|one| one.site == *site).map(|one| one.number.as_str())
}

/// The person's telephones at every site, the preferred one first.
fn telephones<'a>(
    directory: &'a Directory,
    person: &PersonId,
) -> impl Iterator<Item = &'a ExtensionRecord> {
    let contact = directory.people.get(person).and_then(|known| known.contacts.extension.as_ref());
    let contact = contact.and_then(|number| directory.extensions.get(number));
    let owned = directory.extensions.values().filter(move |one| one.owner.as_ref() == Some(person));
    let rings =
        |one: &&ExtensionRecord| !matches!(one.kind, ExtensionKind::Gateway | ExtensionKind::Trunk);
    contact.into_iter().chain(owned).filter(rings)
}

/// The number of a person's console at this site: one of the site, or else one that is brought.
pub fn console_number<'a>(state: &'a State, site: &SiteId, person: &PersonId) -> Option<&'a str> {
    let directory = &state.directory;
    number_of(directory, site, person).or_else(|| {
        let mut numbers = telephones(directory, person).map(|one| one.number.as_str());
        numbers.find(|number| roaming::visitor(state, number, site) == Some(person))
    })
}

/// Whether a number of this site is this person's.
pub(crate) fn has_number(
    directory: &Directory,
    site: &SiteId,
    person: &PersonId,
    number: &str,
) -> bool {
    let owner = directory.extensions.get(number).and_then(|one| one.owner.as_ref());
    owner == Some(person) || number_of(directory, site, person) == Some(number)
}

/// As the person's screens get it, whole each time.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Phone")]
pub struct PhoneLine<'a> {
    /// `None`: no browser is this person's telephone.
    line: Option<String>,
    /// `None`: this person has none here, or the node serves no consoles.
    number: Option<&'a str>,
    /// Whether the person has the right to turn the telephone on here.
    may_call: bool,
    /// The home site of a roaming number.
    home: Option<HomeSite<'a>>,
    connected: bool,
    /// Messages in the mailbox that nobody has heard.
    new_messages: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(default, with = "TelephoneSettings")]
    settings: Option<TelephoneSettings>,
    calls: Vec<ConsoleCallLine>,
}

impl PhoneLine<'_> {
    /// With what is set for its number.
    pub fn with_settings(self, numbers: &NumberSettingsTable) -> Self {
        let settings = self.number.map(|number| numbers.of(number));
        Self { settings: settings.as_ref().map(TelephoneSettings::from), ..self }
    }
}

#[derive(Debug, Serialize, JsonSchema)]
struct HomeSite<'a> {
    site: &'a str,
    /// It has agreed to ring this console.
    rings_here: bool,
}

#[derive(Debug, Serialize, JsonSchema)]
struct ConsoleCallLine {
    call: String,
    #[schemars(with = "PhoneCallDirection")]
    direction: &'static str,
    with: String,
    name: String,
    /// `dialling`, `ringing`, `talking`, `held` or `ended`.
    #[schemars(with = "PhoneCallState")]
    state: &'static str,
    /// Sound comes before the answer.
    early: bool,
    /// The other side holds.
    held_there: bool,
    why: Option<EndReason>,
    emergency: bool,
    /// A plan or a conference has made it.
    ordered: bool,
    since_ms: u64,
    recorded: bool,
}

vocabulary!(PhoneCallDirection: "in" "out");

vocabulary!(PhoneCallState: "dialling" "ringing" "talking" "held" "ended");

#[derive(Debug, Serialize, JsonSchema)]
struct EndReason {
    zh: String,
    en: String,
}

pub fn line<'a>(
    state: &'a State,
    site: &SiteId,
    person: &PersonId,
    view: &ConsoleView,
    telephony: &Telephony,
) -> PhoneLine<'a> {
    let (directory, number) = (&state.directory, console_number(state, site, person));
    let new_messages = |number| telephony.voicemail.new_messages(number);
    let is_recorded = |call: CallId| telephony.exchange.call(call).is_some_and(|one| one.recorded);
    let brought = number.and_then(|number| directory.extensions.get(number));
    let home = brought.filter(|one| one.site != *site).map(|one| HomeSite {
        site: one.site.as_str(),
        rings_here: telephony.roaming.grants().borrow().contains_key(one.number.as_str()),
    });
    PhoneLine {
        line: view.line.map(|id| id.to_string()),
        number,
        may_call: directory.best_role(person, Action::Page, site).is_ok(),
        home,
        connected: view.connected,
        new_messages: number.map(new_messages).unwrap_or_default(),
        settings: None,
        calls: view
            .calls
            .iter()
            .map(|call| call_line(directory, call, is_recorded(call.id)))
            .collect(),
    }
}

fn call_line(directory: &Directory, call: &ConsoleCallView, recorded: bool) -> ConsoleCallLine {
    let known = name_of(directory, &call.with);
    ConsoleCallLine {
        call: call.id.to_string(),
        direction: if call.out { "out" } else { "in" },
        with: call.with.clone(),
        // What our own directory calls it says more, unless a queue has added to that.
        name: if call.name.contains(&known) { call.name.clone() } else { known },
        state: ConsoleCallState::word(call.state),
        early: call.early,
        held_there: call.held_there,
        why: call.why.as_ref().map(|why| EndReason { zh: why.zh.clone(), en: why.en.clone() }),
        emergency: call.emergency,
        ordered: call.is_ordered,
        since_ms: call.since_unix_ms,
        recorded,
    }
}

/// The line that is shown to a person for whom no node knows one.
pub fn none() -> PhoneLine<'static> {
    PhoneLine {
        line: None,
        number: None,
        may_call: false,
        home: None,
        connected: false,
        new_messages: 0,
        settings: None,
        calls: Vec::new(),
    }
}
