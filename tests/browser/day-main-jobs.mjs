// Plays the main jobs once, between signing in and signing out, for the story `desk`.
import assert from 'node:assert/strict';

import { JOBS } from './day-job-list.mjs';
import { playRounds } from './day-play.mjs';
import { LOOK_AT_THE_MAP } from './map-steps.mjs';

const NAMES = [
  'red plan, real',
  'orange plan, real',
  'who acknowledged; take the rest',
  'make a conference',
  'answer 112',
  'look at a camera',
  'what was done at a given time',
  'a node dies',
];

const jobs = NAMES.map((name) => JOBS.find((job) => job.name === name) ?? assert.fail(name));
jobs.unshift(LOOK_AT_THE_MAP);
await playRounds([{ jobs, locale: 'zh-CN', means: 'mouse', withAxe: false }]);
