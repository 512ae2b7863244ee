//! Numbers at which a site's node is a fax machine.

use serde::{Deserialize, Serialize};

use super::fault::{Findings, fault};
use super::record::Directory;
use super::resource_body::ResourceBody;
use crate::id::SiteId;

/// T.30 §5.3.6.2.4.
const STATION_ID_CHARS_MAX: usize = 20;

/// Kind `fax`, under the number that is dialled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FaxNumber {
    pub site: Option<SiteId>,
    pub name: String,
    /// What other machines show and print as ours. `None`: the number.
    pub station_id: Option<String>,
    /// Off for a carrier that agrees to T.38 and cannot carry it.
    pub t38: bool,
    /// Whether faxes go to other countries.
    pub abroad: bool,
}

impl Default for FaxNumber {
    fn default() -> Self {
        Self { site: None, name: String::new(), station_id: None, t38: true, abroad: false }
    }
}

impl ResourceBody for FaxNumber {
    const KIND: &'static str = "fax";

    fn check(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        let Some(site) = &self.site else { return found.some("site", 0) };
        known.check_shared_number::<Self>(number, &self.name, site, found);
        let is_sent = |letter: char| letter.is_ascii_digit() || matches!(letter, '+' | ' ');
        let fits = |id: &&String| id.len() <= STATION_ID_CHARS_MAX && id.chars().all(is_sent);
        if let Some(id) = self.station_id.as_ref().filter(|id| !fits(id)) {
            let fault = fault!(
                BadValue,
                "{id:?} 不能用作传真标识",
                "{id:?} cannot be a fax station's id",
                "写本站对外的传真号码：数字、空格和 +，最多 20 位",
                "write the site's public fax number: up to 20 digits, blanks and +",
            );
            found.add("station_id", fault);
        }
    }
}

impl Directory {
    pub fn fax_number(&self, number: &str) -> Option<FaxNumber> {
        self.resource(number)
    }

    /// The number from which a site sends: the first of those that it has.
    pub fn fax_number_of(&self, site: &SiteId) -> Option<(String, FaxNumber)> {
        let mut all = self.resources_of::<FaxNumber>();
        let (number, fax) = all.find(|(_, fax)| fax.site.as_ref() == Some(site))?;
        Some((number.to_owned(), fax))
    }
}
