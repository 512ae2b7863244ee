//! Programs that follow what is decided, on behalf of whoever signed them in or by a token.

use std::sync::Arc;

use axum::Extension;
use axum::extract::{Query, State};
use axum::http::HeaderMap;
use axum::response::Response;
use weir_admin::api::changes::{self, FollowPermit, Since};
use weir_http::problem::Problem;

use crate::session::{Session, has_a_role};
use crate::state::Web;

pub(crate) async fn follow(
    State(web): State<Arc<Web>>,
    session: Option<Extension<Session>>,
    Query(from): Query<Since>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let Some(Extension(session)) = session else {
        // The guard that took the API token ends the stream with it.
        return changes::follow(State(web.admin.clone()), Query(from), headers).await;
    };
    let ended = web.sessions.listen(&session).ok_or_else(Problem::not_signed_in)?;
    let admin = web.admin.clone();
    let still = move || {
        let view = web.core.consensus.view().borrow().clone();
        has_a_role(&session.person, &view.state) && web.sessions.still(&session, &view.state)
    };
    changes::open(&admin, &from, &headers, FollowPermit { ended, still: Box::new(still) }).await
}
