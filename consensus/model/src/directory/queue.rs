//! Queues: callers of one number wait in order until an agent is free. It says who the agents are
//! and what becomes of callers who wait too long; who is signed in only each agent's site knows.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::ExtensionKind;
use super::fault::{Findings, fault};
use super::keyword::words;
use super::menu::Menu;
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::shared_number::check_follower;
use crate::id::{Extension, SiteId};

const AGENTS_MAX: usize = 200;
const SKILLS_MAX: usize = 16;
/// Most callers who can wait in one queue at one site.
const CALLERS_MAX: u32 = 250;

words! {
    /// Which of the free agents gets the next caller.
    AgentOrder {
        LongestIdle = "longest_idle", "最久空闲";
        /// Who has had the fewest today.
        FewestCalls = "fewest_calls", "最少接听";
        /// Who was offered a caller longest ago.
        InTurn = "in_turn", "轮流";
        /// As they are listed, the most skilled first.
        BySkill = "by_skill", "按技能";
    }
}

words! {
    PauseReason {
        Rest = "rest", "休息";
        Meal = "meal", "用餐";
        Training = "training", "培训";
        Paperwork = "paperwork", "文案";
        Other = "other", "其他";
        /// The agent has let calls ring.
        NoAnswer = "no_answer", "未应答";
    }
}

/// What an agent has said last.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AgentChoice {
    Ready,
    Paused {
        reason: PauseReason,
    },
    /// Also what only a later version knows.
    #[default]
    #[serde(other)]
    SignedOut,
}

/// Kind `queue`, under the number that is dialled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CallQueue {
    /// It puts the callers of all sites in order.
    pub site: Option<SiteId>,
    pub name: String,
    /// Telephones of any site.
    pub agents: Vec<Extension>,
    pub order: AgentOrder,
    /// Who has each, the most skilled first.
    pub skills: BTreeMap<String, Vec<Extension>>,
    /// After so long any agent takes a caller who needs a skill.
    pub skill_wait_s: u32,
    pub ring_s: u32,
    pub wrap_up_s: u32,
    /// What callers hear first.
    pub say: Option<String>,
    /// How often callers hear their position; 0: never.
    pub announce_s: u32,
    /// Callers are to be answered within this.
    pub target_s: u32,
    /// After so long a caller goes to `then` or `voicemail`, or is offered a call back.
    pub wait_s: u32,
    pub callers_max: u32,
    pub then: Option<String>,
    /// Whose mailbox.
    pub voicemail: Option<Extension>,
    pub call_back: bool,
    /// Callers hear this menu first while `menu_threshold` or more wait.
    pub menu: Option<String>,
    #[serde(alias = "menu_from")]
    pub menu_threshold: u32,
    pub calendar: Option<String>,
    /// Who is called at other times; `None`: `then` or `voicemail`.
    pub closed: Option<String>,
}

impl Default for CallQueue {
    fn default() -> Self {
        Self {
            site: None,
            name: String::new(),
            agents: Vec::new(),
            order: AgentOrder::LongestIdle,
            skills: BTreeMap::new(),
            skill_wait_s: 60,
            ring_s: 15,
            wrap_up_s: 10,
            say: None,
            announce_s: 30,
            // GB/T 33358-2016.
            target_s: 15,
            wait_s: 120,
            callers_max: 100,
            then: None,
            voicemail: None,
            call_back: false,
            menu: None,
            menu_threshold: 10,
            calendar: None,
            closed: None,
        }
    }
}

impl ResourceBody for CallQueue {
    const KIND: &'static str = "queue";

    fn check(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        let Some(site) = &self.site else { return found.some("site", 0) };
        known.check_shared_number::<Self>(number, &self.name, site, found);
        check_telephones("agents", &self.agents, known, found);
        self.check_skills(known, found);
        found.range("skill_wait_s", self.skill_wait_s, 0, 3_600);
        found.range("ring_s", self.ring_s, 5, 60);
        found.range("wrap_up_s", self.wrap_up_s, 0, 600);
        if self.announce_s != 0 {
            found.range("announce_s", self.announce_s, 10, 600);
        }
        found.range("target_s", self.target_s, 1, 600);
        found.range("wait_s", self.wait_s, 1, 3_600);
        found.range("callers_max", self.callers_max, 1, CALLERS_MAX);
        found.range("menu_threshold", self.menu_threshold, 1, CALLERS_MAX);
        if let Some(text) = &self.say {
            found.text("say", text);
        }
        self.check_overflow(number, known, found);
        known.check_hours("", self.calendar.as_deref(), self.closed.is_some(), found);
    }
}

fn check_telephones(key: &str, all: &[Extension], known: &Directory, found: &mut Findings<'_>) {
    found.some(key, all.len());
    found.at_most(key, all.len(), AGENTS_MAX);
    for (at, number) in all.iter().enumerate().take(AGENTS_MAX) {
        let path = format!("{key}.{at}");
        match all.iter().take(at).any(|one| one == number) {
            true => found.twice(path, number),
            false => check_telephone(path, number, known, found),
        }
    }
}

fn check_telephone(path: String, number: &Extension, known: &Directory, found: &mut Findings<'_>) {
    match known.extensions.get(number).map(|one| one.kind) {
        None => found.unknown(path, RecordRef::Extension(number.clone())),
        Some(ExtensionKind::Gateway | ExtensionKind::Trunk) => {
            let fault = fault!(
                BadValue,
                "{number} 不是话机",
                "{number} is no telephone",
                "写话机或控制台的分机号",
                "name the extension of a telephone or a console",
            );
            found.add(path, fault);
        }
        Some(_) => {}
    }
}

impl CallQueue {
    fn check_skills(&self, known: &Directory, found: &mut Findings<'_>) {
        found.at_most("skills", self.skills.len(), SKILLS_MAX);
        for (skill, agents) in &self.skills {
            let path = format!("skills.{skill}");
            found.label(&path, skill);
            check_telephones(&path, agents, known, found);
            if let Some(stranger) = agents.iter().find(|one| !self.agents.contains(one)) {
                let fault = fault!(
                    BadValue,
                    "{stranger} 不是该队列的坐席",
                    "{stranger} is no agent of this queue",
                    "把它加入 agents",
                    "add it to `agents`",
                );
                found.add(path, fault);
            }
        }
    }

    fn check_overflow(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        for (key, next) in [("then", &self.then), ("closed", &self.closed)] {
            check_follower(key, next.as_deref(), number, found);
        }
        if let Some(mailbox) = &self.voicemail {
            check_telephone("voicemail".into(), mailbox, known, found);
        }
        if self.then.is_some() && self.voicemail.is_some() {
            let fault = fault!(
                BadValue,
                "久等的来话只能去一处",
                "callers who wait too long can go to one place only",
                "只写 then 或 voicemail 之一",
                "keep either `then` or `voicemail`",
            );
            found.add("voicemail", fault);
        }
        if let Some(menu) = self.menu.as_ref().filter(|menu| known.resource::<Menu>(menu).is_none())
        {
            let fault = fault!(
                UnknownReference,
                "语音菜单 {menu} 不存在",
                "there is no menu {menu}",
                "改正号码，或添加该 [[menu]]",
                "correct the number, or add that [[menu]]",
            );
            found.add("menu", fault);
        }
    }
}

impl Directory {
    pub fn queue(&self, number: &str) -> Option<CallQueue> {
        self.resource(number)
    }

    /// By number.
    pub fn queues(&self) -> BTreeMap<String, CallQueue> {
        self.resources_of().map(|(number, queue)| (number.to_owned(), queue)).collect()
    }
}
