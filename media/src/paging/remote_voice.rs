//! Live speech on its way to another site's loudspeakers: one call between the sites, however many
//! zones play it there.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::leg::{Dial, LegEvent};
use weir_model::directory::Codec;
use weir_model::id::{ConversationId, SiteId};
use weir_sip::ReinvitePolicy;

use crate::audio::LiveFeed;
use crate::callout::person::first;
use crate::leg::{DialOrder, Dialler, Telephones, random_call_id};
use crate::rtp::{MediaPort, Player, PlayerStream, TrackSound, sdp};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// The other site's jitter buffer plays out before the call ends.
const TAIL_DURATION: Duration = Duration::from_millis(800);
const CODECS: [Codec; 1] = [Codec::Pcma];

/// A call that carries live speech to another site's loudspeakers.
#[derive(Debug)]
pub struct RemoteVoice {
    pub site: SiteId,
    /// What is dialled there.
    pub to: String,
    /// The number of the person who speaks.
    pub from: String,
    pub conversation: ConversationId,
    /// It gets a channel as a call for help does.
    pub is_emergency: bool,
    pub feed: LiveFeed,
}

impl RemoteVoice {
    /// Returns when all was sent or the other site has hung up. `None`: it was not connected.
    pub async fn send(self, dialler: &Dialler, tasks: &TaskTracker) -> Option<()> {
        let ports = dialler.ivr.as_ref()?.ports.pair().ok()?;
        let mut call = Telephones::ring(dialler, self.order(&ports), tasks).await.ok()?;
        let answer = timeout(ANSWER_TIMEOUT, next_change(&mut call)).await.ok()??;
        let answer = sdp::answer(&answer, &CODECS).ok()?;
        let player =
            Player::start(mpsc::channel(1).0, Arc::default(), tasks, CancellationToken::new());
        let stream = PlayerStream {
            call: 0,
            ports,
            rtp_to: answer.rtp,
            rtcp_to: answer.rtcp,
            nat_address: None,
            payload_type: answer.payload_type,
            sound: TrackSound::live(self.feed.clone(), answer.codec, false),
            times: 1,
            first: first(),
            dtmf_formats: None,
        };
        let _playing = player.play(stream).ok()?;
        let sent = async {
            sleep(Duration::from_millis(self.feed.ended().await.left_ms) + TAIL_DURATION).await;
        };
        tokio::select! {
            () = sent => call.hang_up().await,
            _ended = next_change(&mut call) => {}
        }
        Some(())
    }

    fn order(&self, ports: &MediaPort) -> DialOrder {
        let address = ports.address();
        DialOrder {
            id: random_call_id(),
            conversation: self.conversation,
            dial: Dial { number: self.to.clone(), dial: None, at: Some(self.site.clone()) },
            from: self.from.clone(),
            from_name: String::new(),
            came_through: String::new(),
            offer: sdp::offer(address, address.port().into(), &CODECS),
            fallback_offer: None,
            answer_within: ANSWER_TIMEOUT,
            max_forwards: 70,
            reinvites: ReinvitePolicy::Refuse,
            emergency: self.is_emergency,
            is_intercom: false,
            is_ordered: true,
            diversion: None,
        }
    }
}

/// The SDP of its answer. `None`: it is over.
async fn next_change(call: &mut Telephones) -> Option<String> {
    loop {
        match call.next().await {
            LegEvent::Answered { sdp } => return Some(sdp),
            LegEvent::Refused { .. }
            | LegEvent::NoAnswer
            | LegEvent::Ended
            | LegEvent::CompletedElsewhere
            | LegEvent::Lost
            | LegEvent::Forgotten => return None,
            _ => {}
        }
    }
}
