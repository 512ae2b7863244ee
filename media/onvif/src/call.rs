//! The bodies of requests, with their elements in the order of the WSDL.

use quick_xml::escape::escape;
use weir_media_rules::camera::steering::{Motion, RESEND_INTERVAL_MS, SteerCommand};

pub(crate) const DEVICE: &str = "http://www.onvif.org/ver10/device/wsdl";
pub(crate) const MEDIA: &str = "http://www.onvif.org/ver10/media/wsdl";
pub(crate) const MEDIA2: &str = "http://www.onvif.org/ver20/media/wsdl";
pub(crate) const PTZ: &str = "http://www.onvif.org/ver20/ptz/wsdl";

/// The camera stops by itself after this, should our Stop never reach it.
const MOVE_TIMEOUT_S: u64 = 2 * RESEND_INTERVAL_MS / 1_000;
/// The largest step is a tenth of the camera's range.
const STEP_DIVISOR: f32 = 1_000.0;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Call {
    Clock,
    Services,
    Capabilities,
    Information,
    Profiles { media2: bool },
    Stream { media2: bool, profile: String },
    Presets { profile: String },
    SavePreset { profile: String, name: String, token: Option<String> },
    Steer { profile: String, command: SteerCommand },
}

/// What a camera has refused, and is therefore told in another way.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Dialect {
    pub(crate) lacks_timeout: bool,
    /// It stops at a movement with a speed of zero.
    pub(crate) lacks_stop: bool,
    /// The last movement, whose axes such a stop names.
    pub(crate) last_motion: Motion,
}

impl Call {
    /// Whether it does no harm to carry it out twice.
    pub(crate) fn is_repeatable(&self) -> bool {
        !matches!(
            self,
            Self::SavePreset { .. } | Self::Steer { command: SteerCommand::Step(_), .. }
        )
    }

    /// Its namespace and its name.
    pub(crate) fn operation(&self, dialect: Dialect) -> (&'static str, &'static str) {
        let media = |media2: bool| if media2 { MEDIA2 } else { MEDIA };
        match self {
            Self::Clock => (DEVICE, "GetSystemDateAndTime"),
            Self::Services => (DEVICE, "GetServices"),
            Self::Capabilities => (DEVICE, "GetCapabilities"),
            Self::Information => (DEVICE, "GetDeviceInformation"),
            Self::Profiles { media2 } => (media(*media2), "GetProfiles"),
            Self::Stream { media2, .. } => (media(*media2), "GetStreamUri"),
            Self::Presets { .. } => (PTZ, "GetPresets"),
            Self::SavePreset { .. } => (PTZ, "SetPreset"),
            Self::Steer { command: SteerCommand::Move(_), .. } => (PTZ, "ContinuousMove"),
            Self::Steer { command: SteerCommand::Step(_), .. } => (PTZ, "RelativeMove"),
            Self::Steer { command: SteerCommand::Preset(_), .. } => (PTZ, "GotoPreset"),
            Self::Steer { command: SteerCommand::Stop, .. } => {
                (PTZ, if dialect.lacks_stop { "ContinuousMove" } else { "Stop" })
            }
        }
    }

    pub(crate) fn body(&self, dialect: Dialect) -> String {
        let inner = match self {
            Self::Clock | Self::Information | Self::Profiles { media2: false } => String::new(),
            Self::Services => field("IncludeCapability", "false"),
            Self::Capabilities => field("Category", "All"),
            Self::Profiles { media2: true } => field("Type", "All"),
            Self::Stream { media2: true, profile } => {
                [field("Protocol", "RTSP"), field("ProfileToken", profile)].concat()
            }
            Self::Stream { media2: false, profile } => format!(
                "<o:StreamSetup><tt:Stream>RTP-Unicast</tt:Stream><tt:Transport>\
                 <tt:Protocol>RTSP</tt:Protocol></tt:Transport></o:StreamSetup>{}",
                field("ProfileToken", profile)
            ),
            Self::Presets { profile } => field("ProfileToken", profile),
            Self::SavePreset { profile, name, token } => {
                let token = token.as_deref().map(|token| field("PresetToken", token));
                let named = [field("ProfileToken", profile), field("PresetName", name)];
                named.into_iter().chain(token).collect()
            }
            Self::Steer { profile, command } => {
                [field("ProfileToken", profile), steering(command, dialect)].concat()
            }
        };
        let (namespace, name) = self.operation(dialect);
        format!(
            "<o:{name} xmlns:o=\"{namespace}\" xmlns:tt=\"http://www.onvif.org/ver10/schema\">\
             {inner}</o:{name}>"
        )
    }
}

fn field(name: &str, value: &str) -> String {
    format!("<o:{name}>{}</o:{name}>", escape(value))
}

fn steering(command: &SteerCommand, dialect: Dialect) -> String {
    let velocity =
        |motion, axes| format!("<o:Velocity>{}</o:Velocity>", vector(motion, axes, 100.0));
    match command {
        SteerCommand::Move(motion) if dialect.lacks_timeout => velocity(*motion, motion.axes()),
        SteerCommand::Move(motion) => {
            format!(
                "{}<o:Timeout>PT{MOVE_TIMEOUT_S}S</o:Timeout>",
                velocity(*motion, motion.axes())
            )
        }
        SteerCommand::Step(motion) => {
            let step = vector(*motion, motion.axes(), STEP_DIVISOR);
            format!("<o:Translation>{step}</o:Translation>")
        }
        SteerCommand::Stop if dialect.lacks_stop => {
            let [turns, zooms] = dialect.last_motion.axes();
            velocity(Motion::default(), [turns || !zooms, zooms])
        }
        SteerCommand::Preset(token) => field("PresetToken", token),
        SteerCommand::Stop => [field("PanTilt", "true"), field("Zoom", "true")].concat(),
    }
}

/// An axis at rest is left out, for a camera may lack it.
fn vector(motion: Motion, [turns, zooms]: [bool; 2], divisor: f32) -> String {
    let [x, y, zoom] = motion.percents().map(|percent| f32::from(percent) / divisor);
    let turn = turns.then(|| format!("<tt:PanTilt x=\"{x}\" y=\"{y}\"/>"));
    let zoom = zooms.then(|| format!("<tt:Zoom x=\"{zoom}\"/>"));
    turn.into_iter().chain(zoom).collect()
}
