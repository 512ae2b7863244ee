//! Where a person can go on when this node is lost: the consoles of the site's other node and of
//! the voters. They are asked only while somebody is signed in here.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::config::console_url::ConsoleUrl;
use weir_core::endpoint::{CallOptions, call};
use weir_core::sites::Sites;
use weir_model::cluster::decision::{Member, MemberRole};
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{NodeId, NodeName, SiteId};
use weir_transport::{Class, Urgency};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// A satellite is paid by the byte.
const ASK_INTERVAL: Duration = Duration::from_secs(3_600);

/// As a question it has no URL.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct ConsoleMessage {
    pub(crate) url: Option<String>,
}

weir_model::stored! {
    ConsoleMessage, 93, 256, "address of a console";
}

weir_core::endpoint! {
    pub(crate) ConsoleEndpoint: ConsoleMessage => ConsoleMessage,
        CallOptions::new(Class::Control, Urgency::Ordinary, ANSWER_TIMEOUT);
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct OtherConsole {
    node: NodeName,
    site: SiteId,
    url: ConsoleUrl,
}

/// What each node has said, and when.
#[derive(Debug, Default)]
pub struct OtherConsoles(Mutex<BTreeMap<NodeId, (Instant, Option<ConsoleUrl>)>>);

impl OtherConsoles {
    async fn url(&self, sites: &Sites, node: NodeId) -> Option<ConsoleUrl> {
        let all = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = all().get(&node).cloned();
        if known.as_ref().is_none_or(|(asked, _)| asked.elapsed() > ASK_INTERVAL)
            && sites.hears(node)
            && let Ok(ConsoleMessage { url }) =
                call::<ConsoleEndpoint>(&sites.link, node, &ConsoleMessage::default()).await
        {
            let url = url.and_then(|url| ConsoleUrl::try_from(url).ok());
            all().insert(node, (Instant::now(), url.clone()));
            return url;
        }
        known?.1
    }

    /// Those that `takes` says would take the session, the own site's first.
    pub(crate) async fn list(
        &self,
        sites: &Sites,
        takes: impl Fn(&Member) -> bool,
    ) -> Vec<OtherConsole> {
        let state = sites.agreed.borrow().state.clone();
        let is_known = |one: &&Member| one.site == sites.own || one.role == MemberRole::Voter;
        let others = state
            .members
            .values()
            .filter(|one| one.id != sites.me && state.level() >= SEALED_LEVEL);
        let others: Vec<&Member> = others.filter(is_known).filter(|one| takes(one)).collect();
        let urls = join_all(others.iter().map(|one| self.url(sites, one.id))).await;
        let console = |(one, url): (&Member, Option<_>)| {
            Some(OtherConsole { node: one.name.clone(), site: one.site.clone(), url: url? })
        };
        let mut consoles: Vec<OtherConsole> =
            others.into_iter().zip(urls).filter_map(console).collect();
        consoles.sort_by_key(|one| one.site != sites.own);
        consoles
    }
}
