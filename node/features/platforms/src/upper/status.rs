//! How it stands with an upper platform, and what to do about a failure.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_core::files::site_files::lock;
use weir_gb28181::platform::SessionId;
use weir_gb28181::sdp::GbSdp;
use weir_model::bilingual::BilingualText;
use weir_model::id::{CameraId, UpperId};
use weir_model::{Text, text};

/// It travels between nodes, so variants are only added at the end.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum UpperState {
    #[default]
    Registering,
    Registered,
    /// It is tried again within a minute.
    Failed,
    /// The site's node has no `[gb28181]`.
    Off,
    /// The site does not answer.
    Unknown,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum UpperTransport {
    Udp,
    Tcp,
}

/// A picture that is being sent.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub(super) struct UpperStream {
    pub(super) camera: CameraId,
    pub(super) channel: String,
    pub(super) transport: UpperTransport,
    pub(super) to: String,
    pub(super) since_ms: u64,
    pub(super) sent_bytes: u64,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct UpperReport {
    pub(super) state: UpperState,
    pub(super) problem: Option<BilingualText>,
    pub(super) since_ms: Option<u64>,
    pub(super) streams: Vec<UpperStream>,
}

#[derive(Default)]
pub(super) struct UpperProgress {
    state: UpperState,
    since_ms: Option<u64>,
    pub(super) problem: Option<BilingualText>,
    pub(super) streams: BTreeMap<SessionId, UpperStream>,
}

/// What a link and its tasks tell of themselves. Clones share it.
#[derive(Clone, Default)]
pub(super) struct SharedProgress(Arc<Mutex<UpperProgress>>);

impl SharedProgress {
    pub(super) fn get(&self) -> MutexGuard<'_, UpperProgress> {
        lock(&self.0)
    }

    pub(super) fn enter(&self, state: UpperState, problem: Option<Text>) {
        let mut progress = self.get();
        if std::mem::replace(&mut progress.state, state) != state {
            progress.since_ms = Some(wall().0);
        }
        progress.problem = problem.map(Into::into);
    }

    /// A request of the platform's has failed. It is shown until a picture is sent again.
    pub(super) fn complain(&self, problem: Text) {
        let mut progress = self.get();
        if progress.state == UpperState::Registered {
            progress.problem = Some(problem.into());
        }
    }

    pub(super) fn report(&self) -> UpperReport {
        let UpperProgress { state, since_ms, problem, streams } = &*self.get();
        let streams = streams.values().cloned().collect();
        UpperReport { state: *state, problem: problem.clone(), since_ms: *since_ms, streams }
    }
}

pub(super) fn registration_problem(id: &UpperId, code: u16, has_password: bool) -> Text {
    match code {
        401 | 407 if !has_password => text!(
            "上级平台要求口令；请在控制台设置，或用 weir camera password --upper {id}",
            "it asks for a password; set it in the console, or with weir camera password \
             --upper {id}"
        ),
        401 | 403 | 404 | 407 => text!(
            "上级平台拒绝注册（{code}）；请与对方核对双方编号、域和口令",
            "it refuses us with {code}; compare both ids, the realm and the password with its own"
        ),
        408 => text!(
            "上级平台没有应答；请检查其地址、传输方式和防火墙",
            "it does not answer; check its address, the transport and the firewall"
        ),
        503 => text!(
            "连不上上级平台，或连接已断开；请检查其地址和防火墙",
            "there is no connection to it; check its address and the firewall"
        ),
        _ => text!(
            "上级平台应答 {code}；请对方查看其日志",
            "it answers {code}; ask its operators to look at their log"
        ),
    }
}

/// Why the cascade's rules have refused an INVITE. `None`: the picture's own task has said why.
pub(super) fn invite_problem(channel: &str, offer: &GbSdp, code: u16) -> Option<Text> {
    let host = offer.address.ip();
    Some(match code {
        403 => text!(
            "上级平台要求把画面发到 {host}；若这是其媒体服务器，请填入 media_hosts",
            "it wants pictures sent to {host}; if that is its media server, add it to media_hosts"
        ),
        404 => text!(
            "上级平台点播了未共享的通道 {channel}；请对方刷新目录",
            "it asked for the channel {channel}, which is not offered; have it read the catalogue"
        ),
        480 => text!(
            "上级平台点播了通道 {channel}，但摄像机离线或联系不上其站点；请检查两者",
            "it asked for the channel {channel}, whose camera is offline or whose site cannot be \
             reached; check both"
        ),
        486 => text!(
            "上级平台点播的路数已达上限；如需更多，请调大 streams_max",
            "it has as many pictures as it may; raise streams_max if it needs more"
        ),
        488 => text!(
            "上级平台要的不是 PS 封装的实时画面；不提供回放和对讲",
            "it asked for something other than a live picture as PS; it gets no playback or talk"
        ),
        _ => return None,
    })
}
