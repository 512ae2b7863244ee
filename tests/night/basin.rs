//! Where the night plays: five sites of the Qinglan basin, their links, numbers and
//! tones, and the flood-night directory as it is used here. It starts nothing.

use std::net::{Ipv4Addr, SocketAddr};

use anyhow::{Context, Result, ensure};
use weir_tests::ports::Ports;
use weir_tests::program::demo_directory;

use crate::emulator::Way;
use crate::wan::Link;

/// A site and its node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Site {
    pub(crate) node: &'static str,
    pub(crate) id: &'static str,
    /// Numbers begin with it, and its address holds it.
    pub(crate) prefix: u8,
    pub(crate) role: &'static str,
    pub(crate) satellite: bool,
    /// One way to the middle of the terrestrial network, ms.
    delay_ms: u32,
    kbps: u32,
}

const fn ground(
    node: &'static str,
    id: &'static str,
    prefix: u8,
    role: &'static str,
    delay_ms: u32,
    kbps: u32,
) -> Site {
    Site { node, id, prefix, role, satellite: false, delay_ms, kbps }
}

pub(crate) const HQ: Site = ground("hq1", "HQ", 1, "voter", 1, 100_000);
pub(crate) const RC: Site = ground("rc1", "RC", 2, "voter", 1, 100_000);
pub(crate) const R3: Site = ground("r3", "R3", 5, "voter", 6, 16_000);
pub(crate) const R1: Site = ground("r1", "R1", 3, "learner", 3, 100_000);
pub(crate) const R5: Site = Site {
    node: "r5",
    id: "R5",
    prefix: 7,
    role: "learner",
    satellite: true,
    delay_ms: 299,
    kbps: 512,
};
/// The first one is founded, the others join it.
pub(crate) const SITES: [Site; 5] = [HQ, RC, R3, R1, R5];
pub(crate) const VOTERS: [Site; 3] = [HQ, RC, R3];

pub(crate) const COMMANDER: &str = "lin.guodong";
/// The next coordinator, at the region.
pub(crate) const CHIEF: &str = "sun.jianping";
pub(crate) const DUTY_R3: &str = "li.qingsong";
pub(crate) const DUTY_R5: &str = "yang.yunfeng";

/// Rows of loudspeakers: the first number and how many.
const HORNS: [(Site, &[(u32, u32)]); 3] = [
    (R3, &[(5_411, 4), (5_431, 4), (5_451, 9)]),
    (R1, &[(3_411, 2), (3_431, 2), (3_451, 2)]),
    (R5, &[(7_411, 2), (7_451, 5)]),
];
pub(crate) const WITH_HORNS: [Site; 3] = [R3, R1, R5];

/// A person, their number and their tone.
pub(crate) type Speaker = (&'static str, &'static str, u32);
pub(crate) const DUTY: [Speaker; 2] =
    [("li.qingsong", "5001", 1_000), ("gao.yanfei", "5101", 1_130)];
pub(crate) const DISPATCHERS: [Speaker; 2] =
    [("tang.yue", "2011", 470), ("qiu.haitao", "2012", 610)];
/// Telephones for calls that last: the directory gets them here.
pub(crate) const STANDING: [Speaker; 2] = [("", "2191", 730), ("", "5191", 900)];
pub(crate) const LOCAL: [Speaker; 2] = [("", "7191", 1_550), ("", "7192", 1_700)];
/// By who they are that talk with R5.
pub(crate) const OVER_DISH: [(Site, [Speaker; 2]); 3] = [
    (HQ, [("", "1191", 1_920), ("", "7193", 340)]),
    (RC, [("", "2193", 1_330), ("", "7194", 1_470)]),
    (R1, [("", "3191", 1_810), ("", "7195", 410)]),
];
pub(crate) const ELSEWHERE: [Speaker; 2] = [("", "3192", 1_250), ("", "3193", 1_390)];
const MORE_PHONES: [(&str, &str); 14] = [
    ("3192", "R1"),
    ("3193", "R1"),
    ("3191", "R1"),
    ("7195", "R5"),
    ("2193", "RC"),
    ("7194", "R5"),
    ("2191", "RC"),
    ("5191", "R3"),
    ("7191", "R5"),
    ("7192", "R5"),
    ("1191", "HQ"),
    ("7193", "R5"),
    ("2192", "RC"),
    ("5192", "R3"),
];
/// The cameras that are there: how they are reached at their sites, and by whom.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OfCamera {
    pub(crate) port: &'static str,
    pub(crate) user: &'static str,
    pub(crate) password: &'static str,
}

pub(crate) const CAMERA: OfCamera =
    OfCamera { port: "8554", user: "viewer", password: "water-4711" };
pub(crate) const CAMERA_R3: &str = "R3-gates";
pub(crate) const CAMERA_R5: &str = "R5-spillway";
/// All that some node pulls; each site has one device.
pub(crate) const CAMERAS: [&str; 3] = ["R3-gauge", CAMERA_R3, CAMERA_R5];

/// County, towns and villages, by mobile.
pub(crate) const TOLD: usize = 11;
/// Village heads, whom a red warning calls at their mobiles.
pub(crate) const HEADS: usize = 8;
pub(crate) const TRUNK_R3: &str = "5290";
pub(crate) const TRUNK_R1: &str = "3290";
pub(crate) const TRUNK_R5: &str = "7290";

const RED_CALL: &str = "洪水红色预警，请立即组织村民向安置点转移。收到请按1。Red flood warning. Move \
                        everyone to the shelter at once. Press 1 to acknowledge.";
const ORANGE_CALL: &str = "洪水橙色预警，请立即到岗。收到请按1。Orange flood warning. Report for \
                           duty. Press 1 to acknowledge.";
const SHORT_CALL: &str = "收到请按1。";

/// Steps one after the other, with time between them for a leader to fall in. Each effect after the
/// first waits for a confirmation, so that the plan never runs ahead of its story.
const STEPS: &str = r#"
[[plan]]
id = "P-night-steps"
name_zh = "逐步演练"
name_en = "Step by step"
level = "orange"
authority = ["commander"]

[[plan.step]]
id = "s1"
kind = "pa.play"
zones = ["$SITE*"]
audio = "aud-orange"
repeat = 1
island_ok = true
evidence = { grade = "receiving", within_s = 60 }

[[plan.step]]
id = "s2"
kind = "delay"
s = 5
island_ok = true

[[plan.step]]
id = "before-s3"
kind = "confirm"
question_zh = "继续?"
question_en = "Go on?"
by = "site_duty"
timeout_s = 600
on_timeout = "abort"

[[plan.step]]
id = "s3"
kind = "message"
roster = "county.town.village"
text_zh = "请做好转移准备。"
text_en = "Make ready to move."
island_ok = true

[[plan.step]]
id = "s4"
kind = "delay"
s = 5
island_ok = true

[[plan.step]]
id = "before-s5"
kind = "confirm"
question_zh = "继续?"
question_en = "Go on?"
by = "site_duty"
timeout_s = 600
on_timeout = "abort"

[[plan.step]]
id = "s5"
kind = "call.roster"
roster = "R3.duty"
text = "收到请按1。"
ack = 1
mode = "blast"
timeout_s = 40
retry = 1
need = "all"
island_ok = true

[[plan.step]]
id = "s6"
kind = "delay"
s = 5
island_ok = true

[[plan.step]]
id = "before-s7"
kind = "confirm"
question_zh = "继续?"
question_en = "Go on?"
by = "site_duty"
timeout_s = 600
on_timeout = "abort"

[[plan.step]]
id = "s7"
kind = "pa.play"
zones = ["$SITE403"]
audio = "aud-orange"
repeat = 1
island_ok = true
evidence = { grade = "receiving", within_s = 60 }
"#;

impl Site {
    pub(crate) fn address(&self) -> Ipv4Addr {
        Ipv4Addr::new(10, 77, self.prefix, 1)
    }

    /// The link is the wide-area network's, devices are on the loopback device, which
    /// is the site's own LAN here.
    pub(crate) fn ports(&self) -> Ports {
        let lan = |port| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        Ports {
            listen: (self.address(), 7_000).into(),
            metrics: lan(9_100),
            sip: lan(5_060),
            https: lan(8_443),
            webrtc: lan(7_500),
        }
    }

    /// As it is all night, but for what the story does to it.
    pub(crate) fn ways(&self) -> (Way, Way) {
        match self.satellite {
            true => {
                let way = |kbps| Way::of_ms(self.delay_ms).at(kbps).losing(15_000);
                (way(512), way(256))
            }
            false => {
                let way = Way::of_ms(self.delay_ms).at(self.kbps);
                (way, way)
            }
        }
    }

    pub(crate) fn link(&self) -> Link {
        let (up, down) = self.ways();
        Link { site: self.node, address: self.address(), up, down }
    }

    pub(crate) fn horns(&self) -> Vec<String> {
        let rows = HORNS.iter().filter(|(site, _)| site == self).flat_map(|(_, rows)| *rows);
        let numbers = rows.flat_map(|(first, count)| *first..first + count);
        numbers.map(|number| number.to_string()).collect()
    }
}

/// The site that a number belongs to.
pub(crate) fn site_of(number: &str) -> Result<Site> {
    let site = SITES.into_iter().find(|site| number.starts_with(char::from(b'0' + site.prefix)));
    site.with_context(|| format!("{number} belongs to no site"))
}

/// One replacement, which must fit.
fn changed(text: &str, from: &str, to: &str) -> Result<String> {
    ensure!(text.contains(from), "the demo file no longer holds {from:?}");
    Ok(text.replace(from, to))
}

/// The flood-night directory with shorter announcements (they go on board at the rate of
/// a dish), fewer loudspeakers at R1, cameras that are there and let go of soon, R5's dish
/// as the night has it, telephones for standing calls and a plan of single
/// steps, with time between them.
pub(crate) fn directory(quick: bool) -> Result<String> {
    let (between_s, orange) = if quick {
        (1, "洪水橙色预警。")
    } else {
        (5, "洪水橙色预警，请做好转移准备。")
    };
    let mut text = std::fs::read_to_string(demo_directory()?)?;
    for (from, to) in [
        ("repeat = 2", "repeat = 1"),
        // The red page goes on for minutes, until somebody stops it.
        ("repeat = 5", "repeat = 20"),
        // A busy machine is no broken loudspeaker.
        ("within_s = 10", "within_s = 60"),
        ("洪水橙色预警，请做好转移准备，听从工作人员指挥。", orange),
        ("险情解除，请等待通知有序返回。", "险情解除。"),
        (RED_CALL, SHORT_CALL),
        (ORANGE_CALL, SHORT_CALL),
        ("请立即向高处转移。Move to high ground now.", "请立即向高处转移。"),
        ("hold_s = 600", "hold_s = 5"),
        ("count = 8, first = \"3411\"", "count = 2, first = \"3411\""),
        ("count = 6, first = \"3431\"", "count = 2, first = \"3431\""),
        ("count = 12, first = \"3451\"", "count = 2, first = \"3451\""),
        (
            "rtt_ms = 640\nup_kbps = 384\ndown_kbps = 128",
            "rtt_ms = 600\nup_kbps = 512\ndown_kbps = 256",
        ),
    ] {
        text = changed(&text, from, to)?;
    }
    for camera in ["camera-1.r3", "camera-2.r3", "camera-2.r5"] {
        let url = format!("rtsp://127.0.0.1:{}/live", CAMERA.port);
        text = changed(&text, &format!("rtsp://{camera}.example/stream1"), &url)?;
    }
    for (number, site) in MORE_PHONES {
        text += &format!(
            "\n[[extension]]\nnumber = {number:?}\nsite = {site:?}\nkind = \"desk_phone\"\n"
        );
    }
    Ok(text + &changed(STEPS, "s = 5\n", &format!("s = {between_s}\n"))?)
}
