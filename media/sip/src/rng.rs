//! Unguessable text: nonces, tags, branches. Seeded once from the system, so
//! that nothing under way can fail for want of it; refuses to show its seed.

use std::fmt;

use sha2::{Digest, Sha256};

pub(super) struct SipRng {
    seed: [u8; 32],
    counter: u64,
}

impl fmt::Debug for SipRng {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Dice(..)")
    }
}

impl SipRng {
    pub(super) fn new(seed: [u8; 32]) -> Self {
        Self { seed, counter: 0 }
    }

    pub(super) fn bytes(&mut self) -> [u8; 16] {
        self.counter += 1;
        let sum = Sha256::new().chain_update(self.seed).chain_update(self.counter.to_be_bytes());
        let mut bytes = [0; 16];
        bytes.iter_mut().zip(sum.finalize()).for_each(|(to, from)| *to = from);
        bytes
    }

    /// 32 hexadecimal digits.
    pub(super) fn text(&mut self) -> String {
        format!("{:032x}", u128::from_be_bytes(self.bytes()))
    }
}
