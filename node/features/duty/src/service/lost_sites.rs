//! A site that is not heard for half a minute is an alarm at every centre, each of which
//! acknowledges its own. A site that hears nobody raises one alarm, not one for each of the others.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use weir_core::records::Records;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, SiteClass};
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{Hash, RecordId, SiteId};

use super::Duty;

/// These are shown only at the site that raised them.
pub(crate) const SITE_LOST: &str = "site_lost";
pub(crate) const CUT_OFF: &str = "cut_off";
const LOOK_INTERVAL: Duration = Duration::from_secs(2);
/// Longer than a restart or a brief rain fade on a satellite link.
const LOST_DELAY: Duration = Duration::from_secs(30);
/// More of them help nobody.
const ALARMS_MAX: usize = 50;

/// The end of an alarm's id says whom it is about, so that the next start finds it. An alarm about
/// the own site is that it is cut off.
pub(crate) fn mark(site: &SiteId) -> [u8; 8] {
    Hash::of(&[site.as_str().as_bytes()]).0.first_chunk().copied().unwrap_or_default()
}

fn alarm_text(directory: &Directory, own: &SiteId, lost: &SiteId) -> (&'static str, BilingualText) {
    if lost == own {
        let zh =
            "本站与其他站点全部失联，现独立运行；请检查上行链路，并用其他方式向上级报告".into();
        let en = "This site is cut off; check its uplink, and report by other means".into();
        return (CUT_OFF, BilingualText { zh, en });
    }
    let BilingualText { zh, en } = directory.site_label(lost);
    let zh = format!("与{zh}失联；请用手机或卫星电话联系其值班室，并检查链路");
    let en = format!(
        "{en} is unreachable; call its duty room by mobile or satellite, and check the link"
    );
    (SITE_LOST, BilingualText { zh, en })
}

impl Duty {
    /// The sites that are silent now, and of them or the own site those that this one alarms for.
    fn silent_sites(&self) -> (BTreeSet<SiteId>, BTreeSet<SiteId>) {
        let (state, own) = (self.sites.agreed.borrow().state.clone(), &self.sites.own);
        let mut is_heard: BTreeMap<&SiteId, bool> = BTreeMap::new();
        for member in state.members.values().filter(|member| member.site != *own) {
            *is_heard.entry(&member.site).or_default() |= self.sites.is_reachable(member.id);
        }
        let mut silent: BTreeSet<SiteId> =
            is_heard.iter().filter(|(_, is)| !**is).map(|(site, _)| (*site).clone()).collect();
        let is_centre =
            state.directory.sites.get(own).is_some_and(|site| site.class != SiteClass::Reservoir);
        let is_alone = !silent.is_empty()
            && silent.len() == is_heard.len()
            && (silent.len() > 1 || !is_centre);
        let alarming = match is_alone {
            true => BTreeSet::from([own.clone()]),
            false => silent.iter().filter(|_| is_centre).take(ALARMS_MAX).cloned().collect(),
        };
        silent.extend(is_alone.then(|| own.clone()));
        (silent, alarming)
    }

    /// Those that this site has raised and not cleared.
    fn lost_site_alarms(&self) -> Vec<RecordId> {
        let open = self.records.alarms();
        let active = open.iter().filter(|(_, alarm)| {
            let own = alarm.raised.as_ref().filter(|raised| raised.site == self.sites.own);
            own.is_some_and(|raised| [SITE_LOST, CUT_OFF].contains(&&*raised.kind))
                && alarm.cleared().is_none()
        });
        active.map(|(id, _)| *id).collect()
    }

    pub(crate) async fn watch_other_sites(&self) {
        // Since when each has been silent, and whether its alarm was raised.
        let mut lost: BTreeMap<SiteId, (Instant, bool)> = BTreeMap::new();
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL);
        loop {
            wakeup.wait().await;
            if !self.sites.has_devices() || self.sites.agreed.borrow().state.level() < SEALED_LEVEL
            {
                lost.clear();
                continue;
            }
            let ((silent, alarming), active) = (self.silent_sites(), self.lost_site_alarms());
            wakeup.again_if(self.sites.has_peers() || !active.is_empty());
            let is_about = |id: &RecordId, site: &SiteId| id.0.ends_with(&mark(site));
            for id in active.iter().filter(|id| !silent.iter().any(|site| is_about(id, site))) {
                self.records.clear(*id).await;
            }
            lost.retain(|site, _| alarming.contains(site));
            for site in alarming {
                let (since, is_raised) =
                    lost.entry(site.clone()).or_insert((Instant::now(), false));
                wakeup.at(*since + LOST_DELAY);
                if since.elapsed() >= LOST_DELAY
                    && !std::mem::replace(is_raised, true)
                    && !active.iter().any(|id| is_about(id, &site))
                {
                    let (mut id, (kind, text)) = (
                        Records::new_alarm_id(),
                        alarm_text(&self.directory(), &self.sites.own, &site),
                    );
                    id.0[8..].copy_from_slice(&mark(&site));
                    self.records.raise(id, kind, text).await;
                }
            }
        }
    }
}
