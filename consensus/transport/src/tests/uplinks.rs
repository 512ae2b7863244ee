//! One dish for everything: bulk fills it, control does not notice, and a link that
//! becomes slow is followed.

use std::time::Instant;

use super::*;
use crate::{AdmissionClass, Satellite, ShaperControl, ShaperParams};

const RTT: Duration = Duration::from_millis(600);
const LOSS_PPM: u32 = 15_000;

fn sky(up_bps: u64) -> ShaperParams {
    ShaperParams::satellite(RTT, 2_000_000, up_bps, LOSS_PPM)
}

fn dish(up_bps: u64) -> Satellite {
    Satellite { rtt: RTT, ..Satellite::new(up_bps) }
}

/// n1 behind a dish, n2 on the ground, connected.
async fn site_and_hub(up_bps: u64) -> (Node, Node, ShaperControl) {
    let ca = ca();
    let air = ShaperControl::new(sky(up_bps), 7);
    let mut config = patient(identity(&ca, N1));
    (config.shaper, config.satellite) = (Some(air.clone()), Some(dish(up_bps)));
    let (site, hub) = (start_with(config), start(identity(&ca, N2)));
    site.knows(N2, hub.addr());
    let (addrs, satellite) = (vec![site.addr()], Some(dish(256_000)));
    let path = PeerAddress { id: N1, addrs, satellite, on_demand: false };
    hub.link.set_peers(vec![path]).unwrap();
    until("connected", async || site.say(N2, "hello").await.is_ok()).await;
    (site, hub, air)
}

impl Node {
    /// Dropping it ends the transfer.
    fn send_bulk(&self, to: NodeId) -> tokio::task::JoinSet<()> {
        let link = self.link.clone();
        tokio::task::JoinSet::from_iter([async move {
            let body = Bytes::from(vec![9; 4 << 20]);
            let patience = Duration::from_secs(120);
            drop(link.call(to, Class::Bulk, Urgency::Bulk, body, patience).await);
        }])
    }

    async fn round_trip(&self, to: NodeId) -> Duration {
        let began = Instant::now();
        self.say(to, "quick").await.unwrap();
        began.elapsed()
    }

    /// The typical round trip among six calls. One packet in 67 is lost, and is missed only after a
    /// round trip: that is not what these stories are about.
    async fn usual_round_trip(&self, to: NodeId) -> Duration {
        let mut took = Vec::new();
        for _ in 0..3 {
            let (one, other) = tokio::join!(self.round_trip(to), self.round_trip(to));
            took.extend([one, other]);
        }
        took.sort();
        took[took.len() / 2]
    }
}

/// How long the air takes to let so many more bytes out.
async fn time_to_send(air: &ShaperControl, bytes: u64) -> Duration {
    let (before, began) = (air.counts().outbound, Instant::now());
    until("so much has left", async || {
        air.counts().outbound.passed_bytes > before.passed_bytes + bytes
    })
    .await;
    began.elapsed()
}

#[tokio::test]
async fn a_bulk_transfer_alone_fills_the_satellite_link_and_overflows_no_modem() {
    let (site, _hub, air) = site_and_hub(256_000).await;
    let _transfer = site.send_bulk(N2);
    time_to_send(&air, 20_000).await;
    let took = time_to_send(&air, 64_000).await;
    // Two seconds at the link's rate, of which 94 % are used.
    timing::at_most("64 kB over 256 kbit/s", took, Duration::from_millis(2_500));
    until("it goes on in spite of loss, at the link's rate", async || {
        let lost = air.counts().outbound.lost_packets;
        lost > 0 && site.link.path(N2).unwrap().rate_bps >= 200_000
    })
    .await;
    time_to_send(&air, 20_000).await;
    let counts = air.counts().outbound;
    assert_eq!(counts.overflowed_packets, 0, "{counts:?}");
}

#[tokio::test]
async fn control_does_not_notice_a_transfer_on_the_same_dish() {
    let (site, _hub, air) = site_and_hub(256_000).await;
    let mut transfer = site.send_bulk(N2);
    time_to_send(&air, 20_000).await;
    let took = site.usual_round_trip(N2).await;
    assert!(transfer.try_join_next().is_none(), "the calls came after the transfer");
    timing::at_most("a call beside a transfer", took, RTT + Duration::from_millis(150));
}

#[tokio::test]
async fn control_to_a_satellite_site_does_not_notice_a_transfer_to_it() {
    let (site, hub, air) = site_and_hub(256_000).await;
    let mut narrow = sky(256_000);
    narrow.inbound = sky(256_000).outbound;
    air.set(narrow);
    let mut transfer = hub.send_bulk(N1);
    until("it flows", async || air.counts().inbound.passed_bytes > 40_000).await;
    let took = hub.usual_round_trip(N1).await;
    assert!(transfer.try_join_next().is_none(), "the calls came after the transfer");
    timing::at_most("a call beside a transfer to it", took, RTT + Duration::from_millis(150));
    assert_eq!(air.counts().inbound.overflowed_packets, 0);
    drop(site);
}

#[tokio::test]
async fn a_dish_that_became_slow_is_followed_within_five_seconds() {
    let (site, _hub, air) = site_and_hub(512_000).await;
    let _transfer = site.send_bulk(N2);
    time_to_send(&air, 30_000).await;
    air.set(sky(128_000));
    let began = Instant::now();
    until("the new rate is known", async || {
        (60_000..=180_000).contains(&site.link.path(N2).unwrap().rate_bps)
    })
    .await;
    // The calls see what the page would: how long everything takes.
    let soon = RTT + Duration::from_millis(400);
    until("calls are quick again", async || site.round_trip(N2).await < soon).await;
    timing::at_most("until calls are quick again", began.elapsed(), Duration::from_secs(5) + soon);
}

#[tokio::test]
async fn a_dish_admits_what_it_can_carry_and_the_ground_everything() {
    let ca = ca();
    let mut config = LinkConfig::new(identity(&ca, N1), anywhere());
    config.satellite = Some(dish(128_000));
    let (site, hub) = (start_with(config), start(identity(&ca, N2)));
    let calls: Vec<_> =
        std::iter::from_fn(|| site.link.admit(N2, AdmissionClass::Voice, 10_000).ok()).collect();
    assert_eq!(calls.len(), 8);
    let refused = site.link.admit(N3, AdmissionClass::Video, 50_000).unwrap_err();
    // What is kept free for a page, a picture may use until there is one.
    assert!(refused.room_bps < 30_000, "{refused}");
    let page = site.link.admit(N2, AdmissionClass::EmergencyVoice, 20_000).unwrap();
    assert!(!page.over() && calls.iter().all(|call| !call.over()));
    drop(calls);
    let picture = site.link.admit(N2, AdmissionClass::Video, 60_000).unwrap();
    let call = site.link.admit(N2, AdmissionClass::Voice, 40_000).unwrap();
    assert!(!call.over() && !picture.over());
    let another = site.link.admit(N2, AdmissionClass::OrangeVoice, 20_000).unwrap();
    assert!(picture.over(), "the picture is to step down");
    picture.resize(picture.room_bps().unwrap()).unwrap();
    assert!(!picture.over() && !call.over() && !another.over());
    let on_the_ground = hub.link.admit(N1, AdmissionClass::Video, u64::MAX).unwrap();
    assert_eq!(on_the_ground.room_bps(), None);
    assert!(!on_the_ground.over());
}
