//! Whether this node is about to be stopped: then it begins no new calls, unless another one
//! goes on with them. Emergency calls are always put through, and what is under way goes on.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use weir_media::call::{Declined, RoutingDecision};
use weir_model::text;

/// Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Drain(Arc<DrainFlags>);

#[derive(Debug, Default)]
struct DrainFlags {
    stops: AtomicBool,
    declines: AtomicBool,
}

impl Drain {
    /// `inherited`: another node goes on with every call, new ones too.
    pub fn begin(&self, inherited: bool) {
        self.0.stops.store(true, Ordering::Relaxed);
        self.0.declines.store(!inherited, Ordering::Relaxed);
    }

    pub fn undo(&self) {
        self.0.stops.store(false, Ordering::Relaxed);
        self.0.declines.store(false, Ordering::Relaxed);
    }

    pub fn is_on(&self) -> bool {
        self.0.stops.load(Ordering::Relaxed)
    }

    /// Lets a call begin, or says why not.
    pub fn allow(&self, led: RoutingDecision) -> Result<RoutingDecision, Declined> {
        let emergency = matches!(&led, RoutingDecision::Call { route, .. } if route.emergency);
        if emergency || !self.0.declines.load(Ordering::Relaxed) {
            return Ok(led);
        }
        Err(Declined {
            code: 503,
            reason: text!(
                "本节点即将停机，请稍后再拨；紧急号码仍可用",
                "this node is about to stop; call again in a while; emergency numbers work"
            )
            .to_string(),
        })
    }
}
