//! Copies of what a site stores outside its journal: its settings and secrets, sealed, and its
//! recordings, voicemail, fax pages and pictures. A node compares what its site's records and lists
//! name with what lies here, at its partner and at the keeper, and moves what is lacking. So a node
//! with a new disk gets everything back in the same way as a partner gets it the first time.

pub(crate) mod allowance;
pub(crate) mod files;
pub(crate) mod inventory;
pub(crate) mod keeping;
pub(crate) mod listing;
pub(crate) mod master_keys;
pub(crate) mod message;
pub(crate) mod older;
pub(crate) mod opened;
pub(crate) mod places;
pub(crate) mod report;
pub(crate) mod sealed;
pub(crate) mod secret_files;
pub(crate) mod settings;
pub(crate) mod spreading;

use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock};

use tokio::sync::watch;
use weir_transport::Ca;

use self::files::{FOLDER, SiteFiles};
use self::inventory::{CopyPlace, Inventory};
use self::master_keys::MasterKeys;
use self::secret_files::SecretFiles;
use self::settings::SettingsStatus;
use crate::config::Config;
use crate::recordings::Recordings;
use crate::telephony::Telephony;
use crate::telephony::site_tables::SiteTables;
use crate::telephony::sites::Sites;

/// The copies of this node's site, and those that it keeps for other sites.
pub(crate) struct Copies {
    folder: PathBuf,
    sites: Sites,
    pub(crate) files: Arc<SiteFiles>,
    recordings: Arc<Recordings>,
    /// `None`: the node has no telephones.
    tables: Option<SiteTables>,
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
    pub(crate) fn new(
        config: &Config,
        recordings: &Arc<Recordings>,
        telephony: Option<&Telephony>,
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
            inventory: Mutex::default(),
            listed: watch::Sender::default(),
            settings: Mutex::default(),
            keeping: tokio::sync::Mutex::default(),
        })
    }

    /// Call it once the records are open. `ca` is set on voters.
    pub(crate) fn start(self: &Arc<Self>, ca: Arc<OnceLock<Ca>>) {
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
