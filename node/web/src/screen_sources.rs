//! What other parts of the node tell the screens: loudspeakers and telephones as
//! telephony knows them, sounds as the nodes say they hold them. It is asked often and must
//! not wait; what is not known here is said to be unknown.

use std::collections::BTreeMap;
use std::sync::Arc;

use weir_core::sounds::renderings;
use weir_core::state::Core;
use weir_exchange::api::trunks;
use weir_exchange::broadcast::evidence::ZoneEvidence;
use weir_exchange::state::ExchangeApi;
use weir_exchange::telephony::Telephony;
use weir_http::sounds;
use weir_media::softphone::Softphones;
use weir_model::cluster::decision::Member;
use weir_model::directory::{Sound, Zone};
use weir_model::id::{Extension, SiteId};
use weir_model::journal::{EffectKey, Proof};

/// One loudspeaker.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SpeakerView {
    /// `None`: not known here.
    pub(crate) registered: Option<bool>,
    /// `idle`, `calling`, `ringing`, `answered`, `playing`, `receiving`, `failed`.
    pub(crate) state: &'static str,
}

/// A sound as it lies ready at a site, as far as this node knows.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SoundView {
    pub(crate) ready: bool,
    pub(crate) ms: Option<u64>,
}

type Lookup<A, B, T> = Box<dyn Fn(&A, &B) -> T + Send + Sync>;
type SpeakersOf = dyn Fn(&Zone) -> Vec<SpeakerView> + Send + Sync;

pub(crate) struct ScreenSources {
    /// In the order of the zone; empty: not known here.
    pub(crate) speakers: Box<SpeakersOf>,
    pub(crate) sound: Lookup<SiteId, Sound, SoundView>,
    /// Whether espeak-ng speaks Chinese in it.
    pub(crate) has_standard_voice: Box<dyn Fn(&Sound) -> bool + Send + Sync>,
    /// Whether a telephone is registered; `None`: not known here.
    pub(crate) phone: Lookup<SiteId, Extension, Option<bool>>,
    /// What is seen so far of each page that sounds.
    pub(crate) sounding: Box<dyn Fn() -> BTreeMap<EffectKey, Proof> + Send + Sync>,
}

impl ScreenSources {
    pub(crate) fn to(api: &Arc<ExchangeApi>) -> Self {
        let (ours, staging, phones) = (api.clone(), api.clone(), api.clone());
        let (pages, voices) = (api.clone(), api.clone());
        Self {
            speakers: Box::new(move |zone| speakers(&ours, zone)),
            sound: Box::new(move |site, played| sound(&staging, site, played)),
            has_standard_voice: Box::new(move |sound| has_standard_voice(&voices, sound)),
            phone: Box::new(move |site, number| phone(&phones, site, number)),
            sounding: Box::new(move || sounding(&pages)),
        }
    }
}

/// Registrations and calls are known at the device's own site only, at the node that
/// serves it.
fn telephony<'a>(api: &'a ExchangeApi, site: &SiteId) -> Option<&'a Telephony> {
    let here = *site == api.config.site && api.site.serves();
    api.telephony.as_deref().filter(|_| here)
}

fn evidence(api: &ExchangeApi, zone: &Zone) -> Option<ZoneEvidence> {
    let Some(telephony) = telephony(api, &zone.site) else {
        return ZoneEvidence::at(&api.live, &zone.site, &zone.id);
    };
    let zones = telephony.pager.status().borrow().clone();
    zones.iter().find(|one| one.zone == zone.id)?.running.as_ref().map(ZoneEvidence::of)
}

fn sounding(api: &ExchangeApi) -> BTreeMap<EffectKey, Proof> {
    let directory = api.directory();
    let pages = directory.zones.values().filter_map(|zone| evidence(api, zone));
    pages.map(|page| (page.key, page.proof)).collect()
}

fn phone(api: &ExchangeApi, site: &SiteId, number: &Extension) -> Option<bool> {
    let telephony = telephony(api, site)?;
    let console = |phones: &Softphones| phones.is_ready(number.as_str());
    let ready = telephony.phones.as_ref().is_some_and(console);
    Some(ready || telephony.sip.is_registered(number.as_str()))
}

fn speakers(api: &ExchangeApi, zone: &Zone) -> Vec<SpeakerView> {
    let (telephony, evidence) = (telephony(api, &zone.site), evidence(api, zone));
    if telephony.is_none() && evidence.is_none() {
        return Vec::new();
    }
    let directory = api.directory();
    let has_line = || trunks::shown(api).iter().any(|line| line.state == "up");
    let views = zone.speakers.iter().enumerate().map(|(at, speaker)| SpeakerView {
        registered: telephony.map(|telephony| match directory.dial_up(&speaker.extension) {
            Some(_) => has_line(),
            None => (telephony.pager.is_camera_online(&speaker.id))
                .unwrap_or_else(|| telephony.sip.is_registered(speaker.extension.as_str())),
        }),
        state: evidence.as_ref().and_then(|page| page.state(at)).unwrap_or("idle"),
    });
    views.collect()
}

fn has_standard_voice(core: &Core, sound: &Sound) -> bool {
    let state = core.consensus.view().borrow().state.clone();
    let source = state.directory.source(sound);
    source.is_some_and(|source| renderings::has_standard_voice(&state, &source))
}

/// Ready where every node of the site says that it holds every sound of the
/// directory as it is now.
fn sound(core: &Core, site: &SiteId, played: &Sound) -> SoundView {
    let state = core.consensus.view().borrow().state.clone();
    let said = sounds::staged(core);
    let mut nodes = state.members.values().filter(|member| member.site == *site).peekable();
    let there = nodes.peek().is_some();
    let holds = |member: &Member| {
        let said = said.get(&member.id);
        said.is_some_and(|said| said.directory >= state.directory.version && said.have == said.of)
    };
    let source = state.directory.source(played);
    let rendering = source.and_then(|source| renderings::best(&state, &source).cloned());
    let ready = rendering.is_some() && there && nodes.all(holds);
    SoundView { ready, ms: rendering.map(|rendering| u64::from(rendering.ms)) }
}
