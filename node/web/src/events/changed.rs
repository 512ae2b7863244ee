//! The event `changed`, which tells consoles what to read again. Everybody gets the same one, so it
//! names topics and nothing else: no record, site or count.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use schemars::JsonSchema;
use serde::Serialize;
use tokio::sync::watch;
use weir_core::records::OpenAlarms;
use weir_core::records::recovery::RecoveryStatus;
use weir_dispatch::recovery::SiteRecovery;
use weir_http::sounds::{self, NodeSounds};
use weir_media::queue::AgentStatus;
use weir_model::cluster::Rendering;
use weir_model::id::{Hash, NodeId, SiteId};
use weir_model::record::RecordState;
use weir_rules::fax::Fax;
use weir_rules::gate_order::GateOrder;
use weir_rules::incident::Incident;
use weir_rules::message::OutgoingMessage;
use weir_rules::public_warning::PublicWarning;
use weir_rules::response::EmergencyResponse;
use weir_rules::roll_call::RollCall;
use weir_rules::shift::Shift;
use weir_rules::talk::TalkCall;

use crate::state::Web;

/// A kind of record, or something else that answers depend on. `reachability` is which sites this
/// node reaches, `agent` the status of this site's agents, and `sound` which sounds lie ready.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum ChangeTopic {
    Agent,
    Alarm,
    AreaWarning,
    Directory,
    Fax,
    FieldLink,
    GateOrder,
    Incident,
    Meeting,
    Message,
    Patrol,
    PatrolReport,
    Reachability,
    Reading,
    Recovery,
    Response,
    RollCall,
    Shift,
    Sound,
    TalkCall,
    Task,
    Warning,
}

/// Other kinds are not announced. The mere time of a supervision, for one, would give it away.
const ANNOUNCED_KINDS: &[(&str, ChangeTopic)] = &[
    ("area_warning", ChangeTopic::AreaWarning),
    (Fax::KIND, ChangeTopic::Fax),
    ("field_link", ChangeTopic::FieldLink),
    (GateOrder::KIND, ChangeTopic::GateOrder),
    (Incident::KIND, ChangeTopic::Incident),
    ("incident_review", ChangeTopic::Incident),
    ("meeting", ChangeTopic::Meeting),
    (OutgoingMessage::KIND, ChangeTopic::Message),
    ("patrol", ChangeTopic::Patrol),
    ("patrol_report", ChangeTopic::PatrolReport),
    (SiteRecovery::KIND, ChangeTopic::Recovery),
    (EmergencyResponse::KIND, ChangeTopic::Response),
    (RollCall::KIND, ChangeTopic::RollCall),
    (Shift::KIND, ChangeTopic::Shift),
    (TalkCall::KIND, ChangeTopic::TalkCall),
    (PublicWarning::KIND, ChangeTopic::Warning),
];

#[derive(Serialize, JsonSchema)]
pub(super) struct ChangedTopics {
    topics: BTreeSet<ChangeTopic>,
}

/// What is compared from one look to the next.
#[derive(Clone, Default)]
pub(super) struct TopicVersions {
    /// How often each kind of record has changed.
    records: BTreeMap<String, u64>,
    directory: u64,
    reached: Vec<SiteId>,
    /// How many notes have come, which are entries of the duty log.
    notes: usize,
    /// How often the tasks have changed.
    tasks: u64,
    /// How often a station was judged.
    readings: u64,
    agents: Vec<AgentStatus>,
    staged: BTreeMap<NodeId, NodeSounds>,
    renderings: Arc<BTreeMap<Hash, Rendering>>,
}

impl TopicVersions {
    pub(super) fn of(web: &Web, notes: usize) -> Self {
        let (core, telephony) = (&web.core, web.exchange.telephony.as_ref());
        // Each of these holds a lock, which must be released before the next is taken.
        let tasks = *web.user_tasks.sources.changes().borrow();
        let readings = web.water.state().judgements;
        let renderings = core.consensus.view().borrow().state.renderings.clone();
        let directory = core.directory();
        let records = core.records.table().map(|table| table.changes().borrow().clone());
        let reached = directory.sites.keys().filter(|site| core.sites.reaches(site));
        Self {
            records: records.unwrap_or_default(),
            directory: directory.version,
            reached: reached.cloned().collect(),
            notes,
            tasks,
            readings,
            agents: telephony.map(|own| own.hotline.agent_statuses()).unwrap_or_default(),
            staged: sounds::staged(core),
            renderings,
        }
    }
}

pub(super) struct ChangeDetector {
    last: TopicVersions,
    // Answers read these two from memory, where they change later than their records do.
    alarms: watch::Receiver<OpenAlarms>,
    recovery: watch::Receiver<RecoveryStatus>,
}

impl ChangeDetector {
    pub(super) fn new(
        alarms: watch::Receiver<OpenAlarms>,
        recovery: watch::Receiver<RecoveryStatus>,
    ) -> Self {
        Self { last: TopicVersions::default(), alarms, recovery }
    }

    /// Everything that has changed since the last look, as one event.
    pub(super) fn look(&mut self, now: TopicVersions) -> Option<ChangedTopics> {
        let last = &self.last;
        let records = ANNOUNCED_KINDS
            .iter()
            .map(|(kind, topic)| (*topic, last.records.get(*kind) != now.records.get(*kind)));
        let has_new_alarms = self.alarms.borrow_and_update().has_changed();
        let others = [
            (ChangeTopic::Alarm, has_new_alarms),
            (ChangeTopic::Recovery, self.recovery.borrow_and_update().has_changed()),
            (ChangeTopic::Directory, last.directory != now.directory),
            (ChangeTopic::Reachability, last.reached != now.reached),
            (ChangeTopic::Shift, last.notes != now.notes),
            (ChangeTopic::Task, last.tasks != now.tasks),
            (ChangeTopic::Reading, last.readings != now.readings),
            (ChangeTopic::Agent, last.agents != now.agents),
            (ChangeTopic::Sound, last.staged != now.staged || last.renderings != now.renderings),
        ];
        let changed = records.chain(others).filter(|(_, has_changed)| *has_changed);
        let topics: BTreeSet<_> = changed.map(|(topic, _)| topic).collect();
        self.last = now;
        (!topics.is_empty()).then_some(ChangedTopics { topics })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::events::hub::EventHub;
    use crate::events::hub::OverviewForm::Whole;

    #[test]
    fn each_change_is_told_once_by_its_topic_alone_and_private_kinds_never() {
        let (alarms, recovery) = (watch::Sender::default(), watch::Sender::default());
        let mut detector = ChangeDetector::new(alarms.subscribe(), recovery.subscribe());
        let mut look = |now: &TopicVersions| json!(detector.look(now.clone()));
        let mut now = TopicVersions::default();
        now.records.extend(["supervision", "session", "api_token"].map(|kind| (kind.into(), 1)));
        assert!(look(&now).is_null());
        for count in [1, 70] {
            now.records.extend(["gate_order", "fax"].map(|kind| (kind.into(), count)));
            assert_eq!(look(&now), json!({ "topics": ["fax", "gate_order"] }));
        }
        now.directory += 1;
        now.reached.push("R3".parse().unwrap());
        assert_eq!(look(&now), json!({ "topics": ["directory", "reachability"] }));
        (now.notes, now.tasks) = (1, 1);
        assert_eq!(look(&now), json!({ "topics": ["shift", "task"] }));
        (now.readings, now.agents) = (1, vec![AgentStatus::Free]);
        now.staged.insert(NodeId(1), NodeSounds { directory: 1, have: 1, of: 2 });
        assert_eq!(look(&now), json!({ "topics": ["agent", "reading", "sound"] }));
        alarms.send_modify(|_| {});
        recovery.send_modify(|_| {});
        assert_eq!(look(&now), json!({ "topics": ["alarm", "recovery"] }));
        assert!(look(&now).is_null());
    }

    #[test]
    fn the_same_topics_twice_reach_open_and_resumed_streams_twice_and_new_ones_never() {
        let hub = EventHub::new("boot".into());
        let open = hub.open(None, Whole);
        hub.announce("changed", "{}".into());
        hub.announce("changed", "{}".into());
        assert_eq!(open.coming.len(), 2);
        assert_eq!(hub.open(Some(&hub.id(open.number)), Whole).events.len(), 2);
        assert!(hub.open(None, Whole).events.iter().all(|event| event.name != "changed"));
    }
}
