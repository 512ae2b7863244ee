//! Which nodes may connect. A removed node's certificate is worth nothing, because its id is no
//! longer a member's.

use std::sync::{Arc, OnceLock};

use tokio::sync::watch;
use weir_consensus::store::AppliedView;
use weir_model::id::NodeId;
use weir_transport::{Admit, Denied, PublicKey};

/// Checks connections against the members that were agreed on.
pub(crate) struct MemberAdmission {
    view: Arc<OnceLock<watch::Receiver<Arc<AppliedView>>>>,
}

impl MemberAdmission {
    pub(crate) fn new(view: Arc<OnceLock<watch::Receiver<Arc<AppliedView>>>>) -> Self {
        Self { view }
    }
}

impl Admit for MemberAdmission {
    /// A member is whose key the member list has, whatever else the cluster's CA signed.
    fn admit(&self, node: NodeId, key: PublicKey) -> Result<(), Denied> {
        let Some(view) = self.view.get() else { return Ok(()) };
        let view = view.borrow();
        let member = view.state.members.get(&node);
        let is_another = member.is_some_and(|member| member.public_key != key.to_spki_der());
        if is_another || view.has_removed(node) { Err(Denied::Revoked) } else { Ok(()) }
    }
}
