//! Programs that follow what is decided, on behalf of whoever signed them in.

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
    Extension(session): Extension<Session>,
    Query(from): Query<Since>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let ended = web.sessions.listen(&session).ok_or_else(Problem::not_signed_in)?;
    let admin = web.admin.clone();
    let still = move || {
        let view = web.core.consensus.view().borrow().clone();
        has_a_role(&session.person, &view.state) && web.sessions.still(&session, &view.state)
    };
    changes::open(&admin, &from, &headers, FollowPermit { ended, still: Box::new(still) }).await
}
