//! Handlers for other nodes that belong to no feature: consensus, journals, records and files.

use std::sync::Arc;

use weir_consensus::live::LiveRequest;
use weir_consensus::net::message::{Opening, Request};
use weir_consensus::site::{ShipOpening, SiteRequest};
use weir_model::codec::Stored;
use weir_model::id::Hash;

use crate::endpoint::{OTHER_KINDS, Registry};
use crate::files::older::{BlobEndpoint, FaxPdfEndpoint, StillEndpoint};
use crate::files::site_files::FileKind;
use crate::records::delivery::{self, DeliveryEndpoint};
use crate::sites::indirect_liveness::{self, LivenessEndpoint};
use crate::state::Core;
use crate::{live, served};

pub fn endpoints(core: &Arc<Core>, registry: &mut Registry) {
    consensus(core, registry);
    older_files(core, registry);
    registry.request(served!(LivenessEndpoint), core, |core, from, query| async move {
        indirect_liveness::answer(&core.sites, from, query).await
    });
    registry.request(served!(DeliveryEndpoint), core, |core, from, facts| async move {
        delivery::answer(&core.records, from, facts).await
    });
}

fn consensus(core: &Arc<Core>, registry: &mut Registry) {
    // Raft also refuses unknown kinds, and that refusal tells a peer whether this node can vote.
    for kind in [Some(Request::KIND), OTHER_KINDS] {
        registry.raw_request(kind, core, |core, from, body| async move {
            core.consensus.serve_call(from, &body).await
        });
    }
    for kind in [Some(Opening::KIND), OTHER_KINDS] {
        registry.stream(kind, core, |core, from, first, pipe| async move {
            core.consensus.serve_pipe(from, &first, pipe).await;
        });
    }
    registry.raw_request(SiteRequest::KIND, core, |core, from, body| async move {
        core.gate.serve_call(from, &body).await
    });
    registry.stream(ShipOpening::KIND, core, |core, from, _, pipe| async move {
        core.gate.serve_pipe(from, pipe).await;
    });
    registry.raw_request(LiveRequest::KIND, core, |core, from, body| async move {
        live::answer(&core.live, &core.sites, from, &body).await
    });
}

fn older_files(core: &Core, registry: &mut Registry) {
    registry.request(served!(BlobEndpoint), &core.files, |files, from, asked| async move {
        let kind = FileKind::Recording(asked.blob);
        Some(files.answer_older(from, kind, Hash::default(), asked.offset).await)
    });
    registry.request(served!(FaxPdfEndpoint), &core.files, |files, from, asked| async move {
        Some(files.answer_older(from, FileKind::Fax, asked.sha256, asked.offset).await)
    });
    registry.request(served!(StillEndpoint), &core.files, |files, from, asked| async move {
        Some(files.answer_older(from, FileKind::Picture, asked.sha256, asked.offset).await)
    });
}
