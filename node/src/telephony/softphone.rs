//! The console as a telephone at this node: whose number it is, and what its
//! person's screens are told of it. It refuses numbers of other sites: those ring
//! there.

use anyhow::Context;
use serde::Serialize;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media::rtp::Ports;
use weir_media::softphone::{
    ConsoleCallState, ConsoleCallView, ConsoleIncoming, ConsoleView, PhoneParts, SoftphoneLimits,
    Softphones,
};
use weir_model::directory::{Directory, ExtensionKind, ExtensionRecord};
use weir_model::id::{CallId, PersonId, SiteId};

use super::calls::name_of;
use super::number_settings::NumberSettingsTable;
use crate::api::telephones::TelephoneSettings;
use crate::config::WebrtcConfig;

/// See the module.
pub(crate) fn start(
    config: &WebrtcConfig,
    ports: Ports,
    arrivals: mpsc::Sender<ConsoleIncoming>,
    tasks: &TaskTracker,
    stop: CancellationToken,
) -> anyhow::Result<Softphones> {
    let listen = config.phones().context(
        "[webrtc] listen：控制台话机用其后一个端口，请换小一些的端口 / the console's telephone takes \
         the port after it; choose a lower one",
    )?;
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
    let known = directory.people.get(person)?;
    let contact = known.contacts.extension.as_ref();
    let contact = contact.and_then(|number| directory.extensions.get(number));
    let owned = directory.extensions.values().filter(|one| one.owner.as_ref() == Some(person));
    let rings = |one: &&ExtensionRecord| {
        one.site == *site && !matches!(one.kind, ExtensionKind::Gateway | ExtensionKind::Trunk)
    };
    contact.into_iter().chain(owned).find(rings).map(|one| one.number.as_str())
}

/// Whether a number of this site is this person's.
pub(crate) fn has_number(
    directory: &Directory,
    site: &SiteId,
    (person, number): (&PersonId, &str),
) -> bool {
    let owner = directory.extensions.get(number).and_then(|one| one.owner.as_ref());
    owner == Some(person) || number_of(directory, site, person) == Some(number)
}

/// As the person's screens get it, whole each time.
#[derive(Debug, Serialize)]
pub(crate) struct PhoneLine<'a> {
    /// `None`: no browser is this person's telephone.
    line: Option<String>,
    /// `None`: this person has none at this site, or the node serves no consoles.
    number: Option<&'a str>,
    connected: bool,
    /// Messages in the mailbox that nobody has heard.
    new_messages: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    settings: Option<TelephoneSettings>,
    calls: Vec<ConsoleCallLine>,
}

impl PhoneLine<'_> {
    /// With what is set for its number.
    pub(crate) fn with_settings(self, numbers: Option<&NumberSettingsTable>) -> Self {
        let settings = numbers.zip(self.number).map(|(numbers, number)| numbers.of(number));
        Self { settings: settings.as_ref().map(TelephoneSettings::from), ..self }
    }
}

#[derive(Debug, Serialize)]
struct ConsoleCallLine {
    call: String,
    direction: &'static str,
    with: String,
    name: String,
    /// `dialling`, `ringing`, `talking`, `held` or `ended`.
    state: &'static str,
    early: bool,
    held_there: bool,
    why: Option<EndReason>,
    emergency: bool,
    since_ms: u64,
    recorded: bool,
}

#[derive(Debug, Serialize)]
struct EndReason {
    zh: String,
    en: String,
}

pub(crate) fn line<'a>(
    directory: &'a Directory,
    site: &SiteId,
    person: &PersonId,
    view: &ConsoleView,
    (new_messages, is_recorded): (impl Fn(&str) -> usize, impl Fn(CallId) -> bool),
) -> PhoneLine<'a> {
    let number = number_of(directory, site, person);
    PhoneLine {
        line: view.line.map(|id| id.to_string()),
        number,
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
        since_ms: call.since_unix_ms,
        recorded,
    }
}

/// Of whom no node knows a line.
pub(crate) fn none() -> PhoneLine<'static> {
    PhoneLine {
        line: None,
        number: None,
        connected: false,
        new_messages: 0,
        settings: None,
        calls: Vec::new(),
    }
}
