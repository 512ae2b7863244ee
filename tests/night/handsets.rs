//! Two telephones as others make them, baresip at R3 and PJSIP at the region, in a call
//! across the ground while things fall. What they recorded is the judge; Weir's word is
//! not asked for.

use anyhow::{Context, Result};
use weir_tests::hearing::{Tone, tone};
use weir_tests::phones::{Answers, Baresip, Codec, Conduct, Pjsua, Wave};

use crate::basin::{R3, RC};
use crate::heard::GAP_MS;
use crate::stage::{Night, PATIENCE};
use crate::stories::Told;

const NUMBERS: (&str, &str) = ("5192", "2192");
const HZ: f64 = 440.0;
/// The first packets of a call come before both ends have settled.
const SETTLES_S: f64 = 1.0;
/// The end of a call, in which the tone is still heard.
const LAST_S: f64 = 2.0;

/// A baresip and a PJSIP telephone in a call between two sites.
pub(crate) struct Handsets {
    caller: Baresip,
    callee: Pjsua,
}

/// What was heard of the tone, and whether it was there until somebody hung up.
fn heard(wave: &Wave) -> (Tone, bool) {
    let until = wave.seconds() - 0.3;
    let last = tone(wave.part(until - LAST_S, until), wave.rate, HZ);
    (tone(wave.part(SETTLES_S, until), wave.rate, HZ), last.seconds > 0.0)
}

impl Handsets {
    /// They talk when this returns.
    pub(crate) async fn talk(night: &Night) -> Result<Self> {
        let (folder, account) = (night.folder(NUMBERS.0), night.account(NUMBERS.0)?);
        let mut caller = night.wan.at(R3.node)?.block_on(async || {
            let mut phone = Baresip::start(&folder, &account, Answers::ByHand, Codec::Pcma).await?;
            phone.registered(PATIENCE).await?;
            Ok(phone)
        })?;
        let (folder, account) = (night.folder(NUMBERS.1), night.account(NUMBERS.1)?);
        let callee = night.wan.at(RC.node)?.block_on(async || {
            let conduct = Conduct::answers(&["PCMA/8000/1"], Some(200));
            let phone = Pjsua::start(&folder, &account, &conduct).await?;
            phone.registered(PATIENCE).await?;
            Ok(phone)
        })?;
        caller.dial(NUMBERS.1)?;
        caller.talks(PATIENCE).await?;
        callee.sound_is("active", 1, PATIENCE).await?;
        Ok(Self { caller, callee })
    }

    /// Ends the call and judges what either heard of it.
    pub(crate) async fn hang_up(mut self, told: &Told<'_>) -> Result<()> {
        self.caller.hang_up()?;
        self.callee.over(PATIENCE).await?;
        let own = self.caller.heard()?;
        let own = own.first().context("baresip recorded nothing")?;
        let there = self.callee.heard().await?;
        for (who, wave) in [("baresip at R3", own), ("PJSIP at RC", &there)] {
            let (heard, last) = heard(wave);
            let all_s = wave.seconds() - 0.3 - SETTLES_S;
            let figure = format!(
                "{:.1} of {all_s:.1} s of the tone, until the end: {last}, ratio {:.3}",
                heard.seconds, heard.ratio
            );
            let well = last && heard.ratio >= 0.95;
            told.judge(well, &format!("{who} heard its call to the end"), figure);
            let gap = heard.longest_gap_ms;
            let figure = format!("longest gap {gap} ms (asked {GAP_MS}), {} breaks", heard.breaks);
            let whole = gap <= GAP_MS && heard.seconds >= all_s * 0.97;
            told.timing(whole, &format!("{who} heard it without a gap"), figure);
        }
        Ok(())
    }
}
