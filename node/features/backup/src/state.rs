//! What this feature's handlers are given: the core, and its own services.

use std::sync::Arc;

use axum::extract::State;
use weir_cameras::passwords::typed::TypedPassword;
use weir_core::site_table::SiteTable;
use weir_core::state::Core;
use weir_exchange::state::ExchangeApi;
use weir_messages::state::MessagesApi;
use weir_recordings::service::Recordings;

use crate::copies::Copies;
use crate::recovery::faults::FailedDisks;
use crate::service::daily::DailyBackup;

pub(crate) type Shared = State<Arc<BackupApi>>;

pub struct BackupApi {
    pub core: Arc<Core>,
    pub recordings: Arc<Recordings>,
    pub exchange: Arc<ExchangeApi>,
    pub messages: Arc<MessagesApi>,
    pub copies: Arc<Copies>,
    pub backup: Arc<DailyBackup>,
    pub failed_disks: FailedDisks,
}

weir_core::extends!(BackupApi, core: Core);

impl BackupApi {
    pub fn new(
        core: &Arc<Core>,
        recordings: &Arc<Recordings>,
        exchange: &Arc<ExchangeApi>,
        messages: &Arc<MessagesApi>,
        camera_passwords: &SiteTable<TypedPassword>,
    ) -> Self {
        Self {
            core: core.clone(),
            recordings: recordings.clone(),
            exchange: exchange.clone(),
            messages: messages.clone(),
            backup: Arc::new(DailyBackup::open(&core.config)),
            copies: Copies::new(
                &core.config,
                recordings,
                exchange.telephony.as_deref(),
                &messages.outlets,
                camera_passwords,
            ),
            failed_disks: FailedDisks::default(),
        }
    }
}
