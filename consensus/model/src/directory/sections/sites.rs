//! How sites and emergency kits are written.

use super::choices::{LINK_KINDS, SITE_CLASSES};
use super::places::Located;
use super::section::{EntryRecords, Form, Section, section};
use crate::directory::fields::*;
use crate::directory::{
    Kit, LinkKind, Record, RecordKind, Site, SiteClass, SiteLink, SiteSettings,
};
use crate::id::SiteId;

pub(super) fn site() -> Section {
    let columns = &["name_zh", "name_en", "prefix", "class", "nodes"];
    let form = Form { zh: "站点", en: "Sites", place: 280, columns };
    let section =
        Section::of_records(RecordKind::Site, Some(form), Site::keys(), |read, fields| {
            let site = Site::read(read, fields)?;
            let settings =
                SiteSettings::read(read, fields).filter(|one| *one != SiteSettings::default());
            let settings = settings.and_then(|settings| settings.resource(&site.id));
            Some(EntryRecords { main: Record::Site(site), settings })
        });
    section.with_body::<SiteSettings>()
}

table! {
    Site {
        id: Id(Name) => "站点代号", "Code of the site", example("R3"), made("Site"), typable(),
            rare();
        name_zh: Required(TEXT) => "名称", "Name";
        name_en: Optional(TEXT) => "英文名称", "Name in English", rare();
        prefix: Required(DIALLED) => "号码前缀", "Prefix of its numbers", numbered();
        class: Required(StandIn(SITE_CLASSES, SiteClass::Reservoir)) => "类别", "Class";
        links: OrEmpty(Tables) => "链路", "Links", shown_after("nodes"), grid(), rare();
        nodes: Required(List(Name)) => "节点", "Nodes", rare();
    }
}

table! {
    SiteSettings: Default {
        journal_to: Usual(List(Name)) => "日志副本站点", "Its journal is kept at",
            refers(&["site"]), shown_after("reports_to"), rare();
        music: Optional(Name) => "等待音乐", "Music on hold", refers(&["audio"]),
            shown_after("copy_mb_per_day"), rare();
        reports_to: Optional(Name) => "上级中心", "Reports to", refers(&["site"]),
            help("不填则为总部", "Headquarters, unless one is given");
        copy_mb_per_day: Optional(StandIn(Whole, 1))
            => "经计费链路传送副本（MB/天）", "Copies over paid links (MB a day)",
            help(
                "不填则录音、留言、传真和图片只经不计费的光纤或微波传往上级中心",
                "Unless it is given, recordings, voicemail, faxes and pictures go to the centre \
                 only over fibre or microwave that is not paid by volume"
            ),
            rare();
        position: Located => "位置", "Position", shown_after("class");
    }
}

table! {
    SiteLink {
        to: Required(Name) => "通往", "To", refers(&["site"]);
        kind: Required(StandIn(LINK_KINDS, LinkKind::Fibre)) => "类型", "Kind";
        rtt_ms: Required(StandIn(Whole, 0)) => "往返时延（毫秒）", "Round trip (ms)";
        up_kbps: Required(StandIn(Whole, 1)) => "上行（kbit/s）", "Up (kbit/s)";
        down_kbps: Required(StandIn(Whole, 1)) => "下行（kbit/s）", "Down (kbit/s)";
        loss_ppm: OrEmpty(OmitZero) => "不起作用", "Ignored", deprecated();
        metered: OrEmpty(Flag) => "按流量计费", "Paid by volume";
    }
}

section! {
    "应急箱", "Emergency kits", place 250, columns ["address", "satellite_up_kbps"];
    site: SiteId {
        Id(Name) => "站点", "Site", refers(&["site"]),
            help("只有一个节点的站点", "A site with one node")
    }
    Kit: Default {
        address: Optional(ADDRESS) => "节点在箱内的地址", "The node's address inside the case",
            example("192.168.77.1"),
            help("网关和话机向此地址注册", "The gateway and telephones register at it");
        satellite_up_kbps: Optional(StandIn(Whole, 0))
            => "卫星上行（kbit/s）", "Satellite uplink (kbit/s)",
            help("仅经卫星联网时填写", "Only for a kit behind a satellite");
    }
}

/// An IP address, whose dots a Chinese keyboard writes as full stops.
const ADDRESS: Normalized = Normalized(|typed| short(typed).replace('。', "."));
