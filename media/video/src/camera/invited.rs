//! A source that a GB/T 28181 device sends when it is invited. The node's platform does the
//! inviting and tries again after each failure; this takes what comes, and says how it stands.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use weir_media_rules::camera::SourceFormat;
use weir_model::text;

use super::config::InvitedAddress;
use super::source::Source;
use super::sources::Sources;
use super::state::CameraState;
use super::unpack::UnpackSession;

/// Packets that wait for the source's task: a key frame of 2 MiB.
const EVENTS_MAX: usize = 2_048;
/// Between two requests for a key frame, and between two starts of unpacking.
const KEY_FRAME_INTERVAL: Duration = Duration::from_secs(1);
const RESTART_INTERVAL: Duration = Duration::from_secs(1);

/// A stream that is wanted, until `key_requests` closes.
#[derive(Debug)]
pub struct Invitation {
    pub address: InvitedAddress,
    pub events: mpsc::Sender<InvitedEvent>,
    pub key_requests: mpsc::Receiver<()>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum InvitedEvent {
    /// The packets that follow have nothing to do with earlier ones.
    Begin(SourceFormat),
    Packet(Vec<u8>),
    /// One of the states of a device, and the reason in both languages.
    Failed(CameraState, String),
}

impl Sources {
    /// From now on, invitations go to this platform, also those of sources that are open.
    pub fn invite_through(&self, platform: mpsc::Sender<Invitation>) {
        self.platform.send_replace(Some(platform));
    }
}

pub(super) struct InvitedSource {
    pub(super) sources: Arc<Sources>,
    pub(super) source: Arc<Source>,
    pub(super) address: InvitedAddress,
    /// A device that sent nothing for so long is lost.
    pub(super) silent: Duration,
}

impl InvitedSource {
    /// Never returns while the node has sources.
    pub(super) async fn run(self) {
        let mut platforms = self.sources.platform.subscribe();
        loop {
            let platform = platforms.borrow_and_update().clone();
            let (events, taken) = mpsc::channel(EVENTS_MAX);
            let (keys, key_requests) = mpsc::channel(1);
            let invitation = Invitation { address: self.address.clone(), events, key_requests };
            if let Some(platform) = platform
                && platform.send(invitation).await.is_ok()
            {
                self.source.show(CameraState::Connecting, String::new());
                self.pass(taken, keys).await;
            }
            let why = text!(
                "摄像机所在站点的节点未开放国标端口；请在节点配置文件中加入 [gb28181]",
                "the site's node has no port for GB/T 28181; add [gb28181] to its file"
            );
            self.source.show(CameraState::DeviceOffline, why.both().to_owned());
            if platforms.changed().await.is_err() {
                return;
            }
        }
    }

    async fn pass(&self, mut events: mpsc::Receiver<InvitedEvent>, keys: mpsc::Sender<()>) {
        let source = &self.source;
        let (mut format, mut session) = (None, None::<UnpackSession>);
        let (mut may_start, mut may_ask) = (Instant::now(), Instant::now());
        let (mut heard, mut wants_key) = (None::<Instant>, false);
        loop {
            let lost = heard.map_or(may_ask, |heard| heard + self.silent);
            tokio::select! {
                event = events.recv() => match event {
                    Some(InvitedEvent::Begin(new)) => {
                        (format, session, may_start) = (Some(new), None, Instant::now());
                        source.show(CameraState::Connecting, String::new());
                    }
                    Some(InvitedEvent::Packet(packet)) => {
                        let now = *heard.insert(Instant::now());
                        if session.is_none() && now >= may_start {
                            may_start = now + RESTART_INTERVAL;
                            session = format.clone().and_then(|format| self.unpack(format));
                        }
                        session.iter().for_each(|session| session.packet(0, &packet));
                    }
                    Some(InvitedEvent::Failed(state, why)) => {
                        (format, session, heard) = (None, None, None);
                        source.show(state, why);
                    }
                    None => return,
                },
                (state, why) = UnpackSession::ended(session.as_ref()) => {
                    (session, wants_key) = (None, true);
                    source.show(state, why);
                }
                () = sleep_until(lost), if heard.is_some() => {
                    heard = None;
                    source.show(CameraState::Lost, String::new());
                }
                () = source.key.notified() => wants_key = true,
                () = sleep_until(may_ask), if wants_key && session.is_some() => {
                    (wants_key, may_ask) = (false, Instant::now() + KEY_FRAME_INTERVAL);
                    let _one_is_enough = keys.try_send(());
                }
            }
        }
    }

    fn unpack(&self, format: SourceFormat) -> Option<UnpackSession> {
        let session = self.sources.unpack(format, &self.source);
        session.map_err(|(state, why)| self.source.show(state, why)).ok()
    }
}
