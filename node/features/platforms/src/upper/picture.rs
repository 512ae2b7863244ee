//! One picture on its way to an upper platform, as a task: from the INVITE to the last packet.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout, timeout_at};
use weir_core::clock_and_random::wall;
use weir_gb28181::cascade::CascadeInput;
use weir_gb28181::id::GbId;
use weir_gb28181::mux::GbRtpPacker;
use weir_gb28181::platform::{SenderFilter, SessionId};
use weir_gb28181::sdp::{GbSdp, GbTransport};
use weir_media_rules::video::UnitKind;
use weir_model::bilingual::BilingualText;
use weir_model::{Text, text};
use weir_video::{Watch, WatchState};

use super::packer::PicturePacker;
use super::status::{SharedProgress, UpperStream, UpperTransport};
use crate::driver::{MediaLink, MediaPort};

/// For the first moving picture, and for each further one. Less than the rules wait for a source.
const PICTURE_TIMEOUT: Duration = Duration::from_secs(20);
/// Platforms close their port just before they say BYE, and that is no fault.
const BYE_TIMEOUT: Duration = Duration::from_secs(1);
/// A key frame sent by UDP at once overflows the receiver's buffer. This paces it to 60 Mbit/s.
const BURST_PACKETS_MAX: usize = 16;
const BURST_INTERVAL: Duration = Duration::from_millis(2);

pub(super) struct PictureTask {
    pub(super) session: SessionId,
    pub(super) channel: GbId,
    pub(super) watch: Watch,
    /// Where the platform reaches the port.
    pub(super) address: SocketAddr,
    /// The hosts that may connect to it.
    pub(super) filter: SenderFilter,
    pub(super) offer: GbSdp,
    pub(super) progress: SharedProgress,
    pub(super) inputs: mpsc::Sender<CascadeInput>,
}

impl PictureTask {
    /// `acked` brings our answer, once the platform has acknowledged it.
    pub(super) async fn run(self, port: MediaPort, acked: oneshot::Receiver<GbSdp>) {
        let has_picture = self.has_picture().await;
        let mut last = CascadeInput::SourceOpened(self.session, None);
        let why = if has_picture {
            let opened = CascadeInput::SourceOpened(self.session, Some(self.address));
            let (Ok(()), Ok(answer)) = (self.inputs.send(opened).await, acked.await) else {
                return;
            };
            last = CascadeInput::Ended(self.session);
            match port.connect(self.offer.address, self.filter).await {
                Ok(link) => self.send(link, &answer).await,
                Err(error) => self.unreached(&error),
            }
        } else {
            self.no_picture()
        };
        let camera = self.watch.camera();
        self.progress.complain(text!(
            "摄像机 {camera} 的画面未能上送：{why}",
            "the picture of the camera {camera} is not sent: {why}"
        ));
        let _link_has_ended = self.inputs.send(last).await;
    }

    async fn has_picture(&self) -> bool {
        let mut units = self.watch.units();
        if !units.has_past() {
            self.watch.ask_for_key();
        }
        let first = async {
            while units.next().await?.kind != UnitKind::Key {}
            Some(())
        };
        matches!(timeout(PICTURE_TIMEOUT, first).await, Ok(Some(())))
    }

    /// Returns why it has ended.
    async fn send(&self, mut link: MediaLink, answer: &GbSdp) -> Text {
        let is_tcp = answer.transport != GbTransport::Udp;
        let payload_type = answer.formats.first().map_or(96, |format| format.0);
        let ssrc = answer.ssrc.unwrap_or_default();
        let mut packer =
            PicturePacker::new(GbRtpPacker { payload_type, ssrc, sequence: 0, is_tcp });
        let mut units = self.watch.units();
        if !units.has_past() {
            self.watch.ask_for_key();
        }
        self.show(is_tcp);
        let (mut until, mut burst, mut lost) = (Instant::now() + PICTURE_TIMEOUT, 0, 0);
        while let Ok(Some(unit)) = timeout_at(until, units.next()).await {
            if matches!(unit.kind, UnitKind::Key | UnitKind::Delta) {
                until = Instant::now() + PICTURE_TIMEOUT;
            }
            if std::mem::replace(&mut lost, units.lost()) != lost && unit.kind != UnitKind::Key {
                self.watch.ask_for_key();
            }
            let packets = packer.pack(&unit, self.watch.sound());
            for packet in &packets {
                if let Err(error) = link.send(packet).await {
                    sleep(BYE_TIMEOUT).await;
                    return self.unreached(&error);
                }
                burst = (burst + 1) % BURST_PACKETS_MAX;
                if burst == 0 && !is_tcp {
                    sleep(BURST_INTERVAL).await;
                }
            }
            if let Some(stream) = self.progress.get().streams.get_mut(&self.session) {
                stream.sent_bytes += packets.iter().map(|packet| packet.len() as u64).sum::<u64>();
            }
        }
        self.no_picture()
    }

    fn show(&self, is_tcp: bool) {
        let stream = UpperStream {
            camera: self.watch.camera().clone(),
            channel: self.channel.to_string(),
            transport: if is_tcp { UpperTransport::Tcp } else { UpperTransport::Udp },
            to: self.offer.address.to_string(),
            since_ms: wall().0,
            sent_bytes: 0,
        };
        let mut progress = self.progress.get();
        progress.problem = None;
        progress.streams.insert(self.session, stream);
    }

    fn unreached(&self, error: &std::io::Error) -> Text {
        let to = self.offer.address;
        text!(
            "与 {to} 的媒体连接不通或已断开（{error}），请检查双方的防火墙",
            "the media connection with {to} failed or ended ({error}); check both firewalls"
        )
    }

    fn no_picture(&self) -> Text {
        match self.watch.state() {
            WatchState::Camera { said: BilingualText { zh, en }, .. }
            | WatchState::Refused { why: BilingualText { zh, en } } => text!("{zh}", "{en}"),
            WatchState::Still { .. } | WatchState::NoRoom => text!(
                "到其站点的链路传不了活动画面，请等链路空闲",
                "the link to its site has no room for a moving picture; wait until it has"
            ),
            _ => text!(
                "没有收到画面，请检查摄像机和到其站点的链路",
                "no picture comes; check the camera and the link to its site"
            ),
        }
    }
}

impl Drop for PictureTask {
    fn drop(&mut self) {
        self.progress.get().streams.remove(&self.session);
    }
}
