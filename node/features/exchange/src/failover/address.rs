//! The site's service address, which is at one node at a time. A small process of its own
//! holds it there and takes it away when ours dies, however that happens: a host that
//! answers for telephones nobody serves would keep them from the other node. It refuses to
//! guess whether the host allows that.

use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, ensure};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};
use tokio::time::timeout;
use weir_core::config::pair::PairConfig;
use weir_model::{both, text};

/// Lets sockets wait at an address that is the other node's now.
const NONLOCAL: &str = "/proc/sys/net/ipv4/ip_nonlocal_bind";
const NO_RIGHT: &str = both!(
    "[pair] 需要移动地址的权限：在 /etc/systemd/system/weir.service.d/pair.conf 的 [Service] \
     下写入 AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW，再执行 systemctl daemon-reload",
    "[pair] needs the right to move the address: write AmbientCapabilities=CAP_NET_ADMIN \
     CAP_NET_RAW under [Service] in /etc/systemd/system/weir.service.d/pair.conf, then systemctl \
     daemon-reload"
);
/// `$0` is the address with its prefix, `$1` the interface. A service manager that stops
/// the whole group must not leave the address behind.
const HOLD: &str = r#"trap '' TERM INT HUP
ip address replace "$0" dev "$1" || exit 1
echo held
read -r _
ip address delete "$0" dev "$1""#;
/// How long the host may take to do as it is told.
const ADDRESS_CHANGE_TIMEOUT: Duration = Duration::from_secs(2);
/// Told twice, a second apart: some devices do not believe what changed a moment ago.
const ANNOUNCED: &str = "2";

/// Runs a program of the host to its end; whether it was content.
pub(crate) async fn run(program: &str, words: &[&str]) -> anyhow::Result<bool> {
    let mut command = Command::new(program);
    command.args(words).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let child = command.kill_on_drop(true).status();
    Ok(timeout(ADDRESS_CHANGE_TIMEOUT, child).await.context("no end")??.success())
}

/// What `ip` says.
async fn ip(words: &[&str]) -> anyhow::Result<String> {
    let mut command = Command::new("ip");
    command.args(words).stdin(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
    let said = timeout(ADDRESS_CHANGE_TIMEOUT, command.output()).await.context("no end")??;
    Ok(String::from_utf8_lossy(&said.stdout).into_owned())
}

/// # Errors
/// When a program is missing or the host does not allow it; says what to do.
pub(crate) async fn ready(pair: &PairConfig) -> anyhow::Result<()> {
    for (program, package) in
        [("ip", "iproute2"), ("ping", "iputils-ping"), ("arping", "iputils-arping")]
    {
        run(program, &["-V"]).await.with_context(|| {
            text!("缺少 {program}，请安装 {package}", "{program} is missing; install {package}")
        })?;
    }
    // Changes nothing, but only whoever may move addresses is allowed to do it.
    let may_move = run("ip", &["link", "set", "lo", "up"]).await?;
    let allowed = tokio::fs::write(NONLOCAL, "1").await.is_ok()
        || tokio::fs::read_to_string(NONLOCAL).await.is_ok_and(|now| now.trim() == "1");
    ensure!(allowed, NO_RIGHT);
    // It goes on: telephones that know this node's own address still have it.
    if !may_move {
        tracing::error!("{NO_RIGHT}");
    }
    let (address, interface) = (pair.address.to_string(), pair.interface.as_str());
    let own = pair.own.to_string();
    let here = ip(&["-o", "address", "show", "dev", interface, "to", &own]).await?;
    ensure!(
        !here.trim().is_empty(),
        text!(
            "网络接口 {interface} 上没有本机地址 {own}，见 [pair]",
            "{own} is no address of the interface {interface}; [pair] names both"
        )
    );
    // What a life before may have left, if the host lost power or killed everything.
    let _mostly_not_there = run("ip", &["address", "delete", &address, "dev", interface]).await?;
    Ok(())
}

/// The address is here as long as this is.
pub(crate) struct ServiceAddressGuard(Child);

impl ServiceAddressGuard {
    /// # Errors
    /// When the host refuses.
    pub(crate) async fn take(pair: &PairConfig) -> anyhow::Result<Self> {
        let mut command = Command::new("sh");
        command.args(["-c", HOLD, &pair.address.to_string(), &pair.interface]);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().context("sh")?;
        let said = child.stdout.take().context("no output")?;
        let mut line = String::new();
        timeout(ADDRESS_CHANGE_TIMEOUT, BufReader::new(said).read_line(&mut line))
            .await
            .context("no answer")??;
        ensure!(
            line.trim() == "held",
            text!(
                "本机无法占用地址 {address}",
                "the host refuses the address {address}",
                address = pair.address
            )
        );
        Ok(Self(child))
    }

    /// Returns when it is gone.
    pub(crate) async fn release(mut self) {
        drop(self.0.stdin.take());
        if timeout(ADDRESS_CHANGE_TIMEOUT, self.0.wait()).await.is_err() {
            tracing::error!(
                "服务地址可能仍在本机，请用 ip address 查看 / the service address may still be \
                 here; see ip address"
            );
        }
    }
}

/// Somebody may have taken it away.
pub(crate) async fn keep(pair: &PairConfig) {
    let (address, interface) = (pair.address.to_string(), pair.interface.as_str());
    let kept = run("ip", &["address", "replace", &address, "dev", interface]).await;
    if !matches!(kept, Ok(true)) {
        tracing::error!(
            %address,
            interface,
            "本站服务地址不在本机，话机和喇叭找不到本节点；请检查网卡和网线 / the site's address is not \
             here, telephones do not find this node; see to the interface and its cable"
        );
    }
}

/// Tells the site's network where the address is (an ARP announcement, RFC 5227 §2.3).
pub(crate) async fn announce(pair: &PairConfig) {
    let (address, interface) = (pair.address.ip.to_string(), pair.interface.as_str());
    let words = ["-U", "-q", "-c", ANNOUNCED, "-w", ANNOUNCED, "-I", interface, &address];
    if let Err(error) = run("arping", &words).await {
        tracing::debug!(%error, "arping");
    }
}
