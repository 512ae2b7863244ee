//! The one list of features. The kinds of record, both routers, the answers to other nodes, the
//! background tasks, `/metrics` and `weir doctor` all follow from it.

mod node;

use std::sync::Arc;

use weir_admin::feature::AdminFeature;
use weir_admin::state::AdminApi;
use weir_backup::feature::BackupFeature;
use weir_backup::state::BackupApi;
use weir_cameras::feature::CamerasFeature;
use weir_cameras::service::NodeVideo;
use weir_cameras::state::VideoApi;
use weir_core::state::Core;
use weir_duty::feature::DutyFeature;
use weir_duty::service::RollCallCounters;
use weir_duty::state::DutyApi;
use weir_exchange::feature::ExchangeFeature;
use weir_exchange::setup::ExchangeServices;
use weir_exchange::state::ExchangeApi;
use weir_footage::feature::FootageFeature;
use weir_footage::service::Footage;
use weir_http::feature::Feature;
use weir_incidents::feature::IncidentsFeature;
use weir_incidents::state::IncidentsApi;
use weir_map::inundation::{InundationApi, InundationFeature};
use weir_map::layers::{Layers, LayersFeature};
use weir_map::places::{Places, PlacesFeature};
use weir_map::tracks::{Tracks, TracksFeature};
use weir_messages::feature::MessagesFeature;
use weir_messages::state::{MessageServices, MessagesApi};
use weir_orders::feature::OrdersFeature;
use weir_plans::effects::people::People;
use weir_plans::feature::PlansFeature;
use weir_recordings::feature::RecordingsFeature;
use weir_recordings::service::Recordings;
use weir_recordings::state::RecordingsApi;
use weir_transport::ShaperControl;
use weir_water::feature::WaterFeature;
use weir_water::service::Water;
use weir_water::state::WaterApi;
use weir_web::feature::WebFeature;
use weir_web::mirrors::SiteMirrors;

#[cfg(test)]
pub(crate) use self::node::RouteVisitor;
use crate::api::monitoring::Monitoring;

// Each entry is `name: feature = its state`. A state may use those above it, and features start
// in this order.
node::of_features! {
    |core, services|
    recordings: RecordingsFeature =
        RecordingsApi { core: core.clone(), recordings: services.recordings },
    cameras: CamerasFeature = VideoApi { core: core.clone(), video: services.video },
    footage: FootageFeature = Footage::new(core, cameras.video.clone()),
    exchange: ExchangeFeature = ExchangeApi::new(core, services.exchange),
    water: WaterFeature = WaterApi { core: core.clone(), water: services.water },
    layers: LayersFeature = Layers::new(core.clone()),
    places: PlacesFeature = Places::new(core.clone(), layers.clone()),
    inundations: InundationFeature =
        InundationApi { core: core.clone(), places: places.clone(), water: water.water.clone() },
    orders: OrdersFeature = core.clone(),
    messages: MessagesFeature = MessagesApi::new(core, services.messages),
    plans: PlansFeature = core.clone(),
    tracks: TracksFeature = Tracks::new(core),
    incidents: IncidentsFeature = IncidentsApi {
        core: core.clone(),
        video: cameras.video.clone(),
        water: water.water.clone(),
    },
    duty: DutyFeature = DutyApi {
        core: core.clone(),
        roll_calls: services.roll_calls,
        deadlines: Default::default(),
        user_tasks: Arc::default(),
        replays: Default::default(),
        video: cameras.video.clone(),
        water: water.water.clone(),
        messages: messages.clone(),
        exchange: exchange.clone(),
    },
    admin: AdminFeature = AdminApi::new(core, &exchange, services.shaper),
    backup: BackupFeature = BackupApi::new(
        core,
        &recordings.recordings,
        &exchange,
        &messages,
        cameras.video.typed_passwords(),
    ),
    areas: weir_map::area::AreaFeature = weir_map::area::Areas::new(core, &places, &tracks),
    guests: weir_guests::feature::GuestsFeature = weir_guests::Guests::new(core),
    field: weir_field::feature::FieldFeature = weir_field::FieldUnits::new(
        core,
        cameras.video.clone(),
        guests.clone(),
        messages.outlets.clone(),
    ),
    late: weir_field::late::LateFeature = weir_field::late::LateRecordings::new(
        &field.links,
        &footage,
        &cameras.video.videos.sources,
    ),
    field_talk: weir_field::talk::TalkFeature =
        weir_field::talk::UnitLines::new(&field.links, &exchange),
    patrols: weir_patrols::feature::PatrolsFeature = weir_patrols::state::Patrols::new(
        field.links.clone(),
        water.water.clone(),
        Arc::new(services.people),
    ),
    steering: weir_steering::feature::SteeringFeature =
        weir_steering::SteeringApi::new(core.clone(), cameras.video.clone()),
    platforms: weir_platforms::devices::DevicesFeature = weir_platforms::devices::Platforms::new(
        core,
        cameras.video.clone(),
        tracks.clone(),
        &steering,
    ),
    uppers: weir_platforms::upper::UpperFeature =
        weir_platforms::upper::Uppers::new(&platforms, &steering),
    camera_talk: weir_platforms::talk::CameraTalkFeature =
        weir_platforms::talk::Loudspeakers::new(&platforms, &exchange),
    meetings: weir_meetings::feature::MeetingsFeature =
        weir_meetings::Meetings::new(&exchange, &cameras.video, &guests, messages.outlets.clone()),
    web: WebFeature = SiteMirrors::new(core),
}

/// The services that start before the core is whole, because telephones or the site's effects use
/// them. Any other service is made by its feature's state.
pub(crate) struct Services {
    pub(crate) recordings: Arc<Recordings>,
    pub(crate) video: NodeVideo,
    pub(crate) exchange: ExchangeServices,
    pub(crate) water: Arc<Water>,
    pub(crate) messages: MessageServices,
    pub(crate) people: People,
    pub(crate) roll_calls: Arc<RollCallCounters>,
    pub(crate) shaper: Option<ShaperControl>,
}
