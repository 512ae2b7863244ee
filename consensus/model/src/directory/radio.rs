//! Radios: one channel of a radio gateway, or one satellite telephone, with the way it is keyed.

use serde::{Deserialize, Serialize};

use super::ExtensionKind;
use super::fault::{Findings, fault};
use super::keyword::words;
use super::numbering::Numbering;
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::shared_number::is_dialable;
use super::talk_group::{TALK_PRIORITY_MAX, USUAL_TALK_PRIORITY};
use crate::id::{Extension, SiteId};

const KEYS: &str = "0123456789*#ABCD";

words! {
    RadioKind {
        /// Analogue or trunked.
        TwoWay = "two_way", "对讲机";
        ShortWave = "short_wave", "短波电台";
        Satellite = "satellite", "卫星电话";
    }
}

words! {
    /// What makes the gateway transmit.
    Keying {
        Rtp = "rtp", "RTP 流";
        Voice = "voice", "声控";
        Dtmf = "dtmf", "DTMF";
    }
}

words! {
    /// How the gateway shows that it receives.
    Reception {
        Rtp = "rtp", "RTP 流";
        Squelch = "squelch", "静噪信号";
        Level = "level", "电平";
    }
}

words! {
    /// Tone tables of sequential selective calls.
    SelcallTones {
        Ccir = "ccir", "CCIR";
        Zvei = "zvei", "ZVEI";
    }
}

/// Kind `radio`, under the number that is dialled. What is `None` depends on `kind`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Radio {
    pub name: String,
    pub kind: RadioKind,
    /// The gateway or line at which `dial` is dialled. `None`: its number is the gateway's.
    pub through: Option<Extension>,
    pub dial: Option<String>,
    /// Radios of one channel hear each other over the air.
    pub channel: Option<String>,
    pub keying: Keying,
    pub key_on: String,
    pub key_off: String,
    pub receive_detection: Option<Reception>,
    pub squelch_on: String,
    pub squelch_off: String,
    /// Below full scale.
    pub silence_below_db: u32,
    pub lead_in_ms: u32,
    pub attack_ms: Option<u32>,
    pub hang_ms: Option<u32>,
    pub guard_ms: Option<u32>,
    pub selcall: Option<String>,
    pub selcall_tones: SelcallTones,
    pub emergency_dtmf: Option<String>,
    pub priority: u32,
    pub fen_per_minute: u32,
}

impl Default for Radio {
    fn default() -> Self {
        Self {
            name: String::new(),
            kind: RadioKind::TwoWay,
            through: None,
            dial: None,
            channel: None,
            keying: Keying::Rtp,
            key_on: "*".into(),
            key_off: "#".into(),
            receive_detection: None,
            squelch_on: "*".into(),
            squelch_off: "#".into(),
            silence_below_db: 40,
            lead_in_ms: 300,
            attack_ms: None,
            hang_ms: None,
            guard_ms: None,
            selcall: None,
            selcall_tones: SelcallTones::Ccir,
            emergency_dtmf: None,
            priority: USUAL_TALK_PRIORITY.into(),
            fen_per_minute: 0,
        }
    }
}

impl Radio {
    pub fn reception(&self) -> Reception {
        self.receive_detection.unwrap_or(match self.kind {
            RadioKind::TwoWay => Reception::Rtp,
            RadioKind::ShortWave | RadioKind::Satellite => Reception::Level,
        })
    }

    /// How much speech asks for the floor.
    pub fn attack_ms(&self) -> u32 {
        self.attack_ms.unwrap_or(if self.kind == RadioKind::ShortWave { 200 } else { 60 })
    }

    /// The pause that ends a turn.
    pub fn hang_ms(&self) -> u32 {
        self.hang_ms.unwrap_or(match self.kind {
            RadioKind::TwoWay => 500,
            RadioKind::ShortWave => 1_200,
            RadioKind::Satellite => 800,
        })
    }

    /// How long after sending its squelch tail, or its echo, may come.
    pub fn guard_ms(&self) -> u32 {
        self.guard_ms.unwrap_or(if self.kind == RadioKind::Satellite { 1_200 } else { 300 })
    }

    /// Every begun minute counts.
    pub fn cost_fen(&self, connected_ms: u64) -> u64 {
        connected_ms.div_ceil(60_000).saturating_mul(self.fen_per_minute.into())
    }

    fn check_keys(&self, found: &mut Findings<'_>) {
        let single = [
            ("key_on", &self.key_on),
            ("key_off", &self.key_off),
            ("squelch_on", &self.squelch_on),
            ("squelch_off", &self.squelch_off),
        ];
        let single = single.map(|(key, text)| (key, Some(text), KEYS, 1..=1));
        let sequences = [
            ("selcall", self.selcall.as_ref(), "0123456789", 2..=8),
            ("emergency_dtmf", self.emergency_dtmf.as_ref(), KEYS, 1..=8),
        ];
        for (key, text, allowed, length) in single.into_iter().chain(sequences) {
            let fits = |text: &&String| {
                length.contains(&text.len()) && text.chars().all(|one| allowed.contains(one))
            };
            if let Some(text) = text.filter(|text| !fits(text)) {
                let (least, most) = length.into_inner();
                let fault = fault!(
                    BadValue,
                    "{text:?} 不是可用的按键",
                    "{text:?} cannot be sent as keys",
                    "写 {least} 至 {most} 个字符，可用 {allowed}",
                    "use only the characters {allowed} (at least {least}, at most {most})",
                );
                found.add(key, fault);
            }
        }
    }

    fn check_emergency(&self, found: &mut Findings<'_>) {
        let is_squelch = |key| self.squelch_on.contains(key) || self.squelch_off.contains(key);
        let clashes = self.emergency_dtmf.as_ref().is_some_and(|keys| keys.chars().any(is_squelch));
        if clashes && self.reception() == Reception::Squelch {
            let fault = fault!(
                BadValue,
                "其中有 squelch_on 或 squelch_off 的按键，永远不会被识别",
                "it has a key of `squelch_on` or `squelch_off`, and would never be noticed",
                "改用其他按键",
                "use other keys",
            );
            found.add("emergency_dtmf", fault);
        }
    }

    fn check_route(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        let (key, gateway) = match &self.through {
            Some(through) => ("through", through.as_str()),
            None => ("number", number),
        };
        let is_usable = |kind| {
            kind == ExtensionKind::Gateway || (kind == ExtensionKind::Trunk && key == "through")
        };
        let Some(device) = known.extensions.get(gateway).filter(|one| is_usable(one.kind)) else {
            let fault = fault!(
                UnknownReference,
                "{gateway} 不是网关",
                "{gateway} is no gateway",
                "先添加 kind = \"gateway\" 的 [[extension]]，或用 through 指明网关或外线",
                "add an [[extension]] with kind = \"gateway\", or set `through` to a gateway or \
                 trunk",
            );
            return found.add(key, fault);
        };
        if self.through.is_some() {
            known.check_shared_number::<Self>(number, "", &device.site, found);
        }
        let is_dialled = |dial: &String| is_dialable(dial) || dial.parse::<u8>().is_ok();
        if self.through.is_some() != self.dial.is_some() || !self.dial.iter().all(is_dialled) {
            let fault = fault!(
                BadValue,
                "through 和 dial 须同时填写，dial 须是号码",
                "`through` and `dial` go together, and `dial` is a number",
                "写明经哪个网关或外线、拨什么号码，或两项都删去",
                "name the gateway or line and what is dialled there, or remove both",
            );
            found.add("dial", fault);
        }
    }
}

impl ResourceBody for Radio {
    const KIND: &'static str = "radio";

    fn check(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        if !self.name.is_empty() {
            found.label("name", &self.name);
        }
        self.check_route(number, known, found);
        self.check_keys(found);
        self.check_emergency(found);
        found.range("silence_below_db", self.silence_below_db, 10, 70);
        found.range("lead_in_ms", self.lead_in_ms, 0, 2_000);
        found.range("attack_ms", self.attack_ms(), 20, 600);
        // Short-wave noise takes time to detect; a longer hang time would hold the floor over 2 s.
        let hang_max_ms = if self.kind == RadioKind::ShortWave { 1_400 } else { 3_000 };
        found.range("hang_ms", self.hang_ms(), 100, hang_max_ms);
        found.range("guard_ms", self.guard_ms(), 0, 3_000);
        found.range("priority", self.priority, 1, TALK_PRIORITY_MAX.into());
        found.range("fen_per_minute", self.fen_per_minute, 0, 100_000);
        let Some(channel) = &self.channel else { return };
        found.label("channel", channel);
        for (group, _) in known.talk_groups().filter(|(group, _)| known.echoes_in(group, number)) {
            let fault = fault!(
                BadValue,
                "通话组 {group} 中已有信道 {channel} 的电台，两者会互相转发不止",
                "talk group {group} has another radio on channel {channel}; they would echo",
                "只在组中保留其中一部",
                "keep one of them in the group",
            );
            found.add("channel", fault);
        }
    }
}

impl Directory {
    pub fn radio(&self, number: &str) -> Option<Radio> {
        self.resource(number)
    }

    pub fn radios(&self) -> impl Iterator<Item = (&str, Radio)> {
        self.resources_of()
    }

    /// That of its gateway.
    pub fn site_of_radio(&self, number: &str) -> Option<SiteId> {
        let through = self.radio(number)?.through;
        let gateway = self.extensions.get(through.as_ref().map_or(number, Extension::as_str))?;
        Some(gateway.site.clone())
    }

    /// The radio that calls through this gateway or line, showing `caller_id`.
    pub fn radio_behind(
        &self,
        numbering: &Numbering,
        device: &str,
        caller_id: Option<&str>,
    ) -> Option<String> {
        let is_it = |radio: &Radio| {
            let is_shown =
                |(dial, shown): (&str, _)| dial == shown || numbering.is_same(dial, shown);
            radio.through.as_ref().is_some_and(|through| through.as_str() == device)
                && radio.dial.as_deref().zip(caller_id).is_some_and(is_shown)
        };
        let dialled = self.radios().find(|(_, radio)| is_it(radio));
        dialled.map(|(number, _)| number).or(self.radio(device).map(|_| device)).map(str::to_owned)
    }

    /// Two of these that are on one channel: each would send on what the other transmits.
    pub fn same_channel<'n>(
        &self,
        numbers: impl IntoIterator<Item = &'n str>,
    ) -> Option<[&'n str; 2]> {
        let mut channels = std::collections::BTreeMap::new();
        numbers.into_iter().find_map(|number| {
            let other = channels.insert(self.radio(number)?.channel?.to_lowercase(), number)?;
            (other != number).then_some([other, number])
        })
    }

    fn echoes_in(&self, group: &str, radio: &str) -> bool {
        let members = self.talk_group(group).map(|group| group.members).unwrap_or_default();
        self.same_channel(members.iter().map(Extension::as_str))
            .is_some_and(|pair| pair.contains(&radio))
    }

    pub(super) fn require_talker(
        &self,
        path: String,
        number: &Extension,
        found: &mut Findings<'_>,
    ) {
        if !self.can_talk(number.as_str()) {
            found.unknown(path, RecordRef::Extension(number.clone()));
        }
    }

    /// Whether the number is a radio's or a telephone's.
    pub fn can_talk(&self, number: &str) -> bool {
        self.radio(number).is_some()
            || self.extensions.get(number).is_some_and(|one| one.kind != ExtensionKind::Trunk)
    }
}
