//! The platform in virtual time.

use core::net::SocketAddr;

use super::{
    ChannelKey, DeviceFlow, DeviceRegistration, DeviceSettings, LiveFailure, LiveKey,
    OfflineReason, Platform, PlatformEvent as Event, PlatformInput as In, PlatformOutput as Out,
    RequestId, SenderFilter, SenderVerdict, SessionId,
};
use crate::id::GbId;
use crate::manscdp::{CatalogItem, CatalogPage, DeviceAlarm, DeviceInfo, Manscdp, ManscdpBody};
use crate::sdp::{GbPayload, GbSdp, GbTransport};

const REQUEST: RequestId = RequestId(1);

fn id(serial: u32) -> GbId {
    GbId::parse(&format!("34020000001320{serial:06}")).unwrap()
}

fn flow(host: u8, port: u16) -> DeviceFlow {
    DeviceFlow { address: SocketAddr::from(([192, 0, 2, host], port)), connection: None }
}

fn channel() -> ChannelKey {
    ChannelKey { device: id(1), channel: id(11) }
}

fn count(out: &[Out], is_wanted: impl Fn(&Out) -> bool) -> usize {
    out.iter().filter(|it| is_wanted(it)).count()
}

fn catalog_sn(out: &Out) -> Option<u32> {
    let Out::Message { message, .. } = out else { return None };
    (message.body == ManscdpBody::CatalogQuery).then_some(message.sn)
}

fn opened(out: &[Out]) -> (SessionId, GbTransport) {
    let Some(Out::OpenPort { session, transport, .. }) = out.last() else { panic!("{out:?}") };
    (*session, *transport)
}

struct Bench {
    platform: Platform,
    now_ms: u64,
}

impl Bench {
    fn new(devices: u32, settings: DeviceSettings) -> Self {
        let mut bench = Self { platform: Platform::new(id(0)), now_ms: 0 };
        for device in (1..=devices).map(id) {
            bench.step(In::Configure(device, settings));
            bench.step(In::Registered(DeviceRegistration {
                device,
                flow: flow(1, 5060),
                expires_s: 3_600,
                is_behind_nat: false,
                is_fresh: true,
            }));
        }
        bench
    }

    fn step(&mut self, input: In) -> Vec<Out> {
        self.platform.step(self.now_ms, input)
    }

    fn pass(&mut self, ms: u64) -> Vec<Out> {
        self.now_ms += ms;
        let mut out = Vec::new();
        while let Some(at_ms) = self.platform.next_ms().filter(|at_ms| *at_ms <= self.now_ms) {
            out.extend(self.platform.step(at_ms, In::Tick));
        }
        out
    }

    fn say(&mut self, from: GbId, flow: DeviceFlow, sn: u32, body: ManscdpBody) -> Vec<Out> {
        let message = Box::new(Manscdp { sn, device: from, body });
        self.step(In::Message { request: REQUEST, from, flow, message })
    }

    fn page(&mut self, device: GbId, sn: u32, total: u32, serial: u32) {
        let items = vec![CatalogItem::new(id(serial), "闸")];
        let page = CatalogPage { total: Some(total), items, skipped: 0 };
        self.say(device, flow(1, 5060), sn, ManscdpBody::Catalog(page));
    }

    fn query(&mut self) -> u32 {
        self.step(In::RefreshCatalog(id(1)));
        self.pass(20).iter().find_map(catalog_sn).unwrap()
    }

    fn absent(&self) -> Vec<bool> {
        self.platform.channels(id(1)).map(|channel| channel.is_absent).collect()
    }

    fn accept(&mut self, session: SessionId) {
        let out = self.step(In::PortOpened(session, Some(flow(9, 30_000).address)));
        let [Out::Invite { offer, .. }] = &out[..] else { panic!("{out:?}") };
        self.step(In::Answered(session, offer.answer(id(11), flow(1, 15_060).address)));
    }
}

#[test]
fn keepalives_follow_a_new_port_but_not_a_new_host() {
    let mut bench = Bench::new(1, DeviceSettings::default());
    let alive = || ManscdpBody::Keepalive { is_ok: true };
    assert_eq!(bench.say(id(1), flow(1, 7), 1, alive()), [Out::Reply(REQUEST, 200)]);
    assert_eq!(bench.say(id(1), flow(2, 8), 2, alive()), [Out::Reply(REQUEST, 403)]);
    bench.pass(180_000);
    assert_eq!(bench.platform.flow(id(1)), Some(flow(1, 7)));
    assert!(bench.pass(10_000).contains(&Out::Event(Event::Offline(id(1), OfflineReason::Silent))));
    assert!(bench.say(id(1), flow(1, 7), 3, alive()).contains(&Out::Event(Event::Online(id(1)))));
}

#[test]
fn ten_thousand_devices_are_listed_evenly_within_thirty_seconds() {
    let (mut bench, mut asked) = (Bench::new(10_000, DeviceSettings::default()), 0);
    for _ in 0..300 {
        let before = asked;
        for out in bench.pass(100) {
            if let (Out::Message { to, .. }, Some(sn)) = (&out, catalog_sn(&out)) {
                bench.page(*to, sn, 1, 11);
                asked += 1;
            }
        }
        assert!(asked - before <= 50);
    }
    assert_eq!(asked, 10_000);
}

#[test]
fn a_catalogue_that_lists_one_id_twice_comes_whole_and_a_repeated_page_does_not_count() {
    let mut bench = Bench::new(1, DeviceSettings::default());
    let sn = bench.query();
    let is_whole = ["闸上", "闸上", "闸下"].map(|name| {
        let items = vec![CatalogItem::new(id(11), name)];
        let page = CatalogPage { total: Some(2), items, skipped: 0 };
        let out = bench.say(id(1), flow(1, 5060), sn, ManscdpBody::Catalog(page));
        count(&out, |it| matches!(it, Out::Event(Event::CatalogEnded { is_whole: true, .. }))) > 0
    });
    assert_eq!(is_whole, [false, false, true]);
}

#[test]
fn only_a_whole_answer_marks_channels_absent() {
    let mut bench = Bench::new(1, DeviceSettings::default());
    let sn = bench.query();
    bench.page(id(1), sn, 2, 11);
    bench.page(id(1), sn, 2, 12);
    let sn = bench.query();
    bench.page(id(1), sn + 100, 1, 11);
    bench.page(id(1), sn, 2, 11);
    bench.page(id(1), sn, 2, 11);
    let ended = Event::CatalogEnded { device: id(1), received: 1, total: Some(2), is_whole: false };
    assert_eq!(bench.pass(15_000), [Out::Event(ended)]);
    assert_eq!(bench.absent(), [false, false]);
    let sn = bench.pass(31_000).iter().find_map(catalog_sn).unwrap();
    bench.page(id(1), sn, 1, 11);
    assert_eq!(bench.absent(), [false, true]);
}

#[test]
fn a_device_that_is_set_to_one_transport_is_offered_no_other() {
    for fixed in [GbTransport::Udp, GbTransport::TcpPassive] {
        let settings = DeviceSettings { transport: Some(fixed), ..DeviceSettings::default() };
        let mut bench = Bench::new(1, settings);
        bench.query();
        let key = LiveKey { channel: channel(), stream: 0 };
        let (session, transport) = opened(&bench.step(In::Watch(key)));
        bench.accept(session);
        assert!(matches!(bench.pass(8_000).last(), Some(Out::Event(Event::LiveFailed(..)))));
        assert_eq!([transport, opened(&bench.pass(2_000)).1], [fixed; 2]);
    }
}

#[test]
fn a_picture_falls_back_to_udp_and_a_failure_names_both_offers() {
    let mut bench = Bench::new(1, DeviceSettings::default());
    bench.query();
    let key = LiveKey { channel: channel(), stream: 0 };
    let (tcp, transport) = opened(&bench.step(In::Watch(key)));
    assert_eq!(transport, GbTransport::TcpPassive);
    assert!(bench.step(In::Watch(key)).is_empty());
    bench.accept(tcp);
    let (udp, transport) = opened(&bench.pass(8_000));
    assert_eq!(transport, GbTransport::Udp);
    bench.accept(udp);
    let out = bench.pass(8_000);
    let Some(Out::Event(Event::LiveFailed(_, faults))) = out.last() else { panic!("{out:?}") };
    assert!(faults.iter().all(|fault| fault.failure == LiveFailure::NoMedia));
    assert!(faults[0].text().both().contains("TCP 192.0.2.9:30000"));
    assert!(faults[1].text().both().contains("UDP 192.0.2.9:30000"));
    assert_eq!(bench.step(In::Answered(tcp, None)), [Out::Close(tcp)]);

    let (session, transport) = opened(&bench.pass(2_000));
    bench.accept(session);
    let playing = Event::Playing { key, transport, ssrc: 42 };
    assert_eq!(bench.step(In::Heard { session, ssrc: 42 }), [Out::Event(playing)]);
    assert_eq!(bench.step(In::Unwatch(key)), [Out::Close(session)]);
}

#[test]
fn the_ssrc_is_learned_from_the_device_alone() {
    let (device, other) = (flow(1, 0).address.ip(), flow(2, 0).address.ip());
    let mut filter = SenderFilter::new(device, None);
    assert_eq!(filter.judge(0, other, 1), SenderVerdict::Stranger);
    assert_eq!(filter.judge(0, device, 2), SenderVerdict::First);
    assert_eq!(filter.judge(40, device, 3), SenderVerdict::OtherStream);
    assert_eq!(filter.judge(80, device, 2), SenderVerdict::Next);
    assert_eq!(filter.judge(2_000, device, 3), SenderVerdict::First);
}

#[test]
fn a_repeated_alarm_is_confirmed_but_raised_once() {
    let mut bench = Bench::new(1, DeviceSettings::default());
    for (sn, second, raised) in [(1, 10, 1), (2, 10, 0), (3, 11, 1)] {
        let time = format!("2026-07-01T03:00:{second}");
        let alarm = ManscdpBody::Alarm(DeviceAlarm { time, ..DeviceAlarm::default() });
        let out = bench.say(id(1), flow(1, 5060), sn, alarm);
        assert_eq!(count(&out, |it| matches!(it, Out::Message { .. })), 1);
        assert_eq!(count(&out, |it| matches!(it, Out::Event(Event::Alarm(..)))), raised);
    }
}

#[test]
fn a_subscription_to_positions_is_renewed_before_it_ends() {
    let settings = DeviceSettings { position_interval_s: Some(5), ..DeviceSettings::default() };
    let mut bench = Bench::new(1, settings);
    let out = bench.pass(20);
    let Some(&Out::Subscribe { topic, is_new: true, .. }) = out.last() else { panic!("{out:?}") };
    bench.step(In::Subscribed { device: id(1), topic, granted_s: Some(40) });
    let out = bench.pass(39_000);
    assert_eq!(count(&out, |it| matches!(it, Out::Subscribe { is_new: false, .. })), 1);
    let out = bench.step(In::Configure(id(1), DeviceSettings::default()));
    assert!(matches!(out[..], [Out::Subscribe { expires_s: 0, .. }]));
}

#[test]
fn dahua_gets_sound_after_the_answer_and_hikvision_after_the_ack() {
    for (maker, expected) in [("Dahua", [1, 0]), ("Hikvision", [0, 1])] {
        let (mut bench, flow) = (Bench::new(1, DeviceSettings::default()), flow(1, 5060));
        let info = DeviceInfo { manufacturer: maker.to_owned(), ..DeviceInfo::default() };
        bench.say(id(1), flow, 1, ManscdpBody::DeviceInfo(info));
        let mut offer = GbSdp::live_offer(id(1), flow.address, GbTransport::Udp, 7, 0);
        (offer.is_video, offer.formats) = (false, vec![(8, GbPayload::Alaw)]);
        let invite = In::Invite { request: REQUEST, from: id(1), flow, channel: None, offer };
        assert_eq!(bench.step(invite.clone()), [Out::Reply(REQUEST, 403)]);
        bench.step(In::Talk(channel()));
        let (session, _) = opened(&bench.step(invite));
        let sounds = [In::PortOpened(session, Some(flow.address)), In::Acked(session)]
            .map(|input| count(&bench.step(input), |it| matches!(it, Out::SendSound { .. })));
        assert_eq!(sounds, expected, "{maker}");
    }
}
