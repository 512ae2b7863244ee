//! Reports and forms as PDF or Word files. One is made at a time.

use tokio::sync::{Semaphore, SemaphorePermit};
use weir_model::text;
use weir_report::{FONT_PATH, Report, WIDER_FONT_PATH, missing_letters};

use crate::problem::Problem;

pub const DOCX_TYPE: &str =
    "application/vnd.openxmlformats-officedocument.wordprocessingml.document";
/// Making a report keeps all of it in memory and occupies a CPU core.
static REPORTS: Semaphore = Semaphore::const_new(1);

pub fn internal(error: impl std::fmt::Display) -> Problem {
    Problem::internal(error)
}

pub fn report_turn() -> Result<SemaphorePermit<'static>, Problem> {
    REPORTS.try_acquire().map_err(|_| {
        Problem::busy(text!(
            "另一份报告正在生成，请稍后重试",
            "another report is being made; try again shortly"
        ))
    })
}

pub fn pdf(report: &Report) -> Result<Vec<u8>, Problem> {
    let font = std::fs::read(FONT_PATH).map_err(|error| {
        internal(text!(
            "读不到字体 {FONT_PATH}（{error}），请安装 fonts-wqy-microhei，或导出 Word",
            "the font cannot be read ({error}); install fonts-wqy-microhei, or export as Word"
        ))
    })?;
    let missing = missing_letters(report, &font).map_err(internal)?;
    let wider = (missing > 0).then(|| std::fs::read(WIDER_FONT_PATH).ok()).flatten();
    let wider =
        wider.filter(|wider| missing_letters(report, wider).is_ok_and(|left| left < missing));
    weir_report::pdf(report, &wider.unwrap_or(font)).map_err(internal)
}
