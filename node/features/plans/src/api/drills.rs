//! What a run's answer says of drills: that its results are simulated, and what would fail.

use serde_json::{Value, json};
use weir_core::state::Core;
use weir_dispatch::plan::ActivationStatus;
use weir_model::id::RecordId;
use weir_model::intent::Mode;
use weir_rules::drill::DrillFindings;

/// Adds `simulated` and `would_fail` to a run as it is `shown`; `null`: that cannot be read.
pub(crate) async fn mark(core: &Core, run: &ActivationStatus, shown: &mut Value) {
    let simulated = run.mode != Mode::Real;
    let found = match simulated {
        true => core.records.get::<DrillFindings>(RecordId(run.id.0)).await.ok(),
        false => Some(DrillFindings::default()),
    };
    if let Some(keys) = shown.as_object_mut() {
        keys.insert("simulated".into(), simulated.into());
        keys.insert("would_fail".into(), json!(found.map(|found| found.all())));
    }
}
