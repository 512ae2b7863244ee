//! What is wrong in a node's file, for people who do not read the parser's English, or would not
//! see from it that a quote is another one.

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::mistyped;
use weir_model::id::SiteId;

/// Beside what the parser says.
pub(crate) fn message(text: &str, source: &toml::de::Error) -> BilingualText {
    let message = source.message();
    let spelt = || BilingualText { zh: in_chinese(message), en: example(message).to_owned() };
    typed(text, source).or_else(|| unquoted(text, source)).unwrap_or_else(spelt)
}

/// An area code is a text: it begins with 0, and TOML has no such number.
fn unquoted(text: &str, source: &toml::de::Error) -> Option<BilingualText> {
    let (before, after) = text.split_at_checked(source.span()?.start)?;
    let (start, end) = (before.rsplit('\n').next()?, after.split('\n').next()?);
    let line = format!("{start}{end}");
    let number = line.split_once('=')?.1.trim_start().strip_prefix('0');
    let from_zero = number.is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
    let message = source.message();
    let is_text = message.contains("type: integer") && message.contains("expected a string");
    (from_zero || is_text).then(|| BilingualText {
        zh: "所示行中的号码要加引号".to_owned(),
        en: " (put quotes around the number in the line shown)".to_owned(),
    })
}

/// A sign of an input method or a web page in the line of a mistake.
fn typed(text: &str, source: &toml::de::Error) -> Option<BilingualText> {
    let (before, after) = text.split_at_checked(source.span()?.start)?;
    let (start, end) = (before.rsplit('\n').next()?, after.split('\n').next()?);
    let (wrong, right) = mistyped(&format!("{start}{end}"))?;
    Some(if wrong.is_whitespace() {
        BilingualText {
            zh: "所示行中有全角或网页空格，应改为普通空格".to_owned(),
            en: " (a blank in the line shown is none of the keyboard's)".to_owned(),
        }
    } else {
        BilingualText {
            zh: format!("所示行中的 {wrong} 应改为半角 {right}"),
            en: format!(" (write {right} for {wrong} in the line shown)"),
        }
    })
}

/// Keys of the node itself, which count only above the first table.
const ABOVE: [&str; 11] = [
    "name",
    "site",
    "data",
    "listen",
    "advertise",
    "stabilise_s",
    "metrics",
    "https",
    "console_url",
    "proxies",
    "relay",
];

/// Such a key in a table: whoever adds a line adds it at the end.
fn misplaced(message: &str) -> Option<&'static str> {
    let named = message.strip_prefix("unknown field `")?.split('`').next()?;
    ABOVE.into_iter().find(|key| *key == named)
}

/// Where the parser names what belongs there, and shows none.
fn example(message: &str) -> &'static str {
    match message {
        _ if misplaced(message).is_some() => {
            ": this key belongs above the first line in [brackets]"
        }
        _ if message.contains("expected a sequence") => {
            ": a list belongs there, such as [\"10.3.0.9\"]"
        }
        _ if is_bare(message) => ": put quotes around the text",
        _ if message.contains("socket address") => {
            ": an IP address and a port belong there, such as \"10.3.0.2:7400\""
        }
        _ if message.contains("IP address") => {
            ": an IP address belongs there, such as \"10.3.0.2\""
        }
        _ => "",
    }
}

/// A text without quotes; an address begins like a number.
fn is_bare(message: &str) -> bool {
    message.contains("must be quoted") || message.contains("invalid float")
}

/// What the parser says only in English. The place follows, as it shows it.
fn in_chinese(message: &str) -> String {
    if let Some(key) = misplaced(message) {
        return format!("{key} 应写在第一个方括号行之前");
    }
    if is_bare(message) {
        return "文字要加引号".to_owned();
    }
    let named = message.split('`').nth(1).unwrap_or_default();
    let known = [
        ("unknown field", "不认识的键"),
        ("missing field", "缺少"),
        ("duplicate key", "同一个键写了两次"),
        ("socket address", "应为 IP 地址和端口，例如 \"10.3.0.2:7400\""),
        ("IP address", "应为 IP 地址，例如 \"10.3.0.2\""),
        ("expected a sequence", "应为列表，例如 [\"10.3.0.9\"]"),
        ("invalid type", "值的类型不对"),
        ("invalid value", "值不对"),
        ("unknown variant", "值不对"),
        ("did not match any variant", "应为文字或数字"),
        ("GB/T 28181 id", "国标编码应为 20 位数字"),
        ("a realm", "realm 只用字母、数字和 . - _"),
        ("announce is", "announce 应为设备能访问到的本机地址"),
        ("media_ports are", "media_ports 应为首末两个端口，不小于 1024"),
        ("a name", "名称只用字母、数字和 - _ ."),
    ];
    let found = known.into_iter().find(|(english, _)| message.contains(english));
    match found {
        Some(("unknown field" | "missing field", zh)) => format!("{zh} {named}"),
        Some((_, zh)) => zh.to_owned(),
        None => "此处不是合法的 TOML".to_owned(),
    }
}

/// The file names one site, the certificate another.
pub fn other_site(file: &SiteId, certified: &SiteId) -> BilingualText {
    let (moves_zh, moves) = match file.as_str().eq_ignore_ascii_case(certified.as_str()) {
        true => ("", ""),
        false => (
            "（要换站点，须移除本节点，再从空数据目录加入）",
            " (to move it, remove it and let it join from an empty data folder)",
        ),
    };
    BilingualText {
        zh: format!(
            "site 写的是 {file}，而本节点的证书属于 {certified}，以证书为准{moves_zh}；请改成 {certified}"
        ),
        en: format!(
            "site is {file}, but this node's certificate is for {certified}, which counts{moves}; \
             write {certified}"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;

    #[test]
    fn what_is_typed_in_the_wrong_place_or_without_its_signs_is_told_where_and_how() {
        let good = "name = 'r5'\nsite = 'R5'\ndata = '/nowhere'\nlisten = '10.3.0.2:7400'\n\
                    [sip]\nlisten = '10.3.0.2:5060'\n";
        for (from, to, zh, en) in [
            (
                "5060'\n",
                "5060'\nproxies = ['10.3.0.9']\n",
                "proxies 应写在",
                "above the first line",
            ),
            ("[sip]", "proxies = '10.3.0.9'\n[sip]", "应为列表", "such as [\"10.3.0.9\"]"),
            ("'10.3.0.2:7400'", "10.3.0.2:7400", "文字要加引号", "put quotes"),
            ("'/nowhere'", "/nowhere", "文字要加引号", "put quotes"),
            ("'R5'", "\"R5”", "” 应改为半角 \"", "write \" for ”"),
        ] {
            let text = good.replacen(from, to, 1);
            let said = message(&text, &toml::from_str::<Config>(&text).unwrap_err());
            assert!(said.zh.contains(zh) && said.en.contains(en), "{to}: {said}");
        }
    }
}
