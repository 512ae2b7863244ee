//! Pages through the loudspeakers of cameras.

use std::sync::Mutex;

use futures_util::future::BoxFuture;

use super::street::PROMPT;
use super::*;
use crate::rtp::{SoundFrame, g711};

/// `horn-2000` is a camera that listens, and `horn-2001` one that is offline.
#[derive(Debug, Default)]
struct Cameras(Mutex<Vec<mpsc::Receiver<SoundFrame>>>);

impl CameraSpeakers for Cameras {
    fn is_online(&self, speaker: &SpeakerId) -> Option<bool> {
        speaker.as_str().strip_prefix("horn-200").map(|last| last == "0")
    }

    fn open(&self, _: SpeakerId) -> BoxFuture<'static, Option<mpsc::Sender<SoundFrame>>> {
        let (frames, heard) = mpsc::channel(1_000);
        self.0.lock().unwrap().push(heard);
        Box::pin(async { Some(frames) })
    }
}

#[tokio::test(start_paused = true)]
async fn a_camera_plays_the_page_beside_a_horn_and_an_offline_one_is_not_counted() {
    let (site, cameras) = (Bench::new(&[(1_000, PROMPT)]).await, Arc::<Cameras>::default());
    site.pager.reach_cameras_through(cameras.clone());
    let (_, reached) = ended(site.page(order(1, &[1_000, 2_000, 2_001]))).await;
    assert_eq!(reached, proof(Grade::Answered, 2, 3));
    site.stops().await;
    let mut opened = cameras.0.lock().unwrap();
    let [heard] = opened.as_mut_slice() else { panic!("{opened:?}") };
    let samples = std::iter::from_fn(|| heard.try_recv().ok()).flatten();
    let of_page = samples.filter(|sample| *sample == g711::a_decode(1)).count();
    assert!((48 * 160..=52 * 160).contains(&of_page), "{of_page}");
    assert!(heard.is_closed());
}
