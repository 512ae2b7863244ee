//! What other nodes send us, handed to whom it concerns.

use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use tokio_util::task::TaskTracker;
use weir_admin::membership::admission;
use weir_admin::membership::renewal::{self, Certificates, RenewalRequest};
use weir_backup::copies::Copies;
use weir_backup::recovery;
use weir_backup::recovery::faults::{DiskFailureReport, FailedDisks};
use weir_cameras::service::NodeVideo;
use weir_consensus::disk::RocksDisk;
use weir_consensus::live::{LiveRequest, LiveValues};
use weir_consensus::net::{Pipe, QuicTransport};
use weir_consensus::series::changes::SeriesRequest;
use weir_consensus::series::history::HistoryRequest;
use weir_consensus::site::{EarlierRequest, IntentGate, ShipOpening, SiteRequest};
use weir_core::config::console_url::ConsoleUrl;
use weir_core::consensus::Consensus;
use weir_core::files::message::CopyRequest;
use weir_core::files::older::{BlobRequest, FaxPdfRequest, StillRequest};
use weir_core::records::delivery::{self, RecordDelivery};
use weir_core::sites::Sites;
use weir_core::sites::budget::Budget;
use weir_core::sites::indirect_liveness::{self, LivenessQuery};
use weir_core::sounds::Sounds;
use weir_core::sounds::staging::{self, SoundRequest};
use weir_exchange::failover::Pairing;
use weir_exchange::talk::members::MembersRequest;
use weir_exchange::telephony::Telephony;
use weir_exchange::telephony::hotline::message::QueueRequest;
use weir_exchange::telephony::number_settings::NumberSettingsMessage;
use weir_exchange::telephony::roaming::RoamingRequest;
use weir_exchange::telephony::trunk_passwords::TrunkPasswordsMessage;
use weir_exchange::telephony::voicemail::VoiceMessagesMessage;
use weir_media::failover::HandoverMessage;
use weir_media::intersite::{IntersiteMessage, IntersiteStream};
use weir_media::talk::TalkMessage;
use weir_media::{conference, video};
use weir_model::codec::{self, Stored};
use weir_model::id::NodeId;
use weir_recordings::service::Recordings;
use weir_transport::{Class, FrameStream, Handler, JoinAnswer, JoinRequest};
use weir_water::service::{Water, fetching, history};
use weir_web::other_consoles::{self, ConsoleMessage};

type BoxFuture<T> = std::pin::Pin<Box<dyn Future<Output = T> + Send>>;

/// To whom it is handed.
pub(crate) struct Receivers {
    pub(crate) consensus: Consensus,
    pub(crate) gate: IntentGate<RocksDisk, QuicTransport>,
    pub(crate) certificates: Certificates,
    pub(crate) sites: Sites,
    pub(crate) sounds: Arc<Sounds>,
    pub(crate) telephony: Option<Arc<Telephony>>,
    pub(crate) video: NodeVideo,
    pub(crate) recordings: Arc<Recordings>,
    pub(crate) copies: Arc<Copies>,
    pub(crate) live: LiveValues,
    pub(crate) failed_disks: FailedDisks,
    pub(crate) water: Arc<Water>,
    pub(crate) budget: Arc<Budget>,
    pub(crate) console: Option<ConsoleUrl>,
    /// Where the node's file has `[pair]`, soon after the start.
    pub(crate) pair: Arc<OnceLock<Pairing>>,
}

/// The link starts before the node is whole; until then nothing is answered,
/// and the peer asks again.
pub(crate) struct Inbound {
    receivers: Arc<OnceLock<Arc<Receivers>>>,
    tasks: TaskTracker,
}

impl Inbound {
    pub(crate) fn new(tasks: TaskTracker) -> Self {
        Self { receivers: Arc::default(), tasks }
    }

    pub(crate) fn serve(&self, receivers: Receivers) {
        let _ = self.receivers.set(Arc::new(receivers));
    }
}

/// A conference's word from the node of a site; only members are let in.
async fn confer(node: &Receivers, from: NodeId, body: Bytes) -> Bytes {
    match (&node.telephony, node.sites.site_of(from)) {
        (Some(telephony), Some(site)) => {
            telephony.conferences.handle_request(from, site, body).await
        }
        (None, _) | (_, None) => Bytes::new(),
    }
}

/// A node that stands by grants no floor.
async fn answer_talk(node: &Receivers, from: NodeId, body: &Bytes) -> Bytes {
    let telephony = node.telephony.as_ref().filter(|_| node.sites.has_devices());
    match telephony.zip(node.sites.site_of(from)) {
        Some((own, site)) if body.first() == Some(&TalkMessage::KIND) => {
            own.talk.thread.handle_request(site, body).await
        }
        Some((own, _)) => own.talk.answer_members(body),
        None => Bytes::new(),
    }
}

async fn answer_others(node: &Receivers, from: NodeId, body: &Bytes) -> Bytes {
    match body.first().copied() {
        Some(ConsoleMessage::KIND) => other_consoles::answer(node.console.as_ref()),
        Some(SeriesRequest::KIND) => fetching::answer(&node.water, &node.budget, from, body).await,
        Some(HistoryRequest::KIND) => history::answer(&node.water, &node.budget, from, body).await,
        Some(EarlierRequest::KIND) => recovery::answer(&node.recordings.records, from, body).await,
        Some(DiskFailureReport::KIND) => node.failed_disks.answer(from),
        Some(CopyRequest::KIND) => node.copies.answer(from, body, &node.certificates.ca).await,
        Some(BlobRequest::KIND | FaxPdfRequest::KIND | StillRequest::KIND) => {
            node.copies.files.answer_older(from, body).await
        }
        Some(TalkMessage::KIND | MembersRequest::KIND) => answer_talk(node, from, body).await,
        _ => node.consensus.serve_call(from, body).await,
    }
}

/// The site's other node says how its calls stand.
async fn keep(node: &Receivers, from: NodeId, first: Bytes, mut pipe: Pipe) {
    let is_partner = |pair: &&Pairing| pair.partner().is_some_and(|one| one.id == from);
    let Some(pair) = node.pair.get().filter(is_partner) else { return };
    let now_ms = || node.telephony.as_ref().map_or(0, |telephony| telephony.sip.now_ms());
    let mut next = Some(first);
    while let Some(body) = next {
        match codec::decode::<HandoverMessage>(&body) {
            Ok(frame) => pair.keep(frame, now_ms()),
            Err(error) => {
                return tracing::warn!(
                    %from, %error,
                    "双机的另一节点版本不同，请升级到同一版本 / the pair's other node has another \
                     version; install the same on both"
                );
            }
        }
        next = pipe.incoming.recv().await;
    }
}

impl Handler for Inbound {
    fn call(&self, from: NodeId, body: Bytes) -> BoxFuture<Bytes> {
        let node = self.receivers.get().cloned();
        Box::pin(async move {
            match node {
                Some(node) if body.first() == Some(&SiteRequest::KIND) => {
                    node.gate.serve_call(from, &body).await
                }
                Some(node) if body.first() == Some(&SoundRequest::KIND) => {
                    // Nobody outside the site hears its mailboxes.
                    let is_here = node.sites.site_of(from).as_ref() == Some(&node.sites.own);
                    let telephony = node.telephony.as_ref().filter(|_| is_here);
                    let voices = telephony.and_then(|one| one.voicemail.recordings());
                    let libraries: Vec<_> =
                        [&node.sounds.library].into_iter().chain(voices).collect();
                    staging::answer(&libraries, &body).await
                }
                Some(node) if body.first() == Some(&conference::REQUEST_KIND) => {
                    confer(&node, from, body).await
                }
                Some(node) if body.first() == Some(&video::VideoRequest::KIND) => {
                    node.video.videos.handle_request(from, &body).await
                }
                Some(node) if body.first() == Some(&LivenessQuery::KIND) => {
                    indirect_liveness::answer(&node.sites, from, &body).await
                }
                Some(node) if body.first() == Some(&TrunkPasswordsMessage::KIND) => {
                    match &node.telephony {
                        Some(own) => own.trunk_passwords.answer(&node.sites, from, &body).await,
                        None => Bytes::new(),
                    }
                }
                Some(node) if body.first() == Some(&NumberSettingsMessage::KIND) => {
                    match &node.telephony {
                        Some(own) => own.numbers.answer(&node.sites, from, &body).await,
                        None => Bytes::new(),
                    }
                }
                Some(node) if body.first() == Some(&VoiceMessagesMessage::KIND) => {
                    match &node.telephony {
                        Some(own) => own.voicemail.answer(&node.sites, from, &body).await,
                        None => Bytes::new(),
                    }
                }
                Some(node) if body.first() == Some(&QueueRequest::KIND) => {
                    let telephony = node.telephony.as_ref();
                    telephony.map(|own| own.hotline.answer(from, &body)).unwrap_or_default()
                }
                Some(node) if body.first() == Some(&RoamingRequest::KIND) => {
                    let telephony = node.telephony.as_ref();
                    telephony.map(|own| own.roaming.answer(from, &body)).unwrap_or_default()
                }
                Some(node) if body.first() == Some(&RecordDelivery::KIND) => {
                    delivery::answer(&node.recordings.records, from, &body).await
                }
                Some(node) if body.first() == Some(&LiveRequest::KIND) => {
                    weir_core::live::answer(&node.live, &node.sites, from, &body).await
                }
                Some(node) if body.first() == Some(&RenewalRequest::KIND) => {
                    renewal::answer(&node.certificates, Some(from), &body)
                        .unwrap_or_else(Bytes::from)
                }
                Some(node) => answer_others(&node, from, &body).await,
                None => Bytes::new(),
            }
        })
    }

    fn open(&self, from: NodeId, mut stream: FrameStream) -> BoxFuture<()> {
        let (node, tasks) = (self.receivers.get().cloned(), self.tasks.clone());
        Box::pin(async move {
            let Some(node) = node else { return };
            // The first frame says what the stream is for.
            if let Ok(Some(first)) = stream.recv().await {
                let pipe = QuicTransport::pipe(&tasks, stream);
                if first.first() == Some(&IntersiteMessage::KIND) {
                    if let Some(telephony) = &node.telephony {
                        let Pipe { outgoing, incoming } = pipe;
                        telephony.between.arrived(
                            from,
                            first,
                            IntersiteStream { outgoing, incoming },
                        );
                    }
                } else if first.first() == Some(&ShipOpening::KIND) {
                    node.gate.serve_pipe(from, pipe).await;
                } else if first.first() == Some(&HandoverMessage::KIND) {
                    keep(&node, from, first, pipe).await;
                } else {
                    node.consensus.serve_pipe(from, &first, pipe).await;
                }
            }
        })
    }

    fn datagram(&self, from: NodeId, class: Class, body: Bytes) {
        let Some(node) = self.receivers.get() else { return };
        match class {
            Class::Voice => {
                if let Some(telephony) = &node.telephony {
                    telephony.audio_links.received(from, body);
                }
            }
            Class::Video => node.video.videos.received(from, body),
            // These have streams.
            Class::Control | Class::Bulk => {}
        }
    }

    fn join(&self, request: JoinRequest) -> BoxFuture<Result<JoinAnswer, String>> {
        let node = self.receivers.get().cloned();
        Box::pin(async move {
            let Some(node) = node else {
                return Err("节点正在启动，请稍后重试 / starting, try again shortly".into());
            };
            if request.body.first() == Some(&RenewalRequest::KIND) {
                return Ok(JoinAnswer {
                    body: renewal::answer(&node.certificates, None, &request.body)?,
                });
            }
            let body = admission::answer(&node.certificates, &request.body).await?;
            Ok(JoinAnswer { body })
        })
    }
}
