//! Why a camera gives no picture, in its own words where it has some.

/// Why there is no picture, or none any more.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RtspFailure {
    /// Name or password are wrong. `way`: how it asked for them, where that is unusual.
    Refused { way: Option<&'static str> },
    /// It wants a name and a password, and there are none for it.
    NoLogin,
    /// It asks for them in this way, which is not known here.
    UnknownProof(String),
    /// They are right, and not enough.
    Forbidden,
    /// It knows no such path; where it says so, the right one.
    NoStream { moved: Option<String> },
    /// It has no room for another viewer.
    Busy(String),
    /// It sends by UDP only.
    NoTcp,
    /// It has these pictures, and neither H.264 nor H.265.
    Unsupported(String),
    /// Another no.
    Answer(String),
    /// The session is over.
    Ended,
    /// It does not speak RTSP.
    Garbled,
}
