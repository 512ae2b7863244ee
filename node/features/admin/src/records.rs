//! The tokens that were issued for each emergency kit.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::cluster::State as Agreed;
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{Hash, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

pub const RECORDS: &[RecordKind] = &[&KIT, &crate::api_tokens::API_TOKEN];

const KIT: Declaration<KitRecord> = Declaration {
    lists_open: false,
    sentence: kit,
    searched: Searched::under(FactKind::System),
    after_lost_disk: AfterLostDisk::Stands,
};

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum KitEvent {
    /// `token`: the hash by which the cluster knows it.
    Issued {
        site: SiteId,
        token: Hash,
    },
    Revoked {
        site: SiteId,
    },
}

/// The tokens that were made for one kit.
#[derive(Debug, Default)]
pub struct KitRecord(pub BTreeSet<Hash>);

impl RecordState for KitRecord {
    const KIND: &'static str = "kit";
    type Event = KitEvent;

    fn fold(&mut self, entry: RecordEntry<KitEvent>) {
        if let KitEvent::Issued { token, .. } = entry.event {
            self.0.insert(token);
        }
    }

    fn is_open(&self) -> bool {
        false
    }
}

impl KitRecord {
    pub fn id(site: &SiteId) -> RecordId {
        let hash = Hash::of(&[Self::KIND.as_bytes(), site.as_str().as_bytes()]);
        RecordId(hash.0.first_chunk().copied().unwrap_or_default())
    }

    /// Those that still let a node in, and until when.
    pub fn valid<'a>(&'a self, agreed: &'a Agreed) -> impl Iterator<Item = (Hash, WallMs)> {
        let now = clock_and_random::wall();
        let known = self.0.iter().filter_map(|hash| Some((*hash, agreed.tokens.get(hash)?)));
        let valid = known.filter(move |(_, token)| token.used_by.is_none() && token.expires > now);
        valid.map(|(hash, token)| (hash, token.expires))
    }
}

fn kit(
    entry: &RecordEntry<KitEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let (site, zh, en) = match &entry.event {
        KitEvent::Issued { site, .. } => (site, "发放", "issues"),
        KitEvent::Revoked { site } => (site, "吊销", "revokes"),
    };
    let name = about.site(site);
    message(
        format!("{}{zh}应急箱：{}", who.zh, name.zh),
        format!("{} {en} the emergency kit {}", who.en, name.en),
    )
}
