//! The eight bytes of `PTZCmd`, written in hexadecimal.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PtzCommand {
    /// Speeds: right, up and closer are positive. Pan and tilt go to 255, zoom to 15. The camera
    /// moves until it is told [`PtzCommand::STOP`].
    Move {
        pan: i16,
        tilt: i16,
        zoom: i8,
    },
    SetPreset(u8),
    GoToPreset(u8),
    DeletePreset(u8),
    /// Focus, iris, tours and wipers: the fourth to seventh byte.
    Other([u8; 4]),
}

fn checksum(bytes: &[u8]) -> u8 {
    bytes.iter().fold(0, |sum, byte| sum.wrapping_add(*byte))
}

/// A speed's bit of direction, and its size.
fn split_speed(speed: i16, forward: u8, back: u8, most: u16) -> (u8, u8) {
    let bit = match speed {
        1.. => forward,
        0 => 0,
        _ => back,
    };
    (bit, speed.unsigned_abs().min(most) as u8)
}

impl PtzCommand {
    pub const STOP: Self = Self::Move { pan: 0, tilt: 0, zoom: 0 };

    pub fn to_hex(self) -> String {
        let [code, first, second, third] = match self {
            Self::Move { pan, tilt, zoom } => {
                let pan = split_speed(pan, 0x01, 0x02, 255);
                let tilt = split_speed(tilt, 0x08, 0x04, 255);
                let zoom = split_speed(zoom.into(), 0x10, 0x20, 15);
                [pan.0 | tilt.0 | zoom.0, pan.1, tilt.1, zoom.1 << 4]
            }
            Self::SetPreset(number) => [0x81, 0, number, 0],
            Self::GoToPreset(number) => [0x82, 0, number, 0],
            Self::DeletePreset(number) => [0x83, 0, number, 0],
            Self::Other(bytes) => bytes,
        };
        let mut bytes = [0xa5, 0x0f, 0x01, code, first, second, third, 0];
        bytes[7] = checksum(&bytes);
        format!("{:016X}", u64::from_be_bytes(bytes))
    }

    /// `None` if the form or the checksum is wrong. The camera's bus address is ignored.
    pub fn parse(text: &str) -> Option<Self> {
        let bytes = u64::from_str_radix(text, 16).ok()?.to_be_bytes();
        let [start, _, _, code, first, second, third, sum] = bytes;
        if text.len() != 16 || start != 0xa5 || checksum(&bytes[..7]) != sum {
            return None;
        }
        let speed = |size: u8, forward: u8, back: u8| {
            i16::from(size) * (i16::from(code & forward != 0) - i16::from(code & back != 0))
        };
        Some(match code {
            0..=0x3f => Self::Move {
                pan: speed(first, 0x01, 0x02),
                tilt: speed(second, 0x08, 0x04),
                // Platforms ask for the slowest zoom with a speed of 0.
                zoom: speed((third >> 4).max(1), 0x10, 0x20) as i8,
            },
            0x81 => Self::SetPreset(second),
            0x82 => Self::GoToPreset(second),
            0x83 => Self::DeletePreset(second),
            _ => Self::Other([code, first, second, third]),
        })
    }
}
