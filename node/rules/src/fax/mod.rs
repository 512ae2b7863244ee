//! A fax as a record. One that goes out is tried until it expires, but never again once a page may
//! have been printed; one that came in waits until somebody handles it.

mod action;
mod ending;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{Hash, NodeId, PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

pub use action::FaxAction;
pub use ending::FaxEnding;

/// The longest that a fax is tried.
pub const FAX_LIFETIME_MAX_MS: u64 = 7 * 86_400_000;
/// How long an outgoing fax asks for the call that confirms it.
pub const ATTENTION_DURATION_MS: u64 = 86_400_000;
/// It doubles with each attempt, up to the next.
const RETRY_DELAY_MS: u64 = 15_000;
const RETRY_DELAY_MAX_MS: u64 = 300_000;
/// After so many attempts the number is probably dead, and is tried more rarely.
const FREQUENT_ATTEMPTS_MAX: usize = 30;
const RARE_RETRY_DELAY_MS: u64 = 1_800_000;
/// A person may be picking up, who is not to be rung all night.
const NO_FAX_ATTEMPTS_MAX: usize = 3;

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum FaxState {
    Waiting,
    Sending,
    Sent,
    Failed,
    Unknown,
    Expired,
    Cancelled,
    Received,
}

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum FaxTransport {
    G711,
    T38,
}

/// The pages of a fax, as a PDF among the blobs of `holder`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FaxDocument {
    pub sha256: Hash,
    pub bytes: u64,
    pub pages: u32,
    pub holder: NodeId,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FaxOutcome {
    pub ending: FaxEnding,
    /// That the receiver confirmed.
    pub pages: u32,
    /// `None`: the call was not answered.
    pub transport: Option<FaxTransport>,
}

/// The first text of each is the far side's number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum FaxEvent {
    /// Its second text is the subject.
    Queued {
        document: FaxDocument,
        expires: WallMs,
        repeats: Option<RecordId>,
    },
    /// Written before the call is made, so that a restart does not make it again.
    Dialled {
        attempt: u32,
    },
    /// Its second text is the far station's id. So of the next two.
    Ended {
        attempt: u32,
        outcome: FaxOutcome,
    },
    Received {
        began: WallMs,
        document: FaxDocument,
        outcome: FaxOutcome,
    },
    /// A call to the fax number that brought no page.
    Missed {
        began: WallMs,
        outcome: FaxOutcome,
    },
    Expired,
    Cancelled,
    /// Somebody has sent it again, as that record.
    Repeated {
        record: RecordId,
    },
    /// By telephone. Its other texts are who said so, and a note.
    Confirmed,
    /// Its second text is a note.
    Handled,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaxDirection {
    In { outcome: FaxOutcome, station_id: String },
    Out { subject: String, expires: WallMs, repeats: Option<RecordId> },
}

/// What the first fact says.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct FaxHeading {
    pub at: WallMs,
    pub site: SiteId,
    pub who: Option<PersonId>,
    /// The far side's.
    pub number: String,
    pub document: Option<FaxDocument>,
    pub direction: FaxDirection,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FaxAttempt {
    pub at: WallMs,
    /// With its time, and the far station's id.
    pub end: Option<(FaxOutcome, WallMs, String)>,
}

/// Something that a person did about a fax.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct FaxRemark {
    pub at: WallMs,
    pub who: Option<PersonId>,
    /// Whom the person spoke with, if anybody.
    pub with: String,
    pub note: String,
}

/// What the sending site does next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaxStep {
    Dial { attempt: u32 },
    Expire,
}

/// An incoming or outgoing fax as the sum of its facts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Fax {
    /// `None`: that fact has not come here.
    pub heading: Option<FaxHeading>,
    /// By their numbers, from 1.
    pub attempts: BTreeMap<u32, FaxAttempt>,
    pub cancelled: Option<FaxRemark>,
    pub confirmed: Option<FaxRemark>,
    pub handled: Option<FaxRemark>,
    pub repeated_as: Option<RecordId>,
    is_expired: bool,
}

/// Keeps the lesser value, so that the order of facts does not matter.
fn keep_first<T: Ord>(known: &mut Option<T>, new: T) {
    *known = known.take().into_iter().chain([new]).min();
}

impl Fax {
    /// `None`: there is no such record.
    pub fn state(&self) -> Option<FaxState> {
        let heading = self.heading.as_ref()?;
        Some(match (&heading.direction, heading.document) {
            (FaxDirection::In { .. }, Some(_)) => FaxState::Received,
            (FaxDirection::In { .. }, None) => FaxState::Failed,
            (FaxDirection::Out { .. }, _) => self.outgoing_state(),
        })
    }

    fn outgoing_state(&self) -> FaxState {
        if self.running_attempt().is_some() {
            return FaxState::Sending;
        }
        let no_fax = self.outcomes().filter(|one| one.ending == FaxEnding::NoFax).count();
        match self.outcomes().last().map(|outcome| outcome.ending) {
            Some(FaxEnding::Complete) => FaxState::Sent,
            Some(FaxEnding::Unconfirmed | FaxEnding::Interrupted) => FaxState::Unknown,
            Some(FaxEnding::Stopped) => FaxState::Cancelled,
            Some(ending) if !ending.allows_retry() || no_fax >= NO_FAX_ATTEMPTS_MAX => {
                FaxState::Failed
            }
            _ if self.is_expired => FaxState::Expired,
            _ if self.cancelled.is_some() => FaxState::Cancelled,
            _ => FaxState::Waiting,
        }
    }

    /// The outcomes of the attempts that have ended, the oldest first.
    pub fn outcomes(&self) -> impl Iterator<Item = FaxOutcome> {
        self.attempts.values().filter_map(|attempt| Some(attempt.end.as_ref()?.0))
    }

    /// The one that has begun and not ended.
    pub fn running_attempt(&self) -> Option<u32> {
        let (number, attempt) = self.attempts.last_key_value()?;
        attempt.end.is_none().then_some(*number)
    }

    /// Why it has not arrived, or not all of it, as `中文 / English`.
    pub fn reason(&self) -> Option<String> {
        self.reason_text().map(|text| text.to_string())
    }

    pub fn reason_text(&self) -> Option<BilingualText> {
        let heading = self.heading.as_ref()?;
        let pages = heading.document.map_or(0, |document| document.pages);
        if let FaxDirection::In { outcome, .. } = &heading.direction {
            return incoming_reason(outcome.ending, pages);
        }
        let last = self.outcomes().last();
        let (zh, en) = match (self.state()?, last.map(|last| (last.pages, last.ending.text()))) {
            (FaxState::Sent | FaxState::Sending, _) => return None,
            (FaxState::Expired, None) => {
                ("到期前未能拨出".into(), "it expired before it could be dialled".into())
            }
            (FaxState::Expired, Some((_, why))) => {
                (format!("到期仍未发出：{}", why.zh), format!("it has expired: {}", why.en))
            }
            (FaxState::Cancelled, None | Some((0, _))) => return Some(FaxEnding::Stopped.text()),
            (_, None) => return None,
            (_, Some((0, why))) => return Some(why),
            (_, Some((sent, why))) => (
                format!("共 {pages} 页，对方已确认 {sent} 页；{}", why.zh),
                format!("{sent} of {pages} pages were confirmed; {}", why.en),
            ),
        };
        Some(BilingualText { zh, en })
    }

    /// When the sending site has to act, and how.
    pub fn due(&self, now: WallMs) -> Option<(WallMs, FaxStep)> {
        let FaxDirection::Out { expires, .. } = self.heading.as_ref()?.direction else {
            return None;
        };
        if self.state()? != FaxState::Waiting {
            return None;
        }
        let (made, ended) = match self.attempts.last_key_value() {
            Some((number, attempt)) => (*number, attempt.end.as_ref().map(|(_, at, _)| *at)),
            None => (0, None),
        };
        // An end in the future means that the clock was set back.
        let at = ended.filter(|at| *at <= now).map_or(now, |at| at.plus_ms(self.retry_delay_ms()));
        Some(match at.max(now) < expires {
            true => (at, FaxStep::Dial { attempt: made.saturating_add(1) }),
            false => (expires, FaxStep::Expire),
        })
    }

    fn retry_delay_ms(&self) -> u64 {
        match self.attempts.len() {
            FREQUENT_ATTEMPTS_MAX.. => RARE_RETRY_DELAY_MS,
            made => (RETRY_DELAY_MS << made.saturating_sub(1)).min(RETRY_DELAY_MAX_MS),
        }
    }

    /// Some gateways agree to T.38 and then carry nothing: after such a call G.711 is tried.
    pub fn may_try_t38(&self) -> bool {
        let last_answered = self.outcomes().filter(|one| one.ending == FaxEnding::NoFax).last();
        last_answered.is_none_or(|one| one.transport != Some(FaxTransport::T38))
    }

    /// Whether it belongs into a hand-over.
    pub fn needs_attention(&self, now: WallMs) -> bool {
        let Some(heading) = &self.heading else { return false };
        let FaxDirection::Out { expires, .. } = heading.direction else { return self.is_open() };
        let is_settled =
            self.confirmed.is_some() || self.cancelled.is_some() || self.repeated_as.is_some();
        let last = self.attempts.values().next_back().map_or(heading.at, |attempt| attempt.at);
        let ended = if self.is_expired { expires } else { last };
        self.is_open() || (!is_settled && now.since(ended) < ATTENTION_DURATION_MS)
    }
}

/// `None`: all of it came.
pub fn incoming_reason(ending: FaxEnding, pages: u32) -> Option<BilingualText> {
    let (zh, en) = match (ending, pages) {
        (FaxEnding::Complete, 1..) => return None,
        (_, 0) => ("未收到任何页面".into(), "no page came".into()),
        (FaxEnding::BadPage, _) => (
            format!("收到 {pages} 页，有页面无法读出，请向对方核实页数"),
            format!("{pages} pages came and one was unreadable; ask the sender how many there are"),
        ),
        _ => (
            format!("收到 {pages} 页后中断，请向对方核实是否完整"),
            format!("it broke off after {pages} pages; ask the sender whether there are more"),
        ),
    };
    Some(BilingualText { zh, en })
}

impl RecordState for Fax {
    const KIND: &'static str = "fax";
    type Event = FaxEvent;

    fn fold(&mut self, entry: RecordEntry<FaxEvent>) {
        let RecordEntry { site, at, who, event, texts, .. } = entry;
        let [number, second, third] =
            std::array::from_fn(|nth| texts.get(nth).cloned().unwrap_or_default());
        let remark = |with, note| FaxRemark { at, who: who.clone(), with, note };
        let mut head = |at, document, direction| {
            let (site, who, number) = (site.clone(), who.clone(), number.clone());
            keep_first(
                &mut self.heading,
                FaxHeading { at, site, who, number, document, direction },
            );
        };
        match event {
            FaxEvent::Queued { document, expires, repeats } => {
                head(at, Some(document), FaxDirection::Out { subject: second, expires, repeats });
            }
            FaxEvent::Received { began, document, outcome } => {
                head(began, Some(document), FaxDirection::In { outcome, station_id: second });
            }
            FaxEvent::Missed { began, outcome } => {
                head(began, None, FaxDirection::In { outcome, station_id: second });
            }
            FaxEvent::Dialled { attempt } | FaxEvent::Ended { attempt, .. } => {
                let known = self.attempts.entry(attempt).or_insert(FaxAttempt { at, end: None });
                known.at = known.at.min(at);
                if let FaxEvent::Ended { outcome, .. } = event {
                    keep_first(&mut known.end, (outcome, at, second));
                }
            }
            FaxEvent::Expired => self.is_expired = true,
            FaxEvent::Cancelled => keep_first(&mut self.cancelled, remark(String::new(), second)),
            FaxEvent::Repeated { record } => keep_first(&mut self.repeated_as, record),
            FaxEvent::Confirmed => keep_first(&mut self.confirmed, remark(second, third)),
            FaxEvent::Handled => keep_first(&mut self.handled, remark(String::new(), second)),
        }
    }

    /// A fax that nobody confirms is not: those of a mass mailing would stay for ever.
    fn is_open(&self) -> bool {
        match self.state() {
            Some(FaxState::Received) => self.handled.is_none(),
            Some(FaxState::Waiting | FaxState::Sending) => true,
            _ => false,
        }
    }
}
