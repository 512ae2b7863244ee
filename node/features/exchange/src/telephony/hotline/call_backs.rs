//! Callers who have hung up and kept their place. What is owed stands in the journal, so it
//! outlives the node; in his turn the agent is rung first, and the caller is dialled once.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::time::{Instant, sleep, timeout};
use weir_consensus::site::RecordError;
use weir_core::numbers::name_of;
use weir_core::records::{RecordChange, Records};
use weir_media::queue::{RingOutcome, Ticket};
use weir_model::bilingual::halves;
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{ConversationId, RecordId, WallMs};
use weir_model::journal::About;
use weir_model::record::RecordState;
use weir_model::{both, text};

use super::offering::CallerDisplay;
use super::{Hotline, OwnTicket, now_ms};
use crate::records::queue_calls::{OwedCallBack, QueueEvent, QueueRecord};

/// Most open call-backs that are read, across all sites whose journals are kept here.
const OWED_MAX: usize = 2_000;
/// Most call-backs that this site may owe.
pub(crate) const CALL_BACKS_MAX: usize = 500;
const LOOK_INTERVAL: Duration = Duration::from_millis(500);
/// After a day nobody expects it any more.
const OWED_TIMEOUT_MS: u64 = 24 * 3_600_000;
/// So long other agents are tried when one may not dial the number, or nobody may just now.
const REFUSED_TIMEOUT: Duration = Duration::from_secs(600);
/// For a call that is dialled to show.
const DIAL_TIMEOUT: Duration = Duration::from_secs(2);
const ANSWER_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Before a journal that has failed is tried again.
const RETRY_DELAY: Duration = Duration::from_secs(30);

impl Hotline {
    /// `None`: that cannot be read now.
    pub(crate) async fn owed(&self) -> Option<Vec<(RecordId, OwedCallBack)>> {
        let open = self.records.open_to_act_on::<QueueRecord>(OWED_MAX).await.ok()?;
        let owed = open.into_iter().filter_map(|(id, record)| Some((id, record.owed()?)));
        Some(owed.filter(|(_, owed)| owed.site == self.sites.own).collect())
    }

    /// The node that this one replaces may have made them, so a person decides.
    pub async fn give_up_inherited_call_backs(&self, began: WallMs) -> Result<(), RecordError> {
        let table = self.records.table()?;
        for (id, record) in table.open::<QueueRecord>(None, OWED_MAX).await? {
            let Some(owed) = record.owed().filter(|owed| owed.site == self.sites.own) else {
                continue;
            };
            if table.is_inherited((QueueRecord::KIND, id), began).await? {
                let why = both!(
                    "本站更换过磁盘，不确定是否已回呼",
                    "the site's disk was replaced, and it is unknown whether the call was made"
                );
                self.ask_for_call_by_hand(&owed, why).await;
                let dropped = RecordChange::<QueueRecord>::new(id, QueueEvent::CallBackDropped);
                self.records.write(dropped).await?;
            }
        }
        Ok(())
    }

    /// Whether the call of a call back is answered.
    async fn is_reached(&self, conversation: ConversationId) -> bool {
        let began = Instant::now();
        loop {
            let calls = self.exchange.calls_in(conversation);
            if calls.iter().any(|call| call.by.is_some()) {
                return true;
            }
            // The exchange ends whatever rings too long.
            if calls.is_empty() && began.elapsed() > DIAL_TIMEOUT {
                return false;
            }
            sleep(ANSWER_POLL_INTERVAL).await;
        }
    }

    async fn ask_for_call_by_hand(&self, owed: &OwedCallBack, why: &str) {
        let (OwedCallBack { number, queue, .. }, alarm) = (owed, Records::new_alarm_id());
        let (zh, en) = halves(why);
        let text = BilingualText {
            zh: format!("队列 {queue} 未能回呼 {number}，请人工回电：{zh}"),
            en: format!("queue {queue} has not reached {number}; call back by hand: {en}"),
        };
        self.records.raise(alarm, "call_back_failed", text).await;
        self.records.clear(alarm).await;
    }
}

pub(crate) async fn follow(hotline: Arc<Hotline>) {
    let (mut running, mut ids) = (FuturesUnordered::new(), BTreeSet::new());
    let mut wakeup = hotline.records.wakeup(&hotline.sites, LOOK_INTERVAL);
    let mut seen = None;
    loop {
        tokio::select! {
            Some(id) = running.next() => {
                ids.remove(&id);
                seen = None;
                wakeup.again();
            }
            () = wakeup.wait() => {
                let table = hotline.records.table().ok().filter(|_| hotline.sites.has_devices());
                let changes = table.map(|table| table.changes());
                let now = changes.map(|all| all.borrow().get(QueueRecord::KIND).copied());
                if std::mem::replace(&mut seen, now) == now || now.is_none() {
                    continue;
                }
                let Some(owed) = hotline.owed().await else {
                    seen = None;
                    wakeup.again();
                    continue;
                };
                for (id, owed) in owed {
                    if ids.len() < CALL_BACKS_MAX && ids.insert(id) {
                        let hotline = &hotline;
                        running.push(async move {
                            make(hotline, id, owed).await;
                            id
                        });
                    }
                }
                hotline.look().has_call_backs = true;
            }
        }
    }
}

/// Returns when it is made or dropped, or is no longer this node's.
async fn make(hotline: &Arc<Hotline>, id: RecordId, owed: OwedCallBack) {
    let OwedCallBack { queue, arrived_ms, skill, .. } = owed.clone();
    let ticket = Ticket { queue, arrived_ms, skill, is_local_only: false, is_call_back: true };
    let mut ticket = hotline.enter(ticket, true);
    let mut first_refused = None;
    let why = loop {
        if !hotline.sites.has_devices() {
            return;
        }
        let is_late = now_ms().saturating_sub(arrived_ms) > OWED_TIMEOUT_MS;
        let Some(ticket) = ticket.as_mut().filter(|_| !is_late) else {
            break Some(text!("一直没有坐席", "no agent was there for it").to_string());
        };
        // He may still be hearing that he will be called.
        let is_on_the_line = hotline.exchange.is_busy(&owed.number);
        ticket.set_suspended(is_on_the_line);
        if is_on_the_line {
            sleep(LOOK_INTERVAL).await;
            continue;
        }
        let advice = timeout(LOOK_INTERVAL * 10, ticket.next_advice()).await;
        let Some(agent) = advice.ok().and_then(|advice| advice.agent) else { continue };
        // The node that served before may have made it, and said so only now.
        if hotline.records.get::<QueueRecord>(id).await.is_ok_and(|one| !one.is_open()) {
            return;
        }
        match offer(ticket, id, &owed, agent).await {
            Ok(true) => break None,
            Err(why)
                if first_refused.get_or_insert_with(Instant::now).elapsed() > REFUSED_TIMEOUT =>
            {
                break Some(why);
            }
            Ok(false) | Err(_) => ticket.fail_offer(),
        }
    };
    drop(ticket);
    let Some(why) = why else {
        if !hotline.is_reached(ConversationId(id.0)).await {
            hotline.ask_for_call_by_hand(&owed, both!("对方忙或未接", "busy, or no answer")).await;
        }
        return;
    };
    let dropped = RecordChange::<QueueRecord>::new(id, QueueEvent::CallBackDropped);
    if !hotline.records.write_or_log(dropped).await {
        return sleep(RETRY_DELAY).await;
    }
    hotline.ask_for_call_by_hand(&owed, &why).await;
}

/// Whether the caller was dialled. The error says why he cannot be.
async fn offer(
    ticket: &OwnTicket,
    id: RecordId,
    owed: &OwedCallBack,
    agent: String,
) -> Result<bool, String> {
    let (hotline, conversation) = (&ticket.hotline, ConversationId(id.0));
    let known = name_of(&hotline.directory(), &owed.number);
    let name =
        format!("回呼 {known} {}", owed.typed).split_whitespace().collect::<Vec<_>>().join(" ");
    let caller =
        CallerDisplay { from: owed.number.clone(), name, line: owed.line.clone(), conversation };
    let Some((mut claimed, order)) = ticket.claim(&agent, &caller).await else { return Ok(false) };
    let rung = hotline.exchange.offer_call_back(order, owed.queue.clone()).await;
    let rung = rung.map_err(|declined| declined.reason)?;
    let permit = match rung {
        Ok(permit) => permit,
        Err(outcome) => {
            claimed.outcome = outcome;
            return Ok(false);
        }
    };
    let made = RecordChange::<QueueRecord>::new(id, QueueEvent::CalledBack { agent });
    let made = RecordChange { about: Some(About::Conversation(conversation)), ..made };
    if !hotline.records.write_for_site(made, &hotline.sites).await {
        drop((permit, claimed));
        ticket.set_suspended(true);
        sleep(RETRY_DELAY).await;
        return Ok(false);
    }
    claimed.outcome = RingOutcome::Answered;
    permit.dial();
    Ok(true)
}
