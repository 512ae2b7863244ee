//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_core::state::Core;

use crate::fax::Faxes;
use crate::service::Messages;
use crate::sms::Gateway;

pub(crate) type Shared = State<Arc<MessagesApi>>;

pub struct MessagesApi {
    pub core: Arc<Core>,
    pub messages: Messages,
    pub faxes: Faxes,
    /// Set where the node's file has `[sms]`.
    pub sms: Option<Gateway>,
}

weir_core::extends!(MessagesApi, core: Core);
