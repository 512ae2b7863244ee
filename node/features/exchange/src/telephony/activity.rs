//! What the telephones of the site do: which are busy, or want no calls, and since when the others
//! have not talked. Groups ring by it.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;
use weir_core::records::Records;
use weir_core::wakeup::next_tick;
use weir_media::call::Exchange;
use weir_media::conference::Conferences;
use weir_model::directory::{Directory, DutyTeam};
use weir_model::id::{SiteId, WallMs};

use super::hotline::Hotline;
use super::number_settings::{NumberSettingsTable, VoicemailMode};
use super::parts::TelephonyParts;
use super::roaming::Roaming;
use crate::talk::Talk;
use crate::talk::view::SharedTalkView;

/// How often it is looked who talks in a conference.
const CONFERENCE_LOOK_INTERVAL: Duration = Duration::from_secs(1);

/// Clones share it. Before the exchange has started nobody is busy.
#[derive(Clone, Default)]
pub(crate) struct TelephoneActivity {
    exchange: Arc<OnceLock<Exchange>>,
    hotline: Arc<OnceLock<Arc<Hotline>>>,
    /// `None`: everybody wants calls.
    settings: Option<NumberSettingsTable>,
    /// `None`: nobody has brought a number.
    roaming: Option<Roaming>,
    /// `None`: nobody is on duty.
    records: Option<Records>,
    pub(crate) talk_view: SharedTalkView,
}

impl TelephoneActivity {
    pub(crate) fn new(
        given: &TelephonyParts<'_>,
        settings: NumberSettingsTable,
        roaming: Roaming,
    ) -> Self {
        Self {
            settings: Some(settings),
            roaming: Some(roaming),
            records: Some(given.records.clone()),
            talk_view: SharedTalkView::new(given.sites),
            ..Self::default()
        }
    }

    pub(crate) fn on_duty(&self, directory: &Directory, now: WallMs) -> DutyTeam {
        self.records.as_ref().map(|records| records.on_duty(directory, now)).unwrap_or_default()
    }

    /// From now on it is known who is busy.
    pub(crate) fn start(
        &self,
        given: &TelephonyParts<'_>,
        exchange: &Exchange,
        conferences: &Conferences,
        talk: &Arc<Talk>,
        hotline: Arc<Hotline>,
    ) -> Arc<Hotline> {
        // There is one for the node's life.
        let _ = self.exchange.set(exchange.clone());
        let (exchange, conferences) = (exchange.clone(), conferences.clone());
        let (site, stop) = (given.config.site.clone(), given.stop.child_token());
        given.tasks.spawn(follow_conferences(conferences, talk.clone(), exchange, site, stop));
        self.hotline.get_or_init(|| hotline).clone()
    }

    /// `None`: not yet.
    pub(crate) fn hotline(&self) -> Option<&Arc<Hotline>> {
        self.hotline.get()
    }

    /// `None`: not yet.
    pub(crate) fn exchange(&self) -> Option<&Exchange> {
        self.exchange.get()
    }

    pub(crate) fn roaming(&self) -> Option<&Roaming> {
        self.roaming.as_ref()
    }

    pub(crate) fn is_busy(&self, number: &str) -> bool {
        self.exchange().is_some_and(|exchange| exchange.is_busy(number))
    }

    pub(crate) fn wants_no_calls(&self, number: &str) -> bool {
        self.settings.as_ref().is_some_and(|settings| settings.of(number).do_not_disturb)
    }

    pub(crate) fn takes_messages(&self, number: &str) -> bool {
        let settings = self.settings.as_ref().map(|settings| settings.of(number));
        settings.is_some_and(|settings| settings.voicemail != VoicemailMode::Off)
    }

    /// `None`: not since the node has started.
    pub(crate) fn last_talked(&self, number: &str) -> Option<Instant> {
        self.exchange()?.last_talked(number)
    }
}

/// Whoever talks in a conference or a talk group of the site is busy for callers, until `stop`.
async fn follow_conferences(
    conferences: Conferences,
    talk: Arc<Talk>,
    exchange: Exchange,
    site: SiteId,
    stop: CancellationToken,
) {
    // Conferences announce no change of their members.
    while stop.run_until_cancelled(next_tick(CONFERENCE_LOOK_INTERVAL)).await.is_some() {
        let members = conferences.views().into_iter().flat_map(|one| one.members);
        let here = members.filter(|member| member.site == site);
        let numbers: BTreeSet<String> =
            here.filter_map(|member| member.number).chain(talk.busy_numbers()).collect();
        exchange.set_in_conferences(numbers);
    }
}
