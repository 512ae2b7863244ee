//! The values of a frame that did not become readings of their own, and why.

use std::collections::BTreeMap;

use weir_model::cluster::refusal::BilingualText;

/// How many elements one sentence names, and how many characters of each.
const NAMES_MAX: usize = 8;
const NAME_CHARS_MAX: usize = 12;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Omission {
    /// The station filled the place of a value that it does not have.
    NotMeasured,
    /// It is part of another reading, such as the flow of one gate among several.
    Joined,
    UnknownElement,
    NoNumber,
    StepZero,
    GateCode,
    DayNotOver,
    /// The frame has another value for the same element and time.
    Contradicted,
    BaseUnknown,
    OtherStation,
    NotUpgraded,
}

impl Omission {
    /// `None`: nothing is lost, so nobody is told.
    fn words(self) -> Option<(&'static str, &'static str)> {
        Some(match self {
            Self::NotMeasured | Self::Joined => return None,
            Self::UnknownElement => ("本系统不保存这些要素", "Weir keeps no such element"),
            Self::NoNumber => ("数值无法解读，请检查测站", "it is no number; check the station"),
            Self::StepZero => (
                "时间步长为零，只有第一个数值有时间，请检查测站设置",
                "the time step is zero, so only the first value has a time; check the station",
            ),
            Self::GateCode => ("闸门状态代码不是开度", "a gate's code gives no opening"),
            Self::DayNotOver => ("日雨量只取 8 时的数值", "a day's rain counts only at 08:00"),
            Self::Contradicted => (
                "同一要素同一时间有两个数值，只取其一",
                "there are two values for one element and time, and one is kept",
            ),
            Self::BaseUnknown => (
                "相对水位的基值未知，请为测站填写 level_base",
                "the base of these relative levels is unknown; give the station a level_base",
            ),
            Self::OtherStation => (
                "本站点没有这个测站或密码不符，请核对目录",
                "this site has no such station, or its password differs; check the directory",
            ),
            Self::NotUpgraded => {
                ("须先执行 weir upgrade finish", "it is kept only after weir upgrade finish")
            }
        })
    }
}

/// Counts values by why they were left out, and by the name that the frame gives them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Omissions(BTreeMap<Omission, BTreeMap<String, usize>>);

impl Omissions {
    pub fn add(&mut self, why: Omission, name: &str, count: usize) {
        if count > 0 {
            let name = name.chars().filter(char::is_ascii_graphic).take(NAME_CHARS_MAX).collect();
            *self.0.entry(why).or_default().entry(name).or_default() += count;
        }
    }

    pub fn counts(&self) -> impl Iterator<Item = (Omission, usize)> + '_ {
        self.0.iter().map(|(why, names)| (*why, names.values().sum()))
    }

    /// One sentence for each reason that people must know of.
    pub fn remarks(&self) -> impl Iterator<Item = BilingualText> + '_ {
        self.0.iter().filter_map(|(why, names)| {
            let (zh, en) = why.words()?;
            let mut shown: Vec<&str> = names.keys().take(NAMES_MAX).map(String::as_str).collect();
            shown.extend((names.len() > NAMES_MAX).then_some("…"));
            Some(BilingualText {
                zh: format!("{} 未保存：{zh}", shown.join("、")),
                en: format!("{} left out: {en}", shown.join(", ")),
            })
        })
    }
}
