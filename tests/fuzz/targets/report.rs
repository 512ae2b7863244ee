//! Any bytes, as a row's picture and as its text: the report is still set.
#![no_main]

use std::sync::LazyLock;

use libfuzzer_sys::fuzz_target;
use weir_report::{Column, FONT_PATH, Report, Row, docx, pdf};

static FONT: LazyLock<Vec<u8>> = LazyLock::new(|| std::fs::read(FONT_PATH).unwrap_or_default());

fuzz_target!(|bytes: &[u8]| {
    let cells = vec![String::from_utf8_lossy(bytes).into_owned()];
    let report = Report {
        title: String::new(),
        lang: "zh-CN",
        brief: None,
        head: Vec::new(),
        remarks: Vec::new(),
        columns: vec![Column { title: String::new(), share: 1 }],
        rows: vec![Row { cells, picture: Some(bytes.to_vec()) }],
        footer: String::new(),
    };
    assert_eq!(pdf(&report, &FONT).err(), None);
    assert_eq!(docx(&report).err(), None);
});
