//! The little of STUN (RFC 8489) that routing needs. Only the node checks a message's integrity.

const COOKIE: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];
const BINDING_REQUEST: u16 = 0x0001;
const BINDING_SUCCESS: u16 = 0x0101;
const USERNAME: u16 = 0x0006;
const MESSAGE_INTEGRITY: u16 = 0x0008;

/// The attributes of a whole message of this type.
fn attributes(packet: &[u8], message_type: u16) -> Option<&[u8]> {
    let (head, rest) = packet.split_first_chunk::<20>()?;
    let length = usize::from(u16::from_be_bytes([head[2], head[3]]));
    let fits = head[..2] == message_type.to_be_bytes() && head[4..8] == COOKIE;
    (fits && length == rest.len() && length.is_multiple_of(4)).then_some(rest)
}

/// The receiver's ufrag in an ICE check: USERNAME up to its colon (RFC 8445 §7.2.2).
pub fn requested_ufrag(packet: &[u8]) -> Option<&str> {
    let mut rest = attributes(packet, BINDING_REQUEST)?;
    loop {
        let (head, after) = rest.split_first_chunk::<4>()?;
        let length = usize::from(u16::from_be_bytes([head[2], head[3]]));
        match u16::from_be_bytes([head[0], head[1]]) {
            USERNAME => {
                let (ufrag, _) = str::from_utf8(after.get(..length)?).ok()?.split_once(':')?;
                return is_ufrag(ufrag).then_some(ufrag);
            }
            // What follows is not signed, and the node ignores it.
            MESSAGE_INTEGRITY => return None,
            _ => rest = after.get(length.next_multiple_of(4)..)?,
        }
    }
}

pub fn is_binding_success(packet: &[u8]) -> bool {
    attributes(packet, BINDING_SUCCESS).is_some()
}

/// RFC 8839 §5.4.
pub fn is_ufrag(text: &str) -> bool {
    let is_ice_char = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/');
    (4..=256).contains(&text.len()) && text.bytes().all(is_ice_char)
}

#[cfg(test)]
pub(crate) mod tests {
    use proptest::prelude::*;

    use super::*;

    /// The sample request of RFC 5769 §2.1.
    const SAMPLE: &[u8] = b"\x00\x01\x00\x58\x21\x12\xa4\x42\xb7\xe7\xa7\x01\xbc\x34\xd6\x86\
        \xfa\x87\xdf\xae\x80\x22\x00\x10STUN test client\x00\x24\x00\x04\x6e\x00\x01\xff\
        \x80\x29\x00\x08\x93\x2f\xf9\xb1\x51\x26\x3b\x36\x00\x06\x00\x09evtj:h6vY   \
        \x00\x08\x00\x14\x9a\xea\xa7\x0c\xbf\xd8\xcb\x56\x78\x1e\xf2\xb5\xb2\xd3\xf2\x49\
        \xc1\xb5\x71\xa2\x80\x28\x00\x04\xe5\x7a\x3b\xcf";
    pub(crate) const SUCCESS: &[u8] = b"\x01\x01\x00\x00\x21\x12\xa4\x42transaction!";

    /// The sample, with another ufrag of four letters.
    pub(crate) fn check_for(ufrag: &str) -> Vec<u8> {
        let mut packet = SAMPLE.to_vec();
        packet[64..68].copy_from_slice(ufrag.as_bytes());
        packet
    }

    #[test]
    fn the_sample_of_the_rfc_names_its_receiver() {
        assert_eq!(requested_ufrag(SAMPLE), Some("evtj"));
        assert!(is_binding_success(SUCCESS) && !is_binding_success(SAMPLE));
        assert_eq!(requested_ufrag(SUCCESS), None);
        assert_eq!(requested_ufrag(&check_for("a\nbc")), None);
        for length in 0..SAMPLE.len() {
            assert_eq!(requested_ufrag(&SAMPLE[..length]), None);
        }
    }

    proptest! {
        #[test]
        fn a_damaged_check_names_a_proper_ufrag_or_none(at in 0..SAMPLE.len(), byte: u8) {
            let mut packet = SAMPLE.to_vec();
            packet[at] = byte;
            let named = requested_ufrag(&packet);
            prop_assert!(named.is_none_or(|ufrag| ufrag.len() == 4));
            if at < 8 && byte != SAMPLE[at] {
                prop_assert_eq!(named, None);
            }
        }
    }
}
