// Opens a video meeting and goes to its page, where its opener joins.

import type { Writer } from '../forms/writer.svelte';
import { Polled } from '../state/polled.svelte';
import {
  meetingPage, meetingPath, MEETINGS_PATH, type Meeting, type MeetingSummary,
} from './contract';

/** The node may have to ask the centres which of them has an edge. */
export const LINK_TIMEOUT_MS = 20_000;

export const meetingList = () => new Polled<{ meetings: MeetingSummary[] }>(MEETINGS_PATH);

/** Rings `members` into a free room. Returns whether the meeting runs. */
export async function openMeeting(request: Writer, members: string[]): Promise<boolean> {
  const body = { members, video: true };
  const options = { method: 'POST', body, timeoutMs: LINK_TIMEOUT_MS } as const;
  const opened = await request.writeOnce<{ id: string }>(body, '/api/v1/conferences', options);
  if (opened) location.hash = meetingPage(opened.id);
  return opened !== null;
}

/** Makes a running conference a meeting. */
export async function addVideo(request: Writer, conference: string, text_links: boolean) {
  const options = { method: 'PUT', body: { text_links }, timeoutMs: LINK_TIMEOUT_MS } as const;
  const opened = await request.send<Meeting>(meetingPath(conference), options);
  if (opened) location.hash = meetingPage(opened.id);
}
