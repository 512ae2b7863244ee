//! A node as a service of its host: it says when it answers, and what root typed into its
//! folder is its own.

use std::fs::Permissions;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::net::UnixDatagram;
use tokio::process::Command;
use tokio::time::timeout;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::program::{run, weir, weir_binary};

use super::backup::make_key;

const PATIENCE: Duration = Duration::from_secs(30);
/// A user that this machine need not know.
const SERVICE: u32 = 12_345;

/// Half of the voters are gone, and it is ready all the same.
#[tokio::test(flavor = "multi_thread")]
async fn whoever_waits_for_the_service_finds_a_node_that_answers() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    cluster.join(Place { name: "rc1", site: "RC" }, "voter").await?;
    cluster.settled().await?;
    cluster.node("rc1")?.kill()?;
    cluster.node("hq1")?.terminate().await?;

    let systemd = cluster.folder().join("notify");
    let told = UnixDatagram::bind(&systemd)?;
    let config = cluster.node("hq1")?.config().to_owned();
    let mut service = Command::new(weir_binary()?);
    service.args([Path::new("run"), Path::new("-c"), &config]).env("NOTIFY_SOCKET", &systemd);
    service.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
    let mut service = service.spawn()?;
    let mut said = [0; 64];
    let len = timeout(PATIENCE, told.recv(&mut said)).await.context("it never says so")??;
    ensure!(said.get(..len) == Some(b"READY=1"), "{:?}", String::from_utf8_lossy(&said));
    let socket = cluster.node("hq1")?.socket().to_string_lossy().into_owned();
    // At once: nobody has to try twice.
    weir(["status", "-s", &socket]).await?.ended_with(0)?;
    service.kill().await?;
    cluster.end()
}

/// A node whose empty data folder is the service's, as the manual makes it.
fn installed(folder: &Path, place: Place<'_>) -> Result<Node> {
    let node = Node::new(folder, place)?;
    std::fs::create_dir_all(node.data())?;
    chown(node.data(), Some(SERVICE), Some(SERVICE))?;
    Ok(node)
}

/// Everything below `folder` that the service may not be able to use.
fn foreign(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let (path, about) = {
            let entry = entry?;
            (entry.path(), entry.metadata()?)
        };
        if about.is_dir() {
            found.extend(foreign(&path)?);
        }
        if (about.uid(), about.gid()) != (SERVICE, SERVICE) {
            found.push(path);
        }
    }
    Ok(found)
}

#[tokio::test(flavor = "multi_thread")]
async fn what_root_types_into_the_data_folder_belongs_to_the_services_user() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let folder = cluster.folder().to_owned();
    let is_its_own = |node: &Node, by: &str| {
        let foreign = foreign(&node.data())?;
        ensure!(node.data().join("cluster.json").exists(), "weir {by} wrote nothing");
        ensure!(foreign.is_empty(), "after weir {by} the service cannot use {foreign:?}");
        anyhow::Ok(())
    };

    let founder = installed(&folder, Place { name: "hq7", site: "HQ" })?;
    founder.command(&["init"]).await?;
    is_its_own(&founder, "init")?;

    let joined = installed(&folder, Place { name: "rc1", site: "RC" })?;
    let token = cluster.ask("hq1", &["token", "create"]).await?.ended_with(0)?.out;
    joined.command(&["join", "--token", token.trim()]).await?;
    is_its_own(&joined, "join")?;

    let text = |name: &str| folder.join(name).to_string_lossy().into_owned();
    let (key, file) = (text("backup.key"), text("hq1.backup"));
    let to = make_key(&key).await?;
    cluster.ask("hq1", &["backup", "create", &file, "--to", &to]).await?.ended_with(0)?;
    let restored = installed(&folder, Place { name: "hq9", site: "HQ" })?;
    restored.command(&["backup", "restore", &file, "--key", &key]).await?;
    is_its_own(&restored, "backup restore")?;

    // What only looks opens the database too.
    let refused = restored.command(&["node", "recover"]).await;
    ensure!(refused.is_err(), "it recovered without being sure");
    is_its_own(&restored, "node recover")?;
    cluster.end()
}

/// As after a restore by a program that left the files to root.
#[tokio::test(flavor = "multi_thread")]
async fn a_service_that_may_not_read_its_folder_says_who_must_own_it() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    cluster.node("hq1")?.terminate().await?;
    std::fs::set_permissions(cluster.folder(), Permissions::from_mode(0o755))?;
    let weir = weir_binary()?.to_string_lossy().into_owned();
    let config = cluster.node("hq1")?.config().to_string_lossy().into_owned();
    let user = SERVICE.to_string();
    let service =
        ["--reuid", &user, "--regid", &user, "--clear-groups", &weir, "run", "-c", &config];
    let ended = run("setpriv", service).await?.ended_with(1)?;
    ended.said(&["chown -R weir:weir", "不能读取", "may not read"])?;
    cluster.end()
}

/// `install -m 600`, or an editor under a strict umask. Root, who checks the file, reads it.
#[tokio::test(flavor = "multi_thread")]
async fn a_file_that_only_root_can_read_is_named_with_the_command_that_mends_it() -> Result<()> {
    let cluster = Cluster::found("lan").await?;
    std::fs::set_permissions(cluster.folder(), Permissions::from_mode(0o755))?;
    let node = installed(cluster.folder(), Place { name: "rc1", site: "RC" })?;
    std::fs::set_permissions(node.config(), Permissions::from_mode(0o600))?;
    let config = node.config().to_string_lossy().into_owned();
    let weir_program = weir_binary()?.to_string_lossy().into_owned();
    let user = SERVICE.to_string();
    let service =
        ["--reuid", &user, "--regid", &user, "--clear-groups", &weir_program, "run", "-c", &config];
    run("setpriv", service).await?.ended_with(1)?.said(&["config check", "无权读取"])?;

    let check = ["config", "check", "-c", &config];
    let named = weir(check).await?.ended_with(1)?.out;
    let command = named.trim().split_once("; run ").context("it names no command")?.1;
    run("sh", ["-c", command]).await?.ended_with(0)?;
    weir(check).await?.ended_with(0)?;
    // Without an identity, but with its file.
    run("setpriv", service).await?.ended_with(1)?.said(&["weir join first"])?;

    // The same holds for what the file names.
    let (closed, usb) = (cluster.folder().join("closed"), cluster.folder().join("usb"));
    let cameras = closed.join("cameras.toml");
    for folder in [&closed, &usb] {
        std::fs::create_dir(folder)?;
        std::fs::set_permissions(folder, Permissions::from_mode(0o700))?;
    }
    std::fs::write(&cameras, "")?;
    std::fs::set_permissions(&cameras, Permissions::from_mode(0o600))?;
    node.configure(&format!(
        "[cameras]\nsecrets = {cameras:?}\n[backup]\nfolder = {usb:?}\npublic_keys = ['age1x']"
    ))?;
    let named = weir(check).await?.ended_with(1)?.out;
    ensure!(named.contains("cameras.toml") && named.contains("cannot write backups"), "{named}");
    for line in named.trim().lines() {
        let command = line.split_once("; run ").context("it names no command")?.1;
        run("sh", ["-c", command]).await?.ended_with(0)?;
    }
    weir(check).await?.ended_with(0)?;
    let tried = format!("cat {cameras:?} && touch {usb:?}/tried");
    let tried = ["--reuid", &user, "--regid", &user, "--clear-groups", "sh", "-c", &tried];
    run("setpriv", tried).await?.ended_with(0)?;
    cluster.end()
}

/// Otherwise it would stand by for its partner, and telephones would not find it when it serves.
#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_may_not_move_its_sites_address_says_how_to_allow_it() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    std::fs::set_permissions(cluster.folder(), Permissions::from_mode(0o755))?;
    let node = cluster.node("hq1")?;
    node.terminate().await?;
    node.configure(
        "[sip]\nlisten = \"127.0.0.10:5060\"\n[pair]\naddress = \"127.0.0.10/8\"\n\
         interface = \"lo\"\nown = \"127.0.0.1\"\npartner = \"127.0.0.3\"\n\
         witnesses = [\"127.0.0.4\"]",
    )?;
    let (weir, data) = (weir_binary()?, node.data());
    let service = format!(
        "chown -R {SERVICE}:{SERVICE} {data:?} && ip link set lo up && \
         exec setpriv --reuid {SERVICE} --regid {SERVICE} --clear-groups {weir:?} run -c {:?}",
        node.config()
    );
    let ended = run("unshare", ["--net", "sh", "-c", &service]).await?.ended_with(1)?;
    ended.said(&["AmbientCapabilities=CAP_NET_ADMIN", "移动地址的权限"])?;
    cluster.end()
}
