//! What needs a right, and which role has it, in one table.

use super::level::Level;
use super::person::RoleKind;

/// Something that needs a right at a site.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    StartPlan(Level),
    AbortPlan,
    /// Page a zone, or stop a page.
    Page,
    /// Answer a question that a plan asks this role, or a higher one.
    Confirm(RoleKind),

    EditDirectory,
    ReadJournal,
}

impl Action {
    /// The table of rights.
    pub fn allowed_to(self, role: RoleKind) -> bool {
        use RoleKind::{Admin, ChiefDispatcher, Commander, Dispatcher, SiteDuty};
        match (self, role) {
            (Self::EditDirectory, Admin | Commander) => true,
            (Self::EditDirectory, ChiefDispatcher | Dispatcher | SiteDuty) => false,
            (Self::ReadJournal, _) => true,
            // An admin keeps the machine; the river is not the machine.
            (_, Admin) => false,
            // The duty officer has the red plan too: a cut-off site has nobody else.
            (Self::StartPlan(level), Dispatcher) => level < Level::Red,
            (Self::StartPlan(_), Commander | ChiefDispatcher | SiteDuty) => true,
            (Self::Confirm(asked), role) => role.rank() <= asked.rank(),
            (Self::AbortPlan | Self::Page, _) => true,
        }
    }
}
