//! What people send about gate orders, and how it is checked.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::input::{SentValue, known_site, limited};
use weir_http::problem::Problem;
use weir_model::directory::{Amount, Directory, GateOrderKind};
use weir_model::id::{PersonId, SiteId, StationId, WallMs};
use weir_model::text;
use weir_rules::gate_order::{OrderChannel, OrderFigures, OrderStep, OrderTerms, OrderTexts};

const OUTFLOW_MAX: f64 = 200_000.0;
const LEVEL_MAX: f64 = 9_000.0;
const COUNT_MAX: f64 = 999.0;

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "SentOrderFigures")]
pub(crate) struct SentFigures {
    pub(crate) outflow: Option<SentValue>,
    pub(crate) level: Option<SentValue>,
    pub(crate) gates_open: Option<SentValue>,
    pub(crate) turbines: Option<SentValue>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SpokenRequest {
    /// The site that gave it.
    pub(crate) from: String,
    pub(crate) speaker: PersonId,
    pub(crate) is_read_back: bool,
    pub(crate) recording: Option<String>,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "GateOrderDraft")]
pub(crate) struct GateOrderRequest {
    pub(crate) to: String,
    pub(crate) kind: Option<GateOrderKind>,
    /// Empty: the next one, at the signature.
    pub(crate) number: String,
    pub(crate) object: String,
    pub(crate) basis: String,
    pub(crate) instruction: String,
    pub(crate) copies: String,
    pub(crate) approval: String,
    /// `None`: at once, from when it is signed or spoken.
    pub(crate) execute_at_ms: Option<u64>,
    pub(crate) figures: SentFigures,
    pub(crate) station: Option<StationId>,
    pub(crate) needs_warning: bool,
    /// An id or a number.
    pub(crate) replaces: Option<String>,
    /// With it, it is no draft but an order that was given on the telephone.
    pub(crate) spoken: Option<SpokenRequest>,
    /// The revision of the draft that this request changes.
    pub(crate) revision: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OrderStepRequest {
    pub(crate) step: OrderStep,
    /// To review and to sign: the draft that was read.
    pub(crate) revision: Option<u64>,
    #[serde(default)]
    pub(crate) note: String,
    /// To sign for it: how it came, and who took it if that is not the asker.
    #[serde(default)]
    pub(crate) channel: OrderChannel,
    #[serde(default)]
    pub(crate) receiver: String,
    /// So that nobody signs for a withdrawal unawares.
    #[serde(default)]
    pub(crate) of_withdrawal: bool,
    #[serde(default)]
    pub(crate) is_read_back: bool,
    pub(crate) recording: Option<String>,
    /// To report it. `None`: now.
    pub(crate) done_at_ms: Option<u64>,
    #[serde(default)]
    pub(crate) figures: SentFigures,
}

fn figure(
    zh: &str,
    key: &str,
    sent: Option<&SentValue>,
    range: std::ops::RangeInclusive<f64>,
) -> Result<Option<Amount>, Problem> {
    let amount = match sent {
        None => return Ok(None),
        Some(SentValue::Text(text)) if text.trim().is_empty() => return Ok(None),
        Some(SentValue::Number(number)) => Amount::from_f64(*number),
        Some(SentValue::Text(text)) => {
            text.parse().map_err(|error| Problem::bad_request(format!("{zh} {key}：{error}")))?
        }
    };
    let (least, most) = (range.start(), range.end());
    range.contains(&amount.to_f64()).then_some(Some(amount)).ok_or_else(|| {
        Problem::bad_request(text!(
            "{zh}须在 {least} 至 {most} 之间",
            "{key} must be from {least} to {most}"
        ))
    })
}

fn count(zh: &str, key: &str, sent: Option<&SentValue>) -> Result<Option<u16>, Problem> {
    let Some(amount) = figure(zh, key, sent, 0.0..=COUNT_MAX)? else { return Ok(None) };
    let whole = u16::try_from(amount.thousandths() / 1_000)
        .ok()
        .filter(|_| amount.thousandths() % 1_000 == 0);
    whole
        .map(Some)
        .ok_or_else(|| Problem::bad_request(text!("{zh}须为整数", "{key} must be a whole number")))
}

impl SentFigures {
    pub(crate) fn read(&self) -> Result<OrderFigures, Problem> {
        Ok(OrderFigures {
            outflow: figure("出库流量", "outflow", self.outflow.as_ref(), 0.0..=OUTFLOW_MAX)?,
            level: figure("水库水位", "level", self.level.as_ref(), -500.0..=LEVEL_MAX)?,
            gates_open: count("开闸孔数", "gates_open", self.gates_open.as_ref())?,
            turbines: count("机组台数", "turbines", self.turbines.as_ref())?,
        })
    }
}

impl GateOrderRequest {
    /// All but what it replaces. Together its texts fit into one fact.
    pub(crate) fn read(
        &self,
        from: SiteId,
        directory: &Directory,
        now: WallMs,
    ) -> Result<(OrderTerms, OrderTexts), Problem> {
        let (to, kind) =
            (known_site(directory, &self.to)?, self.kind.unwrap_or(GateOrderKind::Release));
        let (figures, execute_at) = (self.figures.read()?, self.execute_at_ms.map_or(now, WallMs));
        let name = |site: &SiteId| {
            directory.sites.get(site).map(|site| site.name_zh.clone()).unwrap_or_default()
        };
        let object = limited("object", &self.object, 0, 100)?;
        let texts = OrderTexts {
            number: limited("number", &self.number, 0, 60)?,
            object: if object.is_empty() { name(&to) } else { object },
            basis: limited("basis", &self.basis, 0, 400)?,
            instruction: limited("instruction", &self.instruction, 0, 800)?,
            copies: limited("copies", &self.copies, 0, 200)?,
            approval: limited("approval", &self.approval, 0, 60)?,
            authority: directory.order_policy(&from).authority.unwrap_or_else(|| name(&from)),
            replaced_number: String::new(),
        };
        let terms = OrderTerms {
            from,
            to,
            kind,
            execute_at,
            is_immediate: false,
            figures,
            station: self.station.clone(),
            needs_warning: self.needs_warning,
            replaces: None,
        };
        terms.check(&texts, directory, now).map_err(Problem::against_rule)?;
        Ok((terms, texts))
    }
}
