//! How handlers reach the node, and how they ask the cluster to decide.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use axum::extract::State;
use axum::http::HeaderMap;
use tokio::time::timeout;
use weir_consensus::{ProposalRequest, ProposeError};
use weir_core::clock_and_random;
use weir_core::state::Core;
use weir_model::cluster::decision::{Author, Decision, Outcome};
use weir_model::id::{Hash, PersonId, RequestKey};
use weir_model::text;

use crate::problem::Problem;

/// How long a decision may take before its outcome is reported as unknown.
const DECISION_TIMEOUT: Duration = Duration::from_secs(10);
/// For a decision to come back to this node, over a satellite too.
const APPLY_TIMEOUT: Duration = Duration::from_secs(10);
const TURN_TIMEOUT: Duration = Duration::from_secs(8);

pub type Shared = State<Arc<Core>>;

/// Who asks, from the headers; the person must be in the directory.
pub fn author(core: &Core, headers: &HeaderMap) -> Result<Author, Problem> {
    let me = core.membership.node();
    let Some(named) = headers.get("weir-as") else {
        return Ok(Author { node: me, person: None });
    };
    let unknown = || Problem::person_unknown(&String::from_utf8_lossy(named.as_bytes()));
    let person: PersonId =
        named.to_str().ok().and_then(|name| name.parse().ok()).ok_or_else(unknown)?;
    let view = core.consensus.view().borrow().clone();
    if !view.state.directory.people.contains_key(&person) {
        return Err(unknown());
    }
    Ok(Author { node: me, person: Some(person) })
}

/// The `Idempotency-Key` of the request, or a fresh one. One of our own, as an
/// unknown outcome names it, stands for itself: asked again, it is the same.
pub fn key(headers: &HeaderMap) -> Result<RequestKey, Problem> {
    // A script whose variable is unset sends an empty key with each of its requests.
    let Some(text) = headers.get("idempotency-key").filter(|text| !text.is_empty()) else {
        return clock_and_random::request_key().map_err(|_| Problem::no_randomness());
    };
    if let Some(ours) = text.to_str().ok().and_then(|text| text.parse().ok()) {
        return Ok(ours);
    }
    let hash = Hash::of(&[b"idempotency key", text.as_bytes()]);
    let mut key = [0; 16];
    key.copy_from_slice(&hash.0[..16]);
    Ok(RequestKey(key))
}

/// Proposes on behalf of a request.
pub async fn decide(
    core: &Core,
    headers: &HeaderMap,
    decision: Decision,
) -> Result<(u64, Outcome), Problem> {
    let wish = ProposalRequest { key: key(headers)?, author: author(core, headers)?, decision };
    let counters = &core.counters;
    let count = |counter: &AtomicU64| counter.fetch_add(1, Ordering::Relaxed);
    if let Some(why) = core.consensus.status().stopped {
        count(&counters.no_leader);
        return Err(Problem::stopped(&why));
    }
    match core.consensus.propose(wish, DECISION_TIMEOUT).await {
        Ok(answer) => match answer.result {
            Ok(outcome) => {
                count(&counters.decided);
                Ok((answer.index, outcome))
            }
            Err(refusal) => {
                count(&counters.refused);
                Err(Problem::refused(&refusal))
            }
        },
        Err(error) => {
            count(match &error {
                ProposeError::Unknown { .. } => &counters.unknown,
                ProposeError::NoLeader | ProposeError::TooLarge(_) => &counters.no_leader,
            });
            Err(Problem::undecided(&error))
        }
    }
}

/// Waits until this node has what was decided, so that whoever asked finds it here. The decision
/// stands, also where that takes too long.
pub async fn applied_here(core: &Core, index: u64) {
    let mut view = core.consensus.view();
    let _late = timeout(APPLY_TIMEOUT, view.wait_for(|view| view.applied >= index)).await.is_ok();
}

/// Work on the whole directory, which takes too long for a thread that serves requests.
pub async fn aside<T: Send + 'static>(
    core: &Core,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Problem> {
    let turn = timeout(TURN_TIMEOUT, core.directory_work.clone().acquire_owned()).await;
    let busy = || {
        Problem::busy(text!("本节点正忙，请稍后再试", "this node is busy; try again in a moment"))
    };
    let turn = turn.ok().and_then(Result::ok).ok_or_else(busy)?;
    let done = tokio::task::spawn_blocking(move || (work(), turn).0).await;
    done.map_err(Problem::internal)
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;

    use super::*;

    #[test]
    fn an_empty_key_does_not_make_two_requests_one() {
        for (text, is_one) in [("notice-7", true), ("", false)] {
            let mut headers = HeaderMap::new();
            headers.insert("idempotency-key", HeaderValue::from_static(text));
            assert_eq!(key(&headers).unwrap().0 == key(&headers).unwrap().0, is_one);
        }
    }
}
