//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub(crate) mod onvif;
pub(crate) mod steering;

type Shared = axum::extract::State<std::sync::Arc<crate::service::SteeringApi>>;
