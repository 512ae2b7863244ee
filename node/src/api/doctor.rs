//! What `weir doctor` goes by: what this node knows now. It refuses to ask any other node,
//! so that it answers whatever is broken.

use std::time::Duration;

use axum::Json;
use axum::extract::State;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use weir_admin::membership::clocks;
use weir_backup::recovery::faults::identity_shared;
use weir_core::config::{Config, address};
use weir_core::numbers;
use weir_core::sites::indirect_liveness::ReportedState;
use weir_exchange::api::trunks;
use weir_exchange::failover::Pairing;
use weir_http::committed::ms;
use weir_http::status::quorum;
use weir_messages::sms::Gateway;
use weir_model::cluster::decision::{MemberRole, Profile};
use weir_model::cluster::hubs::stands;
use weir_model::cluster::refusal::BilingualText;
use weir_model::cluster::{RENDERINGS, State as Agreed};
use weir_model::directory::{Dialled, Directory, ExtensionKind, LinkKind, StepKind};
use weir_model::id::SiteId;
use weir_ops::doctor::{
    Device, Disk, Finding, LockedOut, Partner, Silent, Site, Snapshot, Voter, examine,
};
use weir_plans::api::sounds::{self, SoundAnswer};
use weir_transport::{CallError, Refusal};

use crate::config_check;
use crate::node::{Node, Shared};

/// By then a node has reached whoever can be reached.
const STARTUP_DURATION: Duration = Duration::from_secs(10);
/// A disk that takes longer to say what is free has no say.
const DISK_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) async fn findings(State(node): Shared) -> Json<Vec<Finding>> {
    let files = async {
        tokio::join!(
            of_files(&node, until_a_restart),
            // Which files others can read, and which this node cannot.
            of_files(&node, config_check::secrets_while_running)
        )
    };
    let (disk, unanswered, sms_gateway, (file_faults, secret_files)) =
        tokio::join!(disk(&node), unanswered(&node), sms_gateway(&node), files);
    let mut seen = snapshot(&node);
    seen.recovery.unknown = node.records.unknown().await.map_or(0, |all| all.len());
    let looked = Snapshot { disk, unanswered, sms_gateway, file_faults, secret_files, ..seen };
    Json(examine(&looked))
}

fn snapshot(node: &Node) -> Snapshot {
    let view = node.consensus.view().borrow().clone();
    let status = node.consensus.status();
    let unrecorded = node.site.view().borrow().unrecorded;
    let (agreed, site) = (&view.state, &node.config.site);
    let directory = &agreed.directory;
    let serves = node.core.duty.of(site, &agreed.members) == Some(node.membership.node());
    let pages = node.config.sip.is_some() || node.config.relay.is_some();
    let console = node.config.https.filter(|_| node.config.webrtc.is_none());
    let sounds = sounds::shown(node).sounds;
    let named = |is_it: fn(&SoundAnswer) -> bool| -> Vec<String> {
        sounds.iter().filter(|one| is_it(one)).map(|one| one.name.clone()).collect()
    };
    let backup = node.backup.backup.status();
    Snapshot {
        site: site.to_string(),
        decides: quorum(node, &status, &view, |leader| node.sites.is_reachable(leader)),
        never_met: agreed.members.is_empty(),
        removed: node.link.peers().iter().any(|peer| {
            let last = peer.last_failure.as_ref();
            matches!(last, Some(CallError::Refused { reason: Refusal::Revoked }))
        }),
        foreign_listen: (!address::is_here(node.config.listen.ip()))
            .then(|| node.config.listen.ip().to_string()),
        clocks: clocks::compared(&node.consensus),
        silent: silent(node, agreed),
        unlisted: unlisted(agreed),
        closed: node.closed.all().into_iter().map(|one| (one.zh, one.en)).collect(),
        stopped: status.stopped,
        drained: node.sites.drain.is_on(),
        unrecorded,
        recovery: recovery(node, agreed),
        rtt_max_ms: rtt_max_ms(node.membership.profile),
        voters: voters(node, agreed),
        sites: directory.sites.keys().map(|id| paged(agreed, id)).collect(),
        partner: partner(node, directory),
        mute: serves && !pages && directory.zones_of(site).next().is_some(),
        idle_relay: node.config.sip.is_some() && node.config.relay.is_some(),
        devices: devices(node, agreed, serves),
        refused_calls: node
            .exchange
            .telephony
            .as_ref()
            .map(|one| one.refusals.alarms())
            .unwrap_or_default(),
        missing_sounds: named(|sound| !sound.here),
        sounds: Some((RENDERINGS, directory.sources().len())),
        voice: node.sounds.voice.get(),
        standard_voice_sounds: named(SoundAnswer::has_standard_voice),
        has_natural_voice: node.config.speech.is_some(),
        console_without_webrtc: console.map(|at| at.ip()),
        console_numbers_without_sip: console_numbers_without_sip(&node.config, directory),
        recordings_lack_copy: node.recordings.recordings.lacks_second_copy()
            && !node.backup.copies.relies_on(&backup),
        backup: Some(backup.condition(weir_core::clock_and_random::wall())),
        copies: node.backup.copies.snapshot(&backup),
        speakers_without_pin: speakers_without_pin(node, directory),
        disk: None,
        unconfined: weir_gstreamer::unconfined().into_iter().map(Into::into).collect(),
        dead_lines: dead_lines(node),
        fax_fault: node.messages.faxes.fault(),
        database_fault: node.water.water.database_problem(),
        lost_numbers: lost_numbers(node, directory),
        unanswered: Vec::new(),
        sms_gateway: None,
        sms_refused: node.messages.sms.as_ref().and_then(Gateway::last_refusal),
        sms_reports_refused: node.messages.sms.as_ref().and_then(Gateway::reports_refusal),
        plans_without_template: plans_without_template(node, directory),
        file_faults: Vec::new(),
        secret_files: Vec::new(),
        uplink: node.budget.today(),
    }
}

fn rtt_max_ms(profile: Profile) -> u64 {
    match profile {
        Profile::Lan => 20,
        Profile::Wan => 100,
    }
}

/// This node may send the texts of any site that has no gateway of its own.
fn plans_without_template(node: &Node, directory: &Directory) -> Vec<String> {
    let (Some(gateway), site) = (&node.messages.sms, &node.config.site) else { return Vec::new() };
    let is_unfit = |kind: &StepKind| {
        matches!(kind, StepKind::Message(message)
            if gateway.plan_shortfall((directory, site), &message.text(directory, site)).is_some())
    };
    let plans = directory.plans.values();
    let unfit = plans.filter(|plan| plan.steps.iter().any(|step| is_unfit(&step.kind)));
    unfit.map(|plan| plan.id.to_string()).collect()
}

fn recovery(node: &Node, agreed: &Agreed) -> weir_ops::doctor::RecoverySnapshot {
    let (status, view) = (node.records.recovery(), node.site.view().borrow().clone());
    let mut shared: Vec<_> = view.forks.iter().map(|fork| fork.node).collect();
    shared.dedup();
    let forked = shared.iter().filter_map(|id| agreed.members.get(id)).map(|one| {
        let name = &one.name;
        (
            format!(
                "节点 {name} 的日志有两个版本：可能有两台机器使用同一身份（克隆）；请关停其中一台"
            ),
            format!(
                "the journal of {name} has two histories: two machines may share its identity (a \
                 clone); stop one of them"
            ),
        )
    });
    let own = view.is_rolled_back.then(|| identity_shared(node.config.name.as_str()));
    weir_ops::doctor::RecoverySnapshot {
        is_restoring: status.restoring.is_some() && !agreed.members.is_empty(),
        unknown: 0,
        has_number_suffix: status.record.number_suffix().is_some(),
        shared_identities: own.map(|one| (one.zh, one.en)).into_iter().chain(forked).collect(),
    }
}

fn voters(node: &Node, agreed: &Agreed) -> Vec<Voter> {
    let me = node.membership.node();
    let votes = agreed.members.get(&me).is_some_and(|own| own.role == MemberRole::Voter);
    let over_satellite = |site: &SiteId| {
        let links = agreed.directory.sites.get(site).map(|site| &site.links);
        links.is_some_and(|all| !all.is_empty() && all.iter().all(|one| one.kind == LinkKind::Geo))
    };
    let voters = agreed.members.values().filter(|member| member.role == MemberRole::Voter);
    voters
        .map(|voter| Voter {
            name: voter.name.to_string(),
            over_satellite: over_satellite(&voter.site),
            rtt_ms: node.link.peer(voter.id).filter(|_| votes).and_then(|peer| peer.rtt).map(ms),
        })
        .collect()
}

/// Of whom this node need not hear anything itself, a hub says how they are, or nobody.
fn silent(node: &Node, agreed: &Agreed) -> Vec<Silent> {
    let (me, members) = (node.membership.node(), &agreed.members);
    if node.sites.began.elapsed() < STARTUP_DURATION {
        return Vec::new();
    }
    let others = members.values().filter(|one| one.id != me && !node.sites.is_reachable(one.id));
    others
        .filter_map(|one| {
            let heard = node.link.peer(one.id).and_then(|peer| peer.last_heard);
            let since = match node.sites.reported_state(one.id) {
                Some(ReportedState::Heard(_)) => return None,
                Some(ReportedState::Silent(since)) => since,
                None if stands(members, (me, one.id), None) => heard.map(|at| at.elapsed()),
                None => return None,
            };
            let (name, site) = (one.name.to_string(), one.site.to_string());
            Some(Silent { node: name, site, ms: since.map(ms) })
        })
        .collect()
}

/// Before the first directory there is nothing to miss.
fn unlisted(agreed: &Agreed) -> Vec<(String, String)> {
    let sites = &agreed.directory.sites;
    let members = agreed.members.values().filter(|one| !sites.contains_key(&one.site));
    let missed = members.filter(|_| !sites.is_empty());
    missed.map(|one| (one.name.to_string(), one.site.to_string())).collect()
}

fn paged(agreed: &Agreed, site: &SiteId) -> Site {
    Site {
        id: site.to_string(),
        nodes: agreed.members.values().filter(|member| member.site == *site).count(),
        zones: agreed.directory.zones_of(site).map(|zone| zone.id.to_string()).collect(),
    }
}

fn partner(node: &Node, directory: &Directory) -> Option<Partner> {
    let partner = node.exchange.partner()?;
    let has_devices = !numbers::devices(directory, &node.config.site).is_empty();
    has_devices.then(|| Partner {
        name: partner.name.to_string(),
        paired: node.config.pair.is_some(),
        heard: node.exchange.pair.get().is_some_and(Pairing::is_ready),
    })
}

/// Where a relay box makes the sirens sound, nothing registers.
pub(crate) fn devices(node: &Node, agreed: &Agreed, serves: bool) -> Vec<Device> {
    let Some(telephony) = &node.exchange.telephony else { return Vec::new() };
    let (directory, site) = (&agreed.directory, &node.config.site);
    let phones = directory.extensions.values().filter(|phone| phone.site == *site);
    // A dispatcher's position may be a browser, which never registers.
    let phones = phones.filter(|phone| phone.kind != ExtensionKind::Console);
    // Nor does a line that the node reaches itself.
    let registers = |number| directory.trunk(number).servers.is_empty();
    let phones = phones.filter(|one| one.kind != ExtensionKind::Trunk || registers(&one.number));
    let speakers = directory.zones_of(site).flat_map(|zone| &zone.speakers);
    let speakers = speakers.filter(|speaker| directory.dial_up(&speaker.extension).is_none());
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

fn console_numbers_without_sip(config: &Config, directory: &Directory) -> Vec<String> {
    if config.https.is_none() || config.sip.is_some() {
        return Vec::new();
    }
    let own = directory.extensions.values().filter(|one| one.site == config.site);
    own.filter(|one| one.kind == ExtensionKind::Console).map(|one| one.number.to_string()).collect()
}

fn speakers_without_pin(node: &Node, directory: &Directory) -> Vec<String> {
    let Some(telephony) = &node.exchange.telephony else { return Vec::new() };
    let speakers = directory.zones_of(&node.config.site).flat_map(|zone| &zone.speakers);
    let dialled = speakers.map(|one| &one.extension).filter(|one| directory.dial_up(one).is_some());
    dialled
        .filter(|one| !telephony.trunk_passwords.is_known(one))
        .map(ToString::to_string)
        .collect()
}

/// Lines that this node reaches itself, and that do not work.
fn dead_lines(node: &Node) -> Vec<(String, String, String)> {
    let Some(telephony) = &node.exchange.telephony else { return Vec::new() };
    let lines = telephony.sip.carriers().borrow().clone();
    let dead = lines.iter().filter_map(|line| {
        let said = trunks::fault(line.state)?;
        Some((line.number.clone(), said.zh, said.en))
    });
    dead.collect()
}

/// Where lines of the site lead calls, and nobody is.
fn lost_numbers(node: &Node, directory: &Directory) -> Vec<(String, String)> {
    let Some(numbering) = node.config.sip.as_ref().and_then(|sip| sip.numbering().ok()) else {
        return Vec::new();
    };
    let site = &node.config.site;
    let led = directory.trunks_of(site).into_iter().flat_map(|(line, trunk)| {
        let numbers = trunk.numbers.into_iter().map(|entry| entry.inside);
        let numbers = numbers.chain(trunk.other_numbers);
        numbers.map(|number| (line.number.to_string(), number)).collect::<Vec<_>>()
    });
    led.filter(|(_, number)| directory.route(&numbering, site, number) == Dialled::Unknown)
        .collect()
}

async fn unanswered(node: &Node) -> Vec<LockedOut> {
    let Some(telephony) = &node.exchange.telephony else { return Vec::new() };
    let named = telephony.sip.unanswered().await.into_iter();
    let named = named.map(|one| LockedOut {
        number: one.number,
        address: one.address.to_string(),
        mistaken: one.wrong_password,
    });
    named.collect()
}

/// Why nobody answers at the gateway that the node's file names.
async fn sms_gateway(node: &Node) -> Option<String> {
    node.messages.sms.as_ref()?.is_there().await.err().map(|error| error.to_string())
}

async fn of_files(node: &Node, look: fn(&Config) -> Vec<BilingualText>) -> Vec<(String, String)> {
    let config = node.config.clone();
    let looked = spawn_blocking(move || look(&config));
    let said = timeout(DISK_TIMEOUT, looked).await.ok().and_then(Result::ok).unwrap_or_default();
    said.into_iter().map(|one| (one.zh, one.en)).collect()
}

/// A running node takes up nothing else of its file.
fn until_a_restart(config: &Config) -> Vec<BilingualText> {
    let faults = config_check::while_running(config).into_iter();
    let to_do = |one: BilingualText| BilingualText {
        zh: format!("{}，然后重启节点", one.zh),
        en: format!("{}, then restart the node", one.en),
    };
    faults.map(to_do).collect()
}

pub(crate) async fn disk(node: &Node) -> Option<Disk> {
    let data = node.config.data.clone();
    let asked = spawn_blocking(move || rustix::fs::statvfs(&data));
    let said = timeout(DISK_TIMEOUT, asked).await.ok()?.ok()?.ok()?;
    let bytes = |blocks: u64| blocks.saturating_mul(said.f_frsize);
    Some(Disk { free_bytes: bytes(said.f_bavail), bytes: bytes(said.f_blocks) })
}
