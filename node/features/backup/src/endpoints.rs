//! Handlers for other nodes' copies, earlier journals and reports of a failed disk.

use std::sync::Arc;

use weir_core::endpoint::{NoReply, Registry};
use weir_core::files::message::CopyRequest;
use weir_core::served;
use weir_model::codec::Stored;

use crate::recovery::EarlierEndpoint;
use crate::recovery::faults::DiskFailureEndpoint;
use crate::state::BackupApi;

pub(crate) fn endpoints(api: &Arc<BackupApi>, registry: &mut Registry) {
    registry.request(served!(EarlierEndpoint), api, |api, from, request| async move {
        let table = api.records.table().ok()?;
        table.answer_earlier(from, request).await
    });
    registry.lenient_request(served!(DiskFailureEndpoint), api, |api, from, _| async move {
        api.failed_disks.note(from);
        Some(NoReply)
    });
    // The type of the reply depends on the request's variant.
    registry.raw_request(CopyRequest::KIND, api, |api, from, body| async move {
        api.copies.answer(from, &body, &api.ca).await
    });
}
