//! Parts in virtual time, and what their facts add up to.

use proptest::prelude::*;
use weir_model::id::{Hash, NodeId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

use super::*;
use crate::sip::sdp::PayloadKind;

const PCMA: Option<PayloadKind> = Some(PayloadKind::Pcma);

fn rtp(ssrc: u32, timestamp: u32) -> Vec<u8> {
    [&[0x80, 8, 0, 0][..], &timestamp.to_be_bytes(), &ssrc.to_be_bytes(), &[0x2a; 160]].concat()
}

/// A packet every 20 ms, by a clock that wraps soon.
fn speak(writer: &mut TrackWriter, party: usize, during: std::ops::Range<u32>) {
    for now_ms in during.step_by(20) {
        writer.packet(now_ms, party, PCMA, &rtp(1, (u32::MAX - 999).wrapping_add(now_ms * 8)));
    }
}

fn gaps(writer: &mut TrackWriter, end_ms: u32) -> Vec<Vec<(u32, u32, GapCause)>> {
    writer.end(end_ms);
    let mut survey = PartSurvey::default();
    survey.read(&writer.take(end_ms));
    assert_eq!(survey.ms(), end_ms);
    let plain = |gaps: Vec<Gap>| gaps.iter().map(|gap| (gap.from_ms, gap.ms, gap.why)).collect();
    survey.gaps().into_iter().map(plain).collect()
}

#[test]
fn entries_are_written_as_they_were_at_first() {
    let mut writer = TrackWriter::new(2);
    writer.packet(258, 1, PCMA, &rtp(1, 0));
    writer.set_held(300, 0, true);
    let voice = [&[1, 1, 0, 0, 1, 2, 0, 172][..], &rtp(1, 0)].concat();
    assert_eq!(writer.take(300), [voice, vec![0, 5, 0, 0, 1, 44, 0, 0]].concat());
}

#[test]
fn a_late_packet_finds_its_place_and_a_new_sender_begins_now() {
    let mut writer = TrackWriter::new(1);
    for (now_ms, ssrc, timestamp) in [(100, 1, 0), (190, 1, 320), (195, 1, 160), (400, 2, 77)] {
        writer.packet(now_ms, 0, PCMA, &rtp(ssrc, timestamp));
    }
    let taken = writer.take(400);
    let places: Vec<u32> = read_track_entries(&taken).map(|entry| entry.at_ms).collect();
    assert_eq!(places, [100, 140, 120, 400]);
}

#[test]
fn gaps_are_stated_with_their_cause() {
    let mut writer = TrackWriter::new(2);
    speak(&mut writer, 0, 0..1_000);
    speak(&mut writer, 0, 3_000..4_000);
    writer.set_held(4_000, 0, true);
    speak(&mut writer, 0, 4_000..6_000);
    writer.set_held(6_000, 0, false);
    speak(&mut writer, 0, 6_000..7_000);
    // The other one says that it is quiet.
    speak(&mut writer, 1, 0..500);
    writer.packet(500, 1, None, &rtp(1, 0));
    let first = vec![(1_000, 2_000, GapCause::NoSound), (4_000, 2_000, GapCause::Held)];
    assert_eq!(gaps(&mut writer, 7_000), [first, vec![]]);
}

#[test]
fn what_the_disk_did_not_take_is_a_gap() {
    let (mut writer, mut survey) = (TrackWriter::new(1), PartSurvey::default());
    speak(&mut writer, 0, 0..500);
    survey.read(&writer.take(500));
    speak(&mut writer, 0, 500..1_000);
    drop(writer.take(1_000));
    writer.note_loss(1_000);
    speak(&mut writer, 0, 1_000..1_500);
    survey.read(&writer.take(1_500));
    assert_eq!(survey.gaps()[0], [Gap { from_ms: 500, ms: 500, why: GapCause::NotRecorded }]);
}

#[test]
fn sound_lacks_when_one_was_never_heard_or_nobody_is_any_more() {
    let mut writer = TrackWriter::new(2);
    speak(&mut writer, 0, 0..3_000);
    assert!(!writer.lacks_sound(1_000, true) && writer.lacks_sound(1_300, false));
    speak(&mut writer, 1, 1_300..1_400);
    assert!(!writer.lacks_sound(3_000, true), "one of them only listens");
    assert!(writer.lacks_sound(4_300, true) && !writer.lacks_sound(4_300, false));
    writer.set_held(4_300, 0, true);
    assert!(!writer.lacks_sound(9_000, true));
}

fn entry(site: &str, event: RecordingEvent, texts: Vec<String>) -> RecordEntry<RecordingEvent> {
    let (site, at) = (site.parse().unwrap(), WallMs(0));
    RecordEntry { node: NodeId(1), site, at, who: None, event, texts }
}

fn part(site: &str, part: u32, began: u64, ms: u32, who: &str) -> [RecordEntry<RecordingEvent>; 2] {
    let (began, who) = (WallMs(began), PartyText { number: who.into(), name: "Li".into() });
    let copy_to = Some("N1".parse().unwrap());
    let saved =
        SavedPart { sha256: Hash([0; 32]), bytes: 1, ms, is_wide: false, gaps: vec![], copy_to };
    [
        entry(
            site,
            RecordingEvent::Begun { part, began, is_whisper: false, joined_by: None },
            begun_texts("5101", "1001", &[who]),
        ),
        entry(site, RecordingEvent::Saved { part, began, saved }, Vec::new()),
    ]
}

fn sum(entries: impl IntoIterator<Item = RecordEntry<RecordingEvent>>) -> Recording {
    let mut recording = Recording::default();
    entries.into_iter().for_each(|entry| recording.fold(entry));
    recording
}

#[test]
fn parts_of_two_sites_and_two_lives_are_one_recording_in_any_order() {
    let parts = [
        part("HQ", 1, 10_000, 9_000, "1001"),
        part("R3", 2, 10_300, 3_000, "5101"),
        part("R3", 3, 14_000, 5_300, "5101"),
    ];
    let recording = sum(parts.concat());
    assert_eq!(recording, sum(parts.concat().into_iter().rev()));
    assert_eq!(recording.ms(), 9_300);
    let parties = recording.parties();
    assert_eq!((&*parties[0].who.number, &*parties[1].who.number), ("5101", "1001"));
    assert_eq!(parties[0].gaps, [Gap { from_ms: 3_300, ms: 700, why: GapCause::NotRecorded }]);
    assert!(recording.mentions("li") && recording.mentions("510") && !recording.mentions("5102"));
}

#[test]
fn the_time_that_a_supervisor_only_listens_is_no_gap() {
    let mut barges_in = part("R3", 2, 11_000, 2_000, "5109");
    barges_in[0].texts[1] = "*335101".into();
    let takes_over = part("R3", 3, 19_000, 4_000, "5109");
    let recording = sum([part("R3", 1, 10_000, 9_000, "5101"), barges_in, takes_over].concat());
    let gaps: Vec<usize> = recording.parties().iter().map(|party| party.gaps.len()).collect();
    assert_eq!(gaps, [0, 0]);
}

#[test]
fn the_time_that_a_member_was_away_from_a_conference_is_no_gap_but_a_restart_is() {
    let joins = |number, began, who, joined_by| {
        let mut entries = part("R3", number, began, 1_000, who);
        let began = WallMs(began);
        entries[0].event =
            RecordingEvent::Begun { part: number, began, is_whisper: false, joined_by };
        entries
    };
    let [telephone, browser] = [JoinedBy::Telephone, JoinedBy::Browser].map(Some);
    let parts = [
        joins(1, 0, "5101", telephone),
        joins(2, 1_000, "li", browser),
        joins(3, 4_000, "li", browser),
        joins(4, 7_000, "5101", telephone),
        joins(5, 9_000, "5101", None),
    ];
    let [by_telephone, by_browser] = <[_; 2]>::try_from(sum(parts.concat()).parties()).unwrap();
    assert_eq!(by_telephone.gaps, [Gap { from_ms: 8_000, ms: 1_000, why: GapCause::NotRecorded }]);
    assert!(by_browser.gaps.is_empty() && by_browser.is_browser && !by_telephone.is_browser);
}

#[test]
fn it_is_open_until_it_is_copied_and_lies_where_nobody_has_removed_it() {
    let mut recording = sum(part("R3", 1, 0, 1_000, "5101"));
    assert!(recording.is_open());
    recording.fold(entry("N1", RecordingEvent::Copied { part: 1 }, Vec::new()));
    let removed = RecordingEvent::Removed { part: 1, why: RemovalCause::Room };
    recording.fold(entry("R3", removed, Vec::new()));
    let holders = recording.holders(recording.parts().next().unwrap());
    assert_eq!((recording.is_open(), holders), (false, vec![("N1".parse().unwrap(), NodeId(1))]));
}

proptest! {
    #[test]
    fn any_bytes_are_read_without_a_panic_and_gaps_lie_within_the_part(
        entries in prop::collection::vec((0..3_u8, 0..9_u8, any::<u32>(), any::<Vec<u8>>()), 0..60),
        rest in any::<Vec<u8>>(),
    ) {
        let mut bytes = Vec::new();
        for (party, content, at_ms, packet) in entries {
            let len = u16::try_from(packet.len()).unwrap();
            bytes.extend([party, content].into_iter().chain(at_ms.to_be_bytes()));
            bytes.extend(len.to_be_bytes());
            bytes.extend(packet);
        }
        let mut survey = PartSurvey::default();
        survey.read(&[bytes, rest].concat());
        for gap in survey.gaps().concat() {
            prop_assert!(u64::from(gap.from_ms) + u64::from(gap.ms) <= u64::from(survey.ms()));
        }
    }
}
