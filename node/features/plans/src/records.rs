//! What a drill found would fail, in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::RecordEntry;
use weir_rules::drill::{DrillEvent, DrillFindings};

pub const RECORDS: &[RecordKind] = &[&DRILL];

const DRILL: Declaration<DrillFindings> = Declaration {
    lists_open: false,
    sentence: finding,
    searched: Searched::under(FactKind::Plan),
    after_lost_disk: AfterLostDisk::Stands,
};

fn finding(entry: &RecordEntry<DrillEvent>, _: &Context<'_>, _: &EventNames) -> BilingualText {
    let [zh, en] = texts(entry);
    message(format!("【演练】实战会失败：{zh}"), format!("[drill] would fail: {en}"))
}
