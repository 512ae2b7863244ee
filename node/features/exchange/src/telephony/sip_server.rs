//! SIP at this node from its start to its end, with those who may register, and who was registered
//! before a restart.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_media::secret::REALM;
use weir_model::directory::EMERGENCY;
use weir_sip::{IncomingCall, Sip, SipConfig, SipLimits};

use super::parts::TelephonyParts;
use super::trunk_passwords::TrunkPasswords;
use super::{GOODBYE_POLL_INTERVAL, accounts, bindings, is_in_use};

/// How long SIP stays open for hanging up when the node stops, if anybody is on the line.
const HANG_UP_TIMEOUT: Duration = Duration::from_millis(1_500);

pub(crate) async fn start(
    given: &TelephonyParts<'_>,
    ours: &weir_core::config::sip::SipConfig,
    passwords: TrunkPasswords,
    arrived: mpsc::Sender<IncomingCall>,
) -> anyhow::Result<Sip> {
    let TelephonyParts { config, agreed, tasks, stop, .. } = given;
    let accounts = accounts::AccountSource {
        site: config.site.clone(),
        numbering: ours.numbering()?,
        passwords,
        sites: given.sites.clone(),
        live: given.live.clone(),
    };
    let first = accounts.read(&agreed.borrow().state);
    let (admit, admitted) = watch::channel(Arc::new(first));
    let sip_config = SipConfig {
        listen: ours.listen,
        advertise: ours.advertised()?,
        realm: REALM.to_owned(),
        algorithms: ours.algorithms()?,
        emergency: EMERGENCY.map(str::to_owned).to_vec(),
        limits: SipLimits::default(),
    };
    let kept =
        if config.pair.is_some() { Vec::new() } else { bindings::read(&config.bindings()).await };
    // The pager hangs its calls up first, which takes SIP.
    let closing = CancellationToken::new();
    let sip = Sip::start(sip_config, admitted, kept, arrived, tasks, closing.clone()).await?;
    let talking = sip.clone();
    tasks.spawn(close_after((*stop).clone(), move || is_in_use(&talking), closing));
    tasks.spawn(accounts.follow(agreed.clone(), admit, (*stop).clone()));
    let mut registered = sip.bindings();
    if config.pair.is_some() {
        // That nobody is registered yet says nothing: the file is for when this node serves.
        registered.mark_unchanged();
    }
    tasks.spawn(bindings::keep(registered, config.bindings(), (*stop).clone()));
    Ok(sip)
}

/// Once the node stops: when nobody `talks` any more, and soon in any case.
async fn close_after(
    stop: CancellationToken,
    talks: impl Fn() -> bool,
    closing: CancellationToken,
) {
    stop.cancelled().await;
    let over = async {
        while talks() {
            sleep(GOODBYE_POLL_INTERVAL).await;
        }
    };
    let _late = tokio::time::timeout(HANG_UP_TIMEOUT, over).await;
    closing.cancel();
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use tokio::time::{Instant, interval_at};

    use super::*;

    /// How long SIP stays open after the stop, where people talk for so long.
    async fn open_for(talk: Duration) -> Duration {
        let (stop, closing) = (CancellationToken::new(), CancellationToken::new());
        let talks = Arc::new(AtomicBool::new(!talk.is_zero()));
        let (asked, closed) = (talks.clone(), closing.clone());
        let closes = close_after(stop.clone(), move || asked.load(Ordering::Relaxed), closing);
        stop.cancel();
        let began = Instant::now();
        let mut over = interval_at(began + talk, HANG_UP_TIMEOUT);
        let hangs_up = async {
            over.tick().await;
            talks.store(false, Ordering::Relaxed);
        };
        let ends = async {
            closed.cancelled().await;
            began.elapsed()
        };
        tokio::join!(closes, hangs_up, ends).2
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_that_stops_waits_for_those_on_the_line_and_for_nobody_else() {
        let talk = Duration::from_millis(300);
        for (talk, open) in
            [(Duration::ZERO, Duration::ZERO), (talk, talk), (2 * HANG_UP_TIMEOUT, HANG_UP_TIMEOUT)]
        {
            let was = open_for(talk).await;
            assert!(
                was >= open && was <= open + 2 * GOODBYE_POLL_INTERVAL,
                "{was:?} instead of {open:?}"
            );
        }
    }
}
