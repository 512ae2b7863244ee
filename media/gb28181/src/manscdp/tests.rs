//! Messages as makers write them, damaged ones too.

use proptest::prelude::*;

use super::*;

const DEVICE: &str = "34020000001180000001";

fn id(text: &str) -> GbId {
    GbId::parse(text).unwrap()
}

fn message(root: &str, command: &str, rest: &[u8]) -> Vec<u8> {
    let head = format!(
        "<?xml version=\"1.0\" encoding=\"GB2312\" standalone=\"yes\" ?><{root}>\
         <CmdType>{command}</CmdType><SN> 9 </SN><DeviceID>{DEVICE}</DeviceID>"
    );
    [head.as_bytes(), rest, format!("</{root}>").as_bytes()].concat()
}

fn body(root: &str, command: &str, rest: &[u8]) -> ManscdpBody {
    let read = Manscdp::read(&message(root, command, rest)).unwrap();
    assert_eq!((read.sn, read.device), (9, id(DEVICE)));
    read.body
}

/// A catalogue of two channels, with `fields` in the first. Both must survive.
fn first_item(fields: &[u8]) -> CatalogItem {
    let before = b"<SumNum>4</SumNum><DeviceList Num=\"1\"><Item>\
        <DeviceID>34020000001310000001</DeviceID>";
    let after = b"<Status>ON</Status></Item></Item><Itme><DeviceID>34020000001310000002</DeviceID>\
        <Name>\xb4\xf3\xbb\xaa</Name><Status>OFF</Status></Itme></DeviceList>\0";
    let list = [before.as_slice(), fields, after.as_slice()].concat();
    let ManscdpBody::Catalog(page) = body("Response", "Catalog", &list) else { unreachable!() };
    assert_eq!((page.total, page.items.len(), page.skipped), (Some(4), 2, 0));
    assert_eq!((page.items[0].is_online, page.items[1].is_online), (Some(true), Some(false)));
    assert_eq!(page.items[1].name, "大华");
    page.items[0].clone()
}

#[test]
fn command_and_number_may_be_attributes_of_the_root() {
    let alive = "<Notify CmdType=\"Keepalive\" SN='7'><DeviceID>34020000001180000003</DeviceID>\
        <Status>OK</Status></Notify>";
    let message = Manscdp::read(alive.as_bytes()).unwrap();
    assert_eq!((message.sn, message.body), (7, ManscdpBody::Keepalive { is_ok: true }));
}

#[test]
fn damage_costs_one_field_at_most() {
    let item = first_item(b"<Address>??<KP?<K?'@\x01</Address><Name>A&B <2> &lt;&#x5824;</Name>");
    assert_eq!((item.address.as_str(), item.name.as_str()), ("??<KP?<K?'@", "A&B <2> <堤"));
    let item = first_item(b"<name>gate</Nmae><Owner>0</Owner><Model/><Address>open<Port>8</Port>");
    assert_eq!([item.name, item.model, item.address], ["gate", "", ""]);
    assert_eq!(first_item(b"<Name><![CDATA[a&amp;b]]></Name>").name, "a&amp;b");
    assert_eq!(first_item(b"<Longitude>NaN</Longitude><Latitude>3</Latitude>").place, None);
}

#[test]
fn the_bytes_decide_the_character_set() {
    assert_eq!(first_item("<Name>大堤</Name>".as_bytes()).name, "大堤");
    assert_eq!(first_item(b"<Name>\xe5\xa4\xa7\xe5\xa0\xa4\xe5\xa4</Name>").name, "大堤");
    assert_eq!(first_item(b"<Name>\x95\x32\x82\x36</Name>").name, "\u{20000}");
    // These two bytes of GBK are also valid UTF-8.
    let info = DeviceInfo { name: "一".to_owned(), ..DeviceInfo::default() };
    let read = body("Response", "DeviceInfo", b"<DeviceName>\xd2\xbb</DeviceName>");
    assert_eq!(read, ManscdpBody::DeviceInfo(info));
}

#[test]
fn a_district_counts_and_an_empty_item_does_not() {
    let list = b"<SumNum>1</SumNum><DeviceList><Item><DeviceID>3402</DeviceID></Item><Item/>";
    let page = CatalogPage { total: Some(1), items: Vec::new(), skipped: 1 };
    assert_eq!(body("Response", "Catalog", list), ManscdpBody::Catalog(page));
}

#[test]
fn a_recorders_motion_alarm_is_read() {
    let fields = b"<AlarmPriority>1</AlarmPriority><AlarmMethod>5</AlarmMethod>\
        <AlarmTime>2023-08-09T07:38:35</AlarmTime><AlarmDescription>\xca\xd3\xc6\xb5\
        </AlarmDescription><AlarmInfo>11</AlarmInfo><Info><AlarmType>2</AlarmType>\
        <AlarmTypeParam><EventType>1</EventType></AlarmTypeParam></Info>";
    let ManscdpBody::Alarm(alarm) = body("Notify", "Alarm", fields) else { unreachable!() };
    assert_eq!((alarm.priority, alarm.method, alarm.kind), (Some(1), Some(5), Some(2)));
    assert_eq!([alarm.time, alarm.description], ["2023-08-09T07:38:35", "视频"]);
}

#[test]
fn each_position_in_a_list_has_its_own_channel_and_time() {
    let list = b"<Time>T0</Time><SumNum>2</SumNum><DeviceList Num=\"2\"><Item>\
        <DeviceID>34020000001310000001</DeviceID><CaptureTime>T1</CaptureTime></Item><Item>\
        <DeviceID>34020000001310000002</DeviceID><CaptureTime>T2</CaptureTime>\
        <Longitude>116.5</Longitude><Latitude>39.8</Latitude></Item></DeviceList>";
    let at = |time: &str, place| MobilePosition { time: time.into(), place, ..Default::default() };
    let place = GbPlace { longitude: 116.5, latitude: 39.8 };
    let expected = vec![
        (id("34020000001310000001"), at("T1", None)),
        (id("34020000001310000002"), at("T2", Some(place))),
    ];
    assert_eq!(body("Notify", "MobilePosition", list), ManscdpBody::MobilePositions(expected));
}

#[test]
fn either_spelling_asks_for_a_key_frame() {
    for field in ["<IFameCmd>Send</IFameCmd>", "<IFrameCmd>Send</IFrameCmd>"] {
        assert_eq!(body("Control", "DeviceControl", field.as_bytes()), ManscdpBody::KeyFrame);
    }
}

#[test]
fn what_cannot_be_read_is_named() {
    assert_eq!(Manscdp::read(b"hello"), Err(ManscdpError::Unreadable("XML")));
    let wrong_sum = message("Control", "DeviceControl", b"<PTZCmd>A50F0100000000B6</PTZCmd>");
    assert_eq!(Manscdp::read(&wrong_sum), Err(ManscdpError::Unreadable("PTZCmd")));
    let items = "<Item><Name>a</Name></Item>".repeat(MANSCDP_ITEMS_MAX + 1);
    let long = message("Response", "Catalog", items.as_bytes());
    assert_eq!(Manscdp::read(&long), Err(ManscdpError::TooLong));
}

#[test]
fn a_broadcast_names_source_and_target() {
    let body = ManscdpBody::Broadcast { source: id("34020000002000000001") };
    let written = Manscdp { sn: 7, device: id(DEVICE), body }.write(Charset::Gb2312);
    let expected = "<?xml version=\"1.0\" encoding=\"GB2312\"?>\r\n<Notify>\r\n\
        <CmdType>Broadcast</CmdType>\r\n<SN>7</SN>\r\n<SourceID>34020000002000000001</SourceID>\r\n\
        <TargetID>34020000001180000001</TargetID>\r\n</Notify>\r\n";
    assert_eq!(written, expected.as_bytes());
}

fn bodies(text: &str) -> Vec<ManscdpBody> {
    let place = Some(GbPlace { longitude: 116.397_428, latitude: 39.909_23 });
    let (parent, event) = (Some(id(DEVICE)), Some(CatalogEvent::Delete));
    let plain = CatalogItem::new(id("34020000001310000001"), text);
    let full = CatalogItem { place, parent, event, ptz_type: Some(1), ..plain.clone() };
    let page = CatalogPage { total: Some(9), items: vec![full, plain], skipped: 0 };
    let text = || text.to_owned();
    vec![
        ManscdpBody::Keepalive { is_ok: false },
        ManscdpBody::CatalogQuery,
        ManscdpBody::Catalog(page.clone()),
        ManscdpBody::CatalogNotify(page),
        ManscdpBody::DeviceInfoQuery,
        ManscdpBody::DeviceInfo(DeviceInfo { name: text(), ..Default::default() }),
        ManscdpBody::DeviceStatusQuery,
        ManscdpBody::DeviceStatus { is_online: false, is_ok: true, time: text() },
        ManscdpBody::AlarmQuery,
        ManscdpBody::Alarm(DeviceAlarm { description: text(), place, ..Default::default() }),
        ManscdpBody::MobilePositionQuery { interval_s: 30 },
        ManscdpBody::MobilePosition(MobilePosition { place, ..Default::default() }),
        ManscdpBody::Ptz(PtzCommand::GoToPreset(3)),
        ManscdpBody::MobilePositions(vec![(id(DEVICE), MobilePosition::default())]),
        ManscdpBody::KeyFrame,
        ManscdpBody::PresetQuery,
        ManscdpBody::Presets(vec![PtzPreset { number: 2, name: text() }]),
        ManscdpBody::Broadcast { source: id(DEVICE) },
        ManscdpBody::Outcome { command: AnsweredCommand::Catalog, is_ok: true },
        ManscdpBody::Outcome { command: AnsweredCommand::MobilePosition, is_ok: false },
        ManscdpBody::Other { root: "Query".to_owned(), command: "RecordInfo".to_owned() },
    ]
}

proptest! {
    #[test]
    fn what_is_written_is_read(text in "[a-z<>&;/#大堤一闸é🌊]{0,20}", sn in any::<u32>()) {
        for body in bodies(&text) {
            let sent = Manscdp { sn, device: id(DEVICE), body };
            for charset in [Charset::Gb2312, Charset::Utf8] {
                prop_assert_eq!(&Manscdp::read(&sent.write(charset)).unwrap(), &sent);
            }
        }
    }

    #[test]
    fn no_rubbish_in_a_field_harms_another(rubbish in prop::collection::vec(any::<u8>(), 0..99)) {
        let fields = [b"<Address>".as_slice(), rubbish.as_slice(), b"</Address><Name>n</Name>"];
        prop_assert_eq!(first_item(&fields.concat()).name, "n");
    }

    #[test]
    fn a_body_that_is_cut_short_invents_no_channel(length in 0..1_200_usize) {
        let body = bodies("大堤").swap_remove(2);
        let bytes = Manscdp { sn: 1, device: id(DEVICE), body }.write(Charset::Gb2312);
        let read = Manscdp::read(&bytes[..length.min(bytes.len())]);
        if let Ok(ManscdpBody::Catalog(page)) = read.map(|message| message.body) {
            prop_assert!(page.items.iter().all(|item| item.id == id("34020000001310000001")));
        }
    }
}
