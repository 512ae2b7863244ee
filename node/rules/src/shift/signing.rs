//! Signing a hand-over. Nobody signs for an item that he was not shown, and the first signature
//! fixes the list of items.

use weir_model::id::{PersonId, WallMs};

use super::{HandedItem, Shift, ShiftChange, ShiftRefusal, SignerRole, SiteShift};

pub struct Signature {
    pub role: SignerRole,
    pub note: String,
    /// The keys of the items that the signer was shown.
    pub seen: Vec<String>,
}

impl SignerRole {
    /// Its name in Chinese and in English.
    pub fn label(self) -> (&'static str, &'static str) {
        match self {
            Self::Outgoing => ("交班人", "outgoing officer"),
            Self::Incoming => ("接班人", "incoming officer"),
            Self::Leader => ("带班领导", "leader"),
        }
    }
}

impl SiteShift {
    /// Nothing is logged or signed in a shift before it begins.
    pub fn check_begun(&self, now: WallMs) -> Result<(), ShiftRefusal> {
        if self.planned.starts <= now { Ok(()) } else { Err(ShiftRefusal::NotBegun) }
    }

    /// The roles in which `who` can sign the hand-over to `next`.
    pub fn signer_roles(&self, who: &PersonId, next: &Self, now: WallMs) -> Vec<SignerRole> {
        let roles = |()| self.record.may_sign(who, &self.team(), &next.team());
        self.check_begun(now).map(roles).unwrap_or_default()
    }
}

impl Shift {
    pub fn is_signed_by(&self, who: &PersonId, role: SignerRole) -> bool {
        self.signatures.get(&role).is_some_and(|(note, _)| note.who.as_ref() == Some(who))
    }

    /// The changes to write, in order and each with its texts. `roles` are the signer's, and
    /// `new_list` names the list of `open` items if this is the first signature.
    pub fn sign(
        &self,
        Signature { role, note, seen }: Signature,
        roles: &[SignerRole],
        open: Vec<HandedItem>,
        new_list: &str,
    ) -> Result<Vec<(ShiftChange, Vec<String>)>, ShiftRefusal> {
        if !roles.contains(&role) {
            return Err(ShiftRefusal::NotSigner(role));
        }
        if let Some(item) = open.iter().find(|item| !seen.contains(&item.key)) {
            return Err(ShiftRefusal::Unseen { zh: item.zh.clone(), en: item.en.clone() });
        }
        let signed = |list: &str| (ShiftChange::Signed { role, list: list.into() }, vec![note]);
        if let Some((_, list)) = self.signatures.values().min() {
            return Ok(vec![signed(list)]);
        }
        let listed = |(position, HandedItem { kind, key, zh, en })| {
            (ShiftChange::Listed { list: new_list.into(), position, kind, key }, vec![zh, en])
        };
        Ok(open.into_iter().enumerate().map(listed).chain([signed(new_list)]).collect())
    }
}

#[cfg(test)]
mod tests {
    use weir_model::directory::{DutyTeam, PlannedShift};

    use super::SignerRole::{Incoming, Leader, Outgoing};
    use super::*;
    use crate::shift::{OpenItemKind, ShiftEvent};
    use crate::testing::{add, id};

    fn item(key: &str) -> HandedItem {
        let (zh, en) = ("水位".into(), "level".into());
        HandedItem { kind: OpenItemKind::Alarm, key: key.into(), zh, en }
    }

    /// One item is open, and names the new list. The signer has seen `a` and `b`.
    fn sign(shift: &mut Shift, role: SignerRole, open: &str) -> Result<usize, ShiftRefusal> {
        let signature = Signature { role, note: String::new(), seen: vec!["a".into(), "b".into()] };
        let changes = shift.sign(signature, &[Outgoing, Incoming], vec![item(open)], open)?;
        for (change, texts) in changes.clone() {
            let texts: Vec<_> = texts.iter().map(String::as_str).collect();
            add(shift, ShiftEvent { site: id("HQ"), starts: WallMs(0), change }, &texts);
        }
        Ok(changes.len())
    }

    #[test]
    fn the_first_signature_fixes_the_list() {
        let mut shift = Shift::default();
        assert_eq!(sign(&mut shift, Outgoing, "b"), Ok(2));
        assert!(shift.is_signed_by(&id("lin"), Outgoing));
        assert!(!shift.is_signed_by(&id("li"), Outgoing));
        assert_eq!(sign(&mut shift, Incoming, "a"), Ok(1));
        assert_eq!(shift.handed_items(), Some(vec![&item("b")]));
    }

    #[test]
    fn nobody_signs_in_another_role_or_for_what_he_has_not_seen() {
        let mut shift = Shift::default();
        assert_eq!(sign(&mut shift, Leader, "c"), Err(ShiftRefusal::NotSigner(Leader)));
        let unseen = sign(&mut shift, Outgoing, "c").unwrap_err().to_string();
        assert!(unseen.contains("something more is open: level."), "{unseen}");
    }

    #[test]
    fn a_shift_is_not_signed_before_it_begins() {
        let planned =
            PlannedShift { starts: WallMs(10), ends: WallMs(20), team: DutyTeam::default() };
        let shift = SiteShift { site: id("HQ"), planned, record: Shift::default() };
        assert_eq!(shift.signer_roles(&id("li"), &shift, WallMs(9)), []);
        assert_eq!(shift.signer_roles(&id("li"), &shift, WallMs(10)), [Outgoing, Incoming]);
    }
}
