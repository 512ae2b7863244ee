// What the node answers about video meetings, and where it is asked.

import type { Schemas } from '../contract';

export type MeetingSummary = Schemas['MeetingSummary'];
export type Meeting = Schemas['Meeting'];
export type MeetingLink = Schemas['MeetingLink'];
export type Participant = Meeting['people'][number];
export type WaitingGuest = Meeting['lobby'][number];
export type MeetingFootage = Meeting['footage'][number];

export type HostOrder =
  | { order: 'admit' | 'refuse'; guest: string }
  | { order: 'mute'; who: string; on: boolean }
  | { order: 'pin' | 'remove'; who?: string }
  | { order: 'show'; camera?: string; who?: string }
  | { order: 'end' };

export const MEETINGS_PATH = '/api/v1/meetings';
export const MEETINGS_PAGE = '#/meetings';

/** A meeting has the id of its conference. */
export const meetingPath = (id: string) => `${MEETINGS_PATH}/${encodeURIComponent(id)}`;
export const meetingPage = (id: string) => `${MEETINGS_PAGE}/${encodeURIComponent(id)}`;
