//! The text of a typed broadcast is spoken at the site that plays it, once for all its zones, so
//! only the words cross a link.

use std::time::Duration;

use tokio::time::timeout;
use weir_media::audio::{RenderSource, parse, speak};
use weir_model::cluster::State;
use weir_model::directory::{Codec, Lang};
use weir_model::id::Hash;

use super::renderings::staged_codecs;
use super::{Clips, Playable, Sounds, with_mu_law};

/// After that the standard voice speaks: somebody waits for it.
const NATURAL_VOICE_TIMEOUT: Duration = Duration::from_secs(8);
const TYPED_TIMEOUT: Duration = Duration::from_secs(30);

impl Sounds {
    /// # Errors
    /// Why it cannot be spoken, for people.
    pub(crate) async fn typed(&self, agreed: &State, text: &str) -> Result<Playable, String> {
        let shared = self.shared(Hash::of(&[b"typed", text.as_bytes()]));
        let spoken =
            timeout(TYPED_TIMEOUT, shared.get_or_try_init(|| self.speak_now(agreed, text))).await;
        let late =
            |_| "语音合成超时，未播出；请重试 / speaking it took too long; try again".to_owned();
        let clips = spoken.map_err(late)??.clone();
        Ok(Playable { clips, is_siren: false, _shared: Some(shared) })
    }

    async fn speak_now(&self, agreed: &State, text: &str) -> Result<Clips, String> {
        let mut source = RenderSource::Text { text: text.to_owned(), lang: Lang::ZhCn };
        if let Some(voice) = self.natural.as_ref().filter(|voice| voice.speaks(text, Lang::ZhCn))
            && let Ok(Ok(said)) =
                timeout(NATURAL_VOICE_TIMEOUT, speak(voice, text, Lang::ZhCn)).await
        {
            source = RenderSource::Speech(said);
        }
        let mut codecs = staged_codecs(&agreed.directory);
        codecs.insert(Codec::Pcma);
        let made = self.renderer.render(source, &Vec::from_iter(codecs)).await;
        let staged = parse(&made.map_err(|error| error.to_string())?.file);
        Ok(with_mu_law(staged.map_err(|error| error.to_string())?.clips))
    }
}
