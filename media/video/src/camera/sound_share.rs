//! Whether a smaller picture has room for the camera's sound. Sound goes along as it is and is paid
//! for by the picture, so that a view never takes more than its rung.

use super::rung::CameraRung;

const RATE_WINDOW_NS: u64 = 1_000_000_000;
/// Sound that has not come for so long needs no room.
const SOUND_TIMEOUT_NS: u64 = 10_000_000_000;
/// What a link adds to each packet.
const PACKET_OVERHEAD_BYTES: u64 = 9;
/// Rates are rounded up to this, so that the encoder is seldom turned.
const RATE_STEP_KBPS: u32 = 8;
/// Sound begins where it takes a quarter of the rung at most, and ends above a third.
const BEGIN_PART: u32 = 4;
const END_PART: u32 = 3;

#[derive(Debug, Default)]
pub(super) struct SoundShare {
    /// Since when bytes were counted, and how many.
    counted: Option<(u64, u64)>,
    kbit_s: Option<u32>,
    has_room: bool,
}

impl SoundShare {
    /// Counts a packet of sound, and says whether it goes along.
    pub(super) fn see(&mut self, taken_ns: u64, length: usize) -> bool {
        let (since_ns, bytes) = self.counted.get_or_insert((taken_ns, 0));
        let passed_ns = taken_ns.saturating_sub(*since_ns);
        if passed_ns >= RATE_WINDOW_NS {
            let kbit_s = u32::try_from(bytes.saturating_mul(8_000_000) / passed_ns).ok();
            self.kbit_s = kbit_s.and_then(|rate| rate.checked_next_multiple_of(RATE_STEP_KBPS));
            (*since_ns, *bytes) = (taken_ns, 0);
        }
        *bytes += length as u64 + PACKET_OVERHEAD_BYTES;
        self.has_room
    }

    /// Divides a rung, and returns what is left for the picture.
    pub(super) fn divide(&mut self, rung: CameraRung, now_ns: u64) -> CameraRung {
        let is_old = |(since_ns, _)| now_ns.saturating_sub(since_ns) > SOUND_TIMEOUT_NS;
        if self.counted.is_some_and(is_old) {
            *self = Self::default();
        }
        let CameraRung::Video { height, kbit_s, fps } = rung else {
            self.has_room = false;
            return rung;
        };
        let part = if self.has_room { END_PART } else { BEGIN_PART };
        let sound = self.kbit_s.filter(|sound| *sound <= kbit_s / part);
        self.has_room = sound.is_some();
        CameraRung::Video { height, kbit_s: kbit_s - sound.unwrap_or(0), fps }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn g711_goes_along_where_the_picture_can_pay_for_it() {
        let mut share = SoundShare::default();
        let mut times = (0..).step_by(20_000_000);
        times.by_ref().take(60).for_each(|at_ns| assert!(!share.see(at_ns, 160)));
        let steps =
            [(250, 250, false), (400, 328, true), (250, 178, true), (200, 200, false)].into_iter();
        for ((whole, left, is_heard), at_ns) in steps.zip(times) {
            assert_eq!(share.divide(CameraRung::p360(whole), at_ns), CameraRung::p360(left));
            assert_eq!(share.see(at_ns, 160), is_heard, "{whole}");
        }
        share.divide(CameraRung::still(2_000), 0);
        assert!(!share.see(0, 160));
        let silent = share.divide(CameraRung::p360(400), 60_000_000_000);
        assert_eq!(silent, CameraRung::p360(400));
    }
}
