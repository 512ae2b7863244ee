//! Loudspeakers that are part of a camera. The node takes the page's call for them, and hands its
//! sound to the feature that speaks the camera's protocol. A camera sends no reports, so it proves
//! no more than that it has answered.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;
use weir_media_rules::paging::{CallId, PagingEvent};
use weir_model::directory::Codec;
use weir_model::id::SpeakerId;

use super::call::DriverInput;
use crate::codec::format::Format;
use crate::packet::RandomStart;
use crate::rtp::media_port::rtcp_address;
use crate::rtp::sdp::SpeakerAnswer;
use crate::rtp::{MediaPort, SoundFrame, SoundSink};

const FRAME_INTERVAL: Duration = Duration::from_millis(20);
/// What a camera that does not fetch the sound is taken to have answered.
const UNAVAILABLE_CODE: u16 = 480;

/// The cameras of this node's site that are loudspeakers of a zone.
pub trait CameraSpeakers: fmt::Debug + Send + Sync {
    /// `None`: that loudspeaker is no camera.
    fn is_online(&self, speaker: &SpeakerId) -> Option<bool>;

    /// Takes the loudspeaker from whoever talks through it, until the sender is dropped. The
    /// channel closes when the camera hangs up. `None`: the camera does not take the sound.
    fn open(&self, speaker: SpeakerId) -> BoxFuture<'static, Option<mpsc::Sender<SoundFrame>>>;
}

/// A call to be made to a camera.
pub(super) struct CameraCarrier {
    pub(super) cameras: Arc<dyn CameraSpeakers>,
    pub(super) speaker: SpeakerId,
    pub(super) call: CallId,
    /// One of G.711.
    pub(super) codec: Codec,
    pub(super) player_port: MediaPort,
    pub(super) camera_port: MediaPort,
    pub(super) hang_up: CancellationToken,
    pub(super) driver: mpsc::Sender<DriverInput>,
}

impl CameraCarrier {
    pub(super) async fn run(self) {
        let (call, driver, hang_up) = (self.call, self.driver.clone(), self.hang_up.clone());
        let event = hang_up.run_until_cancelled(self.carry()).await.unwrap_or(PagingEvent::Ended);
        let _stopped = driver.send(DriverInput::Event { call, event }).await;
    }

    /// Says what ended it.
    async fn carry(self) -> PagingEvent {
        let Self { cameras, speaker, call, codec, player_port, camera_port, driver, .. } = self;
        if cameras.is_online(&speaker) != Some(true) {
            return PagingEvent::Unregistered;
        }
        // It has to call back, which takes longer than a loudspeaker's first response.
        for event in [PagingEvent::Sent, PagingEvent::Trying] {
            let _stopped = driver.send(DriverInput::Event { call, event }).await;
        }
        let Some(frames) = cameras.open(speaker).await else {
            return PagingEvent::Refused { code: UNAVAILABLE_CODE };
        };
        let mut sink = SoundSink::new(camera_port, RandomStart { ssrc: 1, seq: 0, timestamp: 0 });
        let (rtp, player) = (sink.address(), player_port.address());
        let payload_type = Format::of(codec).payload_type;
        let answer = SpeakerAnswer { codec, payload_type, rtp, rtcp: rtcp_address(rtp) };
        let (ports, peer) = (player_port, rtp.ip());
        let answered = DriverInput::Answered { call, answer, event_type: None, ports, peer };
        let _stopped = driver.send(answered).await;
        let mut ticks = interval(FRAME_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Burst);
        loop {
            ticks.tick().await;
            if frames.send(sink.tick_with(player, codec, payload_type)).await.is_err() {
                return PagingEvent::Ended;
            }
        }
    }
}
