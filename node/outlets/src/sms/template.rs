//! Which approved template carries a text, and what its variables are. A text that fits none is
//! refused; it is cut only where the template says so.

use std::num::NonZeroU16;

use serde::Deserialize;
use weir_model::text;

const TEXT: &str = "{text}";
/// Providers refuse an empty variable.
const NOTHING: &str = "-";
/// As in `12月30日23:50`.
const TIME_CHARS_MAX: usize = 11;
/// Huawei's limit, the lowest that is documented.
const VARIABLES_MAX: usize = 20;

/// What an SMS is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SmsTopic {
    Plan,
    Alarm,
    Warning,
    Response,
    Order,
    /// Written by a person, as the test message is.
    Message,
    Voicemail,
}

/// One SMS.
#[derive(Debug, Clone, Copy)]
pub struct SmsText<'a> {
    pub to: &'a str,
    pub text: &'a str,
    pub topic: SmsTopic,
    /// The name of the site that wrote it, and the time there.
    pub site: &'a str,
    pub time: &'a str,
}

/// A `[[sms.template]]` of the node's file.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SmsTemplate {
    pub id: String,
    /// Empty: all.
    #[serde(default)]
    pub topics: Vec<SmsTopic>,
    /// As it was approved, with `${name}` or `{1}` for each variable. It carries the texts that
    /// read the same.
    pub wording: Option<String>,
    /// In place of `wording`: `name=value` or `value`, with `{site}`, `{time}` and `{text}`.
    #[serde(default)]
    pub variables: Vec<String>,
    /// The most characters in one variable; absent: the provider's usual limit.
    pub chars: Option<NonZeroU16>,
    #[serde(default)]
    pub shorten: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct FilledTemplate<'a> {
    pub(super) id: &'a str,
    pub(super) variables: Vec<(&'a str, String)>,
    pub(super) is_shortened: bool,
}

impl SmsTopic {
    pub(super) const ALL: [Self; 7] = [
        Self::Plan,
        Self::Alarm,
        Self::Warning,
        Self::Response,
        Self::Order,
        Self::Message,
        Self::Voicemail,
    ];

    /// As the node's file has it.
    pub fn word(self) -> String {
        format!("{self:?}").to_lowercase()
    }
}

impl FilledTemplate<'_> {
    /// Whether one variable has all of `piece`. A template's own words stand between two.
    pub(super) fn holds(&self, piece: &str) -> bool {
        self.variables.iter().any(|(_, value)| value.contains(piece))
    }

    pub(super) fn values(&self) -> Vec<&str> {
        self.variables.iter().map(|(_, value)| value.as_str()).collect()
    }
}

fn named(variable: &str) -> (&str, &str) {
    let is_name = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    variable.split_once('=').filter(|(name, _)| is_name(name)).unwrap_or(("", variable))
}

/// The words before the first variable, and each variable's name with the words after it.
fn pieces(wording: &str) -> Option<(&str, Vec<(&str, &str)>)> {
    let mut parts = wording.split('{').map(|part| part.strip_suffix('$').unwrap_or(part));
    Some((parts.next()?, parts.map(|part| part.split_once('}')).collect::<Option<_>>()?))
}

/// The variables with which `wording` reads as `text`.
fn matched<'a>(wording: &'a str, text: &str) -> Option<Vec<(&'a str, String)>> {
    let (start, holes) = pieces(wording)?;
    let (mut rest, mut variables) = (text.strip_prefix(start)?, Vec::new());
    for (nth, (name, after)) in holes.iter().enumerate() {
        let first = rest.chars().next()?.len_utf8();
        let end = match nth + 1 == holes.len() {
            true => rest.strip_suffix(after)?.len(),
            false => first + rest.get(first..)?.find(after)?,
        };
        variables.push((*name, rest.get(..end).filter(|value| !value.is_empty())?.to_owned()));
        rest = rest.get(end + after.len()..)?;
    }
    rest.is_empty().then_some(variables)
}

/// Up to `most` characters, and the rest. A number is not split: its first digits would read as
/// another number.
pub(super) fn split(text: &str, most: usize) -> (&str, &str) {
    let Some((end, _)) = text.char_indices().nth(most) else { return (text, "") };
    let is_figure = |c: char| c.is_ascii_digit() || matches!(c, '.' | ':');
    let (head, rest) = text.split_at(end);
    let before = head.trim_end_matches(is_figure);
    text.split_at(if rest.starts_with(is_figure) && !before.is_empty() {
        before.len()
    } else {
        end
    })
}

/// The Chinese of a text, on one line and without the signature that the provider adds.
pub(super) fn plain(sms: &SmsText<'_>, sign: &str) -> String {
    let is_english = |line: &str| {
        2 * line.chars().filter(char::is_ascii_alphabetic).count() > line.chars().count()
    };
    let mut text = sms.text.trim();
    if sms.topic == SmsTopic::Voicemail {
        text = text.rsplit_once(" / ").map_or(text, |(chinese, _)| chinese);
    }
    while let Some((before, last)) = text.rsplit_once('\n')
        && sms.topic == SmsTopic::Plan
        && is_english(last)
    {
        text = before;
    }
    let text = text.strip_prefix(&format!("【{sign}】")).unwrap_or(text);
    // Carriers take these brackets for a second signature.
    text.replace(char::is_control, " ").replace('【', "（").replace('】', "）")
}

impl SmsTemplate {
    pub(super) fn is_for(&self, topic: SmsTopic) -> bool {
        self.topics.is_empty() || self.topics.contains(&topic)
    }

    pub(super) fn fault(&self, needs_names: bool, usual_chars: usize) -> Option<String> {
        let most = self.chars.map_or(usual_chars, |chars| chars.get().into());
        let values = || self.variables.iter().map(|one| named(one).1);
        let is_stray = |value: &str| {
            let known = [TEXT, "{site}", "{time}"];
            known.iter().fold(value.to_owned(), |rest, one| rest.replace(one, "")).contains('{')
                || value.matches(TEXT).count() > 1
        };
        let (zh, en) = match &self.wording {
            _ if self.id.trim().is_empty() => ("缺少 id", "its id is missing"),
            Some(_) if !self.variables.is_empty() || self.shorten => (
                "wording 不能与 variables、shorten 同用",
                "wording goes with neither variables nor shorten",
            ),
            Some(wording) if pieces(wording).is_none() => {
                ("wording 中缺少 }", "a } is missing in its wording")
            }
            Some(_) => return None,
            None if !values().any(|value| value.contains(TEXT)) => (
                "须写 wording，或在 variables 中用 {text} 放入正文",
                "it needs a wording, or {text} in its variables",
            ),
            None if values().any(is_stray) || self.variables.len() > VARIABLES_MAX => (
                "最多 20 个变量，其中只能用 {site}、{time} 和一个 {text}",
                "it has up to 20 variables, each with only {site}, {time} and one {text}",
            ),
            None if needs_names && self.variables.iter().any(|one| named(one).0.is_empty()) => (
                "阿里云的变量须写名称，如 content={text}",
                "Aliyun's variables need their names, as in content={text}",
            ),
            None if most < TIME_CHARS_MAX && values().any(|value| value.contains("{time}")) => (
                "{time} 长达 11 个字，变量装不下；请删去它，或按审核结果填写 chars",
                "{time} has up to 11 characters, more than a variable holds; remove it, or set \
                 chars to what was approved",
            ),
            None => return None,
        };
        Some(text!("模板 {id}：{zh}", "template {id}: {en}", id = self.id).into())
    }

    /// The text runs on from one `{text}` to the next.
    fn spread(&self, sms: &SmsText<'_>, text: &str, most: usize) -> FilledTemplate<'_> {
        let last = self.variables.iter().rposition(|one| one.contains(TEXT));
        let (mut rest, mut variables) = (text, Vec::new());
        for (nth, (name, value)) in self.variables.iter().map(|one| named(one)).enumerate() {
            let mut value = value.replace("{site}", sms.site).replace("{time}", sms.time);
            if value.contains(TEXT) {
                let room = (most + TEXT.len()).saturating_sub(value.chars().count());
                let is_cut = Some(nth) == last && rest.chars().count() > room;
                let (head, tail) = split(rest, room.saturating_sub(is_cut.into()));
                value = value.replace(TEXT, &format!("{head}{}", if is_cut { "…" } else { "" }));
                rest = tail;
            }
            variables.push((name, if value.is_empty() { NOTHING.into() } else { value }));
        }
        FilledTemplate { id: &self.id, variables, is_shortened: !rest.is_empty() }
    }

    fn filled(&self, sms: &SmsText<'_>, text: &str, usual: usize) -> Option<FilledTemplate<'_>> {
        let most = self.chars.map_or(usual, |chars| chars.get().into());
        let filled = match &self.wording {
            Some(wording) => {
                let variables = matched(wording, text).or_else(|| matched(wording, sms.text))?;
                FilledTemplate { id: &self.id, variables, is_shortened: false }
            }
            None => self.spread(sms, text, most),
        };
        let fits = filled.variables.iter().all(|(_, value)| value.chars().count() <= most);
        (fits && (self.shorten || !filled.is_shortened)).then_some(filled)
    }
}

/// The first template that carries all of the text, or else the first that may cut it.
pub(super) fn choose<'a>(
    templates: &'a [SmsTemplate],
    sms: &SmsText<'_>,
    sign: &str,
    usual_chars: usize,
) -> Option<FilledTemplate<'a>> {
    let (text, possible) = (plain(sms, sign), templates.iter().filter(|one| one.is_for(sms.topic)));
    possible
        .filter_map(|one| one.filled(sms, &text, usual_chars))
        .min_by_key(|one| one.is_shortened)
}

/// Why a text is not sent.
pub(super) fn lacking(sms: &SmsText<'_>) -> String {
    let (topic, count) = (sms.topic.word(), plain(sms, "").chars().count());
    text!(
        "没有能容纳这 {count} 个字的 {topic} 短信模板；请缩短正文，或添加模板",
        "no SMS template for {topic} carries these {count} characters; write less, or add a \
         template"
    )
    .into()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn sms(topic: SmsTopic, text: &str) -> SmsText<'_> {
        SmsText { to: "13900000001", text, topic, site: "青峰水库", time: "7月20日23:50" }
    }

    fn with_variables(id: &str, variables: &[&str], shorten: bool) -> SmsTemplate {
        let variables = variables.iter().map(ToString::to_string).collect();
        SmsTemplate { id: id.into(), variables, shorten, ..SmsTemplate::default() }
    }

    #[test]
    fn a_text_gets_the_first_template_that_carries_all_of_it() {
        let wording = Some("${name}将于${time}泄洪，请撤离".to_owned());
        let topics = vec![SmsTopic::Plan];
        let all = [
            SmsTemplate { id: "own".into(), wording, topics, ..SmsTemplate::default() },
            with_variables("cut", &["{text}"], true),
            with_variables("long", &["a={site}", "b={text}", "c={text}"], false),
        ];
        let chosen = |topic, text| {
            let filled = choose(&all, &sms(topic, text), "青川水利", 10).unwrap();
            (format!("{} {}", filled.id, filled.values().join("|")), filled.is_shortened)
        };
        let plan = "青峰水库将于23:50泄洪，请撤离\nQingfeng releases water";
        assert_eq!(chosen(SmsTopic::Plan, plan), ("own 青峰水库|23:50".into(), false));
        assert_eq!(
            chosen(SmsTopic::Alarm, "【青川水利】【急】转移"),
            ("cut （急）转移".into(), false)
        );
        let level = "坝上水位已经达到176.52米";
        let spread = "long 青峰水库|坝上水位已经达到|176.52米";
        assert_eq!(chosen(SmsTopic::Alarm, level), (spread.into(), false));
        let twice = level.repeat(2);
        assert_eq!(chosen(SmsTopic::Alarm, &twice), ("cut 坝上水位已经达到…".into(), true));
        assert_eq!(choose(&all[2..], &sms(SmsTopic::Alarm, &twice), "", 10), None);
        assert_eq!(choose(&all[..1], &sms(SmsTopic::Plan, "青峰水库将于23:50关闸"), "", 10), None);
    }

    #[test]
    fn a_template_that_would_lose_the_text_is_named() {
        for (variables, words) in [
            (&["a={site}"][..], "{text} in its variables"),
            (&["a={text}", "b={name}"], "only {site}"),
            (&["{text}"], "need their names"),
            (&["a={text}", "b={time}"], "set chars"),
        ] {
            let fault = with_variables("T", variables, false).fault(true, 6).unwrap();
            assert!(fault.contains(words), "{fault}");
        }
    }

    #[test]
    fn an_address_that_is_spread_over_two_variables_is_not_held() {
        let (all, url) = ([with_variables("T", &["{text}", "{text}"], true)], "https://a.cn/g#1");
        let text = format!("请回传：{url}");
        let filled = |most| choose(&all, &sms(SmsTopic::Alarm, &text), "", most).unwrap();
        assert!(!filled(12).is_shortened);
        assert_eq!([12, 30].map(|most| filled(most).holds(url)), [false, true]);
    }

    proptest! {
        #[test]
        fn what_is_not_marked_as_cut_is_whole(text in "[水位0-9.:米{}]{1,40}", most in 1..15_usize) {
            let all = [with_variables("T", &["{text}", "{text}", "{text}"], true)];
            let filled = choose(&all, &sms(SmsTopic::Alarm, &text), "", most).unwrap();
            let joined = filled.values().concat().replace(NOTHING, "");
            prop_assert_eq!(joined == text, !filled.is_shortened);
            prop_assert!(text.starts_with(joined.trim_end_matches('…')));
        }

        #[test]
        fn a_wording_with_its_variables_is_the_text(text in "[甲乙丙]{0,8}") {
            if let Some(found) = matched("甲{1}乙${b}丙", &text) {
                prop_assert_eq!(format!("甲{}乙{}丙", found[0].1, found[1].1), text);
            }
        }
    }
}
