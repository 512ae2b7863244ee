//! Pages through the loudspeakers of cameras. A page takes a loudspeaker from a dispatcher who
//! talks through it, because it may be a warning.

use std::fmt;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use tokio::sync::mpsc;
use weir_core::clock_and_random::random_bytes;
use weir_core::numbers::speaker_camera;
use weir_gb28181::platform::ChannelKey;
use weir_media::paging::CameraSpeakers;
use weir_media::rtp::SoundFrame;
use weir_model::id::SpeakerId;

use super::packer::TalkPacker;
use crate::devices::Platforms;
use crate::driver::TalkLine;

const FRAMES_WAITING_MAX: usize = 50;

pub(super) struct PagedCameras(pub(super) Arc<Platforms>);

impl fmt::Debug for PagedCameras {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PagedCameras(..)")
    }
}

fn channel_of(platforms: &Platforms, speaker: &SpeakerId) -> Option<ChannelKey> {
    let directory = platforms.directory();
    platforms.channel_of(&speaker_camera(&directory, &platforms.sites.own, speaker)?.id)
}

async fn open(platforms: Arc<Platforms>, speaker: SpeakerId) -> Option<mpsc::Sender<SoundFrame>> {
    let output = platforms.audio_output(channel_of(&platforms, &speaker)?);
    let line = platforms.driver()?.page(output).await.inspect_err(|fault| {
        let why = fault.text();
        tracing::warn!(%speaker, %why, "摄像机未接通广播 / a camera did not take a page");
    });
    let ((frames, sound), sites) = (mpsc::channel(FRAMES_WAITING_MAX), &platforms.sites);
    sites.tasks.spawn(sites.stop.clone().run_until_cancelled_owned(play(line.ok()?, sound)));
    Some(frames)
}

/// Until either side hangs up.
async fn play(mut line: TalkLine, mut sound: mpsc::Receiver<SoundFrame>) -> Option<()> {
    let mut packer = TalkPacker::new(&line.media, random_bytes().map_or(1, u32::from_be_bytes));
    loop {
        let frame = tokio::select! {
            _ = &mut line.ended => return None,
            frame = sound.recv() => frame?,
        };
        for packet in packer.pack(&frame) {
            line.link.send(&packet).await.ok()?;
        }
    }
}

impl CameraSpeakers for PagedCameras {
    fn is_online(&self, speaker: &SpeakerId) -> Option<bool> {
        Some(self.0.driver_of(channel_of(&self.0, speaker)?.device).is_some())
    }

    fn open(&self, speaker: SpeakerId) -> BoxFuture<'static, Option<mpsc::Sender<SoundFrame>>> {
        Box::pin(open(self.0.clone(), speaker))
    }
}
