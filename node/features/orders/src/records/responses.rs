//! Emergency responses and public warnings in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{EventRole, FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Keyword;
use weir_model::record::{RecordEntry, RecordState};
use weir_rules::public_warning::{PublicWarning, WarningEvent};
use weir_rules::response::{EmergencyResponse, ResponseEvent};

use crate::wording::responses::title;

pub(super) const RESPONSE: Declaration<EmergencyResponse> = Declaration {
    lists_open: true,
    sentence: response,
    searched: Searched {
        category: FactKind::Response,
        is_one_line: false,
        events: &[("declared", &[EventRole::DutyLog])],
    },
    after_lost_disk: AfterLostDisk::Confirm {
        lasts: |one, _| one.is_open(),
        concerns: |one, site, _| {
            one.in_force().is_some_and(|(declared, _)| declared.terms.site == *site)
        },
    },
};

pub(super) const WARNING: Declaration<PublicWarning> = Declaration {
    lists_open: false,
    sentence: warning,
    searched: Searched {
        category: FactKind::Response,
        is_one_line: false,
        events: &[("issued", &[EventRole::DutyLog])],
    },
    after_lost_disk: AfterLostDisk::Confirm {
        lasts: PublicWarning::is_in_force,
        concerns: |one, site, _| one.issued.as_ref().is_some_and(|issued| issued.site == *site),
    },
};

fn response(
    entry: &RecordEntry<ResponseEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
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
    _: &Context<'_>,
    names: &EventNames,
) -> BilingualText {
    let BilingualText { zh, en } = &names.who;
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
