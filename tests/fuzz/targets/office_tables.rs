//! Any text as a duty table and as a storage curve: what is read from it, the directory accepts.
#![no_main]

use std::sync::LazyLock;

use libfuzzer_sys::fuzz_target;
use weir_gauges::table::curve::{self, CurveChoices};
use weir_model::directory::{CURVE_POINTS_MAX, Directory, read};
use weir_model::id::WallMs;
use weir_phonebook::{Answers, import_duty, read_text};

static DIRECTORY: LazyLock<Directory> = LazyLock::new(|| {
    let more = "[[person]]\nid = 'a'\nname = 'a'\n[[person]]\nid = 'b'\nname = 'b'\n\
                [[duty]]\nsite = 'HQ'\nstarts = ['08:00', '20:00']";
    read(&[include_str!("../../rig/src/basin.toml"), more].concat()).unwrap()
});

fuzz_target!(|text: &str| {
    let matrices = ["水位,0,1,2,3,4,5,6,7,8,9\n", "水位,.00,.02,.04,.06,.08\n"];
    let others = ["", "2027年7月\n日期,值班员,带班,班次\n", "水位,库容\n"];
    for headings in others.into_iter().chain(matrices) {
        let Ok(sheets) = read_text(&[headings, text].concat()) else { continue };
        let site = "HQ".parse().unwrap();
        let import = import_duty(&sheets, &Answers::new(), &DIRECTORY, &site, WallMs(0));
        assert!(import.edits.is_empty() || DIRECTORY.draft(&import.edits).problems.is_empty());
        let choices = CurveChoices { unit: Some("万m3"), datum: Some("吴淞") };
        let Ok(curve) = curve::read(&sheets, choices) else { continue };
        assert!((2..=CURVE_POINTS_MAX).contains(&curve.points.len()));
        assert!(curve.points.is_sorted_by(|a, b| a.level < b.level && a.storage < b.storage));
    }
});
