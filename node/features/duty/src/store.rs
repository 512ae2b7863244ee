//! Writing to shifts, and finding those that were written to.

use weir_consensus::site::RecordError;
use weir_core::records::{RecordChange, Records};
use weir_model::directory::Directory;
use weir_model::id::{PersonId, SiteId, WallMs};
use weir_rules::shift::{Shift, ShiftChange, ShiftEvent, SiteShift};

/// How many shifts of all sites are read when past shifts are looked for.
const LISTED_MAX: usize = 50_000;

/// The starts of the site's shifts about which something was written, up to `until`.
pub(crate) async fn written_shifts(
    records: &Records,
    site: &SiteId,
    until: WallMs,
) -> Result<Vec<WallMs>, RecordError> {
    let listed = records.table()?.listed::<Shift>(until, LISTED_MAX).await?.into_iter();
    Ok(listed.filter(|(starts, id)| *id == Shift::id(site, *starts)).map(|one| one.0).collect())
}

/// The shift's site is told, and so are the sites that call its roll.
pub(crate) async fn change_shift(
    records: &Records,
    directory: &Directory,
    shift: &SiteShift,
    who: Option<&PersonId>,
    change: ShiftChange,
    texts: Vec<String>,
) -> Result<(), RecordError> {
    let (site, starts) = (shift.site.clone(), shift.planned.starts);
    let is_replacement = matches!(change, ShiftChange::Replaced { .. });
    let event = ShiftEvent { site: site.clone(), starts, change };
    let mut change = RecordChange::<Shift>::new(Shift::id(&site, starts), event)
        .by(who.cloned())
        .to(directory.duty_supervisors(&site))
        .to([site]);
    (change.header.listed, change.texts) = (Some(starts), texts);
    records.write(change).await?;
    if is_replacement {
        records.load_shifts(directory).await;
    }
    Ok(())
}
