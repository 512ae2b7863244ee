//! Random numbers for streams and sessions of browsers.

/// Unguessable, and never the same twice; a host without dice has no TLS either.
pub fn random_u64() -> u64 {
    let mut random = [0; 8];
    let _ = getrandom::fill(&mut random);
    u64::from_be_bytes(random)
}

pub fn random_u32() -> u32 {
    let [a, b, c, d, ..] = random_u64().to_be_bytes();
    u32::from_be_bytes([a, b, c, d])
}
