//! Others ring in somebody's place, or somebody takes the call who was not rung. It refuses to
//! stop anybody else from ringing for that.

use super::CallState;
use super::context::CallContext;
use super::order::{CallOutput, CallSide, Group, RedirectedFrom};
use super::pickup::Pickup;
use super::ringing::Ringing;
use crate::leg::LegId;
use crate::sip::sdp::SdpError;

impl Ringing {
    /// The first group rings at once, in somebody's place, and the others after it.
    pub(super) fn redirected(
        mut self,
        shared: &mut CallContext,
        from: &RedirectedFrom,
        groups: Vec<Group>,
    ) -> CallState {
        let is_known = match from {
            RedirectedFrom::Leg(leg) => self.forks.contains_key(leg),
            RedirectedFrom::Dial(dial) => {
                shared.placing.remove(dial);
                self.placing.remove(dial).is_some()
            }
            RedirectedFrom::Number(number) | RedirectedFrom::Beside(number) => {
                self.forks.values().any(|fork| fork.number == *number)
            }
        };
        if is_known {
            match from {
                RedirectedFrom::Leg(leg) => self.remove_fork(shared, *leg),
                RedirectedFrom::Dial(_) | RedirectedFrom::Beside(_) => {}
                RedirectedFrom::Number(number) => self.hang_up_number(shared, number),
            }
            let (first, next) =
                (groups.first().cloned(), self.next_group.min(shared.route.groups.len()));
            shared.route.groups.splice(next..next, groups);
            if let Some(first) = first {
                self.next_group = next + 1;
                self.ring(shared, first);
            }
        }
        self.go_on(shared)
    }

    fn hang_up_number(&mut self, shared: &mut CallContext, number: &str) {
        let of_it = self.forks.iter().filter(|(_, fork)| fork.number == number);
        let of_it: Vec<LegId> = of_it.map(|(leg, _)| *leg).collect();
        for leg in of_it {
            self.remove_fork(shared, leg);
            shared.hang_up(CallSide::Callee(leg), None);
        }
    }

    /// Nobody else is rung any more.
    pub(super) fn picked_up(
        self,
        shared: &mut CallContext,
        leg: LegId,
        number: String,
        sdp: &str,
    ) -> CallState {
        let instead = self.instead();
        let offers = [Some(&self.offered), instead.as_ref()];
        let mut taken = Err(SdpError::NoFormat);
        for offered in offers.into_iter().flatten() {
            taken = taken.or_else(|_| Pickup::new(self.blank.clone(), offered, sdp));
        }
        let Pickup { callee, answer } = match taken {
            Ok(taken) => taken,
            Err(error) => {
                shared.push(CallOutput::RefuseMedia { leg: CallSide::Callee(leg), error });
                return CallState::Ringing(Box::new(self));
            }
        };
        shared.push(CallOutput::AnswerPickup { leg, sdp: answer });
        self.answered_by(shared, leg, number, callee)
    }
}
