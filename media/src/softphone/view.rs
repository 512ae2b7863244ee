//! What a person's screens are to show of their line. Whole each time.

use weir_model::id::CallId;

use super::action::LineId;
use super::texts::ConsoleTexts;

/// The whole state of a person's line, as the console shows it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ConsoleView {
    /// `None`: no browser is this person's telephone.
    pub line: Option<LineId>,
    /// Another browser that takes over once it is connected.
    pub coming: Option<LineId>,
    /// The line is there: it rings, and can call.
    pub connected: bool,
    /// Oldest first.
    pub calls: Vec<ConsoleCallView>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsoleCallView {
    pub id: CallId,
    /// The person at the console made it.
    pub out: bool,
    /// The other number, as it called or was dialled.
    pub with: String,
    /// Whose that is, where the caller's telephone said so.
    pub name: String,
    pub state: ConsoleCallState,
    /// Sound comes before the answer.
    pub early: bool,
    /// The other side holds.
    pub held_there: bool,
    /// Why it ended, or why its transfer has failed.
    pub why: Option<ConsoleTexts>,
    pub emergency: bool,
    /// A plan or a conference has made it, and may ask for a key.
    pub is_ordered: bool,
    /// Since 1970, when it came to be in this state.
    pub since_unix_ms: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConsoleCallState {
    Dialling,
    Ringing,
    Talking,
    /// By the person at the console.
    Held,
    Ended,
}

impl ConsoleCallState {
    pub fn word(self) -> &'static str {
        match self {
            Self::Dialling => "dialling",
            Self::Ringing => "ringing",
            Self::Talking => "talking",
            Self::Held => "held",
            Self::Ended => "ended",
        }
    }
}
