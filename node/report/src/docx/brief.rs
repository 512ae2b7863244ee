//! The brief in Word. Its lines have exact heights, so the first page holds what was measured, and
//! its chart is a group of shapes.

use super::{emu, run, twips};
use crate::Report;
use crate::brief::{Brief, Part, Role};
use crate::chart::{CHART_HEIGHT, Chart, Drawing, LABEL_HEIGHT, LABEL_SIZE, Label, Pen, Stroke};
use crate::style::{BODY_WIDTH, Ink, LINE_SPACING, estimated_width};

const SHAPES: &str = "http://schemas.microsoft.com/office/word/2010/wordprocessing";
/// The ids below are those of pictures.
const FIRST_CHART_ID: usize = 1_000_000;

pub(super) fn paragraphs(report: &Report, brief: &Brief) -> String {
    let [first, rest] = brief.parts(report, &|letter| Some(estimated_width(letter)));
    let xml = |(nth, part): (usize, &Part<'_>)| match part {
        Part::Paragraph(role, text) => paragraph(*role, text, nth == first.len()),
        Part::Chart(chart) => group(chart, FIRST_CHART_ID + nth),
    };
    first.iter().chain(&rest).enumerate().map(xml).collect()
}

fn styled(text: &str, size: f32, ink: Ink) -> String {
    let bold = if ink == Ink::Plain { "" } else { r#"<w:rFonts w:eastAsia="SimHei"/><w:b/>"# };
    let red = if ink == Ink::Title { r#"<w:color w:val="CC0000"/>"# } else { "" };
    let style = format!(r#"<w:r><w:rPr>{bold}{red}<w:sz w:val="{}"/></w:rPr>"#, size * 2.0);
    run(text).replacen("<w:r>", &style, 1)
}

/// Word would widen a line by a gap wherever Chinese meets a digit.
fn spacing(above: f32, line: f32) -> String {
    format!(
        "<w:autoSpaceDE w:val=\"0\"/><w:autoSpaceDN w:val=\"0\"/>\
         <w:spacing w:before=\"{}\" w:after=\"0\" w:line=\"{}\" w:lineRule=\"exact\"/>",
        twips(above),
        twips(line)
    )
}

fn paragraph(role: Role, text: &str, turns_page: bool) -> String {
    let only = |holds: bool, xml: &'static str| if holds { xml } else { "" };
    let rule = r#"<w:pBdr><w:top w:val="single" w:sz="12" w:space="4" w:color="CC0000"/></w:pBdr>"#;
    let above = role.gap_above() / if role == Role::Subtitle { 2.0 } else { 1.0 };
    let (indent, bullet) = (twips(role.indent()), role.bullet());
    let hanging = if bullet.is_some() { indent } else { 0 };
    let bullet = bullet.map(|(mark, ink)| styled(mark, role.size(), ink) + "<w:r><w:tab/></w:r>");
    format!(
        "<w:p><w:pPr>{}{}{}{}<w:ind w:left=\"{indent}\" w:hanging=\"{hanging}\"/>{}</w:pPr>\
         {}{}</w:p>",
        only(role == Role::Heading, "<w:keepNext/>"),
        only(turns_page, "<w:pageBreakBefore/>"),
        only(role == Role::Subtitle, rule),
        spacing(above, role.size() * LINE_SPACING),
        only(role == Role::Title, r#"<w:jc w:val="center"/>"#),
        bullet.unwrap_or_default(),
        styled(text, role.size(), role.ink())
    )
}

fn group(chart: &Chart, id: usize) -> String {
    let drawing = Drawing::of(chart);
    // Without a background, LibreOffice shrinks the group to what is drawn.
    let (right, bottom) = (BODY_WIDTH, CHART_HEIGHT);
    let points = vec![(0.0, 0.0), (right, 0.0), (right, bottom), (0.0, bottom)];
    let mut shapes = shape(&Stroke { points, colour: [0xFF; 3], pen: Pen::Fill });
    shapes.extend(drawing.strokes.iter().map(shape).chain(drawing.labels.iter().map(text_box)));
    let size = format!(r#"cx="{}" cy="{}""#, emu(right), emu(bottom));
    format!(
        "<w:p><w:pPr><w:pStyle w:val=\"Gap\"/></w:pPr><w:r><w:drawing>\
         <wp:inline distT=\"0\" distB=\"0\" distL=\"0\" distR=\"0\"><wp:extent {size}/>\
         <wp:docPr id=\"{id}\" name=\"chart\"/><a:graphic>\
         <a:graphicData uri=\"{SHAPES}Group\">\
         <wpg:wgp xmlns:wpg=\"{SHAPES}Group\" xmlns:wps=\"{SHAPES}Shape\"><wpg:cNvGrpSpPr/>\
         <wpg:grpSpPr><a:xfrm><a:off x=\"0\" y=\"0\"/><a:ext {size}/><a:chOff x=\"0\" y=\"0\"/>\
         <a:chExt {size}/></a:xfrm></wpg:grpSpPr>{shapes}</wpg:wgp></a:graphicData></a:graphic>\
         </wp:inline></w:drawing></w:r></w:p>"
    )
}

fn frame(edges: [f32; 4]) -> String {
    let [left, top, width, height] = edges.map(emu);
    format!(r#"<a:xfrm><a:off x="{left}" y="{top}"/><a:ext cx="{width}" cy="{height}"/></a:xfrm>"#)
}

fn shape(Stroke { points, colour: [red, green, blue], pen }: &Stroke) -> String {
    let mut path = String::new();
    for (x, y) in points {
        let verb = if path.is_empty() { "moveTo" } else { "lnTo" };
        path += &format!(r#"<a:{verb}><a:pt x="{}" y="{}"/></a:{verb}>"#, emu(*x), emu(*y));
    }
    let colour =
        format!(r#"<a:solidFill><a:srgbClr val="{red:02X}{green:02X}{blue:02X}"/></a:solidFill>"#);
    let (width, dash) = (emu(pen.width()), if *pen == Pen::Dashed { "dash" } else { "solid" });
    let line = format!(r#"<a:ln w="{width}">{colour}<a:prstDash val="{dash}"/><a:round/></a:ln>"#);
    let (close, paint) = match pen {
        Pen::Fill => ("<a:close/>", format!("{colour}<a:ln><a:noFill/></a:ln>")),
        Pen::Solid(_) | Pen::Dashed => ("", format!("<a:noFill/>{line}")),
    };
    format!(
        "<wps:wsp><wps:cNvSpPr/><wps:spPr>{}<a:custGeom><a:pathLst><a:path w=\"{}\" h=\"{}\">\
         {path}{close}</a:path></a:pathLst></a:custGeom>{paint}</wps:spPr><wps:bodyPr/></wps:wsp>",
        frame([0.0, 0.0, BODY_WIDTH, CHART_HEIGHT]),
        emu(BODY_WIDTH),
        emu(CHART_HEIGHT)
    )
}

fn text_box(Label { text, left, top }: &Label) -> String {
    format!(
        "<wps:wsp><wps:cNvSpPr txBox=\"1\"/><wps:spPr>{}<a:prstGeom prst=\"rect\"><a:avLst/>\
         </a:prstGeom><a:noFill/><a:ln><a:noFill/></a:ln></wps:spPr><wps:txbx><w:txbxContent>\
         <w:p><w:pPr>{}</w:pPr>{}</w:p></w:txbxContent></wps:txbx>\
         <wps:bodyPr lIns=\"0\" tIns=\"0\" rIns=\"0\" bIns=\"0\"/></wps:wsp>",
        frame([*left, *top, BODY_WIDTH - left, LABEL_HEIGHT + 1.0]),
        spacing(0.0, LABEL_HEIGHT),
        styled(text, LABEL_SIZE, Ink::Plain)
    )
}
