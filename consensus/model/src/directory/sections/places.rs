//! How positions, units, rivers and inundation zones are written.

use std::marker::PhantomData;
use std::str::FromStr;

use super::choices::UNIT_KINDS;
use super::section::{Form, Section, section};
use crate::bilingual::BilingualText;
use crate::directory::fault::fault;
use crate::directory::fields::*;
use crate::directory::number::plain;
use crate::directory::{Extent, Inundation, River, TravelTime, Unit, ZoneSettings};
use crate::geo::{Polyline, Position, PositionError};
use crate::id::{InundationId, RiverId, UnitId};

const POSITION: Parsed<Position> = Parsed(coordinates);
const POLYLINE: Parsed<Polyline> = Parsed(coordinates);

fn coordinates<T>(read: &mut Reader, value: &Value<'_>, path: &str) -> Option<T>
where
    T: FromStr<Err = PositionError>,
{
    let parsed = read.as_text(value, path)?.parse::<T>();
    if let Err(error) = &parsed {
        let BilingualText { zh, en } = BilingualText::read(&error.to_string());
        let fault = fault!(
            BadValue,
            "{zh}",
            "{en}",
            "每个点写成 114.31, 30.5 或 114°18′36″E 30°30′N",
            "write a point like 114.31, 30.5 or 114°18′36″E 30°30′N",
        );
        read.fault(value.span().start, path.to_owned(), fault);
    }
    parsed.ok()
}

/// An optional position, which every form explains in the same words.
pub(super) struct Located;

impl Field<Option<Position>> for Located {
    fn read(
        self,
        read: &mut Reader,
        fields: &Fields<'_>,
        key: &str,
        (): &(),
    ) -> Option<Option<Position>> {
        Optional(POSITION).read(read, fields, key, &())
    }

    fn write(self, value: &Option<Position>, key: &str, (): &(), into: &mut EntryFields) {
        Optional(POSITION).write(value, key, &(), into);
    }

    fn keys(self, key: &'static str, _: PhantomData<Option<Position>>) -> Vec<Key> {
        let mut key = Key::new(key, POSITION.schema());
        key.format("position");
        key.example("114.31, 30.5");
        key.help(
            "经纬度，可写度分秒；取自高德或腾讯地图的，在后面加 GCJ-02",
            "Longitude and latitude; add GCJ-02 if they are from Amap or Tencent",
        );
        vec![key]
    }
}

table! {
    ZoneSettings: Default {
        position: Located => "位置", "Position";
        speaker_positions: Usual(Map(plain, POSITION)) => "各喇叭的位置", "Loudspeakers' positions",
            values("位置", "Position"), example("114.31, 30.5"),
            help("按分机号列出；未列出的取广播区的位置", "By extension; the others have the zone's"),
            format("position"), rare();
    }
}

table! {
    Extent {
        layer: Optional(TEXT) => "轮廓所在图层", "Layer with its outline", refers(&["layer"]);
        feature: Optional(TEXT) => "在图层中的名称", "Its name in the layer",
            help(
                "不填则行政区取同名的面，淹没范围取整个图层",
                "Unless one is given, a unit's own name, or all of an inundation zone's layer"
            ),
            rare();
        outline: Optional(POLYLINE) => "轮廓", "Outline", long(),
            help(
                "没有图层时填写：各点的经纬度，用分号分开",
                "Instead of a layer: its corners, separated by semicolons"
            ),
            rare();
    }
}

section! {
    "行政区", "Counties and villages", place 75, columns ["name", "kind", "parent", "heads"];
    id: UnitId { Id(Name) => "编号", "Id", example("shangwan"), made("unit") }
    Unit: Default {
        name: Required(TEXT) => "名称", "Name";
        name_en: Optional(TEXT) => "英文名称", "Name in English", rare();
        kind: Usual(UNIT_KINDS) => "级别", "Level";
        parent: Optional(Name) => "上级", "Belongs to", refers(&["unit"]);
        site: Optional(Name) => "负责预警的站点", "Site that warns it", refers(&["site"]),
            help("不填则同上级", "That of the unit above, unless one is given");
        heads: Usual(List(Name)) => "责任人", "Heads", refers(&["person"]);
        deputies: Usual(List(Name)) => "副职", "Deputies", refers(&["person"]);
        people: Usual(List(Name)) => "登记人员", "Registered people", refers(&["person"]);
        zones: Usual(List(Name)) => "广播区", "Zones", refers(&["zone"]);
        population: Optional(Whole) => "常住人口", "Population";
        position: Located => "位置", "Position";
        extent: Inline;
    }
}

section! {
    "河流", "Rivers", place 94, columns ["name"];
    id: RiverId { Id(Name) => "编号", "Id", example("qinglan"), made("river") }
    River: Default {
        name: Required(TEXT) => "名称", "Name";
        name_en: Optional(TEXT) => "英文名称", "Name in English", rare();
        course: RequiredSome(POLYLINE) => "走向", "Course", long(),
            help(
                "从上游到下游各点的经纬度，用分号分开",
                "Its points, going downstream, separated by semicolons"
            );
    }
}

section! {
    "淹没范围", "Inundation zones", place 96, columns ["name", "station", "level", "release"];
    id: InundationId { Id(Name) => "编号", "Id", example("R3-600"), made("flood") }
    Inundation: Default {
        name: Required(TEXT) => "名称", "Name";
        name_en: Optional(TEXT) => "英文名称", "Name in English", rare();
        station: RequiredSome(Name) => "测站", "Station", refers(&["station"]);
        release: Optional(Decimal) => "泄量（m³/s）", "Release (m³/s)",
            help("河道站填流量；与水位二选一", "The flow, at a river station. Give this or a level");
        level: Optional(Decimal) => "水位（m）", "Level (m)";
        datum: Optional(TEXT) => "水位的基面", "Datum of the level", example("1985 国家高程基准");
        to_datum: Optional(TEXT) => "换算到的基面", "Datum to convert to",
            help("测站用另一基面时填写", "The station's, if that is another"), rare();
        datum_offset: Optional(Decimal) => "基面差（m）", "Difference of the datums (m)",
            help("水位加上此数即为测站读数", "Added to the level, it gives the station's reading"),
            rare();
        extent: Inline;
        travel: Usual(Tables) => "洪水传播时间", "Travel times", grid();
    }
}

table! {
    TravelTime {
        unit: Required(Name) => "行政区", "Unit", refers(&["unit"]);
        minutes: Required(StandIn(Whole, 0)) => "自测站起（分钟）", "Minutes from the station";
    }
}
