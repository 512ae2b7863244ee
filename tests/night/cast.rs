//! The people of the night: who is on duty and who dispatches, started once for all
//! stories, and calls that last while things fall.

use anyhow::{Context, Result};
use weir_tests::people::{Dials, Does, People, Way};

use crate::basin::{
    DISPATCHERS, DUTY, ELSEWHERE, LOCAL, OVER_DISH, R1, R3, R5, RC, STANDING, Site, Speaker,
    TRUNK_R1, TRUNK_R3, TRUNK_R5,
};
use crate::heard::{all_hear, each_other, made};
use crate::stage::{Night, PATIENCE};

/// Two who talk, and both their telephones.
pub(crate) struct Pair {
    pub(crate) speakers: [Speaker; 2],
    pub(crate) caller: People,
    pub(crate) callee: Option<People>,
}

impl Pair {
    pub(crate) fn people(&self) -> Vec<&People> {
        self.callee.iter().chain([&self.caller]).collect()
    }
}

/// The people on duty and the dispatchers, started once for all stories of the night.
pub(crate) struct Cast {
    pub(crate) r3: People,
    pub(crate) rc: People,
    /// The village heads, at their mobiles, as R5 reaches them and as R1 does.
    pub(crate) r5: People,
    pub(crate) r1: Option<People>,
}

/// Their tones and everybody else's.
fn tones() -> Vec<u32> {
    DUTY.iter().chain(&DISPATCHERS).map(|one| one.2).collect()
}

impl Cast {
    pub(crate) async fn gather(night: &Night) -> Result<Self> {
        // The plan's call, a conference's, and one more after a repeat.
        let first_after_ms = if night.quick { 500 } else { 1_500 };
        let (keys, way) = ("1".to_owned(), Way::Rfc4733);
        let presses = Does::Presses { keys, way, after_ms: None, first_after_ms };
        let mut duty = Vec::new();
        for (_, number, hz) in DUTY {
            let mute = night.breaks("no-key") && number == DUTY[0].1;
            let stays = Does::Answers { after_ms: 300, stays_ms: None };
            let person = night.person(number, &[if mute { stays } else { presses.clone() }])?;
            duty.push(person.with_lines(4).speaking(hz));
        }
        // Their mobiles ring beside their desks, and stay in their pockets: whichever
        // is answered first is the one that is in the conference.
        let trunk = night.trunk(TRUNK_R3, &[Does::NeverAnswers {}])?;
        let r3 = night.gather(&R3, "duty", &duty, &[trunk], &tones()).await?;
        let mut dispatchers = Vec::new();
        for (_, number, hz) in DISPATCHERS {
            let deaf = night.breaks("absent-member") && number == DISPATCHERS[1].1;
            let does = if deaf { Does::NeverAnswers {} } else { presses.clone() };
            let person = night.person(number, &[does])?;
            dispatchers.push(person.with_lines(2).speaking(hz));
        }
        let rc = night.gather(&RC, "dispatch", &dispatchers, &[], &tones()).await?;
        let heads = async |site: Site, number: &str| {
            let away = night.breaks("absent-heads");
            let does = if away { Does::NeverAnswers {} } else { presses.clone() };
            let trunk = night.trunk(number, &[does])?;
            night.gather(&site, "heads", &[], &[trunk], &[]).await
        };
        let r5 = heads(R5, TRUNK_R5).await?;
        let r1 = if night.quick { None } else { Some(heads(R1, TRUNK_R1).await?) };
        Ok(Self { r3, rc, r5, r1 })
    }
}

/// One calls the other and they talk until the night is over.
pub(crate) async fn talk(
    night: &Night,
    name: &str,
    speakers: [Speaker; 2],
    from: Site,
    to: Site,
) -> Result<Pair> {
    let [(_, caller, caller_hz), (_, callee, callee_hz)] = speakers;
    let answers = Does::Answers { after_ms: 200, stays_ms: None };
    let dials = Dials::to(callee);
    let called = night.person(callee, &[answers])?.speaking(callee_hz);
    let calls = night.person(caller, &[])?.speaking(caller_hz).dialling(dials);
    let tones = [caller_hz, callee_hz];
    let callee_there = if from == to {
        None
    } else {
        Some(
            night
                .gather(&to, &format!("{name}-called"), std::slice::from_ref(&called), &[], &tones)
                .await?,
        )
    };
    let people = if from == to { vec![called, calls] } else { vec![calls] };
    let caller_there = night.gather(&from, &format!("{name}-calls"), &people, &[], &tones).await?;
    let pair = Pair { speakers, caller: caller_there, callee: callee_there };
    made(&pair.caller, caller, "is answered", PATIENCE, |call| call.answered_ms.is_some()).await?;
    all_hear(&pair.people(), "both hear each other", PATIENCE, &each_other(&speakers)).await?;
    Ok(pair)
}

/// Two at R5 begin to talk.
pub(crate) async fn local_call(night: &Night, name: &str) -> Result<Pair> {
    talk(night, name, LOCAL, R5, R5).await
}

/// Two at R1, where nothing falls, begin to talk.
pub(crate) async fn call_elsewhere(night: &Night, name: &str) -> Result<Pair> {
    talk(night, name, ELSEWHERE, R1, R1).await
}

/// Somebody at a centre and R5 begin to talk over the satellite.
pub(crate) async fn call_over_the_dish(night: &Night, name: &str, at: &Site) -> Result<Pair> {
    let speakers = OVER_DISH.iter().find(|(site, _)| site == at).context("nobody there")?.1;
    talk(night, name, speakers, *at, R5).await
}

/// The region and R3 begin to talk.
pub(crate) async fn call_on_the_ground(night: &Night, name: &str) -> Result<Pair> {
    talk(night, name, STANDING, RC, R3).await
}
