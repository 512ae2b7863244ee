//! Handlers for the video requests and video datagrams of other nodes.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::served;
use weir_http::site_job;
use weir_model::codec::Stored;
use weir_transport::Class;
use weir_video::VideoRequest;

use crate::api::passwords::CameraPasswordRequest;
use crate::passwords::typed::TypedPassword;
use crate::state::VideoApi;

pub(crate) fn endpoints(api: &Arc<VideoApi>, registry: &mut Registry) {
    registry.raw_request(VideoRequest::KIND, api, |api, from, body| async move {
        api.video.videos.handle_request(from, &body).await
    });
    site_job::serve::<CameraPasswordRequest>(api, registry);
    registry.request(served!(TypedPassword), api, |api, from, told| async move {
        api.video.typed_passwords().answer(&api.sites, from, told).await
    });
    registry.datagram(Class::Video, api, |api, from, body| api.video.videos.received(from, body));
}
