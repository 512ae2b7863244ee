//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::Access;
use weir_http::route::{GET, POST, Route, both, socket};

use crate::api::{backup, copies, recovery};
use crate::state::BackupApi;

pub fn routes() -> Vec<Route<BackupApi>> {
    vec![
        socket(GET, "/api/v1/copies", copies::list),
        both(GET, "/api/v1/recovery", Access::SignedIn, recovery::show).summary(
            "更换磁盘后的恢复",
            "what this site has back after a lost disk, what is lost and what is unknown",
        ),
        both(POST, "/api/v1/recovery", Access::SignedIn, recovery::confirm).summary(
            "确认已核实",
            "confirm unknown records, and the last serial number of a gate order",
        ),
        socket(GET, "/api/v1/state", backup::agreed),
        socket(GET, "/api/v1/backup", backup::holding),
        socket(GET, "/api/v1/backup/state", backup::state),
        socket(GET, "/api/v1/backup/journals/{node}", backup::journal),
        socket(GET, "/api/v1/backup/sounds/{sha256}", backup::sound),
        socket(GET, "/api/v1/daily-backup", backup::daily),
        socket(POST, "/api/v1/daily-backup", backup::run_daily),
    ]
}
