//! Queues of callers, served by agents at any site.
//!
//! The site where a call arrived holds its *ticket* and alone rings agents for it, one at a time;
//! an agent's own site alone lets him be *claimed*, for one caller at a time. So nobody is offered
//! twice, whatever is lost or late. The queue's site only puts things in order: the others report
//! their tickets and agents to it and are advised whom to claim, one ticket after the other. A site
//! that hears no advice advises itself from what it has.

mod agent;
mod assign;
mod figures;
mod report;
mod reporter;
#[cfg(test)]
mod simulation;
mod site;
#[cfg(test)]
mod tests;

pub use agent::{
    AgentActivity, AgentCall, AgentStatus, CallEnding, CallerLabel, Claim, RingOutcome,
};
pub use figures::{AgentTime, CallerFate, QueueFigures};
pub use report::{
    Advice, AgentReport, QueueOverview, QueueReport, TicketAdvice, TicketId, TicketReport,
};
pub use reporter::QueueReporter;
pub use site::{QueueSite, Queues, Ticket, day_began_ms};
