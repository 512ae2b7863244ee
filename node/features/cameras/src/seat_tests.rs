//! What seats of meetings send, on one node.

use std::time::Duration;

use weir_model::id::CameraId;

use crate::field_tests::{VIEWER_OFFER, start};
use crate::service::NodeVideo;

fn set(video: &NodeVideo, seats: &[(&str, &str)]) {
    let seats = seats.iter().map(|(id, site)| (id.parse().unwrap(), site.parse().unwrap()));
    video.set_seat_sources(seats.collect());
}

#[test]
fn a_seat_is_shown_in_slots_and_by_no_route_for_cameras() {
    let (rig, video) = start();
    set(&video, &[("seat-a", "HQ")]);
    let id: CameraId = "seat-a".parse().unwrap();
    let slot = rig.block_on(async { video.slot_picture(&id, false, true).ok().unwrap() });
    rig.until("it knows that it is watched", || video.videos.demand(&id).is_watched);

    let officer = rig.person("hq.officer");
    assert!(!officer.get("/api/v1/cameras").unwrap().to_string().contains("seat-a"));
    for route in ["still", "snapshot"] {
        let refused = officer.get(&format!("/api/v1/cameras/seat-a/{route}")).unwrap_err();
        assert_eq!(refused.status, 404, "{route}");
    }
    rig.block_on(async {
        assert!(video.offer(&id, false, VIEWER_OFFER.into()).await.is_err());
        assert!(video.play(vec![(id.clone(), Default::default())]).is_err());
        assert!(video.look(&id, Duration::ZERO).is_err() && video.camera(&id).is_none());
        assert!(video.publish_field(&id, VIEWER_OFFER.into()).await.is_err());
        assert!(video.slot_picture(&"seat-b".parse().unwrap(), false, true).is_err());
    });
    drop(slot);
    rig.until("it ends with its last slot", || !video.videos.demand(&id).is_watched);
}

#[test]
fn only_a_seat_of_this_site_sends_and_its_removal_ends_the_session() {
    let (rig, video) = start();
    set(&video, &[("seat-a", "HQ"), ("seat-far", "R3")]);
    let publish = |id: &str| {
        let offer = VIEWER_OFFER.replace("a=recvonly", "a=sendonly");
        rig.block_on(video.publish_seat(&id.parse().unwrap(), offer)).ok().map(|answer| answer.id)
    };
    assert_eq!(["seat-far", "seat-unknown", "drone"].map(publish), [None; 3]);
    let (id, first) = ("seat-a".parse().unwrap(), publish("seat-a").unwrap());
    publish("seat-a").unwrap();
    assert!(!video.end_publisher(first), "the second has displaced it");
    assert!(video.end_seat(&id) && !video.end_seat(&id));
    let last = publish("seat-a").unwrap();
    set(&video, &[]);
    assert!(!video.end_publisher(last));
}
