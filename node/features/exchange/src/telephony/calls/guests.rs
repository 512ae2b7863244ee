//! Calls to a guest's line, such as a field unit's. Its number is `*42`, the prefix of the site
//! that holds the line, and a random key, which is told only to people who may make the call.

use weir_media::call::{Declined, Dial, Group, Route};
use weir_model::both;
use weir_model::directory::Directory;
use weir_model::id::SiteId;

use super::{Plan, RING_TIMEOUT_MS, declined};

const GUEST_CODE: &str = "*42";
const KEY_DIGITS: usize = 6;
const KEYS: u32 = 1_000_000;
const NOT_VALID: &str = both!(
    "对讲号码已失效，请在控制台重新按“对讲”",
    "this number is not valid any more; press Talk at the console again"
);
const NO_TELEPHONE: &str =
    both!("对讲号码只能用内部话机拨打", "this number is dialled from a site's own telephones");

/// A number that leads from every site to a line at `site`. `None`: there is no such site.
pub fn guest_number(directory: &Directory, site: &SiteId, random: u32) -> Option<String> {
    let (prefix, key) = (&directory.sites.get(site)?.prefix, random % KEYS);
    Some(format!("{GUEST_CODE}{prefix}{key:0KEY_DIGITS$}"))
}

impl Plan<'_> {
    /// `None`: something else is dialled.
    pub(super) fn lead_to_guest(
        &self,
        from: &str,
        dialled: &str,
    ) -> Result<Option<Route>, Declined> {
        let number = self.numbering.read(dialled).map(|number| number.digits).unwrap_or_default();
        let Some(rest) = number.strip_prefix(GUEST_CODE) else { return Ok(None) };
        if !self.is_telephone(from) {
            return Err(declined(403, NO_TELEPHONE));
        }
        let prefix = rest.len().checked_sub(KEY_DIGITS).and_then(|end| rest.get(..end));
        let site = self.directory.sites.values().find(|site| prefix == Some(site.prefix.as_str()));
        let site = site.ok_or_else(|| declined(404, NOT_VALID))?;
        let at = (site.id != *self.site).then(|| site.id.clone());
        if at.is_none() && self.activity.roaming().is_some_and(|lines| !lines.is_here(&number)) {
            return Err(declined(404, NOT_VALID));
        }
        let group = Group::new(vec![Dial { number, dial: None, at }], RING_TIMEOUT_MS);
        Ok(Some(Route { groups: vec![group], emergency: false }))
    }
}

#[cfg(test)]
mod tests {
    use weir_media::call::RoutingDecision;
    use weir_model::directory::{Numbering, StarCode, read};
    use weir_model::id::WallMs;

    use super::*;
    use crate::telephony::activity::TelephoneActivity;

    const DIRECTORY: &str = r#"
        site = [
            { id = "HQ", name_zh = "总部", prefix = "1", class = "headquarters", nodes = [] },
            { id = "R3", name_zh = "青峰", prefix = "53", class = "reservoir", nodes = [] },
        ]
        extension = [
            { number = "1101", site = "HQ", kind = "desk_phone" },
            { number = "1190", site = "HQ", kind = "gateway" },
        ]
    "#;

    #[test]
    fn telephones_of_every_site_reach_a_guest_and_callers_from_outside_do_not() {
        let (directory, numbering) = (&read(DIRECTORY).unwrap(), &Numbering::default());
        let (hq, r3) = ("HQ".parse().unwrap(), "R3".parse().unwrap());
        let activity = &TelephoneActivity::default();
        let at = |site| Plan { directory, site, numbering, activity, now: WallMs(0) };
        let number = guest_number(directory, &r3, 7_000_042).unwrap();
        assert_eq!((number.as_str(), StarCode::read(&number)), ("*4253000042", None));
        let dial = |at| [Dial { number: number.clone(), dial: None, at }];

        let led = at(&hq).star_code("1101", "*4253000042#").unwrap();
        let Some(RoutingDecision::Call { route, .. }) = led else { panic!("{led:?}") };
        assert_eq!(route.groups[0].numbers, dial(Some(r3.clone())));
        assert_eq!(at(&r3).lead_in("1101", &number).unwrap().groups[0].numbers, dial(None));

        assert_eq!(at(&hq).star_code("1190", &number).unwrap_err().code, 403);
        assert_eq!(at(&r3).lead_in("1190", &number).unwrap_err().code, 403);
        for wrong in ["*42", "*42000042", "*429000042", "*425300004"] {
            assert_eq!(at(&hq).star_code("1101", wrong).unwrap_err().code, 404, "{wrong}");
        }
    }
}
