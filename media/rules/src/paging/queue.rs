//! Which page may begin, and which call may be placed. The higher priority
//! never waits for a lower one, neither for a zone, nor for a device that two
//! zones share, nor for room.

use std::cmp::Reverse;

use weir_model::id::ZoneId;
use weir_model::journal::{EffectKey, EffectResult};

use super::failure::{self, SpeakerFailure};
use super::lines::LineHolder;
use super::order::{Loudspeaker, Page, PagingOutput, Rank};
use super::run::{self, Run};
use super::{CALLS_MAX, PAGES_MAX, Paging, PagingContext, WaitingPage};

impl Paging {
    pub(super) fn ordered(&mut self, context: &mut PagingContext, page: Page) {
        if self.knows(&page.key) {
            return;
        }
        let page = run::without_doubles(page);
        let proof = run::nothing(&page);
        let refused = if context.now_ms > page.window_ends_ms {
            Some(EffectResult::NotBegun)
        } else if page.speakers.is_empty() {
            Some(EffectResult::Failed { why: failure::no_speakers() })
        } else if !self.make_room(context, &page) {
            Some(EffectResult::Failed { why: failure::queue_full(PAGES_MAX) })
        } else {
            None
        };
        match refused {
            Some(result) => self.report(context, page.key, result, proof),
            None => self.waiting.push(WaitingPage { page, ordered_ms: context.now_ms }),
        }
    }

    pub(super) fn stop_page(&mut self, context: &mut PagingContext, key: &EffectKey) {
        if let Some(at) = self.waiting.iter().position(|one| one.page.key == *key) {
            let page = self.waiting.remove(at).page;
            let proof = run::nothing(&page);
            self.report(context, page.key, EffectResult::Ceased, proof);
        }
        self.stop(context, key, EffectResult::Ceased);
    }

    /// When all places are taken, the least of all gives way, if it is less.
    fn make_room(&mut self, context: &mut PagingContext, page: &Page) -> bool {
        if self.running.len() + self.waiting.len() < PAGES_MAX {
            return true;
        }
        let lower = |rank: Rank| rank < page.rank();
        // The newest of the lowest.
        let waiting = self.waiting.iter().enumerate().rev();
        let least = waiting.min_by_key(|(_, one)| one.page.rank());
        if let Some(at) = least.filter(|(_, one)| lower(one.page.rank())).map(|(at, _)| at) {
            let given_up = self.waiting.remove(at).page;
            let proof = run::nothing(&given_up);
            let result = EffectResult::Failed { why: failure::queue_full(PAGES_MAX) };
            self.report(context, given_up.key, result, proof);
            return true;
        }
        let own = self.runs_in(&page.zone).filter(|run| lower(run.page.rank()));
        let victim = own.map(|run| run.page.key.clone()).or_else(|| self.least_below(page.rank()));
        let found = victim.is_some();
        if let Some(victim) = victim {
            self.pre_empt(context, &victim);
        }
        found
    }

    fn runs_in(&self, zone: &ZoneId) -> Option<&Run> {
        self.running.values().find(|run| run.page.zone == *zone && run.holds_zone())
    }

    /// The lowest running page below this rank, the newest of several.
    fn least_below(&self, rank: Rank) -> Option<EffectKey> {
        let lower = self.running.values().filter(|run| run.page.rank() < rank);
        let least = lower.min_by_key(|run| (run.page.rank(), Reverse(run.timing.begun_ms)));
        least.map(|run| run.page.key.clone())
    }

    fn pre_empt(&mut self, context: &mut PagingContext, victim: &EffectKey) {
        self.stop(context, victim, EffectResult::Failed { why: failure::pre_empted() });
    }

    /// Lets pages begin where their zone is free or held by a lower one, and
    /// gives up those whose window has passed.
    pub(super) fn admit(&mut self, context: &mut PagingContext) {
        let late: Vec<Page> = self
            .waiting
            .extract_if(.., |one| context.now_ms > one.page.window_ends_ms)
            .map(|one| one.page)
            .collect();
        for page in late {
            let proof = run::nothing(&page);
            self.report(context, page.key, EffectResult::NotBegun, proof);
        }
        // The highest first; of equals, the one that came first.
        self.waiting.sort_by_key(|one| (Reverse(one.page.rank()), one.ordered_ms));
        let mut at = 0;
        while let Some(one) = self.waiting.get(at) {
            let page = &one.page;
            match self.runs_in(&page.zone).map(|run| (&run.page.key, run.page.rank())) {
                // What is said now is of no use later.
                Some((_, rank)) if rank >= page.rank() && page.is_live => {
                    let page = self.waiting.remove(at).page;
                    let (result, proof) =
                        (EffectResult::Failed { why: failure::zone_busy() }, run::nothing(&page));
                    self.report(context, page.key, result, proof);
                }
                Some((_, rank)) if rank >= page.rank() => at += 1,
                Some((key, _)) => {
                    let victim = key.clone();
                    self.pre_empt(context, &victim);
                }
                None => {
                    let WaitingPage { page, ordered_ms } = self.waiting.remove(at);
                    let run = Run::begin(page, ordered_ms, context.now_ms);
                    self.running.insert(run.page.key.clone(), run);
                }
            }
        }
    }

    /// Calls every loudspeaker whose time has come, the highest page first.
    pub(super) fn place_calls(&mut self, context: &mut PagingContext) {
        let mut pages: Vec<_> = self.running.values().collect();
        pages.sort_by_key(|run| (Reverse(run.page.rank()), run.timing.begun_ms));
        let keys: Vec<EffectKey> = pages.into_iter().map(|run| run.page.key.clone()).collect();
        for key in keys {
            // A page before this one may have ended it.
            let Some(run) = self.running.get(&key) else { continue };
            let due = run.speakers.iter().filter(|speaker| speaker.is_due(context.now_ms));
            let due: Vec<Loudspeaker> = due.map(|speaker| speaker.who.clone()).collect();
            let rank = run.page.rank();
            for speaker in due {
                self.start_call(context, &key, rank, &speaker);
            }
        }
    }

    fn start_call(
        &mut self,
        context: &mut PagingContext,
        key: &EffectKey,
        rank: Rank,
        who: &Loudspeaker,
    ) {
        match self.line_of(&who.number) {
            // It is called as soon as its line is free.
            Some(LineHolder::Ending) => {}
            Some(LineHolder::By(other, call)) => {
                let theirs = self.running.get(&other).map(|run| run.page.rank());
                if theirs.is_some_and(|theirs| theirs >= rank) {
                    self.fail(context, key, who, SpeakerFailure::Preempted);
                } else {
                    self.fail(context, &other, who, SpeakerFailure::Preempted);
                    self.hang_up(context, call);
                }
            }
            None if who.dial_up_ms.is_some() && self.waits_to_dial_above(rank) => {}
            None if self.lines.len() < CALLS_MAX => {
                let call = self.lines.take(&who.number, key);
                let run = self.running.get_mut(key);
                let one = run.and_then(|run| run.speakers.iter_mut().find(|one| one.who == *who));
                if let Some(one) = one {
                    one.called(context.now_ms, call);
                }
                context.out.push(PagingOutput::Call {
                    call,
                    key: key.clone(),
                    speaker: who.clone(),
                });
            }
            // Room is on its way.
            None if self.lines.any_ending() => {}
            None => {
                if let Some(victim) = self.least_below(rank) {
                    self.pre_empt(context, &victim);
                }
            }
        }
    }

    /// Whether a higher page is about to try an outside line again, which must then be free.
    fn waits_to_dial_above(&self, rank: Rank) -> bool {
        let higher = self.running.values().filter(|run| run.page.rank() > rank);
        let mut dialled = higher.flat_map(|run| &run.speakers).filter(|one| one.is_dialled());
        dialled.any(|one| !one.is_over() && one.call().is_none())
    }

    /// The outside lines may all be taken: the lowest page below this rank gives one up.
    pub(super) fn free_outside_line(&mut self, context: &mut PagingContext, rank: Rank) {
        let lower = self.running.values().filter(|run| run.page.rank() < rank);
        let calls = lower.flat_map(|run| {
            let dialled = run.speakers.iter().filter(|one| one.is_dialled());
            dialled.filter_map(move |one| Some((run, one, one.call()?)))
        });
        let Some((run, one, call)) = calls.min_by_key(|(run, ..)| run.page.rank()) else { return };
        let (key, who) = (run.page.key.clone(), one.who.clone());
        self.fail(context, &key, &who, SpeakerFailure::Preempted);
        self.hang_up(context, call);
    }

    fn fail(
        &mut self,
        context: &PagingContext,
        key: &EffectKey,
        who: &Loudspeaker,
        why: SpeakerFailure,
    ) {
        let Some(run) = self.running.get_mut(key) else { return };
        let timing = run.timing;
        let one = run.speakers.iter_mut().find(|one| one.who.number == who.number);
        if let Some(one) = one {
            one.fail(context.now_ms, why, &timing.of(who));
        }
    }
}
