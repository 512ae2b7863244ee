//! The names under which requests go out on a line: who registers, who calls whom, and for whom a
//! call is forwarded. Refuses to show a number that its caller has only claimed.

use weir_model::directory::{TrunkFormat, TrunkIdentity, claimed};

use super::LineToCarrier;
use super::attempt::LineAttempt;
use crate::config::CarrierConfig;
use crate::dialog::request_writer::{LineNames, escaped_user, quoted};
use crate::outgoing::{Diversion, OutgoingCall};

impl LineToCarrier {
    /// What a registration, or a question whether it lives, is sent under.
    pub(crate) fn question_names(&self, number: &str, server: usize) -> LineNames {
        let domain = self.domain(server);
        let who = match &self.config.trunk.account {
            Some(account) if account.contains('@') => format!("<sip:{account}>"),
            Some(account) => format!("<sip:{}@{domain}>", escaped_user(account)),
            None => format!("<sip:{domain}>"),
        };
        let (uri, from) = (format!("sip:{domain}"), who.clone());
        LineNames { number: number.to_owned(), uri, from, to: who }
    }

    pub(crate) fn register_headers(&self, server: usize) -> Vec<String> {
        let mut headers = vec![format!("Expires: {}", self.expires_s), "Supported: path".into()];
        // An IMS finds the subscriber by the private identity, before it has asked for a password
        // (3GPP TS 24.229 §5.1.1.2.3).
        let is_first = !self.digest.as_ref().is_some_and(|digest| digest.has_challenge());
        if let Some(user) = &self.config.trunk.auth_user
            && let Some((_, realm)) = user.split_once('@').filter(|_| is_first)
        {
            let uri = format!("sip:{}", self.domain(server));
            headers.push(format!(
                "Authorization: Digest username=\"{user}\", realm=\"{realm}\", uri=\"{uri}\", \
                 nonce=\"\", response=\"\""
            ));
        }
        headers
    }

    /// Whether the number of a caller from outside is passed on. Another exchange of the bureau
    /// is shown it anyway.
    pub(super) fn may_show_caller(&self, call: &OutgoingCall) -> bool {
        let CarrierConfig { trunk, numbering, .. } = &self.config;
        let is_public =
            numbering.read(&call.from).is_some_and(|one| numbering.is_outside(&one.national));
        call.diversion.is_some()
            && is_public
            && claimed(&call.from).is_none()
            && !(trunk.own_number_only || trunk.hidden || trunk.is_exchange())
    }

    /// How a call goes out: who calls whom, and what says so beside that.
    pub(crate) fn call_names(&self, attempt: &LineAttempt) -> (LineNames, Vec<String>) {
        let CarrierConfig { trunk, numbering, .. } = &self.config;
        let LineAttempt { call, line, dial, .. } = attempt;
        let domain = self.domain(attempt.server);
        let written = |number: &str| escaped_user(&trunk.formatted(numbering, number));
        let diversion = call.diversion.as_ref().filter(|_| attempt.shows_caller);
        let shown = match diversion {
            Some(_) => Some(call.from.clone()),
            None => trunk.shown_for(claimed(&call.from).unwrap_or(&call.from)),
        };
        let shown = shown.as_deref().map(written);
        let account = self.user().map(escaped_user);
        // Networks take what they display from either header, so a forwarded caller is in both.
        let user = match trunk.identity == TrunkIdentity::From || diversion.is_some() {
            true => shown.clone().or_else(|| account.clone()),
            false => account.clone().or_else(|| shown.clone()),
        };
        let user = user.unwrap_or_else(|| escaped_user(line));
        // Outside, nobody is told the names of people.
        let name = match call.from_name.trim() {
            name if trunk.is_exchange() && !name.is_empty() => format!("{} ", quoted(name)),
            _ => String::new(),
        };
        // Who calls for help is called back.
        let hidden = trunk.hidden && !call.emergency;
        let from = match hidden {
            true => "\"Anonymous\" <sip:anonymous@anonymous.invalid>".to_owned(),
            false => format!("{name}<sip:{user}@{domain}>"),
        };
        let header = match trunk.identity {
            TrunkIdentity::Asserted => Some("P-Asserted-Identity"),
            TrunkIdentity::Preferred => Some("P-Preferred-Identity"),
            // The network still has to know who pays.
            TrunkIdentity::From if hidden => Some("P-Preferred-Identity"),
            TrunkIdentity::From => None,
        };
        let mut headers: Vec<String> = header
            .zip(shown)
            .map(|(header, shown)| format!("{header}: {name}<sip:{shown}@{domain}>"))
            .into_iter()
            .collect();
        // RFC 3325 §9.3.
        headers.extend(hidden.then(|| "Privacy: id".to_owned()));
        let phone = if trunk.format == TrunkFormat::International { ";user=phone" } else { "" };
        let called = escaped_user(&trunk.written(numbering, dial));
        let uri = format!("sip:{called}@{domain}{phone}");
        if let Some(Diversion { by, cause }) = diversion {
            // The carrier learns from these that the call is the line's, and who pays.
            let own = trunk.shown_for(by).as_deref().map(written).or(account);
            let own = format!("sip:{}@{domain}{phone}", own.unwrap_or_else(|| escaped_user(line)));
            let (reason, code) = cause.reason_and_code();
            headers.push(format!("Diversion: <{own}>;reason={reason};counter=1"));
            headers.push(format!(
                "History-Info: <{own}>;index=1, <{uri};cause={code}>;index=1.1;mp=1"
            ));
        }
        let to = format!("<{uri}>");
        (LineNames { number: line.clone(), uri, from, to }, headers)
    }
}
