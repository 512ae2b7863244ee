//! Telephone calls of every site whose facts are here. Who is rung is known at the
//! node that rings them only; of other nodes there is what their facts tell, as old
//! as these are. A missed emergency stays until a person says that it was seen.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use weir_dispatch::plan::{EndedCall, LiveCall};
use weir_model::directory::{Directory, Numbering, claimed};
use weir_model::id::{CallId, Extension, NodeId, PersonId, SiteId, WallMs};
use weir_model::journal::CallEnd;

use super::board::person;
use crate::api::calls::CallAnswer;
use crate::web::mirrored::Seen;

/// How long an ended call stays on the screen.
const ENDED_CALL_MAX_AGE_MS: u64 = 10 * 60_000;
/// The same for one that nobody took: whoever was away for a shift still finds it.
const MISSED_CALL_MAX_AGE_MS: u64 = 12 * 3_600_000;
const LIVE_MAX: usize = 200;
const ENDED_MAX: usize = 100;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Calls {
    /// Emergencies first, then the newest.
    live: Vec<CallLine>,
    /// How many more go on than are shown.
    live_more: usize,
    /// Missed emergencies that nobody has seen, oldest first.
    missed: Vec<CallLine>,
    missed_more: u64,
    /// Newest first.
    ended: Vec<CallLine>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
struct CallLine {
    id: String,
    site: String,
    node: u64,
    /// Whether the node that shows this holds the call: only that one can end it.
    here: bool,
    from: String,
    from_name: Option<String>,
    dialled: String,
    dialled_name: Option<String>,
    /// Who answered.
    by: Option<String>,
    by_name: Option<String>,
    /// Who is rung; known at the call's own node only.
    rings: Vec<String>,
    /// `ringing`, `talked`, `held` or `ended`.
    state: String,
    /// When it began or was answered; of an ended one, when it ended.
    at_ms: u64,
    emergency: bool,
    missed: bool,
    /// Why it ended, such as `caller_hung_up`.
    why: Option<&'static str>,
    talked_ms: Option<u64>,
    seen: Option<SeenBy>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
struct SeenBy {
    who: String,
    name: String,
    at_ms: u64,
}

/// Who looks, and when.
pub(crate) struct Viewer<'a> {
    pub(crate) node: NodeId,
    pub(crate) site: &'a SiteId,
    /// This node's calls as it holds them.
    pub(crate) live: Vec<CallAnswer>,
    pub(crate) now: WallMs,
    pub(crate) numbering: Numbering,
}

type SeenCalls = BTreeMap<CallId, (PersonId, WallMs)>;

/// Whose telephone a number is, however it is written.
struct Names<'d> {
    known: BTreeMap<String, &'d str>,
    numbering: Numbering,
}

impl<'d> Names<'d> {
    fn of(directory: &'d Directory, numbering: Numbering) -> Self {
        let mut known = BTreeMap::new();
        for person in directory.people.values() {
            let desk = person.contacts.extension.as_ref().map(Extension::as_str);
            for number in desk.into_iter().chain(person.contacts.mobile.as_deref()) {
                known.entry(numbering.one_form(number)).or_insert(person.name.as_str());
            }
        }
        // A telephone's own record knows best.
        let owned = directory.extensions.values().filter_map(|one| {
            let owner = directory.people.get(one.owner.as_ref()?)?;
            Some((numbering.one_form(one.number.as_str()), owner.name.as_str()))
        });
        known.extend(owned);
        Self { known, numbering }
    }

    fn of_number(&self, number: &str) -> Option<String> {
        // Who has shown no password only says that the number is its own.
        if claimed(number).is_some() {
            return None;
        }
        self.known.get(&self.numbering.one_form(number)).map(|name| (*name).to_owned())
    }
}

pub(crate) fn seen_calls(seen: &Seen) -> SeenCalls {
    seen.values().flat_map(|site| &site.seen).map(|(call, by)| (*call, by.clone())).collect()
}

pub(crate) fn calls(directory: &Directory, seen: &Seen, here: Viewer<'_>) -> Calls {
    let known = seen_calls(seen);
    let names = Names::of(directory, here.numbering);
    let both = (directory, &names);
    let own = here.live.into_iter().map(|call| held(&names, (here.site, here.node, true), call));
    let mut all = Calls { live: own.collect(), ..Calls::default() };
    for (site, node, of) in seen
        .iter()
        .flat_map(|(site, one)| one.calls.iter().map(move |(node, calls)| (site, *node, calls)))
    {
        let at = (site, node, node == here.node);
        if node != here.node {
            all.live.extend(of.live.iter().map(|call| live(&names, at, call)));
        }
        let unseen = of.missed.iter().filter(|call| !known.contains_key(&call.call));
        all.missed.extend(unseen.map(|call| ended(both, at, call, &known)));
        all.missed_more = all.missed_more.saturating_add(of.missed_more);
        // One that was handed over goes on.
        let over = of.ended.iter().filter(|call| call.why != CallEnd::HandedOver);
        let stays_ms = |call: &EndedCall| match call.talked_ms {
            Some(_) => ENDED_CALL_MAX_AGE_MS,
            None => MISSED_CALL_MAX_AGE_MS,
        };
        let late = over.filter(|call| here.now.since(call.at) < stays_ms(call));
        all.ended.extend(late.map(|call| ended(both, at, call, &known)));
    }
    // What a site's nodes took over from each other stands in both journals.
    for lines in [&mut all.live, &mut all.missed, &mut all.ended] {
        let mut shown = BTreeSet::new();
        lines.retain(|one| shown.insert(one.id.clone()));
    }
    all.live.sort_by(|a, b| {
        b.emergency.cmp(&a.emergency).then(b.at_ms.cmp(&a.at_ms)).then(a.id.cmp(&b.id))
    });
    all.live_more = all.live.len().saturating_sub(LIVE_MAX);
    all.live.truncate(LIVE_MAX);
    all.missed.sort_by(|a, b| (a.at_ms, &a.id).cmp(&(b.at_ms, &b.id)));
    all.ended.sort_by(|a, b| (b.at_ms, &b.id).cmp(&(a.at_ms, &a.id)));
    all.ended.truncate(ENDED_MAX);
    all
}

type At<'a> = (&'a SiteId, NodeId, bool);

fn line(names: &Names<'_>, (site, node, here): At<'_>, from: &str, dialled: &str) -> CallLine {
    CallLine {
        id: String::new(),
        site: site.to_string(),
        node: node.0,
        here,
        from: from.to_owned(),
        from_name: names.of_number(from),
        dialled: dialled.to_owned(),
        dialled_name: names.of_number(dialled),
        by: None,
        by_name: None,
        rings: Vec::new(),
        state: "ended".into(),
        at_ms: 0,
        emergency: false,
        missed: false,
        why: None,
        talked_ms: None,
        seen: None,
    }
}

fn live(names: &Names<'_>, at: At<'_>, call: &LiveCall) -> CallLine {
    CallLine {
        id: call.call.to_string(),
        by: Some(call.by.clone()),
        by_name: names.of_number(&call.by),
        state: if call.held { "held" } else { "talked" }.into(),
        at_ms: call.since.0,
        emergency: call.emergency,
        ..line(names, at, &call.from, &call.dialled)
    }
}

fn held(names: &Names<'_>, at: At<'_>, call: CallAnswer) -> CallLine {
    CallLine {
        by_name: call.by.as_deref().and_then(|by| names.of_number(by)),
        at_ms: call.since_ms,
        emergency: call.emergency,
        ..CallLine {
            id: call.id,
            by: call.by,
            rings: call.rings,
            state: call.state,
            ..line(names, at, &call.from, &call.dialled)
        }
    }
}

fn ended(
    (directory, names): (&Directory, &Names<'_>),
    at: At<'_>,
    call: &EndedCall,
    known: &SeenCalls,
) -> CallLine {
    let seen = known.get(&call.call).map(|(who, at)| SeenBy {
        who: who.to_string(),
        name: person(directory, who),
        at_ms: at.0,
    });
    CallLine {
        id: call.call.to_string(),
        by: call.by.clone(),
        by_name: call.by.as_deref().and_then(|by| names.of_number(by)),
        at_ms: call.at.0,
        emergency: call.emergency,
        missed: call.missed,
        why: Some(call.why.code()),
        talked_ms: call.talked_ms,
        seen,
        ..line(names, at, &call.from, &call.dialled)
    }
}

#[cfg(test)]
mod tests {
    use weir_dispatch::plan::CallsStatus;

    use super::*;
    use crate::web::mirrored::MirroredSite;

    #[test]
    fn who_has_shown_no_password_gets_no_name() {
        let known = BTreeMap::from([("5101".to_owned(), "李娜")]);
        let names = Names { known, numbering: Numbering::default() };
        assert_eq!(names.of_number("5101").as_deref(), Some("李娜"));
        assert_eq!(names.of_number("?5101@10.3.0.17"), None);
    }

    /// Node 1 fell in mid-call; node 2, which shows this, went on with one and ended the other.
    #[test]
    fn a_call_that_two_nodes_held_is_shown_once() {
        let [goes_on, over] = [1, 2].map(|id| CallId([id; 16]));
        let number = || "5101".to_owned();
        let live = LiveCall {
            call: goes_on,
            from: number(),
            dialled: number(),
            by: number(),
            emergency: false,
            held: false,
            since: WallMs(1),
        };
        let ended = |call, why| EndedCall {
            call,
            from: number(),
            dialled: number(),
            by: None,
            why,
            talked_ms: None,
            emergency: false,
            missed: false,
            at: WallMs(1),
        };
        let hung_up = ended(over, CallEnd::CallerHungUp);
        let first = vec![hung_up.clone(), ended(goes_on, CallEnd::HandedOver)];
        let first = CallsStatus { live: vec![live], ended: first, ..CallsStatus::default() };
        let second = CallsStatus { ended: vec![hung_up], ..CallsStatus::default() };
        let told = BTreeMap::from([(NodeId(1), first), (NodeId(2), second)]);
        let site: SiteId = "R3".parse().unwrap();
        let seen =
            Seen::from([(site.clone(), MirroredSite { calls: told, ..MirroredSite::default() })]);
        let own = CallAnswer {
            id: goes_on.to_string(),
            from: number(),
            dialled: number(),
            by: None,
            rings: Vec::new(),
            state: "talked".into(),
            since_ms: 1,
            emergency: false,
            at: None,
            keys: 0,
            recorded: false,
        };
        let here = Viewer {
            node: NodeId(2),
            site: &site,
            live: vec![own],
            now: WallMs(2),
            numbering: Numbering::default(),
        };
        let all = calls(&Directory::default(), &seen, here);
        let ids = |lines: &[CallLine]| lines.iter().map(|one| one.id.clone()).collect::<Vec<_>>();
        assert_eq!(ids(&all.live), [goes_on.to_string()]);
        assert_eq!(ids(&all.ended), [over.to_string()]);
        assert!(all.live[0].here, "the one that can be ended here");
    }
}
