//! `weir recovery`.

use anyhow::Result;
use weir_core::local_time;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::{label, tr};

use super::recovery_args::RecoveryCommand;
use crate::api::recovery::{RecoveryAnswer, RecoveryConfirmation};

const PATH: &str = "/api/v1/recovery";

pub async fn run(command: RecoveryCommand) -> Result<()> {
    let (target, confirmation) = match command {
        RecoveryCommand::Show { target } => (target, None),
        RecoveryCommand::Confirm { target, ids, last_order } => {
            (target, Some(RecoveryConfirmation { records: ids, last_order }))
        }
    };
    let client = Client::new(&target.socket, &target.asking);
    let now: RecoveryAnswer = match confirmation {
        Some(confirmation) => client.post(PATH, &confirmation).await?,
        None => client.get(PATH).await?,
    };
    show(target.asking.output, &now, text)
}

fn text(now: &RecoveryAnswer) -> String {
    let mut lines = Vec::new();
    if now.is_restoring {
        lines.push(tr!("正在取回本站此前的记录", "the site's earlier records are being fetched"));
    }
    lines.extend(now.lost.iter().map(|lost| {
        let [from, until] = [lost.from_ms, lost.until_ms].map(local_time::shown);
        format!(
            "{}  {from} – {until}  ({} {})",
            label!("记录缺失", "no record"),
            lost.after,
            label!("之后", "and later")
        )
    }));
    lines.extend(now.unknown.iter().map(|one| {
        let at = local_time::shown(one.at_ms);
        tr!(
            ["{id}  {at}  待核实 unknown\n  ", ("{text_zh}", "{text_en}")],
            id = one.id,
            text_zh = one.text_zh,
            text_en = one.text_en
        )
    }));
    lines.extend(now.number_suffix.iter().map(|suffix| {
        tr!(
            "调度令文号暂加后缀 {suffix}，请用 --last-order 确认最后的序号",
            "numbers of gate orders end in {suffix} until --last-order confirms the last one given"
        )
    }));
    if lines.is_empty() {
        lines.push(tr!("本站没有丢失过磁盘", "this site has lost no disk"));
    }
    lines.join("\n")
}
