//! What a kind of record tells the search about its facts.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_consensus::site::Term;

/// How the search finds and shows the facts of one kind of record.
pub struct Searched {
    pub category: FactKind,
    /// Whether all facts of a record are shown as one line.
    pub is_one_line: bool,
    /// The events that have roles, by their stored names.
    pub events: &'static [(&'static str, &'static [EventRole])],
}

impl Searched {
    /// Each fact is a line of its own, and no event has a role.
    pub const fn under(category: FactKind) -> Self {
        Self { category, is_one_line: false, events: &[] }
    }
}

/// What sets an event apart from the others of its kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventRole {
    /// It stands for the facts that are shown as one line with it.
    Heading,
    /// It says how the matter has ended, and is shown beside the heading.
    Outcome,
    /// It marks its line as having a recording.
    BeginsRecording,
    /// Its texts are telephone numbers; it is found by them and by their owners.
    Numbers,
    /// It is proposed for the duty log.
    DutyLog,
    /// It is found under this category instead of its kind's.
    Category(FactKind),
}

/// What people search by. The index holds their English labels.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum FactKind {
    Call,
    Conference,
    Page,
    Plan,
    Message,
    Fax,
    Picture,
    Recording,
    Footage,
    Alarm,
    Note,
    Duty,
    Incident,
    Order,
    Response,
    System,
}

impl FactKind {
    /// In Chinese and English.
    pub fn label(self) -> (&'static str, &'static str) {
        match self {
            Self::Call => ("通话", "call"),
            Self::Conference => ("会商", "conference"),
            Self::Page => ("广播", "page"),
            Self::Plan => ("预案", "plan"),
            Self::Message => ("消息", "message"),
            Self::Fax => ("传真", "fax"),
            Self::Picture => ("图片", "picture"),
            Self::Recording => ("录音", "recording"),
            Self::Footage => ("录像", "footage"),
            Self::Alarm => ("告警", "alarm"),
            Self::Note => ("记录", "note"),
            Self::Duty => ("值班", "duty"),
            Self::Incident => ("事件", "incident"),
            Self::Order => ("调度令", "order"),
            Self::Response => ("应急响应", "response"),
            Self::System => ("系统", "system"),
        }
    }

    pub(crate) fn term(self) -> Term {
        Term::tag("kind", self.label().1)
    }
}
