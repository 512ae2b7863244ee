//! Frames that were not taken as they came: each is counted, and some of each kind are kept raw, so
//! that a flood of one kind never pushes out another.

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::WallMs;

const REMARKS_PER_FATE_MAX: usize = 40;
const RAW_MAX_BYTES: usize = 512;
/// The same thing about one station is noted once in this time.
const REPEAT_INTERVAL_MS: u64 = 60_000;

/// What became of a frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FrameFate {
    Taken,
    Repeated,
    KeepAlive,
    Test,
    Checksum,
    Length,
    Junk,
    UnknownStation,
    Password,
    Limited,
    Clock,
    Implausible,
    Unread,
    NotStored,
}

impl FrameFate {
    /// Its word for programs, and what people are told in Chinese and English.
    pub fn words(self) -> [&'static str; 3] {
        match self {
            Self::Taken => ["taken", "已接收", "taken"],
            Self::Repeated => ["repeated", "重复报文", "a repeated frame"],
            Self::KeepAlive => ["keep_alive", "链路维持报", "a keep-alive"],
            Self::Test => {
                ["test", "测试报，已应答，不计入数据", "a test report; answered, and not counted"]
            }
            Self::Checksum => [
                "checksum",
                "校验码错误，未应答；请检查信道",
                "a wrong checksum; not answered. Check the link",
            ],
            Self::Length => [
                "length",
                "报文长度不符，未应答；请检查信道",
                "a wrong length; not answered. Check the link",
            ],
            Self::Junk => [
                "junk",
                "不是 SL 651 报文；请检查测站的规约设置",
                "not SL 651; check the station's protocol",
            ],
            Self::UnknownStation => [
                "unknown_station",
                "本站点没有这个测站，未应答；请在目录中添加",
                "this site has no such station; not answered. Add it to the directory",
            ],
            Self::Password => [
                "password",
                "密码不符，未应答；请核对测站和节点的密码",
                "a wrong password; not answered. Compare the station's and the node's",
            ],
            Self::Limited => [
                "limited",
                "上报过于频繁，暂不应答；请检查测站的上报间隔",
                "it sends too often, and is not answered for now; check its interval",
            ],
            Self::Clock => [
                "clock",
                "测站时钟有误，数值已标记，按到达时间保存；请校时",
                "its clock is wrong; the values are marked and timed by their arrival. Set it",
            ],
            Self::Implausible => [
                "implausible",
                "数值突变或超出量程，已标记；请核实",
                "a value jumps or is out of range, and is marked. Check it",
            ],
            Self::Unread => [
                "unread",
                "部分内容无法解读，如人工置数；已应答，其余已接收",
                "a part cannot be read, such as typed text; answered, and the rest is taken",
            ],
            Self::NotStored => [
                "not_stored",
                "未能保存，未应答；请检查磁盘和上报频率",
                "not stored, and so not answered; check the disk, and how much it reports",
            ],
        }
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct FrameRemark {
    pub at: WallMs,
    pub from: SocketAddr,
    pub station: Option<String>,
    pub fate: FrameFate,
    /// Hexadecimal. It holds the station's password.
    pub(crate) raw: String,
    /// What people are told in place of the fate's words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<BilingualText>,
}

/// One thing that is to be said about a frame.
pub type FrameFinding = (FrameFate, Option<BilingualText>);

impl FrameRemark {
    /// As [`FrameFate::words`], with its own texts if it has any.
    pub fn words(&self) -> [&str; 3] {
        let usual = self.fate.words();
        self.detail.as_ref().map_or(usual, |text| [usual[0], text.zh.as_str(), text.en.as_str()])
    }
}

#[derive(Debug, Default)]
pub struct Remarks {
    pub counts: BTreeMap<FrameFate, u64>,
    by_fate: BTreeMap<FrameFate, VecDeque<FrameRemark>>,
    is_unsaved: bool,
}

impl Remarks {
    /// The frame is counted under the first of its findings.
    pub fn note(
        &mut self,
        findings: Vec<FrameFinding>,
        at: WallMs,
        from: SocketAddr,
        station: Option<&str>,
        raw: &[u8],
    ) {
        if let Some((fate, _)) = findings.first() {
            *self.counts.entry(*fate).or_default() += 1;
        }
        for (fate, detail) in findings {
            if !matches!(fate, FrameFate::Taken | FrameFate::Repeated | FrameFate::KeepAlive) {
                let station = station.map(str::to_owned);
                self.keep(FrameRemark { at, from, station, fate, raw: String::new(), detail }, raw);
            }
        }
    }

    fn keep(&mut self, mut new: FrameRemark, raw: &[u8]) {
        let known = self.by_fate.entry(new.fate).or_default();
        let is_same = |one: &FrameRemark| one.station == new.station && one.detail == new.detail;
        let recent = || known.iter().filter(|one| new.at.since(one.at) < REPEAT_INTERVAL_MS);
        if recent().count() >= REMARKS_PER_FATE_MAX / 2 || recent().any(is_same) {
            return;
        }
        // A station that sends the same unknown element in each frame takes one place.
        known.retain(|one| one.detail.is_none() || !is_same(one));
        new.raw = raw.iter().take(RAW_MAX_BYTES).map(|byte| format!("{byte:02X}")).collect();
        known.push_front(new);
        known.truncate(REMARKS_PER_FATE_MAX);
        self.is_unsaved = true;
    }

    /// The newest first.
    pub fn all(&self) -> Vec<&FrameRemark> {
        let mut all: Vec<_> = self.by_fate.values().flatten().collect();
        all.sort_by_key(|one| std::cmp::Reverse(one.at));
        all
    }

    pub(crate) fn unsaved(&mut self) -> Option<Vec<u8>> {
        std::mem::take(&mut self.is_unsaved).then(|| serde_json::to_vec(&self.all()).ok())?
    }

    pub(crate) fn restore(&mut self, saved: &[u8]) {
        for one in serde_json::from_slice::<Vec<FrameRemark>>(saved).unwrap_or_default() {
            self.by_fate.entry(one.fate).or_default().push_back(one);
        }
    }
}
