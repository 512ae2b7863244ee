//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;

use crate::effects::sms::Gateway;
use crate::fax::Faxes;
use crate::messages::Messages;
use crate::state::Core;

pub(crate) type Shared = State<Arc<MessagesApi>>;

pub(crate) struct MessagesApi {
    pub(crate) core: Arc<Core>,
    pub(crate) messages: Messages,
    pub(crate) faxes: Faxes,
    /// Set where the node's file has `[sms]`.
    pub(crate) sms: Option<Gateway>,
}

crate::extends!(MessagesApi, core: Core);
