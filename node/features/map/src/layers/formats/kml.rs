//! Reads the placemarks of KML (OGC 07-147r2), in all its folders. No link is followed.

use std::collections::BTreeSet;

use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};
use weir_model::text;

use super::features::{FEATURES_MAX, SourceFeature, SourceFile, SourceLine, too_much};
use super::{ImportResult, excerpt};

const DEPTH_MAX: usize = 64;

#[derive(Default)]
struct Placemarks {
    done: Vec<SourceFeature>,
    current: Option<SourceFeature>,
    /// The open elements, the outermost first.
    open: Vec<String>,
    /// The name of the attribute whose value comes next.
    field: String,
    text: String,
    /// The grids that placemarks name. Ovital (奥维) writes one into each, mostly GCJ-02.
    grids: BTreeSet<String>,
}

pub fn read(text: &str) -> ImportResult<SourceFile> {
    let (mut reader, mut all) = (Reader::from_str(text), Placemarks::default());
    // Several programs write a bare `&` in names and descriptions.
    reader.config_mut().allow_dangling_amp = true;
    while all.done.len() <= FEATURES_MAX {
        let taken = match reader.read_event() {
            Ok(Event::Eof) if all.open.is_empty() => return all.finish(),
            event => event.ok().and_then(|event| all.take(&event)),
        };
        taken.ok_or_else(|| {
            let before = text.bytes().take(reader.buffer_position() as usize);
            text!(
                "KML 第 {line} 行有误或文件不完整；请重新导出",
                "the KML is wrong or cut off at line {line}; export it again",
                line = 1 + before.filter(|byte| *byte == b'\n').count()
            )
        })?;
    }
    Err(too_much().into())
}

impl Placemarks {
    fn finish(mut self) -> ImportResult<SourceFile> {
        if self.grids.len() > 1 {
            let all = excerpt(&Vec::from_iter(self.grids).join(", "));
            return Err(text!(
                "文件混用了几种坐标系（{all}）；请按同一种重新导出",
                "the file mixes grids ({all}); export it again in one of them"
            )
            .into());
        }
        Ok(SourceFile { features: self.done, crs: self.grids.pop_first() })
    }

    fn take(&mut self, event: &Event<'_>) -> Option<()> {
        match event {
            Event::Start(element) => self.begin(element)?,
            Event::End(_) => self.end()?,
            Event::Text(text) => self.text.push_str(text),
            Event::CData(text) => self.text.push_str(text),
            Event::GeneralRef(name) => {
                let written = format!("&{};", &**name);
                self.text.push_str(unescape(&written).as_deref().unwrap_or(&written));
            }
            Event::Eof => return None,
            _ => {}
        }
        Some(())
    }

    fn begin(&mut self, element: &BytesStart<'_>) -> Option<()> {
        let name = element.local_name().into_inner();
        match (name, &mut self.current) {
            ("Placemark", current) => *current = Some(SourceFeature::default()),
            // These have no geometry, so the preview counts them as left out.
            ("GroundOverlay" | "NetworkLink", _) => self.done.push(SourceFeature::default()),
            ("Polygon", Some(feature)) => feature.polygons.push(vec![Vec::new()]),
            ("Track", Some(feature)) => feature.lines.push(Vec::new()),
            ("Data" | "SimpleData", _) => {
                let field = element.try_get_attribute("name").ok()?;
                self.field = field.map(|one| excerpt(&one.value)).unwrap_or_default();
            }
            _ => {}
        }
        self.text.clear();
        self.open.push(name.to_owned());
        (self.open.len() <= DEPTH_MAX).then_some(())
    }

    fn end(&mut self) -> Option<()> {
        let (name, text) = (self.open.pop()?, std::mem::take(&mut self.text));
        let Some(feature) = &mut self.current else { return Some(()) };
        let above = |steps| self.open.iter().nth_back(steps).map_or("", String::as_str);
        match (name.as_str(), above(0), above(1)) {
            ("Placemark", ..) => self.done.extend(self.current.take()),
            ("name", "Placemark", _) => _ = feature.attributes.insert(name, excerpt(&text)),
            ("value", "Data", _) | ("SimpleData", ..) => {
                feature.attributes.insert(self.field.clone(), excerpt(&text));
            }
            ("OvCoordType", ..) if !text.trim().is_empty() => {
                self.grids.insert(excerpt(&text).replace("WGS84", "CGCS2000"));
            }
            ("coordinates", "Point", _) => feature.points.extend(positions(&text)?),
            ("coordinates", _, "outerBoundaryIs") => {
                *feature.polygons.last_mut()?.first_mut()? = positions(&text)?;
            }
            ("coordinates", _, "innerBoundaryIs") => {
                feature.polygons.last_mut()?.push(positions(&text)?);
            }
            ("coordinates", ..) => feature.lines.push(positions(&text)?),
            ("coord", "Track", _) if !text.trim().is_empty() => {
                feature.lines.last_mut()?.push(position(text.split_whitespace())?);
            }
            _ => {}
        }
        Some(())
    }
}

/// Blanks separate positions, but those beside a comma are tolerated, as Google Earth does.
fn positions(text: &str) -> Option<SourceLine> {
    let tight = text.split(',').fold(String::new(), |all, piece| all + "," + piece.trim());
    tight.get(1..)?.split_whitespace().map(|one| position(one.split(','))).collect()
}

/// A third number is the height. A fourth means that positions have run together.
fn position<'a>(mut numbers: impl Iterator<Item = &'a str>) -> Option<[f64; 2]> {
    let position = [numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?];
    numbers.nth(1).is_none().then_some(position)
}
