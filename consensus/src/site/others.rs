//! What lies here of other nodes' journals when a node starts: known as far as it goes, and the
//! newest of it shown again. Nothing of it is carried out.

use std::collections::{BTreeMap, BTreeSet};

use weir_model::codec;
use weir_model::id::NodeId;
use weir_model::journal::{Fact, FactBody, Merge};

use super::journal::{JournalError, Reader};
use super::view::SHOWN;
use crate::disk::{Disk, Limit};

const PAGE: Limit = Limit { count: SHOWN, bytes: 1 << 20 };

/// For each node: the directory it last reported on, the sounds it holds, and the sounds it needs.
pub(super) type Sounds = BTreeMap<NodeId, (u64, u32, u32)>;

/// Tells `merge` of every journal but that of `node`; returns what they said of their sounds.
pub(super) async fn read_back<D: Disk>(
    reader: &Reader<D>,
    node: NodeId,
    merge: &mut Merge,
) -> Result<Sounds, JournalError> {
    let (mut owners, mut sounds) = (BTreeSet::new(), Sounds::new());
    for head in reader.heads(node).await? {
        merge.known_to(&head);
        merge.synced_here(&head);
        owners.insert(head.id.node);
    }
    'owners: for owner in owners {
        let mut after = reader.before_newest(owner, SHOWN as u64).await?;
        loop {
            let page = reader.page(owner, after, PAGE).await?;
            if page.is_empty() {
                break;
            }
            for bytes in page {
                // What is damaged of another's journal must not keep this node from starting.
                let Ok(fact) = codec::decode::<Fact>(&bytes) else { continue 'owners };
                after = Some(fact.id);
                if let FactBody::SoundsStaged { directory, have, of } = fact.body {
                    sounds.insert(owner, (directory, have, of));
                }
                merge.read_back(fact, Fact::hash_of(&bytes));
            }
        }
    }
    Ok(sounds)
}

#[cfg(test)]
mod tests {
    use weir_model::id::{Incarnation, SiteId, WallMs};

    use super::super::journal::{Journal, Writer};
    use super::*;
    use crate::disk::RocksDisk;

    #[tokio::test]
    async fn what_other_nodes_wrote_is_shown_again_after_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let disk = RocksDisk::open(folder.path()).unwrap();
        let site = SiteId::new("R5").unwrap();
        let (other, at) = (NodeId(5), WallMs(1));
        let writer = Writer { node: other, site: site.clone(), at, seen: 0, known: None };
        let (mut journal, _) = Journal::open(disk.clone(), writer).await.unwrap();
        let note = FactBody::DutyNote { who: None, text: "开闸 30%".into() };
        let staged = FactBody::SoundsStaged { directory: 3, have: 7, of: 8 };
        journal.append(vec![note.clone(), staged], at, 0, &[]).await.unwrap();

        let mut merge = Merge::new(site, NodeId(4), Incarnation(1));
        let sounds = read_back(&Reader::new(disk), NodeId(4), &mut merge).await.unwrap();
        assert!(merge.shown().any(|fact| fact.id.node == other && fact.body == note));
        assert_eq!(merge.shown().count(), 3, "its beginning and both");
        assert_eq!(sounds[&other], (3, 7, 8));
    }
}
