//! The newest of every topic, and the recent events that replace nothing, for browsers that were
//! away for a moment. Everything in it is bounded; a browser that was away for longer than it
//! remembers is told to forget everything and gets it anew.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::broadcast;

const OVERVIEW: &str = "overview";
const OVERVIEW_CHANGE: &str = "overview_change";
const EVENTS_MAX: usize = 2_048;
const EVENT_BYTES_MAX: usize = 1 << 20;
/// Events that a stream may be behind before it is cut.
const EVENTS_BEHIND_MAX: usize = 256;
/// Journal lines that a new stream begins with.
pub(crate) const FIRST_JOURNAL_LINES_MAX: usize = 200;

/// One event as browsers get it.
#[derive(Debug)]
pub(crate) struct Event {
    pub(crate) number: u64,
    pub(crate) name: &'static str,
    /// JSON in one line.
    pub(crate) data: Box<str>,
}

/// How a stream is told the overview after its first one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OverviewForm {
    Whole,
    Changes,
}

impl Event {
    fn new(number: u64, name: &'static str, data: String) -> Arc<Self> {
        Arc::new(Self { number, name, data: data.into() })
    }

    pub(crate) fn is_for(&self, form: OverviewForm) -> bool {
        match form {
            OverviewForm::Whole => self.name != OVERVIEW_CHANGE,
            OverviewForm::Changes => self.name != OVERVIEW,
        }
    }
}

/// What a stream begins with.
pub(crate) struct Opening {
    /// The resume point is gone.
    pub(crate) reset: bool,
    /// With or without their own numbers.
    pub(crate) events: Vec<Arc<Event>>,
    /// Whether `events` are what was missed, each with its number, rather than
    /// everything as it stands at `number`.
    pub(crate) resumed: bool,
    pub(crate) number: u64,
    pub(crate) coming: broadcast::Receiver<Arc<Event>>,
}

#[derive(Debug, Default)]
struct TopicHistory {
    number: u64,
    /// Events that no later one replaces.
    ring: VecDeque<Arc<Event>>,
    bytes: usize,
    /// The number of the last event that has left the ring.
    dropped: u64,
    /// By topic, in the order in which a stream begins.
    newest: BTreeMap<(u8, String), Arc<Event>>,
    lines: VecDeque<String>,
    has_older_lines: bool,
}

#[derive(Debug)]
pub(crate) struct EventHub {
    /// Another one each time the node starts.
    boot: String,
    kept: Mutex<TopicHistory>,
    tell: broadcast::Sender<Arc<Event>>,
}

impl EventHub {
    pub(crate) fn new(boot: String) -> Self {
        let (tell, _) = broadcast::channel(EVENTS_BEHIND_MAX);
        Self { boot, kept: Mutex::default(), tell }
    }

    pub(crate) fn id(&self, number: u64) -> String {
        format!("{}-{number}", self.boot)
    }

    /// Publishes `data` unless the topic says exactly that already. `rank`
    /// orders topics when a stream begins.
    pub(crate) fn replace(&self, rank: u8, topic: &str, name: &'static str, data: String) {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        let topic = (rank, topic.to_owned());
        if kept.newest.get(&topic).is_some_and(|newest| *newest.data == *data) {
            return;
        }
        kept.number += 1;
        let event = Event::new(kept.number, name, data);
        kept.newest.insert(topic, event.clone());
        // Nobody listening is no error.
        let _ = self.tell.send(event);
    }

    /// Publishes both forms under one number, so that no stream begins or resumes between them.
    pub(crate) fn overview(&self, rank: u8, whole: String, change: String) {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = self.tell.send(kept.push(OVERVIEW_CHANGE, change));
        let whole = Event::new(kept.number, OVERVIEW, whole);
        kept.newest.insert((rank, String::new()), whole.clone());
        let _ = self.tell.send(whole);
    }

    /// Publishes an event that replaces nothing, and that no new stream begins with.
    pub(crate) fn announce(&self, name: &'static str, data: String) {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = self.tell.send(kept.push(name, data));
    }

    /// A topic that is there no more; who shows it learns so from `event`.
    pub(crate) fn forget(&self, rank: u8, topic: &str, name: &'static str, data: String) {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        if kept.newest.remove(&(rank, topic.to_owned())).is_some() {
            let event = kept.push(name, data);
            let _ = self.tell.send(event);
        }
    }

    /// New lines of the journal, each as JSON; `more`: there were more than
    /// these.
    pub(crate) fn journal(&self, lines: Vec<String>, more: bool) {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        let event = kept.push("journal", journal(lines.iter(), more));
        kept.lines.extend(lines);
        let surplus = kept.lines.len().saturating_sub(FIRST_JOURNAL_LINES_MAX);
        kept.lines.drain(..surplus);
        kept.has_older_lines |= more || surplus > 0;
        let _ = self.tell.send(event);
    }

    /// What a stream begins with, and all that comes after that.
    pub(crate) fn open(&self, last: Option<&str>, form: OverviewForm) -> Opening {
        let kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        // Subscribed under the lock: nothing falls between.
        let coming = self.tell.subscribe();
        let number = kept.number;
        let seen = last.and_then(|last| self.number(last)).filter(|seen| *seen <= number);
        if let Some(seen) = seen.filter(|seen| *seen >= kept.dropped) {
            let all = kept.ring.iter().chain(kept.newest.values());
            let missed = all.filter(|event| event.number > seen && event.is_for(form));
            let mut events: Vec<_> = missed.cloned().collect();
            events.sort_by_key(|event| event.number);
            return Opening { reset: false, events, resumed: true, number, coming };
        }
        let mut events: Vec<Arc<Event>> = kept.newest.values().cloned().collect();
        let data = journal(kept.lines.iter(), kept.has_older_lines);
        events.push(Event::new(number, "journal", data));
        Opening { reset: last.is_some(), events, resumed: false, number, coming }
    }

    fn number(&self, id: &str) -> Option<u64> {
        let (boot, number) = id.rsplit_once('-')?;
        if boot == self.boot { number.parse().ok() } else { None }
    }
}

impl TopicHistory {
    fn push(&mut self, name: &'static str, data: String) -> Arc<Event> {
        self.number += 1;
        let event = Event::new(self.number, name, data);
        self.bytes += event.data.len();
        self.ring.push_back(event.clone());
        while self.ring.len() > EVENTS_MAX || self.bytes > EVENT_BYTES_MAX {
            let Some(gone) = self.ring.pop_front() else { break };
            self.bytes -= gone.data.len();
            self.dropped = gone.number;
        }
        event
    }
}

fn journal<'a>(lines: impl Iterator<Item = &'a String>, more: bool) -> String {
    let lines: Vec<&str> = lines.map(String::as_str).collect();
    format!("{{\"facts\":[{}],\"more\":{more}}}", lines.join(","))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_resumed_stream_gets_the_newest_of_each_changed_topic_in_order_and_nothing_replaced() {
        let hub = EventHub::new("boot".into());
        let board = |site, data: &str| hub.replace(1, site, "site", data.into());
        board("HQ", "seen");
        let last = hub.id(hub.open(None, OverviewForm::Whole).number);
        (0..=EVENTS_MAX).for_each(|count| board("R3", &count.to_string()));
        board("R3", "newest");
        board("R1", "replaced");
        hub.forget(1, "R1", "site", "gone".into());
        board("R1", "back");
        let missed = hub.open(Some(&last), OverviewForm::Whole).events;
        let missed: Vec<&str> = missed.iter().map(|event| &*event.data).collect();
        assert_eq!(missed, ["newest", "gone", "back"]);
    }

    #[test]
    fn a_new_stream_says_whether_the_journal_has_older_lines() {
        let hub = EventHub::new("boot".into());
        let has_more = || hub.open(None, OverviewForm::Whole).events[0].data.ends_with("true}");
        hub.journal(vec!["{}".into(); FIRST_JOURNAL_LINES_MAX], false);
        assert!(!has_more());
        hub.journal(vec!["{}".into()], false);
        assert!(has_more());
    }
}
