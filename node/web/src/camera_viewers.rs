//! Watching cameras in a browser: a viewer ends with the session that opened it,
//! whether somebody signed out, was displaced, or is nobody here any more. It counts
//! as no use of the session: what plays by itself keeps nobody signed in.

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::Response;
use tokio::time::{Instant, MissedTickBehavior, interval_at};
use weir_cameras::api::cameras;
use weir_http::problem::Problem;
use weir_video::webrtc::ViewerId;

use crate::session::{Session, has_a_role};
use crate::state::Web;

/// How often it is asked whether the viewer and its session are still there.
const VIEWER_CHECK_INTERVAL: Duration = Duration::from_secs(10);

pub(crate) async fn open(
    State(web): State<Arc<Web>>,
    Extension(session): Extension<Session>,
    Path(camera): Path<String>,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    let answer = cameras::answered(&web.video, &camera, &headers, offer).await?;
    web.tasks.spawn(guard(web.clone(), session, answer.id));
    Ok(cameras::created(answer))
}

async fn guard(web: Arc<Web>, session: Session, viewer: ViewerId) {
    let mut every = interval_at(Instant::now() + VIEWER_CHECK_INTERVAL, VIEWER_CHECK_INTERVAL);
    every.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            // Its picture ends with the node's.
            () = web.stop.cancelled() => return,
            () = session.ended.cancelled() => break,
            _ = every.tick() => {
                if !web.video.video.watches(viewer) {
                    return;
                }
                let state = web.core.consensus.view().borrow().state.clone();
                if !has_a_role(&session.person, &state) || !web.sessions.stands(&session, &state) {
                    break;
                }
            }
        }
    }
    web.video.video.end(viewer);
}
