//! Where a fax can go: through the site's own lines, or to a machine on one of its extensions.
//! Between sites voice is compressed, which no modem survives.

use weir_media::call::Dial;
use weir_model::directory::{Dialled, ExtensionKind, FaxNumber};
use weir_rules::fax::FaxState;

use super::error::FaxError;
use super::{Faxes, WAITING_MAX};

/// Longest input quoted in an error.
const QUOTED_CHARS_MAX: usize = 40;

fn bad_number(to: &str) -> FaxError {
    FaxError::BadNumber(to.chars().take(QUOTED_CHARS_MAX).collect())
}

impl Faxes {
    /// The ways to a number, best first.
    pub fn dials(&self, own: &FaxNumber, to: &str) -> Result<Vec<Dial>, FaxError> {
        let (directory, site) = (self.directory(), &self.sites.own);
        if directory.calls_for_help(&self.numbering, site, to) {
            return Err(bad_number(to));
        }
        let is_console = |number: &str| {
            directory.extensions.get(number).is_some_and(|one| one.kind == ExtensionKind::Console)
        };
        match directory.route(&self.numbering, site, to) {
            Dialled::Local(number) if !is_console(number.as_str()) => {
                Ok(vec![Dial { number: number.to_string(), dial: None, at: None }])
            }
            Dialled::Outside { number, .. } if !own.abroad && self.numbering.is_abroad(&number) => {
                Err(FaxError::Abroad)
            }
            Dialled::Outside { trunks, .. } if trunks.is_empty() => Err(FaxError::NoLine),
            Dialled::Outside { number, trunks } => {
                let through = |line| Dial { number: line, dial: Some(number.clone()), at: None };
                Ok(trunks.iter().map(ToString::to_string).map(through).collect())
            }
            Dialled::Elsewhere { site: other, .. } | Dialled::Fax { site: other, .. }
                if other != *site =>
            {
                Err(FaxError::OtherSite)
            }
            _ => Err(bad_number(to)),
        }
    }

    /// The number without what only helps the eye, if one more fax can go there.
    pub(crate) fn check_destination(&self, to: &str) -> Result<String, FaxError> {
        let (_, own) = self.own_number()?;
        let number = self.numbering.read(to).ok_or_else(|| bad_number(to))?.digits;
        self.dials(&own, &number)?;
        match self.count_open(&[FaxState::Waiting]) < WAITING_MAX {
            true => Ok(number),
            false => Err(FaxError::TooMany),
        }
    }
}
