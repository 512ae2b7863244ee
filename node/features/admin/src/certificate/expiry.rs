//! When the certificate that browsers see ends, for alerts. It reads the file as it is and renews
//! nothing.

use std::time::Duration;

use rustls::CertificateError as Judged;
use weir_core::config::Config;
use weir_model::id::WallMs;

use super::{chain, own};

const SEARCH_INTERVAL_MS: u64 = 3_600_000;
/// An hour each: beyond 119 years nobody asks.
const SEARCH_STEPS_MAX: u64 = 1 << 20;

/// In seconds since 1970, and not an hour early; 0 once it has ended. `None`: there is none.
pub fn https(config: &Config, now: WallMs) -> Option<u64> {
    let made = config.data.join("https/cert.pem");
    let chain = chain(config.tls.as_ref().map_or(&made, |named| &named.cert)).ok()?;
    let leaf = chain.first()?;
    Some(last_good(now, |at| {
        let against = own::judged(leaf, &chain, Duration::from_millis(at.0));
        !matches!(against, Some(Judged::Expired | Judged::ExpiredContext { .. }))
    }))
}

/// The last hour at which a certificate is good, found by halves: what judges certificates says yes
/// or no, and not when.
pub fn last_good(now: WallMs, is_good: impl Fn(WallMs) -> bool) -> u64 {
    if !is_good(now) {
        return 0;
    }
    let (mut good, mut ended) = (0, SEARCH_STEPS_MAX);
    while ended - good > 1 {
        let hours = good.midpoint(ended);
        if is_good(now.plus_ms(hours * SEARCH_INTERVAL_MS)) {
            good = hours;
        } else {
            ended = hours;
        }
    }
    now.plus_ms(good * SEARCH_INTERVAL_MS).0 / 1_000
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_ends_when_it_is_good_no_more() {
        let now = WallMs(1_800_000_000_000);
        let ends = now.plus_ms(14 * 24 * SEARCH_INTERVAL_MS + 5);
        assert_eq!(last_good(now, |at| at <= ends), ends.0 / 1_000);
        assert_eq!(last_good(now, |_| false), 0);
    }
}
