//! The metrics of API tokens.

use crate::FeatureMetric;
use crate::media::Counted;

#[derive(Debug, Default)]
pub struct ApiTokenMetrics {
    pub valid: u64,
    pub expiring: u64,
    pub requests: Vec<Counted>,
}

impl ApiTokenMetrics {
    pub fn declared(self) -> [FeatureMetric; 3] {
        [
            FeatureMetric::Gauge {
                name: "weir_api_tokens",
                help: "API tokens that have not expired.",
                value: self.valid,
            },
            FeatureMetric::Gauge {
                name: "weir_api_tokens_expiring",
                help: "API tokens that expire soon.",
                value: self.expiring,
            },
            FeatureMetric::Counter {
                name: "weir_api_token_requests_total",
                help: "Requests with an API token: accepted, denied, expired or unknown.",
                label: "outcome",
                counts: self.requests,
            },
        ]
    }
}
