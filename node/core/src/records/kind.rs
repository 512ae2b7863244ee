//! The one declaration of a kind of record. A feature lists its own in `RECORDS`; the table, the
//! journal's sentences, the search and the recovery know a kind by nothing else.

use futures_util::future::BoxFuture;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::{OpenTest, RecordError, RecordTable, open_test};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{RecordId, SiteId, WallMs};
use weir_model::journal::Fact;
use weir_model::record::{RecordEntry, RecordState};

use super::searched::Searched;
use crate::fact_text::context::{Context, EventNames};

/// How many records of each kind are examined after a lost disk.
const EXAMINED_MAX: usize = 1_000;

/// A reference to the [`Declaration`] of any kind.
pub type RecordKind = &'static dyn Declared;
/// One event as a line of the journal.
pub type Sentence<E> = fn(&RecordEntry<E>, &Context<'_>, &EventNames) -> BilingualText;

type Table = RecordTable<RocksDisk>;
type Lookup<'a, T> = BoxFuture<'a, Result<T, RecordError>>;

/// What a node needs to know about a kind beyond its rules `R`, which give its name and say when a
/// record is open. It has no defaults, so that no part can be forgotten.
pub struct Declaration<R: RecordState> {
    /// Whether the table keeps a list of the open ones. Each new fact then folds its whole record.
    pub lists_open: bool,
    pub sentence: Sentence<R::Event>,
    pub searched: Searched,
    pub after_lost_disk: AfterLostDisk<R>,
}

/// What becomes of a record when a site's journal is fetched back and its end may be missing.
pub enum AfterLostDisk<R> {
    /// The record stands as it was fetched, unless its feature ends it in a way of its own.
    Stands,
    /// The lost node may have gone on with it, so a person has to confirm how it stands. It is
    /// looked for among the open records, or among the listed ones if the kind lists no open ones.
    Confirm {
        /// Whether the record still matters at this time.
        lasts: fn(&R, WallMs) -> bool,
        /// Whether it is this site's business at this time.
        concerns: fn(&R, &SiteId, WallMs) -> bool,
    },
}

/// A [`Declaration`] without the type of its records, so that all kinds fit into one list.
pub trait Declared: Sync {
    fn name(&self) -> &'static str;

    fn has_event(&self, name: &str) -> bool;

    fn open_test(&self) -> Option<OpenTest>;

    fn searched(&self) -> &Searched;

    /// Returns `None` for an event that only a later version knows.
    fn line(&self, fact: &Fact, about: &Context<'_>, names: &EventNames) -> Option<BilingualText>;

    /// The records that a person has to confirm if `site` has lost its disk.
    fn to_confirm<'a>(
        &'a self,
        table: &'a Table,
        site: &'a SiteId,
        now: WallMs,
    ) -> Lookup<'a, Vec<RecordId>>;

    /// Whether a record that was in doubt no longer needs a confirmation.
    fn has_lapsed<'a>(&'a self, table: &'a Table, id: RecordId, now: WallMs) -> Lookup<'a, bool>;
}

impl<R: RecordState + Send + 'static> Declared for Declaration<R> {
    fn name(&self) -> &'static str {
        R::KIND
    }

    fn has_event(&self, name: &str) -> bool {
        // Serde checks the tag before it misses any field.
        let read = serde_json::from_value::<R::Event>(serde_json::json!({ "what": name }));
        !read.is_err_and(|error| error.to_string().starts_with("unknown variant"))
    }

    fn open_test(&self) -> Option<OpenTest> {
        self.lists_open.then(open_test::<R>)
    }

    fn searched(&self) -> &Searched {
        &self.searched
    }

    fn line(&self, fact: &Fact, about: &Context<'_>, names: &EventNames) -> Option<BilingualText> {
        RecordEntry::read::<R>(fact).map(|entry| (self.sentence)(&entry, about, names))
    }

    fn to_confirm<'a>(
        &'a self,
        table: &'a Table,
        site: &'a SiteId,
        now: WallMs,
    ) -> Lookup<'a, Vec<RecordId>> {
        Box::pin(async move {
            let AfterLostDisk::Confirm { lasts, concerns } = self.after_lost_disk else {
                return Ok(Vec::new());
            };
            let mut all = Vec::new();
            if self.lists_open {
                all = table.open::<R>(None, EXAMINED_MAX).await?;
            } else {
                for (_, id) in table.listed::<R>(WallMs(u64::MAX), EXAMINED_MAX).await? {
                    all.push((id, table.get::<R>(id).await?));
                }
            }
            all.retain(|(_, one)| lasts(one, now) && concerns(one, site, now));
            Ok(all.into_iter().map(|(id, _)| id).collect())
        })
    }

    fn has_lapsed<'a>(&'a self, table: &'a Table, id: RecordId, now: WallMs) -> Lookup<'a, bool> {
        Box::pin(async move {
            let AfterLostDisk::Confirm { lasts, .. } = self.after_lost_disk else {
                return Ok(false);
            };
            let record = table.get::<R>(id).await?;
            Ok(!lasts(&record, now))
        })
    }
}
