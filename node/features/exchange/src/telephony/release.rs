//! A call that is ended through the API. Where the directory has supervision rules, ending a
//! call of others is a release: checked against the rules, journaled, and announced if they
//! say so.

use std::sync::Arc;

use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_media::call::{CallView, Exchange};
use weir_media::rtp::relay::Side;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{SupervisionGrant, SupervisionVerb};
use weir_model::id::PersonId;

use super::supervision::announce;
use crate::records::supervision::SupervisionEvent;

/// Stands in the journal where the supervisor's number would.
const SOURCE: &str = "API";

pub(crate) struct CallRelease {
    pub(crate) exchange: Exchange,
    pub(crate) records: Records,
    pub(crate) sites: Sites,
    pub(crate) sounds: Arc<Sounds>,
}

impl CallRelease {
    /// `who`: `None` is a request on the node's socket without `Weir-As`. It is always allowed,
    /// since it could also change the rules. An announcement is not waited for.
    ///
    /// # Errors
    /// When the rules do not allow it.
    pub(crate) async fn end(
        self,
        call: CallView,
        who: Option<PersonId>,
    ) -> Result<(), BilingualText> {
        let (directory, verb) =
            (self.sites.agreed.borrow().state.directory.clone(), SupervisionVerb::Release);
        let is_his = |number: &String| {
            directory.person_at(number).is_some_and(|one| Some(&one.id) == who.as_ref())
        };
        let talking = || [&call.from].into_iter().chain(&call.by);
        if !directory.has_supervision_rules() || talking().any(is_his) {
            self.exchange.end(call.id, who);
            return Ok(());
        }
        let parties: Vec<&str> = talking().chain(&call.rings).map(String::as_str).collect();
        let judged = who.as_ref().map_or(Ok(SupervisionGrant { is_announced: false }), |who| {
            directory.may_supervise(directory.people.get(who), verb, &self.sites.own, &parties)
        });
        let announced = call.by.is_some() && judged.as_ref().is_ok_and(|grant| grant.is_announced);
        let event = match judged {
            Ok(_) => SupervisionEvent::Used { verb, announced },
            Err(_) => SupervisionEvent::Refused { verb },
        };
        let change = event.change(SOURCE, &call.from, Some(call.conversation));
        // A failed disk stops no order.
        self.records.write_or_log(change.by(who.clone())).await;
        judged?;
        if !announced {
            self.exchange.end(call.id, who);
            return Ok(());
        }
        let (tasks, stop) = (self.sites.tasks.clone(), self.sites.stop.clone());
        tasks.spawn(stop.run_until_cancelled_owned(async move {
            announce(
                &self.exchange,
                &self.sites,
                &self.sounds,
                verb,
                call.id,
                vec![Side::A, Side::B],
            )
            .await;
            self.exchange.end(call.id, who);
        }));
        Ok(())
    }
}
