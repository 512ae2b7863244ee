//! What fake devices share: a ledger, SIP with media as devices speak them, an ear for
//! tones, and voices that can be told apart.
//! It refuses to know Weir, and to decide how any device behaves.

pub mod gb;
pub mod head;
pub mod ledger;
pub mod options;
pub mod sip;
pub mod syllables;
pub mod tones;
pub mod xml;
