//! Handlers for what other nodes send about calls, conferences, talk groups and the pair. A node
//! without telephones declines their requests.

use std::marker::PhantomData;
use std::sync::Arc;

use bytes::Bytes;
use weir_consensus::net::Pipe;
use weir_core::endpoint::Registry;
use weir_core::served;
use weir_core::sounds::staging::{self, SoundEndpoint};
use weir_http::site_job;
use weir_media::conference;
use weir_media::failover::HandoverMessage;
use weir_media::intersite::{IntersiteMessage, IntersiteStream};
use weir_media::talk::TalkMessage;
use weir_model::codec::{self, Stored};
use weir_model::id::{NodeId, SiteId};
use weir_transport::Class;

use crate::api::trunk_jobs::TrunkJob;
use crate::failover::Pairing;
use crate::state::ExchangeApi;
use crate::talk::Talk;
use crate::talk::members::MembersEndpoint;
use crate::telephony::hotline::message::QueueEndpoint;
use crate::telephony::number_settings::NumberSettings;
use crate::telephony::roaming::RoamingEndpoint;
use crate::telephony::trunk_passwords::TrunkPassword;
use crate::telephony::voicemail::VoiceMessage;

pub(crate) fn endpoints(api: &Arc<ExchangeApi>, registry: &mut Registry) {
    calls(api, registry);
    talk_groups(api, registry);
    site_data(api, registry);
    site_job::serve::<TrunkJob>(api, registry);
    registry.stream(HandoverMessage::KIND, api, follow_partner);
}

fn calls(api: &Arc<ExchangeApi>, registry: &mut Registry) {
    registry.stream(IntersiteMessage::KIND, api, |api, from, first, pipe| async move {
        let Pipe { outgoing, incoming } = pipe;
        if let Some(telephony) = &api.telephony {
            telephony.between.arrived(from, first, IntersiteStream { outgoing, incoming });
        }
    });
    registry.datagram(Class::Voice, api, |api, from, body| {
        if let Some(telephony) = &api.telephony {
            telephony.audio_links.received(from, body);
        }
    });
    registry.raw_request(conference::REQUEST_KIND, api, |api, from, body| async move {
        match api.telephony.as_ref().zip(api.sites.site_of(from)) {
            Some((telephony, site)) => telephony.conferences.handle_request(from, site, body).await,
            None => Bytes::new(),
        }
    });
    registry.request(served!(QueueEndpoint), api, |api, from, request| async move {
        api.telephony.as_ref()?.hotline.answer(from, request)
    });
    registry.request(served!(RoamingEndpoint), api, |api, from, request| async move {
        api.telephony.as_ref()?.roaming.answer(from, request)
    });
}

fn talk_groups(api: &Arc<ExchangeApi>, registry: &mut Registry) {
    registry.raw_request(TalkMessage::KIND, api, |api, from, body| async move {
        match talk_for(&api, from) {
            Some((talk, site)) => talk.thread.handle_request(site, &body).await,
            None => Bytes::new(),
        }
    });
    registry.request(served!(MembersEndpoint), api, |api, from, request| async move {
        talk_for(&api, from).map(|(talk, _)| talk.answer_members(&request))
    });
}

/// The talk groups and the asking member's site. A node that stands by grants no floor.
fn talk_for(api: &ExchangeApi, from: NodeId) -> Option<(&Talk, SiteId)> {
    let talk: &Talk = &api.telephony.as_ref().filter(|_| api.sites.has_devices())?.talk;
    Some((talk, api.sites.site_of(from)?))
}

fn site_data(api: &Arc<ExchangeApi>, registry: &mut Registry) {
    registry.request(served!(TrunkPassword), api, |api, from, entries| async move {
        api.telephony.as_ref()?.trunk_passwords.0.answer(&api.sites, from, entries).await
    });
    registry.request(served!(NumberSettings), api, |api, from, entries| async move {
        api.telephony.as_ref()?.numbers.table.answer(&api.sites, from, entries).await
    });
    registry.request(served!(VoiceMessage), api, |api, from, entries| async move {
        api.telephony.as_ref()?.voicemail.table.answer(&api.sites, from, entries).await
    });
    registry.lenient_request(PhantomData::<SoundEndpoint>, api, |api, from, request| async move {
        // Every node gives out the library's sounds, but voicemail stays within its site.
        let is_here = api.sites.site_of(from).as_ref() == Some(&api.sites.own);
        let telephony = api.telephony.as_ref().filter(|_| is_here);
        let voicemail = telephony.and_then(|one| one.voicemail.recordings());
        let stores: Vec<_> = [&api.sounds.library].into_iter().chain(voicemail).collect();
        Some(staging::answer(&stores, request).await)
    });
}

/// Keeps the state of the calls that the pair's other node reports.
async fn follow_partner(api: Arc<ExchangeApi>, from: NodeId, first: Bytes, mut pipe: Pipe) {
    let is_partner = |pair: &&Pairing| pair.partner().is_some_and(|one| one.id == from);
    let Some(pair) = api.pair.get().filter(is_partner) else { return };
    let now_ms = || api.telephony.as_ref().map_or(0, |telephony| telephony.sip.now_ms());
    let mut next = Some(first);
    while let Some(body) = next {
        match codec::decode::<HandoverMessage>(&body) {
            Ok(frame) => pair.keep(frame, now_ms()),
            Err(error) => {
                return tracing::warn!(
                    %from, %error,
                    "双机的另一节点版本不同，请升级到同一版本 / the pair's other node has another \
                     version; install the same on both"
                );
            }
        }
        next = pipe.incoming.recv().await;
    }
}
