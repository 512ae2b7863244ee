//! A conversation with one camera, a request at a time.

use std::time::Duration;

use axum::http::{Request, StatusCode, header};
use tokio::time::{sleep, timeout};
use url::Url;
use weir_core::clock_and_random::{random_bytes, wall};
use weir_media_rules::camera::steering::SteerCommand;
use weir_media_rules::sip::digest::Login;
use weir_model::bilingual::BilingualText;
use weir_model::text;
use weir_onvif::{
    ANSWER_BYTES_MAX, CameraPreset, OnvifClient, OnvifFailure, OnvifProgress, SoapAnswer,
    SoapRequest,
};
use weir_outlets::{HttpAnswer, HttpEndpoint, HttpFailure};

use crate::failure::SteerFailure;
use crate::message::{OnvifAccess, Preset};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);
const BUSY_DELAY: Duration = Duration::from_millis(200);

#[derive(Debug)]
pub(crate) enum OnvifError {
    Answered(OnvifFailure),
    /// With the reason, in both languages.
    Unreached(String),
    Unanswered,
}

impl From<OnvifFailure> for OnvifError {
    fn from(failure: OnvifFailure) -> Self {
        Self::Answered(failure)
    }
}

impl From<OnvifError> for SteerFailure {
    fn from(error: OnvifError) -> Self {
        match error {
            OnvifError::Answered(failure) => Self::camera(failure),
            OnvifError::Unanswered => Self::unanswered(),
            OnvifError::Unreached(why) => {
                let BilingualText { zh, en } = BilingualText::read(&why);
                Self::camera(text!(
                    "{zh}；请核对摄像机的 ONVIF 地址和端口",
                    "{en}; check the camera's ONVIF address and port"
                ))
            }
        }
    }
}

/// The host of a whole address, as requests are sent to it.
pub(crate) fn host(address: &str) -> Option<String> {
    Url::parse(address).ok()?.host_str().map(str::to_lowercase)
}

pub(super) fn login(access: &OnvifAccess) -> Option<Login> {
    access.login.clone().map(|(user, password)| Login { user, password })
}

fn preset(own: &CameraPreset) -> Preset {
    Preset { token: own.token.clone(), name: own.name.clone() }
}

pub(super) struct OnvifSession {
    pub(super) client: OnvifClient,
    /// That of the last request. Making one for HTTPS reads the machine's certificates.
    endpoint: Option<(String, HttpEndpoint)>,
}

impl OnvifSession {
    /// Returns when the camera is described.
    pub(super) async fn open(client: OnvifClient) -> Result<Self, OnvifError> {
        let mut session = Self { client, endpoint: None };
        session.run().await?;
        Ok(session)
    }

    /// Sends what the client has to ask. It may be dropped at any time.
    async fn run(&mut self) -> Result<(), OnvifError> {
        // An earlier run may have been dropped while it waited.
        self.client.unanswered();
        let unix_s = || (wall().0 / 1_000) as i64;
        loop {
            let random = random_bytes().map_err(|why| OnvifError::Unreached(why.to_string()))?;
            let Some(request) = self.client.request(unix_s(), random) else { return Ok(()) };
            let answer = self.post(request).await?;
            let progress = match &answer {
                Some(HttpAnswer { status, body, challenges, .. }) => {
                    let challenges: Vec<&str> = challenges.iter().map(String::as_str).collect();
                    let (status, body) = (status.as_u16(), body.as_deref().unwrap_or_default());
                    let answer = SoapAnswer { status, challenges: &challenges, body };
                    self.client.answer(unix_s(), answer)?
                }
                None => self.client.broken_off()?,
            };
            if progress == OnvifProgress::Done {
                return Ok(());
            }
            if answer.is_some_and(|one| one.status == StatusCode::SERVICE_UNAVAILABLE) {
                sleep(BUSY_DELAY).await;
            }
        }
    }

    /// `None`: the camera has closed the connection without an answer.
    async fn post(&mut self, request: SoapRequest) -> Result<Option<HttpAnswer>, OnvifError> {
        let SoapRequest { url, content_type, authorization, body } = request;
        let endpoint = match self.endpoint.take().filter(|(made_for, _)| *made_for == url) {
            Some((_, endpoint)) => endpoint,
            None => HttpEndpoint::new(&url, None)
                .map_err(|why| OnvifError::Unreached(why.to_string()))?
                .with_answers_up_to(ANSWER_BYTES_MAX)
                .keeping_broken_answers()
                .avoiding_host_services(),
        };
        let (_, endpoint) = self.endpoint.insert((url, endpoint));
        let mut head = Request::post(endpoint.target(""))
            .header(header::HOST, endpoint.host())
            .header(header::CONTENT_TYPE, content_type);
        if let Some(proof) = authorization {
            head = head.header(header::AUTHORIZATION, proof);
        }
        let answer = timeout(REQUEST_TIMEOUT, endpoint.answer(head, body.into_bytes())).await;
        match answer.map_err(|_| OnvifError::Unanswered)? {
            Err(HttpFailure::Unanswered(Some(_))) => Ok(None),
            answer => answer.map(Some).map_err(|why| OnvifError::Unreached(why.reason())),
        }
    }
}

/// A session, and the profile by which one of the camera's heads is steered.
pub(crate) struct OnvifHead {
    session: OnvifSession,
    profile: String,
    source: String,
}

impl OnvifHead {
    /// Without a `profile` the first that steers is taken.
    pub(crate) async fn open(
        access: &OnvifAccess,
        profile: Option<&str>,
    ) -> Result<Self, OnvifError> {
        let client = OnvifClient::for_steering(&access.address, login(access))?;
        let session = OnvifSession::open(client).await?;
        let mut all = session.client.description().ok_or(OnvifFailure::NotReady)?.profiles.iter();
        let chosen = match profile {
            Some(token) => all.find(|one| one.token == token).ok_or(OnvifFailure::NoProfile)?,
            None => all.find(|one| one.is_steerable).ok_or(OnvifFailure::NoSteering)?,
        };
        let (profile, source) = (chosen.token.clone(), chosen.source.clone());
        Ok(Self { session, profile, source })
    }

    pub(crate) async fn steer(&mut self, command: SteerCommand) -> Result<(), OnvifError> {
        self.session.client.steer(&self.profile, command)?;
        self.session.run().await
    }

    pub(crate) async fn presets(&mut self) -> Result<Vec<Preset>, OnvifError> {
        self.session.client.read_presets(&self.profile)?;
        self.session.run().await?;
        let camera = self.session.client.description();
        let listed = camera.and_then(|camera| camera.presets.get(&self.source));
        Ok(listed.into_iter().flatten().map(preset).collect())
    }

    /// Returns its token.
    pub(crate) async fn save_preset(
        &mut self,
        name: &str,
        token: Option<&str>,
    ) -> Result<String, OnvifError> {
        self.session.client.save_preset(&self.profile, name, token)?;
        self.session.run().await?;
        let saved = self.session.client.saved_token();
        Ok(saved.ok_or(OnvifFailure::Garbled { status: 200 })?.to_owned())
    }
}
