// `make accept-video`. Its parts play one after the other on one stage. A file of parts exports
// `PARTS`: functions of the stage and the part's name, which tell what they find through `judge`.
//
//   video.mjs WEIR PEERS FOLDER      VIDEO_ONLY=PATTERN plays only the parts that match
//
// The fakes lie beside WEIR. FOREIGN_GB_DEVICE names the program of tests/gb-device, and NIGHT that
// of tests/night, which emulates the links of the meeting.
import { mkdirSync, rmSync } from 'node:fs';

import { PARTS as EDGE } from './video-edge.mjs';
import { PARTS as FIELD } from './video-field.mjs';
import { PARTS as FIELD_TALK } from './video-field-talk.mjs';
import { PARTS as FOOTAGE } from './video-footage.mjs';
import { PARTS as GB28181 } from './video-gb28181.mjs';
import { failures, judge } from './video-judge.mjs';
import { meeting } from './video-meeting.mjs';
import { PARTS as ONVIF } from './video-onvif.mjs';
import { Stage } from './video-sources.mjs';
import { PARTS as STRANGERS } from './video-strangers.mjs';
import { PARTS as WATCHING } from './video-watching.mjs';

const PARTS = { ...WATCHING, ...STRANGERS, ...FOOTAGE, ...FIELD, ...EDGE, ...FIELD_TALK, ...GB28181, ...ONVIF, meeting };

const [weir, peers, folder] = process.argv.slice(2);
const only = new RegExp(process.env.VIDEO_ONLY ?? '');
const chosen = Object.entries(PARTS).filter(([name]) => only.test(name));
if (chosen.length === 0) throw new Error(`VIDEO_ONLY matches none of ${Object.keys(PARTS)}`);

rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
const stage = new Stage(weir, peers, folder);
process.on('exit', () => stage.end());
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
// The meeting comes last: it has sites of its own, and needs the processors.
if (chosen.some(([, play]) => play !== meeting)) await stage.open();
for (const [name, play] of chosen) {
  if (play === meeting) stage.end();
  await judge(`${name}: is played to its end`, () => play(stage, name));
}
console.log(`${failures} failed; logs and pictures are in ${folder}`);
process.exit(failures === 0 ? 0 : 1);
