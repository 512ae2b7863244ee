//! The paths of this feature in the API, and to whom each is open.

use weir_http::documents::DOCX_TYPE;
use weir_http::rights::{Access, needs};
use weir_http::route::{GET, POST, PUT, Route, both, https};

use crate::api::{incident_reports, incident_summary, incidents, journal, journal_search, rights};
use crate::state::IncidentsApi;

pub fn routes() -> Vec<Route<IncidentsApi>> {
    let groups = [journal_routes(), incident_routes(), crate::review::api::routes()];
    groups.into_iter().flatten().collect()
}

fn journal_routes() -> Vec<Route<IncidentsApi>> {
    vec![
        both(GET, "/api/v1/kept", Access::SignedIn, journal::kept)
            .summary("日志保存", "how safely journals are kept"),
        both(GET, "/api/v1/journal", Access::SignedIn, journal::tail)
            .summary("日志", "the newest facts"),
        both(POST, "/api/v1/journal", Access::SignedIn, journal::note)
            .summary("记录", "write a line into the journal")
            .status(200, "done, or on its way"),
        https(POST, "/api/v1/journal/notes", Access::SignedIn, journal::note)
            .summary("记录", "write a line into the journal")
            .status(200, "done, or on its way"),
        both(GET, "/api/v1/journal/export", needs(rights::take_journal), journal::export)
            .answers(200, &["application/vnd.weir.journal"])
            .summary("导出日志", "a whole journal")
            .status(200, "for weir journal verify")
            .status(
                503,
                "longer than 256 MiB, or others are at it: weir journal export takes any length",
            )
            .closed_to_viewers(),
        both(POST, "/api/v1/journal/erase", needs(rights::erase_texts), journal::erase)
            .summary("删除文字和号码", "erase texts and telephone numbers of this site's facts")
            .details(
                "What happened stays, and journals still verify. Every node that keeps these \
                 facts drops the texts.",
            )
            .status(409, "the cluster's upgrade is not finished"),
        both(POST, "/api/v1/journal/verify", Access::SignedIn, journal::verify)
            .summary("核验日志", "check a journal")
            .status(
                503,
                "longer than 256 MiB, or others are at it: weir journal verify checks an \
                 exported file",
            ),
        // The handlers show people only the sites whose journals they may take away.
        both(GET, "/api/v1/journal/search", Access::SignedIn, journal_search::search).summary(
            "搜索日志",
            "search the journals on this node: one line an order, newest first",
        ),
        both(GET, "/api/v1/journal/groups/{group}", Access::SignedIn, journal_search::details)
            .summary("日志详情", "the details of a line, oldest first"),
    ]
}

fn incident_routes() -> Vec<Route<IncidentsApi>> {
    vec![
        both(GET, "/api/v1/incidents", Access::SignedIn, incidents::list)
            .summary("事件列表", "open incidents, then the newest"),
        both(POST, "/api/v1/incidents", Access::SignedIn, incidents::open)
            .summary("建立事件", "open an incident")
            .idempotent(),
        both(GET, "/api/v1/incidents/{id}", Access::SignedIn, incidents::show)
            .summary("事件及时间线", "an incident's timeline, oldest first"),
        both(GET, "/api/v1/incidents/{id}/summary", Access::SignedIn, incident_summary::show)
            .summary("事件概要", "its water, response, gate orders and warnings in brief"),
        both(PUT, "/api/v1/incidents/{id}", Access::SignedIn, incidents::change)
            .summary("修改事件", "change, close or reopen it"),
        both(POST, "/api/v1/incidents/{id}/notes", Access::SignedIn, incidents::note)
            .summary("添加备注", "add a note")
            .idempotent(),
        both(POST, "/api/v1/incidents/{id}/pictures", Access::SignedIn, incidents::add_picture)
            .summary("添加图片", "add what a camera shows now"),
        both(GET, "/api/v1/incidents/{id}/pictures/{sha256}", Access::SignedIn, incidents::picture)
            .answers(200, &["image/jpeg"])
            .summary("事件图片", "a picture of the incident"),
        both(GET, "/api/v1/incidents/{id}/report", Access::SignedIn, incident_reports::export)
            .answers(200, &["application/pdf", DOCX_TYPE, "application/x-tar"])
            .summary("事件报告", "its report, or a bundle that verifies offline"),
    ]
}
