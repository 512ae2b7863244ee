//! The state of `/metrics` and `weir doctor`. They can ask a feature for its share, and no more.

use std::pin::Pin;
use std::sync::Arc;

use weir_core::state::Core;
use weir_http::feature::Feature;
use weir_ops::doctor::Snapshot;
use weir_ops::{Metrics, Scrape};

type Reporting<'a> = Pin<Box<dyn Future<Output = ()> + Send + 'a>>;

/// A feature without the type of its state.
trait Monitored: Send + Sync {
    fn metrics<'a>(&'a self, scrape: &'a mut Scrape) -> Reporting<'a>;
    fn findings<'a>(&'a self, seen: &'a mut Snapshot) -> Reporting<'a>;
}

struct FeatureState<F: Feature>(Arc<F::State>);

impl<F: Feature + 'static> Monitored for FeatureState<F> {
    fn metrics<'a>(&'a self, scrape: &'a mut Scrape) -> Reporting<'a> {
        Box::pin(async move { F::metrics(&self.0).await.report(scrape) })
    }

    fn findings<'a>(&'a self, seen: &'a mut Snapshot) -> Reporting<'a> {
        Box::pin(F::findings(&self.0, seen))
    }
}

pub(crate) struct Monitoring {
    pub(super) core: Arc<Core>,
    features: Vec<Box<dyn Monitored>>,
}

impl Monitoring {
    pub(crate) fn new(core: Arc<Core>) -> Self {
        Self { core, features: Vec::new() }
    }

    pub(crate) fn with<F: Feature + 'static>(mut self, state: Arc<F::State>) -> Self {
        self.features.push(Box::new(FeatureState::<F>(state)));
        self
    }

    pub(super) async fn metrics(&self, scrape: &mut Scrape) {
        for feature in &self.features {
            feature.metrics(scrape).await;
        }
    }

    pub(super) async fn findings(&self, seen: &mut Snapshot) {
        for feature in &self.features {
            feature.findings(seen).await;
        }
    }
}
