//! Units as headings, titles and cells write them.

use weir_model::directory::{Element, narrow};

/// An element's own unit, words for another one, and how many of the first that is. Units with no
/// factor are recognised so that they are refused, not overlooked.
const UNITS: [(&str, &[&str], Option<f64>); 26] = [
    ("m", &["m", "米", "公尺", "metres", "meters"], Some(1.0)),
    ("m", &["dm", "分米"], Some(0.1)),
    ("m", &["cm", "厘米", "公分"], Some(0.01)),
    ("m", &["mm", "毫米"], Some(0.001)),
    ("m", &["ft", "feet", "英尺"], None),
    ("mm", &["mm", "毫米"], Some(1.0)),
    ("mm", &["0.1mm", "0.1毫米"], Some(0.1)),
    ("mm", &["inch", "inches", "英寸"], None),
    ("m³/s", &["m3s", "立方米每秒", "立方米秒", "秒立方米", "米3秒", "m3秒", "cms"], Some(1.0)),
    ("m³/s", &["ls", "升每秒", "升秒"], Some(0.001)),
    ("m³/s", &["万m3s", "万立方米每秒", "万立方米秒"], Some(10_000.0)),
    ("m³/s", &["cfs", "m3h", "m3d", "万m3d", "立方米每小时", "立方米小时"], None),
    ("10⁶ m³", &["m3", "立方米"], Some(0.000_001)),
    ("10⁶ m³", &["千m3", "千立方米", "103m3"], Some(0.001)),
    ("10⁶ m³", &["万m3", "万立方米", "万立方", "万方", "万米3", "104m3"], Some(0.01)),
    ("10⁶ m³", &["十万m3", "十万立方米", "105m3"], Some(0.1)),
    ("10⁶ m³", &["106m3", "百万m3", "百万立方米", "百万方", "hm3", "millionm3"], Some(1.0)),
    ("10⁶ m³", &["千万m3", "千万立方米", "107m3"], Some(10.0)),
    ("10⁶ m³", &["亿m3", "亿立方米", "亿立方", "亿方", "亿米3", "108m3"], Some(100.0)),
    ("°C", &["°c", "℃", "摄氏度"], Some(1.0)),
    ("°C", &["°f", "℉"], None),
    ("µS/cm", &["µscm", "uscm", "μscm"], Some(1.0)),
    ("mg/L", &["mgl", "毫克每升", "毫克升"], Some(1.0)),
    ("NTU", &["ntu"], Some(1.0)),
    ("V", &["v", "伏"], Some(1.0)),
    ("", &["孔", "个"], Some(1.0)),
];

/// In small letters and plain digits. A space stays only between two Latin words.
pub(super) fn folded(text: &str) -> String {
    let text = narrow(text).to_lowercase().replace('㎥', "m3").replace('㎜', "mm");
    let (mut folded, mut is_apart) = (String::new(), false);
    for letter in text.replace('㎝', "cm").chars().filter(|letter| !"/^*×".contains(*letter)) {
        if letter.is_whitespace() || letter.is_control() {
            is_apart = true;
            continue;
        }
        let follows_word = folded.ends_with(|last: char| last.is_ascii_alphabetic());
        if std::mem::take(&mut is_apart) && follows_word && letter.is_ascii_alphabetic() {
            folded.push(' ');
        }
        let mut pairs = ["³3", "⁴4", "⁵5", "⁶6", "⁷7", "⁸8", "【(", "】)", "[(", "])"].iter();
        folded.push(
            pairs.find_map(|pair| pair.strip_prefix(letter)?.chars().next()).unwrap_or(letter),
        );
    }
    folded
}

/// Without what only sets words apart.
pub(super) fn plain(text: &str) -> String {
    folded(text).replace([' ', '_', '-', '(', ')', ':'], "")
}

pub(super) fn unit_words() -> impl Iterator<Item = &'static str> {
    UNITS.iter().flat_map(|(_, words, _)| words.iter().copied())
}

/// The unit that a [`plain`] text is.
pub(super) fn unit(text: &str) -> Option<&'static str> {
    let text = text.strip_prefix("单位").unwrap_or(text);
    unit_words().find(|word| *word == text)
}

/// Whether the element can be measured in it.
pub(super) fn measures(element: Element, unit: &str) -> bool {
    UNITS.iter().any(|(own, words, _)| *own == element.unit() && words.contains(&unit))
}

/// What makes the element's own unit of it.
pub(super) fn factor(element: Element, unit: &str) -> Option<f64> {
    UNITS.iter().find(|(own, words, _)| *own == element.unit() && words.contains(&unit))?.2
}
