//! What was agreed, as new as the request asks: `?consistency=local` (this node's, at once),
//! `lease` or `linearizable`. Every answer says of which revision it is and how old at most.
//! It refuses to pass an old state off as a new one.

use std::marker::PhantomData;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::{FromRequestParts, Query};
use axum::http::HeaderName;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_consensus::Consistency;
use weir_consensus::store::AppliedView;
use weir_core::state::Core;
use weir_model::text;

use crate::problem::Problem;
use crate::route::signature::{Answer, AnswerBody, Argument, Header, RequestPart};

/// Longer than a change of leader takes, satellite included.
const CONSISTENT_READ_TIMEOUT: Duration = Duration::from_secs(5);
const REVISION: HeaderName = HeaderName::from_static("weir-revision");
const AGE: HeaderName = HeaderName::from_static("weir-age-ms");

#[derive(Debug, Default, Deserialize, JsonSchema)]
struct ConsistencyQuery {
    /// How new the answer must be.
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
    pub fn answer<T: Serialize>(&self, body: &T) -> Committed<T> {
        let revision = [(REVISION, self.view.applied.to_string())];
        let age = self.age.map(|age| [(AGE, ms(age).to_string())]);
        Committed((revision, age, Json(body)).into_response(), PhantomData)
    }
}

impl Argument for CommittedState {
    const READS: RequestPart = Query::<ConsistencyQuery>::READS;
}

/// `T` as JSON, with the revision and the age of the state that it was read from.
pub struct Committed<T>(Response, PhantomData<T>);

impl<T> IntoResponse for Committed<T> {
    fn into_response(self) -> Response {
        self.0
    }
}

impl<T: JsonSchema> Answer for Committed<T> {
    const HEADERS: &'static [Header] = &[
        Header::integer("Weir-Revision", "the revision that was read"),
        Header::integer("Weir-Age-Ms", "how old it is at most, if that is known"),
    ];
    const BODY: AnswerBody = Json::<T>::BODY;
}

pub fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
