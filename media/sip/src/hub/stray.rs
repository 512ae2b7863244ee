//! How the hub acknowledges and ends calls that a telephone answered too late.

use tokio::sync::oneshot;
use weir_media_rules::sip::registrar::Source;

use crate::dialog::DialogPeer;
use crate::dialog::request_writer::{RequestParts, RequestWriter};
use crate::dialog::stale::StaleDialog;
use crate::event::DialogNote;
use crate::hub::Hub;
use crate::message::head::{Address, Name};
use crate::message::is_safe_uri;
use crate::message::uri::Uri;
use crate::message::{Method, Response, contact_uri};
use crate::transport::outbound::saved_transport;

impl Hub {
    /// An answer to an INVITE that is none of ours, perhaps of a telephone of this site.
    pub(crate) fn handle_stray_answer(&mut self, now_ms: u64, source: Source, response: &Response) {
        let accepted = response.method == Method::Invite && response.code / 100 == 2;
        let call_id = &response.call_id;
        let ends = self.stale.iter().any(|stale| stale.call_id == *call_id);
        let goes_on = self.legs.has_call(call_id);
        let Some(note) = dialog_note(source, response).filter(|_| accepted && !ends) else {
            return;
        };
        let is_theirs = match goes_on {
            true => self.legs.is_from_peer(call_id, source),
            false => self.is_registered_there(now_ms, &note.number, source),
        };
        if !is_theirs {
            return;
        }
        let Some((hop, local)) = self.parts.transport.hop_back(source) else { return };
        // An earlier life of this node asked for a change of a call that goes on. The telephone
        // repeats its answer until it is acknowledged (RFC 3261 §13.3.1.4), and may refuse every
        // other change meanwhile.
        if !goes_on && !self.stray_answers.is_orphan(now_ms, call_id) {
            return;
        }
        let id = self.next_id();
        let mut script = RequestWriter::for_stale_dialog(&note, local, self.branch_prefix(id));
        let branch = script.next_branch();
        let ack = script.bytes(&RequestParts {
            method: "ACK",
            uri: &note.target,
            route: &note.route,
            to: &note.to,
            cseq: note.cseq,
            branch: &branch,
            headers: &[],
            content_type: "",
            body: &[],
        });
        self.parts.transport.send(hop, ack);
        if goes_on {
            return;
        }
        tracing::info!(number = note.number, "a telephone answered a call that is over");
        let stale = StaleDialog::new(now_ms, &note, script, hop, oneshot::channel().0);
        self.parts.transport.send(hop, stale.bytes());
        self.stale.push(stale);
    }

    fn is_registered_there(&self, now_ms: u64, number: &str, source: Source) -> bool {
        let bindings = self.parts.server.bindings(now_ms, number);
        bindings.iter().any(|one| one.source.address.ip() == source.address.ip())
    }
}

/// What acknowledges it and ends its dialog.
fn dialog_note(source: Source, response: &Response) -> Option<DialogNote> {
    let text = |name| response.head.first(name).map(|v| String::from_utf8_lossy(v).into_owned());
    let called = Address::read(response.head.first(Name::To)?)?;
    Some(DialogNote {
        number: Uri::read(&called.uri)?.number()?.to_owned(),
        transport: saved_transport(source.transport)?,
        address: source.address,
        call_id: response.call_id.clone(),
        from: text(Name::From)?,
        to: text(Name::To)?,
        target: contact_uri(&response.head).filter(|uri| is_safe_uri(uri))?,
        route: DialogPeer::route_from_response(response),
        cseq: response.cseq,
    })
}
