//! Alarms about the site's own equipment, as far as its escalation policy names it: loudspeakers,
//! outside lines, cameras, its other node, and emergency calls that nobody took.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, sleep};
use weir_cameras::service::NodeVideo;
use weir_consensus::site::SiteView;
use weir_core::numbers::name_of;
use weir_core::numbers::speaker_registers;
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_core::sites::Sites;
use weir_dispatch::alarm::AlarmCause;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, EscalationPolicy, Level, Watched};
use weir_model::id::CameraId;
use weir_sip::{LineState, Sip};

const LOOK_INTERVAL: Duration = Duration::from_secs(1);
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(15);
/// A camera that has shown no picture for longer has failed.
const PICTURE_AGE_MAX_MS: u64 = 60_000;
/// More of them at once help nobody.
const ALARMS_MAX: usize = 50;
const KINDS: [&str; 5] = ["speakers_lost", "line_down", "camera_lost", "node_lost", MISSED];
pub(crate) const MISSED: &str = "emergency_missed";

pub struct EquipmentWatch {
    pub records: Records,
    pub sites: Sites,
    pub sip: Option<Sip>,
    pub video: NodeVideo,
    pub own_site: watch::Receiver<Arc<SiteView>>,
    /// For each camera that was tried, whether it showed nothing.
    pub blind: Mutex<BTreeMap<CameraId, bool>>,
}

fn fault(kind: &'static str, of: impl std::fmt::Display, zh: String, en: String) -> NewAlarm {
    let cause = AlarmCause { key: format!("{kind}/{of}"), ..AlarmCause::default() };
    NewAlarm { kind, text: BilingualText { zh, en }, cause }
}

impl EquipmentWatch {
    pub async fn run(self) {
        tokio::join!(self.follow_faults(), self.try_cameras());
    }

    fn policy(&self) -> (Arc<Directory>, EscalationPolicy) {
        let directory = self.sites.agreed.borrow().state.directory.clone();
        let policy = directory.escalation_policy(&self.sites.own).unwrap_or_default();
        (directory, policy)
    }

    /// Cameras are open only while somebody looks, so each is opened now and then.
    async fn try_cameras(&self) {
        let mut wakeup = self.sites.wakeup(LOOK_INTERVAL);
        loop {
            let (directory, policy) = self.policy();
            let is_watched = policy.watch.contains(&Watched::Cameras) && self.sites.has_devices();
            // A drone that does not fly has no fault.
            let fixed = directory.cameras.values().filter(|one| is_watched && !one.pushes());
            for camera in fixed.filter(|one| one.site == self.sites.own) {
                let picture = self.video.snapshot(&camera.id, SNAPSHOT_TIMEOUT).await;
                let is_blind =
                    !matches!(picture, Ok(Some((_, age_ms))) if age_ms < PICTURE_AGE_MAX_MS);
                self.blind
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .insert(camera.id.clone(), is_blind);
            }
            let pause = Duration::from_secs(u64::from(policy.fault_after_s) / 2);
            match is_watched {
                true => sleep(pause.max(LOOK_INTERVAL)).await,
                false => wakeup.wait().await,
            }
        }
    }

    fn speakers(&self, directory: &Directory, sip: &Sip) -> Vec<NewAlarm> {
        let lost = directory.zones_of(&self.sites.own).filter_map(|zone| {
            // A camera that is lost has an alarm of its own.
            let registering =
                zone.speakers.iter().filter(|one| speaker_registers(directory, &zone.site, one));
            let count =
                registering.filter(|one| !sip.is_registered(one.extension.as_str())).count();
            let zh = format!("{}有 {count} 个喇叭离线；请检查其电源和网络", zone.name_zh);
            let en = format!(
                "{}: loudspeakers offline: {count}; check their power and network",
                zone.name_en
            );
            (count > 0).then(|| fault(KINDS[0], &zone.id, zh, en))
        });
        lost.collect()
    }

    fn faults(&self, directory: &Directory, watched: Watched) -> Vec<NewAlarm> {
        match (watched, &self.sip) {
            (Watched::Loudspeakers, Some(sip)) => self.speakers(directory, sip),
            (Watched::Lines, Some(sip)) => {
                let lines = sip.carriers().borrow().clone();
                let down = lines
                    .iter()
                    .filter(|line| matches!(line.state, LineState::Down(_)))
                    .map(|line| {
                        let zh = format!("外线 {} 中断；请联系运营商，并改用其他线路", line.number);
                        let en = format!(
                            "Line {} is down; call the carrier, and use another line",
                            line.number
                        );
                        fault(KINDS[1], &line.number, zh, en)
                    });
                down.collect()
            }
            (Watched::Cameras, _) => {
                let blind = self.blind.lock().unwrap_or_else(PoisonError::into_inner);
                let lost =
                    directory.cameras.values().filter(|one| blind.get(&one.id) == Some(&true)).map(
                        |camera| {
                            let zh = format!("摄像机“{}”没有画面；请检查其电源和网络", camera.name);
                            let en = format!(
                                "Camera {} shows nothing; check its power and network",
                                camera.name
                            );
                            fault(KINDS[2], &camera.id, zh, en)
                        },
                    );
                lost.collect()
            }
            (Watched::Nodes, _) => {
                let others = self.sites.others_here().into_iter();
                let lost = others.filter(|one| !self.sites.is_reachable(one.id)).map(|node| {
                    let zh = format!("本站的节点 {} 失联，现无备用；请检查该主机", node.name);
                    let en = format!(
                        "Node {} of this site is lost, so there is no spare; check its host",
                        node.name
                    );
                    fault(KINDS[3], &node.name, zh, en)
                });
                lost.collect()
            }
            (Watched::EmergencyCalls, _) => {
                let view = self.own_site.borrow().clone();
                let missed = view.picture.calls.missed.iter().map(|call| {
                    let from = format!("{} {}", name_of(directory, &call.from), call.from);
                    let zh = format!("未接紧急来电：{}；请立即回拨", from.trim());
                    let en =
                        format!("A call for help from {} was missed; call back now", from.trim());
                    let mut alarm = fault(MISSED, call.call, zh, en);
                    alarm.cause.level = Some(Level::Yellow);
                    alarm
                });
                missed.collect()
            }
            (Watched::Loudspeakers | Watched::Lines, None) => Vec::new(),
        }
    }

    async fn follow_faults(&self) {
        let (mut failing, mut serves_since) =
            (BTreeMap::<String, Instant>::new(), Some(Instant::now()));
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL);
        loop {
            wakeup.wait().await;
            let (directory, policy) = self.policy();
            if !self.sites.has_devices() {
                (failing, serves_since) = (BTreeMap::new(), None);
                continue;
            }
            let serves_since = *serves_since.get_or_insert_with(Instant::now);
            // Registrations run out and nodes fall silent without a word.
            wakeup.again_if(!policy.watch.is_empty());
            let delay = Duration::from_secs(policy.fault_after_s.into());
            let watched: BTreeSet<Watched> = policy.watch.into_iter().collect();
            let faults: Vec<_> =
                watched.into_iter().flat_map(|one| self.faults(&directory, one)).collect();
            let is_failing = |key: &String| faults.iter().any(|one| one.cause.key == *key);
            failing.retain(|key, _| is_failing(key));
            let mut active = BTreeSet::new();
            for (id, alarm) in self.records.alarms().iter() {
                let own = alarm
                    .active()
                    .filter(|one| one.site == self.sites.own && KINDS.contains(&&*one.kind));
                wakeup.again_if(own.is_some());
                match own.map(|raised| &raised.cause.key) {
                    // Right after a start, cameras and lines have not been tried yet.
                    Some(key) if !is_failing(key) && serves_since.elapsed() >= delay => {
                        self.records.clear(*id).await
                    }
                    key => active.extend(key.cloned()),
                }
            }
            for alarm in faults {
                let since = failing.entry(alarm.cause.key.clone()).or_insert_with(Instant::now);
                wakeup.at(*since + delay);
                let is_due = alarm.kind == MISSED || since.elapsed() >= delay;
                if is_due
                    && active.len() < ALARMS_MAX
                    && active.insert(alarm.cause.key.clone())
                    && !self.records.raise_with(Records::new_alarm_id(), alarm, &directory).await
                {
                    sleep(delay).await;
                }
            }
        }
    }
}
