//! The daily backup and the routes of recovery, on one node.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_exchange::state::ExchangeApi;
use weir_messages::state::{MessageServices, MessagesApi};
use weir_recordings::service::Recordings;
use weir_rig::Rig;

use crate::feature::BackupFeature;
use crate::service::daily::DailyBackup;
use crate::state::BackupApi;

const RECOVERY: &str = "/api/v1/recovery";
const PUBLIC_KEY: &str = "age1wx0t6dfn0z40450tv7dr7magstspyyrg7724una8v55yeh8u5uyqzangg2";

/// `settings` stands for `[backup]` in the node's file.
fn rig(settings: Value) -> (Rig, Arc<DailyBackup>) {
    let kinds = [weir_recordings::records::RECORDS, weir_messages::records::RECORDS];
    let mut rig = Rig::start(&kinds, "");
    let (core, mut config) = (&rig.core, rig.core.config.clone());
    config.backup = serde_json::from_value(settings).unwrap();
    let backup = Arc::new(DailyBackup::open(&config));
    let api = rig.block_on(async {
        let (recordings, _) =
            Recordings::new(config.data.clone(), core.records.clone(), core.sites.clone());
        let messages = MessageServices::start(&config, &core.records, &recordings.files);
        let messages = Arc::new(MessagesApi::new(core, messages));
        BackupApi::new(core, &recordings, &ExchangeApi::without_telephones(core), &messages)
    });
    rig.serve::<BackupFeature>(Arc::new(BackupApi { backup: backup.clone(), ..api }));
    (rig, backup)
}

#[test]
fn a_backup_is_taken_soon_after_the_start_and_again_a_day_later() {
    let folder = tempfile::tempdir().unwrap();
    let (rig, backup) = rig(json!({ "folder": folder.path(), "public_keys": [PUBLIC_KEY] }));
    for (number, wait) in [(1, Duration::from_mins(1)), (2, Duration::from_hours(24))] {
        rig.advance(wait);
        rig.until("a backup is taken", || {
            let status = backup.status();
            assert_eq!(status.failure, None);
            status.last_good.is_some_and(|last| last.number == number)
        });
        let shown = rig.person("hq.officer").get(RECOVERY).unwrap();
        assert!(shown["safety"]["backup_age_s"].as_u64().unwrap() < 3_600);
    }
}

#[test]
fn only_a_sites_own_officer_confirms_and_no_number_unless_a_disk_was_lost() {
    let (rig, _) = rig(Value::Null);
    let confirm = |who, what| rig.person(who).post(RECOVERY, what);
    assert_eq!(confirm("r3.officer", json!({})).unwrap_err().status, 403);
    assert_eq!(confirm("hq.officer", json!({})).unwrap()["unknown"], json!([]));
    assert_eq!(confirm("hq.officer", json!({ "last_order": 3 })).unwrap_err().status, 409);
}
