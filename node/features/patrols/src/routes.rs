//! The paths of this feature, and to whom each is open.

use weir_http::documents::DOCX_TYPE;
use weir_http::rights::Access::SignedIn;
use weir_http::route::{DELETE, GET, POST, PUT, Route, both, guest};

use crate::api::{first_report, guest as team, patrols, reports};
use crate::attachments::ATTACHMENT_MAX_BYTES;
use crate::state::Patrols;

pub(crate) fn routes() -> Vec<Route<Patrols>> {
    vec![
        // The handlers judge who may read and write, by the site of the patrol or the report.
        both(GET, patrols::PATH, SignedIn, patrols::list)
            .summary("巡查安排", "patrols with their rounds, those that run first"),
        both(POST, patrols::PATH, SignedIn, patrols::set)
            .summary("安排巡查", "set a patrol")
            .idempotent(),
        both(DELETE, "/api/v1/patrols/{id}", SignedIn, patrols::end)
            .summary("结束巡查", "end a patrol"),
        both(GET, reports::PATH, SignedIn, reports::list)
            .summary("巡查报告", "patrol reports, the newest first"),
        both(GET, "/api/v1/patrol-reports/{id}", SignedIn, reports::show)
            .summary("一份巡查报告", "a patrol report"),
        both(GET, "/api/v1/patrol-reports/{id}/photos/{number}", SignedIn, reports::photo)
            .answers(200, &["image/jpeg"])
            .summary("巡查照片", "a photograph of a report"),
        both(GET, "/api/v1/patrol-reports/{id}/voice", SignedIn, reports::voice)
            .answers(200, &["audio/webm", "audio/mp4", "audio/ogg"])
            .summary("巡查语音", "the voice note of a report"),
        both(GET, "/api/v1/patrol-reports/{id}/first-report", SignedIn, first_report::print)
            .answers(200, &["application/pdf", DOCX_TYPE])
            .summary("险情首报草稿", "the draft of a danger's first report")
            .closed_to_viewers(),
        guest(GET, "/g/{site}/field/patrol", team::duties),
        guest(PUT, "/g/{site}/field/reports/{id}", team::put_words),
        guest(PUT, "/g/{site}/field/reports/{id}/photos/{number}", team::put_photo)
            .over_https_up_to(ATTACHMENT_MAX_BYTES),
        guest(PUT, "/g/{site}/field/reports/{id}/voice", team::put_voice)
            .over_https_up_to(ATTACHMENT_MAX_BYTES),
    ]
}
