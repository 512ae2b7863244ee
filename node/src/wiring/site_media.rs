//! Everything that is heard and seen at the site, and the task that drives its devices.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context;
use tokio::sync::{Semaphore, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_cameras::pulls::CameraPulls;
use weir_cameras::service::NodeVideo;
use weir_consensus::disk::RocksDisk;
use weir_consensus::live::LiveValues;
use weir_consensus::site::{self, ActiveNodes, Site};
use weir_consensus::store::AppliedView;
use weir_core::clock_and_random;
use weir_core::config::{Config, SpeechConfig};
use weir_core::consensus::{Consensus, Runtime};
use weir_core::password::Passwords;
use weir_core::records::Records;
use weir_core::search::JournalSearch;
use weir_core::sites::Sites;
use weir_core::sites::drain::Drain;
use weir_core::sites::indirect_liveness::IndirectLiveness;
use weir_core::sites::serving::LastServing;
use weir_core::sounds::Sounds;
use weir_core::sounds::versions::Versions;
use weir_dispatch::plan::EffectAction;
use weir_duty::service::Duty;
use weir_exchange::broadcast::Broadcasts;
use weir_exchange::conferences::{self, NodeConferences};
use weir_exchange::telephony::{self, CallRecords, Telephony, calls, lamps, services};
use weir_messages::fax::Faxes;
use weir_messages::service::Messages;
use weir_messages::sms::Gateway;
use weir_model::id::{NodeId, SiteId};
use weir_plans::effects::drill::{DrillSink, PageExtent, Rehearsal};
use weir_plans::effects::group_calls::GroupCalls;
use weir_plans::effects::people::{MESSAGES_MAX, People};
use weir_plans::effects::siren_box::SirenBox;
use weir_plans::effects::speakers::Speakers;
use weir_plans::effects::{SiteEffects, ZoneDevices};
use weir_recordings::service::{Recordings, rules};
use weir_transport::Link;
use weir_water::service::Water;
use weir_water::service::telephone::ReadingsByTelephone;

fn leader(consensus: &Consensus) -> Arc<dyn Fn() -> Option<NodeId> + Send + Sync> {
    let consensus = consensus.clone();
    Arc::new(move || consensus.status().leader)
}

/// Everything heard at the site, and the site's own machine.
pub(crate) struct SiteMedia {
    pub(crate) sounds: Arc<Sounds>,
    pub(crate) sites: Sites,
    pub(crate) live: LiveValues,
    pub(crate) telephony: Option<Arc<Telephony>>,
    pub(crate) rooms: NodeConferences,
    pub(crate) pictures: NodeVideo,
    pub(crate) sms: Option<Gateway>,
    pub(crate) site: Site<RocksDisk>,
    pub(crate) passwords: Passwords,
    pub(crate) records: Records,
    pub(crate) recordings: Arc<Recordings>,
    pub(crate) faxes: Faxes,
    pub(crate) broadcasts: Broadcasts,
    pub(crate) duty_room: Duty,
    pub(crate) search: JournalSearch,
    pub(crate) water: Arc<Water>,
}

fn sites(
    config: &Config,
    (me, link, duty, holds): (NodeId, &Link, &ActiveNodes, Option<site::IsActiveNode>),
    consensus: &Consensus,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> Sites {
    let sites = Sites {
        me,
        own: config.site.clone(),
        link: link.clone(),
        agreed: consensus.view(),
        duty: duty.clone(),
        holds,
        tasks: tasks.clone(),
        last_serving: LastServing::default(),
        drain: Drain::default(),
        indirect_liveness: IndirectLiveness::default(),
        leader: leader(consensus),
        began: Instant::now(),
        stop: stop.child_token(),
    };
    tasks.spawn(stop.clone().run_until_cancelled_owned(sites.clone().sample_serving()));
    sites
}

async fn sounds(
    config: &Config,
    me: NodeId,
    consensus: &Consensus,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<Arc<Sounds>> {
    let directory = consensus.view().borrow().state.directory.clone();
    let versions = Arc::new(Versions::open(&config.data, directory));
    tasks.spawn(versions.clone().follow(consensus.view(), stop.clone()));
    let natural = config.speech.as_ref().map(SpeechConfig::voice);
    Sounds::open(me, (&config.sounds(), natural), versions, tasks, stop).await
}

type MediaFoundation<'a> =
    (NodeId, &'a Link, RocksDisk, &'a ActiveNodes, Option<site::IsActiveNode>);

pub(crate) async fn media(
    config: &Config,
    (me, link, disk, duty, holds): MediaFoundation<'_>,
    consensus: &Consensus,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<SiteMedia> {
    let sounds = sounds(config, me, consensus, tasks, stop).await?;
    let sites = sites(config, (me, link, duty, holds.clone()), consensus, tasks, stop);
    let (live, broadcasts) = (weir_core::live::start(&sites), Broadcasts::default());
    let pictures = NodeVideo::start(config, &sites, tasks, stop).await?;
    let (gateway, records) = (Gateway::start(config.sms.as_ref()), Records::new(sites.own.clone()));
    let (recordings, begun) = Recordings::new(config.data.clone(), records.clone(), sites.clone());
    let water = Water::open(disk.clone(), &sites, &records).await?;
    let (faxes, passwords) = (Faxes::new(config, &records, &recordings.files), Passwords::new()?);
    let given = telephony::TelephonyParts {
        config,
        agreed: consensus.view(),
        sites: &sites,
        live: &live,
        sounds: &sounds,
        passwords: &passwords,
        notifier: gateway.clone().map(|gateway| Arc::new(gateway) as _),
        records: &records,
        faxes: Arc::new(faxes.clone()),
        files: &recordings.files,
        broadcasts: &broadcasts,
        readings: Arc::new(ReadingsByTelephone { water: water.clone(), sounds: sounds.clone() }),
        recorder: &rules::recorder(&recordings, &sounds, tasks, stop),
        tasks,
        stop,
    };
    let (telephony, of_calls) = telephony::start(given).await?.unzip();
    let telephony = telephony.map(Arc::new);
    let rooms = gather(&config.site, telephony.as_deref(), &sounds, consensus, tasks);
    let phones = telephony.as_deref();
    let devices = devices(config, (phones, &broadcasts), &sounds, consensus, tasks, stop).await?;
    let people =
        people(config, phones, (gateway, Messages::new(config, &records, &sites)), &sounds);
    let duty_room = duty_room(&people, phones, (&records, &sites, &passwords));
    let drivers = (devices, people, rooms.clone(), (camera_pulls(&pictures, tasks, stop), phones));
    let resumed = telephony.as_ref().map(|one| one.resumed.clone()).unwrap_or_default();
    let settings = site_settings(config, (me, &records), resumed, holds);
    let site = start_site(config, settings, disk, consensus, (drivers, tasks, stop)).await?;
    records.start((&site, &sites), tasks, stop).await;
    recordings.start(begun, tasks, stop);
    duty_room.start(tasks, stop);
    if let Some((telephony, of_calls)) = telephony.as_ref().zip(of_calls) {
        write_down(of_calls, &site, config, &rooms, tasks);
        follow_other_sites(telephony, (&live, &sites), tasks, stop);
    }
    Ok(SiteMedia {
        search: JournalSearch::start((config, &records, &sites, &sounds), tasks, stop)?,
        sms: duty_room.people.gateway.clone(),
        sounds,
        sites,
        live,
        telephony,
        rooms,
        pictures,
        duty_room,
        site,
        passwords,
        records,
        recordings,
        faxes,
        broadcasts,
        water,
    })
}

fn follow_other_sites(
    telephony: &Arc<Telephony>,
    (live, sites): (&LiveValues, &Sites),
    tasks: &TaskTracker,
    stop: &CancellationToken,
) {
    lamps::start(telephony, live, sites);
    let voice = (telephony.audio_links.clone(), telephony.between.clone());
    tasks.spawn(sites.clone().watch(voice, telephony.conferences.clone(), stop.clone()));
}

fn duty_room(
    people: &People,
    telephony: Option<&Telephony>,
    (records, sites, passwords): (&Records, &Sites, &Passwords),
) -> Duty {
    Duty {
        records: records.clone(),
        sites: sites.clone(),
        people: people.clone(),
        numbers: telephony.map(|one| one.numbers.clone()),
        passwords: passwords.clone(),
        counters: Arc::default(),
    }
}

fn camera_pulls(
    pictures: &NodeVideo,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> CameraPulls {
    CameraPulls {
        pictures: pictures.clone(),
        tasks: tasks.clone(),
        stop: stop.clone(),
        live: Arc::default(),
    }
}

fn site_settings(
    config: &Config,
    (node, records): (NodeId, &Records),
    calls: site::ResumedCalls,
    holds: Option<site::IsActiveNode>,
) -> site::SiteSettings {
    let records = records.clone();
    site::SiteSettings {
        node,
        site: config.site.clone(),
        wall: Arc::new(clock_and_random::wall),
        salt: Arc::new(|| clock_and_random::mint().ok()),
        calls,
        on_duty: Arc::new(move |directory| records.on_duty(directory, clock_and_random::wall())),
        holds,
    }
}

/// What calls and conferences leave goes into the journal.
fn write_down(
    records: CallRecords,
    site: &Site<RocksDisk>,
    config: &Config,
    rooms: &NodeConferences,
    tasks: &TaskTracker,
) {
    let CallRecords { calls, conferences, refused: (refusals, refused), notes } = records;
    tasks.spawn(services::record(notes, site.clone()));
    tasks.spawn(refusals.record(refused, site.clone()));
    tasks.spawn(calls::record(calls, site.clone()));
    let opened = rooms.opened.clone();
    tasks.spawn(conferences::record(conferences, site.clone(), config.site.clone(), opened));
}

/// What the site's effects are carried out with.
type DeviceDrivers<'a> =
    (ZoneDevices, People, NodeConferences, (CameraPulls, Option<&'a Telephony>));

async fn start_site(
    config: &Config,
    settings: site::SiteSettings,
    disk: RocksDisk,
    consensus: &Consensus,
    (drivers, tasks, stop): (DeviceDrivers<'_>, &TaskTracker, &CancellationToken),
) -> anyhow::Result<Site<RocksDisk>> {
    let (devices, people, rooms, (pulls, telephony)) = drivers;
    let group_calls = GroupCalls {
        talk: telephony.map(|one| one.talk.clone()),
        sounds: people.sounds.clone(),
        tasks: tasks.clone(),
        stop: stop.clone(),
        live: Arc::default(),
    };
    let rehearsal = rehearsal(&devices, consensus.view());
    let readiness = weir_plans::effects::readiness::Readiness::new(people.clone(), &devices);
    let drills =
        DrillSink::new(config.drill_sink(), rehearsal, readiness, tasks.clone(), stop.clone());
    let effects = Arc::new(SiteEffects { devices, people, rooms, pulls, group_calls, drills });
    let view = consensus.view();
    Ok(Site::start::<Runtime, _>(settings, disk, view, effects, stop.clone()).await?)
}

/// What brings people together.
fn gather(
    site: &SiteId,
    telephony: Option<&Telephony>,
    sounds: &Arc<Sounds>,
    consensus: &Consensus,
    tasks: &TaskTracker,
) -> NodeConferences {
    NodeConferences {
        site: site.clone(),
        conferences: telephony.map(|one| one.conferences.clone()),
        sounds: sounds.clone(),
        agreed: consensus.view(),
        tasks: tasks.clone(),
        live: Arc::default(),
        opened: Arc::default(),
    }
}

/// What reaches the site's people.
fn people(
    config: &Config,
    telephony: Option<&Telephony>,
    (gateway, messages): (Option<Gateway>, Messages),
    sounds: &Arc<Sounds>,
) -> People {
    People {
        site: config.site.clone(),
        phones: telephony.map(|one| (one.sip.clone(), one.callouts.0.clone())),
        recorder: telephony.map(|one| one.callouts.1.clone()),
        gateway,
        agreed: messages.sites.agreed.clone(),
        tasks: messages.sites.tasks.clone(),
        messages,
        sounds: sounds.clone(),
        turns: Arc::new(Semaphore::new(MESSAGES_MAX)),
        live: Arc::default(),
    }
}

/// What drives the site's zones, as the node's file says.
async fn devices(
    config: &Config,
    (telephony, broadcasts): (Option<&Telephony>, &Broadcasts),
    sounds: &Arc<Sounds>,
    consensus: &Consensus,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<ZoneDevices> {
    Ok(match (telephony, config.relay) {
        (Some(telephony), _) => {
            let (parts, view) =
                ((telephony, broadcasts.feeds.clone(), config.numbering()), consensus.view());
            ZoneDevices::Speakers(Speakers::new(parts, sounds.clone(), view, tasks.clone()))
        }
        (None, Some(address)) => {
            let siren_box = SirenBox::start(address, tasks.clone(), stop.clone()).await;
            ZoneDevices::SirenBox(
                siren_box.context("relay：无法打开套接字 / relay: cannot open a socket")?,
            )
        }
        (None, None) => ZoneDevices::None,
    })
}

/// What a drill tries: everything that a real page needs but the devices.
fn rehearsal(devices: &ZoneDevices, view: watch::Receiver<Arc<AppliedView>>) -> Box<Rehearsal> {
    let speakers = match devices {
        ZoneDevices::Speakers(speakers) => Some(speakers.clone()),
        ZoneDevices::SirenBox(_) | ZoneDevices::None => None,
    };
    Box::new(move |order| {
        let (played, count) = match order.action {
            EffectAction::Page { speaker: Some(_), .. } => (None, 1),
            EffectAction::Page { zone, sound, repeat, is_broadcast, .. } => {
                let known =
                    view.borrow().state.directory.zones.get(&zone).map(|z| z.speakers.len());
                (
                    Some((sound, is_broadcast, repeat)),
                    u16::try_from(known.unwrap_or(0)).unwrap_or(u16::MAX),
                )
            }
            EffectAction::Call { sound, .. } => (Some((sound, false, 1)), 1),
            EffectAction::CallGroup(call) => (Some((call.sound, false, call.repeat)), 1),
            EffectAction::Message { .. }
            | EffectAction::Confer { .. }
            | EffectAction::Pull { .. } => (None, 1),
        };
        let speakers = speakers.clone();
        Box::pin(async move {
            let (length, siren) = match (&speakers, played) {
                (Some(speakers), Some((sound, is_broadcast, repeat))) => {
                    speakers.rehearse((&sound, is_broadcast), repeat).await
                }
                _ => (Duration::ZERO, false),
            };
            PageExtent { length, speakers: count, siren }
        })
    })
}
