//! A call's leg to another site as it is written down, and how it goes on in another life or
//! at the site's other node. It refuses to go on elsewhere than at the same port and channel:
//! whoever talks knows no other.

use std::time::Duration;

use tokio::time::{Instant, timeout_at};
use weir_media_rules::intersite::{CallKey, RemoteLeg};
use weir_model::id::SiteId;

use super::call::SavedRemoteCall;
use super::registry::ResumedStream;
use super::task::{RemoteCallTask, TaskChannels};
use super::{IntersiteCalls, RemoteCall, RemoteCallError, send_last};

/// A call that nobody knows may be just about to change hands.
const TAKEOVER_TIMEOUT: Duration = Duration::from_secs(3);

impl IntersiteCalls {
    /// Goes on with it.
    ///
    /// # Errors
    /// When its port or channel is taken, or its site has no node.
    pub(crate) fn adopt(&self, saved: SavedRemoteCall) -> Result<RemoteCall, RemoteCallError> {
        let SavedRemoteCall { site, emergency, channel, port, leg, at_ms } = saved;
        let shared = &self.shared;
        if shared.stop.is_cancelled() {
            return Err(RemoteCallError::Stopped);
        }
        let peer = (shared.parts.peer_of)(&site);
        let peer = peer.ok_or_else(|| RemoteCallError::NoPeer(site.clone()))?;
        let audio_link = shared.parts.audio_links.open_again(peer, channel, port)?;
        let at = audio_link.address().ok_or(RemoteCallError::Silent)?;
        // It was admitted when it began, and nobody is asked again.
        let admitted = (shared.parts.admit)(peer, true, None).unwrap_or_else(|_| Box::new(()));
        let (key, called) = leg.key();
        let mut remote_site = self.remote_site(site.clone(), peer);
        let entry = if called {
            let (entry, wires) =
                shared.registry.is_called(&site, key, true).ok_or(RemoteCallError::TooMany)?;
            remote_site.wires = Some(wires);
            entry
        } else {
            remote_site.open = Some(self.opener(emergency));
            shared.registry.dials(&site, true).ok_or(RemoteCallError::TooMany)?
        };
        let (ends, mut call) = TaskChannels::new(entry.id(), at.ip());
        call.conversation = called.then(|| key.conversation());
        let task = RemoteCallTask::new(
            leg.in_other_hands(at.ip()),
            audio_link,
            ends,
            remote_site,
            emergency,
            at_ms,
        );
        self.spawn(task, entry, admitted);
        Ok(call)
    }

    /// Brings a call its new stream as soon as there is such a call here.
    pub(super) async fn resume(self, site: SiteId, call: CallKey, mut resumed: ResumedStream) {
        let until = Instant::now() + TAKEOVER_TIMEOUT;
        let mut more = self.shared.registry.more();
        loop {
            match self.shared.registry.resume(&site, call, resumed) {
                Some(left) => resumed = left,
                None => return,
            }
            let one_more = tokio::select! {
                () = self.shared.stop.cancelled() => false,
                more = timeout_at(until, more.changed()) => matches!(more, Ok(Ok(()))),
            };
            if !one_more {
                return send_last(&resumed.wire, &RemoteLeg::unknown_call());
            }
        }
    }
}
