//! Who calls, and where the router says that it leads.

use std::sync::Arc;

use weir_media_rules::call::Route;
use weir_model::both;
use weir_model::id::{NodeId, SiteId};

use crate::refusal::Declined;

pub(super) const NODE_STOPPING: &str =
    both!("本节点正在停止，请稍后重拨", "this node is stopping; dial again in a moment");
const NOBODY_TALKS: &str = both!(
    "通话已结束或尚未接通，请接通后再转接",
    "nobody talks in this call; transfer it once it is answered"
);

/// Who calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin<'a> {
    /// A telephone of this site, by the number that digest accepted, or a console of
    /// the person whose number it is.
    Here {
        number: &'a str,
        proof: CallerAuthentication,
        /// Through a line: who calls, as the network behind it says.
        caller_id: Option<&'a str>,
    },
    /// Another site's, as its node says. A site vouches for its own numbers and its visitors',
    /// which the router checks.
    Site {
        node: NodeId,
        number: &'a str,
        /// As above, of a line of that site.
        caller_id: Option<&'a str>,
    },
}

/// By what a caller of this site is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallerAuthentication {
    /// By nothing: that it calls for help is all it may do.
    Nothing,
    /// The device has shown its password, whoever uses it.
    Password,
    /// A person has signed in.
    SignedIn,
}

/// Where a call leads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RoutingDecision {
    Call {
        route: Route,
        /// Whose telephone calls, for the display of the one called.
        from_name: String,
        /// The site that the caller is at, when it is another one.
        at: Option<SiteId>,
        /// Who calls through a line of that site: shown instead of the line, and can be called.
        caller_id: Option<String>,
        /// A device calls outside on its own: so many such calls it may have at once.
        outside_max: Option<usize>,
    },
    /// To a conference of this site.
    Room { number: String },
    /// Takes the call that rings one of these numbers.
    PickUp { numbers: Vec<String> },
    /// Whoever is transferred here waits; whoever dials it takes that call.
    Park { place: String },
    /// The node does what the code says, and tells the caller.
    Service { code: String },
    /// The node answers as the fax machine with this number.
    Fax { number: String },
    /// To a talk group. `from`: the radio that calls, where that is not the device itself.
    TalkGroup { number: String, from: Option<String> },
}

/// Whose number it is; empty: nobody's.
pub type NameOf = Arc<dyn Fn(&str) -> String + Send + Sync>;

/// Asked with who calls and the number dialled.
pub type Router = Arc<dyn Fn(Origin<'_>, &str) -> Result<RoutingDecision, Declined> + Send + Sync>;

pub(super) fn unconnected() -> Declined {
    Declined { code: 480, reason: NOBODY_TALKS.into() }
}
