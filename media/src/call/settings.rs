//! What people have set for their numbers, and what those hear who wait, as calls ask for it.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;

use crate::audio::Music;

/// Where calls to a number go instead, and whether its person wants any.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NumberSettings {
    /// It does not ring at all.
    pub always: Option<String>,
    /// All its telephones are busy, or refuse, or want no calls.
    pub busy: Option<String>,
    /// It rings in vain for so long, or no telephone of it can be reached.
    pub no_answer: Option<(String, Duration)>,
    /// Its person's mobile, which rings beside it after so long.
    pub mobile: Option<(String, Duration)>,
    pub do_not_disturb: bool,
    /// Who has signed in at this telephone, by his number.
    pub used_by: Option<String>,
}

/// Asked at each call to the number.
pub type SettingsOf = Arc<dyn Fn(&str) -> NumberSettings + Send + Sync>;

/// Speaks a sentence to whoever has this number. `None`: the telephone only shows it.
pub type RefusalPrompts =
    Arc<dyn Fn(&str, String) -> BoxFuture<'static, Option<Music>> + Send + Sync>;

/// What is played to whoever waits; `None`: there is nothing.
pub type WaitingMusic = Arc<dyn Fn() -> BoxFuture<'static, Option<Music>> + Send + Sync>;
