//! Copies of what a site stores outside its journal: its settings and secrets, sealed, and its
//! recordings, voicemail, fax pages and pictures. A node compares what its site's records and lists
//! name with what lies here, at its partner and at the keeper, and moves what is lacking. So a node
//! with a new disk gets everything back in the same way as a partner gets it the first time.

mod inventory;
mod keeping;
mod listing;
pub(crate) mod master_keys;
pub(crate) mod opened;
pub(crate) mod report;
pub(crate) mod settings;
mod spreading;

use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock};

use tokio::sync::watch;
use weir_cameras::passwords::typed::TypedPassword;
use weir_core::config::Config;
use weir_core::files::site_files::{FOLDER, SiteFiles};
use weir_core::site_table::SiteTable;
use weir_core::sites::Sites;
use weir_exchange::telephony::Telephony;
use weir_exchange::telephony::site_tables::SiteTables;
use weir_messages::outlets::site::SiteOutlets;
use weir_recordings::service::Recordings;
use weir_transport::Ca;

use self::inventory::{CopyPlace, Inventory};
use self::master_keys::MasterKeys;
use self::settings::SettingsStatus;
use crate::secret_files::SecretFiles;

/// The copies of this node's site, and those that it keeps for other sites.
pub struct Copies {
    folder: PathBuf,
    sites: Sites,
    pub files: Arc<SiteFiles>,
    recordings: Arc<Recordings>,
    /// `None`: the node has no telephones.
    tables: Option<SiteTables>,
    outlets: SiteOutlets,
    camera_passwords: SiteTable<TypedPassword>,
    secret_files: SecretFiles,
    master_keys: MasterKeys,
    inventory: Mutex<Inventory>,
    /// Wakes with each look at what the site has.
    listed: watch::Sender<()>,
    settings: Mutex<SettingsStatus>,
    /// Held while the sealed settings of another site are changed.
    keeping: tokio::sync::Mutex<()>,
}

impl Copies {
    pub fn new(
        config: &Config,
        recordings: &Arc<Recordings>,
        telephony: Option<&Telephony>,
        outlets: &SiteOutlets,
        camera_passwords: &SiteTable<TypedPassword>,
    ) -> Arc<Self> {
        let (folder, files) = (config.data.join(FOLDER), recordings.files.clone());
        Arc::new(Self {
            secret_files: SecretFiles::new(config),
            master_keys: MasterKeys::in_folder(&config.data),
            folder,
            sites: files.sites.clone(),
            files,
            recordings: recordings.clone(),
            tables: telephony.map(SiteTables::of),
            outlets: outlets.clone(),
            camera_passwords: camera_passwords.clone(),
            inventory: Mutex::default(),
            listed: watch::Sender::default(),
            settings: Mutex::default(),
            keeping: tokio::sync::Mutex::default(),
        })
    }

    /// Call it once the records are open. `ca` is set on voters.
    pub fn start(self: &Arc<Self>, ca: Arc<OnceLock<Ca>>) {
        let copies = self.clone();
        self.sites.tasks.spawn(self.sites.stop.clone().run_until_cancelled_owned(async move {
            tokio::join!(
                copies.follow_records(),
                copies.spread(CopyPlace::Partner),
                copies.spread(CopyPlace::Keeper),
                copies.follow_settings(&ca),
                copies.save_master_key(&ca),
                copies.take_named_copies(),
                copies.drop_former_copies(),
            );
        }));
    }
}
