//! Who may use this feature's routes over HTTPS.

use axum::Json;
use axum::extract::Path;
use weir_http::problem::Problem;
use weir_http::rights::{Asker, RightResult};
use weir_model::directory::Action;
use weir_model::text;

use super::conferences::{self, OrderAsked};
use crate::state::ExchangeApi;
use crate::telephony::softphone;

/// To say where calls to a telephone go: everybody for the own one, and for others who may call in
/// the site's name.
pub(crate) fn set_telephone<B>(
    asker: &Asker<'_, ExchangeApi>,
    (Path(number), _): (Path<String>, Json<B>),
) -> RightResult {
    let (directory, site) = (&asker.directory, &asker.core.config.site);
    let is_own = softphone::has_number(directory, site, &asker.person, &number);
    if is_own { Ok(()) } else { asker.may(Action::Page, site) }
}

/// To record a call: one's own, or any for those who hear the site's recordings.
pub(crate) fn record_call(asker: &Asker<'_, ExchangeApi>, Path(id): Path<String>) -> RightResult {
    let api = asker.state;
    let call = id.parse().ok().and_then(|call| api.telephony.as_ref()?.exchange.call(call));
    let call = call.ok_or_else(|| Problem::call_unknown(&id))?;
    let is_own = |number: &String| {
        asker.directory.person_at(number).is_some_and(|person| person.id == asker.person)
    };
    let may = [&call.from].into_iter().chain(&call.by).any(is_own)
        || asker.directory.hears_recordings(&asker.person, &api.config.site);
    may.then_some(()).ok_or_else(|| {
        Problem::denied(text!("您只能给自己的通话录音", "you may record your own calls only"))
    })
}

pub(crate) fn order_conference(
    asker: &Asker<'_, ExchangeApi>,
    (Path(room), Json(order)): (Path<String>, Json<OrderAsked>),
) -> RightResult {
    asker.may(Action::Page, &conferences::judged_at(asker.state, &room, &order)?)?;
    if order.order == "invite" {
        // It is this site's trunk that rings.
        asker.may(Action::Page, &asker.core.config.site)?;
    }
    Ok(())
}
