//! Sounds: recordings that come in, texts that are spoken, and how far they are
//! staged. A directory edit is only proposed once everything that it would play
//! was rendered; it refuses an edit whose sounds cannot be made.

use std::collections::{BTreeMap, BTreeSet};

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use weir_model::cluster::Rendering;
use weir_model::cluster::decision::Decision;
use weir_model::directory::{Directory, Keyword, Sound, Source, Voice};
use weir_model::id::{Hash, NodeId};

use super::decision::{Shared, decide};
use super::problem::Problem;
use crate::node::Node;
use crate::sounds::renderings::staged_codecs;
use crate::sounds::{making, renderings};

/// Renderings in one decision.
const RENDERINGS_PER_DECISION_MAX: usize = 64;

/// A recording's bytes, named by their hash; sent before the directory that
/// names it.
pub(crate) async fn upload(
    State(node): Shared,
    Path(sha256): Path<String>,
    body: Bytes,
) -> Result<Json<Uploaded>, Problem> {
    let hash = node
        .sounds
        .library
        .put(body)
        .await
        .map_err(|error| Problem::sound("recording-refused", error.to_string()))?;
    if hash.to_string() != sha256 {
        return Err(Problem::bad_request(format!(
            "内容的哈希是 {hash}，不是 {sha256}；请重新上传 / the content's hash is {hash}, not \
             {sha256}; upload it again"
        )));
    }
    Ok(Json(Uploaded { sha256 }))
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Uploaded {
    pub(crate) sha256: String,
}

/// One sound, and where it lies.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SoundAnswer {
    /// `aud-red`, or a plan and its step.
    pub(crate) name: String,
    pub(crate) text: String,
    /// `natural`, `standard`, or `former`: spoken by an older version, and soon anew. `None` for
    /// recordings.
    #[serde(default)]
    pub(crate) voice: Option<String>,
    /// SHA-256 of the staged file; `None` until it was rendered.
    pub(crate) file: Option<String>,
    pub(crate) ms: Option<u32>,
    pub(crate) bytes: Option<u32>,
    pub(crate) here: bool,
}

impl SoundAnswer {
    /// Whether espeak-ng speaks Chinese in what this node would play.
    pub(super) fn has_standard_voice(&self) -> bool {
        let is_standard = self.voice.as_deref().is_some_and(|one| one != Voice::Natural.word());
        is_standard && renderings::has_chinese(&self.text)
    }
}

/// Every sound, and how many of them each node has said to hold.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SoundsAnswer {
    pub(crate) sounds: Vec<SoundAnswer>,
    /// How many were rendered and lie nowhere any more, as far as is known here.
    pub(crate) lost: usize,
    pub(crate) nodes: BTreeMap<String, NodeSounds>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NodeSounds {
    /// The directory's version that it speaks of.
    pub(crate) directory: u64,
    pub(crate) have: u32,
    pub(crate) of: u32,
}

pub(crate) async fn list(State(node): Shared) -> Json<SoundsAnswer> {
    Json(shown(&node))
}

pub(super) fn shown(node: &Node) -> SoundsAnswer {
    let state = node.consensus.view().borrow().state.clone();
    let here: BTreeSet<Hash> = node.sounds.library.hashes();
    let codecs = staged_codecs(&state.directory);
    let mut sounds = Vec::new();
    for (name, text, sound) in named(&state.directory) {
        let Some(source) = state.directory.source(&sound) else { continue };
        let there = renderings::choices(&state, &source, &codecs);
        let is_here = |one: &&&Rendering| here.contains(&one.file);
        // The next best plays until the best has come.
        let rendering = there.iter().find(is_here).or(there.first()).copied();
        let earlier = node.sounds.earlier.get(source.hash());
        let plays_on = rendering.is_some() && earlier.is_some_and(|file| here.contains(&file));
        sounds.push(SoundAnswer {
            name,
            text,
            voice: rendering
                .and_then(|one| renderings::speaker(&state, &source, one))
                .map(|voice| voice.word().to_owned()),
            file: rendering.map(|one| one.file.to_string()),
            ms: rendering.map(|one| one.ms),
            bytes: rendering.map(|one| one.bytes),
            here: rendering.is_some_and(|one| here.contains(&one.file)) || plays_on,
        });
    }
    // Journals also hold what nodes said that have been removed or replaced since.
    let name = |id: &NodeId| state.members.get(id).map(|member| member.name.to_string());
    let nodes = staged(node).iter().filter_map(|(id, one)| Some((name(id)?, *one))).collect();
    let is_lost = lost(node);
    let lost = |source: &Source| {
        let there = renderings::choices(&state, source, &codecs);
        !there.is_empty() && there.iter().all(&is_lost)
    };
    let lost = state.directory.sources().values().filter(|source| lost(source)).count();
    SoundsAnswer { sounds, lost, nodes }
}

/// Tells whose file lies nowhere any more: not here, nor with whoever made it, nor does another
/// node say that it holds every sound. Loudspeakers would play the siren instead.
fn lost(node: &Node) -> impl Fn(&&Rendering) -> bool {
    let (me, state) = (node.belonging.node(), node.consensus.view().borrow().state.clone());
    let (members, now) = (state.members, state.directory.version);
    let is_other = move |id: &NodeId| *id != me && members.contains_key(id);
    let has_all = |one: &NodeSounds| one.directory == now && one.have >= one.of;
    let elsewhere = staged(node).iter().any(|(id, one)| is_other(id) && has_all(one));
    let here: BTreeSet<Hash> = node.sounds.library.hashes();
    move |one| !elsewhere && !here.contains(&one.file) && !is_other(&one.by)
}

/// What every node last said of its sounds, as far as it was shipped here.
pub(crate) fn staged(node: &Node) -> BTreeMap<NodeId, NodeSounds> {
    let said = node.site.view().borrow().sounds.clone();
    let said = said.into_iter();
    said.map(|(node, (directory, have, of))| (node, NodeSounds { directory, have, of })).collect()
}

fn named(directory: &Directory) -> Vec<(String, String, Sound)> {
    let files = directory
        .audio
        .values()
        .map(|audio| (audio.id.to_string(), audio.text.clone(), Sound::Audio(audio.id.clone())));
    let mut all: Vec<_> = files.collect();
    for plan in directory.plans.values() {
        for step in &plan.steps {
            if let Some(sound @ Sound::Text(text)) = step.kind.sound() {
                all.push((format!("{} {}", plan.id, step.id), text.clone(), sound.clone()));
            }
        }
    }
    all
}

/// Renders what the directory would play and nobody has rendered yet, or whose file is lost,
/// and has it agreed on. Changes nothing when a new sound cannot be made; returns how many lost
/// ones could not.
pub(super) async fn prepare(
    node: &Node,
    headers: &HeaderMap,
    wanted: &Directory,
) -> Result<usize, Problem> {
    let agreed = node.consensus.view().borrow().state.clone();
    let before = agreed.directory.sources();
    let codecs = staged_codecs(wanted);
    // Otherwise some loudspeaker would be silent from now on.
    let needs_another = !codecs.is_subset(&staged_codecs(&agreed.directory));
    let lost = lost(node);
    let serves = |one: &Rendering| renderings::covers(one, &codecs) && !lost(&one);
    let (mut made, mut left) = (Vec::new(), 0);
    let sources = wanted.sources();
    let count = sources.len();
    for (of, source) in sources {
        if renderings::is_spoken(&agreed, &source, Voice::Standard, serves) {
            continue;
        }
        let there = renderings::choices(&agreed, &source, &codecs);
        let is_lost = !there.is_empty() && there.iter().all(&lost);
        let is_recorded = matches!(before.get(&of), Some(Source::Recording { .. }));
        match making::make(&node.sounds, &source, &codecs).await {
            Ok(one) => {
                let voice = (&source, Voice::Standard);
                made.extend(renderings::entries(&agreed, voice, &one, count, serves));
            }
            // Its recording is lost too, or lies elsewhere; or what an older version spoke plays
            // on. That must keep nobody from changing the rest of the directory.
            Err(_) if is_lost || is_recorded && !needs_another => left += usize::from(is_lost),
            Err(_) if there.iter().any(|one| serves(one)) => {}
            Err((what, why)) => {
                // People know a recording by its file.
                let mut files = wanted.audio.values().filter_map(|audio| audio.recording.as_ref());
                let file = files.find(|one| one.sha256.to_string() == what);
                let what = file.map_or(what, |one| one.path.clone());
                let words = format!("“{what}”：{why} / \"{what}\": {why}");
                return Err(Problem::sound("sound-refused", words));
            }
        }
    }
    for some in made.chunks(RENDERINGS_PER_DECISION_MAX) {
        // Not under the request's own key, which is the edit's.
        let mut headers = headers.clone();
        headers.remove("idempotency-key");
        decide(node, &headers, Decision::Stage { renderings: some.to_vec() }).await?;
    }
    Ok(left)
}
