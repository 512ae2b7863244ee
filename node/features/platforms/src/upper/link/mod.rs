//! The driver of the cascade to one upper platform: SIP, the directory and alarms go into the
//! rules, and what these say is carried out in order.

mod outputs;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, sleep_until, timeout};
use weir_core::clock_and_random::wall;
use weir_gb28181::cascade::{Cascade, CascadeConfig, CascadeInput, UpwardId};
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::{DeviceInfo, Manscdp};
use weir_gb28181::platform::{RequestId, SessionId};
use weir_gb28181::sdp::GbSdp;
use weir_media_rules::camera::steering::SteerRank;
use weir_media_rules::sip::digest::Login;
use weir_model::Text;
use weir_model::directory::{GbUpper, TrunkTransport};
use weir_model::id::{RecordId, UpperId};
use weir_sip::endpoint::{Content, Endpoint, EndpointEvent, ExchangeId, ReceivedRequest};
use weir_steering::{Steerer, SteeringApi};
use weir_video::Watch;

use super::heads::UpperHeads;
use super::offer::{MAKER, OfferedChannels, channel_alarms};
use super::status::{SharedProgress, invite_problem};
use crate::devices::Platforms;
use crate::driver::{PlatformDriver, local_time};

const INPUTS_MAX: usize = 64;
/// How long the task sleeps when nothing is due.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);
const UNREGISTER_TIMEOUT: Duration = Duration::from_secs(2);

/// All that needs a new registration when it changes.
#[derive(Clone, PartialEq)]
pub(super) struct UpperAccount {
    pub(super) id: UpperId,
    /// Without its channels.
    pub(super) settings: GbUpper,
    pub(super) address: SocketAddr,
    pub(super) own_id: GbId,
    pub(super) server_id: GbId,
    pub(super) password: Option<String>,
}

impl UpperAccount {
    fn is_tcp(&self) -> bool {
        self.settings.transport == TrunkTransport::Tcp
    }

    fn uri(&self, user: GbId) -> String {
        format!("{user}@{}", self.settings.realm.clone().unwrap_or_else(|| self.server_id.domain()))
    }

    fn login(&self) -> Option<Login> {
        let user = self.settings.user.clone().unwrap_or_else(|| self.own_id.to_string());
        Some(Login { user, password: self.password.clone()? })
    }

    fn rules(&self, name: String) -> Cascade {
        let (settings, firmware) = (&self.settings, env!("CARGO_PKG_VERSION").to_owned());
        let (manufacturer, model) = (MAKER.to_owned(), MAKER.to_owned());
        Cascade::new(CascadeConfig {
            id: self.own_id,
            info: DeviceInfo { name, manufacturer, model, firmware, channels: None },
            upper_host: self.address.ip(),
            media_hosts: settings.media_hosts.clone(),
            is_tcp: self.is_tcp(),
            expires_s: settings.expires_s,
            keepalive_s: settings.keepalive_s,
            streams_max: settings.streams_max as usize,
            allows_steering: settings.steering,
        })
    }
}

/// What the service gives a link.
pub(super) struct LinkParts {
    pub(super) platforms: Arc<Platforms>,
    pub(super) steering: Arc<SteeringApi>,
    pub(super) driver: PlatformDriver,
    pub(super) account: UpperAccount,
    pub(super) progress: SharedProgress,
}

/// An INVITE and its picture.
struct UpperSession {
    exchange: ExchangeId,
    channel: GbId,
    watch: Watch,
    answer: Option<GbSdp>,
    acked: Option<oneshot::Sender<GbSdp>>,
    task: AbortHandle,
}

struct UpperLink {
    platforms: Arc<Platforms>,
    driver: PlatformDriver,
    account: UpperAccount,
    progress: SharedProgress,
    endpoint: Endpoint,
    rules: Cascade,
    began: Instant,
    channels: Arc<OfferedChannels>,
    connection: Option<u64>,
    /// The dialogs of our REGISTER, and of the platform's subscription to the catalogue.
    registration: Option<ExchangeId>,
    subscription: Option<ExchangeId>,
    /// Our requests that have no answer yet.
    requests: BTreeMap<ExchangeId, UpwardId>,
    sessions: BTreeMap<SessionId, UpperSession>,
    pictures: JoinSet<()>,
    inputs: mpsc::Sender<CascadeInput>,
    heads: UpperHeads,
    known_alarms: BTreeSet<RecordId>,
}

/// Runs until the sender of `offers` is dropped, or the SIP port closes.
pub(super) async fn run(parts: LinkParts, mut offers: watch::Receiver<Arc<OfferedChannels>>) {
    let account = &parts.account;
    let (endpoint, mut events) =
        parts.driver.endpoint().for_peer(account.address.ip(), &account.server_id.to_string());
    let (mut alarms, (inputs, mut told)) =
        (parts.platforms.records.alarm_changes(), mpsc::channel(INPUTS_MAX));
    let mut link = UpperLink::new(parts, endpoint, inputs);
    link.offer(offers.borrow_and_update().clone());
    loop {
        let due = link.rules.next_ms().map(|ms| link.began + Duration::from_millis(ms));
        tokio::select! {
            changed = offers.changed() => match changed {
                Ok(()) => link.offer(offers.borrow_and_update().clone()),
                Err(_) => break,
            },
            event = events.recv() => match event {
                Some(event) => link.take(event),
                None => return,
            },
            Some(input) = told.recv() => link.step(input),
            Ok(()) = alarms.changed(), if link.account.settings.alarms => link.pass_on_alarms(),
            Some(_) = link.pictures.join_next() => {}
            () = sleep_until(due.unwrap_or_else(|| Instant::now() + IDLE_INTERVAL)) => {
                link.step(CascadeInput::Tick);
            }
        }
    }
    link.requests.clear();
    link.step(CascadeInput::Stop);
    // The next registration must not overtake the end of this one.
    let unregistered = async {
        while !link.requests.is_empty()
            && let Some(event) = events.recv().await
        {
            link.take(event);
        }
    };
    let _silent = timeout(UNREGISTER_TIMEOUT, unregistered).await;
    link.close_dialogs();
}

impl UpperLink {
    fn new(parts: LinkParts, endpoint: Endpoint, inputs: mpsc::Sender<CascadeInput>) -> Self {
        let LinkParts { platforms, steering, driver, account, progress } = parts;
        let directory = platforms.directory();
        let site = directory.sites.get(&platforms.sites.own);
        let steerer = Steerer {
            holder: format!("upper {}", account.id),
            name: account.settings.name.clone(),
            rank: SteerRank::UpperPlatform,
            person: None,
        };
        Self {
            rules: account.rules(site.map(|site| site.name_zh.clone()).unwrap_or_default()),
            heads: UpperHeads::new(steering, steerer, progress.clone()),
            known_alarms: platforms.records.alarms().iter().map(|(id, _)| *id).collect(),
            began: Instant::now(),
            channels: Arc::default(),
            connection: None,
            registration: None,
            subscription: None,
            requests: BTreeMap::new(),
            sessions: BTreeMap::new(),
            pictures: JoinSet::new(),
            platforms,
            driver,
            account,
            progress,
            endpoint,
            inputs,
        }
    }

    fn offer(&mut self, channels: Arc<OfferedChannels>) {
        // A channel's id may have passed to another camera.
        let has_changed = |session: &UpperSession| {
            channels.get(&session.channel).is_some_and(|to| to.camera.id != *session.watch.camera())
        };
        let changed = self.sessions.iter().filter(|(_, session)| has_changed(session));
        let mut inputs: Vec<_> = changed.map(|(id, _)| CascadeInput::Ended(*id)).collect();
        let may_steer = |camera: &_| {
            channels.values().any(|channel| channel.camera.id == *camera && channel.settings.steers)
        };
        self.heads.retain(may_steer);
        let steered = channels.iter().filter(|_| self.account.settings.steering);
        let presets = steered.map(|(id, one)| (*id, one.presets().map(|one| one.0).collect()));
        inputs.push(CascadeInput::OfferPresets(presets.collect()));
        inputs.push(CascadeInput::Offer(channels.values().map(|one| one.item.clone()).collect()));
        self.channels = channels;
        inputs.into_iter().for_each(|input| self.step(input));
    }

    /// Alarms that stood when the link began are not passed on.
    fn pass_on_alarms(&mut self) {
        let (alarms, directory) = (self.platforms.records.alarms(), self.platforms.directory());
        let raised = alarms.iter().filter_map(|(id, alarm)| Some((*id, alarm.raised.as_ref()?)));
        let known = std::mem::take(&mut self.known_alarms);
        for (id, alarm) in raised {
            self.known_alarms.insert(id);
            if !known.contains(&id) {
                for (channel, alarm) in channel_alarms(&directory, &self.channels, alarm) {
                    self.step(CascadeInput::Alarm(channel, alarm));
                }
            }
        }
    }

    fn take(&mut self, event: EndpointEvent) {
        let session_in = |exchange| {
            self.sessions.iter().find(|(_, one)| one.exchange == exchange).map(|(id, _)| *id)
        };
        let input = match event {
            EndpointEvent::Request(request) => return self.receive(&request),
            EndpointEvent::Answered { id, code, expires_s, .. } => {
                let request = self.requests.remove(&id);
                request.map(|request| CascadeInput::Answered { request, code, expires_s })
            }
            EndpointEvent::Acked(id) => session_in(id).map(CascadeInput::Acked),
            EndpointEvent::Ended(id) => session_in(id).map(CascadeInput::Ended),
            EndpointEvent::ConnectionClosed(connection) if self.connection == Some(connection) => {
                Some(CascadeInput::ConnectionClosed)
            }
            _ => None,
        };
        if let Some(input) = input {
            self.step(input);
        }
    }

    fn receive(&mut self, received: &ReceivedRequest) {
        let (request, from) = (RequestId(received.id.0), received.peer.address.ip());
        let message = || Manscdp::read(&received.body).map(Box::new).map_err(Text::of);
        let input = match received.method.as_str() {
            "MESSAGE" => message().map(|message| CascadeInput::Message {
                request,
                from,
                message,
                local_time: local_time(wall().0),
            }),
            "SUBSCRIBE" => message().map(|message| {
                let expires_s = received.expires_s.unwrap_or(self.account.settings.expires_s);
                CascadeInput::Subscribe { request, from, expires_s, message }
            }),
            "INVITE" => match GbSdp::read(&received.body) {
                Ok(offer) => return self.take_invite(received, offer),
                Err(why) => Err(Text::of(why)),
            },
            _ => return self.endpoint.respond(received.id, 501, Content::default()),
        };
        match input {
            Ok(input) => self.step(input),
            Err(why) => {
                self.progress.complain(why);
                self.endpoint.respond(received.id, 400, Content::default());
            }
        }
    }

    /// Most platforms call the channel. Some call us, and name the channel only in the Subject.
    fn take_invite(&mut self, received: &ReceivedRequest, mut offer: GbSdp) {
        let (request, from) = (RequestId(received.id.0), received.peer.address.ip());
        let called = GbId::parse(&received.to).filter(|id| *id != self.account.own_id);
        let named = || GbId::parse(received.subject.as_ref()?.split(':').next()?.trim());
        let channel = called.or_else(named).unwrap_or(self.account.own_id);
        offer.ssrc = offer.ssrc.or(Some(self.account.own_id.live_ssrc(request.0 as u16)));
        let invite = CascadeInput::Invite { request, from, channel, offer: offer.clone() };
        let outputs = self.rules.step(self.now_ms(), invite);
        if let Some(code) = outputs::refusal(&outputs, request)
            && let Some(problem) = invite_problem(&channel.to_string(), &offer, code)
        {
            self.progress.complain(problem);
        }
        self.carry_out(outputs);
    }

    fn now_ms(&self) -> u64 {
        self.began.elapsed().as_millis().try_into().unwrap_or(u64::MAX)
    }

    fn step(&mut self, input: CascadeInput) {
        let outputs = self.rules.step(self.now_ms(), input);
        self.carry_out(outputs);
    }

    fn close_dialogs(&mut self) {
        for dialog in [self.registration.take(), self.subscription.take()].into_iter().flatten() {
            self.endpoint.close(dialog);
        }
    }
}
