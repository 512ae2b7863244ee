//! The check of an exported recording: its parts, sound and description against the facts in it,
//! and those facts against journals.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

use serde::Serialize;
use serde_json::Value;
use weir_consensus::blob::BlobReader;
use weir_core::{journal_file, local_time};
use weir_media::recording::{Recording, RecordingEvent, RecordingPart};
use weir_model::id::{Hash, NodeId, RecordId};
use weir_model::journal::{Fact, FactBody, FactId};
use weir_model::record::{RecordEntry, RecordState};
use weir_model::{codec, text};

use super::export::{FACTS, MANIFEST, SOUND, manifest, part_name};
use super::playback::{Playback, layouts};

/// Largest description, and largest file of facts, in an archive.
const TEXT_MAX_BYTES: u64 = 64 << 20;
const FILES_MAX: usize = 1_024;
/// Another build of libopus rounds differently.
const OPUS_TOLERANCE: u16 = 64;

/// One thing that is wrong with an exported file.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ExportFault {
    #[error("{}", text!(
        "不是 weir 导出的录音，或文件不完整（{error}）；请重新导出",
        "this is no recording that weir has exported, or it is cut short ({error}); export it \
         again",
        error = .0
    ))]
    Unreadable(#[from] io::Error),
    #[error("{}", text!(
        "文件中缺少 {what}；请重新导出",
        "{what} is missing from the file; export it again",
        what = .0
    ))]
    Missing(String),
    #[error("{}", text!(
        "{what} 被改动：从第 {number} 字节、第 {other_number} 秒起不符",
        "{what} was changed: it differs from byte {number} on, after {other_number} s",
        what = .0,
        number = .1,
        other_number = .2
    ))]
    Changed(String, u64, u64),
    #[error("{}", text!(
        "{FACTS} 被改动：第 {number} 条事实不符",
        "{FACTS} was changed: fact {number} does not fit",
        number = .0
    ))]
    FactChanged(usize),
    #[error("{}", text!(
        "缺少片段 {what}；请在通话结束、各站点可达后重新导出",
        "the part {what} was left out; export again once the call has ended and its sites are in \
         reach",
        what = .0
    ))]
    PartLeftOut(String),
    #[error("{}", text!(
        "{MANIFEST} 被改动：{place} 写着 {found}，事实为 {true_value}",
        "{MANIFEST} was changed: {place} says {found}, the facts say {true_value}"
    ))]
    Differs { place: String, found: Value, true_value: Value },
    #[error("{}", text!(
        "所给日志中没有事实 {what}；若已给出该节点的日志，则它不是当时记下的",
        "no journal that was given holds the fact {what}; if that node's was given, this is not \
         what was written then",
        what = .0
    ))]
    NotInJournal(String),
    #[error("{}", text!(
        "文件中少了日志里的事实 {what}",
        "the journal's fact {what} was left out",
        what = .0
    ))]
    FactLeftOut(String),
}

/// What the check has found.
#[derive(Debug, Default, Serialize)]
pub(crate) struct ExportCheck {
    pub(crate) parts: Vec<Hash>,
    /// Whether it was compared with journals.
    pub(crate) in_journal: bool,
    /// Parts that retention had removed before the export.
    pub(crate) removed: Vec<String>,
    /// Notes in the journals that were written after the export.
    pub(crate) later: Vec<String>,
    #[serde(skip)]
    pub(crate) faults: Vec<ExportFault>,
}

/// A fact of a recording, with its bytes.
struct RecordingFact<'b> {
    fact: Fact,
    record: RecordId,
    /// `None`: only a later version knows it.
    entry: Option<RecordEntry<RecordingEvent>>,
    bytes: &'b [u8],
}

impl<'b> RecordingFact<'b> {
    fn read(bytes: &'b [u8]) -> Option<Self> {
        let fact: Fact = codec::decode(bytes).ok()?;
        let FactBody::Record(event) = &fact.body else { return None };
        let record = (event.record_kind() == Recording::KIND).then_some(event.record)?;
        Some(Self { record, entry: RecordEntry::read::<Recording>(&fact), fact, bytes })
    }

    fn event(&self) -> Option<&RecordingEvent> {
        self.entry.as_ref().map(|entry| &entry.event)
    }

    /// Whether it says what was recorded or noted.
    fn is_content(&self) -> bool {
        use RecordingEvent::{Begun, Noted, Saved};
        matches!(self.event(), Some(Begun { .. } | Saved { .. } | Noted))
    }

    fn named(&self) -> String {
        let Fact { id, site, at, body, .. } = &self.fact;
        let FactBody::Record(event) = body else { return id.to_string() };
        format!("{id} ({}, {site}, {}) {:?}", event.kind, local_time::shown(at.0), event.texts)
    }
}

fn part_named(part: &RecordingPart) -> String {
    let numbers: Vec<&str> = part.parties.iter().map(|party| party.number.as_str()).collect();
    let hash = part.saved.as_ref().map_or("–".into(), |saved| saved.sha256.to_string());
    format!("{hash} ({}, {}, {})", part.site, local_time::shown(part.began.0), numbers.join(" "))
}

/// Where each file lies in the archive.
fn places(file: &File) -> io::Result<BTreeMap<String, (u64, u64)>> {
    let (mut archive, mut places) = (tar::Archive::new(file), BTreeMap::new());
    for entry in archive.entries_with_seek()?.take(FILES_MAX) {
        let entry = entry?;
        let path = entry.path()?;
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        places.insert(name, (entry.raw_file_position(), entry.size()));
    }
    Ok(places)
}

/// `journals`: the records of journals that have verified, by the node that wrote them.
pub(crate) fn verify(
    path: &Path,
    journals: &[(NodeId, Vec<Vec<u8>>)],
) -> Result<ExportCheck, ExportFault> {
    let file = File::open(path)?;
    let places = places(&file)?;
    let place = |name: &str| places.get(name).copied().ok_or(ExportFault::Missing(name.into()));
    let text = |name: &str| {
        let (start, bytes) = place(name)?;
        let mut text = vec![0; usize::try_from(bytes.min(TEXT_MAX_BYTES)).unwrap_or_default()];
        file.read_exact_at(&mut text, start)?;
        Ok::<_, ExportFault>(text)
    };
    let records = journal_file::read(&text(FACTS)?).map_err(io::Error::other)?;
    let (id, facts) = read_facts(&records)?;
    let recording = Recording::of(&facts.iter().map(|one| one.fact.clone()).collect::<Vec<_>>());
    let (mut check, mut parts) = (ExportCheck::default(), Vec::new());
    for (_, layout) in layouts(id, &recording) {
        let name = part_name(layout.sha256);
        let Ok((start, bytes)) = place(&name) else { continue };
        let reader = BlobReader::new(file.try_clone()?, start, bytes)?;
        if let Some(damage) = reader.damage(layout.sha256)? {
            let seconds = (damage.after_ms / 1_000).into();
            return Err(ExportFault::Changed(name, damage.offset, seconds));
        }
        check.parts.push(layout.sha256);
        parts.push((layout, reader));
    }
    if parts.is_empty() {
        return Err(ExportFault::Missing("*.part".into()));
    }
    check.find_left_out(&recording);
    let playback = Playback::new(parts, recording.ms());
    check.faults.extend(compare_sound(&playback, &file, place(SOUND)?).err());
    let found = serde_json::from_slice(&text(MANIFEST)?).map_err(io::Error::from)?;
    check.compare("", &found, &manifest(id, &recording, &playback));
    if !journals.is_empty() {
        check.compare_with_journals(journals, id, &facts);
    }
    Ok(check)
}

/// All are of one recording, and none comes twice. A changed text does not decode.
fn read_facts(records: &[Vec<u8>]) -> Result<(RecordId, Vec<RecordingFact<'_>>), ExportFault> {
    let (mut facts, mut seen) = (Vec::<RecordingFact<'_>>::new(), BTreeSet::new());
    for (nth, bytes) in (1..).zip(records) {
        let fact = RecordingFact::read(bytes).filter(|one| {
            facts.first().is_none_or(|first| first.record == one.record) && seen.insert(one.fact.id)
        });
        facts.push(fact.ok_or(ExportFault::FactChanged(nth))?);
    }
    Ok((facts.first().ok_or(ExportFault::FactChanged(1))?.record, facts))
}

impl ExportCheck {
    fn find_left_out(&mut self, recording: &Recording) {
        for part in recording.parts() {
            match &part.saved {
                Some(saved) if saved.bytes == 0 || self.parts.contains(&saved.sha256) => {}
                Some(_) if recording.holders(part).is_empty() => {
                    self.removed.push(part_named(part))
                }
                _ => self.faults.push(ExportFault::PartLeftOut(part_named(part))),
            }
        }
    }

    /// `place`: a JSON pointer (RFC 6901).
    fn compare(&mut self, place: &str, found: &Value, true_value: &Value) {
        match (found, true_value) {
            (Value::Object(one), Value::Object(other)) => {
                for key in one.keys().chain(other.keys()).collect::<BTreeSet<_>>() {
                    self.compare(&format!("{place}/{key}"), &found[key], &true_value[key]);
                }
            }
            (Value::Array(one), Value::Array(other)) => {
                for nth in 0..one.len().max(other.len()) {
                    self.compare(&format!("{place}/{nth}"), &found[nth], &true_value[nth]);
                }
            }
            _ if found == true_value => {}
            _ => {
                let (place, found, true_value) = (place.into(), found.clone(), true_value.clone());
                self.faults.push(ExportFault::Differs { place, found, true_value });
            }
        }
    }

    fn compare_with_journals(
        &mut self,
        journals: &[(NodeId, Vec<Vec<u8>>)],
        id: RecordId,
        facts: &[RecordingFact<'_>],
    ) {
        self.in_journal = true;
        let written = journals.iter().flat_map(|(_, records)| records);
        let written = written.filter_map(|bytes| RecordingFact::read(bytes));
        let mut written: BTreeMap<FactId, _> =
            written.filter(|one| one.record == id).map(|one| (one.fact.id, one)).collect();
        for one in facts {
            // Texts may have been erased from the journal since, but not from the export alone.
            let is_there = written.remove(&one.fact.id).is_some_and(|there| {
                Fact::hash_of(there.bytes) == Fact::hash_of(one.bytes)
                    && there.bytes.len() <= one.bytes.len()
            });
            // A removal excuses a missing part, so it needs proof too.
            let needs_proof = one.is_content()
                || matches!(one.event(), Some(RecordingEvent::Removed { .. }))
                || journals.iter().any(|(node, _)| *node == one.fact.id.node);
            if needs_proof && !is_there {
                self.faults.push(ExportFault::NotInJournal(one.named()));
            }
        }
        // The export was made after all facts in it, and no earlier than the next one noted.
        let export = Some(&RecordingEvent::Listened { exported: true });
        let noted = written.values().filter(|one| one.event() == export).map(|one| one.fact.at);
        let exported = facts.iter().map(|one| one.fact.at).max().max(noted.min());
        for one in written.values().filter(|one| one.is_content()) {
            match one.event() == Some(&RecordingEvent::Noted) && Some(one.fact.at) > exported {
                true => self.later.push(one.named()),
                false => self.faults.push(ExportFault::FactLeftOut(one.named())),
            }
        }
    }
}

fn compare_sound(
    playback: &Playback,
    file: &File,
    (start, bytes): (u64, u64),
) -> Result<(), ExportFault> {
    let changed = |offset: u64| {
        let seconds = playback.ms * (offset / 1_000) / playback.bytes().max(1);
        ExportFault::Changed(SOUND.into(), offset, seconds)
    };
    if bytes != playback.bytes() {
        return Err(changed(bytes.min(playback.bytes())));
    }
    let is_wide = playback.parts.iter().any(|(part, _)| part.is_wide);
    let mut offset = 0;
    while offset < bytes {
        let made = playback.read(offset)?;
        let mut found = vec![0; made.len()];
        file.read_exact_at(&mut found, start + offset)?;
        let tolerance = if is_wide && offset > 0 { OPUS_TOLERANCE } else { 0 };
        let mut pairs = made.as_chunks::<2>().0.iter().zip(found.as_chunks::<2>().0);
        let differs = |(a, b): (&[u8; 2], &[u8; 2])| {
            i16::from_le_bytes(*a).abs_diff(i16::from_le_bytes(*b)) > tolerance
        };
        if let Some(sample) = pairs.position(differs) {
            return Err(changed(offset + 2 * sample as u64));
        }
        offset += made.len() as u64;
    }
    Ok(())
}
