//! Delivery reports for the SMS that this site has sent: asks the provider for them, or takes those
//! that it posts, and writes them down. Without a report a message stays *sent*.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::records::alarms::NewAlarm;
use weir_core::records::{RecordChange, Records};
use weir_core::state::Core;
use weir_dispatch::alarm::AlarmCause;
use weir_model::directory::MessageChannel;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{RecordId, WallMs};
use weir_model::text;
use weir_outlets::{SmsReceipt, SmsReport};
use weir_rules::message::{
    DeliveryReport, DeliveryState, DeliveryStatus, MessageEvent, OutgoingMessage,
};

use super::courier::{NOT_SENT, not_sent_key};
use super::report_listener::ReportListener;
use super::{MESSAGES_OPEN_MAX, Messages, NAMED_MAX, NewMessage, is_reminder, wording};
use crate::outlets::site::SiteOutlets;
use crate::sms::{Gateway, ID_SEPARATOR, request_stamp};

const REPORTS_AWAITED_MAX: usize = 10_000;
const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// Carriers try a telephone that is switched off for up to 72 hours.
const REPORT_TIMEOUT_MS: u64 = 73 * 3_600_000;
/// Between two questions about one message lies half its age, within these bounds.
const PULL_INTERVAL_MIN_MS: u64 = 3_000;
const PULL_INTERVAL_MAX_MS: u64 = 1_800_000;
const PULLS_PER_LOOK_MAX: usize = 8;
/// A report may come before the answer to its message is written down.
const EARLY_REPORT_TIMEOUT: Duration = Duration::from_secs(120);
/// Failures that are reported together make one alarm.
const GATHER_DELAY: Duration = Duration::from_secs(5);
/// Every second question is about so much earlier: a message may have left before midnight.
const MIDNIGHT_WINDOW_MS: u64 = 60_000;

#[derive(Debug, Clone)]
pub(crate) struct AwaitedReport {
    message: RecordId,
    nth: usize,
    to: String,
    sent: WallMs,
    pulled: WallMs,
    pulls: u64,
    delivered_parts: BTreeSet<u8>,
    is_delivered: bool,
    /// The ids of all numbered SMS that the addressee was sent.
    receipt: String,
}

/// By the provider's id.
pub(crate) type AwaitedReports = BTreeMap<String, AwaitedReport>;

impl AwaitedReport {
    fn is_due(&self, now: WallMs) -> bool {
        let interval = self.pulled.since(self.sent) / 2;
        now < self.pulled
            || now.since(self.pulled) >= interval.clamp(PULL_INTERVAL_MIN_MS, PULL_INTERVAL_MAX_MS)
    }
}

fn await_receipt(
    all: &mut AwaitedReports,
    receipt: &str,
    (message, nth): (RecordId, usize),
    to: &str,
    sent: WallMs,
) {
    for id in receipt.split(ID_SEPARATOR).filter(|id| !id.is_empty()) {
        all.entry(id.to_owned()).or_insert_with(|| AwaitedReport {
            message,
            nth,
            to: to.to_owned(),
            sent,
            pulled: sent,
            pulls: 0,
            delivered_parts: BTreeSet::new(),
            is_delivered: false,
            receipt: receipt.to_owned(),
        });
        if all.len() > REPORTS_AWAITED_MAX
            && let Some((oldest, _)) = all.iter().min_by_key(|(_, one)| one.sent)
        {
            let oldest = oldest.clone();
            all.remove(&oldest);
        }
    }
}

/// `None`: the reports on further parts, or on further numbered SMS, are missing.
fn verdict(all: &mut AwaitedReports, report: &SmsReport) -> Option<DeliveryReport> {
    if !report.is_delivered {
        return Some(DeliveryReport::Undelivered);
    }
    let one = all.get_mut(&report.id)?;
    one.delivered_parts.insert(report.part);
    one.is_delivered = one.delivered_parts.len() >= usize::from(report.parts);
    let mut ids = all.get(&report.id)?.receipt.split(ID_SEPARATOR);
    ids.all(|id| all.get(id).is_some_and(|one| one.is_delivered))
        .then_some(DeliveryReport::Delivered)
}

impl Messages {
    fn await_report(&self, receipt: &str, addressee: (RecordId, usize), to: &str, sent: WallMs) {
        self.awaited.send_modify(|all| await_receipt(all, receipt, addressee, to, sent));
    }

    fn takes_reports(&self) -> bool {
        self.sites.agreed.borrow().state.level() >= THIRD_LEVEL
    }

    /// Writes down the ids that the provider has given for these addressees.
    pub(crate) async fn note_receipts(
        &self,
        id: RecordId,
        message: &OutgoingMessage,
        mut receipts: Vec<(usize, String)>,
    ) -> Result<(), RecordError> {
        receipts.retain(|(_, receipt)| !receipt.is_empty());
        if receipts.is_empty() || !self.takes_reports() {
            return Ok(());
        }
        for (nth, receipt) in &receipts {
            let to = message.addressees.get(nth).map_or("", |one| &one.address);
            self.await_report(receipt, (id, *nth), to, clock_and_random::wall());
        }
        let (addressees, texts) = receipts.into_iter().unzip();
        let change = RecordChange::new(id, MessageEvent::Receipted { addressees });
        self.write(RecordChange { texts, ..change }).await
    }

    /// A plan's SMS that a provider has taken becomes a message, on which its report is written.
    pub async fn note_sent_by_plan(
        &self,
        id: RecordId,
        new: NewMessage,
        receipt: SmsReceipt,
    ) -> Result<(), RecordError> {
        if !self.takes_reports() {
            return Ok(());
        }
        let status = DeliveryStatus {
            revision: 1,
            state: DeliveryState::Sent,
            holder: self.sites.own.clone(),
            tries: 1,
            passed: Vec::new(),
            fallback: None,
        };
        let names = new.addressees.iter().map(|one| one.label().to_owned());
        let texts = [receipt.remark.to_owned()].into_iter().chain(names).collect();
        // First, so that the message is never seen as waiting and sent again.
        let sent = RecordChange::new(id, MessageEvent::Progressed { addressees: vec![0], status });
        let sent = sent.to(self.directory().chain_of_command(&self.sites.own));
        self.write(RecordChange { texts, ..sent }).await?;
        self.compose(id, new).await?;
        self.note_receipts(id, &self.get(id).await?, vec![(0, receipt.id)]).await
    }

    /// After a start or a takeover.
    async fn await_reports_on_record(&self) -> Result<(), RecordError> {
        let (table, now) = (self.records.table()?, clock_and_random::wall());
        let listed = table.listed::<OutgoingMessage>(WallMs(u64::MAX), MESSAGES_OPEN_MAX).await?;
        for (_, id) in listed.into_iter().filter(|(at, _)| now.since(*at) < REPORT_TIMEOUT_MS) {
            let message = self.get(id).await?;
            for (nth, addressee, progress) in message.deliveries() {
                if let Some(receipt) = message.receipts.get(&nth).filter(|one| !one.is_empty())
                    && progress.status.holder == self.sites.own
                    && message.report(nth).is_none()
                {
                    self.await_report(receipt, (id, nth), &addressee.address, progress.at);
                }
            }
        }
        Ok(())
    }

    async fn note_report(
        &self,
        id: RecordId,
        report: DeliveryReport,
        code: &str,
        addressees: Vec<usize>,
    ) -> Result<(), RecordError> {
        let message = self.get(id).await?;
        let Some(composed) = message.composed() else { return Ok(()) };
        let named = addressees.iter().filter_map(|nth| message.addressees.get(nth));
        let names: Vec<&str> = named.map(|one| one.label()).collect();
        let reason = match report {
            DeliveryReport::Delivered => String::new(),
            DeliveryReport::Undelivered => text!(
                "运营商回执：未送达（{code}）",
                "the carrier reports it as not delivered: {code}"
            )
            .to_string(),
        };
        // Before the report: after a crash between the two, a report is asked for again.
        if let Some(text) = wording::not_sent(composed, &names)
            && report == DeliveryReport::Undelivered
            && !is_reminder(id)
        {
            let (key, told) = (not_sent_key(id), composed.terms.route.clone());
            let cause = AlarmCause { key, told, ..Default::default() };
            let new = NewAlarm { kind: NOT_SENT, text, cause };
            self.records.raise_with(Records::new_alarm_id(), new, &self.directory()).await;
        }
        let shown = names.iter().take(NAMED_MAX).map(|name| (*name).to_owned());
        let texts = [reason].into_iter().chain(shown).collect();
        let is_of_plan = composed.terms.is_of_plan;
        let event = MessageEvent::Reported { addressees, report, is_of_plan };
        let change = RecordChange::new(id, event).to(composed.terms.route.clone());
        self.write(RecordChange { texts, ..change }).await?;
        if report == DeliveryReport::Undelivered {
            self.count_failures(MessageChannel::Sms, names.len());
        }
        Ok(())
    }
}

struct ReportCollector {
    messages: Messages,
    outlets: SiteOutlets,
    posted: mpsc::Receiver<SmsReport>,
    /// Not yet written down, each with the time when it came.
    held: Vec<(Instant, SmsReport)>,
}

impl ReportCollector {
    async fn run(mut self) {
        self.messages.caught_up().await;
        let (mut has_read, mut changes) = (false, self.outlets.table.subscribe());
        loop {
            // The interval paces the questions to the provider, and gathers posted reports.
            sleep(LOOK_INTERVAL).await;
            let Some(gateway) = self.outlets.sms().filter(|one| one.provider().is_some()) else {
                has_read = false;
                let _never_closed = changes.changed().await;
                continue;
            };
            has_read = self.messages.sites.has_devices()
                && (has_read || self.messages.await_reports_on_record().await.is_ok());
            if has_read {
                self.pull(&gateway).await;
                if let Err(error) = self.write_down().await {
                    tracing::debug!(%error, "a delivery report was not written");
                }
            }
        }
    }

    async fn pull(&mut self, gateway: &Gateway) {
        let (now, mut due) = (clock_and_random::wall(), Vec::new());
        let provider = gateway.provider().filter(|one| one.kind.is_pulled());
        self.messages.awaited.send_modify(|all| {
            all.retain(|_, one| now.since(one.sent) < REPORT_TIMEOUT_MS);
            let mut all: Vec<_> =
                all.iter_mut().filter(|(_, one)| !one.is_delivered && one.is_due(now)).collect();
            all.sort_by_key(|(_, one)| (one.pulls, one.pulled));
            for (id, one) in all.into_iter().take(PULLS_PER_LOOK_MAX) {
                let sent_ms = one.sent.0.saturating_sub(one.pulls % 2 * MIDNIGHT_WINDOW_MS);
                (one.pulled, one.pulls) = (now, one.pulls + 1);
                due.push((one.to.clone(), id.clone(), sent_ms));
            }
        });
        let Some(provider) = provider else { return };
        let asked = due.iter().map(|(to, id, at)| provider.pull(to, id, *at, request_stamp()));
        for answer in join_all(asked).await {
            gateway.note_reports_refusal(answer.as_ref().err().cloned());
            self.held.extend(answer.ok().flatten().map(|report| (Instant::now(), report)));
        }
    }

    async fn write_down(&mut self) -> Result<(), RecordError> {
        self.held.retain(|(came, _)| came.elapsed() < EARLY_REPORT_TIMEOUT);
        while self.held.len() < REPORTS_AWAITED_MAX
            && let Ok(report) = self.posted.try_recv()
        {
            self.held.push((Instant::now(), report));
        }
        let mut groups = BTreeMap::<_, BTreeMap<usize, String>>::new();
        self.messages.awaited.send_modify(|all| {
            // The oldest come first, and take the later failures of their message along.
            let (mut gathered, mut judged) = (BTreeSet::new(), BTreeSet::new());
            for (came, report) in &self.held {
                let Some(one) = all.get(&report.id).cloned() else { continue };
                if !report.is_delivered && came.elapsed() >= GATHER_DELAY {
                    gathered.insert(one.message);
                }
                if (report.is_delivered || gathered.contains(&one.message))
                    && let Some(verdict) = verdict(all, report)
                    && judged.insert((one.message, one.nth, verdict))
                {
                    let group = groups.entry((one.message, verdict, report.code.clone()));
                    group.or_default().insert(one.nth, one.receipt);
                }
            }
        });
        for ((id, report, code), group) in groups {
            self.messages.note_report(id, report, &code, group.keys().copied().collect()).await?;
            let ids = group.values().flat_map(|receipt| receipt.split(ID_SEPARATOR));
            self.messages.awaited.send_modify(|all| ids.for_each(|id| _ = all.remove(id)));
        }
        Ok(())
    }
}

/// Starts to collect reports, for as long as a provider sends the node's SMS.
pub fn start(
    core: &Arc<Core>,
    messages: Messages,
    outlets: SiteOutlets,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) {
    let kind = outlets.sms().and_then(|gateway| Some(gateway.provider()?.kind));
    let (posted, taken) = mpsc::channel(REPORTS_AWAITED_MAX);
    let collector = ReportCollector { messages, outlets, posted: taken, held: Vec::new() };
    tasks.spawn(stop.clone().run_until_cancelled_owned(collector.run()));
    if let Some(config) = core.config.sms.as_ref().and_then(|sms| sms.reports.as_ref())
        && let Some(kind) = kind
        && let Ok(secret) = config.secret()
    {
        let listener = ReportListener { address: config.listen, secret, kind, posted };
        let listens = listener.run(core.clone(), tasks.clone(), stop.clone());
        tasks.spawn(stop.clone().run_until_cancelled_owned(listens));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbered_sms_are_delivered_only_when_all_of_them_are() {
        for (is_delivered, expected) in
            [(true, DeliveryReport::Delivered), (false, DeliveryReport::Undelivered)]
        {
            let mut all = AwaitedReports::new();
            await_receipt(&mut all, "a b", (RecordId::default(), 0), "13900000001", WallMs(0));
            let mut report = |id: &str, part, is_delivered| {
                let (id, code) = (id.to_owned(), String::new());
                verdict(&mut all, &SmsReport { id, is_delivered, code, part, parts: 2 })
            };
            for (id, part) in [("a", 1), ("a", 2), ("a", 2), ("b", 2)] {
                assert_eq!(report(id, part, true), None);
            }
            assert_eq!(report("b", 1, is_delivered), Some(expected));
        }
    }
}
