//! People who sign in at a console of another site bring their number. The visited site asks the
//! number's home site for a lease and renews it; while that holds, the home site rings the console
//! beside the number's own telephones. Nothing of it is stored.

mod leases;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, watch};
use weir_core::endpoint;
use weir_core::sites::{SITE_CALL_OPTIONS, Sites};
use weir_core::wakeup::next_tick;
use weir_media::call::{self, SettingsOf};
use weir_media::leg::{HotDesk, HotDeskOf};
use weir_media::softphone::Softphones;
use weir_model::cluster::State;
use weir_model::directory::Action;
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{NodeId, PersonId, SiteId};
use weir_model::text;

use self::leases::Leases;
use super::number_settings::NumberSettingsTable;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
const RENEWAL_INTERVAL: Duration = Duration::from_secs(10);
/// More consoles than a node has.
const NUMBERS_MAX: usize = 64;

/// All numbers of the site that is asked whose consoles are on at the site that asks.
#[derive(Debug, Serialize, Deserialize)]
pub struct RoamingRequest {
    numbers: BTreeSet<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct RoamingReply {
    granted: Grants,
}

weir_model::stored! {
    RoamingRequest, 86, 4 << 10, "request for leases on numbers";
    RoamingReply, 87, 4 << 10, "leases on numbers";
}

endpoint! {
    pub(crate) RoamingEndpoint: RoamingRequest => RoamingReply, SITE_CALL_OPTIONS;
}

/// By number: whether its person has set anything that only the home site carries out.
pub type Grants = BTreeMap<String, bool>;

/// Whose number it is, if that person may bring it to a site: the right to call there is needed.
pub(crate) fn visitor<'a>(state: &'a State, number: &str, site: &SiteId) -> Option<&'a PersonId> {
    let directory = &state.directory;
    let is_brought = directory.extensions.get(number)?.site != *site;
    let person = &directory.person_at(number)?.id;
    let may = directory.best_role(person, Action::Page, site).is_ok();
    (is_brought && may && state.level() >= SEALED_LEVEL).then_some(person)
}

/// Clones share the same state.
#[derive(Clone)]
pub struct Roaming {
    sites: Sites,
    phones: Option<Softphones>,
    settings: NumberSettingsTable,
    /// As the home site.
    leases: Arc<Mutex<Leases>>,
    /// As the visited site.
    grants: watch::Sender<Grants>,
}

impl Roaming {
    pub fn new(sites: &Sites, phones: Option<Softphones>, settings: NumberSettingsTable) -> Self {
        let (leases, grants) = Default::default();
        Self { sites: sites.clone(), phones, settings, leases, grants }
    }

    fn leases(&self) -> MutexGuard<'_, Leases> {
        self.leases.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn is_reachable(&self, site: &SiteId) -> bool {
        self.sites.peer_of(site).is_some_and(|peer| self.sites.is_reachable(peer))
    }

    pub fn grants(&self) -> watch::Receiver<Grants> {
        self.grants.subscribe()
    }

    /// Whether a console of this node has the number.
    pub fn is_here(&self, number: &str) -> bool {
        self.phones.as_ref().is_some_and(|phones| phones.is_ready(number))
    }

    /// Whether a console of another site has it.
    pub(crate) fn is_away(&self, number: &str) -> bool {
        !self.leases().sites_of(Instant::now(), number).is_empty()
    }

    /// Whether callers of this site ring a visitor's console without going to the home site and
    /// back.
    pub(crate) fn rings_directly(&self, number: &str, home: &SiteId) -> bool {
        let needs_home = self.grants.borrow().get(number) == Some(&true);
        self.is_here(number) && !(needs_home && self.is_reachable(home))
    }

    /// Where people have signed in, at telephones and at consoles of other sites.
    pub(crate) fn hot_desks(&self) -> HotDeskOf {
        let roaming = self.clone();
        HotDeskOf(Arc::new(move |number| {
            let sites = roaming.leases().sites_of(Instant::now(), number).into_iter();
            let sites = sites.filter(|site| roaming.is_reachable(site)).map(HotDesk::Site);
            let telephone = roaming.settings.of(number).signed_in_at;
            let telephone = telephone.map(|desk| HotDesk::Telephone(desk.to_string()));
            telephone.into_iter().chain(sites).collect()
        }))
    }

    /// What is set for numbers, with the mobiles of people whose console is on.
    pub(crate) fn settings_for_calls(&self) -> SettingsOf {
        let (roaming, settings) = (self.clone(), self.settings.for_calls());
        Arc::new(move |number| call::NumberSettings {
            mobile: roaming.mobile(number),
            ..settings(number)
        })
    }

    fn mobile(&self, number: &str) -> Option<(String, Duration)> {
        if !self.is_here(number) && !self.is_away(number) {
            return None;
        }
        let after = self.settings.of(number).mobile_delay()?;
        let directory = self.sites.agreed.borrow().state.directory.clone();
        Some((directory.person_at(number)?.contacts.mobile.clone()?, after))
    }

    /// After `None` the other site asks again.
    pub(crate) fn answer(&self, from: NodeId, request: RoamingRequest) -> Option<RoamingReply> {
        let site = self.sites.site_of(from).filter(|_| self.sites.has_devices())?;
        let state = self.sites.agreed.borrow().state.clone();
        let is_granted = |number: &String| {
            let home = state.directory.extensions.get(number.as_str()).map(|one| &one.site);
            home == Some(&self.sites.own) && visitor(&state, number, &site).is_some()
        };
        let numbers: BTreeSet<String> =
            request.numbers.into_iter().take(NUMBERS_MAX).filter(is_granted).collect();
        let grant = |number: &String| (number.clone(), self.settings.of(number).redirects_calls());
        let reply = RoamingReply { granted: numbers.iter().map(grant).collect() };
        self.leases().renew(Instant::now(), site, numbers);
        Some(reply)
    }

    /// The numbers of other sites whose consoles are on here, by home site.
    fn visitors(&self) -> BTreeMap<SiteId, BTreeSet<String>> {
        let directory = self.sites.agreed.borrow().state.directory.clone();
        let mut visitors: BTreeMap<SiteId, BTreeSet<String>> = BTreeMap::new();
        for number in self.phones.iter().flat_map(Softphones::ready_numbers) {
            let home = directory.extensions.get(number.as_str()).map(|one| &one.site);
            if let Some(home) = home.filter(|home| **home != self.sites.own) {
                visitors.entry(home.clone()).or_default().insert(number);
            }
        }
        visitors
    }

    async fn ask(&self, home: SiteId, numbers: BTreeSet<String>) -> Option<Grants> {
        let (peer, request) = (self.sites.peer_of(&home)?, RoamingRequest { numbers });
        let RoamingReply { mut granted } =
            endpoint::call::<RoamingEndpoint>(&self.sites.link, peer, &request).await.ok()?;
        granted.retain(|number, _| request.numbers.contains(number));
        Some(granted)
    }

    /// Renews the leases of visitors, and journals who of this site has signed in elsewhere.
    pub async fn run(self, notes: mpsc::Sender<String>) {
        let (mut asked, mut asked_at) = (BTreeMap::new(), Instant::now());
        let mut away = BTreeSet::new();
        loop {
            // Leases run out, and consoles become ready, without a word.
            next_tick(POLL_INTERVAL).await;
            away = self.note_changes(&away, &notes);
            let visitors = self.visitors();
            if visitors == asked && asked_at.elapsed() < RENEWAL_INTERVAL {
                continue;
            }
            // A site whose people have all left is told so once; otherwise its leases expire.
            let mut requests: BTreeMap<SiteId, BTreeSet<String>> =
                asked.into_keys().map(|home| (home, BTreeSet::new())).collect();
            requests.extend(visitors.clone());
            (asked, asked_at) = (visitors, Instant::now());
            let replies =
                join_all(requests.into_iter().map(|(home, all)| self.ask(home, all))).await;
            let now: Grants = replies.into_iter().flatten().flatten().collect();
            self.grants.send_if_modified(|before| std::mem::replace(before, now) != *before);
        }
    }

    fn note_changes(
        &self,
        before: &BTreeSet<(String, SiteId)>,
        notes: &mpsc::Sender<String>,
    ) -> BTreeSet<(String, SiteId)> {
        let owned = |(number, site): (&String, &SiteId)| (number.clone(), site.clone());
        let now: BTreeSet<_> = self.leases().all(Instant::now()).map(owned).collect();
        let came = now.difference(before).map(|(number, site)| {
            text!([
                "{number}：",
                ("已在 {site} 站的控制台登录。", "Signed in at a console of {site}.")
            ])
            .to_string()
        });
        let left = before.difference(&now).map(|(number, site)| {
            text!([
                "{number}：",
                ("不再在 {site} 站的控制台振铃。", "No longer rings at a console of {site}.")
            ])
            .to_string()
        });
        for note in came.chain(left) {
            if let Err(full) = notes.try_send(note) {
                let note = full.into_inner();
                tracing::warn!(
                    note,
                    "日志繁忙，一次登录未能记录 / a sign-in found no room in the journal"
                );
            }
        }
        now
    }
}

#[cfg(test)]
mod tests {
    use weir_model::codec;

    use super::*;

    #[test]
    fn leases_read_as_they_were_written() {
        record_samples::check("roaming-request", codec::encode::<RoamingRequest>, codec::decode);
        record_samples::check("roaming-reply", codec::encode::<RoamingReply>, codec::decode);
    }
}
