//! Any text as a table of readings, and any bytes as a stored block of them.
#![no_main]

use std::collections::{BTreeMap, BTreeSet};

use libfuzzer_sys::fuzz_target;
use weir_dispatch::water::{Day, DaySummary, ReadingBlock, Series, judge};
use weir_gauges::table::{self, TableChoices};
use weir_model::directory::Station;
use weir_model::id::WallMs;

fuzz_target!(|bytes: &[u8]| {
    let stations = BTreeMap::from([("1".parse().unwrap(), Station::default())]);
    // Without headings of ours, titles and other layouts are reached too.
    for headings in ["time,level,", ""] {
        let text = format!("{headings}{}", String::from_utf8_lossy(bytes));
        let Ok(sheets) = weir_phonebook::read_text(&text) else { continue };
        let choices = TableChoices { station: stations.keys().next(), rain_day: None };
        let _ = table::read(&sheets, &stations, choices);
    }
    if let Ok(block) = weir_model::codec::decode::<ReadingBlock>(&[&[96, 1], bytes].concat()) {
        let series: Series = block.readings().collect();
        DaySummary::new(&series, Day(0), 1);
        judge(&Station::default(), &series, &BTreeSet::new(), WallMs(0));
    }
});
