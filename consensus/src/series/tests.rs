//! Two stores that fetch from each other.

use weir_dispatch::water::ReadingSource;
use weir_model::directory::{Amount, Element};
use weir_model::id::{NodeId, WallMs};

use super::changes::{SeriesReader, SeriesReply, SeriesRequest};
use super::history::HistoryRequest;
use super::whole::{Receipt, StationReadings};
use super::*;
use crate::disk::{NotWritable, RocksDisk};

const FIRST: Day = Day(20_000);
const LOCAL: Arrival = Arrival { from: None, seals: true };

type Store = SeriesStore<RocksDisk>;

fn station() -> StationId {
    "0062310103".parse().unwrap()
}

/// One every five minutes.
fn levels(steps: std::ops::Range<u64>) -> Vec<Reading> {
    let level = |step: u64| {
        let (at, mm) = (WallMs(FIRST.start().0 + (step + 1) * 300_000), 72_000 + step * 7 % 50);
        Reading::new(
            Element::Level,
            at,
            Amount::from_thousandths(mm as i64),
            ReadingSource::Station,
        )
    };
    steps.map(level).collect()
}

async fn fetch(from: &Store, into: &Store, request: &mut SeriesRequest) -> SeriesReply {
    let node = NodeId(1);
    let reader = SeriesReader { node, wants: &|_| true, from_day: Day(0), takes_backlog: true };
    let reply = from.changes(*request, &reader, Duration::ZERO).await.unwrap();
    for (station, block) in &reply.blocks {
        into.put(station, block.readings().collect(), &LOCAL, Series::merge).await.unwrap();
    }
    *request = SeriesRequest { after: reply.reached, newest: reply.newest };
    reply
}

async fn all(store: &Store) -> Series {
    store.series(&station(), FIRST..=FIRST.plus(400)).await.unwrap()
}

#[tokio::test]
async fn the_newest_reading_passes_a_backlog_and_afterwards_only_new_readings_are_sent() {
    let disk = RocksDisk::in_memory().unwrap();
    let site = Store::open(disk.clone(), 1).await.unwrap();
    let centre = Store::open(RocksDisk::in_memory().unwrap(), 2).await.unwrap();
    site.put(&station(), levels(0..28_800), &LOCAL, Series::add).await.unwrap();
    site.put(&station(), levels(28_800..28_801), &LOCAL, Series::add).await.unwrap();
    let mut request = SeriesRequest::default();
    let first = fetch(&site, &centre, &mut request).await;
    assert!(first.reached.change < first.newest);
    assert_eq!(all(&centre).await.latest(Element::Level), levels(28_800..28_801).first());
    while !fetch(&site, &centre, &mut request).await.blocks.is_empty() {}
    assert_eq!(all(&centre).await.all(), levels(0..28_801));

    site.put(&station(), levels(28_800..28_802), &LOCAL, Series::add).await.unwrap();
    let sent = fetch(&site, &centre, &mut request).await.blocks;
    assert_eq!(sent, [(station(), ReadingBlock::new(&levels(28_801..28_802)))]);

    site.put(&station(), levels(28_802..28_803), &LOCAL, Series::add).await.unwrap();
    fetch(&Store::open(disk, 3).await.unwrap(), &centre, &mut request).await;
    assert_eq!(all(&centre).await.all().len(), 28_803, "after a restart");
}

#[tokio::test]
async fn a_backlog_of_several_replies_holds_the_earlier_readings_of_days_that_go_on() {
    let site = Store::open(RocksDisk::in_memory().unwrap(), 1).await.unwrap();
    let centre = Store::open(RocksDisk::in_memory().unwrap(), 2).await.unwrap();
    let stations: Vec<StationId> = (0..120).map(|n| format!("s{n}").parse().unwrap()).collect();
    for steps in [0..280, 280..281] {
        for station in &stations {
            site.put(station, levels(steps.clone()), &LOCAL, Series::add).await.unwrap();
        }
    }
    let mut request = SeriesRequest::default();
    let first = fetch(&site, &centre, &mut request).await;
    assert!(first.reached.change < first.newest);
    while !fetch(&site, &centre, &mut request).await.blocks.is_empty() {}
    for station in &stations {
        let fetched = centre.series(station, FIRST..=FIRST.plus(1)).await.unwrap();
        assert_eq!(fetched.all().len(), 281, "{station}");
    }
}

#[tokio::test]
async fn a_new_disk_never_has_a_typing_error_without_its_correction() {
    let centre = Store::open(RocksDisk::in_memory().unwrap(), 1).await.unwrap();
    let site = Store::open(RocksDisk::in_memory().unwrap(), 2).await.unwrap();
    let right = Reading { source: ReadingSource::File, ..levels(0..1).remove(0) };
    let wrong = Reading { value: Amount::from_f64(78.5), ..right.clone() };
    centre.put(&station(), vec![wrong], &LOCAL, Series::add).await.unwrap();
    for nth in 0..200 {
        let other = format!("s{nth}").parse().unwrap();
        centre.put(&other, levels(0..120), &LOCAL, Series::add).await.unwrap();
    }
    centre.put(&station(), vec![right.clone()], &LOCAL, Series::add).await.unwrap();
    let (mut request, mut replies) = (SeriesRequest::default(), 0);
    while !fetch(&centre, &site, &mut request).await.blocks.is_empty() {
        let counted = all(&site).await.latest(Element::Level).map(|one| one.value);
        assert!(counted.is_none_or(|value| value == right.value), "{counted:?}");
        replies += 1;
    }
    assert!(replies > 1 && all(&site).await == all(&centre).await, "{replies} replies");
}

#[tokio::test]
async fn a_new_disk_gets_all_days_the_newest_first_and_sends_none_back() {
    let site = Store::open(RocksDisk::in_memory().unwrap(), 1).await.unwrap();
    let centre = Store::open(RocksDisk::in_memory().unwrap(), 2).await.unwrap();
    let counter = |one: Reading| Reading {
        element: Element::RainTotal,
        value: Amount::from_thousandths((one.at.since(FIRST.start()) / 3_000) as i64),
        ..one
    };
    let mut readings = levels(0..28_800);
    readings.extend(levels(0..28_800).into_iter().map(counter));
    centre.put(&station(), readings, &LOCAL, Series::add).await.unwrap();
    centre.put(&"0062310102".parse().unwrap(), levels(0..9), &LOCAL, Series::add).await.unwrap();

    let (mut days, mut replies) = (Vec::new(), 0);
    loop {
        let before = site.history_before(&station()).await.unwrap();
        let reply = centre.history(&HistoryRequest { station: station(), before }).await.unwrap();
        let Some((oldest, _)) = reply.days.last() else { break };
        for (day, block) in &reply.days {
            assert!(site.restore_day(&station(), *day, block, NodeId(1), false).await.unwrap());
            days.push(*day);
        }
        site.save_history_before(&station(), *oldest).await.unwrap();
        replies += 1;
    }
    assert_eq!(days, (0..100).rev().map(|nth| FIRST.plus(nth)).collect::<Vec<_>>());
    assert!(replies > 2, "{replies} replies");
    assert_eq!(all(&site).await, all(&centre).await);
    let second = site.summaries(&station(), FIRST.plus(1)..=FIRST.plus(1)).await.unwrap();
    assert_eq!(second[0].1.range(Element::Rain).unwrap().0, Amount::from_f64(28.8));
    assert_eq!(site.unsealed(FIRST.plus(400), 9).await.unwrap(), []);

    site.put(&station(), levels(28_800..28_801), &LOCAL, Series::add).await.unwrap();
    let sent = fetch(&site, &centre, &mut SeriesRequest::default()).await.blocks;
    let newest = ReadingBlock::new(&levels(28_800..28_801));
    assert!(!sent.is_empty() && sent.iter().all(|(_, block)| *block == newest), "{sent:?}");
}

#[tokio::test]
async fn what_a_full_disk_does_not_take_is_judged_and_stored_by_the_next_start() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::open(RocksDisk::open(folder.path()).unwrap(), 1).await.unwrap();
    store.put(&station(), levels(0..2), &LOCAL, Series::add).await.unwrap();
    store.sync().await.unwrap();
    drop(store);
    for steps in [2..300, 300..301] {
        let full = RocksDisk::open_unwritable(folder.path(), NotWritable::Full).unwrap();
        let store = Store::open(full, 2).await.unwrap();
        // A station that repeats its frame is not told that it is stored either.
        for _ in 0..2 {
            let stored =
                store.put_or_hold(&station(), levels(steps.clone()), &LOCAL, Series::add).await;
            assert!(stored.is_err());
        }
        assert_eq!(all(&store).await.all(), levels(0..steps.end));
        assert_eq!(store.last_day(&station(), FIRST.plus(9)).await.unwrap(), Some(FIRST.plus(1)));
        store.store_held(|_| true).await.unwrap();
    }
    let store = Store::open(RocksDisk::open(folder.path()).unwrap(), 3).await.unwrap();
    store.store_held(|_| true).await.unwrap();
    let stored = store.stored_series(&station(), FIRST..=FIRST.plus(9)).await.unwrap();
    assert_eq!(stored.all(), levels(0..301));
    assert!(!folder.path().join("files/unstored-readings").exists());
}

#[tokio::test]
async fn a_centre_that_asked_while_the_disk_was_full_gets_what_was_held() {
    let folder = tempfile::tempdir().unwrap();
    let centre = Store::open(RocksDisk::in_memory().unwrap(), 9).await.unwrap();
    let mut request = SeriesRequest::default();
    let site = Store::open(RocksDisk::open(folder.path()).unwrap(), 1).await.unwrap();
    site.put(&station(), levels(0..1), &LOCAL, Series::add).await.unwrap();
    site.sync().await.unwrap();
    drop(site);

    let full = RocksDisk::open_unwritable(folder.path(), NotWritable::Full).unwrap();
    let site = Store::open(full, 2).await.unwrap();
    site.put_or_hold(&station(), levels(1..2), &LOCAL, Series::add).await.unwrap_err();
    site.store_held(|_| true).await.unwrap();
    fetch(&site, &centre, &mut request).await;
    drop(site);

    let site = Store::open(RocksDisk::open(folder.path()).unwrap(), 3).await.unwrap();
    site.store_held(|_| true).await.unwrap();
    fetch(&site, &centre, &mut request).await;
    assert_eq!(all(&centre).await.all(), levels(0..2));
}

#[tokio::test]
async fn a_day_that_changes_while_it_is_sealed_stays_unsealed() {
    let store = Store::open(RocksDisk::in_memory().unwrap(), 1).await.unwrap();
    store.put(&station(), levels(0..2), &LOCAL, Series::add).await.unwrap();
    let hash = store.hash(&station(), FIRST).await.unwrap();
    store.put(&station(), levels(2..3), &LOCAL, Series::add).await.unwrap();
    store.sealed(&station(), FIRST, hash).await.unwrap();
    assert_eq!(store.unsealed(FIRST.plus(1), 9).await.unwrap(), [(station(), FIRST)]);
    store.sealed(&station(), FIRST, store.hash(&station(), FIRST).await.unwrap()).await.unwrap();
    assert_eq!(store.unsealed(FIRST.plus(1), 9).await.unwrap(), []);
}

#[tokio::test]
async fn a_request_is_stored_whole_or_not_at_all_and_its_withdrawal_reaches_the_centre() {
    let site = Store::open(RocksDisk::in_memory().unwrap(), 1).await.unwrap();
    let centre = Store::open(RocksDisk::in_memory().unwrap(), 2).await.unwrap();
    let of = |station, readings| StationReadings { station, seals: true, readings };
    let second =
        |nth: u64| Reading { at: FIRST.start().plus_ms(nth * 1_000), ..levels(0..1).remove(0) };
    let crowded = of("other".parse().unwrap(), (1..=45_000).map(second).collect());
    let refused =
        site.put_whole(&[of(station(), levels(0..1)), crowded], Receipt::New(vec![])).await;
    assert_eq!(refused.unwrap_err().kind(), io::ErrorKind::QuotaExceeded);
    assert_eq!((all(&site).await, site.receipts().await.unwrap()), (Series::default(), vec![]));

    let done = site.put_whole(&[of(station(), levels(0..600))], Receipt::New(vec![7])).await;
    assert_eq!(done.unwrap().receipt, Some(1));
    let mut request = SeriesRequest::default();
    while !fetch(&site, &centre, &mut request).await.blocks.is_empty() {}
    assert_eq!(all(&centre).await.all(), levels(0..600));

    let imported = site.imported(1).await.unwrap().remove(&station()).unwrap();
    let withdrawn = of(station(), imported.iter().map(Reading::withdrawn).collect());
    assert_eq!(
        site.put_whole(&[withdrawn], Receipt::Changed(1, vec![8])).await.unwrap().changed,
        600
    );
    while !fetch(&site, &centre, &mut request).await.blocks.is_empty() {}
    assert_eq!(all(&centre).await.latest(Element::Level), None);
    assert_eq!(site.receipts().await.unwrap(), [(1, vec![8])]);
}

#[tokio::test]
async fn no_reading_is_passed_over_after_a_start_whose_write_hung_and_was_lost() {
    // The second disk is what remains of the first.
    let folders = [(); 3].map(|()| tempfile::tempdir().unwrap());
    let [hung, remains, other] = folders.each_ref().map(|one| RocksDisk::open(one.path()).unwrap());
    for disk in [&hung, &remains] {
        let site = Store::open(disk.clone(), 1).await.unwrap();
        site.put(&station(), levels(0..1), &LOCAL, Series::add).await.unwrap();
    }
    let (release, held) = std::sync::mpsc::channel::<()>();
    let hang = move |_: io::Result<()>| held.recv().unwrap_or_default();
    hung.write_then(Batch::default(), Box::new(hang)).await.unwrap();
    let position = async || hung.get(Family::Journal, keys::POSITION.into()).await.unwrap();
    let before = position().await;
    let (site, ()) = tokio::join!(Store::open(hung.clone(), 2), async {
        while position().await == before {}
        tokio::time::pause();
        tokio::time::advance(DISK_TIMEOUT).await;
        tokio::time::resume();
    });
    drop(release);
    let (centre, mut request) = (Store::open(other, 3).await.unwrap(), SeriesRequest::default());
    for (site, step) in [(site.unwrap(), 1), (Store::open(remains, 4).await.unwrap(), 2)] {
        site.put(&station(), levels(step..step + 1), &LOCAL, Series::add).await.unwrap();
        fetch(&site, &centre, &mut request).await;
    }
    assert_eq!(all(&centre).await.all(), levels(0..3));
}

#[tokio::test]
async fn a_write_that_lands_after_it_was_given_up_is_kept_and_reaches_the_centre() {
    let give_up = Duration::from_millis(300);
    let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let [disk, other] = folders.each_ref().map(|one| RocksDisk::open(one.path()).unwrap());
    let site = Store::open(disk.clone(), 1).await.unwrap();
    let (centre, mut request) = (Store::open(other, 2).await.unwrap(), SeriesRequest::default());
    let put = async |steps| site.put(&station(), levels(steps), &LOCAL, Series::add).await;
    // Syncs pile up behind one that hangs, until writes wait too.
    let (release, held) = std::sync::mpsc::channel::<()>();
    let hang = move |_: io::Result<()>| held.recv().unwrap_or_default();
    disk.write_then(Batch::default(), Box::new(hang)).await.unwrap();
    while timeout(give_up, disk.write(Batch::default())).await.is_ok() {
        disk.write_then(Batch::default(), Box::new(drop)).await.unwrap();
    }
    for steps in [0..1, 1..2] {
        let _given_up = timeout(give_up, put(steps)).await;
    }
    let _given_up = timeout(give_up, fetch(&site, &centre, &mut request)).await;
    drop(release);
    site.sync().await.unwrap();
    // The station sends again what was not acknowledged.
    put(0..2).await.unwrap();
    fetch(&site, &centre, &mut request).await;
    assert_eq!(all(&centre).await.all(), levels(0..2));
}
