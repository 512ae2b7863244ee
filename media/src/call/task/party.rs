//! Whom each side of a call is shown after a transfer, also where that side is at another site.
//! It refuses to tell a line: nobody outside is shown the names or numbers of people.

use weir_media_rules::call::{CallRecord, CallSide, Side};

use super::CallTask;
use super::transfer::other;
use crate::intersite::IntersiteCalls;
use crate::leg::{ConnectedParty, Leg};

impl CallTask {
    /// A telephone hears of it with its next change, another site at once.
    pub(super) async fn show_party(&self, leg: &Leg, number: &str, name: &str) {
        leg.show_party(number, name).await;
        if self.parts.dialler.intersite.as_ref().is_some_and(IntersiteCalls::is_third_level) {
            leg.tell_party(number, name).await;
        }
    }

    /// The site behind `leg` has connected this call with somebody else.
    pub(super) async fn follow_party(&mut self, leg: CallSide, party: ConnectedParty) {
        let changed = if leg == CallSide::Caller { Side::A } else { Side::B };
        let ConnectedParty { number, name } = party;
        let (_, line) = self.person(other(changed));
        let is_outside = line.is_some() && !self.legs.is_remote(other(changed));
        if let Some(leg) = self.legs.at(other(changed)).filter(|_| !is_outside) {
            self.show_party(leg, &number, &name).await;
        }
        if changed == Side::A && self.from != number {
            self.change_caller(number.clone(), name);
        }
        self.parts.registry.update(self.id, |view| match changed {
            Side::A => view.from = number,
            Side::B => view.by = Some(number),
        });
    }

    /// The journal and later transfers name the new caller. The answer that is written already
    /// keeps who has transferred the call.
    fn change_caller(&mut self, number: String, name: String) {
        (self.from, self.from_name, self.needs_save) = (number, name, true);
        if let Some(by) = self.bridge.by() {
            self.send_record(CallRecord::Answered { by: by.to_owned(), at_ms: self.now_ms() });
        }
    }
}
