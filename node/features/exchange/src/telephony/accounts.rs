//! Who may register at this node, and the lines that it reaches itself: made anew when the
//! directory, a password or the node's part in its pair changes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use weir_consensus::live::LiveValues;
use weir_consensus::store::AppliedView;
use weir_core::numbers::{self, devices};
use weir_core::sites::Sites;
use weir_model::cluster::{SipSecret, State};
use weir_model::directory::{Directory, Numbering};
use weir_model::id::{Extension, SiteId};
use weir_sip::{Account, Accounts, CarrierConfig, Emergency};

use super::lamps;
use super::trunk_passwords::TrunkPasswords;

/// A new password, or a new part in the pair, is taken up within this time.
const LOOK_INTERVAL: Duration = Duration::from_millis(500);

pub(crate) struct AccountSource {
    pub(crate) site: SiteId,
    pub(crate) numbering: Numbering,
    pub(crate) passwords: TrunkPasswords,
    pub(crate) sites: Sites,
    pub(crate) live: LiveValues,
}

impl AccountSource {
    pub(crate) fn read(&self, agreed: &State) -> Accounts {
        let directory = &agreed.directory;
        let known = devices(directory, &self.site).into_iter().filter_map(|number| {
            let secret = agreed.secrets.get(&number)?;
            Some((number.into(), Account { md5: secret.md5, sha256: secret.sha256 }))
        });
        let lines = directory.extensions.values().filter(|one| numbers::leads_outside(one.kind));
        let own = directory.trunks_of(&self.site).into_iter();
        let carriers = own.filter(|(_, trunk)| !trunk.servers.is_empty()).map(|(line, trunk)| {
            let (numbering, password) = (self.numbering.clone(), self.passwords.of(&line.number));
            (line.number.to_string(), CarrierConfig { trunk, numbering, password })
        });
        Accounts {
            by_number: known.collect(),
            trunks: lines.map(|one| one.number.to_string()).collect(),
            carriers: carriers.collect(),
            carriers_rest: !self.sites.has_devices(),
            remote_lamps: lamps::remote(&self.live, directory, &self.site),
            emergency: Emergency::new({
                let (directory, site) = (directory.clone(), self.site.clone());
                let numbering = self.numbering.clone();
                move |dialled| directory.calls_for_help(&numbering, &site, dialled)
            }),
        }
    }

    pub(crate) async fn follow(
        self,
        mut agreed: watch::Receiver<Arc<AppliedView>>,
        admit: watch::Sender<Arc<Accounts>>,
        stop: CancellationToken,
    ) {
        let (mut known, mut typed) = (AccountTables::default(), self.passwords.subscribe());
        let mut rest = admit.borrow().carriers_rest;
        let mut wakeup = self.sites.wakeup(LOOK_INTERVAL).on(typed.clone());
        loop {
            let state = agreed.borrow_and_update().state.clone();
            let is_new = typed.has_changed().unwrap_or_default() | known.is_new(&state);
            if is_new || rest == self.sites.has_devices() {
                typed.mark_unchanged();
                let accounts = self.read(&state);
                rest = accounts.carriers_rest;
                admit.send_replace(Arc::new(accounts));
            }
            tokio::select! {
                () = stop.cancelled() => return,
                changed = agreed.changed() => if changed.is_err() { return },
                () = wakeup.wait() => {}
            }
        }
    }
}

/// The tables that accounts were made of last, which are shared until they change. They are
/// held, so that no later one lies where they did and is taken for them.
#[derive(Default)]
struct AccountTables {
    directory: Option<Arc<Directory>>,
    secrets: Option<Arc<BTreeMap<Extension, SipSecret>>>,
}

impl AccountTables {
    fn is_new(&mut self, state: &State) -> bool {
        let same = self.directory.as_ref().is_some_and(|one| Arc::ptr_eq(one, &state.directory))
            && self.secrets.as_ref().is_some_and(|one| Arc::ptr_eq(one, &state.secrets));
        self.directory = Some(state.directory.clone());
        self.secrets = Some(state.secrets.clone());
        !same
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_new_password_is_taken_up() {
        let mut known = AccountTables::default();
        for _ in 0..100 {
            // What is new often lies where something old did.
            let state = State::default();
            assert!(known.is_new(&state));
            assert!(!known.is_new(&state));
        }
    }
}
