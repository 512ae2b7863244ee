//! What people have set for the numbers of this site: where their calls go, and whether they want
//! any. It is known at the site's own nodes, so that it can be changed while the site is cut off.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use clap::ValueEnum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_core::clock_and_random;
use weir_core::files::sealed::SettingContent;
use weir_core::site_table::{self, SiteEntries, SiteEntry, SiteTable};
use weir_core::sites::Sites;
use weir_media::call;
use weir_model::cluster::Phc;
use weir_model::directory::{AgentChoice, ForwardWhen, StarCode};
use weir_model::id::{Extension, Hash, WallMs};
use weir_model::{both, text};

use super::owners::{NumberOwner, OwnedEntry};
use super::parts::TelephonyParts;
use super::stored_recording::StoredRecording;

/// How long a telephone rings in vain before its calls go on, where nothing is said.
const NO_ANSWER_TIMEOUT_S: u32 = 20;
/// Its telephones ring for a minute, and are given up then.
const NO_ANSWER_TIMEOUTS: std::ops::RangeInclusive<u32> = 5..=50;
/// How long a console rings alone before its person's mobile rings too.
const MOBILE_DELAY: Duration = Duration::from_secs(10);
/// Longest number that calls go to.
const NUMBER_BYTES_MAX: usize = 32;
/// The site's nodes compare what they have so often: one may have been off.
const COMPARE_INTERVAL: Duration = Duration::from_secs(300);

/// Whether callers who reach nobody may leave a message.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ValueEnum, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum VoicemailMode {
    On,
    /// They may, and the person is told by a text message.
    Sms,
    /// Also what only a later version knows.
    #[default]
    #[serde(other)]
    Off,
}

/// The settings of one number. A number without an entry has the defaults.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct NumberSettings {
    pub(crate) always: Option<String>,
    pub busy: Option<String>,
    pub(crate) no_answer: Option<String>,
    pub(crate) no_answer_s: u32,
    pub(crate) do_not_disturb: bool,
    pub voicemail: VoicemailMode,
    /// Its person wanted text messages when voicemail was on last.
    wants_sms: bool,
    /// What callers hear before they leave a message, where its person has spoken that himself.
    pub greeting: Option<StoredRecording>,
    /// The telephone that its person uses beside his own.
    pub(crate) signed_in_at: Option<Extension>,
    /// The code that he signs in with.
    pub sign_in: Option<Phc>,
    /// Whether it takes callers of queues.
    pub(crate) agent: AgentChoice,
    /// Whether its person's mobile rings when his console is on and he does not answer.
    pub(crate) mobile_rings: bool,
    owner: Option<NumberOwner>,
    set_ms: WallMs,
}

impl Default for NumberSettings {
    fn default() -> Self {
        Self {
            always: None,
            busy: None,
            no_answer: None,
            no_answer_s: NO_ANSWER_TIMEOUT_S,
            do_not_disturb: false,
            voicemail: VoicemailMode::Off,
            wants_sms: false,
            greeting: None,
            signed_in_at: None,
            sign_in: None,
            agent: AgentChoice::SignedOut,
            mobile_rings: true,
            owner: None,
            set_ms: WallMs(0),
        }
    }
}

/// What the nodes of a site tell each other: JSON, so that a later version may say more.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct NumberSettingsMessage {
    known: String,
}

weir_model::stored! {
    NumberSettingsMessage, 77, 1 << 20, "settings of numbers";
}

impl From<SiteEntries<NumberSettings>> for NumberSettingsMessage {
    fn from(known: SiteEntries<NumberSettings>) -> Self {
        Self { known: serde_json::to_string(&known).unwrap_or_default() }
    }
}

impl From<NumberSettingsMessage> for SiteEntries<NumberSettings> {
    fn from(message: NumberSettingsMessage) -> Self {
        site_table::read(&message.known)
    }
}

impl SiteEntry for NumberSettings {
    type Key = Extension;
    type Message = NumberSettingsMessage;
    const FILE: &'static str = "number-settings.json";

    fn set_ms(&self) -> WallMs {
        self.set_ms
    }

    fn voice(&self) -> Option<Hash> {
        self.greeting.map(|greeting| greeting.file)
    }
}

impl OwnedEntry for NumberSettings {
    fn owner<'a>(&'a self, key: &'a Extension) -> Option<(&'a Extension, Option<&'a NumberOwner>)> {
        Some((key, self.owner.as_ref()))
    }

    fn owned_by(&self, owner: NumberOwner) -> Self {
        Self { owner: Some(owner), set_ms: self.set_ms.plus_ms(1), ..self.clone() }
    }

    fn ended(&self) -> Self {
        Self { set_ms: self.set_ms.plus_ms(1), ..Self::default() }
    }
}

impl NumberSettings {
    pub(crate) fn forward(&mut self, when: ForwardWhen, to: Option<String>) {
        match when {
            ForwardWhen::Always => self.always = to,
            ForwardWhen::Busy => self.busy = to,
            ForwardWhen::NoAnswer => self.no_answer = to,
        }
    }

    /// As somebody wants them from now on.
    pub(crate) fn with(self, new: &TelephoneSettings) -> Self {
        let TelephoneSettings { always, busy, no_answer, .. } = new.clone();
        let (no_answer_s, do_not_disturb) = (new.no_answer_s, new.do_not_disturb);
        let settings = Self { always, busy, no_answer, no_answer_s, do_not_disturb, ..self };
        Self { mobile_rings: new.mobile_rings, ..settings }.with_voicemail(new.voicemail)
    }

    fn with_voicemail(self, voicemail: VoicemailMode) -> Self {
        let wants_sms = match voicemail {
            VoicemailMode::Sms => true,
            VoicemailMode::On => false,
            VoicemailMode::Off => self.wants_sms,
        };
        Self { voicemail, wants_sms, ..self }
    }

    /// On again as it was.
    pub(crate) fn turn_voicemail(self, on: bool) -> Self {
        let mode = match (on, self.wants_sms) {
            (true, true) => VoicemailMode::Sms,
            (true, false) => VoicemailMode::On,
            (false, _) => VoicemailMode::Off,
        };
        self.with_voicemail(mode)
    }

    /// `None`: the mobile is not rung. A number that is named for no answer goes before it.
    pub(crate) fn mobile_delay(&self) -> Option<Duration> {
        (self.mobile_rings && self.no_answer.is_none()).then_some(MOBILE_DELAY)
    }

    /// Whether calls go otherwise than to a number for which nothing is set.
    pub(crate) fn redirects_calls(&self) -> bool {
        let set = TelephoneSettings { no_answer_s: NO_ANSWER_TIMEOUT_S, ..self.into() };
        set != TelephoneSettings::default()
    }

    fn for_calls(&self, number: &str) -> call::NumberSettings {
        let after = Duration::from_secs(self.no_answer_s.into());
        let takes_messages = self.voicemail != VoicemailMode::Off;
        let mailbox = takes_messages.then(|| StarCode::mailbox_of(number));
        call::NumberSettings {
            always: self.always.clone(),
            busy: self.busy.clone().or_else(|| mailbox.clone()),
            no_answer: self.no_answer.clone().or(mailbox).map(|to| (to, after)),
            do_not_disturb: self.do_not_disturb,
            mobile: None,
            used_by: None,
        }
    }
}

/// Why settings were not kept; nothing has changed.
#[derive(Debug, thiserror::Error)]
pub enum NumberSettingsError {
    #[error("{}", text!(
        "{what} 不能作为转移目标，请填写电话号码",
        "calls cannot be forwarded to {what}; name a telephone number",
        what = .0
    ))]
    NoNumber(String),
    #[error("{}", text!(
        "{extension} 不能转移到自身",
        "{extension} cannot be forwarded to itself",
        extension = .0
    ))]
    ToItself(Extension),
    #[error("{}", text!(
        "无应答时长应为 {min} 到 {max} 秒",
        "it may ring for {min} to {max} seconds before calls go on",
        min = NO_ANSWER_TIMEOUTS.start(),
        max = NO_ANSWER_TIMEOUTS.end()
    ))]
    Patience,
    #[error("{}", text!(
        "无法写入 {path}：{error}；请检查磁盘",
        "cannot write {path}: {error}; see to the disk",
        path = .0.display(),
        error = .1
    ))]
    File(PathBuf, std::io::Error),
}

fn check(number: &Extension, settings: &NumberSettings) -> Result<(), NumberSettingsError> {
    let NumberSettings { always, busy, no_answer, no_answer_s, .. } = settings;
    for to in [always, busy, no_answer].into_iter().flatten() {
        let digits = to.strip_prefix('+').unwrap_or(to);
        let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
        if !is_number || to.len() > NUMBER_BYTES_MAX {
            return Err(NumberSettingsError::NoNumber(to.clone()));
        }
        if to == number.as_str() {
            return Err(NumberSettingsError::ToItself(number.clone()));
        }
    }
    if NO_ANSWER_TIMEOUTS.contains(no_answer_s) {
        Ok(())
    } else {
        Err(NumberSettingsError::Patience)
    }
}

pub type NumberSettingsChanges = watch::Receiver<Arc<SiteEntries<NumberSettings>>>;

/// Clones share the same state.
#[derive(Clone)]
pub struct NumberSettingsTable {
    pub table: SiteTable<NumberSettings>,
    /// Numbers that had no entry when they were first set since the start. On a new disk their
    /// earlier settings may yet come back from a copy.
    begun_blank: Arc<Mutex<BTreeMap<Extension, ChangedFields>>>,
}

/// The fields of an entry that people have changed, as JSON, `set_ms` among them.
#[derive(Default)]
struct ChangedFields(serde_json::Map<String, serde_json::Value>);

impl ChangedFields {
    fn note(&mut self, before: &NumberSettings, after: &NumberSettings) {
        let [before, after] =
            [before, after].map(|one| serde_json::to_value(one).unwrap_or_default());
        let fields = after.as_object().into_iter().flatten();
        let changed = fields.filter(|(name, value)| before.get(name.as_str()) != Some(*value));
        self.0.extend(changed.map(|(name, value)| (name.clone(), value.clone())));
    }

    /// `copy` with these changes. `None`: `current` is no longer what they led to.
    fn over(self, copy: &NumberSettings, current: &NumberSettings) -> Option<NumberSettings> {
        let mut fields = serde_json::to_value(copy).ok()?;
        fields.as_object_mut()?.extend(self.0);
        let merged: NumberSettings = serde_json::from_value(fields).ok()?;
        let set_ms = current.set_ms.max(copy.set_ms).plus_ms(1);
        (merged.set_ms == current.set_ms).then_some(NumberSettings { set_ms, ..merged })
    }
}

impl NumberSettingsTable {
    pub fn start(given: &TelephonyParts<'_>) -> Self {
        let remedy = both!("请重新设置呼叫转移", "set forwarding again where it is needed");
        let table = SiteTable::open(&given.config.data, remedy);
        let settings = Self { table, begun_blank: Arc::default() };
        let (sites, stop) = (given.sites.clone(), given.stop.clone());
        given.tasks.spawn(settings.clone().follow(sites, stop));
        settings
    }

    pub fn of(&self, number: &str) -> NumberSettings {
        self.table.entries().get(number).cloned().unwrap_or_default()
    }

    /// As calls ask for them.
    pub(crate) fn for_calls(&self) -> call::SettingsOf {
        let settings = self.clone();
        Arc::new(move |number| {
            let used_by = settings.user_of(number).map(|one| one.to_string());
            call::NumberSettings { used_by, ..settings.of(number).for_calls(number) }
        })
    }

    /// What callers of mailboxes hear, where people have spoken that themselves.
    pub(crate) fn greetings(&self) -> Vec<(WallMs, StoredRecording)> {
        self.table.entries().values().filter_map(|one| Some((one.set_ms, one.greeting?))).collect()
    }

    fn begun_blank(&self) -> MutexGuard<'_, BTreeMap<Extension, ChangedFields>> {
        self.begun_blank.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Merges copies from another site. Where a number was set before its copy came, the fields
    /// that were changed win, and the others come back.
    pub async fn take_back(&self, copies: &[SettingContent]) -> std::io::Result<()> {
        let mut copies = site_table::copied::<NumberSettings>(copies);
        for (number, copy) in &mut copies {
            let (changed, current) = (self.begun_blank().remove(number), self.of(number.as_str()));
            // A later copy comes from the partner, which has seen these changes.
            let changed = changed.filter(|_| copy.set_ms < current.set_ms);
            if let Some(merged) = changed.and_then(|changed| changed.over(copy, &current)) {
                *copy = merged;
            }
        }
        self.table.merge(copies).await
    }

    /// Whether all that was set is known: a greeting that is missing here may be wanted.
    pub(crate) fn is_whole(&self) -> bool {
        self.table.is_whole()
    }

    pub fn subscribe(&self) -> NumberSettingsChanges {
        self.table.subscribe()
    }

    /// Telephones at which others have signed in, each with the number of who uses it.
    pub(crate) fn hot_desk_users(&self) -> Vec<(Extension, Extension)> {
        let entries = self.table.entries();
        let desks: BTreeSet<&Extension> =
            entries.values().filter_map(|one| one.signed_in_at.as_ref()).collect();
        let used = desks.into_iter();
        used.filter_map(|desk| Some((desk.clone(), self.user_of(desk.as_str())?))).collect()
    }

    /// Who has signed in at a telephone last.
    pub(crate) fn user_of(&self, telephone: &str) -> Option<Extension> {
        let entries = self.table.entries();
        let here = entries.iter().filter(|(_, one)| {
            one.signed_in_at.as_ref().is_some_and(|desk| desk.as_str() == telephone)
        });
        here.max_by_key(|(_, one)| one.set_ms).map(|(number, _)| number.clone())
    }

    /// The site's other nodes are told at once, and ask by themselves if they were off.
    pub async fn set(
        &self,
        sites: &Sites,
        number: &Extension,
        settings: NumberSettings,
    ) -> Result<(), NumberSettingsError> {
        check(number, &settings)?;
        // A clock that was set back must not undo what somebody sets now.
        let before = self.of(number.as_str());
        let set_ms = clock_and_random::wall().max(before.set_ms.plus_ms(1));
        let owner = NumberOwner::of(&sites.agreed.borrow().state.directory, number);
        let settings = NumberSettings { set_ms, owner: before.owner.clone().or(owner), ..settings };
        if before.set_ms == WallMs(0) {
            self.begun_blank().insert(number.clone(), ChangedFields::default());
        }
        self.begun_blank().entry(number.clone()).and_modify(|one| one.note(&before, &settings));
        let kept = self.table.merge([(number.clone(), settings)].into());
        let file = || self.table.file().to_owned();
        kept.await.map_err(|error| NumberSettingsError::File(file(), error))?;
        let (table, sites) = (self.table.clone(), sites.clone());
        let tasks = sites.tasks.clone();
        tasks.spawn(async move { drop(table.compare(&sites).await) });
        Ok(())
    }

    async fn follow(self, sites: Sites, stop: CancellationToken) {
        loop {
            if !sites.others_here().is_empty() {
                let compared = stop.run_until_cancelled(self.table.compare(&sites)).await;
                drop(compared);
            }
            if stop.run_until_cancelled(sleep(COMPARE_INTERVAL)).await.is_none() {
                return;
            }
        }
    }
}

/// Where calls to a number go instead, and whether it wants any. Absent: nowhere.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct TelephoneSettings {
    /// All calls go to this number.
    pub(crate) always: Option<String>,
    pub(crate) busy: Option<String>,
    pub(crate) no_answer: Option<String>,
    /// It rings for so long before `no_answer` is called.
    #[schemars(range(min = 5, max = 50))]
    pub(crate) no_answer_s: u32,
    /// Calls to the number itself do not ring; emergencies, plans and the duty room do.
    pub(crate) do_not_disturb: bool,
    /// Whether callers who reach nobody may leave a message.
    pub(crate) voicemail: VoicemailMode,
    /// Whether its person's mobile rings too when his console has rung for ten seconds.
    pub(crate) mobile_rings: bool,
}

impl Default for TelephoneSettings {
    fn default() -> Self {
        (&NumberSettings::default()).into()
    }
}

impl From<&NumberSettings> for TelephoneSettings {
    fn from(settings: &NumberSettings) -> Self {
        Self {
            always: settings.always.clone(),
            busy: settings.busy.clone(),
            no_answer: settings.no_answer.clone(),
            no_answer_s: settings.no_answer_s,
            do_not_disturb: settings.do_not_disturb,
            voicemail: settings.voicemail,
            mobile_rings: settings.mobile_rings,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_read_as_they_were_written() {
        use weir_model::codec;
        record_samples::check(
            "number-settings",
            codec::encode::<NumberSettingsMessage>,
            codec::decode,
        );
        record_samples::check_json::<NumberSettings>("number-settings-entry");
    }

    #[test]
    fn only_another_number_can_be_forwarded_to() {
        let number: Extension = "5101".parse().unwrap();
        let to = |to: &str| {
            let settings = NumberSettings { busy: Some(to.into()), ..NumberSettings::default() };
            check(&number, &settings).map_err(|error| error.to_string())
        };
        assert!(to("5102").is_ok() && to("+8613900000000").is_ok());
        for wrong in ["5101", "", "+", "*57", "home", &"1".repeat(33)] {
            assert!(to(wrong).is_err(), "{wrong}");
        }
        let impatient = NumberSettings { no_answer_s: 0, ..NumberSettings::default() };
        assert!(check(&number, &impatient).is_err());
    }

    #[test]
    fn what_is_set_on_a_new_disk_wins_over_its_copy_and_the_rest_comes_back() {
        let (blank, to) = (NumberSettings::default(), |number: &str| Some(number.to_owned()));
        let copy = NumberSettings {
            always: to("5102"),
            busy: to("5103"),
            set_ms: WallMs(5),
            ..blank.clone()
        };
        let current = NumberSettings { busy: to("5104"), set_ms: WallMs(9), ..blank.clone() };
        let merged = |now: &NumberSettings| {
            let mut changed = ChangedFields::default();
            changed.note(&blank, &current);
            changed.over(&copy, now).map(|one| (one.always, one.busy, one.set_ms))
        };
        assert_eq!(merged(&current), Some((to("5102"), to("5104"), WallMs(10))));
        assert_eq!(merged(&NumberSettings { set_ms: WallMs(12), ..blank.clone() }), None);
    }

    #[test]
    fn what_a_later_version_says_more_is_passed_over() {
        let known = r#"{"5101": {"always": "5102", "voicemail": "5103", "set_ms": 5}}"#.to_owned();
        let read: SiteEntries<NumberSettings> = NumberSettingsMessage { known }.into();
        let settings = read.get("5101").unwrap();
        assert_eq!(settings.voicemail, VoicemailMode::Off);
        assert_eq!(settings.always.as_deref(), Some("5102"));
        assert_eq!(settings.no_answer_s, NO_ANSWER_TIMEOUT_S);
    }
}
