//! A long message from its packets (mode M3), which may come twice or out of order.

use std::collections::BTreeMap;

use super::{Frame, Function};

/// A month of five-minute values is far less; of pictures nothing is kept.
const MESSAGE_MAX_BYTES: usize = 64 << 10;
/// Serial number and time, in either coding.
const OPENING_BYTES: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Assembled {
    Whole(Vec<u8>),
    /// The station has sent its last packet, and this one has not come. With what there is of the
    /// message's beginning.
    Missing(u16, Vec<u8>),
    Waiting,
}

/// The packets of one station's message.
#[derive(Debug, Default)]
pub struct Assembly {
    of: Option<(Function, u16)>,
    packets: BTreeMap<u16, Vec<u8>>,
}

impl Assembly {
    pub fn take(&mut self, frame: &Frame) -> Assembled {
        let Some((total, nth)) = frame.packet else { return Assembled::Whole(frame.body.clone()) };
        if !(1..=total).contains(&nth) {
            return Assembled::Waiting;
        }
        let body = match frame.function {
            Function::PICTURE => frame.body.iter().take(OPENING_BYTES).copied().collect(),
            _ => frame.body.clone(),
        };
        let is_another = self.of != Some((frame.function, total))
            || self.packets.get(&nth).is_some_and(|known| *known != body)
            || self.packets.values().map(Vec::len).sum::<usize>() > MESSAGE_MAX_BYTES;
        if is_another {
            *self = Self { of: Some((frame.function, total)), packets: BTreeMap::new() };
        }
        self.packets.insert(nth, body);
        match (1..=total).find(|nth| !self.packets.contains_key(nth)) {
            None => {
                Assembled::Whole(std::mem::take(self).packets.into_values().flatten().collect())
            }
            Some(missing) if frame.is_last => {
                Assembled::Missing(missing, self.packets.get(&1).cloned().unwrap_or_default())
            }
            Some(_) => Assembled::Waiting,
        }
    }
}
