//! Turns chosen channels into entries of cameras. Pure.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;
use weir_gb28181::id::GbId;
use weir_gb28181::platform::ChannelKey;
use weir_model::directory::limits::CAMERAS_PER_STEP_MAX;
use weir_model::directory::{Change, Directory, EntryEdit, GbDevice, GbGrid};
use weir_model::geo::Position;
use weir_model::id::{CameraId, SiteId};
use weir_model::text;

use super::answers::{GbAdoptedChannel, GbChosenChannel};
use super::listing::Listing;
use super::table::{SavedChannel, label};

/// Problems of the entries that a refusal lists.
const PROBLEMS_SHOWN_MAX: usize = 3;

/// A device of the directory.
pub(super) struct ListedDevice {
    pub(super) id: GbId,
    pub(super) site: SiteId,
    pub(super) entry: GbDevice,
}

pub(super) struct AdoptionPlan {
    pub(super) cameras: Vec<GbAdoptedChannel>,
    pub(super) changes: Vec<Change>,
}

/// A refusal is in both languages.
pub(super) fn plan(
    directory: &Directory,
    device: &ListedDevice,
    chosen: &[GbChosenChannel],
    catalog: &[SavedChannel],
) -> Result<AdoptionPlan, String> {
    let listing = Listing::new(directory, &device.site);
    let catalog: BTreeMap<&str, _> = catalog.iter().map(|one| (one.id.as_str(), one)).collect();
    let (mut seen, mut taken) = (BTreeSet::new(), BTreeSet::new());
    let named_only = is_crowding(directory, device, &listing, chosen);
    let (mut cameras, mut edits) = (Vec::new(), Vec::new());
    for wish in chosen.iter().filter(|wish| seen.insert(wish.id.clone())) {
        let id = &wish.id;
        let kept = catalog.get(id.as_str()).filter(|kept| kept.has_picture());
        let (kept, channel) = kept.zip(GbId::parse(id)).ok_or_else(|| no_picture(id))?;
        let adopted = listing.cameras_at(ChannelKey { device: device.id, channel }).first();
        let camera = match adopted {
            Some(camera) => camera.clone(),
            None => {
                let is_free = |id: &CameraId| !directory.cameras.contains_key(id);
                let camera = free_id(device.id, wish, |id| is_free(id) && !taken.contains(id))?;
                edits.push(entry(device, &camera, wish, kept, named_only)?);
                taken.insert(camera.clone());
                camera
            }
        };
        cameras.push(GbAdoptedChannel { channel: id.clone(), camera, is_new: adopted.is_none() });
    }
    let draft = directory.draft(&edits);
    if !draft.problems.is_empty() {
        let shown = draft.problems.iter().take(PROBLEMS_SHOWN_MAX).map(ToString::to_string);
        return Err(shown.collect::<Vec<_>>().join("\n"));
    }
    Ok(AdoptionPlan { cameras, changes: draft.changes })
}

/// Whether one step of a plan could no longer pull all cameras of the site.
fn is_crowding(
    directory: &Directory,
    device: &ListedDevice,
    listing: &Listing,
    chosen: &[GbChosenChannel],
) -> bool {
    let channels: BTreeSet<_> = chosen.iter().filter_map(|wish| GbId::parse(&wish.id)).collect();
    let keys = channels.into_iter().map(|channel| ChannelKey { device: device.id, channel });
    let new = keys.filter(|key| listing.cameras_at(*key).is_empty()).count();
    let there = directory.usual_cameras().filter(|camera| camera.site == device.site).count();
    there + new > CAMERAS_PER_STEP_MAX
}

fn no_picture(id: &str) -> String {
    let text = text!(
        "设备目录中没有视频通道 {id}；请刷新目录后重新选择",
        "the catalogue has no video channel {id}; refresh it and choose again"
    );
    text.to_string()
}

fn free_id(
    device: GbId,
    wish: &GbChosenChannel,
    is_free: impl Fn(&CameraId) -> bool,
) -> Result<CameraId, String> {
    let channel = &wish.id;
    let made = [format!("gb-{channel}"), format!("gb-{device}-{channel}")];
    let free = match &wish.camera {
        Some(camera) => Some(camera.clone()).filter(is_free),
        None => made.into_iter().filter_map(|id| CameraId::new(id).ok()).find(is_free),
    };
    free.ok_or_else(|| {
        let text = text!(
            "通道 {channel} 的摄像机编号已被占用；请另取一个",
            "the camera's id for channel {channel} is taken; give another"
        );
        text.to_string()
    })
}

fn entry(
    device: &ListedDevice,
    camera: &CameraId,
    wish: &GbChosenChannel,
    kept: &SavedChannel,
    named_only: bool,
) -> Result<EntryEdit, String> {
    let name = match wish.name.as_deref().map(str::trim).filter(|name| !name.is_empty()) {
        Some(name) => name.to_owned(),
        None if kept.name.is_empty() => label(&format!("{} {}", device.entry.name, kept.id)),
        None => kept.name.clone(),
    };
    let url = format!("gb28181://{}/{}", device.id, kept.id);
    let mut fields = json!({ "id": camera, "site": device.site, "name": name, "url": url });
    if kept.steers() {
        fields["steers"] = true.into();
    }
    if named_only {
        fields["named_only"] = true.into();
    }
    let grid = if device.entry.grid == GbGrid::Gcj02 { " GCJ-02" } else { "" };
    // A place that the directory would refuse must not keep the camera out.
    let position = kept.place.map(|at| format!("{at}{grid}"));
    if let Some(position) = position.filter(|typed| typed.parse::<Position>().is_ok()) {
        fields["position"] = position.into();
    }
    let edit = json!({ "section": "camera", "id": camera, "after": fields });
    serde_json::from_value(edit).map_err(|error| error.to_string())
}
