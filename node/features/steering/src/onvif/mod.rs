//! ONVIF on the site's network: the sockets under `weir_onvif`.

mod description;
mod discovery;
mod session;

pub(crate) use description::describe;
pub(crate) use discovery::search;
pub(crate) use session::{OnvifError, OnvifHead, host};
