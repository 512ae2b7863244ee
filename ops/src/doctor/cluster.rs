//! What is wrong between nodes: who votes, who is not heard, whose clock is off, which site has
//! nobody to go on.

use super::finding::{Code, Finding, Severity, error, few, warning};
use super::snapshot::{Clock, Partner, Silent, Site, Snapshot, Voter};

/// Clocks that differ by less harm nobody: orders are good for two minutes.
pub const CLOCK_DIFFERENCE_MAX_MS: u64 = 30_000;

pub(super) fn examine(seen: &Snapshot) -> Vec<Finding> {
    let mut found = voters(seen);
    found.extend(clocks(&seen.clocks));
    found.extend(silent(seen));
    found.extend(seen.unlisted.iter().map(|one| unlisted(one, &seen.sites)));
    let is_misspelt = |site: &Site| seen.unlisted.iter().any(|(_, at)| is_meant(site, at));
    let sites = seen.sites.iter().filter(|site| site.nodes > 0 || !is_misspelt(site));
    found.extend(sites.filter_map(second_node));
    found.extend(seen.partner.as_ref().and_then(partner));
    found.extend(seen.foreign_listen.as_ref().filter(|_| seen.decides).map(|address| {
        let (zh, en) = foreign(address);
        warning(Code::NodeFile, zh, en)
    }));
    found
}

/// Why nothing can be decided, and the page that helps.
pub(super) fn cut_off(seen: &Snapshot) -> Finding {
    if let Some(address) = &seen.foreign_listen {
        let (zh, en) = foreign(address);
        return error(Code::NoMajority, zh, en);
    }
    if seen.removed {
        return error(
            Code::NoMajority,
            "本节点已被移出集群；若仍要使用，请停止 weir，清空数据目录，再用新令牌 weir join；请勿执行 weir node recover",
            "this node was removed from the cluster; to use it again, stop weir, empty the data \
             folder and join it with a new token; do not run weir node recover",
        );
    }
    if seen.never_met {
        return error(
            Code::NoMajority,
            "本节点加入后还没有联系上其他节点；请检查网络，以及两个方向的防火墙（UDP，listen 端口起共四个），见 \
             docs/zh/reference/firewall.md",
            "the node has joined and has not reached the others yet; check the network and the \
             firewall, both ways (UDP, the port of listen and the next three), see \
             docs/en/reference/firewall.md",
        );
    }
    error(
        Code::NoMajority,
        "没有领导节点，或联系不上多数投票节点，无法做出决定；请恢复节点或链路，见 weir status；若多数节点已永久损毁，见 \
         docs/zh/administer/recovery.md",
        "no leader or no majority is in reach, so nothing can be decided; bring back the voters \
         and the links to them, see weir status; if most are lost for good, see \
         docs/en/administer/recovery.md",
    )
}

/// `listen` is another machine's.
fn foreign(address: &str) -> (String, String) {
    (
        format!(
            "本机没有 listen 所写的地址 {address}，其他节点连不上；请用 ip address 查看并改正，然后重启节点，见 \
             docs/zh/reference/node-file.md"
        ),
        format!(
            "this machine has no address {address}, which listen names, so no other node reaches \
             it; see ip address, correct it and restart the node, see \
             docs/en/reference/node-file.md"
        ),
    )
}

/// A span of time in words, in Chinese and in English.
pub fn apart(ms: u64) -> (String, String) {
    let seconds = ms / 1_000;
    let (count, zh, en) = match seconds {
        0..120 => (seconds, "秒", "s"),
        120..7_200 => ((seconds + 30) / 60, "分钟", "min"),
        7_200..172_800 => ((seconds + 1_800) / 3_600, "小时", "h"),
        _ => (seconds / 86_400, "天", "days"),
    };
    (format!("{count} {zh}"), format!("{count} {en}"))
}

/// Where most others agree that this node's clock is off, it is.
fn clocks(all: &[Clock]) -> Vec<Finding> {
    let off = |fast: bool| -> Vec<&Clock> {
        let wrong = |one: &&Clock| {
            one.ahead_ms.unsigned_abs() >= CLOCK_DIFFERENCE_MAX_MS && (one.ahead_ms > 0) == fast
        };
        all.iter().filter(wrong).collect()
    };
    let (ahead, behind) = (off(true), off(false));
    for (others, zh, en) in [(&ahead, "慢", "behind"), (&behind, "快", "ahead of")] {
        if others.len() > 1 && others.len() * 2 > all.len() {
            return vec![own_clock(others, zh, en)];
        }
    }
    let named = |others: Vec<&Clock>, zh: &'static str, en: &'static str| {
        others.into_iter().map(move |one| other_clock(one, zh, en)).collect::<Vec<_>>()
    };
    [named(ahead, "快", "ahead of"), named(behind, "慢", "behind")].concat()
}

fn own_clock(others: &[&Clock], zh: &str, en: &str) -> Finding {
    let least = others.iter().map(|one| one.ahead_ms.unsigned_abs()).min().unwrap_or(0);
    let names: Vec<&str> = others.iter().map(|one| one.node.as_str()).collect();
    let ((by_zh, by), some_zh, some) = (apart(least), few(&names, "、"), few(&names, ", "));
    warning(
        Code::WrongClock,
        format!(
            "本节点的时钟比 {some_zh} {zh} {by_zh}，站点之间的广播和预案会被当作过期而拒绝；请用 timedatectl \
             查看，并启用 chrony 对时"
        ),
        format!(
            "this node's clock is {by} {en} those of {some}, and pages and plans between sites are \
             refused as expired; see timedatectl and let chrony set it"
        ),
    )
}

fn other_clock(one: &Clock, zh: &str, en: &str) -> Finding {
    let (node, (by_zh, by)) = (&one.node, apart(one.ahead_ms.unsigned_abs()));
    warning(
        Code::WrongClock,
        format!(
            "{node} 的时钟比本节点{zh} {by_zh}，两处之间的广播和预案会被当作过期而拒绝；请在两个节点上用 \
             timedatectl 查看哪一个不准，并启用 chrony 对时"
        ),
        format!(
            "the clock of {node} is {by} {en} this node's, and pages and plans between the two are \
             refused as expired; see with timedatectl on both which is wrong and let chrony set it"
        ),
    )
}

/// A partner that is silent has a finding of its own.
fn silent(seen: &Snapshot) -> Vec<Finding> {
    let told = seen.partner.as_ref().filter(|partner| partner.paired && !partner.heard);
    let others = seen.silent.iter().filter(|one| told.is_none_or(|told| told.name != one.node));
    others.map(unheard).collect()
}

fn unheard(Silent { node, site, ms }: &Silent) -> Finding {
    let (for_zh, since) = match ms.map(apart) {
        Some((zh, en)) => (format!("已 {zh}没有消息"), format!("has not been heard for {en}")),
        None => ("一直没有消息".into(), "has not been heard".into()),
    };
    warning(
        Code::NodeSilent,
        format!(
            "站点 {site} 的节点 {node} {for_zh}；请检查那里的电源、网络和 weir 是否在运行；若已损坏，用 weir node \
             replace 换下"
        ),
        format!(
            "the node {node} at {site} {since}; check its power, its network and whether weir runs \
             there; if it is lost for good, see weir node replace"
        ),
    )
}

/// A site of the directory, as a node has it in other capital letters.
fn is_meant(site: &Site, at: &str) -> bool {
    site.id.eq_ignore_ascii_case(at)
}

fn unlisted((node, site): &(String, String), known: &[Site]) -> Finding {
    if let Some(meant) = known.iter().find(|one| is_meant(one, site)) {
        let (id, is_alone) = (&meant.id, meant.nodes == 0 && !meant.zones.is_empty());
        let severity = if is_alone { Severity::Error } else { Severity::Warning };
        let zh = format!(
            "节点 {node} 加入时的站点是 {site}，目录中写的是 {id}，大小写不同，因此那里不能广播，也不能执行\
             预案；请在目录中改写为 {site}，或移除该节点，再从空数据目录加入"
        );
        let en = format!(
            "{node} joined at {site}, which the directory spells {id}, so nobody can page or run a \
             plan there; write {site} in the directory, or remove the node and let it join from an \
             empty data folder"
        );
        return Finding { severity, ..warning(Code::SiteUnknown, zh, en) };
    }
    warning(
        Code::SiteUnknown,
        format!(
            "目录中没有节点 {node} 的站点 {site}，那里不能广播，也不能执行预案；请在目录中加入 [[site]] 再执行 weir \
             apply，站点名写错的节点须移除后重新加入"
        ),
        format!(
            "the directory has no site {site}, where {node} is, so nobody can page or run a plan \
             there; add a [[site]] and run weir apply; a node whose site was misspelt must be \
             removed and join anew"
        ),
    )
}

fn voters(seen: &Snapshot) -> Vec<Finding> {
    let count = seen.voters.len();
    let mut found = Vec::new();
    if count == 1 {
        found.push(warning(
            Code::TooFewVoters,
            "只有一个投票节点，它停机时无法做出决定；请再加入两个：weir join --role voter",
            "only one node votes, and while it is down nothing is decided; let two more join: weir \
             join --role voter",
        ));
    } else if count > 0 && count.is_multiple_of(2) {
        let fewer = count - 1;
        found.push(warning(
            Code::TooFewVoters,
            format!(
                "{count} 个投票节点并不比 {fewer} 个更耐故障；请再加入一个：weir join --role voter"
            ),
            format!(
                "{count} voters bear no more losses than {fewer}; let one more join: weir join \
                 --role voter"
            ),
        ));
    }
    found.extend(seen.voters.iter().filter_map(|voter| far(voter, seen.rtt_max_ms)));
    found
}

/// A voter that holds up the others.
fn far(voter: &Voter, most_ms: u64) -> Option<Finding> {
    let name = &voter.name;
    if voter.over_satellite {
        return Some(warning(
            Code::SatelliteVoter,
            format!("投票节点 {name} 只经卫星相连；请移除它，再以 --role learner 重新加入"),
            format!(
                "{name} votes and is reached over satellites only; remove it and let it join again \
                 with --role learner"
            ),
        ));
    }
    let rtt_ms = voter.rtt_ms.filter(|rtt_ms| *rtt_ms > most_ms)?;
    Some(warning(
        Code::SlowVoter,
        format!(
            "到投票节点 {name} 往返 {rtt_ms} ms，而建立集群时所选的 --profile 只容许 {most_ms} ms；\
             请改善链路，或移除它，再以 --role learner 重新加入"
        ),
        format!(
            "it takes {rtt_ms} ms to the voter {name} and back, and the --profile that the cluster \
             was founded with allows {most_ms}; mend the link, or remove the node and let it join \
             again with --role learner"
        ),
    ))
}

fn second_node(site: &Site) -> Option<Finding> {
    let Site { id, nodes, zones } = site;
    let zones: Vec<&str> = zones.iter().map(String::as_str).collect();
    if zones.is_empty() || *nodes > 1 {
        return None;
    }
    let (zones_zh, zones) = (few(&zones, "、"), few(&zones, ", "));
    Some(match nodes {
        0 => error(
            Code::NoSecondNode,
            format!("站点 {id} 没有节点，广播区 {zones_zh} 无法广播；请加入两个，都配置 [pair]"),
            format!(
                "site {id} has no node, so nobody can page its zones {zones}; let two join, with \
                 [pair] in the files of both"
            ),
        ),
        _ => warning(
            Code::NoSecondNode,
            format!(
                "站点 {id} 只有一个节点，它停机时广播区 {zones_zh} 无法广播；请加入第二个节点\
                 （可设在外站代管），两个都配置 [pair]"
            ),
            format!(
                "site {id} has only one node, and while it is down nobody can page its zones \
                 {zones}; let a second one join, here or as a guardian elsewhere, with [pair] in \
                 the files of both"
            ),
        ),
    })
}

fn partner(partner: &Partner) -> Option<Finding> {
    let Partner { name, paired, heard } = partner;
    match (paired, heard) {
        (false, _) => Some(warning(
            Code::NoPair,
            format!(
                "本站还有节点 {name}，但本节点没有配置 [pair]，一个停机时另一个不会接续；请为两个\
                 节点都配置 [pair]"
            ),
            format!(
                "the site has another node, {name}, but this one's file has no [pair], so neither \
                 goes on for the other; write it into the files of both"
            ),
        )),
        (true, false) => Some(error(
            Code::PartnerSilent,
            format!(
                "在话机网络或节点之间联系不上本站的另一个节点 {name}，它无法接续；请检查它的电源、\
                 网线、weir 是否在运行，以及两者之间是否放行 UDP（listen 端口 + 4）"
            ),
            format!(
                "the site's other node, {name}, is not heard on the telephones' network, or not \
                 between nodes, and could not go on; check its power, its cables, whether weir \
                 runs there, and that UDP passes between the two at the port of listen + 4"
            ),
        )),
        (true, true) => None,
    }
}
