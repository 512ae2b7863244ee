//! What a column of a table holds, by its heading and the unit that it names.

use weir_model::directory::{Element, Keyword, narrow};

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Column {
    Station,
    StationName,
    /// A date, a time of day, or both.
    Time,
    /// The factor makes the element's own unit of it.
    Values {
        element: Element,
        span_min: u16,
        factor: f64,
    },
    /// An element in a unit that is not known.
    UnknownUnit,
    Other,
}

const STATION: [&str; 9] =
    ["station", "stationid", "stcd", "测站", "站号", "站码", "测站编码", "测站编号", "遥测站地址"];
const STATION_NAME: [&str; 5] = ["stationname", "stnm", "站名", "测站名称", "水库名称"];
const TIME: [&str; 12] = [
    "time",
    "date",
    "datetime",
    "timestamp",
    "tm",
    "时间",
    "日期",
    "时刻",
    "日期时间",
    "观测时间",
    "采集时间",
    "监测时间",
];
/// Beside each element's own word and names.
const ALIASES: [(&[&str], Element, u16); 13] = [
    (
        &[
            "waterlevel",
            "stage",
            "z",
            "rz",
            "库水位",
            "库上水位",
            "坝上水位",
            "闸上水位",
            "河道水位",
        ],
        Element::Level,
        0,
    ),
    (&["blrz", "库下水位", "坝下水位", "闸下水位"], Element::Tailwater, 0),
    (&["discharge", "q"], Element::Flow, 0),
    (&["inq", "入库"], Element::Inflow, 0),
    (&["release", "otq", "出库", "下泄流量"], Element::Outflow, 0),
    (&["w", "库容"], Element::Storage, 0),
    (&["rainfall", "drp", "降雨量", "降水量", "时段雨量", "时段降水量"], Element::Rain, 0),
    (&["小时雨量", "1小时雨量", "1h雨量"], Element::Rain, 60),
    (&["dyp", "日雨量", "日降雨量", "日降水量"], Element::Rain, 1_440),
    (&["累计降雨量", "累计降水量"], Element::RainTotal, 0),
    (&["开度", "闸门开高"], Element::GateOpening, 0),
    (&["do"], Element::Oxygen, 0),
    (&["电压"], Element::Voltage, 0),
];
/// An element's unit, another one, and how many of the first that is.
const UNITS: [(&str, &[&str], f64); 10] = [
    ("m", &["米"], 1.0),
    ("m", &["cm", "厘米"], 0.01),
    ("m", &["mm", "毫米"], 0.001),
    ("mm", &["毫米"], 1.0),
    ("m³/s", &["立方米每秒", "立方米秒", "cms"], 1.0),
    ("10⁶ m³", &["百万m3", "百万立方米"], 1.0),
    ("10⁶ m³", &["万m3", "万立方米", "万方", "104m3"], 0.01),
    ("10⁶ m³", &["亿m3", "亿立方米", "亿方", "108m3"], 100.0),
    ("°C", &["℃"], 1.0),
    ("µS/cm", &["uscm", "μscm"], 1.0),
];

/// Without what only sets words apart.
fn plain(text: &str) -> String {
    let digit =
        |c| ["³3", "⁴4", "⁶6", "⁸8"].iter().find_map(|pair| pair.strip_prefix(c)?.chars().next());
    let kept = narrow(text).to_lowercase();
    kept.chars()
        .filter(|c| !c.is_whitespace() && !"_-/()[]^*:".contains(*c))
        .map(|c| digit(c).unwrap_or(c))
        .collect()
}

fn factor(element: Element, unit: &str) -> Option<f64> {
    let others = UNITS.iter().filter(|one| one.0 == element.unit() && one.1.contains(&unit));
    (unit.is_empty() || unit == plain(element.unit()))
        .then_some(1.0)
        .or(others.map(|one| one.2).next())
}

impl Column {
    pub(super) fn of(heading: &str) -> Self {
        let (text, narrowed) = (plain(heading), narrow(heading));
        let named = plain(narrowed.split(['(', '[']).next().unwrap_or_default());
        for (words, column) in
            [(&STATION[..], Self::Station), (&STATION_NAME, Self::StationName), (&TIME, Self::Time)]
        {
            if words.contains(&named.as_str()) {
                return column;
            }
        }
        let own = Element::ALL.iter().filter(|one| **one != Element::Status);
        let own = own.flat_map(|one| [one.word(), one.zh(), one.en()].map(|word| (word, *one, 0)));
        let aliases = ALIASES
            .iter()
            .flat_map(|(words, one, span)| words.iter().map(|word| (*word, *one, *span)));
        let mut found = Self::Other;
        for (word, element, span_min) in own.chain(aliases) {
            let word = plain(word);
            match text.strip_prefix(&word).map(|unit| factor(element, unit)) {
                Some(Some(factor)) => return Self::Values { element, span_min, factor },
                Some(None) if named == word => found = Self::UnknownUnit,
                _ => {}
            }
        }
        found
    }
}
