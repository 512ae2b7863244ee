// What the parts of `make bench-video` share: their settings, and how processes are counted.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

import { family } from './video-sources.mjs';

export function setting(name, usual) {
  const value = Number(process.env[name] ?? usual);
  if (!Number.isInteger(value) || value < 1) throw new Error(`${name} must be a whole number above 0`);
  return value;
}

export const SECONDS = setting('BENCH_SECONDS', 30);
export const WARM_UP_MS = Math.min(SECONDS, 10) * 1_000;
export const START_S = 90;
/** Whoever does less of the work is not measured. Up to a second's worth is on its way. */
export const WORK_SHARE_MIN = 0.97 - 1 / SECONDS;
export const PEER_WEBRTC = 'webrtcAddress: 127.0.0.1:18889\nwebrtcLocalUDPAddress: 127.0.0.1:18189\n'
  + 'webrtcIPsFromInterfaces: false\nwebrtcAdditionalHosts: [127.0.0.1]\n';
const TICKS_PER_S = Number(execFileSync('getconf', ['CLK_TCK']));

export const said = (program, ...args) => execFileSync(program, args).toString().trim();
export const sum = (values) => values.reduce((all, one) => all + one, 0);
export const times = (count, make) => Array.from({ length: count }, (_, nth) => make(nth));
export const digits = (value) => Number(value.toPrecision(4));

/** Its package knows its version; the program itself does not. */
export const mediamtxVersion = (peers) => (
  /mediamtx-[\d.]+/.exec(readdirSync(`${peers}/../conda-meta`).join())[0].replace('-', ' ')
);

export function median(values) {
  const sorted = values.toSorted((one, other) => one - other);
  return (sorted[sorted.length >> 1] + sorted[(sorted.length - 1) >> 1]) / 2;
}

/** With that of children which have ended. */
export const processorS = (pid) => sum(family(pid).flatMap((one) => (
  readFileSync(`/proc/${one}/stat`, 'utf8').split(') ').at(-1).split(' ').slice(11, 15).map(Number)
))) / TICKS_PER_S;

export const memoryMib = (pid) => sum(family(pid).map((one) => (
  Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${one}/smaps_rollup`, 'utf8'))[1])
))) / 1_024;
