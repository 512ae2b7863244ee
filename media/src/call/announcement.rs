//! Sentences that the node itself says to a caller: that a service code was carried out, or why a
//! call is refused. They are said once, and the call is over.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout_at};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::leg::LegEvent;
use weir_media_rules::sip::sdp::{
    Audio, PayloadKind, SdpError, SdpWriter, agree, read, read_answer,
};
use weir_model::directory::Codec;

use crate::audio::Clip;
use crate::leg::{Leg, RoomCall, random_call_id};
use crate::packet::RandomStart;
use crate::rtp::{MediaPort, Player, PlayerCounters, PlayerStream, Ports};

/// For a telephone to say where it wants its sound, if it has not when it called.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// Before the first word: some telephones swallow the beginning.
const LEAD_IN_DELAY: Duration = Duration::from_millis(300);
/// After the last word, for the telephone's own delay.
const END_DELAY: Duration = Duration::from_millis(400);

/// Speaks one sentence to a caller, then ends the call.
#[derive(Debug, Clone)]
pub struct Announcer {
    pub ports: Ports,
    pub tasks: TaskTracker,
    pub stop: CancellationToken,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SpeechEnd {
    Finished,
    HungUp,
}

fn codec(kind: PayloadKind) -> Option<Codec> {
    match kind {
        PayloadKind::Pcma => Some(Codec::Pcma),
        PayloadKind::Pcmu => Some(Codec::Pcmu),
        PayloadKind::G722 => Some(Codec::G722),
        PayloadKind::Opus | PayloadKind::Event => None,
    }
}

impl Announcer {
    /// Answers and speaks. One that has no codec of ours is refused.
    pub async fn announce(&self, call: RoomCall, clips: &BTreeMap<Codec, Clip>) {
        let RoomCall { offer, mut leg, from, .. } = call;
        let port = match self.ports.pair() {
            Ok(port) => port,
            Err(error) => return leg.refuse(503, &error.to_string()).await,
        };
        match answer(&mut leg, &offer, &port, clips).await {
            Ok(audio) => {
                self.speak(&mut leg, &audio, port, clips).await;
                leg.release(None).await;
            }
            Err(error) => {
                tracing::info!(from, %error, "an announcement was not heard");
                leg.refuse_media(error).await;
            }
        }
    }

    /// Refuses a call, and says why before: as early media (RFC 3960), so that the telephone still
    /// shows the code and nobody pays for an answered call.
    pub(super) async fn refuse(
        &self,
        mut leg: Leg,
        offer: String,
        code: u16,
        reason: &str,
        clips: &BTreeMap<Codec, Clip>,
    ) {
        if let Ok(port) = self.ports.pair()
            && let Ok((sdp, audio)) = agreed(&offer, &port, clips)
        {
            leg.ring(183, Some(sdp)).await;
            if self.speak(&mut leg, &audio, port, clips).await == SpeechEnd::HungUp {
                return;
            }
        }
        leg.refuse(code, reason).await;
    }

    async fn speak(
        &self,
        leg: &mut Leg,
        audio: &Audio,
        ports: MediaPort,
        clips: &BTreeMap<Codec, Clip>,
    ) -> SpeechEnd {
        let mut formats = audio.formats.iter();
        let chosen =
            formats.find_map(|one| Some((one.payload_type, clips.get(&codec(one.kind)?)?)));
        let Some((payload_type, clip)) = chosen else { return SpeechEnd::Finished };
        let [a, b, c, d, e, f, g, h, i, j, ..] = random_call_id().0;
        let first = RandomStart {
            ssrc: u32::from_be_bytes([a, b, c, d]),
            seq: u16::from_be_bytes([e, f]),
            timestamp: u32::from_be_bytes([g, h, i, j]),
        };
        // Nobody asks what became of it.
        let (events, _) = mpsc::channel(1);
        let stop = self.stop.child_token();
        let _stops = stop.clone().drop_guard();
        let player = Player::start(events, Arc::new(PlayerCounters::default()), &self.tasks, stop);
        let ends =
            Instant::now() + LEAD_IN_DELAY + Duration::from_millis(clip.ms.into()) + END_DELAY;
        let stream = PlayerStream {
            call: 0,
            ports,
            rtp_to: audio.rtp,
            rtcp_to: audio.rtcp,
            nat_address: Some(leg.peer()),
            payload_type,
            sound: clip.clone().into(),
            times: 1,
            first,
            dtmf_formats: None,
        };
        sleep(LEAD_IN_DELAY).await;
        let Ok(_playing) = player.play(stream) else { return SpeechEnd::Finished };
        loop {
            match timeout_at(ends, leg.next()).await {
                Ok(LegEvent::Reinvite { .. }) => leg.refuse(488, "").await,
                Ok(event) if event.is_last() => return SpeechEnd::HungUp,
                Ok(_) => {}
                Err(_) => return SpeechEnd::Finished,
            }
        }
    }
}

/// The answer to an offer, and where and how it wants its sound.
fn agreed(
    offer: &str,
    port: &MediaPort,
    clips: &BTreeMap<Codec, Clip>,
) -> Result<(String, Audio), SdpError> {
    let (mut writer, own) = own_audio(port, clips);
    let session = read(offer)?;
    let answer = agree(&session.audio, &own)?;
    writer.follow_offer(&session);
    Ok((writer.write(&answer), agree(&answer, &session.audio)?))
}

fn own_audio(port: &MediaPort, clips: &BTreeMap<Codec, Clip>) -> (SdpWriter, Audio) {
    let [a, b, c, d, ..] = random_call_id().0;
    let writer = SdpWriter::new((u32::from_be_bytes([a, b, c, d]) >> 1).into(), port.address());
    let mut own = writer.own_audio();
    own.formats.retain(|format| codec(format.kind).is_some_and(|codec| clips.contains_key(&codec)));
    (writer, own)
}

/// Says yes to its call, and returns where and how it wants its sound.
async fn answer(
    leg: &mut Leg,
    offer: &str,
    port: &MediaPort,
    clips: &BTreeMap<Codec, Clip>,
) -> Result<Audio, SdpError> {
    if !offer.trim().is_empty() {
        let (sdp, audio) = agreed(offer, port, clips)?;
        leg.answer(sdp).await;
        return Ok(audio);
    }
    let (mut writer, own) = own_audio(port, clips);
    leg.answer(writer.write(&own)).await;
    let by = Instant::now() + ANSWER_TIMEOUT;
    while let Ok(event) = timeout_at(by, leg.next()).await {
        match event {
            LegEvent::Acked { sdp } => return read_answer(&sdp, &own).map(|session| session.audio),
            event if event.is_last() => return Err(SdpError::NoAddress),
            _ => {}
        }
    }
    Err(SdpError::NoAddress)
}
