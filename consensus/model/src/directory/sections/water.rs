//! How stations, escalation policies and alarm inputs are written.

use super::choices::{
    ALARM_COLOURS, CONFERENCE_LEVELS, ELEMENTS, INPUT_LEVELS, STATION_KINDS, THRESHOLD_KINDS,
    THRESHOLD_LEVELS, WATCHED,
};
use super::places::Located;
use super::section::{Form, Section, section};
use crate::directory::fields::*;
use crate::directory::{
    AlarmInput, AlarmLevel, CurvePoint, Element, EscalationPolicy, Station, Threshold,
    ThresholdKind,
};
use crate::id::{SiteId, StationId};

section! {
    "测站", "Stations", place 90, columns ["name", "site", "kind", "datum"];
    id: StationId {
        Id(Name) => "遥测站地址", "Telemetry address", example("0062310103"), made("station"),
            typable(), shown_after("kind"),
            help(
                "SL 651 的 10 位地址，保存后不能修改；人工观测站不需要",
                "Its address in SL 651 frames, if it sends any; it cannot be changed later"
            )
    }
    Station: Default {
        name: Required(TEXT) => "名称", "Name";
        name_en: Optional(TEXT) => "英文名称", "Name in English", rare();
        site: RequiredSome(Name) => "所属站点", "Site", refers(&["site"]);
        also_at: Usual(List(Name)) => "同时上报的站点", "Also reports to", refers(&["site"]),
            shown_after("cameras"), rare();
        kind: Usual(STATION_KINDS) => "类型", "Kind";
        datum: Optional(TEXT) => "基面", "Datum", example("1985 国家高程基准"),
            listed_after("cameras");
        level_offset: Usual(Decimal) => "遥测水位基值（m）", "Added to its levels (m)",
            shown_after("set_clock"), listed_after("datum"), rare();
        level_base: Optional(Decimal) => "相对水位基值（m）", "Base of relative levels (m)",
            shown_after("dial"), listed_after("readings_to_alarm"),
            help("用于小时报；不填则自动推算", "Of its hourly reports; learnt unless one is given"),
            rare();
        set_clock: Usual(Flag) => "时钟有误时自动校时", "Set its clock when it is wrong",
            after("level_base"), rare();
        code: Optional(SHORT_TEXT) => "数据库测站编码", "Code in the database",
            help(
                "即 STCD；不填则为遥测站地址去掉开头的 00",
                "STCD; the address without its two leading zeros, unless one is given"
            ),
            rare();
        dial: Optional(SHORT_TEXT) => "电话查询号", "Number on the telephone", example("3"), rare();
        stale_after_s: Usual(Whole) => "数据多少秒后过时", "Readings are stale after (s)",
            listed_after("curve"), rare();
        silent_after_s: Usual(Whole) => "无数据多少秒后告警", "Silence is an alarm after (s)",
            listed_after("stale_after_s"), help("0 为不告警", "0: never"), rare();
        clear_after_s: Usual(Whole) => "回落多少秒后恢复", "Clear an alarm after (s)",
            shown_after("readings_to_alarm"), listed_after("silent_after_s"), rare();
        readings_to_alarm: Usual(Whole) => "连续几次超限才告警", "Readings in a row for an alarm",
            shown_after("jump"), listed_after("clear_after_s"), rare();
        jump: Usual(Decimal) => "10 分钟最大变幅（m）", "Largest change in 10 min (m)",
            shown_after("level_offset"), help("0 为不检查", "0: not checked"), rare();
        utc_offset: Usual(SHORT_TEXT) => "时差", "UTC offset", rare();
        cameras: Usual(List(Name)) => "告警时显示的摄像机", "Cameras that its alarms show",
            refers(&["camera"]), shown_after("curve"), listed_after("dial");
        thresholds as "limit": Usual(Tables) => "特征值与告警", "Limits", shown_after("datum"),
            grid();
        curve: Usual(Tables) => "库容曲线", "Storage curve", shown_after("limit"), grid();
        position: Located => "位置", "Position", shown_after("kind");
    }
}

table! {
    Threshold {
        kind: Required(StandIn(THRESHOLD_KINDS, ThresholdKind::Other)) => "名称", "Kind";
        value: Required(Decimal) => "数值", "Value", example("72.5"),
            help("单位为 m、m³/s、mm 或 mg/L", "m, m³/s, mm or mg/L");
        alarm: Required(StandIn(THRESHOLD_LEVELS, AlarmLevel::Off)) => "告警级别", "Alarm";
        element: Optional(StandIn(ELEMENTS, Element::Level)) => "要素", "Element",
            help(
                "不填则按名称取水位、雨量或出库流量",
                "The usual one of its kind, unless one is given"
            ),
            rare();
        period_min: Optional(StandIn(Whole, 60)) => "时段（分钟）", "Period (min)",
            help("用于雨量和涨幅", "For rain and rises"), rare();
        below: OrEmpty(Flag) => "低于时告警", "Alarm below it", shown_after("datum"), rare();
        from: Optional(SHORT_TEXT) => "起始日", "First day", example("06-01"), format("month-day");
        to: Optional(SHORT_TEXT) => "终止日", "Last day", example("09-30"), format("month-day");
        plan: Optional(Name) => "建议预案", "Plan that it offers", refers(&["plan"]),
            shown_after("alarm");
        deadband: Optional(Decimal) => "回差", "Deadband",
            help(
                "不填则水位为 0.1 m，其他为 5%",
                "0.1 m of a level, otherwise 5 %, unless one is given"
            ),
            rare();
        datum: Optional(TEXT) => "基面", "Datum",
            help(
                "不填则同测站；与测站不符则不能保存",
                "The station's, unless one is given; another is refused"
            ),
            rare();
    }
}

table! {
    CurvePoint {
        level: Required(Decimal) => "水位（m）", "Level (m)";
        storage: Required(Decimal) => "库容（百万 m³）", "Storage (10⁶ m³)";
    }
}

section! {
    "告警处置", "Alarm handling", place 100, columns ["rosters", "auto_start", "conference_from"];
    site: SiteId { Id(Name) => "站点", "Site", refers(&["site"]) }
    EscalationPolicy: Default {
        rosters: Usual(List(Name))
            => "当班无人确认后依次呼叫的名单", "Rung after the shift, in turn", rosters();
        next_after_s: Usual(Whole) => "多少秒后呼叫下一级", "Ring the next after (s)", rare();
        centre_after_s: Usual(Whole) => "多少秒后由上级中心呼叫", "Its centre rings after (s)",
            rare();
        auto_start: Usual(List(ALARM_COLOURS))
            => "无须人工即启动预案的级别", "Levels that start their plan without a person";
        conference_from: Usual(CONFERENCE_LEVELS) => "自动会商的最低级别", "Open a conference from";
        conference: Usual(List(Name)) => "会商名单", "Rosters of the conference",
            rosters();
        room: Usual(SHORT_TEXT) => "会商室", "Room", rare();
        conference_video: OrEmpty(OmitFalse) => "开视频会商", "Make it a video meeting",
            help("呼叫的同时用短信发出各人的入会链接", "Each person is also texted a link to it");
        watch: Usual(List(WATCHED)) => "设备告警", "Also raise alarms for";
        fault_after_s: Usual(Whole) => "故障多少秒后告警", "A fault is an alarm after (s)", rare();
    }
}

section! {
    "告警输入", "Alarm inputs", place 130, columns ["name", "site", "alarm"];
    id: StationId { Id(Name) => "编号", "Id", example("R3-seepage"), made("input") }
    AlarmInput: Default {
        name: Required(TEXT) => "告警内容", "What it reports", example("廊道集水井水位高");
        name_en: Optional(TEXT) => "英文内容", "In English", rare();
        site: RequiredSome(Name) => "站点", "Site", refers(&["site"]);
        alarm: Usual(INPUT_LEVELS) => "告警级别", "Level";
        plan: Optional(Name) => "建议预案", "Plan that it offers", refers(&["plan"]);
        cameras: Usual(List(Name)) => "告警时显示的摄像机", "Cameras that its alarms show",
            refers(&["camera"]);
    }
}
