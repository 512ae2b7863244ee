//! Follows the directory, and ends a number's settings and messages when its owner changes.

use tokio_util::sync::CancellationToken;
use weir_core::site_table::SiteTable;
use weir_core::sites::Sites;
use weir_model::directory::Directory;

use super::number_settings::NumberSettingsTable;
use super::owners::{OwnedEntry, changes};
use super::voicemail::Voicemail;

async fn settle<T: OwnedEntry>(table: &SiteTable<T>, directory: &Directory) {
    if let Err(error) = table.merge(changes(&table.entries(), directory)).await {
        tracing::warn!(%error, file = T::FILE, "a number's change of owner is not written yet");
    }
}

pub(crate) async fn follow(
    numbers: NumberSettingsTable,
    voicemail: Voicemail,
    sites: Sites,
    stop: CancellationToken,
) {
    let (mut settings, mut messages) = (numbers.subscribe(), voicemail.changes());
    let mut agreed = sites.agreed.clone();
    loop {
        settings.mark_unchanged();
        messages.mark_unchanged();
        let directory = agreed.borrow().state.directory.clone();
        settle(&voicemail.table, &directory).await;
        settle(&numbers.table, &directory).await;
        let edited = async {
            agreed.wait_for(|view| view.state.directory.version != directory.version).await.is_ok()
        };
        tokio::select! {
            () = stop.cancelled() => return,
            goes_on = edited => if !goes_on { return },
            // Both live as long as this does.
            _ = settings.changed() => {}
            _ = messages.changed() => {}
        }
    }
}
