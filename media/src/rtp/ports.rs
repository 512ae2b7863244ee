//! UDP port pairs for calls: RTP on an even port, RTCP on the next (RFC 3550
//! §11). Pairs are given out in turn, so that a port is not used again while
//! packets of its last call may be on their way.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use weir_model::text;

use super::media_port::MediaPort;

/// Whoever goes on with calls has asked for all of their ports by then.
const RESERVED_PORTS_TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Debug, thiserror::Error)]
pub enum PortsError {
    #[error("{}", text!(
        "RTP 地址 {address} 不是一个具体地址，请在节点文件中写明",
        "{address} is no address to send RTP from; name one in the node's file",
        address = .0
    ))]
    Address(IpAddr),
    #[error("{}", text!(
        "端口范围 {first}–{last} 不足一对",
        "the range {first}-{last} holds no pair of ports; widen it in the node's file"
    ))]
    Range { first: u16, last: u16 },
    #[error("{}", text!(
        [
            (
                "没有空闲的 RTP 端口（{first}–{last}），请放宽范围",
                "no RTP port is free ({first}-{last}); widen the range"
            ),
            ": {last_error}"
        ]
    ))]
    Used { first: u16, last: u16, last_error: std::io::Error },
}

/// Whoever signals from elsewhere and wants to hear at `ours` lies: there are other calls'
/// ports and the registrar, and no end to what two such calls tell each other.
pub(crate) fn is_own_address(rtp: IpAddr, ours: IpAddr, signals_from: Option<IpAddr>) -> bool {
    rtp == ours && signals_from.is_some_and(|from| from != ours)
}

/// Pairs of calls that another life or node had, and that will be asked for again: whoever
/// wants any pair gets another one meanwhile. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct ReservedPorts(Arc<Mutex<BTreeMap<u16, Instant>>>);

impl ReservedPorts {
    /// For a while from now on.
    pub fn reserve(&self, ports: impl IntoIterator<Item = u16>) {
        let until = Instant::now() + RESERVED_PORTS_TIMEOUT;
        let mut spared = self.lock();
        spared.retain(|_, until| *until > Instant::now());
        spared.extend(ports.into_iter().map(|port| (port, until)));
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<u16, Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn has(&self, port: u16) -> bool {
        self.lock().get(&port).is_some_and(|until| *until > Instant::now())
    }
}

/// Where the pairs of a node come from.
#[derive(Debug, Clone)]
pub struct Ports {
    address: IpAddr,
    /// The first even port of the range.
    first: u16,
    pairs: u32,
    next: Arc<AtomicU32>,
    reserved: ReservedPorts,
}

impl Ports {
    /// # Errors
    /// When the address is that of no interface in particular, or the range
    /// holds no pair.
    pub fn new(address: IpAddr, range: &RangeInclusive<u16>) -> Result<Self, PortsError> {
        if address.is_unspecified() || address.is_multicast() {
            return Err(PortsError::Address(address));
        }
        let (first, last) = (*range.start(), *range.end());
        let even = u32::from(first.max(2)).next_multiple_of(2);
        let pairs = (u32::from(last) + 1).saturating_sub(even) / 2;
        match u16::try_from(even) {
            Ok(first) if pairs > 0 => {
                let (next, reserved) = (Arc::default(), ReservedPorts::default());
                Ok(Self { address, first, pairs, next, reserved })
            }
            _ => Err(PortsError::Range { first, last }),
        }
    }

    /// From now on these are given out only by their number.
    #[must_use]
    pub fn with_reserved(self, spared: &ReservedPorts) -> Self {
        Self { reserved: spared.clone(), ..self }
    }

    /// The IP address of all port pairs.
    pub(crate) fn address(&self) -> IpAddr {
        self.address
    }

    fn last(&self) -> u16 {
        let last = u32::from(self.first) + self.pairs * 2 - 1;
        u16::try_from(last).unwrap_or(u16::MAX)
    }

    /// The next pair that nobody uses.
    ///
    /// # Errors
    /// When every pair is in use.
    pub fn pair(&self) -> Result<MediaPort, PortsError> {
        let mut last_error = std::io::Error::from(std::io::ErrorKind::AddrInUse);
        for _ in 0..self.pairs {
            let turn = self.next.fetch_add(1, Ordering::Relaxed) % self.pairs;
            let port = u16::try_from(u32::from(self.first) + turn * 2).unwrap_or(self.first);
            if self.reserved.has(port) {
                continue;
            }
            match self.open(port) {
                Ok(pair) => return Ok(pair),
                Err(error) => last_error = error,
            }
        }
        Err(PortsError::Used { first: self.first, last: self.last(), last_error })
    }

    /// This very pair, which a call has already.
    ///
    /// # Errors
    /// When somebody else uses it, or it is none of ours.
    pub(crate) fn reopen(&self, port: u16) -> Result<MediaPort, PortsError> {
        let (first, last) = (self.first, self.last());
        let used = |last_error| PortsError::Used { first, last, last_error };
        if !(first..=last).contains(&port) || port % 2 == 1 {
            return Err(used(std::io::ErrorKind::InvalidInput.into()));
        }
        let pair = self.open(port).map_err(used)?;
        self.reserved.lock().remove(&port);
        Ok(pair)
    }

    fn open(&self, port: u16) -> std::io::Result<MediaPort> {
        MediaPort::bind(SocketAddr::new(self.address, port))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The ports of calls that go on are theirs, though others open calls at the same time.
    #[test]
    fn a_pair_that_is_spared_is_given_out_only_by_its_number() {
        let [.., low] = std::process::id().to_be_bytes();
        let here = IpAddr::from([127, 78, low, 1]);
        let (range, spared) = (40_000..=40_007, ReservedPorts::default());
        let ports = || Ports::new(here, &range).unwrap().with_reserved(&spared);
        spared.reserve([40_000, 40_004]);
        let (page, talks) = (ports(), ports());
        let taken = [page.pair().unwrap(), page.pair().unwrap()];
        assert_eq!(taken.each_ref().map(|pair| pair.address().port()), [40_002, 40_006]);
        assert!(page.pair().is_err());
        let own = talks.reopen(40_004).unwrap();
        drop(own);
        assert_eq!(page.pair().unwrap().address().port(), 40_004, "its call is over");
    }

    #[test]
    fn whoever_is_elsewhere_does_not_hear_at_our_own_ports() {
        let [ours, theirs]: [IpAddr; 2] = [[192, 0, 2, 1].into(), [192, 0, 2, 9].into()];
        assert!(is_own_address(ours, ours, Some(theirs)));
        // A telephone of this machine, one that was moved, a console's own strand.
        assert!(!is_own_address(ours, ours, Some(ours)));
        assert!(!is_own_address(theirs, ours, Some(theirs)));
        assert!(!is_own_address(ours, ours, None));
    }
}
