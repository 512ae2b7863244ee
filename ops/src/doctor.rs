//! What is wrong with a node, its site and its cluster, judged from what the node passes in.
//! It refuses to guess: of what the node does not know, nothing is said.

mod backup;
mod cluster;
mod copies;
mod finding;
mod logins;
mod recovery;
mod sms;
mod snapshot;
mod voice;

use finding::few;
use weir_model::bilingual::halves;

pub use backup::BACKUP_AGE_MAX_S;
pub use cluster::{CLOCK_DIFFERENCE_MAX_MS, apart};
pub use copies::{CopiesSnapshot, CopyObstacle};
pub use finding::{Code, Finding, Severity, error, warning};
pub use recovery::RecoverySnapshot;
pub use snapshot::{Clock, Device, Disk, LockedOut, Partner, Silent, Site, Snapshot, Voter};

/// A disk is nearly full with less left: so many bytes, or one part in so many.
const FREE_BYTES: u64 = 1 << 30;
const FREE_DISK_PART_MIN: u64 = 20;

/// All that is wrong; what does not work now comes first.
pub fn examine(seen: &Snapshot) -> Vec<Finding> {
    let mut found = unable(seen);
    found.extend(node_file(seen));
    found.extend(seen.console_without_webrtc.map(no_webrtc));
    found.extend(no_console_telephone(&seen.console_numbers_without_sip));
    found.extend(cluster::examine(seen));
    found.extend(recovery::examine(&seen.recovery));
    found.extend(devices(seen));
    found.extend(logins::examine(seen));
    found.extend(seen.refused_calls.iter().map(refused));
    found.extend(seen.dead_lines.iter().map(dead_line));
    found.extend(seen.lost_numbers.iter().map(lost_number));
    found.extend(seen.fax_fault.as_deref().map(|why| {
        let (zh, en) = halves(why);
        error(Code::FaxUnavailable, zh, en)
    }));
    found.extend(copies::examine(seen));
    found.extend(seen.database_fault.as_deref().map(|why| {
        let (zh, en) = halves(why);
        warning(Code::HydrologicalDatabase, zh, en)
    }));
    found.extend(storage(seen));
    found.extend(seen.backup.iter().flat_map(backup::examine));
    found.extend_from_slice(&seen.declared);
    found.sort_by_key(|one| one.severity);
    found
}

/// What the node itself cannot do.
fn unable(seen: &Snapshot) -> Vec<Finding> {
    let mut found = Vec::new();
    if let Some(why) = &seen.stopped {
        found.push(error(
            Code::ConsensusStopped,
            format!("共识已停止：{why}；请检查数据盘，然后重启节点"),
            format!("consensus has stopped: {why}; check the data disk, then restart the node"),
        ));
    } else if !seen.decides {
        found.push(cluster::cut_off(seen));
    }
    if seen.drained {
        found.push(error(
            Code::Drained,
            "本节点正待停机：不参选领导，没有对方节点接续时也不接新呼叫；请停机，或执行 weir node drain --undo",
            "the node waits to be stopped: it never stands for leader and, with no partner to go \
             on, begins no new calls; stop it, or run weir node drain --undo",
        ));
    }
    if seen.unrecorded {
        found.push(error(
            Code::Unrecorded,
            "日志磁盘故障，发生的事不再记录；请修复磁盘或腾出空间，然后重启节点",
            "the journal's disk has failed and nothing is recorded; mend it or make room on it, \
             then restart the node",
        ));
    }
    if seen.mute {
        found.push(error(
            Code::CannotPage,
            "本节点负责本站的广播区，却没有配置 [sip] 或 relay，无法广播；请写入配置，然后重启节点",
            "the site's zones are this node's to page, but its file has neither [sip] nor relay; \
             write one and restart the node",
        ));
    }
    if seen.idle_relay {
        found.push(error(
            Code::IdleRelay,
            "配置中有 [sip]，relay 因此不起作用，警报器控制盒不会动作；请删去其中之一，然后重启节点",
            "the node's file has [sip], so relay is not used and the siren box stays silent; \
             remove one of the two and restart the node",
        ));
    }
    found
}

/// What somebody wrote into the node's file and does not work.
fn node_file(seen: &Snapshot) -> Vec<Finding> {
    let faults = seen.file_faults.iter().map(|(zh, en)| {
        // It was no error to programs of 0.1.0.
        warning(Code::NodeFile, format!("配置文件：{zh}"), format!("the node's file: {en}"))
    });
    let closed = seen.closed.iter().map(|(zh, en)| warning(Code::NotListening, zh, en));
    let secrets = seen.secret_files.iter().map(|(zh, en)| warning(Code::SecretFile, zh, en));
    let lacks = seen.unconfined.join(" ");
    let unconfined = (!lacks.is_empty()).then(|| {
        warning(
            Code::Unconfined,
            format!(
                "本机内核缺少 {lacks}，处理录音和摄像机画面的进程未受隔离，与节点密钥同一用户；请换用 Debian 12 \
                 或更新的内核，并启用 {lacks}"
            ),
            format!(
                "this kernel lacks {lacks}, so the processes that read recordings and cameras' \
                 pictures are not kept from the node's keys; use the kernel of Debian 12 or a \
                 newer one, with {lacks} enabled"
            ),
        )
    });
    faults.chain(closed).chain(secrets).chain(sms::findings(seen)).chain(unconfined).collect()
}

fn no_webrtc(console: std::net::IpAddr) -> Finding {
    let listen = format!("listen = \"{}\"", std::net::SocketAddr::new(console, 7500));
    let (more_zh, more) = match console.is_unspecified() {
        true => ("，以及 advertise = [\"本机地址\"]", " and advertise = [\"its address\"]"),
        false => ("", ""),
    };
    warning(
        Code::NoWebrtc,
        format!(
            "配置文件没有 [webrtc]，本节点的控制台不能通话，摄像机画面也较迟；请添加 [webrtc]，写入 {listen}\
             {more_zh}，然后重启节点"
        ),
        format!(
            "the node's file has no [webrtc], so its console shows cameras late and has no \
             telephone; add [webrtc] with {listen}{more}, then restart the node"
        ),
    )
}

fn no_console_telephone(numbers: &[String]) -> Option<Finding> {
    let numbers: Vec<&str> = numbers.iter().map(String::as_str).collect();
    let (some_zh, some) = (few(&numbers, "、"), few(&numbers, ", "));
    let zh = format!(
        "配置文件没有 [sip]，控制台话机 {some_zh} 在本节点不能用；请添加 [sip]，然后重启节点"
    );
    let en = format!(
        "the node's file has no [sip], so the console telephones {some} do not work here; add \
         [sip], then restart the node"
    );
    (!numbers.is_empty()).then(|| warning(Code::NoConsoleTelephone, zh, en))
}

fn devices(seen: &Snapshot) -> Vec<Finding> {
    let mut found = Vec::new();
    let kinds = [
        (true, Severity::Error, "喇叭", "loudspeakers"),
        (false, Severity::Warning, "话机", "telephones"),
    ];
    for (is_loudspeaker, severity, kind_zh, kind) in kinds {
        let which = |wrong: fn(&Device) -> bool| -> Vec<&str> {
            let of_kind = seen.devices.iter().filter(|one| one.is_loudspeaker == is_loudspeaker);
            of_kind.filter(|one| wrong(one)).map(|one| one.number.as_str()).collect()
        };
        let open = which(|one| !one.has_password);
        if !open.is_empty() {
            let (count, site) = (open.len(), &seen.site);
            let (some_zh, some) = (few(&open, "、"), few(&open, ", "));
            let zh = format!(
                "没有密码的{kind_zh} {count} 台：{some_zh}；请执行 weir secret make --site {site}，\
                 并把密码设到设备上"
            );
            let en = format!(
                "{kind} without a password: {count} ({some}); run weir secret make --site {site} \
                 and set them up with what it shows"
            );
            found.push(Finding { severity, ..error(Code::NoPassword, zh, en) });
        }
        let mut away =
            which(|one| one.has_password && !one.is_line && one.registered == Some(false));
        // Those have a finding of their own.
        away.retain(|number| !seen.unanswered.iter().any(|one| one.number == *number));
        if !away.is_empty() {
            let (count, some_zh, some) = (away.len(), few(&away, "、"), few(&away, ", "));
            let zh = format!(
                "未注册的{kind_zh} {count} 台：{some_zh}；请检查电源、网线，以及设备上的地址和密码"
            );
            let en = format!(
                "{kind} not registered: {count} ({some}); check their power, their cables, and the \
                 address and password set in them"
            );
            found.push(Finding { severity, ..error(Code::NotRegistered, zh, en) });
        }
    }
    found.extend(lines(&seen.devices));
    found
}

/// Lines to other networks that are away.
fn lines(devices: &[Device]) -> Option<Finding> {
    let lines = devices.iter().filter(|one| one.is_line && one.registered.is_some());
    let away = lines.clone().filter(|one| one.registered == Some(false));
    let away: Vec<&str> = away.map(|one| one.number.as_str()).collect();
    let (some_zh, some) = (few(&away, "、"), few(&away, ", "));
    let (so_zh, so) = match away.len() {
        0 => return None,
        all if all == lines.count() => {
            ("无法呼叫手机和外部号码", "mobiles and numbers outside cannot be called")
        }
        _ => ("外呼的通道减少", "fewer calls outside are possible"),
    };
    Some(warning(
        Code::NotRegistered,
        format!("外线未注册：{some_zh}，{so_zh}；请检查语音网关或运营商线路，以及其中的地址和密码"),
        format!(
            "lines outside not registered: {some}, so {so}; check the gateway or the carrier's \
             line, and the address and password set in it"
        ),
    ))
}

fn dead_line((line, zh, en): &(String, String, String)) -> Finding {
    let words = (format!("外线 {line} 中断：{zh}"), format!("line {line} is down: {en}"));
    warning(Code::LineDown, words.0, words.1)
}

fn lost_number((line, number): &(String, String)) -> Finding {
    warning(
        Code::NumberUnknown,
        format!("外线 {line} 的来话转到 {number}，但没有这个号码；请改正 [[trunk]]，或添加该分机"),
        format!(
            "line {line} leads calls to {number}, which nobody has; correct its [[trunk]], or add \
             the extension"
        ),
    )
}

fn refused((number, words): &(String, String)) -> Finding {
    let (why_zh, why) = halves(words);
    warning(
        Code::CallsRefused,
        format!(
            "{number} 的呼叫在一小时内屡次被拒，或外线已占满（{why_zh}）；若无人如此拨打，密码可能已泄露，请执行 \
             weir secret make --number {number}；若应允许，请在配置文件 [calls] 中开通"
        ),
        format!(
            "within the last hour {number} was refused calls again and again, or had all its lines \
             outside ({why}); if nobody there called, its password may be known: weir secret make \
             --number {number}; if it should, open that under [calls] in the node's file"
        ),
    )
}

fn heard(seen: &Snapshot) -> Vec<Finding> {
    let mut found = Vec::new();
    let sounds: Vec<&str> = seen.missing_sounds.iter().map(String::as_str).collect();
    if !sounds.is_empty() {
        let (count, some_zh, some) = (sounds.len(), few(&sounds, "、"), few(&sounds, ", "));
        found.push(warning(
            Code::SoundsMissing,
            format!(
                "本节点缺少 {count} 个语音：{some_zh}，目前会改放内置警报；有语音的节点连通后会自动\
                 补齐，见 weir sound list"
            ),
            format!(
                "sounds that this node lacks: {count} ({some}), and the built-in siren plays \
                 instead; they come by themselves from a node in reach, see weir sound list"
            ),
        ));
    }
    if let Some((most, used)) = seen.sounds.filter(|(most, used)| *used >= most / 10 * 9) {
        found.push(warning(
            Code::ManySounds,
            format!(
                "目录中有 {used} 个不同的语音和播报文字，最多 {most} 个；超出的修改会被拒绝，请删除不用的\
                 语音和预案"
            ),
            format!(
                "the directory names {used} different recordings and spoken texts of at most \
                 {most}; an edit that goes beyond is refused, so remove audio and plans that \
                 nobody needs"
            ),
        ));
    }
    found.extend(voice::examine(seen));
    found
}

fn storage(seen: &Snapshot) -> Vec<Finding> {
    let mut found = heard(seen);
    if let Some((most, used)) = seen.uplink.filter(|(most, used)| *used >= most / 10 * 9) {
        let (used, most) = (used / 1_000_000, most / 1_000_000);
        found.push(warning(
            Code::UplinkSpent,
            format!(
                "卫星链路今日收发 {used} MB，限额 {most} MB；用完后只外传静止画面，不接收外站画面，\
                 到 UTC 零点恢复；通话和广播不受影响"
            ),
            format!(
                "the satellite has carried {used} MB today, both ways, of {most}; beyond that, \
                 until 00:00 UTC, pictures that leave become stills and none are taken in; calls \
                 and pages go on"
            ),
        ));
    }
    let nearly_full = |disk: &Disk| {
        disk.free_bytes < FREE_BYTES || disk.free_bytes < disk.bytes / FREE_DISK_PART_MIN
    };
    if let Some(disk) = seen.disk.filter(nearly_full) {
        let (free, all) = (disk.free_bytes >> 20, disk.bytes >> 20);
        found.push(warning(
            Code::DiskNearlyFull,
            format!("数据盘只剩 {free} MiB（共 {all} MiB），写满后不再记录；请腾出空间"),
            format!(
                "{free} MiB of {all} are left on the data disk, and a full one records nothing; \
                 make room"
            ),
        ));
    }
    found
}
