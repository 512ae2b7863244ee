//! Writes the report as a Word file (ECMA-376). Word breaks lines and pages itself, and asks to
//! repair a file whose elements are not in the order of the schema.

mod brief;

use std::io::{Cursor, Write};

use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use crate::jpeg::Jpeg;
use crate::style::{
    self, BODY_SIZE, BODY_WIDTH, CELL_PADDING, FOOTER_MARGIN, FOOTER_SIZE, LABEL_WIDTH,
    PAGE_HEIGHT, PAGE_WIDTH, SIDE_MARGIN, TABLE_SIZE, TITLE_SIZE, TOP_MARGIN,
};
use crate::{Report, ReportError, text};

const DECLARATION: &str = r#"<?xml version="1.0" encoding="UTF-8" standalone="yes"?>"#;
const WORD: &str = "http://schemas.openxmlformats.org/wordprocessingml/2006/main";
const DRAWING: &str = "http://schemas.openxmlformats.org/drawingml/2006";
const PACKAGE: &str = "http://schemas.openxmlformats.org/package/2006";
const RELATIONS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
/// The parts beside the document; each name is also its type and the id of its relationship.
const SIDE_PARTS: [&str; 3] = ["styles", "settings", "footer"];

/// The report as a Word file, in fonts that the reader's computer has.
pub fn docx(report: &Report) -> Result<Vec<u8>, ReportError> {
    let mut pictures = Vec::new();
    let document = document(report, &mut pictures)?;
    let parts = [
        ("[Content_Types].xml", content_types()),
        ("_rels/.rels", package_relationships()),
        ("docProps/core.xml", properties(report)),
        ("word/document.xml", document),
        ("word/_rels/document.xml.rels", document_relationships(pictures.len())),
        ("word/styles.xml", styles(report)),
        ("word/settings.xml", settings()),
        ("word/footer.xml", footer(report)),
    ];
    Ok(pack(&parts, &pictures)?)
}

fn pack(parts: &[(&str, String)], pictures: &[&[u8]]) -> std::io::Result<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::DEFAULT.last_modified_time(DateTime::DEFAULT);
    for (name, xml) in parts {
        zip.start_file(*name, options.compression_method(CompressionMethod::Deflated))?;
        zip.write_all(DECLARATION.as_bytes())?;
        zip.write_all(xml.as_bytes())?;
    }
    for (index, picture) in pictures.iter().enumerate() {
        let name = format!("word/media/image{}.jpeg", index + 1);
        zip.start_file(name, options.compression_method(CompressionMethod::Stored))?;
        zip.write_all(picture)?;
    }
    Ok(zip.finish()?.into_inner())
}

/// Twentieths of a point, in which Word measures pages and tables.
fn twips(points: f32) -> i32 {
    (points * 20.0).round() as i32
}

/// English Metric Units, in which Word measures drawings.
fn emu(points: f32) -> u32 {
    (points * 12_700.0) as u32
}

fn escape(line: &str) -> String {
    line.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

fn run(text: &str) -> String {
    let lines = text::printable_lines(text, |_| true);
    let element = |line: &String| format!(r#"<w:t xml:space="preserve">{}</w:t>"#, escape(line));
    format!("<w:r>{}</w:r>", lines.iter().map(element).collect::<Vec<_>>().join("<w:br/>"))
}

fn paragraph(style: &str, runs: &str) -> String {
    format!(r#"<w:p><w:pPr><w:pStyle w:val="{style}"/></w:pPr>{runs}</w:p>"#)
}

fn cell(width: f32, properties: &str, paragraphs: &str) -> String {
    format!(
        r#"<w:tc><w:tcPr><w:tcW w:w="{}" w:type="dxa"/>{properties}</w:tcPr>{paragraphs}</w:tc>"#,
        twips(width)
    )
}

/// Ends with a paragraph, without which Word would join the table to the next one.
fn table(widths: &[f32], ruled: bool, rows: &str) -> String {
    let sides = ["top", "left", "bottom", "right", "insideH", "insideV"];
    let line = if ruled { r#"w:val="single" w:sz="4" w:color="000000""# } else { r#"w:val="nil""# };
    let borders = sides.map(|side| format!("<w:{side} {line}/>")).concat();
    let margin = |side| format!(r#"<w:{side} w:w="{}" w:type="dxa"/>"#, twips(CELL_PADDING));
    let margins = ["left", "right"].map(margin).concat();
    let column = |&width: &f32| format!(r#"<w:gridCol w:w="{}"/>"#, twips(width));
    let grid: String = widths.iter().map(column).collect();
    format!(
        "<w:tbl><w:tblPr><w:tblW w:w=\"{}\" w:type=\"dxa\"/><w:tblBorders>{borders}</w:tblBorders>\
         <w:tblLayout w:type=\"fixed\"/><w:tblCellMar>{margins}</w:tblCellMar></w:tblPr>\
         <w:tblGrid>{grid}</w:tblGrid>{rows}</w:tbl>{}",
        twips(BODY_WIDTH),
        paragraph("Gap", "")
    )
}

fn document<'a>(report: &'a Report, pictures: &mut Vec<&'a [u8]>) -> Result<String, ReportError> {
    let widths = style::column_widths(report)?;
    let mut body = match &report.brief {
        Some(brief) => brief::paragraphs(report, brief),
        None => paragraph("Title", &run(&report.title)),
    };
    if !report.head.is_empty() {
        let value_width = BODY_WIDTH - LABEL_WIDTH;
        let row = |(label, value): &(String, String)| {
            let label = cell(LABEL_WIDTH, "", &paragraph("Label", &run(label)));
            let value = cell(value_width, "", &paragraph("Normal", &run(value)));
            format!("<w:tr>{label}{value}</w:tr>")
        };
        let rows: String = report.head.iter().map(row).collect();
        body += &table(&[LABEL_WIDTH, value_width], false, &rows);
    }
    body.extend(report.remarks.iter().map(|remark| paragraph("Remark", &run(remark))));
    if !widths.is_empty() {
        body += &table(&widths, true, &rows(report, &widths, pictures));
    }
    let [width, height, side, top, footer] =
        [PAGE_WIDTH, PAGE_HEIGHT, SIDE_MARGIN, TOP_MARGIN, FOOTER_MARGIN].map(twips);
    Ok(format!(
        "<w:document xmlns:w=\"{WORD}\" xmlns:r=\"{RELATIONS}\" xmlns:a=\"{DRAWING}/main\" \
         xmlns:wp=\"{DRAWING}/wordprocessingDrawing\" xmlns:pic=\"{DRAWING}/picture\">\
         <w:body>{body}<w:sectPr><w:footerReference w:type=\"default\" r:id=\"footer\"/>\
         <w:pgSz w:w=\"{width}\" w:h=\"{height}\"/><w:pgMar w:top=\"{top}\" w:right=\"{side}\" \
         w:bottom=\"{top}\" w:left=\"{side}\" w:header=\"{footer}\" w:footer=\"{footer}\" \
         w:gutter=\"0\"/></w:sectPr></w:body></w:document>"
    ))
}

fn rows<'a>(report: &'a Report, widths: &[f32], pictures: &mut Vec<&'a [u8]>) -> String {
    let mut xml = String::from("<w:tr><w:trPr><w:cantSplit/><w:tblHeader/></w:trPr>");
    for (column, &width) in report.columns.iter().zip(widths) {
        let shade = r#"<w:shd w:val="clear" w:color="auto" w:fill="EBEBEB"/>"#;
        xml += &cell(width, shade, &paragraph("TableHead", &run(&column.title)));
    }
    xml += "</w:tr>";
    for row in &report.rows {
        let (texts, picture) = style::row_content(report, row);
        xml += "<w:tr>";
        for (index, (text, &width)) in texts.iter().zip(widths).enumerate() {
            let mut paragraphs = paragraph("TableText", &run(text));
            if let Some(picture) = picture.filter(|_| index + 1 == widths.len()) {
                if text.is_empty() {
                    paragraphs.clear();
                }
                pictures.push(picture.bytes);
                paragraphs += &paragraph("TableText", &drawing(&picture, pictures.len(), width));
            }
            xml += &cell(width, "", &paragraphs);
        }
        xml += "</w:tr>";
    }
    xml
}

fn drawing(picture: &Jpeg<'_>, number: usize, column_width: f32) -> String {
    let (width, height) = style::picture_size(picture, column_width);
    let [width, height] = [width, height].map(emu);
    let size = format!(r#"cx="{width}" cy="{height}""#);
    let name = format!(r#"id="{number}" name="image{number}""#);
    format!(
        "<w:r><w:drawing><wp:inline distT=\"0\" distB=\"0\" distL=\"0\" distR=\"0\">\
         <wp:extent {size}/><wp:docPr {name}/><a:graphic><a:graphicData uri=\"{DRAWING}/picture\">\
         <pic:pic><pic:nvPicPr><pic:cNvPr {name}/><pic:cNvPicPr/></pic:nvPicPr><pic:blipFill>\
         <a:blip r:embed=\"image{number}\"/><a:stretch><a:fillRect/></a:stretch></pic:blipFill>\
         <pic:spPr><a:xfrm><a:off x=\"0\" y=\"0\"/><a:ext {size}/></a:xfrm>\
         <a:prstGeom prst=\"rect\"><a:avLst/></a:prstGeom></pic:spPr></pic:pic>\
         </a:graphicData></a:graphic></wp:inline></w:drawing></w:r>"
    )
}

fn footer(report: &Report) -> String {
    let [before, between, after] = style::page_words(report).map(run);
    let [page, count] = ["PAGE", "NUMPAGES"]
        .map(|field| format!(r#"<w:fldSimple w:instr=" {field} ">{}</w:fldSimple>"#, run("1")));
    let text = run(&report.footer);
    let runs = format!("{text}<w:r><w:tab/></w:r>{before}{page}{between}{count}{after}");
    format!(r#"<w:ftr xmlns:w="{WORD}">{}</w:ftr>"#, paragraph("Footer", &runs))
}

fn styles(report: &Report) -> String {
    let spacing = |before, after| format!(r#"<w:spacing w:before="{before}" w:after="{after}"/>"#);
    let title = format!(
        "<w:pBdr><w:bottom w:val=\"single\" w:sz=\"12\" w:space=\"8\" w:color=\"CC0000\"/>\
         </w:pBdr>{}<w:jc w:val=\"center\"/>",
        spacing(0, 240)
    );
    let tab = format!(r#"<w:tabs><w:tab w:val="right" w:pos="{}"/></w:tabs>"#, twips(BODY_WIDTH));
    let bold = r#"<w:rFonts w:eastAsia="SimHei"/><w:b/>"#;
    let red = format!(r#"{bold}<w:color w:val="CC0000"/>"#);
    let styles = [
        ("Normal", spacing(30, 30), "", BODY_SIZE),
        ("Title", title, red.as_str(), TITLE_SIZE),
        ("Label", spacing(30, 30), bold, BODY_SIZE),
        ("Remark", spacing(0, 120), "", BODY_SIZE),
        ("TableHead", spacing(60, 60), bold, TABLE_SIZE),
        ("TableText", spacing(60, 60), "", TABLE_SIZE),
        ("Gap", spacing(0, 0), "", 4.0),
        ("Footer", tab, "", FOOTER_SIZE),
    ];
    let styles = styles.map(|(name, paragraph, letters, size)| {
        format!(
            "<w:style w:type=\"paragraph\" w:default=\"{}\" w:styleId=\"{name}\">\
             <w:name w:val=\"{name}\"/><w:pPr>{paragraph}</w:pPr>\
             <w:rPr>{letters}<w:sz w:val=\"{}\"/></w:rPr></w:style>",
            u8::from(name == "Normal"),
            (size * 2.0) as u32
        )
    });
    format!(
        "<w:styles xmlns:w=\"{WORD}\"><w:docDefaults><w:rPrDefault><w:rPr><w:rFonts \
         w:ascii=\"Times New Roman\" w:hAnsi=\"Times New Roman\" w:eastAsia=\"SimSun\"/>\
         <w:lang w:val=\"{}\" w:eastAsia=\"zh-CN\"/></w:rPr></w:rPrDefault><w:pPrDefault><w:pPr>\
         <w:kinsoku/></w:pPr></w:pPrDefault></w:docDefaults>{}</w:styles>",
        style::language_tag(report),
        styles.concat()
    )
}

/// Without this setting, Word opens the file in compatibility mode.
fn settings() -> String {
    format!(
        "<w:settings xmlns:w=\"{WORD}\"><w:compat><w:compatSetting w:name=\"compatibilityMode\" \
         w:uri=\"http://schemas.microsoft.com/office/word\" w:val=\"15\"/></w:compat></w:settings>"
    )
}

fn properties(report: &Report) -> String {
    format!(
        "<cp:coreProperties xmlns:cp=\"{PACKAGE}/metadata/core-properties\" \
         xmlns:dc=\"http://purl.org/dc/elements/1.1/\"><dc:title>{}</dc:title></cp:coreProperties>",
        escape(&text::single_line(&report.title))
    )
}

fn content_types() -> String {
    let vendor = "application/vnd.openxmlformats";
    let part = |name: &str, kind: &str| {
        format!(
            "<Override PartName=\"/word/{name}.xml\" \
             ContentType=\"{vendor}-officedocument.wordprocessingml.{kind}+xml\"/>"
        )
    };
    format!(
        "<Types xmlns=\"{PACKAGE}/content-types\">\
         <Default Extension=\"rels\" ContentType=\"{vendor}-package.relationships+xml\"/>\
         <Default Extension=\"xml\" ContentType=\"application/xml\"/>\
         <Default Extension=\"jpeg\" ContentType=\"image/jpeg\"/>\
         <Override PartName=\"/docProps/core.xml\" \
         ContentType=\"{vendor}-package.core-properties+xml\"/>{}{}</Types>",
        part("document", "document.main"),
        SIDE_PARTS.map(|name| part(name, name)).concat()
    )
}

fn relationship(id: &str, kind: &str, target: &str) -> String {
    format!(r#"<Relationship Id="{id}" Type="{kind}" Target="{target}"/>"#)
}

fn relationships(all: impl IntoIterator<Item = String>) -> String {
    let all: String = all.into_iter().collect();
    format!(r#"<Relationships xmlns="{PACKAGE}/relationships">{all}</Relationships>"#)
}

fn package_relationships() -> String {
    let properties = format!("{PACKAGE}/relationships/metadata/core-properties");
    relationships([
        relationship("document", &format!("{RELATIONS}/officeDocument"), "word/document.xml"),
        relationship("properties", &properties, "docProps/core.xml"),
    ])
}

fn document_relationships(pictures: usize) -> String {
    let parts = SIDE_PARTS
        .map(|name| relationship(name, &format!("{RELATIONS}/{name}"), &format!("{name}.xml")));
    let images = (1..=pictures).map(|number| {
        let id = format!("image{number}");
        relationship(&id, &format!("{RELATIONS}/image"), &format!("media/{id}.jpeg"))
    });
    relationships(parts.into_iter().chain(images))
}
