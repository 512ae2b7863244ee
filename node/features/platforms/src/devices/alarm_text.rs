//! The words of a device's alarm. Methods and types are those of GB/T 28181-2016, A.2.5.

use weir_gb28181::manscdp::DeviceAlarm;
use weir_model::bilingual::BilingualText;

use super::table::label;

fn what(alarm: &DeviceAlarm) -> (&'static str, &'static str) {
    match (alarm.method.unwrap_or(0), alarm.kind.unwrap_or(0)) {
        (1, _) => ("电话报警", "an alarm by telephone"),
        (2, 1) => ("视频丢失", "loss of video"),
        (2, 2) => ("设备被拆动", "tampering"),
        (2, 3) => ("磁盘已满", "a full disk"),
        (2, 4) => ("设备高温", "overheating"),
        (2, 5) => ("设备低温", "low temperature"),
        (3, _) => ("短信报警", "an alarm by SMS"),
        (4, _) => ("定位报警", "a position alarm"),
        (5, 1) => ("人工报警", "an alarm raised by hand"),
        (5, 2) => ("运动目标", "motion"),
        (5, 3) => ("遗留物", "an object left behind"),
        (5, 4) => ("物体被移走", "a removed object"),
        (5, 5) => ("越线", "a crossed line"),
        (5, 6) => ("区域入侵", "an intrusion"),
        (5, 7) => ("逆行", "movement the wrong way"),
        (5, 8) => ("徘徊", "loitering"),
        (5, 9) => ("流量超限", "heavy traffic"),
        (5, 10) => ("人员密集", "a crowd"),
        (5, 11) => ("视频异常", "a faulty picture"),
        (5, 12) => ("快速移动", "fast movement"),
        (5, _) => ("视频报警", "a video alarm"),
        (6, 1) => ("磁盘故障", "a disk fault"),
        (6, 2) => ("风扇故障", "a fan fault"),
        (6, _) => ("设备故障", "a fault"),
        _ => ("设备报警", "an alarm"),
    }
}

pub(super) fn reported(source: &str, alarm: &DeviceAlarm) -> BilingualText {
    let ((zh, en), words) = (what(alarm), label(&alarm.description));
    let (zh_words, en_words) = match words.is_empty() {
        true => Default::default(),
        false => (format!("（{words}）"), format!(" ({words})")),
    };
    BilingualText {
        zh: format!("“{source}”报告{zh}{zh_words}；请查看现场"),
        en: format!("{source} reports {en}{en_words}; look at the scene"),
    }
}

/// Stands for all further alarms while too many are waiting.
pub(super) fn flood(first: &BilingualText) -> BilingualText {
    BilingualText {
        zh: format!("国标设备告警过多，其余不再逐条列出，请先确认已有的。其中之一：{}", first.zh),
        en: format!(
            "Devices send more alarms than are listed; acknowledge those that wait. For one: {}",
            first.en
        ),
    }
}

pub(super) fn lost(name: &str, id: impl std::fmt::Display) -> BilingualText {
    BilingualText {
        zh: format!("国标设备“{name}”（{id}）离线；请检查其电源和网络"),
        en: format!("Device {name} ({id}) is offline; check its power and network"),
    }
}
