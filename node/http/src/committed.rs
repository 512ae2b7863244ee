//! What was agreed, as new as the request asks: `?consistency=local` (this node's, at once),
//! `lease` or `linearizable`. Every answer says of which revision it is and how old at most.
//! It refuses to pass an old state off as a new one.

use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::{FromRequestParts, Query};
use axum::http::HeaderName;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use serde::{Deserialize, Serialize};
use weir_consensus::Consistency;
use weir_consensus::store::AppliedView;
use weir_core::state::Core;
use weir_model::text;

use crate::problem::Problem;

/// Longer than a change of leader takes, satellite included.
const CONSISTENT_READ_TIMEOUT: Duration = Duration::from_secs(5);
const REVISION: HeaderName = HeaderName::from_static("weir-revision");
const AGE: HeaderName = HeaderName::from_static("weir-age-ms");

#[derive(Debug, Default, Deserialize)]
struct ConsistencyQuery {
    #[serde(default)]
    consistency: Consistency,
}

pub struct CommittedState {
    pub view: Arc<AppliedView>,
    age: Option<Duration>,
}

impl<S: Deref<Target = Core> + Send + Sync> FromRequestParts<Arc<S>> for CommittedState {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, core: &Arc<S>) -> Result<Self, Problem> {
        let Query(ConsistencyQuery { consistency }) =
            Query::try_from_uri(&parts.uri).map_err(|_| {
                Problem::bad_request(text!(
                    "consistency 只能是 local、lease 或 linearizable",
                    "consistency is local, lease or linearizable"
                ))
            })?;
        let read = core.consensus.read(consistency, CONSISTENT_READ_TIMEOUT).await;
        let view = read.map_err(|error| Problem::unread(&error))?;
        Ok(Self { view, age: core.consensus.age() })
    }
}

impl CommittedState {
    /// The age is left out where the node never knew that it had everything.
    pub fn answer(&self, body: &impl Serialize) -> Response {
        let revision = [(REVISION, self.view.applied.to_string())];
        let age = self.age.map(|age| [(AGE, ms(age).to_string())]);
        (revision, age, Json(body)).into_response()
    }
}

pub fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
