//! What a browser holds of its session: who signed in and when, signed by a node. So a node that
//! has restarted, or another one, can take the session over without asking anybody.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use weir_model::cluster::State;
use weir_model::cluster::decision::{Member, MemberRole};
use weir_model::directory::Scope;
use weir_model::id::{Hash, NodeId, PersonId, RecordId, SiteId, WallMs};
use weir_transport::PublicKey;

const TOKEN_BYTES_MAX: usize = 1_024;

/// Signed with the token, so that one kind cannot stand for the other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TokenUse {
    /// No script can read it.
    Cookie,
    /// A page carries it to another node, and it lasts only minutes.
    Ticket,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SessionToken {
    pub(crate) id: RecordId,
    pub(crate) person: PersonId,
    /// Tells the password from a later one.
    pub(crate) password: Hash,
    pub(crate) began: WallMs,
    pub(crate) issued: WallMs,
    pub(crate) issuer: NodeId,
}

fn message(purpose: TokenUse, body: &str) -> Vec<u8> {
    let purpose = match purpose {
        TokenUse::Cookie => "weir session cookie ",
        TokenUse::Ticket => "weir session ticket ",
    };
    [purpose, body].concat().into_bytes()
}

/// Whether a node of the site `at` believes `issuer` about who has signed in. A node that does not
/// vote is believed at its own site, and elsewhere only about people whose roles end at its site.
pub(crate) fn is_believed(issuer: &Member, person: &PersonId, at: &SiteId, state: &State) -> bool {
    let is_local = |scope: &Scope| match scope {
        Scope::Sites(sites) => sites.iter().all(|one| *one == issuer.site),
        Scope::All => false,
    };
    let roles = state.directory.people.get(person).into_iter().flat_map(|known| &known.roles);
    issuer.role == MemberRole::Voter || issuer.site == *at || { roles }
        .all(|held| is_local(&held.sites))
}

impl SessionToken {
    pub(crate) fn write(&self, purpose: TokenUse, sign: impl Fn(&[u8]) -> [u8; 64]) -> String {
        let body = URL_SAFE_NO_PAD.encode(serde_json::to_vec(self).unwrap_or_default());
        format!("{body}.{}", URL_SAFE_NO_PAD.encode(sign(&message(purpose, &body))))
    }

    /// `None`: no member that is believed at the site `at` has signed this.
    pub(crate) fn read(text: &str, purpose: TokenUse, at: &SiteId, state: &State) -> Option<Self> {
        let (body, signature) = text.split_once('.').filter(|_| text.len() <= TOKEN_BYTES_MAX)?;
        let token: Self = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(body).ok()?).ok()?;
        let issuer = state.members.get(&token.issuer)?;
        let key = PublicKey::from_spki_der(&issuer.public_key).ok()?;
        key.verify(&message(purpose, body), &URL_SAFE_NO_PAD.decode(signature).ok()?).ok()?;
        is_believed(issuer, &token.person, at, state).then_some(token)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use proptest::prelude::*;
    use weir_transport::Identity;

    use super::*;

    const PEOPLE: &str = "
        [[site]]
        id = 'R3'
        name_zh = '青峰'
        prefix = '5'
        class = 'reservoir'
        nodes = []
        [[person]]
        id = 'lin'
        name = '林'
        roles = [{ role = 'commander', sites = 'all' }]
        [[person]]
        id = 'li'
        name = '李'
        roles = [{ role = 'site_duty', sites = ['R3'] }]";

    /// A cookie that a node of R3 has signed, and a cluster with that node.
    fn signed(person: &str, role: MemberRole) -> (String, State) {
        let (key, id, (password, began)) =
            (Identity::create_key().unwrap(), NodeId(2), Default::default());
        let (name, site) = ("r3".parse().unwrap(), "R3".parse().unwrap());
        let public_key = key.public().to_spki_der();
        let member =
            Member { id, name, site, role, addresses: vec![], public_key, satellite: false };
        let person = person.parse().unwrap();
        let token = SessionToken {
            id: RecordId([1; 16]),
            person,
            password,
            began,
            issued: began,
            issuer: id,
        };
        let directory = Arc::new(weir_model::directory::read(PEOPLE).unwrap());
        let state = State {
            members: Arc::new(BTreeMap::from([(id, member)])),
            directory,
            ..State::default()
        };
        (token.write(TokenUse::Cookie, |message| key.sign(message)), state)
    }

    fn is_taken((text, state): &(String, State), purpose: TokenUse, at: &str) -> bool {
        SessionToken::read(text, purpose, &at.parse().unwrap(), state).is_some()
    }

    #[test]
    fn a_reservoir_cannot_sign_a_commander_in_at_headquarters() {
        let (voter, learner) = (MemberRole::Voter, MemberRole::Learner);
        let cases = [
            ("lin", voter, "HQ"),
            ("lin", learner, "R3"),
            ("li", learner, "HQ"),
            ("lin", learner, "HQ"),
        ];
        let taken =
            cases.map(|(person, role, at)| is_taken(&signed(person, role), TokenUse::Cookie, at));
        assert_eq!(taken, [true, true, true, false]);
        assert!(!is_taken(&signed("lin", voter), TokenUse::Ticket, "R3"));
    }

    proptest! {
        #[test]
        fn a_changed_token_is_nobodys(at: prop::sample::Index, with in "\\PC{0,2}") {
            let (text, state) = signed("lin", MemberRole::Voter);
            let (at, mut changed) = (at.index(text.len()), text.clone());
            changed.replace_range(at..=at, &with);
            let is_same = changed == text;
            prop_assert_eq!(is_taken(&(changed, state), TokenUse::Cookie, "R3"), is_same);
        }
    }
}
