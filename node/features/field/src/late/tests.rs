//! The recordings last three seconds, at ten pictures a second. Three are from Chromium's
//! MediaRecorder. The fourth is from ffmpeg, and has the codecs and container of Safari.

use std::sync::atomic::{AtomicBool, Ordering};

use proptest::prelude::*;
use serde_json::{Value, json};
use weir_footage::feature::FootageFeature;
use weir_media_rules::camera::{Mp4Muxer, SourceUnit};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};
use weir_model::id::{RecordId, WallMs};
use weir_video::camera::{CameraWorkers, WorkerProgram};

use super::*;
use crate::tests::Bench;

const MATROSKA: &[u8] = include_bytes!("recordings/chromium-h264.mkv");
const FILES: [(&[u8], UnitCodec, UnitCodec); 4] = [
    (MATROSKA, UnitCodec::H264, UnitCodec::Opus),
    (include_bytes!("recordings/chromium-vp8.webm"), UnitCodec::Vp8, UnitCodec::Opus),
    (include_bytes!("recordings/chromium-opus.mp4"), UnitCodec::H264, UnitCodec::Opus),
    (include_bytes!("recordings/ffmpeg-aac.mp4"), UnitCodec::H264, UnitCodec::Aac),
];

/// The holder of a link that was issued half a minute ago, and lasts a minute.
struct Mobile {
    late: Arc<LateRecordings>,
    id: String,
    token: String,
    issued_ms: u64,
    bench: Bench,
}

impl Mobile {
    fn start() -> Self {
        Self::at(Bench::start_with(&[FootageFeature::RECORDS]))
    }

    fn at(mut bench: Bench) -> Self {
        let (core, tasks) = (bench.rig.core.clone(), &bench.rig.tasks);
        let program = std::env::current_exe().unwrap().with_file_name("../examples/media-worker");
        assert!(program.exists(), "cargo build --profile weir --examples");
        let converter = WorkerProgram {
            program,
            args: Vec::new(),
            folder: core.config.data.clone(),
            memory_mib: Some(1_024),
            answers_within: Duration::from_secs(60),
        };
        let workers = CameraWorkers { unpacker: converter.clone(), converter };
        let sources = Sources::new(workers, 0, Arc::new(|_| None), &tasks.tracker, &tasks.stop);
        let footage = Arc::new(Footage::new(&core, bench.units.video.clone()));
        let late = Arc::new(LateRecordings::new(&bench.units.links, &footage, &sources));
        bench.rig.serve::<FootageFeature>(footage);
        bench.rig.serve::<LateFeature>(late.clone());
        let ((id, token), issued_ms) = (bench.issue(json!({ "minutes": 1 })), wall().0);
        bench.rig.advance(Duration::from_secs(30));
        Self { late, id, token, issued_ms, bench }
    }

    fn put(&self, at_ms: u64, file: &[u8], piece: Range<usize>) -> (u16, Value) {
        let (began_ms, offset, total) = (self.issued_ms + at_ms, piece.start, file.len());
        let path = format!("recordings/{began_ms}?offset={offset}&total_bytes={total}");
        self.bench.guest("PUT", &path, &self.token, "video/webm", file[piece].to_vec())
    }

    fn deliver(&self, at_ms: u64, file: &[u8]) {
        let (status, answer) = self.put(at_ms, file, 0..file.len());
        assert_eq!((status, &answer["is_stored"]), (200, &json!(true)), "{answer}");
    }

    /// In whole seconds since the link was issued.
    fn gaps(&self, from_s: u64, until_s: u64) -> Vec<[u64; 2]> {
        let [from_ms, until_ms] = [from_s, until_s].map(|s| self.issued_ms + s * 1_000);
        let path = format!("gaps?from_ms={from_ms}&until_ms={until_ms}");
        let (status, answer) = self.bench.guest("GET", &path, &self.token, "text/plain", "");
        assert_eq!(status, 200, "{answer}");
        let second = |ms: &Value| (ms.as_u64().unwrap() - self.issued_ms + 500) / 1_000;
        let gaps = answer["gaps"].as_array().unwrap().iter();
        gaps.map(|gap| [second(&gap["from_ms"]), second(&gap["until_ms"])]).collect()
    }

    fn used_bytes(&self) -> u64 {
        let (id, from_ms, until_ms) = (&self.id, self.issued_ms, self.issued_ms + 1);
        let path =
            format!("/api/v1/footage/field-{id}?site=HQ&from_ms={from_ms}&until_ms={until_ms}");
        self.bench.rig.person("dispatcher").get(&path).unwrap()["used_bytes"].as_u64().unwrap()
    }
}

#[test]
fn what_browsers_record_is_taken_apart_also_when_its_end_is_cut_off() {
    let mobile = Mobile::start();
    let demux = |file| mobile.bench.rig.block_on(mobile.late.sources.demux(file)).unwrap();
    for (file, picture, sound) in FILES {
        let (sounds, pictures): (Vec<_>, Vec<_>) =
            demux(file).into_iter().partition(|unit| unit.kind == UnitKind::Sound);
        assert_eq!((pictures.len(), pictures[0].kind), (30, UnitKind::Key));
        assert!((2_800..3_000).contains(&(pictures[29].at_ns / 1_000_000)));
        for unit in &pictures {
            let is_self_contained = match picture {
                UnitCodec::Vp8 => unit.bytes[3..6] == [0x9d, 0x01, 0x2a],
                _ => unit.bytes.starts_with(&[0, 0, 0, 1, 0x67]),
            };
            assert_eq!((unit.codec, is_self_contained), (picture, unit.kind == UnitKind::Key));
        }
        assert!(sounds.len() >= 49 && sounds.iter().all(|unit| unit.codec == sound));
        assert!(sound != UnitCodec::Aac || sounds[0].bytes.starts_with(&[0xff, 0xf1]));
        let cut = demux(&file[..9_000]);
        let cut = cut.iter().filter(|unit| unit.kind != UnitKind::Sound);
        assert!((10..25).contains(&cut.count()));
    }
}

#[test]
fn what_safari_records_on_its_side_is_turned_upright_with_its_sound() {
    let (mobile, mut file) = (Mobile::start(), FILES[3].0.to_vec());
    let behind =
        |file: &[u8], name: &[u8]| file.windows(4).position(|four| four == name).unwrap() + 4;
    let look = |file: &[u8]| {
        let units = mobile.bench.rig.block_on(mobile.late.sources.demux(file)).unwrap();
        let (sounds, pictures): (Vec<_>, Vec<_>) =
            units.into_iter().partition(|unit| unit.kind == UnitKind::Sound);
        let SourceUnit { kind, codec, is_reordered, bytes, .. } = pictures[0].clone();
        let key = VideoUnit { kind, codec, at_ms: 0, is_reordered, bytes };
        let mp4 = Mp4Muxer::default().unit(&key, false).unwrap().bytes;
        let size = mp4[behind(&mp4, b"avc1") + 24..][..4].to_vec();
        (size, Vec::from_iter(pictures.iter().map(|one| one.at_ns / 1_000_000)), sounds)
    };
    let (mut size, times, sounds) = look(&file);
    // The matrix of a quarter turn (ISO/IEC 14496-12 §8.3.2).
    let matrix = [0, 0x1_0000, 0, -0x1_0000, 0_i32].map(i32::to_be_bytes).concat();
    let at = behind(&file, b"tkhd") + 40;
    file[at..][..matrix.len()].copy_from_slice(&matrix);
    assert_ne!(size[..2], size[2..]);
    size.rotate_left(2);
    assert_eq!(look(&file), (size, times, sounds));
}

#[test]
fn pieces_fill_a_gap_once_and_a_damaged_recording_ends_only_itself() {
    let mobile = Mobile::start();
    let received = |piece| mobile.put(5_000, MATROSKA, piece).1["received_bytes"].clone();
    assert_eq!([0..4_000, 0..4_000, 8_000..9_000].map(received), [4_000; 3]);
    assert_eq!(mobile.gaps(1, 20), [[1, 20]]);
    assert_eq!(mobile.put(5_000, MATROSKA, 4_000..MATROSKA.len()).1["is_stored"], true);
    assert_eq!(mobile.gaps(1, 20), [[1, 5], [8, 20]]);

    let noise = [&MATROSKA[..40], &[0x55; 5_000]].concat();
    for file in [&[][..], b"<html>", &MATROSKA[..100], &noise, &FILES[2].0[..600]] {
        let (status, answer) = mobile.put(7_000, file, 0..file.len());
        assert_eq!((status, &answer["type"]), (422, &json!("urn:weir:problem:recording-damaged")));
    }
    mobile.deliver(7_000, FILES[1].0);
    assert_eq!(mobile.gaps(1, 20), [[1, 5], [10, 20]]);

    let used_bytes = mobile.used_bytes();
    mobile.deliver(5_000, MATROSKA);
    assert!(used_bytes > 20_000 && mobile.used_bytes() < used_bytes + 2_000);
}

#[test]
fn a_link_that_has_run_out_delivers_only_its_own_time_and_a_revoked_one_nothing() {
    let mobile = Mobile::start();
    mobile.bench.rig.advance(Duration::from_secs(90));
    mobile.deliver(70_000, MATROSKA);
    assert_eq!((mobile.gaps(40, 100), mobile.used_bytes()), (vec![[40, 60]], 0));
    mobile.deliver(50_000, MATROSKA);
    assert_eq!(mobile.gaps(40, 100), [[40, 50], [53, 60]]);

    let (id, token) = mobile.bench.issue(json!({}));
    mobile.bench.rig.person("dispatcher").delete(&format!("/api/v1/field-links/{id}")).unwrap();
    let revoked = Mobile { token, ..mobile };
    assert_eq!(revoked.put(120_000, MATROSKA, 0..100).0, 401);
}

#[test]
fn a_clock_that_was_set_back_makes_no_mobile_delete_its_recordings() {
    let mobile = Mobile::start();
    assert_eq!(mobile.put(45_000, MATROSKA, 0..MATROSKA.len()).0, 503);
    mobile.bench.rig.advance(Duration::from_secs(25));
    mobile.deliver(45_000, MATROSKA);
    assert_eq!(mobile.gaps(40, 50), [[40, 45], [48, 50]]);
    assert_eq!(open_time(900..1_200, 0..480, 500), Some(200..480));
}

#[test]
fn a_node_that_stands_by_takes_nothing_and_the_mobile_delivers_when_it_serves() {
    let serves = Arc::new(AtomicBool::new(true));
    let asked = serves.clone();
    let holds = Arc::new(move || asked.load(Ordering::Relaxed));
    let mobile = Mobile::at(Bench::in_pair("", &[FootageFeature::RECORDS], Some(holds)));
    serves.store(false, Ordering::Relaxed);
    let gaps =
        mobile.bench.guest("GET", "gaps?from_ms=0&until_ms=9", &mobile.token, "text/plain", "");
    let upload = mobile.put(5_000, MATROSKA, 0..MATROSKA.len());
    assert_eq!((gaps.0, upload.0, mobile.used_bytes()), (503, 503, 0));
    serves.store(true, Ordering::Relaxed);
    mobile.deliver(5_000, MATROSKA);
    assert_eq!(mobile.gaps(1, 20), [[1, 5], [8, 20]]);
}

#[test]
fn neither_one_link_nor_many_take_more_than_their_share() {
    let (mut inbox, whole) = (Inbox::default(), vec![0; RECORDING_MAX_BYTES]);
    let name =
        |link, total_bytes| RecordingName { link: RecordId([link; 16]), began_ms: 0, total_bytes };
    let put = |inbox: &mut Inbox, now_ms, name, bytes| {
        inbox.put(WallMs(now_ms), RecordingPiece { name, issued: WallMs(0), offset: 0, bytes })
    };
    let largest = |link| name(link, whole.len());
    assert_eq!(put(&mut inbox, 0, name(0, whole.len() + 1), &[]), Err(InboxRefusal::TooLarge));
    assert_eq!(put(&mut inbox, 0, name(0, 9), &whole[..10]), Err(InboxRefusal::Misplaced));
    for _ in 0..2 {
        assert_eq!(put(&mut inbox, 0, largest(0), &whole), Ok(whole.len()));
        assert!(inbox.take(largest(0)).is_some());
    }
    assert_eq!(put(&mut inbox, 10_000, largest(0), &whole), Err(InboxRefusal::OverAllowance));
    for link in 0..16 {
        assert_eq!(put(&mut inbox, 20_000, largest(link), &whole[..1]), Ok(1));
    }
    assert_eq!(inbox.take(largest(0)), None);
    assert_eq!(put(&mut inbox, 20_000, largest(16), &whole[..1]), Err(InboxRefusal::Full));
    assert_eq!(put(&mut inbox, 140_000, largest(16), &whole[..1]), Ok(1));
}

proptest! {
    #[test]
    fn a_gap_is_covered_from_a_key_frame_on_with_little_else(
        key_interval in 1..40_u64,
        from_ms in 0..9_900_u64,
        gap_ms in 1..10_000_u64,
    ) {
        let unit = |kind, codec, ms: u64| SourceUnit {
            kind, codec, at_ns: (ms + 777) * 1_000_000, is_reordered: false, bytes: vec![1],
        };
        let kind = |nth| if nth % key_interval == 0 { UnitKind::Key } else { UnitKind::Delta };
        let pictures = (0..100).map(|nth| unit(kind(nth), UnitCodec::H264, nth * 100));
        let sounds = (0..500).map(|nth| unit(UnitKind::Sound, UnitCodec::Opus, nth * 20));
        let recording = TimedRecording::new(50_000, pictures.chain(sounds).collect());
        let gap = 50_000 + from_ms..50_000 + from_ms + gap_ms;
        let frames = recording.filling(std::slice::from_ref(&gap));
        let (first, last) = (frames[0].at_ms as u64, frames[frames.len() - 1].at_ms as u64);
        prop_assert!(frames[0].kind == UnitKind::Key && frames.is_sorted_by_key(|one| one.at_ms));
        prop_assert!(first <= gap.start && gap.start - first < key_interval * 100);
        prop_assert!(last >= gap.end.min(59_900) && last < gap.end + key_interval * 100);
        let sounds = frames.iter().filter(|frame| frame.kind == UnitKind::Sound).count() as u64;
        prop_assert_eq!(frames.len() as u64 - sounds, (last - first) / 100 + 1);
        prop_assert!(sounds >= (last - first) / 20);
    }
}
