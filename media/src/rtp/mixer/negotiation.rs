//! Offers and answers (RFC 3264) for a participant of the mixer. It mixes only G.711, so nothing
//! else is offered or accepted.

use std::net::IpAddr;

use weir_media_rules::sip::sdp::{Audio, Direction, Format, PayloadKind, SdpWriter};

use crate::rtp::relay::peer::RelayPeer;

/// The clock of all that is mixed.
const CLOCK_HZ: u32 = 8_000;
/// What we ask keys to be sent as (RFC 4733).
const EVENT_PAYLOAD_TYPE: u8 = 101;

fn is_mixed(format: &Format) -> bool {
    let known = matches!(format.kind, PayloadKind::Pcma | PayloadKind::Pcmu | PayloadKind::Event);
    known && format.clock_hz == CLOCK_HZ
}

fn is_voice(format: &&Format) -> bool {
    is_mixed(format) && format.kind.is_voice()
}

/// What we offer.
pub(crate) fn offered(writer: &SdpWriter) -> Audio {
    let mut audio = writer.own_audio();
    audio.formats.retain(is_mixed);
    audio
}

/// What we agree to of an offer: one codec, and keys. `None`: nothing of it is
/// mixed.
pub(crate) fn agreed(theirs: &Audio) -> Option<Audio> {
    let voice = theirs.formats.iter().find(is_voice)?;
    let keys = theirs.formats.iter().find(|format| is_mixed(format) && !is_voice(format));
    Some(Audio {
        direction: Direction::Both.answering(theirs.direction),
        formats: [Some(voice), keys].into_iter().flatten().cloned().collect(),
        ptime_ms: Some(20),
        ..theirs.clone()
    })
}

/// Where this telephone is. Who put us on hold hears nothing and is not heard.
/// `None`: nothing that it wants is mixed.
pub(crate) fn set_target(theirs: &Audio, also_from: IpAddr) -> Option<RelayPeer> {
    theirs.formats.iter().find(is_voice)?;
    let usable = theirs.formats.iter().filter(|format| is_mixed(format));
    let mut formats: Vec<(u8, PayloadKind)> =
        usable.map(|format| (format.payload_type, format.kind)).collect();
    // What we have offered it may send, whatever number it gave in its answer.
    if formats.iter().all(|(number, _)| *number != EVENT_PAYLOAD_TYPE) {
        formats.push((EVENT_PAYLOAD_TYPE, PayloadKind::Event));
    }
    Some(RelayPeer {
        rtp: theirs.rtp,
        rtcp: theirs.rtcp,
        nat_address: Some(also_from),
        is_receiving: theirs.direction.receives(),
        formats,
    })
}
