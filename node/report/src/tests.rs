//! Line breaks, pages and bad input. The font is Debian's.

use std::io::{Cursor, Read};
use std::sync::LazyLock;

use proptest::collection::vec;
use proptest::prelude::*;
use weir_model::bilingual::BilingualText;

use crate::font::Font;
use crate::jpeg::Jpeg;
use crate::layout::{self, Shape};
use crate::{
    Brief, Chart, Column, FONT_PATH, Item, Report, ReportError, Row, Section, docx, pdf, style,
    text,
};

static FONT: LazyLock<Vec<u8>> =
    LazyLock::new(|| std::fs::read(FONT_PATH).expect("install fonts-wqy-microhei"));

/// The markers of a grey picture of 640 by 480 pixels.
const JPEG: &[u8] = b"\xFF\xD8\xFF\xDB\0\x03\0\xFF\xC0\0\x0B\x08\x01\xE0\x02\x80\x01\x01\x11\0\
    \xFF\xDA\0\x02\x12\xFF\0\x34\xFF\xD9";

fn report(cell: &str, picture: Option<&[u8]>) -> Report {
    Report {
        title: "报告".into(),
        lang: "zh-CN",
        brief: None,
        head: Vec::new(),
        remarks: Vec::new(),
        columns: vec![Column { title: "经过".into(), share: 1 }],
        rows: vec![Row { cells: vec![cell.into()], picture: picture.map(<[u8]>::to_vec) }],
        footer: "防汛办".into(),
    }
}

/// The lines of each page.
fn printed(report: &Report) -> Vec<Vec<String>> {
    let font = Font::read(&FONT).unwrap();
    let line = |block: layout::Block<'_>| match block.shape {
        Shape::Line { text, .. } => Some(text),
        _ => None,
    };
    let pages = layout::pages(report, &font).unwrap();
    pages.into_iter().map(|page| page.into_iter().filter_map(line).collect()).collect()
}

fn document_xml(report: &Report) -> String {
    let mut archive = zip::ZipArchive::new(Cursor::new(docx(report).unwrap())).unwrap();
    let mut xml = String::new();
    archive.by_name("word/document.xml").unwrap().read_to_string(&mut xml).unwrap();
    xml
}

#[test]
fn lines_break_between_words_and_keep_their_punctuation() {
    let wrap = |line| text::wrap(line, 4.0, |_| 1.0);
    assert_eq!(wrap("水位上涨，转移"), ["水位上", "涨，转移"]);
    assert_eq!(wrap("水位涨（米）"), ["水位涨", "（米）"]);
    assert_eq!(wrap("a dam held"), ["a", "dam", "held"]);
    assert_eq!(wrap("0123abcd."), ["0123", "abc", "d."]);
}

#[test]
fn a_long_row_goes_on_under_a_repeated_head() {
    let pages = printed(&report(&["水"; 120].join("\n"), Some(JPEG)));
    assert_eq!(pages.concat().iter().filter(|line| *line == "水").count(), 120);
    for (index, page) in pages.iter().enumerate() {
        assert!(page.contains(&"经过".into()));
        assert!(page.contains(&format!("第 {} 页，共 3 页", index + 1)));
    }
}

#[test]
fn a_missing_letter_is_printed_as_its_code() {
    assert!(printed(&report("水🌊", None))[0].contains(&"水[U+1F30A]".into()));
}

#[test]
fn a_power_of_ten_is_printed_as_it_is_written() {
    assert!(printed(&report("10⁶ m³", None))[0].contains(&"10⁶ m³".into()));
}

#[test]
fn the_wider_font_has_the_rare_characters_of_names() {
    let wider = std::fs::read(crate::WIDER_FONT_PATH).expect("install fonts-wqy-zenhei");
    let report = report("刘䶮 10⁶ m³", None);
    let missing = |font: &[u8]| crate::missing_letters(&report, font).unwrap();
    assert_eq!((missing(&FONT), missing(&wider)), (1, 0));
    assert!(pdf(&report, &wider).is_ok());
}

#[test]
fn markup_and_control_characters_stay_text() {
    let xml = document_xml(&report("</w:t>&\0\r\n下", None));
    assert!(xml.contains("&lt;/w:t&gt;&amp;[U+0000]</w:t><w:br/>"));
}

#[test]
fn a_truncated_picture_leaves_a_sentence() {
    assert!(document_xml(&report("", Some(JPEG))).contains("<w:drawing>"));
    assert!((0..JPEG.len()).all(|length| Jpeg::read(&JPEG[..length]).is_none()));
    let report = report("", Some(&JPEG[..20]));
    assert!(document_xml(&report).contains("无法显示"));
    assert!(printed(&report)[0].concat().contains("无法显示"));
}

#[test]
fn what_cannot_be_set_is_refused() {
    let report = report("", None);
    assert_eq!(pdf(&report, &FONT[..1000]), Err(ReportError::Font));
    let long_footer = Report { footer: "\n".repeat(99), ..report.clone() };
    assert_eq!(pdf(&long_footer, &FONT), Err(ReportError::NoRoom));
    assert_eq!(docx(&Report { columns: Vec::new(), ..report }), Err(ReportError::Columns(0)));
}

#[test]
fn a_refusal_is_read_in_one_language() {
    let BilingualText { zh, en } = weir_model::Text::of(ReportError::Packing("full".into())).into();
    assert!(zh.contains("full") && !zh.contains("packed") && en.is_ascii(), "{zh}, {en}");
}

/// Five sections, in which every text is `words`.
fn briefed(words: &str, items: usize) -> Report {
    let item = |nth| Item { text: format!("{nth}号{words}"), is_marked: nth == 0 };
    let (lead, items) = (Some(words.to_owned()), (0..items).map(item).collect());
    let mut sections = vec![Section { title: "水情".into(), lead, chart: None, items }; 5];
    let (runs, peak) = (vec![vec![(0, 72.5)]], Some((0, 72.5, "<峰>".into())));
    sections[0].chart = Some(Chart { runs, peak, rain: vec![(0, 0, 0.0)], ..Chart::default() });
    let chapters = vec![Section { title: "经验".into(), ..Section::default() }];
    let brief =
        Brief { subtitle: words.into(), sections, chapters, appendix_title: "附录".into() };
    Report { title: words.into(), brief: Some(brief), ..report("", None) }
}

#[test]
fn a_brief_of_any_length_takes_one_page_and_what_it_leaves_out_follows() {
    for (words, items) in [("水".into(), 1), ("水".into(), 200), ("水\n🌊 W".repeat(40), 4)] {
        let report = briefed(&words, items);
        let pages = printed(&report);
        assert_eq!(pages[1][0], "经验");
        let count = |lines: &[String], part: &str| lines.concat().matches(part).count();
        assert_eq!(count(&pages[0], "另有"), if items == 1 { 0 } else { 5 });
        assert_eq!(count(&pages.concat(), &format!("{}号", items - 1)), 5);
        assert!(pages[0].contains(&"<峰>".into()) && pdf(&report, &FONT).is_ok());
        let xml = document_xml(&report);
        let (first, rest) = xml.split_once("<w:pageBreakBefore/>").unwrap();
        assert!(first.contains("&lt;峰&gt;") && rest.contains("经验"));
    }
}

proptest! {
    #[test]
    fn a_damaged_picture_is_refused_or_fits(damage in vec((0..JPEG.len(), any::<u8>()), 0..4)) {
        let mut bytes = JPEG.to_vec();
        damage.into_iter().for_each(|(at, byte)| bytes[at] = byte);
        if let Some(picture) = Jpeg::read(&bytes) {
            let (width, height) = style::picture_size(&picture, 100.0);
            prop_assert!((1.0..100.0).contains(&width) && (1.0..201.0).contains(&height));
        }
    }

    #[test]
    fn wrapping_loses_no_letter(line in "[a水，（ .]{0,40}", room in 0.0_f32..9.0) {
        let lines = text::wrap(&line, room, |_| 1.0);
        prop_assert_eq!(lines.concat().replace(' ', ""), line.replace(' ', ""));
        prop_assert!(lines.iter().all(|line| line.chars().count() as f32 <= room.max(1.0)));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn any_text_in_any_columns_is_set(
        cells in vec(vec(any::<char>(), 0..200).prop_map(String::from_iter), 0..20),
        shares in vec(prop_oneof![Just(0), any::<u16>()], 1..=16),
    ) {
        let columns = shares.into_iter().map(|share| Column { title: "列".into(), share });
        let report = Report {
            title: cells.concat(),
            columns: columns.collect(),
            rows: vec![Row { cells, picture: Some(JPEG.to_vec()) }],
            ..report("", None)
        };
        prop_assert!(pdf(&report, &FONT).is_ok() && docx(&report).is_ok());
    }
}
