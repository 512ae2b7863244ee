//! People who use another telephone than their own: whoever signs in there calls by his own
//! number and rights, and his calls ring there as well. It refuses whoever does not know the
//! number's code, and makes a telephone wait where codes are guessed.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use weir_core::login_throttle::FailureTable;
use weir_core::password::{Password, Passwords};
use weir_core::sites::Sites;
use weir_media::call::Declined;
use weir_model::both;
use weir_model::id::Extension;

use super::number_settings::{NumberSettings, NumberSettingsTable};

const CODE_DIGITS: std::ops::RangeInclusive<usize> = 4..=12;
/// Wrong codes of one telephone that cost nothing, and how long it waits at most after more.
const FREE_TRIES_MAX: u32 = 3;
const WAIT_MAX: Duration = Duration::from_secs(15 * 60);

/// In Chinese and English.
type Words = (String, String);

/// Clones share the same state.
#[derive(Clone)]
pub(crate) struct HotDesking {
    settings: NumberSettingsTable,
    passwords: Passwords,
    sites: Sites,
    tries: Arc<Mutex<FailureTable<Extension>>>,
}

fn declined(code: u16, reason: &str) -> Declined {
    Declined { code, reason: reason.into() }
}

impl HotDesking {
    pub(crate) fn new(settings: NumberSettingsTable, passwords: Passwords, sites: Sites) -> Self {
        let tries = Arc::new(Mutex::new(FailureTable::new(FREE_TRIES_MAX, WAIT_MAX)));
        Self { settings, passwords, sites, tries }
    }

    async fn change(
        &self,
        number: &Extension,
        change: impl FnOnce(&mut NumberSettings),
    ) -> Result<(), Declined> {
        let mut settings = self.settings.of(number.as_str());
        change(&mut settings);
        let kept = self.settings.set(&self.sites, number, settings).await;
        kept.map_err(|error| declined(480, &error.to_string()))
    }

    /// Whoever has the number uses `telephone` from now on, and nobody else does.
    pub(crate) async fn sign_in(
        &self,
        telephone: &Extension,
        number: &str,
        code: String,
    ) -> Result<Words, Declined> {
        let now = Instant::now();
        {
            let mut tries = self.tries.lock().unwrap_or_else(PoisonError::into_inner);
            if !tries.wait(telephone, now).is_zero() {
                let words =
                    both!("错误次数过多，请稍后再试", "too many wrong codes; try again later");
                return Err(declined(403, words));
            }
            // Until it has proved right.
            tries.wrong(telephone, now);
        }
        let known = self.settings.of(number).sign_in;
        let checked = self.passwords.check(Password::new(code), known).await;
        let is_right = checked.map_err(|error| declined(503, &error.to_string()))?;
        let number: Option<Extension> = number.parse().ok().filter(|_| is_right);
        let Some(number) = number else {
            return Err(declined(
                403,
                both!(
                    "分机号或登录码不对；登录码在自己的话机上拨 *10* 设置",
                    "number or code is wrong; the code is set with *10* at one's own telephone"
                ),
            ));
        };
        // Wrong ones before it still count: somebody may guess at others with one code of his own.
        self.tries.lock().unwrap_or_else(PoisonError::into_inner).take_back(telephone, now);
        self.leave(telephone).await?;
        let desk = (number != *telephone).then(|| telephone.clone());
        self.change(&number, |settings| settings.signed_in_at = desk).await?;
        Ok((
            format!("电话 {number} 已在本机登录。"),
            format!("Telephone {number} is signed in here."),
        ))
    }

    /// Nobody uses the telephone but its own people, and they use no other one.
    pub(crate) async fn sign_out(&self, telephone: &Extension) -> Result<Words, Declined> {
        self.leave(telephone).await?;
        if self.settings.of(telephone.as_str()).signed_in_at.is_some() {
            self.change(telephone, |settings| settings.signed_in_at = None).await?;
        }
        Ok(("已退出登录。".into(), "You are signed out.".into()))
    }

    async fn leave(&self, telephone: &Extension) -> Result<(), Declined> {
        while let Some(user) = self.settings.user_of(telephone.as_str()) {
            self.change(&user, |settings| settings.signed_in_at = None).await?;
        }
        Ok(())
    }

    pub(crate) async fn set_code(
        &self,
        number: &Extension,
        code: Option<String>,
    ) -> Result<Words, Declined> {
        let is_odd = |code: &String| !CODE_DIGITS.contains(&code.len());
        if code.as_ref().is_some_and(is_odd) {
            let words = both!("登录码应为 4 至 12 位数字", "a code has 4 to 12 digits");
            return Err(declined(484, words));
        }
        let sign_in = match code {
            Some(code) => {
                let hashed = self.passwords.hash(Password::new(code)).await;
                Some(hashed.map_err(|error| declined(503, &error.to_string()))?)
            }
            None => None,
        };
        let words = match &sign_in {
            Some(_) => ("登录码已设置。", "The code for signing in is set."),
            None => ("登录码已删除。", "The code for signing in is removed."),
        };
        self.change(number, |settings| settings.sign_in = sign_in).await?;
        Ok((words.0.into(), words.1.into()))
    }
}
