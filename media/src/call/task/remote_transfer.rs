//! A transfer that another site is asked to carry out: whom it holds is to talk to somebody who is
//! not at this site, and no sound is to pass through here. It refuses to wait for a site that knows
//! nothing of this, and transfers the call itself then.

use std::time::Duration;

use tokio::time::Instant;
use weir_media_rules::call::{CallSide, GroupKind, Side};
use weir_media_rules::queue::CallEnding;

use super::CallTask;
use super::transfer::{Parting, PartingTarget, other};

/// Over a satellite, once lost.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// What the other site was asked for.
#[derive(Debug)]
pub(super) struct RemoteTransfer {
    parting: Parting,
    /// `None`: it has taken it over.
    until: Option<Instant>,
}

impl CallTask {
    /// Asks the other site, if that holds the one who stays. Otherwise it is done here.
    pub(super) async fn ask_other_site(&mut self, parting: Parting) -> Option<Parting> {
        let stays = other(parting.leaves);
        let PartingTarget::Number { to, route, .. } = &parting.target else { return Some(parting) };
        let of_people = route.groups.iter().filter(|group| group.kind != GroupKind::Hotline);
        let mut dials = of_people.flat_map(|group| &group.numbers);
        let rings_here = dials.any(|dial| dial.at.is_none() && dial.dial.is_none());
        let leg = self.side_of_call(stays).and_then(|side| self.legs.get(side));
        match leg {
            Some(leg) if !rings_here && leg.refer(to).await => {
                let until = Some(Instant::now() + ANSWER_TIMEOUT);
                self.remote_transfer = Some(RemoteTransfer { parting, until });
                None
            }
            _ => Some(parting),
        }
    }

    fn side_of_call(&self, side: Side) -> Option<CallSide> {
        match side {
            Side::A => Some(CallSide::Caller),
            Side::B => self.bridge.talks_to().map(CallSide::Callee),
        }
    }

    /// When the other site has had its time; `None`: it has taken it over, or is late already.
    pub(super) fn remote_transfer_timeout(&self) -> Option<Instant> {
        let until = self.remote_transfer.as_ref()?.until;
        until.filter(|until| *until > Instant::now())
    }

    pub(super) fn is_transfer_late(&self) -> bool {
        let until = self.remote_transfer.as_ref().and_then(|asked| asked.until);
        until.is_some_and(|until| until <= Instant::now())
    }

    /// What is to be done here after all.
    pub(super) fn take_back(&mut self) -> Option<Parting> {
        // Unless something is being changed.
        self.bridge.talks_to().filter(|_| self.is_transfer_late())?;
        self.remote_transfer.take().map(|asked| asked.parting)
    }

    /// The other site says how it goes.
    pub(super) async fn note_refer_status(&mut self, code: u16) {
        let Some(RemoteTransfer { parting, until }) = &mut self.remote_transfer else { return };
        if code >= 300 && until.is_some() {
            // It will not; perhaps this site can.
            *until = Some(Instant::now());
            return;
        }
        *until = None;
        let leaves = parting.leaves;
        if (200..300).contains(&code) {
            self.parts.registry.set_ending(self.id, leaves, CallEnding::Transferred);
        }
        if code >= 200 {
            self.remote_transfer = None;
        }
        if let Some(leg) = self.side_of_call(leaves).and_then(|side| self.legs.get(side)) {
            leg.tell_referrer(code).await;
        }
    }
}
