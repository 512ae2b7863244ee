//! Headquarters' IMS line is registered, and its SMS goes through the provider once and is
//! reported as delivered.

use super::Verdict;

/// What the node said, and what the carrier and the provider wrote down.
#[derive(Debug, Default)]
pub(crate) struct Outward {
    pub(crate) line_state: String,
    pub(crate) registrations: usize,
    pub(crate) report: String,
    pub(crate) messages_taken: usize,
}

pub(crate) fn reaches_outside(seen: &Outward) -> Verdict {
    let mut verdict = Verdict::new(
        "reaches-outside",
        "总部的 IMS 外线已注册；短信经服务商发出一次，回执为已送达",
        "headquarters' IMS line is registered; its SMS leaves once and is reported as delivered",
    );
    let Outward { line_state, registrations, report, messages_taken } = seen;
    verdict.must(line_state == "up", || format!("the line is {line_state:?}"));
    verdict.must(*registrations > 0, || "the carrier accepted no registration".to_owned());
    verdict.must(report == "delivered", || format!("the report is {report:?}"));
    verdict.must(*messages_taken == 1, || format!("the provider took {messages_taken} messages"));
    verdict.measure("line", line_state);
    verdict.measure("registrations at the carrier", registrations);
    verdict.measure("delivery report", report);
    verdict.measure("messages at the provider", messages_taken);
    verdict.line = format!("IMS line {line_state}, SMS {report}");
    verdict
}
