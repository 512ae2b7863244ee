//! Handlers for nodes that join the cluster or renew their certificates.

use std::sync::Arc;

use bytes::Bytes;
use weir_core::endpoint::{OTHER_KINDS, Registry};
use weir_core::served;
use weir_model::codec::Stored;

use crate::membership::admission;
use crate::membership::renewal::{self, Certificates, RenewalEndpoint, RenewalRequest};
use crate::state::AdminApi;

pub(crate) fn endpoints(api: &Arc<AdminApi>, registry: &mut Registry) {
    let own = Arc::new(Certificates::of(api));
    // The handler is raw because a refusal is sent as plain text in place of the reply.
    let _ = served!(RenewalEndpoint);
    registry.raw_request(RenewalRequest::KIND, &own, |own, from, body| async move {
        renewal::answer(&own, Some(from), &body).unwrap_or_else(Bytes::from)
    });
    registry.join(RenewalRequest::KIND, &own, |own, body| async move {
        renewal::answer(&own, None, &body)
    });
    registry.join(
        OTHER_KINDS,
        &own,
        |own, body| async move { admission::answer(&own, &body).await },
    );
}
