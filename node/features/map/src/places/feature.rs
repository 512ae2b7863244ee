//! The route, the metrics and the findings of places.

use std::sync::Arc;
use std::time::Duration;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::rights::Access;
use weir_http::route::{GET, Route, both};
use weir_http::user_task::TaskSource;
use weir_ops::doctor::{Code, Snapshot, warning};
use weir_ops::{Metrics, Scrape};

use super::api::{self, PATH};
use super::service::Places;

/// A scrape and the doctor do not wait longer for large layers to be read.
const READ_TIMEOUT: Duration = Duration::from_secs(1);
const NAMED_MAX: usize = 5;

#[derive(Default)]
pub struct PlaceMetrics {
    unplaced_units: Option<u64>,
    lacking_outlines: Option<u64>,
}

impl Metrics for PlaceMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Villages and other lowest units without a position or an outline.";
        scrape.gauge("weir_map_units_unplaced", help, self.unplaced_units);
        let help = "Units and inundation zones whose outline is in no layer at this node.";
        scrape.gauge("weir_map_outlines_missing", help, self.lacking_outlines);
    }
}

pub struct PlacesFeature;

impl Feature for PlacesFeature {
    type State = Places;
    type Metrics = PlaceMetrics;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<Places>> {
        vec![both(GET, PATH, Access::SignedIn, api::list).summary(
            "行政区、河流及各设施的位置",
            "units, rivers, and where sites, stations, cameras and loudspeakers stand",
        )]
    }

    fn user_tasks() -> Vec<TaskSource<Places>> {
        Vec::new()
    }

    fn endpoints(_: &Arc<Places>, _: &mut Registry) {}

    fn start(_: &Arc<Places>, _: &Tasks) {}

    fn maintain(_: &Arc<Places>, _: &Tasks) {}

    async fn metrics(places: &Places) -> PlaceMetrics {
        let all = tokio::time::timeout(READ_TIMEOUT, places.gazetteer()).await.ok();
        PlaceMetrics {
            unplaced_units: all.as_ref().map(|all| all.unplaced_units().count() as u64),
            lacking_outlines: all.map(|all| all.lacking_outlines().len() as u64),
        }
    }

    async fn findings(places: &Places, seen: &mut Snapshot) {
        let Ok(all) = tokio::time::timeout(READ_TIMEOUT, places.gazetteer()).await else { return };
        let lacking = all.lacking_outlines();
        let Some(first) = lacking.chunks(NAMED_MAX).next() else { return };
        let (count, names) = (lacking.len(), first.join(", "));
        seen.declared.push(warning(
            Code::Declared("outline-missing".into()),
            format!(
                "本节点缺少 {count} 个轮廓：{names}；请核对图层是否已传到本节点，\
                 以及其中的名称；同名的村请各填位置"
            ),
            format!(
                "outlines are missing at this node ({count}): {names}; check that their layer has \
                 arrived, and the names in it; give villages of one name a position each"
            ),
        ));
    }
}
