//! What an import says and asks, each at its place in the file.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;

/// By the key of each question.
pub type Answers = BTreeMap<String, String>;

/// What cannot be known from the file. Its text says what happens without an answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Question {
    /// Its place, and after a `/` its kind where a place may have several.
    pub key: String,
    pub text: BilingualText,
    /// None: the answer is typed, and stands for the cell.
    pub choices: Vec<Choice>,
    /// An answer that seems likely. It is never taken unasked.
    pub suggestion: Option<String>,
    /// `None`: it is open.
    pub answer: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Choice {
    pub value: String,
    pub text: BilingualText,
}

/// Something that was repaired or left out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Remark {
    /// As spreadsheets name a cell, a column or a sheet: `市局!E4`.
    pub place: String,
    pub text: BilingualText,
}

/// Rows of a sheet that name nobody: titles, headings, notes, totals, vacant posts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Skipped {
    pub sheet: String,
    /// From 1.
    pub rows: Vec<usize>,
}

/// A value with its Chinese and English words.
pub(crate) type Offer<'a> = (&'a str, &'a str, &'a str);

pub(crate) fn say(zh: impl Into<String>, en: impl Into<String>) -> BilingualText {
    BilingualText { zh: zh.into(), en: en.into() }
}

/// Gathers what is said.
#[derive(Debug)]
pub(crate) struct Report<'a> {
    answers: &'a Answers,
    pub(crate) questions: Vec<Question>,
    pub(crate) remarks: Vec<Remark>,
    pub(crate) skipped: Vec<Skipped>,
}

impl<'a> Report<'a> {
    pub(crate) fn new(answers: &'a Answers) -> Self {
        Self { answers, questions: Vec::new(), remarks: Vec::new(), skipped: Vec::new() }
    }

    pub(crate) fn remark(&mut self, place: &str, text: BilingualText) {
        self.remarks.push(Remark { place: place.to_owned(), text });
    }

    /// The value that was chosen, if it is one of those offered.
    pub(crate) fn choose(
        &mut self,
        key: String,
        text: BilingualText,
        offers: &[Offer<'_>],
        suggestion: Option<&str>,
    ) -> Option<&'a str> {
        let choice =
            |(value, zh, en): &Offer<'_>| Choice { value: (*value).into(), text: say(*zh, *en) };
        let choices: Vec<_> = offers.iter().map(choice).collect();
        let answer = self.answers.get(&key).map(|answer| answer.trim());
        let answer = answer.filter(|answer| choices.iter().any(|one| one.value == *answer));
        let suggestion = suggestion.map(str::to_owned);
        self.questions.push(Question {
            key,
            text,
            choices,
            suggestion,
            answer: answer.map(Into::into),
        });
        answer
    }

    /// What was typed for a cell, if `is_good` takes it.
    pub(crate) fn ask(
        &mut self,
        key: String,
        text: BilingualText,
        suggestion: Option<String>,
        is_good: impl Fn(&str) -> bool,
    ) -> Option<&'a str> {
        let answer = self.answers.get(&key).map(String::as_str).filter(|answer| is_good(answer));
        let choices = Vec::new();
        self.questions.push(Question {
            key,
            text,
            choices,
            suggestion,
            answer: answer.map(Into::into),
        });
        answer
    }
}
