//! Requests at the node that serves a camera's site. It judges people again by its own directory.

use std::sync::Arc;

use tokio::time::timeout;
use weir_core::endpoint::Registry;
use weir_core::served;
use weir_media_rules::camera::steering::SteerRank;
use weir_model::directory::{Action, Directory, RoleKind};
use weir_model::id::{NodeId, PersonId, SiteId};

use crate::failure::SteerFailure;
use crate::message::{SiteAnswer, Steerer, SteeringEndpoint, SteeringReply, SteeringRequest};
use crate::onvif;
use crate::presets::PresetToSave;
use crate::service::{QUERY_TIMEOUT, SteeringApi};

/// `None`: the person may not steer there. An administrator steers to set presets up, and so
/// gives way to everybody on duty.
pub(crate) fn rank_at(directory: &Directory, who: &PersonId, site: &SiteId) -> Option<SteerRank> {
    match directory.best_role(who, Action::Page, site) {
        Ok(RoleKind::Commander) => Some(SteerRank::Commander),
        Ok(_) => Some(SteerRank::Operator),
        Err(_) => {
            directory.best_role(who, Action::Configure, site).ok().map(|_| SteerRank::UpperPlatform)
        }
    }
}

impl SteeringApi {
    pub(crate) fn endpoints(self: &Arc<Self>, registry: &mut Registry) {
        registry.request(served!(SteeringEndpoint), self, |api, from, request| async move {
            api.sites.site_of(from)?;
            let answer = api.serve(from, request).await;
            Some(SteeringReply { now_ms: api.now_ms(), answer })
        });
    }

    pub(crate) async fn serve(
        self: &Arc<Self>,
        from: NodeId,
        request: SteeringRequest,
    ) -> Result<SiteAnswer, SteerFailure> {
        if !self.sites.has_devices() {
            return Err(SteerFailure::SiteUnreachable);
        }
        match request {
            SteeringRequest::Show { camera } => Ok(SiteAnswer::Head(self.view(&camera))),
            SteeringRequest::Release { camera, holder } => {
                self.release_here(&camera, &holder);
                Ok(SiteAnswer::Head(self.view(&camera)))
            }
            SteeringRequest::Order { camera, mut order } => {
                order.by = self.judged(order.by)?;
                let taken = self.carry_out(&camera, order, self.is_over_satellite(from)).await;
                self.counters.count_order(taken.as_ref().err());
                taken.map(SiteAnswer::Head)
            }
            SteeringRequest::Presets { camera } => {
                self.query(self.presets_here(&camera)).await.map(SiteAnswer::Presets)
            }
            SteeringRequest::Save { camera, by, sequence, name, token } => {
                self.check_configures(by.person.as_ref())?;
                let wanted = PresetToSave { by: self.judged(by)?, sequence, name, token };
                self.query(self.save_here(&camera, wanted)).await.map(SiteAnswer::Saved)
            }
            SteeringRequest::Search { who } => {
                self.check_configures(who.as_ref())?;
                let directory = self.directory();
                self.query(onvif::search(&directory, &self.sites.own)).await.map(SiteAnswer::Found)
            }
            SteeringRequest::Describe { who, access } => {
                self.check_configures(who.as_ref())?;
                self.query(onvif::describe(&access)).await.map(SiteAnswer::Described)
            }
        }
    }

    fn judged(&self, mut by: Steerer) -> Result<Steerer, SteerFailure> {
        if let Some(who) = &by.person {
            let rank = rank_at(&self.directory(), who, &self.sites.own);
            by.rank = by.rank.min(rank.ok_or(SteerFailure::Denied)?);
        }
        Ok(by)
    }

    fn check_configures(&self, who: Option<&PersonId>) -> Result<(), SteerFailure> {
        let may = |who| self.directory().best_role(who, Action::Configure, &self.sites.own).is_ok();
        if who.is_none_or(may) { Ok(()) } else { Err(SteerFailure::Denied) }
    }

    /// Bounds work that goes beside a camera's commands, in number and in time.
    async fn query<T>(
        &self,
        work: impl Future<Output = Result<T, SteerFailure>>,
    ) -> Result<T, SteerFailure> {
        let _turn = self.queries.try_acquire().map_err(|_| SteerFailure::Busy)?;
        timeout(QUERY_TIMEOUT, work).await.unwrap_or_else(|_| Err(SteerFailure::unanswered()))
    }
}
