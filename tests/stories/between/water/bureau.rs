//! A bureau's database that grants one table only, writes minutes for hours and deletes a row.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::database::Database;
use weir_tests::station::{beijing, now_s};

use super::super::sites::HQ;
use super::{Basin, list};

const STATION: &str = "0062310103";
const BOOK: &str = r#"
[[station]]
id = "0062310103"
name = "青峰水库"
site = "HQ"
limit = [{ kind = "evacuate", value = 58, period_min = 60, alarm = "red" }]
"#;

fn good_levels(shown: &Value) -> Vec<f64> {
    let good = list(&shown["readings"]).iter().filter(|one| one["mark"] == "good");
    good.filter_map(|one| one["value"].as_f64()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_table_is_named_and_read_later_and_a_deleted_row_is_withdrawn() -> Result<()> {
    let (database, now) = (Database::start("postgresql").await?, now_s() / 60 * 60);
    let mut sql =
        "REVOKE pg_read_all_data FROM weir; GRANT SELECT ON ST_RSVR_R TO weir;".to_owned();
    for nth in 0..12 {
        let at = beijing(now - nth * 300);
        sql += &format!("INSERT INTO ST_PPTN_R VALUES ('62310103', '{at}', 5, 5);");
    }
    for (at, level) in [(beijing(now - 600), 72.0), (beijing(now), 72.9)] {
        sql += &format!("INSERT INTO ST_RSVR_R VALUES ('62310103', '{at}', {level});");
    }
    database.run(&sql).await?;
    let table = database.node_table()?;
    let mut basin = Basin::open(&[HQ], BOOK, |_| table.clone()).await?;
    let (levels, intake) = (["reading", "list", STATION], ["reading", "intake"]);
    basin.until(&HQ, &levels, |shown| good_levels(shown) == [72.0, 72.9]).await?;
    basin.until(&HQ, &intake, |shown| shown["database"].to_string().contains("ST_PPTN_R")).await?;
    let doctor = basin.sites.cluster.ask(HQ.node, &["doctor"]).await?.out;
    ensure!(doctor.contains("ST_PPTN_R"), "{doctor}");

    database.run("DELETE FROM ST_RSVR_R WHERE RZ = 72.9").await?;
    basin.until(&HQ, &levels, |shown| good_levels(shown) == [72.0]).await?;
    database.run("GRANT pg_read_all_data TO weir").await?;
    let is_sixty = |one: &Value| one["level"] == "red" && one.to_string().contains("60 mm");
    basin
        .until(&HQ, &["alarm", "list"], |shown| list(&shown["alarms"]).iter().any(is_sixty))
        .await?;
    basin.until(&HQ, &intake, |shown| shown["database"]["problem"].is_null()).await?;
    basin.sites.end()
}
