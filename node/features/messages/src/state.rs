//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_core::config::Config;
use weir_core::files::site_files::SiteFiles;
use weir_core::records::Records;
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

impl MessagesApi {
    pub fn new(core: &Arc<Core>, services: MessageServices) -> Self {
        let MessageServices { messages, faxes, sms } = services;
        Self { core: core.clone(), messages, faxes, sms }
    }
}

/// The services that exist before the core does, because telephones and plans use them.
pub struct MessageServices {
    pub messages: Messages,
    pub faxes: Faxes,
    pub sms: Option<Gateway>,
}

impl MessageServices {
    pub fn start(config: &Config, records: &Records, files: &Arc<SiteFiles>) -> Self {
        Self {
            sms: Gateway::start(config.sms.as_ref()),
            faxes: Faxes::new(config, records, files),
            messages: Messages::new(config, records, &files.sites),
        }
    }
}
