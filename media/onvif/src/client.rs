//! From an address and a login to a camera's streams and presets, and then its steering. The
//! driver sends what [`OnvifClient::request`] gives and hands back the answer, one at a time.

use std::collections::{BTreeSet, VecDeque};

use url::Url;
use weir_media_rules::camera::steering::{SteerCommand, is_token};
use weir_media_rules::sip::digest::Login;

use crate::address;
use crate::answers::{self, CameraDescription, ServiceAddresses};
use crate::call::{Call, MEDIA, MEDIA2, PTZ};
use crate::failure::OnvifFailure;
use crate::session::{Session, SoapAnswer, SoapRequest};
use crate::xml::{Element, shown};

const LOGIN_BYTES_MAX: usize = 256;
const MISSING_MAX: usize = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnvifProgress {
    /// There is another request to send.
    More,
    /// The description is whole, or the command was taken.
    Done,
}

/// After a failure to describe, or once the camera refuses a login that it took before (its clock
/// may have jumped), make a new one.
#[derive(Debug)]
pub struct OnvifClient {
    device: Url,
    session: Session,
    services: ServiceAddresses,
    calls: VecDeque<Call>,
    /// The request that is under way.
    sent: Option<Call>,
    /// The request that found the camera busy, and is being made a second time.
    repeated: Option<Call>,
    camera: CameraDescription,
    is_described: bool,
    asks_for_streams: bool,
    saved_token: Option<String>,
}

impl OnvifClient {
    pub fn new(address: &str, login: Option<Login>) -> Result<Self, OnvifFailure> {
        let is_bad = |text: &str| text.len() > LOGIN_BYTES_MAX || text.contains(char::is_control);
        if login.as_ref().is_some_and(|login| is_bad(&login.user) || is_bad(&login.password)) {
            return Err(OnvifFailure::BadLogin);
        }
        Ok(Self {
            device: address::device(address).ok_or(OnvifFailure::BadAddress)?,
            session: Session::new(login),
            services: ServiceAddresses::new(),
            calls: VecDeque::from([Call::Clock, Call::Information, Call::Services]),
            sent: None,
            repeated: None,
            camera: CameraDescription::default(),
            is_described: false,
            asks_for_streams: true,
            saved_token: None,
        })
    }

    /// Its description has profiles without streams or presets, which saves a recorder hundreds
    /// of requests before the first movement.
    pub fn for_steering(address: &str, login: Option<Login>) -> Result<Self, OnvifFailure> {
        Ok(Self { asks_for_streams: false, ..Self::new(address, login)? })
    }

    /// The whole address of the device service.
    pub fn address(&self) -> &str {
        self.device.as_str()
    }

    pub fn description(&self) -> Option<&CameraDescription> {
        self.is_described.then_some(&self.camera)
    }

    fn check_steerable(&self, profile: &str) -> Result<(), OnvifFailure> {
        let camera = self.description().ok_or(OnvifFailure::NotReady)?;
        let known = camera.profiles.iter().find(|one| one.token == profile);
        let is_steerable = known.ok_or(OnvifFailure::NoProfile)?.is_steerable;
        if is_steerable { Ok(()) } else { Err(OnvifFailure::NoSteering) }
    }

    /// Reads the presets of this profile's source into the description again.
    pub fn read_presets(&mut self, profile: &str) -> Result<(), OnvifFailure> {
        self.check_steerable(profile)?;
        self.calls.push_back(Call::Presets { profile: profile.to_owned() });
        Ok(())
    }

    /// Saves where the camera points: over the preset `token`, or as a new one.
    pub fn save_preset(
        &mut self,
        profile: &str,
        name: &str,
        token: Option<&str>,
    ) -> Result<(), OnvifFailure> {
        self.check_steerable(profile)?;
        self.saved_token = token.map(str::to_owned);
        let (profile, name, token) = (profile.into(), shown(name), self.saved_token.clone());
        self.calls.push_back(Call::SavePreset { profile, name, token });
        Ok(())
    }

    /// The token of the preset that was saved last, if it is known.
    pub fn saved_token(&self) -> Option<&str> {
        self.saved_token.as_deref()
    }

    /// Takes the place of a command that has not been sent yet, so none waits to be late.
    pub fn steer(&mut self, profile: &str, command: SteerCommand) -> Result<(), OnvifFailure> {
        self.check_steerable(profile)?;
        if matches!(&command, SteerCommand::Preset(token) if !is_token(token)) {
            return Err(OnvifFailure::NoPreset);
        }
        // A Stop is never dropped for anything but another Stop.
        let is_stop = command == SteerCommand::Stop;
        self.calls.retain(|call| match call {
            Call::Steer { profile: other, command: waiting } if other == profile => {
                *waiting == SteerCommand::Stop && !is_stop
            }
            _ => true,
        });
        self.calls.push_back(Call::Steer { profile: profile.to_owned(), command });
        Ok(())
    }

    /// None while one is under way, or if there is nothing to ask. `random` is never used twice.
    pub fn request(&mut self, unix_s: i64, random: [u8; 16]) -> Option<SoapRequest> {
        if self.sent.is_some() {
            return None;
        }
        let call = self.calls.pop_front()?;
        if let Call::Steer { command: SteerCommand::Move(motion), .. } = call {
            self.session.dialect.last_motion = motion;
        }
        let (service, _) = call.operation(self.session.dialect);
        let url = self.services.get(service).unwrap_or(&self.device);
        let request = self.session.request(url, &call, unix_s, random);
        self.sent = Some(call);
        Some(request)
    }

    /// No answer came in time. A command is given up; a question is asked again by the next
    /// request, if the driver cares to make one.
    pub fn unanswered(&mut self) {
        self.session.repeats = 0;
        if let Some(call) = self.sent.take().filter(|_| !self.is_described) {
            self.calls.push_front(call);
        }
    }

    pub fn answer(
        &mut self,
        unix_s: i64,
        answer: SoapAnswer<'_>,
    ) -> Result<OnvifProgress, OnvifFailure> {
        let call = self.sent.take().ok_or(OnvifFailure::NotReady)?;
        let taken = match self.session.answer(&call, answer) {
            Ok(Some(response)) => self.take(&call, &response, unix_s),
            Ok(None) => {
                self.calls.push_front(call);
                return Ok(OnvifProgress::More);
            }
            Err(failure) => Err(failure),
        };
        self.go_on(call, taken)
    }

    /// The camera has closed the connection without an answer.
    pub fn broken_off(&mut self) -> Result<OnvifProgress, OnvifFailure> {
        let call = self.sent.take().ok_or(OnvifFailure::NotReady)?;
        self.go_on(call, Err(OnvifFailure::Busy))
    }

    /// Whether a call that has failed is made again, perhaps in another dialect.
    fn tries_again(&mut self, call: &Call, failure: &OnvifFailure) -> bool {
        use OnvifFailure::{Busy, Fault, Garbled, Unsupported};
        let dialect = &mut self.session.dialect;
        match (call, failure) {
            (Call::Steer { command: SteerCommand::Move(_), .. }, Fault(words))
                if words.to_lowercase().contains("timeout") =>
            {
                !std::mem::replace(&mut dialect.lacks_timeout, true)
            }
            (_, Busy) if self.repeated.as_ref() != Some(call) => {
                self.repeated = Some(call.clone());
                call.is_repeatable()
            }
            // When both ways have failed, the next stop begins with the standard's again.
            (
                Call::Steer { command: SteerCommand::Stop, .. },
                Busy | Fault(_) | Garbled { .. } | Unsupported,
            ) => {
                dialect.lacks_stop = !dialect.lacks_stop;
                dialect.lacks_stop
            }
            _ => false,
        }
    }

    fn go_on(
        &mut self,
        call: Call,
        taken: Result<(), OnvifFailure>,
    ) -> Result<OnvifProgress, OnvifFailure> {
        if taken.as_ref().is_err_and(|failure| self.tries_again(&call, failure)) {
            self.calls.push_front(call);
            return Ok(OnvifProgress::More);
        }
        self.repeated = None;
        let outcome = taken.or_else(|failure| self.go_without(&call, failure));
        if outcome.is_err() && !self.is_described {
            self.calls.clear();
        }
        outcome?;
        if !self.calls.is_empty() {
            return Ok(OnvifProgress::More);
        }
        self.camera.profiles.retain(|one| one.stream.is_some() || !self.asks_for_streams);
        if self.camera.profiles.is_empty() {
            let why = self.camera.missing.iter().find(|(name, _)| *name == "GetStreamUri");
            return Err(why.map_or(OnvifFailure::NoStreams, |(_, why)| why.clone()));
        }
        self.is_described = true;
        Ok(OnvifProgress::Done)
    }

    fn take(&mut self, call: &Call, response: &Element, unix_s: i64) -> Result<(), OnvifFailure> {
        let camera = &mut self.camera;
        match call {
            Call::Clock => {
                let ahead_s = |kind| Some(answers::clock(response, kind)?.saturating_sub(unix_s));
                camera.clock_ahead_s = ahead_s("UTCDateTime");
                let told = camera.clock_ahead_s.or_else(|| ahead_s("LocalDateTime"));
                self.session.clock_ahead_s = told.unwrap_or(0);
            }
            Call::Information => {
                [camera.maker, camera.model, camera.firmware, camera.serial] =
                    ["Manufacturer", "Model", "FirmwareVersion", "SerialNumber"]
                        .map(|name| shown(response.text(name)));
            }
            Call::Services | Call::Capabilities => {
                self.services = answers::services(response, &self.device);
                let media2 = self.services.contains_key(MEDIA2);
                if !media2 && !self.services.contains_key(MEDIA) {
                    return Err(OnvifFailure::NoStreams);
                }
                self.calls.push_back(Call::Profiles { media2 });
            }
            Call::Profiles { media2 } => return self.take_profiles(*media2, response),
            Call::Stream { profile, .. } => {
                let stream = answers::stream(response, &self.device);
                let stream = stream.ok_or(OnvifFailure::NoStreams)?;
                if let Some(one) = camera.profiles.iter_mut().find(|one| one.token == *profile) {
                    one.stream = Some(stream);
                }
            }
            Call::Presets { profile } => {
                if let Some(one) = camera.profiles.iter().find(|one| one.token == *profile) {
                    camera.presets.insert(one.source.clone(), answers::presets(response));
                }
            }
            Call::SavePreset { .. } => {
                let token = Some(response.text("PresetToken")).filter(|token| is_token(token));
                self.saved_token = token.map(str::to_owned).or(self.saved_token.take());
            }
            Call::Steer { .. } => {}
        }
        Ok(())
    }

    fn take_profiles(&mut self, media2: bool, response: &Element) -> Result<(), OnvifFailure> {
        self.camera.profiles = answers::profiles(response);
        let mut sources = BTreeSet::new();
        for one in &mut self.camera.profiles {
            one.is_steerable &= self.services.contains_key(PTZ);
            if !self.asks_for_streams {
                continue;
            }
            self.calls.push_back(Call::Stream { media2, profile: one.token.clone() });
            if one.is_steerable && sources.insert(one.source.clone()) {
                self.calls.push_back(Call::Presets { profile: one.token.clone() });
            }
        }
        if self.camera.profiles.is_empty() { Err(OnvifFailure::NoStreams) } else { Ok(()) }
    }

    /// Asks in the older way, or notes what is missing. A login that never worked ends it all.
    fn go_without(&mut self, call: &Call, failure: OnvifFailure) -> Result<(), OnvifFailure> {
        use OnvifFailure::{Clock, Forbidden, NoLogin, Refused};
        if matches!(failure, Clock | Forbidden | NoLogin | Refused) && !self.session.is_proven {
            return Err(failure);
        }
        match call {
            Call::Services => self.calls.push_back(Call::Capabilities),
            Call::Profiles { media2: true } if self.services.contains_key(MEDIA) => {
                self.calls.push_back(Call::Profiles { media2: false });
            }
            Call::Presets { .. } if self.is_described => return Err(failure),
            Call::Capabilities
            | Call::Profiles { .. }
            | Call::SavePreset { .. }
            | Call::Steer { .. } => return Err(failure),
            Call::Clock | Call::Information | Call::Stream { .. } | Call::Presets { .. } => {
                self.camera.missing.push((call.operation(self.session.dialect).1, failure));
                self.camera.missing.truncate(MISSING_MAX);
            }
        }
        Ok(())
    }
}
