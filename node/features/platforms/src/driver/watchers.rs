//! The node's open sources, each of which wants one stream of a channel.

use tokio::sync::mpsc;
use weir_gb28181::id::GbId;
use weir_gb28181::platform::{
    ChannelCommand, ChannelKey, LiveFailure, LiveFault, LiveKey, PlatformInput,
};
use weir_model::cluster::refusal::BilingualText;
use weir_video::camera::{CameraState, Invitation, InvitedEvent};

use super::hub::{HubOrder, PlatformHub};

pub(super) struct Watcher {
    /// A source may be opened again before the end of the last one is heard of.
    number: u64,
    pub(super) events: mpsc::Sender<InvitedEvent>,
}

impl PlatformHub {
    pub(super) fn watch(&mut self, invitation: Invitation) {
        let Invitation { address, events, mut key_requests } = invitation;
        // The directory has checked both.
        let ids = GbId::parse(&address.device).zip(GbId::parse(&address.channel));
        let Some(channel) = ids.map(|(device, channel)| ChannelKey { device, channel }) else {
            return;
        };
        let key = LiveKey { channel, stream: u8::from(address.is_second) };
        self.last_watcher += 1;
        let (number, orders) = (self.last_watcher, self.driver.orders.clone());
        self.step(PlatformInput::Unwatch(key));
        self.watchers.insert(key, Watcher { number, events });
        self.step(PlatformInput::Watch(key));
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(async move {
            while key_requests.recv().await.is_some() {
                let input = PlatformInput::Command(channel, ChannelCommand::KeyFrame);
                let _asked_again = orders.try_send(HubOrder::Step(input));
            }
            let _stopped = orders.send(HubOrder::Unwatch(key, number)).await;
        }));
    }

    pub(super) fn unwatch(&mut self, key: LiveKey, number: u64) {
        if self.watchers.get(&key).is_some_and(|watcher| watcher.number == number) {
            self.watchers.remove(&key);
            self.step(PlatformInput::Unwatch(key));
        }
    }

    /// The last attempt names the step, and each attempt is quoted.
    pub(super) fn tell_watcher(&self, key: LiveKey, faults: &[LiveFault]) {
        let Some((watcher, last)) = self.watchers.get(&key).zip(faults.last()) else { return };
        let state = match last.failure {
            LiveFailure::Offline => CameraState::DeviceOffline,
            LiveFailure::TooMany
            | LiveFailure::NoPort
            | LiveFailure::NoAnswer
            | LiveFailure::Refused(_)
            | LiveFailure::UnusableAnswer => CameraState::DeviceRefuses,
            LiveFailure::Garbled => CameraState::Damaged,
            LiveFailure::NoMedia
            | LiveFailure::Stranger(_)
            | LiveFailure::Stalled
            | LiveFailure::HungUp => CameraState::DeviceSilent,
        };
        let texts = faults.iter().map(|fault| BilingualText::from(fault.text()));
        let (zh, en): (Vec<_>, Vec<_>) = texts.map(|text| (text.zh, text.en)).unzip();
        let why = match state {
            // It has words of its own, as for any source.
            CameraState::Damaged => String::new(),
            _ => format!("{} / {}", zh.join("；"), en.join("; ")),
        };
        // A source whose queue is full finds out by its own timeout.
        let _full = watcher.events.try_send(InvitedEvent::Failed(state, why));
    }
}
