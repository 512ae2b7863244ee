//! The title of an emergency response, which messages, alarms and hand-overs share.

use weir_core::fact_text::context::message;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Directory, Keyword};
use weir_rules::response::ResponseTerms;

/// Such as 总部防洪Ⅲ级应急响应.
pub fn title(terms: &ResponseTerms, directory: &Directory) -> BilingualText {
    let BilingualText { zh, en } = directory.site_label(&terms.site);
    let level =
        terms.level.map(|level| (level.zh(), format!("level {level} "))).unwrap_or_default();
    message(
        format!("{zh}{}{}应急响应", terms.hazard.zh(), level.0),
        format!("the {}{} response of {en}", level.1, terms.hazard),
    )
}
