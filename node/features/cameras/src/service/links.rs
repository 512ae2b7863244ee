//! The ways of pictures to other nodes, and what each has left for them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use weir_core::sites::Sites;
use weir_model::id::{NodeId, SiteId};
use weir_transport::{Admission, AdmissionClass, Class, Urgency};
use weir_video::{AskNode, SendVideoDatagram, Videos};

/// An answer about a picture, over a satellite and once lost.
const PEER_ANSWER_TIMEOUT: Duration = Duration::from_secs(4);
/// Pictures to a node on the ground.
const GROUND_BPS: u64 = 40_000_000;
/// Share of the free uplink that video may use; the rest absorbs key frames.
const UPLINK_PERCENT_MAX: u64 = 90;
/// A still now and then is always tried: it leaves after all that is more urgent.
const STILL_BPS: u64 = 8_000;

pub(super) fn sender(sites: &Sites) -> SendVideoDatagram {
    let link = sites.link.clone();
    Arc::new(move |peer, datagram| link.datagram(peer, Class::Video, datagram).is_ok())
}

pub(super) fn asker(sites: &Sites) -> AskNode {
    let link = sites.link.clone();
    Arc::new(move |node, question| {
        let link = link.clone();
        Box::pin(async move {
            // Pictures follow, and the first must find a connection.
            link.prepare(node, Class::Video);
            let asked =
                link.call(node, Class::Control, Urgency::Ordinary, question, PEER_ANSWER_TIMEOUT);
            asked.await.map_err(|error| error.to_string())
        })
    })
}

/// Whose dish the way to a node crosses first.
pub(super) fn dishes(sites: &Sites) -> Arc<dyn Fn(NodeId) -> Option<SiteId> + Send + Sync> {
    let sites = sites.clone();
    Arc::new(move |node| sites.dish(node))
}

/// What pictures may take of the way to a node: what the uplink has left for them,
/// in equal parts to all the nodes that are sent pictures through the same dish.
pub(super) fn budget(
    sites: &Sites,
    videos: Arc<std::sync::OnceLock<Videos>>,
) -> Arc<dyn Fn(NodeId) -> u64 + Send + Sync> {
    let sites = sites.clone();
    let held: Mutex<BTreeMap<NodeId, Admission>> = Mutex::default();
    Arc::new(move |node| {
        let Some(dish) = sites.dish(node) else { return GROUND_BPS };
        let sent = videos.get().map(Videos::peers).unwrap_or_default();
        let others = sent.iter().filter(|peer| **peer != node);
        let beside = others.filter(|peer| dish == sites.own && sites.dish(**peer).is_some());
        let sharing = 1 + u64::try_from(beside.count()).unwrap_or(u64::MAX);
        let mut held = held.lock().unwrap_or_else(PoisonError::into_inner);
        held.retain(|peer, _| *peer == node || sent.contains(peer));
        let room = match held.get(&node) {
            Some(room) => room.room_bps(),
            // Nothing is promised to pictures: they take what is left.
            None => match sites.link.admit(node, AdmissionClass::Video, 0) {
                Ok(room) => held.entry(node).or_insert(room).room_bps(),
                Err(_) => Some(0),
            },
        };
        let least = sites.link.path(node).map_or(0, |path| (path.rate_bps / 4).min(STILL_BPS));
        let left = room.map_or(GROUND_BPS, |room| (room / 100 * UPLINK_PERCENT_MAX).max(least));
        left / sharing
    })
}
