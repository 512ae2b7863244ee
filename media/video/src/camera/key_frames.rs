//! When a camera's own key frame is too far away. Some cameras send one only every 20 s: a new
//! viewer gets an encoded copy until the next. A camera with suitable settings costs nothing.

use weir_media_rules::video::UnitKind;

use super::stage::Unit;

/// A key frame that is due sooner is waited for.
const KEY_FRAME_WAIT_MAX_NS: u64 = 600_000_000;
/// A camera that makes key frames so often is always waited for.
pub(super) const FREQUENT_KEY_FRAME_INTERVAL_NS: u64 = 2_100_000_000;

#[derive(Debug, Default)]
pub(super) struct KeyFrameWatch {
    /// The camera's last key frame, and the time between the last two.
    key_ns: Option<u64>,
    apart_ns: Option<u64>,
    /// Since when somebody needs one.
    needed_ns: Option<u64>,
}

impl KeyFrameWatch {
    pub(super) fn see(&mut self, unit: &Unit) {
        let at_ns = unit.taken_ns;
        if unit.kind == UnitKind::Key {
            self.apart_ns = self.key_ns.replace(at_ns).map(|last| at_ns.saturating_sub(last));
            self.needed_ns = None;
        }
    }

    pub(super) fn need(&mut self, now_ns: u64) {
        self.needed_ns.get_or_insert(now_ns);
    }

    /// Whether a key frame is needed and the camera's own is too far away. It says so once.
    pub(super) fn is_overdue(&mut self, now_ns: u64) -> bool {
        let is_frequent =
            self.apart_ns.is_some_and(|apart| apart <= FREQUENT_KEY_FRAME_INTERVAL_NS);
        let is_far = self.key_ns.zip(self.apart_ns).is_some_and(|(last, apart)| {
            let next_ns = last + apart;
            next_ns + KEY_FRAME_WAIT_MAX_NS < now_ns
                || (!is_frequent && next_ns > now_ns + KEY_FRAME_WAIT_MAX_NS)
        });
        let wait_ns =
            if is_frequent { FREQUENT_KEY_FRAME_INTERVAL_NS } else { KEY_FRAME_WAIT_MAX_NS };
        self.needed_ns.take_if(|since_ns| is_far || now_ns >= *since_ns + wait_ns).is_some()
    }
}
