//! Speaks again, by itself, what the cluster's texts were spoken by: an older version's voice, or
//! the standard one where this node has a natural one. What is there plays until the new one has
//! arrived. It refuses to hurry: nodes take turns, and one text follows the other.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use weir_consensus::ProposalRequest;
use weir_media::audio::{NaturalVoice, speak};
use weir_model::cluster::decision::{Author, Decision, MemberRole};
use weir_model::cluster::{Rendering, State};
use weir_model::directory::{Lang, Source, Voice};
use weir_model::id::{Hash, NodeId};
use weir_model::text;

use super::renderings::{self, staged_codecs};
use super::{Sounds, making};
use crate::clock_and_random;
use crate::consensus::Consensus;
use crate::wakeup::Wakeup;

/// Between two looks whether anything is to be spoken again.
const VOICE_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// For so long nobody was seen at work before the next node takes its turn.
const VOICE_TAKEOVER_TIMEOUT: Duration = Duration::from_secs(30);
/// Before a text that failed is tried again.
const VOICE_RETRY_DELAY: Duration = Duration::from_secs(600);
const VOICE_PROPOSAL_TIMEOUT: Duration = Duration::from_secs(20);
/// What the natural voice says first, so that a wrong setting is known at once.
const TRIAL: &str = "语音测试";

/// Until the node stops.
pub async fn follow(
    sounds: Arc<Sounds>,
    consensus: Consensus,
    natural: Option<NaturalVoice>,
    stop: CancellationToken,
) {
    if let Some(voice) = &natural {
        let said = stop.run_until_cancelled(speak(voice, TRIAL, Lang::ZhCn)).await;
        let Some(said) = said else { return };
        sounds.voice.set(said.err().map(|error| error.to_string()));
    }
    let natural = natural.as_ref();
    let (mut left, mut idle) = (usize::MAX, Duration::ZERO);
    let mut wakeup = Wakeup::new(VOICE_CHECK_INTERVAL).on(consensus.view());
    let mut pause = None;
    // A text that the voice cannot speak must not hold up the others.
    let mut failed: BTreeMap<Hash, Instant> = BTreeMap::new();
    while let Some(waited) = stop.run_until_cancelled(wait(&mut wakeup, pause.take())).await {
        let agreed = consensus.view().borrow().state.clone();
        let Some(turn) = turn(&agreed, sounds.me, natural.is_some()) else { continue };
        let wanted = wanted(&agreed, natural);
        idle = if wanted.len() < left { Duration::ZERO } else { idle + waited };
        left = wanted.len();
        // This node's turn, or a retry, comes with time.
        pause = (left > 0).then_some(VOICE_CHECK_INTERVAL);
        failed.retain(|of, at| wanted.contains_key(of) && at.elapsed() < VOICE_RETRY_DELAY);
        let first = wanted.into_iter().find(|(of, _)| !failed.contains_key(of));
        let Some((of, (source, voice))) = first.filter(|_| idle >= turn) else { continue };
        let made = speak_again(&sounds, &agreed, &source, voice, natural);
        let Some(made) = stop.run_until_cancelled(made).await else { return };
        let staged = match (made, voice) {
            (Ok(made), _) => {
                if voice == Voice::Natural && failed.is_empty() {
                    sounds.voice.set(None);
                }
                let staged = stage(&sounds, &consensus, &agreed, &source, voice, &made);
                let Some(staged) = stop.run_until_cancelled(staged).await else { return };
                staged
            }
            (Err(error), Voice::Natural) => {
                sounds.voice.set(Some(format!("{error:#}")));
                failed.insert(of, Instant::now());
                continue;
            }
            (Err(error), _) => Err(error),
        };
        match staged {
            // At once: it is this node's turn until somebody else is seen to work.
            Ok(()) => (left, idle, pause) = (left - 1, turn, Some(Duration::ZERO)),
            Err(error) => {
                tracing::warn!(
                    error = format!("{error:#}"),
                    "一段文字尚未重新合成，稍后重试 / a text is not spoken again yet; trying later"
                );
                pause = Some(VOICE_RETRY_DELAY);
            }
        }
    }
}

/// Waits out `pause`, or for a change if there is none. Returns how long that took.
async fn wait(wakeup: &mut Wakeup, pause: Option<Duration>) -> Duration {
    let began = Instant::now();
    match pause {
        Some(pause) => sleep(pause).await,
        None => wakeup.wait().await,
    }
    began.elapsed()
}

/// How long this node lets others go first; `None`: it leaves it to them. Voters reach the others
/// without a satellite.
fn turn(agreed: &State, me: NodeId, has_natural: bool) -> Option<Duration> {
    let mut voters = agreed.members.values().filter(|member| member.role == MemberRole::Voter);
    let place = voters.position(|voter| voter.id == me);
    let place = place.or_else(|| has_natural.then_some(agreed.members.len()));
    place.and_then(|place| u32::try_from(place).ok()).map(|place| VOICE_TAKEOVER_TIMEOUT * place)
}

/// What is to be spoken again, and by whom.
fn wanted(agreed: &State, natural: Option<&NaturalVoice>) -> BTreeMap<Hash, (Source, Voice)> {
    let (sources, codecs) = (agreed.directory.sources(), staged_codecs(&agreed.directory));
    let is_full = !renderings::has_room(agreed, &sources);
    let spoken = sources.into_iter().filter_map(|(of, source)| {
        let Source::Spoken { lang, text } = &source else { return None };
        if is_full && !agreed.renderings.contains_key(&of) {
            return None;
        }
        let lang = lang.unwrap_or(Lang::ZhCn);
        let voice = match natural.is_some_and(|voice| voice.speaks(text, lang)) {
            true => Voice::Natural,
            false => Voice::Standard,
        };
        let serves = |one: &Rendering| renderings::covers(one, &codecs);
        let is_there = renderings::is_spoken(agreed, &source, voice, serves);
        (!is_there).then_some((of, (source, voice)))
    });
    spoken.collect()
}

async fn speak_again(
    sounds: &Sounds,
    agreed: &State,
    source: &Source,
    voice: Voice,
    natural: Option<&NaturalVoice>,
) -> anyhow::Result<Rendering> {
    let codecs = staged_codecs(&agreed.directory);
    match (source, natural) {
        (Source::Spoken { lang, text }, Some(speaker)) if voice == Voice::Natural => {
            let said = speak(speaker, text, lang.unwrap_or(Lang::ZhCn)).await?;
            making::make_of(sounds, said, &codecs).await.map_err(|why| anyhow!(why))
        }
        _ => making::make(sounds, source, &codecs).await.map_err(|(_, why)| anyhow!(why)),
    }
}

async fn stage(
    sounds: &Sounds,
    consensus: &Consensus,
    agreed: &State,
    source: &Source,
    voice: Voice,
    made: &Rendering,
) -> anyhow::Result<()> {
    let codecs = staged_codecs(&agreed.directory);
    let serves = |one: &Rendering| renderings::covers(one, &codecs);
    let sources = agreed.directory.sources().len();
    let renderings = renderings::entries(agreed, source, voice, made, sources, serves);
    let wish = ProposalRequest {
        key: clock_and_random::request_key()?,
        author: Author { node: sounds.me, person: None },
        decision: Decision::Stage { renderings },
    };
    consensus
        .propose(wish, VOICE_PROPOSAL_TIMEOUT)
        .await?
        .result
        .context(text!("合成的声音未获确认", "the sound was not agreed on"))?;
    Ok(())
}
