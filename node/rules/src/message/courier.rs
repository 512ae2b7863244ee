//! What a site does next about one addressee: send, wait, hand the message to another site, or
//! give it up.

use weir_model::both;
use weir_model::id::{SiteId, WallMs};

use super::{Addressee, DeliveryProgress, DeliveryState, DeliveryStatus, MessageTerms};

pub const NO_OUTLET: &str = both!(
    "本站和上级站点都没有配置这种发送方式，请联系管理员",
    "neither this site nor a centre above it is set up to send this; ask an administrator"
);
const NO_NUMBER: &str = both!(
    "目录中没有此人的手机号，请改用电话通知",
    "the directory has no mobile number; telephone instead"
);
const HOLDER_LOST: &str =
    both!("负责发送的站点一直没有消息", "the site that was to send it never reported");
/// After its expiry, for the holder to say what became of a message.
const HOLDER_TIMEOUT_MS: u64 = 7 * 86_400_000;
/// So many tries are at most a minute apart, and later ones ten.
const QUICK_TRIES_MAX: u32 = 35;

/// How a site's way out for a channel stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OutletCondition {
    Missing,
    Ready,
    /// Something is on its way through it.
    Busy,
    /// It took nothing just now.
    BackingOff,
    /// It has taken nothing several times in a row.
    Down,
    /// It is given nothing for now: its account was refused, or it has asked for a pause.
    Paused,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CourierMove {
    Send,
    /// It was begun, and its end is not on record.
    QueryOutcome,
    /// With the reason.
    RecordStatus(DeliveryStatus, String),
}

/// One site at one moment.
pub struct Courier<'a> {
    pub site: &'a SiteId,
    pub now: WallMs,
    pub is_reachable: &'a (dyn Fn(&SiteId) -> bool + Sync),
}

pub fn retry_delay_ms(tries: u32) -> u64 {
    match tries {
        0 => 0,
        1..=QUICK_TRIES_MAX => weir_dispatch::plan::message_pause_ms(tries),
        _ => 600_000,
    }
}

impl Courier<'_> {
    /// To the first site in reach that has not had it. It is not given to one out of reach: here
    /// it can still be cancelled, and is known not to have left.
    fn hand_on(
        &self,
        terms: &MessageTerms,
        DeliveryProgress { status, reason, .. }: &DeliveryProgress,
        has_outlet: bool,
    ) -> Option<CourierMove> {
        let mut next = DeliveryStatus { tries: 0, ..status.next_revision(DeliveryState::Waiting) };
        if !next.passed.contains(self.site) {
            next.passed.push(self.site.clone());
        }
        next.fallback = next.fallback.or_else(|| has_outlet.then(|| self.site.clone()));
        let mut others: Vec<&SiteId> =
            terms.route.iter().filter(|site| !next.passed.contains(site)).collect();
        if others.is_empty() && !has_outlet {
            others.extend(status.fallback.as_ref().filter(|site| *site != self.site));
            if others.is_empty() {
                return Some(CourierMove::RecordStatus(
                    status.next_revision(DeliveryState::Failed),
                    NO_OUTLET.into(),
                ));
            }
        }
        next.holder = others.into_iter().find(|site| (self.is_reachable)(site))?.clone();
        Some(CourierMove::RecordStatus(next, reason.clone()))
    }

    pub fn next(
        &self,
        terms: &MessageTerms,
        is_cancelled: bool,
        addressee: &Addressee,
        progress: &DeliveryProgress,
        outlet: OutletCondition,
    ) -> Option<CourierMove> {
        use DeliveryState::{Cancelled, Expired, Failed, Sending, Unknown};
        let status = &progress.status;
        let end = |state, reason: &str| {
            Some(CourierMove::RecordStatus(status.next_revision(state), reason.into()))
        };
        let is_rested = || self.now.since(progress.at) >= retry_delay_ms(status.tries);
        // A first try ignores the back-off: the failure may have been another addressee's bad
        // address.
        let first_try = (status.tries == 0).then_some(CourierMove::Send);
        match outlet {
            _ if status.state.is_final() => None,
            _ if status.holder != *self.site => {
                let is_own = terms.route.first() == Some(self.site);
                end(Unknown, HOLDER_LOST)
                    .filter(|_| is_own && self.now.since(terms.expires) > HOLDER_TIMEOUT_MS)
            }
            OutletCondition::Busy => None,
            _ if status.state == Sending => Some(CourierMove::QueryOutcome),
            _ if is_cancelled => end(Cancelled, ""),
            _ if self.now >= terms.expires => end(Expired, &progress.reason),
            _ if addressee.address.is_empty() => end(Failed, NO_NUMBER),
            OutletCondition::Missing => self.hand_on(terms, progress, false),
            OutletCondition::Down => self.hand_on(terms, progress, true).or(first_try),
            OutletCondition::Paused => self.hand_on(terms, progress, true),
            OutletCondition::BackingOff => first_try,
            // A clock that was set back must not hold it up.
            OutletCondition::Ready => {
                (is_rested() || self.now < progress.at).then_some(CourierMove::Send)
            }
        }
    }
}
