//! What the owner of a call wants of its leg.

use weir_media_rules::sip::sdp::SdpError;

/// What an owner wants of a leg.
#[derive(Debug)]
pub(crate) enum LegCommand {
    Ring {
        code: u16,
        sdp: String,
    },
    Answer {
        sdp: String,
    },
    Refuse {
        code: u16,
        reason: String,
    },
    /// The same, for what its session description lacks.
    RefuseMedia {
        error: SdpError,
    },
    Reinvite {
        sdp: String,
    },
    AcceptReinvite {
        sdp: String,
    },
    Info {
        content_type: String,
        body: Vec<u8>,
    },
    /// How it goes with the last REFER.
    TellReferrer {
        code: u16,
    },
    ShowParty {
        number: String,
        name: String,
    },
    /// Ask the far side whether it is still there.
    Refresh,
    DeferRefreshes,
}

impl LegCommand {
    /// With another wording of its session description.
    pub(crate) fn map_sdp(mut self, word: impl FnOnce(&str) -> String) -> Self {
        match &mut self {
            Self::Ring { sdp, .. }
            | Self::Answer { sdp }
            | Self::Reinvite { sdp }
            | Self::AcceptReinvite { sdp } => *sdp = word(sdp),
            Self::Refuse { .. }
            | Self::RefuseMedia { .. }
            | Self::Info { .. }
            | Self::TellReferrer { .. }
            | Self::ShowParty { .. }
            | Self::Refresh
            | Self::DeferRefreshes => {}
        }
        self
    }

    /// How much it carries, in bytes.
    pub(crate) fn len(&self) -> usize {
        match self {
            Self::Ring { sdp, .. }
            | Self::Answer { sdp }
            | Self::Reinvite { sdp }
            | Self::AcceptReinvite { sdp } => sdp.len(),
            Self::Refuse { reason, .. } => reason.len(),
            Self::Info { content_type, body } => content_type.len() + body.len(),
            Self::ShowParty { number, name } => number.len() + name.len(),
            Self::RefuseMedia { .. }
            | Self::TellReferrer { .. }
            | Self::Refresh
            | Self::DeferRefreshes => 0,
        }
    }
}
