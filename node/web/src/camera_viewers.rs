//! Watching cameras over HTTPS: a viewer ends with the session or the API token that opened it,
//! whether somebody signed out, was displaced, or is nobody here any more. It counts
//! as no use of the session: what plays by itself keeps nobody signed in.

use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{FromRequestParts, Path, Query, State};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use axum::response::Response;
use futures_util::StreamExt;
use tokio::time::{sleep, timeout};
use weir_cameras::api::watching::{self, LiveQuery, PictureSize};
use weir_http::problem::Problem;
use weir_http::route::signature::Argument;

use crate::bearer::{self, ShownToken};
use crate::session::{Session, has_a_role};
use crate::state::Web;

/// How often it is asked whether the viewer and its session are still there.
const VIEWER_CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// What the guard has let a viewer in by.
pub(crate) enum ViewerPermit {
    Session(Box<Session>),
    Token(ShownToken),
}

impl Argument for ViewerPermit {}

impl<S: Sync> FromRequestParts<S> for ViewerPermit {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let session = parts.extensions.get().cloned().map(Box::new).map(Self::Session);
        let token = || parts.extensions.get().copied().map(Self::Token);
        session.or_else(token).ok_or_else(Problem::not_signed_in)
    }
}

pub(crate) async fn open(
    State(web): State<Arc<Web>>,
    permit: ViewerPermit,
    Path(camera): Path<String>,
    Query(size): Query<PictureSize>,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    let answer = watching::answered(&web.video, &camera, &size, &headers, offer).await?;
    let (video, viewer) = (web.video.video.clone(), answer.id);
    let ended = ended(web.clone(), permit);
    // Its picture ends with the node's.
    web.tasks.spawn(web.stop.clone().run_until_cancelled_owned(async move {
        tokio::pin!(ended);
        while timeout(VIEWER_CHECK_INTERVAL, &mut ended).await.is_err() && video.watches(viewer) {}
        video.end(viewer);
    }));
    Ok(watching::created(answer))
}

pub(crate) async fn live(
    State(web): State<Arc<Web>>,
    permit: ViewerPermit,
    Query(query): Query<LiveQuery>,
) -> Result<Response, Problem> {
    let response = watching::live(&web.video, &query)?;
    let ended = ended(web, permit);
    Ok(response.map(|body| Body::from_stream(body.into_data_stream().take_until(ended))))
}

/// Returns when whoever asked may watch no longer.
async fn ended(web: Arc<Web>, permit: ViewerPermit) {
    match permit {
        ViewerPermit::Session(session) => {
            while session.ended.run_until_cancelled(sleep(VIEWER_CHECK_INTERVAL)).await.is_some() {
                let state = web.core.consensus.view().borrow().state.clone();
                if !has_a_role(&session.person, &state) || !web.sessions.stands(&session, &state) {
                    return;
                }
            }
        }
        ViewerPermit::Token(ShownToken(secret)) => bearer::ended(web.core.clone(), secret).await,
    }
}
