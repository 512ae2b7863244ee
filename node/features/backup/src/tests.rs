//! The daily backup and the routes of recovery, on one node.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_consensus::blob::BlobId;
use weir_consensus::disk::RocksDisk;
use weir_core::files::site_files::FileKind;
use weir_exchange::state::ExchangeApi;
use weir_messages::state::{MessageServices, MessagesApi};
use weir_model::id::{RecordId, WallMs};
use weir_recordings::service::Recordings;
use weir_rig::Rig;

use crate::feature::BackupFeature;
use crate::service::daily::DailyBackup;
use crate::service::saved::SavedBackup;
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
        let passwords = weir_core::site_table::SiteTable::open(&core.config.data, "");
        BackupApi::new(
            core,
            &recordings,
            &ExchangeApi::without_telephones(core),
            &messages,
            &passwords,
        )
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

#[test]
fn pinned_footage_and_a_patrols_photograph_come_back_and_other_footage_does_not() {
    let [folder, elsewhere] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let (key, restored) = (elsewhere.path().join("key"), elsewhere.path().join("data"));
    let made = std::process::Command::new("age-keygen").arg("-o").arg(&key).output().unwrap();
    let said = String::from_utf8(made.stderr).unwrap();
    let public = said.split_whitespace().find(|word| word.starts_with("age1")).unwrap();
    let (rig, backup) = rig(json!({ "folder": folder.path(), "public_keys": [public] }));
    let (files, data) = (&rig.core.files, &rig.core.config.data);
    let blob = |number| BlobId { began: WallMs(9), record: RecordId::default(), number };
    let (parts, copies) = (&files.footage.parts, &files.footage.copies);
    let [pinned, other, copy] = [parts.path(blob(1)), parts.path(blob(2)), copies.path(blob(3))];
    for path in [&pinned, &other, &copy] {
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, path.to_str().unwrap()).unwrap();
    }
    files.footage.backed_up.send_replace(Some(Arc::new(vec![blob(1)])));
    let store = rig.block_on(files.store(FileKind::Attachment)).unwrap();
    let photograph = store.path(rig.block_on(store.put("a boil".into())).unwrap());

    let asked = backup.ask().unwrap().asked;
    rig.until("a backup is taken", || backup.status().answered == asked);
    assert_eq!(backup.status().fault(), None);
    let disk = RocksDisk::open(&elsewhere.path().join("store")).unwrap();
    let saved = rig.block_on(SavedBackup::open(folder.path(), &key, None)).unwrap();
    rig.block_on(saved.lay(&restored, &disk)).unwrap();
    let back = |path: &std::path::Path| {
        std::fs::read(restored.join(path.strip_prefix(data).unwrap())).ok()
    };
    for path in [&pinned, &copy, &photograph] {
        assert_eq!(back(path), Some(std::fs::read(path).unwrap()), "{}", path.display());
    }
    assert_eq!(back(&other), None);
}
