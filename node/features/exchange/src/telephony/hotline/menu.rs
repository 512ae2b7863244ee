//! A caller goes through a menu. Whoever presses nothing, or only wrong keys, is asked twice and
//! then led on as the step says, so that a rotary telephone reaches a person too.

use std::time::Duration;

use weir_core::clock_and_random;
use weir_media::ivr::IvrEvent;
use weir_model::directory::{Menu, MenuStep, MenuTarget};

use super::caller::{HotlineCaller, NOBODY, say};

/// Most steps that one call takes in a menu, which may contain loops.
const STEPS_MAX: usize = 100;
const ASKED_MAX: usize = 2;
const KEY_TIMEOUT: Duration = Duration::from_secs(5);
/// Many end with `#` also when they have typed all digits.
const CLOSING_KEY_TIMEOUT: Duration = Duration::from_millis(1_500);
const TYPED_BYTES_MAX: usize = 48;
const WRONG_KEY: &str = "没有这个选项。There is no such choice.";

struct HungUp;

/// `None`: no key was pressed.
fn key_of(event: IvrEvent) -> Result<Option<char>, HungUp> {
    match event {
        IvrEvent::Key(key) => Ok(Some(key)),
        IvrEvent::Finished | IvrEvent::Silence => Ok(None),
        IvrEvent::HungUp => Err(HungUp),
    }
}

impl HotlineCaller {
    /// Returns the number that he goes to.
    pub(crate) async fn go_through(&mut self, menu: &Menu) -> Option<String> {
        self.session.set_music(None);
        let (mut at, mut typed_ahead) = (0, None);
        for _ in 0..STEPS_MAX {
            let step = menu.steps.get(at)?;
            let (directory, now) = (self.call.hotline.directory(), clock_and_random::wall());
            let target = match directory.is_open(step.calendar.as_deref(), now) {
                true => self.take_step(step, &mut typed_ahead).await.ok()?,
                false => step.closed.as_deref(),
            };
            match menu.follow(at, target) {
                MenuTarget::Step(next) => at = next,
                MenuTarget::Number(number) => return Some(number.to_owned()),
                MenuTarget::Readings => {
                    self.call.hotline.readings.continue_from_menu(&mut self.session).await;
                    return None;
                }
                MenuTarget::HangUp => return None,
            }
        }
        self.say_last(NOBODY).await;
        None
    }

    /// Returns its target. `typed_ahead`: a key that was pressed during an earlier step, by
    /// somebody who knows the menu.
    async fn take_step<'s>(
        &mut self,
        step: &'s MenuStep,
        typed_ahead: &mut Option<char>,
    ) -> Result<Option<&'s str>, HungUp> {
        self.progress.skill = step.skill.clone().or(self.progress.skill.take());
        if step.keys.is_empty() && step.collect == 0 {
            *typed_ahead = self.prompt(step).await?;
            return Ok(step.then.as_deref());
        }
        for _ in 0..ASKED_MAX {
            let mut key = typed_ahead.take();
            if key.is_none() {
                key = self.prompt(step).await?;
            }
            if key.is_none() {
                key = key_of(self.session.key(KEY_TIMEOUT).await)?;
            }
            let Some(key) = key else { continue };
            if step.collect > 0 {
                *typed_ahead = self.collect(key, step.collect as usize).await?;
                break;
            }
            if let Some(target) = step.keys.get(&key.to_string()) {
                return Ok(Some(target));
            }
            *typed_ahead = key_of(say(&self.call.hotline, &mut self.session, WRONG_KEY).await)?;
        }
        Ok(step.then.as_deref())
    }

    async fn prompt(&mut self, step: &MenuStep) -> Result<Option<char>, HungUp> {
        let hotline = &self.call.hotline;
        if let Some(audio) = &step.play {
            let agreed = hotline.sites.agreed.borrow().state.clone();
            let sound = self.session.wait_for(hotline.sounds.audio(&agreed, audio)).await;
            if let Some(sound) = sound.ok_or(HungUp)?
                && let Some(key) = key_of(self.session.play(&sound).await)?
            {
                return Ok(Some(key));
            }
        }
        match &step.say {
            Some(text) => key_of(say(hotline, &mut self.session, text).await),
            None => Ok(None),
        }
    }

    /// Until `#`, a pause, or the last digit. Returns a key that is meant for the next step.
    async fn collect(&mut self, first: char, digits_max: usize) -> Result<Option<char>, HungUp> {
        let (mut digits, mut key, mut next) = (String::new(), Some(first), None);
        while let Some(pressed) = key.filter(|key| *key != '#') {
            digits.extend(Some(pressed).filter(char::is_ascii_digit));
            if digits.len() >= digits_max {
                next = key_of(self.session.key(CLOSING_KEY_TIMEOUT).await)?;
                break;
            }
            key = key_of(self.session.key(KEY_TIMEOUT).await)?;
        }
        self.progress.typed = format!("{} {digits}", self.progress.typed).trim().to_owned();
        self.progress.typed.truncate(TYPED_BYTES_MAX);
        Ok(next.filter(|key| *key != '#'))
    }
}
