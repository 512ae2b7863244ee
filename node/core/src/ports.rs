//! What the exchange asks of features beside it. They implement these traits, and the program's
//! wiring hands them over, so that neither side depends on the other.

use futures_util::future::BoxFuture;
use tokio::sync::mpsc;
use weir_media::fax::IncomingFax;
use weir_media::ivr::{IvrCall, IvrSession};
use weir_media::leg::Dialler;
use weir_media::rtp::Ports;
use weir_model::directory::{Directory, StarCode};
use weir_model::id::SiteId;

/// A service that callers reach by a star code or from a voice menu.
pub trait DialInService: Send + Sync {
    fn answer(&self, code: StarCode, call: IvrCall) -> BoxFuture<'_, ()>;

    /// Continues a call that a voice menu has answered.
    fn continue_from_menu<'a>(&'a self, session: &'a mut IvrSession) -> BoxFuture<'a, ()>;
}

/// The site's fax machine, as its exchange sees it.
pub trait FaxTerminal: Send + Sync {
    /// Gives it a line, and returns where its incoming calls go.
    fn connect(&self, dialler: &Dialler, ports: Ports) -> mpsc::Sender<IncomingFax>;

    /// Ends one fax on the line for an emergency call. Returns whether there was one.
    fn preempt(&self, line: &str) -> bool;
}

/// A text message that tells the owner of a mailbox of a new voice message.
pub struct VoicemailNotice<'a> {
    pub directory: &'a Directory,
    pub site: &'a SiteId,
    pub mobile: &'a str,
    pub text: &'a str,
    /// The same for every attempt to send this notice.
    pub key: &'a str,
}

pub trait VoicemailNotifier: Send + Sync {
    fn notify<'a>(&'a self, notice: VoicemailNotice<'a>) -> BoxFuture<'a, ()>;
}
