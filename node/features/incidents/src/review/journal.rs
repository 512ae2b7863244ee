//! Lessons and follow-up actions in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::RecordEntry;

use super::record::{Assignment, IncidentReview, ItemState, ReviewEvent};

pub(crate) const REVIEW: Declaration<IncidentReview> = Declaration {
    lists_open: true,
    sentence,
    searched: Searched::under(FactKind::Incident),
    // An action whose end was lost is simply among its person's tasks again.
    after_lost_disk: AfterLostDisk::Stands,
};

fn sentence(
    entry: &RecordEntry<ReviewEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let [text, second] = texts(entry);
    let (verb, is_action, rest) = match &entry.event {
        ReviewEvent::Written { step, assignment, is_handed_on, .. } => {
            let verb = match (step.revision, is_handed_on) {
                (0, _) => ("添加", "adds"),
                (_, true) => ("转交", "hands on"),
                (_, false) => ("修改", "corrects"),
            };
            let mut rest = message(format!("（{second}）"), format!(" ({second})"));
            if let Some(Assignment { person, due, .. }) = assignment {
                let name = entry.texts.get(2).cloned().unwrap_or_else(|| about.person(person));
                rest.zh += &format!("，责任人{name}，期限 {due}");
                rest.en += &format!(", for {name} by {due}");
            }
            (verb, assignment.is_some(), rest)
        }
        ReviewEvent::Marked { state, is_action, .. } => {
            let verb = match state {
                ItemState::Open => ("重新打开", "reopens"),
                ItemState::Withdrawn => ("撤销", "withdraws"),
                ItemState::Done => ("办结", "finishes"),
            };
            let rest = match second {
                "" => message("", ""),
                note => message(format!("：{note}"), format!(": {note}")),
            };
            (verb, *is_action, rest)
        }
    };
    let noun =
        if is_action { ("整改事项", "follow-up action") } else { ("经验教训", "lesson") };
    message(
        format!("{}{}{}“{text}”{}", who.zh, verb.0, noun.0, rest.zh),
        format!("{} {} the {} “{text}”{}", who.en, verb.1, noun.1, rest.en),
    )
}
