//! The steps of a gate order, from its review to its report. A step that comes twice is taken once.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use weir_core::local_time::site_time;
use weir_http::decision::Shared;
use weir_http::input::limited;
use weir_http::problem::{Problem, conflict};
use weir_model::id::{RecordId, SiteId, WallMs};
use weir_rules::gate_order::{
    GateOrder, GateOrderEvent, OrderChannel, OrderFigures, OrderRefusal, OrderStep, OrderWording,
};

use super::answer::GateOrderAnswer;
use super::request::{OrderStepRequest, not_read_back};
use super::{OrderAsker, bare, changed_meanwhile, lock_writes, unknown};

/// People downstream count on the time that an order names.
const EARLY_MAX_MS: u64 = 600_000;
const NOTE_CHARS_MAX: usize = 500;

impl OrderAsker<'_> {
    /// The one that was asked for, or else the year's next.
    async fn number(&self, asked: String, from: &SiteId) -> Result<String, Problem> {
        let all = self.recent().await?;
        let signed = all.iter().filter(|(_, order)| order.signed().is_some());
        let used: Vec<_> =
            signed.filter_map(|(_, order)| Some(bare(&order.wording()?.texts.number))).collect();
        if !asked.is_empty() {
            return (!used.contains(&bare(&asked))).then(|| asked.clone()).ok_or_else(|| {
                conflict(format!(
                    "文号 {asked} 已用过，请改用其他文号 / the number {asked} is taken; give \
                         another"
                ))
            });
        }
        let name = || {
            format!(
                "{}调",
                self.directory.sites.get(from).map_or(from.as_str(), |site| &site.name_zh)
            )
        };
        let prefix = self.directory.order_policy(from).prefix.unwrap_or_else(name);
        let year = site_time(&self.directory, from, self.now, "%Y");
        let (head, recovery) = (format!("{prefix}〔{year}〕"), self.core.records.recovery());
        let words = bare(&head);
        let serials = used.iter().filter_map(|number| {
            number.strip_prefix(words.as_slice())?.first()?.parse::<u32>().ok()
        });
        let last = serials.fold(recovery.record.last_serial(year.parse().unwrap_or(0)), u32::max);
        let suffix = recovery.number_suffix(self.core.sites.me).map(|suffix| format!("-{suffix}"));
        Ok(format!("{head}{}号{}", u64::from(last) + 1, suffix.unwrap_or_default()))
    }

    async fn sign(
        &self,
        id: RecordId,
        order: &GateOrder,
        wording: OrderWording,
    ) -> Result<(), Problem> {
        let (OrderWording { mut terms, mut texts, .. }, (drafted, reviewed)) =
            (wording, order.authors().ok_or_else(unknown)?);
        self.check_replacement(&terms, self.person()?).await?;
        if std::mem::take(&mut terms.is_immediate) {
            terms.execute_at = self.now;
        }
        texts.number = match self.number(texts.number, &terms.from).await {
            // A spoken order cannot be changed, and may have been given a number that is taken.
            Err(_) if order.spoken().is_some() => self.number(String::new(), &terms.from).await?,
            number => number?,
        };
        self.write(id, GateOrderEvent::Signed { terms, drafted, reviewed }, texts.written()).await
    }

    async fn signed_for(
        &self,
        order: &GateOrder,
        to: &SiteId,
        request: &OrderStepRequest,
    ) -> Result<(GateOrderEvent, String), Problem> {
        let (channel, receiver) = (request.channel, limited("receiver", &request.receiver, 0, 60)?);
        if channel == OrderChannel::Telephone && !request.is_read_back {
            return Err(not_read_back());
        }
        // Or whoever sends an order could sign for it, and nobody at the gate would know of it.
        if self.core.config.site != *to && (channel == OrderChannel::Console || receiver.is_empty())
        {
            return Err(Problem::bad_request(
                "在执行站点之外登记签收，须写明接令人和下达方式（电话、传真或短信） / away from the site that carries it out, name \
                 who took it and how: telephone, fax or message",
            ));
        }
        let (recording, of_withdrawal) =
            (self.recording(request.recording.as_deref()).await?, order.awaits_withdrawal());
        if of_withdrawal != request.of_withdrawal {
            return Err(conflict(match of_withdrawal {
                true => {
                    "该调度令刚被作废，请查看后签收作废通知 / this order has been withdrawn; look at it, and sign \
                     for the withdrawal"
                }
                false => {
                    "该调度令未被作废，请查看后签收 / this order is not withdrawn; look at it, and sign for the \
                     order"
                }
            }));
        }
        Ok((GateOrderEvent::SignedFor { channel, recording, of_withdrawal }, receiver))
    }

    fn report(
        &self,
        order: &GateOrder,
        request: &OrderStepRequest,
    ) -> Result<GateOrderEvent, Problem> {
        let (figures, done_at) =
            (request.figures.read()?, request.done_at_ms.map_or(self.now, WallMs).min(self.now));
        if figures == OrderFigures::default() && request.note.trim().is_empty() {
            return Err(Problem::bad_request(
                "请填写执行后的流量、水位或执行情况 / give the outflow or the level afterwards, or say what was \
                 done",
            ));
        }
        // Times are typed in whole minutes, and a spoken order may be written down afterwards.
        let signed = order.signed().filter(|_| order.spoken().is_none());
        if signed.is_some_and(|one| done_at.plus_ms(60_000) < one.at.min(self.now)) {
            return Err(Problem::bad_request(
                "完成时间早于签发时间，请核对 / it was done before it was signed; check the time",
            ));
        }
        Ok(GateOrderEvent::Reported { done_at, figures })
    }

    async fn take(
        &self,
        id: RecordId,
        order: &GateOrder,
        request: &OrderStepRequest,
    ) -> Result<(), Problem> {
        let (wording, step) = (order.wording().ok_or_else(unknown)?, request.step);
        let is_read = request.revision == Some(wording.revision) || order.spoken().is_some();
        if matches!(step, OrderStep::Review | OrderStep::Sign) && !is_read {
            return Err(changed_meanwhile());
        }
        let needs_reason =
            step == OrderStep::Close || (step == OrderStep::Withdraw && order.issued().is_some());
        let mut note = limited("reason", &request.note, usize::from(needs_reason), NOTE_CHARS_MAX)?;
        let event = match step {
            OrderStep::Edit => return Err(super::refused(OrderRefusal::OutOfTurn)),
            OrderStep::Sign => return self.sign(id, order, wording).await,
            OrderStep::Review => GateOrderEvent::Reviewed { revision: wording.revision },
            OrderStep::SignFor => {
                let (event, receiver) = self.signed_for(order, &wording.terms.to, request).await?;
                note = receiver;
                event
            }
            OrderStep::Begin | OrderStep::Report
                if wording.terms.needs_warning
                    && order.warned().or(order.begun()).is_none()
                    && note.is_empty() =>
            {
                return Err(conflict(
                    "下游预警尚未登记；请先登记，或写明不等预警的原因 / no warning downstream is on record; record it \
                     first, or say why it cannot wait",
                ));
            }
            OrderStep::Begin | OrderStep::Report
                if wording.terms.execute_at.since(self.now) > EARLY_MAX_MS
                    && order.begun().is_none()
                    && note.is_empty() =>
            {
                return Err(conflict(
                    "尚未到执行时间；如确需提前，请在说明中写明原因 / its time has not come; if it cannot wait, say why \
                     in the note",
                ));
            }
            OrderStep::Warn => GateOrderEvent::Warned,
            OrderStep::Begin => GateOrderEvent::Begun,
            OrderStep::Report => self.report(order, request)?,
            OrderStep::Close => GateOrderEvent::Closed,
            OrderStep::Withdraw => GateOrderEvent::Withdrawn { replaced_by: None },
        };
        self.write(id, event, vec![wording.texts.number, note]).await
    }

    /// Whoever acts on an order has seen this site's alarms about it.
    async fn acknowledge(&self, id: RecordId) -> Result<(), Problem> {
        for (alarm_id, alarm) in self.core.records.alarms().iter() {
            if alarm
                .raised
                .as_ref()
                .is_some_and(|one| one.cause.order == Some(id) && one.site == self.core.config.site)
            {
                self.core.records.acknowledge(*alarm_id, self.person()?.clone()).await?;
            }
        }
        Ok(())
    }
}

pub(crate) async fn take(
    State(core): Shared,
    Path(named): Path<String>,
    headers: HeaderMap,
    Json(request): Json<OrderStepRequest>,
) -> Result<Json<GateOrderAnswer>, Problem> {
    let (asker, _writing) = (OrderAsker::new(&core, &headers)?, lock_writes().await?);
    let (id, order) = asker.find(&named).await?;
    match order.check(request.step, (asker.person()?, &core.config.site), &asker.directory) {
        // A second report may say something else, and must not seem to be on record.
        Err(OrderRefusal::Taken)
            if request.step != OrderStep::Report || is_same_report(&order, &request) => {}
        checked => {
            checked.map_err(super::refused)?;
            if request.step != OrderStep::Withdraw && asker.is_unknown(id, &order).await? {
                return Err(conflict(format!(
                    "本站更换过磁盘，这份调度令可能已经执行；请先核实闸门和纸面记录，再确认（weir recovery confirm \
                     {id}） / the site's disk was replaced, and this order may have been carried \
                     out; check the gate and the paper log, then confirm it (weir recovery \
                     confirm {id})"
                )));
            }
            asker.take(id, &order, &request).await?;
            asker.acknowledge(id).await?;
        }
    }
    if let Some(wording) = order.wording().filter(|_| request.step == OrderStep::Sign) {
        asker.retire(&wording.terms, id).await?;
    }
    asker.answer(id).await
}

fn is_same_report(order: &GateOrder, request: &OrderStepRequest) -> bool {
    let known = order.reported().map(|one| &one.event);
    let sent = request.figures.read().ok();
    matches!(known, Some(GateOrderEvent::Reported { figures, .. }) if sent == Some(*figures))
        && order
            .reported()
            .and_then(|one| one.texts.get(1))
            .is_none_or(|note| note == request.note.trim())
}
