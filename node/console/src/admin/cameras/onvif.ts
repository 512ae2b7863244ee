// The entry of a camera, from what ONVIF says about one of its channels.

import type { Fields } from '../schema';
import type { Described } from './contract';

type Channel = Described['channels'][number];

/** Dome cameras list hundreds of presets that nobody has set. The pad shows those anyway. */
const PRESETS_MAX = 16;

export function cameraFields(site: string, onvif: string, channel: Channel): Fields {
  const { name, url, second_url, steers, profile } = channel;
  const named = channel.presets.filter((one, at, all) => (
    one.name !== '' && all.findIndex((other) => other.name === one.name) === at
  ));
  const preset = named.slice(0, PRESETS_MAX).map((one) => ({ name: one.name, token: one.token }));
  return {
    site, name, url, onvif, ...second_url && { second_url },
    ...steers && { steers, onvif_profile: profile, preset },
  };
}
