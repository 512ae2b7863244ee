//! `weir doctor`: what is wrong with a node and its site, before it is needed.

use anyhow::{Result, ensure};
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::{label, tr};
use weir_model::text;
use weir_ops::doctor::{Finding, Severity};

/// Fails when something does not work. What could be better fails nobody's script.
pub(crate) async fn run(target: &Target) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let found: Vec<Finding> = client.get("/api/v1/doctor").await?;
    let errors = found.iter().filter(|one| one.severity == Severity::Error).count();
    let warnings = found.len() - errors;
    show(target.asking.output, &found, |found| {
        let lines: String = found.iter().map(line).collect();
        format!(
            "{lines}{errors} {}, {warnings} {}",
            label!("故障", "errors"),
            label!("警告", "warnings")
        )
    })?;
    ensure!(errors == 0, text!("请先排除故障", "mend the errors first"));
    Ok(())
}

fn line(finding: &Finding) -> String {
    let severity = match finding.severity {
        Severity::Error => label!("故障", "ERROR  "),
        Severity::Warning => label!("警告", "warning"),
    };
    tr!(["{severity}  ", ("{zh}", "{en}"), "\n"], zh = finding.zh, en = finding.en)
}
