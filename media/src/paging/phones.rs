//! What paging needs of SIP, and no more: a call that tells what happens to it,
//! and a way to end what an earlier life left open.

use std::net::IpAddr;

use weir_sip::{CallError, CallEvent, DialogNote, OutgoingCall, Sip, SipCall, StaleDialogOutcome};

/// Whoever can call a loudspeaker.
pub trait SpeakerPhones: Clone + Send + Sync + 'static {
    type Call: PhoneCall;

    /// Comes back as soon as the INVITE is on its way.
    fn call(
        &self,
        call: OutgoingCall,
    ) -> impl Future<Output = Result<Self::Call, CallError>> + Send;

    /// Takes two seconds at most.
    fn end_stale(&self, note: &DialogNote) -> impl Future<Output = StaleDialogOutcome> + Send;
}

/// One call. Dropped, it is hung up.
pub trait PhoneCall: Send + 'static {
    /// `None` after the last.
    fn next(&mut self) -> impl Future<Output = Option<CallEvent>> + Send;

    /// Where its signalling goes to.
    fn peer(&self) -> IpAddr;

    /// Comes back when nothing is left of it, or after a few seconds.
    fn hang_up(self) -> impl Future<Output = ()> + Send;
}

impl SpeakerPhones for Sip {
    type Call = SipCall;

    async fn call(&self, call: OutgoingCall) -> Result<SipCall, CallError> {
        Self::call(self, call).await
    }

    async fn end_stale(&self, note: &DialogNote) -> StaleDialogOutcome {
        Self::end_stale(self, note).await
    }
}

impl PhoneCall for SipCall {
    async fn next(&mut self) -> Option<CallEvent> {
        Self::next(self).await
    }

    fn peer(&self) -> IpAddr {
        Self::peer(self)
    }

    async fn hang_up(self) {
        Self::hang_up(self).await;
    }
}
