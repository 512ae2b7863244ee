//! What other features may read of the cameras' secrets.

use std::net::SocketAddr;

use tokio::sync::watch;
use weir_core::site_table::SiteTable;
use weir_model::id::CameraId;

use super::NodeVideo;
use crate::passwords::typed::TypedPassword;

impl NodeVideo {
    /// The user and password that may be sent to the host of `url`, which is an rtsp address.
    pub fn camera_login(&self, camera: &CameraId, url: &str) -> Option<(String, String)> {
        self.passwords.of(camera, url).login
    }

    /// What a GB/T 28181 device must register with.
    pub fn device_password(&self, id: &str) -> Option<String> {
        self.passwords.of_device(id)
    }

    /// `None` also if it was saved for another host.
    pub fn upper_password(&self, id: &str, address: SocketAddr) -> Option<String> {
        self.passwords.of_upper(id, address)
    }

    pub fn typed_passwords(&self) -> &SiteTable<TypedPassword> {
        &self.passwords.typed
    }

    /// Changes whenever the file has been read anew, or a password was typed.
    pub fn password_changes(&self) -> watch::Receiver<()> {
        self.passwords.changes()
    }
}
