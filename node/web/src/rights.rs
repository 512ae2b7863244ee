//! Rights on the console's own routes, which are judged by what it knows of all sites.

use axum::extract::Path;
use weir_http::problem::Problem;
use weir_http::rights::{Asker, RightResult};
use weir_model::directory::Action;

use crate::state::Web;

/// To try everybody again whom a run did not reach.
pub(crate) fn repeat_all(asker: &Asker<'_, Web>, Path(run): Path<String>) -> RightResult {
    let (site, _) = asker.state.run(&run).ok_or_else(|| Problem::run_unknown(&run))?;
    asker.may(Action::Page, &site)
}

/// To say that one sees to those whom a run did not reach.
pub(crate) fn take_charge(asker: &Asker<'_, Web>, Path(run): Path<String>) -> RightResult {
    let (site, _) = asker.state.run(&run).ok_or_else(|| Problem::run_unknown(&run))?;
    asker.may(Action::Acknowledge, &site)
}

/// To say for everybody that a missed emergency call was seen.
pub(crate) fn see_call(asker: &Asker<'_, Web>, Path(call): Path<String>) -> RightResult {
    let site = call.parse().ok().and_then(|id| asker.state.missed_at(id));
    asker.may(Action::Acknowledge, &site.ok_or_else(|| Problem::call_unknown(&call))?)
}

#[cfg(test)]
mod tests {
    use weir_model::directory::{Keyword, RoleKind};

    #[test]
    fn a_role_has_one_chinese_name_in_the_console_the_command_line_and_the_manual() {
        let console = include_str!("../../console/src/words/zh.ts");
        for role in RoleKind::ALL {
            let name = format!("'role.{role}': '{}',", role.zh());
            assert!(console.contains(&name), "the console does not say {name}");
        }
        let (first, separate) = RoleKind::ALL.split_at(5);
        let names: Vec<&str> = first.iter().map(|role| role.zh()).collect();
        let heading = format!("| | {} |", names.join(" | "));
        let manual = include_str!("../../../docs/zh/reference/rights.md");
        assert!(manual.contains(&heading), "the manual does not say {heading}");
        for role in separate {
            let name = format!("{} `{role}`", role.zh());
            assert!(manual.contains(&name), "the manual does not say {name}");
        }
    }
}
