//! Which channel of a device is a camera's loudspeaker.

use weir_gb28181::id::GbId;
use weir_gb28181::platform::ChannelKey;

use super::state::Platforms;
use super::table::Channels;

const AUDIO_OUTPUT_TYPE: u16 = 137;

/// The audio output below the picture's channel, or the one output of a device with one picture.
/// Where the catalogue leaves it open, the picture's own channel is asked, never another's output.
fn audio_output(channels: &Channels, picture: GbId) -> GbId {
    let present = || channels.iter().filter(|(_, channel)| !channel.is_absent);
    let outputs = || present().filter(|(id, _)| id.type_code() == AUDIO_OUTPUT_TYPE);
    let parent = Some(picture.to_string());
    let is_alone =
        outputs().count() == 1 && present().filter(|(_, one)| one.has_picture()).count() == 1;
    outputs().find(|(_, output)| is_alone || output.parent == parent).map_or(picture, |one| *one.0)
}

impl Platforms {
    pub(crate) fn audio_output(&self, key: ChannelKey) -> ChannelKey {
        let channels = self.table().devices.get(&key.device).map(|one| one.channels.clone());
        ChannelKey { channel: audio_output(&channels.unwrap_or_default(), key.channel), ..key }
    }
}

#[cfg(test)]
mod tests {
    use weir_gb28181::manscdp::CatalogItem;
    use weir_gb28181::platform::ListedChannel;

    use super::*;
    use crate::devices::table::SavedChannel;

    #[test]
    fn a_camera_never_speaks_through_the_loudspeaker_of_another() {
        let id = |kind: u16, n: u8| GbId::parse(&format!("3402000000{kind}{n:07}")).unwrap();
        let (first, second, output) = (id(131, 1), id(131, 2), id(137, 1));
        let chosen = |listed: &[(GbId, Option<GbId>)], picture| {
            let channels = listed.iter().map(|&(id, parent)| {
                let item = CatalogItem { parent, ..CatalogItem::new(id, "") };
                (id, SavedChannel::new(&ListedChannel { item, is_absent: false }))
            });
            audio_output(&Channels::new(channels.collect()), picture)
        };
        assert_eq!(chosen(&[(first, None), (output, None)], first), output);
        assert_eq!(chosen(&[(first, None), (second, None), (output, None)], first), first);
        let recorder = [(first, None), (second, None), (output, Some(second))];
        assert_eq!([first, second].map(|picture| chosen(&recorder, picture)), [first, output]);
    }
}
