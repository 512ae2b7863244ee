//! The metrics of steering, at the node that serves the cameras.

use std::sync::atomic::{AtomicU64, Ordering};

use weir_core::files::site_files::lock;
use weir_ops::{Metrics, Scrape};

use crate::failure::SteerFailure;
use crate::service::SteeringApi;

const ORDER_RESULTS: [&str; 4] = ["taken", "held", "late", "failed"];
const COMMAND_RESULTS: [&str; 2] = ["confirmed", "failed"];

#[derive(Default)]
pub(crate) struct SteeringCounters {
    orders: [AtomicU64; 4],
    commands: [AtomicU64; 2],
}

impl SteeringCounters {
    pub(crate) fn count_order(&self, failure: Option<&SteerFailure>) {
        let [taken, held, late, failed] = &self.orders;
        let counter = match failure {
            None => taken,
            Some(SteerFailure::Held { .. }) => held,
            Some(SteerFailure::Late) => late,
            Some(_) => failed,
        };
        counter.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn count_command(&self, is_confirmed: bool) {
        let [confirmed, failed] = &self.commands;
        let counter = if is_confirmed { confirmed } else { failed };
        counter.fetch_add(1, Ordering::Relaxed);
    }
}

#[derive(Debug, Default)]
pub struct SteeringMetrics {
    held: u64,
    orders: [u64; 4],
    commands: [u64; 2],
}

impl Metrics for SteeringMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Cameras of this site that somebody steers.";
        scrape.gauge("weir_steering_held", help, self.held);
        let help = "Orders to steer this site's cameras, renewals included.";
        let orders: Vec<_> = ORDER_RESULTS.into_iter().zip(self.orders).collect();
        scrape.counter_by("weir_steering_orders_total", help, "result", &orders);
        let help = "Steering commands for this site's cameras, stops included.";
        let commands: Vec<_> = COMMAND_RESULTS.into_iter().zip(self.commands).collect();
        scrape.counter_by("weir_steering_commands_total", help, "result", &commands);
    }
}

pub(crate) fn measure(api: &SteeringApi) -> SteeringMetrics {
    let (now_ms, read) = (api.now_ms(), |counter: &AtomicU64| counter.load(Ordering::Relaxed));
    SteeringMetrics {
        held: lock(&api.heads).values().filter_map(|head| head.holder(now_ms)).count() as u64,
        orders: api.counters.orders.each_ref().map(read),
        commands: api.counters.commands.each_ref().map(read),
    }
}
