// Plays every job in both languages, by mouse and by keyboard, for the story `desk_day`.
import { JOBS } from './day-job-list.mjs';
import { playRounds } from './day-play.mjs';

await playRounds(['zh-CN', 'en-GB'].flatMap((locale) => (
  ['mouse', 'keyboard'].map((means) => ({ jobs: JOBS, locale, means, withAxe: true }))
)));
