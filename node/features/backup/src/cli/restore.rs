//! `weir backup restore` and `verify`, for a backup of either kind. They refuse to write before all
//! of it was read and checked.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use serde::Serialize;
use weir_admin::membership::admission::spelt;
use weir_consensus::disk::{Batch, Disk, RocksDisk};
use weir_consensus::site::{self, Newest};
use weir_consensus::store::PackedState;
use weir_core::config::Config;
use weir_core::consensus::Runtime;
use weir_core::folder::{DataFolder, SavedMembership};
use weir_core::membership::founding::identify;
use weir_core::{clock_and_random, local_time};
use weir_http::cli::output::show;
use weir_http::cli::values::Output;
use weir_http::tr;
use weir_model::cluster::State;
use weir_model::cluster::decision::{Candidate, MemberRole};
use weir_model::id::Hash;
use weir_model::text;
use weir_transport::Identity;

use super::backup::{BackupContents, check, lay_parts};
use super::backup_args::BackupArgs;
use crate::service::saved::SavedBackup;
use crate::service::scope::BackupScope;

/// A backup that was found whole.
struct CheckedBackup<'a> {
    named: &'a BackupArgs,
    /// `None`: it is one file.
    daily: Option<SavedBackup>,
    about: BackupScope,
    packed: PackedState,
}

impl<'a> CheckedBackup<'a> {
    async fn open(named: &'a BackupArgs) -> Result<Self> {
        if named.file.is_dir() {
            let daily = SavedBackup::open(&named.file, &named.key, named.number).await?;
            let (about, packed) = (daily.about(), daily.state().await?);
            return Ok(Self { named, daily: Some(daily), about, packed });
        }
        ensure!(
            named.number.is_none(),
            text!(
                "--number 只用于每日备份的目录",
                "--number is for a folder of daily backups only"
            )
        );
        let (about, packed) = check(&named.file, &named.key).await?;
        Ok(Self { named, daily: None, about, packed })
    }

    /// All but the agreed state, into a data folder and its database.
    async fn lay(&self, data: &Path, disk: &RocksDisk) -> Result<Newest> {
        let BackupArgs { file, key, .. } = self.named;
        match &self.daily {
            Some(daily) => daily.lay(data, disk).await,
            None => lay_parts(file, key, data, disk).await,
        }
    }
}

/// What came out of a backup.
#[derive(Debug, Serialize)]
struct VerifiedBackup {
    #[serde(flatten)]
    contents: BackupContents,
    /// Only a daily backup has these.
    #[serde(skip_serializing_if = "Option::is_none")]
    number: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    files: Option<usize>,
}

pub(crate) async fn verify(named: &BackupArgs, scratch: &Path, output: Output) -> Result<()> {
    let mut backup = CheckedBackup::open(named).await?;
    let name = Hash::of_file(&clock_and_random::mint()?).short();
    let data = scratch.join(format!("weir-verify-{name}"));
    DirBuilder::new().mode(0o700).create(&data).with_context(|| {
        let shown = scratch.display();
        text!(
            "写不了 {shown}，请用 --scratch 另指目录",
            "cannot write in {shown}; name another --scratch"
        )
    })?;
    let journals = async {
        let disk = RocksDisk::open(&DataFolder::new(&data).store())?;
        backup.lay(&data, &disk).await?;
        anyhow::Ok(site::journals_on(&disk).await?)
    };
    let journals = journals.await;
    let removed = fs::remove_dir_all(&data);
    backup.about.journals = journals?.into_iter().map(|node| node.0).collect();
    removed.with_context(|| text!("请删除 {data}", "remove {data}", data = data.display()))?;
    let CheckedBackup { about, packed, daily, .. } = backup;
    let (number, files) = daily.map(|daily| (daily.number, daily.file_count())).unzip();
    let verified =
        VerifiedBackup { contents: BackupContents::new(&about, &packed)?, number, files };
    let minutes = clock_and_random::wall().0.saturating_sub(about.taken_ms) / 60_000;
    let daily = number.zip(files).map(|(number, files)| {
        tr!([("第 {number} 次备份，{files} 个文件", "backup {number}, {files} files"), "\n"])
    });
    show(output, &verified, |verified| {
        let BackupScope { node, site, version, .. } = &about;
        let (daily, contents) = (daily.unwrap_or_default(), &verified.contents);
        tr!([
            ("完好", "ok"),
            ": {node} ({site}), {minutes} ",
            ("分钟前", "minutes ago"),
            ", weir {version}\n{daily}{contents}"
        ])
    })
}

/// Puts a site's data back for a node that then joins a running cluster.
pub(crate) async fn data(config: &Config, named: &BackupArgs, output: Output) -> Result<()> {
    let folder = DataFolder::new(&config.data);
    folder.must_be_unused()?;
    let backup = CheckedBackup::open(named).await?;
    ensure!(
        backup.about.site.eq_ignore_ascii_case(config.site.as_str()),
        text!(
            "这是站点 {site} 的备份，未恢复；请改用本站节点的备份",
            "this is a backup of the site {site}, so nothing was restored; use one of a node of \
             this site",
            site = backup.about.site
        )
    );
    let disk = RocksDisk::open(&folder.store())?;
    backup.lay(&config.data, &disk).await?;
    disk.write_synced(Batch::default()).await?;
    show(output, &BackupContents::new(&backup.about, &backup.packed)?, |_| {
        tr!("数据已恢复；请执行 weir join", "the data is back; now run weir join")
    })
}

/// Who a node is from now on, and the state that it begins with.
#[derive(Debug, Serialize)]
struct Restored {
    node: u64,
    state: String,
}

/// The newest state among those of the files `with`, each of which is checked.
async fn newest_state(backup: &CheckedBackup<'_>, with: &[PathBuf]) -> Result<Option<PackedState>> {
    let cluster = |packed: &PackedState| packed.state.cluster.as_ref().map(|cluster| cluster.id);
    let mut newest = None::<PackedState>;
    for file in with {
        let (_, packed) = check(file, &backup.named.key).await?;
        ensure!(
            cluster(&packed) == cluster(&backup.packed),
            text!(
                "{file} 是另一个集群的备份；请去掉它",
                "{file} is a backup of another cluster; leave it out",
                file = file.display()
            )
        );
        if packed.index > newest.as_ref().unwrap_or(&backup.packed).index {
            newest = Some(packed);
        }
    }
    Ok(newest)
}

/// A backup cannot know what was revoked after it, so the operator is told what opens the cluster.
fn access_warning(state: &State) -> String {
    let mut lines = vec![tr!(
        "注意：人员、角色和密码已回到备份时的状态；此后删除的人员、收回的角色和更换的密码，请重新办理",
        "warning: people, roles and passwords are as in the backup; repeat every removal and \
         change of password that came after it"
    )];
    if !state.api_tokens.is_empty() {
        lines.push(tr!(
            "注意：下列 API 令牌已恢复，即使在备份后已被吊销；启动后请立即用 weir api-token revoke \
             再次吊销。备份后签发的令牌须重新签发；各程序须换用新的 authority.pem",
            "warning: the API tokens below are back, even if they were revoked after the backup; \
             revoke those again with weir api-token revoke as soon as the node runs. Issue later \
             tokens again, and give every program the new authority.pem"
        ));
    }
    for (name, token) in state.api_tokens.iter() {
        let (person, end) = (&token.grant.person, local_time::shown(token.grant.expires.0));
        lines.push(tr!(["  {name} ({person}) ", ("有效至", "valid until"), " {end}"]));
    }
    lines.join("\n")
}

/// Begins a cluster whose only member is this node.
pub(crate) async fn cluster(
    config: &Config,
    named: &BackupArgs,
    with: &[PathBuf],
    output: Output,
) -> Result<()> {
    let folder = DataFolder::new(&config.data);
    folder.must_be_unused()?;
    let backup = CheckedBackup::open(named).await?;
    let newer = newest_state(&backup, with).await?;
    let cluster = backup.packed.state.cluster.clone().context(text!(
        "备份来自尚未建立的集群",
        "the backup is of a cluster that was never founded; use another one"
    ))?;
    let disk = RocksDisk::open(&folder.store())?;
    let mut newest = backup.lay(&config.data, &disk).await?;
    for file in with {
        newest = newest.and(lay_parts(file, &named.key, &config.data, &disk).await?);
    }
    let packed = newer.unwrap_or(backup.packed);
    let warning = access_warning(&packed.state);
    let site = spelt(&packed.state.directory, config.site.clone());
    let config = &Config { site, ..config.clone() };
    let (hash, key) = (packed.state.hash()?, Identity::create_key()?);
    let only = Candidate {
        name: config.name.clone(),
        site: config.site.clone(),
        role: MemberRole::Voter,
        addresses: config.advertised(),
        public_key: key.public().to_spki_der(),
        satellite: false,
    };
    let node = packed.lay::<Runtime, _>(&disk, only, newest).await?.context("no cluster")?;
    let (ca, identity) = identify(config, cluster.id, node, key)?;
    ca.save(&folder.ca())?;
    identity.save(&folder.identity())?;
    folder.save(&SavedMembership {
        cluster: cluster.id.to_string(),
        node: node.0,
        profile: cluster.profile,
        founder: false,
        members: Vec::new(),
    })?;
    eprintln!("{warning}");
    show(output, &Restored { node: node.0, state: hash.to_string() }, |_| {
        tr!([
            (
                "已恢复，本节点为 {node}；请启动它（systemctl start weir，或 weir run）；\
                 幸存的节点用 weir join --keep-data 重新加入",
                "restored, this node is {node}; now start it (systemctl start weir, or weir run); \
                 nodes that are left join again with weir join --keep-data"
            ),
            "\nstate {hash}"
        ])
    })
}
