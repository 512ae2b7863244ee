//! Knocks, texts, times and files, without a node.

use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::{CatalogItem, MobilePosition};
use weir_gb28181::platform::ListedChannel;
use weir_map::tracks::report::FixTime;
use weir_model::directory::{GbGrid, read};
use weir_model::id::WallMs;

use super::{RECORDER, channel, recorder};
use crate::devices::adoption::{ListedDevice, plan};
use crate::devices::answers::{GbChosenChannel, GbKnockReason, KnockingDevice};
use crate::devices::files::{DeviceFile, DeviceFiles};
use crate::devices::jobs::DevicesJob;
use crate::devices::positions::report;
use crate::devices::table::{DeviceTable, KNOCKING_MAX, KnownDevice, SavedChannel};

fn id(text: &str) -> GbId {
    GbId::parse(text).unwrap()
}

fn kept(channel: &str, name: &str) -> SavedChannel {
    SavedChannel::new(&ListedChannel {
        item: CatalogItem::new(id(channel), name),
        is_absent: false,
    })
}

#[test]
fn files_and_jobs_read_as_they_were_written() {
    record_samples::check_json::<DeviceFile>("gb-device");
    record_samples::check_json::<DevicesJob>("gb-devices-job");
}

#[test]
fn a_damaged_catalogue_is_passed_over() {
    let data = tempfile::tempdir().unwrap();
    let files = DeviceFiles::new(data.path());
    let channels = Arc::new([(id(&channel(1)), kept(&channel(1), "闸上"))].into());
    files.write(id(RECORDER), Default::default(), &channels).unwrap();
    assert_eq!(files.read(id(RECORDER)).channels, channels);
    std::fs::write(files.folder().join(format!("{RECORDER}.json")), "{\"chan").unwrap();
    assert!(files.read(id(RECORDER)).channels.is_empty());
}

#[test]
fn a_flood_of_strangers_is_bounded_and_hides_no_listed_device() {
    let mut table = DeviceTable::default();
    table.add(id(RECORDER), KnownDevice::default());
    let mut knock = |device: &str, reason, last_ms| {
        let (address, agent) = Default::default();
        let knock = KnockingDevice { id: device.into(), address, agent, reason, last_ms, count: 1 };
        table.knock(knock);
    };
    knock(RECORDER, GbKnockReason::WrongPassword, 0);
    knock(RECORDER, GbKnockReason::WrongPassword, 0);
    (1..=500).for_each(|nth| knock(&channel(nth), GbKnockReason::NotListed, nth.into()));
    let all = table.knocking(500);
    assert_eq!((all.len(), &all[0].id), (KNOCKING_MAX + 1, &channel(500)));
    assert_eq!((all[KNOCKING_MAX].id.as_str(), all[KNOCKING_MAX].count), (RECORDER, 2));
    assert!(table.knocking(3_601_000).is_empty());
}

#[test]
fn times_of_positions_are_beijing_time_unless_they_name_a_zone() {
    let time = |time: &str| {
        report(&MobilePosition { time: time.into(), ..Default::default() }, GbGrid::Wgs84).time
    };
    for written in ["2024-01-01T08:00:00", "2024-01-01 08:00:00.250", "2024-01-01T00:00:00.0Z"] {
        assert_eq!(time(written), FixTime::At(WallMs(1_704_067_200_000)));
    }
    assert_eq!((time(""), time("8 点")), (FixTime::Ago(0), FixTime::Unreadable));
}

#[test]
fn more_channels_than_a_step_pulls_are_for_plans_that_name_them() {
    let basin = include_str!("../../../../../../tests/rig/src/basin.toml");
    let directory = read(&format!("{basin}\n{}", recorder(""))).unwrap();
    let entry = directory.gb_device(RECORDER).unwrap();
    let device = ListedDevice { id: id(RECORDER), site: "HQ".parse().unwrap(), entry };
    let catalog: Vec<_> = (1..=17).map(|n| kept(&channel(n), "堤")).collect();
    let wish = |n| GbChosenChannel { id: channel(n), camera: None, name: None };
    for (last, usual) in [(16, 16), (17, 0)] {
        let chosen: Vec<_> = (1..=last).map(wish).collect();
        let planned = plan(&directory, &device, &chosen, &catalog).unwrap();
        let after = directory.apply(&planned.changes).unwrap();
        assert_eq!((after.cameras.len(), after.usual_cameras().count()), (chosen.len(), usual));
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 32, rng_seed: RngSeed::Fixed(28_181), ..ProptestConfig::default()
    })]

    /// Another device's camera has the same channel id, as it has from the factory.
    #[test]
    fn a_channel_is_adopted_whatever_its_name(name in "(.|[\n\t\u{0}\u{202e}\u{200b}]){0,200}") {
        let (basin, one) = (include_str!("../../../../../../tests/rig/src/basin.toml"), channel(1));
        let taken = format!("[[camera]]\nid = 'gb-{one}'\nsite = 'HQ'\nname = 'x'\nurl = 'push'");
        let directory = read(&format!("{basin}\n{}{taken}", recorder(""))).unwrap();
        let entry = directory.gb_device(RECORDER).unwrap();
        let device = ListedDevice { id: id(RECORDER), site: "HQ".parse().unwrap(), entry };
        let chosen = GbChosenChannel { id: one.clone(), camera: None, name: None };
        let planned = plan(&directory, &device, &[chosen], &[kept(&one, &name)]).unwrap();
        prop_assert_eq!(planned.cameras[0].camera.as_str(), format!("gb-{RECORDER}-{one}"));
        prop_assert!(directory.apply(&planned.changes).is_ok());
    }
}
