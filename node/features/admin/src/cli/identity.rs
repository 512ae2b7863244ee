//! `weir init` and `weir join`: how a node gets its identity.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use anyhow::Result;
use bytes::Bytes;
use serde::Serialize;
use weir_core::clock_and_random;
use weir_core::config::{Config, address};
use weir_core::folder::{DataFolder, SavedMembership};
use weir_core::membership::founding;
use weir_http::cli::output::{localized, show};
use weir_http::cli::values::Output;
use weir_http::tr;
use weir_model::cluster::decision::{Candidate, MemberRole, Profile};
use weir_model::{codec, text};
use weir_transport::{Identity, IdentityParts, JoinError, Token, TokenError, join as ask_to_join};

use crate::api::setup::SetupCode;
use crate::membership::admission::{JoinAsk, JoinGrant};
use crate::membership::console_certificate;

/// How long one try to join may take, and how many there are while the answer is lost.
const JOIN_TIMEOUT: Duration = Duration::from_secs(30);
const TRIES_MAX: u32 = 4;
const CONSOLE_RETRY_DELAY: Duration = Duration::from_secs(1);

/// Who this node is from now on.
#[derive(Debug, Serialize)]
struct NodeMembership {
    cluster: String,
    node: u64,
}

/// The token, as the person typed it, is not one.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!("{zh}", "{error}", zh = error.zh()))]
pub struct BadToken {
    pub error: TokenError,
}

/// Nobody could reach this node where its file says that it listens.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!(
    "listen 所写的 {listen} 不是其他节点能连到的本机地址，未加入；请改为 listen = \"{example}\"。\
     在 NAT 之后时，listen 写本机地址，advertise 写外部地址",
    "listen names {listen}, where no other node reaches this machine, so it did not join; write \
     listen = \"{example}\". Behind a NAT, listen is the address here and advertise the one \
     outside"
))]
pub struct Unreachable {
    listen: IpAddr,
    example: SocketAddr,
}

/// No node let us in.
#[derive(Debug, thiserror::Error)]
pub enum NotJoined {
    /// The cluster's own words are in both languages already.
    #[error("{}", text!([("集群拒绝", "the cluster refused"), ": {what}"], what = .0))]
    Denied(String),
    #[error("{}", text!(
        [
            ("{zh}", "{error}"),
            "。",
            (
                "若随后提示令牌已用，请先 weir member remove 本节点名，再用新令牌加入",
                "should it then say that the token was used, remove this node's name with weir \
                 member remove and use a new token"
            )
        ],
        zh = .0.zh(),
        error = .0
    ))]
    Unknown(JoinError),
    #[error("{}", text!("{zh}", "{error}", zh = .0.zh(), error = .0))]
    Otherwise(JoinError),
}

impl From<JoinError> for NotJoined {
    fn from(error: JoinError) -> Self {
        match error {
            JoinError::Denied(reason) => Self::Denied(reason),
            other => Self::Otherwise(other),
        }
    }
}

impl NotJoined {
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::Denied(_)
            | Self::Otherwise(JoinError::WrongCa { .. } | JoinError::Refused { .. }) => 3,
            Self::Unknown(_) => 4,
            Self::Otherwise(JoinError::NoAnswer { .. } | JoinError::NoAddress) => 5,
            Self::Otherwise(_) => 1,
        }
    }
}

pub async fn init(config: &Config, profile: Profile, output: Output) -> Result<()> {
    DataFolder::new(&config.data).must_be_empty()?;
    let listen = config.listen;
    if !address::is_here(listen.ip()) {
        // It may be prepared for the place where it goes.
        eprintln!("{}", localized(address::lacking("listen", listen)));
    }
    if !config.names_an_address() {
        eprintln!("{}", localized(address::unnamed(listen)));
    }
    let SavedMembership { cluster, node, .. } = founding::prepare_folder(config, profile)?;
    certify_console(config).await;
    show(output, &NodeMembership { cluster: cluster.clone(), node }, |_| {
        tr!(
            "集群 {cluster} 已建立；请启动本节点（systemctl start weir，或 weir run）",
            "cluster {cluster} founded; now start this node (systemctl start weir, or weir run)"
        )
    })?;
    name_sip_server(config);
    let identity = Identity::load(&DataFolder::new(&config.data).identity())?;
    if let Some(SetupCode { link, .. }) = SetupCode::of(config, &identity) {
        eprintln!("{}\n{link}", tr!("然后用浏览器打开：", "then open this in a browser:"));
    }
    Ok(())
}

pub async fn join(config: &Config, token: &str, role: MemberRole, output: Output) -> Result<()> {
    DataFolder::new(&config.data).must_be_empty()?;
    let (identity, saved) = be_admitted(config, token, role).await?;
    settle(config, &identity, &saved, output).await
}

/// Asks the cluster for a membership, and writes nothing.
pub async fn be_admitted(
    config: &Config,
    token: &str,
    role: MemberRole,
) -> Result<(Identity, SavedMembership)> {
    let parsed: Token = token.trim().parse().map_err(|error| BadToken { error })?;
    must_be_reached(config, &parsed)?;
    let key = Identity::create_key()?;
    let candidate = Candidate {
        name: config.name.clone(),
        site: config.site.clone(),
        role,
        addresses: config.advertised(),
        public_key: key.public().to_spki_der(),
        satellite: config.satellite.is_some(),
    };
    let ask = JoinAsk {
        token: token.trim().to_owned(),
        key: clock_and_random::request_key()?,
        candidate,
    };
    let body = codec::encode(&ask)?;
    let grant: JoinGrant = codec::decode(&let_in(&parsed, body.into()).await?)?;
    // The cluster may spell it otherwise, and its word counts.
    let me = grant.members.iter().find(|member| member.id == grant.node);
    let site = me.map_or_else(|| config.site.clone(), |member| member.site.clone());
    let identity = Identity::new(IdentityParts {
        node: grant.node,
        name: config.name.clone(),
        site,
        cluster: grant.cluster,
        certificate_der: grant.certificate_der,
        ca_der: grant.ca_der,
        key,
    })?;
    let saved = SavedMembership {
        cluster: grant.cluster.to_string(),
        node: grant.node.0,
        profile: grant.profile,
        founder: false,
        members: grant.members.into_iter().map(Into::into).collect(),
    };
    Ok((identity, saved))
}

/// Writes a membership into a data folder that has none.
pub async fn settle(
    config: &Config,
    identity: &Identity,
    saved: &SavedMembership,
    output: Output,
) -> Result<()> {
    let folder = DataFolder::new(&config.data);
    identity.save(&folder.identity())?;
    folder.save(saved)?;
    certify_console(config).await;
    show(output, &NodeMembership { cluster: saved.cluster.clone(), node: saved.node }, |_| {
        tr!(
            "已加入为 {node}；请启动本节点（systemctl start weir，或 weir run）",
            "joined as {node}; now start this node (systemctl start weir, or weir run)",
            node = saved.node()
        )
    })?;
    name_sip_server(config);
    Ok(())
}

/// The address may have been chosen for the installer, who has to type it into every device.
fn name_sip_server(config: &Config) {
    let Some(server) = config.sip.as_ref().map(|sip| sip.listen) else { return };
    let line = tr!(
        "本站话机和广播终端的 SIP 服务器：{server}",
        "SIP server for this site's telephones and loudspeakers: {server}"
    );
    eprintln!("{line}");
}

/// Without it the node makes a certificate of its own, so this stops nothing.
async fn certify_console(config: &Config) {
    if config.https.is_none() || config.tls.is_some() {
        return;
    }
    let mut obtained = console_certificate::obtain(config).await;
    if obtained.is_err() {
        // The voter that was asked may not know of the new member yet.
        tokio::time::sleep(CONSOLE_RETRY_DELAY).await;
        obtained = console_certificate::obtain(config).await;
    }
    if let Err(error) = obtained {
        eprintln!(
            "{}",
            tr!([
                (
                    "控制台暂用本节点自签的证书，以后可执行 weir node certificate",
                    "the console has a certificate of this node's own until you run weir node \
                     certificate"
                ),
                " ({error:#})"
            ])
        );
    }
}

/// A member whose address is wrong is dialled in vain.
fn must_be_reached(config: &Config, token: &Token) -> Result<(), Unreachable> {
    let listen = config.listen.ip();
    let named = config.names_an_address();
    let here = token.addresses.iter().any(|at| at.ip().is_loopback() || at.ip().is_unspecified());
    if named && address::is_here(listen) && (here || !listen.is_loopback()) {
        return Ok(());
    }
    let towards = token.addresses.iter().find_map(|at| address::towards(*at).ok());
    let known = towards.filter(|ip| !ip.is_unspecified());
    let example = known.unwrap_or_else(|| IpAddr::from([10, 3, 0, 2]));
    Err(Unreachable { listen, example: SocketAddr::new(example, config.listen.port()) })
}

/// Asks each node of the token in turn, and says so: one that does not answer takes a while.
async fn ask_each(token: &Token, body: &Bytes) -> Result<Bytes, JoinError> {
    let mut tried = Vec::new();
    for at in &token.addresses {
        if let Err(error) = address::towards(*at) {
            eprintln!(
                "{}",
                tr!(
                    "本机没有通往 {at} 的网络（{error}）；请检查网线和网关",
                    "no way leads from here to {at} ({error}); check cable and gateway"
                )
            );
            tried.push(at.to_string());
            continue;
        }
        let most_s = JOIN_TIMEOUT.as_secs();
        eprintln!(
            "{}",
            tr!("正在联系 {at}，最多 {most_s} 秒", "asking {at}, for {most_s} s at most")
        );
        let one = Token { addresses: vec![*at], ..token.clone() };
        match ask_to_join(&one, body.clone(), JOIN_TIMEOUT).await {
            Err(JoinError::NoAnswer { tried: how }) => tried.push(how),
            decided => return decided,
        }
    }
    match tried.is_empty() {
        true => Err(JoinError::NoAddress),
        false => Err(JoinError::NoAnswer { tried: tried.join("; ") }),
    }
}

/// Asks until it is known whether we are in: who was let in is answered as before.
async fn let_in(token: &Token, body: Bytes) -> Result<Bytes, NotJoined> {
    let mut unknown = None;
    for _ in 0..TRIES_MAX {
        match ask_each(token, &body).await {
            Err(error @ JoinError::Unknown { .. }) => unknown = Some(error),
            // It says nothing about the time before.
            Err(JoinError::NoAnswer { .. }) if unknown.is_some() => {}
            decided => return decided.map_err(NotJoined::from),
        }
    }
    Err(NotJoined::Unknown(unknown.unwrap_or(JoinError::NoAddress)))
}
