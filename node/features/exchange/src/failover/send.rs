//! What the serving node tells others: the partner, how calls stand; everybody, that it is
//! this node that serves the site. Both until they have heard.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use bytes::Bytes;
use futures_util::future::join_all;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use weir_consensus::site::{SiteRequest, SiteResponse};
use weir_core::endpoint::{CallOptions, Served, call};
use weir_core::sites;
use weir_media::failover::{HandoverMessage, PairRole, ServiceClaim};
use weir_model::codec;
use weir_model::id::{CallId, ConferenceId, NodeId};
use weir_sip::SavedBinding;
use weir_transport::{Class, Link, Urgency};

use super::parts::{PairPartner, PairParts};
use crate::telephony::saved::changes_since;

type PartReceiver = watch::Receiver<(PairRole, ServiceClaim)>;

const RETRY_DELAY: Duration = Duration::from_millis(500);
/// A partner on the same network takes no longer.
const PARTNER_TIMEOUT: Duration = Duration::from_secs(5);
/// An answer from another site, over a satellite and once lost.
const SITE_ANSWER_TIMEOUT: Duration = Duration::from_secs(4);
/// Between two looks at who has started anew.
const RESTART_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// A partner that lives is heard each second. One that has died was silent for longer than this
/// before anybody takes over without a witness.
const PARTNER_SILENCE_MIN_DURATION: Duration = Duration::from_secs(3);

/// Keeps the partner up to date, as long as this node serves. `told`: whether it was told
/// all there is.
pub(crate) async fn send_to_partner(
    (parts, partner): (Arc<PairParts>, PairPartner),
    mut shown: PartReceiver,
    told: watch::Sender<bool>,
    stop: CancellationToken,
) {
    loop {
        let telling = async {
            if shown.wait_for(|(part, _)| part.serves()).await.is_err() {
                return;
            }
            if let Some(partner) = partner.member()
                && let Err(error) = session(&parts, partner.id, &told).await
            {
                tracing::debug!(%error, "the partner is not told how calls stand");
            }
            told.send_replace(false);
            sleep(RETRY_DELAY).await;
        };
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            () = telling => {}
        }
    }
}

async fn session(
    parts: &PairParts,
    partner: NodeId,
    told: &watch::Sender<bool>,
) -> anyhow::Result<()> {
    let (sites, telephony) = (&parts.sites, parts.telephony.as_ref().context("no telephony")?);
    let first = frame(&HandoverMessage::Anew)?;
    let opened =
        sites.link.open(partner, Class::Control, Urgency::EmergencyPage, first, PARTNER_TIMEOUT);
    let mut pipe = sites::wire(&sites.tasks, opened.await?);
    let (mut bindings, mut notes) = (telephony.sip.bindings(), telephony.pager.open_calls());
    let (mut talks, mut held) = (telephony.talks.subscribe(), telephony.held.subscribe());
    bindings.mark_changed();
    notes.mark_changed();
    let (mut sent, mut sent_held) = (BTreeMap::new(), BTreeMap::new());
    let mut registered: Option<Vec<SavedBinding>> = None;
    loop {
        let mut frames = Vec::new();
        // Talks first: who is registered changes seldom, and is said again by the devices.
        frames.extend(changes_since(&talks.borrow_and_update(), &mut sent).map(talk));
        frames.extend(changes_since(&held.borrow_and_update(), &mut sent_held).map(conference));
        if notes.has_changed()? {
            let open: Vec<_> = notes.borrow_and_update().values().cloned().collect();
            frames.push(HandoverMessage::Notes(serde_json::to_vec(&open)?));
        }
        if bindings.has_changed()? {
            let now = bindings.borrow_and_update().clone();
            if registered.as_ref().is_none_or(|said| is_news(said, &now)) {
                let all = lasting(&now, telephony.sip.now_ms());
                frames.push(HandoverMessage::Bindings(serde_json::to_vec(&all)?));
                registered = Some(all);
            }
        }
        for one in frames {
            timeout(PARTNER_TIMEOUT, pipe.outgoing.send(frame(&one)?))
                .await
                .context("silent")??;
        }
        told.send_replace(true);
        tokio::select! {
            changed = talks.changed() => changed?,
            changed = held.changed() => changed?,
            changed = notes.changed() => { changed?; notes.mark_changed(); }
            changed = bindings.changed() => { changed?; bindings.mark_changed(); }
            _ = pipe.incoming.recv() => bail!("closed"),
        }
    }
}

/// Who is registered, as the partner is told at `now_ms`: each for once more the time that it
/// was given. So the partner need not hear whenever a device registers again, and if it takes
/// over before it has heard, it does not give the device up.
fn lasting(now: &[SavedBinding], now_ms: u64) -> Vec<SavedBinding> {
    let longer = |one: &SavedBinding| {
        let given_ms = one.expires_unix_ms.saturating_sub(one.refreshed_unix_ms);
        SavedBinding {
            expires_unix_ms: one.expires_unix_ms.saturating_add(given_ms),
            said_unix_ms: Some(now_ms),
            ..one.clone()
        }
    };
    now.iter().map(longer).collect()
}

/// Whether the partner must hear `now` after what was `said`: somebody came, went or moved, or
/// is there for longer than it believes. An older CSeq serves it as well, as a device's next one
/// is higher still; but some count from one again after a start, under the same Call-ID.
fn is_news(said: &[SavedBinding], now: &[SavedBinding]) -> bool {
    let stands = |(said, now): (&SavedBinding, &SavedBinding)| {
        let as_said = SavedBinding {
            call_id: said.call_id.clone(),
            cseq: said.cseq,
            refreshed_unix_ms: said.refreshed_unix_ms,
            expires_unix_ms: said.expires_unix_ms,
            said_unix_ms: said.said_unix_ms,
            ..now.clone()
        };
        let counts_on = now.cseq >= said.cseq || now.call_id != said.call_id;
        as_said == *said && counts_on && now.expires_unix_ms <= said.expires_unix_ms
    };
    said.len() != now.len() || !said.iter().zip(now).all(stands)
}

fn talk((call, body): (CallId, Option<Arc<[u8]>>)) -> HandoverMessage {
    body.map_or(HandoverMessage::Over { call }, |body| HandoverMessage::Talk {
        call,
        body: body.to_vec(),
    })
}

fn conference((conference, body): (ConferenceId, Option<Arc<[u8]>>)) -> HandoverMessage {
    let over = HandoverMessage::ConferenceOver { conference };
    body.map_or(over, |body| HandoverMessage::Conference { conference, body: body.to_vec() })
}

fn frame(frame: &HandoverMessage) -> anyhow::Result<Bytes> {
    Ok(codec::encode(frame)?.into())
}

/// Other sites send their calls and intents to the node that serves.
pub(crate) async fn send_to_sites(
    (parts, partner): (Arc<PairParts>, PairPartner),
    mut shown: PartReceiver,
    stop: CancellationToken,
) {
    let sites = &parts.sites;
    let mut told: BTreeMap<NodeId, (u64, Option<u64>)> = BTreeMap::new();
    loop {
        let (part, claim) = *shown.borrow_and_update();
        if part.serves() && !is_cut_off(&partner, claim) {
            let epoch = claim.epoch;
            sites.duty.claim(&sites.own, epoch, sites.me);
            let peers = sites.link.peers().into_iter().filter(|peer| peer.boot.is_some());
            let news = peers.map(|peer| (peer.node, (epoch, peer.boot)));
            let news = news.filter(|(to, news)| told.get(to) != Some(news));
            let tell = news.map(async |(to, news)| (tell(&sites.link, to, epoch).await, to, news));
            // At once: one that does not answer keeps nobody waiting.
            let heard = join_all(tell).await.into_iter().filter(|(heard, ..)| *heard);
            told.extend(heard.map(|(_, to, news)| (to, news)));
        }
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            _ = shown.changed() => {}
            // A peer's restart shows only in a sample of the link.
            () = sleep(RESTART_CHECK_INTERVAL) => {}
        }
    }
}

/// Neither partner nor witness answered this node before it took over, and the partner, which
/// was the last to say that it serves, lives: then that one has the telephones.
fn is_cut_off(partner: &PairPartner, claim: ServiceClaim) -> bool {
    let sites = &partner.sites;
    let unseen = claim.witnessed < claim.epoch && !partner.is_alive();
    let Some(partner) = partner.member().filter(|_| unseen) else { return false };
    let heard = sites.link.peer(partner.id).and_then(|peer| peer.last_heard);
    let mut claims = sites.duty.claims().into_iter();
    heard.is_some_and(|at| at.elapsed() < PARTNER_SILENCE_MIN_DURATION)
        && claims.any(|(site, _, serves)| site == sites.own && serves == partner.id)
}

weir_core::endpoint! {
    ServesEndpoint: SiteRequest => SiteResponse,
        CallOptions::new(Class::Control, Urgency::EmergencyPage, SITE_ANSWER_TIMEOUT);
}

// The core hands every `SiteRequest` to the intent gate.
impl Served for ServesEndpoint {}

async fn tell(link: &Link, to: NodeId, epoch: u64) -> bool {
    let reply = call::<ServesEndpoint>(link, to, &SiteRequest::Serves { epoch }).await;
    matches!(reply, Ok(SiteResponse::Noted))
}

#[cfg(test)]
mod tests {
    use weir_sip::Transport;

    use super::*;

    /// As it registers for a minute.
    fn device(cseq: u32, at_s: u64) -> SavedBinding {
        SavedBinding {
            number: "5411".into(),
            contact: "sip:5411@10.3.0.11".into(),
            transport: Transport::Udp,
            address: "10.3.0.11:5060".parse().unwrap(),
            reachable: true,
            q_permille: 1_000,
            path: Vec::new(),
            call_id: "a".into(),
            cseq,
            refreshed_unix_ms: at_s * 1_000,
            expires_unix_ms: (at_s + 60) * 1_000,
            mark: None,
            said_unix_ms: None,
            md5: false,
            watches: Vec::new(),
        }
    }

    #[test]
    fn a_partner_hears_again_of_a_device_before_it_would_give_it_up() {
        let said = lasting(&[device(1, 100)], 110_000);
        assert!(!is_news(&said, &[device(1, 100)]));
        assert!(!is_news(&said, &[device(2, 155)]), "it only registered again");
        assert!(is_news(&said, &[device(3, 161)]), "it would be given up a second too early");
        assert!(is_news(&said, &[device(0, 155)]), "after a start its next one would be too late");
        let moved = SavedBinding { address: "10.3.0.12:5060".parse().unwrap(), ..device(2, 155) };
        assert!(is_news(&said, &[moved]));
        assert!(is_news(&said, &[]), "it has gone");
    }
}
