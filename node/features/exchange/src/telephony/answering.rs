//! Calls that the node itself answers go to whoever knows what was dialled.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Semaphore, mpsc};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_core::ports::DialInService;
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_media::ivr::IvrCall;
use weir_media::leg::Dialler;
use weir_media::recording::CallRecorder;
use weir_model::both;
use weir_model::directory::StarCode;

use super::activity::TelephoneActivity;
use super::supervision::SupervisorCall;
use crate::broadcast::Broadcasts;
use crate::broadcast::call::BroadcastCall;

const SUPERVISORS_MAX: usize = 32;
const BROADCASTS_MAX: usize = 32;
const READINGS_MAX: usize = 32;
const TAKER_TIMEOUT: Duration = Duration::from_millis(500);
const BUSY: &str = both!("本站繁忙，请稍后再拨", "this site is busy; dial again in a moment");

pub(crate) struct Answering {
    pub(crate) mailboxes: mpsc::Sender<IvrCall>,
    pub(crate) hotline: mpsc::Sender<IvrCall>,
    pub(crate) activity: TelephoneActivity,
    pub(crate) records: Records,
    pub(crate) broadcasts: Broadcasts,
    pub(crate) readings: Arc<dyn DialInService>,
    pub(crate) dialler: Dialler,
    pub(crate) recorder: CallRecorder,
    pub(crate) sites: Sites,
    pub(crate) sounds: Arc<Sounds>,
    pub(crate) tasks: TaskTracker,
    pub(crate) stop: CancellationToken,
}

impl Answering {
    pub(crate) async fn run(self, mut calls: mpsc::Receiver<IvrCall>) {
        let supervisors = Arc::new(Semaphore::new(SUPERVISORS_MAX));
        let broadcasts = Arc::new(Semaphore::new(BROADCASTS_MAX));
        let readings = Arc::new(Semaphore::new(READINGS_MAX));
        while let Some(Some(call)) = self.stop.run_until_cancelled(calls.recv()).await {
            let code = StarCode::read(&call.to);
            if let Some(code) = code.clone().filter(StarCode::is_page) {
                self.page(code, call, &broadcasts);
                continue;
            }
            if let Some(code @ (StarCode::HearReading(_) | StarCode::TypeReading(_))) = code {
                self.reading(code, call, &readings);
                continue;
            }
            let Some(StarCode::Supervise(verb, target)) = code else {
                let taker = if code.is_some() { &self.mailboxes } else { &self.hotline };
                if let Err(full) = taker.send_timeout(call, TAKER_TIMEOUT).await {
                    full.into_inner().refuse(503, BUSY);
                }
                continue;
            };
            let permit = supervisors.clone().try_acquire_owned().ok();
            let Some((exchange, permit)) = self.activity.exchange().zip(permit) else {
                call.refuse(503, BUSY);
                continue;
            };
            let supervisor = SupervisorCall {
                exchange: exchange.clone(),
                records: self.records.clone(),
                sites: self.sites.clone(),
                sounds: self.sounds.clone(),
                own_call: call.call,
                from: call.from.clone(),
                target,
            };
            self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(async move {
                supervisor.answer(verb, call).await;
                drop(permit);
            }));
        }
    }

    fn reading(&self, code: StarCode, call: IvrCall, permits: &Arc<Semaphore>) {
        let Ok(permit) = permits.clone().try_acquire_owned() else { return call.refuse(503, BUSY) };
        let readings = self.readings.clone();
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(async move {
            readings.answer(code, call).await;
            drop(permit);
        }));
    }

    fn page(&self, code: StarCode, call: IvrCall, permits: &Arc<Semaphore>) {
        let permit = permits.clone().try_acquire_owned().ok();
        let Some((exchange, permit)) = self.activity.exchange().zip(permit) else {
            return call.refuse(503, BUSY);
        };
        let broadcast = BroadcastCall {
            broadcasts: self.broadcasts.clone(),
            exchange: exchange.clone(),
            dialler: self.dialler.clone(),
            recorder: self.recorder.clone(),
            sites: self.sites.clone(),
            sounds: self.sounds.clone(),
            tasks: self.tasks.clone(),
        };
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(async move {
            broadcast.answer(code, call).await;
            drop(permit);
        }));
    }
}
