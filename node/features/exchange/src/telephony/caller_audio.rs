//! What callers hear of the node itself: music while they wait, and why their call is refused. The
//! second is for people at telephones of the site only: lines and gateways have announcements of
//! their own, and go on to another way as soon as they are refused.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Semaphore;
use tokio::time::timeout;
use weir_media::call::{RefusalPrompts, WaitingMusic};
use weir_model::directory::{Directory, ExtensionKind};

use super::parts::TelephonyParts;

/// Sentences that are spoken at once; a storm of refused calls leaves time for announcements.
const PROMPT_RENDERS_MAX: usize = 2;

/// A caller who hears nothing for longer would rather have the busy tone.
const REFUSAL_PROMPT_TIMEOUT: Duration = Duration::from_secs(3);

fn is_for_people(directory: &Directory, number: &str) -> bool {
    let kind = directory.extensions.get(number).map(|one| one.kind);
    kind.is_some_and(|kind| !matches!(kind, ExtensionKind::Gateway | ExtensionKind::Trunk))
}

pub(crate) fn refusal_prompts(given: &TelephonyParts<'_>) -> RefusalPrompts {
    let (sounds, agreed) = (given.sounds.clone(), given.agreed.clone());
    let tasks = given.tasks.clone();
    let (wanted, permits) =
        (given.config.calls.announces_refusals(), Arc::new(Semaphore::new(PROMPT_RENDERS_MAX)));
    Arc::new(move |from, text| {
        let (sounds, state) = (sounds.clone(), agreed.borrow().state.clone());
        let tasks = tasks.clone();
        let permit = permits.clone().try_acquire_owned().ok();
        let permit = permit.filter(|_| wanted && is_for_people(&state.directory, from));
        Box::pin(async move {
            let permit = permit?;
            // One that comes too late is there for the next caller.
            let spoken = tasks.spawn(async move {
                let spoken = sounds.sentence(&state, text).await;
                drop(permit);
                spoken
            });
            timeout(REFUSAL_PROMPT_TIMEOUT, spoken).await.ok()?.ok()?
        })
    })
}

/// What those hear who wait at this site.
pub(crate) fn waiting_music(given: &TelephonyParts<'_>) -> WaitingMusic {
    let (sounds, agreed) = (given.sounds.clone(), given.agreed.clone());
    let site = given.config.site.clone();
    Arc::new(move || {
        let (sounds, site, agreed) = (sounds.clone(), site.clone(), agreed.borrow().state.clone());
        Box::pin(async move { sounds.waiting_music(&agreed, &site).await })
    })
}
