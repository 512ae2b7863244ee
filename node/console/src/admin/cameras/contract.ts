// What the node says about devices of GB/T 28181, upper platforms and cameras found by ONVIF.

import type { Schemas } from '../../contract';
import { ask } from '../../state/api';

export type Devices = Schemas['GbDevices'];
export type Device = Devices['devices'][number];
export type Channels = Schemas['GbChannels'];
export type Channel = Channels['channels'][number];
export type Adoption = Schemas['GbAdoption'];
export type Uppers = Schemas['UpperPlatforms'];
export type Found = Schemas['OnvifSearch'];
export type Described = Schemas['OnvifDescription'];

export const DEVICES_PATH = '/api/v1/gb-devices';
/** Another site is asked, which may have to ask a device. */
export const ANSWER_TIMEOUT_MS = 45_000;
/** So many devices or channels cross a satellite link in time. */
export const BATCH_MAX = 200;

/** All pages of a site's devices. `path` names the site. */
export async function allDevices(path: string): Promise<Devices> {
  const page = (more: string) => (
    ask<Devices>(`${path}&limit=${BATCH_MAX}${more}`, { timeoutMs: ANSWER_TIMEOUT_MS })
  );
  const all = await page('');
  while (all.next) {
    const { devices, next } = await page(`&after=${all.next}`);
    all.devices.push(...devices);
    all.next = next;
  }
  return all;
}
