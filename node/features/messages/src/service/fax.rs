//! A message by fax. The site's fax machine keeps a record of its own and dials again by itself;
//! the message follows that record.

use weir_core::clock_and_random;
use weir_model::id::RecordId;
use weir_outlets::SendOutcome;
use weir_report::{Column, Report, Row};
use weir_rules::fax::{Fax, FaxState};
use weir_rules::message::{ComposedMessage, DeliveryState};

use super::sending::{Parcel, ParcelUpdate};
use super::{Messages, derived_id, wording};
use crate::fax::error::FaxError;
use crate::fax::{Faxes, OutgoingFax};
use crate::sms::template;

fn fax_id(parcel: &Parcel) -> RecordId {
    derived_id(&[b"fax", parcel.key().as_bytes()])
}

impl Messages {
    fn letter(&self, composed: &ComposedMessage) -> Report {
        let directory = self.directory();
        let text = wording::with_origin(composed, &directory, clock_and_random::wall());
        Report {
            title: wording::headline(composed),
            lang: "zh-CN",
            brief: None,
            head: Vec::new(),
            remarks: Vec::new(),
            columns: vec![Column { title: "内容".into(), share: 1 }],
            rows: vec![Row { cells: vec![text], picture: None }],
            footer: template::site_name(&directory, &composed.site).to_owned(),
        }
    }

    pub(crate) async fn queue_fax(
        &self,
        faxes: &Faxes,
        parcel: &Parcel,
        composed: &ComposedMessage,
    ) -> Result<(), SendOutcome> {
        let document = match self.order_form(composed).await? {
            Some(form) => form,
            None => wording::pdf(self.letter(composed)).await.map_err(SendOutcome::Refused)?,
        };
        let fax = OutgoingFax {
            to: parcel.address().to_owned(),
            subject: wording::headline(composed),
            who: composed.who.clone(),
            expires: composed.terms.expires,
            document,
        };
        faxes.send(fax_id(parcel), fax).await.map_err(|error| match error {
            FaxError::BadNumber(_) | FaxError::OtherSite | FaxError::Abroad | FaxError::Size => {
                SendOutcome::Refused(error.to_string())
            }
            _ => SendOutcome::NotTaken(error.to_string()),
        })
    }

    /// `None`: the fax is still under way.
    pub(crate) async fn fax_update<'a>(
        &self,
        faxes: &Faxes,
        parcel: &'a Parcel,
    ) -> Option<ParcelUpdate<'a>> {
        let (fax, composed) =
            (self.records.get::<Fax>(fax_id(parcel)).await.ok()?, parcel.message.composed()?);
        let state = match fax.state() {
            None => DeliveryState::Waiting,
            Some(FaxState::Waiting | FaxState::Sending) => {
                if parcel.message.is_cancelled || self.is_superseded(composed).await.ok()? {
                    faxes.cancel(fax_id(parcel), None).await;
                }
                return None;
            }
            Some(FaxState::Sent) => DeliveryState::Sent,
            Some(FaxState::Failed) => DeliveryState::Failed,
            Some(FaxState::Unknown | FaxState::Received) => DeliveryState::Unknown,
            Some(FaxState::Expired) => DeliveryState::Expired,
            Some(FaxState::Cancelled) => DeliveryState::Cancelled,
        };
        Some((parcel, state, fax.reason().unwrap_or_default()))
    }
}
