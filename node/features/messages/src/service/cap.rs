//! Public warnings as CAP messages: an alert, an update for each that replaces it, and a cancel.

use chrono::{DateTime, FixedOffset};
use weir_consensus::site::RecordError;
use weir_model::directory::{IncidentKind, Keyword, Level};
use weir_model::id::{RecordId, SiteId, WallMs};
use weir_outlets::{CapAlert, CapReference, CapType};
use weir_rules::public_warning::{IssuedWarning, PublicWarning};

use super::{Messages, wording};

pub(crate) const CAP_TYPE: &str = "application/cap+xml; charset=utf-8";
const REFERENCES_MAX: usize = 32;

fn category(kind: IncidentKind) -> &'static str {
    match kind {
        IncidentKind::Flood
        | IncidentKind::FlashFlood
        | IncidentKind::Drought
        | IncidentKind::Typhoon => "Met",
        IncidentKind::Pollution => "Env",
        IncidentKind::Diversion => "Safety",
        IncidentKind::DamDanger => "Infra",
        IncidentKind::Other => "Other",
    }
}

/// Urgency and severity.
fn gravity(level: Level) -> (&'static str, &'static str) {
    match level {
        Level::Red => ("Immediate", "Extreme"),
        Level::Orange => ("Expected", "Severe"),
        Level::Yellow => ("Future", "Moderate"),
        Level::Blue | Level::Clear => ("Future", "Minor"),
    }
}

impl Messages {
    fn local(&self, site: &SiteId, at: WallMs) -> Option<DateTime<FixedOffset>> {
        let minutes = self.directory().duty_schedule(site).unwrap_or_default().utc_offset_minutes();
        let at = DateTime::from_timestamp_millis(at.0.try_into().ok()?)?;
        Some(at.with_timezone(&FixedOffset::east_opt(i32::from(minutes) * 60)?))
    }

    /// This warning and those that it has replaced, the oldest first.
    pub(crate) async fn warning_chain(
        &self,
        newest: Option<RecordId>,
    ) -> Result<Vec<(RecordId, IssuedWarning)>, RecordError> {
        let (mut all, mut next) = (Vec::new(), newest);
        while let Some(id) = next.filter(|_| all.len() < REFERENCES_MAX) {
            let Some(issued) = self.records.get::<PublicWarning>(id).await?.issued else { break };
            next = issued.terms.replaces;
            all.insert(0, (id, issued));
        }
        Ok(all)
    }

    fn cap_alert(
        &self,
        id: RecordId,
        issued: &IssuedWarning,
        lifted: Option<WallMs>,
        references: Vec<CapReference>,
    ) -> Option<CapAlert> {
        let (kind, identifier) = match (lifted, references.is_empty()) {
            (Some(_), _) => (CapType::Cancel, format!("{id}-cancel")),
            (None, false) => (CapType::Update, id.to_string()),
            (None, true) => (CapType::Alert, id.to_string()),
        };
        let (urgency, severity) = gravity(issued.terms.level);
        let (headline, lifting) = wording::warning(issued, lifted.is_some());
        Some(CapAlert {
            own: CapReference {
                identifier,
                sent: self.local(&issued.site, lifted.unwrap_or(issued.at))?,
            },
            kind,
            references,
            category: category(issued.terms.kind),
            event: wording::warning_name(issued),
            urgency,
            severity,
            expires: self.local(&issued.site, issued.terms.until)?,
            sender_name: issued.authority.clone(),
            headline,
            description: if lifted.is_some() { lifting } else { issued.text.clone() },
            colour: issued.terms.level.word(),
            area: issued.area.clone(),
        })
    }

    /// `None`: this node does not know of that warning, or of its lifting.
    pub(crate) async fn cap(
        &self,
        id: RecordId,
        of_lifting: bool,
        sender: Option<&str>,
    ) -> Result<Option<String>, RecordError> {
        let PublicWarning { issued, lifted } = self.records.get(id).await?;
        let lifted = lifted.filter(|_| of_lifting).map(|one| one.at);
        let Some(issued) = issued.filter(|_| lifted.is_some() == of_lifting) else {
            return Ok(None);
        };
        let chain = self.warning_chain(lifted.map(|_| id).or(issued.terms.replaces)).await?;
        let reference = |(id, one): &(RecordId, IssuedWarning)| {
            Some(CapReference { identifier: id.to_string(), sent: self.local(&one.site, one.at)? })
        };
        let references = chain.iter().filter_map(reference).collect();
        let cluster = self.sites.agreed.borrow().state.cluster.as_ref().map(|one| one.id);
        let usual = cluster.map(|id| format!("weir-{id}")).unwrap_or_default();
        let alert = self.cap_alert(id, &issued, lifted, references);
        Ok(alert.map(|alert| alert.xml(sender.unwrap_or(&usual))))
    }
}
