//! The cascade against an upper platform that is the test, in virtual time.

use core::net::SocketAddr;

use super::{
    Cascade, CascadeConfig, CascadeInput as In, CascadeOutput as Out, CascadeState, UpwardId,
};
use crate::id::GbId;
use crate::manscdp::{CatalogItem, DeviceInfo, Manscdp, ManscdpBody, PtzPreset};
use crate::platform::{ChannelCommand, RequestId};
use crate::ptz::PtzCommand;
use crate::sdp::{GbSdp, GbTransport};

const REQUEST: RequestId = RequestId(1);

fn id(serial: u32) -> GbId {
    GbId::parse(&format!("34020000001320{serial:06}")).unwrap()
}

fn host(last: u8) -> SocketAddr {
    SocketAddr::from(([192, 0, 2, last], 30_000))
}

fn ok(request: UpwardId) -> In {
    In::Answered { request, code: 200, expires_s: None }
}

fn message(device: GbId, body: ManscdpBody) -> In {
    let message = Box::new(Manscdp { sn: 77, device, body });
    In::Message { request: REQUEST, from: host(1).ip(), message, local_time: String::new() }
}

fn invite(channel: GbId, from: u8, to: u8) -> In {
    let offer = GbSdp::live_offer(id(999), host(to), GbTransport::Udp, 5, 0);
    In::Invite { request: REQUEST, from: host(from).ip(), channel, offer }
}

fn registered() -> Cascade {
    let mut cascade = Cascade::new(CascadeConfig {
        id: id(0),
        info: DeviceInfo::default(),
        upper_host: host(1).ip(),
        media_hosts: Vec::new(),
        is_tcp: false,
        expires_s: 3_600,
        keepalive_s: 60,
        streams_max: 1,
        allows_steering: true,
    });
    let out = cascade.step(0, In::Offer((1..=20).map(|n| CatalogItem::new(id(n), "堤")).collect()));
    let [Out::Register { request, expires_s: 3_600 }] = out[..] else { panic!("{out:?}") };
    assert_eq!(cascade.step(0, ok(request)), [Out::State(CascadeState::Registered)]);
    cascade
}

#[test]
fn the_catalogue_goes_up_at_the_pace_of_the_answers() {
    let mut cascade = registered();
    let mut out = cascade.step(1, message(id(0), ManscdpBody::CatalogQuery));
    assert_eq!((out.remove(0), out.len()), (Out::Reply(REQUEST, 200), 8));
    let mut listed = Vec::new();
    while !out.is_empty() {
        let Out::Message(request, sent) = out.remove(0) else { panic!("not a message") };
        let ManscdpBody::Catalog(page) = &sent.body else { panic!("{sent:?}") };
        assert_eq!((sent.sn, page.total), (77, Some(20)));
        listed.extend(page.items.iter().map(|item| item.id));
        out.extend(cascade.step(2, ok(request)));
    }
    assert_eq!(listed, (1..=20).map(id).collect::<Vec<_>>());
}

#[test]
fn a_picture_goes_only_to_the_upper_platform_and_only_while_it_is_chosen() {
    let mut cascade = registered();
    assert_eq!(cascade.step(1, invite(id(21), 1, 1)), [Out::Reply(REQUEST, 404)]);
    assert_eq!(cascade.step(1, invite(id(1), 2, 1)), [Out::Reply(REQUEST, 403)]);
    assert_eq!(cascade.step(1, invite(id(1), 1, 2)), [Out::Reply(REQUEST, 403)]);
    let out = cascade.step(1, invite(id(1), 1, 1));
    let [Out::OpenSource { session, .. }] = out[..] else { panic!("{out:?}") };
    assert_eq!(cascade.step(1, invite(id(2), 1, 1)), [Out::Reply(REQUEST, 486)]);
    let out = cascade.step(2, In::SourceOpened(session, Some(host(9))));
    assert!(matches!(out[..], [Out::Accept { .. }]));
    assert_eq!(cascade.step(3, In::Acked(session)), [Out::SendPicture(session)]);
    assert_eq!(cascade.step(4, In::Offer(Vec::new())), [Out::Close(session)]);
}

#[test]
fn a_moving_camera_stops_when_the_link_goes() {
    let mut cascade = registered();
    let steer = |command| Out::Command(id(1), ChannelCommand::Steer(command));
    let left = PtzCommand::Move { pan: -90, tilt: 0, zoom: 0 };
    let out = cascade.step(1, message(id(1), ManscdpBody::Ptz(left)));
    assert_eq!(out, [Out::Reply(REQUEST, 200), steer(left)]);
    let out = cascade.step(2, In::ConnectionClosed);
    assert_eq!(out, [steer(PtzCommand::STOP), Out::State(CascadeState::Failed(503))]);
}

#[test]
fn presets_are_listed_and_taken_but_not_changed() {
    let (mut cascade, presets) = (registered(), vec![PtzPreset { number: 3, name: "闸".into() }]);
    cascade.step(1, In::OfferPresets([(id(1), presets.clone())].into()));
    let out = cascade.step(1, message(id(1), ManscdpBody::PresetQuery));
    let [Out::Reply(_, 200), Out::Message(_, sent)] = &out[..] else { panic!("{out:?}") };
    assert_eq!((sent.sn, &sent.body), (77, &ManscdpBody::Presets(presets)));
    let mut steer = |command| cascade.step(2, message(id(1), ManscdpBody::Ptz(command)));
    assert_eq!(steer(PtzCommand::SetPreset(3)), [Out::Reply(REQUEST, 403)]);
    let taken = Out::Command(id(1), ChannelCommand::Steer(PtzCommand::GoToPreset(3)));
    assert_eq!(steer(PtzCommand::GoToPreset(3)), [Out::Reply(REQUEST, 200), taken]);
}

#[test]
fn three_unanswered_keepalives_lead_to_a_new_registration() {
    let (mut cascade, mut keepalives) = (registered(), 0);
    while let Some(at_ms) = cascade.next_ms().filter(|at_ms| *at_ms < 220_000) {
        let out = cascade.step(at_ms, In::Tick);
        keepalives += out.iter().filter(|it| matches!(it, Out::Message(..))).count();
    }
    assert_eq!(keepalives, 3);
    assert!(matches!(cascade.step(220_000, In::Tick)[..], [Out::Register { .. }]));
}
