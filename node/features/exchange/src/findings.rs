//! What `weir doctor` is told of devices, lines and the pair.

use weir_core::numbers;
use weir_core::numbers::speaker_registers;
use weir_model::cluster::State as Agreed;
use weir_model::directory::{Dialled, Directory, ExtensionKind};
use weir_ops::doctor::{Device, LockedOut, Partner, Snapshot};

use crate::api::trunks;
use crate::failover::Pairing;
use crate::state::ExchangeApi;

pub(crate) async fn observe(api: &ExchangeApi, seen: &mut Snapshot) {
    seen.unanswered = unanswered(api).await;
    let view = api.consensus.view().borrow().clone();
    let (config, directory) = (&api.config, &view.state.directory);
    let serves = serves(api, &view.state);
    let pages = config.sip.is_some() || config.relay.is_some();
    seen.mute = serves && !pages && directory.zones_of(&config.site).next().is_some();
    seen.idle_relay = config.sip.is_some() && config.relay.is_some();
    seen.partner = partner(api, directory);
    seen.devices = devices(api, &view.state, serves);
    seen.refused_calls =
        api.telephony.as_ref().map(|one| one.refusals.alarms()).unwrap_or_default();
    seen.speakers_without_pin = speakers_without_pin(api, directory);
    seen.dead_lines = dead_lines(api);
    seen.lost_numbers = lost_numbers(api, directory);
}

/// Whether the site's devices register with this node.
pub(crate) fn serves(api: &ExchangeApi, agreed: &Agreed) -> bool {
    api.duty.of(&api.config.site, &agreed.members) == Some(api.membership.node())
}

fn partner(api: &ExchangeApi, directory: &Directory) -> Option<Partner> {
    let partner = api.partner()?;
    let has_devices = !numbers::devices(directory, &api.config.site).is_empty();
    has_devices.then(|| Partner {
        name: partner.name.to_string(),
        paired: api.config.pair.is_some(),
        heard: api.pair.get().is_some_and(Pairing::is_ready),
    })
}

/// Where a relay box makes the sirens sound, nothing registers.
pub(crate) fn devices(api: &ExchangeApi, agreed: &Agreed, serves: bool) -> Vec<Device> {
    let Some(telephony) = &api.telephony else { return Vec::new() };
    let (directory, site) = (&agreed.directory, &api.config.site);
    let phones = directory.extensions.values().filter(|phone| phone.site == *site);
    // A dispatcher's position may be a browser, which never registers.
    let phones = phones.filter(|phone| phone.kind != ExtensionKind::Console);
    // Nor does a line that the node reaches itself.
    let registers = |number| directory.trunk(number).servers.is_empty();
    let phones = phones.filter(|one| one.kind != ExtensionKind::Trunk || registers(&one.number));
    let speakers = directory.zones_of(site).flat_map(|zone| &zone.speakers);
    let speakers = speakers.filter(|speaker| speaker_registers(directory, site, speaker));
    let speakers = speakers.map(|speaker| (&speaker.extension, true, false));
    let phones = phones.map(|phone| (&phone.number, false, phone.kind == ExtensionKind::Trunk));
    phones
        .chain(speakers)
        .map(|(number, is_loudspeaker, is_line)| Device {
            number: number.to_string(),
            is_loudspeaker,
            is_line,
            has_password: agreed.secrets.contains_key(number),
            registered: serves.then(|| telephony.sip.is_registered(number.as_str())),
        })
        .collect()
}

fn speakers_without_pin(api: &ExchangeApi, directory: &Directory) -> Vec<String> {
    let Some(telephony) = &api.telephony else { return Vec::new() };
    let speakers = directory.zones_of(&api.config.site).flat_map(|zone| &zone.speakers);
    let dialled = speakers.map(|one| &one.extension).filter(|one| directory.dial_up(one).is_some());
    dialled
        .filter(|one| !telephony.trunk_passwords.is_known(one))
        .map(ToString::to_string)
        .collect()
}

/// Lines that this node reaches itself, and that do not work.
fn dead_lines(api: &ExchangeApi) -> Vec<(String, String, String)> {
    let Some(telephony) = &api.telephony else { return Vec::new() };
    let lines = telephony.sip.carriers().borrow().clone();
    let dead = lines.iter().filter_map(|line| {
        let said = trunks::fault(line.state)?;
        Some((line.number.clone(), said.zh, said.en))
    });
    dead.collect()
}

/// Where lines of the site lead calls, and nobody is.
fn lost_numbers(api: &ExchangeApi, directory: &Directory) -> Vec<(String, String)> {
    let Some(numbering) = api.config.sip.as_ref().and_then(|sip| sip.numbering().ok()) else {
        return Vec::new();
    };
    let site = &api.config.site;
    let led = directory.trunks_of(site).into_iter().flat_map(|(line, trunk)| {
        let numbers = trunk.numbers.into_iter().map(|entry| entry.inside);
        let numbers = numbers.chain(trunk.other_numbers);
        numbers.map(|number| (line.number.to_string(), number)).collect::<Vec<_>>()
    });
    led.filter(|(_, number)| directory.route(&numbering, site, number) == Dialled::Unknown)
        .collect()
}

async fn unanswered(api: &ExchangeApi) -> Vec<LockedOut> {
    let Some(telephony) = &api.telephony else { return Vec::new() };
    let named = telephony.sip.unanswered().await.into_iter();
    let named = named.map(|one| LockedOut {
        number: one.number,
        address: one.address.to_string(),
        mistaken: one.wrong_password,
    });
    named.collect()
}
