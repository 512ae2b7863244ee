//! The small basin in which the rules are tested.

use std::fmt::Debug;
use std::str::FromStr;

use weir_model::directory::{Directory, read};
use weir_model::id::{NodeId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

pub(crate) const DIRECTORY: &str = r#"
site = [
  { id = "HQ", name_zh = "总部", prefix = "1", class = "headquarters", nodes = ["hq1"] },
  { id = "R3", name_zh = "三号库", prefix = "5", class = "reservoir", nodes = ["r3"] },
]
person = [
  { id = "lin", name = "林", roles = [{ role = "commander", sites = "all" }] },
  { id = "zhao", name = "赵", roles = [{ role = "chief_dispatcher", sites = "all" }] },
  { id = "chen", name = "陈", roles = [{ role = "dispatcher", sites = "all" }] },
  { id = "li", name = "李", roles = [{ role = "site_duty", sites = ["R3"] }] },
]
"#;

pub(crate) fn directory() -> Directory {
    read(DIRECTORY).unwrap()
}

pub(crate) fn id<T: FromStr<Err: Debug>>(text: &str) -> T {
    text.parse().unwrap()
}

/// Adds a fact that the commander wrote at headquarters, 100 seconds after the epoch.
pub(crate) fn add<R: RecordState>(record: &mut R, event: R::Event, texts: &[&str]) {
    let (site, who, at) = (id("HQ"), Some(id("lin")), WallMs(100_000));
    let texts = texts.iter().map(ToString::to_string).collect();
    record.fold(RecordEntry { node: NodeId(1), site, at, who, event, texts });
}
