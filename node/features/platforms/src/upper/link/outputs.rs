//! Carries out what the cascade's rules say.

use std::collections::VecDeque;
use std::net::SocketAddr;

use tokio::sync::oneshot;
use weir_gb28181::cascade::{CascadeInput, CascadeOutput, CascadeState, UpwardId};
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::{AnsweredCommand, Charset, MANSCDP_CONTENT_TYPE, Manscdp, ManscdpBody};
use weir_gb28181::platform::{ChannelCommand, RequestId, SenderFilter, SessionId};
use weir_gb28181::sdp::GbSdp;
use weir_model::directory::{Camera, GbCharset};
use weir_model::text;
use weir_sip::endpoint::{Content, ExchangeId, Peer};
use weir_video::FeedId;

use super::{UpperLink, UpperSession};
use crate::upper::heads::translate;
use crate::upper::picture::PictureTask;
use crate::upper::status::{UpperState, registration_problem};

/// The status with which these outputs answer a request at once.
pub(super) fn refusal(outputs: &[CascadeOutput], request: RequestId) -> Option<u16> {
    outputs.iter().find_map(|output| match output {
        CascadeOutput::Reply(to, code) if *to == request => Some(*code),
        _ => None,
    })
}

impl UpperLink {
    pub(super) fn carry_out(&mut self, outputs: Vec<CascadeOutput>) {
        let mut outputs = VecDeque::from(outputs);
        while let Some(output) = outputs.pop_front() {
            if let Some(input) = self.carry_out_one(output) {
                outputs.extend(self.rules.step(self.now_ms(), input));
            }
        }
    }

    /// Returns what has failed at once.
    fn carry_out_one(&mut self, output: CascadeOutput) -> Option<CascadeInput> {
        match output {
            // In a pair, the other node may have registered already.
            CascadeOutput::Register { expires_s: 0, .. } if !self.platforms.sites.has_devices() => {
            }
            CascadeOutput::Register { request, expires_s } => {
                let sent = self.register(expires_s);
                return self.await_answer(request, sent);
            }
            CascadeOutput::Message(request, message) => {
                let sent = self.request("MESSAGE", self.content(&message));
                return self.await_answer(request, sent);
            }
            CascadeOutput::Notify(request, message) => {
                let sent = self.notify(&message);
                return self.await_answer(request, sent);
            }
            CascadeOutput::Reply(request, code) => {
                self.endpoint.respond(ExchangeId(request.0), code, Content::default());
            }
            CascadeOutput::Grant { request, expires_s, outcome } => {
                self.grant(ExchangeId(request.0), expires_s, &outcome);
            }
            CascadeOutput::OpenSource { session, request, channel, offer } => {
                let opened = self.open_source(session, ExchangeId(request.0), channel, offer);
                return opened.is_none().then_some(CascadeInput::SourceOpened(session, None));
            }
            CascadeOutput::Accept { session, request, answer } => {
                let content = Content::new("application/sdp", answer.write().into_bytes());
                self.endpoint.respond(ExchangeId(request.0), 200, content);
                self.sessions.get_mut(&session)?.answer = Some(answer);
            }
            CascadeOutput::SendPicture(session) => {
                let session = self.sessions.get_mut(&session)?;
                let _task_has_ended = session.acked.take()?.send(session.answer.take()?);
            }
            CascadeOutput::Close(session) => {
                let session = self.sessions.remove(&session)?;
                session.task.abort();
                self.endpoint.close(session.exchange);
            }
            CascadeOutput::Command(channel, command) => self.command(channel, command),
            CascadeOutput::State(state) => self.enter(state),
        }
        None
    }

    fn peer(&mut self) -> Option<Peer> {
        let address = self.account.address;
        let peer = match self.account.is_tcp() {
            true => self.endpoint.connect(address)?,
            false => Peer { address, connection: None },
        };
        self.connection = peer.connection;
        Some(peer)
    }

    fn content(&self, message: &Manscdp) -> Content {
        let charset = match self.account.settings.charset {
            GbCharset::Gb2312 => Charset::Gb2312,
            GbCharset::Utf8 => Charset::Utf8,
        };
        Content::new(MANSCDP_CONTENT_TYPE, message.write(charset))
    }

    fn request(&mut self, method: &'static str, content: Content) -> Option<ExchangeId> {
        let (peer, account) = (self.peer()?, &self.account);
        let [from, to] = [account.own_id, account.server_id].map(|id| account.uri(id));
        Some(self.endpoint.request(peer, &from, &to, method, content, account.login()))
    }

    fn await_answer(
        &mut self,
        request: UpwardId,
        sent: Option<ExchangeId>,
    ) -> Option<CascadeInput> {
        let Some(exchange) = sent else {
            return Some(CascadeInput::Answered { request, code: 503, expires_s: None });
        };
        self.requests.insert(exchange, request);
        None
    }

    /// A renewal keeps the Call-ID, by which platforms tell it from a restart.
    fn register(&mut self, expires_s: u32) -> Option<ExchangeId> {
        let (peer, content) = (self.peer()?, || Content::default().with("Expires", expires_s));
        let renew = |dialog| self.endpoint.request_in(dialog, Some(peer), "REGISTER", content());
        if let Some(renewal) = self.registration.and_then(renew) {
            return Some(renewal);
        }
        self.registration = self.request("REGISTER", content());
        self.registration
    }

    fn notify(&mut self, message: &Manscdp) -> Option<ExchangeId> {
        let content = self.content(message).with("Event", "Catalog");
        let content = content.with("Subscription-State", "active");
        self.endpoint.request_in(self.subscription?, None, "NOTIFY", content)
    }

    /// Alarms go up as messages, so only the catalogue's dialog is kept.
    fn grant(&mut self, exchange: ExchangeId, expires_s: u32, outcome: &Manscdp) {
        self.endpoint.respond(exchange, 200, self.content(outcome).with("Expires", expires_s));
        let needless = match outcome.body {
            ManscdpBody::Outcome { command: AnsweredCommand::Catalog, .. } => {
                self.subscription.replace(exchange)
            }
            _ => Some(exchange),
        };
        needless.into_iter().for_each(|dialog| self.endpoint.close(dialog));
    }

    fn is_over_satellite(&self, camera: &Camera) -> bool {
        let sites = &self.platforms.sites;
        camera.site != sites.own
            && sites.peer_of(&camera.site).is_some_and(|peer| sites.dish(peer).is_some())
    }

    fn open_source(
        &mut self,
        session: SessionId,
        exchange: ExchangeId,
        channel: GbId,
        offer: GbSdp,
    ) -> Option<()> {
        let Some(port) = self.driver.ports().open(offer.transport.opposite()) else {
            self.progress.complain(text!(
                "没有空闲的媒体端口，请扩大 [gb28181] media_ports",
                "no media port is free; widen [gb28181] media_ports"
            ));
            return None;
        };
        let (offered, upper) = (self.channels.get(&channel)?, self.account.address);
        // Only one stream of a camera crosses a satellite.
        let is_second = offer.stream.is_some_and(|number| number > 0)
            && offered.settings.has_second_stream()
            && !self.is_over_satellite(&offered.camera);
        let feed = FeedId { camera: offered.camera.id.clone(), is_second };
        let watch = self.platforms.video.videos.watch_feed(feed);
        let hosts = &self.account.settings.media_hosts;
        let media_host = hosts.iter().find(|host| **host == offer.address.ip()).or(hosts.first());
        let task = PictureTask {
            session,
            channel,
            watch: watch.clone(),
            address: SocketAddr::new(self.endpoint.local_towards(upper).ip(), port.number()),
            filter: SenderFilter::new(upper.ip(), media_host.copied()),
            offer,
            progress: self.progress.clone(),
            inputs: self.inputs.clone(),
        };
        let (acked, ack) = oneshot::channel();
        let (task, acked) = (self.pictures.spawn(task.run(port, ack)), Some(acked));
        let opened = UpperSession { exchange, channel, watch, answer: None, acked, task };
        self.sessions.insert(session, opened);
        Some(())
    }

    fn command(&mut self, channel: GbId, command: ChannelCommand) {
        match (command, self.channels.get(&channel)) {
            (ChannelCommand::KeyFrame, _) => {
                let sessions = self.sessions.values().filter(|one| one.channel == channel);
                sessions.for_each(|session| session.watch.ask_for_key());
            }
            (ChannelCommand::Steer(command), Some(offered)) => {
                let steps_only = self.is_over_satellite(&offered.camera);
                if let Some(command) = translate(offered, command, steps_only) {
                    self.heads.steer(&offered.camera.id, command);
                }
            }
            (ChannelCommand::Steer(_) | ChannelCommand::ListPresets, _) => {}
        }
    }

    fn enter(&mut self, state: CascadeState) {
        let upper = self.account.id.clone();
        match state {
            CascadeState::Registered => {
                tracing::info!(%upper, "已注册到上级平台 / registered at an upper platform");
                self.progress.enter(UpperState::Registered, None);
            }
            CascadeState::Failed(code) => {
                self.close_dialogs();
                let why = registration_problem(&upper, code, self.account.password.is_some());
                tracing::warn!(%upper, %why, "未注册到上级平台 / not registered at an upper platform");
                self.progress.enter(UpperState::Failed, Some(why));
            }
            CascadeState::Registering | CascadeState::Stopped => {}
        }
    }
}
