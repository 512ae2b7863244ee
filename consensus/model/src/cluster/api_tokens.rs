//! The tokens with which programs use the API. They are part of the agreed state, so every node
//! knows them, also while it is cut off. Only the hash of a secret is kept.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::RecordKey;
use super::apply::Touched;
use super::decision::{Outcome, Proposal};
use super::refusal::Refusal;
use super::state::State;
use crate::id::{ApiArea, ApiTokenName, Hash, PersonId, WallMs};

/// Most tokens, expired ones included.
pub const API_TOKENS_MAX: usize = 1024;
/// Most areas that one token names.
pub const API_AREAS_MAX: usize = 64;

/// What a secret allows, within the roles that its person has at the time of a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiGrant {
    pub secret_hash: Hash,
    pub person: PersonId,
    pub may_write: bool,
    /// An empty set stands for all areas.
    pub areas: BTreeSet<ApiArea>,
    pub expires: WallMs,
}

/// A token stays, also after it has expired, until it is revoked or its person is removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiToken {
    pub grant: ApiGrant,
    pub issued: WallMs,
    /// `None` is the administrator at a node's own socket.
    pub issued_by: Option<PersonId>,
}

/// Why a token was not issued or revoked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ApiTokenRefusal {
    Exists { name: ApiTokenName },
    Unknown { name: ApiTokenName },
    Full { most: usize },
    TooManyAreas { most: usize },
}

impl ApiTokenRefusal {
    pub(super) fn code(&self) -> &'static str {
        match self {
            Self::Exists { .. } => "api-token-exists",
            Self::Unknown { .. } => "api-token-unknown",
            Self::Full { .. } => "api-tokens-full",
            Self::TooManyAreas { .. } => "api-token-areas",
        }
    }

    pub(super) fn message(&self) -> (String, String) {
        match self {
            Self::Exists { name } => (
                format!("已有 API 令牌 {name}；请换一个名称，或先吊销它"),
                format!("the API token {name} exists; choose another name, or revoke it first"),
            ),
            Self::Unknown { name } => (
                format!("没有 API 令牌 {name}；请用 weir api-token list 查看"),
                format!("there is no API token {name}; see weir api-token list"),
            ),
            Self::Full { most } => (
                format!("API 令牌已达上限 {most} 个；请吊销过期和不用的令牌"),
                format!("there are {most} API tokens already; revoke expired and unused ones"),
            ),
            Self::TooManyAreas { most } => (
                format!("一个 API 令牌最多指定 {most} 个接口范围"),
                format!("an API token names at most {most} areas"),
            ),
        }
    }
}

impl State {
    /// The token whose secret has this hash, expired or not.
    pub fn api_token(&self, secret_hash: &Hash) -> Option<(&ApiTokenName, &ApiToken)> {
        self.api_tokens.iter().find(|(_, token)| token.grant.secret_hash == *secret_hash)
    }

    pub(super) fn issue_api_token(
        &mut self,
        name: &ApiTokenName,
        grant: &ApiGrant,
        proposal: &Proposal,
        touched: &mut Touched,
    ) -> Result<Outcome, Refusal> {
        if !self.directory.people.contains_key(&grant.person) {
            return Err(Refusal::PersonUnknown { person: grant.person.clone() });
        }
        if grant.areas.len() > API_AREAS_MAX {
            return Err(Refusal::ApiToken(ApiTokenRefusal::TooManyAreas { most: API_AREAS_MAX }));
        }
        // Every node knows the hashes. With a copy of one it could shadow another site's token.
        let same = self.api_tokens.get_key_value(name);
        if let Some((name, _)) = same.or_else(|| self.api_token(&grant.secret_hash)) {
            return Err(Refusal::ApiToken(ApiTokenRefusal::Exists { name: name.clone() }));
        }
        if self.api_tokens.len() >= API_TOKENS_MAX {
            return Err(Refusal::ApiToken(ApiTokenRefusal::Full { most: API_TOKENS_MAX }));
        }
        let issued_by = proposal.author.person.clone();
        let token = ApiToken { grant: grant.clone(), issued: proposal.at, issued_by };
        Arc::make_mut(&mut self.api_tokens).insert(name.clone(), token);
        touched.insert(RecordKey::ApiToken(name.clone()));
        Ok(Outcome::ApiTokenIssued)
    }

    pub(super) fn revoke_api_token(
        &mut self,
        name: &ApiTokenName,
        touched: &mut Touched,
    ) -> Result<Outcome, Refusal> {
        if Arc::make_mut(&mut self.api_tokens).remove(name).is_none() {
            return Err(Refusal::ApiToken(ApiTokenRefusal::Unknown { name: name.clone() }));
        }
        touched.insert(RecordKey::ApiToken(name.clone()));
        Ok(Outcome::ApiTokenRevoked)
    }

    /// A token must not act for the next person who gets the same id.
    pub(super) fn forget_api_tokens_of_removed(&mut self, touched: &mut Touched) {
        let people = &self.directory.people;
        Arc::make_mut(&mut self.api_tokens).retain(|name, token| {
            let stays = people.contains_key(&token.grant.person);
            if !stays {
                touched.insert(RecordKey::ApiToken(name.clone()));
            }
            stays
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::decision::{Author, Candidate, Decision, MemberRole, Profile};
    use crate::cluster::{Answers, Applied, SiteNodes};
    use crate::codec::Stored;
    use crate::directory::{ChangeSet, read};
    use crate::format::THIRD_LEVEL;
    use crate::id::{ClusterId, NodeId, RequestKey};

    const DEMO: &str = include_str!("../../../../ops/deploy/demo/directory.toml");
    const ONE_PERSON: &str = "[[person]]\nid = \"ma\"\nname = \"马\"";

    fn apply(state: &mut State, decision: Decision) -> Applied {
        let (key, author) = (RequestKey::default(), Author { node: NodeId(1), person: None });
        let proposal = Proposal { key, since: 0, at: WallMs(1), author, decision };
        state.apply(&mut Answers::default(), 1, &proposal)
    }

    /// A cluster whose only node is at R3.
    fn founded(directory: &str, role: MemberRole) -> State {
        let directory = Arc::new(read(directory).unwrap());
        let mut state = State { directory, raised_to: THIRD_LEVEL, ..State::default() };
        let (name, site) = ("r3".parse().unwrap(), "R3".parse().unwrap());
        let first =
            Candidate { name, site, role, addresses: vec![], public_key: vec![], satellite: false };
        let cluster = ClusterId([1; 16]);
        apply(&mut state, Decision::Found { cluster, profile: Profile::Lan, first });
        state
    }

    fn grant(secret: &str, person: &str) -> ApiGrant {
        ApiGrant {
            secret_hash: Hash::of_file(secret.as_bytes()),
            person: person.parse().unwrap(),
            may_write: false,
            areas: BTreeSet::new(),
            expires: WallMs(9),
        }
    }

    fn issue(name: &str, grant: ApiGrant) -> Decision {
        Decision::IssueApiToken { name: name.parse().unwrap(), grant }
    }

    fn revoke(name: &str) -> Decision {
        Decision::RevokeApiToken { name: name.parse().unwrap() }
    }

    #[test]
    fn tokens_are_unique_and_bounded() {
        let mut state = founded(ONE_PERSON, MemberRole::Voter);
        let mut code = |decision| apply(&mut state, decision).answer.result.map_err(|no| no.code());
        for name in (0..API_TOKENS_MAX).map(|number| number.to_string()) {
            assert_eq!(code(issue(&name, grant(&name, "ma"))), Ok(Outcome::ApiTokenIssued));
        }
        assert_eq!(code(issue("new", grant("new", "ma"))), Err("api-tokens-full"));
        assert_eq!(code(revoke("1")), Ok(Outcome::ApiTokenRevoked));
        assert_eq!(code(revoke("1")), Err("api-token-unknown"));
        assert_eq!(code(issue("0", grant("new", "ma"))), Err("api-token-exists"));
        assert_eq!(code(issue("new", grant("0", "ma"))), Err("api-token-exists"));
        assert_eq!(code(issue("new", grant("new", "li"))), Err("person-unknown"));
        let areas = (0..=API_AREAS_MAX).map(|area| area.to_string().parse().unwrap()).collect();
        let wide = ApiGrant { areas, ..grant("new", "ma") };
        assert_eq!(code(issue("new", wide)), Err("api-token-areas"));
        assert_eq!(code(issue("1", grant("new", "ma"))), Ok(Outcome::ApiTokenIssued));
    }

    #[test]
    fn a_token_is_stored_and_goes_with_its_person() {
        let mut state = founded(ONE_PERSON, MemberRole::Voter);
        let (key, before) = (RecordKey::ApiToken("a".parse().unwrap()), state.hash());
        let issued = apply(&mut state, issue("a", grant("a", "ma")));
        assert!(issued.touched.contains(&key));
        assert_eq!([key.version(), issued.answer.version()], [THIRD_LEVEL; 2]);
        assert_ne!(state.hash(), before);
        let (again, _) = State::decode_all(state.encode_all(&Answers::default()).unwrap()).unwrap();
        assert_eq!(again.api_tokens, state.api_tokens);

        let other = read("[[person]]\nid = \"li\"\nname = \"李\"").unwrap();
        let changes = ChangeSet { changes: state.directory.diff(&other) };
        let edit = Decision::EditDirectory { based_on: state.directory.version, changes };
        assert!(apply(&mut state, edit).touched.contains(&key));
        assert!(state.api_tokens.is_empty());
    }

    #[test]
    fn a_sites_node_decides_on_tokens_of_its_own_people_only_and_after_the_upgrade() {
        let may = |state: &State, decision: &Decision| {
            state.may_propose(NodeId(1), decision, SiteNodes::OwnSite).is_ok()
        };
        for role in [MemberRole::Voter, MemberRole::Learner] {
            let mut state = founded(DEMO, role);
            for (person, is_own) in [("li.qingsong", true), ("lin.guodong", false)] {
                for decision in [issue(person, grant(person, person)), revoke(person)] {
                    assert_eq!(may(&state, &decision), is_own || role == MemberRole::Voter);
                    assert!(!may(&State { raised_to: 2, ..state.clone() }, &decision));
                    apply(&mut state, decision).answer.result.unwrap();
                }
            }
        }
    }
}
