//! Emergency responses and public warnings as sentences.

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, Keyword};
use weir_model::journal::Fact;
use weir_model::record::RecordEntry;
use weir_rules::public_warning::{PublicWarning, WarningEvent};
use weir_rules::response::{EmergencyResponse, ResponseEvent, ResponseTerms};

use super::context::{Context, message};

/// Such as 总部防洪Ⅲ级应急响应.
pub fn title(terms: &ResponseTerms, directory: &Directory) -> BilingualText {
    let site = directory.sites.get(&terms.site);
    let zh = site.map_or(terms.site.as_str(), |site| &site.name_zh);
    let en = site.and_then(|site| site.name_en.as_deref()).unwrap_or(terms.site.as_str());
    let level =
        terms.level.map(|level| (level.zh(), format!("level {level} "))).unwrap_or_default();
    message(
        format!("{zh}{}{}应急响应", terms.hazard.zh(), level.0),
        format!("the {}{} response of {en}", level.1, terms.hazard),
    )
}

fn response(
    entry: &RecordEntry<ResponseEvent>,
    about: &Context<'_>,
    who: &BilingualText,
) -> BilingualText {
    let (BilingualText { zh, en }, text) = (who, entry.texts.first().map_or("", String::as_str));
    match &entry.event {
        ResponseEvent::Declared { terms } => {
            let (title, by) = (title(terms, about.directory), about.person(&terms.approved_by));
            let did =
                if terms.level.is_some() { ("发布", "declares") } else { ("终止", "ends") };
            message(
                format!("{zh}{}{}（{text}，{by} 批准）", did.0, title.zh),
                format!("{en} {} {} ({text}, approved by {by})", did.1, title.en),
            )
        }
        ResponseEvent::Reported { site, .. } => {
            let site = about.site(site);
            message(
                format!("{zh}报告{}情况：{text}", site.zh),
                format!("{en} reports from {}: {text}", site.en),
            )
        }
        ResponseEvent::Attended { person, is_present } => {
            let did =
                if *is_present { ("到岗", "comes on duty") } else { ("离岗", "goes off duty") };
            let name = about.person(person);
            message(format!("应急响应：{name} {}", did.0), format!("response: {name} {}", did.1))
        }
    }
}

fn warning(
    entry: &RecordEntry<WarningEvent>,
    BilingualText { zh, en }: &BilingualText,
) -> BilingualText {
    let (did, kind, level) = match &entry.event {
        WarningEvent::Issued { terms } => (("发布", "issues"), terms.kind, terms.level),
        WarningEvent::Lifted { kind, level, replaced_by: Some(_) } => {
            (("变更", "replaces"), *kind, *level)
        }
        WarningEvent::Lifted { kind, level, .. } => (("解除", "lifts"), *kind, *level),
    };
    let text = entry.texts.join(" · ");
    message(
        format!("{zh}{}{}{}预警：{text}", did.0, kind.zh(), level.zh()),
        format!("{en} {} the {level} warning ({}): {text}", did.1, kind.en()),
    )
}

/// `None`: the fact is about something else.
pub(crate) fn line(fact: &Fact, about: &Context<'_>, who: &BilingualText) -> Option<BilingualText> {
    (RecordEntry::read::<EmergencyResponse>(fact).map(|entry| response(&entry, about, who)))
        .or_else(|| RecordEntry::read::<PublicWarning>(fact).map(|entry| warning(&entry, who)))
}
