//! Which telephones ring and which are busy, for the lamps of others.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_media_rules::sip::lamp::LampState;
use weir_sip::Sip;

use super::Exchange;
use super::registry::{CallRegistry, CallState, CallView};

/// Changes that come together are told together.
const LAMP_INTERVAL: Duration = Duration::from_millis(100);

fn states(calls: &[CallView], in_conferences: BTreeSet<String>) -> BTreeMap<String, LampState> {
    let in_conferences = in_conferences.into_iter().map(|number| (number, LampState::Busy));
    let mut states: BTreeMap<String, LampState> = in_conferences.collect();
    for call in calls {
        let talks = [Some(&call.from), call.by.as_ref()].into_iter().flatten();
        let rings = call.rings.iter().filter(|_| call.state == CallState::Ringing);
        let rings = rings.map(|number| (number, LampState::Ringing));
        for (number, state) in talks.map(|number| (number, LampState::Busy)).chain(rings) {
            let known = states.entry(number.clone()).or_insert(state);
            *known = state.min(*known);
        }
    }
    states
}

impl Exchange {
    /// The numbers that ring or are busy, of whichever site.
    pub fn lamps(&self) -> BTreeMap<String, LampState> {
        states(&self.registry.views(), self.registry.in_conferences())
    }

    /// Wakes when that may have changed.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.registry.changes()
    }
}

/// Tells SIP whenever that changes, until `stop`.
pub(super) async fn follow(registry: CallRegistry, sip: Sip, stop: CancellationToken) {
    let (mut changes, mut told) = (registry.changes(), BTreeMap::new());
    loop {
        let changed = async {
            // The registry lives as long as this does.
            let _ = changes.changed().await;
            sleep(LAMP_INTERVAL).await;
        };
        if stop.run_until_cancelled(changed).await.is_none() {
            return;
        }
        changes.mark_unchanged();
        let now = states(&registry.views(), registry.in_conferences());
        if now != told {
            sip.set_lamps(now.clone()).await;
            told = now;
        }
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::CallId;

    use super::*;

    #[test]
    fn a_telephone_that_talks_and_rings_shows_that_it_rings() {
        let call = |from: &str, by: Option<&str>, rings: &[&str], state| CallView {
            id: CallId([1; 16]),
            from: from.into(),
            dialled: String::new(),
            by: by.map(str::to_owned),
            rings: rings.iter().map(|one| (*one).to_owned()).collect(),
            state,
            since_unix_ms: 0,
            emergency: false,
            at: None,
            keys: 0,
            conversation: weir_model::id::ConversationId::default(),
            line: None,
            recorded: false,
        };
        let talks = call("5101", Some("5102"), &[], CallState::Talked);
        let rings = call("5103", None, &["5102", "*75101"], CallState::Ringing);
        let known = states(&[talks, rings], ["5105".to_owned(), "5102".to_owned()].into());
        let of = |number: &str| known.get(number).copied();
        assert_eq!((of("5101"), of("5103")), (Some(LampState::Busy), Some(LampState::Busy)));
        assert_eq!(
            (of("5102"), of("*75101")),
            (Some(LampState::Ringing), Some(LampState::Ringing))
        );
        assert_eq!((of("5104"), of("5105")), (None, Some(LampState::Busy)));
    }
}
