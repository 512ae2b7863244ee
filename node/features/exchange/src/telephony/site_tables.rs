//! The site's three tables together, as the copies at other sites see them.

use std::sync::Arc;

use tokio::sync::watch;
use weir_core::files::sealed::{Setting, SettingContent};
use weir_core::files::site_files::SiteFile;
use weir_core::site_table::SiteEntries;
use weir_core::sites::Sites;
use weir_core::wakeup::Wakeup;
use weir_model::id::WallMs;

use super::Telephony;
use super::number_settings::{NumberSettingsChanges, NumberSettingsTable};
use super::trunk_passwords::{TrunkPassword, TrunkPasswords};
use super::voicemail::{Voicemail, VoicemailChanges};

/// What is set for numbers, the passwords of lines and loudspeakers, and the list of voicemail.
pub struct SiteTables {
    numbers: NumberSettingsTable,
    passwords: TrunkPasswords,
    voicemail: Voicemail,
}

pub struct SiteTableChanges {
    numbers: NumberSettingsChanges,
    passwords: watch::Receiver<Arc<SiteEntries<TrunkPassword>>>,
    voicemail: VoicemailChanges,
}

impl SiteTableChanges {
    /// Adds the tables to what wakes a loop.
    pub fn add_to(&self, wakeup: Wakeup) -> Wakeup {
        wakeup.on(self.numbers.clone()).on(self.passwords.clone()).on(self.voicemail.clone())
    }

    /// Whether any table has changed since the last call.
    pub fn take(&mut self) -> bool {
        let numbers = self.numbers.borrow_and_update().has_changed();
        let passwords = self.passwords.borrow_and_update().has_changed();
        self.voicemail.borrow_and_update().has_changed() || numbers || passwords
    }
}

impl SiteTables {
    pub fn of(telephony: &Telephony) -> Self {
        Self {
            numbers: telephony.numbers.clone(),
            passwords: telephony.trunk_passwords.clone(),
            voicemail: telephony.voicemail.clone(),
        }
    }

    /// The first look counts as a change.
    pub fn changes(&self) -> SiteTableChanges {
        let mut numbers = self.numbers.subscribe();
        numbers.mark_changed();
        SiteTableChanges {
            numbers,
            passwords: self.passwords.subscribe(),
            voicemail: self.voicemail.changes(),
        }
    }

    pub fn settings(&self) -> Vec<Setting> {
        let mut all = self.numbers.table.settings();
        all.extend(self.passwords.0.settings());
        all.extend(self.voicemail.table.settings());
        all
    }

    /// Takes what is newer than what is known here.
    pub async fn take_back(&self, copies: &[SettingContent]) -> std::io::Result<()> {
        self.passwords.0.take_back(copies).await?;
        self.numbers.take_back(copies).await?;
        self.voicemail.table.take_back(copies).await
    }

    /// With the site's other nodes, as far as they answer.
    pub async fn compare(&self, sites: &Sites) {
        let _silent = tokio::join!(
            self.numbers.table.compare(sites),
            self.passwords.0.compare(sites),
            self.voicemail.table.compare(sites)
        );
    }

    /// Messages and greetings, each with its time.
    pub fn voicemail_files(&self) -> Vec<(WallMs, SiteFile)> {
        self.voicemail.wanted().into_iter().map(|(at, one)| (at, one.as_file())).collect()
    }
}
